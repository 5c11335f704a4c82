# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The loop of the watcher runs each task when it is due."""
from __future__ import annotations

import logging

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import StoreUnavailable
from ansible_collections.ringfleet.core.plugins.module_utils.lib.observability.prometheus import Metrics
from ansible_collections.ringfleet.core.plugins.module_utils.watcher.loop import Loop
from simulator.clock import VirtualClock, VirtualTime


@pytest.fixture
def time():
    return VirtualTime()


@pytest.fixture
def loop(time):
    return Loop(VirtualClock(time), Metrics(), logging.getLogger('loop'))


def test_a_task_can_shorten_its_own_period(time, loop):
    """The check for moves runs every 10 seconds, and several times a second after it has found one."""
    found, runs = [], []

    def check():
        runs.append(time.now)
        found.append('a move')

    loop.every(lambda: 0.2 if found else 10.0, 'moves', check)
    loop.cycle()
    assert loop.cycle() == pytest.approx(0.2)
    time.now += 0.2
    loop.cycle()
    assert len(runs) == 2


def test_a_hurried_task_is_due_again_after_one_period(time, loop):
    """Not one period after the time at which it would have run without the hurry."""
    period, runs = [10.0], []
    loop.every(lambda: period[0], 'moves', lambda: runs.append(time.now))
    loop.cycle()
    time.now += 1
    period[0] = 0.2
    loop.hurry('moves')
    assert loop.cycle() == pytest.approx(0.2)


def test_a_late_task_runs_once_and_keeps_its_rhythm(time, loop):
    runs = []
    loop.every(10.0, 'sample', lambda: runs.append(time.now))
    loop.cycle()
    time.now = began = time.now + 12
    assert loop.cycle() == pytest.approx(8)
    time.now += 50
    assert loop.cycle() == pytest.approx(10)
    assert runs[1:] == [began, began + 50]


def test_tasks_that_are_due_at_almost_the_same_time_run_in_one_cycle(time, loop):
    """Each wake-up of a quiet watcher costs CPU time."""
    runs = []

    def slow():
        runs.append('slow')
        time.now += 0.02

    loop.every(1.0, 'slow', slow)
    loop.every(1.0, 'next', lambda: runs.append('next'))
    for _cycle in range(3):
        time.now += loop.cycle()
    assert runs == 3 * ['slow', 'next']


def test_the_error_of_a_rare_task_ends_soon_after_its_cause(time, loop):
    began, runs = time.now, []

    def clean():
        runs.append(time.now - began)
        if len(runs) < 3:
            raise StoreUnavailable('The ring does not answer')

    loop.every(300.0, 'old standby copies', clean)
    for _second in range(60):
        loop.cycle()
        time.now += 1
    assert (runs, loop.failures()) == ([0, 10, 20], {})
