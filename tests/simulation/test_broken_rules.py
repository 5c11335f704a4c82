# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Each test breaks one rule of the product on purpose, and a seed must detect it. Otherwise passing seeds would prove little."""
from __future__ import annotations

from dataclasses import dataclass, replace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.membership import Membership
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.detector import loss_vote
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.detector.detector import FailureDetector
from ansible_collections.ringfleet.core.plugins.module_utils.moves.exit.api import ExitApi
from ansible_collections.ringfleet.core.plugins.module_utils.errors import Conflict
from ansible_collections.ringfleet.core.plugins.module_utils.failover.controller import FailoverController
from ansible_collections.ringfleet.core.plugins.module_utils.failover.reschedule import Rescheduler
from ansible_collections.ringfleet.core.plugins.module_utils.guard.fence import Fence
from ansible_collections.ringfleet.core.plugins.module_utils.guard.orders import NEVER
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.leases import lease_rules
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.leases.failsafe import Failsafe, verified
from ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.context import Watch
from ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.copy_data import DataCopier
from ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.data.arriving import ArrivingData
from ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.planner import Planner
from ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.source import Source
from ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.target import Target
from ansible_collections.ringfleet.core.plugins.module_utils.model import WorkloadRow, HostRow
from ansible_collections.ringfleet.core.plugins.module_utils.runner.controller import Runner
from ansible_collections.ringfleet.core.plugins.module_utils.data.old.proven_deletion import ProvenDeletion
from ansible_collections.ringfleet.core.plugins.module_utils.store.interface import Store
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.aside import Aside
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.local_data import LocalData
from ansible_collections.ringfleet.core.plugins.module_utils.data import verdict
from ansible_collections.ringfleet.core.plugins.module_utils.data.ledger import Ledger
from ansible_collections.ringfleet.core.plugins.module_utils.data.verdict import Kind, Verdict
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.workloads import Workloads
from simulator.fake_host_files import FakeHostFiles
from simulator.seeded.ring import RingStore
from simulator.seeded.run import simulate


def commit_without_the_nonce(patch):
    """The target commits even if the row changed after it was read."""
    swap = Target._swap
    patch.setattr(Target, '_swap', lambda self, before, after: swap(self, self._store.read(WorkloadRow, before.name), after))


def settle_without_the_barrier(patch):
    """A write whose answer is lost counts as not applied."""
    def settle(self, before, after):
        raise Conflict('not applied')
    patch.setattr(Store, '_settle', settle)


def claim_of_a_host_that_was_not_watched(patch):
    """A host marks another one down by its current row, not by the row that it watched, and does not judge it again."""
    claim = FailoverController._claim

    def late(self, row, why):
        self._detector.losses = lambda: {row.host: why}
        try:
            return claim(self, self._store.read(HostRow, row.host), why)
        finally:
            del self._detector.losses

    patch.setattr(FailoverController, '_claim', late)


def abort_outside_the_row(patch):
    """The source restarts its copy before the abort is written."""
    abort = Source._abort

    def early(self, plan, row, move, copy, why):
        if copy.state == 'exited' and plan.running:
            self._restore(plan)
        abort(self, plan, row, move, copy, why)
    patch.setattr(Source, '_abort', early)


def loss_without_a_majority(patch):
    """One host alone can mark another one down."""
    may_mark_down = loss_vote.may_mark_down

    def declare(host, judgement, members, observers):
        return loss_vote.Finding(loss_vote.DOWN, 'silent') if judgement.status == loss_vote.DOWN else may_mark_down(host, judgement, members, observers)
    patch.setattr(loss_vote, 'may_mark_down', declare)


def veto_of_who_judges_nobody(patch):
    """A host whose failure detector is suspended has a veto."""
    patch.setattr(FailureDetector, 'detector_suspended', lambda self: '')


def loss_left_to_the_backups(patch):
    """Only the backups of a host mark it down, even if they cannot."""
    def is_mine(self, row, _observers):
        backups, others = self.backups()[row.host], {each.host for each in self._others()}
        return self._me in backups or not (others - set(self.suspects())).intersection(backups)
    patch.setattr(FailureDetector, '_is_mine', is_mine)


def claim_without_a_decision(patch):
    """A move is claimed before its decision is stored."""
    claim = Planner._claim

    def silent(self, *arguments):
        store = self._store
        patch.setattr(store, 'put_decision', lambda each: None)
        return claim(self, *arguments)
    patch.setattr(Planner, '_claim', silent)


def no_fence(patch):
    """The guard does not stop containers whose lease expired. It still stops leftover copies."""
    step = Fence.step

    def lenient(self, orders, now):
        spared = orders and replace(orders, deadlines={ident: at for ident, at in orders.deadlines.items() if at == NEVER})
        return step(self, spared, now)
    patch.setattr(Fence, 'step', lenient)


def failsafe_by_a_single_promise(patch):
    """A host that cannot renew its lease continues after the promise of a single member."""
    extend = Failsafe._extend

    def hasty(self, others):
        for name in others:
            notice = verified(self._key, name, self._routes.answers_of(name).notice)
            if self._settings.host in notice.get('promises', {}):
                self._lease.extend(notice['promises'][self._settings.host] / 1000.0)
        extend(self, others)
    patch.setattr(Failsafe, '_extend', hasty)


def mark_before_the_lease_ran_out(patch):
    """A lease is marked as expired at once."""
    patch.setattr(lease_rules, 'runs_out_s', lambda known, row, own_ttl_s, margin_s, now: 0.0)


def takeover_before_the_lease_ran_out(patch):
    """Exclusive containers of a host that is down are taken over before its lease has expired."""
    patch.setattr(FailoverController, '_leased', lambda self, host, row: None)
    patch.setattr(Planner, '_check_lease', lambda self, row: None)


def unwatched(patch, kind):
    """Write to rows of other hosts even if they have changed."""
    once = RingStore._cas_once

    def late(self, row, expected):
        now = self.tables.rows[kind].get(self.key_of(row)) if isinstance(row, kind) else None
        mine = now is None or (now.host if kind is HostRow else now.owner) == self._host.name
        return once(self, row, expected if mine else now.nonce)
    patch.setattr(RingStore, '_cas_once', late)


def mark_of_a_lease_that_was_not_watched(patch):
    """A lease is marked as expired although it was renewed in the meantime."""
    unwatched(patch, HostRow)


def takeover_of_a_row_that_was_not_watched(patch):
    """A container is taken over although its owner has renewed its lease and changed the row."""
    unwatched(patch, WorkloadRow)


def failed_start_left_to_docker(patch):
    """A start that failed at boot is not tried again."""
    patch.setattr(Runner, 'run', lambda self: None)


def failover_that_waits_for_a_host_that_is_gone(patch):
    """A coordinator waits for a failover whose target has died."""
    standing = Rescheduler.standing

    def patient(self, row):
        if row.name in self._asked:
            self._asked[row.name] = replace(self._asked[row.name], lost=row.owner)
        return standing(self, row)
    patch.setattr(Rescheduler, 'standing', patient)


def claim_that_ignores_a_lock(patch):
    """A lock that is taken while a move is planned is ignored."""
    patch.setattr(Planner, '_check_unlocked', lambda self, row: None)


def reboot_that_passes_for_a_death(patch):
    """Announced maintenance is ignored."""
    patch.setattr(Membership, 'maintenance_left_s', lambda self, row: 0.0)


def exit_before_the_failover_ended(patch):
    """A dead host is removed from the fleet while moves from it are open."""
    patch.setattr(ExitApi, '_unfinished', lambda self, host, rows: set())


def container_forgotten_by_a_move(patch):
    """A move creates all containers of a project but the last one, and does not count them."""
    create, copy = Workloads.create, Watch.copy_of_move
    patch.setattr(Watch, 'copy_of_move', lambda self, plan: replace(copy(self, plan), is_partial=False))
    patch.setattr(Workloads, 'create', lambda self, request, *more: create(self, dict(request, containers=request['containers'][:1]), *more))


def start_before_the_commit(patch):
    """The target starts its copy as soon as it has created it."""
    create = Target._create

    def hasty(self, plan, row, move, copy, why):
        create(self, plan, row, move, copy, why)
        self._starter.start_at_once(plan.name, self._watch.copy_of_move(plan).id)
    patch.setattr(Target, '_create', hasty)


def stop_without_the_last_copy(patch):
    """The source copies the data only while the workload runs."""
    copy = DataCopier.copy
    patch.setattr(DataCopier, 'copy', lambda self, plan, data, since_ns=0, is_last=False, **_kw: 0 if since_ns else copy(self, plan, data))


def old_data_that_is_not_put_aside(patch):
    """The old data stays where it was, and a workload that returns uses it."""
    patch.setattr(LocalData, 'put_aside', lambda self, ident: None)
    patch.setattr(LocalData, 'conflicts', lambda self, data: [])
    patch.setattr(DataCopier, 'copy', lambda self, plan, data, since_ns=0, is_last=False, **_kw: 0)


def empty_volume_after_a_lost_disk(patch):
    """A missing workload is created again although its data is gone."""
    patch.setattr(Ledger, 'check_remains', lambda self, name, data: Verdict(Kind.UNKNOWN))


def deletion_without_proof(patch):
    """All old data is deleted a few seconds after it was put aside."""
    # Otherwise most seeds end before a host that has returned puts its data aside.
    patch.setattr('simulator.seeded.run.SETTLED_FOR_S', 110)
    patch.setattr(ProvenDeletion, '_proof', lambda self, ident, known: 1 << 40)
    listed = Aside.listed
    patch.setattr(Aside, 'listed', lambda self: {ident: {'sealed': {'move': '', 'at_ns': 1 << 62}, **known} for ident, known in listed(self).items()})


def move_without_the_disk(patch):
    """A workload moves although the disk with its data is not mounted."""
    patch.setattr(verdict, '_damage', lambda found: ((), ()))
    patch.setattr(verdict, '_changed', lambda holding, used: ())


def changes_on_the_target_that_are_overlooked(patch):
    """The target does not check whether the data is still as it arrived."""
    patch.setattr(ArrivingData, 'note_arrival', lambda self, ident, path: None)


def shared_volume_that_is_put_aside(patch):
    """Other containers that use the data of a workload are overlooked."""
    patch.setattr(LocalData, '_mounts', lambda self, summary, path: False)


def late_rows_that_are_overlooked(patch):
    """What was written after the last copy of a move is deleted with the old data."""
    patch.setattr(FakeHostFiles, 'was_changed', lambda self, path, at_ns: False)


def every_move_aborted(patch):
    """The target fails each move instead of committing it."""
    patch.setattr(Target, '_commit', lambda self, plan, row, move, copy, why: self._fail(plan, row, move, copy, 'no reason'))


@dataclass(frozen=True)
class Rule:
    """A rule that is broken on purpose.

    ``broken``: function that breaks it. ``about``: kinds of events in the seeds. ``words``: part of the message of the violation.
    ``first``: the seed that is tried first. It only saves time: any change of the product can change which seeds find the violation.
    """
    broken: object
    about: tuple
    words: str
    first: int = 1

    def __str__(self):
        return self.broken.__name__


# The search ends at the first violation, so a high limit costs time only if a rule is not detected.
MOST_SEEDS = 300
RULES = (
    Rule(commit_without_the_nonce, ('move_and_freeze_at_call',), ''),
    Rule(settle_without_the_barrier, ('move_and_lose_answers',), 'reported as not applied'),
    Rule(claim_of_a_host_that_was_not_watched, ('loss_and_freeze_at_call',), 'wrongly marked'),
    Rule(abort_outside_the_row, ('move_and_freeze_at_call',), 'before its move was aborted'),
    Rule(loss_without_a_majority, ('halves',), 'majority'),
    Rule(veto_of_who_judges_nobody, ('loss_unobserved',), 'is not marked down'),
    Rule(loss_left_to_the_backups, ('loss_unobserved',), 'is not marked down'),
    Rule(claim_without_a_decision, ('move',), 'before its request and decision were stored'),
    Rule(no_fence, ('lease',), 'runs twice'),
    Rule(failsafe_by_a_single_promise, ('lease', 'cut'), 'as expired while'),
    Rule(mark_before_the_lease_ran_out, ('lease',), 'as expired while'),
    Rule(takeover_before_the_lease_ran_out, ('lease',), 'runs twice'),
    Rule(mark_of_a_lease_that_was_not_watched, ('lease_and_freeze_at_claim',), 'as expired while'),
    Rule(takeover_of_a_row_that_was_not_watched, ('lease_and_freeze_at_claim',), 'runs twice'),
    Rule(failed_start_left_to_docker, ('boot_and_refuse',), 'does not run on'),
    Rule(failover_that_waits_for_a_host_that_is_gone, ('loss_of_successor',), 'which is dead', first=53),
    Rule(claim_that_ignores_a_lock, ('lock',), 'the container is locked'),
    Rule(reboot_that_passes_for_a_death, ('reboot',), 'it is in maintenance'),
    Rule(exit_before_the_failover_ended, ('loss_for_good',), 'is still in move', first=28),
    Rule(container_forgotten_by_a_move, ('move',), 'is missing on'),
    Rule(every_move_aborted, ('move',), 'the undisturbed move'),
    Rule(start_before_the_commit, ('move',), ' while copy '),
    Rule(stop_without_the_last_copy, ('data', 'move'), 'with its data of'),
    Rule(old_data_that_is_not_put_aside, ('data', 'move'), 'with its data of'),
    Rule(empty_volume_after_a_lost_disk, ('data', 'disk_lost'), 'with its data of'),
    Rule(move_without_the_disk, ('data', 'late_disk'), 'with its data of'),
    Rule(changes_on_the_target_that_are_overlooked, ('data', 'job_on_target'), 'with its data of'),
    Rule(shared_volume_that_is_put_aside, ('data', 'neighbour'), 'from another application'),
    Rule(late_rows_that_are_overlooked, ('data', 'job'), 'exists nowhere', first=30),
    Rule(deletion_without_proof, ('data', 'loss', 'move'), 'has deleted the newest data', first=24))


@pytest.mark.extended
@pytest.mark.parametrize('rule', RULES, ids=str)
def test_a_broken_rule_is_detected(rule, monkeypatch):
    seeds = range(rule.first, rule.first + MOST_SEEDS)
    with monkeypatch.context() as patch:
        rule.broken(patch)
        problems = ((seed, simulate(seed, about=rule.about).problem) for seed in seeds)
        found = next((seed for seed, problem in problems if problem and rule.words in problem), None)
    assert found is not None
    assert simulate(found, about=rule.about).problem == '', 'seed %d fails with the intact product too' % found
