# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Two hosts with Docker and a witness without it do everything that three hosts do."""

from __future__ import annotations

from unittest.mock import Mock

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.host_state import preflight
from ansible_collections.ringfleet.core.plugins.module_utils.watcher.witness import AbsentEngine
from ansible_collections.ringfleet.core.plugins.module_utils.errors import RingfleetError
from simulator.fake_images import image_of
from simulator.fixtures import standby
from simulator.fixtures.exclusive import cut_off, power_off, power_on
from simulator.fixtures.variants import variants
from simulator.fleet import Fleet


@pytest.fixture
def fleet() -> Fleet:
    """h3 is the witness, and web runs on h1."""
    made = Fleet()
    made["h3"].docker = AbsentEngine()
    made["h3"].settings["docker_url"] = ""
    made["h3"].boot()
    for name in ("h1", "h2"):
        made[name].engine.add_image(image_of("web:1"))
    made["h1"].engine.run("web", "web:1", {"ringfleet.managed": "true"})
    made.run(60)
    return made


def owner(fleet: Fleet) -> str:
    return fleet.row("web").owner


def test_all_is_well(fleet: Fleet) -> None:
    for host in fleet.hosts.values():
        status = host.call("fleet.status")
        assert (status["problems"], status["tolerance"]["hosts"]) == ([], 1)


def test_a_new_project_is_not_deployed_on_the_witness(fleet: Fleet) -> None:
    assert fleet["h3"].call("compose.place", name="web")["host"] == "h1"
    with pytest.raises(RingfleetError, match="this one is a witness"):
        fleet["h3"].call("compose.place", name="shop")


def test_nothing_moves_to_the_witness(fleet: Fleet) -> None:
    with pytest.raises(RingfleetError, match="Host h3 is a witness, which runs no applications"):
        fleet["h1"].call("move.ask", name="web", target="h3")
    fleet["h1"].call("drain.start", host="h1")
    fleet.run_until(lambda: owner(fleet) == "h2")


@variants("lost", ["h1", "h2"])
def test_either_host_can_be_lost(fleet: Fleet, lost: str) -> None:
    fleet["h1"].call("move.ask", name="web", target=lost) if lost != "h1" else None
    fleet.run_until(lambda: owner(fleet) == lost)
    fleet.run(10)
    power_off(fleet[lost])
    other = "h2" if lost == "h1" else "h1"
    fleet.run_until(lambda: [(host, state) for host, state, _ident in fleet.copies("web") if host == other] == [(other, "running")])
    power_on(fleet[lost])
    fleet.run(60)
    assert [host for host, state, _ident in fleet.copies("web") if state == "running"] == [other]


def test_without_the_witness_the_applications_run_on_but_no_more_hosts_can_be_lost(fleet: Fleet) -> None:
    power_off(fleet["h3"])
    fleet.run(60)
    assert (owner(fleet), [state for _host, state, _ident in fleet.copies("web")]) == ("h1", ["running"])
    assert fleet["h1"].call("fleet.status")["tolerance"]["hosts"] == 0
    fleet["h1"].call("move.ask", name="web", target="h2")
    fleet.run_until(lambda: owner(fleet) == "h2")


def test_a_database_fails_over_and_back_and_its_older_data_is_kept(fleet: Fleet) -> None:
    h1, h2 = fleet["h1"], fleet["h2"]
    for host in (h1, h2):
        host.engine.add_image(image_of("db:1"))
    standby.write(h1, "copied")
    h1.engine.run("db", "db:1", standby.LABELS, Binds=["rows:/var/lib/db"])
    fleet.run_until(lambda: standby.copies(fleet))
    standby.write(h1, "only on h1")
    power_off(h1)
    fleet.run_until(lambda: fleet.row("db").owner == "h2" and not fleet.row("db").move, 900)
    standby.write(h2, "newest")
    power_on(h1)
    fleet.run(400)
    assert not [each for each in fleet["h3"].call("fleet.status")["problems"] if "exists on h1 already" in each]
    power_off(h2)
    fleet.run_until(lambda: fleet.row("db").owner == "h1" and not fleet.row("db").move, 900)
    assert standby.read(h1) == "newest" and "only on h1" in h1.host_files.content.values()


def make_witness(fleet: Fleet, name: str) -> None:
    """As the manual says: drain the host, set the variable, and let it join."""
    host = fleet[name]
    fleet.run(20)
    host.call("drain.start", host=name)
    fleet.run_until(lambda: host.call("drain.status", host=name)["state"] == "drained")
    fleet.run(60)
    host.docker, host.settings["docker_url"] = AbsentEngine(), ""
    host.boot()
    fleet.run(3)
    host.call("host.join")
    fleet.run(20)


def test_the_last_host_with_docker_cannot_be_drained(fleet: Fleet) -> None:
    fleet["h3"].call("drain.start", host="h2")
    with pytest.raises(RingfleetError, match="last host"):
        fleet["h3"].call("drain.start", host="h1", partial=True)


def test_the_witness_does_not_rehearse_what_the_other_host_refuses(fleet: Fleet) -> None:
    fleet["h2"].engine.run("web", "web:1", {})
    fleet.run(120)
    (web,) = fleet["h1"].call("workload.info")["workloads"]
    assert (list(web["refused"]), fleet["h1"].watcher.rehearsal.without_backup()) == (["h2"], ["web"])


@pytest.mark.parametrize("name", ["h1", "h3"], ids=["owner", "backup"])
def test_a_host_that_had_the_data_of_a_database_becomes_a_healthy_witness(name: str) -> None:
    fleet = standby.fleet_with()
    make_witness(fleet, name)
    fleet["h2"].call("workload.set", name="db", state="released")
    fleet.run(300)
    assert [host.call("fleet.status")["problems"] for host in fleet.hosts.values()] == [[], [], []]


def test_the_witness_names_the_folders_of_copies() -> None:
    fleet = standby.fleet_with()
    make_witness(fleet, "h3")
    assert standby.copies(fleet)[0]["folder"].startswith("/var/lib/docker/ringfleet/")


@pytest.mark.parametrize("name, is_answering, reason", [
    ("h1", True, "this host has web"), ("h2", True, ""), ("h2", False, "the fleet cannot tell whether this host has some (No ring)")])
def test_the_fleet_decides_whether_a_host_can_become_a_witness(fleet: Fleet, name: str, is_answering: bool, reason: str) -> None:
    client = fleet[name] if is_answering else Mock(call=Mock(side_effect=RingfleetError("No ring")))
    assert preflight.applications(client) == reason


def test_nothing_has_a_backup_while_the_other_host_is_drained(fleet: Fleet) -> None:
    fleet["h3"].call("drain.start", host="h2")
    fleet.run(60)
    assert fleet["h1"].watcher.rehearsal.without_backup() == ["web"]
    fleet["h3"].call("drain.cancel", host="h2")
    fleet.run(60)
    assert fleet["h1"].watcher.rehearsal.without_backup() == []


def test_a_witness_keeps_old_data_because_it_cannot_see_who_uses_it() -> None:
    fleet = standby.fleet_with()
    make_witness(fleet, "h1")
    assert [each["delete_at"] for each in fleet["h1"].call("data.info")["data"] if each.get("instance")] == [0]


def test_a_copy_on_a_witness_is_not_usable() -> None:
    fleet = standby.fleet_with()
    make_witness(fleet, "h3")
    assert {each["host"]: each["usable"] for each in standby.copies(fleet)} == {"h2": True, "h3": False}
    power_off(fleet["h1"])
    fleet["h2"].call("data.delete", copy="standby/db")
    fleet.run(60)
    assert "are down or witnesses: h3" in fleet["h2"].call("fleet.status")["headline"]
    with pytest.raises(RingfleetError, match="Only a witness has a copy"):
        fleet["h2"].call("standby.use", name="db")


def test_a_start_without_the_ring_is_not_advised_on_the_witness(fleet: Fleet) -> None:
    cut_off(fleet["h3"])
    with pytest.raises(RingfleetError, match="h3 is a witness"):
        fleet["h3"].call("workload.start_alone", name="web")
