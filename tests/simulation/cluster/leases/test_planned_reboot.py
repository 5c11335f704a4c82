# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Exclusive applications wait for a host that is in maintenance."""

from __future__ import annotations

from unittest.mock import Mock

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import RingfleetError
from simulator.fixtures import standby
from simulator.fixtures.exclusive import adopted, cut_off, power_off, power_on


def test_a_long_reboot_loses_no_data():
    fleet = standby.fleet_with()
    fleet.run(700)
    standby.write(fleet["h1"], "row 2")
    fleet["h1"].call("maintenance.start")
    power_off(fleet["h1"])
    fleet.run(300)
    power_on(fleet["h1"])
    fleet.run(60)
    owner = fleet[fleet.row("db").owner]
    assert (owner.name, standby.state(owner), standby.read(owner)) == ("h1", "running", "row 2")


def test_a_host_has_time_to_renew_its_lease_after_its_return(monkeypatch):
    fleet = adopted()
    fleet["h1"].call("maintenance.start")
    power_off(fleet["h1"])
    fleet.run(100)
    power_on(fleet["h1"])
    monkeypatch.setattr(fleet["h1"].watcher.lease, "run", lambda: None)
    fleet.run(15)
    assert not fleet.lease("h1").maintenance_until
    monkeypatch.undo()
    fleet.run(30)
    assert fleet.settled("h1")


def test_they_fail_over_if_the_host_stays_away():
    fleet = adopted()
    fleet["h1"].call("maintenance.start", for_s=120)
    power_off(fleet["h1"])
    fleet.run(115)
    assert fleet.running() == []
    fleet.run_until(fleet.settled, 50)


def test_a_person_ends_the_wait_for_a_host_that_will_not_return():
    fleet = standby.fleet_with()
    fleet.run(700)
    fleet["h1"].call("maintenance.start", for_s=7200)
    power_off(fleet["h1"])
    fleet.run(100)
    for method, parameters in (("standby.use", {"name": "db"}), ("exit.leave", {"host": "h1", "dead": True, "disarm": True})):
        with pytest.raises(RingfleetError, match="ringfleet back h1"):
            fleet["h2"].call(method, **parameters)
    assert fleet["h2"].call("maintenance.end", host="h1")["host"] == "h1"
    fleet.run(180)
    owner = fleet[fleet.row("db").owner]
    assert (owner.alive, standby.state(owner)) == (True, "running")


def test_the_status_names_the_applications_that_wait():
    fleet = standby.fleet_with()
    fleet["h1"].call("maintenance.start")
    fleet.run(30)
    assert "db" not in fleet["h2"].call("fleet.status")["headline"]
    power_off(fleet["h1"])
    fleet.run(60)
    assert fleet["h2"].call("fleet.status")["headline"] == (
        'h1 is in maintenance and does not report. No failover until that ends: db. If it is off and will not return, run "ringfleet back h1".')


def test_copies_do_not_age_while_their_host_is_off_for_maintenance():
    fleet = standby.fleet_with(**{"ringfleet.standby": "1m"})
    fleet.run(700)
    fleet["h1"].call("maintenance.start")
    power_off(fleet["h1"])
    fleet.run(800)
    owner = fleet[fleet.row("db").owner]
    assert (owner.alive, standby.state(owner)) == (True, "running")


def test_copies_age_in_maintenance_while_the_application_runs_without_the_ring():
    fleet = standby.fleet_with(**{"ringfleet.standby": "1m"})
    fleet.run(700)
    fleet["h1"].call("maintenance.start")
    cut_off(fleet["h1"], alone=False)
    fleet.run(400)
    assert standby.state(fleet["h1"]) == "running"
    power_off(fleet["h1"])
    fleet.run(400)
    assert fleet.row("db").owner == "h1"
    assert "max_age" in fleet["h2"].call("fleet.status")["headline"]


def test_a_database_waits_for_maintenance_that_began_after_its_lease_expired(monkeypatch):
    fleet = standby.fleet_with()
    fleet.run(700)
    host = fleet["h1"]
    standby.write(host, "row 2")
    monkeypatch.setattr(host.guard.files, "give", Mock(side_effect=OSError("No space left on device")))
    fleet.run(60)
    assert fleet["h2"].watcher.members.of("h1").lease_expired
    host.call("maintenance.start")
    power_off(host)
    fleet.run(300)
    monkeypatch.undo()
    power_on(host)
    fleet.run(60)
    owner = fleet[fleet.row("db").owner]
    assert (owner.name, standby.state(owner), standby.read(owner)) == ("h1", "running", "row 2")
