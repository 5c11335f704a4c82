# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Points, versions and images get their places back."""

from __future__ import annotations

from unittest.mock import Mock

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.data.history.placement import wanted
from ansible_collections.ringfleet.core.plugins.module_utils.errors import ExitRefused
from ansible_collections.ringfleet.core.plugins.module_utils.lib.files.disk import Room
from ansible_collections.ringfleet.core.plugins.module_utils.model import HostRow
from simulator.fixtures.exclusive import power_off
from simulator.fixtures.history import CONTAINER, backup, deploy, fleet_with_history, new_fleet, points, problems, read, restore, running, skip, stored, write


def with_old_point(labels=None, **options):
    """The fleet, and a point with the data "first" that no standby copy has any more."""
    fleet = new_fleet(**options)
    write(fleet["h1"], "first")
    deploy(fleet["h1"], labels=labels)
    fleet.run(3)
    write(fleet["h1"], "first")
    fleet.run(60)
    point = backup(fleet, "h1")
    write(fleet["h1"], "second")
    fleet.run(70)
    return fleet, point


def places(fleet, point):
    return next((each["places"] for each in points(fleet, None) if each["id"] == point["id"]), [])


def on_one_host(fleet):
    """The keys of such points and images. A newer point of the same hour lets an hourly one expire."""
    history = fleet["h1"].watcher.catalogue.read()
    return [key for each in wanted(history, fleet["h1"].clock.wall()) for key in (each.id, *each.images) if len(history.places[key]) < 2]


def lose_repository(host):
    host.restic.local.clear()
    host.host_files.delete(host.watcher.access.folder())
    host.boot()


def drain(fleet, name):
    fleet["h1"].call("drain.start", host=name)
    fleet.run_until(lambda: fleet.tables.rows[HostRow][name].state == "drained")


def leave(fleet, name, **options):
    fleet["h1"].call("exit.leave", host=name, by="ada", **options)
    power_off(fleet[name])
    fleet.tables.endpoints.pop(fleet[name].address, None)


def test_both_backup_hosts_are_replaced_in_turn():
    fleet, point = with_old_point(size=5)
    for name in point["places"]:
        drain(fleet, name)
        leave(fleet, name)
        fleet.run(600)
    assert (on_one_host(fleet), problems(fleet)) == ([], [])
    restore(fleet, asked="h1", to=point["id"])
    assert read(fleet["h1"]) == "first"


@pytest.mark.parametrize("abandon", [False, pytest.param(True, marks=pytest.mark.extended)])
def test_the_last_place_leaves_only_after_another_host_has_the_points(abandon):
    fleet, point = with_old_point(size=5)
    tasks = {host: host.replace_task("places of points", lambda: None) for host in fleet.hosts.values()}
    first, last = point["places"]
    for name in (first, last):
        drain(fleet, name)
    leave(fleet, first)
    with pytest.raises(ExitRefused, match="only copy of restore points of shop"):
        leave(fleet, last)
    if not abandon:
        for host, task in tasks.items():
            host.replace_task("places of points", task)
        fleet.run_until(lambda: not fleet["h1"].call("exit.check", host=last)["waits_for"], 100)
    leave(fleet, last, abandon=abandon)
    assert bool(places(fleet, point)) != abandon


def test_an_exit_waits_for_a_host_whose_points_are_unknown():
    fleet = fleet_with_history()
    drain(fleet, "h2")
    fleet["h2"].boot()
    assert "not listed" in fleet["h1"].call("exit.check", host="h2", disarm=True)["waits_for"]
    fleet.run(30)
    assert fleet["h1"].call("exit.check", host="h2", disarm=True)["waits_for"] == ""


def test_a_reinstalled_host_gets_points_and_former_images_with_all_their_tags():
    fleet, point = with_old_point()
    deploy(fleet["h1"], "db:2")
    fleet.run(70)
    (snapshot,) = (each for each in stored(fleet["h3"]).snapshots.values() if each[0].get("id") == point["id"])
    snapshot[0]["of_a_newer_version"] = "kept"
    for name in ("h1", "h2"):
        lose_repository(fleet[name])
    fleet.run(600)
    assert snapshot in stored(fleet["h2"]).snapshots.values()
    assert (len(fleet["h2"].watcher.keeper.repository.images()), problems(fleet)) == (2, [])
    assert [path for host in fleet.hosts.values() for path in host.host_files.content if "parcel" in path] == []


def test_points_that_no_host_has_come_from_outside():
    fleet, point = with_old_point(offsite=True)
    for host in fleet.hosts.values():
        lose_repository(host)
    fleet.run(600)
    assert (places(fleet, point), problems(fleet)) == (["h2", "h3", "offsite"], [])


def test_a_rollback_works_after_a_failover():
    fleet = new_fleet()
    for image in ("db:1", "db:2"):
        deploy(fleet["h1"], image, has_data=False)
        fleet.run(300)
    power_off(fleet["h1"])
    fleet.run(120)
    restore(fleet, rollback=True)
    assert running(fleet[fleet.row("shop").owner]) == {CONTAINER: "db:1"}


@pytest.mark.extended
def test_a_host_that_is_down_is_replaced_only_after_a_while():
    fleet, point = with_old_point(size=4)
    power_off(fleet[point["places"][0]])
    fleet.run(600)
    assert len(places(fleet, point)) == 1
    fleet.run(1500)
    assert len(places(fleet, point)) == 2


def test_a_damaged_point_is_a_problem_and_holds_up_no_other():
    fleet, point = with_old_point()
    stored(fleet["h3"]).damaged.update(ident for ident, (tags, _files) in stored(fleet["h3"]).snapshots.items() if tags.get("id") == point["id"])
    lose_repository(fleet["h2"])
    fleet.run(600)
    assert on_one_host(fleet) == [point["id"]]
    assert ["are on too few hosts: they cannot be copied to this host (h3: " in each for each in problems(fleet)] == [True]


def test_evicted_points_return_only_when_there_is_room():
    fleet = fleet_with_history(fleet=new_fleet(history_percent=10))
    for _number in range(3):
        backup(fleet)
    fleet.run(30)
    host = fleet["h2"]
    host.restic.copy = Mock(wraps=host.restic.copy)
    host.host_files.disk = Room(1, 100 << 30, round(host.watcher.space.used() * 0.7 * 10))
    fleet.run(600)
    assert (host.restic.copy.call_count, any("too few hosts: this host has no room" in each for each in problems(fleet))) == (0, True)
    host.host_files.disk = Room(1, 100 << 30, 200 << 30)
    fleet.run(120)
    assert ({len(each["places"]) for each in points(fleet)}, any("too few" in each for each in problems(fleet))) == ({2}, False)


def test_an_expired_point_is_not_copied_back():
    fleet, _point = with_old_point({"ringfleet.history": "1 hourly"})
    old = points(fleet)[-1]
    skip(fleet, 3600)
    fleet["h2"].watcher.keeper._retention_at = 0
    fleet.run(400)
    assert (places(fleet, old), problems(fleet)) == (["h3"], [])
