# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The failover code of the host h2, on a ring in memory. A test plays the other hosts and the other features."""
from __future__ import annotations

import itertools
import logging
from dataclasses import replace
from types import SimpleNamespace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.arming import Arming
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.config import ClusterConfig
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.standby_copies import StandbyCopies, StandbyCopy, change_copies
from ansible_collections.ringfleet.core.plugins.module_utils.failover.controller import FailoverController
from ansible_collections.ringfleet.core.plugins.module_utils.failover.copy_delay import CopyDelay
from ansible_collections.ringfleet.core.plugins.module_utils.failover.early_plans import EarlyPlans
from ansible_collections.ringfleet.core.plugins.module_utils.failover.pending import PendingWorkloads
from ansible_collections.ringfleet.core.plugins.module_utils.failover.reschedule import Rescheduler
from ansible_collections.ringfleet.core.plugins.module_utils.failover.room import Room
from ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.planner import RECEIVE
from ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.request import move_request
from ansible_collections.ringfleet.core.plugins.module_utils.model import FAILOVER, HostLoad, HostRow, MovePlan, WorkloadRow
from ansible_collections.ringfleet.core.plugins.module_utils.rpc import envelope
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.scheduler.host_view import HostView
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.scheduler.score import Weights
from ansible_collections.ringfleet.core.plugins.module_utils.store.interface import new_nonce
from simulator.fake_store import MemoryStore, Tables
from simulator.clock import VirtualClock, VirtualTime

from simulator.wiring import wired


class Ring(MemoryStore):
    """``moves_read``: the ids of all moves that were read."""

    def __init__(self):
        super().__init__(Tables())
        self.moves_read = []

    def move(self, ident):
        self.moves_read.append(ident)
        return super().move(ident)

    def change(self, kind, key, **fields):
        """Write a row as another host does."""
        rows = self.tables.rows[kind]
        rows[key] = replace(rows.get(key) or kind(key), nonce=new_nonce(), **fields)
        return rows[key]


class Core:
    """The parts of a watcher in a fleet of four hosts.

    A test sets ``losses``: {host: why it may be marked down}, ``silent``: {host: (what is silent, for how many seconds)}, ``suspects``,
    ``targets``: the hosts with room, ``refused``: {host: reasons from its rehearsals}, and ``reports``: {workload: LoadReport}.
    It reads ``hurried``: names of tasks, ``jobs``: names of jobs for worker threads, ``decided``, ``sent`` and ``told``: refusals, events and hooks.
    """

    host, key = 'h2', b'k' * 32

    def __init__(self):
        self.time, self.store, self.log, self._ids = VirtualTime(), Ring(), logging.getLogger('h2'), itertools.count(1)
        self.clock, self.config = VirtualClock(self.time), ClusterConfig(self.store)
        self.settings = SimpleNamespace(host='h2', standby_delay_s=120.0, docker_wait_s=300.0)
        self.losses, self.silent, self.suspects, self.targets, self.refused, self.reports = {}, {}, [], ['h3', 'h4'], {}, {}
        self.hurried, self.jobs, self.decided, self.sent, self.told = [], [], [], [], []
        self.members = SimpleNamespace(hosts=lambda: self.store.scan(HostRow), refresh=lambda: self.store.scan(HostRow), maintenance_left_s=lambda _row: 0,
                                       of=lambda host: self.store.read(HostRow, host))
        self.detector = SimpleNamespace(losses=lambda: self.losses, judgement=self._judgement, suspects=lambda: self.suspects, backups=dict,
                                        silent_s=lambda _host: 0.0, may_claim=lambda _row: True, awaited_s=lambda _host: self.clock.boottime())
        self.failsafe_time = SimpleNamespace(of=lambda _row: 0.0)
        self.scheduler = SimpleNamespace(weights=Weights, moving=lambda *_args: 'moving', views=self._views, reports=lambda _host: self.reports)
        self.refusals = SimpleNamespace(all=lambda: SimpleNamespace(against=lambda _name, _backups: dict(self.refused)))
        self.decisions = SimpleNamespace(refuse=lambda request, reason, *_more: self.decided.append((request.name, reason)))
        self.events = SimpleNamespace(send=lambda kind, detail: self.sent.append((kind, detail)))
        self.hooks = SimpleNamespace(tell=lambda kind, host, reason: self.told.append((kind, host, reason)))
        self.migrations = SimpleNamespace(open=[])
        self.last_pass, self.reconciler = SimpleNamespace(view=SimpleNamespace(rows={})), SimpleNamespace(missing=tuple)
        self.lease_watch = SimpleNamespace(marked=[], runs_out_s=lambda _row: 25.0)
        for name in ('h1', 'h2', 'h3', 'h4'):
            self.store.change(HostRow, name, state='normal')
        self.arming = Arming(self.host, self.store, self.members, self.config, self.detector, SimpleNamespace(reason=str))
        self.heartbeats = SimpleNamespace(heard_at=lambda _host: 0)
        self.pending = wired(PendingWorkloads, self)
        self.early_plans = wired(EarlyPlans, self, new_forecast=None)
        self.failover = wired(FailoverController, self, placing=self.rescheduler(), copy_delay=wired(CopyDelay, self), pending_workloads=self.pending,
                              room=wired(Room, self))

    def rescheduler(self, in_loop=True):
        return wired(Rescheduler, self, in_loop)

    def _judgement(self, row):
        silent, since_s = self.silent.get(row.host, ((), None))
        return SimpleNamespace(silent=silent, since_s=since_s)

    def _views(self, _lost, _moving):
        return [HostView(name, HostLoad(cpu_capacity=2.0, memory_capacity=1 << 30), route_ms=1.0) for name in self.targets]

    def hurry(self, *tasks):
        self.hurried.extend(tasks)

    def new_id(self):
        return '%03d-id' % next(self._ids)

    def new_pool(self, _name, _size):
        return SimpleNamespace(start=lambda name, call: (self.jobs.append(name), call()))

    # -- for tests --------------------------------------------------------------------------------------------------

    def workload(self, name='web', **fields):
        """Write the row of a workload, by default of h1."""
        return self.store.change(WorkloadRow, name, **{'owner': 'h1', 'instance': name + ' id', 'spec_hash': 'spec', **fields})

    def add_copies(self, name, *hosts):
        """Give a workload copies of its data on these hosts, the newest first."""
        change_copies(self.store, name, lambda _before: StandbyCopies({host: StandbyCopy(9 - at) for at, host in enumerate(hosts)}, 3600))

    def plan(self, ident, name='web', **fields):
        """Write the plan of a move, by default of a failover from h1 to h3."""
        plan = MovePlan(ident, name, **{'source': 'h1', 'target': 'h3', 'trigger': 'down', 'mode': FAILOVER, **fields})
        self.store.put_move(ident, request=envelope.request(RECEIVE, plan.to_dict(), ident))

    def requests(self):
        """All MoveRequests, oldest first."""
        return [move_request(move) for move in self.store.moves() if move.asked]

    def end_move(self, source_step='aborted', **columns):
        """End the newest move. Returns its id."""
        ident = self.store.moves()[-1].id
        self.store.put_move(ident, source_step=source_step, **columns)
        self.store.unindex_move('h2', ident)
        return ident


@pytest.fixture
def core():
    return Core()
