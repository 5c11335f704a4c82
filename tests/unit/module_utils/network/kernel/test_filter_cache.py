# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The periodic checks of the packet filter, in a real network namespace."""

from __future__ import annotations

import socket
import subprocess
from collections import Counter
from collections.abc import Iterator
from dataclasses import replace
from typing import Any

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import NetworkError
from ansible_collections.ringfleet.core.plugins.module_utils.network.mesh.netfilter import Netfilter
from ansible_collections.ringfleet.core.plugins.module_utils.network.mesh.routes import Routes
from ansible_collections.ringfleet.core.plugins.module_utils.network.mesh.ruleset import ruleset
from ansible_collections.ringfleet.core.plugins.module_utils.network.kernel.filter_cache import FilterCache, generation
from ansible_collections.ringfleet.core.plugins.module_utils.network.tunnel.device import Device
from ansible_collections.ringfleet.core.plugins.module_utils.network.tunnel.ruleset import Plan
from lab.engine import install_missing
from lab.namespaces import Network

ADDRESS = "10.0.0.1"
PLAN = Plan(9045, 1450, (ADDRESS,), ("eth0",), ())


def run(*argv: str) -> str:
    return subprocess.run(argv, check=True, capture_output=True, text=True).stdout


class Watcher:
    """The parts of a watcher that use the packet filter. ``programs``: those of its last check."""

    def __init__(self) -> None:
        self.now = 0.0
        self.cache = FilterCache(lambda: self.now)
        self.netfilter, self.device = Netfilter(self.cache), Device(cache=self.cache)
        self.routes, self.plan = Routes({"80/tcp": "h2"}), PLAN
        self.programs: list[str] = []

    def check(self) -> list[str]:
        """Do what a watcher does every 20 s. Returns the programs that it has run."""
        self.programs.clear()
        self.netfilter.accept_forwarded("198.18.0.0/15")
        self.netfilter.load(ruleset(self.routes, (ADDRESS,), {"h2": ("10.0.0.2",)}, ()))
        self.netfilter.release(self.routes.held)
        self.device.load(self.plan)
        return list(self.programs)


@pytest.fixture
def watcher(monkeypatch: pytest.MonkeyPatch) -> Iterator[Watcher]:
    """The test runs on its host."""
    install_missing({"nft": "nftables", "iptables": "iptables"})
    made, real = Watcher(), subprocess.run

    def recorded(argv: list[str], check: bool, **options: Any) -> Any:
        made.programs.append(argv[0])
        return real(argv, check=check, **options)

    with Network("rfcache", {"h1": (ADDRESS + "/24",)}) as network, network.inside("h1"):
        monkeypatch.setattr(subprocess, "run", recorded)
        # The rules that the first check adds with iptables count as a change.
        made.check()
        made.check()
        yield made


def test_a_quiet_host_runs_programs_only_every_five_minutes(watcher: Watcher) -> None:
    watcher.now = 299
    assert watcher.check() == []
    watcher.now = 300
    assert {"nft", "iptables"} <= set(watcher.check())
    assert watcher.check() == []


def test_a_new_route_loads_only_its_own_table(watcher: Watcher) -> None:
    for port in ("81", "82", "80"):
        watcher.routes = Routes({port + "/tcp": "h2"})
        assert watcher.check() == ["nft"]
        assert f"tcp . {port} " in run("nft", "list", "map", "ip", "ringfleet", "routes")


@pytest.mark.parametrize("command", [
    "nft flush ruleset", "nft flush map ip ringfleet routes", "nft delete table ip ringfleet_tunnel", "iptables -F FORWARD"])
@pytest.mark.parametrize("is_followed", [False, True])
def test_what_another_program_removes_comes_back(watcher: Watcher, command: str, is_followed: bool) -> None:
    def lines() -> Counter[str]:
        return Counter(run("nft", "-s", "list", "ruleset").splitlines())

    before = lines()
    run(*command.split())
    assert before - lines()
    if is_followed:
        # An own change must not hide the other one.
        watcher.device.load(replace(PLAN, port=9046))
    watcher.check()
    assert before <= lines()


def test_the_table_of_the_tunnel_is_not_replaced_when_docker_adds_a_rule(watcher: Watcher) -> None:
    """The kernel would drop the packets that wait for a deployment."""
    def handle() -> str:
        return run("nft", "-a", "list", "table", "ip", "ringfleet_tunnel").splitlines()[0]

    before = handle()
    run("iptables", "-N", "DOCKER")
    watcher.check()
    assert handle() == before


def test_a_change_during_an_own_one_is_noticed(watcher: Watcher) -> None:
    def commit() -> None:
        run("nft", "delete", "table", "ip", "ringfleet")
        run("nft", "add", "table", "ip", "mine")

    watcher.cache.load("mine", "", commit)
    watcher.check()
    assert "tcp . 80 " in run("nft", "list", "map", "ip", "ringfleet", "routes")


@pytest.mark.parametrize("program", ["iptables", "iptables-legacy"])
def test_new_rules_of_a_firewall_are_seen(watcher: Watcher, program: str) -> None:
    run(program, "-A", "FORWARD", "-i", "eth0", "-j", "DROP")
    assert "iptables" in watcher.check()
    # Only nftables counts its changes.
    assert (generation() is None) == (program == "iptables-legacy")


def test_a_failed_command_is_repeated(watcher: Watcher) -> None:
    for _try in range(2):
        with pytest.raises(NetworkError, match="nft failed"):
            watcher.netfilter.load("nonsense")


def test_held_connections_are_renewed_and_keep_their_packets(watcher: Watcher) -> None:
    watcher.routes = Routes({}, ("53/udp",))
    watcher.check()
    with socket.socket(type=socket.SOCK_DGRAM) as server, socket.socket(type=socket.SOCK_DGRAM) as client:
        server.bind((ADDRESS, 53))
        client.sendto(b"question", (ADDRESS, 53))
        programs = watcher.check()
        with pytest.raises(BlockingIOError):
            server.recv(99, socket.MSG_DONTWAIT)
        watcher.routes = Routes({})
        watcher.check()
        server.settimeout(10)
        assert server.recv(99) == b"question"
    assert programs == ["nft"]


@pytest.mark.parametrize("last", [("-j", "REJECT", "--reject-with", "icmp-host-prohibited"), ("-m", "comment", "--comment", "the rest", "-j", "DROP")])
def test_forwarded_packets_are_accepted_before_a_rule_that_refuses_all_but_after_the_others(watcher: Watcher, last: tuple[str, ...]) -> None:
    run("iptables", "-I", "FORWARD", *last)
    run("iptables", "-I", "FORWARD", "-s", "192.0.2.0/24", "-j", "DROP")
    watcher.now = 300
    watcher.check()
    _policy, first, accept, end = run("iptables", "-S", "FORWARD").splitlines()
    assert ("192.0.2.0/24" in first, accept.endswith("-j ACCEPT"), last[-1] in end) == (True, True, True)


def test_the_tunnel_needs_no_details_from_ip_and_keeps_the_device_of_an_older_version(watcher: Watcher, monkeypatch: pytest.MonkeyPatch) -> None:
    def index_after(plan: Plan) -> str:
        Device().connect(plan)
        return run("ip", "-o", "link", "show", "ringfleet").partition(":")[0]

    recorded = subprocess.run
    monkeypatch.setattr(subprocess, "run", lambda argv, check=False, **options: recorded(["false"] if "-d" in argv else argv, check=check, **options))
    first = index_after(PLAN)
    assert {each.name: each.kind for each in Device.interfaces()} == {"lo": "", "eth0": "veth", "ringfleet": ""}
    run("ip", "link", "set", "ringfleet", "alias", "")
    assert index_after(PLAN) == first
    second = index_after(replace(PLAN, port=9055))
    run("ip", "link", "set", "ringfleet", "alias", "")
    assert len({first, second, index_after(PLAN)}) == 3
