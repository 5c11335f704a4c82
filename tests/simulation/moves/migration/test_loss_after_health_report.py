# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A project loses containers and data on its target after the health report, while the move is still open."""

from __future__ import annotations

import pytest
from simulator.fixtures.project import states
from simulator.fixtures.project_data import UPLOADS, VOLUME, fleet_with_data


@pytest.fixture
def reported():
    """(fleet, id of a move) in which h2 has just reported shop healthy. h1 has not cleaned up yet."""
    fleet = fleet_with_data()
    ident = fleet["h3"].call("move.ask", name="shop", target="h2")["id"]
    fleet.run_until(lambda: fleet.tables.moves[ident].target_step == "healthy", 60)
    assert fleet.tables.moves[ident].source_step == "stopped"
    return fleet, ident


def delete(host, *services):
    """Stop services, and prune their containers and the volume of the database."""
    for service in services:
        host.engine.stop(f"shop-{service}-1", 1)
    host.engine.prune()
    host.engine.remove_volume("shop_db")
    host.host_files.delete(VOLUME)


def test_the_move_ends_if_services_are_pruned_with_their_volume(reported):
    fleet, ident = reported
    # Without its first container the project has another id. The target commits that, which hides the report.
    delete(fleet["h2"], "api", "db")
    fleet.run_until(lambda: not fleet.open_moves(), 30)
    assert "stuck" not in fleet.tables.moves[ident].target_times
    assert (fleet.row("shop").owner, fleet.row("shop").move) == ("h2", "")


def test_a_project_that_vanishes_does_not_return_to_a_source_that_has_removed_its_containers(reported):
    fleet, ident = reported
    source = fleet["h1"]

    def move():
        return fleet.tables.moves[ident]

    # The source crashes after it has removed its containers, and before it records that.
    source.fuse.at = ("drop_placement", "before")
    fleet.run_until(lambda: source.crashes, 10)
    source.up = False
    assert (states(source), move().source_step) == ({}, "stopped")

    delete(fleet["h2"], "web", "api", "db")
    fleet["h2"].host_files.delete(UPLOADS)
    fleet.run_until(lambda: move().target_step == "stuck", 10)
    source.up = True
    fleet.run_until(lambda: not fleet.open_moves())
    assert (move().source_step, fleet.row("shop").epoch) == ("cleaned", 2)
    assert fleet.row("shop").owner != "h1"
