# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""When a container that should run is a problem."""
from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.engine.health import Health
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.load.condition import next_condition, worst

RUNS = Health('running', 'none', 0, 1, 'first start', 0, policy='always')
ENDED = replace(RUNS, status='exited', pid=0, exit_code=1, policy='no')


def after(*looks, exclusive=False):
    """The Condition after looks at these (second, Health), and the second of the last one."""
    found = None
    for at, health in looks:
        found = next_condition(found, health, float(at), exclusive)
    return found, float(looks[-1][0])


def is_problem(*looks, exclusive=False):
    found, now = after(*looks, exclusive=exclusive)
    return found.is_problem(now)


def test_only_a_trouble_that_lasts_is_a_problem():
    assert not is_problem((0, RUNS), (5, ENDED), (60, ENDED))
    assert is_problem((0, RUNS), (5, ENDED), (65, ENDED))


def test_a_crash_loop_is_one_trouble_although_the_container_runs_now_and_then():
    looks = [(5 * count, replace(RUNS, restarts=count, started='start %d' % count)) for count in range(14)]
    found, now = after(*looks)
    assert found.is_problem(now)
    assert found.shown_state(now) == 'restarting'
    assert not is_problem(*looks, (95, looks[-1][1]))


def test_a_start_by_a_person_ends_the_trouble():
    assert not is_problem((0, RUNS), (5, ENDED), (70, ENDED), (75, replace(RUNS, started='second start')))


def test_a_start_by_the_watcher_counts_as_a_crash_of_an_exclusive_container():
    looks = [(5 * count, replace(RUNS, started='start %d' % count)) for count in range(14)]
    assert is_problem(*looks, exclusive=True)
    assert not is_problem(*looks)


@pytest.mark.parametrize('policy, exit_code, expected', [
    ('no', 0, 'finished'), ('on-failure', 0, 'finished'), ('always', 0, 'exited'), ('no', 137, 'exited')])
def test_a_job_has_finished_if_it_ended_well_and_is_not_to_be_restarted(policy, exit_code, expected):
    found, _now = after((0, replace(ENDED, policy=policy, exit_code=exit_code)))
    assert found.state == expected


def test_an_application_is_as_bad_as_its_worst_container():
    assert worst(['running', 'finished']) == 'running'
    assert worst(['running', 'unhealthy', 'starting']) == 'unhealthy'
    assert worst(['dead', 'exited']) == 'dead'


@pytest.mark.parametrize('before, shown', [
    (replace(RUNS, check='unhealthy'), 'unhealthy'), (replace(RUNS, status='paused'), 'running'), (replace(RUNS, status='created', started=''), 'running')])
def test_a_container_that_has_started_once_is_in_no_crash_loop(before, shown):
    found, now = after((0, before), (70, before), (75, RUNS), exclusive=True)
    assert found.shown_state(now) == shown
