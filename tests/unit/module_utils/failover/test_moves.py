# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A coordinator reads a move from the ring only when it may have changed."""
from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.failover.moves import FailoverMoves


@pytest.fixture
def moves(core):
    """The failover 1-a is open."""
    core.plan('1-a')
    core.store.index_move('h2', '1-a')
    return FailoverMoves(core.store, 'h2')


def test_an_open_move_is_read_again_after_a_step_of_its_target(core, moves):
    assert (moves.is_read('1-a', 'h1'), moves.is_new('1-a'), moves.failover('1-a', 'h1').target_step) == (False, True, '')
    moves.begin()
    assert (moves.is_read('1-a', 'h1'), moves.failover('1-a', 'h1').id, core.store.moves_read) == (True, '1-a', ['1-a'])
    core.store.put_move('1-a', to='h2', changed_at=5, target_step='created')
    moves.begin()
    assert (moves.is_read('1-a', 'h1'), moves.is_new('1-a'), moves.failover('1-a', 'h1').target_step) == (False, False, 'created')


def test_a_move_that_this_host_does_not_list_is_always_read(core, moves):
    core.plan('2-a')
    assert (moves.failover('2-a', 'h1').id, moves.is_read('2-a', 'h1'), moves.is_new('2-a'), moves.failover('3-a', 'h1')) == ('2-a', False, False, None)


@pytest.mark.parametrize('plan', [{'trigger': 'asked'}, {'source': 'h4', 'target': 'h1'}])
def test_a_move_that_is_no_failover_of_the_lost_host_is_read_only_once(core, moves, plan):
    core.plan('2-a', **plan)
    for _pass in range(3):
        assert moves.failover('2-a', 'h1') is None
        moves.begin()
        assert moves.is_read('2-a', 'h1')
    assert core.store.moves_read == ['2-a']


def test_a_move_counts_as_open_while_the_one_to_the_next_best_host_is(core, moves):
    core.store.index_move('h2', '2-a-3')
    assert [moves.is_open(ident) for ident in ('1-a', '2-a', '2-b', '')] == [True, True, False, False]


def test_the_end_of_a_move_is_remembered_as_long_as_it_is_needed(core, moves):
    assert (moves.is_known(''), moves.last(''), moves.is_known('1-a'), moves.last('1-a').id) == (True, None, False, '1-a')
    core.store.moves_read.clear()
    moves.retain({'1-a'})
    assert (moves.is_known('1-a'), moves.last('1-a').id, core.store.moves_read) == (True, '1-a', [])
    moves.retain(set())
    assert not moves.is_known('1-a')
