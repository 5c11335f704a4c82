# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The end of a tunnel, in this machine's kernel and in the simulator."""

from __future__ import annotations

import contextlib
import json
import subprocess
import time
import typing
from unittest import mock

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.network.tunnel.device import Device
from ansible_collections.ringfleet.core.plugins.module_utils.network.tunnel.peers import mac, peers
from ansible_collections.ringfleet.core.plugins.module_utils.network.tunnel.ruleset import Plan
from lab.engine import install_missing
from lab.namespaces import Network
from simulator.fleet import Fleet

ADDRESSES = {f"h{number}": f"10.0.0.{number}" for number in (1, 2, 3)}


class Ends:
    """The ends of a tunnel on three hosts. ``inside(host)``: a context in which the methods of an end are called."""

    def __init__(self, devices: dict[str, typing.Any], inside: typing.Callable[[str], typing.ContextManager[None]]) -> None:
        self.devices = devices
        self.inside = inside

    def numbers(self, host: str) -> dict[str, int]:
        with self.inside(host):
            return self.devices[host].numbers()

    def connect(self, host: str, others: typing.Iterable[str], encrypts: bool = False) -> None:
        known = peers([(other, ADDRESSES[other], ()) for other in others], ADDRESSES[host], self.numbers(host))
        plan = Plan(9045, 1450, (ADDRESSES[host],), ("eth0",), known, encrypts=encrypts)
        with self.inside(host):
            self.devices[host].load(plan)
            self.devices[host].connect(plan)

    def answered(self, host: str) -> set[str]:
        """The hosts that answer pings of this one. Waits until all of them do, but at most a second."""
        with self.inside(host):
            known = peers([(other, address, ()) for other, address in ADDRESSES.items() if other != host], ADDRESSES[host], self.numbers(host))
            self.devices[host].ping([ADDRESSES[host]], {each.address: each.packets for each in known}, 1450)
            until = time.monotonic() + 1
            found: set[str] = set()
            while len(found) < len(known) and time.monotonic() < until:
                found |= self.devices[host].answered()
        return {each.host for each in known if each.address in found}


@pytest.fixture(params=["fake", "kernel"])
def ends(request: pytest.FixtureRequest) -> typing.Iterator[Ends]:
    if request.param == "fake":
        yield Ends({name: host.tunnel for name, host in Fleet().hosts.items()}, lambda _host: contextlib.nullcontext())
        return
    install_missing({"nft": "nftables", "conntrack": "conntrack"})
    with Network("rftun", {name: (f"{each}/24",) for name, each in ADDRESSES.items()}) as network:
        yield Ends({name: Device() for name in ADDRESSES}, network.inside)


def test_the_tunnel_leads_to_the_chosen_hosts_only(ends: Ends) -> None:
    assert ends.numbers("h1") == {}
    ends.connect("h1", ["h2", "h3"])
    before = ends.numbers("h1")
    assert set(before) == {ADDRESSES["h2"], ADDRESSES["h3"]}
    ends.connect("h1", ["h3"])
    assert ends.numbers("h1") == {ADDRESSES["h3"]: before[ADDRESSES["h3"]]}
    with ends.inside("h1"):
        ends.devices["h1"].remove()
    assert ends.numbers("h1") == {}


def test_hosts_answer_unless_they_lack_a_key_that_they_need(ends: Ends) -> None:
    with ends.inside("h1"):
        assert ends.devices["h1"].answered() is None
    ends.connect("h1", ["h2", "h3"])
    ends.connect("h2", ["h1"])
    assert ends.answered("h1") == {"h2"}
    ends.connect("h3", ["h1"])
    ends.connect("h2", ["h1"], encrypts=True)
    assert ends.answered("h1") == {"h3"}
    with ends.inside("h3"):
        ends.devices["h3"].remove()
    assert ends.answered("h1") == set()


def test_interfaces_have_their_addresses(ends: Ends) -> None:
    with ends.inside("h1"):
        (found,) = [each for each in ends.devices["h1"].interfaces() if each.name == "eth0"]
    assert (found.addresses, found.mtu) == ((ADDRESSES["h1"],), 1500)


@pytest.mark.parametrize("ends", ["kernel"], indirect=True)
def test_routing_rules_come_before_those_of_tailscale_and_are_left_alone_by_networkd(ends: Ends) -> None:
    ends.connect("h1", ["h2", "h3"])
    with ends.inside("h1"):
        rules = json.loads(subprocess.run(["ip", "-d", "-j", "rule"], capture_output=True, check=True).stdout)
    ours = [each for each in rules if each["table"].isdecimal()]
    assert [(each["priority"] < 5210, each["protocol"]) for each in ours] == [(True, "kernel")] * 2


@pytest.mark.parametrize("ends", ["kernel"], indirect=True)
@pytest.mark.parametrize("damage", [
    "ip rule delete pref 5200", "ip route flush table all dev ringfleet", "ip link set ringfleet down", "ip neighbour delete 10.0.0.2 dev ringfleet",
    f"bridge fdb delete {mac('10.0.0.2')} dev ringfleet"])
def test_the_tunnel_is_compared_again_only_after_a_change(ends: Ends, damage: str) -> None:
    device = ends.devices["h1"]
    with mock.patch.object(device, "_connect", wraps=device._connect) as compare:
        def compares() -> bool:
            compare.reset_mock()
            ends.connect("h1", ["h2"])
            return compare.called

        assert not all(compares() for _turn in range(20))
        with ends.inside("h1"):
            subprocess.run(damage.split(), check=True)
        assert compares()
