# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rows of the store and the data that features exchange, as frozen data classes without logic.

Fields named ``*_at`` are wall-clock milliseconds, for people: nothing is ordered by the clock of another host. Memory is in bytes, CPU in cores.
"""
from __future__ import annotations

from dataclasses import dataclass, field

from .from_dict import FromDict

START_FIRST, STOP_FIRST, RUNNING, STOPPED = 'start-first', 'stop-first', 'running', 'stopped'
# Mode of a move from a host that is down: there is no copy to stop, and the move does not wait for the new one to become healthy.
FAILOVER = 'failover'
# Its user removed it from the control of the fleet. It continues to run where it is.
RELEASED = 'released'
# Epoch that marks the Placement of a container that its user released. No WorkloadRow has it.
GIVEN_UP = -1
# Kinds of ClusterEvents: changes of a host's state and results for workloads.
EVENT_KINDS = ('joined', 'adopted', RELEASED, 'moved', 'effective', 'down', 'away', 'back', 'expired', 'leaving', 'drained', 'left', 'restored',
               'deployed', 'rolled_back', 'crashed', 'not_moved')


@dataclass(frozen=True)
class WorkloadRow(FromDict):
    """The authoritative state of a workload: a Compose project or a single container (table ``workloads``). Written only by conditional writes.

    ``owner``, ``epoch`` and ``instance`` (the engine's id of its first container) say which copy is the workload. A released workload has no owner but
    keeps its row and epoch. If its user released it without removing it, it also keeps its instance, and ``previous`` is its host. ``stopped``: names of
    containers that their user stopped while others of the workload run. ``ports``: those that answer on every host, as ``80/tcp``. ``move``: id of the
    open move, ``move_to``: its target. ``previous``: the owner before the last move, which took effect at ``moved_at`` and had the trigger ``moved_for``.
    ``automatic_moves``: number in a row. ``exclusive``: it runs only under its owner's lease. Locked ``locked_by`` a user, ``locked_until``, ``locked_for``.
    """
    name: str
    owner: str = ''
    epoch: int = 0
    instance: str = ''
    spec_hash: str = ''
    image: str = ''
    desired_state: str = RUNNING
    move: str = ''
    move_to: str = ''
    previous: str = ''
    moved_at: int = 0
    moved_for: str = ''
    automatic_moves: int = 0
    exclusive: bool = False
    priority: int = 0
    locked_by: str = ''
    locked_for: str = ''
    locked_until: int = 0
    stopped: tuple = ()
    # Names of the containers that stay down because they have failed, and not because somebody has stopped them.
    failed: tuple = ()
    # Names of those that have ended by themselves, and that no policy restarts (workloads/idle.py).
    finished: tuple = ()
    ports: tuple = ()
    # See cluster/record.py.
    revision: int = 0
    data_since: int = 0
    change: str = ''
    # While the present version has not passed: the last one that has, and what is pending or has failed (deploy/supervision/shared.py).
    good: dict = field(default_factory=dict)
    watch: dict = field(default_factory=dict)
    # {command that keeps it on its host: [why, until when]}, and the one of them that has begun the last deployment (cluster/locks/lock.py).
    holders: dict = field(default_factory=dict)
    deployer: str = ''
    nonce: str = ''


@dataclass(frozen=True)
class HostRow(FromDict):
    """The state and the addresses of a host (table ``hosts``). Written only by conditional writes.

    ``more_addresses``: those at which it answers published ports, besides ``address``. ``ssh_host_key``, ``ssh_user_key``: public keys in OpenSSH's one-line
    format, with which hosts authenticate each other to send images. ``facts``: {name: text} for placement labels, besides the host's name.
    ``maintenance_until``: the host may be silent until then, for example during a reboot. ``maintenance_for_s``: announced length of that in seconds.
    Its lease: ``renewals`` never decreases, ``lease_ttl_s`` is its duration in seconds (0: no lease), ``lease_expired``: another host marked it as expired.
    """
    host: str
    state: str = ''
    generation: int = 0
    since_at: int = 0
    by: str = ''
    boot_id: str = ''
    address: str = ''
    more_addresses: tuple = ()
    ssh_port: int = 22
    ssh_host_key: str = ''
    ssh_user_key: str = ''
    coordinator: str = ''
    failover_epoch: int = 0
    facts: dict = field(default_factory=dict)
    maintenance_until: int = 0
    maintenance_for_s: int = 0
    renewals: int = 0
    lease_ttl_s: float = 0.0
    lease_expired: bool = False
    nonce: str = ''


@dataclass(frozen=True)
class FleetRow(FromDict):
    """One fleet-wide value (table ``fleet``). Written only by conditional writes."""
    key: str
    value: str = ''
    nonce: str = ''


@dataclass(frozen=True)
class HostLoad(FromDict):
    """Capacity and load of a host: those of its top control group if that has limits, otherwise those of the machine.

    ``overloaded``: why it is overloaded. ``unjudged``: why there is no verdict now. ``problems``: what is wrong. ``states``: {workload: not running}.
    ``rehearsed``, ``shared``: numbers for store/host_values.py, 0 for none. ``addresses``: others than in its HostRow. ``tunnel_key``: its public key.
    ``replicas``: {application: revision} of the ReplicaSets that it has just written. ``fence_agent``: a number like ``shared``.
    ``unreached_ports``: the number of published ports that it cannot pass on because the tunnel is closed, -1 if that is unknown.
    """
    cpu_capacity: float = 0.0
    cpu_used: float = 0.0
    memory_capacity: int = 0
    memory_used: int = 0
    cpu_pressure: float = -1.0
    memory_pressure: float = -1.0
    io_pressure: float = -1.0
    cpu_some60: float = -1.0
    memory_full60: float = -1.0
    io_full60: float = -1.0
    overloaded: tuple = ()
    unjudged: str = ''
    containers: int = 0
    problems: tuple = ()
    # For each of those texts, as in lib/problems/heartbeat.py.
    problem_fields: tuple = ()
    under_way: tuple = ()
    states: dict = field(default_factory=dict)
    rehearsed: int = 0
    shared: int = 0
    addresses: tuple = ()
    tunnel_key: str = ''
    replicas: dict = field(default_factory=dict)
    fence_agent: int = 0
    unreached_ports: int = -1
    # {workload: {backup host: replication lag in milliseconds}}. Lists only hosts that can replay their log onto their copy.
    log_lag_ms: dict = field(default_factory=dict)
    # Streaming workloads that also have files outside the database.
    ahead_of_files: tuple = ()
    # See failover.copy_delay.boot_wait_until.
    boot_wait_until: int = 0
    # Changes with the specifications of its workloads, so that its backups read their rows at once.
    versions: int = 0

    @property
    def cpu_free(self):
        """Free CPU in cores."""
        return max(0.0, self.cpu_capacity - self.cpu_used)

    @property
    def memory_free(self):
        """Free memory in bytes."""
        return max(0, self.memory_capacity - self.memory_used)


@dataclass(frozen=True)
class Heartbeat(FromDict):
    """A host's heartbeat (table ``heartbeats``). The host writes it every 2 s, without a condition.

    ``counter`` only grows for one ``boot_id`` and ``started_at``. Other hosts measure on their own clock how long it has not changed. ``routes``: {other host:
    smoothed round-trip time in milliseconds}. ``suspects``: hosts that this one suspects. ``detector_suspended``: why its failure detector is suspended, or ''.
    ``repaired_at``: when its ring node was last repaired completely. ``notified_at`` changes when another host wants something from this one.
    """
    host: str
    boot_id: str = ''
    started_at: int = 0
    counter: int = 0
    heartbeat_at: int = 0
    version: str = ''
    load: HostLoad = field(default_factory=HostLoad)
    routes: dict = field(default_factory=dict)
    suspects: tuple = ()
    repaired_at: int = 0
    detector_suspended: str = ''
    notified_at: int = 0

    @classmethod
    def from_dict(cls, data):
        return super().from_dict(dict(data, load=HostLoad.from_dict(data['load']) if isinstance(data.get('load'), dict) else data.get('load')))


@dataclass(frozen=True)
class LoadReport(FromDict):
    """The report on one workload from one sampling pass: resource use, health and log findings (table ``loads``).

    ``containers``: the most important figures of each container as dictionaries, if the workload has several. ``anomaly``: the verdict (none, mild or severe),
    with its ``reasons``. ``own_fault``: a move would not help. Rates cover the time since the previous pass. Pressure is PSI in percent, "some avg10" unless
    the name says otherwise, and -1 if the kernel does not provide it. ``data``: why a failover has to wait for this host. ``started``: when this run began, as
    the engine reports it. ``oom_kills``: number since the watcher knows this instance. ``restarts``: the engine's count. ``pinned``: why it cannot move.
    ``rules`` (flat, as scheduler.constraints writes them), ``mode`` and ``rebalance`` come from its labels, so that any host can plan a move of it.
    """
    name: str
    host: str = ''
    instance: str = ''
    status: str = ''
    started: str = ''
    exit_code: int = 0
    cpu_used: float = 0.0
    cpu_limit: float = 0.0
    cpu_throttled: float = 0.0
    cpu_pressure: float = -1.0
    cpu_some60: float = -1.0
    memory_used: int = 0
    memory_limit: int = 0
    memory_pressure: float = -1.0
    memory_full60: float = -1.0
    io_pressure: float = -1.0
    io_full60: float = -1.0
    oom_kills: int = 0
    restarts: int = 0
    health: str = ''
    log_standard: str = ''
    log_errors: int = 0
    log_over: bool = False
    findings: tuple = ()
    anomaly: str = 'none'
    reasons: tuple = ()
    own_fault: bool = False
    pinned: tuple = ()
    data: tuple = ()
    rules: tuple = ()
    mode: str = STOP_FIRST
    rebalance: bool = False
    containers: tuple = ()
    sampled_at: int = 0
    # Seconds since its containers have changed (-1 from older hosts), and whether it has the label ringfleet.standby.
    deployed_s: int = -1
    standby: bool = False
    # False while ``data`` and ``pinned`` may be empty only because its containers have not been inspected yet.
    inspected: bool = True


@dataclass(frozen=True)
class Placement(FromDict):
    """Index of the containers on a host (table ``placements``). Only a hint: readers must check the table ``workloads``.

    With the epoch GIVEN_UP, the host notes that the user released this instance. The fleet then leaves it alone, even if another one gets its name.
    """
    host: str
    name: str
    instance: str = ''
    epoch: int = 0

    def gave_up(self, instance):
        """Whether this notes that the user released ``instance``."""
        return self.epoch == GIVEN_UP and self.instance == instance


@dataclass(frozen=True)
class MovePlan(FromDict):
    """The source's request to the target of a move: everything that the target needs besides the sealed creation request.

    In the mode ``failover``, the coordinator acts in place of the source. With ``source_lives``, only the data of the source is gone, and it acts itself.
    An ``exclusive`` workload starts after the commit, under the target's lease. ``containers``: {name: id}, those in ``idle`` stay stopped. ``images``:
    {name: ImageIdentity as a dictionary}. ``changed_files`` are not copied. ``replacement``: what differs for the target (moves/migration/request.py).
    ``data``: names of what only the source has. ``lineage``, ``seals``: its identity and history (data/entries.py). ``data_size``: in bytes, with layers.
    ``source_digest``: of a large project folder from which images are built (lib/files/source_digest.py). ``again``: those in ``idle`` that the target starts.
    ``host_names``: {container: the host name that it keeps}.
    """
    id: str
    name: str
    source: str
    target: str
    trigger: str = 'asked'
    mode: str = STOP_FIRST
    exclusive: bool = False
    epoch: int = 0
    instance: str = ''
    spec_hash: str = ''
    images: dict = field(default_factory=dict)
    containers: dict = field(default_factory=dict)
    idle: tuple = ()
    running: bool = True
    stop_timeout: int = 10
    health_grace: int = 0
    ports: tuple = ()
    memory: int = 0
    cpu: float = 0.0
    changed_files: tuple = ()
    data: tuple = ()
    data_size: int = 0
    lineage: str = ''
    seals: tuple = ()
    source_lives: bool = False
    # Only Docker has failed on the source, so its newest data replaces the copy.
    updates_copy: bool = False
    planned_at: int = 0
    replacement: dict = field(default_factory=dict)
    source_digest: str = ''
    again: tuple = ()
    host_names: dict = field(default_factory=dict)


@dataclass(frozen=True)
class MoveRow(FromDict):
    """Progress of a move (table ``moves``). It is a log and a message channel; the WorkloadRow alone decides. Each column has one writer.

    The host that requests the move writes ``asked``, a message to the owner. The source writes ``request``, a message to the target with the plan, and
    ``source_*``. The target writes ``target_*`` and ``instance``. ``*_times``: {step: wall-clock millisecond at which it was done}.
    """
    id: str
    asked: str = ''
    request: str = ''
    source_step: str = ''
    source_note: str = ''
    source_times: dict = field(default_factory=dict)
    target_step: str = ''
    target_note: str = ''
    target_times: dict = field(default_factory=dict)
    instance: str = ''


@dataclass(frozen=True)
class ClusterEvent(FromDict):
    """Tells the other hosts about a change, so that they react at once (table ``events``). ``kind`` is one of EVENT_KINDS."""
    id: str
    kind: str
    host: str
    name: str = ''
    move: str = ''
    detail: str = ''
    sent_at: int = 0


@dataclass(frozen=True)
class Decision(FromDict):
    """Why a workload was moved or not (table ``decisions``).

    ``candidates``: each host with the values of its score, so that the choice can be recomputed. ``need``: the required cores (``cpu``) and bytes
    (``memory``). ``rules``: the placement labels. ``limits``: why other workloads were not moved instead. ``choice``: the target, '' if nothing moved.
    """
    id: str
    host: str
    trigger: str
    name: str = ''
    move: str = ''
    choice: str = ''
    reason: str = ''
    weights: dict = field(default_factory=dict)
    candidates: tuple = ()
    limits: tuple = ()
    need: dict = field(default_factory=dict)
    rules: tuple = ()
    decided_at: int = 0
