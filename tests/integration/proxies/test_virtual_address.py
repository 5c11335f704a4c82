# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The virtual address in a network without multicast. A web server on this machine stands in for the provider."""

import json
import threading
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, HTTPServer

import pytest
from lab import hosts

GATEWAY = f"{hosts.SUBNET}.1"


class Provider(BaseHTTPRequestHandler):
    def do_POST(self):
        if self.server.status == 200:
            self.server.claims.append(self.path[1:])
        self.send_response(self.server.status)
        self.end_headers()


@contextmanager
def dropping(table, match, *where):
    rules = f"table ip {table} {{ chain in {{ type filter hook input priority -300; {match} drop; }}; }}"
    for host in where:
        host.sh("nft", rules)
    try:
        yield
    finally:
        for host in where:
            host.sh("nft", "delete", "table", "ip", table, check=False)


def play(fleet, name, variables, *options):
    code, output = fleet.playbook(name, "-e", json.dumps(variables), *options)
    assert code == 0, output


def masters(fleet):
    return [host for host in fleet.hosts if host.sh("ip", "address", "show", "to", hosts.VIRTUAL_IP)]


def claimed(fleet, provider):
    """Wait until the only master is the one that the provider knows, and return it."""
    fleet.until(lambda: provider.claims and [each.name for each in masters(fleet)] == provider.claims[-1:], "one master that has claimed")
    return masters(fleet)[0]


@pytest.fixture(scope="module")
def provider(fleet):
    with HTTPServer((GATEWAY, 0), Provider) as server:
        server.claims, server.status = [], 200
        server.variables = {"ringfleet_virtual_ip_unicast": True, "ringfleet_virtual_ip_command": [
            "/bin/sh", "-c", f"host=$RINGFLEET_HOST; sudo -u nobody curl -fsS -X POST http://{GATEWAY}:{server.server_port}/${{host}}"]}
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            play(fleet, "join", server.variables)
            with dropping("cloud", "ip daddr 224.0.0.0/4", *fleet.hosts):
                yield server
        finally:
            server.shutdown()
            play(fleet, "join", {})


def test_the_side_with_the_majority_claims_the_address(fleet, provider):
    first = claimed(fleet, provider)
    others = ", ".join(hosts.address(number) for number, host in enumerate(fleet.hosts, 1) if host is not first)
    with dropping("split", f"ip saddr {{ {others} }}", first), dropping("mute", f"ip saddr {hosts.address(fleet.hosts.index(first) + 1)}",
                                                                        *(host for host in fleet.hosts if host is not first)):
        fleet.until(lambda: provider.claims[-1] != first.name, "the claim of another host")
        provider.claims.clear()
        fleet.until(lambda: provider.claims, "its repetition")
        assert first in masters(fleet)
        assert first.name not in provider.claims
    claimed(fleet, provider)
    fleet.wait_until_alive()


def test_a_failing_claim_is_a_problem(fleet, provider):
    provider.status = 503
    fleet.until(lambda: "[address-unclaimed]" in fleet[1].sh("ringfleet", "status", check=False), "the problem")
    provider.status = 200
    assert "error: 503" in claimed(fleet, provider).sh("sh", "-c", "journalctl -n 200 | grep ringfleet-claim")
    fleet.until(lambda: "[address-" not in fleet[1].sh("ringfleet", "status", check=False), "its end")


def test_the_peers_follow_exit_and_join_and_the_master_stays(fleet, provider):
    master = claimed(fleet, provider)
    number = 2 if master is fleet[3] else 3

    def is_peer():
        return hosts.address(number) in master.sh("cat", "/var/lib/ringfleet/unicast-peers.conf").split()

    assert is_peer()
    provider.claims.clear()
    play(fleet, "exit", {**provider.variables, "ringfleet_target": fleet[number].name, "ringfleet_disarm": True})
    fleet.until(lambda: not is_peer(), "the peer to go")
    play(fleet, "join", provider.variables)
    assert is_peer()
    count = len(provider.claims)
    fleet.until(lambda: len(provider.claims) > count, "the next claim")
    assert (masters(fleet), set(provider.claims)) == ([master], {master.name})
