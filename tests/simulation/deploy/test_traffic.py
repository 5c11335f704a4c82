# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Who gets the connections at each step of a deployment, also if it is interrupted."""

from __future__ import annotations

import pytest
from simulator.fixtures.deploying import START_FIRST, Command, directed, twins
from simulator.fixtures.history import running
from simulator.fixtures.kills import kill_at_each_step
from simulator.fixtures.supervision import ALLOWED, BACK, DB, SECRET, WEB, Shop
from simulator.fixtures.variants import variants


def process(shop):
    return shop.engine.inspect(WEB)["State"]["Pid"]


def slow_start(shop):
    """Deploys web:2, which does not listen yet."""
    command = Command(shop, "web:2")
    assert command.wait_for_compose()
    shop.fleet.run(3)
    assert directed(shop) == {"web": []}
    shop.up("web:2")
    shop.host.namespaces.listening[process(shop)] = frozenset()
    assert command.end() == "done"
    return command


def test_connections_wait_for_the_port_but_the_command_does_not():
    shop = Shop(None)
    assert slow_start(shop).notes == ["shop: web changes from web:1 to web:2."]
    shop.fleet.run(15)
    assert directed(shop) == {"web": []}
    shop.host.namespaces.listening.clear()
    shop.fleet.run(2)
    assert (directed(shop), shop.result().outcome, shop.problems()) == ({}, "done", {})


def test_the_wait_has_a_limit():
    shop = Shop(None)
    slow_start(shop)
    shop.fleet.run(60)
    assert directed(shop) == {}


def test_the_next_deployment_lets_waiting_clients_go_first_but_not_for_long():
    shop = Shop(None)
    command = slow_start(shop)
    assert (Command(shop, "web:3").begun, command.call("is_free", name="shop", replaces=False)) == ({"is_busy": True}, True)
    shop.fleet.run_until(lambda: command.call("is_free", name="shop", replaces=True), 35)
    assert Command(shop, "web:3").run() == "done"


def test_after_a_restart_the_same_container_gets_them_back():
    shop = Shop(None)
    assert Command(shop, "web:1").wait_for_compose()
    shop.engine.restart(WEB, 1)
    shop.fleet.run(2)
    assert directed(shop) == {}


def test_a_twin_serves_beside_the_database():
    shop = Shop(START_FIRST, ALLOWED)
    database, command = shop.engine.inspect(DB)["State"], Command(shop, "web:2")
    assert command.wait_for_compose() and directed(shop) == {"web": twins(shop)} != {"web": []}
    shop.up("web:2")
    assert (command.end(), twins(shop), directed(shop), shop.problems()) == ("done", [], {}, {})
    assert shop.engine.inspect(DB)["State"]["StartedAt"] == database["StartedAt"]


@pytest.mark.parametrize("image", ["broken:2", "crashing:2"])
def test_a_bad_twin_gets_no_connection(image, monkeypatch):
    shop = Shop(START_FIRST)
    monkeypatch.setattr(shop.host.watcher.traffic_switch, "direct", lambda *told: pytest.fail(str(told)))
    before, command = process(shop), Command(shop, image)
    assert (command.run(), command.answer["log"], process(shop), twins(shop)) == ("failed", SECRET, before, [])
    assert SECRET not in str(shop.result()) and len(shop.problems()) == 1


def test_a_tolerated_bad_twin_gets_none_from_a_restarted_watcher():
    shop = Shop({**START_FIRST, "failure_action": "continue"})
    assert Command(shop, "broken:2").wait_for_compose()
    shop.host.boot()
    shop.fleet.run(10)
    assert (directed(shop), len(twins(shop))) == ({"web": []}, 1)


def test_an_exclusive_application_never_runs_twice():
    command = Command(Shop(START_FIRST, {"ringfleet.exclusive": "true"}), "web:2")
    assert (command.begun["twins"], command.run()) == ([], "done")
    assert "web stops first, because the application has the label ringfleet.exclusive." in command.notes


@variants("steps", range(6), regular=(3,))
@pytest.mark.parametrize("update_config", [None, START_FIRST])
@pytest.mark.parametrize("reboots", [False, True])
def test_a_command_that_falls_silent_leaves_one_version_and_nothing_held(update_config, steps, reboots):
    shop = Shop(update_config, ALLOWED)
    assert Command(shop, "web:2").wait_for_compose()
    shop.up("web:2", steps)
    if reboots:
        shop.engine.halt()
        shop.engine.come_up()
        shop.host.boot()
    result, image = shop.result(), "web:2" if steps == 5 and not update_config else "web:1"
    assert (result.outcome, running(shop.host), directed(shop), twins(shop)) == ("failed", {DB: "db:1", WEB: image}, {}, [])
    assert image in str(shop.problems())


@pytest.mark.parametrize("update_config, kind", [(START_FIRST, "web"), (BACK, "crashing"), pytest.param(START_FIRST, "crashing", marks=pytest.mark.extended)])
def test_the_watcher_is_killed_at_each_step(monkeypatch, update_config, kind):
    shop = Shop({**update_config, "monitor": "2s" if kind == "web" else "20s"}, ALLOWED)
    for number, step in enumerate(kill_at_each_step(monkeypatch), 2):
        outcome = Command(shop, f"{kind}:{number}").run()
        shop.result()
        assert (outcome, running(shop.host)[WEB]) == (("done", f"web:{number}") if kind == "web" else ("failed", "web:1")), step
        assert (directed(shop), twins(shop)) == ({}, []), step


def test_connections_wait_if_the_twin_has_another_port():
    shop = Shop(START_FIRST)
    command = Command(shop, "web:2")
    command.wait_for("start-twins")
    command.start_twin()
    shop.host.namespaces.listening[shop.engine.inspect(twins(shop)[0])["State"]["Pid"]] = frozenset({3000})
    assert command.wait_for("run-compose", "twins-started")
    assert {each.targets for each in shop.host.watcher.traffic_switch._switched["shop"].plan.for_host()} == {()}
