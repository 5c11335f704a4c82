# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Registers load sampling. It runs on a worker thread, since reading logs may take long."""
from __future__ import annotations

from dataclasses import replace

from ..observability.prometheus import Gauge
from .applications import Applications
from .condition import UNKNOWN
from .controller import LoadMonitor
from .engine_watch import EngineWatch
from .host import HostSampler
from .inhibition import Inhibition
from .sampler import Sampler

_MOST_STATES = 100


def install(core):
    """Adds ``load``, ``applications`` and ``engine_watch``."""
    inhibition = Inhibition(core.clock, lambda: tuple(text for busy in core.busy for text in busy()), core.store)
    sampler = Sampler(core.engine, core.cgroups, core.clock, core.host)
    core.load = LoadMonitor(HostSampler(core.cgroups), sampler, lambda: core.reconciler.view, core.clock, inhibition)

    # The reconciler is installed later.
    def missing():
        return core.reconciler.missing()

    def rows():
        return core.reconciler.view.rows.values()

    core.applications = Applications(lambda: core.reconciler.view, missing, sampler.health, core.clock)
    core.engine_watch = EngineWatch(rows, core.store, core.clock, core.host)

    def sample():
        # Until the workloads are known, the reports of the former watcher stay.
        is_known = core.reconciler.last_run_at is not None
        core.load.sample()
        core.applications.update()
        if core.members.registered and is_known:
            core.heartbeats.share()

    core.loop.every(core.settings.sample_s, 'sample', sample, core.pool('sampling', 1))
    core.loop.apart('own problems', core.own_problems.update)
    core.own_problems.watch(core.engine_watch.problems)
    core.own_problems.watch(lambda: [] if core.engine_watch.silent_s() else core.applications.problems())
    core.metrics.watch(lambda: _gauges(core))
    core.api.add('load.host', lambda: _announced(core))
    core.api.add('load.reports', lambda: core.load.reports_to_share(core.heartbeats.shared or {}))


def _announced(core):
    """The HostLoad for heartbeats."""
    former, tunnel = core.heartbeats.former, core.tunnel
    # Until a restarted watcher knows a value, it repeats the former one. Otherwise the other hosts would remove their helpers and stop encrypting.
    addresses, key, refuses = (tunnel.addresses, tunnel.key, tunnel.refuses) if tunnel.is_known else (
        former.addresses, former.tunnel_key, former.refuses_tunnel)
    return replace(core.load.host(), problems=core.own_problems.for_heartbeat(), states=states_of(core),
                   rehearsed=core.rehearsal.number or former.rehearsed, shared=core.shared_networks.number or former.shared,
                   addresses=addresses, tunnel_key=key, refuses_tunnel=refuses, replicas=core.replicas.sets.announced(), fence_agent=core.fence_agents.number)


def states_of(core):
    """{workload: its state} of those on this host that do not just run, limited in number so that heartbeats stay small. ``*`` stands for all workloads."""
    return {'*': UNKNOWN} if core.engine_watch.silent_s() else dict(list(core.applications.states().items())[:_MOST_STATES])


def _gauges(core):
    yield Gauge('ringfleet_docker_silent_seconds', 'Seconds since Docker does not answer on this host; 0 if it does.', (),
                (((), core.engine_watch.silent_s()),))
    yield Gauge('ringfleet_workload_troubled', 'Workloads of this host that should run and do not, crash or are unhealthy, 1 for each.',
                ('workload', 'state'), tuple((item, 1) for item in core.applications.troubled().items()))
