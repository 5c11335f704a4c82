# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a watcher needs from its host. The simulator passes replacements, so it runs the same code.
"""

from __future__ import annotations

import threading
import time
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from logging import Logger

from ..cluster.detector.probes import Probe
from ..cluster.hints.udp import Datagrams
from ..cluster.load.cgroup import Cgroups
from ..cluster.ring.node import SystemdNode
from ..data.history.access import Offsite
from ..data.history.restic import Restic
from ..data.transfer.ssh import SshTransfer
from ..data.wal.disk import Disk
from ..deploy.supervision.compose_config import run_compose
from ..engine.events import Events
from ..engine.interface import Engine
from ..failover.drill import busybox, http_client
from ..guard.freezer import Freezer
from ..guard.orders import Post
from ..guard.processes import Processes
from ..lib import ids, workers
from ..lib.clock import Clock
from ..lib.workers import ForEach, Lock, Workers
from ..model import HostRow
from ..network.address.keepalived import Keepalived
from ..network.mesh.netfilter import Netfilter
from ..network.shared.namespaces import Namespaces
from ..network.surroundings.host import Host
from ..network.tunnel.device import Device
from ..settings import Settings
from ..store.interface import Store
from ..workloads.host_files import HostFiles
from .notify.receivers import Courier, Receivers


@dataclass(frozen=True)
class Outside:
    """``me``: the row of this host, with its name, address, boot id and keys. ``key``: seals
    creation requests. ``pool``: returns new Workers, by name and size. ``free_disk``: bytes, where
    Docker stores images. ``post``: the files that watcher and guard exchange. ``fence``: the
    variable ringfleet_fence of this host. The functions are, or stand for,
    cluster.detector.probes.probe, observability.hooks.run_command and lib.commands.execute.
    """

    settings: Settings
    key: bytes
    clock: Clock
    store: Store
    engine: Engine
    cgroups: Cgroups
    transfer: SshTransfer
    pool: Callable[[str, int], Workers]
    engine_events: Events
    me: HostRow
    free_disk: Callable[[], int]
    probe: Callable[[str, int], Probe]
    post: Post
    host_files: HostFiles
    netfilter: Netfilter
    log: Logger
    run_command: Callable[[Sequence[str], str, Mapping[str, str], float], str]
    processes: Processes
    namespaces: Namespaces
    tunnel_device: Device
    datagrams: Datagrams
    execute: Callable[[Sequence[str], str, Mapping[str, str], float], tuple[int | None, str]]
    fence: Mapping[str, object] | None
    ring_node: SystemdNode
    local_host: Host
    freezer: Freezer
    new_id: Callable[[Clock], str] = ids.new_id
    for_each: ForEach = workers.for_each
    lock: Callable[[], Lock] = threading.Lock
    busybox: Callable[[], dict[str, bytes]] = busybox.files
    http_get: Callable[[str, int], str] = http_client.get
    compose: Callable[[Sequence[str]], str] = run_compose
    restic: Restic = field(default_factory=Restic)
    keepalived: Keepalived = field(default_factory=Keepalived)
    disk: Disk = field(default_factory=Disk)
    offsite: Offsite | None = None
    lineage: str = ''
    sleep: Callable[[float], None] = time.sleep
    receivers: Receivers = Receivers()
    courier: Courier = field(default_factory=Courier)
