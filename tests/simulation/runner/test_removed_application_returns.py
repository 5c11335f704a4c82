# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Somebody ends an application with "docker compose down", and then reboots or switches off its host.

The application must stay down. In no case may another host run it with the rows of its last standby copy.
"""
import pytest
from simulator.fake_guard import exit_process
from simulator.fixtures import ledger
from simulator.fixtures.command_line import ringfleet
from simulator.fixtures.exclusive import power_off, power_on
from simulator.fixtures.project import fleet_with_project, states

WAITS = pytest.mark.parametrize("wait_s", [40, 20], ids=["control: 40 s later", "20 s later"])


def removed(wait_s):
    fleet = ledger.fleet_with_shop({"db": {"ringfleet.standby": "15m"}}, "old rows")
    host = fleet["h1"]
    fleet.run(60)
    host.host_files.write(ledger.ROWS, "newest rows")
    host.engine.stop("shop-db-1", 1)
    host.engine.remove("shop-db-1")
    fleet.run(wait_s)
    # As at each orderly shutdown.
    ringfleet(host, "away")
    power_off(host)
    return fleet


def served(fleet):
    return {name: ledger.rows_of(host) for name, host in fleet.hosts.items() if ledger.runs(host)}


@WAITS
def test_it_stays_down_if_the_host_stays_off(wait_s):
    fleet = removed(wait_s)
    fleet.run(1200)
    assert served(fleet) == {}


@WAITS
def test_it_stays_down_after_a_reboot(wait_s):
    fleet = removed(wait_s)
    fleet.run(60)
    # Docker forgets its events at a boot.
    fleet["h1"].engine.queue.clear()
    power_on(fleet["h1"])
    fleet.run(300)
    assert served(fleet) == {}


@pytest.mark.parametrize("end", [lambda engine: engine.stop("shop-db-1", 1), lambda engine: engine.remove_running("shop-db-1")], ids=["stop", "rm -f"])
def test_it_stays_down_if_its_host_dies_two_seconds_later(end):
    fleet = ledger.fleet_with_shop({"db": {"ringfleet.standby": "15m"}}, "old rows")
    engine = fleet["h1"].engine
    # As logrotate does.
    engine._emit("kill", engine._box("shop-db-1"), signal="1")
    fleet.run(60)
    end(engine)
    fleet.run(2)
    power_off(fleet["h1"])
    fleet.run(900)
    assert served(fleet) == {}


@pytest.mark.parametrize("signals", [["15"], ["15", "9"]], ids=["in time", "by force"])
def test_what_watchtower_has_removed_still_fails_over(signals):
    fleet = ledger.fleet_with_shop({"db": {"ringfleet.standby": "15m"}}, "old rows")
    fleet.run(60)
    engine = fleet["h1"].engine
    box = engine.boxes[engine.inspect("shop-db-1")["Id"]]
    for each in signals:
        engine._emit("kill", box, signal=each)
    exit_process(engine, box["Id"])
    engine.remove(box["Id"])
    fleet.run(8)
    power_off(fleet["h1"])
    fleet.run_until(lambda: served(fleet), 900)


def test_a_service_that_compose_stops_on_its_way_still_fails_over():
    """Compose stops all that depend on a service before it creates that again, and one of them is slow."""
    fleet = fleet_with_project()
    engine, (first, second, *_others) = fleet["h1"].engine, states(fleet["h1"])
    fleet.run(30)
    engine._emit("kill", engine._box(second), signal="15")
    engine.stop(first, 1)
    fleet.run(5)
    assert fleet.row("shop").stopped == ()
