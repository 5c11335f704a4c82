# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Docker stops on a host that goes on. Its applications start on other hosts."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.moves.migration import state_machine
from simulator.engine_socket import crash_docker, start_docker, stop_docker
from simulator.fixtures.dead_docker import MANAGED, WAIT_S, impatient, problems, run_to_step, running
from simulator.fixtures.exclusive import CheckedFleet, adopted, cut_off, power_off, power_on
from simulator.fixtures.host_down import ALWAYS, assert_no_open_moves, fleet_of, runs
from simulator.fixtures.standby import fleet_with, read, write
from simulator.fixtures.variants import variants


def test_applications_start_elsewhere_after_five_minutes() -> None:
    fleet = fleet_of(3)
    stop_docker(fleet["h1"])
    fleet.run(290)
    assert fleet.row("web").owner == "h1"
    fleet.run(40)
    assert fleet.row("web").owner != "h1"
    assert runs(fleet, "web")
    fleet.run(60)
    assert_no_open_moves(fleet)


def test_a_docker_that_returns_later_runs_no_second_copy() -> None:
    fleet = impatient(fleet_of(3))
    stop_docker(fleet["h1"])
    fleet.run_until(lambda: runs(fleet, "web") and fleet.row("web").owner != "h1", WAIT_S + 60)
    # The guard alone prevents it.
    fleet["h1"].up = False
    start_docker(fleet["h1"])
    fleet.run(1)
    assert running(fleet, "web") == [fleet.row("web").owner]
    fleet["h1"].up = True
    fleet.run(30)
    assert runs(fleet, "web")
    # It is a leftover copy like any other, and the guard leaves it alone.
    old = next(ident for host, _state, ident in fleet.copies("web") if host == "h1")
    assert fleet["h1"].call("cleanup.check")["removed"][0]["instance"] == old
    assert old not in fleet["h1"].guard.files.orders().deadlines


def test_a_docker_that_returns_early_goes_on() -> None:
    fleet = impatient(fleet_of(3))
    stop_docker(fleet["h1"])
    fleet.run(WAIT_S - 30)
    start_docker(fleet["h1"])
    fleet.run(300)
    assert runs(fleet, "web", "h1")
    assert problems(fleet, "h2") == ""


def test_containers_that_live_on_stay() -> None:
    fleet = impatient(fleet_of(3))
    crash_docker(fleet["h1"])
    fleet.run(WAIT_S + 120)
    assert runs(fleet, "web", "h1")
    assert "run without Docker and stay on their host: web" in problems(fleet, "h2")
    start_docker(fleet["h1"])
    fleet.run(60)
    assert runs(fleet, "web", "h1")


@variants(
    "step",
    [state_machine.PLANNED, state_machine.CLAIMED, state_machine.CREATED, state_machine.STOPPED,
     state_machine.COMMITTED, state_machine.STARTED],
    regular=(1, 3, 4),
)
@variants("policy", [ALWAYS, {"Name": "no", "MaximumRetryCount": 0}])
def test_docker_returns_during_the_failover(step: str, policy: dict[str, Any]) -> None:
    fleet = impatient(fleet_of(3))
    fleet["h1"].engine.run("app", "web:1", MANAGED, None, policy)
    fleet.run(30)
    stop_docker(fleet["h1"])
    if step != state_machine.STARTED:
        run_to_step(fleet, "app", step)
    else:
        fleet.run_until(lambda: running(fleet, "app") != [], WAIT_S + 60)
    start_docker(fleet["h1"])
    fleet.run(90)
    assert runs(fleet, "app")
    assert runs(fleet, "web")
    assert_no_open_moves(fleet)


def test_a_target_that_cannot_start_it_gives_it_back() -> None:
    fleet = impatient(fleet_of(3))
    for name in ("h2", "h3"):
        fleet[name].engine.refuses_start.add("web")
    stop_docker(fleet["h1"])
    fleet.run(WAIT_S + 200)
    assert running(fleet, "web") == []
    start_docker(fleet["h1"])
    fleet.run(60)
    assert runs(fleet, "web", "h1")


def pause(fleet: Any) -> None:
    fleet["h2"].call("fleet.pause", reason="new switches")


def away(fleet: Any) -> None:
    fleet["h1"].call("maintenance.start", for_s=3600)


def lock(fleet: Any) -> None:
    fleet["h2"].call("lock.take", name="web", reason="backup", for_s=3600, by="ada")


@pytest.mark.parametrize(
    ("act", "reason"),
    [(pause, "the fleet is paused (new switches)"), (away, "h1 is away for"),
     (lock, "it is locked by ada (backup)")],
)
def test_a_person_prevents_it(act: Callable[[Any], None], reason: str) -> None:
    fleet = fleet_of(3)
    stop_docker(fleet["h1"])
    fleet.run(120)
    for host in ("h1", "h3"):
        assert "start on other hosts in about 3 min: web" in problems(fleet, host)
    act(fleet)
    fleet.run(240)
    assert fleet.row("web").owner == "h1"
    for host in ("h1", "h3"):
        assert reason in problems(fleet, host)


def test_nothing_is_decided_without_the_ring() -> None:
    fleet = impatient(fleet_of(3))
    stop_docker(fleet["h1"])
    fleet.run(60)
    cut_off(fleet["h1"], alone=False)
    fleet.run(WAIT_S + 60)
    assert fleet.row("web").owner == "h1"


def test_an_exclusive_application_never_runs_twice() -> None:
    fleet: CheckedFleet = impatient(adopted())
    stop_docker(fleet["h1"])
    fleet.run_until(lambda: fleet.settled() and fleet.row("db").owner != "h1", WAIT_S + 60)
    start_docker(fleet["h1"])
    fleet.run(120)
    assert fleet.settled()
    assert fleet.row("db").owner != "h1"


def test_a_database_continues_with_its_newest_data() -> None:
    fleet = impatient(fleet_with())
    write(fleet["h1"], "newer than the copies")
    stop_docker(fleet["h1"])
    fleet.run_until(lambda: running(fleet, "db") != [], WAIT_S + 60)
    owner = fleet[fleet.row("db").owner]
    assert owner.name != "h1"
    assert read(owner) == "newer than the copies"
    start_docker(fleet["h1"])
    fleet.run(60)
    assert running(fleet, "db") == [owner.name]
    assert read(fleet["h1"]) == "newer than the copies"


def test_a_database_waits_if_its_newest_data_cannot_be_copied() -> None:
    fleet = impatient(fleet_with())
    write(fleet["h1"], "newer than the copies")
    fleet["h1"].transfer.refuses = True
    stop_docker(fleet["h1"])
    fleet.run(WAIT_S + 120)
    assert running(fleet, "db") == []
    assert "its newest data cannot be copied" in problems(fleet, "h2")
    start_docker(fleet["h1"])
    fleet.run(60)
    assert running(fleet, "db") == ["h1"]


def test_docker_does_not_start_after_a_reboot() -> None:
    fleet = impatient(fleet_of(3))
    power_off(fleet["h1"])
    fleet["h1"].docker.is_silent = True
    power_on(fleet["h1"])
    for box in fleet["h1"].engine.boxes.values():
        box["State"].update(Status="exited", Pid=0)
    fleet.run(WAIT_S + 120)
    assert fleet.row("web").owner != "h1"
    assert runs(fleet, "web")


def test_a_published_port_answers_on_the_host_without_docker() -> None:
    fleet = impatient(fleet_of(3))
    ports = {"80/tcp": [{"HostIp": "", "HostPort": "8080"}]}
    fleet["h1"].engine.run("site", "web:1", MANAGED, None, ALWAYS, PortBindings=ports)
    fleet.run(30)
    stop_docker(fleet["h1"])
    fleet.run(WAIT_S + 90)
    owner = fleet[fleet.row("site").owner]
    assert owner.name != "h1"
    assert f"tcp . 8080 : {owner.address} " in fleet["h1"].netfilter.loaded


def test_docker_dies_during_a_move() -> None:
    """Its source can neither stop nor copy anything. The move ends, and the failover begins."""
    fleet = impatient(fleet_of(3))
    fleet["h1"].engine.run("app", "web:1", {**MANAGED, "ringfleet.mode": "stop-first"})
    fleet.run(30)
    fleet["h1"].call("move.ask", name="app", target="h2")
    run_to_step(fleet, "app", state_machine.CLAIMED)
    stop_docker(fleet["h1"])
    fleet.run(WAIT_S + 60)
    assert runs(fleet, "app")
    assert runs(fleet, "web")
    assert fleet.row("web").owner != "h1" != fleet.row("app").owner
    start_docker(fleet["h1"])
    fleet.run(60)
    assert runs(fleet, "app")
    assert_no_open_moves(fleet)


def test_a_host_without_docker_coordinates_the_failover_of_another() -> None:
    fleet = impatient(fleet_of(4))
    for name in ("h2", "h3"):
        stop_docker(fleet[name])
    fleet.run(5)
    fleet["h1"].alive = False
    fleet.run_until(lambda: runs(fleet, "web", "h4"), 50)


def test_standby_copies_go_to_another_host() -> None:
    fleet = impatient(fleet_of(4))
    backups = fleet["h1"].watcher.detector.backups()["h1"]
    stop_docker(fleet[backups[0]])
    fleet.run(30)
    assert fleet["h1"].watcher.detector.backups()["h1"] == backups
    fleet.run(60)
    assert backups[0] not in fleet["h1"].watcher.detector.backups()["h1"]
    start_docker(fleet[backups[0]])
    fleet.run(20)
    assert fleet["h1"].watcher.detector.backups()["h1"] == backups
