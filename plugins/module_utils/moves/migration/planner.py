# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plans a move on its source: chooses the target, stores the decision and the sealed spec, then claims the workload.

The claim is a conditional write of ``move`` to the workload's row. No other host acts before it, so a crash before the claim leaves only a record,
which the source closes itself.
"""
from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace

from ...cluster.host_states import DOWN as DOWN_HOST
from ...cluster.host_states import LEAVING
from ...cluster.last_pass import LastPass
from ...cluster.locks.lock import lock_of
from ...cluster.membership import Membership
from ...cluster.protocol import FleetProtocol
from ...cluster.record import DEPLOYMENT, closed, may_have_migrated, named
from ...cluster.scheduler.cooldown import ASKED, DOWN, DRAIN, FOR_BALANCE, REBALANCE, cools_s
from ...cluster.scheduler.decision_log import Considered
from ...cluster.scheduler.placement_labels import problems
from ...cluster.scheduler.select_host import plan as choose_target
from ...cluster.spec_store import MISSING_SERVICES, keep, kept, kept_if_any, spec_of
from ...cluster.standby_copies import copies_of, starts_with
from ...cluster.takeover import in_words, is_down, is_replacing, misfit
from ...data import texts
from ...data.ledger import Ledger
from ...engine.create_request import name_of
from ...errors import Conflict, MoveRefused, NoSuchContainer, NotAdopted, NotMovable, UnknownHost
from ...lib.clock import Clock
from ...lib.ids import made_at
from ...lib.timestamps import time_of
from ...lib.workers import Lock
from ...model import RUNNING, START_FIRST, STOP_FIRST, Decision, HostRow, LoadReport, WorkloadRow
from ...names import LABEL_PROJECT, UP, is_replica
from ...network.surroundings.controller import Surroundings
from ...rpc import envelope
from ...store.recent_rows import RecentRows
from ...workloads.data import bound_to_host, data_in, moved_with
from ...workloads.host_files import HostFiles
from ...workloads.pinned import is_pinned
from ...workloads.workloads import Workloads
from ..giving_away import GivingAway
from ..needs import KnownStops
from . import state_machine
from .cluster_snapshot import ClusterSnapshot, need_of
from .context import Recorder, awaits_start, idle_of, to_run_again, unrecorded_ends
from .data.project_folder import ProjectFolders
from .request import failover_plan, open_move_of, plan_from, replacement_of

RECEIVE = 'workload.receive'
_CLAIM_TRIES = 3
_ADOPTION_MS = 15_000


def pinned(workloads, workload, containers, with_one_offs=True):
    """Why a workload of this host cannot move; empty if it can. Slow, because the engine measures the writable layers.

    :param containers: its inspected containers.
    """
    return problems(workload.labels) + workloads.blocking_reasons(workload, containers, with_one_offs)


def _inner_disks(workloads, records, containers):
    """Reasons for disks inside the data. They would be put aside with their folder, and cover the newer files after a move back and a reboot."""
    for each in workloads.mounts(containers).data:
        path = records.real(each.on_host(containers))
        inner = [one for one in records.mounted_below(path) if one != path]
        if inner and not each.read_only:
            yield 'a disk is mounted inside its data, at %s' % inner[0]


class Planner:
    """Plans moves on the workload's owner, and failovers on their coordinator."""

    def __init__(self, *, clock: Clock, giving_away: GivingAway, host: str, key: bytes, ledger: Ledger, members: Membership, new_id: Callable[[], str],
                 new_lock: Callable[[], Lock], pausing: Lock, projects: ProjectFolders, records: HostFiles, report: Callable[[str], LoadReport | None],
                 scheduler: ClusterSnapshot, source_record: Recorder, stops: KnownStops, store: RecentRows, surroundings: Surroundings, workloads: Workloads,
                 last_pass: LastPass, protocol: FleetProtocol):
        self._protocol = protocol
        self._clock = clock
        self._giving_away = giving_away
        self._host = host
        self._key = key
        self._last_pass = last_pass
        self._ledger = ledger
        self._members = members
        self._new_id = new_id
        self._pausing = pausing
        self._projects = projects
        self._records = records
        self._report = report
        self._scheduler = scheduler
        self._stops = stops
        self._store = store
        self._surroundings = surroundings
        self._workloads = workloads
        self._record = source_record
        # Held while a target is chosen.
        self._choosing = new_lock()

    def plan(self, move, request):
        """Choose the target, store the plan and claim the workload.

        :param move: the MoveRow with the request. :param request: its MoveRequest.
        :return: the MovePlan.
        :raises RingfleetError: why the move is not possible. Only the move's own record may have been written; the caller must end it.
        """
        began = self._scheduler.choices
        if reason := self._protocol.reason():
            raise MoveRefused('Application %s stays on %s: %s' % (request.name, request.source, reason), 'Request the move again after it.')
        if request.trigger == DOWN:
            return self._plan_failover(move, request, began)
        name = request.name
        row = self._store.read(WorkloadRow, name)
        self._check_row(row, name)
        self._check_others(move, name)
        if request.trigger == DRAIN and not any(each.host == self._host and each.state == LEAVING for each in self._members.hosts()):
            raise MoveRefused('Host %s is no longer being drained' % self._host, 'Application %s stays there.' % name)
        cooldown_s = cools_s(row, self._clock.wall()) if request.trigger == REBALANCE else 0.0
        if cooldown_s > 0:
            raise MoveRefused('Application %s moved recently and stays for another %d s' % (name, round(cooldown_s)))
        may_wait = self._clock.wall() - made_at(move.id) < _ADOPTION_MS
        try:
            with self._pausing:
                workload, containers = self._workloads.find(row.instance), self._workloads.inspect(row.instance)
        except NoSuchContainer as exc:
            # After "docker compose up", it takes seconds until the row names the new containers.
            is_new = may_wait and any(each.name == name for each in self._workloads.list())
            raise (NotAdopted if is_new else MoveRefused)('Application %s is missing on its owner %s' % (name, self._host),
                                                          'Recreate it there under the same name.') from exc
        if workload.name != name:
            raise MoveRefused('Application %s is called %s now' % (name, workload.name), 'Request the move again.')
        is_unsettled = any(self._stops.has_just_ended(each) or self._stops.is_stopping(name_of(each)) or self._stops.is_being_stopped(each['Id'])
                           for each in containers)
        if may_wait and (is_unsettled or unrecorded_ends(self._stops, self._workloads, row, containers)):
            # Only the owner can record a stop, and not during a move.
            raise NotAdopted('A container of %s has just been stopped' % name)
        if workload.is_changing:
            raise MoveRefused('Compose is replacing containers of %s' % name, 'Request the move again when "docker compose up" has ended.')
        if workload.state == 'paused':
            # A move would start the workload, although its user paused it for a reason, such as a snapshot.
            raise MoveRefused('Application %s is paused' % name, 'Unpause its containers on %s first.' % self._host)
        reasons = pinned(self._workloads, workload, containers) + self._surroundings.blocking_reasons(workload, containers)
        if request.trigger in (ASKED, *FOR_BALANCE) and not request.version:
            # The application runs without them, so they must not hold up a drain or a failover. A new version brings its own.
            reasons += self._surroundings.lost_files(name)
        reasons += self._workloads.left_behind(containers)
        # Only the inspector can tell.
        reasons += self._last_pass.view.lacks_data.get(name, ())
        verdict = self._ledger.check_content(name, workload.id, containers) if not reasons else None
        if verdict is not None:
            reasons = list(_inner_disks(self._workloads, self._records, containers)) if verdict.may_move else [texts.against_move(verdict, name)]
        if reasons:
            raise NotMovable('Application %s cannot move: %s' % (name, '; '.join(reasons)), 'It stays on %s.' % self._host)
        # The target must go on reporting a service that was lost here.
        before = kept_if_any(self._store, self._key, name, row.spec_hash) if LABEL_PROJECT in workload.labels and not is_replica(name) else None
        if may_wait and before and len(before.configs) > len(containers):
            raise NotAdopted('A container of %s has just been removed' % name)
        spec = spec_of(self._workloads, self._key, workload, containers, missing=before.request.get(MISSING_SERVICES, ()) if before else ())
        version = kept(self._store, self._key, name, request.version) if request.version else None
        reason = misfit(spec.request, version.request) if version is not None else ''
        if reason:
            raise MoveRefused('The new version of application %s would not find its data: %s' % (name, reason), 'It stays on %s.' % self._host)
        # A running workload must run on the target too, whatever its row says: its user may have started it just now. One that is down must also
        # run there if its row says so and it is down only because it waits for its host's lease or for its start after a boot.
        running = workload.state in UP or (
            row.desired_state == RUNNING and (row.exclusive or any(awaits_start(self._stops, row, each) for each in containers)))
        plan = plan_from(spec, row, self._report(name), id=move.id, source=self._host, target='', trigger=request.trigger, running=running,
                         idle=idle_of(self._stops, row, containers) if running else (),
                         changed_files=tuple(self._workloads.uncopied_files(workload, containers)),
                         planned_at=self._clock.wall(), containers={name_of(each): each['Id'] for each in containers},
                         data=tuple(map(str, data_in(spec.request))), lineage=verdict.identity, again=to_run_again(self._workloads, row, containers) if running
                         else (),
                         seals=verdict.history, source_digest=self._projects.check(spec.request, containers))
        if is_replica(name):
            plan = replace(plan, mode=START_FIRST)
        elif plan.mode == STOP_FIRST:
            plan = replace(plan, data_size=self._workloads.data.size(moved_with(spec.request), containers))
        if version is not None:
            plan = replace(plan, replacement={**replacement_of(row, version), 'deployed': request.deployed})
        self._store.remember_spec(plan, keep(self._store, self._key, name, spec))
        return self._claim(move, request, row, plan, need_of(self._report(name), name, self._host), began)

    def _plan_failover(self, move, request, began):
        """Plan the move of a workload whose host is down, by its stored spec and its last report."""
        name = request.name
        row = self._store.read(WorkloadRow, name)
        if row is None or row.owner != request.source:
            raise MoveRefused('Application %s is no longer owned by %s' % (name, request.source))
        lives = row.owner == self._host
        if lives and not self._giving_away.reason(row):
            raise MoveRefused('Application %s stays on %s' % (name, self._host))
        if not lives:
            self._check_owner_is_down(row)
        used = self._scheduler.report(name, request.source)
        # What is wrong with a folder that is gone does not concern its copies.
        if used is not None and used.pinned and not (request.target and (lives or copies_of(self._store, name).overrides(used))):
            raise NotMovable('Application %s cannot run elsewhere: %s' % (name, '; '.join(used.pinned)), 'It waits for %s.' % request.source)
        lock = lock_of(row, self._clock.wall())
        if lock is not None:
            # A lock keeps a workload on its host, but this host is down. The lock stays and applies to the new host.
            request = replace(request, reasons=request.reasons + ('it is %s, but failover ignores locks' % lock,))
        # The coordinator names the target if only some hosts have copies. The newest data of a living host must not get the former version of a copy.
        copies = copies_of(self._store, name)
        copy = copies.hosts.get(request.target) if request.target else None
        copy = None if lives and copy and copy.spec_hash != row.spec_hash and self._giving_away.can_send_data(row) else copy
        # The coordinator's row and report may be older than a deployment.
        if copy is not None and (flaw := copies.flaw(row, copy, copy.taken_at)):
            raise NotMovable('The copy of application %s on %s does not count: %s' % (name, request.target, flaw), 'It waits for %s.' % request.source)
        spec = kept(self._store, self._key, name, starts_with(row, copy))
        if is_pinned(spec.request) and copy is not None and copies.is_forced:
            spec = kept(self._store, self._key, name, copy.spec_hash)
        elif is_pinned(spec.request):
            raise NotMovable('Application %s cannot run elsewhere: it is pinned to its host' % name, 'It waits for %s.' % request.source)
        # Without a copy, a living host sends its data.
        sent = self._giving_away.own_data(row) if lives and copy is None and data_in(spec.request) else {}
        reasons = bound_to_host(spec.request, row.exclusive)
        if reasons and copy is None and not sent:
            raise NotMovable('Application %s cannot start elsewhere: %s' % (name, '; '.join(reasons)), 'It waits for %s.' % request.source)
        if copy is not None:
            request = replace(request, reasons=request.reasons + ('its data is that of %s' % time_of(copy.taken_at),))
        if may_have_migrated(row):
            request = replace(request, reasons=request.reasons + ('a deployment had not ended, so it has its former version',))
        plan = replace(failover_plan(spec, row, used, copy, id=move.id, planned_at=self._clock.wall(), source_lives=lives), **sent)
        plan = replace(plan, updates_copy=bool(lives and copy and copy.streams and self._giving_away.can_send_data(row)))
        return self._claim(move, request, row, plan, need_of(used, name, request.source), began)

    def _decide(self, move, request, need, snapshot):
        """(target, Decision) for a request. :raises MoveRefused: no host can take the workload, or the requested one cannot."""
        weights = snapshot.weights()
        # Score the hosts even if the request names a target, so that the recorded decision shows the alternatives.
        choice = choice_for(request, need, snapshot.views(request.source), weights)
        target, considered = request.target or choice.host, Considered(choice, weights, need)
        if not target:
            raise MoveRefused(choice.reason, 'It stays on %s.' % request.source, considered)
        self._check_target(request.name, request.source, target)
        if request.target and request.cause.automatic:
            # The target was chosen a while ago. Check the limits on automatic moves again with the present load.
            reasons = next((each.excluded for each in choice.scores if each.host == target), ('nothing is known about it',))
            if reasons:
                raise MoveRefused('Application %s stays: %s is no longer suitable (%s)' % (request.name, target, '; '.join(reasons)), considered=considered)
        return target, Decision(
            self._new_id(), self._host, request.trigger, request.name, move.id, target, self._reason(request, choice), limits=request.limits,
            decided_at=self._clock.wall(), **considered.columns())

    def _claim(self, move, request, row, plan, need, began):
        """Choose the target, store the decision and the plan, then claim the workload's row for the move. Returns the plan with its target."""
        store, chosen = self._store, self._scheduler.chosen
        # One after the other, because each choice counts what those before it need on their targets.
        with self._choosing:
            snapshot = self._scheduler.for_choice(began)
            target, decision = self._decide(move, request, need, snapshot)
            for each in (chosen, snapshot.chosen):
                each.put(plan.name, target)
        try:
            store.put_decision(decision)
            plan = replace(plan, target=target)
            move = self._record.step(move, state_machine.PLANNED, 'requested by %s' % request.by,
                                     request=envelope.request(RECEIVE, plan.to_dict(), move.id))
            if is_replica(plan.name):
                # Its row stays with its host (replicas/relocation.py).
                return plan
            # The target can do nothing before the claim.
            store.index_move(target, move.id, plan.name, notifies=False)
            store.remember(plan, self._swap(row, plan))
        finally:
            chosen.drop(plan.name)
        self._record.step(move, state_machine.CLAIMED, 'requested by %s' % request.by)
        store.notify(target)
        return plan

    def _swap(self, row, plan):
        """Claim the row. Tries again after an unrelated change of the row, such as a stop, a start or a newly stored spec."""
        store = self._store
        for _try in range(_CLAIM_TRIES):
            try:
                # Only the commit of a failover ends the change of a lost host.
                after = (named if plan.trigger == DOWN else closed)(store, self._key, row, plan.spec_hash)
                return store.swap(row, replace(after, move=plan.id, move_to=plan.target))
            except Conflict:
                now = store.read(WorkloadRow, row.name)
                if now is not None and now.owner == self._host:
                    self._check_unlocked(now)
                if now is None or (now.owner, now.epoch, now.instance, now.move, now.exclusive) != (
                        row.owner, row.epoch, row.instance, row.move, row.exclusive) or plan.trigger == DOWN and (
                        now.spec_hash, now.revision, now.change) != (row.spec_hash, row.revision, row.change):
                    break
                if row.owner != self._host:
                    self._check_lease(now)
                row = now
        raise MoveRefused('Application %s changed while its move was planned' % row.name, 'Request the move again.')

    @staticmethod
    def _reason(request, choice):
        if request.target:
            return request.reason('application %s goes from %s to %s' % (request.name, request.source, request.target))
        return request.reason(choice.reason)

    def _check_row(self, row, name):
        if row is None or row.owner != self._host:
            raise MoveRefused('Application %s is not owned by %s' % (name, self._host),
                              'Its owner is %s.' % row.owner if row and row.owner else 'It has no owner.')
        if row.move:
            raise MoveRefused('Application %s is in move %s' % (name, row.move), 'Wait for the move to end; "ringfleet moves" shows its progress.')
        self._check_unlocked(row)

    def _check_unlocked(self, row):
        lock = lock_of(row, self._clock.wall())
        if lock is not None:
            raise MoveRefused('Application %s is %s' % (row.name, lock), 'Wait until the lock ends, or release it with workload_lock.')
        if row.change == DEPLOYMENT:
            raise MoveRefused('Application %s is being deployed' % row.name, 'Request the move again after that.')

    def _check_owner_is_down(self, row):
        """:raises MoveRefused: the workload must not be taken from its owner."""
        if is_replacing(row) and not is_down(self._store.read(HostRow, row.previous)):
            # Otherwise the workload would run beside the older copy that it was about to replace.
            raise MoveRefused('Application %s is not started elsewhere: %s' % (row.name, in_words(row)), 'It waits for %s.' % row.previous)
        if row.exclusive:
            self._check_lease(row)
            return
        host = self._store.read(HostRow, row.owner)
        if host is None or host.state != DOWN_HOST:
            # The owner may have returned since the request, for example while this host slept.
            raise MoveRefused('Host %s is back' % row.owner, 'Application %s stays there.' % row.name)

    def _check_lease(self, row):
        """:raises MoveRefused: the workload is exclusive and its owner's lease has not expired.

        Must read the host's row after the workload's row. An owner that returns changes the workload's row before it starts its copy, and then
        the claim fails. In the other order both copies could run (cluster/leases/start_gate.py has the proof).
        """
        if not row.exclusive:
            return
        host = self._store.read(HostRow, row.owner)
        if host is None or not host.lease_expired:
            raise MoveRefused('Application %s is exclusive and the lease of %s has not expired' % (row.name, row.owner), 'It can move after that.')

    def _check_others(self, move, name):
        """:raises MoveRefused: an earlier move may still have to start this host's copy, which this one would take for a stopped workload."""
        ident = open_move_of(self._store, self._host, name, but=move.id)
        if ident:
            raise MoveRefused('Application %s is still in move %s' % (name, ident), 'Request the move again after that one has ended.')

    def _check_target(self, name, source, target):
        if target == source:
            raise MoveRefused('Application %s is already on %s' % (name, target))
        if not any(each.host == target and each.state == 'normal' for each in self._members.hosts()):
            raise UnknownHost('No host %s in state normal' % target,
                              'Hosts: %s.' % ', '.join(sorted(each.host for each in self._members.hosts())))


def choice_for(request, need, views, weights):
    """The Choice for a MoveRequest.

    :param views: HostViews with the route times from the source. The hosts that the request rules out are excluded.
    """
    excluded = {host: (request.notes.get(host) or 'it declined just now',) for host in request.declined}
    for hosts, why in ((request.failed, 'a recent move there failed'), (request.avoid, 'it is drained next')):
        for host in hosts:
            excluded[host] = (*excluded.get(host, ()), why)
    views = [replace(view, wrong=(*view.wrong, *excluded.get(view.host, ()))) for view in views]
    choice = choose_target(need, views, weights, request.cause)
    if any(each.host == request.prepared_on != choice.host and not each.excluded for each in choice.scores):
        return replace(choice, host=request.prepared_on,
                       reason='application %s: %s was the best host when the failover was prepared' % (need.name, request.prepared_on))
    return choice
