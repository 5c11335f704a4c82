# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""API methods that return the state of hosts, workloads and events, as this host sees them. Every member can answer for the whole fleet."""
from __future__ import annotations

from dataclasses import replace

from ...cluster.config import ClusterConfig
from ...cluster.detector.clock_skew import is_off
from ...cluster.detector.detector import FailureDetector
from ...cluster.detector.heartbeats import Heartbeats
from ...cluster.detector.probes import Routes
from ...cluster.host_states import LEFT
from ...cluster.last_pass import LastPass
from ...cluster.leases import lease_rules
from ...cluster.leases.expiry_watch import ExpiryWatch
from ...cluster.leases.lease import Lease
from ...cluster.load.applications import Applications
from ...cluster.load.engine_watch import EngineWatch
from ...cluster.locks.lock import lock_of, released
from ...cluster.lookups import Lookups
from ...cluster.membership import Membership
from ...cluster.protocol import FleetProtocol
from ...cluster.spec_store import kept_host_names
from ...cluster.workload_status import OURS
from ...data.transfer.ssh import SshTransfer
from ...engine.create_request import masked
from ...errors import EngineError, EngineUnavailable, NoSuchContainer
from ...failover.pending import PendingWorkloads
from ...failover.rehearsal.refusals import FleetRefusals
from ...lib.bulk import at_once
from ...lib.clock import Clock
from ...lib.moments import span_of
from ...lib.observability.own_problems import OwnProblems
from ...lib.workers import ForEach
from ...model import WorkloadRow
from ...moves.images import prefetch_protocol
from ...moves.migration.cluster_snapshot import ClusterSnapshot
from ...names import application_of, check_workload_name, is_replica, selects
from ...replicas.controller import Replicas
from ...rpc.registry import Registry, query
from ...runner.exclusive import LeaseController
from ...runner.reconcile.controller import Reconciler
from ...settings import Settings
from ...store import last_repair
from ...store.interface import Store
from ...workloads.workloads import Workloads
from ..loop import Loop
from . import host_problems
from .devices import hosts_with_devices
from .problems import examine
from .workload_states import Pending, standing_of

# The method of the owner behind workload.uncopied.
UNCOPIED = 'workload.changed_files'


def _rounded(seconds):
    return None if seconds is None else round(seconds, 1)


class StatusApi:
    """The API methods that only read."""

    def __init__(self, *, api: Registry, applications: Applications, clock: Clock, detector: FailureDetector, engine_watch: EngineWatch, for_each: ForEach,
                 heartbeats: Heartbeats, host: str, key: bytes, last_pass: LastPass, lease: Lease, lease_watch: ExpiryWatch, leases: LeaseController,
                 lookups: Lookups, loop: Loop, members: Membership, own_problems: OwnProblems, protocol: FleetProtocol, reconciler: Reconciler,
                 refusals: FleetRefusals, replicas: Replicas, routes: Routes, scheduler: ClusterSnapshot, settings: Settings, store: Store,
                 transfer: SshTransfer, version: str, workloads: Workloads, config: ClusterConfig, pending_workloads: PendingWorkloads):
        self._config = config
        self._pending_workloads = pending_workloads
        self._api = api
        self._applications = applications
        self._clock = clock
        self._detector = detector
        self._engine_watch = engine_watch
        self._for_each = for_each
        self._heartbeats = heartbeats
        self._host = host
        self._key = key
        self._last_pass = last_pass
        self._lease = lease
        self._lease_watch = lease_watch
        self._leases = leases
        self._lookups = lookups
        self._loop = loop
        self._members = members
        self._own_problems = own_problems
        self._protocol = protocol
        self._reconciler = reconciler
        self._refusals = refusals
        self._replicas = replicas
        self._routes = routes
        self._scheduler = scheduler
        self._settings = settings
        self._store = store
        self._transfer = transfer
        self._version = version
        self._workloads = workloads

    # -- hosts ------------------------------------------------------------------------------------------------------

    @query('host.info')
    def host_info(self, name: str = ''):
        """Each host: its row, its three signals of life, its liveness as judged by this host, its backups and its load. ``problems``: texts."""
        detector, found = self._detector, []
        backups, reasons = detector.backups(), detector.reasons()
        for row in sorted(self._lookups.hosts_of(name), key=lambda each: each.host):
            heartbeat_age, gossip_age = self._heartbeats.ages_of(row.host)
            heartbeat, endpoint = self._heartbeats.heartbeat_of(row.host), self._heartbeats.endpoint_of(row.address)
            judgement, answers = detector.judgement(row), self._routes.answers_of(row.host)
            found.append({
                'host': row.host, 'state': row.state, 'generation': row.generation, 'since_at': row.since_at,
                'by': row.by, 'maintenance_until': row.maintenance_until, 'maintenance_s': int(self._members.maintenance_left_s(row)),
                'address': row.address, 'boot_id': row.boot_id, 'facts': dict(row.facts),
                'heartbeat': {'age_s': _rounded(heartbeat_age), 'counter': heartbeat.counter if heartbeat else 0,
                              'version': heartbeat.version if heartbeat else '', 'silent': 'heartbeat' in judgement.silent},
                'gossip': {'age_s': _rounded(gossip_age), 'status': endpoint.status if endpoint else '',
                           'generation': endpoint.generation if endpoint else 0,
                           'heartbeat': endpoint.heartbeat if endpoint else 0,
                           'host_id': endpoint.host_id if endpoint else '',
                           'rack': endpoint.rack if endpoint else '',
                           'tokens': len(endpoint.tokens) if endpoint else 0, 'silent': 'gossip' in judgement.silent},
                'probe': {'age_s': _rounded(detector.probe_age(row)), 'boot_id': answers.boot_id, 'error': answers.error,
                          'silent': 'probe' in judgement.silent},
                'liveness': {'status': judgement.status, 'since_s': _rounded(judgement.since_s), 'reason': reasons.get(row.host, '')},
                'clock': self._clock_of(row.host),
                'repair': {'age_s': last_repair.age_s(heartbeat, self._clock.wall()), 'ended_at': heartbeat.repaired_at if heartbeat else 0},
                'lease': self._lease_of(row), 'backups': list(backups.get(row.host, ())), 'suspects': list(heartbeat.suspects) if heartbeat else [],
                'routes': dict(heartbeat.routes) if heartbeat else {},
                'load': heartbeat.load.to_dict() if heartbeat else None})
        answer = {'observer': self._settings.host, 'suspects': list(detector.suspects()), 'detector_suspended': detector.detector_suspended(),
                  'protocol': self._protocol.number, 'hosts': found}
        return dict(answer, problems=[str(each) for each in host_problems.observed(answer)])

    def _clock_of(self, host):
        """The difference between a host's clock and this host's clock."""
        ahead = self._heartbeats.clock_ahead_s(host)
        # Adding 0.0 turns -0.0 into 0.0.
        return {'ahead_s': None if ahead is None else round(ahead, 1) + 0.0, 'skewed': is_off(ahead)}

    def _lease_of(self, row):
        """The state of a host's lease. The age of another host's lease counts from when this host saw its last renewal."""
        own = row.host == self._settings.host
        age = self._lease_watch.age_s(row) if own or lease_rules.has_lease(row) else None
        return {'held': lease_rules.has_lease(row) and not row.lease_expired, 'renewals': row.renewals, 'ttl_s': row.lease_ttl_s,
                'expired': row.lease_expired, 'age_s': _rounded(age), 'fence_in_s': _rounded(self._lease.fence_in_s()) if own else None}

    @query('load.info')
    def load_info(self, host: str = '', name: str = ''):
        """The last load reports of all members, of one host or of one workload."""
        if name:
            check_workload_name(name)
        found, rows = [], [row for row in sorted(self._lookups.hosts_of(host), key=lambda each: each.host) if row.state != LEFT or host]
        reports = self._scheduler.reports_of([row.host for row in rows])
        for row in rows:
            heartbeat = self._heartbeats.heartbeat_of(row.host)
            found.append({'host': row.host, 'not_reporting': self._detector.judgement(row).not_reporting, 'age_s': self._report_age(heartbeat),
                          'load': heartbeat.load.to_dict() if heartbeat else None,
                          'workloads': [each.to_dict() for _name, each in sorted(reports[row.host].items()) if selects(name, each.name)]})
        if name and not any(each['workloads'] for each in found):
            self._lookups.rows_of(name)
        return {'observer': self._settings.host, 'hosts': found}

    def _report_age(self, heartbeat):
        """Seconds since a host sent this heartbeat and its load reports; None without a heartbeat.

        Uses the timestamp in the heartbeat too: just after a restart, this watcher does not know for how long the host has been silent.
        """
        if heartbeat is None:
            return None
        since_read, _gossip_age = self._heartbeats.ages_of(heartbeat.host)
        return int(max(since_read or 0.0, (self._clock.wall() - heartbeat.heartbeat_at) / 1000.0))

    # -- workloads -------------------------------------------------------------------------------------------------

    @query('workload.info')
    def workload_info(self, name: str = '', prefetched: bool = True):
        """Each workload's row, its workload_states.Standing, and why it cannot move.

        Workloads on this host also have their local status and masked creation request.

        :param prefetched: find out which backups have the images of each workload. That takes two requests to the ring for each host.
        """
        replicas = {each: found for each, found in self._replicas.describe().items() if application_of(name) in ('', each)}
        rows = self._lookups.rows_of(name) if name else sorted(
            (row for row in self._store.scan(WorkloadRow)
             if selects('', row.name) and (row.owner or not is_replica(row.name) and row.name not in replicas)), key=lambda row: row.name)
        view, has_image, backups = self._last_pass.view, {}, self._detector.backups()
        owners = sorted({row.owner for row in rows})
        reports = self._scheduler.reports_of(owners)
        reasons = {owner: self._lookups.all_reasons(owner, reports[owner].values()) for owner in owners}

        def read(owner):
            has_image[owner] = prefetch_protocol.prefetched_on(self._store, owner, backups.get(owner, ()))

        at_once(self._for_each, read, owners if prefetched else [])
        not_reporting = {host.host: self._detector.judgement(host).not_reporting for host in self._members.hosts()}
        found, refusals = [], self._refusals.all()
        states = {owner: heartbeat.load.states for owner in owners if (heartbeat := self._heartbeats.heartbeat_of(owner))}
        states[self._host] = self._applications.shared_states()
        missing, pending = self._reconciler.missing(), self._pending()
        for row in rows:
            lock = lock_of(row, self._clock.wall())
            shown = replace(row, locked_by=lock.by, locked_for=lock.reason, locked_until=lock.until) if lock else released(row)
            data = {key: value for key, value in shown.to_dict().items() if key not in ('nonce', 'holders', 'deployer', 'good', 'watch')}
            status = view.statuses.get(row.name, '')
            # Only when one container is asked for, because Docker takes long to list changed files.
            files = self._lookups.changed_files(row) if name else None
            data.update(lock_s=lock.left_s if lock else 0, local_status=status, missing=row.name in view.missing,
                        not_reporting=not_reporting.get(row.owner, ''), pinned=list(reasons[row.owner].get(row.name, ())),
                        prefetched_on=list(has_image.get(row.owner, {}).get(row.name, ())), changed_files=files, requests=None)
            data['removed'] = data['missing'] and row.name not in missing
            report = reports[row.owner].get(row.name)
            data.update(standing_of(data, states.get(row.owner, {}), report, pending.get(row.name))._asdict())
            data['has_data'] = bool(report and report.data)
            refused = refusals.against(row.name, backups.get(row.owner, ()))
            data['refused'] = {host: reasons for host, reasons in refused.items() if host != row.owner}
            data['devices'] = hosts_with_devices(row.name, reports[row.owner].values(), self._members.hosts()) if name and row.owner else None
            if status:
                data['requests'] = self._masked(view, row.name)
            found.append(data)
        return {'observer': self._settings.host, 'workloads': found, 'problems': {key: str(each) for key, each in self._reconciler.problems().items()},
                **({'replicas': replicas} if replicas else {})}

    def _pending(self):
        known = self._pending_workloads.known()
        going_on, is_paused = self._pending_workloads.going_on(known), bool(known and self._config.pause().reason)
        return {each['name']: Pending(each['reason'], each['under_way'], each['name'] in going_on, is_paused) for each in known}

    @query('workload.uncopied')
    def workload_uncopied(self, name: str):
        """The files that a move of a workload would lose, as its owner sees them. None if that cannot be asked."""
        row = self._lookups.rows_of(name)[0]
        owner = self._members.of(row.owner)
        if row.owner == self._host or owner is None or not self._detector.judgement(owner).alive:
            return self._lookups.changed_files(row)
        try:
            return self._transfer.call(owner, UNCOPIED, name=row.name)
        except EngineError:
            return None

    @query('workload.host_names')
    def workload_host_names(self, name: str):
        """{container: the default host name that the fleet keeps for it}."""
        row = self._lookups.rows_of(name)[0]
        return kept_host_names(self._store, self._key, row.name, row.spec_hash)

    def _masked(self, view, name):
        workload = next(each for each in view.managed if each.name == name)
        try:
            return [masked(each) for each in self._workloads.container_requests(self._workloads.inspect(workload.id))]
        except (NoSuchContainer, EngineUnavailable):
            return None

    @query('fleet.status')
    def fleet_status(self, accept: list = ()):
        """What is wrong, and whether the fleet can lose another host, as status.problems.examine(). Works even when the ring is out of reach."""
        return examine(self._api, accept)

    # -- events and this watcher ------------------------------------------------------------------------------------

    @query('event.info')
    def event_info(self, since_s: int = 3600, kind: str = '', name: str = '', since: str = ''):
        """Events of the last ``since_s`` seconds, or ``since`` a time as people write it, oldest first. ``name``: only those about this application."""
        now = self._clock.wall()
        first, recent = span_of(since, now, self._clock.zone())[0] if since else now - max(since_s, 1) * 1000, now - self._settings.event_ttl_s * 1000
        found = self._store.story(application_of(check_workload_name(name)), first) if name else self._store.events(max(first, recent))
        if name and not found:
            self._lookups.rows_of(name)
        if not name and first < recent:
            found = [each for each in self._store.story('', first) if each.sent_at < recent] + found
        return {'observer': self._settings.host,
                'events': [each.to_dict() for each in found if kind in ('', each.kind) and selects(name, each.name)]}

    @query('watcher.status')
    def watcher_status(self):
        """This watcher: version, status message and problems. Works even when the ring is out of reach."""
        return {'host': self._settings.host, 'version': self._version, 'message': self._loop.message,
                'notes': list(self._loop.notes), 'remarks': list(self._loop.remarks),
                'applications': sum(status == OURS for status in self._last_pass.view.statuses.values()),
                'arriving': list(self._last_pass.view.arriving), 'has_checked': self._last_pass.last_run_at is not None, 'address': self._settings.address,
                'own_problem_details': [each.to_dict() for each in self._own_problems.all()],
                'exclusive': [str(each) for each in self._leases.problems()], 'failures': self._loop.failures(), 'registered': self._members.registered,
                'own_problems': list(self._own_problems.texts()), 'docker_silent_s': int(self._engine_watch.silent_s())}
