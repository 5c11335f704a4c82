# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What is known about the version of a service outlasts other commands, moves and failovers."""

from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.rpc.deployment import Service
from simulator.fake_images import image_of
from simulator.fixtures.command_line import ringfleet
from simulator.fixtures.deploying import Command
from simulator.fixtures.exclusive import power_off
from simulator.fixtures.history import ROWS, restore, running
from simulator.fixtures.project import states
from simulator.fixtures.supervision import ALLOWED, BACK, COPIES, DB, WEB, Shop

UNCHANGED = {"db": Service(), "web": Service(update_config=BACK)}


def deafen(shop):
    shop.host.namespaces.listening[shop.engine.inspect(WEB)["State"]["Pid"]] = frozenset()


def owner(shop):
    return shop.fleet[shop.fleet.row("shop").owner]


def begin_watch(shop, image):
    command = Command(shop, image)
    assert command.wait_for_compose()
    shop.up(image)
    command.call("follow", ident=command.begun["id"], report="succeeded")
    return command


def restart_db(shop):
    shop.fleet.run_until(lambda: shop.host.call("compose.is_free", host="h1", name="shop", replaces=True), 200)
    command = Command(shop, "", "never", {"db": Service(False, True), "web": Service(False, False, {}, shop.update_config, True)})
    assert command.wait_for_compose()
    shop.engine.restart(DB, 1)
    assert command.end() == "done"


def watchtower(shop, name=DB):
    box = shop.engine.inspect(name)
    shop.engine.remove_running(name)
    shop.engine.start(shop.engine._make(name, box["Config"], box["HostConfig"], box["NetworkSettings"]["Networks"]))


def wait_for_move(shop):
    shop.fleet.run_until(lambda: owner(shop) is not shop.host and not shop.fleet.row("shop").move, 400)


def drain(shop):
    ringfleet(shop.fleet["h2"], "drain", "h1")
    wait_for_move(shop)


def failover(shop):
    power_off(shop.host)
    wait_for_move(shop)


@pytest.mark.parametrize("deploy", [begin_watch, Shop.up])
def test_the_watch_goes_on_after_a_command_for_another_service(deploy):
    shop = Shop(has_check=False)
    deploy(shop, "web:2")
    deafen(shop)
    shop.fleet.run(10)
    restart_db(shop)
    assert "web:1 runs again" in shop.result().message


@pytest.mark.parametrize("deploy", [begin_watch, Shop.up])
def test_a_person_can_cancel_the_watch(deploy):
    shop = Shop()
    deploy(shop, "broken:2")
    shop.fleet.run(10)
    operations = shop.host.watcher.operations
    operations.cancel(operations.all()[-1].id)
    assert (shop.result().outcome, len(operations.all())) == ("cancelled", 1)


@pytest.mark.parametrize("event", [drain, failover])
def test_the_watch_goes_on_at_the_next_host(event):
    shop = Shop({**BACK, "monitor": "120s"})
    shop.up("web:2")
    shop.fleet.run(15)
    event(shop)
    shop.fleet.run(25)
    owner(shop).engine.hang(WEB)
    shop.fleet.run(90)
    assert "web:1 runs again" in shop.problems()["deployment-failed"]
    assert running(owner(shop))[WEB] == "web:1"


@pytest.mark.parametrize("event", [restart_db, watchtower, drain, failover])
def test_a_service_that_was_not_started_is_a_problem_until_it_runs(event):
    shop = Shop(None)
    command = Command(shop, "web:2")
    assert command.wait_for_compose()
    shop.up("web:2", 4)
    assert command.end("failed") == "failed" and shop.problems()
    event(shop)
    shop.fleet.run(90)
    assert states(owner(shop))[WEB] == "created" and "deployment-failed" in shop.problems()
    owner(shop).engine.start(WEB)
    shop.fleet.run(70)
    assert "deployment-failed" not in shop.problems()


@pytest.mark.parametrize("event", [restart_db, watchtower])
def test_a_tag_that_is_not_followed_is_a_problem_until_its_service_is_deployed(event):
    shop = Shop()
    shop.engine.add_image(image_of("bad:1"))
    shop.engine.tag("web:1", "web:latest")
    shop.up("web:latest")
    shop.result()
    shop.engine.tag("bad:1", "web:latest")
    watchtower(shop, WEB)
    shop.engine.hang(WEB)
    shop.result()
    event(shop)
    shop.fleet.run(40)
    assert "no longer follows" in shop.problems()["deployment-failed"]
    assert (Command(shop, "web:3").run(), shop.problems()) == ("done", {})


@pytest.mark.parametrize(("recovers", "expected"), [(False, ("web:1", "first")), (True, ("web:2", "second"))])
def test_a_rollback_skips_a_failed_version_unless_it_has_recovered(recovers, expected):
    shop = Shop(labels=COPIES, has_check=False)
    command = begin_watch(shop, "web:2")
    deafen(shop)
    assert command.end() == "failed"
    shop.host.host_files.write(ROWS, "second")
    restart_db(shop)
    assert "deployment-failed" in shop.problems()
    if recovers:
        shop.host.namespaces.listening.clear()
    shop.fleet.run(90)
    assert Command(shop, "crashing:3").run() == "failed"
    shop.fleet.run(10)
    restore(shop.fleet, rollback=True, with_data=True)
    assert (running(shop.host)[WEB], shop.host.host_files.content[ROWS]) == expected


def test_a_retry_fails_again_without_a_copy_and_interrupts_no_migration():
    shop = Shop(labels=ALLOWED, has_check=False)
    assert Command(shop, "web:1", services=UNCHANGED).begun == {}
    shop.up("web:2")
    deafen(shop)
    assert shop.result().outcome == "failed"
    retry = Command(shop, "web:2", services=UNCHANGED)
    assert retry.wait_for_compose()
    assert (retry.end(), retry.notes, running(shop.host)[WEB]) == ("failed", [], "web:2")


def test_a_bad_version_goes_back_although_watchtower_has_replaced_another_service():
    shop = Shop()
    shop.up("broken:2")
    shop.fleet.run(10)
    watchtower(shop)
    shop.fleet.run(120)
    assert "web:1 runs again" in shop.problems()["deployment-failed"]
