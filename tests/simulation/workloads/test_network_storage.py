# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""After a power failure, a host boots faster than the NAS with the files of its database."""

from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import MoveRefused
from simulator.fake_images import image_of
from simulator.fixtures.exclusive import cut_off, power_off, power_on
from simulator.fixtures.host_down import ALWAYS
from simulator.fixtures.standby import fail_over, state
from simulator.fleet import Fleet, SimulatedHost

FOLDER, NAS = "/mnt/nas/db", "nfs4, nas:/db"
UNMOUNTED = f"{FOLDER} ({NAS}) is not mounted"
EXCLUSIVE = pytest.mark.parametrize("host", ["exclusive"], indirect=True)


@pytest.fixture(name="host", params=["exclusive", "no restart policy", "always"])
def host_with_database(request) -> SimulatedHost:
    fleet = Fleet()
    for each in fleet.hosts.values():
        each.engine.add_image(image_of("db:1"))
        # The mount point exists also without the storage.
        each.host_files.edit(FOLDER + "/.keep", "")
        mount(each)
    labels = {"ringfleet.managed": "true", "ringfleet.exclusive": str(request.param == "exclusive").lower()}
    fleet["h1"].engine.run("db", "db:1", labels, Binds=[FOLDER + ":/var/lib/db"], **({"restart": ALWAYS} if request.param == "always" else {}))
    fleet.run(30)
    return fleet["h1"]


def mount(host: SimulatedHost) -> None:
    host.host_files.storage[FOLDER] = NAS


def reboot(host: SimulatedHost) -> None:
    """Boot without the storage."""
    host.alive = False
    host.engine.halt()
    host.host_files.storage.clear()
    host.fleet.run(2)
    host.engine.come_up()
    power_on(host)
    use_local_folder(host)


def use_local_folder(host: SimulatedHost) -> None:
    """The present run of the container has begun without the storage."""
    def started() -> str:
        return host.engine.inspect("db")["State"]["StartedAt"]

    run = started()
    host.host_files.has_local_folder = lambda *_mount: started() == run


def problems(host: SimulatedHost) -> str:
    return " ".join(each for each in host.call("fleet.status")["problems"] if "if host" not in each)


def test_it_waits_for_its_storage(host):
    reboot(host)
    host.fleet.run(90)
    assert state(host) == "exited"
    assert problems(host).count(UNMOUNTED) == 1
    host.boot()
    host.fleet.run(30)
    assert state(host) == "exited"
    mount(host)
    host.fleet.run(90)
    assert (state(host), problems(host)) == ("running", "")


def test_it_does_not_stay_below_a_late_mount(host):
    reboot(host)
    mount(host)
    host.fleet.run(40)
    assert state(host) == "running"
    assert not host.host_files.has_local_folder()


@EXCLUSIVE
def test_its_start_triggers_an_automount(host):
    host.host_files.automounts.add(FOLDER)
    reboot(host)
    host.fleet.run(30)
    assert state(host) == "running"


@EXCLUSIVE
def test_other_hosts_still_start_it_on_the_storage(host):
    stored = host.fleet.row("db").spec_hash
    reboot(host)
    host.fleet.run(90)
    assert host.fleet.row("db").spec_hash == stored
    power_off(host)
    assert state(fail_over(host.fleet)) == "running"


@EXCLUSIVE
def test_a_target_that_reboots_after_the_commit_does_not_start_it(host):
    host.call("move.ask", name="db", target="h2")
    host.fleet.run_until(lambda: host.fleet.row("db").owner == "h2")
    reboot(host.fleet["h2"])
    host.fleet.run(90)
    assert [each.name for each in host.fleet["h2"].engine.containers() if each.state == "running"] == []


def test_a_person_can_go_on_with_a_local_folder(host):
    reboot(host)
    host.fleet.run(70)
    host.call("data.accept", name="db")
    host.fleet.run(70)
    assert (state(host), problems(host)) == ("running", "")


def test_started_by_hand_it_runs_but_does_not_leave_its_files_behind(host):
    reboot(host)
    host.fleet.run(70)
    host.engine.start("db")
    use_local_folder(host)
    host.fleet.run(70)
    assert state(host) == "running"
    assert "uses a local folder" in problems(host)
    with pytest.raises(MoveRefused, match="local folder|not mounted"):
        host.call("move.ask", name="db", target="h2")


@EXCLUSIVE
def test_a_start_without_the_ring_needs_the_storage(host):
    reboot(host)
    cut_off(host)
    host.fleet.run(10)
    with pytest.raises(MoveRefused, match="is not mounted"):
        host.call("workload.start_alone", name="db")


def test_it_can_move_to_a_host_with_the_storage(host):
    reboot(host)
    host.fleet.run(40)
    host.call("move.ask", name="db", target="h2")
    assert state(fail_over(host.fleet)) == "running"


@pytest.mark.parametrize("host", ["always"], indirect=True)
def test_a_released_application_is_left_alone(host):
    host.call("workload.set", name="db", state="released")
    host.fleet.run(10)
    reboot(host)
    host.fleet.run(30)
    assert state(host) == "running"


@EXCLUSIVE
def test_lost_containers_are_not_recreated_unasked(host):
    reboot(host)
    host.engine.boxes.clear()
    host.boot()
    host.fleet.run(120)
    assert (host.engine.containers(), UNMOUNTED in problems(host)) == ([], True)
    host.call("data.accept", name="db")
    host.fleet.run(30)
    assert state(host) == "running"
