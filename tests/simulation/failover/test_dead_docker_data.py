# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Docker stops on a host that goes on, and only this host has the data of an application. It sends the data to another host."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from typing import Any

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cli.explanation import Explanation
from ansible_collections.ringfleet.core.plugins.module_utils.errors import MoveRefused
from ansible_collections.ringfleet.core.plugins.module_utils.moves.migration import state_machine
from ansible_collections.ringfleet.core.plugins.module_utils.model import HostRow
from simulator.engine_socket import start_docker, stop_docker
from simulator.fixtures.dead_docker import MANAGED, WAIT_S, impatient, problems, run_to_step, running
from simulator.fixtures.host_down import ALWAYS, assert_no_open_moves, fleet_of, runs
from simulator.fixtures.variants import variants

ROWS = "/var/lib/docker/volumes/rows/_data/rows"


def with_data(labels: dict[str, str] | None = None) -> Any:
    """A fleet with the database ``rows`` on h1. No other host has a copy of its data."""
    fleet = impatient(fleet_of(3))
    fleet["h1"].host_files.write(ROWS, "row 1")
    fleet["h1"].engine.run("rows", "web:1", {**MANAGED, **(labels or {})}, None, ALWAYS,
                           Binds=["rows:/data"])
    fleet.run(30)
    fleet["h1"].host_files.write(ROWS, "row 2")
    return fleet


@pytest.mark.parametrize("labels", [{}, {"ringfleet.exclusive": "true"}])
def test_data_without_copies_is_sent_by_its_host(labels: dict[str, str]) -> None:
    fleet = with_data(labels)
    stop_docker(fleet["h1"])
    fleet.run_until(lambda: running(fleet, "rows") != [], WAIT_S + 60)
    owner = fleet[fleet.row("rows").owner]
    assert running(fleet, "rows") == [owner.name] != ["h1"]
    assert owner.host_files.content[ROWS] == "row 2"
    answers = [fleet["h3"].call(method, name="rows") for method in
               ("workload.info", "load.info", "decision.info", "move.info")]
    assert "Docker on h1 does not answer" not in Explanation("rows", *answers).text()
    owner.host_files.write(ROWS, "row 3")
    start_docker(fleet["h1"])
    fleet.run(90)
    assert runs(fleet, "rows", owner.name)
    assert_no_open_moves(fleet)
    # The old host keeps what it had.
    assert "row 2" in fleet["h1"].host_files.content.values()
    assert owner.host_files.content[ROWS] == "row 3"


@pytest.mark.parametrize(
    "step",
    [state_machine.CLAIMED, state_machine.CREATED, state_machine.STOPPED, state_machine.COMMITTED],
)
def test_docker_returns_while_data_is_sent(step: str) -> None:
    fleet = with_data()
    stop_docker(fleet["h1"])
    run_to_step(fleet, "rows", step)
    start_docker(fleet["h1"])
    fleet.run(90)
    assert runs(fleet, "rows")
    assert fleet[fleet.row("rows").owner].host_files.content[ROWS] == "row 2"
    assert_no_open_moves(fleet)


def test_a_long_copy_is_not_given_up() -> None:
    fleet = with_data()
    copy = fleet["h1"].transfer.copy

    def slow(*args: Any, **kwargs: Any) -> Any:
        fleet.time.now += 50
        return copy(*args, **kwargs)

    fleet["h1"].transfer.copy = slow
    stop_docker(fleet["h1"])
    fleet.run_until(lambda: running(fleet, "rows") != [], WAIT_S + 60)
    moves = [each for each in fleet["h3"].call("move.info")["moves"] if each["name"] == "rows"]
    assert [each["source"] for each in moves] == ["h1"]


@variants("host", ["h1", "h3"], regular=(1,))
def test_a_person_learns_why_nothing_can_be_moved_by_hand(host: str) -> None:
    fleet = with_data()
    refuse_transfers(fleet)
    stop_docker(fleet["h1"])
    fleet.run(WAIT_S + 60)
    with pytest.raises(MoveRefused, match="Docker on h1 does not answer. Start Docker there, or wait"):
        fleet[host].call("move.ask", name="rows", target="h2")
    call = fleet[host].call
    answers = [call(method, name="rows") for method in
               ("workload.info", "load.info", "decision.info", "move.info")]
    text = Explanation("rows", *answers).text()
    assert "Docker on h1 does not answer. Before that, rows was running" in text
    assert "wait for Docker: rows (its newest data cannot be copied" in text
    assert "It can move" not in text


def refuse_transfers(fleet: Any) -> None:
    fleet["h1"].transfer.refuses = True


def replace_data(fleet: Any) -> None:
    """A person puts a backup in the place of the data."""
    files = fleet["h1"].host_files
    files.rename("/var/lib/docker/volumes/rows/_data", "/srv/old")
    files.write(ROWS, "backup")


def use_the_name(fleet: Any) -> None:
    for name in ("h2", "h3"):
        fleet[name].host_files.write(ROWS, "of another program")
        fleet[name].engine.run("other", "web:1", {}, None, ALWAYS, Binds=["rows:/data"])


@pytest.mark.parametrize(
    ("act", "reason"),
    [(refuse_transfers, "its newest data cannot be copied"), (use_the_name, "volume rows"),
     (replace_data, "volume rows has other data than before")],
)
def test_data_that_cannot_leave_waits_for_docker(act: Callable[[Any], None], reason: str) -> None:
    fleet = with_data()
    stop_docker(fleet["h1"])
    act(fleet)
    before = {name: fleet[name].host_files.content.get(ROWS) for name in ("h1", "h2", "h3")}
    fleet.run(WAIT_S + 120)
    assert running(fleet, "rows") == []
    assert "wait for Docker: rows" in problems(fleet, "h3")
    assert reason in problems(fleet, "h3")
    assert before["h1"] == fleet["h1"].host_files.content[ROWS]
    if act is use_the_name:
        assert {fleet[name].host_files.content[ROWS] for name in ("h2", "h3")} == {"of another program"}


@variants("coordinator", ["h2", "h3"])
@pytest.mark.parametrize("labels", [{}, {"ringfleet.exclusive": "true"}])
def test_the_coordinator_of_an_earlier_failover_does_not_act_for_a_living_host(labels: dict[str, str], coordinator: str) -> None:
    fleet = with_data(labels)
    hosts = fleet.tables.rows[HostRow]
    hosts["h1"] = replace(hosts["h1"], coordinator=coordinator, nonce="after its return")
    stop_docker(fleet["h1"])
    run_to_step(fleet, "rows", state_machine.CLAIMED)
    first = fleet.row("rows").move
    # As during a long copy.
    fleet["h1"].hangs = True
    fleet.run(15)
    assert (fleet.row("rows").owner, fleet.row("rows").move) == ("h1", first)
    fleet["h1"].hangs = False
    fleet.run_until(lambda: running(fleet, "rows") != [], 30)
    assert fleet[fleet.row("rows").owner].host_files.content[ROWS] == "row 2"


def test_nothing_starts_if_the_host_dies_before_it_has_sent_its_data() -> None:
    fleet = with_data({"ringfleet.exclusive": "true"})
    stop_docker(fleet["h1"])
    run_to_step(fleet, "rows", state_machine.CLAIMED)
    fleet["h1"].alive = False
    fleet.run(120)
    assert (fleet.row("rows").owner, fleet.row("rows").move, running(fleet, "rows")) == ("h1", "", [])
