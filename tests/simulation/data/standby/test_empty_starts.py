# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""At boot, Docker starts a database by its restart policy before the disk with its data is mounted."""

from __future__ import annotations

from collections.abc import Callable

import pytest
from simulator.fake_images import image_of
from simulator.fixtures.exclusive import cut_off, power_off, power_on
from simulator.fixtures.host_down import ALWAYS
from simulator.fixtures.standby import state
from simulator.fleet import Fleet, SimulatedHost

FOLDER = "/mnt/disk/db"


def database(folder: str = FOLDER) -> SimulatedHost:
    fleet = Fleet()
    host = fleet["h1"]
    host.engine.add_image(image_of("db:1"))
    host.host_files.write(folder + "/rows", "")
    host.engine.run("db", "db:1", {"ringfleet.managed": "true"}, restart=ALWAYS, Binds=[folder + ":/var/lib/db"])
    fleet.run(5)
    host.host_files.write(folder + "/rows", "good")
    fleet.run(10)
    return host


def reboot(host: SimulatedHost, folder: str = FOLDER, while_off: Callable[[], None] = lambda: None) -> None:
    """Boot without the disk. The database writes its files at once."""
    power_off(host)
    host.host_files.rename(folder, "/unmounted")
    while_off()
    host.fleet.run(2)
    power_on(host)
    host.host_files.write(folder + "/rows", "empty")


def mount(host: SimulatedHost) -> None:
    host.host_files.rename(FOLDER, "/hidden")
    host.host_files.rename("/unmounted", FOLDER)


def test_it_is_stopped_until_its_disk_is_there() -> None:
    host = database()
    reboot(host)
    host.fleet.run(90)
    assert (state(host), host.host_files.content[FOLDER + "/rows"]) == ("exited", "empty")
    assert f"folder {FOLDER} has other data than before" in " ".join(host.call("fleet.status")["problems"])
    host.boot()
    mount(host)
    host.fleet.run_until(lambda: state(host) == "running", 70)
    host.fleet.run(2)
    host.engine.stop("db", 1)
    host.fleet.run_until(lambda: host.fleet.row("db").desired_state == "stopped", 20)


def test_it_is_stopped_without_the_ring() -> None:
    host = database()
    reboot(host)
    cut_off(host)
    host.fleet.run(6)
    assert state(host) == "exited"


def test_it_is_restarted_if_the_disk_came_before_the_watcher() -> None:
    host = database()
    reboot(host)
    mount(host)
    started = host.engine.inspect("db")["State"]
    host.host_files.covered.add(started["Pid"])
    host.fleet.run(30)
    assert (state(host), host.engine.inspect("db")["State"]["StartedAt"] > started["StartedAt"]) == ("running", True)


@pytest.mark.parametrize("command", ["docker start", "accept-data"])
def test_a_person_can_begin_with_the_empty_folder(command: str) -> None:
    host = database()
    reboot(host)
    host.fleet.run(70)
    host.engine.start("db") if command == "docker start" else host.call("data.accept", name="db")
    host.fleet.run(70)
    host.boot()
    host.fleet.run(20)
    assert state(host) == "running"


def test_data_that_was_copied_to_a_new_disk_keeps_running() -> None:
    host = database()
    reboot(host, while_off=lambda: host.host_files.restore(FOLDER + "/table", "copied"))
    host.fleet.run(8)
    assert state(host) == "running"


def test_a_copy_that_was_made_after_a_boot_without_the_disk_keeps_running() -> None:
    host = database()
    reboot(host)
    host.fleet.run(8)
    mount(host)
    host.fleet.run_until(lambda: state(host) == "running", 70)
    reboot(host, while_off=lambda: host.host_files.restore(FOLDER + "/table", "copied"))
    host.fleet.run(8)
    assert state(host) == "running"


def test_it_is_stopped_again_at_the_next_boot_without_its_disk() -> None:
    host = database()
    reboot(host)
    host.fleet.run(8)
    power_off(host)
    host.fleet.run(2)
    power_on(host)
    host.engine.start("db")
    host.fleet.run(8)
    assert state(host) == "exited"


@pytest.mark.parametrize("folder", ["/tmp/transcode", "/mnt/ramdisk"])
def test_a_temporary_folder_may_be_empty(folder: str) -> None:
    host = database(folder)
    host.host_files.is_in_memory = "/mnt/ramdisk".__eq__
    reboot(host, folder)
    host.fleet.run(8)
    assert state(host) == "running"


def test_it_runs_on_the_target_of_a_move_that_begins_before_its_restart() -> None:
    host = database()
    fleet = host.fleet
    reboot(host)
    fleet.run(90)
    mount(host)
    host.call("move.ask", name="db", target="h2")
    fleet.run_until(lambda: fleet.row("db").owner == "h2" and not fleet.row("db").move)
    assert (state(fleet["h2"]), fleet["h2"].host_files.content[FOLDER + "/rows"]) == ("running", "good")
