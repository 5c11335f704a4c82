# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""API that hands workloads over to the fleet and releases them. Every member offers it.

A workload that the fleet knows is changed by the host where it is. A workload that the fleet does not know is searched on this host only.
"""
from __future__ import annotations

from collections.abc import Callable
from fnmatch import fnmatchcase

from ...cluster.host_states import DOWN, LEFT
from ...cluster.last_pass import LastPass
from ...cluster.lookups import Lookups
from ...data.ledger import Ledger
from ...errors import AdoptionRefused, RingfleetError, UnknownWorkload
from ...lib.clock import Clock
from ...model import RELEASED, WorkloadRow
from ...names import application_of, check_workload_name
from ...rpc import peers
from ...rpc.registry import method
from ...settings import Settings
from ...store.interface import Store
from ...workloads.workloads import Workloads
from .adopt_release import MANAGED, METHOD, STATES


class WorkloadApi:
    """The methods of one watcher.

    :param adopt_release: runner.reconcile.adopt_release.AdoptRelease.
    """

    def __init__(self, adopt_release, *, clock: Clock, last_pass: LastPass, ledger: Ledger, lookups: Lookups, new_id: Callable[[], str], settings: Settings,
                 store: Store, workloads: Workloads):
        self._clock = clock
        self._last_pass = last_pass
        self._ledger = ledger
        self._lookups = lookups
        self._new_id = new_id
        self._settings = settings
        self._store = store
        self._workloads = workloads
        self._adopt_release = adopt_release

    @method('workload.set')
    def workload_set(self, state: str, name: str = '', pattern: str = '', check: bool = False, wait_s: int = 30):
        """Bring workloads into a state. Choose them by name or by a pattern (as of fnmatch).

        :return: ``outcomes`` for this host and for hosts that are down, and ``asked``, {request: host} for ``workload.outcomes``.
        :raises UnknownWorkload: no workload has that name.
        """
        if state not in STATES or bool(name) == bool(pattern):
            raise AdoptionRefused('The request is incomplete or ambiguous',
                                  'Give either name or pattern, and the state %s.' % ' or '.join(STATES))
        if name:
            check_workload_name(name)
        chosen = self._chosen(state, lambda other: fnmatchcase(other, pattern) if pattern else name in ('', other))
        if name and not chosen and state == MANAGED:
            self._check_known(name)
        me, until = self._settings.host, self._clock.wall() + wait_s * 1000
        unreachable = {row.host: row.state for row in self._lookups.hosts_of() if row.state in (DOWN, LEFT)}
        outcomes, asked = self._adopt_release.set_state(sorted(chosen.pop(me, ())), state, check), {}
        for host, names in sorted(chosen.items()):
            if host in unreachable:
                outcomes.extend(self._on_behalf_of(host, unreachable[host], sorted(names), state, check))
            else:
                asked[peers.send(self._store, self._new_id(), host, METHOD, {
                    'names': sorted(names), 'state': state, 'check': check}, until)] = host
        if name and state == RELEASED and not outcomes and not asked:
            self._check_known(name)
            outcomes.extend(self._release_data(name, check))
        return {'outcomes': outcomes, 'asked': asked}

    def _chosen(self, state, matches):
        """{host: names} of the workloads that may need a change."""
        found, me = {}, self._settings.host
        for row in self._store.scan(WorkloadRow):
            host = row.owner if state == RELEASED else row.previous if not row.owner and row.desired_state == RELEASED else ''
            if host and (matches(row.name) or matches(application_of(row.name))):
                found.setdefault(host, set()).add(row.name)
        if state == MANAGED:
            for each in self._workloads.list():
                if matches(application_of(each.name)):
                    found.setdefault(me, set()).add(each.name)
        return found

    def _release_data(self, name, check):
        """Release an application that was removed, so that its data no longer binds it to its last host. Returns a list of outcomes."""
        host = self._ledger.entry(name).host if self._ledger.holder(name) else ''
        if host and not check:
            self._ledger.end(name)
            self._last_pass.look_again()
        return [{'name': name, 'host': host, 'changed': True, 'refused': ''}] if host else []

    def _check_known(self, name):
        if self._store.read(WorkloadRow, name) is None:
            raise UnknownWorkload('Application %s is neither on %s nor known to the fleet' % (name, self._settings.host),
                                  'Run this on the host that has the application.')

    def _on_behalf_of(self, host, host_state, names, state, check):
        """Release workloads of a host that is down or has left."""
        found = []
        for name in names:
            row = self._store.read(WorkloadRow, name)
            outcome = {'name': name, 'host': host, 'changed': False, 'refused': ''}
            if state == MANAGED:
                outcome['refused'] = 'it is on %s, which is %s' % (host, host_state)
            elif reason := self._adopt_release.blocking_reason(row):
                outcome['refused'] = reason
            elif row.owner == host:
                outcome['changed'] = check or self._adopt_release.give_up(row) is not None
                outcome['refused'] = '' if outcome['changed'] else 'its row is being changed by others; try again'
            found.append(outcome)
        return found

    @method('workload.outcomes')
    def outcomes(self, asked: dict):
        """What the other hosts answered so far: ``outcomes``, and ``silent``, {request: host} of those that have not answered."""
        outcomes, silent = [], {}
        for ident, host in sorted(asked.items()):
            try:
                answer = peers.answer(self._store, ident)
            except RingfleetError as exc:
                answer = [{'name': '', 'host': host, 'changed': False, 'refused': str(exc)}]
            if answer is None:
                silent[ident] = host
            else:
                outcomes.extend(answer)
        return {'outcomes': outcomes, 'silent': silent}
