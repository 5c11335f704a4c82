# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A port that firewall rules protect is not reachable past them, and does not lose them."""

from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import NetworkError
from simulator.fixtures.exclusive import power_off
from simulator.fixtures.surroundings import command, new_fleet, routes, run

RULE = "-i eth0 ! -s 192.0.2.0/24 -p tcp -m conntrack --ctorigdstport 8080 -j DROP"
LACKS = "lacks the firewall rules that protect port 8080/tcp: add the same rules there, or set the label ringfleet.ignore=firewall"


def protected(*hosts, labels=None):
    """``db`` runs on h1. Also returns all routes that its port has ever had."""
    fleet, seen = new_fleet(), set()
    for name in hosts:
        fleet[name].local_host.set_rules(RULE)
    for host in fleet.hosts.values():
        host.netfilter.load = lambda text, host=host: (setattr(host.netfilter, "loaded", text), seen.update([host.name] * ("tcp . 8080 :" in text)))
    run(fleet["h1"], "db", labels=labels)
    fleet.run(30)
    return fleet, seen


def test_hosts_without_the_rules_never_pass_the_port_on_and_say_why():
    fleet, seen = protected("h1")
    assert seen == set()
    assert f"h2 {LACKS}" in command(fleet["h2"], "ports")[1]
    for words in (["status"], ["plan"], ["why", "db"], ["move", "db", "h2"]):
        assert f"h2 {LACKS}" in command(fleet["h3"], *words)[1]
    assert (fleet.row("db").owner, seen) == ("h1", set())


def test_the_application_moves_and_fails_over_only_to_hosts_with_the_rules():
    fleet, seen = protected("h1", "h3")
    assert routes(fleet) == ["", "", "h1"]
    assert command(fleet["h2"], "move", "db")[1].endswith("db runs on h3.\n")
    fleet.run(30)
    power_off(fleet["h3"])
    fleet.run_until(lambda: fleet.row("db").owner != "h3")
    fleet.run(30)
    assert (fleet.row("db").owner, "h2" in seen) == ("h1", False)


def test_without_such_a_host_it_waits_for_its_own():
    fleet, seen = protected("h1")
    power_off(fleet["h1"])
    fleet.run(120)
    assert (fleet.row("db").owner, seen) == ("h1", set())


@pytest.mark.parametrize(("hosts", "labels"), [(("h1", "h2", "h3"), None), (("h1",), {"ringfleet.ignore": "firewall"}), (("h2",), None)])
def test_nothing_is_held_back_with_equal_rules_or_the_label(hosts, labels):
    fleet, _seen = protected(*hosts, labels=labels)
    assert routes(fleet) == ["", "h1", "h1"]
    assert command(fleet["h1"], "move", "db", "h3")[0] == 0


def test_rules_count_when_they_come_and_go():
    fleet, _seen = protected()
    fleet["h1"].local_host.set_rules(RULE)
    assert LACKS in command(fleet["h1"], "move", "db", "h2")[1]
    fleet.run(45)
    assert routes(fleet) == ["", "", ""]
    fleet["h1"].local_host.set_rules()
    fleet.run(45)
    assert routes(fleet) == ["", "h1", "h1"]


def test_restarted_watchers_keep_the_port_closed():
    fleet, seen = protected("h1")
    for host in fleet.hosts.values():
        host.boot()
    fleet.run(45)
    assert seen == set()


def test_replicas_run_only_behind_the_rules():
    fleet, seen = protected("h1", "h2", labels={"ringfleet.replicas": "3"})
    fleet.run(90)
    assert ([host for host, _state, _id in fleet.copies("db")], "h3" in seen) == (["h1", "h2"], False)


def test_a_port_is_not_claimed_while_the_rules_cannot_be_read():
    def broken():
        raise NetworkError("iptables-save failed")

    fleet = new_fleet()
    fleet["h1"].local_host.firewall = broken
    run(fleet["h1"], "db")
    fleet.run(45)
    assert routes(fleet) == ["", "", ""]
    assert "iptables-save failed" in command(fleet["h1"], "status")[1]


def test_a_rule_for_the_address_of_a_container_counts_while_that_is_stopped():
    fleet = new_fleet()
    fleet["h1"].local_host.set_rules("-d 172.17.0.0/24 ! -s 192.0.2.0/24 -j DROP")
    run(fleet["h1"], "db")
    fleet.run(15)
    fleet["h1"].engine.stop("db", 1)
    fleet.run(15)
    assert LACKS in command(fleet["h1"], "move", "db", "h2")[1]


@pytest.mark.parametrize(("with_ipv6", "with_rules", "expected"), [
    ("h1 h2 h3", "h1 h3", ["", "", "h1"]), ("h1 h3", "h1 h3", ["", "h1", "h1"]), ("h2 h3", "h1", ["", "h1", "h1"])])
def test_a_rule_for_ipv6_alone_protects_a_port_from_hosts_that_have_ipv6(with_ipv6, with_rules, expected):
    fleet = new_fleet()
    for name in with_ipv6.split():
        fleet[name].local_host.ipv6 = {"eth0": (f"2001:db8::{name[1]}",)}
    for name in with_rules.split():
        fleet[name].local_host.set_rules(RULE.replace("192.0.2.0/24", "2001:db8:7::/48"), version=6)
    run(fleet["h1"], "db")
    fleet.run(30)
    assert routes(fleet) == expected
    assert ("h2 lacks the firewall rules that protect port 8080/tcp for IPv6" in command(fleet["h1"], "move", "db", "h2")[1]) == (not expected[1])
