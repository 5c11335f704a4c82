# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Published ports keep answering while a watcher starts."""

from __future__ import annotations

from typing import Any
from unittest.mock import Mock

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import StoreUnavailable
from ansible_collections.ringfleet.core.plugins.module_utils.model import HostRow
from simulator.fake_images import image_of
from simulator.fixtures.replicas import fleet_with_replicas
from simulator.fleet import Fleet

PORTS = {"80/tcp": [{"HostIp": "", "HostPort": "8080"}]}


def test_the_routes_stay_until_the_watcher_knows_the_hosts(monkeypatch: pytest.MonkeyPatch) -> None:
    """The ring may serve the rows of the workloads some seconds before those of the hosts."""
    fleet = Fleet()
    fleet["h1"].engine.add_image(image_of("web:1"))
    fleet.run(2)
    fleet["h1"].engine.run("web", "web:1", {"ringfleet.managed": "true"}, PortBindings=PORTS)
    fleet.run(15)
    loaded: list[str] = []
    monkeypatch.setattr(fleet["h2"].netfilter, "load", loaded.append)
    fleet["h2"].boot()
    store = fleet["h2"].watcher.members._store
    scan = store.scan

    def without_hosts(kind: type, *more: Any) -> Any:
        if kind is HostRow:
            raise StoreUnavailable("not connected yet", "")
        return scan(kind, *more)

    with monkeypatch.context() as starting:
        starting.setattr(store, "scan", without_hosts)
        fleet.run(5)
    fleet.run(5)
    assert loaded and all("tcp . 8080 : 10.0.0.1" in each for each in loaded)


def test_the_routes_to_replicas_stay_until_their_sets_are_read(monkeypatch: pytest.MonkeyPatch) -> None:
    fleet, loaded = fleet_with_replicas(), []
    before = fleet["h2"].netfilter.loaded
    monkeypatch.setattr(fleet["h2"].netfilter, "load", loaded.append)
    fleet["h2"].boot()
    with monkeypatch.context() as starting:
        starting.setattr(fleet["h2"].watcher.replicas.sets, "read", Mock(side_effect=StoreUnavailable("no answer", "")))
        fleet.run(5)
    fleet.run(5)
    assert set(loaded) == {before}


def test_a_set_that_cannot_be_read_does_not_stop_the_routing_forever(monkeypatch: pytest.MonkeyPatch) -> None:
    fleet = fleet_with_replicas()
    fleet["h2"].boot()
    monkeypatch.setattr(fleet["h2"].watcher.replicas.sets, "read", Mock(side_effect=StoreUnavailable("no answer", "")))
    fleet.run(15)
    assert not fleet["h2"].watcher.mesh.is_started()
    fleet.run(10)
    assert fleet["h2"].watcher.mesh.is_started()


def test_no_other_thread_writes_the_table_during_the_first_look_at_the_host(monkeypatch: pytest.MonkeyPatch) -> None:
    fleet, loaded, seen = fleet_with_replicas(label=""), [], []

    def listening() -> dict[str, bool]:
        fleet["h2"].watcher.mesh.spread({})
        seen.append(len(loaded))
        return {}

    monkeypatch.setattr(fleet["h2"].netfilter, "load", loaded.append)
    monkeypatch.setattr(fleet["h2"].netfilter, "listening", listening)
    fleet["h2"].boot()
    fleet.run(5)
    assert loaded and seen[0] == 0
