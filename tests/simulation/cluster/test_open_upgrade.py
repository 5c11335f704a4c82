# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What users meet while an upgrade is open. Each test has a control with the upgrade closed."""

import pytest
from simulator.fake_images import image_of
from simulator.fixtures import ledger, project, replicas, standby, streaming
from simulator.fixtures.exclusive import LABELS, exclusive_overlaps, power_off, power_on
from simulator.fixtures.host_down import ALWAYS
from simulator.fleet import Fleet

from ansible_collections.ringfleet.core.plugins.module_utils.model import FleetRow
from ansible_collections.ringfleet.core.plugins.module_utils.version import PROTOCOL

both = pytest.mark.parametrize("is_open", [pytest.param(False, marks=pytest.mark.extended), True], ids=["closed", "open"])


def set_number(fleet, number):
    fleet.tables.rows[FleetRow]["schema"] = FleetRow("schema", str(number), "nonce")


def switch(fleet, is_open):
    number = PROTOCOL - is_open
    set_number(fleet, number)
    for host in fleet.hosts.values():
        host.host_files.write_record("protocol", {"number": number})
        host.boot()
    return fleet


def keeps_new_program(host):
    """It was down when the others went back, so only its watcher has another number than the fleet."""
    host.host_files.write_record("protocol", {"number": PROTOCOL - 1})
    boot = host.boot

    def booted():
        boot()
        host.watcher.protocol.read = lambda: None
    host.boot = booted


def running(fleet, name):
    return [host for host, state, _ident in fleet.copies(name) if state == "running" and fleet[host].alive]


def new_fleet(labels, size=3, **more):
    fleet = Fleet(size)
    for host in fleet.hosts.values():
        host.engine.add_image(image_of("db:1"))
    fleet["h1"].engine.run("db", "db:1", dict(labels), restart=ALWAYS, **more)
    fleet.run(15)
    return fleet


@both
def test_a_host_that_died_in_the_switch_stops_its_old_copy_when_it_returns(is_open):
    fleet = new_fleet({"ringfleet.managed": "true"})
    power_off(fleet["h1"])
    fleet.run_until(lambda: running(fleet, "db") and not fleet.row("db").move)
    if is_open:
        keeps_new_program(fleet["h1"])
    power_on(fleet["h1"])
    fleet.run(600)
    assert running(fleet, "db") == [fleet.row("db").owner]


@both
def test_such_a_host_does_not_hold_up_a_failover(is_open):
    fleet = new_fleet({"ringfleet.managed": "true"}, 5)
    # The host that the fleet prefers.
    twin = new_fleet({"ringfleet.managed": "true"}, 5)
    power_off(twin["h1"])
    twin.run_until(lambda: running(twin, "db"))
    host = fleet[running(twin, "db")[0]]
    if is_open:
        keeps_new_program(host)
    host.boot()
    fleet.run(120)
    power_off(fleet["h1"])
    began = fleet.time.now
    fleet.run_until(lambda: running(fleet, "db"), 900)
    assert fleet.time.now - began < 60


@both
def test_with_such_a_host_three_hosts_still_fail_over(is_open):
    fleet = new_fleet({"ringfleet.managed": "true"})
    if is_open:
        keeps_new_program(fleet["h2"])
    fleet["h2"].boot()
    fleet.run(120)
    power_off(fleet["h1"])
    began = fleet.time.now
    fleet.run_until(lambda: running(fleet, "db"), 900)
    assert fleet.time.now - began < 60


@both
def test_a_database_that_boots_without_its_disk_is_stopped(is_open):
    fleet, folder = Fleet(), "/mnt/disk/db"
    host = fleet["h1"]
    host.engine.add_image(image_of("db:1"))
    host.host_files.write(folder + "/rows", "")
    host.engine.run("db", "db:1", {"ringfleet.managed": "true"}, restart=ALWAYS, Binds=[folder + ":/var/lib/db"])
    fleet.run(5)
    host.host_files.write(folder + "/rows", "good")
    fleet.run(10)
    switch(fleet, is_open).run(15)
    power_off(host)
    host.host_files.rename(folder, "/unmounted")
    fleet.run(2)
    power_on(host)
    host.host_files.write(folder + "/rows", "empty")
    fleet.run(300)
    assert standby.state(host) == "exited"


@both
def test_an_exclusive_application_that_is_deployed_on_another_host_does_not_run_twice(is_open):
    labels = {**LABELS, "ringfleet.on_conflict": "replace"}
    fleet = switch(new_fleet(labels), is_open)
    fleet.run(15)
    fleet["h2"].engine.run("db", "db:1", dict(labels), restart=ALWAYS)
    fleet.run(300)
    assert exclusive_overlaps(fleet) == []


@both
def test_a_replacement_does_not_run_on_an_empty_database(is_open):
    labels = {"ringfleet.managed": "true", "ringfleet.on_conflict": "replace"}
    fleet = switch(standby.fleet_with(**labels), is_open)
    fleet.run(15)
    fleet["h2"].engine.run("db", "db:1", {**standby.LABELS, **labels}, restart=ALWAYS, Binds=["rows:/var/lib/db"])
    fleet.run(300)
    assert [standby.read(fleet[each]) for each in running(fleet, "db")] == ["row 1"]


@both
def test_a_container_that_a_copy_has_paused_continues(is_open):
    fleet = standby.fleet_with()
    host = fleet["h1"]
    host.freezer.works = False
    standby.write(host, "row 2")
    host.fuse.at = ("pause", "after")
    boot = host.boot

    def switched():
        host.boot = boot
        switch(fleet, is_open)
    host.boot = switched
    fleet.run(600)
    assert (host.crashes, standby.state(host)) == (1, "running")


@both
def test_a_removed_host_stays_blocked_after_a_reboot(is_open):
    fleet = new_fleet({"ringfleet.managed": "true"})
    fleet.tables.rows[FleetRow]["blocked/10.0.0.99"] = FleetRow("blocked/10.0.0.99", '"h9"', "nonce")
    fleet.run(20)
    assert "10.0.0.99" in fleet["h2"].netfilter.blocking
    switch(fleet, is_open).run(10)
    power_off(fleet["h2"])
    fleet["h2"].netfilter.blocking = ""
    power_on(fleet["h2"])
    fleet.run(300)
    assert "10.0.0.99" in fleet["h2"].netfilter.blocking


@both
def test_a_stopped_replica_gets_no_requests(is_open):
    fleet = switch(replicas.fleet_with_replicas(), is_open)
    fleet.run(150)
    before = fleet["h1"].netfilter.loaded
    assert fleet["h2"].address in before
    fleet["h2"].engine.stop(replicas.boxes(fleet["h2"])[0]["Id"], 1)
    fleet.run(300)
    assert "h2" not in replicas.healthy(fleet)
    assert [line for line in fleet["h1"].netfilter.loaded.splitlines() if "numgen" in line and fleet["h2"].address in line.split("numgen")[1]] == []


@both
def test_a_move_that_began_just_before_the_switch_leaves_the_application_running(is_open):
    fleet = standby.fleet_with()
    fleet["h2"].call("fleet.pause", reason="an upgrade is open", by="root")
    fleet.run(2)
    fleet["h2"].call("move.ask", name="db", target="h2")
    fleet.run_until(lambda: not running(fleet, "db"), 60)
    switch(fleet, is_open).run(600)
    assert running(fleet, "db")


@both
def test_down_with_volumes_and_up_elsewhere_runs_after_the_upgrade(is_open):
    fleet = switch(ledger.fleet_with_shop(), is_open)
    fleet.run(15)
    ledger.down(fleet["h1"], with_volume=True)
    fleet.run(60)
    ledger.deploy(fleet["h2"])
    fleet.run(60)
    set_number(fleet, PROTOCOL)
    fleet.run(120)
    assert ledger.runs(fleet["h2"]), ledger.problems(fleet["h2"])


@both
def test_down_and_up_elsewhere_starts_no_empty_database(is_open):
    fleet = switch(ledger.fleet_with_shop(ledger.STANDBY), is_open)
    fleet.run(15)
    ledger.down(fleet["h1"])
    fleet.run(60)
    ledger.deploy(fleet["h2"], ledger.STANDBY)
    fleet.run(60)
    assert not ledger.runs(fleet["h2"])
    set_number(fleet, PROTOCOL)
    fleet.run(120)
    assert not ledger.runs(fleet["h2"]) and ledger.rows_of(fleet["h1"]) == "1"


@both
def test_down_and_up_then_a_dead_host_fails_over_or_says_why_not(is_open):
    fleet = switch(ledger.fleet_with_shop(ledger.STANDBY), is_open)
    fleet.run(15)
    ledger.down(fleet["h1"])
    fleet.run(60)
    ledger.deploy(fleet["h1"], ledger.STANDBY)
    fleet.run(150)
    power_off(fleet["h1"])
    set_number(fleet, PROTOCOL)
    fleet.run(300)
    if is_open:
        # No copy is made while the upgrade is open.
        assert "made before the last deployment" in str(ledger.problems(fleet["h2"]))
        fleet["h2"].call("standby.use", name="shop")
        fleet.run(180)
    assert ledger.runs(fleet["h2"]) or ledger.runs(fleet["h3"]), ledger.problems(fleet["h2"])


@both
def test_the_log_catches_up_after_a_restart(is_open):
    fleet = switch(streaming.fleet_with(), is_open)
    fleet.run(15)
    fleet["h1"].engine.stop("db", 1)
    fleet["h1"].engine.start("db")
    fleet.run(60)
    set_number(fleet, PROTOCOL)
    fleet.run_until(lambda: not fleet["h1"].call("stream.behind"), 300)
    fleet.run(2)
    assert streaming.protected_on(fleet["h1"]) == ["h2", "h3"]


@both
def test_such_a_host_does_not_hold_up_the_failover_of_a_database(is_open):
    twin = standby.fleet_with()
    twin.run(120)
    power_off(twin["h1"])
    fleet = standby.fleet_with()
    host = fleet[standby.fail_over(twin).name]
    if is_open:
        keeps_new_program(host)
    host.boot()
    fleet.run(120)
    assert host.watcher.protocol.stands_by() == is_open
    power_off(fleet["h1"])
    began = fleet.time.now
    fleet.run_until(lambda: running(fleet, "db"), 900)
    assert fleet.time.now - began < 240


@both
def test_a_database_with_the_rows_of_the_open_upgrade_is_kept_after_a_replacement(is_open):
    labels = {"ringfleet.managed": "true", "ringfleet.on_conflict": "replace"}
    fleet = switch(standby.fleet_with(**labels), is_open)
    fleet.run(15)
    fleet["h2"].engine.run("db", "db:1", {**standby.LABELS, **labels}, restart=ALWAYS, Binds=["rows:/var/lib/db"])
    fleet["h2"].host_files.write_new(standby.VOLUME, "empty")
    fleet.run(300)
    set_number(fleet, PROTOCOL)
    fleet.run(300)
    assert [standby.read(fleet[each]) for each in running(fleet, "db")] == ["row 1"]


@both
def test_a_replacement_without_data_after_the_upgrade_runs_once(is_open):
    labels = {**LABELS, "ringfleet.on_conflict": "replace"}
    fleet = switch(new_fleet(labels), is_open)
    fleet.run(15)
    fleet["h2"].engine.run("db", "db:1", dict(labels), restart=ALWAYS)
    fleet.run(100)
    set_number(fleet, PROTOCOL)
    fleet.run(100)
    assert running(fleet, "db") == ["h2"]


@both
def test_a_port_that_is_closed_meanwhile_stays_closed(is_open):
    fleet = switch(project.fleet_with_project(), is_open)
    host = fleet["h1"]
    fleet.run(15)
    host.engine.remove_running("shop-web-1")
    project.up(host, {"web": (*project.SHOP["web"][:2], {})})
    fleet.run(100)
    power_off(host)
    host.engine.boxes.clear()
    host.engine.queue.clear()
    power_on(host)
    fleet.run(100)
    assert not host.engine.inspect("shop-web-1")["HostConfig"].get("PortBindings")
