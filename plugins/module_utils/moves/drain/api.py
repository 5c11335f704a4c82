# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The socket methods that plan, start, watch and undo the drain of a host. Any member answers them.

The draining host moves its workloads away itself (moves/drain/controller.py).
"""
from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace

from ...cluster.config import ClusterConfig
from ...cluster.detector.heartbeats import Heartbeats
from ...cluster.detector.liveness import HEARTBEAT
from ...cluster.drain_request import Drain, Drains
from ...cluster.events import LEAVING as LEAVING_EVENT
from ...cluster.events import ClusterEvents
from ...cluster.hints.exchange import Hints
from ...cluster.hints.message import HOSTS
from ...cluster.host_states import DRAINED, LEAVING, LEFT, NORMAL, PERSON, describe, moved, remedy
from ...cluster.last_pass import LastPass
from ...cluster.locks.lock import lock_of
from ...cluster.lookups import Lookups
from ...cluster.membership import Membership
from ...cluster.scheduler.cooldown import DRAIN
from ...cluster.scheduler.evacuate import Leaver, evacuate
from ...errors import DrainRefused, ProtocolError
from ...lib.clock import Clock
from ...lib.workers import Hurry
from ...model import HostRow, WorkloadRow
from ...names import WITNESS, is_replica
from ...rpc.registry import method, query
from ...settings import Settings
from ...store.interface import Store
from ...store.retry import tried
from ..migration import state_machine
from ..migration.cluster_snapshot import ClusterSnapshot, need_of
from ..migration.request import MoveReader, move_request, plan_of
from .controller import DEADLINE_S

LONGEST_S = 7 * 86400
# The id of a move has the clock of the draining host, the start of the drain that of the host that was asked. They may differ by this much.
_SKEW_MS = 10000
# While all workloads of a host are moving, a brief status reads only their rows for so long.
_STATE_S = 5.0


class DrainApi:
    """The methods of one watcher."""

    def __init__(self, *, clock: Clock, config: ClusterConfig, drains: Drains, events: ClusterEvents, heartbeats: Heartbeats, hints: Hints, hurry: Hurry,
                 is_spare_replica: Callable[..., bool], last_pass: LastPass, lookups: Lookups, members: Membership, scheduler: ClusterSnapshot,
                 settings: Settings, store: Store):
        self._clock = clock
        self._config = config
        self._drains = drains
        self._events = events
        self._heartbeats = heartbeats
        self._hints = hints
        self._hurry = hurry
        self._is_spare_replica = is_spare_replica
        self._last_pass = last_pass
        self._lookups = lookups
        self._members = members
        self._scheduler = scheduler
        self._settings = settings
        self._store = store
        self._reader = MoveReader(store)
        # {host: (until when it may be used, HostRow, Drain, reasons of the Blockers)}
        self._states = {}

    @query('drain.plan')
    def drain_plan(self, hosts: list):
        """Where each workload of these hosts would go if they were drained one after the other, and the load of every host afterwards.

        ``without_room``: workloads that no host has room for. ``pinned``: workloads that cannot move at all.
        """
        plan = self._plan(hosts, self._store.scan(WorkloadRow))
        return {'observer': self._settings.host, 'hosts': list(hosts),
                'without_room': [each.name for each in plan.without_room], 'pinned': [each.name for each in plan.departures if each.pinned],
                'departures': [{'name': each.name, 'host': each.source, 'target': each.target, 'pinned': each.pinned, 'reason': each.reason, 'ends': each.ends,
                                'candidates': [score.to_dict() for score in each.choice.scores] if each.choice else []}
                               for each in plan.departures],
                'before': plan.before, 'after': plan.after}

    def _plan(self, hosts, rows):
        hosts = list(dict.fromkeys(hosts))
        for host in hosts:
            self._lookups.hosts_of(host)
        now, views = self._clock.wall(), self._scheduler.views_from(hosts, rows)
        reports = self._scheduler.reports_of(hosts)
        groups = [(host, [self._leaver(row, reports[host].get(row.name), now) for row in rows if row.owner == host and not row.move], views[host])
                  for host in hosts]
        plan = evacuate(groups, self._config.weights())
        # Without room for another replica, there is one less.
        ending = {each.name for each in plan.without_room if self._is_spare_replica(each.name, hosts)}
        return replace(plan, departures=tuple(replace(each, ends=each.name in ending) for each in plan.departures))

    @staticmethod
    def _leaver(row, report, now):
        lock, pinned = lock_of(row, now), ''
        if report is not None and report.pinned:
            pinned = 'it cannot move (%s)' % '; '.join(report.pinned)
        elif lock is not None:
            pinned = 'it is %s' % lock
        return Leaver(need_of(report, row.name, row.owner), row.priority, row.exclusive, pinned)

    @method('drain.start')
    def drain_start(self, host: str, by: str = 'unknown', deadline_s: int = DEADLINE_S, partial: bool = False, avoid: list = (), check: bool = False):
        """Drain a host: all its managed workloads move away. No change for a host that is drained or being drained.

        :param deadline_s: seconds after which no further move starts. :param partial: drain even if the other hosts lack room for some workloads.
        :param avoid: hosts that are drained in the same run. No workload moves there, and there must be room for theirs too.
        :raises UnknownHost, StateRefused, DrainRefused: the host cannot be drained.
        """
        if not 1 <= deadline_s <= LONGEST_S:
            raise DrainRefused('A drain cannot have a deadline of %d s' % deadline_s, 'Choose a deadline from 1 s to %d s.' % LONGEST_S)
        changed = tried(lambda: self._start_if_needed(host, by, deadline_s, partial, avoid, check))
        return dict(self.drain_status(host), changed=changed)

    def _start_if_needed(self, host, by, deadline_s, partial, avoid, check):
        """Whether the drain was started, or would be without ``check``."""
        self._lookups.hosts_of(host)
        before = self._store.read(HostRow, host)
        if not self._needs_start(before):
            return False
        rows = self._store.scan(WorkloadRow)
        self._check_room(before, rows, partial, avoid)
        if not check:
            self._start(before, rows, by, deadline_s, partial, avoid)
        return True

    def _needs_start(self, row):
        """False for a host that is drained, or being drained within its deadline. :raises StateRefused: the state allows no drain."""
        if row.state == DRAINED:
            return False
        if row.state != LEAVING:
            moved(row, LEAVING, PERSON, '', 0)
            return True
        return self._drains.of(row.host).deadline_at <= self._clock.wall()

    def _check_room(self, row, rows, partial, avoid):
        others = [each.host for each in self._members.hosts() if each.state == NORMAL and WITNESS not in each.facts
                  if each.host not in (row.host, *avoid)]
        if not others:
            raise DrainRefused('Host %s is the last host in state normal that runs applications' % row.host, 'Join another host first.')
        hosts = [row.host, *(each for each in avoid if each != row.host)]
        stuck = self._plan(hosts, rows).without_room
        if stuck and not partial:
            raise DrainRefused('The other hosts have no room for all applications of %s: %s' % (' and '.join(hosts), '; '.join(each.reason for each in stuck)),
                               'Add a host or stop applications. To move only what fits, set partial.')

    def _start(self, before, rows, by, deadline_s, partial, avoid):
        now = self._clock.wall()
        last = self._drains.of(before.host)
        replicas = {row.name for row in rows if row.owner == before.host and is_replica(row.name)}
        drain = Drain(by, last.started_at or now, now + deadline_s * 1000, partial, tuple(avoid), tuple(sorted(replicas.union(last.replicas))))
        if before.state == NORMAL:
            # The state comes first: a request without it would drain the host when it returns from a failure, perhaps years later.
            self._store.swap(before, moved(before, LEAVING, PERSON, by, now))
        self._drains.request(before.host, drain)
        if before.state == NORMAL:
            self._events.send(LEAVING_EVENT, detail='%s, requested by %s' % (before.host, by))
        self._store.notify(before.host)
        self._hints.send(before.host, HOSTS)

    @query('drain.status')
    def drain_status(self, host: str, brief: bool = False):
        """The progress of a drain. ``moved``, ``under_way`` and ``left`` are the host's managed workloads, ``blockers`` the reasons why some stay.

        A reason that keeps all workloads is listed under the name of the host.

        :param brief: while the drain goes on, leave out ``moved``, ``under_way`` and their part of ``total``. They cost a request for each move.
        """
        row, drain, blockers, rows = self._state_of(host, brief)
        now = self._clock.wall()
        left = sorted(each.name for each in rows.values() if each.owner == host)
        gone, under_way = [], []
        moves = {} if brief and row.state == LEAVING and now < drain.deadline_at else self._moves(host, drain.started_at)
        for name, (move, plan) in sorted(moves.items()):
            outcome = state_machine.outcome(plan, rows.get(name), move)
            shown = {'name': name, 'target': plan.target, 'step': move.target_step or move.source_step, 'move': move.id, 'outcome': outcome}
            if outcome in ('open', 'committed'):
                under_way.append(shown)
            elif outcome != 'aborted' and name not in left:
                gone.append(shown)
        counted = {each['name'] for each in gone + under_way} | set(left)
        gone.extend({'name': name, 'target': '', 'step': '', 'move': '', 'outcome': 'done'} for name in drain.replicas if name not in counted)
        named = [{'name': name, 'reason': why, 'remedy': remedy} for name, (why, remedy) in sorted(blockers.items())
                 if name in left or name == host]
        named = (self._silent_watcher(host) if row.state == LEAVING else []) + named
        ended = row.state != LEAVING or (now >= drain.deadline_at and not under_way)
        return {'observer': self._settings.host, 'host': host, 'ended': ended, 'failure': _failure(row, left, named) if ended else '',
                'state': row.state, 'since_at': row.since_at, 'by': row.by, 'partial': drain.partial,
                'deadline_at': drain.deadline_at, 'deadline_s': max(0, drain.deadline_at - now) // 1000,
                'total': len(counted.union(drain.replicas)), 'moved': gone, 'under_way': under_way, 'left': left,
                'blockers': named}

    def _state_of(self, host, brief):
        """(HostRow, Drain, reasons of the Blockers, {name: WorkloadRow}). The first three are reused only while they cannot end the drain."""
        until, row, drain, blockers = self._states.pop(host, (0.0, None, None, None))
        known = self._members.of(host)
        is_recent = self._clock.monotonic() < until and known is not None and known.state == row.state == LEAVING
        if not (brief and is_recent and self._clock.wall() + 1000 * _STATE_S < drain.deadline_at):
            until, row, drain = self._clock.monotonic() + _STATE_S, self._lookups.hosts_of(host)[0], self._drains.of(host)
            blockers = self._drains.blockers(host).reasons if row.state == LEAVING else {}
        rows = self._store.scan(WorkloadRow)
        moves = [each.move for each in rows if each.owner == host or each.previous == host and each.move]
        if moves and all(moves):
            self._states[host] = (until, row, drain, blockers)
        return row, drain, blockers, {each.name: each for each in rows}

    def _silent_watcher(self, host):
        """A list with the blocker of a host whose watcher is silent, or []. That watcher does the draining, and its last blockers may be outdated."""
        heartbeat_age, _gossip_age = self._heartbeats.ages_of(host)
        if heartbeat_age is None or HEARTBEAT not in self._heartbeats.stalled(host):
            return []
        return [{'name': host, 'reason': 'its watcher has been silent for %d s' % heartbeat_age,
                 'remedy': 'Run "systemctl status ringfleet-watcher" there. The drain continues once the watcher runs.'}]

    def _moves(self, host, since):
        """{workload: (MoveRow, MovePlan)} of the newest move of each workload in the drain that began at wall-clock millisecond ``since``."""
        found, store = {}, self._store
        for move in self._reader.read(store.planned_moves(host, since - _SKEW_MS), store.open_moves(host)) if since else ():
            try:
                plan = plan_of(move)
                drains = plan is not None and move_request(move).trigger == DRAIN and plan.source == host
            except ProtocolError:
                continue
            if drains:
                found[plan.name] = (move, plan)
        return found

    @method('drain.cancel')
    def drain_cancel(self, host: str, by: str = 'unknown'):
        """Make a drained host, or one that is being drained, a normal member again. Workloads that have left do not return by themselves."""
        self._lookups.hosts_of(host)
        changed = self._members.cancel_drain(host, by)
        row = self._lookups.hosts_of(host)[0]
        if row.state != NORMAL:
            raise DrainRefused('Host %s is %s' % (host, describe(row)), remedy(row))
        return {'host': host, 'changed': changed}

    @method('host.join')
    def host_join(self, by: str = 'unknown', check: bool = False):
        """Make this host a normal member again: undoes its drain or its exit. No change in any other state."""
        before = self._store.read(HostRow, self._settings.host)
        changed = before is not None and before.state not in ('', NORMAL) if check else self._members.join_again(by)
        if changed and not check:
            self._last_pass.dirty = True
            self._hurry('members')
            self._members.refresh()
        row = before if check else self._store.read(HostRow, self._settings.host)
        return {'host': self._settings.host, 'changed': changed, 'state': row.state if row else '', 'generation': row.generation if row else 0}


def _failure(row, left, blockers):
    """Why a drain ended before its host was drained, and what to do, or ''."""
    if row.state in (DRAINED, LEFT):
        return ''
    if row.state != LEAVING:
        return 'The drain of host %s has ended: it is %s. %s' % (row.host, describe(row), remedy(row))
    known = {each['name'] for each in blockers}
    reasons = ['%(name)s: %(reason)s. %(remedy)s' % each for each in blockers]
    others = ', '.join(name for name in left if name not in known)
    if others:
        reasons.append('%s: not moved before the deadline. Run the drain again with a longer deadline.' % others)
    return 'Host %s still has applications at the deadline and stays leaving: %s' % (row.host, '; '.join(reasons))
