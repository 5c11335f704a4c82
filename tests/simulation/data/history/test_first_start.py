# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A restored database replays its log. Meanwhile its check fails, and its clients crash."""

from __future__ import annotations

import pytest
from simulator.fake_guard import exit_process
from simulator.fixtures.history import begin, new_fleet, restore
from simulator.fixtures.project import HEALTH, states, up

SERVICES = {"db": ("db:1", "", {"healthcheck": HEALTH}), "web": ("web:1", "db:service_started:false", {})}


def restoring():
    """Returns when the new containers run."""
    fleet = new_fleet()
    up(fleet["h1"], SERVICES)
    fleet.run(30)
    engine, progress = fleet["h1"].engine, begin(fleet, to="latest")
    engine.health_s = 20
    fleet.run_until(lambda: progress()["message"] == "waiting until it is healthy" and states(fleet["h1"])["shop-web-1"] == "running")
    return fleet, engine, progress


@pytest.mark.parametrize("crashes, outcome", [(1, "done"), (20, "failed")])
def test_a_client_that_crashes_is_started_again_and_must_then_keep_running(crashes, outcome):
    fleet, engine, progress = restoring()
    for _crash in range(crashes):
        if progress()["outcome"] == "open":
            exit_process(engine, engine.inspect("shop-web-1")["Id"], 1)
            fleet.run(25)
    fleet.run_until(lambda: progress()["outcome"] != "open")
    assert progress()["outcome"] == outcome, progress()


def test_a_check_may_fail_for_a_while():
    fleet, engine, progress = restoring()
    engine.hang("shop-db-1")
    fleet.run(30)
    engine._hangs.clear()
    fleet.run(5)
    assert progress()["outcome"] == "done", progress()


def test_an_application_that_returns_unhealthy_gets_all_its_containers_started():
    fleet = new_fleet()
    host = fleet["h1"]
    up(host)
    fleet.run(30)
    for name in list(states(host)):
        host.engine.remove_running(name)
    fleet.run_until(lambda: not fleet.row("shop").owner)
    host.engine.health_s = 1000
    assert "is back on h1, but" in restore(fleet, "failed", to="latest")
    assert set(states(host).values()) == {"running"}
