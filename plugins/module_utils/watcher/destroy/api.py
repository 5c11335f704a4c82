# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The methods behind "ringfleet destroy". Each step can be repeated, so none keeps a record."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from functools import partial
from typing import Any

from ...cluster.events import RELEASED, ClusterEvents
from ...cluster.host_states import DOWN, LEFT
from ...cluster.lookups import Lookups
from ...cluster.standby_copies import StandbyCopies, change_copies
from ...data.history.catalogue import Catalogue
from ...data.history.points import OFFSITE
from ...data.history.timelines import Timelines
from ...data.ledger import Ledger
from ...data.transfer.ssh import SshTransfer
from ...errors import RingfleetError, StateRefused
from ...jobs.api import JobApi
from ...lib.bulk import at_once
from ...lib.texts import listed
from ...lib.workers import ForEach
from ...model import HostRow, WorkloadRow
from ...names import WITNESS, check_workload_name, is_replica
from ...replicas.replica_set import ReplicaSet
from ...replicas.sets import Sets
from ...rpc.registry import method
from ...store.interface import Store
from ..compose.homes import Homes
from .remains import DELETE, LIST, check_released, rows_of


class DestroyApi:
    """:param own: calls a method that this host offers to the others."""

    def __init__(self, own: Callable[..., Any], *, catalogue: Catalogue,
                 events: ClusterEvents, for_each: ForEach,
                 homes: Homes, host: str, job_api: JobApi, ledger: Ledger, lookups: Lookups,
                 sets: Sets, store: Store, timelines: Timelines, transfer: SshTransfer) -> None:
        self._own = own
        self._catalogue = catalogue
        self._events = events
        self._for_each = for_each
        self._homes = homes
        self._host = host
        self._job_api = job_api
        self._ledger = ledger
        self._lookups = lookups
        self._sets = sets
        self._store = store
        self._timelines = timelines
        self._transfer = transfer

    @method('destroy.list')
    def listing(self, name: str) -> dict[str, Any]:
        """``hosts``: {host: the answer of destroy.list_here}. ``outside``: the number of its points
        there. ``jobs``: those that run only in it. ``is_managed``. ``is_pending``: ask again.
        ``is_shared``: another fleet may need the points outside. ``former_hosts``: have left.

        :raises StateRefused: a host or a repository cannot be asked.
        """
        if is_replica(check_workload_name(name)):
            raise StateRefused('%s is one replica' % name, 'Name the whole application.')
        hosts, history = self._ask(self._hosts(), LIST, name=name), self._catalogue.read(name)
        if history.silent and not history.is_complete:
            raise StateRefused('The restore points cannot be listed on %s' % '; '.join(
                '%s: %s' % each for each in sorted(history.silent.items())))
        rows = rows_of(self._store, name)
        return {'hosts': hosts, 'jobs': self._jobs(name), 'is_pending': history.is_pending,
                'is_managed': any(row.owner for row in rows),
                'is_known': any(row.spec_hash or row.instance for row in rows),
                'has_outside': history.has_offsite,
                'is_shared': not rows or self._timelines.read(name).is_recovered,
                'former_hosts': sorted(each.host for each in self._store.scan(HostRow)
                                       if each.state == LEFT and WITNESS not in each.facts),
                'outside': sum(OFFSITE in history.places[each.id] for each in history.points)}

    @method('destroy.delete')
    def delete(self, name: str, confirmed: dict,  # type: ignore[type-arg]
               outside: bool = False) -> dict[str, Any]:
        """Let the hosts begin to delete. Arguments as for Remains.delete."""
        hosts = self._hosts()
        check_released(rows_of(self._store, check_workload_name(name)))
        # Otherwise the fleet would replace the replicas that are removed.
        self._sets.change(name, lambda now: ReplicaSet(now.revision))
        self._ask(hosts[:1] if outside else hosts, DELETE, name=name, confirmed=confirmed,
                  outside=outside)
        return {}

    @method('destroy.forget')
    def forget(self, name: str, by: str) -> dict[str, Any]:
        """Delete what the ring has. Last, because the hosts find the rest by it."""
        rows = rows_of(self._store, check_workload_name(name))
        check_released(rows)
        for job in self._jobs(name):
            self._job_api.clear(job, forget=True, force=True)
        change_copies(self._store, name, lambda _copies: StandbyCopies())
        self._ledger.end(name)
        self._timelines.erase(name)
        self._homes.forget(name)
        for each in {name, *(row.name for row in rows)}:
            self._store.drop_specs(each)
        for row in rows:
            # Rows are never deleted, because their epoch must not begin again.
            self._store.swap(row, WorkloadRow(row.name, epoch=row.epoch, revision=row.revision))
        self._store.drop_story(name)
        self._events.send(RELEASED, name, detail='%s has destroyed it' % by)
        return {}

    def _jobs(self, name: str) -> list[str]:
        return [each['name'] for each in self._job_api.info()['jobs']
                if each['applications'] == [name]]

    def _hosts(self) -> list[HostRow]:
        self._lookups.hosts_of()
        found = self._catalogue.keepers()
        if down := [each.host for each in found if each.state == DOWN]:
            raise StateRefused('%s is down, so its data cannot be deleted' % listed(down),
                               'Start it, or remove it from the fleet.')
        return found

    def _ask(self, hosts: Sequence[HostRow], called: str, **params: object) -> dict[str, Any]:
        answers: dict[str, Any] = {}
        failures: dict[str, RingfleetError] = {}

        def ask(row: HostRow) -> None:
            call = self._own if row.host == self._host else partial(self._transfer.call, row)
            try:
                answers[row.host] = call(called, **params)
            except RingfleetError as exc:
                failures[row.host] = exc

        at_once(self._for_each, ask, hosts)
        if failures:
            host = min(failures)
            raise StateRefused('On %s: %s' % (host, failures[host].message), failures[host].remedy)
        return answers
