# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Registers the failover of workloads whose host is down."""
from __future__ import annotations

from ..observability.prometheus import Gauge
from .api import FailoverApi
from .controller import FailoverController
from .dead_docker import DeadDocker
from .early_plans import EarlyPlans
from .forecast import tolerance_of
from .lost_data import LostData
from .pending import PendingWorkloads
from .preparation import Preparation

_TOLERANCE_S = 60.0
_LOST_S = 10.0
_DOCKER_S = 5.0
# The failure detector starts this task when a host becomes quiet.
_EARLY_PLANS_S = 3600.0


def install(core):
    """Adds ``pending``, ``early_plans`` and ``failover``."""
    core.pending = PendingWorkloads(core)
    core.failover = FailoverController(core)
    tolerance = []

    def count_tolerance():
        tolerance.clear()
        tolerance.append(tolerance_of(core).hosts)

    def report_to_hook():
        rows = core.reconciler.view.rows
        core.hooks.pending({name: (rows[name].owner if name in rows else '', why) for name, why in core.failover.reasons.items()})

    core.loop.every(1.0, 'failover', core.members.only(core.failover.run))
    core.early_plans, preparation = EarlyPlans(core), Preparation(core)
    core.loop.every(_EARLY_PLANS_S, 'early plans', core.members.only(core.early_plans.run), core.pool('early plans', 1))
    core.loop.every(1.0, 'prepared containers', preparation.clean)
    core.peer_api.register(preparation)
    core.loop.every(_LOST_S, 'lost data', core.members.only(LostData(core).run), core.pool('lost data', 1))
    docker = DeadDocker(core)
    core.loop.every(_DOCKER_S, 'dead Docker', core.members.only(docker.run), core.pool('dead Docker', 1))
    core.own_problems.watch(docker.problems)
    core.loop.every(1.0, 'pending workloads', report_to_hook)
    core.loop.every(lambda: _TOLERANCE_S if core.members.registered else 1.0, 'tolerance', core.members.only(count_tolerance))
    core.loop.status(lambda: ['pending: %s (%s)' % item for item in sorted(core.failover.pending.items())])
    core.metrics.watch(lambda: _gauges(core.failover, tolerance))
    core.api.register(FailoverApi(core))


def _gauges(failover, tolerance):
    yield Gauge('ringfleet_failover_armed', 'Whether the loss of a host leads to a failover.', (), (((), not failover.known_not_armed_reason()),))
    yield Gauge('ringfleet_failover_tolerance', 'Number of further hosts that the fleet can lose, updated every minute.', (),
                tuple(((), hosts) for hosts in tolerance))
    yield Gauge('ringfleet_failover_pending', 'Workloads whose failover this host coordinates and that still wait, by what they wait for.',
                ('workload', 'kind'), tuple((each, 1) for each in sorted(failover.kinds.items())))
