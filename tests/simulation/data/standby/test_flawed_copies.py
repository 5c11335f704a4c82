# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A copy of another specification, or one that somebody has changed, starts only at a person's request."""

from __future__ import annotations

import pytest
from simulator.engine_socket import stop_docker
from simulator.fake_images import image_of
from simulator.fixtures.exclusive import power_off
from simulator.fixtures.standby import LABELS, copies, fail_over, fleet_with, new_fleet, read, write
from simulator.fleet import Fleet, SimulatedHost


@pytest.fixture
def updated() -> Fleet:
    """The database has got a new image, and no copy has been made since."""
    fleet = fleet_with()
    for host in fleet.hosts.values():
        host.engine.add_image(image_of("db:2"))
        host.transfer.refuses = True
    fleet["h1"].engine.remove_running("db")
    fleet["h1"].engine.run("db", "db:2", LABELS, Binds=["rows:/var/lib/db"])
    write(fleet["h1"], "row 2")
    fleet.run(30)
    return fleet


def test_a_failover_does_not_undo_a_deployment_unasked(updated: Fleet) -> None:
    assert [each["usable"] for each in copies(updated)] == [False, False]
    assert "before the last deployment" in str(updated["h2"].call("fleet.status")["problems"])
    power_off(updated["h1"])
    updated.run(240)
    assert updated.row("db").owner == "h1"
    updated["h2"].call("standby.use", name="db")
    host = fail_over(updated)
    assert (read(host), host.engine.inspect("db")["Config"]["Image"]) == ("row 1", "db:1")


def test_the_newest_data_of_a_host_without_docker_starts_with_the_newest_image(updated: Fleet) -> None:
    stop_docker(updated["h1"])
    for host in updated.hosts.values():
        host.transfer.refuses = False
    updated.run(300)
    host = fail_over(updated)
    assert (read(host), host.engine.inspect("db")["Config"]["Image"]) == ("row 2", "db:2")


def test_an_edited_file_does_not_keep_an_application_from_failing_over() -> None:
    fleet = new_fleet("/etc/db.conf:/etc/db.conf:ro")
    fleet["h1"].host_files.edit("/etc/db.conf", "first")
    fleet.run_until(lambda: len(copies(fleet)) == 2)
    before, fleet["h1"].transfer.refuses = fleet.row("db").spec_hash, True
    fleet["h1"].host_files.edit("/etc/db.conf", "second")
    fleet.run_until(lambda: fleet.row("db").spec_hash != before, 90)
    fleet.run(10)
    power_off(fleet["h1"])
    assert read(fail_over(fleet)) == "row 1"


def damage(fleet: Fleet) -> str:
    """Change the newest copy, and wait until that is noticed. Returns its host."""
    fleet.run(300)
    last = copies(fleet)[-1]
    fleet[last["host"]].host_files.edit(last["folder"] + "/volume rows/rows", "damaged")
    fleet.run_until(lambda: not copies(fleet)[-1]["usable"], 310)
    return last["host"]


def test_a_failover_avoids_a_changed_copy() -> None:
    fleet = fleet_with(**{"ringfleet.standby": "1h"})
    damaged = damage(fleet)
    power_off(fleet["h1"])
    host = fail_over(fleet)
    assert (host.name != damaged, read(host)) == (True, "row 1")


def test_a_changed_copy_is_replaced_although_the_data_is_the_same() -> None:
    fleet = fleet_with()
    damaged = damage(fleet)
    fleet.run_until(lambda: copies(fleet)[-1]["usable"], 400)
    assert fleet[damaged].host_files.content[copies(fleet)[-1]["folder"] + "/volume rows/rows"] == "row 1"


def test_a_copy_stays_good_when_the_clock_of_its_host_is_set_back() -> None:
    fleet = fleet_with()
    for name in ("h2", "h3"):
        fleet[name].clock.jump(-7200_000)
        folder = "/var/lib/docker/ringfleet/standby/db/0"
        # The next transfer finds nothing to change.
        fleet[name].watcher.migrations.note_arrival("an id", folder + "/volume rows")
        fleet[name].watcher.standby.clean()
    assert [each["usable"] for each in fleet["h1"].call("standby.info")["copies"]] == [True, True]


def test_a_copy_that_was_changed_just_before_the_failure_does_not_start() -> None:
    fleet = fleet_with()
    fleet.run(1)
    last = copies(fleet)[-1]
    fleet[last["host"]].host_files.edit(last["folder"] + "/volume rows/rows", "damaged")
    fleet[last["host"]].boot()
    power_off(fleet["h1"])
    assert read(fail_over(fleet)) == "row 1"


def test_the_copies_survive_a_long_stop_of_their_application() -> None:
    fleet = fleet_with(**{"ringfleet.standby": "1m"})
    fleet["h1"].engine.stop("db", 1)
    fleet.run(600)
    assert [fleet[each["host"]].host_files.content[each["folder"] + "/volume rows/rows"] for each in copies(fleet)] == ["row 1", "row 1"]
    fleet["h1"].engine.start("db")
    fleet.run(20)
    power_off(fleet["h1"])
    assert read(fail_over(fleet)) == "row 1"


@pytest.mark.parametrize("has_container", [False, True])
def test_a_failover_does_not_start_with_data_that_a_job_has_changed_on_its_target(has_container: bool) -> None:
    """A container is noticed while the volume is being filled, any other program afterwards."""
    fleet, hit = fleet_with(), []

    def disturb(host: SimulatedHost) -> None:
        copy_back, flush = host.transfer.copy_back, host.host_files.sync

        def fill(*args: str) -> None:
            copy_back(*args)
            if has_container and not hit:
                hit.append(host.name)
                host.engine.run("job", "db:1", {}, Binds=["rows:/var/lib/db"])
                write(host, "damaged")
                host.engine.stop("job", 1)

        def write_late(*args: str) -> None:
            flush(*args)
            if read(host) and not hit:
                hit.append(host.name)
                host.clock.jump(10)
                write(host, "damaged")

        host.transfer.copy_back, host.host_files.sync = fill, write_late

    disturb(fleet["h2"])
    disturb(fleet["h3"])
    power_off(fleet["h1"])
    assert read(fail_over(fleet)) == "row 1"
    assert hit


def test_an_agent_that_mounts_all_volumes_does_not_hinder_a_failover() -> None:
    """Portainer's agent runs on every host, and may restart at any time."""
    fleet = fleet_with()

    def add_agent(host: SimulatedHost) -> None:
        copy_back = host.transfer.copy_back
        host.engine.run("agent", "db:1", {}, Binds=["/var/lib/docker/volumes:/volumes"])

        def fill(*args: str) -> None:
            copy_back(*args)
            host.engine.stop("agent", 1)
            host.clock.jump(10)
            host.engine.start("agent")

        host.transfer.copy_back = fill

    add_agent(fleet["h2"])
    add_agent(fleet["h3"])
    power_off(fleet["h1"])
    assert read(fail_over(fleet)) == "row 1"
