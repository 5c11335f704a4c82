# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The checks of the chaos tests find every violation and report no false ones."""
from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.moves.migration import state_machine
from chaos import moves
from chaos.faults import FAULTS
from chaos.invariants import Copy, History, moved, unsettled
from chaos.ticks import Span, overlaps, spans


def row(**columns):
    return dict({'owner': 'h1', 'epoch': 1, 'instance': 'a', 'move': ''}, **columns)


def test_a_gap_between_ticks_ends_a_span():
    assert spans('h1', 'a', [10.4, 10.0, 10.2, 15.0, 15.2]) == [Span('h1', 'a', 10.0, 10.4), Span('h1', 'a', 15.0, 15.2)]


@pytest.mark.parametrize('second, found', [((12.0, 14.0), 1), ((15.1, 16.0), 0), ((9.0, 20.0), 1), ((15.0, 15.0), 1)])
def test_copies_that_run_at_the_same_time_are_found(second, found):
    running = [Span('h1', 'a', 10.0, 15.0), Span('h2', 'b', *second)]
    assert len(overlaps(running)) == found
    assert len(overlaps(running[::-1])) == found


def test_a_copy_does_not_overlap_with_itself():
    assert overlaps([Span('h1', 'a', 10.0, 15.0), Span('h1', 'a', 12.0, 14.0)]) == []


@pytest.mark.parametrize('thaw, found', [(('h1', 30.0, 35.0), 0), (('h2', 30.0, 35.0), 0), (('h3', 30.0, 35.0), 1), (('h1', 30.0, 30.5), 1)])
def test_an_overlap_is_allowed_only_right_after_a_thaw(thaw, found):
    assert len(overlaps([Span('h2', 'b', 20.0, 40.0), Span('h1', 'a', 30.1, 31.0)], [thaw])) == found


def test_history_finds_an_epoch_with_two_owners_a_decreased_epoch_and_a_lost_row():
    history = History()
    history.note({'web': row(epoch=2), 'db': row()})
    history.note({'web': row(epoch=2), 'db': row(epoch=2, owner='h2')})
    assert history.violations == []
    history.note({'web': row(epoch=2, owner='h3'), 'db': row(epoch=1)})
    assert history.violations == ['epoch 2 of web had two owners, h1 and h3', 'db fell from epoch 2 to 1']
    history.note({'web': row(epoch=2)})
    assert 'the row of db is gone, it was at epoch 2' in history.violations


SETTLED = {'containers': {'web': row()}, 'hosts': {'h1': {'state': 'normal'}}, 'copies': [Copy('h1', 'web', 'a', 'running')], 'open_moves': []}


@pytest.mark.parametrize('change, reasons', [
    ({}, []),
    ({'hosts': {'h1': {'state': 'down'}}}, ['h1 is down']),
    ({'hosts': {'h1': {'state': 'normal', 'lease_expired': True}}}, ['the lease of h1 is expired']),
    ({'copies': []}, ['web belongs to h1 (a) and runs at []']),
    ({'copies': [Copy('h1', 'web', 'a', 'exited')]}, ['web belongs to h1 (a) and runs at []']),
    ({'copies': [Copy('h1', 'web', 'a', 'running'), Copy('h2', 'web', 'b', 'exited')]}, []),
    ({'copies': [Copy('h1', 'web', 'a', 'running'), Copy('h2', 'web', 'b', 'running')]}, ["web belongs to h1 (a) and runs at [('h1', 'a'), ('h2', 'b')]"]),
    ({'containers': {'web': row(move='m')}}, ['web is in move m']),
    ({'containers': {'web': row(owner='')}}, ['web has no owner']),
    ({'containers': {}}, ['web has no owner']),
    ({'open_moves': [('h1', 'm')]}, ['move m is open at h1'])])
def test_each_reason_why_the_fleet_is_unsettled_is_reported(change, reasons):
    assert unsettled(['web'], **dict(SETTLED, **change)) == reasons


def test_containers_with_a_new_owner_are_reported():
    before = {'web': row(), 'db': row()}
    assert moved(before, {'web': row(owner='h2', epoch=2), 'db': row(instance='b')}, ['web', 'db']) == ['web went from h1 (epoch 1) to h2 (epoch 2)']


def test_there_are_faults_for_every_step_of_a_move_on_source_and_target():
    names = set(FAULTS)
    assert 'source-killed-stopped-exclusive' in names and 'target-killed-started-free' in names
    assert 'source-crashed-before-claimed-free' in names and 'target-crashed-after-committed-exclusive' in names
    assert not {name for name in names if 'stopped-free' in name or 'started-exclusive' in name}
    assert set(moves.SOURCE_STEPS) == {state_machine.PLANNED, state_machine.CLAIMED, state_machine.STOPPED, state_machine.CLEANED}
    assert set(moves.TARGET_STEPS) == {
        state_machine.ADMITTED, state_machine.IMAGE_READY, state_machine.CREATED, state_machine.STARTED, state_machine.COMMITTED,
        state_machine.HEALTHY, state_machine.DONE}
