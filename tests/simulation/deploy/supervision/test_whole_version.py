# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compose gives up, or the command, the watcher or the host is killed."""

from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.deploy.supervision.failure import (
    ComposeEnd,
)
from simulator.fake_engine import LABEL_LIFE
from simulator.fake_images import image_of
from simulator.fixtures.command_line import ringfleet
from simulator.fixtures.exclusive import power_off, power_on
from simulator.fixtures.history import running
from simulator.fixtures.kills import kill_at_each_step
from simulator.fixtures.project import states
from simulator.fixtures.supervision import ALLOWED, COPIES, DB, WEB, Shop

FORMER, GIVEN_UP = {DB: "db:1", WEB: "web:1"}, {DB: "running", WEB: "created"}
EXCLUSIVE = {"ringfleet.exclusive": "true"}
both = pytest.mark.parametrize("labels", [{}, EXCLUSIVE], ids=["ordinary", "exclusive"])


def fail_over(shop):
    """Returns the new owner."""
    power_off(shop.host)
    shop.fleet.run_until(lambda: shop.fleet.row("shop").owner != "h1" and not shop.fleet.row("shop").move, 400)
    shop.fleet.run(20)
    return shop.fleet[shop.fleet.row("shop").owner]


@both
def test_no_host_starts_what_plain_compose_has_given_up(labels):
    shop = Shop(None, labels)
    shop.up("web:2", steps=4)
    shop.fleet.run(90)
    assert states(shop.host) == GIVEN_UP
    assert "never started" in shop.problems()["container-down"]
    assert states(fail_over(shop)) == GIVEN_UP
    assert "has not started web" in shop.problems()["deployment-failed"]


def test_an_exclusive_service_starts_after_a_reboot_during_plain_compose():
    shop = Shop(None, COPIES)
    shop.up("web:2", steps=4)
    # The fake's fixed date of creation is later than any boot.
    shop.engine.boxes[shop.engine.inspect(WEB)["Id"]]["Created"] = shop.engine.inspect(DB)["State"]["StartedAt"]
    shop.fleet.run(5)
    power_off(shop.host)
    power_on(shop.host)
    shop.fleet.run(90)
    assert states(shop.host)[WEB] == "running"


def test_an_interruption_leaves_the_tag_with_the_new_image():
    shop = Shop(None)
    shop.engine.tag("web:1", "web:latest")
    shop.up("web:latest")
    shop.fleet.run(70)
    shop.engine.add_image(image_of("web:2"))
    shop.engine.tag("web:2", "web:latest")
    shop.deploy("web:latest", ComposeEnd.INTERRUPTED, steps=4)
    assert shop.engine.inspect(WEB)["Image"] == shop.engine.image("web:1")["Id"]
    assert shop.engine.image("web:latest")["Id"] == shop.engine.image("web:2")["Id"]


@both
@pytest.mark.parametrize("fails", [True, False])
def test_after_an_interruption_the_new_code_starts_only_if_its_migration_succeeds(labels, fails):
    shop = Shop(None, labels, has_check=False)
    shop.begin()
    ident = shop._create("shop-mig-1", "mig", "mig:2", {LABEL_LIFE: "15"})
    shop.engine.set_restart(ident, {"Name": "no", "MaximumRetryCount": 0})
    shop.engine.remove_running(WEB)
    shop._create(WEB, "web", "web:2", {"com.docker.compose.depends_on": "mig:service_completed_successfully:false"})
    shop.engine.start(ident)
    shop.end = ComposeEnd.INTERRUPTED
    shop.fleet.run(8)
    if not fails:
        shop.engine.boxes[ident]["State"].update(Status="exited", Pid=0, ExitCode=0)
        shop.engine._emit("die", shop.engine.boxes[ident])
    assert ("mig has crashed with exit code 1" if fails else "has completed") in shop.result().message
    assert states(shop.host)[WEB] == ("created" if fails else "running")


def test_what_the_command_has_given_up_stays_until_a_person_starts_it():
    shop = Shop(None, EXCLUSIVE)
    shop.deploy("web:2", ComposeEnd.FAILED, steps=4)
    assert (states(shop.host), shop.fleet.row("shop").stopped) == (GIVEN_UP, (WEB,))
    assert "web (web:2, new) was not started. Deploy again, or go back: ringfleet rollback shop" in shop.problems()["deployment-failed"]
    shop.engine.start(WEB)
    shop.fleet.run(60)
    assert (shop.fleet.row("shop").stopped, shop.problems()) == ((), {})


def test_with_the_key_it_goes_back_although_the_database_is_unhealthy():
    shop = Shop(labels=ALLOWED)
    shop.engine.hang(DB)
    assert "web:1 runs again" in shop.deploy("web:2", ComposeEnd.FAILED, steps=4).message
    shop.up("web:2", steps=4)
    assert "web was not started" in shop.result().message
    assert (running(shop.host), shop.fleet.row("shop").stopped) == (FORMER, ())


@pytest.mark.parametrize("labels", [{}, COPIES], ids=["ordinary", "with data"])
@pytest.mark.parametrize("reboots", [False, True])
def test_compose_is_interrupted_after_each_step(labels, reboots):
    shop = Shop(None, labels)
    for steps in range(6):
        shop.begin()
        shop.up("web:2", steps)
        shop.fleet.run(15)
        if reboots:
            power_off(shop.host)
            power_on(shop.host)
        shop.end = ComposeEnd.INTERRUPTED
        ended, image = shop.result(), "web:2" if steps == 5 else "web:1"
        assert (running(shop.host), shop.fleet.row("shop").stopped) == ({DB: "db:1", WEB: image}, ()), ended
        assert image in shop.problems()["deployment-failed"]


@both
@pytest.mark.parametrize("stop_s", [12, 100])
def test_docker_completes_a_stop_after_compose_was_killed(labels, stop_s):
    shop = Shop(None, labels)
    old = shop.engine.boxes[shop.engine.inspect(WEB)["Id"]]
    old["Config"]["StopTimeout"] = stop_s + 5
    shop.begin()
    shop.up("web:2", steps=1)
    shop.fleet.run(3)
    # On a busy host, the loop takes Docker's events long after the command has reported the end.
    shop.host.watcher.passes._slow = True
    shop.fleet.run(1.5)
    shop.engine._emit("kill", old)
    shop.end = ComposeEnd.INTERRUPTED
    shop.fleet.run(stop_s)
    shop.engine.stop(WEB, 1)
    shop.result()
    assert (running(shop.host), shop.fleet.row("shop").stopped) == (FORMER, ())


def test_a_reload_of_the_database_does_not_count_as_a_long_stop():
    shop = Shop(None)
    database = shop.engine.boxes[shop.engine.inspect(DB)["Id"]]
    database["Config"]["StopTimeout"] = 3600
    shop.engine._emit("kill", database)
    shop.engine.queue[-1].labels["signal"] = "1"
    shop.deploy("web:2", ComposeEnd.INTERRUPTED, steps=4)
    assert running(shop.host) == FORMER


@pytest.mark.parametrize(("labels", "steps"), [({}, 2), ({}, 4), (COPIES, 4)])
def test_a_failover_during_compose_starts_the_former_version(labels, steps):
    shop = Shop(None, labels)
    shop.begin()
    shop.up("web:2", steps)
    shop.fleet.run(20)
    assert running(fail_over(shop)) == FORMER
    shop.end = ComposeEnd.INTERRUPTED
    power_on(shop.host)
    assert "has taken shop over" in shop.result().message


def test_a_version_that_was_never_ready_has_no_copy_and_goes_back_without_its_host():
    shop = Shop(labels=ALLOWED)
    shop.begin()
    shop.up("broken:2")
    shop.end = ComposeEnd.SUCCEEDED
    shop.fleet.run(20)
    power_off(shop.host)
    shop.fleet.run(200)
    assert "made before the last deployment" in ringfleet(shop.fleet["h2"], "status", code=1)
    assert "stays on h1, which is down" in ringfleet(shop.fleet["h2"], "rollback", "shop", "--yes")
    assert running(shop.fleet[shop.fleet.row("shop").owner]) == FORMER


@pytest.mark.parametrize("labels", [{}, pytest.param(ALLOWED, marks=pytest.mark.extended)], ids=["ordinary", "with data"])
@pytest.mark.parametrize("reboots", [pytest.param(False, marks=pytest.mark.extended), True])
def test_killed_at_each_step_of_going_back(labels, reboots, monkeypatch):
    shop = Shop(labels=labels)
    for step in kill_at_each_step(monkeypatch):
        crashes = shop.host.crashes
        shop.up("crashing:2")
        if step and reboots:
            shop.fleet.run_until(lambda crashes=crashes: shop.host.crashes > crashes)
            power_off(shop.host)
            power_on(shop.host)
        assert "web:1 runs again" in shop.result().message, step
        assert "web:1 runs again" in shop.problems()["deployment-failed"], step
        assert (running(shop.host), shop.fleet.row("shop").locked_by) == (FORMER, ""), step


@pytest.mark.extended
def test_the_watcher_of_a_replica_is_killed_at_each_step(monkeypatch):
    shop = Shop(labels={"ringfleet.replicas": "2"})
    for step in kill_at_each_step(monkeypatch):
        shop.up("broken:2")
        assert "again" in shop.result().message, step
        assert [running(each) for each in shop.fleet.hosts.values() if states(each)] == [FORMER] * 2, step
