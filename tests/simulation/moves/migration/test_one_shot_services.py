# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A service that has ended runs again after a move only if its work would be lost."""

from __future__ import annotations

import pytest
from simulator.fake_guard import exit_process
from simulator.fixtures.project import up
from simulator.fixtures.surroundings import command, new_fleet

EMPTY = {"ringfleet.volumes": "empty"}


@pytest.mark.parametrize(("binds", "web", "code", "runs_again"), [
    (["static:/out"], EMPTY, 0, True),
    (["static:/out"], {}, 0, False),
    (["static:/out", "/srv/shop/rows:/rows"], EMPTY, 0, False),
    (["static:/out", "/srv/shop/compose.yaml:/settings"], EMPTY, 0, False),
    (["static:/out:ro"], EMPTY, 0, False),
    ([], EMPTY, 0, False),
    (["static:/out"], EMPTY, 1, False),
])
def test_a_service_runs_again_if_all_that_it_can_write_starts_empty(binds, web, code, runs_again):
    fleet, started = new_fleet(), []
    host = fleet["h1"]
    host.host_files.write("/srv/shop/rows/db", "SQLite format 3\0")
    up(host, {"assets": ("web:1", "", {"Binds": binds}), "web": ("web:1", "assets:service_completed_successfully:false", {"Binds": ["static:/www:ro"]})},
       {"assets": EMPTY, "web": web})
    host.engine.set_restart("shop-assets-1", {"Name": "no"})
    exit_process(host.engine, host.engine.inspect("shop-assets-1")["Id"], code)
    fleet.run(30)

    def on_start(box):
        started.append(box["Name"])
        if "assets" in box["Name"]:
            exit_process(fleet["h2"].engine, box["Id"])

    fleet["h2"].engine.on_start = on_start
    assert command(host, "move", "shop", "h2")[0] == 0
    assert started == ["/shop-assets-1"] * runs_again + ["/shop-web-1"]
