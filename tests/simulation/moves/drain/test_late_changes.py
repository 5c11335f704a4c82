# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A drain does not undo what people do just before it, or while an application waits for its turn."""

from __future__ import annotations

from unittest.mock import Mock

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineError
from ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.source import ITS_TURN
from simulator.fixtures.drain import MANAGED, drain, filled, wait_until_drained
from simulator.fixtures.host_down import ALWAYS, die, fleet_of, recover
from simulator.fixtures.migration import fleet_with
from simulator.fixtures.project import states
from simulator.fixtures.project_data import fleet_with_data
from simulator.fixtures.variants import variants

NAMES = [f"app{number}" for number in range(9)]


def running(fleet, name):
    return [host for host, state, _ident in fleet.copies(name) if state == "running" and fleet[host].alive]


def queued():
    """A fleet in which h1 is drained, and the last application that waits for its turn."""
    fleet = fleet_of(3)
    for name in NAMES:
        fleet["h1"].engine.run(name, "web:1", MANAGED)
    fleet.run(15)
    drain(fleet)

    def waiting():
        return [name for name in NAMES if fleet["h1"].watcher.migrations.waiting(fleet.row(name).move) == ITS_TURN]

    fleet.run_until(waiting, 30)
    return fleet, waiting()[-1]


def until_created(fleet, name):
    """Drain h1 until the target has created the new containers of an application. Returns the target."""
    drain(fleet)
    fleet.run_until(lambda: fleet.row(name).move and fleet["h1"].store.move(fleet.row(name).move).target_step == "created", 30)
    return fleet[fleet.row(name).move_to]


@pytest.mark.parametrize("exclusive", ["true", "false"])
@variants("before_s", [0, 2])
def test_a_stop_just_before_the_drain_lasts(exclusive, before_s):
    fleet = fleet_of(3)
    fleet["h1"].engine.run("db", "web:1", {**MANAGED, "ringfleet.exclusive": exclusive})
    fleet.run(20)
    fleet["h1"].engine.stop("db", 1)
    fleet.run(before_s)
    drain(fleet)
    wait_until_drained(fleet)
    assert (fleet.row("db").desired_state, running(fleet, "db")) == ("stopped", [])
    assert {each["outcome"] for each in fleet["h2"].call("move.info")["moves"]} <= {"done", "committed"}


def test_a_stop_lasts():
    fleet, name = queued()
    fleet["h1"].engine.stop(name, 1)
    wait_until_drained(fleet)
    assert (fleet.row(name).desired_state, running(fleet, name)) == ("stopped", [])


@pytest.mark.parametrize("is_planned", [False, True])
def test_a_stop_lasts_if_the_watcher_hears_of_the_end_before_it_hears_of_the_stop(is_planned):
    """Docker reports "die" and then "stop". The watcher may take its events between the two."""
    fleet = fleet_of(3)
    h1, h2 = fleet["h1"], fleet["h2"]
    h1.engine.run("app", "web:1", {**MANAGED, "ringfleet.mode": "stop-first"})
    fleet.run(20)
    poll = h2.replace_task("moves", lambda: None)
    if is_planned:
        h1.call("move.ask", name="app", target="h2")
        fleet.run_until(lambda: fleet.row("app").move)
    h1.engine.stop("app", 1)
    late = h1.engine.queue.pop()
    fleet.run(1.5)
    if not is_planned:
        h1.call("move.ask", name="app", target="h2")
    h2.replace_task("moves", poll)
    fleet.run(6)
    h1.engine.queue.append(late)
    fleet.run(40)
    assert (fleet.row("app").desired_state, running(fleet, "app")) == ("stopped", [])


def test_a_stop_lasts_if_the_new_copy_starts_first():
    fleet = fleet_with("start-first", image_on_target=True)
    fleet["h1"].call("move.ask", name="web", target="h2")
    fleet["h2"].engine.health_s = 3
    fleet.run_until(lambda: len(running(fleet, "web")) == 2)
    fleet["h1"].engine.stop("web", 1)
    fleet.run(60)
    assert (fleet.row("web").desired_state, running(fleet, "web")) == ("stopped", [])


def test_a_project_that_is_taken_down_stays_down():
    fleet = fleet_with_data()
    until_created(fleet, "shop")
    for name in states(fleet["h1"]):
        fleet["h1"].engine.stop(name, 1)
    fleet.run(1)
    for name in states(fleet["h1"]):
        fleet["h1"].engine.remove(name)
    fleet.run(90)
    assert running(fleet, "shop-db-1") == []


def test_a_new_version_moves_in_place_of_the_old_one():
    fleet, name = queued()
    fleet["h1"].engine.stop(name, 1)
    fleet.run(2)
    fleet["h1"].engine.remove(name)
    fleet["h1"].engine.run(name, "web:1", {**MANAGED, "version": "2"})
    wait_until_drained(fleet)
    (host,) = running(fleet, name)
    assert host != "h1" and fleet[host].engine.inspect(name)["Config"]["Labels"]["version"] == "2"


@pytest.mark.parametrize("make, workload, name", [(filled, "a", "a"), (fleet_with_data, "shop", "shop-web-1")])
def test_a_start_lasts(make, workload, name):
    fleet = make()
    fleet["h1"].engine.stop(name, 1)
    fleet.run(20)
    until_created(fleet, workload)
    fleet["h1"].engine.start(name)
    wait_until_drained(fleet)
    assert running(fleet, name) == [fleet.row(workload).owner]


def test_a_new_restart_policy_moves_too():
    fleet, name = queued()
    fleet["h1"].engine.set_restart(name, ALWAYS)
    wait_until_drained(fleet)
    assert fleet[fleet.row(name).owner].engine.inspect(name)["HostConfig"]["RestartPolicy"] == ALWAYS


def test_the_abort_does_not_start_what_has_ended_meanwhile():
    fleet, name = queued()
    fleet["h1"].replace_task("workloads", lambda: None)  # Docker's events wait.
    fleet["h1"].engine.set_restart(name, ALWAYS)
    fleet["h1"].engine.stop(name, 1)
    fleet.run(8)
    assert (fleet.row(name).move, running(fleet, name)) == ("", [])


def test_the_abort_does_not_count_against_the_target():
    fleet, name = queued()
    target = fleet.row(name).move_to
    fleet["h3" if target == "h2" else "h2"].call("maintenance.start")
    fleet["h1"].engine.set_restart(name, ALWAYS)
    fleet.run(45)
    assert running(fleet, name) == [target]


@pytest.mark.parametrize("change", [
    lambda target: target.call("maintenance.start"),
    lambda target: target.call("drain.start", host=target.name),
    lambda target: target.call("drain.cancel", host="h1")], ids=["maintenance", "drain", "resume"])
def test_a_database_is_not_stopped_for_a_move_that_has_become_useless_during_its_copy(change):
    fleet = fleet_with_data()
    target, before = until_created(fleet, "shop"), fleet["h1"].engine.inspect("shop-db-1")["State"]["StartedAt"]
    poll = fleet["h1"].replace_task("moves", lambda: None)
    change(target)
    fleet.run(10)
    fleet["h1"].replace_task("moves", poll)
    fleet.run(5)
    assert running(fleet, "shop-db-1") == ["h1"] and fleet["h1"].engine.inspect("shop-db-1")["State"]["StartedAt"] == before


@variants("after_s", [1, 2])
def test_applications_that_have_just_arrived_start_again_after_a_reboot(after_s):
    fleet, name = queued()
    target = fleet[fleet.row(name).move_to]
    fleet.run_until(lambda: running(fleet, name) == [target.name])
    fleet.run(after_s)
    target.call("maintenance.start")
    die(fleet, target.name)
    target.engine.halt()
    fleet.run(40)
    target.engine.come_up()
    recover(fleet, target.name)
    fleet.run(200)
    assert [each for each in NAMES if not running(fleet, each)] == []


def test_the_restart_policy_survives_a_stop_that_fails(monkeypatch):
    fleet = fleet_of(3)
    fleet["h1"].engine.run("app", "web:1", MANAGED, restart=ALWAYS)
    fleet.run(20)
    monkeypatch.setattr(fleet["h1"].engine, "stop", Mock(side_effect=EngineError("permission denied")))
    fleet["h1"].call("move.ask", name="app", target="h2")
    fleet.run_until(lambda: fleet["h1"].engine.stop.called)
    fleet.run_until(lambda: not fleet.row("app").move)
    fleet.run(5)
    assert running(fleet, "app") == ["h1"] and fleet["h1"].engine.inspect("app")["HostConfig"]["RestartPolicy"] == ALWAYS


def test_the_restart_policy_survives_a_start_by_hand_and_an_abort():
    fleet = fleet_of(3)
    fleet["h1"].engine.run("app", "web:1", MANAGED, restart=ALWAYS)
    fleet.run(20)
    until_created(fleet, "app").up = False
    fleet.run_until(lambda: not running(fleet, "app"))
    fleet["h1"].call("drain.cancel", host="h1")
    poll = fleet["h1"].replace_task("moves", lambda: None)
    die(fleet, fleet.row("app").move_to)
    fleet["h1"].engine.start("app")
    fleet.run(60)
    fleet["h1"].replace_task("moves", poll)
    fleet.run(10)
    assert running(fleet, "app") == ["h1"] and fleet["h1"].engine.inspect("app")["HostConfig"]["RestartPolicy"] == ALWAYS
