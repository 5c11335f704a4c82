# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Rolling updates, and which replicas get requests."""

from __future__ import annotations

import re

import pytest
from simulator.fixtures.exclusive import cut_off, power_off
from simulator.fixtures.replicas import deploy, fleet_with_replicas, healthy, rows, settle
from simulator.fleet import Fleet


@pytest.fixture
def fleet():
    return fleet_with_replicas()


def answering(host):
    """The hosts to which a host leads new connections to the published port."""
    count, listed = re.search(r"dport 8080 dnat to numgen inc mod (\d) map {(.*)}", host.netfilter.loaded).groups()
    others = [f"h{number}" for number in re.findall(r"10\.0\.0\.(\d)", listed)]
    return sorted(others + [host.name] * (int(count) - len(others)))


def hold(fleet, by="pipeline"):
    """What "ringfleet compose" on h2 does before Compose runs. Returns the host of the replica."""
    fleet.run_until(lambda: fleet["h2"].call("replicas.hold", name="shop", by=by)["ready"], 120)
    return fleet[fleet["h2"].call("replicas.hold", name="shop", by=by)["host"]]


def up(fleet, image="", label="3", **options):
    """``ringfleet compose up -d``; without an image, Compose changes nothing."""
    host = hold(fleet)
    assert host.name not in answering(host)
    if image:
        deploy(host, image, label, **options)
    assert fleet["h2"].call("replicas.unhold", name="shop", by="pipeline", outcome="deployed")["held"]
    fleet.run_until(lambda: len(healthy(fleet)) < 2 or fleet["h2"].call("replicas.info", name="shop")["ended"], 60)
    return fleet["h2"].call("replicas.info", name="shop")


def test_one_replica_after_the_other_gets_the_new_version(fleet):
    assert up(fleet, "web:2")["message"] == "3 of 3 replicas are healthy"
    assert healthy(fleet) == dict.fromkeys(fleet.hosts, "web:2")
    assert [len(host.namespaces.ended) for host in fleet.hosts.values()] == [1, 1, 1]
    before = fleet.copies("shop")
    assert (up(fleet)["healthy"], fleet.copies("shop")) == (3, before)


def test_a_broken_version_stops_at_the_first_replica_and_the_next_deployment_begins_there(fleet):
    deploy(fleet["h3"], "broken:1", "3")
    assert "the update has stopped: shop@h3 is not healthy" in settle(fleet)["failure"]
    fleet.run(90)
    assert "The former version runs on h1 and h2" in str(fleet["h1"].call("fleet.status")["problems"])
    assert [answering(each) for each in fleet.hosts.values()] == [["h1", "h2"]] * 3
    assert up(fleet, "web:1")["healthy"] == 3


def test_images_are_built_where_the_next_update_begins(fleet):
    deploy(fleet["h3"], "broken:1", "3")
    settle(fleet)
    places = [fleet["h2"].call("compose.place", name="shop", for_update=each)["host"] for each in (True, False)]
    assert places == [hold(fleet).name, "h2"] == ["h3", "h2"]


def test_no_command_goes_to_a_host_that_has_just_failed():
    fleet = fleet_with_replicas(4)
    (free,) = fleet.hosts.keys() - healthy(fleet)
    power_off(fleet["h1"])
    fleet.run_until(lambda: "h1" not in fleet[free].watcher.replicas.hosts().alive)
    assert fleet[free].call("compose.place", name="shop")["replicas"][-1] == "h1"


def test_an_edited_file_is_announced_as_a_change():
    fleet = Fleet()
    fleet["h1"].host_files.write("/srv/shop/site.conf", "one")
    deploy(fleet["h1"], label="3", Binds=["/srv/shop/site.conf:/etc/site.conf:ro"])
    settle(fleet)
    fleet["h2"].host_files.write("/srv/shop/site.conf", "two")
    assert [host.call("compose.is_edited", name="shop") for host in fleet.hosts.values()] == [False, True, False]


def test_an_update_stops_at_a_later_replica_that_does_not_start(fleet):
    for host in ("h1", "h3"):
        fleet[host].engine.refuses_start.add("shop")
    assert "cannot be replaced" in up(fleet, "web:2")["failure"]
    fleet.run(90)
    assert sorted(healthy(fleet).values()) == ["web:1", "web:2"]
    for host in ("h1", "h3"):
        fleet[host].engine.refuses_start.clear()
    fleet.run_until(lambda: healthy(fleet) == dict.fromkeys(fleet.hosts, "web:2"), 90)


def test_a_deployment_without_changes_starts_stopped_replicas(fleet):
    for host in ("h1", "h3"):
        fleet[host].engine.stop("shop", 1)
    fleet.run(2)
    hold(fleet).engine.start("shop")
    fleet["h2"].call("replicas.unhold", name="shop", by="pipeline", outcome="deployed")
    assert settle(fleet)["healthy"] == 3


def test_a_version_with_data_is_neither_copied_nor_removed(fleet):
    assert "it has data (volume orders)" in up(fleet, "web:2", Binds=["orders:/data"])["failure"]
    fleet["h1"].call("replicas.scale", name="shop", replicas="0")
    fleet.run(60)
    assert healthy(fleet) == {"h2": "web:2"}


def test_scaling_counts_until_the_label_changes():
    fleet = fleet_with_replicas(label="2")
    fleet["h1"].call("replicas.scale", name="shop", replicas="3")
    settle(fleet)
    assert up(fleet, "web:2", "2")["healthy"] == 3
    up(fleet, "web:3", "")
    settle(fleet)
    assert (list(healthy(fleet).values()), list(rows(fleet))) == (["web:3"], ["shop"])


def test_another_application_of_the_same_name_replaces_nothing():
    fleet = fleet_with_replicas(label="2")
    before = healthy(fleet)
    (free,) = fleet.hosts.keys() - before
    deploy(fleet[free], "other:1")
    fleet.run(30)
    assert healthy(fleet) == {**before, free: "other:1"}
    assert "has the name of another application" in str(fleet["h1"].call("fleet.status")["problems"])


def test_a_second_deployment_waits_until_the_first_has_ended_or_died(fleet):
    hold(fleet, "first")
    for _minute in range(3):
        fleet.run(60)
        fleet["h2"].call("replicas.hold", name="shop", by="first", renew=True)
        assert fleet["h1"].call("replicas.hold", name="shop", by="second")["host"] == ""
    hold(fleet, "second")
    assert not fleet["h2"].call("replicas.unhold", name="shop", by="first", outcome="deployed")["held"]


def test_a_deployment_keeps_its_replica_long_after_one_that_had_the_same_number():
    """A new set counts its renewals from the start."""
    fleet = fleet_with_replicas()
    up(fleet, "web:2")
    for count in ("1", "3"):
        fleet["h1"].call("replicas.scale", name="shop", replicas=count)
        settle(fleet)
    fleet.run(90)
    hold(fleet, "later")
    fleet.run(10)
    assert fleet["h2"].call("replicas.unhold", name="shop", by="later")["held"]


def test_an_unhealthy_replica_gets_no_requests_even_without_the_ring(fleet):
    assert [answering(each) for each in fleet.hosts.values()] == [["h1", "h2", "h3"]] * 3
    cut_off(fleet["h2"], alone=False)
    fleet["h2"].engine.hang("shop", 99)
    fleet.run(2)
    assert answering(fleet["h2"]) == ["h1", "h3"]


def test_the_end_of_a_deployment_can_be_reported_again(fleet):
    """The command repeats its request if the ring has not answered, although the write may have been applied."""
    hold(fleet)
    assert [fleet["h2"].call("replicas.unhold", name="shop", by="pipeline", outcome="deployed")["held"] for _each in range(2)] == [True, True]


def test_a_new_replica_is_started_before_it_is_adopted():
    fleet = fleet_with_replicas(label="")
    fleet["h1"].call("replicas.scale", name="shop", replicas="3")
    fleet.run_until(lambda: len(fleet.copies("shop")) == 3)
    assert (list(rows(fleet)), fleet["h1"].call("replicas.adopted", name="shop")["adopted"]) == (["shop"], False)
    fleet.run_until(lambda: fleet["h1"].call("replicas.adopted", name="shop")["adopted"], 3)
    assert len(rows(fleet)) == 3
    fleet.run_until(lambda: all(fleet.row(name).spec_hash for name in rows(fleet)), 10)


def test_a_file_that_a_person_edits_just_after_the_start_does_not_become_data():
    fleet = Fleet()
    fleet["h1"].host_files.edit("/srv/shop/site.conf", "one")
    fleet.run(1)
    deploy(fleet["h1"], label="3", Binds=["/srv/shop/site.conf:/etc/site.conf"])
    fleet.run_until(lambda: "h2" in healthy(fleet))
    fleet.run(0.5)
    fleet["h2"].host_files.edit("/srv/shop/site.conf", "two")
    settle(fleet)
    fleet["h1"].call("replicas.scale", name="shop", replicas="1")
    settle(fleet)
    assert list(healthy(fleet)) == ["h1"]


def test_other_workloads_do_not_wait_for_the_start_of_replicas():
    fleet = fleet_with_replicas(label="")
    fleet["h1"].call("replicas.scale", name="shop", replicas="3")
    fleet.run_until(fleet["h1"].watcher.replicas.are_starting, 1)
    fleet["h1"].engine.run("wiki", "web:1", {"ringfleet.managed": "true"})
    fleet.run_until(lambda: "wiki" in rows(fleet), 2.25)
