# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A failover replays the streamed log onto the copy."""

from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.standby_copies import copies_of
from ansible_collections.ringfleet.core.plugins.module_utils.lib.timestamps import time_of
from simulator import fake_replay
from simulator.engine_socket import stop_docker
from simulator.fixtures.command_line import ringfleet
from simulator.fixtures.dead_docker import impatient
from simulator.fixtures.exclusive import power_off, power_on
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


def break_replays(monkeypatch, output=("reached 1",)):
    """:param output: None for replays that hang."""
    finish = fake_replay.finish
    monkeypatch.setattr(fake_replay, "finish", lambda box, _lines: output and finish(box, output))


def until_it_waits(fleet, limit_s=200):
    """Returns what a person reads after the replay has failed on both backup hosts."""
    fleet.run_until(lambda: all(each.replay_failure for each in copies_of(fleet["h2"].store, "db").hosts.values()), limit_s)
    fleet.run(150)
    assert fleet.row("db").owner == "h1" and not fleet.open_moves()
    return "\n".join(fleet["h2"].call("fleet.status")["problems"])


@pytest.mark.parametrize(("output", "cause"), [(["reached 1"], "it is damaged"), pytest.param(None, "it has made no progress", marks=pytest.mark.extended)])
def test_a_replay_that_ends_early_or_hangs_waits_for_use_copy(monkeypatch, output, cause):
    fleet = failed_fleet()
    break_replays(monkeypatch, output)
    loss = f"lacks all that was written after {time_of(copies_of(fleet['h2'].store, 'db').newest.taken_at)}"
    shown = until_it_waits(fleet, 700)
    assert f"The log of db cannot be replayed: {cause}" in shown and loss in shown and "ringfleet use-copy" in shown
    assert loss in ringfleet(fleet["h2"], "use-copy", "db")
    fleet.run_until(lambda: fleet.row("db").owner != "h1", 400)
    host = fail_over(fleet)
    assert database(host).rows() == []
    assert f"has started from its plain copy. The log of db cannot be replayed: {cause}" in status(host)
    ringfleet(host, "accept-data", "db", "--yes")
    fleet.run_until(lambda: "plain copy" not in str(host.call("fleet.status")["problems"]), 30)


def test_use_copy_from_before_the_failure_accepts_no_loss_and_the_next_one_replays_again(monkeypatch):
    fleet = failed_fleet(**{"ringfleet.standby.failover": "manual"})
    break_replays(monkeypatch)
    fleet.run(20)
    ringfleet(fleet["h2"], "use-copy", "db")
    assert "lacks all that was written after" in until_it_waits(fleet)
    assert fleet["h2"].call("standby.use", name="db", check=True)["needed"]
    monkeypatch.undo()
    ringfleet(fleet["h2"], "use-copy", "db")
    assert database(fail_over(fleet)).rows() == ROWS


def test_the_other_backup_host_starts_if_only_one_cannot_replay(monkeypatch):
    fleet, run, broken = failed_fleet(), fake_replay.run, []

    def failing(host, box):
        broken[:] = broken or [host]
        return fake_replay.finish(box, ["failure PANIC"]) if host in broken else run(host, box)

    monkeypatch.setattr(fake_replay, "run", failing)
    host = fail_over(fleet)
    assert host not in broken and database(host).rows() == ROWS


def test_a_copy_that_no_host_has_a_log_for_starts_by_itself():
    fleet = failed_fleet()
    for name in ("h2", "h3"):
        fleet[name].watcher.stored_logs.delete("db")
    assert "No host had a log of db" in status(fail_over(fleet))


def test_a_failed_replay_after_the_loss_of_a_disk_waits_too(monkeypatch):
    fleet = fleet_with(**{"ringfleet.standby.failover": "fast"})
    break_replays(monkeypatch)
    database(fleet["h1"]).commit(*ROWS)
    fleet.run(3)
    power_off(fleet["h1"])
    fleet["h1"].host_files.delete(database(fleet["h1"]).folder)
    power_on(fleet["h1"])
    assert "lacks all that was written after" in until_it_waits(fleet, 500)
    ringfleet(fleet["h1"], "use-copy", "db")
    assert database(fail_over(fleet)).rows() == []


def test_a_host_whose_docker_has_failed_sends_its_data_although_the_replay_fails(monkeypatch):
    fleet = fleet_with(fleet=impatient(Fleet()))
    break_replays(monkeypatch)
    database(fleet["h1"]).commit(*ROWS)
    fleet.run(3)
    stop_docker(fleet["h1"])
    fleet.run_until(lambda: fleet.row("db").owner != "h1", 200)
    assert database(fail_over(fleet)).rows() == ROWS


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


def test_a_failed_replay_starts_no_copy_from_before_its_log(monkeypatch):
    fleet = fleet_with(**{"ringfleet.standby.failover": "fast"})
    host, run = fleet["h1"], fake_replay.run
    power_off(fleet["h2"])
    fleet.run(20)
    host.engine.stop("db", 1)
    host.engine.start("db")
    fleet.run(70)
    database(host).commit(*ROWS)
    fleet.run(3)
    power_off(host)
    power_on(fleet["h2"])
    monkeypatch.setattr(fake_replay, "run", lambda where, box: run(where, box) if where.name == "h2" else fake_replay.finish(box, ["failure PANIC"]))
    fleet.run(400)
    assert fleet.row("db").owner == "h1" and "its replay has failed" in str(fleet["h2"].call("fleet.status")["problems"])
    ringfleet(fleet["h2"], "use-copy", "db")
    assert fail_over(fleet).name == "h3"
