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
from simulator.fake_postgres import ROWS_IN_A_SEGMENT, FakePostgres
from simulator.fixtures.command_line import connect, ringfleet
from simulator.fixtures.exclusive import power_off
from simulator.fixtures.history import new_fleet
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
    fleet.run_until(lambda: len(ranges(fleet)) == 2, 90)
    connect(monkeypatch, fleet["h2"])
    params = {"name": "db", "to": bad, "exact": True, "copy": None, "into": None, "trial": False, "if_absent": False}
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


def deploy(host, wal="true"):
    ident = host.engine.run("db", "db:1", {**LABELS, "ringfleet.standby.wal": wal}, Binds=["pg:" + PGDATA])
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
