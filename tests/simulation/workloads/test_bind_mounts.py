# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Mounted folders: what a container wrote is data, and what a person edited is configuration."""

from __future__ import annotations

import datetime
from typing import Any

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.files.databases import SQLITE
from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineError, MoveRefused
from ansible_collections.ringfleet.core.plugins.module_utils.migration import copy_data
from simulator.fake_images import image_of
from simulator.fixtures.exclusive import power_off
from simulator.fixtures.project import FOLDER, up
from simulator.fleet import Fleet, SimulatedHost

ROWS, NOTES = "/srv/vault/db.sqlite3", "/srv/vault/notes.txt"
OLD, NEW = SQLITE.decode() + "old password", SQLITE.decode() + "new password"


def run(host: SimulatedHost, folder: str, options: str = "", **labels: str) -> str:
    """Start the container vault with a mounted folder. Returns its id."""
    labels = {f"ringfleet.{name}": value for name, value in {"managed": "true", **labels}.items()}
    ident = str(host.engine.run("vault", "vault:1", labels, Binds=[f"{folder}:/data{options}"]))
    now = datetime.datetime.fromtimestamp(host.clock.wall() / 1000, datetime.UTC)
    host.engine.boxes[ident]["Created"] = now.strftime("%Y-%m-%dT%H:%M:%S.%fZ")
    return ident


def move(fleet: Fleet, source: str, target: str) -> str:
    """Move the container. Returns the reason if that fails."""
    ident = fleet[source].call("move.ask", name="vault", target=target)["id"]
    fleet.run_until(lambda: fleet.open_moves() == [])
    return "" if fleet.row("vault").owner == target else fleet.tables.moves[ident].source_note


@pytest.fixture
def fleet() -> Fleet:
    """Three hosts without containers. Each has the image."""
    made = Fleet()
    for host in made.hosts.values():
        host.engine.add_image(image_of("vault:1"))
    made.run(5)
    return made


@pytest.fixture
def vault(fleet: Fleet) -> Fleet:
    """A container on h1 that was recreated with an existing, small database."""
    fleet["h1"].host_files.edit(ROWS, OLD)
    fleet.run(5)
    run(fleet["h1"], "/srv/vault")
    fleet.run_until(lambda: fleet.row("vault") is not None)
    fleet.run(5)
    return fleet


def test_a_small_database_waits_for_its_host(vault: Fleet) -> None:
    vault["h1"].alive = False
    vault["h1"].host_files.write(ROWS, NEW)
    vault.run(600)
    assert [each[:2] for each in vault.copies("vault")] == [("h1", "running")]
    (waits,) = vault["h2"].call("fleet.info")["failover"]["pending"]
    assert "only its host has folder /srv/vault" in waits["reason"]


def test_a_small_database_moves_there_and_back(vault: Fleet) -> None:
    assert move(vault, "h1", "h2") == ""
    vault["h2"].host_files.write(ROWS, NEW)
    assert move(vault, "h2", "h1") == ""
    assert vault["h1"].host_files.content[ROWS] == NEW


def test_the_first_write_of_a_container_makes_its_folder_data(fleet: Fleet) -> None:
    h1 = fleet["h1"]
    h1.host_files.edit(NOTES, "empty")
    fleet.run(5)
    ident = run(h1, "/srv/vault")
    fleet.run_until(lambda: fleet.row("vault") is not None)
    fleet.run(10)
    assert h1.watcher.reconciler.view.data.get("vault", ()) == ()
    h1.host_files.write(NOTES, "a note")
    fleet.run(5)
    h1.engine.remove_running(ident)
    run(h1, "/srv/vault")
    fleet.run(10)
    power_off(h1)
    fleet.run(200)
    assert fleet.row("vault").owner == "h1"


def test_configuration_that_a_person_edits_reaches_the_other_hosts(fleet: Fleet) -> None:
    h1 = fleet["h1"]
    h1.host_files.edit("/srv/vault/site.conf", "timeout 5")
    fleet.run(5)
    run(h1, "/srv/vault")
    fleet.run_until(lambda: fleet.row("vault") is not None)
    fleet.run(10)
    h1.host_files.edit("/srv/vault/site.conf", "timeout 9")
    fleet.run(70)
    # The next watcher must not take the edit for a write of the container.
    h1.boot()
    fleet.run(70)
    power_off(h1)
    fleet.run_until(lambda: fleet.row("vault").owner != "h1", 120)
    owner = fleet[fleet.row("vault").owner]
    assert owner.host_files.content["/srv/vault/site.conf"] == "timeout 9"


def test_data_that_appears_during_a_start_first_move_is_not_lost(fleet: Fleet) -> None:
    h1 = fleet["h1"]
    h1.host_files.edit(NOTES, "empty")
    ident = run(h1, "/srv/vault")
    h1.engine.boxes[ident]["Config"]["Labels"]["ringfleet.mode"] = "start-first"
    fleet.run_until(lambda: fleet.row("vault") is not None)
    fleet.run(10)
    h1.call("move.ask", name="vault", target="h2")
    fleet.run_until(lambda: ("h2", "running") in [each[:2] for each in fleet.copies("vault")])
    h1.host_files.write(NOTES, "a note")
    fleet.run_until(lambda: fleet.open_moves() == [])
    assert fleet[fleet.row("vault").owner].host_files.content[NOTES] == "a note"


PHOTO = "/srv/photos/birth.jpg"


@pytest.mark.parametrize("is_changed", [False, True])
def test_a_large_folder_that_containers_only_read_stays(fleet: Fleet, is_changed: bool) -> None:
    files = fleet["h1"].host_files
    files.edit(PHOTO, "x" * (5 << 20))
    run(fleet["h1"], "/srv/photos", ":ro")
    fleet.run_until(lambda: fleet.row("vault") is not None)
    fleet.run(10)
    assert move(fleet, "h1", "h2") == ""
    assert PHOTO in files.content and PHOTO in fleet["h2"].host_files.content
    fleet["h2"].host_files.edit("/srv/photos/new.jpg", "x")
    if is_changed:
        files.edit("/srv/photos/other.jpg", "x")
    assert ("folder /srv/photos exists on h1 already" in move(fleet, "h2", "h1")) == is_changed
    there = sorted(each for each in files.content if each.startswith("/srv/photos/"))
    assert there == [PHOTO, "/srv/photos/" + ("other.jpg" if is_changed else "new.jpg")]


@pytest.mark.parametrize("content", ["", "rows of another project"])
def test_only_an_empty_volume_of_the_same_name_is_replaced(fleet: Fleet, content: str) -> None:
    volume = "/var/lib/docker/volumes/vault/_data/rows"
    for host in fleet.hosts.values():
        host.engine.create_volume({"Name": "vault", "Driver": "local", "DriverOpts": {}, "Labels": {}})
    fleet["h1"].host_files.write(volume, "row 1")
    if content:
        fleet["h2"].host_files.write(volume, content)
    run(fleet["h1"], "vault")
    fleet.run_until(lambda: fleet.row("vault") is not None)
    fleet.run(10)
    assert ("volume vault exists on h2 already" in move(fleet, "h1", "h2")) == bool(content)
    assert fleet["h2"].host_files.content[volume] == (content or "row 1")


def _source_moved(fleet: Fleet, target: str) -> dict[str, str]:
    """Move the project shop, and return the files in its folder on the new host."""
    fleet.run(6)
    fleet["h1"].call("move.ask", name="shop", target=target)
    fleet.run_until(lambda: fleet.row("shop").owner == target and fleet.open_moves() == [])
    return {path.removeprefix(FOLDER + "/"): text for path, text in fleet[target].host_files.content.items() if path.startswith(FOLDER)}


def _build(fleet: Fleet, size: int, **more: Any) -> None:
    """Start the project shop, whose image is built from its folder."""
    fleet["h1"].host_files.edit(FOLDER + "/Dockerfile", "COPY . /app")
    fleet["h1"].host_files.edit(FOLDER + "/assets/film", "x" * size)
    up(fleet["h1"], **more)
    fleet.run_until(lambda: fleet.row("shop") is not None)


def _refuse_large_folders(host: Any) -> None:
    """The first host can copy data, but not the rest of a large project folder."""
    copy = host.transfer.copy

    def fails(*words: Any, **options: Any) -> int:
        if "without" in options:
            raise EngineError("the connection was lost")
        return int(copy(*words, **options))

    host.transfer.copy = fails


@pytest.mark.parametrize("size", [1000, 5 << 20])
def test_an_image_can_be_built_on_the_new_host(fleet: Fleet, size: int) -> None:
    _build(fleet, size)
    assert set(_source_moved(fleet, "h2")) == {"compose.yaml", "Dockerfile", "assets/film"}
    fleet["h2"].host_files.edit(FOLDER + "/Dockerfile", "COPY assets /app")
    assert _source_moved(fleet, "h1")["Dockerfile"] == "COPY assets /app"


@pytest.mark.parametrize("is_built", [True, False])
def test_a_project_stays_if_its_images_need_a_folder_that_is_too_large(fleet: Fleet, is_built: bool, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(copy_data, "LARGEST_PROJECT", 1 << 20)
    _build(fleet, 5 << 20)
    fleet["h1"].engine.images["web:1"]["Config"]["Labels"] = {"com.docker.compose.project": "shop" if is_built else "other"}
    ident = fleet["h1"].call("move.ask", name="shop", target="h2")["id"]
    fleet.run_until(lambda: fleet.open_moves() == [])
    assert fleet.row("shop").owner == ("h1" if is_built else "h2")
    assert "has more than 1.0 MB" in fleet.tables.moves[ident].source_note


def test_an_image_is_never_built_from_half_of_its_source(fleet: Fleet) -> None:
    """If the rest of a large folder cannot be copied, a build on the new host must fail."""
    _build(fleet, 5 << 20)
    _refuse_large_folders(fleet["h1"])
    assert set(_source_moved(fleet, "h2")) == {"compose.yaml"}
    assert "no image can be built on h2" in next(iter(fleet.tables.moves.values())).source_note


def test_a_project_folder_with_other_files_stays_as_it_is(fleet: Fleet) -> None:
    fleet["h2"].host_files.edit(FOLDER + "/assets/other film", "y")
    _build(fleet, 5 << 20)
    assert set(_source_moved(fleet, "h2")) == {"compose.yaml", "assets/other film"}


def test_an_incomplete_copy_does_not_return(fleet: Fleet) -> None:
    """The Dockerfile comes last. If only that failed, the first host still has it."""
    _build(fleet, 5 << 20)
    copy, begun = fleet["h1"].transfer.copy, []

    def fails(*words: Any, **options: Any) -> int:
        if begun:
            raise EngineError("the connection was lost")
        begun.extend(["without"] if "without" in options else [])
        return int(copy(*words, **options))

    fleet["h1"].transfer.copy = fails
    assert set(_source_moved(fleet, "h2")) == {"compose.yaml", "assets/film"}
    assert "Dockerfile" in _source_moved(fleet, "h1")


def _copied(fleet: Fleet) -> None:
    """Run the project shop with a database, until both other hosts have a copy of its data."""
    services = {"db": ("vault:1", "", {"Binds": ["rows:/var/lib/db"]})}
    fleet["h1"].host_files.write("/var/lib/docker/volumes/rows/_data/rows", "row 1")
    _build(fleet, 5 << 20, services=services, labels={"db": {"ringfleet.standby": "1m"}})
    fleet.run_until(lambda: len(fleet["h3"].call("standby.info")["copies"]) == 2, 120)


def test_data_is_copied_even_if_its_project_folder_cannot_be(fleet: Fleet) -> None:
    _refuse_large_folders(fleet["h1"])
    _copied(fleet)


@pytest.mark.parametrize("there", [{}, {"assets/other film": "y"}])
def test_a_large_project_folder_fails_over_with_the_copies_of_the_data(fleet: Fleet, there: dict[str, str]) -> None:
    for path, text in there.items():
        for name in ("h2", "h3"):
            fleet[name].host_files.edit(f"{FOLDER}/{path}", text)
    _copied(fleet)
    power_off(fleet["h1"])
    fleet.run_until(lambda: fleet.row("shop").owner != "h1" and not fleet.row("shop").move, 400)
    fleet.run(10)
    content = fleet[fleet.row("shop").owner].host_files.content
    found = {path.removeprefix(FOLDER + "/"): text for path, text in content.items() if path.startswith(FOLDER)}
    assert content["/var/lib/docker/volumes/rows/_data/rows"] == "row 1"
    assert set(found) == ({"compose.yaml", *there} if there else {"compose.yaml", "Dockerfile", "assets/film"})


SOCKET = "/var/run/docker.sock"


def test_only_a_label_lets_a_container_use_the_engine_of_another_host(fleet: Fleet) -> None:
    for host in fleet.hosts.values():
        host.host_files.edit(SOCKET, "")
    ident = run(fleet["h1"], SOCKET, ":ro")
    fleet.run_until(lambda: fleet.row("vault") is not None)
    with pytest.raises(MoveRefused, match="it controls the Docker engine of its host through /var/run/docker.sock"):
        move(fleet, "h1", "h2")
    fleet["h1"].engine.remove_running(ident)
    run(fleet["h1"], SOCKET, ":ro", docker="any")
    fleet.run(10)
    assert move(fleet, "h1", "h2") == ""


@pytest.mark.parametrize(("folder", "reason"), [("/srv", "holds more than this project"), ("/srv/gone", "no longer exists on its host")])
def test_a_mount_that_cannot_be_copied_keeps_a_container_on_its_host(fleet: Fleet, folder: str, reason: str) -> None:
    fleet["h1"].host_files.edit(NOTES, "")
    run(fleet["h1"], folder)
    fleet["h1"].host_files.delete("/srv/gone")
    fleet.run_until(lambda: fleet.row("vault") is not None)
    with pytest.raises(MoveRefused, match=f"bind mount {folder} {reason}"):
        move(fleet, "h1", "h2")
