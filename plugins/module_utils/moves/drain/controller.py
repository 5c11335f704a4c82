# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Drains this host: moves its workloads away, a few at a time and exclusive ones last, until none is left.

It decides by rows, open moves and the drain request in the table ``fleet`` alone. So the drain survives a restart of the watcher, a reboot of
the host and the end of the playbook that requested it. It continues while the fleet is paused, since a person requested it.
"""
from __future__ import annotations

from collections.abc import Callable

from ...cluster.config import ClusterConfig
from ...cluster.drain_request import Blockers, Drain, Drains
from ...cluster.events import DRAINED as DRAINED_EVENT
from ...cluster.events import LEAVING as LEAVING_EVENT
from ...cluster.events import ClusterEvents
from ...cluster.host_states import DRAINED, LEAVING, WATCHER, moved
from ...cluster.last_pass import LastPass
from ...cluster.load.controller import LoadMonitor
from ...cluster.locks.lock import lock_of
from ...cluster.membership import Membership
from ...cluster.scheduler.cooldown import DRAIN
from ...cluster.scheduler.decision_log import Considered, DecisionLog
from ...cluster.scheduler.evacuate import Leaver, order
from ...errors import Conflict
from ...lib.clock import Clock
from ...lib.fingerprint import without_figures
from ...lib.time_slice import TimeSlice
from ...lib.workers import Hurry
from ...model import HostRow, WorkloadRow
from ...names import is_replica
from ...rpc.peers import is_move
from ...settings import Settings
from ...store.interface import Store
from ..migration import state_machine
from ..migration.cluster_snapshot import FEW_REPORTS, ClusterSnapshot, need_of
from ..migration.controller import MigrationController
from ..migration.planner import choice_for
from ..migration.request import MoveRequest, last_of, send
from ..migration.target_backoff import Failures

# Used when a crash came between the change of the host's state and the drain request.
DEADLINE_S = 3600
# Time before a move that was declined or failed is requested again.
_AGAIN_S = 30.0
# Time between two checks whether a drained host is still empty.
_CALM_S = 5.0
# How long an empty host waits for Docker to list its containers.
_LOOK_S = 30.0
# {new state: (event, its detail)}.
_EVENTS = {DRAINED: (DRAINED_EVENT, ''), LEAVING: (LEAVING_EVENT, 'it has applications again')}


class DrainController:
    """Drains the host that it runs on."""

    def __init__(self, *, clock: Clock, config: ClusterConfig, decisions: DecisionLog, drains: Drains, events: ClusterEvents, hurry: Hurry, last_pass: LastPass,
                 load: LoadMonitor, members: Membership, migrations: MigrationController, new_id: Callable[[], str],
                 replica_blocker: Callable[[str], tuple[str, str]],
                 scheduler: ClusterSnapshot, settings: Settings, store: Store):
        self._clock = clock
        self._config = config
        self._decisions = decisions
        self._drains = drains
        self._events = events
        self._hurry = hurry
        self._last_pass = last_pass
        self._load = load
        self._members = members
        self._migrations = migrations
        self._new_id = new_id
        self._replica_blocker = replica_blocker
        self._scheduler = scheduler
        self._settings = settings
        self._store = store
        self._tried = {}
        # {id of a move that was requested and has failed: the MoveRow of its last attempt}
        self._aborted = {}
        self._failures = Failures(clock)
        self._published = None
        self._due = 0.0
        # Ids of the open moves if all workloads are in them. Until the last one ends, there is nothing to decide.
        self._awaited = None
        self._time = TimeSlice(clock)
        # Since when this host is leaving, None while it is not.
        self._since = None
        self.message = ''

    def run(self):
        """Advance the drain if this host is leaving. Raises as the store does; the next pass continues from there."""
        me = self._settings.host
        own, now = self._members.own(), self._clock.monotonic()
        self._since = (self._since or now) if own is not None and own.state == LEAVING else None
        if own is None or own.state not in (LEAVING, DRAINED):
            self._tried, self._aborted, self._published, self.message = {}, {}, None, ''
            self._failures.clear()
            return
        if now < self._due and (own.state == DRAINED or self._migrations.open and set(self._migrations.open) <= set(self._awaited or ())):
            return
        self._due, self._awaited = now + _CALM_S, None
        self._time.begin()
        found = self._store.scan(WorkloadRow)
        rows = [row for row in found if me in (row.owner, row.move_to)]
        moving = self._moving()
        if not rows and not moving:
            if own.state == LEAVING and self._awaits_arrivals(own):
                return
            self._become(own, DRAINED)
            self.message = 'drained: this host has no applications and accepts none'
            return
        if own.state == DRAINED:
            self._become(own, LEAVING)
        owned = [row for row in rows if row.owner == me and not is_replica(row.name)]
        if all(row.name in moving and not is_replica(row.name) for row in rows):
            self._awaited = self._migrations.open or None
        blockers = self._send(owned, moving, self._request(own), found) if any(row.name not in moving for row in owned) else {}
        blockers.update((row.name, self._replica_blocker(row.name)) for row in rows if is_replica(row.name))
        self._publish(blockers)
        texts = ['%d left' % sum(row.owner == me for row in rows)]
        if moving:
            texts.append('moving: %s' % ', '.join(sorted(moving)))
        texts.extend('%s stays (%s)' % (name, reason) for name, (reason, _remedy) in sorted(blockers.items()))
        self.message = 'leaving: %s' % '; '.join(texts)

    def _request(self, own):
        drain = self._drains.of(own.host)
        return drain if drain.started_at else Drain(own.by, own.since_at, own.since_at + DEADLINE_S * 1000)

    def _awaits_arrivals(self, own):
        """Whether this host may still adopt workloads that were started shortly before the drain. They must move, too."""
        last_pass = self._last_pass
        if last_pass.last_run_at is None or last_pass.last_run_at < self._since:
            self._last_pass.look_again()
            # Without Docker there is nothing to adopt, and a host with a broken Docker must be able to leave.
            return self._clock.monotonic() - self._since < _LOOK_S
        names = ', '.join(last_pass.view.arriving)
        if not names:
            return False
        self._publish({own.host: ('it is about to adopt %s' % names, 'Wait, or run "ringfleet status" there to see what this waits for.')})
        self.message = 'leaving: %s will be adopted and then moved' % names
        return True

    def _become(self, own, state):
        """Change the state of this host, unless its row has changed since it was read."""
        row = self._store.read(HostRow, own.host)
        if row is None or row.state != own.state or row.state == state:
            return
        try:
            self._store.swap(row, moved(row, state, WATCHER, own.host, self._clock.wall()))
        except Conflict:
            # The host was joined again or marked down just now. The next pass sees the new state.
            return
        if state == DRAINED:
            self._publish({})
        kind, detail = _EVENTS[state]
        self._events.send(kind, detail=detail)
        self._members.refresh()

    def _moving(self):
        """Names of the workloads in open moves of this host, including those whose move is only requested."""
        listed = self._store.open_moves(self._settings.host)
        return {each.name or ident for ident, each in listed.items() if is_move(ident)}

    def _send(self, owned, moving, drain, rows):
        """Request the next moves. Returns {workload: (reason, remedy)} of the workloads that stay for now.

        :param owned: WorkloadRows of this host. :param moving: names of the containers that are moving; those requested here are added.
        :param drain: the Drain. :param rows: all WorkloadRows.
        """
        me, now = self._settings.host, self._clock.wall()
        leavers = sorted(((Leaver(need_of(self._load.report(row.name), row.name, me), row.priority, row.exclusive), row) for row in owned),
                         key=lambda each: order(each[0]))
        # A committed move needs no slot: its workload is only watched until it is healthy, which costs this host nothing.
        slots = self._settings.drain_parallel - sum(row.name in moving for row in owned)
        weights, blockers, views = self._config.weights(), {}, None
        plain = any(not row.exclusive and row.name in moving for row in owned)
        for leaver, row in leavers:
            if row.name in moving or not self._knows_last(row.name) and not self._time.take():
                continue
            considered, failed = None, self._failed(row.name)
            blocker = self._immovable(row) or failed
            if blocker is None and now >= drain.deadline_at:
                blocker = ('the deadline passed before its move could start', 'Run the drain again with a longer deadline.')
            if blocker is None and slots > 0 and not (row.exclusive and plain) and self._time.take():
                request = self._request_for(row.name, drain)
                views = views or self._scheduler.views(me, self._scheduler.moving(me, FEW_REPORTS, rows))
                choice = choice_for(request, leaver.need, views, weights)
                if choice.host:
                    self._ask(request)
                    moving.add(row.name)
                    slots, plain = slots - 1, plain or not row.exclusive
                else:
                    blocker = (choice.reason, 'Make room on another host or add a host. The move is retried automatically.')
                    considered = Considered(choice, weights, leaver.need)
            if blocker is not None:
                blockers[row.name] = blocker
                if blocker is not failed:
                    # A failed move has its decision already, from when it was planned.
                    self._decisions.refuse(self._request_for(row.name, drain), blocker[0], considered)
        if self._time.is_cut:
            self._hurry('drain')
        return blockers

    def _immovable(self, row):
        """(reason, remedy) of a workload that no host could take now, or None."""
        view, lock = self._last_pass.view, lock_of(row, self._clock.wall())
        if row.name in view.pinned:
            return ('it cannot move (%s)' % '; '.join(view.pinned[row.name]), 'Create it on another host yourself and remove it here.')
        if lock is not None:
            return ('it is %s' % lock, 'Wait until the lock ends, or release it with workload_lock.')
        if row.name in view.missing:
            return ('it is missing here', 'It is recreated automatically if possible. Otherwise start it here under its name, or remove it.')
        return None

    def _failed(self, name):
        """(reason, remedy) of the last move of a workload if that failed and it is too early for the next one, or None."""
        ident, at = self._tried.get(name, ('', 0.0))
        last = self._aborted.get(ident) or last_of(self._store, ident, self._settings.host)
        if last is None or last.source_step != state_machine.ABORTED:
            return None
        self._aborted[ident] = last
        self._failures.note(last)
        if self._clock.monotonic() - at >= _AGAIN_S:
            return None
        return (last.source_note, 'See "ringfleet moves" for details. The move is retried automatically.')

    def _knows_last(self, name):
        """Whether ``_failed`` needs no request to the ring."""
        return name not in self._tried or self._tried[name][0] in self._aborted

    def _request_for(self, name, drain):
        host = self._settings.host
        return MoveRequest(name, host, by='the drain of %s' % host, trigger=DRAIN, failed=self._failures.hosts(name), avoid=drain.avoid,
                           reasons=('host %s is being drained' % host,))

    def _ask(self, request):
        ident = self._new_id()
        self._tried[request.name] = (ident, self._clock.monotonic())
        send(self._store, ident, request)
        self._hurry('moves')

    def _publish(self, blockers):
        """Share the blockers with the other hosts when they changed. Different numbers in the same text are no change."""
        bare = {name: without_figures(reason) for name, (reason, _remedy) in blockers.items()}
        if bare == self._published:
            return
        try:
            self._drains.set_blockers(self._settings.host, Blockers({name: list(each) for name, each in blockers.items()}))
        except Conflict:
            # The drain was undone just now. The next pass sees that.
            return
        self._published = bare
