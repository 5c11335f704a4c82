# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Replicas that a user has stopped."""

from __future__ import annotations

from simulator.fixtures.exclusive import power_off, power_on
from simulator.fixtures.replicas import boxes, fleet_with_replicas, healthy, rows, settle


def stop(fleet, hosts):
    for host in hosts:
        fleet[host].engine.stop("shop", 1)
    fleet.run(30)


def reboot(fleet, host):
    for switch in (power_off, power_on):
        switch(fleet[host])
        fleet.run(40)


def test_a_stopped_application_stays_stopped_when_its_hosts_fail():
    fleet = fleet_with_replicas(5, label="2")
    hosts = sorted(healthy(fleet))
    stop(fleet, hosts)
    for host in hosts:
        reboot(fleet, host)
        assert healthy(fleet) == {}
    assert "it was stopped" in settle(fleet)["message"]
    assert fleet["h1"].call("replicas.scale", name="shop", replicas="2")["changed"]
    assert settle(fleet)["healthy"] == 2


def test_the_last_running_replica_comes_back_with_its_host():
    fleet = fleet_with_replicas()
    stop(fleet, ["h1", "h2"])
    reboot(fleet, "h3")
    assert list(healthy(fleet)) == ["h3"]


def test_a_start_brings_back_the_replica_that_was_drained_meanwhile():
    fleet = fleet_with_replicas(4)
    drained, started, _other = sorted(healthy(fleet))
    stop(fleet, list(healthy(fleet)))
    fleet["h2"].call("drain.start", host=drained)
    fleet.run_until(lambda: fleet["h2"].call("drain.status", host=drained)["ended"], 30)
    assert healthy(fleet) == {}
    fleet[started].engine.start("shop")
    assert settle(fleet)["healthy"] == 2


def test_stopped_replicas_do_not_hold_up_the_drain_of_all_their_hosts():
    fleet = fleet_with_replicas(label="2")
    hosts = sorted(healthy(fleet))
    stop(fleet, hosts)
    for host in hosts:
        fleet["h2"].call("drain.start", host=host)
        fleet.run_until(lambda host=host: fleet["h2"].call("drain.status", host=host)["ended"], 30)
    assert fleet.copies("shop") == []


def test_a_replica_that_crashes_before_its_adoption_is_not_taken_for_stopped():
    fleet = fleet_with_replicas(label="")
    fleet["h1"].call("replicas.scale", name="shop", replicas="3")
    fleet.run_until(lambda: "h2" in healthy(fleet))
    boxes(fleet["h2"])[0]["State"].update(Status="exited", ExitCode=1, Pid=0)
    fleet.run_until(lambda: "shop@h2" in rows(fleet))
    assert fleet.row("shop@h2").desired_state == "running"
