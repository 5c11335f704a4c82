# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The score formula, the planner and the measured route times. The choice has properties that hold for any fleet."""
from __future__ import annotations

import json
import socket
import threading
import time

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.detector.probes import Probe, Routes, probe, smoothed
from ansible_collections.ringfleet.core.plugins.module_utils.guard import main as guard
from ansible_collections.ringfleet.core.plugins.module_utils.model import HostLoad
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.scheduler import host_view, select_host
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.scheduler.score import NEARLY, Candidate, Score, Weights, choose, formula, ranked, score
from hypothesis import given
from hypothesis import strategies as st
from simulator.clock import VirtualClock, VirtualTime

WEIGHTS = st.builds(Weights, *[st.floats(0.01, 100.0)] * 3)
CANDIDATES = st.lists(
    st.builds(Candidate, st.from_regex(r'h[1-9][0-9]?', fullmatch=True), st.floats(0.0, 64.0), st.integers(0, 1 << 40),
              st.one_of(st.none(), st.floats(0.0, 500.0)), st.sampled_from([(), (), ('silent',)]), st.integers(-1, 1), st.integers(0, 5)),
    max_size=12, unique_by=lambda each: each.host)


@given(CANDIDATES, WEIGHTS)
def test_a_host_with_nearly_the_highest_score_is_chosen_and_never_an_excluded_one(candidates, weights):
    scores = score(candidates, weights)
    chosen = choose(scores)
    fit = [each for each in scores if not each.excluded]
    assert bool(chosen) == bool(fit)
    if fit:
        best = next(each for each in fit if each.host == chosen)
        assert best.leaning == max(each.leaning for each in fit)
        assert best.a >= NEARLY * max(each.a for each in fit if each.leaning == best.leaning)
        assert scores[0].host == chosen


@given(CANDIDATES, WEIGHTS)
def test_the_choice_can_be_recomputed_from_the_record_alone(candidates, weights):
    record = json.loads(json.dumps([each.to_dict() for each in score(candidates, weights)]))
    again = {each['host']: round(formula(each['C'], each['M'], each['T'], weights), 6)
             for each in record if not each['excluded']}
    for each in record:
        assert each['A'] == again.get(each['host'], 0.0)
    again = ranked([Score(each['host'], each['C'], each['M'], each['T'], each['A'], tuple(each['excluded']), each['leaning'], each['workloads'])
                    for each in record])
    assert choose(score(candidates, weights)) == choose(again)


def test_of_nearly_equal_hosts_the_one_with_fewer_workloads_is_chosen():
    def chosen(free, workloads):
        return choose(score([Candidate('h1', 1.0, 1000, workloads=3), Candidate('h2', 1.0, free, workloads=workloads)], Weights()))

    assert [chosen(950, 2), chosen(950, 3), chosen(800, 0)] == ['h2', 'h1', 'h1']


@given(CANDIDATES, WEIGHTS, st.floats(0.5, 20.0))
def test_tau_scales_all_scores_alike(candidates, weights, factor):
    def bare(tau):
        return [formula(each.c, each.m, each.t, Weights(weights.alpha, weights.beta, tau))
                for each in score(candidates, weights)]

    assert bare(weights.tau * factor) == pytest.approx([each / factor for each in bare(weights.tau)])


@given(CANDIDATES, WEIGHTS)
def test_the_scores_do_not_depend_on_the_order_of_the_candidates(candidates, weights):
    assert score(candidates, weights) == score(list(reversed(candidates)), weights)


def test_the_host_with_the_faster_route_wins_if_all_else_is_equal():
    near, far = Candidate('far-named', 1.0, 100, 2.0), Candidate('a-near-name', 1.0, 100, 20.0)
    assert choose(score([near, far], Weights())) == 'far-named'


def test_routes_faster_than_a_millisecond_count_as_equal():
    one, two = score([Candidate('h1', 1.0, 100, 0.2), Candidate('h2', 1.0, 100, 0.9)], Weights())
    assert (one.t, one.a) == (two.t, two.a) == (1.0, 2.0)


def view(host, cpu_used=0.2, memory_used=100, **more):
    return host_view.HostView(host, HostLoad(1.0, cpu_used, 1000, memory_used), **dict({'route_ms': 1.0}, **more))


NEED = host_view.Need('web', 'h1', 0.3, 200)


def test_the_emptier_host_is_chosen_and_the_reason_shows_its_score():
    choice = select_host.plan(NEED, [view('h1'), view('h2', 0.3), view('h3', 0.1)], Weights())
    assert choice.host == 'h3'
    assert 'h3 is the best of 2' in choice.reason
    assert next(each for each in choice.scores if each.host == 'h1').excluded == ('it is there already',)


@pytest.mark.parametrize('given_view, words', [
    (view('h2', wrong=('it is silent',)), 'it is silent'), (view('h2', memory_used=900), 'MiB of memory'),
    (view('h2', cpu_used=0.5), 'rise to 80 %'), (view('h2', promised_cpu=0.3), 'rise to 80 %'),
    (view('h2', promised_memory=800), 'MiB of memory'), (host_view.HostView('h2', None), 'its load is unknown')])
def test_a_host_that_cannot_take_the_container_has_a_reason(given_view, words):
    choice = select_host.plan(NEED, [view('h1'), given_view], Weights())
    assert choice.host == ''
    assert words in choice.reason


@pytest.mark.parametrize('cpu_used, taken', [(0.1, 4), (0.25, 4), (0.95, 0)])
def test_idle_workloads_are_spread_unless_a_host_is_busy(cpu_used, taken):
    views = {'h2': view('h2', 0.1), 'h3': view('h3', cpu_used)}
    for need in (host_view.Need('web%d' % number, 'h1') for number in range(9)):
        host = select_host.plan(need, list(views.values()), Weights()).host
        views[host] = host_view.promised(views[host], (need,))
    assert len(views['h3'].workloads) == taken


def test_a_fleet_of_one_has_no_target():
    assert 'there is no other host' in select_host.plan(NEED, [view('h1')], Weights()).reason


@given(st.lists(st.floats(0.0, 1.0), min_size=2, max_size=8), st.floats(0.01, 0.5))
def test_no_target_is_filled_above_the_limit(used, cpu):
    hosts = [view('h%d' % number, each) for number, each in enumerate(used)]
    choice = select_host.plan(host_view.Need('web', 'h0', cpu, 0), hosts, Weights())
    if choice.host:
        target = next(each for each in hosts if each.host == choice.host)
        assert host_view.predicted(target, cpu, 0)['cpu'] <= host_view.CALM_BELOW


def test_route_times_are_smoothed():
    assert smoothed(None, 5.0) == 5.0
    assert smoothed(10.0, 0.0) == pytest.approx(7.0)


@pytest.fixture
def guarded():
    stop = threading.Event()
    with socket.create_server(('127.0.0.1', 0)) as listener:
        listener.settimeout(0.05)
        thread = threading.Thread(target=guard.serve, args=(listener, lambda _peer: guard.answer('h2', 'boot', {'turn': 7}, {}), stop.is_set))
        thread.start()
        yield listener.getsockname()[1]
        stop.set()
        thread.join()


def test_a_guard_answers_with_its_host_and_boot_id(guarded):
    found = probe('127.0.0.1', guarded)
    assert (found.host, found.boot_id, found.error) == ('h2', 'boot', '')
    assert found.connect_ms > 0


def test_a_route_time_leaves_out_the_wait_for_the_cpu(guarded, monkeypatch):
    connect, monotonic = socket.create_connection, time.monotonic

    def resume_an_hour_later(*arguments, **options):
        monkeypatch.setattr(time, 'monotonic', lambda: monotonic() + 3600)
        return connect(*arguments, **options)

    monkeypatch.setattr(socket, 'create_connection', resume_an_hour_later)
    assert probe('127.0.0.1', guarded).connect_ms < 3600_000


def test_a_guard_answers_without_a_request(guarded):
    with socket.create_connection(('127.0.0.1', guarded)) as conn:
        assert json.loads(conn.makefile().readline()) == {'host': 'h2', 'boot_id': 'boot', 'notice': {'turn': 7}, 'silent': {}}
    assert probe('127.0.0.1', guarded).host == 'h2'


def test_an_accepted_connection_without_an_answer_is_not_a_sign_of_life():
    with socket.create_server(('127.0.0.1', 0)) as frozen:
        assert 'timed out' in probe('127.0.0.1', frozen.getsockname()[1], timeout_s=0.1).error


class Row:
    def __init__(self, host):
        self.host = self.address = host


def test_route_times_ignore_the_guard_of_another_host_and_forget_hosts_that_left():
    answers = {'h2': 4.0, 'h3': 8.0}

    def send_probe(address, port):
        return Probe(answers[address], address if address != 'h3' else 'h9', 'boot')

    times = Routes(1, VirtualClock(VirtualTime()), send_probe)
    times.measure([Row('h2'), Row('h3')])
    assert times.all() == {'h2': 4.0}
    assert times.answers_of('h3').error == 'the guard at this address belongs to h9'
    times.measure([])
    assert times.all() == {}


class Guards:
    """Guards that take ``takes_s`` seconds for a probe and then answer it or not."""

    def __init__(self):
        self.time = VirtualTime()
        self.answer = True
        self.takes_s = 1.0
        self.times = Routes(1, VirtualClock(self.time), self.send_probe)

    def send_probe(self, address, port):
        self.time.pass_(self.takes_s)
        return Probe(4.0, address, 'boot') if self.answer else Probe(error='timed out')

    def answers(self):
        found = self.times.answers_of('h2')
        return found.answered, found.unanswered, found.boot_id, found.error


def test_the_silence_of_a_guard_begins_with_the_first_unanswered_probe():
    guards = Guards()
    assert guards.answers() == (None, None, '', '')
    guards.times.ask(Row('h2'))
    assert guards.answers() == (1001.0, None, 'boot', '')
    guards.answer = False
    for _probe in range(3):
        guards.times.ask(Row('h2'))
    assert guards.answers() == (1001.0, 1001.0, 'boot', 'timed out')
    guards.answer = True
    guards.times.ask(Row('h2'))
    assert guards.answers() == (1005.0, None, 'boot', '')
    guards.times.measure([])
    assert guards.answers() == (None, None, '', '')


def test_a_late_timeout_does_not_override_the_answer_to_a_later_probe():
    guards = Guards()

    def slow(address, port):
        guards.times._send_probe = guards.send_probe
        guards.time.pass_(1.0)
        guards.times.ask(Row('h2'))
        return Probe(error='timed out')

    guards.times._send_probe = slow
    guards.times.ask(Row('h2'))
    assert guards.answers() == (1002.0, None, 'boot', '')
