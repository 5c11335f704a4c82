# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""API methods to request moves, follow them, preview the choice of a target, and read recorded decisions.

No method waits for a move. Clients poll move.info.
"""
from __future__ import annotations

import math
from collections.abc import Callable

from ...cluster.host_states import NORMAL
from ...cluster.last_pass import LastPass
from ...cluster.locks.lock import lock_of
from ...cluster.lookups import Lookups
from ...cluster.membership import Membership
from ...cluster.scheduler import select_host
from ...cluster.scheduler.decision_log import Considered, DecisionLog
from ...cluster.scheduler.host_view import predicted
from ...cluster.standby_copies import copies_of
from ...errors import MoveRefused, ProtocolError, UnknownMove
from ...cluster.scheduler.limits import limits_of
from ...lib.bulk import at_once
from ...lib.clock import Clock
from ...lib.ids import made_at
from ...lib.timestamps import day_of
from ...lib.workers import ForEach, Hurry
from ...model import RUNNING, WorkloadRow
from ...names import WITNESS, application_of, check_workload_name, is_replica, selects
from ...rpc.peers import is_move
from ...rpc.registry import method, query
from ...settings import Settings
from ...store.interface import Store
from ...workloads.data import mode_of
from . import state_machine
from .cluster_snapshot import ClusterSnapshot
from .controller import STUCK_S, MigrationController
from .request import METHOD, MoveReader, MoveRequest, move_request, next_id, plan_of, replaced_by, send

# Outcome of a move that has not ended but is in no host's list of open moves: the host that requested it went down before listing it.
ABANDONED = 'abandoned'
ENDED = ('done', state_machine.UNHEALTHY, state_machine.ABORTED, ABANDONED)
_WITHOUT_DOCKER = 'Start Docker there, or wait: after %d min without Docker, applications that do not run there start on other hosts.'
# The note of these steps is empty until the source reports the progress of a copy.
_COPIES = (state_machine.COPYING, state_machine.COPIED, state_machine.STOPPED)
_NO_REQUEST = MoveRequest('', '', by='', trigger='')


def _parsed(parse, default):
    """(the result of ``parse()``, '') or (default, the error). One move of a newer version must not make the whole list fail."""
    try:
        return parse(), ''
    except ProtocolError as exc:
        return default, str(exc)


class MigrationApi:
    """The API methods for moves."""

    def __init__(self, *, clock: Clock, decisions: DecisionLog, for_each: ForEach, hurry: Hurry, last_pass: LastPass,
                 lookups: Lookups, members: Membership, migrations: MigrationController, new_id: Callable[[], str], scheduler: ClusterSnapshot,
                 settings: Settings, store: Store):
        self._clock = clock
        self._decisions = decisions
        self._for_each = for_each
        self._hurry = hurry
        self._last_pass = last_pass
        self._lookups = lookups
        self._members = members
        self._migrations = migrations
        self._new_id = new_id
        self._scheduler = scheduler
        self._settings = settings
        self._store = store
        self._reader = MoveReader(store)

    @query('move.check')
    def move_check(self, name: str, target: str = '', undo: bool = False):
        """Preview a move without requesting it. Without a target, the best host at the moment is chosen.

        :param undo: whether to undo the last replacement: the former version would run on its host again, with the present data. If that host is not
            available, or is the present one, another host is chosen.

        :raises RingfleetError: the move would be refused.
        """
        row = self._lookups.row_of(name)
        target = self._former_host(row) if undo else target
        if target and any(WITNESS in each.facts for each in self._lookups.hosts_of(target)):
            raise MoveRefused('Host %s is a witness, which runs no applications' % target, 'Choose another host.')
        if not row.owner:
            raise MoveRefused('Application %s has no owner' % name, 'Start it on a host of the fleet, or adopt it with the module workload.')
        if row.move:
            raise MoveRefused('Application %s is in move %s' % (name, row.move), 'Wait for the move to end; "ringfleet moves" shows its progress.')
        if row.owner != target and self._lookups.is_docker_silent(row.owner):
            raise MoveRefused('Application %s cannot be moved by hand: Docker on %s does not answer' % (name, row.owner),
                              _WITHOUT_DOCKER % round(self._settings.docker_wait_s / 60))
        files = self._lookups.changed_files(row) if row.owner != target else []
        reasons = self._lookups.reasons_of(row)
        if row.owner != target and reasons:
            raise MoveRefused('Application %s cannot move: %s' % (name, '; '.join(reasons)), 'It stays on %s.' % row.owner)
        lock = lock_of(row, self._clock.wall())
        if row.owner != target and lock is not None:
            raise MoveRefused('Application %s is %s' % (name, lock), 'Wait until the lock ends, or release it with workload_lock.')
        snapshot = self._scheduler
        need, views, weights = snapshot.need(name, row.owner), snapshot.views(row.owner), snapshot.weights()
        choice = select_host.plan(need, views, weights)
        if not target and not choice.host:
            raise MoveRefused(choice.reason, 'It stays on %s.' % row.owner, Considered(choice, weights, need))
        target = target or choice.host
        by_host = {view.host: view for view in views}
        if is_replica(name) and target != row.owner and application_of(name) in by_host[target].workloads:
            raise MoveRefused('Host %s has a replica of %s already' % (target, application_of(name)), 'Choose another host.')
        return {'name': name, 'source': row.owner, 'target': target, 'moves': row.owner != target,
                'mode': self._mode(name), 'epoch': row.epoch, 'reason': choice.reason,
                'candidates': [each.to_dict() for each in choice.scores], 'changed_files': files,
                'downtime_s': self._downtime_s(row),
                'predicted': {row.owner: predicted(by_host[row.owner], -need.cpu, -need.memory),
                              target: predicted(by_host[target], need.cpu, need.memory)}
                if row.owner != target and row.owner in by_host else {}}

    def _downtime_s(self, row):
        """Seconds for which a move copies while the workload is down, as measured in its last standby copy. None if there is no such measure."""
        copies = copies_of(self._store, row.name)
        if copies.last_changes_ms is None or row.desired_state != RUNNING:
            return None
        seconds = math.ceil(copies.last_changes_ms / 1000)
        # A copy that needs too long a pause fails, and is still a measure.
        is_recent = seconds >= self._settings.standby_pause_s or copies.hosts and not copies.flaw(row, copies.newest, self._clock.wall())
        return seconds if is_recent else None

    def _former_host(self, row):
        """The host on which the version ran that the present one has replaced, or ''."""
        host = replaced_by(self._store, row).source
        return host if host != row.owner and any((each.host, each.state) == (host, NORMAL) for each in self._members.hosts()) else ''

    def _mode(self, name):
        for summary in self._last_pass.view.managed:
            if summary.name == name:
                return mode_of(summary.labels, self._last_pass.view.data.get(name))
        return ''

    @method(METHOD)
    def move_ask(self, name: str, target: str = '', by: str = 'unknown', undo: bool = False):
        """Request a move from the workload's owner. The answer's id is empty if the workload is already on the target. ``undo``: as in ``move_check``.

        Without a target, the owner chooses the best host by its own route times when it handles the request.
        """
        try:
            plan = self.move_check(name, target, undo)
        except MoveRefused as exc:
            if exc.considered is not None:
                # Hosts were compared, so record the decision with their figures.
                self._decisions.refuse(MoveRequest(name, exc.considered.need.source, target, by), exc.message, exc.considered)
            raise
        if not plan['moves']:
            return dict(plan, id='')
        ident = self._new_id()
        version = replaced_by(self._store, self._lookups.row_of(name)).spec_hash if undo else ''
        send(self._store, ident, MoveRequest(name, plan['source'], plan['target'] if undo else target, by, version=version))
        self._hurry('moves')
        return dict(plan, id=ident)

    @query('move.info')
    def move_info(self, id: str = '', name: str = '', open: bool = False, hours: int = 0):  # pylint: disable=redefined-builtin
        """One move by its id, or all moves of the last 30 days, newest first. ``name``: only moves of this workload. ``open``: only moves that have not
        ended. ``hours``: only open moves and those planned in the last hours. With ``open`` or ``hours``, the call can be repeated every second.
        """
        if id:
            move = self._store.move(id) if is_move(id) else None
            if move is None:
                raise UnknownMove('No move %s' % id, 'Run "ringfleet moves --all" to list the recorded moves.')
            moves = [move]
        else:
            moves = self._reader.read(self._recent(hours)) if open or hours else self._store.moves()
            moves = sorted((each for each in moves if is_move(each.id)), key=lambda each: each.id, reverse=True)
        hidden = ENDED if open else ()
        found = [self._describe(move, True) for move in moves] if id else self._describe_all(moves)
        return {'observer': self._settings.host,
                'moves': [each for each in found if (id and not name or selects(name, each['name'])) and each['outcome'] not in hidden]}

    def _recent(self, hours):
        """Ids of the open moves of all hosts, and of those that were planned in the last hours."""
        store, since, found = self._store, self._clock.wall() - hours * 3600000, []

        def read(row):
            found.extend(store.open_moves(row.host))
            found.extend(store.planned_moves(row.host, since) if hours else ())

        at_once(self._for_each, read, self._members.hosts())
        return found

    def _describe_all(self, moves):
        found = [self._describe(move, False) for move in moves]
        if all(each['outcome'] in ENDED for each in found):
            return found
        listed = set(self._recent(0))
        return [each if each['outcome'] in ENDED or each['id'] in listed else self._unlisted(each) for each in found]

    def _unlisted(self, before):
        """The answer for a move that is in no list of open moves. Reads it again, because it may have ended since the first read."""
        move = self._store.move(before['id'])
        again = self._describe(move, True) if move is not None else before
        return again if again['outcome'] in ENDED else dict(again, outcome=ABANDONED)

    def _describe(self, move, precise):
        """A move as a dictionary. ``precise``: read the workload's row even if both sides have ended."""
        request, bad_request = _parsed(lambda: move_request(move) if move.asked else _NO_REQUEST, _NO_REQUEST)
        plan, bad_plan = _parsed(lambda: plan_of(move), None)
        name = plan.name if plan else request.name
        row = None
        ended = move.source_step == state_machine.ABORTED or (move.source_step == state_machine.CLEANED and move.target_step in state_machine.TARGET_ENDS)
        if plan is not None and (precise or not ended):
            row = self._store.read(WorkloadRow, name)
        times = dict({'source %s' % step: at for step, at in move.source_times.items()},
                     **{'target %s' % step: at for step, at in move.target_times.items()})
        outcome = state_machine.outcome(plan, row, move) if plan else 'aborted' if move.source_step == state_machine.ABORTED else 'open'
        return {'id': move.id, 'name': name, 'source': plan.source if plan else request.source,
                'target': plan.target if plan else request.target,
                'trigger': plan.trigger if plan else request.trigger,
                'mode': plan.mode if plan else '', 'by': request.by, 'changed_files': list(plan.changed_files) if plan else [],
                'outcome': outcome, 'stuck_s': 0 if outcome in ENDED else self._stuck_s(move, times),
                'stopped': bool(plan and not plan.running),
                'source_step': move.source_step, 'source_note': move.source_note or bad_request or bad_plan, 'target_step': move.target_step,
                'target_note': move.target_note, 'next': self._next(move, request), 'waits_for': self._migrations.waiting(move.id),
                'steps': [{'step': step, 'at': at} for step, at in sorted(times.items(), key=lambda item: item[1])]}

    def _stuck_s(self, move, times):
        """Whole seconds for which an open move has been stuck, or 0. Without a part in the move, this host judges by the time of the last step. While
        an image is being transferred, the limit is that of the transfer. A copy of data may take hours, and ends by itself if the connection is lost.
        """
        if move.target_step == state_machine.CREATED and move.source_step in _COPIES and move.source_note:
            return 0
        limit_s = STUCK_S
        if move.target_step == state_machine.IMAGE_WANTED and move.source_step not in state_machine.SOURCE_ENDS:
            limit_s = max(limit_s, self._settings.transfer_s)
        idle_s = max(0, self._clock.wall() - max(times.values(), default=made_at(move.id))) / 1000.0
        waited_s = self._migrations.waited_s(move.id) if move.id in self._migrations.open else idle_s
        return int(waited_s) if waited_s > limit_s else 0

    def _next(self, move, request):
        """The id of the move to the next-best host that followed this one, or ''."""
        if request.target or move.source_step != state_machine.ABORTED:
            return ''
        following = next_id(move.id)
        return following if self._store.move(following) is not None else ''

    # -- decisions --------------------------------------------------------------------------------------------------

    @query('target.info')
    def target_info(self, name: str):
        """The best host for a workload, and every candidate with its C, M, T and A or why it is excluded. The name may be that of a new workload."""
        check_workload_name(name)
        row = self._store.read(WorkloadRow, name)
        source = row.owner if row is not None else ''
        snapshot = self._scheduler
        self._lookups.hosts_of()
        choice = select_host.plan(snapshot.need(name, source), snapshot.views(source), snapshot.weights())
        return {'observer': self._settings.host, 'name': name, 'source': source, 'target': choice.host,
                'reason': choice.reason, 'candidates': [each.to_dict() for each in choice.scores]}

    @query('decision.info')
    def decision_info(self, name: str = '', host: str = '', days: int = 1):
        """The decisions of the last days, newest first, with the data that they were based on.

        With a name, this includes decisions about its host or about other workloads that say why this workload stayed.
        """
        if name:
            check_workload_name(name)
        now, found = self._clock.wall(), []

        def read(row):
            for back in range(min(max(days, 1), 31)):
                found.extend(self._store.decisions(row.host, day_of(now - back * 86400000)))

        at_once(self._for_each, read, self._lookups.hosts_of(host))
        found.sort(key=lambda each: (each.decided_at, each.id), reverse=True)
        return {'observer': self._settings.host,
                'decisions': [dict(each.to_dict(), stayed=list(limits_of(name, each.limits)))
                              for each in found if selects(name, each.name) or limits_of(name, each.limits)]}
