# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A backup host really creates the containers of each version once, and touches nothing else."""

from __future__ import annotations

import pytest

from ansible_collections.ringfleet.core.plugins.module_utils.engine import create_request
from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineError
from ansible_collections.ringfleet.core.plugins.module_utils.workloads import workloads
from simulator.fake_images import image_of
from simulator.fixtures import standby
from simulator.fixtures.host_down import die
from simulator.fixtures.project import fleet_with_project
from simulator.fleet import Fleet

MANAGED = {"ringfleet.managed": "true"}


def fleet_of(size: int = 3, image_on: int = 3) -> Fleet:
    fleet = Fleet(size)
    fleet.run(10)
    for name in ("h2", *fleet["h2"].watcher.detector.backups()["h2"])[:image_on]:
        fleet[name].engine.add_image(image_of("web:1"))
    return fleet


def actions(host) -> list[str]:
    return [each.action for each in host.engine.queue]


def strictly(request, other, ignore=()):
    """The comparison of version 1.4, which told an unset option from false."""
    wanted, found = (create_request._flat(each) for each in (request, other))
    # A container that runs on cgroup v2 has lost this option, and a new one has it.
    wanted.pop("HostConfig.OomKillDisable")
    return tuple(sorted(key for key in {*wanted, *found} if key not in ignore and wanted.get(key) != found.get(key)))


@pytest.mark.parametrize("size", [3, 5])
def test_status_names_a_comparison_that_refuses_every_copy_while_all_hosts_are_well(monkeypatch, size):
    monkeypatch.setattr(workloads, "differences", strictly)
    fleet = fleet_of(size)
    fleet["h2"].engine.run("app", "web:1", MANAGED)
    fleet.run(30)
    named = [each for each in fleet["h2"].call("fleet.status")["problems"] if "container app differs from the original in HostConfig.OomKillDisable" in each]
    assert len([each for each in named if "cannot take app over" in each]) == 2
    assert fleet["h2"].call("fleet.status")["summary"].endswith("but not of h2.")
    monkeypatch.undo()
    fleet.run(90)
    assert fleet["h2"].call("fleet.status")["problems"] == []


def test_each_version_is_created_once_also_across_a_restart_of_the_watcher():
    fleet = fleet_of()
    fleet["h2"].engine.run("app", "web:1", MANAGED)
    fleet.run(130)
    fleet["h3"].boot()
    fleet.run(70)
    assert actions(fleet["h3"]) == ["create", "destroy"]
    fleet["h2"].engine.remove_running("app")
    fleet["h2"].engine.run("app", "web:1", MANAGED, Memory=64 << 20)
    fleet.run(70)
    assert (actions(fleet["h3"]), fleet["h3"].engine.boxes) == (["create", "destroy"] * 2, {})


def test_the_containers_are_created_as_soon_as_their_image_has_arrived():
    fleet = fleet_of(image_on=1)
    fleet["h2"].engine.run("app", "web:1", MANAGED)
    fleet.run(30)
    assert actions(fleet["h3"]) == []
    fleet["h3"].engine.add_image(image_of("web:1"))
    fleet.run(70)
    assert actions(fleet["h3"]) == ["create", "destroy"]


def test_a_refusal_of_docker_is_tried_again_once_a_minute():
    fleet, tries = fleet_of(), []

    def refuse(*_arguments):
        tries.append(fleet.time.now)
        raise EngineError("Docker refused: unknown log driver")

    fleet["h3"].engine.create = refuse
    fleet["h2"].engine.run("app", "web:1", MANAGED)
    fleet.run(100)
    assert fleet["h1"].call("fleet.status")["problems"] == ["host h3: it cannot take app over: Docker refused: unknown log driver"]
    assert len(tries) == 2


def test_an_outdated_refusal_does_not_delay_a_failover():
    fleet = fleet_of()

    def refuse(*_arguments):
        raise EngineError("Docker refused: no space left on device")

    fleet["h1"].engine.create = fleet["h3"].engine.create = refuse
    fleet["h2"].engine.run("app", "web:1", MANAGED)
    fleet.run(15)
    del fleet["h1"].engine.create, fleet["h3"].engine.create
    die(fleet, "h2")
    fleet.run_until(lambda: fleet.row("app").owner != "h2", 20)


def test_no_volume_network_or_label_of_the_application_appears():
    for fleet in (standby.fleet_with(), fleet_with_project()):
        for name, image in fleet["h1"].engine.images.items():
            fleet["h2"].engine.images[name] = image
        fleet.run(70)
        engine = fleet["h2"].engine
        assert "create" in actions(fleet["h2"]) and "start" not in actions(fleet["h2"])
        assert (engine.volumes, list(engine.nets), engine.boxes) == ({}, ["bridge"], {})
        assert {key for each in engine.queue for key in each.labels} == {"name", "image", "ringfleet.helper"}


def test_the_container_is_removed_after_a_crash():
    fleet = fleet_of()
    fleet["h3"].fuse.at = ("create", "after")
    fleet["h2"].engine.run("app", "web:1", MANAGED)
    fleet.run(30)
    assert (fleet["h3"].crashes, fleet["h3"].engine.boxes, fleet["h2"].call("fleet.status")["problems"]) == (1, {}, [])
