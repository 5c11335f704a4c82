# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What delays new replicas."""

from __future__ import annotations

from typing import Any
from unittest.mock import Mock

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.model import WorkloadRow
from ansible_collections.ringfleet.core.plugins.module_utils.replicas import coordinator
from ansible_collections.ringfleet.core.plugins.module_utils.replicas.local.agent import Agent

from simulator.fake_images import image_of
from simulator.fixtures.replicas import boxes, fleet_with_replicas, set_of


def test_the_owner_reads_nothing_that_it_does_not_need(monkeypatch: pytest.MonkeyPatch) -> None:
    fleet = fleet_with_replicas(label="")
    store = fleet["h1"].watcher.store
    read, kept = Mock(wraps=store.read), Mock(wraps=coordinator.kept)
    monkeypatch.setattr(store, "read", read)
    monkeypatch.setattr(coordinator, "kept", kept)
    fleet["h1"].call("replicas.scale", name="shop", replicas="3")
    fleet.run_until(lambda: set_of(fleet).replicas)
    asked = [each.args for each in read.call_args_list]
    assert asked.count((WorkloadRow, "shop")) == 2
    assert not kept.called and "weights" not in [key for _kind, key in asked]


def test_a_preparation_that_ends_during_a_pass_starts_the_next_one(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    fleet, run = fleet_with_replicas(label=""), Agent.run
    for host in fleet.hosts.values():
        host.engine.add_image(image_of("web:1"))
    core, ended = fleet["h2"].watcher, []

    def on_a_thread(agent: Agent, *arguments: Any) -> bool:
        is_busy = run(agent, *arguments)
        if agent._host == core.host and is_busy:
            # The loop has found this job running, and could not start another one.
            core.loop._hurried.discard("replicas")
            ended.append(True)
        return is_busy

    monkeypatch.setattr(Agent, "run", on_a_thread)
    fleet["h1"].call("replicas.scale", name="shop", replicas="3")
    fleet.run_until(lambda: ended)
    assert "replicas" in core.loop._hurried or boxes(fleet["h2"])


def test_the_start_of_a_further_replica_is_not_announced_but_its_health_is() -> None:
    fleet, announced = fleet_with_replicas(label=""), []
    sets = fleet["h2"].watcher.replicas.sets
    sets._announce = lambda: announced.append(sets.known["shop"].replicas["h2"].state)
    fleet["h1"].call("replicas.scale", name="shop", replicas="3")
    fleet.run(30)
    assert announced == ["healthy"]


def test_the_owner_postpones_other_work_as_soon_as_it_has_planned_replicas(monkeypatch: pytest.MonkeyPatch) -> None:
    fleet, postponed = fleet_with_replicas(label=""), []
    core, copies = fleet["h1"].watcher, Mock(return_value=set())
    monkeypatch.setattr(core.last_pass, "look_again", lambda: postponed.append(core.replicas.are_starting()))
    fleet["h1"].call("replicas.scale", name="shop", replicas="3")
    fleet.run_until(lambda: postponed)
    monkeypatch.setattr(core.rehearsal, "_copies", copies)
    core.rehearsal.run()
    assert postponed[0] and not copies.called
