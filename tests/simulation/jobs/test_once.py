# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which host may run a job. tests/unit/module_utils/cli/test_once_command.py has the processes."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cli.completion import words
from ansible_collections.ringfleet.core.plugins.module_utils.cli.main import ALIASES, COMMANDS
from ansible_collections.ringfleet.core.plugins.module_utils.errors import FilesError, InvalidName, JobRefused, NotPermitted, OutcomeUnknown, StoreError
from ansible_collections.ringfleet.core.plugins.module_utils.jobs import job
from ansible_collections.ringfleet.core.plugins.module_utils.jobs.rows import JobRows
from ansible_collections.ringfleet.core.plugins.module_utils.lib import job_processes
from ansible_collections.ringfleet.core.plugins.module_utils.model import HostRow
from ansible_collections.ringfleet.core.plugins.module_utils.rpc.server import DEPLOYING
from simulator.fixtures.command_line import ringfleet
from simulator.fixtures.exclusive import cut_off, power_off, power_on, reconnect
from simulator.fleet import Fleet

TERMS = {"name": "dump", "window_s": 30, "lease_s": 120}


@pytest.fixture
def fleet():
    made = Fleet()
    made.run(30)
    return made


def begin(host, ident, **options):
    return host.call("job.begin", ident=ident, **{**TERMS, **options})["granted"]


def end(host, ident, status=0):
    host.call("job.end", name="dump", ident=ident, exit_status=status)


def work(host, ident, seconds):
    for _renewal in range(seconds // 5):
        host.fleet.run(5)
        assert host.call("job.renew", name="dump", ident=ident)


def codes(fleet):
    return [each["code"] for each in fleet["h3"].call("fleet.status")["problem_details"] if each["subject"] == "dump"]


def test_a_run_that_hangs_for_a_day_is_a_problem_without_every(fleet, monkeypatch):
    monkeypatch.setattr(job, "_LONGEST_S", 50)
    assert begin(fleet["h1"], "a")
    work(fleet["h1"], "a", 30)
    assert codes(fleet) == []
    work(fleet["h1"], "a", 60)
    assert codes(fleet) == ["job-overdue"]


def mark_down(fleet):
    fleet["h1"].gossips = False
    fleet.run_until(lambda: fleet["h3"].store.read(HostRow, "h1").state == "down")


@pytest.mark.parametrize("jump_s", [0, 3600, -3600])
@pytest.mark.parametrize("host", ["h1", "h2"])
def test_one_run_in_a_window_whatever_the_clocks_do(fleet, host, jump_s):
    assert begin(fleet["h1"], "a")
    end(fleet["h1"], "a")
    fleet[host].clock.jump(jump_s * 1000)
    fleet.run(25)
    assert not any(begin(each, "b") for each in fleet.hosts.values())
    fleet.run(6)
    assert begin(fleet["h2"], "c")


def test_a_late_host_does_not_repeat_the_run(fleet):
    fleet["h2"].clock.jump(-45000)
    assert begin(fleet["h1"], "a")
    end(fleet["h1"], "a")
    fleet.run(45)
    assert not begin(fleet["h2"], "b")
    assert not begin(fleet["h3"], "c", waited_ms=44000)


def test_of_two_hosts_that_ask_together_one_runs(fleet, monkeypatch):
    write = fleet["h1"].store._cas
    monkeypatch.setattr(fleet["h1"].store, "_cas", lambda *arguments: begin(fleet["h2"], "b") and write(*arguments))
    assert not begin(fleet["h1"], "a")


def test_a_long_run_survives_a_restart_of_its_watcher(fleet):
    assert begin(fleet["h1"], "a")
    fleet["h1"].up = False
    fleet.run(60)
    assert not begin(fleet["h2"], "b")
    fleet["h1"].up = True
    fleet["h1"].boot()
    work(fleet["h1"], "a", 150)
    assert (begin(fleet["h1"], "c"), begin(fleet["h2"], "d"), codes(fleet)) == (False, False, [])


def test_without_a_quorum_nothing_begins_and_an_end_is_stored_later(fleet):
    assert begin(fleet["h1"], "a")
    cut_off(fleet["h1"], alone=False)
    with pytest.raises(StoreError):
        begin(fleet["h1"], "b", name="other")
    end(fleet["h1"], "a", 4)
    fleet["h1"].boot()
    fleet.run(10)
    assert codes(fleet) == ["job-failed"]


def test_the_end_is_stored_with_a_full_disk(fleet, monkeypatch):
    def refuse(*_arguments):
        raise FilesError("No space left on device")

    assert begin(fleet["h1"], "a")
    monkeypatch.setattr(fleet["h1"].host_files, "write_record", refuse)
    end(fleet["h1"], "a", 1)
    assert codes(fleet) == ["job-failed"]


@pytest.mark.parametrize("is_applied", [False, True])
@pytest.mark.parametrize("is_repeated", [False, True])
def test_a_write_with_an_unknown_outcome_blocks_nothing(fleet, is_applied, is_repeated):
    host, write, late = fleet["h1"], fleet["h1"].store._cas, []

    def lose_answer(*arguments):
        late.extend(arguments)
        host.store._cas = write
        if is_applied:
            write(*arguments)
        cut_off(host)
        raise OutcomeUnknown("no answer")

    host.store._cas = lose_answer
    with pytest.raises(StoreError):
        begin(host, "a")
    reconnect(host)
    if is_repeated:
        assert begin(host, "a")
        end(host, "a")
    else:
        host.call("job.abandon", name="dump", ident="a")
    fleet.run(31)
    assert not write(*late)
    assert codes(fleet) == (["job-interrupted"] if is_applied and not is_repeated else [])
    assert begin(fleet["h2"], "b")


def test_an_unknown_end_blocks_until_a_person_clears_it(fleet):
    assert begin(fleet["h1"], "a")
    assert "still runs on h1" in ringfleet(fleet["h2"], "jobs", "dump", "--clear", code=2)
    fleet["h1"].boot()
    fleet.run(300)
    with pytest.raises(JobRefused, match="no known end"):
        begin(fleet["h2"], "b")
    assert codes(fleet) == ["job-interrupted"]
    ringfleet(fleet["h2"], "jobs", "dump", "--clear")
    assert codes(fleet) == [] and begin(fleet["h2"], "b")
    assert not fleet["h1"].call("job.renew", name="dump", ident="a")
    end(fleet["h1"], "a")
    work(fleet["h2"], "b", 5)


@pytest.mark.parametrize("lose", [power_off, cut_off])
def test_a_lost_host_blocks_until_the_lease_is_over(fleet, lose):
    assert begin(fleet["h1"], "a")
    lose(fleet["h1"])
    mark_down(fleet)
    assert begin(fleet["h2"], "x", name="other")
    fleet.run(115)
    with pytest.raises(JobRefused):
        begin(fleet["h2"], "b")
    fleet.run(20)
    assert begin(fleet["h2"], "b") and codes(fleet) == ["job-interrupted"]
    end(fleet["h2"], "b")
    assert codes(fleet) == []


def test_a_host_that_is_marked_down_renews_nothing_and_its_return_resets_the_wait(fleet):
    assert begin(fleet["h1"], "a")
    for _outage in range(2):
        cut_off(fleet["h1"])
        mark_down(fleet)
        fleet.run(65)
        with pytest.raises(JobRefused):
            begin(fleet["h2"], "b")
        reconnect(fleet["h1"])
        fleet["h1"].gossips = True
        with pytest.raises(StoreError):
            fleet["h1"].call("job.renew", name="dump", ident="a")
        fleet.run(15)
        work(fleet["h1"], "a", 30)


def test_a_reboot_ends_a_run(fleet):
    assert begin(fleet["h1"], "a")
    power_off(fleet["h1"])
    power_on(fleet["h1"])
    fleet.run(31)
    assert codes(fleet) == ["job-interrupted"] and begin(fleet["h2"], "b")


def test_a_process_in_a_container_of_another_host_blocks_the_next_run(fleet, monkeypatch):
    alive = {"a"}
    monkeypatch.setattr(job_processes, "of_run", alive.__contains__)
    assert begin(fleet["h1"], "a")
    fleet["h1"].call("job.enter", name="dump", ident="a", host="h2")
    power_off(fleet["h1"])
    fleet.run(200)
    with pytest.raises(JobRefused, match="has left processes on h2"):
        begin(fleet["h3"], "b")
    alive.clear()
    fleet["h2"].up = False
    with pytest.raises(JobRefused, match="cannot be reached"):
        begin(fleet["h3"], "b")
    fleet["h2"].up = True
    assert begin(fleet["h3"], "b")


def test_an_overdue_job_is_a_problem_until_it_is_forgotten(fleet):
    assert begin(fleet["h1"], "a", every_s=60)
    end(fleet["h1"], "a")
    fleet.run(110)
    assert "dump  succeeded  h1" in ringfleet(fleet["h2"], "jobs")
    assert words(fleet["h2"], ["jobs"], COMMANDS, ALIASES) == ["dump"]
    fleet.run(20)
    assert "--forget" in ringfleet(fleet["h2"], "status", code=1) and codes(fleet) == ["job-overdue"]
    ringfleet(fleet["h2"], "jobs", "dump", "--forget")
    assert fleet["h3"].call("job.info") == {"jobs": [], "problem_details": []}
    assert "knows no job" in ringfleet(fleet["h2"], "jobs", "dump", "--forget", code=2)


def test_wrong_names_and_leases_are_refused(fleet):
    with pytest.raises(InvalidName):
        begin(fleet["h1"], "a", name="a|b")
    with pytest.raises(JobRefused):
        begin(fleet["h1"], "a", lease_s=5)


def test_deployers_run_jobs_and_readers_only_list_them(fleet):
    api = fleet["h1"].watcher.api
    assert begin(api.queries(DEPLOYING), "a") and api.queries().call("job.info")["jobs"]
    with pytest.raises(NotPermitted):
        begin(api.queries(), "b")
    with pytest.raises(NotPermitted):
        api.queries().call("job.clear", name="dump")


def test_a_run_that_its_host_has_forgotten_is_a_problem(fleet):
    assert begin(fleet["h1"], "a")
    fleet["h1"].host_files.write_record("jobs", {})
    fleet["h1"].boot()
    fleet.run(60)
    assert codes(fleet) == ["job-interrupted"]


@pytest.mark.parametrize("cause", ["the host dies in a paused fleet", "the watcher stays down"])
def test_a_run_on_a_silent_host_that_is_not_marked_down_is_a_problem(fleet, cause):
    assert begin(fleet["h1"], "a")
    if cause == "the watcher stays down":
        fleet["h1"].up = False
    else:
        fleet["h2"].call("fleet.pause", reason="new switches")
        power_off(fleet["h1"])
    fleet.run(200)
    assert (fleet["h3"].store.read(HostRow, "h1").state, codes(fleet)) == ("normal", ["job-interrupted"])
    with pytest.raises(JobRefused, match="no known end"):
        begin(fleet["h2"], "b")
    fleet["h2"].call("job.clear", name="dump")
    assert begin(fleet["h2"], "c")


def test_a_run_by_hand_does_not_end_the_expectation(fleet):
    for ident, every_s in (("cron", 100), ("by hand", 0)):
        assert begin(fleet["h1"], ident, every_s=every_s)
        end(fleet["h1"], ident)
        assert codes(fleet) == []
        fleet.run(200)
        assert codes(fleet) == ["job-overdue"]


@pytest.mark.parametrize("term", ["window_s", "lease_s", "every_s"])
@pytest.mark.parametrize("seconds", [-1, 10 ** 12])
def test_an_absurd_duration_is_refused(fleet, term, seconds):
    with pytest.raises(JobRefused, match="Give it"):
        begin(fleet["h1"], "a", **{term: seconds})


def test_an_absurd_duration_that_is_stored_already_does_not_break_status(fleet):
    assert begin(fleet["h1"], "a")
    JobRows(fleet["h1"].store).change("dump", lambda job: replace(job, every_s=10 ** 400))
    fleet.run(20)
    assert (codes(fleet), fleet["h2"].call("job.info")["problem_details"]) == ([], [])
