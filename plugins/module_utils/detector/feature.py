# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Registers the failure detector: the heartbeat loop and the probes of the other hosts."""
from __future__ import annotations

import contextlib

from ..cluster.host_states import LEFT, MEMBERS
from ..errors import StoreError
from ..hints.message import HEARTBEATS, NEWS
from ..observability.prometheus import Gauge
from ..store import last_repair
from ..store.partitioner import token_of
from .controller import HeartbeatRounds
from .detector import FailureDetector
from .heartbeats import Heartbeats
from .outage import LastOutage
from .probes import Routes

# For a task that hints start.
_RARELY_S = 3600.0


def install(core):
    """Adds ``routes``, ``heartbeats`` and ``detector``."""
    def observations():
        return {'routes': core.routes.all(), 'suspects': core.detector.suspects(), 'detector_suspended': core.detector.detector_suspended(),
                'repaired_at': last_repair.repaired_at(core.settings.repaired_file)}

    def is_apart(address):
        return core.ring.is_apart(address)

    probes = core.pool('probes', 4)
    core.routes = Routes(core.settings.guard_port, core.clock, core.probe)
    core.heartbeats = Heartbeats(core.store, core.api, core.clock, core.settings, core.me.boot_id, core.version, observations, core.hints)
    core.detector = FailureDetector(core.heartbeats, core.routes, core.members, core.clock, core.settings, token_of,
                                    LastOutage(core.records, core.clock, core.log), is_apart)

    def measure():
        # On a worker, because a host that does not answer blocks until the timeout.
        others = [row for row in core.members.hosts() if row.host != core.host and row.state in MEMBERS]
        probes.start('routes', lambda: core.routes.measure(others))

    def read_news():
        # The next round reads them again, and reports the error.
        with contextlib.suppress(StoreError):
            core.heartbeats.read_news()
            core.hurry('failover', 'replicas', 'shared networks')

    rounds = HeartbeatRounds(core, probes)
    core.loop.apart('heartbeats', rounds.tend)
    core.loop.apart('direct heartbeats', rounds.beat)
    core.loop.every(_RARELY_S, 'news', read_news, core.pool('news', 1))
    core.hints.on(NEWS, rounds.expect_news)
    core.hints.on(HEARTBEATS, lambda: core.hurry('news'))
    core.loop.every(lambda: core.settings.probe_s if len(core.members.hosts()) > 1 else 1.0, 'routes', measure)
    core.loop.status(lambda: _status(core))
    core.metrics.watch(lambda: _gauges(core))


def _status(core):
    suspects, clocks = core.detector.suspects(), core.heartbeats.clocks_off()
    if suspects:
        yield 'suspected: %s' % ', '.join(suspects)
    if clocks:
        yield 'clock off: %s' % ', '.join(clocks)


def _gauges(core):
    rows, suspects, now = core.members.hosts(), core.detector.suspects(), core.clock.wall()
    repairs = ((row.host, last_repair.age_s(core.heartbeats.heartbeat_of(row.host), now)) for row in rows)
    clocks = ((row.host, core.heartbeats.clock_ahead_s(row.host)) for row in rows)
    ages = ((row.host, core.heartbeats.ages_of(row.host)[0]) for row in rows)
    yield Gauge('ringfleet_host_liveness', 'Liveness of a host as seen by this one; 1 for the current status.', ('host', 'status'), tuple(
        ((row.host, core.detector.judgement(row).status), 1) for row in rows if row.state != LEFT))
    yield Gauge('ringfleet_host_suspected', 'Whether this host suspects another one.', ('host',), tuple(
        ((row.host,), row.host in suspects) for row in rows if row.state in MEMBERS))
    yield Gauge('ringfleet_host_heard_directly', 'Whether the UDP messages of another host arrive here.', ('host',), tuple(
        ((row.host,), core.hints.hears(row.host)) for row in rows if row.state in MEMBERS and row.host != core.host))
    yield Gauge('ringfleet_detector_suspended', 'Whether the failure detector of this host is suspended, for example after a pause.', (),
                (((), bool(core.detector.detector_suspended())),))
    yield Gauge('ringfleet_host_heartbeat_age_seconds', 'Seconds since the heartbeat of a host last changed.', ('host',), _known(ages))
    yield Gauge('ringfleet_host_clock_ahead_seconds', 'Seconds by which the clock of a host is at least ahead of this one; negative if it is behind.',
                ('host',), _known(clocks))
    yield Gauge('ringfleet_host_repair_age_seconds', 'Seconds since the last full repair of the ring node of a host.', ('host',), _known(repairs))


def _known(pairs):
    """The samples of a gauge by host, without unknown values."""
    return tuple(((host,), value) for host, value in pairs if value is not None)
