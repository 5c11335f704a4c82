# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A shutdown of Docker lasts until its slowest container has stopped. The others were not stopped by a person."""

from __future__ import annotations

import pytest
from simulator.engine_socket import start_docker, stop_docker
from simulator.fixtures.drain import MANAGED
from simulator.fixtures.host_down import fleet_of
from simulator.fixtures.variants import variants

EXCLUSIVE = {**MANAGED, "ringfleet.exclusive": "true"}
LABELS = {"app": MANAGED, "db": EXCLUSIVE, "queue": {**EXCLUSIVE, "ringfleet.restart": "no"}}


@pytest.fixture
def fleet():
    made = fleet_of(3)
    for name, labels in LABELS.items():
        made["h1"].engine.run(name, "web:1", labels)
    made.run(20)
    return made


def restart_docker(fleet, shutdown_s, has_socket_unit):
    """With docker.socket, a request waits during the shutdown, and the next daemon answers it."""
    host, workloads = fleet["h1"], fleet["h1"].watcher.workloads

    def start():
        host.docker.is_shutting_down = False
        host.watcher.engine_events.interrupt()
        start_docker(host)

    def list_after_start():
        del workloads.list
        start()
        return workloads.list()

    host.docker.is_shutting_down = True
    stop_docker(host)
    fleet.run(shutdown_s)
    if has_socket_unit:
        def run_pass():
            host.replace_task("workloads", usual)
            workloads.list = list_after_start
            usual()

        usual = host.replace_task("workloads", run_pass)
    else:
        start()
    fleet.run(40)


def states(fleet):
    return {each.name: (fleet.row(each.name).desired_state, each.state) for each in fleet["h1"].engine.containers() if each.name in LABELS}


@pytest.mark.parametrize("has_socket_unit", [False, True])
@variants("shutdown_s", [2, 15, 80], regular=(1,))
def test_everything_starts_again(fleet, shutdown_s, has_socket_unit):
    restart_docker(fleet, shutdown_s, has_socket_unit)
    assert states(fleet) == dict.fromkeys(LABELS, ("running", "running"))


def test_what_a_person_has_stopped_before_stays_down(fleet):
    for name in LABELS:
        fleet["h1"].engine.stop(name, 1)
    fleet.run(15)
    restart_docker(fleet, 80, True)
    assert states(fleet) == dict.fromkeys(LABELS, ("stopped", "exited"))
