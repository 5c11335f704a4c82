# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Mounted folders: what a container wrote is data, and what a person edited is configuration."""

from __future__ import annotations

import datetime

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.lib.files.databases import SQLITE
from ansible_collections.ringfleet.core.plugins.module_utils.errors import MoveRefused
from simulator.fixtures.exclusive import power_off
from simulator.fixtures.images import fleet_with_image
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
    return fleet_with_image("vault:1", 5)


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
    vault["h1"].alive = True
    vault.run(60)
    assert (vault.row("vault").owner, vault["h1"].host_files.content[ROWS]) == ("h1", NEW)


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
    assert h1.watcher.last_pass.view.data.get("vault", ()) == ()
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
