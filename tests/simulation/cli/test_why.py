# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""``ringfleet why`` begins with the answer."""

from __future__ import annotations

import json

import pytest
from simulator.fake_images import image_of
from simulator.fixtures.command_line import ringfleet
from simulator.fleet import Fleet

MANAGED = {"ringfleet.managed": "true"}


@pytest.fixture
def fleet():
    made = Fleet(3)
    for host in made.hosts.values():
        host.engine.add_image(image_of("web:1"))
    made["h1"].engine.run("web", "web:1", MANAGED)
    made.run(30)
    return made


def why(fleet, name="web"):
    return ringfleet(fleet["h3"], "why", name).splitlines()


def test_it_tells_where_an_application_runs_and_why_there(fleet):
    assert why(fleet)[:2] == ["Application web runs on h1.", "It is there because it was deployed there."]
    ringfleet(fleet["h3"], "move", "web", "h2")
    fleet.run(6)
    lines = why(fleet)
    assert lines[0] == "Application web runs on h2." and lines[1].endswith(" moved it from h1.")
    assert "On h1 it is running." not in lines
    fleet["h3"].call("drain.start", host="h2", by="ada")
    fleet.run(40)
    assert why(fleet)[1] == "It is there because h2 was drained."


def test_inner_figures_come_only_with_wide(fleet):
    ringfleet(fleet["h3"], "move", "web")
    fleet.run(10)
    plain, wide, answer = (ringfleet(fleet["h3"], "why", "web", "-o", each) for each in ("text", "wide", "json"))
    for word in ("epoch", "anomaly", "score", "1.00", json.loads(answer)["moves"]["moves"][0]["id"]):
        assert word in wide and word not in plain + ringfleet(fleet["h3"], "events")
    assert list(json.loads(answer)) == ["workloads", "load", "decisions", "moves"]


def test_it_tells_what_became_of_the_applications_of_a_dead_host(fleet):
    fleet["h1"].engine.run("pinned", "web:1", MANAGED, Privileged=True)
    fleet.run(20)
    fleet["h1"].alive = False
    fleet.run(120)
    assert why(fleet)[1] == "It is there because h1 failed."
    answer = why(fleet, "pinned")[0]
    assert answer.startswith("Application pinned is down with its host h1. It does not start elsewhere: ")
    assert "privileged" in answer.lower() and answer.endswith("Bring h1 back.")


def test_an_application_is_not_called_down_for_a_silent_watcher(fleet):
    fleet["h1"].up = False
    fleet.run(90)
    assert why(fleet)[0].startswith("Application web may still run on h1, but that host is not reporting (watcher down).")
    assert "It can move." not in why(fleet)


def test_it_tells_what_a_person_did(fleet):
    fleet["h1"].engine.stop("web", 10)
    fleet.run(30)
    assert why(fleet)[0].startswith("Application web does not run: it was stopped on h1. To start it")
    ringfleet(fleet["h1"], "release", "web")
    assert why(fleet) == ["Application web is no longer managed: it was released on h1, and may still run there."]
