# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The socket methods for the exit of a host: check whether it may leave the fleet, and record that it has left.

In between, the playbook ringfleet.core.exit removes its node from the ring.
"""
from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import replace

from ...cluster.detector.detector import FailureDetector
from ...cluster.detector.fault_tolerance import no_quorum
from ...cluster.detector.loss_vote import LEAST_HOSTS
from ...cluster.drain_request import Drains
from ...cluster.events import LEFT as LEFT_EVENT
from ...cluster.events import RELEASED, ClusterEvents
from ...cluster.host_states import DOWN, DRAINED, LEFT, PERSON, describe, moved
from ...cluster.locks.lock import released
from ...cluster.lookups import Lookups
from ...cluster.maintenance_api import remedy_if_away
from ...cluster.membership import Membership
from ...errors import ExitRefused
from ...lib.clock import Clock
from ...model import HostRow, WorkloadRow
from ...rpc.registry import method
from ...settings import Settings
from ...store.interface import Store
from ..migration.request import readable_plan
from ..needs import Pending


class ExitApi:
    """The methods of one watcher. :param lost_with: Replenisher.lost_with and LogHandover.lost_with."""

    def __init__(self, *, clock: Clock, detector: FailureDetector, drains: Drains, events: ClusterEvents, lookups: Lookups, members: Membership,
                 lost_with: Sequence[Callable[[str, bool], str]], pending_workloads: Pending, settings: Settings, store: Store):
        self._clock = clock
        self._detector = detector
        self._drains = drains
        self._events = events
        self._lookups = lookups
        self._losses = lost_with
        self._members = members
        self._pending_workloads = pending_workloads
        self._settings = settings
        self._store = store

    @method('exit.check')
    def exit_check(self, host: str, dead: bool = False, abandon: bool = False, disarm: bool = False):
        """Whether a host may leave the fleet. ``drained`` is false for a live host that must be drained first.

        ``abandoned``: names of the workloads that are lost with a dead host; only with ``abandon``.
        ``waits_for``: the history that other hosts must still copy from a drained host, or ''.

        :raises UnknownHost, ExitRefused: the host may not leave.
        """
        row = next(iter(self._lookups.hosts_of(host)))
        rows = self._store.scan(WorkloadRow)
        owned = sorted(each.name for each in rows if each.owner == host)
        if row.state != LEFT:
            self._check_others(host, disarm)
            if dead or row.state == DOWN:
                self._check_dead(row, rows, owned, dead, abandon)
        return {'observer': self._settings.host, 'host': host, 'state': row.state, 'address': row.address,
                'drained': row.state in (DRAINED, LEFT) or dead, 'abandoned': owned if dead else [],
                'waits_for': self._lost_with(host, True) if row.state == DRAINED and not abandon else ''}

    @method('exit.leave')
    def exit_leave(self, host: str, dead: bool = False, abandon: bool = False, disarm: bool = False, by: str = 'unknown'):
        """Record that a host has left the fleet. No change for a host that has left before.

        :raises UnknownHost, StateRefused, ExitRefused: the host may not leave.
        """
        answer = self.exit_check(host, dead, abandon, disarm)
        if answer['state'] == LEFT:
            return dict(answer, changed=False)
        # Its ring node is gone by now, so its watcher need not answer.
        if answer['waits_for'] and self._lost_with(host, False):
            raise ExitRefused('Host %s has %s' % (host, answer['waits_for']),
                              'Other hosts copy them; "ringfleet status" shows what hinders that. Run this again, or give them up with ringfleet_abandon.')
        before = self._store.read(HostRow, host)
        after = moved(before, LEFT, PERSON, by, self._clock.wall())
        for name in answer['abandoned']:
            self._abandon(name, host)
        remaining = [each.name for each in self._store.scan(WorkloadRow) if host in (each.owner, each.move_to)]
        if remaining:
            raise ExitRefused('Host %s still has %s' % (host, ', '.join(sorted(remaining))), 'Drain it again with the playbook ringfleet.core.drain.')
        self._store.swap(before, replace(after, coordinator='', maintenance_until=0, maintenance_for_s=0))
        self._drains.cancel(host)
        self._store.put_loads(host, (), sorted(each.name for each in self._store.loads(host)))
        self._events.send(LEFT_EVENT, detail='%s, by %s' % (host, by))
        self._members.refresh()
        return dict(answer, state=LEFT, changed=True)

    def _lost_with(self, host, must_answer):
        return ' and '.join(filter(None, (each(host, must_answer) for each in self._losses)))

    def _abandon(self, name, host):
        """Remove the owner of a workload of a dead host. The host on which it is started next adopts it."""
        row = self._store.read(WorkloadRow, name)
        if row is None or row.owner != host:
            return
        if row.move:
            raise ExitRefused('Application %s of %s is in move %s' % (name, host, row.move), 'Wait until the move ends; see "ringfleet moves".')
        self._store.swap(row, released(replace(row, owner='', instance='')))
        self._events.send(RELEASED, name, detail='its host %s has left the fleet' % host)

    def _unfinished(self, host, rows):
        """Names of the workloads in a move from a host. Its coordinator must finish these moves first: a host that has left has none."""
        plans = {row.name: readable_plan(self._store.move(row.move)) for row in rows if row.move}
        return {name for name, plan in plans.items() if plan is not None and plan.source == host}

    def _check_others(self, host, disarm):
        """:raises ExitRefused: the ring would lose its quorum, or the fleet its failover without ``disarm``."""
        nodes = [each for each in self._detector.nodes() if each.host != host]
        if not nodes:
            raise ExitRefused('Host %s is the last host of the fleet' % host, 'Remove the whole fleet with the playbook ringfleet.core.uninstall.')
        down = sorted(each.host for each in nodes if not each.serves)
        if no_quorum(len(down), min(self._store.copies(), len(nodes))):
            raise ExitRefused('Without %s the ring has no quorum: the ring nodes of %s are down' % (host, ', '.join(down)), 'Start them first.')
        if len(nodes) < LEAST_HOSTS <= len(nodes) + 1 and not disarm:
            raise ExitRefused('Without %s there is no failover: it needs %d hosts, and %d are left' % (host, LEAST_HOSTS, len(nodes)),
                              'Join another host first, or accept that with ringfleet_disarm.')

    def _check_dead(self, row, rows, owned, dead, abandon):
        if not dead:
            raise ExitRefused('Host %s is %s' % (row.host, describe(row)), 'Start it again. If it will never return, set ringfleet_dead.')
        if row.state != DOWN:
            raise ExitRefused('Host %s is %s, not down' % (row.host, describe(row)),
                              remedy_if_away(self._members, row) or 'Run this again without ringfleet_dead: the host is then drained first.')
        pending = self._pending_workloads.known()
        going_on = self._pending_workloads.going_on(pending)
        reasons = {each['name']: each['reason'] for each in pending if not each['under_way']}
        unfinished = sorted({name for name in owned if name not in reasons} | self._unfinished(row.host, rows))
        unfinished += ['%s (%s)' % (name, reasons[name]) for name in owned if name not in unfinished and name in going_on]
        if unfinished:
            raise ExitRefused('The failover of %s is not finished: %s' % (row.host, ', '.join(unfinished)), 'Wait for it; see fleet_info.')
        if owned and not abandon:
            raise ExitRefused('Host %s still has %s' % (row.host, '; '.join('%s (%s)' % (name, reasons[name]) for name in owned)),
                              'Start the host again, or give its workloads up with ringfleet_abandon.')
