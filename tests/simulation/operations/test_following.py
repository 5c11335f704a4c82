# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Operations are listed, awaited and cancelled from any host, and end when they cannot go on."""

from __future__ import annotations

import json
import re
from unittest.mock import Mock

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import (
    EngineError,
    FilesError,
    HistoryError,
    StoreUnavailable,
)
from ansible_collections.ringfleet.core.plugins.module_utils.operations import runner
from ansible_collections.ringfleet.core.plugins.module_utils.rpc import client
from ansible_collections.ringfleet.core.plugins.modules import operation_info
from simulator.fixtures import host_down, replicas
from simulator.fixtures.command_line import connect, ringfleet
from simulator.fixtures.drill import settled, traces
from simulator.fixtures.exclusive import cut_off, power_off
from simulator.fixtures.history import (
    CONTAINER,
    begin,
    deploy,
    fleet_with_history,
    points,
    read,
    restore,
    running,
    write,
)


@pytest.fixture
def fleet():
    made = fleet_with_history()
    write(made["h1"], "later")
    return made


def listed(fleet, *words):
    return json.loads(ringfleet(fleet["h3"], "operations", "--json", *words))["operations"]


def wait(fleet, name="shop", code=0):
    return ringfleet(fleet["h3"], "operations", "--wait", name, code=code)


def waiting_backup(fleet):
    """A backup whose copy does not begin. Returns the task that would make it."""
    task = fleet["h1"].replace_task("standby copies", lambda: None)
    fleet["h3"].call("history.backup", name="shop")
    fleet.run(3)
    return task


def test_a_backup_outlives_the_watcher_that_took_its_request_and_so_does_its_result(fleet, monkeypatch):
    waiting_backup(fleet)
    assert re.search("backup +shop +h1 .* open +copying its data", ringfleet(fleet["h3"], "operations"))
    fleet["h1"].boot()
    result = wait(fleet).splitlines()[-1]
    assert f"Point {points(fleet)[0]['id']} of shop is on h2, h3" in result
    fleet["h1"].boot()
    fleet.run(3)
    ident = fleet["h3"].call("operation.info", ended=True)["operations"][0]["id"]
    power_off(fleet["h1"])
    assert (ringfleet(fleet["h3"], "operations", "--wait", ident), listed(fleet)) == (result + "\n", [])
    connect(monkeypatch, fleet["h2"])
    assert operation_info.info(Mock(params={"name": "shop", "ended": True}), client.ModuleClient())["operations"][0]["message"] == result


def test_a_backup_ends_when_its_host_dies(fleet):
    waiting_backup(fleet)
    power_off(fleet["h1"])
    assert "Host h1 has stopped answering during the backup of shop" in wait(fleet, code=1)
    assert [each["outcome"] for each in listed(fleet, "--all") if each["kind"] == "backup"] == ["unknown"]


def test_a_backup_ends_when_its_application_moves(fleet):
    waiting_backup(fleet)
    ident = listed(fleet)[0]["id"]
    fleet["h3"].call("move.ask", name="shop", target="h2")
    assert "Several operations" in wait(fleet, code=2)
    assert re.search("No point of shop was made: it (is moving|has moved to h2)", wait(fleet, ident, code=1))


def test_a_backup_knows_why_a_copy_or_a_point_has_failed(fleet):
    real = fleet["h1"].transfer.copy
    fleet["h1"].transfer.copy = Mock(side_effect=EngineError("no route"))
    assert "the copy to h2 has failed: no route" in ringfleet(fleet["h3"], "backup", "shop", code=2)
    fleet["h1"].transfer.copy, fleet["h2"].restic.backup = real, Mock(side_effect=HistoryError("bad sector"))
    assert re.search("It is not on h2.*\nh2 cannot store it: .*bad sector", ringfleet(fleet["h3"], "backup", "shop"))


def test_a_cancelled_backup_makes_no_point(fleet):
    task = waiting_backup(fleet)
    assert "The backup of shop was cancelled" in ringfleet(fleet["h3"], "operations", "--cancel", "shop")
    fleet["h1"].replace_task("standby copies", task)
    fleet.run(20)
    assert "manual" not in {each["why"] for each in points(fleet)}
    assert "no longer under way" in ringfleet(fleet["h3"], "operations", "--cancel", "shop", code=2)


def test_a_restore_can_be_cancelled_only_until_it_changes_something(fleet):
    fetcher = fleet["h2"].watcher.fetcher
    jobs, fetcher._jobs = fetcher._jobs, Mock()
    begin(fleet)
    fleet.run(3)
    assert listed(fleet)[0]["step"] == "reading the restore point from the repository on h2"
    ringfleet(fleet["h3"], "operations", "--cancel", "shop")
    assert (read(fleet["h1"]), running(fleet["h1"]), listed(fleet, "shop")[0]["outcome"]) == ("later", {CONTAINER: "db:1"}, "cancelled")
    fetcher._jobs, progress = jobs, begin(fleet)
    fleet.run_until(lambda: progress()["message"] == "waiting until it is healthy")
    assert "cannot be cancelled safely" in ringfleet(fleet["h3"], "operations", "--cancel", "shop", code=2)
    assert ("shop runs on h1" in wait(fleet), read(fleet["h1"])) == (True, "first")


def test_a_restore_does_not_need_its_record_in_the_ring(fleet, monkeypatch):
    monkeypatch.setattr(runner, "put_value", Mock(side_effect=StoreUnavailable("away")))
    restore(fleet)
    assert listed(fleet, "--all") == []
    monkeypatch.undo()
    fleet.run(5)
    assert [each["outcome"] for each in listed(fleet, "--all")] == ["done"]
    fleet["h1"].watcher.operations._store = store = Mock()
    fleet.run(20)
    assert store.mock_calls == []


def test_a_backup_does_not_need_its_record_on_the_disk(fleet):
    fleet["h1"].watcher.operations._files = Mock(write_record=Mock(side_effect=FilesError("full")))
    assert "is on h2, h3" in ringfleet(fleet["h3"], "backup", "shop")


@pytest.mark.parametrize("words", [("move", "shop", "h2"), ("backup", "shop"), ("restore", "shop", "--to", "latest", "--yes")], ids=lambda words: words[0])
def test_any_host_knows_the_bytes_of_a_transfer(fleet, words):
    seen, operations, is_restore = set(), fleet["h1"].watcher.operations, words[0] == "restore"
    transfer = fleet["h2" if is_restore else "h1"].transfer
    real = transfer.copy

    def slowly(*arguments, **options):
        if "progress" in options and 3 not in seen:
            fleet.time.pass_(2.0)
            options["progress"](3)
            operations.run()
            seen.update(each["done_bytes"] for each in fleet["h3"].call("operation.info")["operations"])
        return real(*arguments, **options)

    transfer.copy = slowly
    if is_restore:
        # As on a thread, the sender works after it has answered.
        fleet["h2"].watcher.fetcher._jobs = jobs = Mock()
        begin(fleet)
        fleet.run_until(lambda: jobs.start.called)
        jobs.start.call_args.args[1]()
    else:
        ringfleet(fleet["h3"], *words)
    assert max(seen) >= 3


def test_moves_and_drains_are_operations(fleet):
    fleet["h3"].call("move.ask", name="shop", target="h2")
    assert "cannot be cancelled safely" in ringfleet(fleet["h3"], "operations", "--cancel", "shop", code=2)
    assert wait(fleet).endswith("Application shop runs on h2.\n")
    fleet["h3"].call("lock.take", name="shop", by="ada", reason="a test", for_s=600)
    fleet["h3"].call("drain.start", host="h2")
    fleet.run(10)
    assert re.search(r"drain:h2 .* waiting for shop \(.*ada", ringfleet(fleet["h3"], "operations"))
    assert "h2" in ringfleet(fleet["h3"], "--words", "operations", "--wait").split()
    assert "h2 is used again" in ringfleet(fleet["h3"], "operations", "--cancel", "h2")
    fleet["h3"].call("drain.start", host="h1")
    assert wait(fleet, "drain:h1").endswith("h1 is drained.\n")
    assert "No operation nothing is recorded" in wait(fleet, "nothing", code=2)


def test_an_update_of_replicas_is_an_operation():
    fleet = settled()
    replicas.deploy(fleet["h1"], "web:1", "3")
    fleet.run_until(lambda: listed(fleet))
    assert (wait(fleet, "replicas:shop").splitlines()[-1], len(replicas.healthy(fleet))) == ("3 of 3 replicas are healthy", 3)


def test_a_cancelled_drill_leaves_nothing():
    fleet = settled()
    ident = fleet["h1"].call("drill.start", by="ada")["id"]
    fleet.run_until(lambda: fleet["h1"].call("drill.info")["steps"])
    ringfleet(fleet["h3"], "operations", "--cancel", ident)
    assert fleet["h3"].call("drill.info")["outcome"] == "interrupted"
    fleet.run_until(lambda: not traces(fleet))


def test_a_host_is_still_asked_after_minutes_without_the_ring():
    fleet = fleet_with_history()
    ident = fleet["h3"].call("history.backup", name="shop")["id"]
    fleet.run(40)
    cut_off(fleet["h3"], alone=False)
    fleet.run(310)
    assert fleet["h3"].call("operation.get", ident=ident, kind="backup", subject="shop", host="h1")["outcome"] == "done"


@pytest.mark.parametrize("change", [restore, lambda fleet: deploy(fleet["h1"], "db:2")], ids=["restore", "deployment"])
def test_a_backup_does_not_store_the_data_of_later_containers(change):
    fleet = fleet_with_history()
    task = fleet["h1"].replace_task("standby copies", lambda: None)
    ident = fleet["h3"].call("history.backup", name="shop")["id"]
    fleet.run(3)
    change(fleet)
    fleet["h1"].replace_task("standby copies", task)
    assert "deployed, restored or removed meanwhile" in ringfleet(fleet["h3"], "operations", "--wait", ident, code=1)


def test_a_restore_that_only_reads_ends_no_backup():
    fleet = fleet_with_history()
    fleet["h2"].watcher.fetcher._jobs = Mock()
    task = fleet["h1"].replace_task("standby copies", lambda: None)
    begin(fleet)
    fleet.run(3)
    ident = fleet["h3"].call("history.backup", name="shop")["id"]
    fleet.run(3)
    fleet["h1"].replace_task("standby copies", task)
    assert "is on h2, h3" in ringfleet(fleet["h3"], "operations", "--wait", ident)


def test_nor_does_a_restore_while_the_point_is_being_stored(monkeypatch):
    fleet = fleet_with_history()
    first = points(fleet)[0]["id"]
    for host in ("h2", "h3"):
        monkeypatch.setattr(fleet[host].watcher.keeper, "_try_hold", lambda _hold: None)
    ident = fleet["h3"].call("history.backup", name="shop")["id"]
    fleet.run(15)
    fleet["h1"].replace_task("standby copies", lambda: None)
    restore(fleet, to=first)
    fleet.run(30)
    monkeypatch.undo()
    assert "is on h2, h3" in ringfleet(fleet["h3"], "operations", "--wait", ident)


def test_a_restore_that_cannot_end_is_a_problem(monkeypatch):
    fleet = fleet_with_history()
    monkeypatch.setattr(fleet["h1"].engine, "remove", Mock(side_effect=EngineError("device or resource busy")))
    progress = begin(fleet)
    fleet.run(60)
    assert "[restore-stuck]" in ringfleet(fleet["h3"], "status", code=1)
    monkeypatch.undo()
    fleet.run(60)
    assert (progress()["outcome"], ringfleet(fleet["h3"], "status")[:11]) == ("done", "All is well")


def test_a_move_ends_if_its_source_has_just_died():
    fleet = host_down.fleet_of(3)
    power_off(fleet["h1"])
    assert "Host h1 has stopped answering" in ringfleet(fleet["h3"], "move", "web", "h2", code=2)


def test_a_stopped_application_stays_stopped_after_its_move():
    fleet = host_down.fleet_of(3)
    host_down.add_pinned_and_stopped(fleet)
    assert "stays stopped" in ringfleet(fleet["h3"], "move", "stopped", "h2")


def test_the_drill_of_a_dead_host_is_not_running():
    fleet = host_down.fleet_of(3)
    fleet["h1"].call("drill.start", by="ada")
    fleet.run(3)
    power_off(fleet["h1"])
    fleet.run(30)
    assert fleet["h3"].call("drill.info")["outcome"] == "interrupted"


def test_a_clock_that_was_set_back_hides_no_failed_backup(fleet):
    fleet["h1"].clock.jump(120000)
    ringfleet(fleet["h3"], "backup", "shop")
    fleet["h1"].clock.jump(-120000)
    fleet.run(20)
    fleet["h1"].transfer.copy = Mock(side_effect=EngineError("no route"))
    ringfleet(fleet["h3"], "backup", "shop", code=2)
    assert "no route" in ringfleet(fleet["h3"], "operations", "--wait", "shop", code=1)
