# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A few take their turn at the same time. One that takes long keeps nobody waiting."""
from __future__ import annotations

from ansible_collections.ringfleet.core.plugins.module_utils.lib.turns import Turns


class Clock:
    now = 0.0

    def monotonic(self):
        return self.now


def test_turns_are_taken_by_a_few_at_a_time():
    clock = Clock()
    turns = Turns(clock, lambda _place: 2.9, 'h0')
    assert [turns.take(ident, 'h1') for ident in ('a', 'b', 'c', 'a')] == [True, True, False, True]
    turns.end('c')
    assert (turns.take('c', 'h1'), turns.ended) == (False, 0)
    turns.end('a')
    assert (turns.take('c', 'h1'), turns.ended) == (True, 1)
    clock.now = 3.0
    assert [turns.take(ident, 'h1') for ident in ('d', 'e', 'f')] == [True, True, False]


def test_even_a_small_host_has_two_turns():
    turns = Turns(Clock(), lambda _place: 0.5, 'h0')
    assert [turns.take(ident, 'h1') for ident in ('a', 'b', 'c')] == [True, True, False]


def test_each_place_has_its_own_turns():
    turns = Turns(Clock(), {'h0': 8, 'h1': 2, 'h2': 3}.get, 'h0')
    assert [turns.take(ident, place) for ident, place in (('a', 'h1'), ('b', 'h1'), ('c', 'h1'), ('c', 'h2'), ('d', 'h2'), ('e', 'h2'), ('f', 'h2'))] == [
        True, True, False, True, True, True, False]


def test_the_origin_limits_the_turns_at_all_places_together():
    turns = Turns(Clock(), {'h1': 3, 'h2': 8, 'h3': 8}.get, 'h1')
    assert [turns.take(ident, place) for ident, place in zip('abcdea', ('h2', 'h3') * 3)] == [True, True, True, True, False, True]
    turns.end('a')
    assert turns.take('e', 'h2')
