# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Remembers what three rounds are too short for: kills, restarts and failing health checks of one instance of a container. Pure.

Docker doubles the pause before each restart, up to a minute, and starts over after a run of ten seconds. So a container in a crash loop may
restart only once in 70 s and be without a process in most rounds.
"""
from __future__ import annotations

from dataclasses import dataclass, replace

ROUNDS = 3
# Covers three restarts at Docker's longest pause, each after a run of almost ten seconds, and some reserve.
WINDOW = 24

THROTTLED = 0.25

RUNNING = 'running'
RESTARTING = 'restarting'
GONE = ('exited', 'dead')
# Some engines keep the flag "OOMKilled" for later runs that end for another reason. The exit status of SIGKILL tells them apart.
_KILLED = 137


@dataclass(frozen=True)
class Kills:
    """How often the kernel killed processes of an instance for lack of memory since it is watched, over all of its runs.

    The control group counts exactly, but disappears with each run. The engine reports each kill as an event, and in its inspect until the next
    start. The larger of ``heard`` (events) and ``ended`` + ``counted`` (control groups of earlier runs and of this one) is used.
    ``shown``: the total at the last check. ``fresh``: how many of them were new then.
    """
    heard: int = 0
    ended: int = 0
    counted: int = 0
    offset: int = 0
    run: str = ''
    shown: int = 0
    fresh: int = 0

    @property
    def total(self):
        """Kills since the instance is watched."""
        return max(self.heard, self.ended + self.counted)


def heard_kill(kills):
    """The Kills after the engine reported another one."""
    return replace(kills, heard=kills.heard + 1)


def next_kills(kills, health, counter):
    """The Kills after another check.

    :param kills: those of the previous check, None at the first. :param health: Health.
    :param counter: the count of the run's control group, None when the container does not run.
    """
    if kills is None or not kills.run:
        # Kills from before the first check may be old.
        kills = replace(kills or Kills(), offset=counter or 0, run=health.started)
    before = kills.shown
    if kills.run != health.started:
        kills = replace(kills, ended=kills.ended + kills.counted, counted=0, offset=0, run=health.started)
    if counter is not None:
        kills = replace(kills, counted=max(0, counter - kills.offset))
    elif health.oom_killed and health.exit_code == _KILLED:
        kills = replace(kills, counted=max(kills.counted, 1))
    return replace(kills, shown=kills.total, fresh=kills.total - before)


@dataclass(frozen=True)
class Record:
    """The history of one instance of a container. ``rounds``: its last three LoadReports, oldest first.

    ``kills``, ``restarts``: for each of the last 24 rounds, kills at its own memory limit and restarts by the engine. ``ill``: its health check
    failed and has not succeeded since; ``starts``: starts during that time, by the engine or a person. ``throttled``: at its own CPU limit;
    ends after three rounds without throttling.
    """
    rounds: tuple = ()
    kills: tuple = ()
    restarts: tuple = ()
    ill: bool = False
    starts: int = 0
    throttled: bool = False

    @property
    def last(self):
        """The LoadReport of the last round."""
        return self.rounds[-1]


def next_record(record, report):
    """The Record after one more round. Another instance of the container starts a new Record."""
    if not record.rounds or record.last.instance != report.instance:
        record, before = Record(), None
    else:
        before = record.last
    rounds = (record.rounds + (report,))[-ROUNDS:]
    over = [each.cpu_limit > 0 and each.cpu_throttled > THROTTLED for each in rounds]
    throttled = any(over) if record.throttled else len(over) == ROUNDS and all(over)
    ill, starts = _illness(record, before, report)
    return Record(rounds, (record.kills + (_kills(before, report),))[-WINDOW:],
                  (record.restarts + (_restarts(before, report),))[-WINDOW:], ill, starts, throttled)


def _kills(before, report):
    if before is None:
        # A container that is found killed counts as killed once, however long ago that was.
        return min(report.oom_kills, 1) if report.status != RUNNING else 0
    return max(0, report.oom_kills - before.oom_kills)


def _restarts(before, report):
    if before is not None and report.started and not before.started:
        return 0  # The container was locked, so its former count is unknown.
    # The engine resets its count when a person starts the container, so the difference may be negative.
    return max(0, report.restarts - before.restarts) if before is not None else 0


def _illness(record, before, report):
    if report.health == 'unhealthy':
        ill = True
    elif report.health == 'starting':
        ill = record.ill
    else:
        return False, 0
    again = before is not None and before.started != report.started
    return ill, record.starts + (1 if record.ill and again else 0)
