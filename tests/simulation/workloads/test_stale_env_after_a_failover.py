# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every host has a checkout of the project, as "ringfleet compose" needs. The image's tag is in .env, and the last deployment has raised it on h1.

After a move or a failover, the project's folder on its new host must describe the version that runs, or "ringfleet status" must report the difference.
Otherwise the next "docker compose up -d" there starts the former image on migrated data.
"""
import pytest
from simulator.fixtures import ledger
from simulator.fixtures.exclusive import power_off, power_on
from simulator.fixtures.history import CONTAINER, deploy, fleet_with_history, new_fleet, running

ENV = "/srv/shop/.env"


def move(fleet):
    ledger.move(fleet, "h2")


def failover(fleet):
    power_off(fleet["h1"])
    fleet.run_until(lambda: fleet.row("shop").owner != "h1", 900)
    power_on(fleet["h1"])
    fleet.run(120)


@pytest.mark.parametrize("has_checkout", [False, True], ids=["control: the other hosts have no folder", "they have the former .env"])
@pytest.mark.parametrize("event", [move, failover])
def test_the_folder_describes_what_runs(event, has_checkout):
    fleet = new_fleet(prefetch_s=60, settle_s=5)
    for name in ("h1", "h2", "h3") if has_checkout else ("h1",):
        fleet[name].host_files.edit(ENV, "TAG=1")
    fleet_with_history(fleet=fleet)
    fleet.run(70)
    fleet["h1"].host_files.edit(ENV, "TAG=2")
    deploy(fleet["h1"], "db:2")
    fleet.run(200)
    event(fleet)
    fleet.run(200)
    host = fleet[fleet.row("shop").owner]
    assert running(host) == {CONTAINER: "db:2"}
    status, text = host.call("fleet.status"), host.host_files.content[ENV]
    assert text == "TAG=2" or any(".env" in each for each in status["problems"]), status["headline"]
