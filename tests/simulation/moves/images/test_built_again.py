# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A new build of an image removes the one that a container uses, as in containerd's image store."""

from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cli.explanation import Explanation
from simulator.fake_images import image_of
from simulator.fleet import Fleet

CAUSE = "web:1 was built again"
REMEDY = 'Run "docker compose up -d"'


@pytest.fixture
def fleet() -> Fleet:
    """A container on h1, whose image was built again."""
    made = Fleet()
    made["h1"].engine.add_image(image_of("web:1"))
    made["h1"].engine.run("web", "web:1", {"ringfleet.managed": "true"})
    made.run_until(lambda: made.row("web") is not None)
    made.run(5)
    made["h1"].engine.images.clear()
    made["h1"].engine.add_image(dict(image_of("newer"), RepoTags=["web:1"]))
    return made


def why(fleet: Fleet) -> str:
    answer = fleet["h1"].call("workload.info", name="web")
    return str(Explanation("web", answer, {"hosts": []}, {"decisions": []}, {"moves": []}).text())


def test_status_and_why_name_the_cause_and_the_remedy(fleet: Fleet) -> None:
    fleet.run(90)
    for text in (why(fleet), " ".join(fleet["h1"].call("watcher.status")["own_problems"])):
        assert CAUSE in text
        assert REMEDY in text


def test_a_move_names_the_cause_and_the_remedy(fleet: Fleet) -> None:
    ident = fleet["h1"].call("move.ask", name="web", target="h2")["id"]
    fleet.run_until(lambda: fleet.open_moves() == [])
    note = fleet.tables.moves[ident].source_note
    assert CAUSE in note
    assert REMEDY in note
    assert [each[:2] for each in fleet.copies("web")] == [("h1", "running")]


def test_a_restarted_watcher_names_the_cause_and_the_remedy(fleet: Fleet) -> None:
    fleet["h1"].boot()
    fleet.run(30)
    assert "built again" in why(fleet)
    assert REMEDY in why(fleet)
