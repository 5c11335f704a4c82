# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Registers the shared state of the fleet: hosts, events, fleet-wide settings and planned maintenance."""
from __future__ import annotations

from ..hints.message import HOSTS, WORKLOADS
from ..lib.timestamps import time_of
from ..observability.hooks import HOST_RETURNED
from ..observability.prometheus import Gauge
from .config import ClusterConfig
from .drain_request import Drains
from .events import OF_HOSTS, ClusterEvents
from .host_attributes import HostAttributes
from .host_states import STATES
from .maintenance_api import MaintenanceApi
from .membership import Membership

_MEMBERS_S = 5.0
_EVENTS_S = 5.0


def install(core):
    """Adds ``members``, ``events``, ``config`` and ``drains``."""
    core.events = ClusterEvents(core.store, core.clock, core.host, core.new_id, core.hints.broadcast)
    core.drains = Drains(core.store)
    core.members = Membership(core.store, core.clock, core.events, core.me, core.drains)
    core.config = ClusterConfig(core.store)
    attributes = HostAttributes(core.settings, core.engine)

    def refresh():
        facts = attributes.known()
        if not core.members.has_registered(facts):
            core.members.register(facts)
            if core.members.returned():
                core.hooks.tell(HOST_RETURNED, core.host, reason='it was marked down')
        core.transfer.admit(core.members.refresh())

    def receive():
        events = core.events.receive()
        if events:
            core.metrics.heard(events)
            core.reconciler.dirty = True
        if any(each.kind in OF_HOSTS for each in events):
            core.loop.hurry('members')

    core.loop.every(lambda: _MEMBERS_S if core.members.registered else 1.0, 'members', refresh)
    core.loop.every(_EVENTS_S, 'events', receive)
    core.hints.on(HOSTS, lambda: core.hurry('members', 'drain', 'replicas', 'shared networks'))
    core.hints.on(WORKLOADS, core.look_again)
    core.loop.every(1.0, 'hook', core.hooks.run)
    core.loop.status(lambda: _status(core))
    core.metrics.watch(lambda: _gauges(core))
    core.api.register(MaintenanceApi(core))


def _status(core):
    yield from ('in maintenance: %s until %s' % (row.host, time_of(row.maintenance_until)) for row in core.members.in_maintenance())
    if core.config.known_pause.reason:
        yield 'the fleet is paused: %s' % core.config.known_pause.reason


def _gauges(core):
    rows, pause = core.members.hosts(), core.config.known_pause
    age_s = max(0, core.clock.wall() - pause.since_at) / 1000.0 if pause.reason else 0.0
    yield Gauge('ringfleet_host_state', 'Whether a host is in this state.', ('host', 'state'), tuple(
        ((row.host, state), row.state == state) for row in rows for state in STATES))
    yield Gauge('ringfleet_fleet_paused', 'Whether the fleet is paused.', (), (((), bool(pause.reason)),))
    yield Gauge('ringfleet_fleet_pause_age_seconds', 'Seconds since the fleet was paused; 0 if it is not.', (), (((), age_s),))
    yield Gauge('ringfleet_watcher_registered', 'Whether this host is registered as a member.', (), (((), core.members.registered),))
