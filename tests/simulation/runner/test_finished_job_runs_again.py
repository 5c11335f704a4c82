# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A project has a job with 'restart: "no"', which loads a dump into its database. It has run once, and its container is still there.

No service waits for it. The fleet must never start it again by itself: not in a rollback, which promises to keep the data, not in a failover,
and not because it has failed. Docker and a move leave it alone.
"""
import json

import pytest
from simulator.fake_guard import exit_process
from simulator.fixtures import ledger
from simulator.fixtures.command_line import ringfleet
from simulator.fixtures.exclusive import power_off
from simulator.fixtures.history import new_fleet
from simulator.fixtures.project import FOLDER, SHOP, up

JOB, ORDERS = "shop-import-1", "the dump, and all orders since"
NEVER = {"Name": "no", "MaximumRetryCount": 0}


def shop(services, labels=None, exit_code=0):
    """Returns the fleet, and the list of the hosts that have run the job. It takes three seconds, and replaces the rows."""
    fleet, runs = new_fleet(prefetch_s=60, settle_s=5), []
    for host in fleet.hosts.values():
        def settle(host=host, before=host.engine.settle):
            for box in host.engine.boxes.values():
                if (box["Name"], box["State"]["Status"]) == (f"/{JOB}", "running") and host.clock.monotonic() >= box["since"] + 3:
                    runs.append(host.name)
                    host.host_files.write(ledger.ROWS, "the dump")
                    exit_process(host.engine, box["Id"], exit_code)
            before()
        host.engine.settle = settle
    fleet["h1"].host_files.write(ledger.ROWS, "empty")
    declared = {name: {"restart": "no"} if name == "import" else {} for name in (*services, "import")}
    up(fleet["h1"], {**services, "import": ("tools:1", "", {})}, labels)
    # Docker has "no" also for a container without a policy, so the fleet asks Compose.
    for box in fleet["h1"].engine.boxes.values():
        box["Config"]["Labels"]["com.docker.compose.project.config_files"] = f"{FOLDER}/compose.yaml"
    fleet["h1"].host_files.write(f"{FOLDER}/compose.yaml", json.dumps({"services": declared}))
    fleet["h1"].engine.set_restart(JOB, NEVER)
    fleet.run(10)
    assert runs[:1] == ["h1"]
    fleet["h1"].host_files.write(ledger.ROWS, ORDERS)
    fleet.run(200)
    return fleet, runs


def move(fleet):
    ledger.move(fleet, "h2")


def rollback(fleet):
    fleet["h1"].engine.remove_running("shop-db-1")
    up(fleet["h1"], {"db": ("db:2", *ledger.SERVICES["db"][1:])})
    fleet.run(130)
    assert "Its data, if it has any, stays as it is now" in ringfleet(fleet["h1"], "rollback", "shop", "--yes")


def failover(fleet):
    power_off(fleet["h1"])
    fleet.run_until(lambda: fleet.row("shop").owner != "h1")


@pytest.mark.parametrize("event", [move, rollback], ids=["control: a move", "a rollback"])
def test_the_orders_stay(event):
    fleet, _runs = shop(ledger.SERVICES)
    event(fleet)
    fleet.run(60)
    assert ledger.rows_of(fleet[fleet.row("shop").owner]) == ORDERS


@pytest.mark.parametrize("event", [move, failover], ids=["control: a move", "a failover"])
def test_it_runs_once_if_the_database_is_elsewhere(event):
    fleet, runs = shop({"web": ("web:1", "", SHOP["web"][2])})
    event(fleet)
    fleet.run(60)
    assert runs == ["h1"]


@pytest.mark.parametrize("labels", [None, ledger.STANDBY], ids=["control: without copies", "with ringfleet.standby"])
def test_a_job_that_has_failed_is_not_repeated(labels):
    fleet, runs = shop(ledger.SERVICES, labels, exit_code=1)
    assert (len(runs), ledger.rows_of(fleet["h1"])) == (1, ORDERS)
