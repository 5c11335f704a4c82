# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lists and deletes all that this host has of an application."""

from __future__ import annotations

from collections.abc import Collection, Iterator
from functools import partial
from typing import Any

from ...cluster.spec_store import Spec, kept_if_any
from ...data.api import DataApi
from ...data.history.auditor import Auditor
from ...data.history.keeper import Keeper
from ...data.history.offsite import OffsiteCopier
from ...data.history.recorder import VersionRecorder
from ...data.history.replenisher import Replenisher
from ...data.history.timelines import Timelines
from ...data.ledger import Ledger
from ...data.standby.controller import StandbyCopier
from ...engine.interface import Engine
from ...errors import RingfleetError, StateRefused
from ...lib.files.record import Record
from ...lib.notes import Notes
from ...lib.workers import Workers
from ...model import WorkloadRow
from ...names import LABEL_PROJECT, application_of, check_workload_name
from ...operations.runner import OperationRunner
from ...rpc.registry import method
from ...settings import Settings
from ...store.interface import Store
from ...workloads.host_files import HostFiles
from ...workloads.workloads import Workloads
from ..compose.homes import record_of
from ..status.kept_logs import KeptLogs
from .belongings import Belongings, Item, Known

LIST, DELETE = 'destroy.list_here', 'destroy.delete_here'


def rows_of(store: Store, name: str) -> list[WorkloadRow]:
    """The row of an application and those of its replicas, as they are now."""
    names = {name, *(row.name for row in store.scan(WorkloadRow)
                     if application_of(row.name) == name)}
    return [row for each in sorted(names) if (row := store.read(WorkloadRow, each)) is not None]


def check_released(rows: list[WorkloadRow]) -> None:
    """:raises StateRefused: the fleet runs the application."""
    for row in rows:
        if row.owner or row.move:
            raise StateRefused('%s is running again, on %s' % (application_of(row.name), row.owner),
                               'Stop what deploys it, and run the command again.')


class Remains:
    """Methods raise as the store, the engine and the files do."""

    def __init__(self, jobs: Workers, *, auditor: Auditor, data_api: DataApi, engine: Engine,
                 host: str, keeper: Keeper, key: bytes, ledger: Ledger, offsite: OffsiteCopier,
                 operations: OperationRunner, recorder: VersionRecorder, records: HostFiles,
                 replenisher: Replenisher, settings: Settings, standby: StandbyCopier,
                 store: Store, timelines: Timelines, workloads: Workloads,
                 kept_logs: KeptLogs) -> None:
        self._kept_logs = kept_logs
        self._jobs = jobs
        self._auditor = auditor
        self._data = workloads.data
        self._workloads = workloads
        self._data_api = data_api
        self._engine = engine
        self._host = host
        self._keeper = keeper
        self._key = key
        self._ledger = ledger
        self._offsite = offsite
        self._operations = operations
        self._recorder = recorder
        self._records = records
        self._replenisher = replenisher
        self._settings = settings
        self._standby = standby
        self._store = store
        self._timelines = timelines
        # {application: the failures of its last deletion, or None while that runs}
        self._failures = Notes()
        # The applications whose points are not listed any more, but still take room.
        self._unpruned = Record(records, 'unpruned')

    @method(LIST)
    def listing(self, name: str) -> dict[str, Any]:
        """``items``: each with ``what`` and ``stays``. ``is_busy``: ask again. ``failures``.

        :raises StateRefused: an operation works on it, or it may run under another folder.
        """
        failures = self._failures.get(check_workload_name(name), ())
        if any(each.is_open and each.subject == name for each in self._operations.all()):
            raise StateRefused('an operation on %s is in progress' % name,
                               'See "ringfleet operations".')
        is_busy = failures is None or self._replenisher.is_copying(name) or (
            self._keeper.is_storing(name))
        return {'items': [{'what': each.what, 'stays': each.stays, 'is_copy': each.is_copy}
                          for each in self._items(name)],
                'is_busy': is_busy, 'is_sending': self._offsite.is_sending(),
                'failures': failures or ()}

    @method(DELETE)
    def delete(self, name: str, confirmed: dict,  # type: ignore[type-arg]
               outside: bool = False) -> dict[str, Any]:
        """Begin to delete. :param outside: the points outside the fleet instead.

        :param confirmed: {host: ``what`` of its items}. Besides copies, nothing else is deleted.
        """
        check_released(rows_of(self._store, check_workload_name(name)))
        if self._failures.get(name, ()) is not None:
            self._failures.put(name, None)
            if not self._jobs.start(name, partial(self._delete, name, confirmed.get(self._host, ()),
                                                  outside)):
                self._failures.drop(name)
        return {}

    def _delete(self, name: str, confirmed: Collection[str], outside: bool) -> None:
        failures = ['an internal error; see the log of the watcher']
        try:
            failures = self._delete_all(name, confirmed, outside)
        except RingfleetError as exc:
            failures = [exc.message]
        finally:
            self._failures.put(name, failures)

    def _delete_all(self, name: str, confirmed: Collection[str], outside: bool) -> list[str]:
        if outside:
            self._auditor.delete_points(name)
            return []
        if not self._settings.docker_url:
            return []
        self._recorder.forget(name)
        self._timelines.drop_steps(name)
        self._data.placeholders.forget(name)
        for each in list(self._items(name)):
            # A deployment may come at any time.
            check_released(rows_of(self._store, name))
            try:
                if each.delete and (each.is_copy or each.what in confirmed):
                    each.delete()
            except RingfleetError as exc:
                # The rest stays too, because a container may still be using it.
                return ['%s: %s' % (each.what, exc.message)]
        for tag in set(record_of(self._store, name).tags).difference(
                each.image for each in self._engine.containers()):
            self._engine.remove_image(tag)
        self._ledger.forget(name)
        self._standby.forget(name)
        self._workloads.replicated.discard(name)
        for placement in self._store.placements(self._host):
            if application_of(placement.name) == name:
                self._store.drop_placement(self._host, placement.name)
        return []

    def _spec(self, rows: list[WorkloadRow]) -> Spec | None:
        return next((spec for row in rows for name in (row.name, application_of(row.name))
                     if (spec := kept_if_any(self._store, self._key, name, row.spec_hash))), None)

    def _absent(self, name: str) -> dict[str, Spec]:
        present = {name, *(each.labels.get(LABEL_PROJECT, each.name)
                           for each in self._engine.containers())}
        return {row.name: spec for row in self._store.scan(WorkloadRow)
                if (row.owner or row.previous) == self._host
                if application_of(row.name) not in present and (spec := self._spec([row]))}

    def _items(self, name: str) -> Iterator[Item]:
        if not self._settings.docker_url:
            return
        rows = rows_of(self._store, name)
        record = record_of(self._store, name)
        is_home = self._host in ({row.owner or row.previous for row in rows} - {''} or {
            record.host})
        instances = {row.instance for row in rows}.union(
            each.instance for each in self._store.placements(self._host)
            if application_of(each.name) == name)
        known = Known(name, self._spec(rows), is_home, instances, record.folder, self._absent(name))
        found = Belongings(known, data=self._data, engine=self._engine,
                           holdings=self._ledger.holdings, records=self._records)
        if found.namesakes:
            raise StateRefused('container %s has its name, and may use its data and need its copies'
                               % found.namesakes[0], 'Remove or rename that container first.')
        yield from found.items()
        for each in self._data_api.entries_of(name):
            stays = found.container_in(paths := sorted(each['paths'].values()))
            yield Item('%s in %s' % (each['kind'], ', '.join(paths)),
                       None if stays else partial(self._data_api.delete_now, each), stays, True)
        if self._kept_logs.of(name):
            yield Item('logs of former containers', partial(self._kept_logs.delete, name),
                       is_copy=True)
        if not self._settings.history_percent and self._keeper.writer.exists():
            yield Item('its restore points, if it has any', stays='history is off there')
        if (points := self._keeper.repository.points(name)) or name in self._unpruned.entries():
            yield Item('restore points and versions: %s' % (len(points) or 'their data'),
                       partial(self._delete_points, name), is_copy=True)

    def _delete_points(self, name: str) -> None:
        self._unpruned.put(name, True)
        self._keeper.delete_points(name)
        self._unpruned.drop(name)
