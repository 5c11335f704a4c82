# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A checkout that is older than the source of the running images is not built again unasked."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import FilesError
from simulator.fixtures.project import FOLDER
from simulator.fixtures.project_data import fleet_with_data

COMPOSE, CODE, LOG = f"{FOLDER}/compose.yaml", f"{FOLDER}/src/app.py", f"{FOLDER}/logs/cron.log"
ABOUT = {"name": "shop", "host": "h2", "folder": FOLDER, "named": [COMPOSE], "used": []}
LARGE = {f"{FOLDER}/src/library": "x" * (5 << 20)}


def moved(files: dict[str, str]) -> Any:
    """The project was built on h1, and has moved to h2."""
    fleet = fleet_with_data()
    for path, text in {CODE: "1", **files}.items():
        fleet["h1"].host_files.edit(path, text)
    fleet.run(70)
    fleet["h3"].call("move.ask", name="shop", target="h2")
    fleet.run_until(lambda: fleet.row("shop").owner == "h2" and not fleet.open_moves())
    fleet.run(10)
    return fleet


def build(fleet: Any, host: str, code: str = "", **more: bool) -> None:
    """The calls of ``ringfleet compose up -d --build``, after an edit."""
    if code:
        fleet.run(1)
        fleet[host].host_files.edit(CODE, code)
    for method in ["compose.build", "compose.send"][:1 if host == "h2" else 2]:
        fleet[host].call(method, contexts=[FOLDER], **ABOUT, **more)


def test_a_file_that_was_edited_on_the_host_of_the_project_is_not_undone() -> None:
    fleet = moved({LOG: "1", f"{FOLDER}/.dockerignore": "/**/*.log\nsrc\n!src/*.py"})
    there = fleet["h2"].host_files
    there.edit(LOG, "2")
    build(fleet, "h1")
    there.edit(CODE, "2")
    fleet["h1"].call("compose.send", **ABOUT)
    with pytest.raises(FilesError, match="app.py has been changed on h2, .* older"):
        build(fleet, "h1")
    build(fleet, "h1", "3")
    assert (there.content[CODE], there.content[LOG]) == ("3", "2")


def test_a_large_folder_that_has_left_this_host_is_older_until_it_is_edited() -> None:
    fleet = moved({**LARGE, f"{FOLDER}/.dockerignore": "logs/"})
    fleet["h2"].host_files.edit(LOG, "1")
    build(fleet, "h1")
    fleet["h2"].host_files.edit(CODE, "2")
    with pytest.raises(FilesError, match="older source.*RINGFLEET_OVERWRITE=1"):
        build(fleet, "h1")
    build(fleet, "h1", "3")
    build(fleet, "h1")

    # A large folder is not sent, so the project's own host has the older checkout now.
    with pytest.raises(FilesError, match="older source of shop than h1"):
        build(fleet, "h2")
    build(fleet, "h2", overwrites=True)
    build(fleet, "h2")


def test_a_checkout_that_was_built_before_is_older_except_on_the_host_of_the_last_build() -> None:
    fleet = moved(LARGE)
    for code in "1232":
        build(fleet, "h2", code)
    for path, text in fleet["h2"].host_files.content.items():
        if path in (COMPOSE, *LARGE):
            fleet["h3"].host_files.edit(path, text)
    with pytest.raises(FilesError, match="older source of shop than h2"):
        build(fleet, "h3", "1")
    build(fleet, "h3", "2")
    build(fleet, "h3", "4")


def test_a_log_is_no_source() -> None:
    fleet = moved({LOG: "1"})
    fleet["h2"].host_files.edit(LOG, "2")
    build(fleet, "h1", "2")
    assert fleet["h2"].host_files.content[CODE] == fleet["h1"].host_files.content[CODE]


def test_an_ignored_file_does_not_make_an_old_checkout_new() -> None:
    fleet = moved({**LARGE, f"{FOLDER}/.dockerignore": "**/built"})
    build(fleet, "h1", "2")
    build(fleet, "h2", "3")
    fleet["h1"].host_files.edit(f"{FOLDER}/src/built/app.o", "x")
    with pytest.raises(FilesError, match="older"):
        build(fleet, "h1")
