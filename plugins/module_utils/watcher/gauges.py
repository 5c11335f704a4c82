# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The metrics that are read from the parts of a watcher. docs/monitor.md lists them."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator, Sequence

from ..cluster.arming import Arming
from ..cluster.config import ClusterConfig
from ..cluster.detector.detector import FailureDetector
from ..cluster.detector.heartbeats import Heartbeats
from ..cluster.hints.exchange import Hints
from ..cluster.host_states import LEFT, MEMBERS, STATES
from ..cluster.leases.expiry_watch import ExpiryWatch
from ..cluster.load.applications import Applications
from ..cluster.load.engine_watch import EngineWatch
from ..cluster.membership import Membership
from ..cluster.snapshot import Snapshot
from ..cluster.workload_status import OURS
from ..data.history.keeper import Keeper
from ..data.standby.controller import StandbyCopier
from ..failover.controller import FailoverController
from ..failover.power.agents import Agents
from ..failover.rehearsal.controller import Rehearsal
from ..lib.clock import Clock
from ..lib.ids import made_at
from ..lib.observability.prometheus import Gauge
from ..moves.images.controller import ImagePrefetcher
from ..moves.migration.controller import MigrationController
from ..notation import ALL
from ..replicas.controller import Replicas
from ..store import last_repair
from .loop import Loop


def _single(name: str, about: str, value: float) -> Gauge:
    return Gauge(name, about, (), (((), value),))


def _by_host(name: str, about: str, values: Iterable[tuple[str, float | None]]) -> Gauge:
    """Unknown values are left out."""
    return Gauge(name, about, ('host',),
                 tuple(((host,), value) for host, value in values if value is not None))


def of_fleet(members: Membership, config: ClusterConfig, clock: Clock) -> Iterator[Gauge]:
    """States of the hosts, and the pause."""
    pause = config.known_pause
    yield Gauge('ringfleet_host_state', 'Whether a host is in this state.', ('host', 'state'),
                tuple(((row.host, state), row.state == state)
                      for row in members.hosts() for state in STATES))
    yield _single('ringfleet_fleet_paused', 'Whether the fleet is paused.', bool(pause.reason))
    yield _single('ringfleet_fleet_pause_age_seconds',
                  'Seconds since the fleet was paused; 0 if it is not.',
                  max(0, clock.wall() - pause.since_at) / 1000.0 if pause.reason else 0.0)
    yield _single('ringfleet_watcher_registered', 'Whether this host is registered as a member.',
                  members.registered)


def of_liveness(members: Membership, detector: FailureDetector, heartbeats: Heartbeats,
                hints: Hints, clock: Clock) -> Iterator[Gauge]:
    """The other hosts, as this one sees them."""
    rows, suspects, now = members.hosts(), detector.suspects(), clock.wall()
    hosts = [row.host for row in rows]
    active = [row.host for row in rows if row.state in MEMBERS]
    yield Gauge('ringfleet_host_liveness',
                'Liveness of a host as seen by this one; 1 for the current status.',
                ('host', 'status'), tuple(((row.host, detector.judgement(row).status), 1)
                                          for row in rows if row.state != LEFT))
    yield _by_host('ringfleet_host_suspected', 'Whether this host suspects another one.',
                   ((host, host in suspects) for host in active))
    yield _by_host('ringfleet_host_heard_directly',
                   'Whether the UDP messages of another host arrive here.',
                   ((host, hints.hears(host)) for host in active if host != hints.host))
    yield _single('ringfleet_detector_suspended', 'Whether the failure detector of this host is '
                  'suspended, for example after a pause.', bool(detector.detector_suspended()))
    yield _by_host('ringfleet_host_heartbeat_age_seconds',
                   'Seconds since the heartbeat of a host last changed.',
                   ((host, heartbeats.ages_of(host)[0]) for host in hosts))
    yield _by_host('ringfleet_host_clock_ahead_seconds', 'Seconds by which the clock of a host is '
                   'at least ahead of this one; negative if it is behind.',
                   ((host, heartbeats.clock_ahead_s(host)) for host in hosts))
    yield _by_host('ringfleet_host_repair_age_seconds',
                   'Seconds since the last full repair of the ring node of a host.',
                   ((host, last_repair.age_s(heartbeats.heartbeat_of(host), now))
                    for host in hosts))


def of_docker(engine_watch: EngineWatch, applications: Applications) -> Iterator[Gauge]:
    """What is wrong with Docker and the applications of this host."""
    yield _single('ringfleet_docker_silent_seconds',
                  'Seconds since Docker does not answer on this host; 0 if it does.',
                  engine_watch.silent_s())
    yield Gauge('ringfleet_workload_troubled', 'Workloads of this host that should run and do not, '
                'crash or are unhealthy, 1 for each.', ('workload', 'state'),
                tuple((item, 1) for item in applications.troubled().items()))


def of_leases(members: Membership, lease_watch: ExpiryWatch) -> Iterator[Gauge]:
    """The leases of all hosts."""
    leased = [row for row in members.hosts() if row.renewals]
    yield _by_host('ringfleet_host_lease_age_seconds',
                   'Seconds since this host saw the last renewal of the lease of a host.',
                   ((row.host, lease_watch.age_s(row)) for row in leased))
    yield _by_host('ringfleet_host_lease_expired',
                   'Whether the lease of a host was marked as expired.',
                   ((row.host, row.lease_expired) for row in leased))


def of_workloads(view: Snapshot) -> Iterator[Gauge]:
    """The applications of this host."""
    counts = Counter(view.statuses.values())
    yield Gauge('ringfleet_workloads', 'Managed workloads of this host by status.', ('status',),
                tuple(((status,), counts[status]) for status in sorted({OURS, *counts})))
    yield _single('ringfleet_workloads_pinned', 'Managed workloads of this host that cannot move.',
                  len(view.pinned))
    yield Gauge('ringfleet_workload_missing', 'Workloads of this host that are missing, 1 for '
                'each.', ('workload',), tuple(((name,), 1) for name in view.missing))


def of_moves(migrations: MigrationController, clock: Clock) -> Iterator[Gauge]:
    """The open moves."""
    ages = [max(0, clock.wall() - made_at(ident)) / 1000.0 for ident in migrations.open]
    yield _single('ringfleet_moves_open', 'Open moves in which this host takes part.', len(ages))
    yield _single('ringfleet_moves_open_oldest_age_seconds',
                  'Age of the oldest of these moves, 0 if there is none.', max(ages, default=0.0))


def of_images(images: ImagePrefetcher) -> Iterator[Gauge]:
    """The images that are copied ahead."""
    missing = Counter(backup for _image, backup, _why in images.missing)
    backups: Sequence[str] = images.backups
    yield Gauge('ringfleet_images_to_prefetch',
                'Images that containers of this host need and this backup does not have.',
                ('backup',), tuple(((backup,), missing[backup]) for backup in backups))


def of_standby(standby: StandbyCopier, clock: Clock) -> Iterator[Gauge]:
    """The standby copies of this host's applications."""
    now = clock.wall()
    yield Gauge('ringfleet_standby_copy_age_seconds',
                'Age of the last copy of the data of a workload on this backup.',
                ('workload', 'backup'), tuple((key, max(0, now - at) / 1000.0)
                                              for key, at in sorted(standby.taken.all().items())))
    yield Gauge('ringfleet_standby_copy_failed',
                'Whether the last copy of the data of a workload to this backup failed.',
                ('workload', 'backup'), tuple((key, 1) for key in sorted(standby.problems())))


def of_history(keeper: Keeper, clock: Clock) -> Iterator[Gauge]:
    """The restore points of the applications whose standby copies this host has."""
    now = clock.wall()
    yield Gauge('ringfleet_restore_point_age_seconds',
                'Time since the newest restore point on this host last had the data of a workload.',
                ('workload',), tuple(((name,), max(0, now - at) / 1000.0)
                                     for name, at in sorted(keeper.newest.all().items())))
    counts = Counter(each.name for each in keeper.repository.points() if each.has_data)
    yield Gauge('ringfleet_restore_points', 'Restore points with data of a workload on this host.',
                ('workload',), tuple(((name,), count) for name, count in sorted(counts.items())))


def of_rehearsals(rehearsal: Rehearsal, host: str) -> Iterator[Gauge]:
    """The failovers that would not work."""
    yield Gauge('ringfleet_failover_impossible', 'Applications of this host that no other host '
                'could start now, 1 for each.', ('workload',),
                tuple(((name,), 1) for name in rehearsal.without_backup()))
    yield Gauge('ringfleet_failover_refused', 'Why this host could not start an application of '
                'another host now, 1 for each.', ('workload', 'target', 'reason'),
                tuple(((name, host, '; '.join(reasons)), 1)
                      for name, reasons in sorted(rehearsal.reasons().items())))


def of_replicas(replicas: Replicas) -> Iterator[Gauge]:
    """The applications with replicas."""
    found, samples = replicas.describe(), list[tuple[tuple[str, str], int]]()
    normal = replicas.hosts().normal if found else frozenset()
    for name, each in found.items():
        known = replicas.sets.known[name]
        # With "all", hosts that refuse a replica count too, but not those that labels exclude.
        hosts = known.replicas.keys() | normal.intersection(known.refused)
        samples += [((name, 'wanted'), len(hosts) if known.wanted == ALL else known.wanted),
                    ((name, 'healthy'), each['healthy']),
                    ((name, 'updated'), sum(one['updated'] for one in each['replicas']))]
    yield Gauge('ringfleet_replicas', 'Replicas of an application: wanted, healthy and updated.',
                ('workload', 'kind'), tuple(samples))


def of_failovers(failover: FailoverController, arming: Arming,
                 tolerance: Sequence[int]) -> Iterator[Gauge]:
    """:param tolerance: the last counted number of hosts that may fail, or nothing."""
    yield _single('ringfleet_failover_armed', 'Whether the loss of a host leads to a failover.',
                  not arming.known_not_armed_reason())
    yield Gauge('ringfleet_failover_tolerance',
                'Number of further hosts that the fleet can lose, updated every minute.', (),
                tuple(((), hosts) for hosts in tolerance))
    yield Gauge('ringfleet_failover_pending', 'Workloads whose failover this host coordinates and '
                'that still wait, by what they wait for.', ('workload', 'kind'),
                tuple((each, 1) for each in sorted(failover.kinds.items())))


def of_fence_agents(agents: Agents) -> Iterator[Gauge]:
    """The programs that switch hosts off."""
    yield _by_host('ringfleet_fence_agent_works',
                   'Whether the fence agent of a host passed its last test.',
                   ((host, not failure) for host, failure in agents.results()))


def of_watcher(loop: Loop, host: str, version: str) -> Iterator[Gauge]:
    """The watcher itself."""
    failures = loop.failures()
    yield Gauge('ringfleet_task_failing', 'Whether the last run of a task of the loop failed.',
                ('task',), tuple(((name,), name in failures) for name in loop.names))
    yield Gauge('ringfleet_watcher_info', 'Name and version of this watcher.', ('host', 'version'),
                (((host, version), 1),))
