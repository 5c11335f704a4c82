# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Files appear in the folder of a project and vanish from it while the project changes hosts."""

from __future__ import annotations

import random

import pytest
from simulator.fixtures.exclusive import power_off, power_on
from simulator.fixtures.images import fleet_with_image
from simulator.fixtures.project import FOLDER, up

OVERRIDE = FOLDER + "/compose.override.yaml"


def deployed(has_data=True, **labels):
    fleet = fleet_with_image("web:1", 5)
    files = fleet["h1"].host_files
    for path in (OVERRIDE, FOLDER + "/src/main.py", FOLDER + "/data/db"):
        files.edit(path, "first")
    binds = [FOLDER + "/data:/data"] if has_data else []
    up(fleet["h1"], {"web": ("web:1", "", {"Binds": binds})}, {"web": labels})
    fleet.run(10)
    files.write(FOLDER + "/data/db", "written")
    fleet.run(80)
    return fleet


def move(fleet, target):
    fleet["h3"].call("move.ask", name="shop", target=target)
    fleet.run(40)
    assert fleet.row("shop").owner == target
    return fleet[target].host_files


def fail_over(fleet):
    power_off(fleet["h1"])
    fleet.run_until(lambda: fleet.row("shop").owner != "h1" and not fleet.row("shop").move, 400)
    return fleet[fleet.row("shop").owner].host_files


@pytest.mark.parametrize("gone", [OVERRIDE, FOLDER + "/src"])
def test_what_was_deleted_beside_the_data_does_not_return(gone):
    fleet = deployed()
    move(fleet, "h2").delete(gone)
    files = move(fleet, "h1")
    assert not files.kind(gone)
    assert list(files.content.values()).count("first") == 2


def test_a_file_that_was_edited_on_the_old_host_stays():
    fleet = deployed()
    move(fleet, "h2").delete(OVERRIDE)
    fleet["h1"].host_files.edit(OVERRIDE, "mine")
    assert move(fleet, "h1").content[OVERRIDE] == "mine"


def test_a_failover_has_the_files_as_they_were_last():
    fleet = deployed(**{"ringfleet.standby": "1m"})
    fleet["h1"].host_files.edit(FOLDER + "/.env", "PASSWORD=1")
    fleet["h1"].host_files.delete(OVERRIDE)
    fleet.run(200)
    files = fail_over(fleet)
    assert files.content[FOLDER + "/.env"] == "PASSWORD=1"
    assert OVERRIDE not in files.content


@pytest.mark.parametrize("has_data", [True, False])
@pytest.mark.parametrize("is_down", [True, False])
def test_a_project_in_a_subfolder_keeps_its_files(has_data, is_down):
    fleet = deployed(has_data)
    move(fleet, "h2")
    up(fleet["h1"], {"web": ("web:1", "", {})}, project="wiki", folder=FOLDER + "/wiki")
    fleet.run(30)
    if is_down:
        fleet["h1"].engine.remove_running("wiki-web-1")
    assert FOLDER + "/wiki/compose.yaml" in move(fleet, "h1").content


@pytest.mark.parametrize("size", [2 << 20, 5 << 20])
def test_a_backup_in_the_folder_costs_neither_the_failover_nor_the_source(size):
    fleet = deployed(has_data=False)
    fleet["h1"].host_files.edit(FOLDER + "/backup.gz", random.Random(1).randbytes(size).hex()[:size * 3 // 2])
    fleet.run(80)
    fail_over(fleet)
    power_on(fleet["h1"])
    fleet.run(120)
    assert FOLDER + "/src/main.py" in move(fleet, "h1").content


def test_small_backups_cause_no_copy_and_do_not_prevent_a_move():
    fleet = deployed()
    before = fleet.row("shop").spec_hash
    for number in range(50):
        fleet["h1"].host_files.edit(f"{FOLDER}/{number}.gz", random.Random(number).randbytes(30000).hex())
    fleet.run(80)
    assert fleet.row("shop").spec_hash == before
    assert FOLDER + "/49.gz" in move(fleet, "h2").content
