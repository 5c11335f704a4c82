# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Hundreds of applications: no task keeps the loop of a watcher busy for long.

systemd kills a watcher whose loop does not answer, and the loop answers only between two tasks.
Each test has few applications, but more than requests to the ring fit into a pass.
"""
from __future__ import annotations

from typing import Any

from ansible_collections.ringfleet.core.plugins.module_utils.model import WorkloadRow
from simulator.engine_socket import start_docker, stop_docker
from simulator.fixtures.host_down import ALWAYS, coordinator_of, die, fleet_of, recover
from simulator.fixtures.slow_ring import SlowRing
from simulator.fixtures.variants import variants
from simulator.fleet import Fleet

COUNT = 40
# The longest time that a task may take, in seconds.
LONGEST_S = 1.0
EXCLUSIVE = {'ringfleet.exclusive': 'true'}
LABELS = {'ringfleet.managed': 'true', 'simulator.cores': '0.001', 'simulator.memory': '1000'}
NAMES = [f'app{number:03d}' for number in range(COUNT)]


class FullFleet:
    """A fleet whose host h1 runs many applications, on a slow ring."""

    def __init__(self, size: int = 3, labels: dict[str, str] | None = None, **config: Any) -> None:
        self.fleet: Fleet = fleet_of(size)
        self.rings = {name: SlowRing(host) for name, host in self.fleet.hosts.items()}
        self.rows = self.fleet.tables.rows[WorkloadRow]
        self.engine = self.fleet['h1'].engine
        self.deploy('h1', labels, **config)
        self.fleet.run_until(lambda: self.owned_by('h1') == COUNT + 1)
        self.fleet.pace.may_rest = False
        self.fleet.run(10)

    def deploy(self, host: str, labels: dict[str, str] | None = None, **config: Any) -> None:
        """Run all applications on a host."""
        for number, name in enumerate(NAMES):
            ports = {'80/tcp': [{'HostIp': '', 'HostPort': str(10000 + number)}]}
            self.fleet[host].engine.run(name, 'web:1', {**LABELS, **(labels or {})}, None, ALWAYS,
                                        PortBindings=ports, **config)

    def owned_by(self, *hosts: str) -> int:
        """How many applications these hosts own."""
        return sum(row.owner in hosts for row in self.rows.values())

    def slow(self) -> list[tuple[str, str, dict[str, int]]]:
        """(host, task, its requests to the ring) of all passes that took too long."""
        return [(host, task, dict(calls)) for host, ring in self.rings.items()
                for task, calls in ring.slow(LONGEST_S).items()]


def test_applications_are_adopted_stopped_and_removed() -> None:
    full = FullFleet()
    for name in NAMES:
        full.engine.stop(name, 1)
    full.fleet.run_until(
        lambda: sum(row.desired_state == 'stopped' for row in full.rows.values()) == COUNT)
    for name in NAMES:
        full.engine.remove_running(name)
    full.fleet.run_until(lambda: full.owned_by('h1') == 1)
    assert not full.slow(), full.slow()


def test_a_full_host_fails_and_returns() -> None:
    full = FullFleet(5)
    die(full.fleet, 'h1')
    full.fleet.run_until(lambda: full.owned_by('h1') == 0, 30)
    recover(full.fleet, 'h1')
    full.rings['h1'] = SlowRing(full.fleet['h1'])
    full.fleet.run(30)
    assert not full.slow(), full.slow()


def test_the_coordinator_fails_too() -> None:
    full = FullFleet(5)
    die(full.fleet, 'h1')
    full.fleet.run_until(lambda: sum(bool(row.move) for row in full.rows.values()) > COUNT / 4)
    second = coordinator_of(full.fleet, 'h1').name
    die(full.fleet, second)
    full.fleet.run_until(lambda: full.owned_by('h1', second) == 0, 60)
    assert not full.slow(), full.slow()


@variants(('labels', 'config'), [
    ({}, {'Privileged': True}),
    ({'ringfleet.require': 'zone=moon'}, {}),
], ids=['pinned', 'no host'], regular=(1,))
def test_no_host_can_take_the_applications(labels: dict[str, str], config: dict[str, Any]) -> None:
    full = FullFleet(3, labels, **config)
    die(full.fleet, 'h1')
    full.fleet.run(30)
    assert full.owned_by('h1') == COUNT
    decided = {each.name for each in full.fleet.tables.decisions.values()}
    assert decided >= set(NAMES)
    assert not full.slow(), full.slow()


def test_a_full_host_is_drained() -> None:
    full = FullFleet()
    full.fleet['h1'].call('drain.start', host='h1')
    full.fleet.run_until(lambda: full.owned_by('h1') == 0)
    assert not full.slow(), full.slow()


@variants('labels', [{}, EXCLUSIVE], ids=['shared', 'exclusive'], regular=(1,))
def test_all_applications_are_deployed_again_on_another_host(labels: dict[str, str]) -> None:
    full = FullFleet(3, labels)
    full.deploy('h2', {'ringfleet.on_conflict': 'replace', **labels})
    full.fleet.run_until(lambda: full.owned_by('h2') == COUNT, 60)
    full.fleet.run(20)
    assert not any(row.move for row in full.rows.values())
    assert not full.slow(), full.slow()


def test_the_old_host_fails_before_it_has_stopped_what_is_replaced() -> None:
    full = FullFleet(5, EXCLUSIVE)
    full.deploy('h2', {'ringfleet.on_conflict': 'replace', **EXCLUSIVE})
    full.fleet.run(3)
    die(full.fleet, 'h1')
    full.fleet.run_until(lambda: full.owned_by('h1') == 0
                         and not any(row.move for row in full.rows.values()), 120)
    assert not full.slow(), full.slow()


def test_many_hosts_fail_together() -> None:
    full = FullFleet(11, EXCLUSIVE)
    for number in range(1, 6):
        die(full.fleet, f'h{number}')
    full.fleet.run_until(lambda: full.owned_by('h1') == 0, 120)
    assert not full.slow(), full.slow()


def test_docker_stops_on_a_full_host_and_returns() -> None:
    full = FullFleet(4)
    host = full.fleet['h1']
    host.settings = {'docker_wait_s': 60.0}
    host.boot()
    full.rings['h1'] = SlowRing(host)
    full.fleet.run(10)
    stop_docker(host)
    full.fleet.run_until(lambda: full.owned_by('h1') == 0, 90)
    start_docker(host)
    full.fleet.run(30)
    assert not full.slow(), full.slow()
