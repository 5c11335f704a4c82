# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds a host for an application that no host has, and tells whether it has become healthy."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import replace
from typing import Any

from ...cluster.host_states import NORMAL
from ...cluster.membership import Membership
from ...cluster.scheduler import placement_labels, select_host
from ...cluster.scheduler.constraints import HOST, Rules, Term
from ...cluster.scheduler.host_view import Need
from ...cluster.spec_store import Spec
from ...data.history import manifest
from ...data.history.branches import with_compose_files
from ...data.history.fetch import Fetcher
from ...data.history.points import Point
from ...data.ledger import Ledger
from ...data.transfer.ssh import SshTransfer
from ...engine.create_request import name_of
from ...engine.health import STARTING, UNHEALTHY, health_of
from ...errors import EngineError, HistoryError
from ...model import FAILOVER, MovePlan, WorkloadRow
from ...moves.migration.admission import Admission
from ...moves.migration.cluster_snapshot import ClusterSnapshot
from ...moves.migration.request import plan_from
from ...names import UP, WITNESS, application_of
from ...operations.runner import OperationRunner
from ...operations.steps import Steps
from ...rpc.operation_record import PLACEMENT, Operation
from ...rpc.registry import method, query
from ...store.interface import Store
from ...workloads.host_files import HostFiles
from .restorer import Restorer


class Arrivals:
    """The scheduler chooses a host, and that host may decline, as in a failover."""

    def __init__(self, *, fetcher: Fetcher, host: str,
                 key: bytes, ledger: Ledger, members: Membership,
                 new_admission: Callable[[], Admission], new_id: Callable[[], str],
                 operations: OperationRunner, records: HostFiles, restorer: Restorer,
                 scheduler: ClusterSnapshot, store: Store, transfer: SshTransfer) -> None:
        self._fetcher = fetcher
        self._host = host
        self._key = key
        self._ledger = ledger
        self._members = members
        self._new_admission = new_admission
        self._new_id = new_id
        self._operations = operations
        self._files = records
        self._restorer = restorer
        self._scheduler = scheduler
        self._store = store
        self._transfer = transfer

    def best_host(self, name: str) -> str:
        """The best host for an application whose point has not been read, or ''."""
        return str(self._choice(Need(name, '')).host)

    def _choice(self, need: Need) -> select_host.Choice:
        found: select_host.Choice = select_host.plan(need, self._scheduler.views(''),
                                                     self._scheduler.weights())
        return found

    @method('history.find_host')
    def find_host(self, name: str, point: str, host: str, version: str = '', near: str = '',
                  awaited: str = '') -> str:
        """Let the ``host`` of a plan read its point. Returns the id of an operation there, whose
        message will be the chosen host; '' if there is no choice.

        :param near: the host to prefer. :param awaited: applications that will follow, so that it
            need not find them on its host; separated by spaces.
        """
        if self._ledger.holder(name):
            return ''
        if host != self._host:
            return str(self._ask(host, 'history.find_host', name=name, point=point, host=host,
                                 version=version, near=near, awaited=awaited))
        ident = self._new_id()
        self._operations.start(Operation(ident, PLACEMENT, name),
                               self._search(ident, name, point, version, near, awaited.split()),
                               claim=ident)
        return ident

    def _search(self, ident: str, name: str, point_id: str, version: str, near: str,
                awaited: Sequence[str]) -> Steps[str]:
        point, history = yield from self._restorer.find(name, point_id)
        folder = self._fetcher.point_folder(ident)
        if version == point.id and point.has_data:
            bare = with_compose_files(history.points, point)
            version = bare.id if bare else ''
        try:
            # It describes the same containers, and has no data.
            yield from self._fetcher.bring(version, 0, history.places.get(version, ()), folder,
                                           'its configuration files')
        except HistoryError:
            self._fetcher.check_room(point.size)
            yield from self._fetcher.bring(point.id, point.size, history.places[point.id], folder,
                                           'the restore point')
        spec = manifest.read(self._files, folder, self._key, name).spec
        return self._choose(point, spec, _rules(spec, near, awaited))

    def _choose(self, point: Point, spec: Spec, rules: Rules) -> str:
        # As with a source that lives, no host needs to have the images.
        plan = plan_from(spec, WorkloadRow(point.name), None, id='', source='', target='',
                         running=True, mode=FAILOVER, source_lives=True, data_size=point.size)
        # A restore puts aside the data and the files that are in its way.
        offer = {'plan': plan.to_dict(), 'request': dict(spec.request, data=[], files='')}
        refused: dict[str, list[str]] = {}
        former = self._members.of(point.host)
        host = point.host if former and former.state == NORMAL and (
            WITNESS not in former.facts) else ''
        while True:
            if host:
                try:
                    refused[host] = self.refusals(**offer) if host == self._host else self._ask(
                        host, 'history.refusals', **offer)
                except EngineError as exc:
                    refused[host] = [exc.message]
                if not refused[host]:
                    return host
            choice = self._choice(Need(point.name, '', 0.0, plan.memory, rules, refused=refused))
            if not (host := choice.host):
                raise HistoryError(choice.detail,
                                   'Give a host what it lacks, and run "recover" again.')

    # The registry reads the plain types.
    @method('history.refusals')
    def refusals(self, plan: dict, request: dict) -> list[str]:  # type: ignore[type-arg]
        """Why this host cannot take an application. :param plan: a MovePlan."""
        admission = self._new_admission()
        if any(each.name == plan['name'] for each in admission.workloads.list()):
            # On another host, it would run twice.
            raise HistoryError('%s has containers of that name which the fleet does not own'
                               % self._host, 'Remove them, or wait until they are adopted.')
        return list(admission.reasons_against(MovePlan.from_dict(plan), request, []))

    @query('history.unwell')
    def unwell(self, name: str) -> list[str]:
        """The containers of an application that have failed or are not healthy."""
        row = next((each for each in self._store.scan(WorkloadRow)
                    if each.owner and application_of(each.name) == name), None)
        if row is None:
            raise HistoryError('No host has application %s' % name)
        if row.owner != self._host:
            return list(self._ask(row.owner, 'history.unwell', name=name))
        states = {name_of(each): health_of(each)
                  for each in self._new_admission().workloads.inspect(row.instance)}
        if not any(each.status in UP for each in states.values()):
            return sorted(states)
        return sorted(container for container, each in states.items() if (
            each.check in (STARTING, UNHEALTHY) if each.status in ('running', 'paused')
            else each.exit_code or each.status != 'exited' and container not in row.stopped))

    def _ask(self, to: str, called: str, /, **params: object) -> Any:
        return self._transfer.call(self._members.row(to), called, **params)


def _rules(spec: Spec, near: str, awaited: Sequence[str]) -> Rules:
    rules: Rules = Rules.from_texts(placement_labels.move_options(spec.labels)['rules'])
    later = tuple(term for term in rules.require if not term.negated and term.matching({}, awaited))
    return replace(rules, require=tuple(term for term in rules.require if term not in later),
                   prefer=rules.prefer + later + ((Term(HOST, near),) if near else ()))
