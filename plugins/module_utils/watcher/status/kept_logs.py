# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the last lines of containers that have ended, because Docker deletes a log with its
container.
"""

from __future__ import annotations

import threading
from collections.abc import Mapping
from functools import partial
from logging import Logger
from typing import Any, TypedDict

from ...cluster.last_pass import LastPass
from ...cluster.snapshot import Snapshot
from ...engine.interface import Engine, Event
from ...engine.log_stream import PRESENT, Line, LogStream, last_lines, size_of
from ...errors import EngineError, FilesError
from ...lib.clock import Clock
from ...lib.files.record import Record, RecordFiles
from ...lib.notes import Notes
from ...lib.workers import Workers
from ...names import (
    DRILL,
    LABEL_PROJECT,
    LABEL_SERVICE,
    LABEL_TWIN_FOR,
    UP,
    application_of,
    container_of,
    is_one_off,
    workload_of,
)

# Of a container, and of an application on one host.
_LINES, _CONTAINER_BYTES, _APPLICATION_BYTES = 1000, 128 << 10, 2 << 20
KEPT_MS = 7 * 86400 * 1000
# The record of an application has this and its name.
_RECORD = 'log-of-'
# A signal such as SIGHUP ends no container.
_MOST_OPEN, _OPEN_S = 64, 600.0
_READ_S = 10.0


class ContainerLog(TypedDict):
    """``lines``: oldest first. ``is_cut``: it had earlier ones."""

    id: str
    name: str
    service: str
    lines: list[Line]
    is_cut: bool


def empty_log(ident: str, name: str, labels: Mapping[str, str]) -> ContainerLog:
    """:param name: as Docker has it, which may be that of a leftover copy."""
    name = container_of(name, ident)
    return {'id': ident, 'name': name, 'service': labels.get(LABEL_SERVICE, name), 'lines': [],
            'is_cut': False}


def application_in(ident: str, name: str, labels: Mapping[str, str]) -> str:
    """The application to whose log a container belongs. '' for "compose run", which prints data."""
    own = '' if is_one_off(labels) else workload_of(container_of(name, ident), labels)
    return str(labels.get(LABEL_TWIN_FOR) or own)


def is_managed(view: Snapshot, application: str, labels: Mapping[str, str]) -> bool:
    """Whether a container with these labels is part of a managed application of this name.

    A plain container may have the name of a project.
    """
    return any(application_of(workload.name) == application and (
        LABEL_TWIN_FOR in labels or (LABEL_PROJECT in labels) == (LABEL_PROJECT in each.labels))
        for workload in view.managed for each in workload.containers[:1])


class KeptLogs:
    """Only root can read them. Methods raise FilesError if a record cannot be written."""

    def __init__(self, jobs: Workers, *, clock: Clock, engine: Engine, last_pass: LastPass,
                 log: Logger, records: RecordFiles) -> None:
        self._jobs = jobs
        self._clock = clock
        self._engine = engine
        self._last_pass = last_pass
        self._log = log
        self._records = records
        # {application: the wall-clock millisecond at which its oldest log was kept}
        self._oldest = Record(records, 'kept-logs')
        self._lock = threading.Lock()
        self._stopped: set[str] = set()
        # {id of a container: (its log, since which monotonic second it is open)}
        self._opened = Notes()

    def event(self, event: Event) -> None:
        """Compose removes a container right after its end, so the log is opened at the signal."""
        if event.action in ('kill', 'die'):
            self._start(event.action, event.id, event.name, event.labels)

    def run(self) -> None:
        """Keep the logs of containers that have ended without an event, and drop old ones."""
        stopped = {each.id: each for workload in self._last_pass.view.managed
                   for each in workload.containers if each.state not in (*UP, 'created')}
        for ident in stopped.keys() - self._stopped:
            self._start('die', ident, stopped[ident].name, stopped[ident].labels)
        self._stopped = set(stopped)
        for ident, (_stream, since) in self._opened.all().items():
            if self._clock.monotonic() - since > _OPEN_S:
                self._close(ident)
        for name, at in self._oldest.entries().items():
            if self._clock.wall() - at > KEPT_MS:
                self._jobs.start('expire ' + name, partial(self._change, name, None))

    def of(self, application: str) -> list[ContainerLog]:
        """In the order in which they were kept."""
        return [each['log'] for each in self._read(application)]

    def delete(self, application: str) -> None:
        """Delete all logs of an application."""
        with self._lock:
            self._write(application, [])

    def _start(self, occasion: str, ident: str, name: str, labels: Mapping[str, str]) -> None:
        application, view = application_in(ident, name, labels), self._last_pass.view
        if application == DRILL or not is_managed(view, application, labels) or not any(
                row.owner and application_of(row.name) == application
                for row in view.rows.values()):
            return
        try:
            self._jobs.start(occasion + ident, partial(self._open, ident) if occasion == 'kill'
                             else partial(self._keep, application, empty_log(ident, name, labels)))
        except RuntimeError as exc:
            # No thread can be started. That of the events must go on.
            self._log.warning('the log of %s may not be kept: %s', name, exc)

    def _open(self, ident: str) -> None:
        if len(self._opened.all().keys() - {ident}) < _MOST_OPEN:
            try:
                stream = self._engine.follow_log(ident, 0, _LINES + 1)
                # That of an earlier signal may have ended with an earlier run.
                self._close(ident)
                self._opened.put(ident, (stream, self._clock.monotonic()))
            except EngineError as exc:
                self._log.debug('the log of %s cannot be opened: %s', ident[:12], exc)

    def _close(self, ident: str) -> None:
        if opened := self._opened.drop(ident):
            opened[0].close()

    def _keep(self, application: str, log: ContainerLog) -> None:
        self._fill(log)
        # The opened stream comes second: it does not end if the container already runs again.
        if not log['lines'] and (opened := self._opened.drop(log['id'])):
            self._fill(log, opened[0])
        self._close(log['id'])
        if log['lines']:
            self._change(application, log)

    def _fill(self, log: ContainerLog, stream: LogStream | None = None) -> None:
        try:
            log['lines'], log['is_cut'] = last_lines(
                stream or self._engine.follow_log(log['id'], 0, _LINES + 1, PRESENT),
                _LINES, _CONTAINER_BYTES, _READ_S)
        except EngineError as exc:
            # It was removed too soon, or its logging driver keeps nothing.
            self._log.debug('the log of %s cannot be read: %s', log['name'], exc)

    def _change(self, application: str, new: ContainerLog | None) -> None:
        now = self._clock.wall()
        try:
            with self._lock:
                kept = [each for each in self._read(application) if now - each['at'] <= KEPT_MS]
                if new is not None:
                    former = [each['log'] for each in kept if each['log']['id'] == new['id']]
                    if former and former[0]['lines'][-1][0] >= new['lines'][-1][0]:
                        return
                    kept = [each for each in kept if each['log']['id'] != new['id']]
                    kept.append({'at': now, 'log': new, 'size': sum(map(size_of, new['lines']))})
                while sum(each['size'] for each in kept) > _APPLICATION_BYTES:
                    del kept[0]
                self._write(application, kept)
        except FilesError as exc:
            self._log.warning('the logs of %s are not kept: %s', application, exc)

    def _read(self, application: str) -> list[dict[str, Any]]:
        is_known = application in self._oldest.entries()
        return self._records.read_record(_RECORD + application).get('logs', []) if is_known else []

    def _write(self, application: str, kept: list[dict[str, Any]]) -> None:
        # In this order, no record is left that nothing expires.
        if kept:
            self._oldest.put(application, kept[0]['at'])
        self._records.write_record(_RECORD + application, {'logs': kept})
        if not kept:
            self._oldest.drop(application)
