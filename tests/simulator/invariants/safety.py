# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rules that hold at every step. Each conditional write and each call to an engine is checked as it happens."""
from __future__ import annotations

from ansible_collections.ringfleet.core.plugins.module_utils.cluster.locks.lock import lock_of
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.host_states import LEFT, DOWN, MEMBERS
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.detector.loss_vote import TOGETHER_S
from ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.request import plan_of
from ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.state_machine import CLAIMED, COPIED, COPYING, DONE, HEALTHY, STOPPED, UNHEALTHY
from ansible_collections.ringfleet.core.plugins.module_utils.model import FAILOVER, WorkloadRow, HostRow
from ansible_collections.ringfleet.core.plugins.module_utils.names import UP, container_of, workload_of
from ansible_collections.ringfleet.core.plugins.module_utils.store.interface import Store

from simulator.invariants.exclusive import ExclusiveRule, exclusive

# A host that registered more recently cannot have been silent long enough.
LOST_AFTER_S = 5.0
# Until a dead host is marked down, other hosts may take it for healthy.
UNKNOWN_S = 10.0
# A write that takes longer was delayed by a fault.
_FROZEN_S = 2.0
LABEL_FOLDER = 'com.docker.compose.project.working_dir'


class Violation(AssertionError):
    """A rule is violated."""


class SafetyRules:
    """Checks what the watchers of a SeededFleet do. Raises Violation.

    ``instances``: {id: container} of the copies that ringfleet manages: a row named them, or a move created them. ``gone``: {id: when} of copies that
    their user removed or that were lost with a disk. ``removed``: ids of those that their user removed. ``stopped``: ids of copies that their user stopped.
    ``deleted``: {(host, volume)} whose content was lost with a disk, or deleted by a user.
    ``may_run_twice``: names of containers of which two copies may run, because of a failover or because their user started one.
    """

    def __init__(self, fleet):
        self._fleet = fleet
        self.owners = {}
        self.instances = {}
        self.gone = {}
        self.removed = set()
        # Names of the stopped containers that a prune has taken out of a workload that was not arriving on their host.
        self.pruned = set()
        self.stopped = set()
        self.deleted = set()
        self.may_run_twice = set()
        # Names of the workloads that a user has started during their present move.
        self.started = set()
        # {workload: the number in the backup that its user has restored}
        self.restored = {}
        # {name of a file that was written once: the workload in whose volume}
        self.rows = {}
        # {(host, id of a container that the fleet does not manage): path of its file}
        self.foreign = {}
        # Ids of the containers that users have created.
        self.deployed = set()
        self.registered = {}
        # {nonce of a write to the row of another host: when its writer had decided on it}
        self.decided = {}
        self.exclusive = ExclusiveRule(fleet, self.instances)
        self._denied = set()
        self._down_at = {}
        self._maintenance_at = {}
        self.moves = 0
        self.failovers = 0
        self.takeovers = 0

    def forget_rows(self, host, folder):
        """A folder of a host is about to be deleted by a user, or lost with its disk. The rows in it need not exist any more."""
        lost = {path.rpartition('/')[2] for path in host.host_files.content if path.startswith(folder + '/')}
        self.rows = {row: name for row, name in self.rows.items() if row not in lost}

    def _violated(self, what, *args):
        raise Violation(what % args)

    # -- conditional writes -----------------------------------------------------------------------------------------

    def row_written(self, by, before, after):
        """A conditional write was applied. ``by``: the host that wrote."""
        if after.nonce in self._denied:
            self._violated('%s: write %s was applied after it had been reported as not applied', Store.key_of(after), after.nonce)
        if isinstance(after, WorkloadRow):
            self._container(by, before, after)
        elif isinstance(after, HostRow):
            self._host(by, before, after)

    def write_denied(self, row):
        """A conditional write is reported as not applied. It must never be applied later."""
        if self._fleet.tables.rows[type(row)].get(Store.key_of(row)) == row:
            self._violated('%s: write %s was reported as not applied, but it was applied', Store.key_of(row), row.nonce)
        self._denied.add(row.nonce)

    def _container(self, by, before, after):
        name = after.name
        if after.owner:
            first = self.owners.setdefault((name, after.epoch), after.owner)
            if first != after.owner:
                self._violated('%s: epoch %d has two owners, %s and %s', name, after.epoch, first, after.owner)
        if before is not None and not before.owner and after.owner and after.instance in self.instances:
            self._violated('%s: %s adopted %s, which is a leftover copy of an earlier epoch', name, by, after.instance[:6])
        if after.instance:
            box = self._fleet[after.owner].engine.boxes.get(after.instance) if after.owner else None
            self.instances.update({each['Id']: name for each in self._fleet.together(self._fleet[after.owner], box)} if box else {after.instance: name})
            if after.instance not in self.gone and after.instance not in self._fleet[after.owner].engine.boxes:
                self._violated('%s: %s recorded copy %s on %s, where it does not exist', name, by, after.instance[:6], after.owner)
        if before is None:
            return
        if after.epoch not in (before.epoch, before.epoch + 1):
            self._violated('%s: the epoch changed from %d to %d', name, before.epoch, after.epoch)
        if before.owner and not after.owner and before.instance not in self.removed and not self._fleet[before.owner].given_up:
            self._violated('%s: %s released it, but its user did not remove copy %s', name, by, before.instance[:6])
        if before.owner and after.owner and after.owner != before.owner:
            self.moves += 1
            if after.epoch != before.epoch + 1 or not before.move:
                self._violated('%s: the owner changed from %s to %s without a move, or with the wrong epoch (%d after %d)', name, before.owner, after.owner,
                               after.epoch, before.epoch)
        if after.move and after.move != before.move:
            self._check_claim(by, before, after)

    def _check_claim(self, by, before, row):
        tables = self._fleet.tables
        if lacks_records(tables, row.move):
            self._violated('%s: move %s was claimed before its request and decision were stored', row.name, row.move)
        if self.plan(row.move).mode == FAILOVER:
            self.may_run_twice.add(row.name)
        elif lock_of(before, self._fleet[by].clock.wall()) and not self._fleet[by].clock.jumps:
            self._violated('%s: %s claimed a move although the container is locked', row.name, by)

    def _host(self, by, before, after):
        if before is None:
            return
        if after.generation < before.generation or after.failover_epoch < before.failover_epoch:
            self._violated('host %s: the generation or the failover epoch decreased', after.host)
        if (after.generation, after.boot_id) != (before.generation, before.boot_id):
            self.registered[after.host] = self._fleet.time.now
        if after.maintenance_until != before.maintenance_until:
            self._maintenance_at[after.host] = self._fleet.time.now
        if after.lease_expired and not before.lease_expired:
            self._check_lease_expired(by, after.host)
        if before.state in MEMBERS and after.state == DOWN:
            self.failovers += 1
            self._check_marked_down(by, after.host, self.decided.get(after.nonce, self._fleet.time.now))
            if self._is_in_maintenance(by, before):
                self._violated('%s wrongly marked %s down: it is in maintenance', by, after.host)

    def _is_in_maintenance(self, by, row):
        """Whether a host is in maintenance, by the clock of the host that judges it."""
        fleet, now = self._fleet, self._fleet.time.now
        if fleet[by].clock.jumps or fleet[row.host].clock.jumps:
            return False
        return row.maintenance_until > fleet[by].clock.wall() + 1000 and now - self._maintenance_at[row.host] < row.maintenance_for_s - 1

    def _check_marked_down(self, by, lost, decided):
        fleet = self._fleet
        age = fleet.time.now - self.registered.get(lost, 0.0)
        if age < LOST_AFTER_S:
            self._violated('%s wrongly marked %s down: it registered %.1f s ago', by, lost, age)
        self._down_at[lost] = fleet.time.now
        hosts = [each for each in fleet.tables.rows[HostRow].values() if each.state != LEFT]
        down_before = {each.host for each in hosts if each.state == DOWN and fleet.time.now - self._down_at[each.host] >= TOGETHER_S}
        together = {each.host for each in hosts if each.state == DOWN and each.host not in down_before and not fleet.reachability.hears(by, each.host)} | {lost}
        # A host that freezes between its decision and its write cannot know what happens meanwhile.
        together -= {each for each in together - {lost} if self._down_at[each] > decided + _FROZEN_S}
        if 2 * len(together) >= len(hosts) - len(down_before):
            self._violated('%s wrongly marked %s down: %d of %d hosts within a minute, so the others are not a majority',
                           by, lost, len(together), len(hosts) - len(down_before))
        if not fleet.reachability.reaches_majority(by, lost, down_before):
            self._violated('%s wrongly marked %s down: %s does not hear a majority of the fleet', by, lost, by)
        if fleet.reachability.is_healthy(lost):
            self._violated('%s wrongly marked %s down: it is healthy and a majority hears it', by, lost)

    def _check_lease_expired(self, by, host):
        """A lease is marked as expired. No exclusive container may run on that host any more, because others may start it now."""
        self.takeovers += 1
        running = self.exclusive.running_on(host)
        if running:
            self._violated('%s marked the lease of %s as expired while this still runs there: %s', by, host, ', '.join(running))

    # -- engines ----------------------------------------------------------------------------------------------------

    def copy_created(self, host, ident, move):
        """A watcher created a container of a copy. If its original was stopped, it must stay stopped too."""
        self.instances[ident] = ''
        plan, name = self.plan(move), host.engine.boxes[ident]['Name']
        if plan is not None and (not plan.running or name.lstrip('/') in plan.idle):
            original = next((box for box in self._fleet[plan.source].engine.boxes.values() if box['Name'] == name), None)
            if original is not None and may_be_stopped(self, original):
                self.stopped.add(ident)

    def plan(self, move):
        """The MovePlan of a move, or None if it has none yet."""
        record = self._fleet.tables.moves.get(move)
        return plan_of(record) if record is not None and record.request else None

    def check_exclusive(self):
        """No exclusive container runs twice. Called after every start and after every round of a guard."""
        found = self.exclusive.violations()
        if found:
            self._violated('an exclusive container runs twice: %s', '; '.join(found))

    def engine_called(self, host, action, args):
        """A watcher is about to call the engine of its host. ``args[0]``: id or name of the container."""
        if action in ('create', 'load', 'tag', 'create_network', 'remove_network'):
            return
        box = next((each for ident, each in host.engine.boxes.items() if args[0] in (ident, each['Name'].lstrip('/'))), None)
        if box is None:
            return
        ident, copy = box['Id'], self._fleet.together(host, box)[0]['Id']
        name = workload_of(container_of(box['Name'].lstrip('/'), ident), box['Config']['Labels'])
        row = self._fleet.row(name)
        may_change = action == 'set_restart' and _may_be_adopted(host, box, row) or action in ('set_restart', 'stop') and _is_duplicate(host, box, row)
        if action == 'remove' and box['State']['Status'] == 'created' and host.engine.unmountable(box):
            # A placeholder has kept it from starting, so it has never written anything.
            return
        if ident not in self.instances and not may_change:
            self._violated('%s: %s called %s for copy %s, which ringfleet does not manage', name, host.name, action, ident[:6])
        if action == 'start':
            self._check_start(host, box, row)
        if row is None:
            return
        current = row.owner == host.name and row.instance == copy
        # Allowed while the move is open: a watcher that froze in this call may find its move superseded, and then it starts the copy again (seed 8774).
        if action == 'stop' and current and not row.move and not self._is_moving_away(host, copy) and not _lacks_its_disk(host, box):
            self._violated('%s: %s stopped the current copy without a move', name, host.name)
        if action == 'remove':
            self._check_removal(host, ident, name, row, current)

    def _was_just_lost(self, ident):
        """Whether a copy vanished so recently that no other host can know."""
        return self._fleet.time.now - self.gone.get(ident, float('-inf')) < UNKNOWN_S

    def _is_moving_away(self, host, ident):
        """Whether this host is the source of an open move of a copy and has not stopped the copy yet."""
        moves = [(each, self.plan(each)) for each in self._fleet.tables.open_moves.get(host.name, ())]
        steps = (CLAIMED, COPYING, COPIED)
        return any(plan is not None and (plan.source, plan.instance) == (host.name, ident) and self._fleet.tables.moves[each].source_step in steps
                   for each, plan in moves)

    def _check_start(self, host, box, row):
        """A copy is started. In stop-first mode no other copy may run, unless a failover or its user started one."""
        self.stopped.discard(box['Id'])
        plan = self.plan(row.move) if row is not None else None
        if plan is not None and plan.instance == self._fleet.together(host, box)[0]['Id'] and self._fleet.tables.moves[row.move].source_step == STOPPED:
            self._violated('%s: %s restarted copy %s before its move was aborted', row.name, host.name, box['Id'][:6])
        if row is None or exclusive(box) or box['Config']['Labels'].get('ringfleet.mode') == 'start-first' or row.name in self.may_run_twice:
            return
        for other, copy in self._fleet.copies(box['Name'].lstrip('/')):
            if copy is not box and copy['Id'] in self.instances and copy['State']['Status'] in UP:
                self._violated('%s: %s started copy %s while copy %s runs on %s', row.name, host.name, box['Id'][:6], copy['Id'][:6], other.name)

    def _check_removal(self, host, ident, name, row, current):
        if current:
            self._violated('%s: %s removed the current copy', name, host.name)
        # Only a copy that was current once must be kept, and only until its user removes the container.
        there = self._fleet[row.owner].engine.boxes if row.owner else ()
        if self.instances[ident] and row.instance not in there and row.instance not in self.removed and not self._was_just_lost(row.instance):
            self._violated('%s: %s removed copy %s, but the current copy %s does not exist', name, host.name, ident[:6], row.instance[:6] or '(none)')
        plan = self.plan(row.move)
        copy = self._fleet.together(host, host.engine.boxes[ident])[0]['Id']
        if plan is not None and plan.instance == copy and not {HEALTHY, UNHEALTHY, DONE} & set(self._fleet.tables.moves[row.move].target_times):
            self._violated('%s: %s removed copy %s before its move had reported the new copy', name, host.name, ident[:6])


def _lacks_its_disk(host, box):
    """Whether the disk with the data of the workload of a container is not mounted yet."""
    return any(host.host_files.children('/unmounted' + mount['Source']) for each in host.fleet.together(host, box) for mount in each['Mounts'])


def _may_be_adopted(host, box, row):
    """Whether a container may be about to be adopted. Before that, the watcher switches off the restart policy of an exclusive container."""
    return exclusive(box) and (row is None or row.owner in ('', host.name))


def _is_duplicate(host, box, row):
    """Whether a container has data that may differ from that of the workload on another host. Such a duplicate is stopped, but not a project of the same name
    in another folder.
    """
    if row is None or (row.owner or row.previous) in ('', host.name):
        return False
    if not row.owner:
        # Its data is still on its last host.
        return any(each['Mounts'] for each in host.fleet.together(host, box))
    folders = {each['Config']['Labels'].get(LABEL_FOLDER) for each in (box, host.fleet[row.owner].engine.boxes.get(row.instance, box))}
    return len(folders) == 1 and any(each['Mounts'] for each in host.fleet.together(host, box))


def may_be_stopped(rules, box):
    """Whether a container may be stopped: its user stopped it, or the engine shut down and no restart policy starts it again."""
    unattended = box['HostConfig']['RestartPolicy'].get('Name') in ('', 'no', None) and not exclusive(box)
    return box['Id'] in rules.stopped or (box['halted'] and unattended)


def lacks_records(tables, move):
    """Whether a claimed move has no stored request or no stored decision."""
    record = tables.moves.get(move)
    return record is None or not record.request or not any(each.move == move for each in tables.decisions.values())
