# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The folder of the project shop also holds the data of a wiki, which stays on h1."""

from __future__ import annotations

import pytest
from simulator.fixtures.project import FOLDER, up
from simulator.fleet import Fleet

DATA = FOLDER + "/wiki/data"


def deployed(*binds):
    fleet = Fleet()
    for name in ("db", "db-wal"):
        fleet["h1"].host_files.write(f"{DATA}/{name}", "old")
    up(fleet["h1"], {"web": ("web:1", "", {"Binds": list(binds)})})
    fleet.run(30)
    return fleet


def start_wiki(fleet, mode="rw"):
    fleet["h1"].engine.run("wiki", "web:1", {}, Binds=[f"{DATA}:/data:{mode}"])


def move(fleet, target):
    fleet["h3"].call("move.ask", name="shop", target=target)
    fleet.run(40)
    assert fleet.row("shop").owner == target


def data_on(host):
    return {path.rpartition("/")[2]: host.host_files.content[path] for path in host.host_files.children(DATA)}


def test_its_data_is_neither_taken_along_nor_deleted_on_the_way_back():
    fleet = deployed()
    start_wiki(fleet)
    move(fleet, "h2")
    assert data_on(fleet["h2"]) == {}
    move(fleet, "h1")
    assert data_on(fleet["h1"]) == {"db": "old", "db-wal": "old"}


def test_files_that_were_taken_along_earlier_do_not_return_into_its_data():
    fleet = deployed()
    move(fleet, "h2")
    start_wiki(fleet)
    fleet["h1"].host_files.delete(DATA + "/db-wal")
    fleet["h1"].host_files.write(DATA + "/db", "new")
    move(fleet, "h1")
    assert data_on(fleet["h1"]) == {"db": "new"}


@pytest.mark.parametrize("mode, binds", [("ro", []), ("rw", [DATA + ":/config:ro"])])
def test_files_that_it_only_reads_or_that_the_project_mounts_too_are_configuration(mode, binds):
    fleet = deployed(*binds)
    start_wiki(fleet, mode)
    move(fleet, "h2")
    fleet["h2"].host_files.edit(DATA + "/db", "new")
    move(fleet, "h1")
    assert data_on(fleet["h1"]) == {"db": "new", "db-wal": "old"}
