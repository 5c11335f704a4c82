# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Registers leases and fencing, which keep exclusive workloads from running twice."""
from __future__ import annotations

from ..cluster.host_states import LEFT
from ..detector.loss_vote import too_few
from ..guard.orders import ContactTerms
from ..observability.prometheus import Gauge
from .controller import LeaseController
from .expiry_watch import ExpiryWatch
from .failsafe import Failsafe
from .failsafe_time import FailsafeTime
from .fencing import Fencing
from .giving_away import GivingAway
from .lease import Lease
from .lease_rules import short_terms
from .own_stops import OwnStops
from .start_alone import StartAlone
from .start_gate import StartGate
from .without_docker import WithoutDocker

_POLL_S = 0.25


def install(core):
    """Adds ``lease``, ``lease_watch``, ``start_gate``, ``leases``, ``failsafe_time``, ``without_docker`` and ``giving_away``."""
    fencing = Fencing(core.post, core.me.boot_id, core.clock)

    def few():
        return too_few(core.members.hosts()) if core.members.hosts() else None

    def contact_terms(start):
        if not core.fence:
            return None
        contact_s, renewal_s = short_terms(core.settings)
        return ContactTerms(start + renewal_s, contact_s, tuple(row.address for row in core.members.hosts() if row.host != core.host and row.state != LEFT))

    core.lease = Lease(core.store, core.clock, core.settings, fencing, few, core.look_again, core.log, contact_terms)
    core.lease_watch = ExpiryWatch(core)
    core.start_gate = StartGate(core.host, core.store, core.workloads, core.lease, fencing, OwnStops(core.records, core.clock, core.log), core.log)
    core.leases = LeaseController(core, fencing, core.pool('exclusive', 8))
    core.without_docker = WithoutDocker(core, fencing)
    core.giving_away = GivingAway(core, core.without_docker)
    jobs = core.pool('failsafe', 4)
    core.failsafe_time = FailsafeTime(core.records, jobs, core.log)
    failsafe = Failsafe(core.settings, core.clock, core.key, core.members, core.lease, core.lease_watch, core.routes, core.notice, jobs, core.failsafe_time.add)

    def renew():
        core.lease.run()
        return _POLL_S

    core.loop.apart('lease', renew)
    core.loop.apart('failsafe', failsafe.run)
    core.loop.after('workloads', 'exclusive', core.leases.run)
    core.loop.after('workloads', 'record of containers', core.without_docker.note)
    core.loop.after('workloads', 'released containers', core.without_docker.release)
    core.loop.every(1.0, 'leases', core.members.only(core.lease_watch.run))
    core.loop.every(1.0, 'fenced', core.leases.report_fenced)
    core.loop.status(lambda: [core.leases.message()])
    core.api.register(StartAlone(core, fencing))
    core.metrics.watch(lambda: _gauges(core))


def _gauges(core):
    leased = [row for row in core.members.hosts() if row.renewals]
    ages = ((row.host, core.lease_watch.age_s(row)) for row in leased)
    yield Gauge('ringfleet_host_lease_age_seconds', 'Seconds since this host saw the last renewal of the lease of a host.', ('host',),
                tuple(((host,), age_s) for host, age_s in ages if age_s is not None))
    yield Gauge('ringfleet_host_lease_expired', 'Whether the lease of a host was marked as expired.', ('host',),
                tuple(((row.host,), row.lease_expired) for row in leased))
