# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finding wrong clocks: for any phases, delays and pauses, a correct clock is never reported, and the verdict does not flap."""
from __future__ import annotations

from dataclasses import dataclass

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.detector.clock_skew import HEARTBEATS, LIMIT_S, WRITTEN_S, Reading, Skews, is_off
from ansible_collections.ringfleet.core.plugins.module_utils.model import Heartbeat
from hypothesis import given
from hypothesis import strategies as st

LONGEST_GAP_S = 2.0
SILENT_AFTER_S = 5.0
# Rounding error: clock readings are whole milliseconds.
MS = 0.0021


@dataclass(frozen=True)
class Written:
    """A heartbeat and the second from which it can be read from the ring."""
    heartbeat: Heartbeat
    there: float


class Pair:
    """An observer that reads, and h2 that sends heartbeats. The observer's clocks are right; h2's clock is ``skew_s`` ahead."""

    def __init__(self, skew_s=0.0):
        self.skew_s = skew_s
        self.wall_s = 0.0
        self.started_at = 7
        self.written = []
        self.skews = Skews(LONGEST_GAP_S)

    def heartbeats(self, at, delay_s=0.0, held_at=0):
        """h2 reads its clock at second ``at``; its heartbeat can be read ``delay_s`` later."""
        heartbeat = Heartbeat('h2', started_at=self.started_at, counter=len(self.written) + 1, heartbeat_at=held_at or self.wall_of(at + self.skew_s))
        self.written.append(Written(heartbeat, at + delay_s))

    @staticmethod
    def wall_of(second):
        return 1_750_000_000_000 + int(second * 1000)

    def reads(self, begun, ended=None):
        """The observer reads what was there at ``begun``. Returns the skew that it then reports, in seconds."""
        ended = begun if ended is None else ended
        there = [each.heartbeat for each in self.written if each.there <= begun]
        newest = [max(there, key=lambda heartbeat: heartbeat.counter)] if there else []
        self.skews = self.skews.after(Reading(begun, ended, self.wall_of(ended + self.wall_s)), newest)
        return self.reported_s(ended)

    def reported_s(self, now):
        return self.skews.ahead_s('h2', now, SILENT_AFTER_S)

    def turns(self, begin, number, phase=0.3, delay_s=0.0):
        """``number`` seconds, in each of which h2 sends a heartbeat and the observer reads ``phase`` later. Returns the last reported skew."""
        for second in range(begin, begin + number):
            self.heartbeats(second, delay_s)
            reported = self.reads(second + phase)
        return reported


def after_a_while(skew_s, phase=0.3, delay_s=0.0):
    return Pair(skew_s).turns(100, HEARTBEATS + 1, phase, delay_s)


@pytest.mark.parametrize('skew_s, phase, reported', [
    (0.0, 0.3, 0.0), (1.0, 0.3, 0.7), (5.0, 0.0, 5.0), (5.0, 0.9, 4.1), (3.1, 0.99, 2.11), (-1.0, 0.3, 0.0), (-1.9, 0.99, -1.39),
    (-5.0, 0.0, -3.5), (-5.0, 0.99, -4.49), (-3.6, 0.0, -2.1)])
def test_the_reported_skew_is_a_safe_bound_at_any_phase(skew_s, phase, reported):
    assert after_a_while(skew_s, phase) == pytest.approx(reported, abs=MS)


def test_the_skew_is_unknown_until_enough_heartbeats_have_arrived():
    pair = Pair(60.0)
    assert pair.turns(100, HEARTBEATS) is None
    assert pair.turns(100 + HEARTBEATS, 1) > 59
    assert Skews(LONGEST_GAP_S).ahead_s('h3', 0.0, SILENT_AFTER_S) is None


def test_the_skew_is_unknown_once_heartbeats_stop():
    pair = Pair(60.0)
    pair.turns(100, 20)
    assert (pair.reported_s(119.3 + SILENT_AFTER_S) > 59, pair.reported_s(119.3 + SILENT_AFTER_S + 0.1)) == (True, None)


@pytest.mark.parametrize('ahead_s, off', [(None, False), (0.0, False), (LIMIT_S, False), (-LIMIT_S, False), (LIMIT_S + 0.001, True), (-LIMIT_S - 0.001, True)])
def test_a_clock_is_off_if_its_skew_exceeds_the_limit(ahead_s, off):
    assert is_off(ahead_s) is off


def test_late_heartbeats_are_not_taken_for_skew_while_some_arrive_in_time():
    """h2 repeatedly waits 4 s for a write, and its loop stands still meanwhile."""
    pair, reported = Pair(), []
    pair.turns(100, HEARTBEATS + 1)
    for number in range(20):
        begin = 111 + 5 * number
        pair.heartbeats(begin, 4.1 if number % HEARTBEATS else 0.0)
        reported.extend(pair.reads(begin + second + 0.3) for second in range(5))
    assert set(reported) == {0.0, None}


def test_a_heartbeat_from_before_the_first_read_is_ignored():
    pair = Pair()
    pair.heartbeats(100)
    assert (pair.reads(160.0), pair.skews.hosts['h2'].bounds) == (None, ())


@pytest.mark.parametrize('pause_s', [2.5, 20, 3600])
def test_a_heartbeat_that_waited_to_be_read_is_ignored(pause_s):
    """The observer paused or could not read."""
    pair = Pair()
    pair.turns(100, 20)
    bounds = pair.skews.hosts['h2'].bounds
    pair.heartbeats(120)
    assert pair.reads(119.3 + pause_s) in (None, 0.0)
    assert pair.skews.hosts['h2'].bounds == bounds
    assert pair.turns(int(120 + pause_s), 3) == 0.0


def test_the_age_of_a_heartbeat_counts_from_the_start_of_the_previous_read():
    pair = Pair(-3.0)
    for second in range(100, 140):
        pair.heartbeats(second + 0.4)
        # Each read takes 0.9 s: at its end the heartbeat is 1.5 s old, but could be up to 1.9 s old.
        reported = pair.reads(second + 1.0, second + 1.9)
    assert reported == pytest.approx(-3.0 - 1.5 + 1.9 + WRITTEN_S, abs=MS)


def test_a_restart_of_the_watcher_resets_its_skew():
    pair = Pair(60.0)
    pair.turns(100, 20)
    pair.skew_s, pair.started_at = 0.0, 8
    assert pair.turns(120, HEARTBEATS) is None
    assert pair.turns(130, 1) == 0.0


def test_the_skew_of_a_host_that_disappeared_is_reset():
    pair = Pair(60.0)
    pair.turns(100, 20)
    kept, pair.written = pair.written, []
    pair.reads(120.3)
    pair.written = kept
    assert pair.turns(121, 1) is None


@pytest.mark.parametrize('step_s', [-3600, -5, 5, 3600])
def test_a_step_of_the_observers_own_clock_resets_every_skew(step_s):
    pair = Pair()
    pair.turns(100, 20)
    pair.wall_s += step_s
    assert pair.turns(120, HEARTBEATS) is None
    assert pair.turns(130, 1) == pytest.approx(-step_s, abs=1.6)


def test_a_slew_of_the_observers_own_clock_is_followed_without_a_reset():
    pair = Pair()
    pair.turns(100, 20)
    for second in range(120, 180):
        pair.wall_s += 0.08
        reported = pair.turns(second, 1)
        assert reported is not None
    assert pair.turns(180, HEARTBEATS) == pytest.approx(-4.8, abs=1.6)


@pytest.mark.parametrize('before_s, after_s', [(0.0, 5.0), (5.0, 0.0), (0.0, 3600.0), (2.5, -60.0), (3.1, 0.5)])
def test_a_clock_that_was_set_is_followed_within_a_few_heartbeats(before_s, after_s):
    pair = Pair(before_s)
    pair.turns(100, 20)
    if after_s > before_s:
        pair.skew_s = after_s
        reported = pair.turns(120, 1)
    else:
        # Heartbeat times never go back: they stand still until the clock has caught up.
        held_at = pair.written[-1].heartbeat.heartbeat_at
        for second in range(120, 200):
            pair.heartbeats(second, held_at=max(held_at, pair.wall_of(second + after_s)))
            reported = pair.reads(second + 0.3)
            if second > 130 + before_s - min(after_s, 0.0):
                assert is_off(reported) == is_off(after_s)
    assert reported == pytest.approx(after_s, abs=1.6)
    assert is_off(reported) == is_off(after_s)


def test_heartbeats_that_stand_still_never_mean_that_a_clock_is_ahead():
    pair = Pair(3600.0)
    pair.turns(100, 20)
    held_at = pair.written[-1].heartbeat.heartbeat_at
    for second in range(120, 140):
        pair.heartbeats(second, held_at=held_at)
        reported = pair.reads(second + 0.3)
    assert reported == 0.0


@st.composite
def courses(draw):
    """(skew, heartbeats as (gap, delay), reads as (gap, duration)): almost any timing of the two loops."""
    late = draw(st.sampled_from([0.01, WRITTEN_S, 4.0, 30.0]))
    heartbeats = draw(st.lists(st.tuples(st.floats(0.2, 2.0), st.one_of(st.floats(0.0, 0.1), st.floats(0.0, late))), min_size=20, max_size=60))
    reads = draw(st.lists(st.tuples(st.floats(0.2, draw(st.sampled_from([1.2, 1.2, 60.0]))), st.floats(0.0, 0.5)), min_size=20, max_size=60))
    return draw(st.floats(-8.0, 8.0)), heartbeats, reads


def course(skew_s, heartbeats, reads):
    """Yields for each read the reported skew and its possible error in seconds, caused by the delay of the fastest recent heartbeat."""
    pair, at, now, window, wrong_s = Pair(skew_s), 100.0, 99.0, [], 0.0
    for gap_s, delay_s in heartbeats:
        at += gap_s
        pair.heartbeats(at, delay_s)
    for gap_s, duration_s in reads:
        now += gap_s
        before = pair.skews.hosts.get('h2')
        reported = pair.reads(now, now + duration_s)
        now += duration_s
        after = pair.skews.hosts.get('h2')
        if before is not None and after.bounds != before.bounds:
            window = [*window, heartbeats[after.heartbeat.counter - 1][1]][-HEARTBEATS:]
            wrong_s = max(wrong_s, min(window) - WRITTEN_S) if len(window) == HEARTBEATS else wrong_s
        yield reported, wrong_s


@given(courses())
def test_the_skew_of_a_steady_clock_is_never_overestimated(drawn):
    for reported, wrong_s in course(*drawn):
        if reported is not None:
            assert min(drawn[0], 0.0) - wrong_s - MS <= reported <= max(drawn[0], 0.0) + MS


@given(courses())
def test_the_verdict_on_a_steady_clock_does_not_flap(drawn):
    reported = [is_off(reported) for reported, wrong_s in course(*drawn) if reported is not None and wrong_s == 0.0]
    assert sorted(reported) == reported


@pytest.mark.parametrize('skew_s', [2.5, -2.9])
def test_the_verdict_does_not_change_with_the_phase_of_the_two_loops(skew_s):
    pair = Pair(skew_s)
    reported = [is_off(pair.turns(100 + second, 1, abs(second % 200 - 100) / 101.0)) for second in range(800)]
    assert reported == sorted(reported)
    assert reported[-1]


@given(st.floats(-10.0, 10.0), st.floats(0.0, 0.999), st.lists(st.floats(0.0, 0.0999), min_size=60, max_size=60))
def test_a_skew_of_more_than_three_and_a_half_seconds_is_always_reported(skew_s, phase, delays):
    pair, now = Pair(skew_s), 100.0 + phase
    for second, delay_s in enumerate(delays, 100):
        pair.heartbeats(second, delay_s)
    reported = [pair.reads(now + number) for number in range(60)]
    if not -2.0 - 1.0 - WRITTEN_S - MS <= skew_s <= 2.0 + 1.0 + 0.1 + MS:
        # A read just before a heartbeat finds nothing new.
        assert all(is_off(each) for each in reported[2 * HEARTBEATS + 2:])
    if abs(skew_s) <= LIMIT_S:
        assert not any(is_off(each) for each in reported)
