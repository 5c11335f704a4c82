# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""All writers are paused for a copy, and its cost counts what a program has not saved."""

from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.data.standby.redis import save_command
from ansible_collections.ringfleet.core.plugins.module_utils.engine.interface import summary_of
from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineError
from ansible_collections.ringfleet.core.plugins.module_utils.lib.timestamps import time_of
from simulator.fake_images import image_of
from simulator.fixtures import history
from simulator.fixtures.command_line import ringfleet
from simulator.fixtures.exclusive import power_off
from simulator.fixtures.project import up
from simulator.fixtures.standby import LABELS, copies, fail_over, fleet_with, state, write
from simulator.fleet import Fleet

ROWS = "/var/lib/docker/volumes/rows/_data"


def is_paused(host, name):
    found = host.engine.inspect(name)
    return found["Id"] in host.freezer.frozen or found["State"]["Status"] == "paused"


def copy_now(host, during_pause):
    """Copy a database that keeps writing, and return the new copies."""
    copy = host.transfer.copy

    def watched(*args, **options):
        if state(host) == "paused":
            during_pause()
        sent = copy(*args, **options)
        if state(host) == "running":
            host.fleet.time.pass_(0.01)
            write(host, "row 3")
        return sent

    write(host, "row 2")
    host.transfer.copy = watched
    host.fleet.time.pass_(300)
    host.watcher.standby.run()
    host.transfer.copy = copy
    return [each for each in copies(host.fleet) if each["age_s"] < 100]


@pytest.mark.parametrize("can_freeze", [True, False])
@pytest.mark.parametrize(("mount", "paused", "named"), [
    ("rows:/rows", True, False), (ROWS + "/rows:/file", True, False), ("rows:/rows:ro", False, False), ("other:/rows", False, False),
    ("/:/host", False, True), ("/var/lib/docker/volumes:/volumes", False, True), ("/:/host:ro", False, False)])
def test_another_container_is_paused_if_it_may_write(can_freeze, mount, paused, named):
    host, seen = fleet_with()["h1"], set()
    host.freezer.works = can_freeze
    host.engine.run("import", "db:1", Binds=[mount])
    assert len(copy_now(host, lambda: seen.add(is_paused(host, "import")))) == 2
    assert (seen, is_paused(host, "import")) == ({paused}, False)
    assert ("also writable for import" in ringfleet(host, "copies")) == named


@pytest.mark.parametrize("writes", [True, False])
@pytest.mark.parametrize("is_removed", [True, False])
def test_a_container_that_starts_in_the_pause_voids_the_copy_if_it_writes(writes, is_removed):
    host, done = fleet_with()["h1"], []

    def run_once():
        if done:
            return
        done.append(host.engine.run("import", "db:1", Binds=["rows:/rows"]))
        host.fleet.time.pass_(0.5)
        if writes:
            write(host, "imported")
        if is_removed:
            host.watcher.standby.event(host.engine.queue[-1])
            host.engine.remove_running("import")

    assert bool(copy_now(host, run_once)) != writes
    assert ("container import was started" in str(host.call("standby.info")["problems"])) == writes


def test_a_writer_is_found_although_docker_lists_its_volume_without_a_path():
    host, seen = fleet_with()["h1"], set()
    ident, listing = host.engine.run("import", "db:1", Binds=["rows:/rows"]), host.engine.containers
    unlisted = summary_of({"Id": ident, "Names": ["/import"], "State": "running", "Mounts": [{"Type": "volume", "Name": "rows", "Source": ""}]})
    host.engine.containers = lambda: [unlisted if each.id == ident else each for each in listing()]
    assert copy_now(host, lambda: seen.add(is_paused(host, "import"))) and seen == {True}


def test_a_move_leaves_no_writer_behind_that_has_an_anonymous_volume_by_volumes_from():
    host, volume = fleet_with()["h1"], "a" * 64
    ident = host.engine.run("import", "db:1", Binds=[f"{volume}:/rows"])
    unlisted = summary_of({"Id": ident, "Names": ["/import"], "State": "running", "Mounts": [{"Type": "volume", "Name": volume, "Source": ""}]})
    owner = host.engine.inspect(host.engine.run("files", "db:1", Binds=[f"{volume}:/rows"]))
    workloads = host.watcher.workloads
    assert "shared with container import" in str(list(workloads.data.blocking_reasons(workloads.mounts([owner]).data, [owner], [unlisted])))


def test_the_copy_waits_for_a_writer_that_cannot_be_paused():
    host = fleet_with()["h1"]
    host.freezer.works, pause = False, host.engine.pause
    ident = host.engine.run("import", "db:1", Binds=["rows:/rows"])

    def refuse(ref):
        if ref == ident:
            raise EngineError("Docker refused: it is restarting")
        pause(ref)

    host.engine.pause = refuse
    assert (copy_now(host, list), state(host)) == ([], "running")
    assert "it waits for container import" in host.call("standby.info")["problems"][0]


def with_redis(fleet, file="dump.rdb", command=None, image="redis:7"):
    host = fleet["h1"]
    for each in fleet.hosts.values():
        each.engine.add_image(image_of(image))
    host.host_files.write(f"{ROWS}/{file}", "20 keys")
    ident = host.engine.run("db", image, {**LABELS, "ringfleet.standby": "1m"}, Binds=["rows:/data"])
    host.engine.boxes[ident]["Config"]["Cmd"] = command
    fleet.run(400)
    return host


def cost(fleet):
    (found,) = fleet["h2"].call("fleet.status")["costs"]
    return found


@pytest.mark.parametrize(("options", "counts"), [
    ({}, True), ({"file": "notes"}, True), ({"image": "own:1", "command": ["valkey-server", "--save", "60", "1"]}, True),
    ({"file": "appendonly.aof", "command": ["redis-server", "--appendonly", "no"]}, True),
    ({"file": "appendonlydir/appendonly.aof.1.incr.aof"}, False), ({"command": ["redis-server", "--save", ""]}, False), ({"image": "db:1"}, False)])
def test_the_age_of_the_file_counts_in_the_cost(options, counts):
    fleet = Fleet()
    with_redis(fleet, **options)
    assert (cost(fleet)["lost_s"] >= 390, "db saves seldom" in cost(fleet)["text"]) == (counts, counts)


def test_a_save_lowers_the_cost_and_an_old_file_prevents_no_failover():
    fleet = Fleet()
    host = with_redis(fleet)
    host.host_files.write(ROWS + "/dump.rdb", "50 keys")
    saved = time_of(host.clock.wall())
    fleet.run(70)
    assert cost(fleet)["lost_s"] < 80
    history.skip(fleet, 7200)
    fleet.run(70)
    assert cost(fleet)["lost_s"] > 7200
    power_off(host)
    assert fail_over(fleet).host_files.content[ROWS + "/dump.rdb"] == "50 keys"
    fleet.run(70)
    assert f"Its container db had last saved at {saved}" in str(fleet["h2"].call("fleet.status")["problems"])


def test_the_file_counts_in_a_folder_below_another_mount():
    fleet = Fleet()
    host, files = fleet["h1"], ("/srv/data/redis/dump.rdb", "/srv/data/picture")
    host.engine.add_image(image_of("redis:7"))
    for text in "12":
        for path in files:
            host.host_files.write(path, text)
        if text == "1":
            up(host, {"cache": ("redis:7", "", {"Binds": ["/srv/data/redis:/data"]}), "web": ("web:1", "", {"Binds": ["/srv/data:/files"]})},
               {"cache": {"ringfleet.standby": "1m"}})
        fleet.run(3)
    fleet.run(250)
    assert cost(fleet)["lost_s"] > 200


def test_the_file_counts_in_a_volume_that_is_a_mount_of_a_folder():
    fleet = Fleet()
    host = fleet["h1"]
    host.engine.add_image(image_of("redis:7"))
    host.host_files.write("/srv/rows/dump.rdb", "1")
    host.engine.create_volume({"Name": "rows", "Driver": "local", "DriverOpts": {"type": "none", "o": "bind", "device": "/srv/rows"}, "Labels": {}})
    host.engine.run("db", "redis:7", {**LABELS, "ringfleet.standby": "1m"}, Binds=["rows:/data"])
    fleet.run(3)
    host.host_files.write("/srv/rows/dump.rdb", "2")
    fleet.run(300)
    assert cost(fleet)["lost_s"] >= 290


@pytest.mark.parametrize("answers", [True, False])
def test_a_requested_point_has_the_latest_keys_or_says_that_it_has_not(answers):
    fleet = history.new_fleet()
    host = with_redis(fleet)
    if answers:
        host.engine.commands[save_command(host.engine.inspect("db"))] = lambda: host.host_files.write(ROWS + "/dump.rdb", "50 keys")
    assert ("lacks what container db has written in the last 6 min" in ringfleet(host, "backup", "db")) != answers
    assert {fleet[each["host"]].host_files.content[each["folder"] + "/volume rows/dump.rdb"] for each in copies(fleet)} == {"50 keys" if answers else "20 keys"}
