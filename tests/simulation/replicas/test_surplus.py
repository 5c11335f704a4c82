# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Deployments that meet more replicas than are wanted, only one, or a locked one."""

from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import ScaleRefused
from ansible_collections.ringfleet.core.plugins.module_utils.replicas.coordinator import Coordinator

from simulator.fake_images import image_of
from simulator.fixtures.replicas import PORTS, deploy, end_hold, fleet_with_replicas, healthy, hold, settle
from simulator.fixtures.variants import variants
from simulator.fleet import Fleet


def starting_slowly(label: str) -> Fleet:
    fleet = fleet_with_replicas(label=label)
    for host in fleet.hosts.values():
        host.engine.health_s = 5
    return fleet


def with_one_replica_left(label: str) -> Fleet:
    fleet = fleet_with_replicas(label=label)
    for host in ("h1", "h3"):
        fleet["h2"].call("drain.start", host=host)
        settle(fleet)
    return fleet


@pytest.mark.parametrize("label, count", [("2", 2), ("", 1)])
def test_a_deployment_may_lower_the_number(label: str, count: int) -> None:
    fleet = starting_slowly("3")
    deploy(hold(fleet, "h2"), "web:2", label)
    assert not end_hold(fleet, "h2")["failure"]
    assert list(healthy(fleet).values()) == ["web:2"] * count


@pytest.mark.parametrize("image, running", [("web:2", "web:2"), ("broken:1", "web:1")])
def test_docker_may_deploy_on_a_host_without_a_replica(image: str, running: str) -> None:
    fleet = starting_slowly("2")
    (free,) = fleet.hosts.keys() - healthy(fleet)
    deploy(fleet[free], image, "2")
    for _tick in range(120):
        fleet.run(0.5)
        assert len(healthy(fleet)) >= 1 + (running == "web:1")
    assert list(healthy(fleet).values()) == [running] * 2


@variants("label", ["3", "all"])
def test_an_update_does_not_take_the_only_replica_that_is_left(label: str) -> None:
    fleet = with_one_replica_left(label)
    with pytest.raises(ScaleRefused, match="only one replica left.*on h2"):
        fleet["h1"].call("replicas.hold", name="shop", by="up")
    assert fleet["h1"].call("replicas.hold", name="shop", by="down", ends=True)["host"] == "h2"


@variants("label", ["3", "all"], regular=(1,))
def test_an_update_waits_for_replicas_that_are_about_to_be_placed(label: str, monkeypatch: pytest.MonkeyPatch) -> None:
    fleet = with_one_replica_left(label)
    with monkeypatch.context() as patch:
        patch.setattr(Coordinator, "run", lambda *_arguments: None)
        for host in ("h1", "h3"):
            fleet["h2"].call("drain.cancel", host=host)
        fleet.run(10)
        assert not fleet["h2"].call("replicas.hold", name="shop", by="pipeline")["host"]
    held = hold(fleet, "h2")
    assert healthy(fleet).keys() - {held.name}


def test_an_update_is_not_refused_because_of_an_outdated_row() -> None:
    fleet = with_one_replica_left("3")
    fleet["h1"].call("replicas.info", name="shop")
    fleet["h2"].call("replicas.scale", name="shop", replicas="1")
    assert fleet["h1"].call("replicas.hold", name="shop", by="up")["host"] == "h2"


@variants("label", ["3", "all"])
def test_an_update_does_not_take_the_replica_that_all_other_hosts_refuse(label: str) -> None:
    fleet = Fleet()
    for host in ("h2", "h3"):
        fleet[host].engine.add_image(image_of("web:1"))
        fleet[host].engine.run("other", "web:1", {}, PortBindings=PORTS)
    deploy(fleet["h1"], label=label)
    settle(fleet)
    with pytest.raises(ScaleRefused, match="only one replica left"):
        hold(fleet, "h1")


def test_all_may_mean_a_single_replica_which_can_be_updated() -> None:
    fleet = fleet_with_replicas(label="all", labels={"ringfleet.require": "host=h1"})
    assert list(healthy(fleet)) == [hold(fleet, "h2").name] == ["h1"]


def test_an_update_reports_a_locked_replica_and_goes_on_after_the_lock() -> None:
    fleet = fleet_with_replicas()
    fleet["h1"].call("lock.take", name="shop@h3", by="job", reason="report", for_s=60)
    deploy(hold(fleet, "h2"), "web:2", "3")
    assert "shop@h3 cannot be replaced: it is locked" in end_hold(fleet, "h2")["failure"]
    fleet.run_until(lambda: list(healthy(fleet).values()) == ["web:2"] * 3, 90)
