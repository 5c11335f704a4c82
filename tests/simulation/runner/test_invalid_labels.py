# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What an application with a mistyped label keeps."""

from __future__ import annotations

import pytest
from simulation.runner.test_policies import STANDBY, WORKER, adopted, problems, reboot, run, run_db, state
from simulator.fixtures.command_line import ringfleet
from simulator.fixtures.exclusive import cut_off, power_off

ROWS = "/var/lib/docker/volumes/rows/_data/rows"
TYPOS = pytest.mark.parametrize("labels", [{"ringfleet.standby": "5mm"}, {**STANDBY, "ringfleet.managed": "ture"}], ids=["standby", "managed"])


def mistyped(labels, **options):
    fleet = adopted("always", **options)
    fleet.run(100)
    fleet["h1"].engine.remove_running("shop-db-1")
    run_db(fleet["h1"], labels)
    fleet.run(60)
    return fleet


@TYPOS
def test_a_backup_can_be_restored(labels):
    fleet = mistyped(labels, history_percent=20)
    host = fleet["h1"]
    host.host_files.write(ROWS, "row 2")
    ringfleet(host, "backup", "shop")
    fleet.run(30)
    host.host_files.write(ROWS, "damaged")
    ringfleet(host, "restore", "shop", "--to", "latest", "--yes")
    fleet.run(30)
    assert host.host_files.content[ROWS] == "row 2" and state(fleet) == "running"


@TYPOS
def test_use_copy_starts_the_newest_data(labels):
    fleet = mistyped(labels)
    fleet["h1"].host_files.write(ROWS, "row 2")
    fleet.run(950)
    power_off(fleet["h1"])
    fleet.run(60)
    fleet["h2"].call("standby.use", name="shop")
    fleet.run_until(lambda: fleet.row("shop").owner != "h1" and not fleet.row("shop").move)
    fleet.run(60)
    assert fleet[fleet.row("shop").owner].host_files.content[ROWS] == "row 2" and state(fleet) == "running"


@TYPOS
def test_it_returns_after_a_reboot(labels):
    fleet = mistyped(labels)
    reboot(fleet)
    fleet.run(60)
    assert state(fleet) == "running"


@pytest.mark.parametrize("other", [{}, {"ringfleet.restart": "always"}], ids=["alone", "beside a valid one"])
def test_a_mistyped_restart_label_is_reported(other):
    fleet = adopted("always", {**STANDBY, **other}, own={"ringfleet.restart": "never"})
    assert "never" in str(problems(fleet))


@pytest.mark.parametrize("typo", [{"ringfleet.standby": "5mm"}, {"ringfleet.prefer": "ssd"}], ids=["standby", "prefer"])
def test_use_copy_obeys_the_required_host(typo):
    """The label may be all that protects a port."""
    fleet = adopted("always", {**STANDBY, **typo, "ringfleet.require": "host!=h3"})
    fleet.run(200)
    power_off(fleet["h1"])
    fleet.run(60)
    fleet["h2"].call("standby.use", name="shop")
    fleet.run(200)
    assert fleet.row("shop").owner == "h2"


def test_the_lease_stays_beside_a_service_that_asks_for_none():
    fleet = adopted("always", {"ringfleet.exclusive": "false"}, own={"ringfleet.exclusive": "true"})
    fleet["h1"].engine.remove_running(WORKER)
    run(fleet["h1"], "worker", "always", {"ringfleet.exclusive": "ture"})
    fleet.run(60)
    cut_off(fleet["h1"])
    fleet.run(25)
    assert state(fleet) == "exited"
