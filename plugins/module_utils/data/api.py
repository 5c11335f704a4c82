# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The API methods for data that no application of this host uses: what moves put aside, and the
standby copies of other hosts' applications.

This file deletes only what a person has chosen; data/old/proven_deletion.py does the rest.
Measuring and deleting may take long, so both happen in jobs.
"""

from __future__ import annotations

import posixpath
from collections.abc import Callable
from logging import Logger
from typing import Any

from ..cluster.host_states import NORMAL
from ..cluster.last_pass import LastPass
from ..cluster.lookups import Lookups
from ..cluster.membership import Membership
from ..cluster.standby_copies import all_copies, change_copies
from ..engine.interface import Engine
from ..errors import FilesError, MoveRefused, RingfleetError
from ..lib.clock import Clock
from ..lib.notes import Notes
from ..lib.workers import Hurry
from ..model import WorkloadRow
from ..names import check_workload_name
from ..rpc.registry import method, query
from ..settings import Settings
from ..store.interface import Store
from ..workloads.aside import all_paths
from ..workloads.host_files import HostFiles
from ..workloads.workloads import Workloads
from .history.holds import Holds
from .history.timelines import Timelines
from .ledger import Ledger
from .old.proven_deletion import delete_at
from .standby.controller import StandbyCopier
from .standby.folders import folder_of
from .standby.received import ReceivedCopies
from .wal.stored import StoredLogs

LEFT, STANDBY, LOG = 'left behind', 'standby copy', 'database log'
_AGAIN_S = 600.0


class DataApi:
    """The API methods ``data.*``.

    :param jobs: as lib.workers.Workers. :param is_in_doubt: whether an application has begun with
        new data, although restore points have older data.
    """

    def __init__(self, jobs: Any, *, clock: Clock, engine: Engine, host: str, hurry: Hurry,
                 inspect_again: Callable[[str], None], last_pass: LastPass, ledger: Ledger,
                 log: Logger, lookups: Lookups, members: Membership, received: ReceivedCopies,
                 records: HostFiles, settings: Settings, standby: StandbyCopier, store: Store,
                 workloads: Workloads, timelines: Timelines, stored_logs: StoredLogs,
                 is_in_doubt: Callable[[str], bool], holds: Holds) -> None:
        self._holds = holds
        self._stored_logs = stored_logs
        self._timelines = timelines
        self._is_in_doubt = is_in_doubt
        self._clock = clock
        self._engine = engine
        self._host = host
        self._hurry = hurry
        self._inspect_again = inspect_again
        self._last_pass = last_pass
        self._ledger = ledger
        self._log = log
        self._lookups = lookups
        self._members = members
        self._received = received
        self._records = records
        self._settings = settings
        self._standby = standby
        self._store = store
        self._workloads = workloads
        self._jobs = jobs
        # {copy: (bytes, monotonic second)}, and {copy: why it could not be deleted, or '' while it
        # is being deleted}
        self._sizes, self._deleting = Notes(), Notes()

    @query('data.info')
    def info(self) -> dict[str, Any]:
        """The data on this host that no application uses here. ``size``: bytes, None while it is
        being measured. ``needed``: what it is still good for. ``delete_at``: wall-clock millisecond
        after which it is deleted if the present host has all of it; 0 if only a person deletes it.
        """
        found = self._entries()
        for known in (self._sizes, self._deleting):
            known.retain({each['copy'] for each in found})
        now = self._clock.monotonic()
        for each in found:
            size, at = self._sizes.get(each['copy'], (None, -_AGAIN_S))
            if now - at >= _AGAIN_S:
                self._jobs.start('measure ' + each['copy'], lambda each=each: self._measure(each))
                size = self._sizes.get(each['copy'], (size, at))[0]
            each.update(
                size=size,
                is_deleting=self._deleting.get(each['copy']) == '',
                failure=self._deleting.get(each['copy']) or '',
            )
        return {'host': self._host, 'data': found}

    @method('data.delete')
    def delete(self, copy: str) -> dict[str, Any]:
        """Begin to delete an entry of ``info``. It is gone from there when that has ended.

        :param copy: its id. :raises FilesError: there is none. :raises MoveRefused: it may be the
        last one.
        """
        found = next((each for each in self._entries() if each['copy'] == copy), None)
        if found is None:
            raise FilesError(
                'There is no data with the id %s on %s' % (copy, self._host),
                '"ringfleet data" shows the ids.',
            )
        if found['last']:
            raise MoveRefused(
                '%s may be the last good data of %s: %s' % (copy, found['name'], found['last']),
                'Try again when it runs.',
            )
        self._deleting.put(copy, '')
        self._jobs.start('delete ' + copy, lambda: self._delete(found))
        return {'host': self._host, 'copy': copy}

    @method('data.accept')
    def accept(self, name: str, check: bool = False) -> dict[str, Any]:
        """Take the data that an application of this host has now as the right one, although it is
        not that of the ledger, or although a failover has left writes behind.

        Its copies on other hosts follow at once. :raises UnknownWorkload: there is none.
        :raises MoveRefused: it belongs to another host.
        :param check: only answer whether that is ``needed``.
        """
        row = self._store.read(WorkloadRow, check_workload_name(name))
        here = [each.id for each in self._workloads.list()
                if row is not None and (each.id == row.instance if row.owner
                                        else each.name == name)]
        if row is None or row.owner != self._host and (row.owner or not here):
            raise MoveRefused('Application %s belongs to %s' % (
                name, self._lookups.row_of(name).owner or 'no host'), 'Run this there.')
        instance = here[0] if here else row.instance
        containers = self._workloads.inspect(instance) if here else []
        forks = self._ledger.entry(name).forks
        if check:
            verdict = self._ledger.check_content(name, instance, containers if here else None)
            return {'host': self._host, 'name': name,
                    'needed': bool(forks or verdict.unused or not verdict.is_right) or (
                        self._is_in_doubt(name))}
        if forks and here and self._ledger.check_content(name, instance, containers).is_right:
            self._ledger.dismiss(name, forks)
        else:
            self._ledger.accept(name, instance, containers)
            self._timelines.accepted(name)
            self._standby.outdate(name)
        self._inspect_again(instance)
        self._last_pass.look_again()
        self._hurry('ledger')
        self._log.warning('application %s: a person has accepted its present data', name)
        return {'host': self._host, 'name': name}

    def entries_of(self, name: str) -> list[dict[str, Any]]:
        """The entries of ``info`` of one application, without their sizes."""
        return [each for each in self._entries() if each['name'] == name]

    def _entries(self) -> list[dict[str, Any]]:
        found = [
            {
                'copy': ident[:12],
                'kind': LEFT,
                'name': known['name'],
                'instance': ident,
                'at': known['at'],
                'paths': all_paths(known),
                'delete_at': delete_at(self._settings, known),
                'needed': '',
                'last': 'it is still being put aside' if known['pending'] else '',
            }
            for ident, known in sorted(self._workloads.data.aside.listed().items())
        ]
        known, logs = all_copies(self._store), self._stored_logs
        here = [(STANDBY, name, folder_of(self._engine, name)) for name in self._received.names()]
        here += [(LOG, name, posixpath.join(logs.root, name)) for name in logs.names()]
        for kind, name, folder in here:
            copies, row = known.get(name), self._store.read(WorkloadRow, name)
            mine = copies.hosts.get(self._host) if copies is not None else None
            owner = row.owner if row is not None else ''
            needed = (
                'a failover of %s, which runs on %s' % (name, owner) if mine and owner else ''
            )
            # The ring has forgotten a copy whose files a failover is renaming.
            is_used = row is not None and row.move_to == self._host
            found.append(
                {
                    'copy': ('wal/' if kind == LOG else 'standby/') + name,
                    'kind': kind,
                    'name': name,
                    'instance': mine.instance if mine else '',
                    'at': mine.taken_at if mine else 0,
                    'delete_at': 0,
                    'paths': {folder: folder},
                    'needed': needed,
                    'last': 'its application is moving here' if is_used else (
                        self._why_last(owner) if needed else ''),
                }
            )
        return found

    def _why_last(self, owner: str) -> str:
        """Why a standby copy may be the last good data, or ''."""
        state = next(
            (each.state for each in self._members.hosts() if each.host == owner), 'unknown'
        )
        return (
            '' if state == NORMAL or owner == self._host else 'host %s is %s' % (owner, state)
        )

    def _measure(self, entry: dict[str, Any]) -> None:
        size = sum(self._records.disk_usage(path) for path in entry['paths'].values())
        self._sizes.put(entry['copy'], (size, self._clock.monotonic()))

    def delete_now(self, entry: dict[str, Any]) -> None:
        """Delete an entry, even the last good data. Raises FilesError, and as the store does."""
        name = entry['name']
        self._log.warning(
            'application %s: a person deletes %s', name, ', '.join(entry['paths'].values())
        )
        if entry['kind'] == LEFT:
            self._workloads.data.aside.delete(entry['instance'])
        elif entry['kind'] == LOG:
            self._stored_logs.delete(name)
        else:
            with self._received.closed(name):
                change_copies(self._store, name, lambda found: found.deleted(self._host))
                self._holds.drop_all(name)
                self._records.delete(posixpath.join(folder_of(self._engine), name))

    def _delete(self, entry: dict[str, Any]) -> None:
        copy = entry['copy']
        try:
            self.delete_now(entry)
        except RingfleetError as exc:
            self._deleting.put(copy, str(exc))
