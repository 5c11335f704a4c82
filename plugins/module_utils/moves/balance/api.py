# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The socket methods that plan the rebalancing of the whole fleet and request its moves. Any member answers them.

The owner of each workload checks again whether its move is worthwhile, and carries it out.
"""
from __future__ import annotations

from collections.abc import Callable

from ...cluster.config import ClusterConfig
from ...cluster.host_states import NORMAL
from ...cluster.lookups import Lookups
from ...cluster.scheduler.cooldown import REBALANCE
from ...errors import MoveRefused
from ...lib.clock import Clock
from ...lib.workers import Hurry
from ...model import WorkloadRow
from ...rpc.registry import method, query
from ...settings import Settings
from ...store.interface import Store
from ..migration.cluster_snapshot import ClusterSnapshot
from ..migration.request import MoveRequest, send
from .candidate import tenant_of
from .rebalance import plan_rebalance

MOST = 5
LONGEST = 1000


class RebalanceApi:
    """The methods of one watcher."""

    def __init__(self, *, clock: Clock, config: ClusterConfig, hurry: Hurry, lookups: Lookups, new_id: Callable[[], str], scheduler: ClusterSnapshot,
                 settings: Settings, store: Store):
        self._clock = clock
        self._config = config
        self._hurry = hurry
        self._lookups = lookups
        self._new_id = new_id
        self._scheduler = scheduler
        self._settings = settings
        self._store = store

    @query('rebalance.plan')
    def rebalance_plan(self, max_moves: int = MOST):
        """The moves that would balance the fleet, in their order, and the load of every host before and after them.

        ``paused``: why the fleet is paused, so that no move can start, or ''.

        :raises MoveRefused: ``max_moves`` is out of range.
        """
        if not 0 <= max_moves <= LONGEST:
            raise MoveRefused('A rebalance cannot have %d moves' % max_moves, 'Choose 0 to %d.' % LONGEST)
        now = self._clock.wall()
        hosts = [row.host for row in self._lookups.hosts_of() if row.state == NORMAL]
        reports, tenants, stays = self._scheduler.reports_of(hosts), [], {}
        rows = self._store.scan(WorkloadRow)
        for row in sorted(rows, key=lambda each: each.name):
            if row.owner not in reports:
                continue
            report = reports[row.owner].get(row.name)
            if row.move:
                stays[row.name] = 'it is in move %s already' % row.move
            elif report is None:
                stays[row.name] = 'its load is unknown'
            else:
                tenants.append(tenant_of(row, report, now))
        plan = plan_rebalance(self._scheduler.views_from(hosts, rows), tenants, max_moves)
        return {'observer': self._settings.host, 'paused': self._config.pause().reason, 'before': plan.before, 'after': plan.after,
                'spread_before': plan.spreads[0], 'spread_after': plan.spreads[-1],
                'stays': [{'name': name, 'reason': why} for name, why in sorted(dict(stays, **plan.stays).items())],
                'moves': [{'name': each.name, 'source': each.source, 'target': each.target, 'resource': each.resource, 'gain': each.gain,
                           'spread': each.spread, 'reason': 'the spread of all loads falls from %.1f to %.1f points' % (100 * before, 100 * each.spread)}
                          for before, each in zip(plan.spreads, plan.moves)]}

    @method('rebalance.ask')
    def rebalance_ask(self, name: str, target: str, resource: str = '', reason: str = '', by: str = 'unknown'):
        """Request one move of such a plan from the workload's owner, which checks again whether the move is worthwhile.

        :raises MoveRefused: the fleet is paused, or the workload has no owner.
        """
        row = self._lookups.row_of(name)
        self._lookups.hosts_of(target)
        pause = self._config.pause()
        if pause.reason:
            raise MoveRefused('The fleet is paused (%s)' % pause.reason, 'End the pause with the module fleet.')
        if not row.owner:
            raise MoveRefused('Application %s has no owner' % name, 'Start it on a host of the fleet first.')
        ident = self._new_id()
        send(self._store, ident, MoveRequest(name, row.owner, target, by, REBALANCE, resource, (reason,) if reason else ()))
        self._hurry('moves')
        return {'id': ident, 'name': name, 'source': row.owner, 'target': target}
