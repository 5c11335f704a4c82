# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Overload of hosts, with hysteresis, and verdicts on containers: a container's own fault is never severe."""
from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.model import HostLoad, LoadReport
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.load.anomaly import Trend, judge, next_trend, over_threshold
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.load.history import Record, next_record
from hypothesis import given
from hypothesis import strategies as st

COOL = HostLoad(1.0, 0.2, 1000, 100, cpu_some60=2.0, memory_full60=0.0, io_full60=0.0)
HOT = replace(COOL, cpu_used=0.95, cpu_some60=40.0)
WELL = LoadReport('web', 'h1', 'id', 'running', '1', health='healthy')
SICK = replace(WELL, health='unhealthy')
NOISY = replace(WELL, log_over=True, log_standard='10/m ERROR')
FAILS = 'its health check has failed for 3 rounds'


def trend(*loads):
    made = Trend()
    for load in loads:
        made = next_trend(made, load)
    return made


def record_of(*reports):
    """The Record after these reports, one from each round."""
    record = Record()
    for report in reports:
        record = next_record(record, report)
    return record


def test_a_host_is_overloaded_after_three_rounds_over_the_thresholds():
    assert not trend(HOT, HOT).overloaded
    made = trend(HOT, HOT, HOT)
    assert made.overloaded
    assert made.reasons == ('CPU is at 95 %, and processes wait for it 40 % of the time',)


def test_a_calm_round_restarts_the_count():
    assert not trend(HOT, HOT, COOL, HOT, HOT).overloaded


def test_falling_pressure_is_not_overload():
    assert not trend(*(replace(HOT, cpu_some60=each) for each in (60.0, 45.0, 30.0))).overloaded


def test_cpu_overload_needs_both_high_use_and_waiting_processes():
    assert not trend(*[replace(HOT, cpu_some60=10.0)] * 5).overloaded
    assert not trend(*[replace(HOT, cpu_used=0.5)] * 5).overloaded


@pytest.mark.parametrize('change, words', [({'memory_full60': 6.0}, 'memory'), ({'io_full60': 11.0}, 'disk')])
def test_memory_or_disk_pressure_alone_is_overload(change, words):
    made = trend(*[replace(COOL, **change)] * 3)
    assert made.overloaded
    assert words in made.reasons[0]


def test_overload_lasts_until_pressure_falls_below_half_the_threshold():
    warm = replace(HOT, cpu_used=0.5, cpu_some60=15.0)
    made = trend(HOT, HOT, HOT, warm)
    assert made.overloaded
    assert not next_trend(made, replace(warm, cpu_some60=9.0)).overloaded
    assert not trend(warm, warm, warm).overloaded


def test_a_kernel_without_pressure_figures_never_reports_overload():
    assert over_threshold(HostLoad(1.0, 1.0, 1000, 1000)) == {}


def test_an_overloaded_host_or_log_errors_alone_are_mild_and_together_severe():
    metrics, logs, both = judge(record_of(WELL), True), judge(record_of(NOISY), False), judge(record_of(NOISY), True)
    assert (metrics.level, metrics.reasons) == ('mild', ('its host is overloaded',))
    assert (logs.level, logs.reasons) == ('mild', ('its log has more errors than "10/m ERROR" allows',))
    assert (both.level, both.reasons) == ('severe', logs.reasons + metrics.reasons)
    assert not (metrics.own_fault or logs.own_fault or both.own_fault)
    assert judge(record_of(WELL, WELL, WELL), False).level == judge(record_of(), True).level == 'none'


def test_a_failing_health_check_counts_after_three_rounds_of_one_running_instance():
    assert judge(record_of(SICK, SICK), False).level == 'none'
    assert judge(record_of(SICK, WELL, SICK), False).level == 'none'
    assert judge(record_of(SICK, SICK, replace(SICK, instance='new')), False).level == 'none'
    assert judge(record_of(SICK, SICK, replace(SICK, status='exited')), False).level == 'none'


def test_a_failing_health_check_on_a_calm_host_is_the_containers_own_fault():
    verdict = judge(record_of(SICK, SICK, SICK), False)
    assert (verdict.level, verdict.own_fault) == ('mild', True)
    assert verdict.reasons == ('its health check fails and nothing on its host explains it',)


WAITS = {'cpu_some60': 30.0}


@pytest.mark.parametrize('report, overloaded, reason', [
    (SICK, True, 'its host is overloaded'), (replace(SICK, log_over=True, log_standard='s'), False, 'its log has more errors than "s" allows'),
    (replace(SICK, **WAITS), False, 'it waits for CPU 30 % of the time'),
    (replace(SICK, memory_full60=6.0), False, 'it waits for memory 6 % of the time'),
    (replace(SICK, memory_full60=6.0, memory_limit=100, memory_used=80), False, 'it waits for memory 6 % of the time'),
    (replace(SICK, io_full60=11.0), False, 'it waits for the disk 11 % of the time')])
def test_a_failing_health_check_with_a_second_sign_of_trouble_is_severe(report, overloaded, reason):
    verdict = judge(record_of(*[report] * 3), overloaded)
    assert (verdict.level, verdict.own_fault, verdict.reasons) == ('severe', False, (FAILS, reason))
    assert judge(record_of(*[report] * 3), overloaded, 'h7').level == 'mild'


@pytest.mark.parametrize('report', [
    replace(SICK, cpu_limit=0.5, cpu_throttled=0.2, **WAITS), replace(SICK, memory_full60=6.0, memory_limit=100, memory_used=95)])
def test_waiting_at_its_own_limit_is_the_containers_own_fault(report):
    assert judge(record_of(*[report] * 3), False).own_fault


def test_waiting_in_a_single_round_does_not_explain_a_failing_health_check():
    assert judge(record_of(SICK, SICK, replace(SICK, **WAITS)), False).own_fault


def test_a_container_that_also_failed_on_another_host_is_itself_at_fault():
    verdict = judge(record_of(SICK, SICK, SICK), True, 'h7')
    assert (verdict.level, verdict.own_fault) == ('mild', True)
    assert verdict.reasons == ('its health check fails here as it did on h7', 'its host is overloaded')


def starts(count, **changes):
    """Rounds of a workload that is unhealthy, is restarted ``count`` times and is still unhealthy."""
    rounds = [SICK]
    for number in range(count):
        rounds += [replace(SICK, started='again %d' % number, health='starting', **changes)]
    return rounds + [replace(rounds[-1], health='unhealthy')] * 3


def test_a_container_still_unhealthy_after_three_restarts_is_tried_once_on_another_host():
    assert judge(record_of(*starts(2)), False).own_fault
    verdict = judge(record_of(*starts(3)), False)
    assert (verdict.level, verdict.own_fault) == ('severe', False)
    assert verdict.reasons == (FAILS, 'still unhealthy after 3 restarts, so another host is tried once')
    assert judge(record_of(*starts(3)), False, 'h7').own_fault


def test_a_healthy_round_resets_the_count_of_restarts():
    well_between = starts(2)[:-1] + [replace(WELL, started='well')] + starts(2)
    assert judge(record_of(*well_between), False).own_fault
    assert record_of(WELL, replace(WELL, started='2'), replace(SICK, started='3')).starts == 0


KILLED = replace(SICK, oom_kills=1, memory_limit=64 << 20)
EXITED = replace(WELL, status='exited', exit_code=3)


@pytest.mark.parametrize('rounds, words', [
    ((SICK, SICK, KILLED), 'killed once at its own memory limit of 64 MiB'),
    ((SICK, SICK, replace(KILLED, oom_kills=4)), 'killed 4 times at its own memory limit of 64 MiB'),
    ((replace(KILLED, status='exited', oom_kills=7),), 'killed once at its own memory limit of 64 MiB'),
    ((replace(SICK, cpu_throttled=0.9, cpu_limit=0.5),) * 3, 'throttled at its own CPU limit of 0.50 cores'),
    ((SICK, SICK, replace(SICK, restarts=3)), 'in a crash loop'), ((replace(SICK, status='restarting'),), 'in a crash loop'),
    ((EXITED,) * 3, 'it exited by itself with code 3')])
def test_a_containers_own_fault_is_never_severe(rounds, words):
    for noisy in (False, True):
        verdict = judge(record_of(*(replace(each, log_over=noisy) for each in rounds)), True)
        assert (verdict.level, verdict.own_fault, verdict.reasons[0]) == ('mild', True, words)


def test_an_oom_kill_without_a_memory_limit_is_not_the_containers_own_fault():
    assert not judge(record_of(SICK, SICK, replace(KILLED, memory_limit=0)), True).own_fault


def test_a_recent_exit_is_not_judged_because_the_user_may_have_stopped_the_container():
    assert judge(record_of(WELL, EXITED, EXITED), False).level == judge(record_of(EXITED, EXITED), False).level == 'none'


def test_a_manual_restart_is_not_a_crash():
    counts = (2, 0, 0, 1, 0, 1)
    assert sum(record_of(*(replace(WELL, restarts=count) for count in counts)).restarts) == 2
    assert judge(record_of(*(replace(WELL, started=str(number)) for number in range(9))), False).level == 'none'


def crash_loop(period, rounds):
    """Rounds of a container that crashes every ``period`` seconds and is sampled every 10 s, always while it runs."""
    return [replace(SICK, restarts=10 * number // period, oom_kills=10 * number // period, memory_limit=1 << 20)
            for number in range(rounds)]


@pytest.mark.parametrize('period', [12, 30, 70])
def test_a_crash_loop_is_recognised_through_the_longest_restart_pauses(period):
    rounds = crash_loop(period, 60)
    assert all(judge(record_of(*rounds[:number]), True).own_fault for number in range(25, 60))


def test_a_crash_loop_is_forgotten_some_rounds_after_it_ended():
    rounds = crash_loop(12, 6)
    over = rounds + [replace(rounds[-1], health='healthy')] * 24
    assert judge(record_of(*over[:-1]), False).own_fault
    assert judge(record_of(*over), False).level == 'none'


def test_throttling_counts_until_three_rounds_pass_without_it():
    throttled, free = replace(SICK, cpu_throttled=0.9, cpu_limit=0.5), replace(SICK, cpu_limit=0.5)
    assert not judge(record_of(throttled, free, throttled), True).own_fault
    assert judge(record_of(throttled, throttled, throttled, free, free), True).own_fault
    assert not judge(record_of(throttled, throttled, throttled, free, free, free), True).own_fault


REPORTS = st.lists(st.builds(
    LoadReport, st.just('web'), st.just('h1'), st.just('id'), st.sampled_from(['running', 'restarting', 'exited']),
    started=st.sampled_from('abc'), cpu_throttled=st.floats(0.0, 1.0), cpu_limit=st.sampled_from([0.0, 0.5]),
    oom_kills=st.integers(0, 3), memory_limit=st.sampled_from([0, 1 << 20]), restarts=st.integers(0, 5), log_over=st.booleans(),
    cpu_some60=st.sampled_from([-1.0, 50.0]), health=st.sampled_from(['none', 'starting', 'healthy', 'unhealthy'])), max_size=9)


@given(REPORTS, st.booleans(), st.sampled_from(['', 'h7']))
def test_every_verdict_has_reasons_and_an_own_fault_is_never_severe(reports, overloaded, tried_on):
    verdict = judge(record_of(*reports), overloaded, tried_on)
    assert bool(verdict.reasons) == (verdict.level != 'none')
    assert not (verdict.own_fault and verdict.level == 'severe')
