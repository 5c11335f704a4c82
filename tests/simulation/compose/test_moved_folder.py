# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""No other folder is taken for that of a project, and moving its folder back is a remedy."""

from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import StateRefused
from simulator.fake_images import image_of
from simulator.fixtures.host_down import die
from simulator.fixtures.project import FOLDER, up
from simulator.fixtures.project_data import DATA, write
from simulator.fixtures.replacement import deploy, running
from simulator.fixtures.surroundings import command
from simulator.fleet import Fleet

OLD, NEW = f"{FOLDER}/compose.yaml", "/opt/stacks/shop/compose.yaml"


@pytest.fixture
def fleet() -> Fleet:
    """The folder of shop was moved while it ran on h1."""
    found = Fleet()
    up(found["h1"], {"web": ("web:1", "", {})}, {"web": {"com.docker.compose.project.config_files": OLD}})
    found.run(15)
    found["h1"].host_files.rename(OLD, NEW)
    found.run(15)
    return found


def test_a_move_is_refused_until_the_folder_is_back(fleet):
    assert "put it back" in command(fleet["h1"], "move", "shop", "h2")[1]
    assert fleet.row("shop").owner == "h1"
    fleet["h1"].host_files.rename(NEW, OLD)
    assert command(fleet["h1"], "move", "shop", "h2")[0] == 0
    assert OLD in fleet["h2"].host_files.content


def test_it_fails_over(fleet):
    fleet["h2"].engine.add_image(image_of("web:1"))
    die(fleet, "h1")
    fleet.run_until(lambda: fleet.row("shop").owner in ("h2", "h3"), 90)


def test_after_a_drain_only_its_own_folder_deploys_it(fleet):
    fleet["h1"].call("drain.start", host="h1", by="ada")
    fleet.run_until(lambda: fleet.row("shop").owner != "h1" and not fleet.open_moves())
    for folder in ("/opt/stacks/shop", "/srv/staging/shop"):
        with pytest.raises(StateRefused, match="move it back"):
            fleet["h1"].call("compose.place", name="shop", folder=folder)
    fleet["h1"].host_files.rename(NEW, OLD)
    host = fleet["h1"].call("compose.place", name="shop", folder=FOLDER)["host"]
    fleet["h1"].call("compose.send", name="shop", host=host, folder=FOLDER, named=[OLD], used=[])
    assert host != "h1" and OLD in fleet[host].host_files.content


def test_a_new_version_takes_the_data_over():
    fleet, label = Fleet(), {"com.docker.compose.project.config_files": OLD}
    up(fleet["h1"], DATA, dict.fromkeys(DATA, label))
    write(fleet["h1"], "old")
    fleet.run(15)
    fleet["h1"].host_files.rename(OLD, NEW)
    deploy(fleet["h2"], **label)
    fleet.run_until(lambda: running(fleet) == {"h2": ["2"]}, 90)
