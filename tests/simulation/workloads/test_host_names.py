# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""RabbitMQ names its database after its host name, which by default is the id of its container. So that name goes with the data."""

from __future__ import annotations

import io

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cli.main import main
from simulator.fixtures.history import CONTAINER, backup, deploy, fleet_with_history, new_fleet, points, problems, restore, write
from simulator.live_fleet import LiveFleet


def container(fleet):
    return fleet[fleet.row("shop").owner].engine.inspect(CONTAINER)


def host_name(fleet):
    return container(fleet)["Config"]["Hostname"]


def move(fleet, target):
    fleet["h1"].call("move.ask", name="shop", target=target)
    fleet.run_until(lambda: (fleet.row("shop").owner, fleet.row("shop").move) == (target, ""))
    fleet.run(30)


def recreate(fleet, **options):
    """As Compose does. Returns the new host name."""
    deploy(fleet["h1"], **options)
    write(fleet["h1"], "second")
    fleet.run(90)
    return host_name(fleet)


def fail_over(fleet):
    fleet["h1"].alive = False
    fleet.run_until(lambda: fleet.row("shop").owner != "h1" and not fleet.row("shop").move, 600)


def test_moves_keep_the_name_and_look_like_no_deployment():
    fleet = fleet_with_history()
    name, deployment = host_name(fleet), fleet.row("shop").spec_hash
    for target in ("h2", "h3"):
        move(fleet, target)
        assert host_name(fleet) == name != container(fleet)["Id"][:12]
        (request,) = fleet[target].call("workload.info", name="shop")["workloads"][0]["requests"]
        assert "hostname" not in str(request).lower()
    assert fleet.row("shop").spec_hash == deployment
    assert problems(fleet) == []


def test_a_failover_has_the_name_of_the_last_recreation():
    fleet = fleet_with_history()
    digest, name = fleet.row("shop").spec_hash, recreate(fleet)
    assert fleet.row("shop").spec_hash == digest
    fail_over(fleet)
    assert host_name(fleet) == name


def test_a_restore_has_the_name_of_its_data_and_so_has_the_way_back():
    fleet = fleet_with_history()
    first, point = host_name(fleet), backup(fleet)
    second = recreate(fleet)
    restore(fleet, to=point["id"])
    assert host_name(fleet) == first != second
    fleet.run(60)
    restore(fleet, to=next(each["id"] for each in points(fleet) if "h1" in each["places"]))
    assert host_name(fleet) == second


@pytest.mark.parametrize("with_data", [False, True])
def test_a_rollback_has_the_name_of_its_data(with_data):
    fleet = fleet_with_history()
    first, second = host_name(fleet), recreate(fleet, image="db:2")
    restore(fleet, rollback=True, with_data=with_data)
    assert host_name(fleet) == (first if with_data else second)


def test_a_rollback_keeps_a_name_that_only_the_newer_version_sets():
    # Watchtower sets it, and so does a person who follows the advice of "why".
    fleet = fleet_with_history()
    name = host_name(fleet)
    deploy(fleet["h1"], "db:2")
    fleet["h1"].engine.boxes[container(fleet)["Id"]]["Config"]["Hostname"] = name
    fleet.run(90)
    restore(fleet, rollback=True)
    assert host_name(fleet) == name


def test_a_copy_beside_the_application_has_the_name():
    fleet = fleet_with_history()
    restore(fleet, to="latest", copy="then")
    assert fleet["h3"].engine.inspect("then")["Config"]["Hostname"] == host_name(fleet)


@pytest.mark.parametrize("options", [
    {"has_data": False},
    {"labels": {"ringfleet.docker": "any"}, "Binds": ["shop_db:/var/lib/db", "/run/docker.sock:/docker:ro"]},
], ids=["no data", "the socket of Docker"])
def test_other_containers_get_their_id_as_name(options):
    fleet = new_fleet()
    for host in fleet.hosts.values():
        host.host_files.edit("/run/docker.sock", "")
    deploy(fleet["h1"], **options)
    fleet.run(30)
    move(fleet, "h2")
    assert host_name(fleet) == container(fleet)["Id"][:12]


def test_why_advises_the_present_name_and_not_that_of_a_duplicate(tmp_path):
    fleet = fleet_with_history()
    name = recreate(fleet)
    write(fleet["h2"], "other")
    deploy(fleet["h2"])
    write(fleet["h2"], "other")
    fleet.run(30)
    live, out = LiveFleet(fleet, tmp_path), io.StringIO()
    try:
        main(["--socket", str(live.folder / "h3.sock"), "why", "shop"], out, out)
    finally:
        live.close()
    assert f'{CONTAINER}  hostname: "{name}"' in out.getvalue()


def test_a_rollback_after_compose_down_has_the_name_of_its_data():
    fleet = fleet_with_history()
    name = recreate(fleet, image="db:2")
    fleet["h1"].engine.remove_running(CONTAINER)
    fleet.run(30)
    restore(fleet, rollback=True)
    assert host_name(fleet) == name


@pytest.mark.parametrize("is_pinned", [False, True])
def test_a_former_version_gets_the_set_name_of_an_application_that_may_be_pinned(is_pinned):
    fleet = fleet_with_history()
    name, version = host_name(fleet), points(fleet, False)[0]
    deploy(fleet["h1"], "db:2", Privileged=is_pinned)
    fleet["h1"].engine.boxes[container(fleet)["Id"]]["Config"]["Hostname"] = name
    fleet.run(90)
    assert ("shop" in fleet["h1"].watcher.last_pass.view.pinned) == is_pinned
    restore(fleet, to=version["id"])
    assert host_name(fleet) == name
