# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The simulated fleet of ``make bench``: a day is reproducible, and no container or reservation is lost."""
from __future__ import annotations

import pytest
from bench.balance import STRATEGIES
from bench.day import CPU_USED, MINUTES, Day
from bench.virtual_fleet import MOVE_S, QUIET_S, Fleet, stall

NONE, RANDOM, LEAST, OURS = STRATEGIES


def small():
    return Day(7, 8, 80)


def simulate_until(fleet, day, until):
    """Simulate from midnight until a condition holds. Returns the minute."""
    for minute in range(MINUTES):
        fleet.minute(minute, day.loads(minute))
        if until():
            return minute
    raise AssertionError('the condition was never true during the day')


def test_the_same_seed_gives_the_same_day():
    first, again, other = small(), small(), Day(8, 8, 80)
    assert (first.machines, first.home, first.memory) == (again.machines, again.home, again.memory)
    assert [first.loads(minute) for minute in range(100)] == [again.loads(minute) for minute in range(100)]
    assert other.loads(0) != small().loads(0)


def test_a_day_has_the_expected_mean_demand_and_an_afternoon_peak():
    day = Day(1, 30, 900)
    cores = sum(each.cores for each in day.machines)
    used = [sum(day.loads(minute)) / cores for minute in range(MINUTES)]
    # Bursts raise the mean above CPU_USED.
    assert CPU_USED < sum(used) / MINUTES < CPU_USED * 1.2
    assert 11 * 60 < used.index(max(used)) < 17 * 60


@pytest.mark.parametrize('utilisation, percent', [(0.0, 0), (0.70, 0), (1.35, 50), (2.0, 100), (9.0, 100)])
def test_pressure_increases_with_the_overload(utilisation, percent):
    assert stall(utilisation) == pytest.approx(percent)


def test_only_fleets_with_moves_move_containers_and_no_memory_or_reservation_is_lost():
    day = small()
    fleets = {each.name: Fleet(each, day, 1) for each in STRATEGIES}
    for minute in range(MINUTES):
        loads = day.loads(minute)
        for fleet in fleets.values():
            fleet.minute(minute, loads)
    for name, fleet in fleets.items():
        fleet.arrive(MINUTES * 60 + MOVE_S)
        assert bool(fleet.figures.summary()['moves']) == (name != NONE.name)
        assert [host.memory for host in fleet.hosts] == [
            sum(memory for memory, at in zip(day.memory, fleet.where) if at == number) for number in range(len(fleet.hosts))]
        assert all(host.promised_memory == 0 and host.promised_cpu == pytest.approx(0) for host in fleet.hosts)


def test_a_move_reserves_resources_and_suspends_the_verdicts_of_both_hosts():
    day = small()
    fleet = Fleet(OURS, day, 1)
    begun = simulate_until(fleet, day, lambda: any(host.promised_memory for host in fleet.hosts)) * 60
    (target,) = [host for host in fleet.hosts if host.promised_memory]
    ends = [host.quiet_until - QUIET_S - MOVE_S for host in fleet.hosts if host.quiet_until]
    assert len(ends) == 2 and begun <= ends[0] == ends[1] < begun + 60
    assert target.quiet_until
