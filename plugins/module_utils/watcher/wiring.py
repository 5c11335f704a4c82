# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds all parts of a watcher, and registers their tasks, methods, problems and metrics.

Parts are built from the lowest folder to the highest, and get what they need through their
constructors. None gets a part that is built later: state that two parts share belongs to the lower
one. tests/gates/test_wiring.py lists the few methods of the Watcher that look ahead.
"""

from __future__ import annotations

import contextlib
from collections.abc import Callable, Iterable
from dataclasses import replace
from functools import partial
from typing import cast

from ..cluster.arming import Arming
from ..cluster.config import ClusterConfig
from ..cluster.detector.controller import HeartbeatRounds
from ..cluster.detector.detector import FailureDetector
from ..cluster.detector.heartbeats import Heartbeats
from ..cluster.detector.loss_vote import too_few
from ..cluster.detector.outage import LastOutage
from ..cluster.detector.probes import Routes
from ..cluster.drain_request import Drains
from ..cluster.events import CRASHED, OF_HOSTS, RESTORED, ROLLED_BACK, ClusterEvents
from ..cluster.hints.exchange import Hints
from ..cluster.hints.message import HEARTBEATS, HOSTS, MOVES, NEWS, WORKLOADS
from ..cluster.hints.notice import Content, Notice, verified
from ..cluster.hints.store import HintingStore
from ..cluster.host_attributes import HostAttributes
from ..cluster.host_states import MEMBERS, NORMAL
from ..cluster.last_pass import LastPass
from ..cluster.leases.expiry_watch import ExpiryWatch
from ..cluster.leases.failsafe import Failsafe
from ..cluster.leases.failsafe_time import FailsafeTime
from ..cluster.leases.fencing import Fencing
from ..cluster.leases.lease import Lease
from ..cluster.leases.lease_rules import short_terms
from ..cluster.leases.start_gate import StartGate
from ..cluster.leases.without_docker import WithoutDocker
from ..cluster.load.applications import Applications
from ..cluster.load.controller import LoadMonitor
from ..cluster.load.engine_watch import EngineWatch
from ..cluster.load.host import HostSampler
from ..cluster.load.inhibition import Inhibition
from ..cluster.load.last_hour import LastHour
from ..cluster.load.sampler import Sampler
from ..cluster.locks.api import LockApi
from ..cluster.lookups import Lookups
from ..cluster.maintenance_api import MaintenanceApi
from ..cluster.membership import Membership
from ..cluster.owner_check import ReplicaCheck
from ..cluster.protocol import FleetProtocol
from ..cluster.ring import monitor as ring_monitor
from ..cluster.ring.monitor import Monitor, Ports
from ..cluster.ring.peers import KEY as RING_KEY
from ..cluster.ring.peers import Guards
from ..cluster.ring.splits import Report
from ..cluster.ring.view import canonical
from ..cluster.scheduler.cooldown import DOWN
from ..cluster.scheduler.decision_log import DecisionLog
from ..cluster.scheduler.placement_labels import without_effect
from ..cluster.snapshot import Snapshot
from ..cluster.standby_copies import StandbyCopies
from ..cluster.workload_status import OURS
from ..data.api import DataApi
from ..data.full_disks import FullDisks
from ..data.history.access import Access
from ..data.history.auditor import Auditor
from ..data.history.catalogue import Catalogue
from ..data.history.fetch import Fetcher
from ..data.history.holds import Holds
from ..data.history.keeper import Keeper
from ..data.history.mirrors import Mirrors
from ..data.history.offsite import OffsiteCopier
from ..data.history.points import Point
from ..data.history.recorder import VersionRecorder
from ..data.history.replenisher import Replenisher
from ..data.history.shelf import Shelf
from ..data.history.space import Space
from ..data.history.timelines import Timelines
from ..data.history.version_reader import VersionReader
from ..data.history.writer import Writer
from ..data.ledger import Ledger
from ..data.observer import Observer
from ..data.old.moved_data import MovedData
from ..data.old.proven_deletion import ProvenDeletion
from ..data.sender import Sender
from ..data.standby.api import StandbyApi
from ..data.standby.changed_copies import ChangedCopies
from ..data.standby.controller import StandbyCopier
from ..data.standby.loans import Loans
from ..data.standby.pause_gate import PauseGate
from ..data.standby.quiesce import Quiescer
from ..data.standby.received import ReceivedCopies
from ..data.standby.reuse import Reuse
from ..data.upkeep import Upkeep
from ..data.wal.handover import LogHandover
from ..data.wal.logs import FleetLogs
from ..data.wal.replay.replayer import Replayer
from ..data.wal.retention import LogRetention
from ..data.wal.sources import Sources
from ..data.wal.stored import StoredLogs
from ..data.wal.streamer import LANES, Streamer
from ..deploy.api import DeploymentApi
from ..deploy.containers import ServiceContainers
from ..deploy.controller import TASK as DEPLOYMENTS_TASK
from ..deploy.controller import Deployments
from ..deploy.fresh_copy import FreshCopy
from ..deploy.supervision.api import SupervisionApi
from ..deploy.supervision.compose_config import PolicyReader
from ..deploy.supervision.controller import Supervisions
from ..deploy.supervision.judge import Judge
from ..deploy.supervision.lookout import Lookout
from ..deploy.supervision.shared import SharedStandings
from ..deploy.supervision.standings import Standings
from ..deploy.supervision.supervisor import Supervisor
from ..deploy.supervision.way_back import WayBack
from ..deploy.trial.api import StagingApi, TrialApi
from ..deploy.trial.attempt import Attempts
from ..deploy.trial.controller import Updates
from ..deploy.trial.examiner import Examiner
from ..deploy.trial.successor import Successors
from ..engine.interface import Engine
from ..errors import StoreError
from ..failover.api import FailoverApi
from ..failover.controller import FailoverController
from ..failover.copy_delay import CopyDelay, boot_wait_until
from ..failover.dead_docker import DeadDocker
from ..failover.drill.controller import Drills
from ..failover.drill.participant import Participant
from ..failover.drill.script import Script
from ..failover.drill.tour import Tour
from ..failover.drill.traces import Traces
from ..failover.early_plans import EarlyPlans
from ..failover.forecast import Forecast
from ..failover.lost_data import LostData
from ..failover.pending import PendingWorkloads
from ..failover.power.agents import Agents
from ..failover.power.controller import PowerFencing
from ..failover.power.silence import Silence
from ..failover.preparation import Preparation
from ..failover.prepared_containers import PreparedContainers, WithoutPrepared
from ..failover.rehearsal.check import Check
from ..failover.rehearsal.controller import Rehearsal
from ..failover.rehearsal.creation import Creations
from ..failover.rehearsal.refusals import KEY as REFUSALS_KEY
from ..failover.rehearsal.refusals import FleetRefusals, Refusals
from ..failover.rehearsal.remembering import RememberingEngine
from ..failover.reschedule import Rescheduler
from ..failover.room import Room
from ..failover.second_copy import SecondCopy
from ..guard.orders import ContactTerms
from ..jobs.api import JobApi
from ..jobs.hosts import RunHosts
from ..jobs.own_runs import OwnRuns
from ..jobs.rows import JobRows
from ..lib.fingerprint import without_figures
from ..lib.notes import Notes
from ..lib.observability.hooks import FAILOVER_DONE, HOST_RETURNED, Hooks
from ..lib.observability.own_problems import OwnProblems
from ..lib.observability.prometheus import Metrics
from ..lib.problems.heartbeat import encoded, work_under_way
from ..lib.problems.problem import Problem
from ..lib.workers import Workers
from ..migrations.records import migrate
from ..model import HostLoad, MovePlan
from ..moves.balance.api import RebalanceApi
from ..moves.balance.controller import Balancer
from ..moves.drain.api import DrainApi
from ..moves.drain.controller import DrainController
from ..moves.exit.api import ExitApi
from ..moves.exit.blocked_nodes import BlockedNodes
from ..moves.giving_away import GivingAway
from ..moves.images.controller import ImagePrefetcher
from ..moves.images.peer_pull import PeerPull
from ..moves.images.prefetch_receiver import PrefetchReceiver
from ..moves.images.prefetch_sender import PrefetchSender
from ..moves.migration.aborts.late_changes import LateChanges
from ..moves.migration.admission import Admission
from ..moves.migration.api import MigrationApi
from ..moves.migration.cluster_snapshot import ClusterSnapshot
from ..moves.migration.context import Recorder, Requests, Watch
from ..moves.migration.controller import MigrationController
from ..moves.migration.copy_data import DataCopier, Destinations
from ..moves.migration.data.arriving import ArrivingData
from ..moves.migration.data.creation import Creation
from ..moves.migration.data.last_copy import LastCopies
from ..moves.migration.data.project_folder import ProjectFolders
from ..moves.migration.data.replay import FailoverData
from ..moves.migration.planner import Planner
from ..moves.migration.request import readable_plan
from ..moves.migration.source import Source
from ..moves.migration.state_machine import DONE, UNHEALTHY
from ..moves.migration.target import Target
from ..moves.replacement.controller import Replacements
from ..names import DRILL
from ..network.address.controller import VirtualAddress
from ..network.address.eligibility import Eligibility
from ..network.mesh.api import PortApi
from ..network.mesh.claims import Claims
from ..network.mesh.controller import Mesh
from ..network.mesh.port_table import PortTable
from ..network.removed_hosts import RemovedHosts
from ..network.shared.bookkeeper import BOOK_KEY, Bookkeeper, SealedBook
from ..network.shared.controller import SharedNetworks
from ..network.surroundings.controller import Surroundings
from ..network.switch.controller import TrafficSwitch
from ..network.switch.diverters import Diverters
from ..keyring import keyring
from ..network.tunnel.controller import Tunnel
from ..network.tunnel.fleet import KnownFleet
from ..operations.runner import TASK as OPERATIONS_TASK
from ..operations.runner import OperationRunner
from ..operations.waiting import Waiting
from ..replicas.api import ReplicaApi
from ..replicas.controller import Replicas
from ..replicas.coordinator import Coordinator
from ..replicas.local.agent import Agent
from ..replicas.local.containers import Containers
from ..replicas.local.conversion import Conversion
from ..replicas.patience import Patience
from ..replicas.relocation import Relocation
from ..replicas.rollback import Rollback
from ..replicas.sets import Sets
from ..replicas.versions import VersionStore
from ..rpc.operation_record import DEPLOYMENT, READING_POINTS
from ..rpc.peers import PeerRequests
from ..rpc.registry import Registry
from ..runner.controller import Runner
from ..runner.empty_starts import EmptyStarts
from ..runner.exclusive import LeaseController
from ..runner.passes import Passes
from ..runner.reconcile.adopt_release import AdoptRelease
from ..runner.reconcile.adoption import Adoption, DesiredState
from ..runner.reconcile.api import WorkloadApi
from ..runner.reconcile.controller import Reconciler
from ..runner.reconcile.duplicates import Duplicates
from ..runner.reconcile.failover_modes import FailoverModes
from ..runner.reconcile.garbage_collector import GarbageCollector
from ..runner.reconcile.inspector import Inspector
from ..runner.reconcile.missing_services import MissingServices
from ..runner.reconcile.recreate_missing import MissingWorkloads
from ..runner.reconcile.takeover import Takeovers
from ..runner.restore.api import HistoryApi
from ..runner.restore.arrival import Arrivals
from ..runner.restore.backups import Backups
from ..runner.restore.doubts import Doubts
from ..runner.restore.first_start import FirstStart
from ..runner.restore.former_code import FormerCode
from ..runner.restore.former_data import FormerData
from ..runner.restore.former_files import FormerFiles
from ..runner.restore.journal import Journal, Restore
from ..runner.restore.places import Places
from ..runner.restore.present import Present
from ..runner.restore.restorer import Restorer
from ..runner.restore.sandbox import Sandbox
from ..runner.restore.staging import Staging
from ..runner.restore.switch import Switch
from ..runner.restore.trials import Trials
from ..runner.start_alone import StartAlone
from ..runner.starter import Starter
from ..runner.stops import Stops
from ..runner.unhealthy import Unhealthy
from ..runner.waiting_starts import WaitingStarts
from ..store import last_repair
from ..store.host_values import HostValues
from ..store.instrumented import InstrumentedStore
from ..store.interface import Store
from ..store.partitioner import token_of
from ..store.recent_rows import RecentRows
from ..version import VERSION
from ..workloads.workload import Workload
from ..workloads.workloads import Workloads
from . import gauges, standing_by, summary
from .compose.api import ComposeApi
from .compose.files import ProjectFiles
from .compose.homes import TRACES, Homes
from .compose.renewed import RenewedFiles
from .destroy.api import DestroyApi
from .destroy.remains import Remains
from .loop import Loop
from .notify import election, notifier
from .notify.api import NotifyApi
from .notify.delivery import Delivery
from .notify.news import Reporter
from .notify.shared_journal import SharedJournal
from .notify.survey import Surveyor
from .operation_api import OperationApi
from .outside import Outside
from .status.api import UNCOPIED, StatusApi
from .status.fleet_api import FleetApi
from .status.load_charts import LoadCharts
from .status.kept_logs import KeptLogs
from .status.logs import Logs
from .status.metric import ProblemMetric
from .status.page import Page
from .status.task_failures import TaskFailures

# The period of a task that only hints or other tasks start.
_RARELY_S = 3600.0
# While hints arrive from all hosts, the list of open moves is read only this often, in case one
# was lost twice.
_LOST_HINT_S = 3.0
_LEASE_S = 0.25


class Watcher:
    """The parts of one watcher. No part gets this object.

    :param wake: starts the next cycle of the loop at once.
    """

    def __init__(self, outside: Outside, wake: Callable[[], None]) -> None:
        self._outside, self._wake = outside, wake
        self._tolerance: list[int] = []
        self._started = outside.clock.monotonic()
        self._build_base(outside)
        self._build_cluster(outside)
        self._build_leases(outside)
        self._build_network(outside)
        self._build_streams(outside)
        self._build_data(outside)
        self._build_history(outside)
        self._build_starts()
        self._build_moves(outside)
        self._build_runner()
        self._build_replicas()
        self._build_failover(outside)
        self._build_restores()
        self._build_supervision()
        self._build_deployments()
        self._build_trials()
        self._build_passes()
        self._build_commands()
        self._build_jobs()
        self._build_notifications(outside)
        self._register_tasks()
        self._register_methods()
        self._register_problems()
        self._register_status()
        self._register_metrics()

    def new_id(self) -> str:
        """A new unique id. Ids sort by their time of creation."""
        return self._outside.new_id(self.clock)

    def hurry(self, *tasks: str) -> None:
        """Run tasks of the loop at once."""
        for task in tasks:
            self.loop.hurry(task)
        self._wake()

    # -- the parts --------------------------------------------------------------------------------

    def _build_base(self, outside: Outside) -> None:
        self.settings, self.me, self.version = outside.settings, outside.me, VERSION
        self.host: str = outside.settings.host
        self.key, self.clock, self.log = keyring(outside.key), outside.clock, outside.log
        self.new_pool, self.new_lock, self.for_each = outside.pool, outside.lock, outside.for_each
        self.records, self.free_disk = outside.host_files, outside.free_disk
        migrate(self.records)
        self.transfer, self.netfilter = outside.transfer, outside.netfilter
        self.engine_events = outside.engine_events
        self.metrics, self.own_problems = Metrics(), OwnProblems(self.clock.monotonic)
        self.loop = Loop(self.clock, self.metrics, self.log, self._may_run)
        # Methods for this host's socket, and methods that other hosts call.
        self.api, self.peer_api = Registry(self._admit), Registry(self._admit)
        self.hooks = Hooks(
            self.settings.hook_command, self.host, self.clock, self.new_pool('hooks', 2),
            outside.run_command, self.metrics.hook_ran, self.log)
        # Once, because each change of a heartbeat makes all hosts read it.
        self._boot_wait_until = boot_wait_until(self.clock, self.settings)
        self.hints = Hints(self.host, self.key, outside.datagrams, self.clock)
        self.notice = Notice(self.key, self.host, outside.post.publish, self.new_lock())
        self._unlisted = Notes()
        # These wrappers pass on all methods that they do not change.
        self.store = cast(
            Store,
            HintingStore(
                InstrumentedStore(outside.store, self.clock, self.metrics), self.hints,
                self._unlisted, partial(self.hurry, 'moves')))
        self.prepared = PreparedContainers(outside.engine, self.records, self.new_lock)
        self.engine = cast(Engine, WithoutPrepared(outside.engine, self.prepared))
        self._policies = PolicyReader(self.records, outside.compose)
        self.workloads = Workloads(
            self.engine, self.records, self.for_each, self.clock, self.host, self.new_lock,
            lambda: bool(self.settings.tunnel_port), self._policies.restarts,
            self._policies.profile_volumes)

    def _build_cluster(self, outside: Outside) -> None:
        self.last_pass = LastPass(self._wake)
        self.protocol = FleetProtocol(self.store, self.records, self._protocol_changed)
        self.events = ClusterEvents(
            self.store, self.clock, self.host, self.new_id, self.hints.broadcast)
        self.drains, self.config = Drains(self.store), ClusterConfig(self.store)
        self.members = Membership(self.store, self.clock, self.events, self.me, self.drains)
        self._attributes = HostAttributes(self.settings, self.engine)
        self._probes = self.new_pool('probes', 4)
        self.routes = Routes(self.settings.guard_port, self.clock, outside.probe)
        self.heartbeats = Heartbeats(
            self.store, self.api, self.clock, self.settings, self.me.boot_id, self.version,
            self._observations, self.hints)
        apart = ring_monitor.Apart()
        self.detector = FailureDetector(
            self.heartbeats, self.routes, self.members, self.clock, self.settings, token_of,
            LastOutage(self.records, self.clock, self.log), apart.has)
        self.rounds = HeartbeatRounds(
            self._probes, clock=self.clock, detector=self.detector, heartbeats=self.heartbeats,
            hints=self.hints, host=self.host, hurry=self.hurry, members=self.members,
            routes=self.routes, settings=self.settings)
        self.arming = Arming(
            self.host, self.store, self.members, self.config, self.detector, self.protocol)
        ports = Ports(
            canonical(self.settings.address), self.settings.storage_port, self.settings.native_port)
        self.ring = Monitor(
            ports, outside.ring_node,
            Guards(
                probe=outside.probe, detector=self.detector, for_each=self.for_each,
                heartbeats=self.heartbeats, key=self.key, members=self.members,
                routes=self.routes, settings=self.settings),
            self._publish_ring, self.clock.monotonic, self.log, apart)
        self.sampler = Sampler(self.engine, outside.cgroups, self.clock, self.host)
        self.load = LoadMonitor(
            HostSampler(outside.cgroups), self.sampler, self._view, self.clock,
            Inhibition(self.clock, self._work, self.store))
        self.engine_watch = EngineWatch(
            lambda: list(self._view().rows.values()), self.store, self.clock, self.host)
        self.sets = Sets(
            self.store, self.clock, self.new_lock(), self.heartbeats.announce,
            lambda name: self._view().statuses.get(name) == OURS)
        self.patience = Patience(self.clock, self.last_pass, self.sets)
        self.rollback = Rollback(
            clock=self.clock, hurry=self.hurry, key=self.key, sets=self.sets, store=self.store)
        self.lookups = Lookups(
            has_replicas=lambda name: name in self.sets.known, engine_watch=self.engine_watch,
            heartbeats=self.heartbeats, host=self.host, last_pass=self.last_pass,
            members=self.members, settings=self.settings, store=self.store,
            workloads=self.workloads)
        self.replica_check = ReplicaCheck(
            self.store, self.workloads, self.heartbeats, self.clock, self.host)

    def _build_leases(self, outside: Outside) -> None:
        self.fencing = Fencing(outside.post, self.me.boot_id, self.clock)
        self.stops = Stops(self.records, self.clock, self.fencing.fenced, self.log)
        self.lease = Lease(
            self.store, self.clock, self.settings, self.fencing,
            lambda: too_few(self.members.hosts()) if self.members.hosts() else None,
            self.last_pass.look_again, self.log, self._contact_terms)
        self.lease_watch = ExpiryWatch(
            arming=self.arming, clock=self.clock, detector=self.detector, events=self.events,
            host=self.host, lease=self.lease, members=self.members, settings=self.settings,
            store=self.store)
        self.start_gate = StartGate(
            self.host, self.store, self.workloads, self.lease, self.fencing, self.log)
        self.without_docker = WithoutDocker(
            self.fencing, processes=outside.processes,
            interrupt=self.stops.interrupt, clock=self.clock, host=self.host,
            last_pass=self.last_pass, new_lock=self.new_lock, new_pool=self.new_pool,
            records=self.records, store=self.store, workloads=self.workloads)
        jobs = self.new_pool('failsafe', 4)
        self.failsafe_time = FailsafeTime(self.records, jobs, self.log)
        self.failsafe = Failsafe(
            self.settings, self.clock, self.key, self.members, self.lease, self.lease_watch,
            self.routes, self.notice, jobs, self.failsafe_time.add)

    def _build_network(self, outside: Outside) -> None:
        are_routed, ports = self.patience.are_routed, PortTable(self.last_pass, self.settings)
        self.surroundings = Surroundings(
            outside.local_host, passed_on=ports.passed_on,
            not_passed_on=ports.not_passed_on, clock=self.clock, hints=self.hints,
            host=self.host, last_pass=self.last_pass, me=self.me,
            members=self.members, records=self.records, settings=self.settings, store=self.store,
            workloads=self.workloads)
        self.claims = Claims(
            self.store, self.last_pass, self.workloads, self.clock, self.surroundings.is_recorded,
            partial(self.hints.broadcast, WORKLOADS))
        known = KnownFleet(
            detector=self.detector, heartbeats=self.heartbeats,
            last_pass=self.last_pass, members=self.members, settings=self.settings,
            surroundings=self.surroundings)
        self.tunnel = Tunnel(
            self.me, self.settings, known, self.clock, outside.tunnel_device)
        self.mesh = Mesh(
            self.netfilter, are_replicas_routed=are_routed, clock=self.clock, engine=self.engine,
            host=self.host, last_pass=self.last_pass, me=self.me, members=self.members,
            records=self.records, settings=self.settings, surroundings=self.surroundings,
            unreached=self.tunnel.closed, table=ports, workloads=self.workloads)
        self.eligibility = Eligibility(
            outside.keepalived, clock=self.clock, fleet=known, tunnel=self.tunnel)
        self.removed_hosts = RemovedHosts(self.netfilter.end_sessions, known)
        books = HostValues(
            self.store, BOOK_KEY, SealedBook, self._hosts, lambda host: self._load_of(host).shared)
        self.shared_networks = SharedNetworks(
            bookkeeper=Bookkeeper(
                books, engine=self.engine, heartbeats=self.heartbeats, host=self.host, key=self.key,
                last_pass=self.last_pass, members=self.members, settings=self.settings,
                store=self.store),
            are_replicas_routed=are_routed, namespaces=outside.namespaces, clock=self.clock,
            engine=self.engine, engine_watch=self.engine_watch, for_each=self.for_each,
            heartbeats=self.heartbeats, hints=self.hints, host=self.host, hurry=self.hurry,
            last_pass=self.last_pass, me=self.me, members=self.members, new_lock=self.new_lock,
            records=self.records, settings=self.settings, tunnel=self.tunnel,
            workloads=self.workloads)
        self.virtual_address = VirtualAddress(
            outside.keepalived, clock=self.clock, for_each=self.for_each, key=self.key,
            log=self.log, members=self.members, notice=self.notice, routes=self.routes,
            settings=self.settings)
        self.traffic_switch = TrafficSwitch(
            Diverters(clock=self.clock, engine=self.engine, namespaces=outside.namespaces,
                      records=self.records),
            clock=self.clock, engine=self.engine, namespaces=outside.namespaces,
            new_lock=self.new_lock, shared_networks=self.shared_networks)

    def _build_streams(self, outside: Outside) -> None:
        self.access = Access(self.key, self.settings.ring, outside.offsite, self.engine,
                             outside.lineage)
        self.space = Space(
            access=self.access, engine=self.engine, free_disk=self.free_disk, host=self.host,
            records=self.records, settings=self.settings)
        self.stored_logs = StoredLogs(
            owner_of=self._owner_of, spare=self.space.spare, clock=self.clock,
            disk=outside.disk, engine=self.engine, host=self.host, lock=self.new_lock(),
            records=self.records)
        self.wal_logs = FleetLogs(
            self.stored_logs, disk=outside.disk, for_each=self.for_each, free_disk=self.free_disk,
            host=self.host, log=self.log, members=self.members, records=self.records,
            transfer=self.transfer)
        self.streamer = Streamer(
            Sources(
                clock=self.clock, disk=outside.disk, engine=self.engine,
                key=self.key, log=self.log, new_id=self.new_id,
                records=self.records, store=self.store),
            backups=self.detector.own_backups, clock=self.clock, last_pass=self.last_pass,
            log=self.log, store=self.store, transfer=self.transfer)

    def _build_data(self, outside: Outside) -> None:
        self.ledger = Ledger(
            self.host, self.store, Observer(self.records, self.workloads.data, self.clock),
            self.members, self.new_id, self.new_lock)
        self.sender = Sender(self.transfer, self.workloads.data, self.store, self.clock)
        self.operations = OperationRunner(
            lock=self.new_lock(), transfers=self.sender.transfers.all, clock=self.clock,
            host=self.host, hurry=self.hurry, log=self.log, new_pool=self.new_pool,
            records=self.records, store=self.store)
        self.waiting = Waiting(
            clock=self.clock, hurry=self.hurry, new_id=self.new_id, store=self.store)
        self.replayer = Replayer(engine=self.engine, lock=self.new_lock(), new_id=self.new_id,
                                 records=self.records, wal_logs=self.wal_logs)
        self.received = ReceivedCopies(
            before_write=self._before_copy,
            clock=self.clock, engine=self.engine, free_disk=self.free_disk, host=self.host,
            key=self.key, records=self.records, settings=self.settings, store=self.store,
            transfer=self.transfer, workloads=self.workloads)
        # Held while an application is paused for a standby copy.
        self.pausing = self.new_lock()
        self._copying = self.new_pool('standby', 4)
        self.version_reader = VersionReader(self.engine, self.records)
        self.timelines = Timelines(
            lock=self.new_lock(), clock=self.clock, host=self.host, new_id=self.new_id,
            records=self.records, store=self.store)
        self.standings = Standings(self.records, self.clock, self.new_lock())
        self.lookout = Lookout(
            clock=self.clock, engine=self.engine, ports=self.traffic_switch.ports, stops=self.stops)
        self.judge = Judge(
            clock=self.clock, lookout=self.lookout, settings=self.settings,
            standings=self.standings)
        self.recorder = VersionRecorder(
            events=self.events, judge=self.judge,
            replicated=partial(self.rollback.deployed, self.host), lock=self.new_lock(),
            reader=self.version_reader, clock=self.clock, engine=self.engine, host=self.host,
            key=self.key, last_pass=self.last_pass, settings=self.settings, store=self.store,
            timelines=self.timelines)
        self.pause_gate = PauseGate(clock=self.clock, operations=self.operations)
        self.standby = StandbyCopier(
            self._copying, self.recorder, pause_gate=self.pause_gate, streamer=self.streamer,
            changed_copies=ChangedCopies(
                engine=self.engine, host=self.host, received=self.received),
            quiescer=Quiescer(
                outside.freezer, outside.cgroups, clock=self.clock, engine=self.engine,
                records=self.records, settings=self.settings, workloads=self.workloads),
            clock=self.clock, detector=self.detector, engine=self.engine, for_each=self.for_each,
            host=self.host, key=self.key,
            last_pass=self.last_pass, ledger=self.ledger, log=self.log, members=self.members,
            pausing=self.pausing, records=self.records, sender=self.sender, settings=self.settings,
            store=self.store, workloads=self.workloads)
        self.upkeep = Upkeep(self.host, self.ledger, self.workloads.data, self.last_pass,
                             self.standby.flushed_before, self.streamer.shipped)
        self.deletion = ProvenDeletion(
            plan_of_move=lambda ident: readable_plan(self.store.move(ident)), clock=self.clock,
            engine=self.engine, host=self.host,
            ledger=self.ledger, log=self.log, new_id=self.new_id, received=self.received,
            records=self.records, replica_check=self.replica_check, settings=self.settings,
            store=self.store, workloads=self.workloads)
        self.disks = FullDisks(self.records.room, self._watched_paths, self.settings.disk_reserve)

    def _build_history(self, outside: Outside) -> None:
        self.catalogue = Catalogue(self.peer_api.call, for_each=self.for_each, host=self.host,
                                   members=self.members, transfer=self.transfer)
        writer = Writer(outside.restic, access=self.access, new_id=self.new_id,
                        records=self.records, settings=self.settings, space=self.space)
        self.log_retention = LogRetention(
            self.stored_logs, lacking=lambda: self.settings.disk_reserve - self.free_disk(),
            is_served=self._is_served, clock=self.clock, host=self.host, log=self.log,
            space=self.space, store=self.store)
        self.log_handover = LogHandover(
            self.wal_logs, self.log_retention, clock=self.clock, host=self.host, log=self.log,
            members=self.members, owner_of=self._owner_of, store=self.store, transfer=self.transfer)
        mirrors = Mirrors(engine=self.engine, records=self.records, space=self.space,
                          transfer=self.transfer)
        self.holds = Holds(
            is_wanted=writer.is_wanted, mirrors=mirrors, new_lock=self.new_lock,
            spare=self.space.spare, engine=self.engine, host=self.host, key=self.key, log=self.log,
            records=self.records, store=self.store, transfer=self.transfer)
        self.reuse = Reuse(engine=self.engine, host=self.host, log=self.log, records=self.records,
                           store=self.store, unless_held=self.holds.unless_held)
        self.loans = Loans(
            clock=self.clock, engine=self.engine, host=self.host, hosts=self.members.hosts,
            log=self.log, received=self.received, records=self.records, store=self.store,
            transfer=self.transfer, unless_held=self.holds.unless_held)
        self.offsite = OffsiteCopier(
            outside.restic, writer, access=self.access, catalogue=self.catalogue,
            clock=self.clock, host=self.host, log=self.log, new_pool=self.new_pool,
            records=self.records)
        self.fetcher = Fetcher(
            writer.repository, self.offsite.repository, self.new_pool('points', 4),
            access=self.access, engine=self.engine, free_disk=self.free_disk, host=self.host,
            members=self.members, new_id=self.new_id, records=self.records, sender=self.sender,
            settings=self.settings, transfer=self.transfer, clock=self.clock)
        self.keeper = Keeper(
            outside.restic, history=self.catalogue.read, writer=writer, access=self.access,
            code=self.workloads.files.code,
            is_read=lambda: bool(self.operations.claims(READING_POINTS) or self.fetcher.sending()),
            last_pass=self.last_pass, new_pool=self.new_pool, spans=self.stored_logs.spans,
            clock=self.clock, engine=self.engine, holds=self.holds, host=self.host, key=self.key,
            log=self.log, received=self.received, records=self.records,
            timelines=self.timelines, space=self.space, store=self.store)
        self.auditor = Auditor(
            outside.restic, self.offsite, access=self.access, catalogue=self.catalogue,
            clock=self.clock, host=self.host, lock=self.new_lock(), log=self.log,
            records=self.records, transfer=self.transfer)
        self.journal = Journal(self.records)

    def _build_starts(self) -> None:
        self.starter = Starter(
            self.host, self.store, self.engine, self.workloads, self.records, self.ledger,
            self.start_gate, self.stops, self.for_each)

    def _build_moves(self, outside: Outside) -> None:
        self.scheduler = ClusterSnapshot(
            self.store, self.members, self.heartbeats, self.config.weights, self.clock)
        self.decisions = DecisionLog(
            self.store, self.clock, self.new_id, self.host, self.new_pool('decisions', 2))
        self.giving_away = GivingAway(
            self.without_docker, clock=self.clock, engine=self.engine,
            flushed_before=self.standby.flushed_before,
            engine_watch=self.engine_watch, host=self.host, key=self.key, lease=self.lease,
            ledger=self.ledger, log=self.log, members=self.members, records=self.records,
            sender=self.sender, settings=self.settings, start_gate=self.start_gate,
            store=self.store, workloads=self.workloads)
        self.recent = store = RecentRows(self.store, self.clock)
        self.requests = Requests(store=store, key=self.key)
        self.projects = ProjectFolders(
            clock=self.clock, free_disk=self.free_disk, host=self.host, members=self.members,
            records=self.records, requests=self.requests, sender=self.sender,
            settings=self.settings, workloads=self.workloads)
        self.copier = DataCopier(
            ledger=self.ledger, members=self.members, records=self.records, sender=self.sender,
            workloads=self.workloads)
        self.source_record = Recorder(
            'source', store=store, clock=self.clock, host=self.host, members=self.members)
        self.arriving = ArrivingData(
            loans=self.loans,
            store=store, clock=self.clock, engine=self.engine, host=self.host, ledger=self.ledger,
            received=self.received, records=self.records, requests=self.requests,
            workloads=self.workloads)
        source = Source(
            store=store, ended=self._move_ended, watch=self._new_watch(),
            planner=Planner(
                store=store, report=self.load.report, clock=self.clock, last_pass=self.last_pass,
                protocol=self.protocol,
                giving_away=self.giving_away, host=self.host, key=self.key, ledger=self.ledger,
                members=self.members, new_id=self.new_id, new_lock=self.new_lock,
                pausing=self.pausing, projects=self.projects, records=self.records,
                scheduler=self.scheduler, source_record=self.source_record, stops=self.stops,
                surroundings=self.surroundings, workloads=self.workloads),
            last_copies=LastCopies(
                clock=self.clock, copier=self.copier, records=self.records, requests=self.requests,
                workloads=self.workloads),
            late_changes=LateChanges(
                members=self.members, requests=self.requests, scheduler=self.scheduler,
                stops=self.stops, workloads=self.workloads),
            clock=self.clock, copier=self.copier, decisions=self.decisions, engine=self.engine,
            events=self.events, giving_away=self.giving_away, host=self.host, ledger=self.ledger,
            members=self.members, mesh=self.mesh, pausing=self.pausing, projects=self.projects,
            records=self.records, requests=self.requests, scheduler=self.scheduler,
            sender=self.sender, settings=self.settings, shared_networks=self.shared_networks,
            source_record=self.source_record, start_gate=self.start_gate, starter=self.starter,
            stops=self.stops, transfer=self.transfer, workloads=self.workloads)
        self.creations = Creations(
            clock=self.clock, engine=self.engine, key=self.key, records=self.records,
            machine=outside.local_host, version=self.version, workloads=self.workloads)
        target = Target(
            store=store, start_refusal=self.creations.reason_against_move, watch=self._new_watch(),
            target_record=Recorder(
                'target', store=store, clock=self.clock, host=self.host, members=self.members),
            admission=self._new_admission(self.engine, self.workloads),
            creation=Creation(
                failover_data=FailoverData(
                    clock=self.clock, store=self.store,
                    arriving=self.arriving, log=self.log, replayer=self.replayer,
                    sleep=outside.sleep, workloads=self.workloads),
                store=store, arriving=self.arriving, host=self.host, ledger=self.ledger,
                projects=self.projects, requests=self.requests, workloads=self.workloads),
            arriving=self.arriving, clock=self.clock, engine=self.engine, events=self.events,
            host=self.host, ledger=self.ledger, members=self.members, mesh=self.mesh,
            prepared=self.prepared, projects=self.projects, received=self.received,
            requests=self.requests, shared_networks=self.shared_networks,
            start_gate=self.start_gate, starter=self.starter, transfer=self.transfer,
            workloads=self.workloads)
        self.destinations = Destinations(
            restoring=self.fetcher.path_for, reuse=self.reuse,
            store=store, host=self.host, key=self.key, projects=self.projects,
            received=self.received, workloads=self.workloads)
        self.relocation = Relocation(
            store=self.recent, ended=self._move_ended, clock=self.clock, host=self.host,
            sets=self.sets, source_record=self.source_record)
        self.migrations = MigrationController(
            self.new_pool('moves', 32), self.log, partial(self.hurry, 'moves'),
            lambda: self.detector.alerted, store=store, source=source, target=target,
            relocate=self.relocation.advance, clock=self.clock,
            destinations=self.destinations, host=self.host, members=self.members,
            received=self.received, stops=self.stops, unlisted=self._unlisted)
        self.moved_data = MovedData(
            open_moves=lambda: self.migrations.open, host=self.host,
            hurry=self.hurry, last_pass=self.last_pass,
            ledger=self.ledger, log=self.log, members=self.members, settings=self.settings,
            store=self.store, workloads=self.workloads)
        self.replenisher = Replenisher(
            self.keeper.writer, catalogue=self.catalogue, clock=self.clock, fetcher=self.fetcher,
            host=self.host, last_pass=self.last_pass,
            is_moving=self._is_moving, log=self.log, timelines=self.timelines,
            transfer=self.transfer)
        self.peer_requests = PeerRequests(
            self.store, self.clock, self.peer_api, self.host, self.new_pool('requests', 4),
            self.log)
        self.peer_pull = self._new_pull()
        self.images = ImagePrefetcher(
            self.new_pool('images', 2),
            new_sender=lambda wanted: PrefetchSender(
                wanted, self._is_moving, store=self.store, engine=self.engine, host=self.host,
                transfer=self.transfer, workloads=self.workloads),
            receiver=PrefetchReceiver(
                self._is_moving, store=self.store, clock=self.clock, engine=self.engine,
                free_disk=self.free_disk, host=self.host, new_id=self.new_id,
                settings=self.settings, transfer=self.transfer),
            clock=self.clock, detector=self.detector, last_pass=self.last_pass, log=self.log,
            members=self.members, settings=self.settings)
        self.balance = Balancer(
            clock=self.clock, config=self.config, decisions=self.decisions, hurry=self.hurry,
            load=self.load, migrations=self.migrations, new_id=self.new_id,
            scheduler=self.scheduler, settings=self.settings, store=self.store)
        self.blocked_nodes = BlockedNodes(
            self.store, self.members, self.netfilter, self.settings.address,
            (self.settings.storage_port, self.settings.native_port))

    def _new_pull(self) -> PeerPull:
        return PeerPull(self.store, self.engine, self.clock, self.transfer, self.members.hosts,
                        self._backups, self.new_id, self.settings)

    def _new_watch(self) -> Watch:
        return Watch(
            clock=self.clock, engine=self.engine, giving_away=self.giving_away, host=self.host,
            settings=self.settings, workloads=self.workloads)

    def _new_admission(self, engine: Engine, workloads: Workloads) -> Admission:
        return Admission(
            engine=engine, workloads=workloads, store=self.recent, host_load=self.load.host,
            clock=self.clock, free_disk=self.free_disk, host=self.host, mesh=self.mesh,
            settings=self.settings, shared_networks=self.shared_networks,
            surroundings=self.surroundings, protocol=self.protocol)

    def new_admission(self) -> Admission:
        """An Admission without reservations, which asks Docker each question only once."""
        engine = cast(Engine, RememberingEngine(self.engine))
        return self._new_admission(
            engine, Workloads(engine, self.records, None, self.clock, self.host))

    def _build_runner(self) -> None:
        look_again = self.last_pass.look_again
        adoption = Adoption(self.store, self.events, self.host, self.key)
        self.inspector = Inspector(
            self.store, self.workloads, self.clock, self.key, self.new_pool('inspections', 2),
            look_again, self.surroundings, self.ledger, self.recorder, self.host,
            MissingServices(self.records), self.records)
        self.replacements = Replacements(
            self.new_pool('replacements', 2), rival=self.inspector.rival,
            clock=self.clock, host=self.host, key=self.key,
            last_pass=self.last_pass, log=self.log, members=self.members, new_id=self.new_id,
            records=self.records, start_gate=self.start_gate, store=self.store,
            workloads=self.workloads)
        self.takeovers = Takeovers(
            self.store, self.workloads, self.clock, adoption, self.inspector, self.start_gate,
            self.stops, self.new_pool('takeovers', 4), self.host, look_again, self.log)
        self.desired_state = DesiredState(self.store, adoption, self.host, self.last_pass)
        self.runner = Runner(
            self.host, self.last_pass, self.workloads, self.starter, self.stops,
            self.desired_state.record_stop, lambda: self.members.registered, self.clock,
            self.new_pool('starts', 8), self.log, partial(self.operations.subjects, (DEPLOYMENT,)),
            self.journal.switching)
        self.duplicates = Duplicates(
            self.new_pool('duplicates', 4), before_stop=self.replacements.before_stop,
            clock=self.clock, host=self.host, key=self.key, last_pass=self.last_pass,
            ledger=self.ledger, log=self.log, replica_check=self.replica_check, stops=self.stops,
            store=self.store, workloads=self.workloads)
        self.reconciler = Reconciler(
            self.store, self.workloads, self.clock, adoption, self.inspector, self.start_gate,
            self.takeovers, self.stops, self.ledger, self.host, self.settings.recreate_s,
            self.last_pass, self._more_problems, self.runner.dependents,
            FailoverModes(self.store), self.operations,
            self.journal.switching, self.protocol.stands_by)
        self.leases = LeaseController(
            self.fencing, clock=self.clock, engine=self.engine, hooks=self.hooks, host=self.host,
            last_pass=self.last_pass, lease=self.lease, runner=self.runner,
            start_gate=self.start_gate, stops=self.stops, store=self.store,
            workloads=self.workloads)
        self.adopt_release = AdoptRelease(
            self.store, self.workloads, self.clock, adoption, self.reconciler, self.leases,
            self.ledger, self.host, self.last_pass)
        self.garbage = GarbageCollector(
            self.new_pool('leftover copies', 4), clock=self.clock, host=self.host,
            last_pass=self.last_pass, ledger=self.ledger, log=self.log, migrations=self.migrations,
            reconciler=self.reconciler, replica_check=self.replica_check, settings=self.settings,
            store=self.store, workloads=self.workloads)
        self.missing = MissingWorkloads(
            self.peer_pull.bring, self.new_pool('missing workloads', 4), clock=self.clock,
            engine=self.engine, host=self.host, key=self.key, last_pass=self.last_pass,
            ledger=self.ledger, log=self.log, reconciler=self.reconciler, settings=self.settings,
            starter=self.starter, store=self.store, workloads=self.workloads)
        self.unhealthy = Unhealthy(
            self._view, self.sampler.health, self.new_pool('restarts', 2), clock=self.clock,
            config=self.config, host=self.host, log=self.log, records=self.records,
            starter=self.starter, stops=self.stops, store=self.store, workloads=self.workloads,
            restarted=self.load.restarted)
        # A ring that hangs must not hold up the loop.
        crashes = self.new_pool('crashes', 1)
        self.applications = Applications(
            self._view, self.reconciler.missing, self.sampler.health, self.clock,
            is_docker_silent=lambda: bool(self.engine_watch.silent_s()),
            explained=lambda: {*self._more_problems(), *self.runner.explained(),
                               *self.operations.subjects((DEPLOYMENT,))},
            missing_reasons=self.missing.reasons, ran=self.stops.ran, hint=self.replacements.hint,
            on_crash=lambda name, text: crashes.start(
                text, partial(self._announce, CRASHED, name, text)),
            former=lambda: self.heartbeats.former.states)
        self.empty_starts = EmptyStarts(
            inspector=self.inspector, ledger=self.ledger, log=self.log, records=self.records,
            stops=self.stops, workloads=self.workloads)
        self.waiting_starts = WaitingStarts(
            self.workloads.list, self.engine.inspect, self.stops.was_running)

    def _build_replicas(self) -> None:
        self.version_store = VersionStore(
            engine=self.engine, for_each=self.for_each, key=self.key, last_pass=self.last_pass,
            store=self.store, surroundings=self.surroundings, workloads=self.workloads)
        self.conversion = Conversion(
            note_plans=self.patience.note_plans, clock=self.clock, engine=self.engine,
            host=self.host, key=self.key,
            last_pass=self.last_pass, sets=self.sets, store=self.store,
            version_store=self.version_store, workloads=self.workloads)
        self.replicas = Replicas(
            clock=self.clock, detector=self.detector, engine_watch=self.engine_watch,
            heartbeats=self.heartbeats, host=self.host, hurry=self.hurry, last_pass=self.last_pass,
            lookups=self.lookups, members=self.members, mesh=self.mesh, migrations=self.migrations,
            new_agent=self.new_agent, new_coordinator=self.new_coordinator, new_lock=self.new_lock,
            new_pool=self.new_pool, sets=self.sets, settings=self.settings,
            shared_networks=self.shared_networks, stands_by=self.protocol.stands_by,
            patience=self.patience, workloads=self.workloads)
        self.drain = DrainController(
            replica_blocker=self.replicas.blocker, clock=self.clock,
            config=self.config, decisions=self.decisions, drains=self.drains, events=self.events,
            hurry=self.hurry, last_pass=self.last_pass, load=self.load, members=self.members,
            migrations=self.migrations, new_id=self.new_id, scheduler=self.scheduler,
            settings=self.settings, store=self.store)

    def new_agent(self, name: str, jobs: Workers, route: Callable[[], None],
                  wake: Callable[[], None]) -> Agent:
        """What tends the replica of an application on this host."""
        return Agent(
            self.sets, name, jobs, route, wake,
            new_containers=lambda name: Containers(
                name, clock=self.clock, engine=self.engine, host=self.host, key=self.key,
                last_pass=self.last_pass, log=self.log, mesh=self.mesh,
                new_admission=self.new_admission, peer_pull=self.peer_pull,
                shared_networks=self.shared_networks, starter=self.starter, store=self.store,
                workloads=self.workloads),
            clock=self.clock, conversion=self.conversion, engine=self.engine, host=self.host,
            last_pass=self.last_pass, mesh=self.mesh, settings=self.settings, store=self.store,
            version_store=self.version_store, workloads=self.workloads)

    def new_coordinator(self, name: str) -> Coordinator:
        """What places the replicas of an application."""
        return Coordinator(
            self.sets, name, clock=self.clock, config=self.config, host=self.host, key=self.key,
            last_pass=self.last_pass, load=self.load, scheduler=self.scheduler, store=self.store)

    def _build_failover(self, outside: Outside) -> None:
        self.refusals = FleetRefusals(
            HostValues(
                self.store, REFUSALS_KEY, Refusals, self._hosts,
                lambda host: self._load_of(host).rehearsed))
        self.rehearsal = Rehearsal(
            load_of=self._load_of,
            creations=self.creations,
            are_replicas_starting=self.replicas.are_starting,
            new_check=lambda specs, creations: Check(
                specs, creations, clock=self.clock, detector=self.detector, host=self.host,
                key=self.key, members=self.members, migrations=self.migrations,
                new_admission=self.new_admission, store=self.store),
            clock=self.clock, detector=self.detector, engine=self.engine,
            engine_watch=self.engine_watch, host=self.host, last_pass=self.last_pass,
            members=self.members, migrations=self.migrations, records=self.records,
            refusals=self.refusals, settings=self.settings, store=self.store)
        self.pending_workloads = PendingWorkloads(
            arming=self.arming, config=self.config,
            detector=self.detector, members=self.members, settings=self.settings, store=self.store)
        self.early_plans, self.room = EarlyPlans(
            clock=self.clock, detector=self.detector, members=self.members,
            new_forecast=self.new_forecast, new_id=self.new_id,
            store=self.store), Room(config=self.config, detector=self.detector,
                                    members=self.members, refusals=self.refusals,
                                    scheduler=self.scheduler,
                                    store=self.store)
        self.failover = FailoverController(
            placing=self._new_rescheduler(True),
            copy_delay=CopyDelay(
                clock=self.clock, detector=self.detector, members=self.members,
                settings=self.settings),
            arming=self.arming, clock=self.clock, decisions=self.decisions, detector=self.detector,
            events=self.events, hooks=self.hooks, hurry=self.hurry, last_pass=self.last_pass,
            lease_watch=self.lease_watch, members=self.members, migrations=self.migrations,
            new_pool=self.new_pool, pending_workloads=self.pending_workloads, room=self.room,
            settings=self.settings, store=self.store)
        self.preparation = Preparation(
            clock=self.clock, engine=self.engine, free_disk=self.free_disk, hints=self.hints,
            key=self.key, last_pass=self.last_pass, lease=self.lease, log=self.log,
            new_pool=self.new_pool, prepared=self.prepared, routes=self.routes,
            settings=self.settings, store=self.store, workloads=self.workloads)
        self.lost_data = LostData(
            placing=self._new_rescheduler(False), arming=self.arming, clock=self.clock,
            giving_away=self.giving_away, host=self.host,
            last_pass=self.last_pass, log=self.log, members=self.members,
            reconciler=self.reconciler, settings=self.settings, stops=self.stops)
        self.dead_docker = DeadDocker(
            placing=self._new_rescheduler(False), arming=self.arming, clock=self.clock,
            engine_watch=self.engine_watch, giving_away=self.giving_away, host=self.host,
            members=self.members, settings=self.settings,
            store=self.store, without_docker=self.without_docker)
        self.fence_agents = Agents(
            execute=outside.execute, fence=outside.fence, clock=self.clock, detector=self.detector,
            heartbeats=self.heartbeats, host=self.host, key=self.key, members=self.members,
            new_pool=self.new_pool, routes=self.routes, settings=self.settings, store=self.store)
        self.power = PowerFencing(
            self.fence_agents,
            silence=Silence(
                self.fence_agents, probe=outside.probe, clock=self.clock, hints=self.hints,
                members=self.members, new_pool=self.new_pool, settings=self.settings,
                store=self.store),
            arming=self.arming, clock=self.clock, config=self.config, detector=self.detector,
            failover=self.failover, host=self.host, hurry=self.hurry, lease_watch=self.lease_watch,
            log=self.log, members=self.members, new_pool=self.new_pool, room=self.room,
            routes=self.routes, store=self.store)
        self.participant = Participant(
            outside.busybox, outside.http_get,
            traces=Traces(
                engine=self.engine, events=self.events, host=self.host, last_pass=self.last_pass,
                ledger=self.ledger, members=self.members, records=self.records,
                settings=self.settings, standby=self.standby, store=self.store,
                workloads=self.workloads),
            engine=self.engine, for_each=self.for_each, free_disk=self.free_disk, host=self.host,
            hurry=self.hurry, last_pass=self.last_pass, netfilter=self.netfilter,
            new_lock=self.new_lock, records=self.records, settings=self.settings,
            standby=self.standby, store=self.store, transfer=self.transfer)
        self.drills = Drills(
            self.participant,
            new_script=lambda hosts, port: Script(
                hosts, port, wait=self.waiting,
                new_tour=lambda wait, facts, port: Tour(
                    wait, facts, port, api=self.api, config=self.config, detector=self.detector,
                    members=self.members, new_id=self.new_id, store=self.store),
                arming=self.arming, host=self.host,
                lookups=self.lookups, members=self.members),
            arming=self.arming, clock=self.clock, engine_watch=self.engine_watch, host=self.host,
            last_pass=self.last_pass, log=self.log, lookups=self.lookups, new_id=self.new_id,
            new_lock=self.new_lock, operations=self.operations, store=self.store)

    def _new_rescheduler(self, in_loop: bool) -> Rescheduler:
        return Rescheduler(
            in_loop, clock=self.clock, decisions=self.decisions, detector=self.detector,
            early_plans=self.early_plans, failsafe_time=self.failsafe_time, hurry=self.hurry,
            key=self.key, members=self.members, new_id=self.new_id, refusals=self.refusals,
            scheduler=self.scheduler, settings=self.settings, store=self.store,
            heartbeats=self.heartbeats)

    def new_forecast(self, accept: tuple[str, ...]) -> Forecast:
        """A Forecast from the ring as it is now. Raises as the store does."""
        return Forecast(
            accept, is_spare_replica=self.replicas.is_spare, arming=self.arming, config=self.config,
            clock=self.clock, heartbeats=self.heartbeats, key=self.key,
            detector=self.detector, members=self.members, refusals=self.refusals,
            scheduler=self.scheduler, settings=self.settings, store=self.store)

    def _build_restores(self) -> None:
        first_start = self.first_start = FirstStart(
            watch=self._new_watch(), clock=self.clock, settings=self.settings, starter=self.starter,
            workloads=self.workloads)
        places = Places(
            local=self.workloads.data, engine=self.engine, journal=self.journal,
            records=self.records, transfer=self.transfer)
        sandbox = self.sandbox = Sandbox(
            first_start=first_start, places=places, engine=self.engine, records=self.records,
            cgroups=self._outside.cgroups, free_disk=self._outside.free_disk, load=self.load.host,
            settings=self.settings, stops=self.stops, workloads=self.workloads)
        self.former_data = FormerData(
            is_wanted=self.keeper.writer.is_wanted, spare=self.space.spare, access=self.access,
            holds=self.holds, host=self.host, key=self.key, log=self.log, records=self.records,
            store=self.store, transfer=self.transfer)
        self._switch = Switch(
            is_starting=self.runner.is_starting,
            accepted=self._restored, folder_of=self.fetcher.point_folder,
            first_start=first_start, places=places, clock=self.clock, engine=self.engine,
            host=self.host, journal=self.journal, key=self.key, last_pass=self.last_pass,
            ledger=self.ledger, log=self.log, records=self.records, starter=self.starter,
            stops=self.stops, store=self.store, workloads=self.workloads,
            operations=self.operations)
        self.restorer = Restorer(
            announce=partial(self._announce, RESTORED),
            replayer=self.replayer, switch=self._switch,
            former_code=FormerCode(self.workloads.files.code, self.fetcher, self.records),
            former_files=FormerFiles(self.version_reader, self.records), timelines=self.timelines,
            replicas=self.rollback, sandbox=sandbox, catalogue=self.catalogue,
            reader=self.version_reader,
            engine=self.engine, fetcher=self.fetcher, host=self.host, journal=self.journal,
            key=self.key, operations=self.operations, records=self.records, store=self.store)
        self.trials = Trials(
            new_id_of=self.new_id, fetcher=self.fetcher, timelines=self.timelines,
            repository=self.keeper.repository, sandbox=sandbox, catalogue=self.catalogue,
            clock=self.clock, host=self.host, last_pass=self.last_pass, operations=self.operations,
            records=self.records, restorer=self.restorer, space=self.space, store=self.store)
        self.staging = Staging(
            clock=self.clock, engine=self.engine, host=self.host, lock=self.new_lock(),
            operations=self.operations, records=self.records,
            remove_copy=self.restorer.remove_copy, sandbox=sandbox, store=self.store)
        self.shelf = Shelf(
            trials=self.trials.results, access=self.access,
            auditor=self.auditor, keeper=self.keeper, offsite=self.offsite, settings=self.settings)
        self.doubts = Doubts(self.catalogue, self.clock, self.timelines)
        self.arrivals = Arrivals(
            fetcher=self.fetcher, host=self.host,
            key=self.key, ledger=self.ledger, members=self.members,
            new_admission=self.new_admission, new_id=self.new_id, operations=self.operations,
            records=self.records, restorer=self.restorer, scheduler=self.scheduler,
            store=self.store, transfer=self.transfer)
        self.present = Present(
            inspect=self._inspect_now, reader=self.version_reader, clock=self.clock,
            journal=self.journal, key=self.key, ledger=self.ledger, recorder=self.recorder,
            last_pass=self.last_pass, store=self.store, timelines=self.timelines,
            of_replica=partial(self.rollback.version_on, self.host), workloads=self.workloads)
        self.history = HistoryApi(
            self.new_pool('history of the page', 1), of_replicas=self.rollback.present,
            best_host=self.arrivals.best_host, wal_logs=self.wal_logs, staging=self.staging,
            backups=Backups(
                catalogue=self.catalogue, clock=self.clock, host=self.host, hurry=self.hurry,
                last_pass=self.last_pass, ledger=self.ledger, new_id=self.new_id,
                operations=self.operations, standby=self.standby, store=self.store,
                workloads=self.workloads),
            present=self.present, timelines=self.timelines, waiting=self.waiting,
            access=self.access, catalogue=self.catalogue, clock=self.clock, host=self.host,
            hurry=self.hurry, key=self.key, ledger=self.ledger,
            lookups=self.lookups, members=self.members, new_id=self.new_id,
            operations=self.operations, restorer=self.restorer, settings=self.settings,
            for_each=self.for_each, store=self.store, transfer=self.transfer, trials=self.trials)

    def _build_supervision(self) -> None:
        lookout, shared = self.lookout, SharedStandings(
            host=self.host, last_pass=self.last_pass, standings=self.standings, store=self.store)
        way_back = WayBack(
            clock=self.clock, desired_state=self.desired_state, last_pass=self.last_pass,
            engine=self.engine, first_start=self.first_start, host=self.host, key=self.key,
            lookout=lookout, reader=self.version_reader, reconciler=self.reconciler,
            recorder=self.recorder, restorer=self.restorer, rollback=self.rollback,
            stops=self.stops, store=self.store, workloads=self.workloads, files=self.records,
            waiting=self.waiting)
        self.supervisor = Supervisor(
            clock=self.clock, host=self.host, journal=self.journal,
            lookout=lookout, operations=self.operations, present=self.present,
            standings=self.standings, store=self.store, timelines=self.timelines, way_back=way_back,
            pause_gate=self.pause_gate, last_pass=self.last_pass, judge=self.judge, shared=shared,
            announce=partial(self._announce, ROLLED_BACK))
        self.supervisions = Supervisions(
            clock=self.clock, host=self.host,
            last_pass=self.last_pass, lock=self.new_lock(), lookout=lookout, new_id=self.new_id,
            operations=self.operations, policies=self._policies,
            rollback=self.rollback, sets=self.sets, standings=self.standings,
            judge=self.judge, shared=shared, supervisor=self.supervisor, way_back=way_back)
        self.supervision_api = SupervisionApi(
            host=self.host, members=self.members, reader=self.version_reader,
            rollback=self.rollback, sets=self.sets, standings=self.standings,
            supervisions=self.supervisions, transfer=self.transfer)

    def _build_deployments(self) -> None:
        self.fresh_copy = FreshCopy(
            clock=self.clock, hurry=self.hurry, last_pass=self.last_pass,
            pause_gate=self.pause_gate, present=self.present, settings=self.settings,
            standby=self.standby, store=self.store, waiting=self.waiting)
        self.deployments = Deployments(
            containers=ServiceContainers(engine=self.engine, workloads=self.workloads),
            fresh_copy=self.fresh_copy,
            clock=self.clock, engine=self.engine, for_each=self.for_each, hurry=self.hurry,
            new_id=self.new_id, new_lock=self.new_lock, operations=self.operations,
            lookout=self.lookout, records=self.records, supervisor=self.supervisor,
            switch=self.traffic_switch)

    def _build_trials(self) -> None:
        self._copies: list[str] = []
        successors = Successors(engine=self.engine, records=self.records)
        examiner = Examiner(
            self.new_pool('commands of trials', 4), cgroups=self._outside.cgroups, clock=self.clock,
            engine=self.engine, first_start=self.first_start, lookout=self.lookout,
            records=self.records, sandbox=self.sandbox, starter=self.starter)
        self.attempts = Attempts(
            catalogue=self.catalogue, clock=self.clock, engine=self.engine, examiner=examiner,
            host=self.host, key=self.key, new_id=self.new_id, new_pull=self._new_pull,
            operations=self.operations, records=self.records, restorer=self.restorer,
            sandbox=self.sandbox, space=self.space, store=self.store, timelines=self.timelines,
            transfer=self.transfer)
        self.updates = Updates(
            self._ask, backups=self._backups, clock=self.clock, engine=self.engine,
            fresh_copy=self.fresh_copy, has_replicas=self.rollback.has_replicas,
            host=self.host, key=self.key, last_pass=self.last_pass, ledger=self.ledger,
            lookout=self.lookout, members=self.members, new_id=self.new_id,
            operations=self.operations, records=self.records, store=self.store,
            successors=successors, supervisor=self.supervisor, waiting=self.waiting)
        self.trial_api = TrialApi(self._ask, self.updates, engine=self.engine, host=self.host,
                                  records=self.records)
        self.staging_api = StagingApi(
            self._ask, clock=self.clock, examiner=examiner, host=self.host, key=self.key,
            lookout=self.lookout, members=self.members, new_id=self.new_id,
            operations=self.operations, records=self.records, restorer=self.restorer,
            staging=self.staging, store=self.store, successors=successors)

    def _build_passes(self) -> None:
        listeners = (
            self.leases.event, self.unhealthy.event, self.load.event, self.ledger.observer.event,
            self.replicas.event, self.migrations.event, self.standby.event, self.duplicates.event,
            self.recorder.event, self.applications.event, self.deployments.event)
        self.passes = Passes(
            self.waiting_starts, listeners, are_replicas_starting=self.replicas.are_starting,
            clock=self.clock, config=self.config, engine_events=self.engine_events,
            engine_watch=self.engine_watch, hurry=self.hurry, last_pass=self.last_pass,
            migrations=self.migrations, reconciler=self.reconciler, settings=self.settings,
            shared_networks=self.shared_networks, stops=self.stops, store=self.store,
            unhealthy=self.unhealthy, workloads=self.workloads)

    def _build_commands(self) -> None:
        self.project_files = ProjectFiles(
            taken_back=lambda name: (self.rollback.taken_back(name)
                                     if name in self.sets.known
                                     else self.standings.of(name).taken_back),
            host=self.host, new_id=self.new_id, records=self.records, settings=self.settings,
            transfer=self.transfer, workloads=self.workloads)
        self.renewed = RenewedFiles(
            self.project_files, host=self.host, key=self.key, last_pass=self.last_pass,
            lookups=self.lookups, records=self.records, store=self.store, workloads=self.workloads)
        self.compose = ComposeApi(
            self.project_files, self.renewed, clock=self.clock, host=self.host,
            key=self.key,
            last_pass=self.last_pass, ledger=self.ledger, lookups=self.lookups,
            records=self.records, replicas=self.replicas, settings=self.settings, store=self.store,
            workloads=self.workloads)
        self.homes = Homes(
            self.compose, self.project_files, catalogue=self.catalogue, engine=self.engine,
            for_each=self.for_each, host=self.host, ledger=self.ledger, lookups=self.lookups,
            records=self.records, scheduler=self.scheduler, settings=self.settings,
            store=self.store, transfer=self.transfer)
        self.last_hour = LastHour(self.clock)
        charts = LoadCharts(
            self.last_hour, self.new_pool('load of the page', 4), clock=self.clock, host=self.host,
            lock=self.new_lock(), members=self.members, transfer=self.transfer)
        self.page = Page(
            api=self.api, charts=charts, clock=self.clock, key=self.key, new_lock=self.new_lock,
            settings=self.settings)
        self.logs = Logs(
            clock=self.clock, engine=self.engine, host=self.host, last_pass=self.last_pass,
            lookups=self.lookups, members=self.members, replicas=self.replicas,
            own_copies=self.staging.own, store=self.store, transfer=self.transfer,
            workloads=self.workloads, for_each=self.for_each, kept=KeptLogs(
                self.new_pool('kept logs', 2), clock=self.clock, engine=self.engine,
                last_pass=self.last_pass, log=self.log, records=self.records))
        self.engine_events.tap = self.logs.kept.event

    def _build_jobs(self) -> None:
        rows = JobRows(self.store)
        self.own_runs = OwnRuns(rows, self.records, self.clock, self.host)
        self.run_hosts = RunHosts(
            clock=self.clock, me=self.me, members=self.members, store=self.store,
            transfer=self.transfer, detector=self.detector)
        self.job_api = JobApi(
            clock=self.clock, hosts=self.run_hosts, me=self.me, own=self.own_runs, rows=rows)

    def _build_notifications(self, outside: Outside) -> None:
        receivers, fleet = outside.receivers, self.settings.ring
        journal = SharedJournal(self.store, self.records, self.clock, self.log)
        delivery = Delivery(receivers, outside.courier, self.key.first, self.clock, self.for_each,
                            self.log, self.new_lock())
        self.election = election.Election(
            election.SenderCandidate(self.host, bool(receivers.urls), bool(receivers.ping)),
            self._notices, partial(self.notice.publish, election.KEY),
            lambda: bool(self.loop.failures()), delivery, self.clock.monotonic)
        self.notifier = notifier.Notifier(
            clock=self.clock, delivery=delivery, election=self.election, fleet=fleet,
            hook=self.hooks, host=self.host, journal=journal, new_id=self.new_id,
            look=Surveyor(self.api, self.members, self.routes,
                          self._uptime_s).look,
            reporter=Reporter(self.store, self.clock, self.ledger.entry))
        self.notify_api = NotifyApi(
            clock=self.clock, courier=outside.courier, delivery=delivery,
            election=self.election, fleet=fleet, for_each=self.for_each, host=self.host,
            journal=journal, members=self.members, receivers=receivers, transfer=self.transfer)

    # -- what they do -----------------------------------------------------------------------------

    def _register_tasks(self) -> None:
        """Periods are in seconds. Tasks that are due together run in this order."""
        every, apart, only = self.loop.every, self.loop.apart, self.members.only
        settings, after_pass = self.settings, partial(self.loop.after, 'workloads')

        def aside(period: float | Callable[[], float], name: str,
                  call: Callable[[], object]) -> None:
            """A slow task runs on a worker thread."""
            every(period, name, call, self.new_pool(name, 1))

        apart('heartbeats', self.rounds.tend)
        apart('direct heartbeats', self.rounds.beat)
        apart('own problems', self.own_problems.update)
        apart('lease', self._renew_lease)
        apart('failsafe', self.failsafe.run)
        apart('mesh', self.mesh.run)
        apart('traffic switch', self.traffic_switch.run)
        apart('tunnel', self._follow_tunnel)
        for lane in range(LANES):
            apart('log shipping %d' % (lane + 1), partial(self.streamer.ship, lane))

        every(lambda: 1.0 if self._is_unsettled() else 5.0, 'members', self._refresh_members)
        every(5.0, 'events', self._receive_events)
        every(1.0, 'hook', self.hooks.run)
        aside(_RARELY_S, 'news', self._read_news)
        every(
            lambda: settings.probe_s if len(self.members.hosts()) > 1 else 1.0, 'routes',
            self._measure_routes)
        aside(ring_monitor.PERIOD_S, 'ring', self.ring.run)
        every(settings.sample_s, 'sample', self._sample, self.new_pool('sampling', 1))
        every(1.0, 'leases', only(self.lease_watch.run))
        every(1.0, 'new exclusive containers', self.leases.guard_new)
        every(1.0, 'fenced', self.leases.report_fenced)
        every(20.0, 'firewall and units', self.surroundings.look, self.new_pool('surroundings', 1))

        every(self.passes.period_s, 'workloads', self.passes.run)
        after_pass('exclusive', self.leases.run)
        after_pass('starts', self.runner.run)
        after_pass('record of containers', self.without_docker.note)
        after_pass('released containers', self.without_docker.release)
        after_pass('surroundings', self.surroundings.run)
        after_pass('takeovers', lambda: self.takeovers.run(self._view()))
        after_pass('leftover copies', self.garbage.run)
        after_pass('duplicates', self.duplicates.run)
        after_pass('missing workloads', self.missing.run)
        after_pass('running containers', self._note_running)
        after_pass('published ports', self.claims.run)
        after_pass('changed endpoints', partial(self.loop.hurry, 'shared networks'))
        after_pass('replacements', self.replacements.run)
        after_pass('changes of moved data', self.moved_data.check)
        every(
            2.0, 'writes',
            lambda: self.inspector.forget_writers(self.workloads.data.written.take()))
        every(2.0, 'unhealthy containers', only(self.unhealthy.run))
        aside(1.0, 'shared networks', only(self.shared_networks.run))
        if settings.virtual_ip and settings.docker_url:
            aside(2.0, 'eligibility for the virtual address', self.eligibility.run)
            if settings.virtual_ip_unicast:
                aside(1.0, 'peers of keepalived', self.virtual_address.follow_members)
            aside(1.0 if settings.virtual_ip_command else 10.0, 'virtual address',
                  self.virtual_address.run)

        every(
            lambda: settings.poll_busy_s if self.migrations.open or self.detector.alerted else 10.0,
            'moves', self._poll_moves)
        every(
            lambda: self.images.period_s or _RARELY_S, 'images',
            lambda: settings.prefetch_s and self.images.run())
        aside(5.0, 'ledger', only(self.upkeep.run))
        if settings.docker_url:
            aside(1.0, 'streams', only(self.streamer.run))
            aside(1.0, 'arrived logs', self.stored_logs.flush)
            aside(60.0, 'stored logs', only(self._keep_logs))
        every(5.0, 'pauses', self.standby.end_pauses)
        every(lambda: self.standby.period_s, 'standby copies', only(self.standby.run))
        every(300.0, 'old standby copies', only(self.standby.clean), self._copying)
        aside(5.0, 'empty starts', self.empty_starts.run)
        aside(60.0, self.moved_data.TASK, self.moved_data.run)
        every(20.0, 'old data', only(self.deletion.run), self.new_pool('proven deletion', 1))
        aside(30.0, 'disks', self.disks.check)
        every(self.operations.period_s, OPERATIONS_TASK, self._run_operations)
        aside(self.deployments.period_s, DEPLOYMENTS_TASK, self.deployments.run)
        aside(10.0, 'twins', self.deployments.sweep)
        if settings.docker_url:
            aside(self._copies_period_s, 'room of copies', self._guard_copies)
            aside(20.0, 'staging copies', self.staging.run)
        if settings.history_percent and settings.docker_url:
            aside(1.0, 'versions', only(self.recorder.run))
            aside(10.0, 'branches', only(self.doubts.run))
            aside(self.keeper.period_s, 'restore points', only(self.keeper.run))
            aside(10.0, 'offsite', only(self.offsite.run))
            aside(20.0, 'offsite checks', only(self.auditor.run))
            aside(self.replenisher.period_s, 'places of points', only(self.replenisher.run))
            aside(600.0, 'trials', only(self.trials.run))
            aside(20.0, 'restored files', self.restorer.tidy)
        elif settings.docker_url:
            aside(300.0, 'mirrors', self.keeper.delete_mirrors)

        aside(1.0, 'supervision', only(self.supervisions.run))
        aside(3.0, 'rehearsal', only(self.rehearsal.run))
        every(self.replicas.period_s, 'replicas', only(self.replicas.run))
        every(1.0, 'failover', only(self.failover.run))
        aside(_RARELY_S, 'early plans', only(self.early_plans.run))
        every(1.0, 'prepared containers', self.preparation.clean)
        aside(10.0, 'lost data', only(self.lost_data.run))
        aside(5.0, 'dead Docker', only(self.dead_docker.run))
        every(1.0, 'pending workloads', self._report_pending)
        every(
            lambda: 60.0 if self.members.registered else 1.0, 'tolerance',
            only(self._count_tolerance))
        every(5.0, 'fence agents', only(self.fence_agents.run))
        every(self.power.period_s, 'power fencing', only(self.power.run))
        every(1.0, 'drain', only(self.drain.run))
        aside(10.0, 'blocked ring nodes', self.blocked_nodes.run)
        every(10.0, 'balance', only(self.balance.run))
        aside(30.0, 'renewed files', self.renewed.check)
        aside(5.0, 'jobs', self.own_runs.run)
        every(5.0, 'hosts of jobs', self.run_hosts.run)
        every(30.0, 'followed logs', self.logs.sessions.expire)
        self.loop.after('followed logs', 'kept logs', self.logs.kept.run)
        aside(2.0, 'drill', only(self.drills.run))
        if self._outside.receivers.urls or self._outside.receivers.ping or settings.hook_command:
            aside(election.PERIOD_S, 'sender', self.election.run)
            aside(notifier.PERIOD_S, 'notifications', self.notifier.run)
        every(1.0, 'metrics', self.metrics.measure)

        self.hints.on(HOSTS, partial(self.hurry, 'members', 'drain', 'replicas', 'shared networks'))
        self.hints.on(WORKLOADS, self.last_pass.look_again)
        self.hints.on(NEWS, self.rounds.expect_news)
        self.hints.on(HEARTBEATS, partial(self.hurry, 'news'))
        self.hints.on_subject(MOVES, self.migrations.hinted)

    def _register_methods(self) -> None:
        register = self.api.register
        register(
            MaintenanceApi(
                clock=self.clock, lookups=self.lookups, members=self.members,
                settings=self.settings))
        register(LockApi(clock=self.clock, lookups=self.lookups, store=self.store))
        register(
            StartAlone(
                self.fencing, host=self.host, log=self.log, settings=self.settings,
                starter=self.starter, store=self.store, workloads=self.workloads))
        register(
            WorkloadApi(
                self.adopt_release, clock=self.clock, last_pass=self.last_pass, ledger=self.ledger,
                lookups=self.lookups, new_id=self.new_id, settings=self.settings, store=self.store,
                workloads=self.workloads))
        register(PortApi(self.mesh, self.netfilter, self.host))
        register(
            MigrationApi(
                clock=self.clock, decisions=self.decisions, for_each=self.for_each,
                hurry=self.hurry, last_pass=self.last_pass,
                lookups=self.lookups, members=self.members, migrations=self.migrations,
                new_id=self.new_id, scheduler=self.scheduler, settings=self.settings,
                store=self.store))
        register(
            StandbyApi(
                clock=self.clock, engine=self.engine, host=self.host, last_pass=self.last_pass,
                ledger=self.ledger, lookups=self.lookups, members=self.members,
                lost_data=self.giving_away.lost_data, standby=self.standby, store=self.store,
                heard_at=self.heartbeats.heard_at))
        data_api = DataApi(
            self.new_pool('old data', 2), inspect_again=self.inspector.forget, clock=self.clock,
            engine=self.engine, host=self.host, hurry=self.hurry, last_pass=self.last_pass,
            ledger=self.ledger, log=self.log, lookups=self.lookups, members=self.members,
            received=self.received, records=self.records, settings=self.settings,
            timelines=self.timelines, is_in_doubt=self.doubts.is_in_doubt,
            stored_logs=self.stored_logs, holds=self.holds,
            standby=self.standby, store=self.store, workloads=self.workloads)
        register(data_api)
        self.peer_api.register(Remains(
            self.new_pool('destroying', 1), auditor=self.auditor, data_api=data_api,
            engine=self.engine, host=self.host, keeper=self.keeper, key=self.key,
            ledger=self.ledger, offsite=self.offsite, operations=self.operations,
            recorder=self.recorder, records=self.records,
            replenisher=self.replenisher, settings=self.settings, standby=self.standby,
            store=self.store, timelines=self.timelines, workloads=self.workloads,
            kept_logs=self.logs.kept))
        register(
            DestroyApi(
                self.peer_api.call, catalogue=self.catalogue, events=self.events,
                for_each=self.for_each,
                homes=self.homes, host=self.host, job_api=self.job_api, ledger=self.ledger,
                lookups=self.lookups, sets=self.sets, store=self.store, timelines=self.timelines,
                transfer=self.transfer))
        register(
            ReplicaApi(
                self.replicas, clock=self.clock, host=self.host,
                hurry=self.hurry, key=self.key, lookups=self.lookups,
                new_coordinator=self.new_coordinator, store=self.store))
        register(
            FailoverApi(
                lookups=self.lookups, new_forecast=self.new_forecast, settings=self.settings,
                store=self.store, surroundings=self.surroundings))
        register(
            DrainApi(
                is_spare_replica=self.replicas.is_spare, clock=self.clock, config=self.config,
                drains=self.drains, events=self.events, heartbeats=self.heartbeats,
                hints=self.hints, hurry=self.hurry, last_pass=self.last_pass, lookups=self.lookups,
                members=self.members, scheduler=self.scheduler, settings=self.settings,
                store=self.store))
        register(
            ExitApi(
                clock=self.clock, detector=self.detector, drains=self.drains, events=self.events,
                lookups=self.lookups, members=self.members,
                lost_with=(self.replenisher.lost_with, self.log_handover.lost_with),
                pending_workloads=self.pending_workloads, settings=self.settings, store=self.store))
        register(
            RebalanceApi(
                clock=self.clock, config=self.config, hurry=self.hurry, lookups=self.lookups,
                new_id=self.new_id, scheduler=self.scheduler, settings=self.settings,
                store=self.store))
        register(
            StatusApi(
                api=self.api, applications=self.applications, clock=self.clock,
                detector=self.detector, engine_watch=self.engine_watch, for_each=self.for_each,
                heartbeats=self.heartbeats, host=self.host, key=self.key, last_pass=self.last_pass,
                lease=self.lease, lease_watch=self.lease_watch, leases=self.leases,
                lookups=self.lookups, loop=self.loop, members=self.members,
                own_problems=self.own_problems, protocol=self.protocol,
                reconciler=self.reconciler, refusals=self.refusals,
                replicas=self.replicas, routes=self.routes, scheduler=self.scheduler,
                settings=self.settings, store=self.store, transfer=self.transfer,
                version=self.version, workloads=self.workloads, config=self.config,
                pending_workloads=self.pending_workloads))
        register(
            FleetApi(
                arming=self.arming, clock=self.clock, config=self.config, lookups=self.lookups,
                pending_workloads=self.pending_workloads, settings=self.settings))
        for each in (self.garbage, self.renewed, self.compose, self.drills, self.page,
                     self.job_api, self.homes):
            register(each)
        operations = OperationApi(
            self.operations, replicated=lambda: list(self.sets.known), api=self.api,
            heartbeats=self.heartbeats, host=self.host, members=self.members, store=self.store,
            transfer=self.transfer)
        deployments = DeploymentApi(self.deployments, host=self.host, members=self.members,
                                    pause_gate=self.pause_gate, transfer=self.transfer)
        for both in (operations, deployments, self.supervision_api, self.logs, self.history,
                     self.arrivals, self.notify_api, self.trial_api, self.staging_api):
            register(both)
            self.peer_api.register(both)
        self.api.add('history.password', self.history.password)
        self.api.add(
            'stream.behind', lambda: self.streamer.behind() if self.settings.docker_url else [])
        self.api.add('load.host', self._announced)
        self.api.add(
            'load.reports', lambda: self.load.reports_to_share(self.heartbeats.shared or {}))
        for part in (
                self.adopt_release, self.peer_pull, self.deletion, self.preparation,
                self.project_files, self.participant, self.shelf, self.fetcher, self.run_hosts,
                self.last_hour, self.migrations, self.replenisher, self.offsite, self.log_handover,
                self.attempts):
            self.peer_api.register(part)
        self.peer_api.add(TRACES, self.homes.traces, {'name': str, 'volumes': list, 'paths': list})
        self.peer_api.register(SecondCopy(
            heard_at=self.heartbeats.heard_at, host=self.host, received=self.received,
            refusals=self.refusals, scheduler=self.scheduler, store=self.store))
        self.peer_api.add(
            UNCOPIED, lambda name: self.lookups.changed_files(self.lookups.row_of(name)),
            {'name': str})

    def _register_problems(self) -> None:
        """Their problems reach every host with the heartbeat, and "ringfleet status" shows them."""
        checks: list[Callable[[], Iterable[Problem]]] = [
            self.protocol.problems, self.ring.problems,
            lambda: summary.overdue_repair(
                self._outside.ring_node.complete_at(), self.clock.wall()),
            self.engine_watch.problems,
            lambda: [] if self.engine_watch.silent_s() else self.applications.problems(),
            self.waiting_starts.problems, self.inspector.problems, self.unhealthy.problems,
            lambda: self.reconciler.problems().values(),
            lambda: list(without_effect(self.last_pass.view.managed, self.members.hosts())),
            self.leases.problems, self.claims.problems, self.shared_networks.problems,
            self.tunnel.problems, self.upkeep.problems, self.standby.changed.problems,
            lambda: self.standby.problems().values(), self.standby.unprotected,
            self.garbage.problems,
            self.disks.problems, self.rehearsal.creations.problems, self.replicas.problems,
            self.dead_docker.problems, self.power.problems, self.renewed.problems,
            self.virtual_address.problems, self.lost_data.problems, self.log_handover.problems,
            self.standings.problems, self.streamer.problems, self.log_retention.problems,
            self.recorder.problems, self.doubts.problems, self._switch.problems,
            self.drills.problems, self.keeper.problems, self.offsite.problems, self.trials.problems,
            self.auditor.problems, self.replenisher.problems, self.notifier.problems,
            self.updates.problems,
            partial(summary.unchecked, self.last_pass, self.loop, self.engine_watch),
            TaskFailures(self.loop.failures, self.engine_watch.silent_s, self.clock).problems]
        for check in checks:
            self.own_problems.watch(check)

    def _register_status(self) -> None:
        status, remark = self.loop.status, partial(self.loop.status, is_remark=True)
        remark(partial(summary.of_maintenance, self.members))
        status(partial(summary.of_pause, self.config))
        status(partial(summary.of_liveness, self.detector, self.heartbeats))
        remark(self.leases.remarks)
        status(lambda: list(map(str, self.leases.problems())))
        status(lambda: summary.of_workloads(self._view(), self.reconciler, self.missing.reasons()))
        remark(lambda: summary.of_foreign(self._view()))
        status(lambda: sorted(map(str, self.reconciler.problems().values())))
        remark(self.mesh.conflicts)
        remark(
            lambda: ['moves open: %s' % ', '.join(self.migrations.open)] if self.migrations.open
            else [])
        remark(lambda: [self.images.message()])
        status(lambda: sorted(set(map(str, self.standby.problems().values()))))
        status(
            lambda: ['pending: %s (%s)' % item for item in sorted(self.failover.pending.items())])
        remark(lambda: [self.drain.message])
        # The numbers of an overloaded host change every round and would fill the log.
        remark(lambda: [self.balance.message], without_figures)

    def _register_metrics(self) -> None:
        watch = self.metrics.watch
        watch(partial(gauges.of_fleet, self.members, self.config, self.clock))
        watch(
            partial(
                gauges.of_liveness, self.members, self.detector, self.heartbeats, self.hints,
                self.clock))
        watch(partial(gauges.of_docker, self.engine_watch, self.applications))
        watch(partial(gauges.of_leases, self.members, self.lease_watch))
        watch(lambda: gauges.of_workloads(self._view()))
        watch(partial(gauges.of_moves, self.migrations, self.clock))
        watch(partial(gauges.of_images, self.images))
        watch(partial(gauges.of_standby, self.standby, self.clock))
        watch(partial(gauges.of_history, self.keeper, self.clock))
        watch(partial(gauges.of_rehearsals, self.rehearsal, self.host))
        watch(partial(gauges.of_replicas, self.replicas))
        watch(partial(gauges.of_failovers, self.failover, self.arming, self._tolerance))
        watch(partial(gauges.of_fence_agents, self.fence_agents))
        watch(ProblemMetric(self.api, self.clock, self.new_pool('problem metric', 1),
                            self.metrics, self.own_problems, self.host).gauges)
        watch(partial(gauges.of_watcher, self.loop, self.host, self.version))

    # -- tasks that only join parts ---------------------------------------------------------------

    def _protocol_changed(self) -> None:
        # An open connection keeps the forced command of the program that has accepted it.
        self.transfer.reconnect()
        self.last_pass.look_again()

    def _may_run(self, task: str) -> bool:
        return not self.protocol.stands_by() or standing_by.runs(
            task, self.members.has_rebooted, self.clock.monotonic() - self._started)

    def _admit(self, method: str) -> None:
        if not method.startswith(standing_by.METHODS):
            self.protocol.check()

    def _is_unsettled(self) -> bool:
        return not self.members.registered or self.protocol.stands_by()

    def _refresh_members(self) -> None:
        # The number rises only while all members stand by.
        if self._is_unsettled():
            self.protocol.read()
        facts = self._attributes.known()
        if not self.members.has_registered(facts):
            self.members.register(facts)
            if self.members.returned():
                self.hooks.tell(HOST_RETURNED, self.host, reason='it was marked down')
        rows = self.members.refresh()
        self.transfer.admit(rows)
        self.removed_hosts.follow(rows)
        self.protocol.save()

    def _receive_events(self) -> None:
        events = self.events.receive()
        if events:
            self.metrics.heard(events)
            self.last_pass.dirty = True
        if any(each.kind in OF_HOSTS for each in events):
            self.loop.hurry('members')

    def _read_news(self) -> None:
        # The next round reads them again, and reports the error.
        with contextlib.suppress(StoreError):
            self.heartbeats.read_news()
            self.hurry('failover', 'replicas', 'shared networks')

    def _measure_routes(self) -> None:
        # On a worker, because a host that does not answer blocks until the timeout.
        others = [row for row in self.members.hosts()
                  if row.host != self.host and row.state in MEMBERS]
        self._probes.start('routes', lambda: self.routes.measure(others))

    def _sample(self) -> None:
        # Until the applications are known, the reports of the former watcher stay.
        is_known = self.last_pass.last_run_at is not None
        self.load.sample()
        self.last_hour.add(self.load.reports())
        self.applications.update(is_known)
        if self.members.registered and is_known:
            self.heartbeats.share()

    def _renew_lease(self) -> float:
        self.lease.run()
        return _LEASE_S

    def _note_running(self) -> None:
        if not self.passes.is_behind:
            self.runner.note_running()

    def _poll_moves(self) -> None:
        before, drained = self.migrations.open, self.migrations.plain_drains()
        still_open = self.migrations.poll(_LOST_HINT_S if self.hints.hears_all() else 0.0)
        for ident in set(before) - set(still_open):
            self.passes.move_ended(drained.get(ident, ''))
            self.loop.hurry('drain')
        self.peer_requests.run(self.migrations.requests)
        self.load.note_work()

    def _move_ended(self, plan: MovePlan, outcome: str) -> None:
        """:param plan: a MoveRequest instead if the move was refused."""
        if plan.name == DRILL:
            # Alerts count failovers and aborted moves.
            return
        self.metrics.move_ended(plan.trigger, outcome)
        if outcome in (DONE, UNHEALTHY):
            self.decisions.forget(plan.name)
            if plan.trigger == DOWN:
                self.hooks.tell(FAILOVER_DONE, plan.source, plan.name, plan.target, outcome)

    def _before_copy(self, name: str, copies: StandbyCopies, folder: str) -> None:
        if self.settings.history_percent:
            self.holds.before_write(name, copies, folder)
            self.keeper.expect_copy()
            self.hurry('restore points')

    def _backups(self) -> tuple[str, ...]:
        return tuple(self.detector.backups().get(self.host, ()))

    def _ask(self, to: str, method: str, /, **params: object) -> object:
        if to == self.host:
            return self.peer_api.call(method, **params)
        return self.transfer.call(self.members.row(to), method, **params)

    def _guard_copies(self) -> None:
        self.attempts.end_orphans()
        self._copies = self.restorer.copies()
        if self._copies:
            self.sandbox.protect_host(self._copies)

    def _copies_period_s(self) -> float:
        return 1.0 if self._copies or self.operations.claims(READING_POINTS) else 20.0

    def _run_operations(self) -> None:
        self.restorer.resume()
        self.operations.run()

    def _restored(self, entry: Restore) -> None:
        # Going back by itself restores no point.
        if entry.restored:
            self.timelines.restored(Point.from_dict(dict(entry.restored)), entry.id)
            self.judge.note_restored(entry.name, entry.restored['spec_hash'], entry.idle)
        if entry.with_data:
            self.standby.outdate(entry.name)
            self.former_data.hold(entry)
        self.hurry('restore points')

    def _inspect_now(self, workload: Workload) -> None:
        self.inspector.inspect(workload)
        # The row follows.
        self.inspector.forget_writers([workload.id])

    def _announce(self, kind: str, name: str, detail: str) -> None:
        try:
            self.events.send(kind, name, detail=detail)
        except StoreError as exc:
            self.log.warning('the event "%s" of %s is not recorded: %s', kind, name, exc)

    def _report_pending(self) -> None:
        rows = self._view().rows
        self.hooks.pending({name: (rows[name].owner if name in rows else '', why)
                            for name, why in self.failover.reasons.items()})

    def _count_tolerance(self) -> None:
        self._tolerance.clear()
        self._tolerance.append(self.arming.tolerance().hosts)

    # -- answers that come from several parts -----------------------------------------------------

    def _view(self) -> Snapshot:
        return self.last_pass.view

    def _hosts(self) -> list[str]:
        return [row.host for row in self.members.hosts()]

    def _owner_of(self, name: str) -> str:
        row = self._view().rows.get(name)
        return row.owner if row else ''

    def _keep_logs(self) -> None:
        self.log_retention.run()
        self.log_handover.run()

    def _is_served(self, name: str) -> bool:
        """Whether an application is settled on another host, and that host is up."""
        row = self._view().rows.get(name)
        if row is None or row.move or row.owner in (self.host, *self.detector.suspects()):
            return False
        return any(each.host == row.owner and each.state == NORMAL and not each.lease_expired
                   for each in self.members.hosts())

    def _notices(self) -> dict[str, Content]:
        return {host: verified(self.key, host, self.routes.answers_of(host).notice)
                for host in self._hosts() if host != self.host}

    def _uptime_s(self, host: str) -> float:
        """For how long the watcher of a host has run."""
        heartbeat = self.heartbeats.heartbeat_of(host)
        return (heartbeat.heartbeat_at - heartbeat.started_at) / 1000 if heartbeat else 0.0

    def _load_of(self, host: str) -> HostLoad:
        heartbeat = self.heartbeats.heartbeat_of(host)
        return heartbeat.load if heartbeat is not None else HostLoad()

    def _is_moving(self) -> bool:
        return bool(self.migrations.active)

    def _follow_tunnel(self) -> float:
        """With a new key, no packet passes until the other hosts know it."""
        before = self.tunnel.key
        pause_s = self.tunnel.run()
        if before and self.tunnel.key not in ('', before):
            self.heartbeats.announce()
        return pause_s

    def _more_problems(self) -> dict[str, Problem]:
        return {**self.runner.problems(), **self.duplicates.problems(),
                **self.replacements.problems()}

    def _work(self) -> tuple[str, ...]:
        """What distorts the load of this host now. Meanwhile no load is judged."""
        work = {'a move': self.migrations.active, 'a transfer of images': self.images.streams,
                'a standby copy': self.standby.copying.all()}
        return tuple(text for text, is_under_way in work.items() if is_under_way)

    def _watched_paths(self) -> list[str]:
        """Paths on the disks that must not fill up."""
        return [self.engine.about()['root'], self.settings.state_dir,
                *sorted(self.ledger.holdings.folders())]

    def _publish_ring(self, report: Report | None) -> None:
        self.notice.publish(RING_KEY, {RING_KEY: report.to_dict()} if report else {})

    def _contact_terms(self, start: float) -> ContactTerms | None:
        if not self._outside.fence:
            return None
        contact_s, renewal_s = short_terms(self.settings)
        return ContactTerms(start + renewal_s, contact_s, tuple(
            row.address for row in self.members.others()))

    def _observations(self) -> dict[str, object]:
        """The fields of the heartbeat about the other hosts."""
        return {'routes': self.routes.all(), 'suspects': self.detector.suspects(),
                'detector_suspended': self.detector.detector_suspended(),
                'repaired_at': last_repair.repaired_at(self.settings.repaired_file)}

    def _announced(self) -> HostLoad:
        """The load for the heartbeat. Until a restarted watcher knows a value, it repeats the
        former one. Otherwise the other hosts would remove their helpers and stop encrypting.
        """
        former, tunnel = self.heartbeats.former, self.tunnel
        texts, fields = encoded(self.own_problems.all())
        load: HostLoad = replace(
            self.load.host(), problems=texts, problem_fields=fields,
            under_way=work_under_way(self.own_problems.all()),
            log_lag_ms=self.streamer.lags_ms(), ahead_of_files=self.streamer.ahead_of_files(),
            states=self.applications.shared_states(), boot_wait_until=self._boot_wait_until,
            rehearsed=self.rehearsal.number or former.rehearsed,
            versions=self.last_pass.view.versions_of(self.host),
            shared=self.shared_networks.number or former.shared, replicas=self.sets.announced(),
            fence_agent=self.fence_agents.number,
            unreached_ports=self.eligibility.unreached_ports())
        if not tunnel.is_known:
            return replace(load, addresses=former.addresses, tunnel_key=former.tunnel_key)
        return replace(load, addresses=tunnel.addresses, tunnel_key=tunnel.key)
