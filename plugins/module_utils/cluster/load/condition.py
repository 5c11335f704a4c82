# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Judges whether a container that should run does run, and since when it does not. Pure.

A trouble begins when the container stops, restarts or becomes unhealthy. It ends when the container
has been well for STEADY_S, so that a crash loop is one trouble and not many. Only a trouble that
lasts is a problem: a short start-up is none.
"""
from __future__ import annotations

from dataclasses import dataclass, replace

from ...engine.health import STARTING, UNHEALTHY, Health
from ...engine.labels import ALWAYS, UNLESS_STOPPED

RUNNING = 'running'
RESTARTING = 'restarting'
EXITED = 'exited'
PAUSED = 'paused'
CREATED = 'created'
# It ended with exit code 0, and its restart policy leaves it at that: a job that has done its work.
FINISHED = 'finished'
MISSING = 'missing'
UNKNOWN = 'unknown'
# From the best to the worst. The state of an application is that of its worst container.
_ORDER = (FINISHED, RUNNING, STARTING, PAUSED, CREATED, UNHEALTHY, RESTARTING, EXITED)
_WELL = (FINISHED, RUNNING, STARTING)

# Seconds after which a trouble is a problem.
GRACE_S = 60.0
# Seconds that a container has to be well until its trouble has ended.
STEADY_S = 30.0
# So many crashes after steady runs within an hour are a problem, too.
CRASHES = 3
_HOUR_S = 3600.0


@dataclass(frozen=True)
class Condition:
    """What is known about a container that should run. Times are monotonic seconds.

    ``well_since``: None while it is not well. ``troubled_since``: None without a trouble.
    ``crashes``: when it crashed after a steady run. ``exit_code``: of its last end, or 0.
    ``has_run``: False while it has been down since the first look, as after a reboot.
    """
    state: str
    restarts: int
    started: str
    well_since: float | None = None
    troubled_since: float | None = None
    crashes: tuple[float, ...] = ()
    exit_code: int = 0
    has_run: bool = False
    # How often it was started again during its present trouble.
    repeats: int = 0

    def shown_state(self, now: float) -> str:
        """The state for people. A container in a crash loop runs now and then."""
        if self.state not in _WELL or not self.is_problem(now):
            return self.state
        return RESTARTING if self.repeats or len(self.crashes) >= CRASHES else UNHEALTHY

    def is_problem(self, now: float) -> bool:
        """Whether a person should know about the container."""
        lasts = self.troubled_since is not None and now - self.troubled_since >= GRACE_S
        return lasts or len(self.crashes) >= CRASHES


def state_of(health: Health, interrupted: bool = False) -> str:
    """Docker's state, or what the health check says about a container that runs."""
    if health.status == RUNNING:
        return health.check if health.check in (STARTING, UNHEALTHY) else RUNNING
    restarts = health.policy in (ALWAYS, UNLESS_STOPPED)
    if health.status == EXITED and health.exit_code == 0 and not restarts and not interrupted:
        return FINISHED
    return EXITED if health.status == 'dead' else health.status


def next_condition(before: Condition | None, health: Health, now: float, exclusive: bool = False,
                   interrupted: bool = False) -> Condition:
    """The Condition after another look.

    :param exclusive: Docker does not restart the container, the watcher does, so Docker's count of
        restarts stays the same.
    :param interrupted: whether a container that is down ran until Docker or its host went away.
    """
    state = state_of(health, interrupted)
    again = before is not None and health.started != before.started
    crashed = before is not None and (
        health.restarts > before.restarts or exclusive and again and before.has_run)
    if before is None or again and not crashed:
        # A person has started it, or this is its first start. Earlier troubles do not count.
        before = Condition(state, health.restarts, health.started)
    found = replace(before, state=state, restarts=health.restarts, started=health.started,
                    has_run=before.has_run or again or health.status not in (EXITED, CREATED),
                    repeats=before.repeats + max(int(crashed), health.restarts - before.restarts),
                    crashes=tuple(at for at in before.crashes if now - at < _HOUR_S))
    if state not in _WELL or crashed:
        return _troubled(found, health, now)
    if before.state == PAUSED and not found.repeats:
        # Unlike a crash or a failing health check, a pause does not come back by itself.
        found = replace(found, troubled_since=None)
    return _well(found, now)


def _well(found: Condition, now: float) -> Condition:
    since = now if found.well_since is None else found.well_since
    over = now - since >= STEADY_S or found.state == FINISHED
    if over:
        return replace(found, well_since=since, troubled_since=None, repeats=0)
    return replace(found, well_since=since)


def _troubled(found: Condition, health: Health, now: float) -> Condition:
    steady = found.well_since is not None and now - found.well_since >= STEADY_S
    ended = found.state not in (UNHEALTHY, PAUSED, CREATED)
    return replace(
        found, well_since=now if found.state in _WELL else None,
        troubled_since=now if found.troubled_since is None else found.troubled_since,
        crashes=found.crashes + (now,) if steady and ended else found.crashes,
        exit_code=health.exit_code if found.state == EXITED else (
            health.exit_code or found.exit_code))


def worst(states: list[str]) -> str:
    """The state of an application, from those of its containers."""
    return max(states, key=lambda each: _ORDER.index(each) if each in _ORDER else len(_ORDER))
