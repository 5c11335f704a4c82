# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The row has the last good version for as long as the present one has not passed."""

from __future__ import annotations

import pytest
from simulator.fake_guard import exit_process
from simulator.fixtures.command_line import ringfleet
from simulator.fixtures.deploying import Command
from simulator.fixtures.exclusive import power_off
from simulator.fixtures.supervision import BACK, COPIES, DB, WEB, Shop


def fail_over(shop):
    power_off(shop.host)
    shop.fleet.run_until(lambda: shop.fleet.row("shop").owner != "h1" and not shop.fleet.row("shop").move, 400)
    shop.host = shop.fleet[shop.fleet.row("shop").owner]
    shop.engine = shop.host.engine


@pytest.mark.parametrize("history_percent", [0, 20])
@pytest.mark.parametrize("image, is_kept", [("web:2", False), ("broken:2", True), ("crashing:2", True)])
def test_the_row_has_the_former_version_until_the_new_one_passes(image, is_kept, history_percent):
    shop = Shop({"failure_action": "pause", "monitor": "20s"}, history_percent=history_percent)
    former = shop.fleet.row("shop")
    assert (former.good, former.watch) == ({}, {})
    shop.up(image)
    shop.fleet.run(8)
    assert shop.fleet.row("shop").good["spec_hash"] == former.spec_hash
    shop.fleet.run(120)
    assert shop.fleet.row("shop").good.get("spec_hash") == (former.spec_hash if is_kept else None)


def test_the_next_host_watches_a_version_whose_host_dies_as_soon_as_the_row_names_it():
    shop = Shop()
    former, command = shop.fleet.row("shop").spec_hash, Command(shop, "broken:2")
    assert command.wait_for_compose()
    # The periodic task, which also writes the watch, is late.
    shop.host.watcher.supervisions._last_pass = type("NoPass", (), {"last_run_at": None})
    shop.up("broken:2")
    command.call("follow", ident=command.begun["id"], report="succeeded")
    shop.fleet.run_until(lambda: shop.fleet.row("shop").spec_hash != former)
    shop.fleet.run(15)
    fail_over(shop)
    shop.fleet.run_until(lambda: "web:1" in [box["Config"]["Image"] for box in shop.engine.boxes.values()], 300)


def test_the_next_host_goes_back_past_a_version_that_was_never_healthy():
    shop = Shop(None)
    shop.up("broken:2")
    shop.fleet.run(30)
    fail_over(shop)
    shop.fleet.run(30)
    shop.update_config = dict(BACK)
    shop.up("broken:3")
    assert "web:1 runs again" in shop.result().message
    assert shop.engine.inspect(WEB)["Config"]["Image"] == "web:1"


def test_a_version_whose_service_has_crashed_and_stays_down_is_not_good():
    shop = Shop(None, COPIES, has_check=False)
    shop.engine.remove_running(WEB)
    ident = shop._create(WEB, "web", "crashing:2", {"ringfleet.restart": "no"})
    shop.engine.start(ident)
    shop.fleet.run(150)
    assert shop.fleet.row("shop").failed == (WEB,)
    assert shop.host.watcher.timelines.known["shop"].point.health == "never healthy"


@pytest.mark.parametrize("has_check", [True, False])
def test_a_failover_does_not_make_a_crash_loop_healthy(has_check):
    shop = Shop(None, has_check=has_check)
    shop.up("crashing:2")
    shop.fleet.run(95)
    fail_over(shop)
    shop.fleet.run(120)
    shop.up("broken:3")
    shop.fleet.run(30)
    assert "web:1" in shop.host.call("history.plan", name="shop", rollback=True)["point"]["version"]


@pytest.mark.parametrize("has_check", [True, False])
def test_the_way_back_passes_over_a_version_that_has_crashed_in_its_first_minute(has_check):
    shop = Shop(None, has_check=has_check)
    shop.up("crashing:2")
    shop.fleet.run(95)
    shop.update_config = dict(BACK)
    shop.up("crashing:3")
    assert "web:1 runs again" in shop.result().message


@pytest.mark.parametrize("image, then", [("crashing:2", ""), ("broken:2", ""), ("broken:2", "all stop"), ("broken:2", "failover")])
def test_stopping_a_bad_service_does_not_make_its_version_good(image, then):
    shop = Shop(None)
    shop.up(image)
    shop.fleet.run(45)
    for name in (WEB, DB) if then == "all stop" else (WEB,):
        shop.engine.stop(name, 1)
    shop.fleet.run(80)
    if then == "failover":
        fail_over(shop)
        shop.fleet.run(80)
    elif then:
        shop.engine.start(DB)
    assert shop.host.watcher.timelines.known["shop"].point.health == "never healthy"
    shop.update_config = dict(BACK)
    shop.up("broken:3")
    assert "web:1 runs again" in shop.result().message


@pytest.mark.parametrize("crashes_after_s", [0, 20])
def test_a_version_that_a_person_has_rolled_back_does_not_return(crashes_after_s):
    shop = Shop(None)
    shop.up("web:2")
    shop.fleet.run(90)
    ringfleet(shop.host, "rollback", "shop", "--yes")
    shop.fleet.run(crashes_after_s)
    exit_process(shop.engine, shop.engine.inspect(WEB)["Id"], 1)
    shop.fleet.run(30)
    shop.update_config = dict(BACK)
    shop.up("broken:3")
    assert "web:1 runs again" in shop.result().message


def test_a_stop_before_the_first_crash_does_not_end_the_probation():
    shop = Shop(None)
    shop.up("crashing:2")
    shop.fleet.run(8)
    shop.engine.stop(WEB, 1)
    shop.fleet.run(70)
    shop.engine.start(WEB)
    shop.fleet.run(30)
    assert shop.host.watcher.standings.of("shop").good.images[WEB] == "web:1"


def test_a_deployment_in_the_second_after_a_rollback_goes_back_to_that_version():
    shop = Shop()
    shop.up("web:2")
    shop.fleet.run(90)
    ringfleet(shop.host, "rollback", "shop", "--yes")
    shop.up("broken:3")
    assert "web:1 runs again" in shop.result().message
