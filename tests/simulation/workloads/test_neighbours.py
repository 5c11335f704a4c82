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
    engine = fleet["h1"].engine
    wiki = engine.boxes[engine.run("wiki", "web:1", {}, Binds=[f"{DATA}:/data:{mode}"])]
    # The fake engine has a fixed time of creation.
    wiki["Created"] = wiki["State"]["StartedAt"]


def move(fleet, target):
    fleet["h3"].call("move.ask", name="shop", target=target)
    fleet.run(40)
    assert fleet.row("shop").owner == target


def data_on(host):
    return {path.rpartition("/")[2]: host.host_files.content[path] for path in host.host_files.children(DATA)}


def test_files_that_were_taken_along_earlier_do_not_return_into_its_data():
    fleet = deployed()
    move(fleet, "h2")
    start_wiki(fleet)
    fleet.run(1)
    fleet["h1"].host_files.delete(DATA + "/db-wal")
    fleet["h1"].host_files.write(DATA + "/db", "new")
    move(fleet, "h1")
    assert data_on(fleet["h1"]) == {"db": "new"}


@pytest.mark.parametrize("mode", ["ro", "rw"])
def test_files_that_it_has_not_written_are_configuration(mode):
    fleet = deployed()
    start_wiki(fleet, mode)
    move(fleet, "h2")
    fleet["h2"].host_files.edit(DATA + "/db", "new")
    move(fleet, "h1")
    assert data_on(fleet["h1"]) == {"db": "new", "db-wal": "old"}


def test_the_project_gets_its_own_version_of_what_it_mounts():
    fleet = deployed(DATA + ":/config:ro")
    start_wiki(fleet)
    fleet.run(1)
    fleet["h1"].host_files.edit(DATA + "/db", "second")
    move(fleet, "h2")
    fleet["h2"].host_files.edit(DATA + "/db", "third")
    move(fleet, "h1")
    assert data_on(fleet["h1"])["db"] == "third"
