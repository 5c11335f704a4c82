# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A bad version takes itself back, if its user has asked for that."""

from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cli.compose_replicas import AllReplicas
from ansible_collections.ringfleet.core.plugins.module_utils.deploy.supervision.failure import (
    ComposeEnd,
)
from ansible_collections.ringfleet.core.plugins.module_utils.rpc import client
from simulator.fake_images import image_of
from simulator.fixtures.command_line import connect
from simulator.fixtures.history import COMPOSE, ROWS, restore, running, skip
from simulator.fixtures.supervision import ALLOWED, CONFIG, COPIES, DB, SECRET, WEB, Shop

FORMER = {DB: "db:1", WEB: "web:1"}


def test_only_the_bad_service_goes_back_and_the_data_stays():
    shop = Shop(labels=ALLOWED)
    database = shop.engine.inspect(DB)
    shop.edit("broken:2")
    shop.begin()
    shop.up("broken:2")
    shop.host.host_files.write(ROWS, "migrated")
    shop.end = ComposeEnd.SUCCEEDED
    ended = shop.result()
    assert (ended.outcome, ended.message.splitlines()[:2]) == ("failed", [
        "web did not become healthy within 60 s.",
        "web:1 runs again, with the present data. To take the data back too: ringfleet rollback shop --with-data"])
    assert (running(shop.host), shop.held, shop.host.host_files.content[ROWS]) == (FORMER, [["web"]], "migrated")
    assert shop.engine.inspect(database["Id"])["State"]["StartedAt"] == database["State"]["StartedAt"]
    assert "web:1" in shop.host.host_files.content[COMPOSE]
    assert shop.host.watcher.supervisor.log_of(ended.id) == SECRET
    problems = shop.problems()
    assert list(problems) == ["deployment-failed"] and "web:1 runs again" in problems["deployment-failed"]
    assert SECRET not in f"{problems} {ended}"
    shop.fleet.run(30)
    restore(shop.fleet, rollback=True, with_data=True)
    assert (running(shop.host), shop.host.host_files.content[ROWS], shop.problems()) == (FORMER, "first", {})


@pytest.mark.parametrize("options", [{}, {"labels": ALLOWED}, {"history_percent": 0}], ids=["ordinary", "exclusive", "without history"])
def test_a_crash_after_plain_compose_brings_the_last_good_version(options):
    shop = Shop(**options)
    shop.up("web:2")
    assert shop.result().outcome == "done"
    for _again in range(2):
        shop.up("crashing:3")
        assert "web has crashed" in shop.result().message
        assert running(shop.host) == {DB: "db:1", WEB: "web:2"}
    skip(shop.fleet, 3600)
    assert (shop.problems(), len(shop.host.watcher.operations.all())) == ({}, 3)


def test_the_first_container_goes_back_with_its_anonymous_volume(monkeypatch):
    monkeypatch.setattr("simulator.fixtures.supervision.WEB", "blog")
    shop = Shop(labels=ALLOWED, mounts=[{"Type": "volume", "Target": "/html"}])

    def volume():
        return next(each for each in shop.engine.inspect("blog")["Mounts"] if each["Destination"] == "/html")

    shop.host.host_files.write(volume()["Source"] + "/upload", "picture")
    shop.mounts = [{"Type": "volume", "Target": "/html", "Source": volume()["Name"]}]
    shop.host.call("lock.take", name="shop", by="ada", reason="work", for_s=600)
    for _again in range(2):
        assert "web:1 runs again" in shop.deploy("crashing:2", ComposeEnd.SUCCEEDED).message
        assert shop.host.host_files.content[volume()["Source"] + "/upload"] == "picture"
        assert (list(shop.problems()), shop.fleet.row("shop").locked_by) == (["deployment-failed"], "ada")
        shop.mounts[0]["Source"] = volume()["Name"]


def test_a_pruned_image_comes_from_the_history():
    shop = Shop()
    shop.up("crashing:2")
    shop.engine.remove_image("web:1")
    assert "web:1 runs again" in shop.result().message


def test_a_former_version_that_fails_too_is_tried_once():
    shop = Shop()
    shop.up("web:2")
    shop.engine.hang(WEB, 100)
    assert "It was not taken back: it did not become healthy" in shop.result().message
    shop.fleet.run(90)
    assert (running(shop.host), len(shop.host.watcher.operations.all())) == ({DB: "db:1", WEB: "web:2"}, 1)


def test_a_project_with_data_needs_the_label():
    shop = Shop(labels=COPIES)
    assert "lacks the label ringfleet.auto_rollback=true" in shop.deploy("broken:2", ComposeEnd.SUCCEEDED).message
    assert running(shop.host)[WEB] == "broken:2"
    assert "web (broken:2, new) runs" in shop.problems()["deployment-failed"]
    assert shop.deploy("web:3", ComposeEnd.SUCCEEDED).outcome == "done"
    assert shop.problems() == {}


def test_a_container_that_may_be_migrating_is_not_interrupted():
    shop = Shop(labels=ALLOWED, has_check=False)
    shop.up("web:2")
    shop.host.namespaces.listening[shop.engine.inspect(WEB)["State"]["Pid"]] = frozenset()
    assert "web may still be starting" in shop.result().message
    assert (running(shop.host)[WEB], list(shop.problems())) == ("web:2", ["deployment-failed"])
    shop.host.namespaces.listening.clear()
    assert shop.problems() == {}


@pytest.mark.parametrize(("action", "outcome"), [("pause", "failed"), ("continue", "done")])
def test_other_actions_keep_the_version(action, outcome):
    shop = Shop({"failure_action": action})
    assert (shop.deploy("broken:2", ComposeEnd.SUCCEEDED).outcome, running(shop.host)[WEB]) == (outcome, "broken:2")


def test_a_hurried_second_deployment_wins_and_goes_back_past_the_first():
    shop = Shop()
    shop.up("web:2")
    shop.fleet.run(10)
    shop.deploy("broken:3", ComposeEnd.SUCCEEDED)
    assert ([each.outcome for each in shop.host.watcher.operations.all()], running(shop.host)) == (["cancelled", "failed"], FORMER)


def test_a_stop_by_a_person_is_no_crash():
    shop = Shop()
    shop.up("web:2")
    shop.fleet.run(10)
    shop.engine.stop(WEB, 1)
    assert (shop.result().outcome, shop.engine.inspect(WEB)["State"]["Status"]) == ("cancelled", "exited")


def test_a_restart_with_a_bad_file_brings_the_former_file():
    shop = Shop()
    shop.host.host_files.edit(CONFIG, "bad")
    shop.begin()
    shop.engine.restart(WEB, 1)
    shop.engine.hang(WEB)
    shop.end = ComposeEnd.SUCCEEDED
    assert "The replaced files are kept as /srv/shop/.web.conf" in shop.result().message
    assert (shop.host.host_files.content[CONFIG], shop.held) == ("good", [["web"]])


def test_watchtower_cannot_bring_the_bad_image_again():
    shop = Shop()

    def watchtower():
        box = shop.engine.inspect(WEB)
        if box["Config"]["Image"] == "web:latest" and box["Image"] != shop.engine.image("bad:1")["Id"]:
            shop.engine.tag("bad:1", "web:latest")
            shop.engine.remove_running(WEB)
            shop.engine.start(shop.engine._make(WEB, box["Config"], box["HostConfig"], box["NetworkSettings"]["Networks"]))
            shop.engine.hang(WEB)

    shop.engine.add_image(image_of("bad:1"))
    shop.engine.tag("web:1", "web:latest")
    shop.up("web:latest")
    shop.result()
    # The containers that the fleet creates have a label, which Watchtower copies.
    shop.up("crashing:2")
    shop.result()
    watchtower()
    assert "no longer follows its tag" in shop.result().message
    returned = shop.engine.inspect(WEB)
    watchtower()
    skip(shop.fleet, 7200)
    assert (shop.engine.inspect(WEB)["Id"], returned["Image"]) == (returned["Id"], shop.engine.image("web:1")["Id"])
    assert list(shop.problems()) == ["deployment-failed"]


@pytest.mark.parametrize("action, padding", [("Rollback", 0), ("rollback", 5 << 20)], ids=["a capital letter", "a large Compose file"])
def test_the_policy_is_followed_however_it_is_written(action, padding):
    shop = Shop({"failure_action": action})
    shop.up("broken:2")
    shop.host.host_files.edit(COMPOSE, "{" + " " * padding + shop.host.host_files.content[COMPOSE][1:])
    shop.result()
    assert shop.engine.inspect(WEB)["Image"] == shop.engine.image("web:1")["Id"]


@pytest.mark.parametrize("update_config, spelling", [({"failure_action": "rolback"}, "continue, pause or rollback"), ({"monitor": "${UNSET}"}, "30s")])
def test_an_unknown_value_in_a_policy_is_a_problem(update_config, spelling):
    shop = Shop(update_config)
    shop.up("web:2")
    assert spelling in shop.problems()["deployment-unwatched"]


def test_a_policy_that_cannot_be_read_is_a_problem():
    shop = Shop()
    shop.up("web:2")
    shop.host.host_files.edit(COMPOSE, "web:\n  update_config: [")
    assert list(shop.problems()) == ["deployment-unwatched"]


@pytest.mark.parametrize("image", ["broken:2", "crashing:2"])
def test_replicas_go_back_and_the_command_shows_the_log(image, monkeypatch):
    shop, said = Shop(labels={"ringfleet.replicas": "3"}), []
    connect(monkeypatch, shop.host)

    def command(wanted):
        monkeypatch.setattr(AllReplicas, "_compose", lambda *_arguments: shop.up(wanted) or 0)
        return AllReplicas(client.Client(), "shop", print, said.append).run("up", [])

    assert command(image) == 1
    assert "web:1" in said[-2] and SECRET in said[-1], said
    assert [running(each) for each in shop.fleet.hosts.values()] == [FORMER] * 3
    assert list(shop.problems()) == ["deployment-failed"]
    assert command("web:3") == 0
    assert ([running(each)[WEB] for each in shop.fleet.hosts.values()], shop.problems()) == (["web:3"] * 3, {})
