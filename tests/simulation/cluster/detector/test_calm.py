# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A calm fleet reads its heartbeats less often, and any doubt ends that."""

from __future__ import annotations

from collections import Counter

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import StoreUnavailable
from ansible_collections.ringfleet.core.plugins.module_utils.lib.problems import kinds
from ansible_collections.ringfleet.core.plugins.module_utils.lib.problems.problem import Problem
from simulator.fixtures.host_down import die, fleet_of
from simulator.fixtures.image_copies import backups_of
from simulator.fixtures.variants import variants

# Each of the three rounds between two reads, in both halves of its second.
phases = variants("phase_s", [0, 0.5, 1, 1.5, 2, 2.5], regular=(1, 4))


def calm_fleet(size=3, phase_s=0):
    fleet = fleet_of(size)
    fleet.run(40 + phase_s)
    return fleet


def bystander(fleet):
    return next(each for each in fleet.hosts.values() if each.name not in ("h1", *backups_of(fleet)))


def reads_of(host, seconds):
    calls = Counter()
    host.watcher.metrics.asked_store = lambda name, *_more: calls.update([name])
    host.fleet.run(seconds)
    return calls["gossip"]


def test_a_calm_fleet_reads_in_every_third_round():
    assert reads_of(calm_fleet()["h2"], 30) == 10


@pytest.mark.parametrize(("part", "value"), [("delivers_to", lambda _there: False), ("gossips", False), ("up", False), ("alive", False)])
def test_every_round_reads_while_something_is_wrong_with_a_host(part, value):
    fleet = calm_fleet(5)
    setattr(fleet["h1"], part, value)
    fleet.run(15)
    assert [reads_of(fleet[name], 10) for name in ("h2", "h3", "h4", "h5")] == [10] * 4


def test_no_host_looks_silent_between_two_reads():
    fleet = calm_fleet()
    watcher = fleet["h2"].watcher
    for _step in range(30):
        fleet.run(0.5)
        assert not watcher.heartbeats.stalled("h1") and not watcher.detector.detector_suspended()
        assert watcher.detector.judgement(watcher.members.of("h1")).alive
        assert watcher.heartbeats.clock_ahead_s("h1") is not None


@phases
def test_a_failure_is_suspected_as_early_as_ever(phase_s):
    fleet = calm_fleet(5, phase_s)
    observer = fleet[backups_of(fleet)[0]]
    die(fleet, "h1")
    fleet.run(4)
    assert not observer.watcher.detector.suspects()
    fleet.run(2)
    assert observer.watcher.detector.suspects() or observer.watcher.members.of("h1").state == "down"


@phases
def test_a_late_read_does_not_make_a_dead_host_count_for_a_majority(phase_s):
    fleet = calm_fleet(5, phase_s)
    watcher = bystander(fleet).watcher
    died_at = watcher.clock.monotonic()
    die(fleet, "h1")
    fleet.run(4)
    signs = watcher.heartbeats.signals_of("h1")
    assert max(signs.heartbeat.advanced, signs.gossip.advanced) <= died_at + 1


@phases
def test_a_host_whose_watcher_restarts_is_not_quiet(phase_s):
    fleet = calm_fleet(3, phase_s)
    fleet["h1"].up = False
    for _step in range(8):
        fleet.run(0.5)
        assert not fleet["h2"].watcher.detector.quiet()


@phases
def test_all_hosts_read_once_a_backup_finds_a_host_quiet(phase_s):
    fleet = calm_fleet(5, phase_s)
    other = bystander(fleet)
    die(fleet, "h1")
    fleet.run(2)
    assert reads_of(other, 3) == 3


def test_skipped_rounds_do_not_count_against_a_host_after_a_failed_read(monkeypatch):
    fleet, failed = calm_fleet(), []

    def fail():
        failed.append(True)
        raise StoreUnavailable("timeout")

    monkeypatch.setattr(fleet["h2"].store, "heartbeats", fail)
    fleet.run_until(lambda: len(failed) == 3)
    assert not fleet["h2"].watcher.heartbeats.stalled("h1")


@phases
def test_news_is_read_in_the_next_round(phase_s):
    fleet = calm_fleet(3, phase_s)
    fleet["h1"].watcher.own_problems.watch(lambda: [Problem(kinds.DISK_FULL, "a problem")])
    fleet.run_until(lambda: fleet.tables.heartbeats["h1"].load.problems)
    fleet.run(1)
    assert fleet["h2"].watcher.heartbeats.heartbeat_of("h1").load.problems == ("a problem",)


@pytest.mark.parametrize("by_s", [3.5, -4])
def test_a_clock_that_is_set_is_reported(by_s):
    fleet = calm_fleet()
    fleet["h1"].clock.jump(int(by_s * 1000))
    fleet.run(35)
    assert fleet["h2"].watcher.heartbeats.clocks_off() == ("h1",)
