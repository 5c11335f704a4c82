# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The API methods ``history.*``. Any member answers them, and passes on what another must do."""

from __future__ import annotations

import contextlib
from collections.abc import Callable, Sequence
from dataclasses import asdict, replace
from typing import Any

from ...cluster.host_states import DOWN, NORMAL
from ...cluster.locks.lock import lock_of
from ...cluster.lookups import Lookups
from ...cluster.membership import Membership
from ...cluster.missed_writes import MissedWrites, missed_writes
from ...cluster.scheduler.placement_labels import replaces
from ...cluster.spec_store import Spec, kept
from ...cluster.staging_copies import StagingCopy, staging_copies
from ...cluster.standby_copies import keep_newest
from ...data.history.access import Access
from ...data.history.branches import Branch, branch_of, can_replace
from ...data.history.catalogue import Catalogue, History
from ...data.history.placement import lost_in_a_fire
from ...data.history.points import (
    LAST_COPY,
    PERIODIC,
    REMOVAL,
    VERSION,
    Point,
    as_deployed,
    deployments,
    in_order,
    is_same_version,
    streams_of,
)
from ...data.history.timelines import Timelines
from ...data.history.version_labels import VersionLabels
from ...data.ledger import Ledger
from ...data.transfer.ssh import SshTransfer
from ...data.wal.logs import FleetLogs
from ...engine.history_label import policy_in_force
from ...engine.labels import standby_s
from ...errors import EngineError, HistoryError
from ...lib.bulk import at_once
from ...lib.clock import Clock
from ...lib.moments import meaning_of
from ...lib.texts import listed
from ...lib.timestamps import time_of
from ...lib.workers import ForEach, Hurry, Workers
from ...model import HostRow, WorkloadRow
from ...names import application_of, check_workload_name, selects
from ...operations.runner import OperationRunner, State
from ...operations.steps import Ending, Steps
from ...operations.waiting import Waiting
from ...rpc import operation_record as record
from ...rpc.history import COPY
from ...rpc.operation_record import Operation
from ...rpc.registry import method, query
from ...settings import Settings
from ...store.interface import Store
from . import choice
from .backups import Backups, shown_point
from .exact import for_exact, ranges
from .lost_owner import is_lost
from .part import part_of
from .present import Present
from .restorer import Restorer
from .staging import Staging
from .trials import Trials, copy_name

_RECENT_S = 30.0
Answer = dict[str, Any]


class HistoryApi:
    """Other hosts may call these methods too, except for ``history.password``.

    :param of_replicas: returns the Spec of an application with replicas, otherwise None.
    :param best_host: as Arrivals.best_host.
    """

    def __init__(self, jobs: Workers, *, access: Access, catalogue: Catalogue, clock: Clock,
                 host: str, hurry: Hurry, key: bytes, ledger: Ledger,
                 lookups: Lookups, members: Membership, new_id: Callable[[], str],
                 of_replicas: Callable[[str], Spec | None], operations: OperationRunner,
                 restorer: Restorer, settings: Settings, backups: Backups, store: Store,
                 transfer: SshTransfer, trials: Trials, present: Present,
                 best_host: Callable[[str], str], for_each: ForEach,
                 timelines: Timelines, waiting: Waiting, wal_logs: FleetLogs,
                 staging: Staging) -> None:
        self._staging = staging
        self._timelines = timelines
        self._waiting = waiting
        self._wal_logs = wal_logs
        self._jobs = jobs
        self._best_host = best_host
        self._access = access
        self._catalogue = catalogue
        self._clock = clock
        self._host = host
        self._hurry = hurry
        self._key = key
        self._ledger = ledger
        self._lookups = lookups
        self._members = members
        self._new_id = new_id
        self._of_replicas = of_replicas
        self._operations = operations
        self._restorer = restorer
        self._settings = settings
        self._backups = backups
        self._for_each = for_each
        self._store = store
        self._transfer = transfer
        self._trials = trials
        self._present = present
        self._recent: tuple[History, dict[str, list[tuple[int, int]]]] = (
            History(is_pending=True), {})
        self._recent_until = 0.0
        for kind in (record.RESTORE, record.ROLLBACK):
            operations.on_restart(kind, self._resume)

    @query('history.info')
    def info(self, name: str = '', recent: bool = False) -> Answer:
        """The points of an application, or of all, newest first. Times are wall-clock milliseconds.

        ``silent``: {host: why its points are unknown}. ``pending``: ask again for more.

        :param recent: answer at once, with what was known up to half a minute ago.
        """
        if recent and self._clock.monotonic() >= self._recent_until:
            self._recent_until = self._clock.monotonic() + _RECENT_S
            self._jobs.start('read', self._read_recent)
        history, exact = self._recent if recent else self._read(name and _checked(name))
        owned = {application_of(row.name) for row in self._store.scan(WorkloadRow) if row.owner}
        heads, missed = self._timelines.heads(), missed_writes(self._store)
        return {'observer': self._host, 'now_at': self._clock.wall(), 'silent': history.silent,
                'at_risk': self._at_risk(history, heads,
                                         owned & {_checked(name)} if name else owned),
                'is_offsite_unread': history.has_offsite and not history.is_offsite_listed,
                'has_unlisted': bool(history.archivist),
                'pending': history.is_pending, 'applications': [
                    _application(points, branch_of(points, heads.get(each), self._clock.wall()),
                                 history, each in owned,
                                 exact[each], missed)
                    for each, points in sorted(history.by_name().items())]}

    def _read(self, name: str) -> tuple[History, dict[str, list[tuple[int, int]]]]:
        """With {application: the times that an exact restore reaches}."""
        history = self._catalogue.read(name)
        return history, {each: self._ranges(points) for each, points in history.by_name().items()}

    def _ranges(self, points: Sequence[Point]) -> list[tuple[int, int]]:
        has_streams = any(each.streams for each in points)
        return ranges(points, self._wal_logs.spans(points[0].name)) if has_streams else []

    def _at_risk(self, history: History, heads: dict[str, Point], names: set[str]) -> str:
        points = history.pasts(heads)
        return lost_in_a_fire({each: points.get(each, ()) for each in names if selects('', each)},
                              history, self._clock.wall())

    def _read_recent(self) -> None:
        self._recent = self._read('')

    def password(self) -> Answer:
        """The passwords of the repositories, and where that of this host is."""
        offsite = self._access.offsite
        return {'password': self._access.password, 'fleet': self._access.fleet,
                'repository': self._access.local().repository if self._settings.docker_url else '',
                'offsite_password': offsite and (offsite.password or self._access.password) or ''}

    @method('history.backup')
    def backup(self, name: str, check: bool = False) -> Answer:
        """Ask for a point now. Returns ``host`` and ``id`` of the operation, and the parameters
        ``asked`` and ``after`` for history.asked.

        :raises HistoryError: the application cannot have one.
        """
        row = self._lookups.row_of(_checked(name))
        spec = self._spec_of(name, row)
        is_unwanted = spec and not (standby_s(spec.labels) and policy_in_force(spec.labels))
        if is_unwanted or not row.owner:
            raise HistoryError('Application %s has no history of its data' % name,
                               'Give it the label ringfleet.standby, without ringfleet.history=off.'
                               ' "ringfleet why %s" shows other causes.' % name)
        if not self._settings.history_percent:
            raise HistoryError('The fleet keeps no history', 'Raise the setting history_percent.')
        if row.move:
            raise HistoryError('Application %s is moving' % name, 'Try again when it has arrived.')
        if row.owner != self._host:
            return self._ask(row.owner, 'history.backup', name=name, check=check)
        return self._backups.start(row, check)

    @query('history.asked')
    def asked(self, name: str, asked: int, after: int = 0) -> Answer:
        """The BackupStatus, for a caller whose time is over."""
        found = self._backups.status(_checked(name), asked, after)
        return {'point': found.shown(), 'missing': found.missing, 'waiting': found.waiting}

    @query('history.deployment')
    def deployment(self, name: str) -> Answer:
        """Let the host of an application record it as it is now. ``is_new``: that must be tried
        again, or a plan would take the former version for the present one. ``is_stale``: a
        standby copy would still get the former files.
        """
        row = self._store.read(WorkloadRow, _checked(name)) or WorkloadRow(name)
        owner = self._members.of(row.owner)
        if row.owner in ('', self._host) and self._is_arriving_anywhere(row):
            return {'is_new': True}
        if row.owner == self._host:
            is_recorded = self._present.record(row)
            self._hurry('restore points')
            return {'is_new': not is_recorded, 'is_stale': self._present.is_stale(row)}
        if owner is None or owner.state == DOWN:
            keep_newest(self._store, name, LAST_COPY)
        else:
            # The restore itself reports a host that cannot be reached.
            with contextlib.suppress(EngineError):
                return self._ask(row.owner, 'history.deployment', name=name)
        spec = None if row.owner else self._of_replicas(name)
        return {'is_new': spec is not None and not self._present.has_recorded(name, spec)}

    def _is_arriving_anywhere(self, row: WorkloadRow) -> bool:
        spec = self._spec_of(row.name, row)
        if row.owner and not (spec and replaces(spec.labels)):
            return False
        answers = self._ask_all('history.arriving', self.arriving, row.name)
        return any(each['is_new'] for each in answers.values())

    def _ask_all(self, called: str, here: Callable[[str], Answer], name: str) -> dict[str, Answer]:
        found = {}

        def ask(each: HostRow) -> None:
            # The plan names the hosts that do not answer.
            with contextlib.suppress(EngineError):
                if each.host == self._host:
                    found[each.host] = here(name)
                elif each.state != DOWN:
                    found[each.host] = self._ask(each.host, called, name=name)

        at_once(self._for_each, ask, self._catalogue.keepers())
        return dict(sorted(found.items()))

    @query('history.edits')
    def edits(self, name: str) -> Answer:
        """``paths``: files of an application that were edited on this host, and made no version."""
        return {'paths': self._present.edits(name)}

    def _check_edits(self, version: Point) -> None:
        """A person who wants to undo an edit must not get the version before the deployment."""
        answers = self._ask_all('history.edits', self.edits, version.name)
        edited = ['%s on %s' % (path, host) for host in answers for path in answers[host]['paths']]
        if edited:
            raise HistoryError(
                'A rollback cannot undo the edit of %s, which made no version' % listed(edited),
                'Undo it by hand. To undo the deployment before it, and get %s, add --to %s'
                % (version.version, version.id))

    @query('history.arriving')
    def arriving(self, name: str) -> Answer:
        """``is_new``: this host has containers of an application that it is about to adopt."""
        return {'is_new': self._present.is_arriving(name)}

    @method('history.keep_copy')
    def keep_copy(self, name: str) -> Answer:
        """Let the newest standby copy become a point. Returns its id as ``point``."""
        keep_newest(self._store, _checked(name), LAST_COPY)
        return {'point': self._newest_copy(name, self._catalogue.read(name)).id}

    def _newest_copy(self, name: str, history: History) -> Point:
        found = self._present.newest_copy(name, history.points)
        if found is None:
            raise HistoryError('Application %s has no standby copy that could be restored' % name,
                               '"ringfleet history %s" shows its points.' % name)
        return found

    @query('history.awaited')
    def awaited(self, name: str, with_data: bool = True) -> Answer:
        """``pending``: a host is storing or listing points of an application. ``is_due``: its last
        copy must become a point, which no host may have begun yet.

        :param with_data: False to wait only for its versions.
        """
        history = self._catalogue.read(_checked(name))
        row = self._store.read(WorkloadRow, name) or WorkloadRow(name)
        if not (with_data or is_lost(self._store, self._key, row)):
            head = self._present.head(name)
            return {'pending': history.is_pending and not (head and head.id in history.places),
                    'is_due': False}
        copy = self._present.newest_copy(name, history.points)
        return {'pending': history.is_pending, 'is_due': _is_due(copy, history)}

    @query('history.plan')
    def plan(self, name: str, to: str = '', rollback: bool = False, with_data: bool = False,
             in_place: bool = True, exact: bool = False,
             only: list = (), insists: bool = False) -> Answer:  # type: ignore[type-arg,assignment]
        """What a restore or rollback would do. ``present``: the images that run now, or ''.

        ``lost_s``: how long before now, or before the deployment, its data was copied.
        ``changes``: what differs from the present version. ``copy_at``: when a newer standby copy
        was taken, or 0. ``health``, ``passed_over`` and ``other``: as in choice.Choice.
        ``until_ms``: the wall-clock millisecond of an ``exact`` restore, or 0.
        ``log_end_text``: the time that a log would reach if it were exact, or ''.
        ``lost_host``: its host if that is down, or ''. ``part``: the Part of the services ``only``.
        """
        now = self._clock.wall()
        history = self._catalogue.read_for(_checked(name), to, now, self._clock.zone())
        row = self._store.read(WorkloadRow, name) or WorkloadRow(name)
        spec = self._spec_of(name, row)
        head, copy = self._present.head(name, spec), self._present.newest_copy(name, history.points)
        until = 0
        try:
            if exact:
                found, until = for_exact(name, history.points, head, self._wal_logs.spans(name), to,
                                         now, self._clock.zone(), copy)
                copy = None
            elif to.strip().lower() == COPY and not rollback:
                found = choice.Choice(self._newest_copy(name, history))
            else:
                found = self._choose(name, history, head, copy, to, rollback, with_data)
        except HistoryError as exc:
            raise HistoryError(exc.message, ' '.join([exc.remedy, *(
                'The points on %s are unknown: %s.' % each for each in sorted(
                    history.silent.items()))])) from exc
        point, version = found.point, found.version or found.point
        lost = row.owner if in_place and is_lost(self._store, self._key, row) else ''
        if lost and rollback and point.needs_data and not point.has_data:
            # That is all there is of its present data.
            point = self._newest_copy(name, history)
            found = replace(found, point=point, version=version, deployed_at=0)
            until = max((last for _first, last in self._ranges([point])), default=0)
        if rollback and choice.is_latest(to) and not (row.owner and head and head.branch):
            self._check_edits(version)
        is_other = spec is None or head is None or not is_same_version(head, version)
        offered = copy if not rollback and choice.fits(copy, point, to, now,
                                                       self._clock.zone()) else None
        unused = self._ranges([point]) if in_place and not until else []
        part = {}
        if only:
            if not in_place or lost or not (row.owner and spec and head):
                raise HistoryError('Only an application that has a living host can get a part of '
                                   'its data back, and only in place', 'Leave out --only.')
            part = {'only': only, 'insists': insists,
                    'part': asdict(part_of(spec.request, only, point, head, insists))}
        return {'name': name, 'now_at': now, **part,
                'point': dict(shown_point(point, history), version=version.version,
                              may_lack_write=_may_lack_write(point, missed_writes(self._store))),
                'to_means': meaning_of(to, now, self._clock.zone()), 'former_host': point.host,
                'version': found.version.id if found.version else '', 'is_rollback': rollback,
                'host': self._host_for(row, point) if in_place else self._host,
                'exists': bool(row.owner) or spec is not None, 'silent': history.silent,
                'has_data': bool(row.owner or self._ledger.holder(name)),
                'lost_host': lost,
                'present': (head and head.version or '') if spec else '',
                'is_other_version': is_other, 'health': found.health,
                'changes': self._present.changes_to(version, head) if is_other else '',
                'passed_over': [shown_point(each, history) for each in found.passed_over],
                'other': found.other and shown_point(found.other, history),
                'copy_at': offered.taken_at if offered and offered.why == PERIODIC else 0,
                'deployed_at': found.deployed_at,
                'until_ms': until, 'until_text': time_of(until) if until else '',
                'log_end_text': time_of(unused[0][1]) if unused else '',
                'has_other_data': any(each.has_other_data for each in streams_of(point)),
                'lost_s': max(0, (found.deployed_at or now) - point.taken_at) // 1000}

    def _choose(self, name: str, history: History, head: Point | None, copy: Point | None, to: str,
                rollback: bool, with_data: bool) -> choice.Choice:
        now, zone = self._clock.wall(), self._clock.zone()
        due = [copy] if copy is not None and _is_due(copy, history) else []
        points = in_order([*history.points, *due])
        if not rollback:
            found = choice.for_restore(name, points, head, to, now, zone)
        elif head is not None:
            found = choice.for_rollback(points, head, with_data, to, now, zone)
            if found.runs and found.undone:
                found = choice.before_first_step(
                    found, self._present.brought(found.point, found.undone))
        else:
            raise HistoryError('The present version of application %s is unknown' % name,
                               'Choose a point for "ringfleet restore %s --to".' % name)
        if found.point in due:
            raise HistoryError(
                'The last copy of %s, from %s, has not become a point yet' % (
                    name, time_of(found.point.taken_at)),
                'Try again; "ringfleet status" shows what keeps it. Or choose an older point of '
                '"ringfleet history %s" with --to.' % name)
        return found

    def _spec_of(self, name: str, row: WorkloadRow) -> Spec | None:
        if row.owner and row.spec_hash:
            found: Spec = kept(self._store, self._key, name, row.spec_hash)
            return found
        return self._of_replicas(name)

    def _host_for(self, row: WorkloadRow, point: Point) -> str:
        """The host of a restore in place. :raises HistoryError: there can be none now."""
        name, lock = row.name, lock_of(row, self._clock.wall(), but=row.deployer)
        if row.move or lock is not None and not is_lost(self._store, self._key, row):
            raise HistoryError('Application %s is %s' % (name, lock or 'moving'), 'Try again.')
        states = {each.host: each.state for each in self._catalogue.keepers()}
        host = row.owner or self._ledger.holder(name)
        if is_lost(self._store, self._key, row, host):
            host = ''
        elif states.get(host) == DOWN:
            raise HistoryError(
                'Application %s may still run on %s, or depends on that host' % (name, host),
                'If it has a lease, try again in a minute. Otherwise switch that host off, and run '
                '"ringfleet use-copy %s" or "ringfleet release %s" first.' % (name, name))
        if not (row.owner and host) and point.needs_data and not point.has_data:
            raise HistoryError('Point %s has no data, so %s would start empty' % (point.id, name),
                               'Deploy it as usual. --into writes its Compose files.')
        found = host or next((each for each in (row.previous, point.host, self._best_host(name),
                                                self._host, *states)
                              if states.get(each) == NORMAL), '')
        if not found:
            raise HistoryError('No host can run application %s' % name)
        return str(found)

    @method('history.restore')
    def restore(self, name: str, point: str, host: str, version: str = '', copy: str = '',
                folder: str = '', is_trial: bool = False, check: bool = False,
                rollback: bool = False, until: int = 0, for_s: int = 0, way_in: str = '',
                only: list = (),  # type: ignore[type-arg,assignment]
                insists: bool = False, by: str = '') -> Answer:
        """Begin what ``plan`` has answered: in place, under the name ``copy``, into a ``folder``,
        or as a trial. Returns ``host`` and ``id`` of the operation, which ``rollback`` names.

        :param for_s: how long the copy stays. :param way_in: its service and port, as in "web:80".
        """
        if host != self._host:
            return self._ask(host, 'history.restore', name=name, point=point, host=host,
                             version=version, copy=copy, folder=folder, is_trial=is_trial,
                             check=check, rollback=rollback, until=until, for_s=for_s,
                             way_in=way_in, only=list(only), insists=insists, by=by)
        if bool(copy) + bool(folder) + is_trial > 1:
            raise HistoryError('A restore cannot be a copy, a folder and a trial at once',
                               'Choose one of them.')
        if until and (folder or is_trial):
            raise HistoryError('An exact restore works only in place or as a copy',
                               'Use --as NAME, or leave out --exact.')
        if not self._settings.docker_url:
            raise HistoryError('Host %s is a witness' % host, 'Run this on a host with Docker.')
        ident, name, restorer = self._new_id(), _checked(name), self._restorer
        steps: Steps[str | Ending]
        if copy:
            restorer.check_copy(copy, staging_copies(self._store, self._members.hosts()))
            wanted = StagingCopy(copy, name, host, 0, 0, *_way_in(way_in))
            kind, claim, steps = record.RESTORE_AS, copy, self._staged(wanted, point, until, for_s)
        elif folder:
            restorer.check_folder(folder)
            kind, claim, steps = record.RESTORE_INTO, folder, restorer.into(name, point, folder)
        elif is_trial:
            kind, claim, steps = record.TRIAL, copy_name(name), self._trials.try_point(name, point)
        else:
            restorer.resume()
            self._operations.check_free(name)
            kind, claim = record.ROLLBACK if rollback else record.RESTORE, name
            steps = self._recorded(
                name, restorer.part(ident, name, point, only, insists, until, by) if only else
                restorer.in_place(ident, name, point, version, until, rollback, by))
        if not check:
            self._operations.start(Operation(ident, kind, name, can_cancel=True), steps, claim,
                                   copy=copy, folder=folder)
        return {'host': host, 'id': ident}

    def _staged(self, copy: StagingCopy, point: str, until: int, for_s: int) -> Steps[str]:
        def added() -> StagingCopy:
            ends_at = for_s and self._clock.wall() + for_s * 1000
            return self._staging.add(replace(copy, until=ends_at))

        # First, so that it has an end even if this watcher is killed.
        copy = yield from self._waiting.result(added)
        text = yield from self._restorer.beside(copy.original, point, copy.name, until,
                                                copy.service)
        copy = yield from self._waiting.result(added)
        lines = [text, 'To remove it with its data: ringfleet destroy %s' % copy.name]
        if copy.until:
            lines.append('It is removed at %s.' % time_of(copy.until))
        if copy.service:
            lines.append('%s.' % copy.trouble if copy.trouble else (
                '%s is open to all users of %s. From your machine: ssh -L 8080:127.0.0.1:%d %s' % (
                    copy.service, copy.host, copy.port, self._members.row(copy.host).address)))
        return '\n'.join(lines)

    def _resume(self, operation: Operation, state: State) -> Steps[Ending]:
        return self._recorded(operation.subject, self._restorer.resume_in_place(operation, state))

    def _recorded(self, name: str, steps: Steps[Ending]) -> Steps[Ending]:
        """Otherwise a change right after a restore would pass for the restored version."""
        ending = yield from steps
        if ending.outcome != record.DONE:
            return ending

        def attempt() -> None:
            row = self._store.read(WorkloadRow, name)
            if row is not None and row.owner == self._host:
                self._present.record(row)

        note = yield from self._waiting.recording(attempt)
        return Ending(ending.message + note, result=ending.result)

    def _ask(self, to: str, called: str, /, **params: object) -> Answer:
        found: Answer = self._transfer.call(self._members.row(to), called, **params)
        return found


def _checked(name: str) -> str:
    return str(application_of(check_workload_name(name)))


def _way_in(text: str) -> tuple[str, int]:
    service, _colon, port = text.rpartition(':')
    if text and not (service and port.isdecimal() and 0 < int(port) < 1 << 16):
        raise HistoryError('%r is not a service with a port' % text[:80], 'Write it like web:80.')
    return service, int(port or 0)


def _is_due(copy: Point | None, history: History) -> bool:
    return copy is not None and copy.why != PERIODIC and copy.id not in history.places


def _may_lack_write(point: Point, missed: MissedWrites) -> bool:
    return point.has_data and missed.covers(point.host, point.taken_at)


def _application(points: Sequence[Point], branch: Branch, history: History,
                 exists: bool, exact: Sequence[tuple[int, int]], missed: MissedWrites) -> Answer:
    """``next_version``: the images that have replaced those of a point before a deployment."""
    name, own = branch.head.name, {each.id for each in branch.past}
    runs = {(as_deployed(run) if run[0].step else run[0]).id: run for run in deployments(points)}
    labels = VersionLabels([each for each in points if each.id in runs])
    shown: list[Answer] = []
    following, trial = None, history.trials.get(name)
    for each in reversed(points):
        if each.why != VERSION or each.id in runs:
            last = runs[each.id][-1] if each.id in runs else Point('', name)
            is_replaced = following is not None and not is_same_version(following, each)
            shown.append(dict(shown_point(each, history), health=last.health, changes=last.changes,
                              next_version=following.version if following and is_replaced else '',
                              author=last.author, commit=last.commit, version_label=labels.of(each),
                              may_lack_write=_may_lack_write(each, missed),
                              is_other_branch=each.id not in own))
        following = each if each.id in runs else following
    return {
        'name': name, 'exists': exists,
        'is_removed': branch.head.why == REMOVAL and not (exists or branch.is_in_doubt),
        'can_be_restored': any(can_replace(each, branch.head) for each in points),
        'doubt': '. '.join(filter(None, choice.doubt_of(branch))),
        'exact': [{'first_at': first, 'last_at': last} for first, last in exact],
        'trial': trial and trial.to_dict(), 'points': shown}
