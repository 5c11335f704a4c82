# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the command tells people."""

from __future__ import annotations

import json
import re

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.data.sender import progress_text
from simulator.fixtures.surroundings import command, new_fleet, run


@pytest.fixture
def fleet():
    made = new_fleet()
    run(made["h1"], "web")
    made.run(20)
    return made


def test_a_released_application_is_listed_only_while_it_is_there(fleet):
    command(fleet["h1"], "release", "web")
    assert "still on h1" in command(fleet["h2"], "ps")[1]
    fleet["h1"].engine.remove_running("web")
    fleet.run(5)
    assert "web" not in command(fleet["h2"], "ps")[1]


def test_status_says_each_problem_once(fleet):
    run(fleet["h2"], "web", "")
    fleet.run(20)
    code, text = command(fleet["h2"], "status")
    assert (code, text.count("is a duplicate")) == (1, 1)
    assert re.fullmatch(r"Seen by h2, version [\d.]+: 0 applications here", text.splitlines()[-1])
    assert "is a duplicate" in json.loads(command(fleet["h2"], "status", "-o", "json")[1])["message"]


def test_a_removed_application_is_no_problem(fleet):
    fleet["h1"].engine.remove_running("web")
    fleet.run(3)
    code, text = command(fleet["h1"], "status")
    assert (code, "missing" in text, command(fleet["h1"], "ps")[0]) == (0, False, 0)


def test_a_move_says_what_it_does(fleet):
    lines = command(fleet["h3"], "move", "web", "h2")[1].splitlines()
    assert (lines[0], lines[-2:]) == ("Moving web from h1 to h2.", ["  Starting it on h2, and waiting until it is healthy.", "Application web runs on h2."])
    assert all(re.fullmatch(r"  [A-Z].* .*\.", each) for each in lines[1:-1])


def test_no_time_is_estimated_from_a_few_bytes():
    assert progress_text(5, 16000, 5.0) == "copying data: 5 bytes of 16.0 KB"


def test_why_names_lost_files_on_every_host_and_only_if_there_are_some(fleet):
    assert "lose" not in command(fleet["h2"], "why", "web")[1]
    run(fleet["h1"], "cache", "", {"ringfleet.mode": "start-first"})
    fleet["h1"].engine.write("cache", "/notes")
    fleet.run(10)
    assert "A move would lose the files that changed in its containers: /notes." in command(fleet["h2"], "why", "cache")[1]


def test_the_label_that_keeps_copies_is_named(fleet):
    run(fleet["h1"], "db", "", Binds=["rows:/data"])
    fleet.run(20)
    for words in (["status"], ["why", "db"]):
        text = command(fleet["h2"], *words)[1]
        assert "only its host has volume rows: the label ringfleet.standby=15m keeps copies" in text and "movable" not in text


def test_no_command_says_workload(fleet):
    run(fleet["h1"], "db", "", Binds=["rows:/data"])
    fleet.run(20)
    commands = ["status", "ps", "top", "plan", "ports", "copies", "data", "move web h2", "moves -a", "events", "why web", "why none", "drain h1 --dry-run"]
    assert [each for each in commands if re.search(r"(?i)\bworkloads?\b", command(fleet["h2"], *each.split())[1])] == []
