# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A container with a device moves, and fails over, to hosts that have the device."""

from __future__ import annotations

import pytest
from simulator.fake_images import image_of
from simulator.fixtures.migration import settled
from simulator.fleet import Fleet

FUSE = {"PathOnHost": "/dev/fuse", "PathInContainer": "/dev/fuse", "CgroupPermissions": "rwm"}


@pytest.fixture
def fleet() -> Fleet:
    """The container web runs on h1. h1 and h3 have the device, h2 does not."""
    made = Fleet()
    for host in made.hosts.values():
        host.engine.add_image(image_of("web:1"))
        host.engine.devices = () if host.engine.host == "h2" else ("/dev/fuse",)
    made["h1"].engine.run("web", "web:1", {"ringfleet.managed": "true"}, Devices=[FUSE])
    made.run_until(lambda: made.row("web") is not None)
    made.run(20)
    return made


def test_the_best_host_has_the_device(fleet: Fleet) -> None:
    ident = fleet["h2"].call("move.ask", name="web", target="")["id"]
    fleet.run_until(settled(fleet, ident))
    assert fleet.row("web").owner == "h3"
    assert fleet["h3"].engine.inspect("web")["HostConfig"]["Devices"] == [FUSE]


def test_a_host_without_the_device_declines(fleet: Fleet) -> None:
    ident = fleet["h2"].call("move.ask", name="web", target="h2")["id"]
    fleet.run_until(settled(fleet, ident))
    assert "h2 has no device /dev/fuse" in fleet.tables.moves[ident].target_note
    assert fleet.row("web").owner == "h1"


def test_a_failover_finds_the_host_with_the_device(fleet: Fleet) -> None:
    fleet["h1"].alive = False
    fleet.run_until(lambda: fleet.row("web").owner == "h3", 120)
    assert fleet.row("web").owner == "h3"


def test_people_see_which_hosts_have_the_device(fleet: Fleet) -> None:
    [found] = fleet["h2"].call("workload.info", name="web")["workloads"]
    assert (found["pinned"], found["devices"]) == ([], {"device /dev/fuse": ["h1", "h3"]})
