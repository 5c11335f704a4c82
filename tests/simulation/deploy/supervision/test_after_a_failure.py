# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What people are told after a failed deployment, and how they go on."""

from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import FilesError
from ansible_collections.ringfleet.core.plugins.module_utils.rpc.deployment import Service
from simulator.fixtures.deploying import Command
from simulator.fixtures.history import COMPOSE, running
from simulator.fixtures.notifications import notifying, told
from simulator.fixtures.project import FOLDER, states
from simulator.fixtures.supervision import BACK, CONFIG, DB, SECRET, WEB, Shop


@pytest.mark.parametrize("image", ["broken:2", "crashing:2"])
def test_a_failed_deployment_causes_one_notification(image):
    shop = Shop()
    before = len(told(notifying(shop.fleet)))
    assert Command(shop, image).run() == "failed"
    shop.fleet.run(400)
    [message] = map(str, told(shop.fleet)[before:])
    assert "web:1 runs again" in message and SECRET not in message


def test_a_command_that_compose_refuses_is_no_problem():
    shop = Shop()
    command = Command(shop, "web:1")
    assert command.wait_for_compose()
    assert (command.end("failed"), shop.problems()) == ("failed", {})


@pytest.mark.parametrize("stopped", [[WEB], [WEB, DB]])
def test_a_service_that_the_deployment_has_started_runs_again(stopped):
    shop = Shop()
    for each in stopped:
        shop.engine.stop(each, 1)
    shop.fleet.run(30)
    command = Command(shop, "crashing:2")
    assert command.wait_for_compose()
    if DB in stopped:
        shop.engine.start(DB)
    shop.up("crashing:2")
    command.end()
    assert "web:1 runs again" in shop.problems()["deployment-failed"]
    assert states(shop.host) == {DB: "running", WEB: "running"}


def test_continue_applies_only_to_its_own_service():
    shop = Shop()
    command = Command(shop, "broken:2", services={
        "db": Service(True, True, {}, {"failure_action": "continue", "monitor": "30s"}), "web": Service(True, True, {}, BACK, True)})
    assert command.wait_for_compose()
    shop.engine.restart(DB, 1)
    shop.up("broken:2")
    command.call("follow", ident=command.begun["id"], report="succeeded")
    shop.fleet.run(15)
    shop.engine.hang(DB)
    assert (command.end(), running(shop.host)[WEB]) == ("failed", "web:1")


def test_another_host_may_replace_files_that_went_back_but_no_edit():
    shop = Shop()
    there = shop.host.host_files
    good = there.content[COMPOSE]

    def send(image, config):
        wanted = {COMPOSE: good.replace("web:1", image), CONFIG: config}
        for path, text in wanted.items():
            shop.fleet["h2"].host_files.edit(path, text)
        shop.fleet["h2"].call("compose.send", name="shop", host="h1", folder=FOLDER, named=[COMPOSE], used=[CONFIG])
        assert {path: there.content[path] for path in wanted} == wanted

    send("web:1", "good")
    for image in ("crashing:2", "crashing:2", "crashing:3"):
        send(image, f"for {image}")
        assert (Command(shop, image).run(), there.content[COMPOSE], there.content[CONFIG]) == ("failed", good, "good")
        shop.fleet.run(10)
    there.edit(COMPOSE, "edited")
    with pytest.raises(FilesError):
        send("web:4", "mended")


def test_a_host_without_a_replica_may_replace_files_that_went_back():
    shop = Shop(labels={"ringfleet.replicas": "2"})
    [idle] = [each for each in shop.fleet.hosts.values() if not states(each)]
    there = shop.host.host_files
    good = there.content[COMPOSE]

    def send(image):
        idle.host_files.edit(COMPOSE, good.replace("web:1", image))
        idle.call("compose.send", name="shop", host="h1", folder=FOLDER, named=[COMPOSE], used=[])
        assert image in there.content[COMPOSE]

    send("web:1")
    for _again in range(2):
        send("broken:2")
        shop.up("broken:2")
        assert "web:1 run again" in shop.result().message and there.content[COMPOSE] == good
    send("web:3")
