# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps of one standby copy. Only the copier of h1 runs, so that long times pass at no cost."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from typing import Any

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.standby_copies import StandbyCopy, copies_of
from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineError, MoveRefused
from ansible_collections.ringfleet.core.plugins.module_utils.model import HostRow, WorkloadRow
from simulator.fixtures.standby import VOLUME, copies, fleet_with, state, write
from simulator.fleet import Fleet, SimulatedHost

MIB = 1 << 20


@pytest.fixture
def host() -> SimulatedHost:
    """The host of a database that is copied every five minutes."""
    return fleet_with()["h1"]


def copy_after(host: SimulatedHost, seconds: float) -> None:
    host.fleet.time.pass_(seconds)
    host.watcher.standby.run()


def on_h2(host: SimulatedHost) -> StandbyCopy:
    return copies_of(host.store, "db").hosts["h2"]


def content(fleet: Fleet) -> str:
    return fleet["h2"].host_files.content[copies(fleet)[0]["folder"] + "/volume rows/rows"]


def watch(host: SimulatedHost, after: Callable[[int], object] = lambda _number: None) -> list[dict[str, Any]]:
    """Record the transfers of the volume to h2, and call a function with the number of each after it."""
    copy, found = host.transfer.copy, []

    def watched(row: HostRow, ident: str, number: int, path: str, since_ns: int = 0, **options: Any) -> int:
        sent = copy(row, ident, number, path, since_ns, **options)
        if row.host == "h2" and number == 0:
            found.append({"state": state(host), "since_ns": since_ns, "path": path, **options})
            host.fleet.time.pass_(1)
            after(len(found))
            host.fleet.time.pass_(1)
        return sent

    host.transfer.copy = watched
    return found


def problems(host: SimulatedHost) -> list[str]:
    return host.call("standby.info")["problems"]


def test_a_copy_is_due_after_its_period_also_for_a_new_watcher(host: SimulatedHost) -> None:
    host.boot()
    host.fleet.run(10)
    write(host, "row 2")
    copy_after(host, 289.9)
    assert content(host.fleet) == "row 1"
    copy_after(host, 0.2)
    assert content(host.fleet) == "row 2"


def test_unchanged_data_only_gets_a_new_time(host: SimulatedHost) -> None:
    before, transfers = on_h2(host), watch(host)
    for _turn in range(2):
        copy_after(host, 300)
        assert (transfers, replace(on_h2(host), number=0)) == ([], replace(before, number=0, taken_at=host.clock.wall(), pause_ms=0))
    assert sorted(each.number for each in copies_of(host.store, "db").hosts.values()) == [5, 6]


@pytest.mark.parametrize("during_copy", [False, True])
def test_writes_through_mapped_memory_are_found(host: SimulatedHost, during_copy: bool) -> None:
    """With FUSE, their files get a new time only when the pages are written to the disk."""
    host.host_files.has_late_times = lambda _path: True
    pages = [] if during_copy else ["mapped"]
    host.host_files.sync = lambda: pages and write(host, pages.pop())
    if during_copy:
        write(host, "row 2")
        watch(host, lambda number: number == 1 and pages.append("mapped"))
    copy_after(host, 300)
    assert content(host.fleet) == "mapped"


def test_no_host_waits_for_its_disk_in_the_pause(host: SimulatedHost) -> None:
    syncs = []
    host.host_files.sync = lambda: syncs.append(("h1", state(host)))
    host.transfer.sync = lambda row, _ident: syncs.append((row.host, state(host)))
    write(host, "row 2")
    transfers = watch(host, lambda number: number == 1 and write(host, "row 3"))
    copy_after(host, 300)
    assert [(each["state"], each["syncs_later"]) for each in transfers] == [("running", False), ("paused", True)]
    assert set(syncs) == {(each, "running") for each in ("h1", "h2", "h3")}


def test_a_copy_that_may_not_be_on_the_disk_does_not_count(host: SimulatedHost) -> None:
    def fail(*_arguments: object) -> None:
        raise EngineError("this host has restarted")

    host.transfer.sync = fail
    write(host, "row 2")
    watch(host, lambda number: number == 1 and write(host, "row 3"))
    copy_after(host, 300)
    assert content(host.fleet) == "row 1"
    assert "has restarted" in str(problems(host))


@pytest.mark.parametrize("former_copies", [0, 2])
def test_files_that_a_power_cut_of_the_backup_host_may_have_damaged_are_compared(host: SimulatedHost, former_copies: int) -> None:
    """Their size and time may be right, so rsync skips them unless they have changed after ``since_ns``."""
    def fail(*_arguments: object) -> None:
        raise EngineError("this host has restarted")

    for number in range(former_copies):
        write(host, f"former {number}")
        copy_after(host, 300)
    sync, host.transfer.sync = host.transfer.sync, fail
    write(host, "row 2")
    transfers = watch(host, lambda number: number == 1 and write(host, "row 3"))
    copy_after(host, 300)
    assert transfers[-1]["syncs_later"]
    host.transfer.sync, count = sync, len(transfers)
    copy_after(host, 300)
    since_ns = transfers[count]["since_ns"]
    # 0 would compare no contents, and 1 those of all files.
    assert since_ns > 1 and host.host_files.changed_since(VOLUME, since_ns)
    assert content(host.fleet) == "row 3"


def test_a_mapped_page_that_was_dirty_in_the_pause_may_change_without_a_new_time(host: SimulatedHost) -> None:
    write(host, "row 2")
    watch(host, lambda number: number == 1 and write(host, "dirty"))
    copy_after(host, 300)
    host.host_files.content[VOLUME] = "again"
    assert host.host_files.changed_since(VOLUME, host.watcher.standby.flushed_before("db", on_h2(host).taken_at) * 10**6)
    copy_after(host, 300)
    assert content(host.fleet) == "again"


def test_the_last_changes_are_sent_in_a_pause_of_limited_length(host: SimulatedHost) -> None:
    write(host, "row 2")
    transfers, began_ns = watch(host, lambda number: number == 1 and write(host, "row 3")), (host.clock.wall() + 300_000) * 10**6
    copy_after(host, 300)
    assert [(each["state"], each["since_ns"], each["limit_s"]) for each in transfers] == [("running", 1, None), ("paused", began_ns, 30)]
    assert (content(host.fleet), on_h2(host).pause_ms, state(host)) == ("row 3", 2000, "running")


@pytest.mark.parametrize(("seconds", "during", "copied"), [(29, "paused", "row 2"), (31, "running", "row 1")])
def test_a_pause_ends_in_time_even_if_the_disk_hangs(host: SimulatedHost, seconds: int, during: str, copied: str, monkeypatch: pytest.MonkeyPatch) -> None:
    states = []

    def sync() -> None:
        if state(host) == "paused":
            host.fleet.time.pass_(seconds)
            with monkeypatch.context() as patch:
                # The job of this copy is still running.
                patch.setattr(host.watcher.standby._jobs, "start", lambda _key, _call: False)
                host.watcher.standby.run()
            states.append(state(host))

    monkeypatch.setattr(host.host_files, "sync", sync)
    monkeypatch.setattr(host.host_files, "has_late_times", lambda _path: True)
    write(host, "row 2")
    copy_after(host, 300)
    assert (states, content(host.fleet), state(host)) == ([during], copied, "running")
    assert ("paused for more than 30 s" in str(problems(host))) == (during == "running")


def test_a_snapshot_is_sent_after_the_pause_and_then_deleted(host: SimulatedHost) -> None:
    host.host_files.has_reflinks = True
    host.host_files.write("/var/lib/docker/ringfleet/snapshots/db/0/_data/stale", "left by a crash")
    write(host, "row 2")
    transfers = watch(host, lambda number: write(host, f"row {number + 2}"))
    copy_after(host, 300)
    assert ([each["state"] for each in transfers], content(host.fleet)) == (["running", "running"], "row 3")
    assert [path for each in host.fleet.hosts.values() for path in each.host_files.content if "snapshots" in path or "stale" in path] == []


def test_busy_data_is_copied_four_times_before_the_pause(host: SimulatedHost) -> None:
    write(host, "x" * 8 * MIB)
    transfers = watch(host, lambda _number: write(host, "y" * 8 * MIB))
    copy_after(host, 300)
    assert [each["state"] for each in transfers] == ["running"] * 4 + ["paused"]


def test_everything_is_compared_if_the_clock_is_set_back_during_a_copy(host: SimulatedHost) -> None:
    write(host, "row 2")
    transfers = watch(host, lambda number: number == 1 and (host.clock.jump(-3600_000), write(host, "row 3")))
    copy_after(host, 300)
    assert (content(host.fleet), transfers[1]["since_ns"]) == ("row 3", 0)


def move_begins(host: SimulatedHost) -> None:
    host.fleet.tables.rows[WorkloadRow]["db"] = replace(host.fleet.row("db"), move="a-move")


@pytest.mark.parametrize("event", [move_begins, lambda host: host.watcher.standby.end()])
def test_no_pause_begins_during_a_move_or_a_shutdown(host: SimulatedHost, event: Callable[[SimulatedHost], None]) -> None:
    write(host, "row 2")
    watch(host, lambda _number: event(host))
    copy_after(host, 300)
    assert (content(host.fleet), problems(host)) == ("row 1", [])


@pytest.mark.parametrize("during_copy", [False, True])
def test_data_that_has_lost_its_content_does_not_become_the_copy(host: SimulatedHost, during_copy: bool) -> None:
    write(host, "x" * 2 * MIB)
    copy_after(host, 300)
    write(host, "y" * 2 * MIB if during_copy else "")
    transfers = watch(host, lambda _number: write(host, ""))
    copy_after(host, 300)
    assert (content(host.fleet)[:1], bool(transfers)) == ("x", during_copy)


def test_a_failed_copy_is_reported_and_repeated_after_a_minute(host: SimulatedHost) -> None:
    write(host, "row 2")
    host.transfer.refuses = True
    copy_after(host, 300)
    text = host.watcher.metrics.text()
    assert 'ringfleet_standby_copy_failed{backup="h2",workload="db"} 1.0' in text
    assert 'ringfleet_standby_copy_age_seconds{backup="h2",workload="db"} 300.0' in text
    host.transfer.refuses = False
    copy_after(host, 59.5)
    assert (len(problems(host)), copies_of(host.store, "db").size) == (2, len("row 2"))
    copy_after(host, 0.5)
    assert (problems(host), content(host.fleet)) == ([], "row 2")
    assert 'ringfleet_standby_copy_age_seconds{backup="h2",workload="db"} 0.0' in host.watcher.metrics.text()


def test_problems_end_with_their_workload(host: SimulatedHost) -> None:
    write(host, "row 2")
    host.transfer.refuses = True
    host.call("data.accept", name="db")
    host.fleet.run(6)
    assert "could not be copied to h2" in host.watcher.loop.message
    host.engine.remove_running("db")
    host.fleet.run(6)
    assert problems(host) == []


def test_a_host_counts_as_busy_only_during_a_copy(host: SimulatedHost) -> None:
    def reasons() -> list[str]:
        return list(host.watcher._work())

    during: list[str] = []
    write(host, "row 2")
    watch(host, lambda _number: during.extend(reasons()))
    copy_after(host, 300)
    assert (during, reasons()) == (["a standby copy"], [])


def test_a_container_that_docker_does_not_unpause_is_tried_again(host: SimulatedHost, monkeypatch: pytest.MonkeyPatch) -> None:
    def refuse(_ident: str) -> None:
        raise EngineError("Docker refused")

    host.freezer.works = False
    write(host, "row 2")
    with monkeypatch.context() as patch:
        patch.setattr(host.engine, "unpause", refuse)
        copy_after(host, 300)
    assert state(host) == "paused"
    copy_after(host, 5)
    assert state(host) == "running"
    # From now on, a pause is its user's.
    host.engine.pause("db")
    host.host_files.write("/var/lib/docker/ringfleet/snapshots/db/0/rows", "left by a crash")
    host.boot()
    host.watcher.standby.run()
    assert (state(host), host.host_files.children("/var/lib/docker/ringfleet/snapshots")) == ("paused", [])


def test_the_age_of_a_copy_is_shown_until_it_is_too_old() -> None:
    fleet = fleet_with(**{"ringfleet.standby.max_age": "1h"})
    fleet["h1"].clock.jump(1000)
    found = []
    for seconds in (0, 3599, 0.001):
        fleet.time.pass_(seconds + 1e-6)
        each = fleet["h1"].call("standby.info")["copies"][0]
        found.append((each["age_s"], each["usable"]))
    fleet["h1"].clock.jump(-7200_000)
    assert (found, fleet["h1"].call("standby.info")["copies"][0]["age_s"]) == ([(1, True), (3600, True), (3600, False)], 0)


def test_no_old_copy_is_released_while_its_host_is_up(host: SimulatedHost) -> None:
    with pytest.raises(MoveRefused, match="Host h1, which runs application db, is not down"):
        host.fleet["h2"].call("standby.use", name="db")


def test_a_changed_variable_is_a_new_deployment() -> None:
    fleet = fleet_with()
    before = on_h2(fleet["h1"]).revision
    fleet["h1"].engine.boxes[fleet.row("db").instance]["Config"]["Env"] = ["SCHEMA=2"]
    fleet["h1"].watcher.inspector.forget(fleet.row("db").instance)
    fleet["h1"].watcher.last_pass.look_again()
    fleet.run(10)
    assert (before < fleet.row("db").data_since == on_h2(fleet["h1"]).revision, fleet["h1"].host_files.content[VOLUME]) == (True, "row 1")
