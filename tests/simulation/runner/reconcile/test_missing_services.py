# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A service that has crashed and was pruned stays a problem, and its data is not left behind."""

from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import MoveRefused
from simulator.fake_guard import exit_process
from simulator.fixtures.exclusive import power_off
from simulator.fixtures.history import COMPOSE, ROWS, problems
from simulator.fixtures.project import up
from simulator.fleet import Fleet

DB = {"db": ("db:1", "", {"Binds": ["shop_db:/var/lib/db"]})}


def shop(other="api", more=None, labels=None):
    fleet, services = Fleet(), {other: ("web:1", "", {}), **DB, **(more or {})}
    fleet["h1"].host_files.write(ROWS, "all customers")
    files = {"com.docker.compose.project.config_files": COMPOSE}
    up(fleet["h1"], services, {**dict.fromkeys(services, files), "db": {**files, **(labels or {})}})
    fleet["h1"].host_files.edit(COMPOSE, f"services:\n  {other}:\n  db:\n  worker:\n")
    for name in ("h2", "h3"):
        fleet[name].engine.add_image(fleet["h1"].engine.image("web:1"))
    fleet.run(15)
    return fleet


def end_and_prune(fleet, name="shop-db-1", code=137):
    engine = fleet["h1"].engine
    engine.set_restart(name, {"Name": "no", "MaximumRetryCount": 0})
    fleet.run(5)
    exit_process(engine, engine.inspect(name)["Id"], code)
    engine.prune()
    fleet.run(40)
    return fleet


def lacks(fleet, service="db"):
    return any(f"lacks its service {service}" in each for each in problems(fleet))


@pytest.mark.parametrize("service", ["db", "worker"])
def test_it_is_reported_also_after_a_restart(service):
    fleet = end_and_prune(shop(more={"worker": ("web:1", "", {})}), f"shop-{service}-1")
    assert lacks(fleet, service)
    fleet["h1"].boot()
    fleet.run(20)
    assert lacks(fleet, service)


@pytest.mark.parametrize("other", ["api", "web"], ids=["its last container", "its first container"])
def test_the_project_does_not_leave_its_data_behind(other):
    fleet = end_and_prune(shop(other))
    with pytest.raises(MoveRefused, match="db, which has data, is missing"):
        fleet["h3"].call("move.ask", name="shop", target="h2")
    power_off(fleet["h1"])
    fleet.run(90)
    assert fleet.row("shop").owner == "h1"


def test_its_copies_stay_although_the_label_is_gone_with_it():
    fleet = shop(labels={"ringfleet.standby": "1m"})
    fleet.run(20)
    end_and_prune(fleet).run(70)
    assert lacks(fleet) and len(fleet["h2"].call("standby.info")["copies"]) == 2


def test_a_deployment_ends_the_problem():
    fleet = end_and_prune(shop())
    up(fleet["h1"], DB)
    fleet.run(15)
    assert not lacks(fleet) and not fleet["h1"].watcher.last_pass.view.pinned


def test_a_service_that_has_left_the_compose_file_is_not_missing():
    fleet = end_and_prune(shop())
    fleet["h1"].host_files.edit(COMPOSE, "services:\n  api:\n    image: db:1\n  # db:\n")
    fleet.run(190)
    assert not lacks(fleet)


def test_a_service_that_a_person_removes_is_not_missing():
    fleet = shop()
    fleet["h1"].engine.remove_running("shop-db-1")
    fleet.run(40)
    assert not lacks(fleet)


def test_a_job_that_has_done_its_work_is_not_missing():
    assert not lacks(end_and_prune(shop(), code=0))


def test_it_is_reported_after_the_removal_of_an_older_container_of_that_service():
    fleet = shop()
    engine = fleet["h1"].engine
    engine.run("former-db", "db:1", engine.inspect("shop-db-1")["Config"]["Labels"])
    engine.remove_running("former-db")
    fleet.run(40)
    assert lacks(end_and_prune(fleet))


def test_it_is_reported_after_a_move():
    fleet = end_and_prune(shop(more={"worker": ("web:1", "", {})}), "shop-worker-1")
    fleet["h2"].engine.add_image(fleet["h1"].engine.image("db:1"))
    fleet["h3"].call("move.ask", name="shop", target="h2")
    fleet.run(60)
    assert fleet.row("shop").owner == "h2"
    assert "lacks its service worker" in str(fleet["h2"].call("fleet.status")["problems"])


def test_a_service_that_watchtower_has_removed_and_not_created_again_is_missing():
    fleet = shop(more={"worker": ("web:1", "", {})})
    fleet["h1"].engine.remove_running("shop-worker-1", signal="15")
    fleet.run(60)
    assert lacks(fleet, "worker")


def test_it_is_missing_although_it_has_ended_well_after_the_signal_of_watchtower():
    fleet = shop(more={"worker": ("web:1", "", {}), "other": ("web:1", "", {})})
    engine = fleet["h1"].engine
    for name in ("shop-other-1", "shop-worker-1"):
        box = engine._box(name)
        engine._emit("kill", box, signal="15")
        exit_process(engine, box["Id"], 0)
        fleet.run(1)
        engine.remove(name)
    fleet.run(90)
    assert lacks(fleet, "worker")


def test_it_is_missing_after_a_move_in_the_second_of_its_removal():
    fleet = shop(more={"worker": ("web:1", "", {})})
    fleet["h2"].engine.add_image(fleet["h1"].engine.image("db:1"))
    fleet["h1"].engine.remove_running("shop-worker-1", signal="15")
    fleet["h3"].call("move.ask", name="shop", target="h2")
    fleet.run(120)
    assert fleet.row("shop").owner == "h2"
    assert "lacks its service worker" in str(fleet["h2"].call("fleet.status")["problems"])


def test_a_service_that_a_person_removes_between_its_crashes_is_not_missing():
    fleet = shop(more={"worker": ("web:1", "", {})})
    engine = fleet["h1"].engine
    box = engine._box("shop-worker-1")
    box["State"].update(Status="restarting", Pid=0, ExitCode=1)
    engine._emit("die", box, exitCode="1")
    fleet.run(3)
    # Docker sends no signal to a container that waits for its restart.
    box["State"].update(Status="exited")
    engine.remove("shop-worker-1")
    fleet.run(90)
    assert not lacks(fleet, "worker")
