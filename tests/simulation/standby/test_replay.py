# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A failover replays the streamed log onto the copy."""

from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.standby_copies import copies_of
from ansible_collections.ringfleet.core.plugins.module_utils.lib.timestamps import time_of
from simulator import fake_replay
from simulator.fixtures.command_line import ringfleet
from simulator.fixtures.exclusive import power_off
from simulator.fixtures.standby import fail_over
from simulator.fixtures.streaming import database, fleet_with
from simulator.fleet import Fleet

ROWS = [f"row {number}" for number in range(40)]


def failed_fleet(*binds, **labels):
    """h1 has lost its power, and only the logs have its rows."""
    fleet = Fleet()
    fleet["h1"].host_files.write("/var/lib/docker/volumes/uploads/_data/picture", "old")
    fleet_with(*binds, fleet=fleet, **{"ringfleet.standby.failover": "fast", **labels})
    database(fleet["h1"]).commit(*ROWS)
    fleet.run(3)
    power_off(fleet["h1"])
    return fleet


def status(host):
    """After it has reported the failover, of which nothing must be left."""
    host.fleet.run_until(lambda: "lacks what it wrote" in str(host.call("fleet.status")["problems"]), 90)
    assert not host.engine.helpers() and not host.host_files.children("/var/lib/docker/ringfleet/replays")
    return "\n".join(host.call("fleet.status")["problems"])


def test_all_rows_arrive_and_status_gives_both_times():
    fleet = failed_fleet("uploads:/uploads", **{"ringfleet.standby.wal": "ahead-of-files"})
    copied_at, complete_at = copies_of(fleet["h2"].store, "db").newest.taken_at, max(each.complete_at for each in fleet["h2"].watcher.wal_logs.spans("db"))
    host = fail_over(fleet)
    assert database(host).rows() == ROWS
    assert f"on h1 after {time_of(complete_at)} (database) and {time_of(copied_at)} (other files)" in status(host)


@pytest.mark.parametrize(("output", "cause"), [(["reached 1"], "it is damaged"), pytest.param(None, "it has made no progress", marks=pytest.mark.extended)])
def test_the_plain_copy_starts_after_a_replay_that_ends_early_or_hangs(monkeypatch, output, cause):
    fleet, finish = failed_fleet(), fake_replay.finish
    monkeypatch.setattr(fake_replay, "finish", lambda box, _lines: output and finish(box, output))
    host = fail_over(fleet)
    assert database(host).rows() == []
    assert f"has started from its plain copy. The log of db cannot be replayed: {cause}" in status(host)
    ringfleet(host, "accept-data", "db", "--yes")
    fleet.run_until(lambda: "plain copy" not in str(host.call("fleet.status")["problems"]), 30)


def test_the_log_of_the_other_backup_host_replaces_a_damaged_one(caplog):
    fleet = failed_fleet()
    files = fleet["h3"].host_files
    segment = min(path for path, text in files.content.items() if "/ringfleet/wal/" in path and "<row" in text)
    text = files.content[segment]
    second_page = 4096 + 8192
    files.edit(segment, text[:second_page] + "x" * 24 + text[second_page + 24:])
    host = fail_over(fleet)
    assert database(host).rows() == ROWS
    assert "it is damaged" in caplog.text and "plain copy" not in status(host)


@pytest.mark.extended
def test_a_replay_begins_again_after_a_crash_and_counts_as_progress(monkeypatch):
    fleet, progress = failed_fleet(), []

    def crash(host, box):
        if box["Config"]["Labels"].get("ringfleet.helper"):
            monkeypatch.undo()
            # The first answer is about the duplicate.
            progress.extend(host.watcher.migrations.makes_progress(fleet.row("db").move, "image ready") for _each in range(2))
            database(host).commit("half replayed")
            host.fuse.at = ("start", "after")

    monkeypatch.setattr(fake_replay, "run", crash)
    fleet.run_until(lambda: progress)
    crashed, = (each for each in fleet.hosts.values() if each.engine.helpers())
    crashed.boot()
    assert fail_over(fleet) is crashed and database(crashed).rows() == ROWS
    assert "plain copy" not in status(crashed) and progress == [True, True]


@pytest.mark.extended
def test_use_copy_replays_too():
    fleet = failed_fleet(**{"ringfleet.standby.failover": "manual"})
    fleet.run(20)
    ringfleet(fleet["h2"], "use-copy", "db")
    assert database(fail_over(fleet)).rows() == ROWS
