# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The folder of a project moves with it, so that a build on the new host makes the same image."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineError
from ansible_collections.ringfleet.core.plugins.module_utils.lib.files.databases import SQLITE
from ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.data import project_folder
from ansible_collections.ringfleet.core.plugins.module_utils.data.standby import controller as standby
from simulator.fixtures.exclusive import power_off
from simulator.fixtures.images import fleet_with_image
from simulator.fixtures.project import FOLDER, up
from simulator.fleet import Fleet


@pytest.fixture
def fleet() -> Fleet:
    return fleet_with_image("vault:1", 5)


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
    monkeypatch.setattr(project_folder, "LARGEST_PROJECT", 1 << 20)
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


def _ask_for_built(fleet: Fleet) -> str:
    """Let Compose have built the image of the project shop, and ask for its move to h2. Returns the note of the source."""
    fleet["h1"].engine.images["web:1"]["Config"]["Labels"] = {"com.docker.compose.project": "shop"}
    ident = fleet["h1"].call("move.ask", name="shop", target="h2")["id"]
    fleet.run_until(lambda: fleet.open_moves() == [])
    return str(fleet.tables.moves[ident].source_note)


@pytest.mark.parametrize("last", ["x", "y"], ids=["the same source", "other source"])
def test_a_project_that_builds_images_moves_only_to_a_checkout_of_the_same_source(fleet: Fleet, last: str) -> None:
    _build(fleet, 5 << 20)
    fleet["h1"].host_files.edit(FOLDER + "/.git/HEAD", "main")
    checkout = {path: text for path, text in fleet["h1"].host_files.content.items() if path.startswith(FOLDER)}
    checkout.update({FOLDER + "/.git/HEAD": "a branch", FOLDER + "/assets/film": "x" * ((5 << 20) - 1) + last})
    for path, text in checkout.items():
        fleet["h2"].host_files.edit(path, text)
    note = _ask_for_built(fleet)
    assert checkout.items() <= fleet["h2"].host_files.content.items()
    if last == "x":
        assert (fleet.row("shop").owner, note) == ("h2", "")
        assert _source_moved(fleet, "h1")[".git/HEAD"] == "main"
    else:
        assert (fleet.row("shop").owner, f"has other files on h2: update or rename {FOLDER} there" in note) == ("h1", True)


def test_a_project_that_builds_images_moves_there_and_back(fleet: Fleet) -> None:
    """With data in the folder, its other parts move one by one. A "git fetch" on the first host changes only one of them."""
    fleet["h1"].host_files.edit(FOLDER + "/.git/HEAD", "main")
    fleet["h1"].host_files.edit(FOLDER + "/data/rows", SQLITE.decode())
    _build(fleet, 5 << 20, services={"web": ("web:1", "", {"Binds": [FOLDER + "/data:/data"]})})
    assert _ask_for_built(fleet) == ""
    fleet.run(1)
    fleet["h1"].host_files.edit(FOLDER + "/.git/FETCH_HEAD", "main")
    fleet["h2"].host_files.edit(FOLDER + "/Dockerfile", "COPY assets /app")
    for image in fleet["h2"].engine.images.values():
        image["Config"]["Labels"] = {"com.docker.compose.project": "shop"}
    assert _source_moved(fleet, "h1")["Dockerfile"] == "COPY assets /app"


def test_a_project_stays_if_its_images_are_built_in_a_home_folder(fleet: Fleet) -> None:
    _build(fleet, 1, folder="/home/ada")
    assert "its images are built from /home/ada, which holds more than this project" in _ask_for_built(fleet)
    assert fleet.row("shop").owner == "h1"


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


def test_backups_get_no_project_folder_that_is_too_large(fleet: Fleet, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(standby, "LARGEST_PROJECT", 1 << 20)
    _copied(fleet)
    assert not [path for host in ("h2", "h3") for path in fleet[host].host_files.content if path.endswith("/film")]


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
