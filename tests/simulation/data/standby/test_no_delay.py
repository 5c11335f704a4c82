# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""With ``standby_delay_s: 0``, a copy must not replace data that is away on purpose or for a moment."""

from __future__ import annotations

import pytest
from simulator.fixtures.exclusive import power_off, power_on
from simulator.fixtures.standby import copies, fail_over, new_fleet, read
from simulator.fixtures.variants import variants
from simulator.fleet import Fleet

VOLUME = "/var/lib/docker/volumes/rows"
# The search for lost data runs every 10 s.
PHASES_S = (0, 3, 6, 9)


def fleet_without_delay(phase_s: int) -> Fleet:
    fleet = new_fleet()
    for host in fleet.hosts.values():
        host.settings["standby_delay_s"] = 0
        host.boot()
    fleet.run_until(lambda: len(copies(fleet)) == 2)
    fleet.run(120 + phase_s)
    return fleet


def delete_volume(fleet: Fleet) -> None:
    fleet["h1"].engine.volumes.pop("rows")
    fleet["h1"].host_files.delete(VOLUME)


@variants("phase_s", PHASES_S, regular=(0, 2))
def test_a_database_stays_away_after_down_with_volumes(phase_s: int) -> None:
    fleet = fleet_without_delay(phase_s)
    fleet["h1"].engine.stop("db", 10)
    fleet["h1"].engine.remove("db")
    delete_volume(fleet)
    fleet.run(120)
    assert fleet.copies("db") == []
    assert fleet.row("db").owner == ""


@variants("phase_s", PHASES_S, regular=(1, 3))
def test_a_stopped_database_stays_while_its_user_replaces_the_data(phase_s: int) -> None:
    fleet = fleet_without_delay(phase_s)
    fleet["h1"].engine.stop("db", 10)
    fleet["h1"].host_files.delete(VOLUME)
    fleet.run(120)
    assert [(host, state) for host, state, _id in fleet.copies("db")] == [("h1", "exited")]
    assert (fleet.row("db").owner, fleet.row("db").desired_state) == ("h1", "stopped")


def test_a_database_leaves_soon_after_its_disk_is_lost() -> None:
    fleet = fleet_without_delay(0)
    fleet["h1"].engine.boxes.clear()
    delete_volume(fleet)
    fleet["h1"].boot()
    fleet.run(40)
    assert fleet.row("db").owner != "h1"
    assert read(fail_over(fleet)) == "row 1"


@pytest.mark.parametrize(("is_announced", "late_s"), [(True, 600), (False, 90)])
def test_a_disk_may_be_away_in_maintenance_and_after_a_boot(is_announced: bool, late_s: int) -> None:
    fleet = fleet_without_delay(0)
    host = fleet["h1"]
    if is_announced:
        host.call("maintenance.start", for_s=900)
    else:
        power_off(host)
        power_on(host)
    host.engine.boxes.clear()
    delete_volume(fleet)
    fleet.run(late_s)
    assert fleet.row("db").owner == "h1"
    fleet.run(360)
    assert fleet.row("db").owner != "h1"
