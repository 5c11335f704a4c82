# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the features of one watcher share.

Clock, store and Docker engine are passed in, so that the same watcher runs on a host and in the simulator.
"""
from __future__ import annotations

import threading
from dataclasses import dataclass

from ..drill import busybox, http_client
from ..failover.prepared_containers import PreparedContainers, WithoutPrepared
from ..hints.exchange import Hints
from ..hints.notice import Notice
from ..hints.store import HintingStore
from ..lib.ids import new_id
from ..lib.workers import for_each
from ..observability.hooks import Hooks
from ..observability.own_problems import OwnProblems
from ..observability.prometheus import Metrics
from ..rpc.registry import Registry
from ..store.instrumented import InstrumentedStore
from ..version import VERSION
from ..workloads.workloads import Workloads
from .loop import Loop


@dataclass(frozen=True)
class Outside:
    """What a watcher needs from its host. The simulator passes replacements.

    ``me``: HostRow of this host: name, address, boot id and keys. ``pool(name, size)``: returns new lib.workers.Workers.
    ``engine_events``: engine.events.Events. ``free_disk()``: free bytes where Docker stores images.
    ``probe(address, port)``: detector.probes.probe. ``post``: guard.orders.Post, the files that watcher and guard exchange.
    ``netfilter``: mesh.netfilter.Netfilter. ``namespaces``: shared_networks.namespaces.Namespaces.
    ``host_files``: workloads.host_files.HostFiles. ``for_each``: lib.workers.for_each.
    ``run_command``: observability.hooks.run_command. ``processes``: guard.processes.Processes. ``new_id(clock)``: lib.ids.new_id.
    ``lock()``: a new lock for jobs of ``pool``. ``tunnel_device``: tunnel.device.Device. ``datagrams``: hints.udp.Datagrams.
    ``execute``: lib.commands.execute. ``fence``: the variable ringfleet_fence of this host, or None. ``ring_node``: ring.node.Node.
    ``local_host``: surroundings.host.Host. ``freezer``: guard.freezer.Freezer.
    ``busybox``: drill.busybox.files. ``http_get``: drill.http_client.get.
    """
    settings: object
    key: bytes
    clock: object
    store: object
    engine: object
    cgroups: object
    transfer: object
    pool: object
    engine_events: object
    me: object
    free_disk: object
    probe: object
    post: object
    host_files: object
    netfilter: object
    log: object
    run_command: object
    processes: object
    namespaces: object
    tunnel_device: object
    datagrams: object
    execute: object
    fence: object
    ring_node: object
    local_host: object
    freezer: object
    new_id: object = new_id
    for_each: object = for_each
    lock: object = threading.Lock
    busybox: object = busybox.files
    http_get: object = http_client.get


class Core:
    """The services of one watcher. Each feature adds its own, in the order of watcher/features.py.

    | services | folder | purpose |
    |---|---|---|
    | members, events, config, drains | cluster/ | hosts, events, fleet-wide settings, requests to drain a host |
    | heartbeats, routes, detector | detector/ | heartbeats, probes and failure detection |
    | ring | ring/ | ring nodes that take each other for dead |
    | load | monitoring/ | load of this host and its workloads |
    | lease, lease_watch, start_gate, leases | leases/ | leases of exclusive workloads |
    | surroundings | surroundings/ | what applications take from their host besides Docker |
    | reconciler | reconcile/ | desired and actual state of this host's workloads |
    | unhealthy | restarts/ | restarts of containers whose health check fails |
    | mesh | mesh/ | published ports, which answer on every host |
    | shared_networks | shared_networks/ | containers on such networks, which are found by name on every host |
    | tunnel | tunnel/ | lets applications see the addresses of clients that asked another host |
    | scheduler, decisions, migrations | migration/ | target hosts, recorded decisions, open moves |
    | images, standby, replicas, failover, pending, drain, balance, compose | the folder of that name | |
    | early_plans, prepared | failover/ | plans and containers for the failover of a quiet host |
    | drills | drill/ | tries moves, ports and failover with an application of the fleet's own |
    | fence_agents | power/ | the programs that switch hosts off |
    | page, logs | status/ | the page about the whole fleet, and the logs of its workloads |

    :param wake: called to start the next cycle of the loop at once.
    """

    def __init__(self, outside, wake):
        self.settings, self.host = outside.settings, outside.settings.host
        self.prepared = PreparedContainers(outside.engine, outside.host_files, outside.lock)
        self.key, self.clock, self.engine, self.cgroups = outside.key, outside.clock, WithoutPrepared(outside.engine, self.prepared), outside.cgroups
        self.transfer, self.pool, self.engine_events, self.me = outside.transfer, outside.pool, outside.engine_events, outside.me
        self.free_disk, self.probe, self.post, self.log, self.lock = outside.free_disk, outside.probe, outside.post, outside.log, outside.lock
        self.processes, self.for_each, self.namespaces = outside.processes, outside.for_each, outside.namespaces
        self.workloads = Workloads(self.engine, outside.host_files, outside.for_each, self.clock, self.host, self.lock)
        self.netfilter, self.tunnel_device = outside.netfilter, outside.tunnel_device
        self.execute, self.fence, self.ring_node = outside.execute, outside.fence, outside.ring_node
        self.local_host, self.freezer = outside.local_host, outside.freezer
        self.busybox, self.http_get = outside.busybox, outside.http_get
        # Notes that survive a crash of this host.
        self.records = outside.host_files
        self.version = VERSION
        self._outside = outside
        self._wake = wake
        self.metrics = Metrics()
        # What this host finds wrong with itself. Every host shows it.
        self.own_problems = OwnProblems()
        self.hints = Hints(self.host, self.key, outside.datagrams, self.clock)
        self.notice = Notice(self.key, self.host, outside.post.publish, outside.lock())
        self.store = HintingStore(InstrumentedStore(outside.store, outside.clock, self.metrics), self.hints)
        self.loop = Loop(outside.clock, self.metrics, outside.log)
        # Methods for this host's socket, and methods that other hosts call.
        self.api, self.peer_api = Registry(), Registry()
        self.hooks = Hooks(self.settings.hook_command, self.host, self.clock, self.pool('hooks', 2), outside.run_command, self.metrics.hook_ran, self.log)
        # Each function returns the texts of current work that distorts this host's load, such as 'a move'. Meanwhile no load is judged.
        self.busy = []

    def new_id(self):
        """A new unique id. Ids sort by time of creation."""
        return self._outside.new_id(self.clock)

    def hurry(self, *tasks):
        """Run tasks of the loop at once."""
        for task in tasks:
            self.loop.hurry(task)
        self._wake()

    def look_again(self):
        """Reconcile this host's workloads at once."""
        self.reconciler.dirty = True
        self._wake()
