# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A rollback undoes the last deployment, however it was made and however soon the command follows."""

from __future__ import annotations

import pytest
from simulator.fake_engine import LABEL_LIFE
from simulator.fake_images import image_of
from simulator.fixtures import ledger, replicas
from simulator.fixtures.command_line import ringfleet
from simulator.fixtures.exclusive import power_off
from simulator.fixtures.history import COMPOSE, CONTAINER, ROWS, UPLOADS, deploy, fleet_with_history, new_fleet, points, read, running, write
from simulator.fixtures.project import ALWAYS, states, up

CONF, ADDED, KEY = "/srv/shop/conf/site.conf", "/srv/shop/conf/more.conf", "/srv/shop/conf/site.key"
MOUNT, DATA = "/srv/shop/conf:/conf:ro", ["shop_db:/var/lib/db", f"{UPLOADS}:/uploads"]


def rollback(fleet, *options, code=0):
    return ringfleet(fleet["h3"], "rollback", "shop", "--yes", *options, code=code)


def versions(fleet):
    return [(each["version"], each["health"], each["changes"]) for each in reversed(points(fleet, False))]


def web(fleet, *images, seconds=20):
    for image in images:
        deploy(fleet["h1"], image, has_data=False, Binds=[MOUNT])
        fleet.run(seconds)


@pytest.fixture
def fleet():
    made = new_fleet()
    for path, text in ((CONF, "right"), (KEY, "-----BEGIN PRIVATE KEY----- 1")):
        made["h1"].host_files.edit(path, text)
    return made


def update(fleet, build, rows, **labels):
    """As Watchtower does."""
    host = fleet["h1"]
    if "shop" in states(host):
        host.engine.remove_running("shop")
    host.engine.add_image(dict(image_of(f"build {build}"), RepoTags=["shop:latest"]))
    host.host_files.write(ROWS, rows)
    host.engine.run("shop", "shop:latest", {"ringfleet.managed": "true", "ringfleet.standby": "1m", **labels}, None, ALWAYS, Binds=DATA[:1])
    fleet.run(40)


@pytest.mark.parametrize("is_shared", [False, True])
def test_an_update_under_the_same_tag_is_undone_without_moving_the_tag_of_another(fleet, is_shared):
    for build in (1, 2, 3):
        update(fleet, build, f"rows of {build}")
    engine = fleet["h1"].engine
    if is_shared:
        engine.run("other", "shop:latest", {})
    assert "What differs: image shop:latest (another build)." in rollback(fleet, "--with-data")
    assert (engine.inspect("shop")["Image"], ledger.rows_of(fleet["h1"])) == (image_of("build 2")["Id"], "rows of 2")
    assert engine.image("shop:latest")["Id"] == image_of(f"build {2 + is_shared}")["Id"]


def test_versions_that_crash_after_a_while_are_passed_over(fleet):
    update(fleet, 1, "good")
    for build in (2, 3):
        update(fleet, build, "half migrated", **{LABEL_LIFE: "8"})
    # A step that is not healthy is stored only after the deployment has settled.
    fleet.run(15)
    assert [each[1] for each in versions(fleet)] == ["healthy", "never healthy", "never healthy"]
    assert rollback(fleet).count("which never became healthy") == 1
    assert "has its last healthy version already" in rollback(fleet, code=2)
    rollback(fleet, "--with-data")
    assert (fleet["h1"].engine.inspect("shop")["Image"], ledger.rows_of(fleet["h1"])) == (image_of("build 1")["Id"], "good")


@pytest.mark.parametrize("image, mount", [("db:2", MOUNT), ("db:1", "/srv/shop/conf:/other:ro")])
def test_a_rollback_in_the_same_second_gets_the_last_copy(fleet, image, mount):
    fleet_with_history(fleet=fleet, Binds=[*DATA, MOUNT])
    write(fleet["h1"], "the orders of this hour")
    fleet.run(70)
    deploy(fleet["h1"], image, Binds=[*DATA, mount])
    write(fleet["h1"], "destroyed")
    rollback(fleet, "--with-data")
    assert read(fleet["h1"]) == "the orders of this hour"
    rollback(fleet, "--with-data", "--to", points(fleet, False)[-2]["id"])
    assert (read(fleet["h1"]), running(fleet["h1"])) == ("destroyed", {CONTAINER: image})


def recreate(host, service, image):
    name = f"shop-{service}-1"
    labels = host.engine.inspect(name)["Config"]["Labels"]
    host.engine.remove_running(name)
    host.engine.add_image(image_of(image))
    ident = host.engine.run(name, image, labels, restart=ALWAYS, NetworkMode="shop_default")
    host.engine.boxes[ident]["NetworkSettings"]["Networks"] = {"shop_default": {"Aliases": [service]}}


@pytest.mark.parametrize("first, seconds, wanted", [("web", 4, ["db:1", "web:2"]), ("db", 1, ["db:1", "web:1"]), ("db", 20, ["db:2", "web:1"])])
def test_services_that_are_replaced_together_are_one_deployment(fleet, first, seconds, wanted):
    up(fleet["h1"], {"db": ("db:1", "", {}), "web": ("web:1", "", {})})
    fleet.run(20)
    recreate(fleet["h1"], first, f"{first}:2")
    fleet.run(seconds)
    recreate(fleet["h1"], "web", "web:3")
    rollback(fleet)
    assert sorted(running(fleet["h1"]).values()) == wanted


@pytest.mark.parametrize("then", ["nothing", "a restart", "a deployment"])
def test_edited_files_are_taken_back_and_kept_and_a_renewed_key_stays(fleet, then):
    web(fleet, "web:1", "web:2")
    files = fleet["h1"].host_files
    for path, text in ((CONF, "wrong"), (ADDED, "added"), (KEY, "-----BEGIN PRIVATE KEY----- 2"), (COMPOSE, "not deployed")):
        files.edit(path, text)
    if then == "a restart":
        fleet["h1"].engine.restart(CONTAINER, 1)
    elif then == "a deployment":
        fleet.run(80)
        files.edit("/srv/shop/.env", "MODE=new")
        web(fleet, "web:3")
    kept = {files.content[path] for path in rollback(fleet).split("kept as ")[1].strip(".\n").split(", ")}
    assert (running(fleet["h1"]), files.content[CONF], files.content[KEY][-1]) == ({CONTAINER: "web:2"}, "right", "2")
    assert {path for path in files.content if path.startswith("/srv/shop/conf/")} == {CONF, KEY}
    assert (files.content[COMPOSE], kept - {"wrong", "added"}, len(kept)) == (
        ("image: web:2", {"MODE=new", "image: web:3"}, 4) if then == "a deployment" else ("not deployed", set(), 2))


def test_an_edit_before_a_deployment_costs_no_rows(fleet):
    fleet_with_history(fleet=fleet, Binds=[*DATA, MOUNT])
    fleet["h1"].host_files.edit(CONF, "for the next version")
    fleet.run(80)
    write(fleet["h1"], "after the edit")
    fleet.run(70)
    deploy(fleet["h1"], "db:2", Binds=[*DATA, MOUNT])
    write(fleet["h1"], "destroyed")
    rollback(fleet, "--with-data")
    assert (read(fleet["h1"]), fleet["h1"].host_files.content[CONF], running(fleet["h1"])) == ("after the edit", "right", {CONTAINER: "db:1"})


def test_renewals_restarts_and_moves_make_no_version(fleet):
    web(fleet, "web:1", "web:1")
    fleet["h1"].host_files.edit(KEY, "-----BEGIN PRIVATE KEY----- 2")
    fleet["h1"].engine.restart(CONTAINER, 1)
    fleet["h1"].boot()
    fleet.run(20)
    ledger.move(fleet, "h2")
    fleet.run(30)
    assert versions(fleet) == [("web:1", "healthy", "")]


def test_what_another_container_writes_is_not_taken_back(fleet):
    web(fleet, "web:1")
    fleet["h1"].engine.run("writer", "web:1", {}, Binds=["/srv/shop/conf:/out"])
    web(fleet, "web:2")
    fleet["h1"].host_files.write(ADDED, "an upload")
    rollback(fleet)
    assert (running(fleet["h1"])[CONTAINER], fleet["h1"].host_files.content[ADDED]) == ("web:1", "an upload")


def test_a_person_chooses_the_version(fleet):
    web(fleet, "web:1", "web:2", "web:3", "web:4")
    for to, image in (("50 seconds ago", "web:2"), ("web:1", "web:1"), (points(fleet, False)[1]["id"], "web:3")):
        rollback(fleet, "--to", to)
        assert running(fleet["h1"]) == {CONTAINER: image}


def test_a_version_that_is_lost_is_not_skipped_in_silence(fleet):
    web(fleet, "web:1", seconds=60)
    fleet["h1"].restic.lacks = "restic is not installed"
    web(fleet, "web:2", "web:3")
    power_off(fleet["h1"])
    fleet.run_until(lambda: fleet.row("shop").owner != "h1" and not fleet.open_moves())
    assert "No repository has the version of shop before web:3" in rollback(fleet, code=2)


def test_files_of_the_host_are_not_taken_back(fleet):
    paths = ["/etc/web/site.conf", "/etc/passwd", "/root/.ssh/config", "/home/ada/.aws/credentials", "/srv/shop/authorized_keys"]
    for image in ("web:1", "web:2"):
        for path in paths:
            fleet["h1"].host_files.edit(path, image)
        deploy(fleet["h1"], image, has_data=False, Binds=[f"{path}:{path}:ro" for path in paths])
        fleet.run(20)
    rollback(fleet)
    assert [path for path in paths if fleet["h1"].host_files.content[path] == "web:1"] == paths[:1]


@pytest.mark.parametrize("command", [["rollback"], ["restore", "--to", "latest"]])
def test_a_service_that_was_stopped_only_during_a_deployment_runs(fleet, command):
    host = fleet["h1"]
    up(host, {"api": ("api:1", "", {}), "web": ("web:1", "", {})})
    fleet.run(10)
    host.engine.stop("shop-web-1", 1)
    fleet.run(15)
    recreate(host, "api", "api:2")
    fleet.run(20)
    host.engine.start("shop-web-1")
    fleet.run(20)
    if command == ["rollback"]:
        recreate(host, "api", "api:3")
    else:
        for name in list(states(host)):
            host.engine.remove_running(name)
        fleet.run(40)
    ringfleet(host, command[0], "shop", "--yes", *command[1:])
    assert running(host) == {"shop-api-1": "api:2", "shop-web-1": "web:1"}


def test_the_last_copy_before_a_restart_with_an_edited_file_is_kept(fleet):
    fleet_with_history(fleet=fleet, Binds=[*DATA, MOUNT])
    host = fleet["h1"]
    write(host, "the orders of this hour")
    fleet.run(70)
    # The next copy begins before the version is recorded, and has nothing to send in its pause.
    host.replace_task("versions", lambda: None)
    host.host_files.edit(CONF, "wrong")
    write(host, "destroyed")
    fleet.run(3)
    host.engine.restart(CONTAINER, 1)
    fleet.run(20)
    rollback(fleet, "--with-data")
    assert read(host) == "the orders of this hour"


def test_a_new_name_of_a_container_is_no_version(fleet):
    web(fleet, "web:1", "web:2")
    fleet["h1"].engine.rename(CONTAINER, "front")
    fleet.run(10)
    rollback(fleet)
    assert running(fleet["h1"]) == {CONTAINER: "web:1"}


def test_an_edit_counts_within_a_minute_if_the_application_cannot_move(fleet):
    deploy(fleet["h1"], "web:1", has_data=False, Binds=[MOUNT, "/var/run/docker.sock:/var/run/docker.sock"])
    fleet.run(20)
    fleet["h1"].host_files.edit(CONF, "edited")
    fleet.run(80)
    assert len(versions(fleet)) == 2


def test_an_edit_right_after_a_rollback_is_a_version_of_its_own(fleet):
    web(fleet, "web:1", "web:2")
    rollback(fleet)
    fleet["h1"].host_files.edit(CONF, "wrong")
    rollback(fleet)
    assert (running(fleet["h1"]), fleet["h1"].host_files.content[CONF]) == ({CONTAINER: "web:1"}, "right")


def test_watchtower_may_copy_the_labels_of_a_restored_container(fleet):
    for build in (1, 2):
        update(fleet, build, "rows")
    rollback(fleet)
    update(fleet, 3, "rows", **fleet["h1"].engine.inspect("shop")["Config"]["Labels"])
    assert (fleet.row("shop").instance, running(fleet["h1"])) == (fleet["h1"].engine.inspect("shop")["Id"], {"shop": "shop:latest"})


@pytest.mark.parametrize("host", ["h1", "h2"])
def test_a_deployment_that_no_host_has_adopted_yet_is_the_present_one(fleet, host):
    for image in ("web:1", "web:2"):
        deploy(fleet["h1"], image, has_data=False)
        fleet.run(20)
    ledger.down(fleet["h1"])
    fleet.run(40)
    deploy(fleet[host], "web:3", has_data=False)
    rollback(fleet)
    assert running(fleet[host]) == {CONTAINER: "web:2"}


def replicated(fleet, *images):
    for image in images:
        replicas.deploy(fleet["h1"], image, "3", Binds=[MOUNT])
        replicas.settle(fleet)


def test_replicas_are_rolled_back_in_the_second_of_their_deployment(fleet):
    replicated(fleet, "web:1", "web:2")
    replicas.deploy(fleet["h1"], "web:3", "3", Binds=[MOUNT])
    rollback(fleet)
    assert replicas.healthy(fleet) == dict.fromkeys(fleet.hosts, "web:2")


def test_an_edit_on_one_replica_does_not_make_a_rollback_undo_the_deployment_before(fleet):
    replicated(fleet, "web:1", "web:2")
    fleet["h2"].host_files.edit(CONF, "wrong")
    text = rollback(fleet, code=2)
    assert f"{CONF} on h2" in text
    assert rollback(fleet, "--to", "latest", code=2) == text
    rollback(fleet, *text.split()[-2:])
    assert replicas.healthy(fleet) == dict.fromkeys(fleet.hosts, "web:1")


def test_a_restart_that_no_watcher_has_seen_ends_an_edit(fleet):
    web(fleet, "web:1")
    for text in ("better", "wrong"):
        fleet["h1"].host_files.edit(CONF, text)
        fleet["h1"].engine.restart(CONTAINER, 1)
        fleet["h1"].boot()
        fleet.run(20)
    rollback(fleet)
    assert fleet["h1"].host_files.content[CONF] == "better"
