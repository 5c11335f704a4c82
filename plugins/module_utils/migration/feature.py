# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Sets up moves, the scheduler, and requests between hosts, which are stored in the same table as moves."""
from __future__ import annotations

from ..hints.message import MOVES
from ..lib.ids import made_at
from ..names import DRILL
from ..observability.hooks import FAILOVER_DONE
from ..observability.prometheus import Gauge
from ..rpc.peers import PeerRequests
from ..scheduler.cooldown import DOWN
from ..scheduler.decision_log import DecisionLog
from ..store.recent_rows import RecentRows
from . import state_machine
from .api import MigrationApi
from .cluster_snapshot import ClusterSnapshot
from .context import Context
from .controller import MigrationController

# Seconds between checks for moves if none is open. The heartbeat loop triggers a check when another host adds one.
_IDLE_S = 10.0
# While hints arrive from all hosts, the list of open moves is read only this often, in case one was lost twice.
_LOST_HINT_S = 3.0


def install(core):
    """Adds ``scheduler``, ``decisions``, ``move_context`` and ``migrations``."""
    settings = core.settings
    core.scheduler = ClusterSnapshot(core.store, core.members, core.heartbeats, core.config.weights, core.clock)
    core.decisions = DecisionLog(core.store, core.clock, core.new_id, core.host, core.pool('decisions', 2))

    def ended(what, outcome):
        if what.name == DRILL:
            # Alerts count failovers and aborted moves.
            return
        core.metrics.move_ended(what.trigger, outcome)
        if outcome in (state_machine.DONE, state_machine.UNHEALTHY):
            core.decisions.forget(what.name)
            if what.trigger == DOWN:
                core.hooks.tell(FAILOVER_DONE, what.source, what.name, what.target, outcome)

    core.move_context = Context(
        core.host, settings, RecentRows(core.store, core.clock), core.engine, core.workloads, core.records, core.clock, core.key, core.transfer, core.events,
        core.new_id, core.load.host, core.free_disk, core.load.report, core.members.hosts, core.scheduler, ended, core.start_gate, core.decisions, core.mesh,
        core.shared_networks, core.giving_away, core.last_run, core.prepared, core.reconciler.stopping, core.lock(), core.lock(), core.surroundings)
    core.migrations = MigrationController(core.move_context, core.pool('moves', 32), core.log, lambda: core.hurry('moves'), lambda: core.detector.alerted)
    requests = PeerRequests(core.store, core.clock, core.peer_api, core.host, core.pool('requests', 4), core.log)

    def poll():
        before, drained = core.migrations.open, core.migrations.plain_drains()
        for ident in set(before) - set(core.migrations.poll(_LOST_HINT_S if core.hints.hears_all() else 0.0)):
            core.passes.move_ended(drained.get(ident, ''))
            core.loop.hurry('drain')
        requests.run(core.migrations.requests)
        core.load.note_work()

    core.loop.every(lambda: settings.poll_busy_s if core.migrations.open or core.detector.alerted else _IDLE_S, 'moves', poll)
    core.store.unlisted = core.migrations.unlisted
    core.hints.on_subject(MOVES, core.migrations.hinted)
    core.loop.status(lambda: ['moves open: %s' % ', '.join(core.migrations.open)] if core.migrations.open else [])
    core.busy.append(lambda: ('a move',) if core.migrations.active else ())
    core.metrics.watch(lambda: _gauges(core))
    core.api.register(MigrationApi(core))


def _gauges(core):
    ages = [max(0, core.clock.wall() - made_at(ident)) / 1000.0 for ident in core.migrations.open]
    yield Gauge('ringfleet_moves_open', 'Open moves in which this host takes part.', (), (((), len(ages)),))
    yield Gauge('ringfleet_moves_open_oldest_age_seconds', 'Age of the oldest of these moves, 0 if there is none.', (), (((), max(ages, default=0.0)),))
