# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A drain needs few requests to the ring, and what it leaves out delays nothing else."""

from __future__ import annotations

import random
from collections import Counter
from dataclasses import replace

from simulator.fixtures.drain import MANAGED, drain, filled, host_row
from simulator.fixtures.history import fleet_with_history
from simulator.fixtures.migration import fleet_with
from simulator.fixtures.variants import variants


def brief(fleet):
    return fleet["h2"].call("drain.status", host="h1", brief=True)


def test_a_drain_of_nine_services_needs_few_requests(monkeypatch):
    fleet, calls = filled(), Counter()
    for name in "defgh":
        fleet["h1"].engine.run(name, "web:1", MANAGED)
    fleet.run(120)
    for host in fleet.hosts.values():
        monkeypatch.setattr(host.watcher.metrics, "asked_store",
                            lambda name, *_more: calls.update([name]))
    drain(fleet)
    for _second in range(60):
        if brief(fleet)["ended"]:
            break
        fleet.run(1)
    assert host_row(fleet).state == "drained"
    # These follow the clock.
    for name in ("gossip", "heartbeats", "put_heartbeat"):
        del calls[name]
    assert calls.total() <= 530, calls


@variants("seed", range(5))
def test_a_drain_ends_if_half_of_the_datagrams_are_lost(seed, monkeypatch):
    fleet, chance = filled(), random.Random(seed)
    fleet.run(120)
    for host in fleet.hosts.values():
        monkeypatch.setattr(host, "delivers_to", lambda _there: chance.random() < 0.5)
    drain(fleet)
    fleet.run(25)
    assert host_row(fleet).state == "drained"


@variants("phase_s", [0, 3, 6], regular=(1,))
def test_the_target_soon_learns_of_a_claim_that_was_not_recorded(phase_s):
    fleet = fleet_with("stop-first", image_on_target=True)
    fleet.run(120 + phase_s)
    fleet["h1"].fuse.at = ("_cas", "after")
    fleet["h1"].call("move.ask", name="web", target="h2")
    fleet.run_until(lambda: fleet["h1"].crashes)
    assert fleet.row("web").move
    fleet.run(4)
    assert fleet["h2"].watcher.migrations.open


def test_a_brief_status_shows_at_once_that_the_drain_was_undone():
    fleet = filled()
    drain(fleet)
    fleet.run(1)
    assert not brief(fleet)["ended"]
    fleet["h2"].call("drain.cancel", host="h1")
    assert brief(fleet)["ended"]


@variants("host", ["h1", "h2"])
def test_the_reconciler_sees_other_containers_at_once_during_a_drain(host):
    fleet = filled()
    fleet.run(120)
    drain(fleet)
    fleet.run(1)
    fleet[host].engine.run("new", "web:1", MANAGED)
    fleet.run(1.5)
    assert "new" in [each.name for each in fleet[host].watcher.last_pass.view.managed]


def test_a_step_is_found_if_its_mark_was_visible_first(monkeypatch):
    fleet, late = fleet_with("stop-first", image_on_target=True), ["stopped"]
    read = fleet["h2"].store.move

    def without_the_step(ident):
        move = read(ident)
        if move is None or move.source_step not in late:
            return move
        late.clear()
        return replace(move, source_step="claimed", source_times={})

    monkeypatch.setattr(fleet["h2"].store, "move", without_the_step)
    fleet["h1"].call("move.ask", name="web", target="h2")
    fleet.run_until(lambda: not late, 30)
    fleet.run(1)
    assert fleet.row("web").owner == "h2"


def test_the_next_workload_stops_as_soon_as_a_turn_ends(monkeypatch):
    fleet = filled()
    source = fleet["h1"]
    source.settings["poll_busy_s"] = 5.0
    source.boot()
    fleet.run(120)
    turns = source.watcher.migrations._source.turns
    monkeypatch.setattr(turns, "_most", lambda _place: 1)
    drain(fleet)
    fleet.run_until(lambda: turns.ended)
    fleet.run(2)
    assert not [each.name for each in source.engine.containers() if each.state == "running" and fleet.row(each.name)]


def test_clients_of_an_application_without_data_wait_for_no_listing_of_all_containers(monkeypatch):
    fleet, listings = fleet_with("stop-first", image_on_target=True), []
    engine, copies = fleet["h1"].watcher.engine, fleet["h1"].watcher.migrations._source.last_copies
    make, containers = copies.make, engine.containers

    def counted(*arguments):
        with monkeypatch.context() as patch:
            patch.setattr(engine, "containers", lambda: listings.append(1) or containers())
            return make(*arguments)

    monkeypatch.setattr(copies, "make", counted)
    fleet["h1"].call("move.ask", name="web", target="h2")
    fleet.run_until(lambda: fleet.row("web").owner == "h2")
    assert listings == []


def test_hosts_compare_their_restore_points_only_after_their_moves(monkeypatch):
    fleet, moving = fleet_with_history(), []
    fleet.run(120)
    watcher, read = fleet["h1"].watcher, fleet["h1"].watcher.catalogue.read
    monkeypatch.setattr(watcher.catalogue, "read", lambda: moving.append(bool(watcher.migrations.active)) or read())
    drain(fleet)
    fleet.run_until(lambda: watcher.migrations.active)
    watcher.members.refresh()
    watcher.replenisher.run()
    fleet.run(40)
    assert moving == [False]
