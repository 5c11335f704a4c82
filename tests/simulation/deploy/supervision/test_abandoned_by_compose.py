# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plain Compose ends while it replaces a container, and leaves one with a temporary name."""

from __future__ import annotations

from unittest.mock import Mock

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineError
from simulator.fixtures.command_line import ringfleet
from simulator.fixtures.exclusive import power_off, power_on
from simulator.fixtures.project import states
from simulator.fixtures.supervision import COPIES, DB, WEB, Shop

TEMPORARY = f"{'a' * 12}_{WEB}"


def test_it_starts_again_after_a_reboot():
    shop = Shop(None, COPIES)
    shop.up("web:2", 1)
    shop.fleet.run(2)
    power_off(shop.host)
    shop.fleet.run(10)
    power_on(shop.host)
    shop.fleet.run_until(lambda: states(shop.host) == {DB: "running", WEB: "running"}, 60)
    assert shop.engine.inspect(WEB)["Config"]["Image"] == "web:1"
    shop.fleet.run_until(lambda: not shop.fleet.row("shop").change, 30)


@pytest.mark.parametrize("steps, web, problems", [(1, "running", set()), (3, "created", {"deployment-failed"})], ids=["created", "old one removed"])
def test_the_fleet_looks_after_it_again_after_ctrl_c(steps, web, problems):
    shop = Shop(None, COPIES)
    shop.up("web:2", steps)
    shop.fleet.run(240)
    assert TEMPORARY in states(shop.host), "Compose may still be at work"
    assert "UNDER WAY: host h1: the containers of shop are being replaced" in ringfleet(shop.fleet["h2"], "status", code=0)
    shop.fleet.run(120)
    assert states(shop.host) == {DB: "running", WEB: web}
    assert not shop.fleet.row("shop").change
    assert shop.problems().keys() & {"deployment-failed"} == problems


@pytest.mark.parametrize("labels", [None, COPIES])
@pytest.mark.parametrize("then", ["nothing", "all are stopped", "reboot"])
def test_what_compose_has_stopped_is_a_problem_until_it_runs(labels, then):
    shop = Shop(None, labels)
    shop.up("web:2", 2)
    if then == "all are stopped":
        shop.engine.stop(DB, 1)
    shop.fleet.run(60)
    if then == "reboot":
        power_off(shop.host)
        power_on(shop.host)
    shop.fleet.run(400)
    assert (states(shop.host)[WEB], "container-down" in shop.problems()) in [("exited", True), ("running", False)]
    for name, state in states(shop.host).items():
        if state != "running":
            shop.engine.start(name)
    shop.fleet.run(60)
    assert not shop.problems()


def test_it_is_a_problem_if_docker_refuses_to_remove_the_container(monkeypatch):
    shop = Shop(None)
    shop.up("web:2", 1)
    monkeypatch.setattr(shop.engine, "remove", Mock(side_effect=EngineError("device busy")))
    shop.fleet.run(620)
    assert "are being replaced" in shop.problems()["version-not-recorded"]


def test_the_old_name_of_compose_v1_comes_back():
    shop = Shop(None)
    shop.engine.stop(WEB, 1)
    shop.engine.rename(WEB, f"{shop.engine.inspect(WEB)['Id'][:12]}_{WEB}")
    shop.fleet.run(330)
    assert states(shop.host) == {DB: "running", WEB: "exited"}


def test_a_host_that_has_lost_it_meanwhile_keeps_no_rollback_waiting():
    shop = Shop(None, {**COPIES, "ringfleet.standby.failover": "fast"})
    shop.fleet.run(60)
    shop.up("web:2", 1)
    power_off(shop.host)
    shop.fleet.run_until(lambda: shop.fleet.row("shop").owner != "h1", 200)
    power_on(shop.host)
    shop.fleet.run(60)
    assert shop.host.call("history.arriving", name="shop") == {"is_new": False}


def test_a_stop_of_another_service_just_before_a_deployment_is_no_failure():
    shop = Shop(None)
    shop.engine.start(shop._create("shop-worker-1", "worker", "worker:1", {}))
    shop.fleet.run(30)
    shop.engine.stop("shop-worker-1", 1)
    shop.up("web:2", 2)
    shop.fleet.run(4)
    shop.engine.remove(WEB)
    shop.engine.rename(TEMPORARY, WEB)
    shop.engine.start(WEB)
    shop.fleet.run(60)
    assert (shop.fleet.row("shop").stopped, shop.problems()) == (("shop-worker-1",), {})
