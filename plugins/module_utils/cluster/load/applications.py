# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares what the applications of this host do with what they should do."""
from __future__ import annotations

from collections.abc import Callable, Iterator
from dataclasses import replace
from typing import Any

from ...engine.health import UNHEALTHY, Health
from ...lib.notes import Notes
from ...lib.problems import kinds
from ...lib.problems.problem import Problem
from ...lib.texts import age
from ...model import RUNNING as WANTED
from ...names import LABEL_MOVE
from ..workload_status import OURS
from .condition import (
    CRASHES,
    CREATED,
    EXITED,
    FINISHED,
    GRACE_S,
    MISSING,
    PAUSED,
    RESTARTING,
    RUNNING,
    UNKNOWN,
    Condition,
    next_condition,
    worst,
)

# Heartbeats must stay small.
_MOST_STATES = 100
# For Compose to replace containers, and for their inspection.
_CHANGE_S = 600.0
# A crash loop is announced again after this time.
_CRASH_S = 3600.0
# SIGHUP, SIGUSR1 and SIGUSR2 ask for a reload.
_RELOADS = ('1', '10', '12')


class Applications:
    """The conditions of the applications that this host owns and that should run.

    ``explained``: () to the names of applications and containers whose problem is reported
    elsewhere, with its reason. ``missing_reasons``: () to {application: why it is not recreated}.
    ``ran``: whether the container with an id runs, or ran when Docker or this host went away.
    ``hint``: what else can be done about an application, to be added to its problem.

    ``on_crash``: called with the application and a text.
    ``former``: the states in the last heartbeat before this watcher has started.

    :param view: () to the cluster.snapshot.Snapshot of this host.
    :param missing: () to the names of the applications that Docker does not have.
    :param health_of: the last Health of the container with an id, or None.
    """

    def __init__(self, view: Callable[[], Any], missing: Callable[[], tuple[str, ...]],
                 health_of: Callable[[str], Health | None], clock: Any, *,
                 is_docker_silent: Callable[[], bool], explained: Callable[[], set[str]],
                 missing_reasons: Callable[[], dict[str, str]], ran: Callable[[str], bool],
                 hint: Callable[[str], str], on_crash: Callable[[str, str], object],
                 former: Callable[[], dict[str, str]]) -> None:
        self._former = former
        self._is_known = False
        self._on_crash = on_crash
        self._is_docker_silent = is_docker_silent
        self._explained = explained
        self._missing_reasons = missing_reasons
        self._ran = ran
        self._hint = hint
        self._view = view
        self._missing = missing
        self._health_of = health_of
        self._clock = clock
        self._conditions: dict[str, Condition] = {}
        # {id of a container: its last exit code}. Docker forgets it at the next start.
        self._exit_codes = Notes()
        # {id of a container: the monotonic second until which its end is not announced}
        self._quiet_until = Notes()
        # The ids of those that were asked to stop.
        self._signalled = Notes()
        self._missing_since: dict[str, float] = {}
        # {application: {container: id}} of those that should run.
        self._wanted: dict[str, dict[str, str]] = {}

    def event(self, event: Any) -> None:
        """Take note of an engine's event."""
        if event.action == 'die' and event.labels.get('exitCode', '').isdecimal():
            self._exit_codes.put(event.id, int(event.labels['exitCode']))
            self._note_end(event)
        elif event.action == 'kill' and event.labels.get('signal') not in _RELOADS:
            self._signalled.put(event.id, True)
        elif event.action == 'start':
            self._signalled.drop(event.id)

    def _note_end(self, event: Any) -> None:
        """An end that nobody has asked for, with another exit code than 0, is a crash."""
        name = next((name for name, its in self._wanted.items() if event.id in its.values()), '')
        now, code = self._clock.monotonic(), int(event.labels['exitCode'])
        if name and code and not self._signalled.get(event.id) and (
                now >= self._quiet_until.get(event.id, now)):
            self._quiet_until.put(event.id, now + _CRASH_S)
            self._on_crash(name, '%s has ended with exit code %d' % (event.name, code))

    def update(self, is_known: bool) -> None:
        """Look at all containers that should run. :param is_known: the view has them all."""
        view, now = self._view(), self._clock.monotonic()
        wanted: dict[str, dict[str, str]] = {}
        conditions: dict[str, Condition] = {}
        for workload in view.managed:
            row = view.rows.get(workload.name)
            if row is None or view.statuses.get(workload.name) != OURS:
                continue
            containers = [each for each in workload.containers
                          if row.desired_state == WANTED or each.name in row.failed]
            if not containers:
                continue
            wanted[workload.name] = {}
            for each in containers:
                health, before = self._health_of(each.id), self._conditions.get(each.id)
                # Rows from before the column "failed" also have those that Compose has given up.
                is_given_up = each.name in row.failed or (
                    each.state == CREATED and LABEL_MOVE not in each.labels)
                # On a new host, a finished job is only created.
                is_left = each.name in row.stopped or (
                    each.name in row.finished and each.state == CREATED)
                if is_left and not is_given_up or health is None:
                    continue
                wanted[workload.name][each.name] = each.id
                if health.status == RUNNING:
                    health = replace(health, exit_code=self._exit_codes.get(each.id, 0))
                # During a move the containers stop and start as the move needs it.
                conditions[each.id] = before if row.move and before else next_condition(
                    before, health, now, row.exclusive, self._ran(each.id) or is_given_up)
        self._missing_since = {
            name: self._missing_since.get(name, now) for name in self._missing()
            if view.rows[name].desired_state == WANTED}
        self._conditions, self._wanted, self._is_known = conditions, wanted, is_known
        for notes in (self._exit_codes, self._quiet_until, self._signalled):
            notes.retain(conditions)

    def states(self) -> dict[str, str]:
        """{application: its state} of those that do not just run."""
        now, conditions, found = self._clock.monotonic(), self._conditions, {}
        for name, containers in self._wanted.items():
            states = [conditions[each].shown_state(now) for each in containers.values()
                      if each in conditions]
            found[name] = worst(states) if states else RUNNING
        found.update(dict.fromkeys(self._missing_since, MISSING))
        return {name: state for name, state in sorted(found.items()) if state != RUNNING}

    def shared_states(self) -> dict[str, str]:
        """The same for the heartbeat, limited in number. ``*`` stands for all applications."""
        if self._is_docker_silent():
            return {'*': UNKNOWN}
        if not self._is_known:
            return {name: state for name, state in self._former().items() if name != '*'}
        # Those that are left out count as running.
        return dict(sorted(self.states().items(), key=lambda each: each[1] == FINISHED)
                    [:_MOST_STATES])

    def troubled(self) -> dict[str, str]:
        """{application: its state} of those that are a problem."""
        names = {each.application for each in self._problems()}
        return {name: state for name, state in self.states().items() if name in names}

    def problems(self) -> list[Problem]:
        """What is wrong with the applications of this host, for how long, and what to do."""
        explained, found = self._explained(), []
        for each in self._problems():
            if each.application not in explained and each.subject not in explained:
                hint = self._hint(each.application)
                found.append(replace(each, remedy='%s. %s' % (each.remedy, hint)) if hint else each)
        return [*found, *self._unsettled(), *self._changing(explained)]

    def _changing(self, explained: set[str]) -> Iterator[Problem]:
        """The applications that the reconciler leaves alone, and that are not restarted."""
        view = self._view()
        for name in sorted(view.rows.keys() & set(view.arriving) - explained):
            if view.rows[name].change:
                yield Problem(kinds.VERSION_NOT_RECORDED, 'the containers of %s are being replaced'
                              % name, 'Deploy it again', application=name, grace_s=_CHANGE_S)

    def _unsettled(self) -> Iterator[Problem]:
        """The applications that are no problem yet, and may get well without a person."""
        troubled = self.troubled()
        for name, state in self.states().items():
            if name not in troubled and state not in (FINISHED, MISSING, EXITED):
                yield Problem(kinds.CONTAINER_DOWN, 'application %s is %s' % (name, state),
                              application=name).under_way()

    def _problems(self) -> Iterator[Problem]:
        now, conditions = self._clock.monotonic(), self._conditions
        reasons = self._missing_reasons()
        for name, since in self._missing_since.items():
            if now - since >= GRACE_S:
                yield _missing(name, now - since, reasons.get(name, ''))
        rows = self._view().rows
        for name, containers in self._wanted.items():
            for container, ident in containers.items():
                found = conditions.get(ident)
                if found is not None and found.is_problem(now) and name in rows \
                        and not rows[name].move:
                    text, remedy = _in_words(name, container, found, now)
                    yield Problem(kinds.CONTAINER_DOWN, text, remedy, name, container)


def _missing(name: str, seconds: float, reason: str) -> Problem:
    text = 'application %s is missing: Docker has not had its container for %s' % (
        name, age(seconds))
    if reason:
        text += ', and it cannot be recreated: %s' % reason
    return Problem(kinds.APPLICATION_MISSING, text,
                   'Deploy it again, or give it up: ringfleet release %s' % name, name)


def _in_words(name: str, container: str, found: Condition, now: float) -> tuple[str, str]:
    """The problem of one container, and what to do."""
    who = 'application %s' % name
    if container != name:
        who = 'container %s of %s' % (container, who)
    since = age(now - found.troubled_since) if found.troubled_since is not None else ''
    state, logs = found.shown_state(now), 'To find out why: ringfleet logs %s' % name
    if state == UNHEALTHY:
        return '%s has been unhealthy for %s: its health check fails' % (who, since), logs
    code = ', at last with exit code %d' % found.exit_code if found.exit_code else ''
    if state == RESTARTING and (not since or len(found.crashes) >= CRASHES > found.repeats):
        return '%s has crashed %d times within an hour%s' % (
            who, max(CRASHES, len(found.crashes)), code), logs
    if state == RESTARTING and found.repeats == 1 and found.state != RESTARTING:
        return '%s has been in trouble for %s%s, and was just started again' % (
            who, since, code), logs
    if state == RESTARTING:
        return '%s has been crashing again and again for %s%s' % (who, since, code), logs
    if state == PAUSED:
        return ('%s has been paused for %s' % (who, since),
                'To continue: docker unpause %s' % container)
    if state == EXITED:
        return ('%s has not run for %s: it ended with exit code %d' % (who, since, found.exit_code),
                '%s. Then start it (docker start %s) or remove it (docker rm %s)' % (
                    logs, container, container))
    if state == CREATED:
        return ('%s was created %s ago and never started' % (who, since),
                'To start it: docker start %s' % container)
    return '%s has been %s for %s' % (who, state, since), logs
