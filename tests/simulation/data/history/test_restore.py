# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A restore in place leaves the restored application or the former one, whatever happens."""

from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import HistoryError
from simulator.fixtures import ledger, replicas
from simulator.fixtures.exclusive import power_off, power_on
from simulator.fixtures.history import (
    COMPOSE,
    CONTAINER,
    UPLOADS,
    backup,
    begin,
    deploy,
    fleet_with_history,
    new_fleet,
    points,
    problems,
    read,
    restore,
    running,
    stored,
    write,
)
from simulator.fixtures.variants import variants

# More than a restore has.
WRITES = 44


@pytest.fixture
def fleet():
    """The table was dropped after the point, and both copies lack it by now."""
    made = fleet_with_history()
    write(made["h1"], "dropped")
    made.run(70)
    return made


def put_aside(host):
    return {host.host_files.content[name] for each in host.call("cleanup.check")["data"] for path in each["paths"].values()
            for name in host.host_files.content if name.startswith(path + "/")}


def assert_settled(fleet, host, rows, image="db:1"):
    fleet.run(80)
    row = fleet.row("shop")
    assert (running(fleet[host]), read(fleet[host]), row.owner, row.locked_by) == ({CONTAINER: image}, rows, host, "")
    assert (problems(fleet), {found for name, found in ledger.copied(fleet).items()}) == ([], {rows})
    assert [path for each in fleet.hosts.values() for path in each.host_files.content if "/restores/" in path or "ringfleet-new" in path] == []


def test_a_dropped_table_comes_back_and_the_restore_can_be_taken_back(fleet):
    write(fleet["h1"], "after the last copy")
    assert "runs on h1 as in point" in restore(fleet, to="1 minute ago")
    assert_settled(fleet, "h1", "first")
    assert put_aside(fleet["h1"]) == {"after the last copy"}
    assert points(fleet)[0]["why"] == "hourly"
    restore(fleet, to=next(each["id"] for each in points(fleet) if each["why"] == "restore"))
    assert_settled(fleet, "h1", "after the last copy")


def test_it_runs_until_the_data_is_ready(fleet):
    seen, real = [], fleet["h2"].restic.restore
    fleet["h2"].restic.restore = lambda *arguments: (seen.append(running(fleet["h1"])), real(*arguments))
    restore(fleet, to="latest")
    assert seen == [{CONTAINER: "db:1"}]


def test_after_a_move_the_new_host_restores_from_its_own_repository(fleet):
    ledger.move(fleet, "h2")
    power_off(fleet["h3"])
    restore(fleet, asked="h1", to=points(fleet)[-1]["id"])
    assert (read(fleet["h2"]), running(fleet["h2"])) == ("first", {CONTAINER: "db:1"})


def test_an_update_that_destroys_data_is_taken_back(fleet):
    deploy(fleet["h1"], "db:2")
    write(fleet["h1"], "destroyed")
    fleet.run(90)
    for host in fleet.hosts.values():
        host.engine.remove_image("db:1")
    fleet["h1"].host_files.edit(COMPOSE, "edited")
    plan = fleet["h2"].call("history.plan", name="shop", rollback=True, with_data=True)
    assert (plan["point"]["why"], plan["present"], 0 < plan["lost_s"] < 70) == ("deployment", "db:2", True)
    message = restore(fleet, rollback=True, with_data=True)
    assert_settled(fleet, "h1", "dropped")
    content = fleet["h1"].host_files.content
    assert (content[COMPOSE], content[message.split("kept as ")[1].rstrip(".")]) == ("image: db:1", "edited")


def test_a_rollback_without_data_keeps_the_data(fleet):
    deploy(fleet["h1"], "db:2")
    write(fleet["h1"], "new")
    fleet.run(30)
    restore(fleet, rollback=True)
    assert_settled(fleet, "h1", "new")
    assert put_aside(fleet["h1"]) == set()
    restore(fleet, rollback=True)
    assert_settled(fleet, "h1", "new", "db:2")


def test_an_application_without_data_is_rolled_back_after_a_prune():
    fleet = new_fleet()
    for image in ("web:1", "broken:2"):
        deploy(fleet["h1"], image, has_data=False)
        fleet.run(40)
    fleet["h1"].engine.remove_image("web:1")
    restore(fleet, rollback=True)
    fleet.run(60)
    assert (running(fleet["h1"]), problems(fleet)) == ({CONTAINER: "web:1"}, [])
    assert fleet["h1"].engine.inspect(CONTAINER)["HostConfig"]["RestartPolicy"]["Name"] == "always"


def test_replicas_are_rolled_back_one_after_the_other():
    fleet = new_fleet()
    for image in ("web:1", "web:2"):
        replicas.deploy(fleet["h1"], image, "3")
        replicas.settle(fleet)
        fleet.run(30)
    for host in fleet.hosts.values():
        host.engine.remove_image("web:1")
    progress, fewest = begin(fleet, rollback=True), 3
    while progress()["outcome"] == "open":
        fleet.run(1)
        fewest = min(fewest, len(replicas.healthy(fleet)))
    assert (progress()["outcome"], replicas.healthy(fleet), fewest) == ("done", dict.fromkeys(fleet.hosts, "web:1"), 2)


@pytest.mark.parametrize("has_data", [True, False])
def test_if_the_restored_one_is_unhealthy_the_former_one_runs_again(has_data):
    fleet = new_fleet()
    for image in ("broken:1", "db:2"):
        write(fleet["h1"], image)
        deploy(fleet["h1"], image, has_data=has_data)
        fleet.run(3)
        write(fleet["h1"], image)
        fleet.run(70)
    before = fleet["h1"].engine.inspect(CONTAINER)
    message = restore(fleet, "failed", rollback=True, with_data=True, to="broken:1")
    assert "the health check of container shop-db-1 does not pass. It has its former version and data." in message
    fleet.run(60)
    after = fleet["h1"].engine.inspect(CONTAINER)
    assert (after["Id"], after["HostConfig"], running(fleet["h1"]), read(fleet["h1"])) == (before["Id"], before["HostConfig"], {CONTAINER: "db:2"}, "db:2")
    assert (fleet["h1"].host_files.content[COMPOSE], put_aside(fleet["h1"]), problems(fleet)) == ("image: db:2", {"broken:1"} if has_data else set(), [])


@variants("when", ["after", "before"], regular=[0])
@variants("number", range(WRITES), regular=range(3, WRITES, 10))
def test_a_watcher_that_is_killed_leaves_one_of_the_two(fleet, number, when):
    host = fleet["h1"]
    for name in ("rename", "write_record"):
        real = getattr(host.host_files, name)
        setattr(host.host_files, name, lambda *arguments, real=real: host.fuse.guard("rename", lambda: real(*arguments)))
    begin(fleet, to="latest")
    host.fuse.at = (len(host.fuse.calls) + number, when)
    fleet.run(40)
    host.fuse.at, rows = None, read(host)
    assert rows in ("first", "dropped")
    assert_settled(fleet, "h1", rows)
    assert rows == "dropped" or put_aside(host) == {"dropped"}


@pytest.mark.parametrize("off_s", [5, 300])
def test_a_restore_whose_host_dies_waits_for_it(fleet, off_s):
    begin(fleet, to="latest")
    fleet.run_until(lambda: read(fleet["h1"]) == "first")
    power_off(fleet["h1"])
    fleet.run(off_s)
    power_on(fleet["h1"])
    fleet.run(100)
    owner = fleet[fleet.row("shop").owner]
    assert (owner.name, [host for host in fleet.hosts.values() if ledger.runs(host)]) == ("h1", [owner])
    assert (read(owner), fleet["h1"].watcher.journal.all(), fleet.row("shop").holders) == ("first", [], {})


def test_a_damaged_point_is_read_from_the_next_repository(fleet):
    stored(fleet["h2"]).damaged.update(stored(fleet["h2"]).snapshots)
    restore(fleet, to="latest")
    assert_settled(fleet, "h1", "first")


def test_a_point_that_is_damaged_everywhere_changes_nothing(fleet):
    for host in ("h2", "h3"):
        stored(fleet[host]).damaged.update(stored(fleet[host]).snapshots)
    started = fleet["h1"].engine.inspect(CONTAINER)["State"]["StartedAt"]
    assert "cannot be read (h2: restic restore failed: ciphertext verification failed; h3:" in restore(fleet, "failed", to="latest")
    assert_settled(fleet, "h1", "dropped")
    assert fleet["h1"].engine.inspect(CONTAINER)["State"]["StartedAt"] == started


def test_data_that_another_container_uses_is_not_replaced(fleet):
    fleet["h1"].engine.run("reader", "db:1", {}, Binds=["shop_db:/data"])
    assert "container reader also uses" in restore(fleet, "failed", to="latest")
    fleet.run(20)
    assert (read(fleet["h1"]), set(running(fleet["h1"]))) == ("dropped", {CONTAINER, "reader"})


def test_it_comes_back_after_it_was_removed_with_its_data(fleet):
    point = backup(fleet)
    ledger.down(fleet["h1"], with_volume=True)
    fleet["h1"].host_files.delete("/srv/shop")
    fleet.run(60)
    restore(fleet, to=point["id"])
    assert_settled(fleet, "h1", "dropped")
    assert fleet["h1"].host_files.content[COMPOSE] == "image: db:1"


def test_refusals_name_their_cause(fleet):
    for options, cause in (({"to": "2 days ago"}, "its oldest is from"), ({"to": "abcd"}, "has no point abcd"), ({"to": "soon"}, "nor a clear time"),
                           ({"rollback": True}, "No former version"), ({"copy": "shop"}, "is in use"), ({"copy": "A b"}, "cannot be the name"),
                           ({"folder": "/srv/shop", "asked": "h1"}, "is not empty"), ({"folder": "/a", "copy": "b"}, "at once")):
        with pytest.raises(HistoryError, match=cause):
            begin(fleet, **options)
    fleet["h2"].call("lock.take", name="shop", by="ada", reason="a dump", for_s=600)
    with pytest.raises(HistoryError, match="locked by ada"):
        begin(fleet, to="latest")


def test_a_rollback_does_not_start_the_former_version_on_an_empty_volume(fleet):
    host = fleet["h1"]
    host.host_files.write("/var/lib/docker/volumes/shop_new/_data/rows", "upgraded")
    deploy(host, "db:2", Binds=["shop_new:/var/lib/db", f"{UPLOADS}:/uploads"])
    host.engine.remove_volume("shop_db")
    fleet.run(30)
    assert "does not have volume shop_db" in restore(fleet, "failed", rollback=True)
    assert running(host) == {CONTAINER: "db:2"}


def test_missing_configuration_is_that_of_the_point_and_compose_files_are_those_of_the_deployment():
    fleet = new_fleet()
    files = fleet["h1"].host_files
    files.edit("/srv/shop/app.conf", "deployed")
    fleet_with_history(fleet=fleet, Binds=["shop_db:/var/lib/db", f"{UPLOADS}:/uploads", "/srv/shop/app.conf:/app.conf:ro"])
    for path in ("/srv/shop/app.conf", COMPOSE):
        files.edit(path, "edited")
    fleet.run(90)
    backup(fleet)
    ledger.down(fleet["h1"], with_volume=True)
    files.delete("/srv/shop")
    fleet.run(60)
    restore(fleet, to="latest")
    assert (files.content["/srv/shop/app.conf"], files.content[COMPOSE]) == ("edited", "image: db:1")


def test_a_folder_that_turns_out_to_be_data_is_no_new_version():
    fleet = new_fleet()
    fleet["h1"].host_files.edit(f"{UPLOADS}/keep", "")
    for image in ("web:1", "web:2"):
        deploy(fleet["h1"], image, has_data=False, Binds=[f"{UPLOADS}:/uploads"])
        fleet.run(40)
    fleet["h1"].host_files.write(f"{UPLOADS}/picture", "written")
    fleet.run(60)
    assert fleet["h2"].call("history.plan", name="shop", rollback=True)["point"]["version"] == "web:1"
