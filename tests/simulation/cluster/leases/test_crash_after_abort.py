# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The watcher crashes after an aborted move, before it has restarted the exclusive project that it stopped."""

from __future__ import annotations

from simulator.fixtures.project import SHOP, fleet_with_project, states


def test_the_next_watcher_does_not_take_the_stopped_services_for_finished_jobs():
    fleet = fleet_with_project(labels={service: {"ringfleet.exclusive": "true"} for service in SHOP})
    source, target = fleet["h1"], fleet["h2"]
    fleet.run(20)
    ident = fleet["h3"].call("move.ask", name="shop", target="h2")["id"]
    fleet.run_until(lambda: fleet.tables.moves[ident].target_step == "created", 60)
    target.up = False
    before_the_stop = source.clock.wall() // 1000
    fleet.run_until(lambda: fleet.tables.moves[ident].source_step == "stopped", 60)

    target.store.put_move(ident, target_step="failed", target_note="no space left")
    target.up = True
    fleet.run_until(lambda: fleet.tables.moves[ident].source_step == "aborted", 60)
    assert set(states(source).values()) == {"exited"}
    # Docker sends the events of the stop again, each with the exit code 0.
    source.events_since = before_the_stop
    source.boot()

    fleet.run(30)
    assert states(source) == {f"shop-{service}-1": "running" for service in SHOP}
    assert (fleet.row("shop").owner, fleet.row("shop").desired_state) == ("h1", "running")
