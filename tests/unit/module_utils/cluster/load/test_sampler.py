# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Counting kills at a container's own memory limit across restarts, from the engine's events and the kernel's counters."""
from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.engine.interface import Event, Summary
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.load.cgroup import Counters
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.load.sampler import Sampler


class Bench:
    """One container whose inspect result and counters are set by the test."""

    def __init__(self):
        self.state = {'Status': 'running', 'Pid': 5, 'StartedAt': '1'}
        self.counters = Counters(memory_limit=64)
        self.now = 0.0
        self.sampler = Sampler(self, self, self, 'h1')

    def inspect(self, ref):
        return {'State': self.state, 'HostConfig': {'Memory': 64}}

    def of_process(self, pid):
        return {'': 'x'}

    def read(self, folders):
        return self.counters

    def monotonic(self):
        return self.now

    def wall(self):
        return 0

    def kill(self, counter):
        """The kernel has killed ``counter`` processes in the current run."""
        self.counters = replace(self.counters, oom_kills=counter)

    def event(self, action):
        self.sampler.event(Event(action, 'id', 'web'))

    def end(self, oom, code=137):
        self.state = dict(self.state, Status='restarting', Pid=0, OOMKilled=oom, ExitCode=code)
        self.event('die')

    def start(self, run):
        self.state = {'Status': 'running', 'Pid': 6, 'StartedAt': run}
        self.counters = Counters(memory_limit=64)
        self.event('start')

    def sample(self):
        self.now += 5.0
        return self.sampler.round([Summary('id', 'web', self.state['Status'], 'web:1')])[0]


@pytest.fixture
def bench():
    return Bench()


def test_kills_before_the_first_sample_are_not_counted(bench):
    bench.kill(7)
    assert bench.sample().oom_kills == 0
    bench.kill(9)
    report = bench.sample()
    assert (report.oom_kills, report.findings) == (2, ('killed 2 times at its own memory limit',))
    assert bench.sample().findings == ()


def test_kills_between_two_samples_are_counted(bench):
    bench.sample()
    for run in '23':
        bench.event('oom')
        bench.end(True)
        bench.start(run)
    assert bench.sample().oom_kills == 2
    bench.event('oom')
    bench.kill(1)
    assert bench.sample().oom_kills == 3


def test_a_kill_reported_by_several_sources_is_counted_once(bench):
    bench.sample()
    bench.event('oom')
    bench.kill(1)
    assert bench.sample().oom_kills == 1
    bench.end(True)
    report = bench.sample()
    assert (report.oom_kills, report.status, report.memory_limit) == (1, 'restarting', 64)


def test_kills_are_counted_from_the_exit_state_if_events_are_missing(bench):
    bench.sample()
    for run in '23':
        bench.end(True)
        bench.sample()
        bench.start(run)
        bench.sample()
    assert bench.sample().oom_kills == 2


def test_a_container_that_was_killed_before_the_first_sample_counts_one_kill(bench):
    bench.end(True)
    assert bench.sample().oom_kills == 1


def test_the_oom_flag_does_not_count_if_the_exit_code_is_not_that_of_a_kill(bench):
    bench.sample()
    bench.end(True, code=1)
    assert bench.sample().oom_kills == 0


def test_kills_of_a_removed_instance_are_forgotten(bench):
    bench.sample()
    bench.event('oom')
    assert bench.sampler.round([]) == []
    assert bench.sample().oom_kills == 0
