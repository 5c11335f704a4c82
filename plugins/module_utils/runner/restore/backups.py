# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What "ringfleet backup" does on the host of an application: copy it, and see the point stored."""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping
from dataclasses import dataclass, replace
from functools import partial
from typing import Any, TypeVar

from ...cluster.last_pass import LastPass
from ...cluster.standby_copies import copies_of
from ...data.history.catalogue import Catalogue, History
from ...data.history.placement import is_outside
from ...data.history.points import MANUAL, Point
from ...data.ledger import Ledger
from ...data.standby.controller import StandbyCopier
from ...errors import HistoryError, StoreError
from ...lib.clock import Clock
from ...lib.texts import age, listed
from ...lib.workers import Hurry
from ...model import WorkloadRow
from ...operations.runner import OperationRunner, State, interrupted
from ...operations.steps import Cancelled, Ending, Progress, Steps, Wait
from ...rpc.history import no_point, whereabouts
from ...rpc.operation_record import BACKUP, Operation
from ...store.interface import Store
from ...workloads.workload import Workload
from ...workloads.workloads import Workloads

_T = TypeVar('_T')
_LOOK_S = 1.0
# An obstacle counts after this time: a watcher may be restarting, or a deployment under way.
_GRACE_S = 20.0
# For the ring, and for a host that neither works on the backup nor names an obstacle.
_PATIENCE_S = 900.0
_NOT_SAVED = ('The point lacks what container %s has written in the last %s, because it could '
              'not be asked to save. Turn on appendonly, or save in ringfleet.standby.before.')
Answer = dict[str, Any]


@dataclass(frozen=True)
class BackupStatus:
    """How far the backup hosts are with a point that was asked for."""

    history: History
    point: Point | None
    # The hosts that have its copy and have not stored it yet.
    waiting: list[str]
    # The backup hosts that lack it, and "offsite" if that repository lacks it or its images.
    missing: list[str]

    def shown(self) -> Answer | None:
        """The point as commands get it."""
        if self.point is None:
            return None
        return dict(shown_point(self.point, self.history), offsite_doubt=self.history.offsite_doubt)


class Backups:
    """``asked`` is the wall-clock millisecond of a request, ``after`` the generation before it.
    ``containers``: the ids of the containers at that time.
    """

    def __init__(self, *, catalogue: Catalogue, clock: Clock, host: str, hurry: Hurry,
                 last_pass: LastPass, ledger: Ledger, new_id: Callable[[], str],
                 operations: OperationRunner, standby: StandbyCopier, store: Store,
                 workloads: Workloads) -> None:
        self._workloads = workloads
        self._catalogue = catalogue
        self._clock = clock
        self._host = host
        self._hurry = hurry
        self._last_pass = last_pass
        self._ledger = ledger
        self._new_id = new_id
        self._operations = operations
        self._standby = standby
        self._store = store
        operations.on_restart(BACKUP, self._resume)

    def start(self, row: WorkloadRow, check: bool) -> Answer:
        """The answer of history.backup. :raises HistoryError: there can be no copy."""
        name = row.name
        if reason := self._standby.why_no_copy(row):
            raise HistoryError('Application %s cannot get a point: %s' % (name, reason))
        ident, asked, after = '', self._clock.wall(), self._ledger.entry(name).number
        if not check:
            containers = sorted(_ids(name, self._workloads.list()))
            ident, asked = self._new_id(), self._ask(row)
            self._operations.start(
                Operation(ident, BACKUP, name), self._run(name, asked, after, containers),
                asked=asked, after=after, containers=containers)
        return {'name': name, 'host': self._host, 'asked': asked, 'after': after, 'id': ident}

    def status(self, name: str, asked: int, after: int) -> BackupStatus:
        """Asks all hosts. Any member may call it."""
        history, copies = self._catalogue.read(name), copies_of(self._store, name).hosts
        branches = {each.position.get('branch', '') for each in copies.values()}
        # Neither the point of a wrong clock nor that of another fleet counts.
        point = next((each for each in reversed(history.points)
                      if each.why == MANUAL and each.taken_at >= asked
                      if each.branch in branches and not 0 < each.generation <= after), None)
        places = history.places[point.id] if point else ()
        # A host with a later copy may have missed the requested one. Then it has nothing to store.
        is_open = point is None or history.is_pending
        # The host to which an application has moved still has its former copy.
        row = self._store.read(WorkloadRow, name)
        missing = sorted(copies.keys() - {*places, row.owner if row else ''})
        if history.has_offsite and not (point and is_outside(point, history)):
            missing.append('offsite')
        waiting = [host for host, each in sorted(copies.items())
                   if each.taken_at >= asked and host not in places and (each.is_asked or is_open)]
        return BackupStatus(history, point, waiting, missing)

    def _ask(self, row: WorkloadRow) -> int:
        asked: int = self._standby.ask(row)
        self._hurry('standby copies')
        return asked

    def _resume(self, operation: Operation, state: State) -> Steps[Ending]:
        if not state:
            # The copy before a "compose run", whose command has stopped waiting.
            raise interrupted(operation, 'Run it again.')
        name, asked, after = operation.subject, state['asked'], state['after']
        until = self._clock.monotonic() + _PATIENCE_S
        while self._last_pass.last_run_at is None and self._clock.monotonic() < until:
            yield Wait('Docker and the ring, after a restart of the watcher')
        found = yield from self._read(partial(self.status, name, asked, after))
        copies = yield from self._read(partial(copies_of, self._store, name))
        if found.point or any(each.is_asked and each.generation > after and each.taken_at >= asked
                              for each in copies.hosts.values()):
            return (yield from self._stored(name, asked, after, {}))
        return (yield from self._run(name, asked, after, state['containers']))

    def _run(self, name: str, asked: int, after: int, containers: Collection[str]) -> Steps[Ending]:
        try:
            failures = yield from self._copied(name, containers)
        except Cancelled:
            # Another backup of the application asks again.
            self._standby.withdraw(name)
            raise Cancelled('A copy that has begun is completed for failovers.') from None
        return (yield from self._stored(name, asked, after, failures))

    def _copied(self, name: str, containers: Collection[str]) -> Steps[Mapping[str, str]]:
        """Wait until a backup host has the copy. Returns {another one: why it has none}."""
        standby = self._standby
        worked_at = clear_at = self._clock.monotonic()
        while True:
            is_asked, errors = standby.is_asked(name), standby.answers.get(name, {})
            failures = {host: 'the copy to %s has failed: %s' % (host, error)
                        for host, error in errors.items() if error}
            if len(failures) < len(errors):
                self._check_containers(name, containers)
                return failures
            meter = standby.copying.get(name)
            yield Progress('copying its data to the backup hosts', True, meter and replace(meter))
            row = yield from self._read(partial(self._own_row, name))
            self._check_containers(name, containers)
            if not is_asked:
                self._ask(row)
            obstacle = '' if meter else '; '.join(failures.values()) or (
                yield from self._read(partial(standby.why_no_copy, row)))
            now, others = self._clock.monotonic(), sorted(standby.copying.all())
            worked_at, clear_at = now if others else worked_at, clear_at if obstacle else now
            if now - clear_at >= _GRACE_S or now - worked_at >= _PATIENCE_S:
                raise no_point(name, obstacle or '%s does not begin to copy it' % self._host)
            yield Wait('the copies of %s' % listed(others) if others and not meter else '', _LOOK_S)

    def _check_containers(self, name: str, containers: Collection[str]) -> None:
        """After a deployment or a restore, the point would not have the data of the request."""
        # The last pass may be from before the request.
        if _ids(name, self._last_pass.view.managed).issuperset(containers) or (
                _ids(name, self._workloads.list()).issuperset(containers)):
            return
        self._standby.withdraw(name)
        raise HistoryError('The backup of %s has ended early: the application was deployed, '
                           'restored or removed meanwhile' % name,
                           '"ringfleet history %s" shows the last point before that.' % name)

    def _own_row(self, name: str) -> WorkloadRow:
        row: WorkloadRow = self._store.read(WorkloadRow, name) or WorkloadRow(name)
        if row.owner == self._host and not row.move:
            return row
        self._standby.withdraw(name)
        if not row.owner:
            raise HistoryError('No point of %s was made: it was removed' % name)
        raise HistoryError('No point of %s was made: it %s' % (
            name, 'is moving' if row.move else 'has moved to %s' % row.owner),
            'Try again when it runs on its new host.')

    def _stored(self, name: str, asked: int, after: int,
                uncopied: Mapping[str, str]) -> Steps[Ending]:
        try:
            yield Progress('storing the point on the backup hosts')
        except Cancelled:
            # The copy was complete before the request arrived, so the point follows.
            yield Progress('storing the point, because it is too late to cancel')
        worked_at = clear_at = self._clock.monotonic()
        while True:
            found = yield from self._read(partial(self.status, name, asked, after))
            history, now = found.history, self._clock.monotonic()
            failures = {host: '%s cannot store it: %s' % (host, why) for host in found.waiting
                        if (why := self._obstacle(history, host))}
            failures.update(uncopied)
            awaited = [host for host in found.waiting if host not in failures]
            worked_at = now if any(map(history.coming.get, awaited)) else worked_at
            clear_at = now if awaited else clear_at
            if found.point and not found.waiting or now - clear_at >= _GRACE_S or (
                    now - worked_at >= _PATIENCE_S):
                break
            yield Wait(listed(found.waiting), _LOOK_S)
        problems = [*failures.values(), *('%s does not begin to store it' % h for h in awaited)]
        point = found.shown()
        if point is None:
            raise no_point(name, '; '.join(problems) or 'its copies are gone')
        copy = (yield from self._read(partial(copies_of, self._store, name))).newest
        problems += [_NOT_SAVED % (container, age((asked - at) // 1000))
                     for container, at in sorted(copy.saved_at.items() if copy else ())
                     if at < asked]
        point.update(missing=found.missing, problems=problems)
        return Ending('\n'.join([whereabouts(name, point), *problems]), result=point)

    def _obstacle(self, history: History, host: str) -> str:
        # A host that only cannot read the repository outside still stores points.
        return history.failures.get(host) or (
            '' if host in history.room else history.silent.get(host, ''))

    def _read(self, call: Callable[[], _T]) -> Steps[_T]:
        until = self._clock.monotonic() + _PATIENCE_S
        while self._clock.monotonic() < until:
            try:
                return call()
            except StoreError:
                yield Wait('the ring', _LOOK_S)
        return call()


def _ids(name: str, workloads: Collection[Workload]) -> set[str]:
    return {each.id for one in workloads if one.name == name for each in one.containers}


def shown_point(point: Point, history: History) -> Answer:
    """A point as commands get it."""
    return {'id': point.id, 'taken_at': point.taken_at, 'version': point.version,
            'size': point.size, 'why': point.why, 'has_data': point.has_data,
            'unsaved': point.unsaved,
            'places': [each.strip('()') for each in history.places.get(point.id, ())]}
