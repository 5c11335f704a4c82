# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""On which host the commands of Docker Compose act."""

from __future__ import annotations

import socket
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineUnavailable, NotPermitted, StateRefused, StoreUnavailable
from simulator.engine_socket import crash_docker
from simulator.fixtures.exclusive import power_off
from simulator.fixtures.project import FOLDER, fleet_with_project, states, up
from simulator.fixtures.project_data import fleet_with_data
from simulator.fleet import Fleet


@pytest.fixture
def fleet() -> Any:
    """Three hosts, with the project shop on h1."""
    return fleet_with_project()


def place(fleet: Any, host: str, name: str = "shop", folder: str = FOLDER) -> str:
    return str(fleet[host].call("compose.place", name=name, folder=folder)["host"])


def remove(fleet: Any, host: str) -> None:
    """``docker compose down``, until the fleet has forgotten the project."""
    for name in states(fleet[host]):
        fleet[host].engine.remove_running(name)
    fleet.run_until(lambda: not fleet.row("shop").owner)


def test_it_is_the_host_that_runs_the_project_before_and_after_a_move(fleet: Any) -> None:
    assert [place(fleet, host) for host in ("h1", "h2", "h3")] == ["h1"] * 3
    fleet["h3"].call("move.ask", name="shop", target="h2")
    fleet.run_until(lambda: fleet.row("shop").owner == "h2" and not fleet.open_moves())
    assert [place(fleet, host) for host in ("h1", "h2", "h3")] == ["h2"] * 3


def test_the_answer_has_what_a_connection_needs(fleet: Any) -> None:
    answer = fleet["h2"].call("compose.place", name="shop")
    assert answer["row"]["address"] == "10.0.0.1"
    assert answer["key_file"] == "/etc/ringfleet/ssh/id_ed25519"
    assert fleet["h1"].call("compose.place", name="shop")["row"] is None


def test_a_new_project_starts_where_it_is_deployed(fleet: Any) -> None:
    assert [place(fleet, host, "blog") for host in ("h1", "h2")] == ["h1", "h2"]


def test_a_removed_project_returns_to_the_host_with_its_volumes(fleet: Any) -> None:
    remove(fleet, "h1")
    assert place(fleet, "h2") == "h1"


def test_a_removed_project_stays_where_a_person_has_created_it_again(fleet: Any) -> None:
    remove(fleet, "h1")
    up(fleet["h2"])
    assert place(fleet, "h2") == "h2"


def test_another_project_of_the_same_name_is_new(fleet: Any) -> None:
    remove(fleet, "h1")
    assert place(fleet, "h2", folder="/home/ada/shop") == "h2"


def test_another_project_of_the_same_name_never_replaces_one_that_runs(fleet: Any) -> None:
    with pytest.raises(StateRefused, match="h1 has another project named shop, in the folder /srv/shop. .* another name"):
        place(fleet, "h2", folder="/home/ada/shop")
    assert place(fleet, "h2", folder="") == "h1"


def test_nothing_starts_a_second_database_while_its_host_is_down() -> None:
    fleet = fleet_with_data()
    power_off(fleet["h1"])
    fleet.run(60)
    with pytest.raises(StateRefused, match='shop is on h1, which is down .* Start that host. "ringfleet why shop" shows'):
        place(fleet, "h2")


def test_the_volumes_of_a_removed_project_may_be_on_a_host_that_is_down(fleet: Any) -> None:
    remove(fleet, "h1")
    power_off(fleet["h1"])
    fleet.run(60)
    with pytest.raises(StateRefused, match="shop was last on h1, which is down .* To begin without the data of shop: docker compose up -d"):
        place(fleet, "h2")


def test_a_silent_docker_is_named(fleet: Any) -> None:
    crash_docker(fleet["h1"])
    fleet.run(60)
    with pytest.raises(StateRefused, match="shop is on h1, where Docker does not answer. "):
        place(fleet, "h2")


def test_without_the_ring_nobody_guesses(fleet: Any, monkeypatch: pytest.MonkeyPatch) -> None:
    def silent(*_arguments: Any) -> None:
        raise StoreUnavailable("The ring does not answer")

    monkeypatch.setattr(fleet["h2"].watcher.store, "read", silent)
    with pytest.raises(StoreUnavailable):
        place(fleet, "h2")


def test_a_host_can_keep_its_docker_for_itself(tmp_path: Path) -> None:
    fleet = Fleet()
    fleet["h1"].settings = {"compose_from": ["h3", "ci-*"], "docker_url": f"unix://{tmp_path}/docker.sock"}
    fleet["h1"].boot()
    connect = fleet["h1"].watcher.compose.connect
    for host in ("h2", "h33"):
        with pytest.raises(NotPermitted, match=f"Docker on h1 is not open to {host}. The setting compose_from"):
            connect(host)
    with pytest.raises(EngineUnavailable, match="Docker on h1 does not answer: .* Run"):
        connect("h3")
    with socket.socket(socket.AF_UNIX) as engine:
        engine.bind(str(tmp_path / "docker.sock"))
        engine.listen()
        with connect("ci-7") as opened:
            assert opened.getpeername() == str(tmp_path / "docker.sock")
