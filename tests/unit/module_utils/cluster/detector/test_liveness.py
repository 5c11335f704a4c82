# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The failure detector: it suspects no host that shows a sign of life, and none because of its own trouble.
If the fleet is partitioned, at most one part marks hosts of another part down.
"""
from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.detector import liveness, loss_vote
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.detector.liveness import (
    JITTER_S,
    Judgement,
    Probed,
    Reads,
    Signal,
    Signs,
    in_doubt,
    judge,
)
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.detector.loss_vote import Member, may_mark_down
from hypothesis import given
from hypothesis import strategies as st

SUSPECT_AFTER_S = 5.0


class Detector:
    """A failure detector that watches one host, while the other hosts advance or not."""

    def __init__(self, probe_late_s=0.0):
        self.now = 100.0
        self.probe_late_s = probe_late_s
        self.reads = Reads()
        self.signs = Signs(listed=100.0)
        self.count = 0

    def step(self, gap_s=1.0, heartbeat=True, gossip=True, probe=True, others=1, fails=''):
        """``gap_s`` after the last read: read, then probe; returns the Judgement on the host."""
        self.now += gap_s
        self.count += 1
        if fails:
            self.reads = self.reads.failed(self.now, fails)
        else:
            signs = self.signs
            signs = replace(signs, heartbeat=signs.heartbeat.seen((self.count,), self.now)) if heartbeat else signs
            self.signs = replace(signs, gossip=signs.gossip.seen((self.count,), self.now)) if gossip else signs
            advanced = sum(signal.advanced == self.now for signal in (self.signs.heartbeat, self.signs.gossip))
            self.reads = self.reads.succeeded(self.now, others + advanced)
        before = self.signs.probe
        since = self.now + self.probe_late_s if before.unanswered is None else before.unanswered
        self.signs = replace(self.signs, probe=Probed(self.now) if probe else Probed(before.answered, since))
        return self.judged()

    def judged(self, maintenance_s=0.0):
        return judge(self.signs, self.reads, self.now, SUSPECT_AFTER_S, maintenance_s)

    def steps(self, number, **more):
        """``number`` equal steps; returns the last Judgement."""
        for _number in range(number):
            found = self.step(**more)
        return found


def detector_after(**more):
    """A detector whose host was alive for ten reads and then behaved as given for seven."""
    detector = Detector()
    detector.steps(10)
    detector.steps(7, **more)
    return detector


@pytest.mark.parametrize('silent, status', [
    ((), 'alive'), (('heartbeat',), 'watcher down'), (('gossip',), 'ring node down'), (('probe',), 'unreachable'),
    (('heartbeat', 'gossip'), 'watcher down, ring node down'), (('heartbeat', 'probe'), 'watcher down, unreachable'),
    (('gossip', 'probe'), 'ring node down, unreachable'), (('heartbeat', 'gossip', 'probe'), 'down')])
def test_the_status_depends_on_which_signals_are_silent(silent, status):
    found = detector_after(**{name: False for name in silent}).judged()
    assert (found.status, found.silent, found.alive) == (status, silent, len(silent) < 3)
    # The probe is silent since the first one without an answer, the other signals since they last advanced.
    assert found.since_s == ({'probe': 6.0}.get(silent[-1], 7.0) if silent else None)


def test_a_host_is_suspected_after_the_timeout_and_not_before():
    detector = Detector()
    detector.steps(10)
    statuses = [detector.step(heartbeat=False, gossip=False, probe=False).status for _read in range(6)]
    assert statuses == ['alive'] * 4 + ['watcher down, ring node down', 'down']


@pytest.mark.parametrize('early_s', [0.004, -0.004, 0.1])
def test_a_few_milliseconds_of_jitter_do_not_delay_suspicion_by_another_read(early_s):
    detector = Detector(probe_late_s=0.02)
    detector.steps(10)
    detector.steps(5, **DEAD)
    assert detector.step(gap_s=1.0 - early_s, **DEAD).status == 'down'


def test_a_host_that_never_gave_a_signal_is_suspected_too():
    detector = Detector()
    statuses = [detector.step(heartbeat=False, gossip=False, probe=False).status for _read in range(6)]
    assert statuses == ['not judged'] * 5 + ['down']


def test_a_signal_that_never_advances_is_not_a_sign_of_life():
    detector = Detector()
    detector.step()
    found = detector.step(heartbeat=False, gossip=False, probe=False)
    assert (found.status, found.alive) == ('not judged', False)


def test_a_host_in_maintenance_is_not_suspected_until_the_maintenance_ends():
    detector = detector_after(heartbeat=False, gossip=False, probe=False)
    assert (detector.judged(0.1).status, detector.judged(0.0).status) == ('in maintenance', 'down')
    assert detector_after().judged(60.0).status == 'alive'


def test_signals_from_before_a_failed_read_do_not_prove_that_a_host_is_alive():
    detector = Detector()
    detector.steps(10)
    detector.step(fails='away')
    assert (detector.step(**DEAD).status, detector.judged().alive) == ('not judged', False)
    assert detector.step(heartbeat=False, probe=False).alive


DEAD = {'heartbeat': False, 'gossip': False, 'probe': False}


@pytest.mark.parametrize('trouble, reason', [
    ({'gap_s': 2.5}, 'the watcher paused for 2.5 s'), ({'fails': 'the heartbeats could not be read'}, 'the heartbeats could not be read')])
def test_no_host_is_judged_for_some_time_after_a_pause_or_a_failed_read(trouble, reason):
    detector = detector_after(**DEAD)
    detector.step(**DEAD, **trouble)
    found = [(detector.step(**DEAD).status, detector.reads.detector_suspended(detector.now, SUSPECT_AFTER_S)) for _read in range(7)]
    assert [status for status, _why in found][-1] == 'down'
    statuses = ['down' if not suspended else 'not judged' for _status, suspended in found]
    assert [status for status, _why in found] == statuses
    assert statuses.count('not judged') >= 4
    assert found[0][1].startswith(reason)


def test_no_host_is_judged_while_all_other_hosts_are_silent():
    detector = detector_after(**DEAD)
    assert detector.step(others=0, **DEAD).status == 'down'
    assert detector.step(others=0, **DEAD).status == 'not judged'
    assert detector.reads.detector_suspended(detector.now, SUSPECT_AFTER_S) == 'no sign of life from any other host'
    assert detector.steps(5, **DEAD).status == 'not judged'
    assert detector.step(**DEAD).status == 'down'


def test_a_read_without_any_sign_of_life_does_not_count():
    detector = Detector()
    detector.steps(10)
    for number in range(5):
        detector.step(others=number % 2, **DEAD)
    assert detector.reads.counted == detector.now - 1.0
    assert detector.judged().status == 'alive'


def test_no_host_is_judged_if_the_last_read_is_too_old():
    detector = detector_after(**DEAD)
    assert judge(detector.signs, detector.reads, detector.now + 2.0, SUSPECT_AFTER_S).status == 'down'
    assert judge(detector.signs, detector.reads, detector.now + 2.1, SUSPECT_AFTER_S).status == 'not judged'


@pytest.mark.parametrize('heartbeat, gossip, doubt', [(True, True, False), (True, False, False), (False, True, False), (False, False, True)])
def test_a_host_is_in_doubt_after_one_read_without_heartbeat_and_gossip(heartbeat, gossip, doubt):
    detector = Detector()
    detector.steps(10)
    detector.step(heartbeat=heartbeat, gossip=gossip)
    assert in_doubt(detector.signs, detector.reads, detector.now, SUSPECT_AFTER_S) is doubt


def test_doubt_ends_once_the_probe_has_been_silent_for_the_timeout():
    detector = Detector()
    detector.steps(10)
    doubts = [in_doubt(detector.signs, detector.reads, detector.now, SUSPECT_AFTER_S) for _read in range(7) if detector.step(probe=False)]
    assert doubts == [True] * 5 + [False] * 2
    detector.step(fails='away')
    assert not in_doubt(detector.signs, detector.reads, detector.now, SUSPECT_AFTER_S)


STEP = st.fixed_dictionaries({
    'gap_s': st.sampled_from([0.5, 1.0, 1.0, 1.3, 1.9, 2.6, 7.0]), 'heartbeat': st.booleans(), 'gossip': st.booleans(), 'probe': st.booleans(),
    'others': st.sampled_from([0, 1, 1, 1, 2]), 'fails': st.sampled_from(['', '', '', '', '', '', 'away'])})
DYING = st.fixed_dictionaries({
    'gap_s': st.sampled_from([0.5, 1.0, 1.0, 1.9, 2.6]), 'heartbeat': st.just(False), 'gossip': st.just(False), 'probe': st.just(False),
    'others': st.sampled_from([0, 1, 1, 1, 1]), 'fails': st.sampled_from(['', '', '', '', '', '', '', '', 'away'])})


@given(st.lists(STEP, max_size=20), st.sampled_from(['heartbeat', 'gossip', 'probe']), st.integers(1, 4), st.lists(DYING, min_size=10, max_size=40))
def test_a_host_is_never_suspected_while_any_signal_advances(steps, signal, every, dying):
    """After any steps at first, one signal still advances now and then while the others are silent."""
    detector, heard = Detector(), 100.0
    going_on = [dict(step, **{signal: number % every == 0}) for number, step in enumerate(dying)]
    for step in steps + going_on:
        found = detector.step(**step)
        if step['probe'] or (step['heartbeat'] or step['gossip']) and not step['fails']:
            heard = detector.now
        if detector.now - heard <= SUSPECT_AFTER_S - JITTER_S:
            assert found.status != 'down'


@given(st.lists(STEP, max_size=12), st.lists(DYING, min_size=5, max_size=40))
def test_no_host_is_suspected_within_the_timeout_after_trouble_of_the_detector(steps, dying):
    detector, course = Detector(), []
    detector.steps(3)
    for step in steps + dying:
        status = detector.step(**step).status
        advances = step['others'] or step['heartbeat'] or step['gossip']
        course.append((detector.now, step['gap_s'] > 2.0, bool(step['fails']), not step['fails'] and not advances))
        if status != 'down':
            continue
        recent = [each for each in course if each[0] > detector.now - SUSPECT_AFTER_S + JITTER_S]
        assert not any(paused or failed for _now, paused, failed, _frozen in recent)
        assert not any(one[3] and two[3] for one, two in zip(recent, recent[1:]))


@given(st.lists(STEP, max_size=30))
def test_a_dead_host_is_eventually_suspected(steps):
    detector = Detector()
    for step in steps:
        detector.step(**step)
    assert detector.steps(9, **DEAD).status == 'down'


# -- marking a host down -----------------------------------------------------------------------------------------------------

SUSPECTED = Judgement('down', 6.2, ('heartbeat', 'gossip', 'probe'))
REFUSED = 'h3 is suspected but not marked down: %s'


def fleet(alive, dead, suspects=('h3',), **marked_down):
    """Members as h1 sees them: the first of ``alive`` is h1 itself."""
    return ([Member(name, True, suspects if name != 'h1' else None) for name in alive] +
            [Member(name, False, None, marked_down.get(name)) for name in dead])


@pytest.mark.parametrize('members, observers, status, reason', [
    (fleet(['h1', 'h2'], ['h3']), ('h2',), 'down',
     'h3 is down: no heartbeat, gossip or answer to probes for 6 s; also suspected by h2; 2 of 3 hosts are alive'),
    (fleet(['h1', 'h2'], ['h3'], ()), ('h2',), 'refused', REFUSED % 'h2 does not suspect it'),
    (fleet(['h1', 'h2'], ['h3'], None), ('h2',), 'down',
     'h3 is down: no heartbeat, gossip or answer to probes for 6 s; no other observer is available; 2 of 3 hosts are alive'),
    (fleet(['h1', 'h2', 'h4'], ['h3', 'h5'], ()), ('h5',), 'down',
     'h3 is down: no heartbeat, gossip or answer to probes for 6 s; no other observer is available; 3 of 5 hosts are alive'),
    (fleet(['h1', 'h2', 'h4'], ['h3']) + [Member('h5', False, ())], ('h5',), 'down',
     'h3 is down: no heartbeat, gossip or answer to probes for 6 s; no other observer is available; 3 of 5 hosts are alive'),
    ([Member('h1', True), Member('h2', True, ('h3',)), Member('h4', True, ()), Member('h3', False)], ('h2', 'h4'), 'refused',
     REFUSED % 'h4 does not suspect it'),
    (fleet(['h1'], ['h3']), (), 'refused', REFUSED % '1 of 2 hosts alive is not a majority'),
    (fleet(['h1', 'h2'], ['h3', 'h4']), ('h2',), 'refused', REFUSED % '2 of 4 hosts alive is not a majority'),
    (fleet(['h1', 'h2'], ['h3', 'h4', 'h5']), ('h2',), 'refused', REFUSED % '2 of 5 hosts alive is not a majority'),
    (fleet(['h1', 'h2'], ['h3', 'h4', 'h5'], h4=60.0, h5=60.0), ('h2',), 'refused', REFUSED % '2 of 5 hosts alive is not a majority'),
    (fleet(['h1', 'h2'], ['h3', 'h4', 'h5'], h4=60.1, h5=60.1), ('h2',), 'down',
     'h3 is down: no heartbeat, gossip or answer to probes for 6 s; also suspected by h2; 2 of 3 hosts are alive'),
    (fleet(['h1', 'h2'], ['h3'], h3=5.0), ('h2',), 'refused', 'h3 is already marked down')])
def test_marking_down_needs_a_majority_and_the_agreement_of_the_other_observers(members, observers, status, reason):
    found = may_mark_down('h3', SUSPECTED, members, observers)
    assert (found.status, found.reason) == (status, reason)


def test_the_reason_rounds_the_seconds_of_silence():
    found = may_mark_down('h3', Judgement('down', 4.98, ('heartbeat', 'gossip', 'probe')), fleet(['h1', 'h2'], ['h3']), set())
    assert found.reason.startswith('h3 is down: no heartbeat, gossip or answer to probes for 5 s; ')


def test_a_returned_host_does_not_help_the_majority_until_it_has_joined_again():
    members = fleet(['h1', 'h2'], ['h3']) + [Member('h4', True, (), 5.0)]
    assert may_mark_down('h3', SUSPECTED, members, ('h2',)).reason == REFUSED % '2 of 4 hosts alive is not a majority'


@pytest.mark.parametrize('judgement, reason', [
    (Judgement('alive', alive=True), 'h3: alive'), (Judgement('watcher down', 12.7, ('heartbeat',), True), 'h3: watcher down for 13 s'),
    (Judgement('in maintenance', 30.0), 'h3: in maintenance for 30 s'), (Judgement('not judged'), 'h3: not judged')])
def test_only_a_suspected_host_can_be_marked_down(judgement, reason):
    found = may_mark_down('h3', judgement, fleet(['h1', 'h2'], ['h3']), ('h2',))
    assert (found.status, found.reason) == (judgement.status, reason)


@st.composite
def partitions(draw):
    """({host: its part}, {host: seconds since it was marked down}) of a partitioned fleet."""
    names = ['h%d' % number for number in range(1, draw(st.integers(1, 9)) + 1)]
    marked_down = draw(st.dictionaries(st.sampled_from(names), st.sampled_from([10.0, 60.0, 61.0, 1000.0]), max_size=len(names) - 1))
    return {name: draw(st.integers(0, 3)) for name in names}, marked_down


@given(partitions(), st.data())
def test_at_most_one_part_of_a_partitioned_fleet_marks_hosts_down(parts_and_marked_down, data):
    parts, marked_down = parts_and_marked_down
    standing = [name for name in parts if name not in marked_down]
    marking = set()
    for me in standing:
        beyond = tuple(name for name in standing if parts[name] != parts[me])
        members = [Member(name, parts[name] == parts[me], beyond if parts[name] == parts[me] and name != me else None, marked_down.get(name))
                   for name in parts]
        observers = data.draw(st.lists(st.sampled_from(sorted(parts)), max_size=2, unique=True))
        if any(may_mark_down(host, SUSPECTED, members, set(observers) - {me}).status == 'down' for host in beyond):
            marking.add(parts[me])
            counted = [name for name in parts if marked_down.get(name, 0.0) <= loss_vote.TOGETHER_S]
            assert 2 * sum(parts[name] == parts[me] for name in standing) > len(counted)
    assert len(marking) <= 1


def test_the_first_reading_of_a_signal_is_not_an_advance():
    first = Signal().seen((1,), 10.0)
    assert (first.changed, first.advanced) == (10.0, None)
    assert first.seen((1,), 11.0) == first
    assert first.seen((2,), 12.0) == Signal((2,), 12.0, 12.0)
    assert liveness.Signal().age(5.0) is None
