# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""One host with its real lease, orders, start gate and guard decisions, on a fake engine and a ring in memory."""
from __future__ import annotations

import logging
from dataclasses import replace
from types import SimpleNamespace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.last_pass import LastPass
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.workload_status import LEFTOVER, OURS
from ansible_collections.ringfleet.core.plugins.module_utils.runner.controller import Runner
from ansible_collections.ringfleet.core.plugins.module_utils.runner.exclusive import LeaseController
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.leases.fencing import Fencing
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.leases.lease import Lease
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.leases.start_gate import StartGate
from ansible_collections.ringfleet.core.plugins.module_utils.model import RELEASED, HostRow, WorkloadRow
from ansible_collections.ringfleet.core.plugins.module_utils.runner.reconcile.adoption import Adoption, DesiredState
from ansible_collections.ringfleet.core.plugins.module_utils.store.interface import new_nonce
from simulator.fake_store import MemoryStore, Tables
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.workloads import Workloads
from simulator.clock import VirtualClock, VirtualTime
from simulator.fake_engine import FakeEngine
from simulator.fake_guard import FakeGuard, GuardFiles, exit_process
from simulator.fake_host_files import FakeHostFiles
from simulator.fake_images import image_of
from simulator.fake_transfer import one_after_the_other
from simulator.fleet import InlineJobs

from simulator.wiring import ledger_of, starter_of, stops_of, wired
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
    """The host h1. Its attributes are the parts of its watcher. ``too_few``: as for Lease. ``passes``: how often a pass of the reconciler was requested."""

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
        self.start_gate = StartGate('h1', self.store, self.workloads, self.lease, self.fencing, self.log)
        self.last_pass = LastPass(self.look_again)
        self.ledger = ledger_of('h1', self.store, self.records, self.workloads, self.clock)
        self.stops = stops_of(self.records, self.clock, self.fencing.fenced)
        self.starter = starter_of('h1', self.store, self.engine, self.workloads, self.records, self.ledger, self.stops, self.start_gate)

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
        self.last_pass.view = SimpleNamespace(rows=rows, managed=managed, statuses=owners)
        self.last_pass.last_run_at, self.last_pass.dirty = self.clock.monotonic(), False


class Watcher:
    """Runs a LeaseController and a Runner. ``fenced``: the workloads that the hook was run for. ``ended``: the containers whose stop was recorded."""

    def __init__(self, host):
        self.host = host
        self._start()

    def restart(self):
        self.host.restart_watcher()
        self._start()

    def _start(self):
        host, self.fenced, self.ended = self.host, [], []
        host.hooks = SimpleNamespace(tell=lambda _kind, _host, name, reason: self.fenced.append(name))
        self.runner = Runner('h1', host.last_pass, host.workloads, host.starter, host.stops, self._record_stop,
                             lambda: True, host.clock, InlineJobs(), host.log)
        self.controller = wired(LeaseController, host, host.fencing, runner=self.runner)

    def _record_stop(self, workload, name, has_failed, _has_finished):
        """As DesiredState.record_stop."""
        store = self.host.store
        before = store.read(WorkloadRow, workload.name)
        DesiredState(store, Adoption(store, None, 'h1', b''), 'h1', None).write(self.host.last_pass.view.rows, workload, (name,), failed=(name,) * has_failed)
        if store.read(WorkloadRow, workload.name) != before:
            self.ended.append(name)

    def take_events(self):
        while self.host.engine.queue:
            event = self.host.engine.queue.pop(0)
            self.host.stops.event(event, True)
            self.controller.event(event)

    def act(self):
        """Run the tasks that follow a pass, in the order of the loop."""
        self.controller.run()
        self.runner.run()
        self.runner.note_running()

    def look(self):
        self.take_events()
        self.host.reconcile()
        self.act()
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
