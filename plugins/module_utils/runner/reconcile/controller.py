# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reconciles this host's managed workloads with their rows: adopts, updates and releases them, or shows how they differ.

A pass reads everything again. It runs when something changed, and once a minute. Each decision is one conditional write (runner/reconcile/adoption.py).
A ``docker stop`` changes the desired state. A removal releases the container, unless a new one of the same name follows soon
(runner/reconcile/pending_removals.py). A workload that is absent, and whose removal was not seen, is *missing*.
"""
from __future__ import annotations

from dataclasses import replace

from ...cluster.host_states import DRAINED, LEFT
from ...cluster.name_conflict import advice, has_own_data, is_stray, stray_advice
from ...cluster.record import NEW_CONTAINERS, REMOVAL
from ...cluster.snapshot import Snapshot, inspected_in, managed_of, missing_in, with_unknown
from ...cluster.workload_status import ADOPT, COPY, DUPLICATE, LEFTOVER, OURS, REFUSED, REPLACES, STRAY, VERSION
from ...data import texts
from ...engine.interface import STATE
from ...engine.labels import standby_s
from ...errors import ContainerLocked, EngineError, EngineUnavailable, LabelError
from ...lib.problems import kinds
from ...lib.problems.problem import Problem
from ...lib.time_slice import TimeSlice
from ...model import RELEASED, RUNNING, STOPPED, HostRow, Placement, WorkloadRow
from ...moves.migration.state_machine import took_effect
from ...names import LABEL_MANAGED, LABEL_MOVE, LABEL_PROJECT, UP, container_of, has_leftover_name, is_replica, selects, workload_of
from ...rpc.operation_record import DEPLOYMENT
from ...workloads.idle import untouched_by
from ...workloads.workload import restarts_with
from ..decision import is_wanted
from . import adoption
from .adoption import DesiredState
from .failover_modes import refusal
from .pending_removals import PendingRemovals
from .renames import Renames

# A workload that was created and not started for this long is adopted as stopped.
_CREATED_S = 5.0
# Retry a container after this time if Docker refused something about it.
_REFUSED_S = 10.0
# Whether a workload is a stray copy takes four reads of the ring, so the answer counts for so long.
_STRAY_S = 5.0
_MISSING = 'Application %s lacks its service %s: Docker has no container for it, for example after a prune%s'


class Reconciler:
    """Keeps a cluster.last_pass.LastPass up to date.
    ``time``: the TimeSlice of a pass. What is left when it ends is done in the next pass.

    :param inspector: runner.reconcile.inspector.Inspector. :param gate: cluster.leases.start_gate.StartGate, asked before an exclusive workload is adopted.
    :param takeovers: runner.reconcile.takeover.Takeovers. :param stops: runner.stops.Stops. :param ledger: data.ledger.Ledger.
    :param modes: runner.reconcile.failover_modes.FailoverModes.
    :param recreate_s: seconds within which a removed workload may be recreated.
    :param more_problems: () to {workload: problem} from other parts. :param dependents: as runner.controller.Runner.dependents.
    :param switching: () to the names of the workloads whose containers a restore is replacing. They are left alone.
    :param operations: operations.runner.OperationRunner. What Compose stops or removes during a deployment is not the wish of a user.
    :param stands_by: as cluster.protocol.FleetProtocol.stands_by. Meanwhile only what users do is written.
    """

    def __init__(self, store, workloads, clock, adoption, inspector, gate, takeovers, stops, ledger, host, recreate_s, last_pass, more_problems, dependents,
                 modes, operations, switching, stands_by):
        self._stands_by = stands_by
        self._modes = modes
        self._refused_modes = set()
        self._operations = operations
        self._switching = switching
        self._stops = stops
        self._ledger = ledger
        self._store = store
        self._workloads = workloads
        self._clock = clock
        self._adoption = adoption
        self._desired_state = DesiredState(store, adoption, host, last_pass)
        self._inspector = inspector
        self._gate = gate
        self._takeovers = takeovers
        self._host = host
        self._pending_removals = PendingRemovals(clock, recreate_s)
        self._created = {}
        # The workloads whose change the last pass could not write.
        self._unwritten = set()
        # Ids of the containers that were stopped while plain Compose replaced containers. If they stay so, it was interrupted, which must be a problem.
        self._abandoned = set()
        # {workload that was last on another host: ((its Workload, its row), until when the result of _stray counts, that result)}
        self._strays = {}
        self._arriving = []
        self._refused_until = None
        # Whether this host has refused to adopt a workload in this pass. Then it refuses all, without a request to the ring for each.
        self._refuses = False
        self.time = TimeSlice(clock)
        self._renames = Renames(store, adoption, host, self.time)
        self._last_pass = last_pass
        self._more_problems = more_problems
        self._dependents = dependents

    def event(self, event, can_wait=False):
        """Take note of an engine's event, and pass it on to the Stops. :param can_wait: the caller causes a pass later."""
        name = workload_of(event.name, event.labels)
        # The last pass may have missed the containers already, or have waited for their inspection.
        is_seen = name in self._last_pass.view.statuses or name in self._last_pass.view.missing or name in self._last_pass.view.arriving
        known = event.labels.get(LABEL_MANAGED) or LABEL_MOVE in event.labels or is_seen or name in self._workloads.replicated
        by_hand, is_meant = self._stops.is_signalled(event.id), self._stops.is_meant(event.id)
        # Before its first pass, only one service of a project may show that it is managed.
        self._stops.event(event, bool(known) or LABEL_PROJECT in event.labels)
        if event.action == 'destroy':
            self._workloads.restarts.forget(event.id)
        # A workload without a label is known by its name only, and a rename event has the new name: let all of them through.
        if event.action in STATE or not (known or event.action in ('rename', 'prune')):
            return
        # Docker sends no signal to a container that waits for its restart, and only force removes that.
        is_forced = event.action == 'destroy' and not by_hand and any(
            one.id == event.id and one.state == 'restarting' for each in self._last_pass.view.managed for one in each.containers)
        self._inspector.services.event(event, by_hand or is_forced, is_meant or is_forced)
        if not can_wait:
            self._last_pass.dirty = True
        if event.action in ('start', 'update', 'rename'):
            self._inspector.forget(event.id)
        elif event.action == 'destroy' and known:
            self._pending_removals.destroyed(event.id, name, by_hand, is_meant or is_forced)
            self._inspector.forget(event.id)
        elif event.action == 'prune':
            self._pending_removals.pruned()

    def run(self, listing=None):
        """One pass. Raises as store and engine do; the next pass then does the rest. :param listing: is called in place of Workloads.list."""
        self._last_pass.dirty, began = False, self._clock.monotonic()
        self.time.begin()
        try:
            self._reconcile((listing or self._workloads.list)())
            self._last_pass.last_run_at = began
            self._last_pass.dirty = self._last_pass.dirty or self.time.is_cut
        except Exception:
            self._last_pass.dirty = True
            raise

    def _reconcile(self, summaries):
        placements = self._placements()
        managed, problems = managed_of(summaries, placements)
        rows = {row.name: row for row in self._store.scan(WorkloadRow)}
        statuses, renamed = {}, self._renames.release(summaries, rows, placements)
        self._last_pass.dirty = self._last_pass.dirty or bool(renamed)
        self._refused_until, self._arriving, self._refuses = None, [], False
        switching, self._refused_modes = self._switching(), set()
        self._modes.begin({name for name, row in rows.items() if row.owner == self._host})
        self._open_changes(managed, rows, switching)
        for summary in managed:
            if container_of(summary.name, summary.id) in switching:
                self._arriving.append(summary.name)
                continue
            if has_leftover_name(summary.name, summary.id):
                statuses[summary.name] = LEFTOVER
                continue
            if summary.id in renamed or summary.is_changing:
                self._arriving.append(summary.name)
                continue
            try:
                self._reconcile_one(summary, rows, placements, statuses, problems)
            except (EngineError, LabelError) as exc:
                if isinstance(exc, EngineUnavailable) and not isinstance(exc, ContainerLocked):
                    raise
                # One container about which Docker refuses something must not keep the others from being adopted and released.
                problems[summary.name] = Problem(kinds.LABEL_INVALID if isinstance(exc, LabelError) else kinds.DOCKER_REFUSES, exc.message, exc.remedy)
                self._refused_until = self._clock.monotonic() + _REFUSED_S
        self._created = {ident: due for ident, due in self._created.items() if ident in {each.id for each in managed}}
        self._strays = {name: each for name, each in self._strays.items() if statuses.get(name) == STRAY}
        self._confirm_stops(rows, managed)
        self._confirm_removals(rows, {each.name for each in managed} | set(problems) | switching)
        self._confirm_released(rows, summaries)
        explained = {*switching, *self._deploying()}
        missing = tuple(name for name in missing_in(rows, summaries, self._host) if name not in explained)
        self._inspector.retain(managed)
        self._inspector.services.retain({name for name, row in rows.items() if row.owner == self._host}.union(self._arriving))
        inspected = inspected_in(self._last_pass.view, self._inspector, managed, statuses, rows)
        self._last_pass.view = Snapshot(rows, statuses, tuple(managed), with_unknown(problems, summaries), missing, arriving=tuple(self._arriving),
                                        refused_modes=frozenset(self._refused_modes), **inspected)

    def _deploying(self):
        """The names of the workloads that "ringfleet compose" is deploying or watching."""
        return self._operations.subjects((DEPLOYMENT,))

    def _is_replaced(self, name):
        """Whether Compose is replacing containers for "ringfleet compose". Until it has ended, a failover must start the former version, and no mixture."""
        return name in self._operations.claims((DEPLOYMENT,)).values()

    def _open_changes(self, managed, rows, switching):
        """Write at once what people do with plain Docker. The inspection of new containers may take minutes, and a removal waits for a successor."""
        view, present = self._last_pass.view, {each.name: each for each in managed}
        before = {each.name: {one.id for one in each.containers} for each in view.managed}
        removed, unwritten = self._pending_removals.all(), self._unwritten
        left = set()
        for name, row in list(rows.items()):
            if row.owner != self._host or row.move or name in switching or is_replica(name):
                continue
            workload, change = present.get(name), ''
            if workload is not None and not row.change:
                idents = {each.id for each in workload.containers}
                # A move, a restore or a recovery has put its containers into the row.
                known = before.get(name, idents) if view.rows.get(name, row).instance == row.instance else idents
                is_new = name in unwritten or idents - known or row.instance not in idents and LABEL_MOVE not in workload.labels
                change = NEW_CONTAINERS if is_new and self._inspector.is_unknown(workload) else ''
            elif workload is not None and row.change == REMOVAL and workload.state in UP:
                change = NEW_CONTAINERS
            elif workload is None and row.change == REMOVAL and name not in removed:
                # A former watcher has seen it.
                self._pending_removals.destroyed(row.instance, name, True, True)
            elif workload is None and name in removed and row.change != REMOVAL and name not in self._deploying():
                is_meant = removed[name].was_stopped or row.desired_state == STOPPED
                change = REMOVAL if is_meant and row.instance in removed[name].idents else ''
            if change and (made := self.time.take() and self._adoption.open_change(row, change)):
                rows[name] = made
            elif change:
                left.add(name)
                self._last_pass.dirty = True
        self._unwritten = left

    def _reconcile_one(self, summary, rows, placements, statuses, problems):
        """Bring one workload and its row together. Updates ``rows``, ``statuses`` and ``problems``."""
        local = self._takeovers.as_deployed(adoption.local_workload(summary, rows.get(summary.name)), rows.get(summary.name), placements.get(summary.name))
        name, status = local.name, adoption.status_of(local, rows.get(local.name), self._host, placements.get(local.name))
        for each in summary.containers if status != OURS else ():
            # Its row will be written from its present state.
            self._stops.start_recorded(each.id)
        if status == ADOPT and self._is_failed_copy(local):
            status = COPY
        elif status == COPY and self._lost_its_first(summary, rows[name]) and not self._is_failed_copy(local):
            local = replace(local, move='')
            status = adoption.status_of(local, rows[name], self._host, placements.get(name))
        elif status == COPY and rows[name].owner not in ('', self._host) and not rows[name].move:
            status = self._former_copy(local, rows[name], problems)
        was_elsewhere = adoption.was_elsewhere(local, rows.get(name), self._host, placements.get(name))
        if status == ADOPT and was_elsewhere:
            seen, until, stray = self._strays.get(name, (None, 0.0, ''))
            if seen != (summary, rows[name]) or self._clock.monotonic() >= until:
                if not self.time.take():
                    self._arriving.append(name)
                    return
                stray = self._stray(local, summary, rows[name])
                self._strays[name] = ((summary, rows[name]), self._clock.monotonic() + _STRAY_S, stray)
            if stray:
                status, problems[name] = STRAY, Problem(kinds.NAME_CONFLICT, stray)
        if status in (ADOPT, VERSION, REPLACES):
            # A migration may yet create its row, with a lock.
            if name not in rows and self._stands_by():
                self._arriving.append(name)
                return
            # Store the creation request before the row names the workload. If this host died in between, no other host could create it.
            found = self._inspector.of(summary)
            has_idle = status == VERSION and (rows[name].stopped or rows[name].finished)
            untouched = untouched_by(summary.id, self._workloads.inspect(summary.id)) if has_idle else ()
            local = replace(local, spec_hash=found.spec_hash if found is not None else None, untouched=untouched)
            if status != REPLACES and found is not None:
                local = self._with_lease(local, summary, found, rows.get(name))
            if status == REPLACES:
                statuses[name] = status
                # Without time the next pass goes on. Until then the guard blocks an exclusive one (runner/exclusive.py).
                status = self._takeovers.take(summary, local, found, placements.get(name), rows, problems) if self.time.take() else status
            elif status == ADOPT and self._refuses:
                status = REFUSED
            elif found is None or self._starts_soon(summary) or not self.time.take() or self._waits_for_lease(local, problems):
                self._arriving.append(name)
                return
            elif status == VERSION and self._is_unproven(local, rows[name]):
                status = self._adopt(replace(local, has_failed=rows[name].desired_state == RUNNING, spec_hash=None), rows, placements)
            else:
                status = self._adopt(replace(local, has_failed=self._has_failed(summary)), rows, placements)
        statuses[name] = status
        if status == OURS:
            self._update(local, summary, rows, problems)
        elif status == DUPLICATE and (self._inspector.knows_rival(rows[name]) or self.time.take()):
            text = advice(local, summary, rows[name], self._inspector.rival(rows[name]), self._has_own_data(summary, rows[name]))
            problems.setdefault(name, Problem(kinds.NAME_CONFLICT, text))
        elif status == REFUSED:
            problems[name] = Problem(kinds.NOT_ADOPTED, adoption.REFUSAL % (name, self._host, self._host))

    def _update(self, local, summary, rows, problems):
        """Update the row of a workload of this host: its failover mode and lease, desired state and creation request."""
        row = rows[local.name]
        # During a move the copy has a temporary restart policy, which must not get into the stored creation request.
        found = self._inspector.of(summary, row.spec_hash) if not row.move else None
        # Another program describes the same containers otherwise, so only a person's change counts.
        if self._stands_by() and not row.change:
            if started := self._started(summary, row):
                self._desired_state.write(rows, summary, started=started)
            return
        if found is not None and found.missing and local.name not in self._deploying():
            text = _MISSING % (local.name, ', '.join(found.missing), ', and its data is not copied' if found.unstored else '')
            problems.setdefault(local.name, Problem(kinds.SERVICE_MISSING, text, 'Run "ringfleet compose up -d", or take the service out of the Compose file'))
        elif found is not None and (found.replaced or found.rebuilt):
            problems.setdefault(local.name, found.replaced or Problem(kinds.IMAGE_REBUILT, found.rebuilt))
        elif found is not None and found.unstored and standby_s(summary.labels):
            text = 'Application %s gets no copies and no restore points of its present version: %s' % (local.name, found.unstored)
            problems.setdefault(local.name, Problem(kinds.COPY_IMPOSSIBLE, text))
        local = replace(local, exclusive=row.exclusive) if self._stands_by() else self._follow_mode(local, summary, found, row, problems)
        started = self._started(summary, row)
        is_new = found is not None and bool(found.spec_hash not in ('', row.spec_hash) or row.change) and not self._is_unproven(local, row)
        if not (started or is_new or local.exclusive != row.exclusive) or not self.time.take():
            return
        if local.exclusive != row.exclusive:
            self._update_exclusive(local, summary, rows, problems)
        elif started:
            self._desired_state.write(rows, summary, started=started)
        else:
            now = self._store.read(WorkloadRow, local.name)
            # After the read: a deployment claims the workload before it opens its change.
            if now is not None and (now.owner, now.instance, now.move) == (self._host, local.instance, '') and not self._is_unproven(local, now):
                # Without a specification of the new containers, no failover may start the former ones.
                made = self._adoption.set_spec(now, found.spec_hash if found.spec_hash or now.change else now.spec_hash)
                rows[local.name], self._last_pass.dirty = made or now, self._last_pass.dirty or made is None

    def _started(self, summary, row):
        """Names of the containers that were started although their row has them stopped.

        Under a lease, so is one that has ended again at once: its policy must decide about it, and Docker has none.
        """
        found = []
        for each in summary.containers:
            if row.desired_state != STOPPED and each.name not in (*row.stopped, *row.finished):
                self._stops.start_recorded(each.id)
            elif each.state in UP or row.exclusive and self._stops.has_started(each.id):
                found.append(each.name)
        return found

    def _with_lease(self, local, summary, found, row):
        """The LocalWorkload with which new containers enter their row."""
        wanted = self._modes.choose(summary, found).has_lease
        # A lease ends only in _follow_mode, which gives the containers their restart policies back.
        is_ending = local.exclusive and not wanted and row.owner == self._host
        return replace(local, exclusive=wanted or is_ending, is_lease_ending=is_ending)

    def _follow_mode(self, local, summary, found, row, problems):
        """Publish the failover mode. Returns the LocalWorkload with the lease that its row must have now."""
        # Both sides of a move follow its plan, which has the lease of its beginning.
        choice = self._modes.choose(summary, found) if not row.move else None
        if choice is None:
            return replace(local, exclusive=row.exclusive)
        if choice.refusal:
            self._refused_modes.add(local.name)
            problems.setdefault(local.name, refusal(summary, choice))
        self._modes.publish(row, choice.mode, self.time.take)
        if not choice.has_lease and not row.exclusive:
            self._gate.disarm(summary)
        # Docker would not start the containers that wait for their restart under the lease.
        is_starting = any(is_wanted(row, self._host, each.name, each.state) for each in summary.containers)
        return replace(local, exclusive=choice.has_lease or local.exclusive and is_starting)

    def _is_unproven(self, local, row):
        """Whether the row keeps its specification for now. One with another lease could not be started."""
        return bool(row.spec_hash) and local.exclusive == row.exclusive and self._is_replaced(local.name)

    def inspected(self, summary, row):
        """The LocalWorkload of a Workload after its creation request was stored. Raises as store and engine do."""
        found = self._inspector.inspect(summary)
        return replace(self._with_lease(adoption.local_workload(summary, row), summary, found, row), spec_hash=found.spec_hash)

    def _starts_soon(self, summary):
        """Whether ``docker run`` may be about to start a container that it just created. Adopted now, it would count as stopped by its user."""
        if summary.state != 'created':
            self._created.pop(summary.id, None)
            return False
        return self._clock.monotonic() < self._created.setdefault(summary.id, self._clock.monotonic() + _CREATED_S)

    def _waits_for_lease(self, local, problems):
        """Whether an exclusive workload waits for lease or guard. It is adopted after them: without an owner no host takes it over."""
        reason = self._gate.admit(local.name, local.instance) if local.exclusive and not local.is_lease_ending else ''
        if reason:
            problems[local.name] = Problem(kinds.NOT_ADOPTED, 'Application %s is exclusive and not adopted yet: %s' % (local.name, reason), grace_s=30)
            self._last_pass.dirty = True
        return bool(reason)

    def _has_own_data(self, summary, row):
        return has_own_data(summary, self._ledger.check_folders(summary.name, summary.id), row, self._host)

    def _stray(self, local, summary, row):
        """What to do about a workload that must leave its name to the host on which it was removed; '' if this host may adopt it."""
        verdict = self._ledger.check(summary.name, summary.id, self._workloads.inspect(summary.id))
        if self._ledger.is_second(verdict):
            return 'Application %s is not adopted: %s' % (summary.name, texts.with_remedy(verdict, summary.name))
        # A person who runs older data may want just that. It is reported, and replaces no copy.
        is_own = has_own_data(summary, verdict, row, self._host)
        return stray_advice(summary, row) if not is_own and is_stray(local, summary, self._inspector.rival(row)) else ''

    def _has_failed(self, summary):
        """Whether a workload that was just deployed is down although nobody has stopped it."""
        return summary.state not in UP and (self._gate.was_fenced(summary) or any(map(self._stops.has_failed, self._workloads.inspect(summary.id))))

    def _is_failed_copy(self, local):
        """Whether a move that never took effect created a workload. It must not replace a workload that its user removed meanwhile."""
        move = self._store.move(local.move) if local.move else None
        return move is not None and not took_effect(move)

    def _former_copy(self, local, row, problems):
        """The status of what a move has created and the index no longer names, as on a host that was rolled back."""
        move = self._store.move(local.move)
        if move is None and local.running:
            # After the loss of the ring, it may be the real one.
            problems[local.name] = Problem(kinds.NAME_CONFLICT, 'Application %s also runs here, although %s owns it' % (local.name, row.owner),
                                           'Remove the one that has the older data')
        return LEFTOVER if move is not None and took_effect(move) else COPY

    def _lost_its_first(self, summary, row):
        """Whether the user removed the first container of a project of this host. The others still have the label of the move that brought them.

        So has a container that Watchtower has created in the place of another.
        """
        is_replaced = LABEL_PROJECT in summary.labels or self._pending_removals.removing(row.name, row.instance)
        return row.owner == self._host and not row.move and is_replaced and summary.labels[LABEL_MOVE] != adoption.recovery_of(row)

    def _update_exclusive(self, local, summary, rows, problems):
        """Give a workload a lease, or take it away. The guard watches it for as long as its row says that it has one."""
        row = self._store.read(WorkloadRow, local.name)
        if row is None or (row.owner, row.instance, row.move) != (self._host, local.instance, '') or self._waits_for_lease(local, problems):
            return
        if not local.exclusive:
            # Before the row: after a crash in between, nothing would show that the policies are missing.
            self._gate.resume_restart(summary)
        rows[local.name] = self._adoption.set_exclusive(row, local.exclusive) or row
        self._last_pass.dirty = True

    def listed(self):
        """(the managed Workloads, {name: this host's Placement}), read now."""
        placements = self._placements()
        return managed_of(self._workloads.list(), placements)[0], placements

    def _placements(self):
        return {each.name: each for each in self._store.placements(self._host)}

    def _adopt(self, local, rows, placements):
        """Adopt a workload or its new version. Returns its status. Reads the row again, because the scan may be outdated."""
        row = self._store.read(WorkloadRow, local.name)
        status = adoption.status_of(local, row, self._host, placements.get(local.name))
        if status == ADOPT and self._state() in (DRAINED, LEFT):
            self._refuses = True
            return REFUSED
        # Write the index before the owner: the index of a host must list at least all workloads that the host owns.
        if status == ADOPT:
            self._store.put_placement(Placement(self._host, local.name, local.instance, (row.epoch if row else 0) + 1))
            row = self._adoption.adopt(local, row)
        elif status == VERSION:
            if row.exclusive and not local.exclusive:
                # Compose has not created the other services again.
                self._gate.resume_restart(self._workloads.find(local.instance))
            self._store.put_placement(Placement(self._host, local.name, local.instance, row.epoch))
            row = self._adoption.new_version(local, row)
        if row is None:
            self._last_pass.dirty = True
            self._adoption.drop_wrong_placement(local.name)
            return status
        rows[local.name] = row
        return adoption.status_of(local, row, self._host)

    def _state(self):
        """The state of this host, or ''. Reads its row, because the known members may be outdated."""
        own = self._store.read(HostRow, self._host)
        return own.state if own is not None else ''

    def _confirm_stops(self, rows, managed):
        there = {each.name: (workload, each) for workload in managed for each in workload.containers}
        by_compose = {name for name, (workload, each) in there.items() if workload.is_stopped_by_compose(each) and workload.name not in self._deploying()}
        self._abandoned = {ident for name, ident in self._stops.unrecorded(only_certain=False).items() if ident in self._abandoned or name in by_compose}
        for name, ident in self._stops.unrecorded(only_certain=True).items():
            if not self.time.take():
                break
            workload, container = there.get(name, (None, None))
            if container is not None and container.id == ident and self._may_start_again(workload, container, rows.get(workload.name, WorkloadRow(''))):
                continue
            # "docker compose stop" causes no event for a container that has not started since a reboot.
            waiting = self._dependents() | {each.name for _workload, each in there.values() if self._stops.is_left_down(each.id)}
            if container is None or container.id != ident or container.state in UP or self._desired_state.write(
                    rows, workload, (name,), waiting, (name,) if self._was_to_start(workload, ident) else rows.get(workload.name, WorkloadRow('')).failed):
                self._stops.recorded(name)

    def _was_to_start(self, workload, ident):
        """Whether a stop was not meant to last: Compose has given up, or the start in a "docker restart" has failed, which causes no event."""
        return ident in self._abandoned or any(each['Id'] == ident and each['State'].get('Error') for each in self._workloads.inspect(workload.id))

    def _may_start_again(self, workload, container, row):
        """Whether it is too early to record a stop. Compose stops a container before it replaces that, and first the services that restart with it."""
        is_at_work = self._is_replaced(workload.name) or any(self._stops.is_being_stopped(each.id) for each in workload.containers)
        is_early = (is_at_work or row.change or container.state in UP) and self._stops.was_just_stopped(container.id)
        return bool(workload.is_changing or is_early or is_at_work and restarts_with(container.labels))

    def _confirm_removals(self, rows, names):
        for name, removal in self._pending_removals.removals():
            if not self.time.take():
                break
            row = self._store.read(WorkloadRow, name)
            if row is not None and row.move or name in self._deploying():
                # Wait for the end of the move or deployment, which may recreate the workload.
                continue
            ours = name not in names and row is not None and row.owner == self._host and row.instance in removal.idents
            # A prune is meant to free disk space. A workload that had ended by itself, and should run, is missing and not released.
            if ours and not (removal.pruned and not removal.by_hand and row.desired_state == RUNNING):
                released = self._adoption.release(row)
                if released is None:
                    continue
                rows[name] = released
                self._store.drop_placement(self._host, name)
            self._pending_removals.drop(name)

    def _confirm_released(self, rows, summaries):
        """A released workload is shown as long as its containers are here."""
        present = {each.id for workload in summaries for each in workload.containers}
        for row in list(rows.values()):
            is_here = (row.owner, row.previous, row.desired_state) == ('', self._host, RELEASED)
            if is_here and row.instance and row.instance not in present and self.time.take():
                rows[row.name] = self._adoption.forget_instance(row) or row

    def missing(self):
        """Names of the missing workloads, without those whose removal was just seen: that may become a release."""
        return tuple(name for name in self._last_pass.view.missing if not self._pending_removals.removing(name, self._last_pass.view.rows[name].instance))

    def problems(self):
        """{workload: Problem} for all workloads that need attention."""
        found = {name: replace(each, application=name) for name, each in self._last_pass.view.problems.items()}
        return {name: each for name, each in {**found, **self._more_problems()}.items() if selects('', name)}

    def settled(self):
        """Whether all events so far were handled."""
        return not self._last_pass.dirty and not self._pending_removals.all() and not self._stops.unrecorded(only_certain=False)

    def pending(self):
        """Whether a pass is needed, because something that waited is due."""
        now = self._clock.monotonic()
        is_due = any(due is not None and due <= now for due in (self._refused_until, *self._created.values()))
        return is_due or bool(self._pending_removals.removals() or self._stops.unrecorded(only_certain=True))
