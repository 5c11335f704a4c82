# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""While an upgrade is open, watchers keep applications running and decide nothing else."""

import copy
import json

import pytest
from simulator.fixtures import standby
from simulator.fixtures.adoption import fleet_of_three, recreate, run
from simulator.fixtures.command_line import ringfleet
from simulator.fixtures.exclusive import LABELS, adopted, cut_off, exit_process, power_off, power_on
from simulator.fixtures.host_down import ALWAYS

from ansible_collections.ringfleet.core.plugins.module_utils.errors import StoreUnavailable
from ansible_collections.ringfleet.core.plugins.module_utils.model import FleetRow, WorkloadRow
from ansible_collections.ringfleet.core.plugins.module_utils.rpc import envelope
from ansible_collections.ringfleet.core.plugins.module_utils.version import PROTOCOL
from ansible_collections.ringfleet.core.plugins.module_utils.watcher import standing_by


def set_number(fleet, number):
    fleet.tables.rows[FleetRow]["schema"] = FleetRow("schema", str(number), "nonce")


def switch(fleet, number=PROTOCOL - 1):
    """All hosts get this watcher, and the fleet has another number."""
    set_number(fleet, number)
    for host in fleet.hosts.values():
        host.host_files.write_record("protocol", {"number": number})
        host.boot()
    return fleet


def stored(fleet):
    tables = fleet.tables
    return copy.deepcopy((tables.rows[WorkloadRow], tables.rows[FleetRow], tables.specs, tables.moves, tables.placements))


def ask(asked, method, /, **params):
    return envelope.parse_answer(asked.watcher.api.answer(envelope.request(method, params), pytest.fail))


def test_nothing_is_stored_or_copied_until_the_number_rises():
    fleet = switch(standby.fleet_with())
    before = stored(fleet)
    standby.write(fleet["h1"], "row 2")
    fleet["h2"].engine.run("new", "db:1", {"ringfleet.managed": "true"})
    fleet.run(400)
    assert stored(fleet) == before
    set_number(fleet, PROTOCOL)
    fleet.run_until(lambda: fleet.row("new") and all(each["age_s"] < 60 for each in standby.copies(fleet)), 60)


@pytest.mark.parametrize("number", [PROTOCOL - 1, PROTOCOL + 1])
def test_a_dead_host_fails_over_only_when_the_fleet_has_the_protocol(number):
    fleet = switch(standby.fleet_with(), number)
    fleet.run(10)
    power_off(fleet["h1"])
    fleet.run(200)
    assert (fleet.row("db").owner, fleet["h2"].call("fleet.info")["failover"]["armed"]) == ("h1", False)
    set_number(fleet, PROTOCOL)
    assert standby.read(standby.fail_over(fleet)) == "row 1"


def test_an_exclusive_application_keeps_its_lease_and_returns_after_a_crash_and_a_reboot():
    fleet = switch(adopted())
    host = fleet["h1"]
    before = host.engine.inspect("db")
    fleet.run(120)
    assert host.engine.inspect("db")["State"] == before["State"]
    exit_process(host.engine, before["Id"], 1)
    fleet.run_until(lambda: fleet.settled("h1"), 30)
    power_off(host)
    power_on(host)
    assert fleet.running("db") == []
    fleet.run_until(lambda: fleet.settled("h1"), 60)


def test_a_stop_a_start_and_new_containers_are_recorded():
    fleet = fleet_of_three()
    run(fleet, "h1")
    switch(fleet).run(5)
    fleet["h1"].engine.stop("web", 1)
    fleet.run(90)
    assert (fleet.row("web").desired_state, fleet["h1"].engine.inspect("web")["State"]["Status"]) == ("stopped", "exited")
    fleet["h1"].engine.start("web")
    fleet.run_until(lambda: fleet.row("web").desired_state == "running", 10)
    second = recreate(fleet, "h1")
    fleet.run_until(lambda: fleet.row("web").instance == second, 5)


def test_a_recreated_exclusive_application_does_not_start_beside_its_failover():
    fleet = switch(adopted())
    fleet.run(10)
    engine = fleet["h1"].engine
    engine.stop("db", 1)
    engine.remove("db")
    engine.run("db", "db:1", dict(LABELS), restart=ALWAYS)
    fleet.run(60)
    power_off(fleet["h1"])
    set_number(fleet, PROTOCOL)
    fleet.run_until(lambda: fleet.row("db").owner != "h1" and fleet.settled(), 300)
    power_on(fleet["h1"])
    fleet.run(60)
    assert fleet.running("db") == [fleet.row("db").owner]


def test_routes_stay_as_they_are_during_a_switch_unless_a_reboot_has_taken_them():
    fleet = fleet_of_three()
    run(fleet, "h1")
    switch(fleet)
    fleet["h2"].netfilter.loaded, fleet["h3"].netfilter.loaded = "of the former watcher", ""
    power_off(fleet["h3"])
    power_on(fleet["h3"])
    fleet.run(60)
    assert (fleet["h2"].netfilter.loaded, bool(fleet["h3"].netfilter.loaded)) == ("of the former watcher", True)
    fleet.run(standing_by.ROUTES_STAY_S)
    assert fleet["h2"].netfilter.loaded != "of the former watcher"


def test_status_says_what_to_run_and_only_jobs_go_on():
    fleet = fleet_of_three()
    run(fleet, "h1")
    switch(fleet).run(10)
    assert "run the playbook ringfleet.core.upgrade again" in " ".join(ringfleet(fleet["h2"], "status", code=1).split())
    with pytest.raises(StoreUnavailable, match="An upgrade of the fleet is open"):
        ask(fleet["h2"], "move.ask", name="web")
    assert ask(fleet["h2"], "job.begin", name="report", ident="one", window_s=60, lease_s=90)["granted"]
    ask(fleet["h2"], "drain.cancel", host="h3")
    assert ask(fleet["h2"], "host.info")["protocol"] == PROTOCOL - 1
    set_number(fleet, PROTOCOL)
    fleet.run(15)
    assert "upgrade" not in json.dumps(fleet["h2"].call("fleet.status")["problems"])


def test_a_watcher_that_starts_without_the_ring_does_not_stand_by():
    host = adopted()["h1"]
    host.boot()
    cut_off(host)
    host.fleet.run(5)
    assert not host.watcher.protocol.stands_by()


def test_what_waits_exists():
    fleet = fleet_of_three()
    fleet["h1"].settings.update(virtual_ip="10.0.0.200", virtual_ip_unicast=True, history_percent=20, hook_command=["/bin/true"])
    fleet["h1"].boot()
    watcher = fleet["h1"].watcher
    assert (standing_by.WAITING | standing_by.ROUTES) - {each.rstrip("0123456789 ") for each in watcher.loop.names} == set()
    assert [each for each in standing_by.METHODS if not any(name.startswith(each) for name in watcher.api.names())] == []


def test_a_watcher_that_is_only_built_changes_nothing():
    """The trial of a new program builds one beside the running watcher."""
    fleet = standby.fleet_with()
    host = fleet["h1"]
    before = stored(fleet), copy.deepcopy(host.engine.boxes), host.netfilter.loaded, host.guard.files.orders()
    host.boot()
    assert (stored(fleet), host.engine.boxes, host.netfilter.loaded, host.guard.files.orders()) == before


def test_the_lock_that_a_migration_has_stored_applies_to_the_adopted_application():
    fleet = fleet_of_three()
    until = fleet["h1"].clock.wall() + 3_600_000
    fleet["h1"].store.swap(None, WorkloadRow("web", locked_by="anne", locked_for="backup", locked_until=until))
    run(fleet, "h1")
    assert (fleet.row("web").owner, fleet.row("web").locked_by, fleet.row("web").locked_until) == ("h1", "anne", until)
    fleet["h1"].engine.remove_running("web")
    fleet.run_until(lambda: not fleet.row("web").owner)
    run(fleet, "h2")
    assert (fleet.row("web").owner, fleet.row("web").locked_by) == ("h2", "")
