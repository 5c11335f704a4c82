# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Fails over the workloads of hosts that are down. The host that detects a failure claims the failed host and coordinates its failover.

The claim is one conditional write on the failed host's row. The host that marks a lease as expired (cluster/leases/expiry_watch.py) becomes
coordinator too; unless the owner of that lease is down as well, it fails over exclusive workloads only. A coordinator decides by rows and
open moves alone, and every step can be repeated, so its successor continues where it stopped.
"""
from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from itertools import groupby

from ..cluster.arming import Arming
from ..cluster.detector.detector import FailureDetector
from ..cluster.events import DOWN as DOWN_EVENT
from ..cluster.events import ClusterEvents
from ..cluster.host_marks import HostMarks
from ..cluster.host_states import DOWN, MEMBERS, OBSERVER, moved
from ..cluster.last_pass import LastPass
from ..cluster.leases import lease_rules
from ..cluster.leases.expiry_watch import ExpiryWatch
from ..cluster.membership import Membership
from ..cluster.scheduler.cooldown import DRAIN
from ..cluster.scheduler.decision_log import DecisionLog
from ..cluster.scheduler.evacuate import pinned
from ..cluster.takeover import is_replacing
from ..lib.bulk import for_many
from ..lib.clock import Clock
from ..lib.observability.hooks import HOST_DOWN, Hooks
from ..lib.workers import Hurry, Workers
from ..model import FAILOVER, RUNNING, HostRow, WorkloadRow
from ..moves.migration import state_machine
from ..moves.migration.controller import MigrationController
from ..moves.migration.request import coordinator_of, readable_plan
from ..names import is_replica
from ..settings import Settings
from ..store.interface import Store
from .copy_delay import CopyDelay
from .pending import (
    ITS_HOST,
    ITS_LEASE,
    MOVING,
    NO_LEASE,
    NOT_ARMED,
    OTHERS,
    PRIORITY_FIRST,
    ROOM_IS_SHORT,
    STOPPED,
    STOPPED_BY_USER,
    UNDER_WAY,
    PendingWorkloads,
    Wait,
)
from .reschedule import Rescheduler, request_for
from .room import Room

# Time between two passes while nothing changes.
_CALM_S = 5.0
# After claims that took so long together, other tasks have their turn before the workloads are placed.
_CLAIMS_S = 0.3
_LONG_S = 0.8
_FEW_HOSTS = 2
# The longest time for which a workload keeps those of lower priority waiting.
_PATIENCE_S = 60.0
# Kinds of waiting that are recorded as decisions here. "No place" is recorded with its candidates by the planner, the others are not final.
_DECIDED = frozenset((ITS_HOST, STOPPED, ITS_LEASE, NOT_ARMED))
# Steps of a target that has admitted the workload and has its image: the move needs no other host.
_HAS_ROOM = frozenset((state_machine.IMAGE_READY, state_machine.CREATED, state_machine.STARTED, state_machine.COMMITTED, state_machine.HEALTHY,
                       state_machine.UNHEALTHY, state_machine.STUCK, state_machine.DONE))


class FailoverController:
    """Claims failed hosts and coordinates their failover."""

    def __init__(self, *, arming: Arming, clock: Clock, copy_delay: CopyDelay, decisions: DecisionLog, detector: FailureDetector, events: ClusterEvents,
                 hooks: Hooks, hurry: Hurry, last_pass: LastPass, lease_watch: ExpiryWatch, members: Membership, migrations: MigrationController,
                 new_pool: Callable[[str, int], Workers], pending_workloads: PendingWorkloads, placing: Rescheduler, room: Room, settings: Settings,
                 store: Store):
        self._arming = arming
        self._clock = clock
        self._decisions = decisions
        self._detector = detector
        self._events = events
        self._hooks = hooks
        self._hurry = hurry
        self._last_pass = last_pass
        self._lease_watch = lease_watch
        self._members = members
        self._migrations = migrations
        self._pending_workloads = pending_workloads
        self._room = room
        self._settings = settings
        self._store = store
        self._placing = placing
        self._marks = HostMarks(store)
        # A lost host may have coordinated hundreds of moves itself.
        self._jobs = new_pool('moves of lost hosts', 2)
        self._due = self._began = 0.0
        self._seen = None
        self._held_since = {}
        self._waits = {}
        self._copy_delay = copy_delay

    @property
    def pending(self):
        """{workload: reason} of the workloads that wait for their failover by this host."""
        return {name: wait.reason for name, wait in self._waits.items()}

    @property
    def reasons(self):
        """The same, with '' for workloads whose failover is in progress."""
        return {name: wait.lasting_reason for name, wait in self._waits.items()}

    @property
    def kinds(self):
        """{workload: kind of waiting} of the same workloads."""
        return {name: wait.kind for name, wait in self._waits.items()}

    def run(self):
        """Claim failed hosts and advance the failovers that this host coordinates. Raises as the store does."""
        rows, me, self._began = {row.host: row for row in self._members.hosts()}, self._settings.host, self._clock.monotonic()
        while self._lease_watch.marked:
            self.take_over_moves(*self._lease_watch.marked.pop())
        self._marks.announce(rows.values())
        self._index_failovers(rows)
        losses = self._detector.losses()
        mine = [row for row in rows.values() if row.coordinator == me != row.host and (row.state == DOWN or row.lease_expired)]
        gone = self._arming.gone() if any(row.state == DOWN or row.lease_expired for row in rows.values()) else ()
        failed = [row for row in rows.values() if row.state in MEMBERS and row.host in losses and self._detector.may_claim(row)]
        orphaned = [row for row in rows.values() if row.coordinator != me != row.host and row.coordinator in gone and (
            row.state == DOWN or row.lease_expired)]
        claimable = failed + [row for row in orphaned if row not in failed]
        self._copy_delay.retain({row.host for row in mine})
        if not mine and not claimable:
            self._publish({}, ())
            return
        now = self._clock.monotonic()
        if not claimable and now < self._due:
            return
        self._due = now + _CALM_S
        reason = self._arming.not_armed_reason()
        if reason:
            self._placing.begin()
            self._publish({row.name: self._settled(row) or Wait(row.owner, reason, NOT_ARMED)
                           for row in self._containers_of({row.host: row for row in mine + claimable}, losses)}, mine)
            return
        known = len(mine)
        for row in claimable:
            if self._claim(row, losses.get(row.host, '')):
                mine.append(row)
            if len(mine) > known and self._clock.monotonic() - now >= _CLAIMS_S:
                break
        if claimable:
            rows = {row.host: row for row in self._members.refresh()}
            self._hurry('power fencing', 'replicas', 'shared networks')
            if len(mine) > known and self._clock.monotonic() - now >= _CLAIMS_S:
                self._due = now
                self._hurry('failover')
                return
        pending = self._fail_over([rows.get(row.host, row) for row in mine])
        if any(wait.placing for wait in pending.values()) or {name: wait.reason for name, wait in pending.items()} != self.pending:
            # Something changed or is being placed: run again at once.
            self._due = now
        self._publish(pending, mine)

    def _publish(self, waits, mine):
        """Keep the Waits, share their reasons with the other hosts, and record those that are decisions. ``mine``: HostRows coordinated here."""
        self._waits = waits
        self._pending_workloads.own_reasons = self.reasons
        self._pending_workloads.own_timed = {name for name, wait in waits.items() if wait.is_timed or wait.kind == OTHERS}
        reasons = {row.host: {name: wait.lasting_reason for name, wait in waits.items() if wait.host == row.host} for row in mine}
        # For many hosts, or at the end of a long pass, a worker thread writes them.
        is_late = len(reasons) > _FEW_HOSTS or self._clock.monotonic() - self._began >= _LONG_S
        for_many(self._jobs, 'publish', self._pending_workloads.publish, [reasons], is_late)
        for name, wait in waits.items():
            if wait.kind in _DECIDED:
                self._decisions.refuse(request_for(self._settings.host, name, wait.host), wait.reason)

    def look_again(self):
        """Do not skip the next pass."""
        self._due = 0.0

    def _claim(self, row, loss):
        """Become the coordinator of a host; True when that succeeded. ``loss``: why the host is marked down as well, or ''."""
        me = self._settings.host
        before = self._store.read(HostRow, row.host)
        if before is None or before.nonce != row.nonce:
            # The row changed since it was judged: the host returned, or another host claimed it first.
            return False
        if loss and row.host not in self._detector.losses():
            # This host has paused since it judged the other one, which may be alive again.
            return False
        is_new = loss and before.state != DOWN
        after = moved(before, DOWN, OBSERVER, me, self._clock.wall()) if is_new else before

        def announce():
            if is_new:
                self._hooks.tell(HOST_DOWN, row.host, reason=loss)
            self._events.send(DOWN_EVENT, detail='%s: %s' % (row.host, loss or 'its coordinator %s is gone' % before.coordinator))

        if not self._marks.write(before, replace(after, coordinator=me, failover_epoch=before.failover_epoch + 1), announce):
            return False
        self.take_over_moves(row.host, before.coordinator)
        return True

    def take_over_moves(self, lost, predecessor):
        """Index at this host the moves from the host ``lost`` that its previous coordinator had open: this host now acts as their source."""
        self._due = 0.0

        def take_over(ident):
            plan = readable_plan(self._store.move(ident))
            if plan is not None and plan.source == lost:
                self._store.index_move(self._settings.host, ident, plan.name)

        # What a worker thread leaves undone is found by _index_failovers.
        found = list(self._store.open_moves(predecessor)) if predecessor else []
        for_many(self._jobs, 'take over ' + lost, take_over, found)

    def _index_failovers(self, rows):
        """Index the open failovers that this host must finish as their source but does not know: those of a host that it coordinates, after a
        crash between the claim and the takeover of the moves, and those of this host itself, which have no coordinator after its return.
        """
        view = self._last_pass.view
        if view is self._seen:
            return
        me, known = self._settings.host, set(self._migrations.open)

        def is_mine(row):
            # The source is the owner until the commit and the previous owner afterwards. Moves of other workloads need no read.
            return any(me in (source, getattr(rows.get(source), 'coordinator', '')) for source in (row.owner, row.previous) if source)

        def index(row):
            plan = readable_plan(self._store.move(row.move))
            if plan is not None and plan.mode == FAILOVER and me in (plan.source, coordinator_of(plan, rows.values())):
                self._store.index_move(me, row.move, row.name)
                self._hurry('moves')

        # After its commit, the row shows that a move belongs to a drain.
        moving = [row for row in view.rows.values() if row.move and not is_replacing(row) and (row.owner, row.moved_for) != (row.move_to, DRAIN)]
        for_many(self._jobs, 'index', index, [row for row in moving if row.move not in known and is_mine(row)])
        self._seen = view

    def _fail_over(self, hosts):
        """Advance the failover of these HostRows. Returns {workload: Wait}.

        Higher priorities go first. Lower ones wait until each workload above them has a place or none can be found. Otherwise they would take
        the room that a higher one finds only at its second try.
        """
        of = {host.host: host for host in hosts}
        for host in hosts:
            if host.state == DOWN:
                self._end_committed_moves(host.host)
        rows = sorted(self._containers_of(of), key=lambda row: (-row.priority, row.name))
        self._room.reserve(of, rows)
        self._placing.begin(self._began)
        self._held_since = {level: since for level, since in self._held_since.items() if level in {row.priority for row in rows}}
        pending, before, timed = {}, '', {}
        for level, its_rows in groupby(rows, key=lambda row: row.priority):
            waits = {row.name: self._leased(of[row.owner], row) or self._standing(row) or (
                Wait(row.owner, before, OTHERS) if before else self._ask(row, timed.get(row.owner))) for row in its_rows}
            pending.update(waits)
            timed.update((wait.host, name) for name, wait in waits.items() if wait.is_timed)
            if not before and self._holds_up(level, waits.values()):
                before = PRIORITY_FIRST % level
        for host in of.keys() - timed.keys():
            self._room.release(host)
        return pending

    def _ask(self, row, first):
        """Request the failover of a workload. :param first: the name of one with a higher priority that will be placed later, or None."""
        if first and self._room.holds_back(row):
            return Wait(row.owner, ROOM_IS_SHORT % first, OTHERS)
        return self._placing.ask(row)

    def _containers_of(self, of, losses=()):
        """WorkloadRows of these hosts that need a failover: all of a host that is down, only exclusive ones where just the lease expired."""
        return [row for row in self._store.scan(WorkloadRow)
                if row.owner in of and not is_replica(row.name) and (row.exclusive or of[row.owner].state == DOWN or row.owner in losses)]

    def _holds_up(self, level, waits):
        """Whether lower priorities still wait for this one. Limited, since fetching an image may take long."""
        if not any(wait.placing for wait in waits):
            self._held_since.pop(level, None)
            return False
        now = self._clock.monotonic()
        return now - self._held_since.setdefault(level, now) < _PATIENCE_S

    def _end_committed_moves(self, lost):
        """Close the source's part of committed moves from a failed host. Only the clean-up is missing, and the host does that when it returns.
        Uncommitted moves are replaced by those of the failover.
        """

        def end(ident):
            move = self._store.move(ident)
            plan = readable_plan(move)
            if plan is None or plan.source != lost or move.source_step in state_machine.SOURCE_ENDS:
                return
            row = self._store.read(WorkloadRow, plan.name)
            if state_machine.committed(plan, row) and row.owner != lost:
                self._store.put_move(ident, source_step=state_machine.CLEANED, source_note='the source host is down')

        for_many(self._jobs, 'end moves of ' + lost, end, list(self._store.open_moves(lost)))

    def _leased(self, host, row):
        """The Wait of an exclusive workload whose lease has not expired yet, or None. Whether the host is down does not matter here."""
        if not row.exclusive or host.lease_expired:
            return None
        if not lease_rules.has_lease(host):
            return Wait(host.host, NO_LEASE % host.host, ITS_HOST)
        return Wait(host.host, lease_rules.in_words(self._lease_watch.runs_out_s(host)), ITS_LEASE, is_timed=True)

    def _standing(self, row):
        """The Wait of a workload, or None when it is time to request its failover."""
        settled = self._settled(row)
        if settled is not None:
            return settled
        copies = self._placing.copies(row)
        reason = pinned(row, self._placing.report(row), copies, self._members.hosts())
        if reason:
            return Wait(row.owner, '%s; it waits for %s' % (reason, row.owner), ITS_HOST)
        return self._copy_delay.wait_of(row, copies) or self._placing.standing(row)

    def _settled(self, row):
        """The Wait of a workload that is stopped or already moving, so that there is nothing to decide, or None."""
        if row.desired_state != RUNNING:
            return Wait(row.owner, STOPPED_BY_USER, STOPPED)
        moves = bool(row.move) and not is_replacing(row)
        if moves and (self._placing.is_new(row) or self._placing.must_wait(row)):
            return Wait(row.owner, MOVING % row.move_to, UNDER_WAY, True)
        move = self._placing.moves.failover(row.move, row.owner) if moves else None
        if move is not None:
            return Wait(row.owner, MOVING % row.move_to, UNDER_WAY, move.target_step not in _HAS_ROOM)
        return None
