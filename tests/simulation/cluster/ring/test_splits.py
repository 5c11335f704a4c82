# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Running ring nodes that take each other for dead are a problem within a minute, and one restart ends that."""

from __future__ import annotations

import itertools

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import StoreUnavailable
from ansible_collections.ringfleet.core.plugins.module_utils.watcher.status.problems import examine
from simulator.fake_ring_node import START_S
from simulator.fixtures.exclusive import power_off
from simulator.fleet import Fleet

DEAD = "its ring node takes that of h3 for dead"


def calm_fleet(size=3, copies=3):
    fleet = Fleet(size)
    fleet.tables.ring["copies"] = copies
    fleet.run(25)
    return fleet


def split(fleet, *pairs, stays=False):
    """The first node of each pair takes the second one for dead, after a restart of the second."""
    for one, other in pairs:
        fleet[one].ring_node.stuck.add(other)
        fleet[one].ring_node.stays_stuck = stays
        fleet[other].ring_node.generation += 1


def restarts(fleet):
    return {name: len(host.ring_node.restarts) for name, host in fleet.hosts.items() if host.ring_node.restarts}


def status(host):
    return examine(host.watcher.api)


def lose_the_ring(host):
    """The watcher starts again, and the ring serves none of its requests."""
    def refuse(*_arguments, **_options):
        raise StoreUnavailable("no quorum")

    make = host.make_store

    def without_ring():
        store = make()
        for name in ("read", "scan", "_cas", "heartbeats", "put_heartbeat", "gossip", "copies"):
            setattr(store, name, refuse)
        return store

    host.make_store = without_ring
    host.boot()


def test_a_split_is_a_problem_within_a_minute_and_ends_with_one_restart():
    fleet = calm_fleet()
    assert status(fleet["h1"])["summary"] == "Can tolerate the loss of 1 more host."
    split(fleet, ("h2", "h3"), ("h3", "h2"))
    fleet.run_until(lambda: any("host h2: " + DEAD in each for each in status(fleet["h1"])["problems"]), 60)
    fleet.run_until(lambda: "but not of h1" in status(fleet["h1"])["summary"], 10)
    fleet.run(120)
    assert restarts(fleet) == {"h3": 1}
    assert (status(fleet["h1"])["problems"], status(fleet["h1"])["summary"]) == ([], "Can tolerate the loss of 1 more host.")
    assert [host.guard.files.notice() for host in fleet.hosts.values()] == [{}, {}, {}]


def test_a_quiet_fleet_hardly_asks_its_nodes():
    fleet = calm_fleet()
    fleet.run(300)
    assert [host.ring_node.reads <= 2 for host in fleet.hosts.values()] == [True] * 3


def test_a_split_ends_without_a_quorum_even_if_the_watchers_know_no_members():
    fleet = calm_fleet()
    power_off(fleet["h1"])
    split(fleet, ("h2", "h3"), ("h3", "h2"))
    lose_the_ring(fleet["h2"])
    lose_the_ring(fleet["h3"])
    fleet.run(120)
    assert restarts(fleet) == {"h3": 1}


def test_no_node_restarts_while_a_quorum_depends_on_it():
    fleet = calm_fleet(4)
    fleet["h4"].gossips = False
    split(fleet, ("h2", "h3"))
    fleet.run(150)
    assert restarts(fleet) == {}
    assert any(DEAD in each for each in status(fleet["h1"])["problems"])
    fleet["h4"].gossips = True
    fleet.run_until(lambda: restarts(fleet), 90)


def test_no_node_restarts_until_the_port_answers():
    fleet = calm_fleet()
    split(fleet, ("h2", "h3"), ("h3", "h2"))
    fleet["h2"].ring_node.blocked.add("h3")
    fleet.run(150)
    assert restarts(fleet) == {}
    assert "host h2: its ring node cannot reach port 7000 of h3. Check the network and the firewalls" in status(fleet["h1"])["problems"]
    fleet["h2"].ring_node.blocked.clear()
    fleet.run_until(lambda: restarts(fleet), 60)


def test_a_node_that_is_seen_again_by_itself_is_not_restarted():
    fleet = calm_fleet()
    fleet["h2"].ring_node.blocked.add("h3")
    fleet["h3"].ring_node.generation += 1
    fleet.run(90)
    fleet["h2"].ring_node.blocked.clear()
    fleet.run(90)
    assert (restarts(fleet), status(fleet["h1"])["problems"]) == ({}, [])


@pytest.mark.parametrize("silenced", ["before", "after its first reports"])
def test_no_node_restarts_while_a_watcher_cannot_say_what_its_node_sees(silenced):
    fleet = calm_fleet()
    split(fleet, ("h2", "h3"), ("h3", "h2"))
    if silenced != "before":
        fleet.run_until(fleet["h1"].guard.files.notice, 60)
    fleet["h1"].up = False
    fleet.run(150)
    assert restarts(fleet) == {}


def test_no_node_restarts_if_the_others_cannot_see_its_claim():
    fleet = calm_fleet()
    split(fleet, ("h2", "h3"), ("h3", "h2"))
    files = fleet["h3"].guard.files
    publish = files.publish

    def full_disk(notice):
        if notice.get("ring", {}).get("claims"):
            raise OSError(28, "No space left on device")
        publish(notice)

    files.publish = full_disk
    fleet["h3"].boot()
    fleet.run(150)
    assert restarts(fleet) == {}
    assert any("notice cannot be written: No space" in each for each in status(fleet["h1"])["problems"])


def test_two_splits_end_one_after_the_other():
    fleet = calm_fleet(5, 5)
    split(fleet, ("h2", "h3"), ("h4", "h5"))
    fleet.run(240)
    assert restarts(fleet) == {"h3": 1, "h5": 1}
    assert abs(fleet["h3"].ring_node.restarts[0] - fleet["h5"].ring_node.restarts[0]) > START_S


def test_restarts_that_do_not_help_get_rarer():
    fleet = calm_fleet()
    split(fleet, ("h2", "h3"), ("h3", "h2"), stays=True)
    fleet.run(1100)
    times = fleet["h3"].ring_node.restarts
    assert len(times) == 4
    assert [later - earlier >= pause_s for (earlier, later), pause_s in zip(itertools.pairwise(times), (120, 240, 480), strict=True)] == [True] * 3


def test_a_restart_that_has_helped_leaves_no_pause():
    fleet = calm_fleet()
    for count in (1, 2, 3):
        split(fleet, ("h2", "h3"), ("h3", "h2"))
        fleet.run(150)
        assert restarts(fleet) == {"h3": count}


def test_a_node_that_does_not_say_what_it_sees_is_a_problem():
    fleet = Fleet()
    fleet["h2"].ring_node.view = lambda: None
    fleet.run(70)
    assert [each.split(". ")[0] for each in status(fleet["h1"])["problems"]] == ["host h2: its ring node does not say which nodes are up"]


def test_an_overdue_repair_is_a_problem_on_every_host():
    fleet = calm_fleet()
    node = fleet["h2"].ring_node
    node.repaired_at = fleet["h2"].clock.wall() - 9 * 86400_000 + 20_000
    fleet.run(10)
    assert status(fleet["h1"])["problems"] == []
    fleet.run(20)
    assert [each.split(". ")[0] for each in status(fleet["h1"])["problems"]] == ["host h2: its ring node was not repaired for 9 days"]


@pytest.mark.parametrize("runs", [True, False])
def test_a_split_is_named_although_the_other_hosts_are_too_old_to_report(runs):
    fleet = calm_fleet()
    for name in ("h2", "h3"):
        fleet[name].guard.files.publish = lambda notice: None
        fleet[name].boot()
    split(fleet, ("h1", "h3"))
    fleet["h3"].gossips = runs
    fleet.run(90)
    found = status(fleet["h1"])
    assert any(DEAD in each and "systemctl restart ringfleet-node" in each for each in found["problems"]) == runs
    assert found["summary"] != "Can tolerate the loss of 1 more host."
    assert restarts(fleet) == {}
