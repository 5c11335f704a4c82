# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A project whose folder was moved while it ran can still be deployed after it has left its host."""

from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import StateRefused
from simulator.fixtures.project import FOLDER, up
from simulator.fixtures.surroundings import command
from simulator.fleet import Fleet

NEW = "/opt/stacks/shop"


def moved(when: str = "running", **options) -> Fleet:
    """shop has moved to h2. :param when: its Compose file left its folder on h1."""
    fleet = Fleet()
    files = fleet["h1"].host_files
    files.write(f"{FOLDER}/settings", "1")
    up(fleet["h1"], {"web": ("web:1", "", options)}, {"web": {"com.docker.compose.project.config_files": f"{FOLDER}/compose.yaml"}})
    for moment in ("before its adoption", "running", "after its move"):
        if moment == when:
            files.rename(f"{FOLDER}/compose.yaml", f"{NEW}/compose.yaml")
        fleet.run(15)
        if moment == "running":
            assert command(fleet["h1"], "move", "shop", "h2")[0] == 0
    return fleet


def place(fleet, host="h1", services=("web", "new")) -> str:
    return fleet[host].call("compose.place", name="shop", folder=NEW, services=list(services))["host"]


def test_the_new_folder_leads_to_its_host_also_after_down():
    fleet = moved()
    assert "--force-recreate" in command(fleet["h1"], "why", "shop")[1]
    assert place(fleet) == "h2"
    fleet["h2"].engine.remove_running("shop-web-1")
    fleet.run_until(lambda: not fleet.row("shop").owner)
    assert place(fleet) == "h2"


@pytest.mark.parametrize(("story", "asked"), [
    ({}, {"host": "h3"}), ({}, {"services": ["blog"]}), ({"when": "before its adoption"}, {}), ({"when": "after its move"}, {}),
    ({"Binds": [f"{FOLDER}/settings:/settings:ro"]}, {})])
def test_in_doubt_it_is_another_project(story, asked):
    fleet = moved(**story)
    with pytest.raises(StateRefused, match="h2 has another project named shop"):
        place(fleet, **asked)
