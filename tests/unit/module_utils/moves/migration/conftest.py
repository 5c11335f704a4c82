# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Hosts without a watcher's loop, so that a test can advance each side of a move one action at a time."""
from __future__ import annotations

import functools
import threading
from dataclasses import replace
from types import SimpleNamespace
from unittest.mock import MagicMock, Mock

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.last_pass import LastPass
from ansible_collections.ringfleet.core.plugins.module_utils import settings
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.spec_store import keep, spec_of
from ansible_collections.ringfleet.core.plugins.module_utils.data.sender import Sender
from ansible_collections.ringfleet.core.plugins.module_utils.data.standby.received import ReceivedCopies
from ansible_collections.ringfleet.core.plugins.module_utils.data.standby.loans import Loans
from ansible_collections.ringfleet.core.plugins.module_utils.data.standby.reuse import Reuse
from ansible_collections.ringfleet.core.plugins.module_utils.lib.ids import new_id
from ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.aborts.late_changes import LateChanges
from ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.admission import Admission
from ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.cluster_snapshot import ClusterSnapshot
from ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.context import Recorder, Requests, Watch
from ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.copy_data import DataCopier, Destinations
from ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.data.arriving import ArrivingData
from ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.data.creation import Creation
from ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.data.last_copy import LastCopies
from ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.data.project_folder import ProjectFolders
from ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.data.replay import FailoverData
from ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.planner import Planner
from ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.request import MoveRequest, plan_of, send
from ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.source import Source
from ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.state_machine import CLOSE, WAITS
from ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.target import Target
from ansible_collections.ringfleet.core.plugins.module_utils.model import Heartbeat, HostLoad, HostRow, Placement, WorkloadRow
from ansible_collections.ringfleet.core.plugins.module_utils.rpc import envelope
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.scheduler.score import Weights
from simulator.fake_store import MemoryStore, Tables
from ansible_collections.ringfleet.core.plugins.module_utils.store.recent_rows import RecentRows
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.workloads import Workloads
from simulator.clock import VirtualClock, VirtualTime
from simulator.fake_engine import FakeEngine
from simulator.fake_host_files import FakeHostFiles
from simulator.fake_images import image_of
from simulator.fake_transfer import one_after_the_other
from simulator.fixtures.migration import ALWAYS
from simulator.fixtures.standby import VOLUME
from simulator.fleet import KEY
from simulator.wiring import ledger_of, starter_of, stops_of, wired

HOSTS = ('h1', 'h2', 'h3')
# What the other features answer while nothing is wrong.
ANSWERS = {'gate': {'ready': '', 'ensure_stopped': ''}, 'transfer': {'copy': 0}, 'mesh': {'programs': (), 'kept_from': {}},
           'surroundings': {'blocking_reasons': (), 'conflicts': (), 'lost_files': ()},
           'shared_networks': {'conflicts': (), 'cut_off': ()}, 'giving_away': {'is_docker_dead': False}}
OTHERS = ('transfer', 'events', 'ended', 'decisions', 'mesh', 'shared_networks', 'giving_away', 'prepared', 'surroundings', 'log', 'replayer', 'sleep')
# In the order in which they need each other.
PARTS = {'requests': Requests, 'projects': ProjectFolders, 'copier': DataCopier, 'arriving': ArrivingData, 'last_copies': LastCopies,
         'late_changes': LateChanges, 'admission': Admission, 'failover_data': FailoverData, 'creation': Creation, 'destinations': Destinations}


class Members:
    """The membership of a Ring, whose own ``row`` is that of a workload."""

    def __init__(self, ring):
        self.hosts, self.refresh, self.of, self.row = ring.hosts, ring.refresh, ring.of, ring.of


class Host:
    """A host with the image ``web:1``. ``others`` stands for its other features, such as ``others.mesh``. ``disk``: free bytes."""

    def __init__(self, ring, name):
        self.clock, self.store, self.disk = VirtualClock(ring.time), MemoryStore(ring.tables), 10 << 30
        self.engine, self.host_files = FakeEngine(name, self.clock), FakeHostFiles(self.clock)
        self.engine.add_image(image_of('web:1'))
        self.workloads = Workloads(self.engine, self.host_files, one_after_the_other, self.clock, name)
        self.others = others = Mock(**{'%s.%s.return_value' % (part, call): answer for part, calls in ANSWERS.items() for call, answer in calls.items()})
        others.gate.start.side_effect = lambda _name, _ident, start: start(lambda: True)
        snapshot, recent = ClusterSnapshot(self.store, ring, ring, Weights, self.clock), RecentRows(self.store, self.clock)
        self.ledger, stops = ledger_of(name, self.store, self.host_files, self.workloads, self.clock, ring.of), stops_of(self.host_files, self.clock)
        self.parts = parts = SimpleNamespace(
            host=name, settings=settings_of(name), store=recent, engine=self.engine, workloads=self.workloads, records=self.host_files, clock=self.clock,
            protocol=SimpleNamespace(reason=str),
            key=KEY, new_id=lambda: new_id(self.clock), host_load=lambda: ring.heartbeat_of(name).load, free_disk=lambda: self.disk,
            report=lambda each: snapshot.report(each, name), members=Members(ring), scheduler=snapshot, start_gate=others.gate, ledger=self.ledger,
            stops=stops, starter=starter_of(name, self.store, self.engine, self.workloads, self.host_files, self.ledger, stops, others.gate),
            sender=Sender(others.transfer, self.workloads.data, self.store, self.clock), new_lock=threading.Lock, pausing=threading.Lock(),
            restoring=lambda _ident, _name: '', start_refusal=lambda *_workload: '', last_pass=LastPass(lambda: None),
            **{each: getattr(others, each) for each in OTHERS})
        parts.received = wired(ReceivedCopies, parts, store=self.store, before_write=lambda *_copy: None)
        parts.reuse = wired(Reuse, parts, store=self.store, unless_held=lambda *given: given[-1]())
        parts.loans = wired(Loans, parts, store=self.store, hosts=ring.hosts, unless_held=lambda *given: given[-1]())
        parts.source_record, parts.target_record = wired(Recorder, parts, 'source'), wired(Recorder, parts, 'target')
        for part, kind in PARTS.items():
            setattr(parts, part, wired(kind, parts))
        self.source, self.target = self._new_source(), wired(Target, parts, watch=wired(Watch, parts))

    def _new_source(self):
        return wired(Source, self.parts, watch=wired(Watch, self.parts), planner=wired(Planner, self.parts))

    def watch_pauses(self):
        """Give the source a lock for pauses that records its use, and return that."""
        self.parts.pausing = MagicMock()
        self.source = self._new_source()
        return self.parts.pausing

    def states(self):
        """{container: state}."""
        return {each.name: each.state for each in self.engine.containers()}

    def policy(self, name='web'):
        """The name of the restart policy of a container."""
        return self.engine.inspect(name)['HostConfig']['RestartPolicy']['Name']


@functools.cache
def settings_of(host):
    return settings.from_dict({'host': host, 'address': '10.0.0.1', 'contact_points': ['10.0.0.1'], 'disk_reserve': 100 << 20})


class Move:
    """A move that ``host`` has begun as its source."""

    def __init__(self, ring, host, ident):
        self._ring, self._host, self.id = ring, host, ident

    @property
    def record(self):
        return self._ring.store.move(self.id)

    @property
    def plan(self):
        return plan_of(self.record)

    def set(self, **columns):
        """Write columns of the record."""
        self._ring.store.put_move(self.id, **columns)

    def replan(self, **changes):
        """Change fields of the plan."""
        self.set(request=envelope.request('workload.receive', replace(self.plan, **changes).to_dict(), self.id))
        return self

    def source(self):
        """Let the source take one Action, and return it."""
        return self._host.source.advance(self.record, self.plan)

    def target(self, waited_s=0):
        """Let the target take one Action, and return it."""
        return self._ring[self.plan.target].target.advance(self.record, self.plan, waited_s)

    def until(self, step):
        """Advance the move until one side has recorded a step. The target acts first, and a second passes whenever both wait."""
        for _action in range(50):
            if step in (*self.record.source_times, *self.record.target_times):
                return self
            if all(side().name in (*WAITS, CLOSE) for side in (self.target, self.source)):
                self._ring.time.pass_(1)
        raise AssertionError('%s was not reached: %s' % (step, replace(self.record, asked='', request='')))


class Ring:
    """What the hosts h1 to h3 share. It also stands for their membership and heartbeats."""

    def __init__(self):
        self.time, self.tables, self._hosts, self.maintained = VirtualTime(), Tables(), {}, []
        self.store = MemoryStore(self.tables)
        self.tables.rows[HostRow].update({name: HostRow(name, 'normal') for name in HOSTS})
        self.heartbeats = {name: Heartbeat(name, load=HostLoad(4.0, 1.0, 8 << 30, 1 << 30), routes=dict.fromkeys(HOSTS, 1.0)) for name in HOSTS}
        self.heartbeat_of, self.of = self.heartbeats.get, self.tables.rows[HostRow].get

    def __getitem__(self, name):
        return self._hosts.get(name) or self._hosts.setdefault(name, Host(self, name))

    def hosts(self):
        return self.store.scan(HostRow)

    refresh = hosts

    def in_maintenance(self):
        return self.maintained

    def stalled(self, _host):
        return ()

    def row(self, name='web'):
        return self.store.read(WorkloadRow, name)

    def change(self, key, **columns):
        """Change the row of a host or a workload, as another host would."""
        row = self.of(key) or self.row(key)
        self.store.swap(row, replace(row, **columns))

    def run(self, name='web', mode='stop-first', data=False, exclusive=False, **options):
        """Run a container on h1 and adopt it. :param data: whether it has a volume with a file."""
        if data:
            self['h1'].host_files.write(VOLUME, 'row 1')
            options['Binds'] = ['rows:/var/lib/db']
        self['h1'].engine.run(name, 'web:1', {'ringfleet.managed': 'true', 'ringfleet.mode': mode}, restart=ALWAYS, **options)
        return self.adopt(name, exclusive=exclusive)

    def adopt(self, name, **columns):
        """Give a workload of h1 its row, its placement and its stored specification."""
        workloads = self['h1'].workloads
        workload = next(each for each in workloads.list() if each.name == name)
        containers = workloads.inspect(workload.id)
        spec = spec_of(workloads, KEY, workload, containers)
        keep(self.store, KEY, name, spec)
        self.tables.rows[WorkloadRow][name] = WorkloadRow(name, 'h1', 1, workload.id, spec.digest, nonce='adopted', **columns)
        self.store.put_placement(Placement('h1', name, workload.id, 1))
        self['h1'].ledger.settle(name, workload.id, containers)
        self.time.pass_(1)
        return self

    def ask(self, name='web', source='h1', target='h2', on='', **request):
        """Request a Move, and let its source, or the coordinator ``on``, plan it."""
        host = self[on or source]
        move = Move(self, host, new_id(host.clock))
        send(self.store, move.id, MoveRequest(name, source, target, **request), on)
        host.source.begin(move.record)
        return move

    def fail_over(self, name='web', **request):
        """Mark h1 down, and let h3 plan a failover."""
        self.change('h1', state='down', coordinator='h3', lease_expired=True)
        return self.ask(name, on='h3', trigger='down', **request)


@pytest.fixture
def ring():
    return Ring()


@pytest.fixture
def h1(ring):
    return ring['h1']


@pytest.fixture
def h2(ring):
    return ring['h2']
