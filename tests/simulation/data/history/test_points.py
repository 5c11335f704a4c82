# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""When restore points are made, and what keeps them from harming copies."""

from __future__ import annotations

from unittest.mock import Mock

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineError, EngineUnavailable, HistoryError
from ansible_collections.ringfleet.core.plugins.module_utils.lib.files.disk import Room
from simulator.crash_injection import Crash
from simulator.fixtures import ledger
from simulator.fixtures.history import CONTAINER, backup, deploy, fleet_with_history, new_fleet, points, problems, skip, stored, write


def rows_in(host, point):
    """The rows that a host has stored for a point."""
    return [files["volume shop_db/rows"] for tags, files in stored(host).snapshots.values() if tags.get("id") == point["id"]]


def test_an_application_with_copies_has_a_history_without_set_up():
    fleet = fleet_with_history()
    fleet.run(60)
    assert [(each["why"], len(each["places"]), each["version"]) for each in sorted(points(fleet, None), key=lambda each: each["why"])] == [
        ("hourly", 2, "db:1"), ("version", 2, "db:1")]
    assert (rows_in(fleet["h2"], points(fleet)[0]), problems(fleet)) == (["first"], [])
    assert [path for host in fleet.hosts.values() for path in host.host_files.content if "/application/" in path] == []


def test_there_is_one_point_in_each_hour_in_which_the_data_has_changed():
    fleet = fleet_with_history()
    write(fleet["h1"], "second")
    fleet.run(150)
    assert len(points(fleet)) == 1
    skip(fleet, 3600)
    assert rows_in(fleet["h3"], points(fleet)[0]) == ["second"]
    count = len(points(fleet))
    fleet.run(150)
    assert len(points(fleet)) == count
    (age,) = (line for line in fleet["h2"].watcher.metrics.text().splitlines() if "ringfleet_restore_point_age_seconds{" in str(line))
    assert float(age.split()[-1]) < 90


def test_the_last_copy_before_a_deployment_becomes_a_point():
    fleet = fleet_with_history()
    write(fleet["h1"], "last of 1")
    fleet.run(70)
    deploy(fleet["h1"], "db:2")
    write(fleet["h1"], "migrated")
    fleet.run(60)
    found = {each["why"]: each for each in points(fleet)[:2]}
    assert (found["deployment"]["version"], found["deployment"]["next_version"], found["deployment"]["places"]) == ("db:1", "db:2", ["h2", "h3"])
    assert [rows_in(fleet["h2"], found[why]) for why in ("deployment", "hourly")] == [["last of 1"], ["migrated"]]


def test_the_last_copy_before_other_data_becomes_a_point():
    fleet = fleet_with_history()
    write(fleet["h1"], "real")
    fleet.run(70)
    write(fleet["h1"], "accepted")
    fleet["h1"].call("data.accept", name="shop")
    fleet.run(60)
    assert [(each["why"], rows_in(fleet["h3"], each)) for each in points(fleet)[:2]] == [("hourly", ["accepted"]), ("other-data", ["real"])]


def test_a_person_asks_for_a_point_although_nothing_has_changed():
    fleet = fleet_with_history()
    point = backup(fleet)
    assert (point["why"], point["places"], rows_in(fleet["h2"], point)) == ("manual", ["h2", "h3"], ["first"])


def manual_points(fleet):
    return [each["places"] for each in points(fleet) if each["why"] == "manual"]


def test_a_request_for_a_point_outlasts_copies_that_fail_and_causes_no_more_of_them():
    fleet = fleet_with_history()
    transfer = fleet["h1"].transfer
    real, transfer.copy = transfer.copy, Mock(side_effect=EngineError("no route to host"))
    fleet["h1"].call("history.backup", name="shop")
    fleet.run(50)
    assert (transfer.copy.call_count, manual_points(fleet)) == (2, [])
    transfer.copy = real
    fleet.run(150)
    assert (manual_points(fleet), problems(fleet)) == ([["h2", "h3"]], [])


def test_a_backup_that_keeps_failing_causes_no_further_points():
    fleet = fleet_with_history()
    transfer, real = fleet["h1"].transfer, fleet["h1"].transfer.copy
    transfer.copy = lambda row, *args, **options: (real if row.host == "h2" else Mock(side_effect=EngineError("full")))(row, *args, **options)
    fleet["h1"].call("history.backup", name="shop")
    fleet.run(200)
    # h3 gets the point from the repository of h2.
    assert manual_points(fleet) == [["h2", "h3"]]


def test_a_request_for_a_point_during_a_copy_gets_its_own_copy_at_once():
    fleet = fleet_with_history({"ringfleet.standby": "1h"})
    transfer, real = fleet["h1"].transfer, fleet["h1"].transfer.copy

    def ask_again(*args, **options):
        transfer.copy = real
        fleet["h1"].clock.jump(5)
        fleet["h1"].call("history.backup", name="shop")
        return real(*args, **options)

    transfer.copy = ask_again
    fleet["h1"].call("history.backup", name="shop")
    fleet.run(30)
    assert manual_points(fleet) == [["h2", "h3"]] * 2


def slow_backup(fleet, host, seconds, meanwhile):
    """Let the next backup of a host take so long that further copies arrive."""
    def wait():
        host.restic.meanwhile = lambda: None
        keeper = host.replace_task("restore points", lambda: None)
        for number in range(3):
            write(fleet["h1"], f"later {number}")
            fleet.run(seconds / 3)
        meanwhile()
        host.replace_task("restore points", keeper)

    host.restic.meanwhile = wait


def test_copies_neither_wait_for_restic_nor_change_what_it_reads():
    fleet, seen = fleet_with_history(), []
    write(fleet["h1"], "asked")
    slow_backup(fleet, fleet["h2"], 210, lambda: seen.append((ledger.copied(fleet)["h2"], problems(fleet))))
    fleet["h1"].call("history.backup", name="shop")
    fleet.run(20)
    assert seen == [("later 2", [])]
    assert rows_in(fleet["h2"], next(each for each in points(fleet) if each["why"] == "manual")) == ["asked"]
    assert [path for path in fleet["h2"].host_files.content if "/held " in path] == []


def test_without_room_the_copy_goes_first_and_no_mixed_point_remains():
    fleet = fleet_with_history()
    write(fleet["h1"], "asked")
    slow_backup(fleet, fleet["h2"], 210, lambda: setattr(fleet["h2"], "disk", 10 << 30))
    begin = fleet["h2"].restic.meanwhile
    fleet["h2"].restic.meanwhile = lambda: (setattr(fleet["h2"], "disk", 15), begin())
    fleet["h1"].call("history.backup", name="shop")
    fleet.run(60)
    assert ledger.copied(fleet)["h2"] == "later 2"
    assert [each["places"] for each in points(fleet) if each["why"] == "manual"] == [["h3"]]
    assert [tags["why"] for tags, _files in stored(fleet["h2"]).snapshots.values() if tags.get("why") == "manual"] == []
    assert any("did not become a restore point" in each for each in problems(fleet))


def test_a_snapshot_whose_end_the_watcher_has_not_seen_is_made_again():
    fleet = fleet_with_history()
    restic, real = fleet["h2"].restic, fleet["h2"].restic.backup

    def dies(where, folder, paths, tags, at):
        restic.backup = real
        real(where, folder, paths[1:], tags, at)
        raise Crash("backup")

    restic.backup = dies
    point = backup(fleet)
    assert fleet["h2"].crashes == 1
    assert [sorted(name for name in files if "application" not in name) for tags, files in stored(fleet["h2"]).snapshots.values()
            if tags.get("id") == point["id"]] == [["folder %2Fsrv%2Fshop%2Fuploads/picture", "volume shop_db/rows"]]


def test_the_label_turns_it_off():
    fleet = new_fleet()
    write(fleet["h1"], "first")
    deploy(fleet["h1"], labels={"ringfleet.history": "off"})
    fleet.run(90)
    assert (points(fleet, None), problems(fleet), len(ledger.copied(fleet))) == ([], [], 2)
    with pytest.raises(HistoryError, match="has no history"):
        backup(fleet)


def test_an_invalid_label_is_reported_and_costs_nothing():
    fleet = fleet_with_history({"ringfleet.history": "24 hourley"})
    assert any("ringfleet.history='24 hourley' is invalid" in each for each in problems(fleet))


def test_without_restic_status_says_what_is_missing_and_copies_go_on():
    fleet = new_fleet()
    for host in fleet.hosts.values():
        host.restic.lacks = "restic is not installed"
    fleet.run(30)
    assert problems(fleet) == []
    write(fleet["h1"], "first")
    deploy(fleet["h1"])
    fleet.run(60)
    assert (len(ledger.copied(fleet)), ["restic is not installed" in each for each in problems(fleet)]) == (2, [True] * 3)
    for host in fleet.hosts.values():
        host.restic.lacks = ""
    fleet.run(60)
    assert (len(points(fleet)), problems(fleet)) == (1, [])


@pytest.mark.parametrize("is_asked_for", [False, True])
def test_data_that_was_unchanged_for_weeks_keeps_its_point(is_asked_for):
    fleet = fleet_with_history()
    write(fleet["h1"], "all documents")
    if is_asked_for:
        backup(fleet)
    fleet.run(70)
    for _week in range(3):
        # A step of the clocks alone would cause a new copy.
        fleet.time.pass_(7 * 86400)
        fleet.run(150)
    write(fleet["h1"], "destroyed")
    fleet.run(100)
    fleet.time.pass_(3600)
    fleet.run(150)
    assert "all documents" in {files.get("volume shop_db/rows") for _tags, files in stored(fleet["h2"]).snapshots.values()}


@pytest.mark.parametrize("shortage", ["", "for a moment", "less than a quarter is free", "no room for a restore"])
def test_points_outgrow_the_default_share_while_the_disk_has_room(shortage):
    fleet = fleet_with_history()
    host, made = fleet["h2"], [backup(fleet)["id"] for _number in range(3)]
    used = host.watcher.space.used()
    roomy = host.host_files.disk = Room(1, used, used * 3)
    if shortage == "no room for a restore":
        host.disk -= host.watcher.space.spare()
    elif shortage:
        host.host_files.disk = Room(1, used // 2, used * 3)
    fleet.run(100)
    if shortage == "for a moment":
        host.host_files.disk = roomy
    fleet.run(600)
    is_kept = shortage in ("", "for a moment")
    assert (len([each for each in points(fleet) if "h2" in each["places"]]) > len(made)) == is_kept
    assert any("removed early" in each for each in problems(fleet)) != is_kept
    if is_kept:
        assert ("h2" in backup(fleet)["places"], problems(fleet)) == (True, [])


def test_neither_a_higher_share_nor_the_logs_themselves_lower_the_limit():
    limits = []
    for percent in (20, 30):
        host = new_fleet(history_percent=percent)["h2"]
        host.host_files.disk = Room(1, 70 << 20, 100 << 20)
        limits.append(host.watcher.space.limit())
    assert limits[0] == limits[1] > 40 << 20
    assert host.watcher.space.limit(logs=10 << 20) == limits[1] + (10 << 20)


def test_the_script_of_a_point_gives_docker_the_policy_that_the_fleet_has_kept():
    fleet = fleet_with_history()
    script = [files for tags, files in stored(fleet["h2"]).snapshots.values() if tags.get("with") == "data"][-1]["application/start.sh"]
    assert fleet.row("shop").exclusive and '"RestartPolicy": {"Name": "always"' in script


def test_a_full_repository_gives_up_its_oldest_points_but_never_the_last():
    fleet = fleet_with_history(fleet=new_fleet(history_percent=10))
    made = [backup(fleet)["id"] for _number in range(3)]
    size = fleet["h2"].watcher.space.used()
    fleet["h2"].host_files.disk = Room(1, 100 << 30, round(size * 0.7 * 10))
    fleet.run(30)
    assert [each["id"] for each in points(fleet) if "h2" in each["places"]] == made[:0:-1]
    assert any("removed early" in each for each in problems(fleet))
    fleet["h2"].host_files.disk = Room(1, 100 << 30, 5)
    fleet["h1"].call("history.backup", name="shop")
    fleet.run(30)
    assert [each["id"] for each in points(fleet) if "h2" in each["places"]] == made[-1:]
    assert any("h2: no restore point of shop can be made: the repository is full" in each for each in problems(fleet))
    fleet["h2"].host_files.disk = Room(1, 100 << 30, 200 << 30)
    fleet.run_until(lambda: "h2" in points(fleet)[0]["places"])


@pytest.mark.parametrize("cause", ["a brief shortage", "a shortage that points cannot end", "a prune that fails"])
def test_no_point_is_removed_in_vain(cause):
    fleet = fleet_with_history(fleet=new_fleet(history_percent=10))
    host, made = fleet["h2"], [backup(fleet)["id"] for _number in range(2)]
    if cause == "a prune that fails":
        host.restic.prune = Mock(side_effect=HistoryError("restic prune failed"))
        host.host_files.disk = Room(1, 100 << 30, (host.watcher.space.used() - 1) * 10)
    else:
        host.disk = 9 if cause == "a brief shortage" else -(1 << 20)
    fleet.run(100 if cause == "a brief shortage" else 700)
    assert [each["id"] for each in points(fleet) if "h2" in each["places"]][:-1] == made[::-1]


def test_the_last_copy_of_a_stopped_application_becomes_a_point():
    fleet = fleet_with_history()
    write(fleet["h1"], "last")
    fleet.run(70)
    fleet["h1"].engine.stop(CONTAINER, 0)
    fleet.run(30)
    skip(fleet, 3 * 3600)
    assert rows_in(fleet["h2"], points(fleet)[0]) == ["last"]
    assert "ringfleet_restore_point_age_seconds{" not in str(fleet["h2"].watcher.metrics.text())


def test_retention_follows_the_label_and_leaves_other_fleets_alone():
    fleet = fleet_with_history({"ringfleet.history": "2 hourly"})
    foreign = [(dict(tags, fleet="other"), files) for tags, files in stored(fleet["h2"]).snapshots.values()]
    stored(fleet["h2"]).snapshots.update(enumerate(foreign))
    for number in range(3):
        write(fleet["h1"], f"hour {number}")
        skip(fleet, 3600)
    for host in fleet.hosts.values():
        host.watcher.keeper._retention_at = 0
    fleet.run(20)
    assert [rows_in(fleet["h3"], each) for each in points(fleet)] == [["hour 2"], ["hour 1"]]
    assert [stored(fleet["h2"]).snapshots[number] for number in range(len(foreign))] == foreign


def test_a_removed_application_keeps_its_points():
    fleet = fleet_with_history()
    fleet["h1"].engine.remove_running(CONTAINER)
    fleet.run(700)
    (found,) = fleet["h2"].call("history.info")["applications"]
    assert (found["is_removed"], {each["why"] for each in points(fleet)}) == (True, {"hourly", "last-copy"})


def test_a_short_period_is_stretched_if_its_pauses_are_long():
    fleet = fleet_with_history({"ringfleet.standby": "10s"})

    def copies_in(seconds):
        before = fleet["h1"].watcher.ledger.entry("shop").number
        for second in range(seconds):
            write(fleet["h1"], f"{fleet.time.now} {second}")
            fleet.run(1)
        return fleet["h1"].watcher.ledger.entry("shop").number - before

    assert copies_in(60) in (5, 6)
    freeze = fleet["h1"].freezer.freeze
    fleet["h1"].freezer.freeze = lambda *arguments: (freeze(*arguments), fleet.time.pass_(0.59))
    # What it has saved so far pays for the first ones.
    copies_in(90)
    # Fifty times the pause, less the pause itself and the wait for the loop.
    assert {each["stretched_s"] for each in fleet["h2"].call("standby.info")["copies"]} == {28}
    assert copies_in(62) == 2


def test_an_image_that_meets_a_restart_of_docker_is_no_problem_at_first():
    fleet = new_fleet()
    fleet["h1"].restic.backup_image = failing = Mock(side_effect=EngineUnavailable("The Docker engine is shutting down"))
    deploy(fleet["h1"], has_data=False)
    fleet.run(60)
    assert (failing.called, problems(fleet)) == (True, [])
    fleet.run(120)
    assert "image db:1 cannot be stored" in str(problems(fleet))
