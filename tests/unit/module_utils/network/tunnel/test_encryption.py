# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Real packets between network namespaces that stand for hosts, encrypted by WireGuard outside of the kernel."""

from __future__ import annotations

import json
import os
import subprocess
import time
from collections.abc import Iterator, Mapping
from pathlib import Path

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import NetworkError
from ansible_collections.ringfleet.core.plugins.module_utils.network.tunnel import encryption
from ansible_collections.ringfleet.core.plugins.module_utils.network.tunnel.device import Device
from ansible_collections.ringfleet.core.plugins.module_utils.network.tunnel.encryption import Encryption
from ansible_collections.ringfleet.core.plugins.module_utils.network.tunnel.peers import peers
from ansible_collections.ringfleet.core.plugins.module_utils.network.tunnel.ruleset import Plan
from lab.engine import install_missing
from lab.namespaces import Network

PORT, ENCRYPTED = 9045, 9046


class Pair:
    """Two hosts. ``addresses``: {host: its address}."""

    def __init__(self, network: Network, addresses: dict[str, str]) -> None:
        self.network = network
        self.addresses = addresses
        # The programs share a folder for their sockets, so each device needs its own name.
        self.encryptions = {host: Encryption(f"ringfleet-{host[-1]}{os.getpid() % 0x10000:x}") for host in addresses}
        self.devices = {host: Device(each) for host, each in self.encryptions.items()}
        self.keys: dict[str, str] = {}
        # Of packets inside the tunnel, and of those that are encrypted.
        self.mtu, self.outer_mtu = (1350, 1420) if ":" in addresses["h1"] else (1390, 1440)

    def connect(self, host: str, keys: Mapping[str, str], encrypts: bool = False) -> None:
        """Let the tunnel of a host lead to the other one. ``keys``: as in Plan."""
        own = self.addresses[host]
        others = [(name, address, ()) for name, address in self.addresses.items() if name != host]
        with self.network.inside(host):
            device = self.devices[host]
            plan = Plan(PORT, self.mtu, (own,), ("eth0",), peers(others, own, device.numbers()), keys=keys, encrypts=encrypts)
            device.load(plan)
            device.connect(plan)

    def encrypt(self, *hosts: str) -> None:
        for host in hosts:
            with self.network.inside(host):
                self.keys[self.addresses[host]] = self.devices[host].own_key(ENCRYPTED, self.outer_mtu)
        for host in hosts:
            self.connect(host, {address: key for address, key in self.keys.items() if address != self.addresses[host]})

    def answers(self, tries: int = 500) -> bool:
        """Whether a packet of full size passes from the first host to the second one, and back."""
        (target,) = peers([("h2", self.addresses["h2"], ())], self.addresses["h1"], {})
        with self.network.inside("h1"):
            for _try in range(tries):
                self.devices["h1"].ping((self.addresses["h1"],), {target.address: target.packets}, self.mtu)
                time.sleep(0.2)
                if self.devices["h1"].answered():
                    return True
        return False

    def plain(self) -> int:
        """The packets that have passed between the hosts without encryption since the last call."""
        found = json.loads(self.network.on("bridge", "nft", "-j", "reset", "counters"))["nftables"]
        return sum(each["counter"]["packets"] for each in found if each.get("counter", {}).get("name") == "plain")


IPV4, IPV6 = ("10.213.97.1", "10.213.97.2"), ("fd97::1", "fd97::2")


@pytest.fixture(params=[IPV4, pytest.param(IPV6, marks=pytest.mark.extended)], ids=["IPv4", "IPv6"])
def pair(request: pytest.FixtureRequest, tmp_path: Path) -> Iterator[Pair]:
    """Two hosts whose tunnel is not encrypted yet."""
    install_missing({"nft": "nftables", "conntrack": "conntrack", "wg": "wireguard-tools", "wireguard-go": "wireguard-go"})
    addresses = dict(zip(("h1", "h2"), request.param, strict=True))
    length = 64 if ":" in request.param[0] else 24
    with Network("rfenc", {host: (f"{address}/{length}",) for host, address in addresses.items()}) as network:
        network.on("bridge", "nft", "table bridge wire { counter plain { }; chain seen { type filter hook forward priority 0; "
                                    f"udp dport {PORT} counter name plain; }}; }}")
        made = Pair(network, addresses)
        for host, each in made.encryptions.items():
            network.on(host, "sysctl", "-q", "net.ipv4.conf.all.rp_filter=1")
            command = ["ip", "netns", "exec", network.prefix + host, "wireguard-go", "-f", each.device]
            with (log := tmp_path / host).open("wb") as output:
                program = subprocess.Popen(command, stdout=output, stderr=output, env={**os.environ, "LOG_LEVEL": "verbose"})
            request.addfinalizer(program.wait)
            request.addfinalizer(program.terminate)
            # wg deletes a socket that does not listen yet, and the program ends then.
            while "UAPI listener started" not in log.read_text():
                assert program.poll() is None, log.read_text()
                time.sleep(0.05)
            made.connect(host, {})
        yield made


@pytest.mark.parametrize("pair", [IPV4, IPV6], ids=["IPv4", "IPv6"], indirect=True)
def test_packets_of_full_size_pass_encrypted(pair: Pair) -> None:
    assert (pair.answers(), pair.plain() > 0) == (True, True)
    pair.encrypt("h1", "h2")
    assert (pair.answers(), pair.plain()) == (True, 0)


def test_a_host_that_encrypts_accepts_no_plain_packets(pair: Pair) -> None:
    pair.encrypt("h1", "h2")
    pair.connect("h1", {})
    assert (pair.answers(5), pair.plain() > 0) == (False, True)


def test_a_host_that_must_encrypt_sends_nothing_to_a_host_without_a_key(pair: Pair) -> None:
    pair.connect("h1", {}, encrypts=True)
    assert (pair.answers(5), pair.plain()) == (False, 0)


def test_a_host_that_loses_its_device_sends_nothing(pair: Pair) -> None:
    pair.encrypt("h1", "h2")
    assert pair.answers()
    pair.network.on("h1", "ip", "link", "delete", pair.encryptions["h1"].device)
    assert (pair.answers(5), pair.plain()) == (False, 0)


def test_the_key_and_the_sessions_stay_while_the_watcher_restarts(pair: Pair) -> None:
    pair.encrypt("h1", "h2")
    assert pair.answers()
    before = dict(pair.keys)
    with pair.network.inside("h1"):
        assert pair.devices["h1"].keys() == {pair.addresses["h2"]: before[pair.addresses["h2"]]}
    pair.encrypt("h1", "h2")
    assert (pair.answers(), pair.keys) == (True, before)


def test_nothing_is_left_after_the_removal(pair: Pair) -> None:
    pair.encrypt("h1", "h2")
    with pair.network.inside("h1"):
        for _again in range(2):
            pair.devices["h1"].remove()
            left = [pair.network.on("h1", "ip", *command) for command in (("rule",), ("-6", "rule"), ("link",), ("route", "show", "table", "all"))]
            assert not any("7252999" in each or "ringfleet" in each for each in left)


def test_a_kernel_without_wireguard_is_named(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """The programs answer as on such a host without wireguard-go, whatever this machine has."""
    (tmp_path / "ip").write_text('#!/bin/sh\ncase "$*" in *add*) echo "Error: Unknown device type." >&2; exit 2;; esac\necho []\n')
    (tmp_path / "ip").chmod(0o755)
    (tmp_path / "systemd-run").symlink_to("/bin/false")
    monkeypatch.setenv("PATH", str(tmp_path))
    with pytest.raises(NetworkError, match="the kernel has no WireGuard"):
        Encryption("ringfleet-none").own_key(ENCRYPTED, 1440)


def test_a_new_generation_gets_one_new_key(pair, monkeypatch):
    pair.encrypt("h1", "h2")
    monkeypatch.setattr(encryption, "_SETTLE_S", 0)
    rotated = Encryption(pair.encryptions["h1"].device, generation=2)
    with pair.network.inside("h1"):
        assert rotated.is_outdated()
        first, second = (Device(rotated).own_key(ENCRYPTED, pair.outer_mtu) for _each in range(2))
        assert not rotated.is_outdated()
    assert pair.keys[pair.addresses["h1"]] != first == second
    pair.encrypt("h1", "h2")
    assert pair.answers()
