# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The page's data about an application: its load, its commands, and what must stay out."""

from __future__ import annotations

import json
import shlex

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cli import main, once
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.load.last_hour import LastHour
from ansible_collections.ringfleet.core.plugins.module_utils.deploy.supervision.failure import ComposeEnd
from ansible_collections.ringfleet.core.plugins.module_utils.lib.problems import kinds
from ansible_collections.ringfleet.core.plugins.module_utils.lib.problems.problem import Problem
from ansible_collections.ringfleet.core.plugins.module_utils.model import LoadReport
from ansible_collections.ringfleet.core.plugins.module_utils.watcher.status.commands import STRANDED, commands_for
from simulator.clock import VirtualClock, VirtualTime
from simulator.fixtures.exclusive import power_off
from simulator.fixtures.history import CONTAINER, fleet_with_history
from simulator.fixtures.project import fleet_with_project
from simulator.fixtures.supervision import SECRET, Shop


def load(fleet, name="shop"):
    return {each["host"]: (bool(each["minutes"]), each["error"]) for each in json.loads(fleet["h3"].watcher.page.load_json(name))["hosts"]}


def test_a_host_keeps_one_hour_whatever_its_clock_does():
    clock = VirtualClock(VirtualTime())
    hour = LastHour(clock)
    hour.add([LoadReport("gone")])
    for _minute in range(100):
        clock.jump(60000)
        hour.add([LoadReport("web@h1", cpu_used=1, memory_used=9)])
        hour.add([LoadReport("web@h1", cpu_used=2, memory_used=5)])
    assert ([(each["cpu_used"], each["memory_used"]) for each in hour.of("web")], hour.of("gone")) == ([(1.5, 9)] * 61, [])
    clock.jump(-86400000)
    hour.add([])
    assert hour.of("web") == []


def test_a_host_is_asked_only_for_an_open_view_and_once_for_all_viewers():
    fleet, asked = fleet_with_project(), []
    fleet["h1"].watcher.peer_api.add("load.last_hour", lambda name: asked.append(name) or [], {"name": str})
    fleet["h3"].watcher.page.json()
    fleet.run(35)
    assert (load(fleet, "no such/name"), asked) == ({}, [])
    assert (load(fleet), asked) == (load(fleet), ["shop"])
    fleet.run(31)
    load(fleet)
    assert asked == ["shop"] * 2


def test_a_silent_host_is_named_and_its_known_load_stays():
    fleet = fleet_with_project()
    assert load(fleet) == {"h1": (True, "")}
    fleet["h1"].up = False
    fleet.run(35)
    assert load(fleet) == {"h1": (True, "it does not report")}


def test_a_failed_deployment_is_shown_without_logs_and_variables():
    shop = Shop()
    failed = shop.deploy("broken:2", ComposeEnd.SUCCEEDED)
    assert SECRET in shop.host.watcher.supervisor.log_of(failed.id)
    text = shop.host.call("page.html")
    assert (failed.id in text, SECRET in text, "A=1" in text) == (True, False, False)


def test_a_job_names_its_application(monkeypatch):
    host = fleet_with_project()["h2"]
    monkeypatch.setenv(once.JOB_VARIABLE, "dump")
    monkeypatch.setenv(once.RUN_VARIABLE, "a")
    host.call("job.begin", name="dump", ident="a", window_s=30, lease_s=120)
    once.exec_options(host, "h1", "shop")
    assert host.call("job.info")["jobs"][0]["applications"] == ["shop"]


@pytest.mark.parametrize("mode", ["manual", "wait"])
def test_starting_a_copy_is_offered_only_if_the_failover_needs_a_person(mode):
    fleet = fleet_with_history({"ringfleet.standby.failover": mode})
    fleet.run(20)
    power_off(fleet["h1"])
    fleet.run(70)
    lines = [each["line"] for each in json.loads(fleet["h3"].watcher.page.json())["commands"]["failover-pending|h1|shop|"]]
    assert ("sudo ringfleet use-copy shop" in lines) == (mode == "manual")


@pytest.mark.parametrize("is_stopped", [False, True])
def test_no_command_starts_the_copy_of_an_application_that_its_user_has_stopped(is_stopped):
    fleet = fleet_with_history({"ringfleet.standby.failover": "manual"})
    if is_stopped:
        fleet["h1"].engine.stop(CONTAINER, 1)
        fleet.run_until(lambda: fleet.row("shop").desired_state == "stopped")
    fleet.run(20)
    power_off(fleet["h1"])
    fleet.run(70)
    assert ("sudo ringfleet use-copy shop" in fleet["h3"].watcher.page.json()) != is_stopped


def test_starting_a_copy_names_the_host_that_must_be_off():
    found = commands_for(Problem(kinds.FAILOVER_PENDING, "", application="shop", host="h1"), state=STRANDED)[-1]
    assert found.line == "sudo ringfleet use-copy shop"
    assert "h1 is off" in found.purpose


@pytest.mark.parametrize(("kind", "wanted"), [(kinds.WRONG_DATA, set()), (kinds.APPLICATION_MISSING, set()), (kinds.DATA_LEFT_BEHIND, {"accept-data"})])
def test_no_command_gives_up_what_may_only_be_on_an_unmounted_disk(kind, wanted):
    words = {word for each in commands_for(Problem(kind, "", application="shop", host="h1")) for word in each.line.split()}
    assert words & {"accept-data", "release"} == wanted


def test_every_kind_of_problem_has_a_command_that_ringfleet_accepts():
    for kind in kinds.BY_CODE.values():
        assert commands_for(Problem(kind, ""))
        for each in commands_for(Problem(kind, "", application="shop@h1", subject="dump", host="h1", peers=("h2",))):
            program, *words = shlex.split(each.line.removeprefix("sudo "))
            if program == "ringfleet" and words[0] != "compose":
                main._parser(words[0]).parse_args(words)


@pytest.mark.parametrize("name", ["two words", "it's; $(date) `date` {host}"])
def test_a_name_stays_one_word_and_no_command_comes_from_a_text(name):
    found = commands_for(Problem(kinds.CONTAINER_DOWN, 'Run "ringfleet drain h1"', "ringfleet drain h1", name, name, "h1"), state="exited")
    assert [shlex.split(each.line) for each in found] == [["sudo", "ringfleet", "logs", name], ["sudo", "docker", "start", name]]


@pytest.mark.parametrize("name", ["--force", "two\nlines"])
def test_a_name_that_quotes_cannot_protect_is_in_no_command(name):
    assert [each.line for each in commands_for(Problem(kinds.JOB_FAILED, "", subject=name))] == ["ringfleet status"]
