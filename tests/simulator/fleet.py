# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A fleet that a test controls step by step: the real watchers on virtual time, with the store and the engines in memory."""
from __future__ import annotations

import functools
import itertools
import json
import logging

from ansible_collections.ringfleet.core.plugins.module_utils import settings as settings_module
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.detector.probes import Probe
from ansible_collections.ringfleet.core.plugins.module_utils.model import WorkloadRow, HostRow
from ansible_collections.ringfleet.core.plugins.module_utils.store.interface import Endpoint
from simulator.fake_store import MemoryStore, Tables
from ansible_collections.ringfleet.core.plugins.module_utils.store.partitioner import token_of
from ansible_collections.ringfleet.core.plugins.module_utils.watcher.notify.receivers import Receivers
from ansible_collections.ringfleet.core.plugins.module_utils.watcher.outside import Outside
from ansible_collections.ringfleet.core.plugins.module_utils.watcher.wiring import Watcher

from simulator import shortcuts
from simulator import fake_compose
from simulator.clock import VirtualClock, VirtualTime
from simulator.engine_socket import EngineSocket
from simulator.fake_cgroups import FakeCgroups
from simulator.fake_courier import FakeCourier, Services
from simulator.fake_datagrams import FakeDatagrams
from simulator.fake_disk import FakeDisk
from simulator.fake_drill import FakeDrill
from simulator.fake_engine import FakeEngine
from simulator.crash_injection import Crash, Fuse, Guarded, guarded_store
from simulator.fake_guard import FakeGuard, FakeProcesses
from simulator.fake_host import FakeFreezer, FakeHost
from simulator.fake_host_files import FakeHostFiles
from simulator.fake_namespaces import FakeNamespaces
from simulator.fake_keepalived import FakeKeepalived
from simulator.fake_netfilter import FakeNetfilter
from simulator.fake_restic import FakeRestic
from simulator.fake_ring_node import FakeRingNode
from simulator.fake_transfer import FakeTransfer, one_after_the_other
from simulator.fake_tunnel import FakeTunnel
from simulator.pace import ATTENTIVE_S, REST_S, Pace

shortcuts.install()

KEY = b'k' * 32
TICK_S = 0.5
_BEAT = 'direct heartbeats'
# Threads that go on while the fleet rests. A pause would look like a failure, or shift the mesh's checks for ports in use.
_RESTLESS = ('heartbeats', 'lease', 'failsafe', 'mesh', 'log shipping 1', 'log shipping 2')
# Long waits have one tick for each round of heartbeats, which halves their cost.
_LONG_S, _LONG_TICK_S = 300, 1.0


class InlineJobs:
    """Workers that run each job at once, in the caller's thread."""

    def start(self, key, call):
        call()
        return True


class StrictLog(logging.LoggerAdapter):
    """A log that raises reported bugs. The watcher survives them, but a test must fail."""

    def error(self, msg, *args, exc_info=None, **kwargs):
        """Like Logger.error."""
        if exc_info is not None:
            raise exc_info
        super().error(msg, *args, **kwargs)


class FakeCommand:
    """The hook command of a user. Records each run in ``runs`` and returns ``says`` ('' means success)."""

    def __init__(self):
        self.runs = []
        self.says = ''

    def run(self, argv, text, environment, timeout_s):
        self.runs.append((argv, json.loads(text), environment))
        return self.says


class FakeEvents:
    """Passes the events of the fake engine to the loop. ``host.events_since`` stands for the file that survives the watcher."""

    tap = staticmethod(lambda event: None)

    def __init__(self, host):
        self._host = host
        self._at = host.engine.position(host.clock.wall() // 1000 if host.events_since is None else host.events_since)
        self._broken = self._is_interrupted = False

    def interrupt(self):
        """The connection has ended, although the engine answers again."""
        self._is_interrupted = True

    def take(self):
        """Like engine.events.Events."""
        queue = self._host.engine.queue
        found, self._at = queue[self._at:], len(queue)
        is_gone = self._host.docker.is_silent and not self._host.docker.is_shutting_down
        broke = self._is_interrupted or is_gone and not self._broken
        self._broken, self._is_interrupted = is_gone, False
        for event in found:
            self.tap(event)
        return found + [None] * broke

    def settle(self):
        """Like engine.events.Events."""
        self._host.events_since = self._host.engine.queue[self._at - 1].at if self._at else self._host.clock.wall() // 1000


@functools.lru_cache(maxsize=None)
def tokens_of(number):
    """The four tokens of the ring node of host h``number``, as strings."""
    return tuple(str(token_of('node %d token %d' % (number, each))) for each in range(4))


class SimulatedHost:
    """One host: what survives a crash (engine, disk, guard files) and the watcher, which does not.

    ``alive``: whether the host has power. ``up``: whether its watcher runs. ``hangs``: whether the loop of the watcher is stuck.
    ``alone``: whether the host is cut off from all other hosts. ``settings``: settings that differ from the defaults, used at the next boot().
    """

    def __init__(self, fleet, name, number):
        self.fleet = fleet
        self.name = name
        self.number = number
        self.address = '10.0.0.%d' % number
        self.clock = VirtualClock(fleet.time, skew_ms=number * 37)
        # As in the lab, so that workloads move within cgroup v2 and between the versions.
        self.engine = FakeEngine(name, self.clock, cgroup=1 if number % 3 == 1 else 2)
        self.docker = EngineSocket(self.engine)
        self.host_files = FakeHostFiles(self.clock)
        self.local_host, self.freezer = FakeHost(self.address), FakeFreezer(self.engine, self.clock)
        self.local_host.collectors = getattr(self.engine, "collectors", set())
        self.netfilter = FakeNetfilter()
        self.namespaces = FakeNamespaces()
        self.tunnel = FakeTunnel(self)
        self.cgroups = FakeCgroups(self.clock, self.engine)
        self.transfer = FakeTransfer(self)
        self.fuse = Fuse()
        self._ids = itertools.count(1)
        self.crashes = 0
        self.up = True
        self.alive = True
        self.route_ms = 0.5
        self.disk = 10 << 30
        self.keepalived = FakeKeepalived()
        self.settings = {}
        self.boot_id = 'boot'
        self.events_since = None
        self.jobs = InlineJobs()
        # {name of the pool: workers that a test uses instead of ``jobs``}.
        self.pools = {}
        self.hangs = False
        self.alone = False
        self.blocks_udp = False
        self.gossips = True
        # Its variable ringfleet_fence, and what stands for the agents of the others (fake_power.py). Both are used at the next boot().
        self.fence = self.run_agent = None
        self.guard = FakeGuard(self)
        self.ring_node = FakeRingNode(self)
        self.drill = FakeDrill(self)
        self.engine.on_volume_removed = lambda name: self.host_files.delete('/var/lib/docker/volumes/%s' % name)
        self.hook = FakeCommand()
        # ``offsite``: its data.history.access.Offsite, used at the next boot().
        self.restic, self.offsite = FakeRestic(self.host_files, fleet.repositories), None
        self.receivers = Receivers()
        self.boot()

    def boot(self):
        """Start the watcher, with an empty memory."""
        self.fuse.renew()
        self.host_files.forget_watches()
        settings = settings_module.from_dict(dict({
            'host': self.name, 'address': self.address, 'contact_points': [self.address], 'settle_s': 2.0,
            'disk_reserve': 0, 'prefetch_s': 0, 'history_percent': 0}, **self.settings))
        self.store = self.make_store()
        self.datagrams = FakeDatagrams(self)
        self._rests_until = 0.0
        self.watcher = Watcher(self.outside(settings), self.wake)
        self._measure_less_often(self.watcher.metrics)

    def _measure_less_often(self, metrics):
        """The gauges would take a seventh of the time of a simulation. Compute every tenth update, and one for each scrape."""
        turns, text = itertools.cycle(range(10)), metrics.text
        self.replace_task('metrics', lambda: next(turns) or metrics.measure())
        metrics.text = lambda: metrics.measure() or text()

    def make_store(self):
        """A new client of the ring."""
        return guarded_store(MemoryStore(self.fleet.tables), self.fuse)

    def outside(self, settings):
        """What the watcher gets from its host."""
        return Outside(
            settings, KEY, self.clock, self.store, Guarded(self.docker, self.fuse), self.cgroups,
            Guarded(self.transfer, self.fuse), lambda name, size: self.pools.get(name) or self.jobs, FakeEvents(self),
            HostRow(host=self.name, address=self.address, boot_id=self.boot_id, ssh_host_key='ssh-ed25519 AAAA'), lambda: self.disk, self.probe,
            Guarded(self.guard.files, self.fuse), self.host_files, self.netfilter, StrictLog(logging.getLogger('simulator.%s' % self.name), {}),
            self.hook.run, FakeProcesses(self.engine), self.namespaces, self.tunnel, self.datagrams, self.run_agent, self.fence,
            self.ring_node, self.local_host, Guarded(self.freezer, self.fuse), self.new_id, one_after_the_other,
            disk=FakeDisk(self.host_files),
            busybox=lambda: self.drill.files, http_get=self.drill.get, restic=Guarded(self.restic, self.fuse), offsite=self.offsite,
            keepalived=self.keepalived,
            sleep=lambda _seconds: None,
            compose=lambda arguments: fake_compose.config(self.host_files, arguments), receivers=self.receivers, courier=FakeCourier(self, self.fleet.services))

    def probe(self, address, port):
        """Like detector.probes.probe."""
        return self.fleet.probe(address, port, self)

    def delivers_to(self, there):
        """Whether a datagram reaches another host."""
        return not (self.alone or there.alone or there.blocks_udp)

    def new_id(self, clock):
        """Like lib.ids.new_id, but the same in every run: ids of the same millisecond decide which move comes first."""
        return '%012x-%012x' % (clock.wall(), self.number << 32 | next(self._ids))

    def wake(self):
        """Run the loop at the next tick, even if the fleet rests."""
        self._rests_until = 0.0

    def cycle(self, rests=False):
        """Run the guard and the watcher once. After a crash the watcher starts again with an empty memory. ``rests``: see pace.py."""
        self.guard.step()
        self.freezer.thaw_if_late(self.clock.boottime())
        if not self.up or not self.alive:
            return
        now = self.fleet.time.now
        try:
            for name, call in self.watcher.loop.threads.items():
                if name != _BEAT and (name in _RESTLESS or not (rests and now < self._rests_until)):
                    call()
            if not (rests and now < self._rests_until):
                self._rests_until = now + REST_S
                if not self.hangs:
                    self.watcher.loop.cycle()
        except Crash:
            self.crashes += 1
            self.boot()

    def replace_task(self, name, call):
        """Let a task of the watcher's loop call something else. Returns what it called before.

        Replacing the method of a feature is not enough, because the loop keeps the methods that it was given.
        """
        loop = self.watcher.loop
        for task in loop._tasks:
            if task.name == name:
                before, task.call = task.call, call
                return before
        for followers in loop._followers.values():
            for number, (follower, before) in enumerate(followers):
                if follower == name:
                    followers[number] = (name, call)
                    return before
        raise LookupError(name)

    def call(self, method, /, **params):
        """Call a method of the watcher, as a module on this host does."""
        return self.watcher.api.call(method, **params)


class Fleet:
    """Hosts h1 to hN, on one ring in memory."""

    def __init__(self, size=3):
        self.time = VirtualTime()
        self.tables = Tables()
        self.files, self.repositories = {}, {}
        self.services = Services()
        self.hosts = {}
        self.pace = Pace(self)
        for number in range(1, size + 1):
            name = 'h%d' % number
            self.hosts[name] = SimulatedHost(self, name, number)

    def probe(self, address, port, asker=None):
        """Like detector.probes.probe. The guard of a host answers while the host is alive, even if its watcher is down."""
        for host in self.hosts.values():
            if host.address == address and host.alive and not host.alone and not (asker and asker.alone):
                return Probe(host.route_ms, host.name, 'boot', **host.guard.answer(asker))
        return Probe(error='no answer')

    def __getitem__(self, name):
        return self.hosts[name]

    def run(self, seconds):
        """Let virtual time pass; every host runs at each tick, unless the fleet rests (pace.py)."""
        tick_s = _LONG_TICK_S if seconds >= _LONG_S else TICK_S
        with self.pace.waiting(seconds):
            for _tick in range(int(seconds / tick_s)):
                self.time.pass_(tick_s)
                rests = self.pace.rests()
                if not rests or tick_s == _LONG_TICK_S or self.time.now % _LONG_TICK_S < TICK_S:
                    self._tick(rests)

    def _tick(self, rests):
        for host in self.hosts.values():
            # First, because they are due more often than ticks. Otherwise those of the last host would always seem late.
            if host.up and host.alive:
                host.watcher.loop.threads[_BEAT]()
        for number, host in enumerate(self.hosts.values(), 1):
            if host.ring_node.runs:
                self.tables.endpoints[host.address] = Endpoint(host.address, host.ring_node.generation, int(self.time.now), 'NORMAL', 'id-%d' % number,
                                                               tokens=tokens_of(number))
            host.cycle(rests)

    def run_until(self, condition, limit_s=300):
        """Let time pass until ``condition()`` is true. Raises AssertionError with the status of all hosts after ``limit_s``."""
        began = self.time.now
        with self.pace.waiting(limit_s, ATTENTIVE_S):
            while not condition():
                if self.time.now - began > limit_s:
                    raise AssertionError('the condition was not met within %d s; %s' % (limit_s, {
                        name: host.watcher.loop.message for name, host in self.hosts.items()}))
                self.run(TICK_S)

    def row(self, name):
        """The row of a container, or None."""
        return self.tables.rows[WorkloadRow].get(name)

    def copies(self, name):
        """[(host, state, id)] of all copies of a container."""
        return [(host.name, each.state, each.id) for host in self.hosts.values()
                for each in host.engine.containers() if each.name == name]

    def open_moves(self):
        """[(host, move)] of all open moves."""
        return [(host, ident) for host, idents in self.tables.open_moves.items() for ident in idents]
