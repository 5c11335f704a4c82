# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""When a host is switched off, and what follows."""

from __future__ import annotations

from itertools import product

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import OutcomeUnknown, StoreUnavailable
from ansible_collections.ringfleet.core.plugins.module_utils.failover.power.controller import PowerFencing
from simulator.fake_power import FAILS, IGNORES, LIES, PASSWORD, PowerSwitch
from simulator.fixtures import standby
from simulator.fixtures.exclusive import CheckedFleet, cut_off, power_off, power_on, reconnect
from simulator.fixtures.host_down import coordinator_of, fleet_of
from simulator.fixtures.variants import variants


def with_switch(fleet, on=lambda host: None):
    switch = PowerSwitch(fleet, power_off, on)
    for host in fleet.hosts.values():
        host.boot()
    fleet.run(30)
    return fleet, switch


def commands(switch):
    return [(action, host) for _caller, action, host in switch.switched]


def isolate(fleet):
    """h1 keeps running, but no other host hears of it."""
    cut_off(fleet["h1"])
    fleet["h1"].gossips = False


def problems(fleet):
    return " ".join(each for host in ("h2", "h3") for each in fleet[host].watcher.own_problems.texts())


def test_an_exclusive_workload_does_not_wait_for_the_lease():
    fleet, switch = with_switch(CheckedFleet())
    assert switch.switched == []
    isolate(fleet)
    fleet.run_until(lambda: fleet.running() in (["h2"], ["h3"]), 14)
    fleet.run(200)
    assert commands(switch) == [("off", "h1"), ("on", "h1")]


def test_the_host_may_still_return_with_its_newer_data():
    fleet, switch = with_switch(standby.fleet_with(), power_on)
    standby.write(fleet["h1"], "row 2")
    power_off(fleet["h1"])
    fleet.run(60)
    assert commands(switch) == [("off", "h1"), ("on", "h1")]
    assert (fleet.row("db").owner, standby.state(fleet["h1"]), standby.read(fleet["h1"])) == ("h1", "running", "row 2")


@pytest.mark.parametrize(("behaviour", "text"), [(IGNORES, "the host is still on"), (FAILS, "cannot log in with ***")])
def test_without_a_confirmation_the_lease_has_to_run_out(behaviour, text):
    fleet, switch = with_switch(CheckedFleet())
    switch.behaviour = behaviour
    isolate(fleet)
    fleet.run(25)
    assert not fleet.lease("h1").lease_expired and text in problems(fleet)
    fleet.run_until(lambda: fleet.running() in (["h2"], ["h3"]), 25)


def test_a_host_that_is_cut_off_does_not_rely_on_its_agent():
    fleet, switch = with_switch(CheckedFleet(labels={"simulator.term": "ignore"}))
    switch.behaviour = LIES
    isolate(fleet)
    fleet.run_until(lambda: fleet.running() in (["h2"], ["h3"]), 14)


@pytest.mark.parametrize("alone", [False, True])
def test_an_outage_of_the_ring_stops_nothing_and_one_of_the_network_only_while_it_lasts(alone):
    fleet, switch = with_switch(CheckedFleet())
    for host in fleet.hosts.values():
        cut_off(host, alone)
    fleet.run(12)
    assert fleet.running() == ([] if alone else ["h1"])
    for host in fleet.hosts.values():
        reconnect(host)
    fleet.run(15)
    assert fleet.settled("h1") and switch.switched == []


def paused():
    fleet = CheckedFleet()
    fleet.run(15)
    fleet["h2"].call("fleet.pause", reason="maintenance of the network")
    return fleet


def without_copies():
    fleet = CheckedFleet()
    fleet["h1"].engine.remove_running("db")
    standby.write(fleet["h1"], "row 1")
    fleet["h1"].engine.run("db", "db:1", {"ringfleet.managed": "true", "ringfleet.exclusive": "true"}, Binds=["rows:/var/lib/db"])
    return fleet


@pytest.mark.parametrize("make", [paused, without_copies, lambda: fleet_of(3)], ids=["paused", "without copies", "not exclusive"])
def test_no_host_is_switched_off_in_vain(make):
    fleet, switch = with_switch(make())
    isolate(fleet)
    fleet.run(40)
    assert switch.switched == []


def test_an_agent_that_fails_its_test_is_reported_and_not_used():
    fleet, switch = with_switch(CheckedFleet())
    assert PASSWORD not in repr(fleet.tables.rows)
    switch.seem_off.add("h1")
    fleet.run_until(lambda: "cannot switch h1 off" in problems(fleet), 310)
    fleet.run(10)
    assert "reports that the running host is off" in str(fleet["h1"].call("fleet.status"))
    isolate(fleet)
    fleet.run(25)
    assert switch.switched == []


def test_the_next_watcher_switches_the_host_on():
    fleet, switch = with_switch(CheckedFleet(), power_on)
    power_off(fleet["h1"])
    fleet.run_until(lambda: switch.switched, 10)
    coordinator_of(fleet, "h1").boot()
    fleet.run_until(lambda: fleet["h1"].alive, 10)


def test_a_host_stays_on_if_no_other_one_may_take_its_workload():
    fleet, switch = with_switch(CheckedFleet(labels={"ringfleet.require": "disk=ssd"}))
    isolate(fleet)
    fleet.run(60)
    assert switch.switched == []


def off_and_its_coordinator_too():
    """(fleet, switch, coordinator) after h1 was switched off by a host that then lost its own power."""
    fleet, switch = with_switch(CheckedFleet(5))
    isolate(fleet)
    fleet.run_until(lambda: switch.switched, 15)
    coordinator = fleet[switch.switched[0][0]]
    power_off(coordinator)
    return fleet, switch, coordinator


def test_another_host_switches_it_on_if_the_coordinator_fails():
    fleet, switch, _coordinator = off_and_its_coordinator_too()
    fleet.run(120)
    assert [each for each in commands(switch) if each[1] == "h1"] == [("off", "h1"), ("on", "h1")]


def test_a_coordinator_that_returns_much_later_does_not_switch_it_on():
    """Somebody may be repairing the machine."""
    fleet, switch, coordinator = off_and_its_coordinator_too()
    fleet.run(620)
    switch.switched.clear()
    power_on(coordinator)
    fleet.run(40)
    assert switch.switched == []


@pytest.mark.parametrize("applied", [False, True])
@variants(("method", "number"), [*product(("swap", "_cas"), (1, 2)), *product(("read",), (1, 6, 7, 8, 9))], regular=(0, 3, 4))
def test_one_timeout_of_the_ring_cancels_nothing(monkeypatch, method, number, applied):
    step, calls = PowerFencing._step, []

    def step_with_timeout(self, host):
        store = fleet[self._host].store
        real = getattr(store, method)

        def call(*args):
            calls.append(args)
            result = real(*args) if applied or len(calls) != number else None
            if len(calls) == number:
                raise (OutcomeUnknown if method == "_cas" else StoreUnavailable)("The ring did not answer")
            return result

        with monkeypatch.context() as patch:
            patch.setattr(store, method, call)
            step(self, host)

    monkeypatch.setattr(PowerFencing, "_step", step_with_timeout)
    fleet, switch = with_switch(CheckedFleet())
    isolate(fleet)
    fleet.run_until(lambda: fleet.running() in (["h2"], ["h3"]), 15)
    assert commands(switch) == [("off", "h1"), ("on", "h1")] and len(calls) >= number


@variants("seconds", [10, 60])
def test_a_host_that_was_shut_down_during_a_pause_stays_off(seconds):
    fleet, switch = with_switch(paused(), power_on)
    power_off(fleet["h1"])
    fleet.run(seconds)
    fleet["h2"].call("fleet.pause", reason="")
    fleet.run(45)
    assert switch.switched == [] and fleet.running() in (["h2"], ["h3"])


def test_a_host_that_overstays_its_maintenance_stays_off():
    fleet, switch = with_switch(CheckedFleet(), power_on)
    fleet["h1"].call("maintenance.start", for_s=15)
    fleet.run(1)
    power_off(fleet["h1"])
    fleet.run(60)
    assert switch.switched == []


@pytest.mark.parametrize("seconds", [40, 300])
def test_the_entry_of_a_dead_coordinator_is_reported_and_expires(seconds):
    fleet, switch, coordinator = off_and_its_coordinator_too()
    power_on(fleet["h1"])
    fleet["h1"].alone, fleet["h1"].gossips = False, True
    fleet.run(seconds)
    assert fleet.settled("h1")
    switch.switched.clear()
    isolate(fleet)
    fleet.run(15)
    texts = str([host.watcher.own_problems.texts() for host in fleet.hosts.values()])
    is_reported = f"{coordinator.name} may still be switching h1 off" in texts
    assert (is_reported, ("off", "h1") in commands(switch)) == (seconds == 40, seconds == 300)


def test_a_host_stays_on_if_the_rehearsals_show_that_nothing_could_start():
    fleet = standby.new_fleet()
    for name in ("h2", "h3"):
        fleet[name].engine.run("db", "db:1")
    fleet, switch = with_switch(fleet)
    fleet.run(150)
    assert standby.copies(fleet)
    isolate(fleet)
    fleet.run(40)
    assert switch.switched == []


def test_a_host_is_switched_on_if_only_the_watcher_of_its_coordinator_fails():
    fleet, switch = with_switch(CheckedFleet())
    isolate(fleet)
    fleet.run_until(lambda: switch.switched, 15)
    fleet[switch.switched[0][0]].up = False
    fleet.run_until(lambda: ("on", "h1") in commands(switch), 60)


def test_a_host_that_was_left_off_is_reported():
    fleet, switch = with_switch(CheckedFleet())
    isolate(fleet)
    fleet.run_until(lambda: switch.switched, 15)
    coordinator = fleet[switch.switched[0][0]]
    power_off(coordinator)
    fleet.run(620)
    power_on(coordinator)
    fleet.run(40)
    assert commands(switch) == [("off", "h1")]
    assert "host h1 may still be switched off" in problems(fleet)


def test_a_lost_answer_at_the_end_of_the_lease_delays_nothing(monkeypatch):
    fleet, _switch = with_switch(CheckedFleet())
    for name in ("h2", "h3"):
        def swap(before, after, real=fleet[name].store.swap):
            written = real(before, after)
            if getattr(after, "lease_expired", False) and not before.lease_expired:
                raise OutcomeUnknown("timeout")
            return written
        monkeypatch.setattr(fleet[name].store, "swap", swap)
    power_off(fleet["h1"])
    fleet.run_until(lambda: fleet.row("db").owner != "h1", 11)
    fleet.run(15)
    assert [each.detail for each in fleet.tables.events.values() if each.kind == "expired"] == [
        f"h1: it was switched off by {coordinator_of(fleet, 'h1').name}"]
