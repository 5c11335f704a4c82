# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measures all managed containers of this host, one round at a time."""
from __future__ import annotations

from dataclasses import replace

from ...engine.health import NONE, Health, health_of
from ...engine.labels import parse
from ...errors import ContainerLocked, EngineError, EngineUnavailable, LabelError, NoSuchContainer
from .history import Kills, heard_kill, next_kills
from .load_report import build_report
from .logs import LogWatch


class Sampler:
    """Measures containers, and remembers what rates and log windows need between rounds.

    :param engine: the Engine. A container is inspected only after it changed.
    :param cgroups: Cgroups. :param clock: ``monotonic()`` seconds and ``wall()`` milliseconds.
    """

    def __init__(self, engine, cgroups, clock, host):
        self._engine = engine
        self._cgroups = cgroups
        self._clock = clock
        self._host = host
        self._known = {}
        self._before = {}
        self._logs = {}
        self._kills = {}

    def event(self, event):
        """Note an event of the engine: the container is inspected again in the next round."""
        self.forget(event.id)
        if event.action == 'oom':
            self._kills[event.id] = heard_kill(self._kills.get(event.id, Kills()))

    def forget(self, ident):
        """Inspect a container again in the next round."""
        self._known.pop(ident, None)

    def health(self, ident):
        """The last known Health of a container, or None."""
        known = self._known.get(ident)
        return known[0] if known is not None else None

    def round(self, summaries):
        """LoadReports of ``summaries``, the managed containers of this host. A container that was removed meanwhile is left out."""
        reports = []
        alive = {each.id for each in summaries}
        for table in (self._known, self._before, self._logs, self._kills):
            for ident in [key for key in table if key not in alive]:
                del table[ident]
        for summary in summaries:
            try:
                reports.append(self._one(summary))
            except NoSuchContainer:
                self.forget(summary.id)
        return reports

    def _one(self, summary):
        health, folders = self._health(summary)
        now, at = None, self._clock.monotonic()
        if folders is not None and health.status == 'running':
            now = self._cgroups.read(folders)
        before_at, before, run = self._before.get(summary.id, (at, None, None))
        if now is not None:
            self._before[summary.id] = (at, now, health.started)
        kills = replace(self._kills.get(summary.id, Kills()), fresh=0)
        if health.started:
            kills = self._kills[summary.id] = next_kills(kills, health, now.oom_kills if now is not None else None)
        finding, problem = self._logs_of(summary)
        return build_report(summary.name, self._host, summary.id, health, now, before if run == health.started else None,
                            at - before_at, finding, problem, self._clock.wall(), kills)

    def _health(self, summary):
        known = self._known.get(summary.id)
        if known is None or known[2] != summary.state:
            try:
                health = health_of(self._engine.inspect(summary.id))
            except ContainerLocked:
                # A failover needs the report, even without figures.
                return Health(summary.state, NONE, 0, 0, '', 0), None
            folders = self._cgroups.of_process(health.pid) if health.pid else None
            known = self._known[summary.id] = (health, folders, summary.state)
        return known[0], known[1]

    def _logs_of(self, summary):
        try:
            standard = parse(summary.labels).log_standard
        except LabelError as exc:
            return None, str(exc)
        if standard is None:
            return None, ''
        now_ns = self._clock.wall() * 10 ** 6
        watch = self._logs.get(summary.id)
        if watch is None:
            watch = self._logs[summary.id] = LogWatch(standard, now_ns)
        try:
            return watch.read(self._engine, summary.id, now_ns), ''
        except ContainerLocked:
            return None, ''
        except (NoSuchContainer, EngineUnavailable):
            raise
        except EngineError as exc:
            # Some log drivers cannot be read back. That must not cost the container its other figures.
            return None, 'its log cannot be read: %s' % exc.message
