# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Under a lease, the last of a person's starts and stops counts, whenever the fleet hears of it."""

from __future__ import annotations

import pytest
from simulation.runner.test_policies import STANDBY, WORKER, adopted, deployed, end, problems, reboot, returns_after, run_db, state
from simulator.fake_images import image_of
from simulator.fixtures.adoption import set_state
from simulator.fixtures.command_line import ringfleet
from simulator.fixtures.exclusive import cut_off, power_off, reconnect
from simulator.fleet import Fleet


def hand_over(fleet, name):
    """As the module ringfleet.core.workload does."""
    assert set_state(fleet, "h1", "managed", name=name) == [(name, "h1", True, "")]


@pytest.mark.parametrize("is_cut_off", [False, True])
def test_a_start_and_a_stop_while_the_ring_is_briefly_away(is_cut_off):
    fleet = adopted("always")
    host = fleet["h1"]
    host.engine.stop(WORKER, 1)
    fleet.run(30)
    if is_cut_off:
        cut_off(host)
    host.engine.start(WORKER)
    fleet.run(2)
    host.engine.stop(WORKER, 1)
    fleet.run(12)
    if is_cut_off:
        reconnect(host)
    fleet.run(90)
    assert state(fleet) == "exited"


@pytest.mark.parametrize("labels", [{}, STANDBY], ids=["plain", "standby"])
def test_adopt_leaves_a_stopped_container_stopped(labels):
    fleet = Fleet()
    host = fleet["h1"]
    host.engine.add_image(image_of("db:1"))
    host.host_files.write("/var/lib/docker/volumes/rows/_data/rows", "row 1")
    fleet.run(10)
    host.engine.run("db", "db:1", dict(labels), restart={"Name": "unless-stopped", "MaximumRetryCount": 0}, Binds=["rows:/var/lib/db"])
    fleet.run(60)
    # docker restart, and later docker stop
    host.engine.stop("db", 1)
    host.engine.start("db")
    fleet.run(30)
    host.engine.stop("db", 1)
    fleet.run(60)
    hand_over(fleet, "db")
    fleet.run(90)
    assert host.engine.inspect("db")["State"]["Status"] == "exited"


@pytest.mark.parametrize("is_restarted", [False, True])
def test_release_maintenance_and_adopt_leave_a_stopped_project_stopped(is_restarted):
    fleet = adopted("always")
    host, names = fleet["h1"], ("shop-db-1", WORKER)
    ringfleet(host, "release", "shop")
    fleet.run(30)
    for name in names * is_restarted:
        host.engine.stop(name, 1)
        host.engine.start(name)
    fleet.run(30)
    for name in names:
        host.engine.stop(name, 1)
    fleet.run(60)
    hand_over(fleet, "shop")
    fleet.run(90)
    assert [host.engine.inspect(name)["State"]["Status"] for name in names] == ["exited"] * 2


@pytest.mark.parametrize("is_cut_off", [False, True])
def test_a_deployment_and_a_stop_while_the_ring_is_briefly_away(is_cut_off):
    fleet = adopted("always")
    host, names = fleet["h1"], ("shop-db-1", WORKER)
    if is_cut_off:
        cut_off(host)
    host.engine.remove_running("shop-db-1")
    run_db(host, STANDBY, "db:2")
    fleet.run(2)
    for name in names:
        host.engine.stop(name, 1)
    fleet.run(12)
    if is_cut_off:
        reconnect(host)
    fleet.run(90)
    assert [host.engine.inspect(name)["State"]["Status"] for name in names] == ["exited"] * 2


def run_briefly(fleet, code, is_watched):
    """A person starts the worker, which ends with this code. Unwatched, the watcher restarts meanwhile."""
    host = fleet["h1"]
    host.alive = is_watched
    host.engine.start(WORKER)
    fleet.run(1)
    end(host, code)
    fleet.run(2)
    if not is_watched:
        host.alive = True
        host.boot()


@pytest.mark.parametrize("is_watched", [True, False])
def test_a_migration_that_succeeds_while_the_watcher_restarts_is_no_problem(is_watched):
    fleet = adopted("no", is_job=True)
    assert not returns_after(fleet, 1)
    run_briefly(fleet, 0, is_watched)
    assert problems(fleet) == []


@pytest.mark.parametrize("is_watched", [True, False])
def test_a_worker_that_is_started_and_crashes_while_the_watcher_restarts(is_watched):
    fleet = adopted("always")
    host = fleet["h1"]
    host.engine.stop(WORKER, 1)
    fleet.run(30)
    run_briefly(fleet, 1, is_watched)
    assert problems(fleet) or state(fleet) == "running"


@pytest.mark.parametrize("is_stopped_first", [False, True])
def test_a_failure_stays_a_problem_when_a_hurried_stop_and_start_follow(is_stopped_first):
    fleet = adopted("no")
    host = fleet["h1"]
    assert not returns_after(fleet, 1)
    if is_stopped_first:
        host.engine.stop("shop-db-1", 1)
        fleet.run(30)
        host.engine.start("shop-db-1")
    assert WORKER in str(problems(fleet))


@pytest.mark.parametrize("wait_s", [30, 3])
def test_a_deployment_of_another_service_just_after_a_failed_migration(wait_s):
    fleet = adopted("no", is_job=True)
    host = fleet["h1"]
    end(host, 1)
    fleet.run(wait_s)
    host.engine.remove_running("shop-db-1")
    run_db(host, STANDBY, "db:2", is_job=True)
    assert WORKER in str(problems(fleet)) and state(fleet) != "running"


def lose_host(fleet):
    power_off(fleet["h1"])
    fleet.run_until(lambda: fleet.row("shop").owner != "h1")
    fleet.run(30)


@pytest.mark.parametrize(("event", "wait_s"), [(reboot, 8), (lose_host, 12)])
def test_a_host_that_dies_just_after_a_failed_migration(wait_s, event):
    fleet = adopted("no", is_job=True)
    fleet.run(90)
    end(fleet["h1"], 1)
    fleet.run(wait_s)
    event(fleet)
    found = problems(fleet)
    assert state(fleet) != "running" and WORKER in str(found)


@pytest.mark.parametrize("after_s", [0, 2])
def test_a_first_deployment_that_is_stopped_at_once(after_s):
    fleet = deployed("always")
    names = ("shop-db-1", WORKER)
    fleet.run(after_s)
    for name in names:
        fleet["h1"].engine.stop(name, 1)
    fleet.run(90)
    assert [fleet["h1"].engine.inspect(name)["State"]["Status"] for name in names] == ["exited"] * 2


@pytest.mark.parametrize("labels", [{}, STANDBY], ids=["plain", "standby"])
def test_undrain_does_not_start_what_was_deployed_and_stopped_meanwhile(labels):
    fleet = Fleet()
    host = fleet["h1"]
    host.engine.add_image(image_of("db:1"))
    host.host_files.write("/var/lib/docker/volumes/rows/_data/rows", "row 1")
    fleet.run(10)
    ringfleet(host, "drain", "h1")
    host.engine.run("db", "db:1", {"ringfleet.managed": "true", **labels}, Binds=["rows:/var/lib/db"])
    fleet.run(30)
    # docker restart, and later docker stop
    host.engine.stop("db", 1)
    host.engine.start("db")
    fleet.run(30)
    host.engine.stop("db", 1)
    fleet.run(60)
    ringfleet(host, "undrain", "h1")
    fleet.run(120)
    assert (fleet.row("db").owner, host.engine.inspect("db")["State"]["Status"]) == ("h1", "exited")
