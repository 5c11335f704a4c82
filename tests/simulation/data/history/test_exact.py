# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Restores to a second, and trials that replay a log."""

from __future__ import annotations

from unittest.mock import Mock

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.lib.timestamps import time_of
from ansible_collections.ringfleet.core.plugins.module_utils.rpc.client import ModuleClient
from ansible_collections.ringfleet.core.plugins.modules import restore
from simulator import fake_replay
from simulator.fake_images import image_of
from simulator.fake_postgres import ROWS_IN_A_SEGMENT, FakePostgres
from simulator.fixtures.command_line import connect, ringfleet
from simulator.fixtures.exclusive import power_off
from simulator.fixtures.history import new_fleet, problems
from simulator.fixtures.streaming import LABELS, PGDATA, database, fleet_with


def ranges(fleet):
    return [each for found in fleet["h3"].call("history.info", name="db")["applications"] for each in found["exact"]]


def commit(fleet, row):
    """Returns its second."""
    database(fleet["h1"]).commit(row)
    second = time_of(fleet["h1"].clock.wall())
    fleet.run(2)
    return second


@pytest.fixture
def fleet():
    made = fleet_with(fleet=new_fleet())
    made.run_until(lambda: ranges(made), 60)
    return made


def test_a_restore_in_place_ends_at_the_second_and_another_one_undoes_it(fleet, monkeypatch):
    good, bad = commit(fleet, "good"), commit(fleet, "bad")
    assert f"--exact restores any second from {time_of(ranges(fleet)[0]['first_at'])} to" in ringfleet(fleet["h3"], "history", "db")
    assert f"Its database is as it was at {good}." in ringfleet(fleet["h3"], "restore", "db", "--to", good, "--exact", "--yes")
    assert database(fleet["h1"]).rows() == ["good"]
    assert "no point since its last restore" in ringfleet(fleet["h3"], "restore", "db", "--to", "latest", "--exact", "--yes", code=2)
    fleet.run_until(lambda: len(ranges(fleet)) == 2, 90)
    ringfleet(fleet["h3"], "restore", "db", "--to", "latest", "--exact", "--dry-run")
    connect(monkeypatch, fleet["h2"])
    params = {"name": "db", "to": bad, "exact": True, "copy": None, "into": None, "trial": False, "if_absent": False, "only": []}
    assert f"takes its database to {bad}" in restore.restore(Mock(check_mode=True, params=params), ModuleClient())["msg"]
    restore.restore(Mock(check_mode=False, params=params), ModuleClient())
    assert database(fleet["h1"]).rows() == ["good", "bad"]


@pytest.mark.extended
def test_the_end_of_the_log_of_a_dead_host_starts_as_a_copy(fleet):
    commit(fleet, "last")
    power_off(fleet["h1"])
    fleet.run(15)
    ringfleet(fleet["h3"], "restore", "db", "--to", "latest", "--exact", "--as", "then")
    assert FakePostgres(fleet["h3"], fleet["h3"].engine.inspect("then")["Mounts"][0]["Source"]).rows() == ["last"]


def test_a_failed_replay_fails_a_trial_and_leaves_the_application_alone(fleet, monkeypatch):
    good, _bad, before = commit(fleet, "good"), commit(fleet, "bad"), fleet.row("db").instance
    assert "passed: its log was replayed up to" in ringfleet(fleet["h3"], "restore", "db", "--try")
    assert "only in place or as a copy" in ringfleet(fleet["h3"], "restore", "db", "--exact", "--into", "/root/then", code=2)
    monkeypatch.setattr(fake_replay, "replay", lambda _files, _box: ["failure PANIC"])
    for words in (["--try"], ["--to", good, "--exact", "--yes"]):
        assert "The log of db cannot be replayed: PANIC" in ringfleet(fleet["h3"], "restore", "db", *words, code=1)
    assert (database(fleet["h1"]).rows(), fleet.row("db").instance) == (["good", "bad"], before)


def test_no_two_replays_that_go_into_service_have_the_same_timeline(fleet, monkeypatch):
    run, timelines = fake_replay.replay, []

    def replay(files, box):
        timelines.extend(each for each in box["Config"]["Env"] if each.startswith("NEW_TIMELINE="))
        return run(files, box)

    monkeypatch.setattr(fake_replay, "replay", replay)
    good = commit(fleet, "good")
    for words in (["--try"], *[["--to", good, "--exact", "--yes"]] * 2):
        ringfleet(fleet["h3"], "restore", "db", *words)
    fleet.run(60)
    power_off(fleet["h1"])
    fleet.run_until(lambda: len(timelines) == 4, 400)
    assert [each.partition("=")[2] for each in timelines] == ["0", "2", "3", "4"]


def test_what_a_replay_leaves_to_repair_is_a_problem_until_a_person_removes_the_file(fleet):
    files, folder = fleet["h1"].host_files, database(fleet["h1"]).folder
    files.write(folder + "/pg_vectors/indexes/1", "index")
    ringfleet(fleet["h3"], "backup", "db")
    fleet.run(2)
    ringfleet(fleet["h3"], "restore", "db", "--to", commit(fleet, "row"), "--exact", "--yes")
    fleet.run_until(lambda: "Run REINDEX INDEX public.v" in str(problems(fleet)), 60)
    assert f"docker exec db rm {PGDATA}/ringfleet-repairs.txt" in str(problems(fleet))
    files.delete(folder + "/ringfleet-repairs.txt")
    fleet.run_until(lambda: "REINDEX" not in str(problems(fleet)), 60)


def deploy(host, wal="true", image="db:1"):
    host.engine.add_image(image_of(image))
    ident = host.engine.run("db", image, {**LABELS, "ringfleet.standby.wal": wal}, Binds=["pg:" + PGDATA])
    host.engine.boxes[ident]["Config"]["Env"].append("PGDATA=" + PGDATA)


@pytest.mark.parametrize(("wal", "code", "text"), [("true", 0, "Its database is as it was"), ("ture", 2, "is newer")])
def test_the_end_of_an_old_log_is_not_the_latest_state(fleet, wal, code, text):
    fleet["h1"].engine.remove_running("db")
    deploy(fleet["h1"], wal)
    fleet.run(15)
    commit(fleet, "new")
    ringfleet(fleet["h3"], "backup", "db")
    assert text in ringfleet(fleet["h3"], "restore", "db", "--to", "latest", "--exact", "--yes", code=code)
    assert database(fleet["h1"]).rows() == ["new"]


@pytest.mark.parametrize("hours", [1, 6])
def test_the_log_is_kept_from_the_point_before_its_oldest_second(hours):
    fleet = fleet_with(fleet=new_fleet(), **{"ringfleet.standby": f"{hours}h", "ringfleet.standby.wal.keep": "2h"})
    database(fleet["h1"]).commit(*["row"] * 2 * ROWS_IN_A_SEGMENT)
    fleet.run(15)
    for host in fleet.hosts.values():
        host.clock.jump(hours * 3600_000)
    fleet.run(5)
    ringfleet(fleet["h3"], "backup", "db")
    for host in fleet.hosts.values():
        host.watcher.log_retention.run()
    ringfleet(fleet["h3"], "restore", "db", "--to", "10 minutes ago", "--exact", "--dry-run")


def test_a_restore_of_the_copy_names_the_log_that_it_leaves_out(fleet):
    commit(fleet, "new")
    plain, exact = (ringfleet(fleet["h3"], "restore", "db", "--dry-run", "--to", *words) for words in (["copy"], ["latest", "--exact"]))
    assert "is not replayed" not in exact
    assert "is not replayed" in plain


def test_the_end_of_the_log_is_not_the_latest_state_if_a_copy_is_newer():
    fleet = fleet_with(fleet=new_fleet(), **{"ringfleet.standby": "10s"})
    fleet.run_until(lambda: ranges(fleet), 60)
    words = ("restore", "db", "--to", "latest", "--exact", "--dry-run")
    ringfleet(fleet["h3"], *words)
    database(fleet["h1"]).stop()
    fleet.run(5)
    commit(fleet, "not streamed")
    fleet.run(12)
    assert "--to copy" in ringfleet(fleet["h3"], *words, code=2)


def test_the_advice_after_down_with_volumes_brings_all_rows_back(fleet):
    commit(fleet, "only in the log")
    fleet["h1"].engine.remove_running("db")
    fleet["h1"].engine.remove_volume("pg")
    deploy(fleet["h1"])
    fleet.run_until(lambda: "former data back" in str(problems(fleet)), 60)
    advice = str(problems(fleet)).partition("former data back: ringfleet ")[2].partition(".")[0]
    ringfleet(fleet["h3"], *advice.split(), "--yes")
    assert database(fleet["h1"]).rows() == ["only in the log"]


def test_a_rollback_with_data_names_the_log_that_it_leaves_out(fleet):
    commit(fleet, "only in the log")
    fleet["h1"].engine.remove_running("db")
    deploy(fleet["h1"], image="db:2")
    fleet.run(15)
    assert "is not replayed" not in ringfleet(fleet["h3"], "rollback", "db", "--dry-run")
    end = ringfleet(fleet["h3"], "rollback", "db", "--with-data", "--dry-run").partition("database reaches ")[2].partition(",")[0]
    assert end
    ringfleet(fleet["h3"], "restore", "db", "--to", end, "--exact", "--yes")
    assert (database(fleet["h1"]).rows(), fleet.row("db").image) == (["only in the log"], "db:1")


def test_the_end_of_the_log_names_data_that_was_replaced(fleet):
    fleet["h1"].call("data.accept", name="db")
    fleet.run(25)
    for words in ([], ["--exact"]):
        assert "has other data" in ringfleet(fleet["h3"], "restore", "db", "--to", "latest", "--dry-run", *words)


@pytest.fixture
def branches():
    """A fleet, and a later one with the same repository outside and an empty database."""
    real = fleet_with(fleet=new_fleet(offsite=True))
    real.run(40)
    other = new_fleet(offsite=True, repositories=real.repositories)
    other.time.pass_(real.time.now - other.time.now + 60)
    fleet_with(fleet=other).run(40)
    return real, other


def test_the_end_of_the_log_of_an_empty_database_needs_a_choice(branches):
    _real, other = branches
    for words in ([], ["--exact"]):
        assert "has begun with new data" in ringfleet(other["h3"], "restore", "db", "--to", "latest", "--dry-run", *words, code=2)
    ringfleet(other["h3"], "restore", "db", "--to", commit(other, "row"), "--exact", "--dry-run")


@pytest.mark.extended
def test_a_newer_point_of_another_branch_does_not_hide_the_end_of_the_log(branches):
    real, _other = branches
    power_off(real["h1"])
    for name in ("h2", "h3"):
        real[name].boot()
    real.run(40)
    for words in ([], ["--exact"]):
        assert "has other data" in ringfleet(real["h3"], "restore", "db", "--to", "latest", "--as", "then", "--dry-run", *words)
