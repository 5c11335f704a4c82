# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The API methods ``history.*``. Any member answers them, and passes on what another must do."""

from __future__ import annotations

import contextlib
from collections.abc import Callable, Sequence
from typing import Any

from ...cluster.host_states import DOWN, NORMAL
from ...cluster.locks.lock import lock_of
from ...cluster.lookups import Lookups
from ...cluster.membership import Membership
from ...cluster.spec_store import Spec, kept
from ...cluster.standby_copies import copies_of
from ...cluster.versions import HostVersions
from ...data.history.access import Access
from ...data.history.catalogue import Catalogue, History
from ...data.history.manifest import release_of
from ...data.history.placement import is_outside, lost_in_a_fire
from ...data.history.points import MANUAL, REMOVAL, VERSION, Point, deployments
from ...data.ledger import Ledger
from ...data.standby.controller import StandbyCopier
from ...data.transfer.ssh import SshTransfer
from ...engine.history_label import policy_in_force
from ...engine.labels import standby_s
from ...errors import EngineError, HistoryError
from ...lib.clock import Clock
from ...lib.moments import meaning_of
from ...lib.workers import Hurry, Workers
from ...model import WorkloadRow
from ...names import application_of, check_workload_name, selects
from ...rpc.registry import method, query
from ...settings import Settings
from ...store.interface import Store
from ...workloads.workloads import Workloads
from . import choice
from .operations import FAILED, Operations
from .restorer import Restorer
from .trials import Trials, copy_name

# The first version with a history.
SINCE = '1.9.0'
TASK = 'restores'
_RECENT_S = 30.0
Answer = dict[str, Any]


class HistoryApi:
    """Other hosts may call these methods too, except for ``history.password``.

    :param of_replicas: returns the Spec of an application with replicas, otherwise None.
    """

    def __init__(self, jobs: Workers, *, access: Access, catalogue: Catalogue, clock: Clock,
                 host: str, host_versions: HostVersions, hurry: Hurry, key: bytes, ledger: Ledger,
                 lookups: Lookups, members: Membership, new_id: Callable[[], str],
                 of_replicas: Callable[[str], Spec | None], operations: Operations,
                 restorer: Restorer, settings: Settings, standby: StandbyCopier, store: Store,
                 transfer: SshTransfer, trials: Trials, workloads: Workloads) -> None:
        self._jobs = jobs
        self._access = access
        self._catalogue = catalogue
        self._clock = clock
        self._host = host
        self._host_versions = host_versions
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
        self._standby = standby
        self._store = store
        self._transfer = transfer
        self._trials = trials
        self._workloads = workloads
        self._recent, self._recent_until = History(), 0.0

    @query('history.info')
    def info(self, name: str = '', recent: bool = False) -> Answer:
        """The points of an application, or of all, newest first. Times are wall-clock milliseconds.

        ``silent``: {host: why its points are unknown}. ``pending``: ask again for more.

        :param recent: answer at once, with what was known up to half a minute ago.
        """
        if recent and self._clock.monotonic() >= self._recent_until:
            self._recent_until = self._clock.monotonic() + _RECENT_S
            self._jobs.start('read', self._read_recent)
        history = self._recent if recent else self._catalogue.read(name and _checked(name))
        owned = {application_of(row.name) for row in self._store.scan(WorkloadRow) if row.owner}
        return {'observer': self._host, 'now_at': self._clock.wall(), 'silent': history.silent,
                'at_risk': self._at_risk(history, owned & {_checked(name)} if name else owned),
                'has_unlisted': bool(history.archivist),
                'pending': history.is_pending, 'applications': [
                    _application(each, points, history, each in owned)
                    for each, points in sorted(history.by_name().items())]}

    def _at_risk(self, history: History, names: set[str]) -> str:
        points = history.by_name()
        return lost_in_a_fire({each: points.get(each, ()) for each in names if selects('', each)},
                              history, self._clock.wall())

    def _read_recent(self) -> None:
        self._recent = self._catalogue.read()

    def password(self) -> Answer:
        """The passwords of the repositories, and where that of this host is."""
        offsite = self._access.offsite
        return {'password': self._access.password, 'fleet': self._access.fleet,
                'repository': self._access.local().repository if self._settings.docker_url else '',
                'offsite_password': offsite and (offsite.password or self._access.password) or ''}

    @method('history.backup')
    def backup(self, name: str, check: bool = False) -> Answer:
        """Ask for a point now. Returns ``asked``, a time for the method of that name.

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
        self._check_versions()
        if row.owner != self._host:
            return self._ask(row.owner, 'history.backup', name=name, check=check)
        if reason := self._standby.why_no_copy(row):
            raise HistoryError('Application %s cannot get a point: %s' % (name, reason))
        asked = self._clock.wall() if check else self._standby.ask(row)
        self._hurry('standby copies')
        return {'name': name, 'host': row.owner, 'asked': asked}

    @query('history.asked')
    def asked(self, name: str, asked: int) -> Answer:
        """The newest ``point`` that was asked for after a time of ``backup``, or None. ``waiting``:
        the hosts that have its copy and have not stored it yet. ``missing``: the backup hosts that
        lack it, and "offsite" if the repository outside lacks it or its images.
        """
        history, copies = self._catalogue.read(_checked(name)), copies_of(self._store, name).hosts
        point = next((each for each in reversed(history.points)
                      if each.why == MANUAL and each.taken_at >= asked), None)
        places = history.places[point.id] if point else ()
        # A host with a later copy may have missed the requested one. Then it has nothing to store.
        is_open = point is None or history.is_pending
        missing = sorted(copies.keys() - set(places)) + ['offsite'] * (
            history.has_offsite and not (point and is_outside(point, history)))
        return {'point': point and _point(point, history), 'missing': missing, 'waiting': sorted(
            host for host, each in copies.items()
            if each.taken_at >= asked and host not in places and (each.is_asked or is_open))}

    @query('history.deployment')
    def deployment(self, name: str) -> Answer:
        """``is_new``: its host has containers that the fleet has not recorded yet. A plan would
        then take the former version for the present one.
        """
        row = self._store.read(WorkloadRow, _checked(name)) or WorkloadRow(name)
        owner = self._members.of(row.owner)
        if row.owner == self._host:
            return {'is_new': any(each.id != row.instance
                                  for each in self._workloads.list() if each.name == name)}
        if owner is not None and owner.state != DOWN and not self._host_versions.has_older(SINCE):
            # The restore itself reports a host that cannot be reached.
            with contextlib.suppress(EngineError):
                return self._ask(row.owner, 'history.deployment', name=name)
        return {'is_new': False}

    @query('history.plan')
    def plan(self, name: str, to: str = '', rollback: bool = False, with_data: bool = False,
             in_place: bool = True) -> Answer:
        """What a restore or rollback would do. ``present``: the images that run now, or ''.

        ``lost_s``: how long before now, or before the deployment, its data was copied.
        """
        now = self._clock.wall()
        history = self._catalogue.read_for(_checked(name), to, now, self._clock.zone())
        row = self._store.read(WorkloadRow, name) or WorkloadRow(name)
        spec, zone = self._spec_of(name, row), self._clock.zone()
        try:
            if rollback and spec is None:
                raise HistoryError('The present version of application %s is unknown' % name,
                                   'Choose a point for "ringfleet restore %s --to".' % name)
            found = choice.for_restore(name, history.points, to, now, zone) if spec is None or (
                not rollback) else choice.for_rollback(name, history.points,
                                                       release_of(self._key, spec), with_data)
        except HistoryError as exc:
            raise HistoryError(exc.message, ' '.join([exc.remedy, *(
                'The points on %s are unknown: %s.' % each for each in sorted(
                    history.silent.items()))])) from exc
        point = found.point
        return {'name': name, 'point': _point(point, history), 'now_at': now,
                'to_means': meaning_of(to, now, zone),
                'version': found.version.id if found.version else '',
                'host': self._host_for(row, point) if in_place else self._host,
                'exists': bool(row.owner) or spec is not None, 'silent': history.silent,
                'present': ', '.join(sorted(spec.images)) if spec else '',
                'is_other_version': spec is None or release_of(self._key, spec) != point.release,
                'deployed_at': found.deployed_at,
                'lost_s': max(0, (found.deployed_at or now) - point.taken_at) // 1000}

    def _spec_of(self, name: str, row: WorkloadRow) -> Spec | None:
        if row.owner and row.spec_hash:
            found: Spec = kept(self._store, self._key, name, row.spec_hash)
            return found
        return self._of_replicas(name)

    def _host_for(self, row: WorkloadRow, point: Point) -> str:
        """The host of a restore in place. :raises HistoryError: there can be none now."""
        name, lock = row.name, lock_of(row, self._clock.wall())
        self._check_versions()
        if row.move or lock is not None:
            raise HistoryError('Application %s is %s' % (name, lock or 'moving'), 'Try again.')
        states = {each.host: each.state for each in self._catalogue.keepers()}
        host = row.owner or self._ledger.holder(name)
        if states.get(host) == DOWN:
            raise HistoryError('Application %s belongs to %s, which is down' % (name, host),
                               'Wait for the host or its failover, or run "ringfleet use-copy %s". '
                               '--as and --into work meanwhile.' % name)
        if not row.owner and point.needs_data and not point.has_data:
            raise HistoryError('Point %s has no data, so %s would start empty' % (point.id, name),
                               'Deploy it as usual. --into writes its Compose files.')
        found = host or next((each for each in (row.previous, point.host, self._host, *states)
                              if states.get(each) == NORMAL), '')
        if not found:
            raise HistoryError('No host can run application %s' % name)
        return str(found)

    def _check_versions(self) -> None:
        if self._host_versions.has_older(SINCE):
            raise HistoryError('A host has a version of ringfleet before %s' % SINCE,
                               'Upgrade it first.')

    @method('history.restore')
    def restore(self, name: str, point: str, host: str, version: str = '', copy: str = '',
                folder: str = '', is_trial: bool = False, check: bool = False) -> Answer:
        """Begin what ``plan`` has answered: in place, under the name ``copy``, into a ``folder``,
        or as a trial. Returns ``host`` and ``id`` for ``operation``.
        """
        if host != self._host:
            return self._ask(host, 'history.restore', name=name, point=point, host=host,
                             version=version, copy=copy, folder=folder, is_trial=is_trial,
                             check=check)
        if bool(copy) + bool(folder) + is_trial > 1:
            raise HistoryError('A restore cannot be a copy, a folder and a trial at once',
                               'Choose one of them.')
        if not self._settings.docker_url:
            raise HistoryError('Host %s is a witness' % host, 'Run this on a host with Docker.')
        ident, name, restorer = self._new_id(), _checked(name), self._restorer
        if copy:
            restorer.check_copy(copy)
            subject, steps = copy, restorer.beside(name, point, copy)
        elif folder:
            restorer.check_folder(folder)
            subject, steps = folder, restorer.into(name, point, folder)
        elif is_trial:
            subject, steps = copy_name(name), self._trials.try_point(name, point)
        else:
            restorer.resume()
            subject, steps = name, restorer.in_place(ident, name, point, version)
        if not check:
            self._operations.start(ident, subject, steps)
            self._hurry(TASK)
        return {'host': host, 'id': ident}

    @query('history.operation')
    def operation(self, host: str, ident: str) -> Answer:
        """``outcome``: open, done or failed. ``message``: what it does, or its result."""
        if host != self._host:
            return self._ask(host, 'history.operation', host=host, ident=ident)
        self._restorer.resume()
        found = self._operations.of(ident)
        if found is None:
            return {'outcome': FAILED, 'message': 'The watcher of %s was restarted. "ringfleet '
                    'history" shows whether the restore had ended before.' % host}
        return {'outcome': found.outcome, 'message': found.message}

    def _ask(self, to: str, called: str, /, **params: object) -> Answer:
        found: Answer = self._transfer.call(self._members.row(to), called, **params)
        return found


def _checked(name: str) -> str:
    return str(application_of(check_workload_name(name)))


def _point(point: Point, history: History) -> Answer:
    return {'id': point.id, 'taken_at': point.taken_at, 'version': point.version,
            'size': point.size, 'why': point.why, 'has_data': point.has_data,
            'places': [each.strip('()') for each in history.places[point.id]]}


def _application(name: str, points: Sequence[Point], history: History, exists: bool) -> Answer:
    """``next_version``: the images that have replaced those of a point before a deployment."""
    firsts = [run[0] for run in deployments(points)]
    shown = [each for each in points if each.why != VERSION or each in firsts]
    trial = history.trials.get(name)
    return {
        'name': name, 'exists': exists, 'is_removed': points[-1].why == REMOVAL and not exists,
        'can_be_restored': any(each.is_complete for each in points),
        'trial': trial and trial.to_dict(),
        'points': [dict(_point(each, history), next_version=next((
            first.version for first in firsts
            if first.taken_at >= each.taken_at and first.release != each.release), ''))
            for each in reversed(shown)]}
