# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Points of large data are read from a mirror, so that no copy waits for them."""

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.data.history import mirrors
from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineError, HistoryError, StoreError
from ansible_collections.ringfleet.core.plugins.module_utils.lib.files.disk import Room
from simulator.fixtures import ledger
from simulator.fixtures.history import backup, deploy, fleet_with_history, new_fleet, points, problems, skip, write
from simulator.fixtures.project import ALWAYS

from simulation.data.history.test_points import rows_in, slow_backup

MIRROR = "/var/lib/docker/ringfleet/standby/shop/mirror"


@pytest.fixture
def fleet(monkeypatch):
    monkeypatch.setattr(mirrors, "_BYTES_PER_S", 0)
    made = fleet_with_history()
    made.duplicates, real = [], made["h2"].host_files.rename

    def rename(path, new):
        if "/held " in new and "/held " not in path:
            made.duplicates.append(new)
        real(path, new)

    monkeypatch.setattr(made["h2"].host_files, "rename", rename)
    return made


def mirrored(host):
    return [text for path, text in host.host_files.content.items() if path.endswith("/mirror/volume shop_db/rows")]


def overtake_once(fleet, host):
    """Let two copies arrive during the next update of the mirror."""
    def slow(path, new):
        del host.transfer.mirror
        keeper = host.replace_task("restore points", lambda: None)
        for number in range(2):
            write(fleet["h1"], f"later {number}")
            fleet.run(70)
        host.replace_task("restore points", keeper)
        host.transfer.mirror(path, new)

    host.transfer.mirror = slow


def test_copies_go_on_without_a_duplicate_while_restic_reads(fleet):
    write(fleet["h1"], "asked")
    slow_backup(fleet, fleet["h2"], 210, lambda: None)
    fleet["h1"].call("history.backup", name="shop")
    fleet.run(20)
    assert rows_in(fleet["h2"], next(each for each in points(fleet) if each["why"] == "manual")) == mirrored(fleet["h2"]) == ["asked"]
    assert (ledger.copied(fleet)["h2"], fleet.duplicates, problems(fleet)) == ("later 2", [], [])


def test_an_hourly_point_that_a_copy_overtakes_is_taken_from_that_copy(fleet):
    write(fleet["h1"], "second")
    fleet.run(70)
    overtake_once(fleet, fleet["h2"])
    skip(fleet, 3600)
    assert (rows_in(fleet["h2"], points(fleet)[0]), mirrored(fleet["h2"])) == (["later 1"], ["later 1"])
    assert (fleet.duplicates, problems(fleet)) == ([], [])
    # h3 has stored an earlier copy. Retention keeps the later one, so that gets a second place.
    fleet.run_until(lambda: len(points(fleet)[0]["places"]) > 1, 600)
    assert [rows_in(fleet[each["places"][0]], each) for each in points(fleet)[1:]] == [["second"], ["first"]]


def test_without_its_mirror_a_point_is_read_from_the_copy(fleet):
    def fail(_path, _new):
        raise EngineError("no rsync")

    fleet["h2"].transfer.mirror = fail
    write(fleet["h1"], "second")
    assert (rows_in(fleet["h2"], backup(fleet)), mirrored(fleet["h2"]), problems(fleet)) == (["second"], ["first"], [])


def test_the_mirror_gives_its_room_back(fleet):
    assert mirrored(fleet["h2"]) == ["first"]
    fleet["h2"].disk = 15
    fleet.run(20)
    assert (mirrored(fleet["h2"]), mirrored(fleet["h3"])) == ([], ["first"])


@pytest.mark.parametrize("labels", [{"ringfleet.history": "off"}, {"ringfleet.standby": "false"}])
def test_the_mirror_goes_with_the_history(fleet, labels):
    deploy(fleet["h1"], "db:2", labels)
    fleet.run(400)
    assert mirrored(fleet["h2"]) == []


def test_no_point_is_removed_for_a_mirror_that_is_in_use(fleet):
    host, seen = fleet["h2"], []
    for number in range(4):
        write(fleet["h1"], str(number) * 3000)
        backup(fleet)

    def short_for_eleven_minutes():
        host.restic.meanwhile = lambda: None
        total = host.watcher.space.used() * 4
        host.host_files.disk = Room(1, total // 4 - 5, total)
        keeper = host.replace_task("restore points", lambda: None)
        for _step in range(66):
            fleet.run(10)
            seen.append(host.watcher.keeper._excess())
        host.replace_task("restore points", keeper)

    host.restic.meanwhile = short_for_eleven_minutes
    write(fleet["h1"], "last")
    fleet["h1"].call("history.backup", name="shop")
    fleet.run(40)
    assert (set(seen), mirrored(host)) == ({0}, [])


def test_a_full_share_of_a_roomy_disk_leaves_the_mirror(monkeypatch):
    monkeypatch.setattr(mirrors, "_BYTES_PER_S", 0)
    fleet = fleet_with_history(fleet=new_fleet(history_percent=10))
    total = round(fleet["h2"].watcher.space.used() / 0.85 * 10)
    fleet["h2"].host_files.disk = Room(1, total * 8 // 10, total)
    fleet.run(40)
    assert mirrored(fleet["h2"]) == ["first"]


def test_a_mirror_does_not_grow_into_the_room_that_its_point_needs(fleet, monkeypatch):
    host = fleet["h2"]
    write(fleet["h1"], "x" * 3000)
    fleet.run(140)
    free = host.disk - host.watcher.space.spare() + 6600
    monkeypatch.setattr(host.watcher.space, "_free_disk", lambda: free - host.host_files.size(MIRROR))
    assert rows_in(host, backup(fleet)) == ["x" * 3000]


def test_points_go_on_after_the_disk_has_filled_during_an_update(fleet, monkeypatch):
    host, space = fleet["h2"], fleet["h2"].watcher.space
    for number in range(2):
        write(fleet["h1"], str(number) * 3000)
        backup(fleet)

    def fill(path, new):
        """With the mirror, 3000 bytes are spare; without it, 9000."""
        del host.transfer.mirror
        host.transfer.mirror(path, new)
        free = host.disk - space.spare() + 3000 + host.host_files.size(MIRROR)
        monkeypatch.setattr(space, "_free_disk", lambda: free - host.host_files.size(MIRROR))

    host.transfer.mirror = fill
    write(fleet["h1"], "a" * 3000)
    fleet["h1"].call("history.backup", name="shop")
    fleet.run(60)
    assert [each.point.why for each in host.watcher.holds.all()] == ["manual"]
    write(fleet["h1"], "b" * 3000)
    skip(fleet, 3600)
    fleet.run(150)
    assert rows_in(host, points(fleet)[0]) == ["b" * 3000]
    assert any("did not become a restore point" in each for each in problems(fleet))


def ask_and_fail_once(fleet):
    def fail():
        fleet["h2"].restic.meanwhile = lambda: None
        raise HistoryError("restic was killed")

    write(fleet["h1"], "asked")
    fleet["h2"].restic.meanwhile = fail
    fleet["h1"].call("history.backup", name="shop")
    fleet.run_until(lambda: fleet["h2"].watcher.keeper.has_failed("shop"), 60)


def test_a_slow_deletion_of_the_copies_leaves_no_partial_point(fleet, monkeypatch):
    ask_and_fail_once(fleet)
    host, real = fleet["h2"], fleet["h2"].host_files.delete

    def slow(path):
        if path + "/mirror" == MIRROR:
            real(MIRROR + "/volume shop_db/rows")
            fleet.run(50)
        real(path)

    monkeypatch.setattr(host.host_files, "delete", slow)
    host.call("data.delete", copy="standby/shop")
    fleet.run(120)
    # It is that of h3.
    assert rows_in(host, next(each for each in points(fleet) if each["why"] == "manual")) == ["asked"]


def test_a_point_that_has_room_is_tried_again_from_a_mirror_that_is_in_the_way(fleet):
    def fail_late():
        keeper = host.replace_task("restore points", lambda: None)
        host.host_files.disk, host.restic.meanwhile = Room(1, 24 * 10**10, 10**12), lambda: None
        fleet.run(620)
        host.replace_task("restore points", keeper)
        raise HistoryError("restic was killed")

    host = fleet["h2"]
    write(fleet["h1"], "asked")
    host.restic.meanwhile = fail_late
    fleet["h1"].call("history.backup", name="shop")
    fleet.run(120)
    assert (host.watcher.holds.lost, host.watcher.holds.all(), mirrored(host)) == ({}, [], [])


def test_a_host_without_history_deletes_its_mirrors(fleet):
    ask_and_fail_once(fleet)
    fleet["h2"].settings["history_percent"] = 0
    fleet["h2"].boot()
    fleet.run(320)
    assert mirrored(fleet["h2"]) == []


@pytest.mark.extended
def test_a_slow_neighbour_does_not_starve_hourly_points(fleet):
    """Each point of "big" takes an hour to store. Its copies are rarer, and so mostly older."""
    h1, host, big = fleet["h1"], fleet["h2"], "/var/lib/docker/volumes/big/_data/rows"
    h1.engine.run("big", "db:1", {"ringfleet.managed": "true", "ringfleet.standby": "15m", "simulator.cores": "0.01", "simulator.memory": str(1 << 20)},
                  None, ALWAYS, Binds=["big:/data"])
    h1.host_files.write(big, "big")
    fleet.run_until(lambda: any(each.has_data for each in host.watcher.keeper.repository.points("big")), 600)
    # Otherwise h2 gets the points of h3, which in truth has the same load.
    fleet["h3"].replace_task("restore points", lambda: None)
    hours, began = [], host.clock.wall()

    def an_hour():
        keeper = host.replace_task("restore points", lambda: None)
        hours.append(sum(each.taken_at > began for each in host.watcher.keeper.repository.points("shop")))
        h1.host_files.write(big, f"big {len(hours)}")
        skip(fleet, 2700)
        fleet.run(900)
        for number in range(2):
            write(h1, f"{number} {len(hours)}")
            fleet.run(70)
        host.replace_task("restore points", keeper)

    an_hour()
    host.restic.meanwhile = lambda: "big" in host.watcher.keeper._storing and len(hours) < 3 and an_hour()
    fleet.run(60)
    assert hours == [0, 0, 1]


def test_a_first_copy_does_not_count_if_a_person_deletes_it_meanwhile():
    fleet, deleted = new_fleet(), []
    real = fleet["h1"].transfer.copy

    def copy(row, *arguments, **options):
        sent = real(row, *arguments, **options)
        if row.host == "h2" and not deleted:
            deleted.append(fleet["h2"].call("data.delete", copy="standby/shop"))
        return sent

    fleet["h1"].transfer.copy = copy
    write(fleet["h1"], "first")
    deploy(fleet["h1"])
    fleet.run_until(lambda: deleted, 60)
    fleet.run(5)
    assert "h2" not in ledger.copied(fleet)
    fleet.run(80)
    assert ledger.copied(fleet)["h2"] == "first"


@pytest.mark.parametrize("error", [StoreError("The ring did not serve a request"), EngineError("h2: The ring did not serve a request")])
def test_a_brief_fault_costs_a_short_period_and_no_minute(error):
    def fail(*_arguments, **_options):
        del fleet["h1"].transfer.copy
        raise error

    fleet = fleet_with_history({"ringfleet.standby": "10s"})
    fleet["h1"].transfer.copy = fail
    write(fleet["h1"], "second")
    fleet.run(35)
    assert set(ledger.copied(fleet).values()) == {"second"}


def test_a_lasting_fault_is_tried_once_a_minute():
    def fail(row, *_arguments, **_options):
        tries.append(row.host)
        raise EngineError("No space left on device")

    fleet, tries = fleet_with_history({"ringfleet.standby": "10s"}), []
    fleet["h1"].transfer.copy = fail
    write(fleet["h1"], "second")
    fleet.run(110)
    assert tries.count("h2") == 3
