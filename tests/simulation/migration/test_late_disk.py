# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A disk is mounted on the target of a move."""

from __future__ import annotations

from ansible_collections.ringfleet.core.plugins.module_utils.files.databases import SQLITE
from simulator.fixtures.project import FOLDER, up
from simulator.fleet import Fleet

DATA = FOLDER + "/data"


def test_data_that_appears_during_the_creation_is_not_overwritten(monkeypatch):
    fleet = Fleet()
    source, target = fleet["h1"], fleet["h2"]
    source.host_files.edit(DATA + "/rows", SQLITE.decode())
    up(source, {"db": ("db:1", "", {"Binds": [DATA + ":/data"]})})
    fleet.run(15)
    create = target.engine.create

    def mounting(*arguments):
        target.host_files.edit(DATA + "/newer", "row 2")
        return create(*arguments)

    monkeypatch.setattr(target.engine, "create", mounting)
    source.call("move.ask", name="shop", target="h2")
    fleet.run(300)
    assert (fleet.row("shop").owner, fleet.open_moves()) == ("h1", [])
    assert "row 2" in target.host_files.content.values()
