# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Rows and containers of replicas agree again after a host has failed at a bad moment."""

from __future__ import annotations

from dataclasses import replace

from ansible_collections.ringfleet.core.plugins.module_utils.model import WorkloadRow
from ansible_collections.ringfleet.core.plugins.module_utils.replicas import versions
from simulator.fake_images import image_of
from simulator.fixtures.exclusive import power_off, power_on
from simulator.fixtures.replicas import fleet_with_replicas, healthy, rows, set_of, settle


def test_the_last_replica_does_not_return_as_a_duplicate():
    fleet = fleet_with_replicas()
    fleet["h2"].call("replicas.scale", name="shop", replicas="1")
    fleet.run_until(lambda: "shop" not in fleet["h1"].watcher.workloads.replicated)
    assert list(rows(fleet)) == ["shop@h1"]
    power_off(fleet["h1"])
    fleet.run(40)
    power_on(fleet["h1"])
    fleet.run(20)
    assert list(healthy(fleet)) == [fleet.row("shop").owner] != ["h1"]


def test_a_leftover_copy_gives_way_to_a_replica():
    fleet = fleet_with_replicas(label="")
    for host in fleet.hosts.values():
        host.engine.add_image(image_of("web:1"))
    power_off(fleet["h1"])
    fleet.run(30)
    fleet["h2"].call("replicas.scale", name="shop", replicas="3")
    settle(fleet, "h2")
    power_on(fleet["h1"])
    fleet.run_until(lambda: len(healthy(fleet)) == len(rows(fleet)) == 3, 60)


def test_a_replica_gets_its_row_back_if_its_host_returns_just_after_the_release():
    fleet = fleet_with_replicas()
    row = fleet["h1"].store.read(WorkloadRow, "shop@h2")
    fleet["h1"].store.swap(row, replace(row, owner="", instance=""))
    fleet["h2"].watcher.last_pass.look_again()
    fleet.run_until(lambda: len(rows(fleet)) == 3, 10)


def test_a_scale_that_is_taken_back_during_the_inspection_makes_no_replica(monkeypatch):
    fleet, store = fleet_with_replicas(label=""), versions.VersionStore.keep_version

    def slowly(*arguments):
        fleet["h2"].call("replicas.scale", name="shop", replicas="1")
        return store(*arguments)

    monkeypatch.setattr(versions.VersionStore, "keep_version", slowly)
    fleet["h1"].call("replicas.scale", name="shop", replicas="3")
    settle(fleet)
    assert set_of(fleet).revision == 2 and list(healthy(fleet)) == ["h1"]
