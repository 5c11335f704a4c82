# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""One host with its real lease, orders, start gate and guard decisions, on a fake engine and a ring in memory."""
from __future__ import annotations

import logging
from dataclasses import replace
from types import SimpleNamespace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.workload_status import LEFTOVER, OURS
from ansible_collections.ringfleet.core.plugins.module_utils.leases.controller import LeaseController
from ansible_collections.ringfleet.core.plugins.module_utils.leases.fencing import Fencing
from ansible_collections.ringfleet.core.plugins.module_utils.leases.lease import Lease
from ansible_collections.ringfleet.core.plugins.module_utils.leases.own_stops import OwnStops
from ansible_collections.ringfleet.core.plugins.module_utils.leases.start_gate import StartGate
from ansible_collections.ringfleet.core.plugins.module_utils.model import RELEASED, HostRow, WorkloadRow
from ansible_collections.ringfleet.core.plugins.module_utils.store.interface import new_nonce
from ansible_collections.ringfleet.core.plugins.module_utils.store.memory import MemoryStore, Tables
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.workloads import Workloads
from simulator.clock import VirtualClock, VirtualTime
from simulator.fake_engine import FakeEngine
from simulator.fake_guard import FakeGuard, GuardFiles, exit_process
from simulator.fake_host_files import FakeHostFiles
from simulator.fake_images import image_of
from simulator.fake_transfer import one_after_the_other
from simulator.fleet import InlineJobs

TICK_S = 0.5


class Files(GuardFiles):
    """No orders can be written while the disk ``is_full``."""

    is_full = False

    def give(self, orders):
        if self.is_full:
            raise OSError('No space left on device')
        super().give(orders)


class Ring(MemoryStore):
    """``errors``: what the next conditional writes raise. ``read_s``: how long a serial read takes. ``reads``: their number so far."""

    def __init__(self, time):
        super().__init__(Tables())
        self._time = time
        self.errors, self.read_s, self.reads = [], 0.0, 0

    def read(self, kind, key):
        self._time.pass_(self.read_s)
        self.reads += 1
        return super().read(kind, key)

    def swap(self, before, after):
        if self.errors:
            raise self.errors.pop(0)
        return super().swap(before, after)

    def change(self, kind, key, **fields):
        """Write a row as another host does."""
        rows = self.tables.rows[kind]
        rows[key] = replace(rows.get(key) or kind(key), nonce=new_nonce(), **fields)
        return rows[key]


class Host:
    """The host h1. It also stands for watcher.core.Core. ``too_few``: as for Lease. ``passes``: how often a pass of the reconciler was requested."""

    host, boot_id, alive, key = 'h1', 'boot', True, b'k' * 32

    def __init__(self):
        self.time = VirtualTime()
        self.clock, self.store, self.log = VirtualClock(self.time), Ring(self.time), logging.getLogger('h1')
        self.settings = SimpleNamespace(host='h1', lease_ttl_s=30.0, lease_renew_s=2.0, lease_margin_s=3.0, docker_wait_s=300.0)
        self.engine, self.records = FakeEngine('h1', self.clock), FakeHostFiles(self.clock)
        self.engine.add_image(image_of('db:1'))
        self.workloads = Workloads(self.engine, self.records, one_after_the_other, self.clock, 'h1')
        self.guard = FakeGuard(self)
        self.guard.files = self.files = Files()
        self.too_few, self.passes = '', 0
        self.store.change(HostRow, 'h1', state='normal')
        self.restart_watcher()

    def restart_watcher(self):
        self.fencing = Fencing(self.files, self.boot_id, self.clock)
        self.lease = Lease(self.store, self.clock, self.settings, self.fencing, lambda: self.too_few, self.look_again, self.log)
        self.start_gate = StartGate('h1', self.store, self.workloads, self.lease, self.fencing, OwnStops(self.records, self.clock, self.log), self.log)
        self.reconciler = SimpleNamespace(last_run_at=None, view=None, dirty=False, stopping=lambda _name: False)

    def look_again(self):
        self.passes += 1

    @property
    def row(self):
        return self.store.tables.rows[HostRow]['h1']

    @property
    def deadlines(self):
        """{container id: deadline} in the orders of the guard."""
        return self.files.orders().deadlines if self.files.orders() else {}

    def deploy(self, name='db', exclusive=True, labels=None, **options):
        """Run a container that belongs to this host. Returns its id."""
        labels = {'ringfleet.managed': 'true', 'ringfleet.exclusive': str(exclusive).lower(), **(labels or {})}
        ident = self.engine.run(name, 'db:1', labels, **options)
        self.store.change(WorkloadRow, name, owner='h1', instance=ident, exclusive=exclusive)
        return ident

    def state(self, name='db'):
        return self.engine.inspect(name)['State']['Status']

    def run(self, seconds):
        """Let the guard and the lease work."""
        for _tick in range(int(seconds / TICK_S)):
            self.time.pass_(TICK_S)
            self.guard.step()
            self.lease.run()

    def acquire(self):
        """Acquire the lease now. Its deadline is 20 s away."""
        self.lease.require()
        self.lease.run()
        assert self.lease.valid()

    def reconcile(self):
        """Compare containers and rows, like a pass of the reconciler."""
        rows, managed = {row.name: row for row in self.store.scan(WorkloadRow)}, self.workloads.list()
        owners = {name: {'h1': OURS, '': RELEASED}.get(row.owner, LEFTOVER) for name, row in rows.items()}
        self.reconciler.view = SimpleNamespace(rows=rows, managed=managed, statuses=owners)
        self.reconciler.last_run_at = self.clock.monotonic()


class Watcher:
    """Runs a LeaseController. ``fenced``: the workloads that the hook was run for. ``ended``: the containers whose stop was recorded."""

    def __init__(self, host):
        self.host = host
        self._start()

    def restart(self):
        self.host.restart_watcher()
        self._start()

    def _start(self):
        host, self.fenced, self.ended = self.host, [], []
        host.hooks = SimpleNamespace(tell=lambda _kind, _host, name, reason: self.fenced.append(name))
        host.reconciler.record_stop = lambda _workload, name: self.ended.append(name)
        self.controller = LeaseController(host, host.fencing, InlineJobs())

    def take_events(self):
        while self.host.engine.queue:
            self.controller.event(self.host.engine.queue.pop(0))

    def look(self):
        self.take_events()
        self.host.reconcile()
        self.controller.run()
        self.controller.report_fenced()
        self.take_events()

    def run(self, seconds):
        for _tick in range(int(seconds * 2)):
            self.host.run(0.5)
            self.look()

    def exit(self, name='db', code=1):
        exit_process(self.host.engine, self.host.engine.inspect(name)['Id'], code)
        self.look()

    def seconds_until_restart(self):
        began = self.host.time.now
        while self.host.state() != 'running' and self.host.time.now < began + 100:
            self.run(0.5)
        return self.host.time.now - began

    def fence(self):
        """The guard stops the containers at the end of the lease, which is then renewed."""
        self.host.time.pass_(20.5)
        self.host.guard.step()
        self.host.guard.step()
        self.host.lease.run()


@pytest.fixture
def host():
    return Host()


@pytest.fixture
def watcher(host):
    host.acquire()
    return Watcher(host)


@pytest.fixture
def db(host, watcher):
    """The id of an exclusive container that runs and is armed."""
    ident = host.deploy()
    watcher.run(1)
    return ident
