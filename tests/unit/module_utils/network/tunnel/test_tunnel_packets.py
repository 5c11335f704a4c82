# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Real packets pass through real tunnels, in network namespaces that stand for hosts and their clients."""

from __future__ import annotations

import contextlib
import json
import select
import socket
import time
from collections.abc import Iterator
from dataclasses import replace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.network.mesh.netfilter import Netfilter
from ansible_collections.ringfleet.core.plugins.module_utils.network.mesh.routes import Routes
from ansible_collections.ringfleet.core.plugins.module_utils.network.mesh.ruleset import ruleset as mesh_tables
from ansible_collections.ringfleet.core.plugins.module_utils.model import HostRow
from ansible_collections.ringfleet.core.plugins.module_utils.network.tunnel.device import Device
from ansible_collections.ringfleet.core.plugins.module_utils.network.tunnel.peers import Peer, mac, peers
from ansible_collections.ringfleet.core.plugins.module_utils.network.tunnel.ruleset import Plan
from lab.engine import install_missing
from lab.namespaces import Network

ROWS = {name: HostRow(name, address=f"10.213.98.{number}", more_addresses=(f"fd98::{number}",)) for number, name in enumerate(("h1", "h2", "h3"), 1)}
CLIENT = ("10.213.98.9", "fd98::9")
PORT = 9045
PUBLISHED = ("8080/tcp", "8080/udp")
# Answers with its name, the address of the client, and as many bytes as it is asked for.
SERVER = """
import json, socket, sys, threading
name = sys.argv[1]
datagrams = socket.socket(socket.AF_INET6, socket.SOCK_DGRAM)
datagrams.bind(("", 8080))
streams = socket.create_server(("", 8080), family=socket.AF_INET6, dualstack_ipv6=True, backlog=64)
def answer(size, peer):
    return json.dumps([name, peer[0].replace("::ffff:", "")]).ljust(size).encode()
def serve(conn, peer):
    with conn:
        for line in conn.makefile():
            conn.sendall(answer(int(line), peer) + b"\\n")
def echo():
    while True:
        asked, peer = datagrams.recvfrom(99)
        datagrams.sendto(answer(int(asked), peer), peer)
threading.Thread(target=echo, daemon=True).start()
print("ready")
while True:
    threading.Thread(target=serve, args=streams.accept(), daemon=True).start()
"""
# The check of firewalld that an answer would leave by the interface through which a packet came in.
FIREWALLD = "table inet firewalld { chain check { type filter hook prerouting priority 10; meta nfproto ipv6 fib saddr . mark . iif oif missing drop; }; }"
# What Docker does for a published port of a container.
DOCKER = """
table ip docker { chain published { type nat hook prerouting priority -100; fib daddr type local iifname != "docker0" th dport 8080 dnat to 172.30.0.2; }; }
table ip6 docker { chain published { type nat hook prerouting priority -100; fib daddr type local iifname != "docker0" th dport 8080 dnat to fd30::2; }; }
"""


class Fleet:
    """Three hosts. The application runs in a container of h2, and all others pass its port on."""

    def __init__(self, network: Network) -> None:
        self.network = network
        self.devices: dict[str, Device] = {}
        for host in ROWS:
            # As on many systems: packets must come in where answers would go out.
            network.on(host, "sysctl", "-q", "net.ipv4.conf.all.rp_filter=1", "net.ipv6.conf.default.disable_ipv6=1")
            network.on(host, "nft", FIREWALLD)
            with network.inside(host):
                self.devices[host] = Device()
                self.load(host, ())
                self.devices[host].connect(self.plan(host))

    def peers(self, host: str) -> tuple[Peer, ...]:
        others = [(row.host, row.address, row.more_addresses) for row in ROWS.values() if row.host != host]
        return peers(others, ROWS[host].address, self.devices[host].numbers())

    def plan(self, host: str, open_: tuple[str, ...] = ()) -> Plan:
        addresses = (ROWS[host].address, *ROWS[host].more_addresses)
        return Plan(PORT, 1450, addresses, ("eth0",), self.peers(host), frozenset(PUBLISHED), frozenset(open_))

    def load(self, host: str, open_: tuple[str, ...], owner: str = "h2", has_tunnel: bool = True, private: tuple[str, ...] = ()) -> None:
        """Write the tables of a host that uses the tunnel to these addresses.

        :param owner: the host that runs the application, as far as this one knows."""
        row = ROWS[host]
        addresses = (row.address, *row.more_addresses)
        others = {each.host: (each.address, *each.more_addresses) for each in ROWS.values() if each.host != host}
        routes = Routes({} if host == "h2" else dict.fromkeys(PUBLISHED, owner), private=private)
        with self.network.inside(host):
            Netfilter().load(mesh_tables(routes, addresses, others, ("0.0.0.0/0", "::/0"), has_tunnel=has_tunnel))
            self.devices[host].load(self.plan(host, open_))

    def open(self, host: str = "h1") -> None:
        self.load(host, (ROWS["h2"].address, *ROWS["h2"].more_addresses))


@pytest.fixture
def fleet() -> Iterator[Fleet]:
    install_missing({"nft": "nftables", "conntrack": "conntrack"})
    hosts = {row.host: (f"{row.address}/24", f"{row.more_addresses[0]}/64") for row in ROWS.values()}
    with Network("rftun", {**hosts, "client": (f"{CLIENT[0]}/24", f"{CLIENT[1]}/64")}) as network:
        network.attach("h2", "docker0", ("172.30.0.1/24", "fd30::1/64"), "app", ("172.30.0.2/24", "fd30::2/64"))
        network.on("h2", "nft", "-f", "-", text=DOCKER)
        network.start("app", SERVER, "app")
        yield Fleet(network)


def connected(network: Network, address: str, kind: int = socket.SOCK_STREAM, source: int = 0, host: str = "client",
              own: str = "", timeout_s: float = 5) -> socket.socket:
    """A connection from a host, which stays open."""
    with network.inside(host):
        made = socket.socket(socket.AF_INET6 if ":" in address else socket.AF_INET, kind)
        made.settimeout(timeout_s)
        made.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        made.bind((own, source))
        made.connect((address, 8080))
        return made


def ask(conn: socket.socket, size: int = 50) -> str:
    """The address from which the application sees a connection."""
    conn.sendall(b"%d\n" % size)
    answer = b""
    wanted = size if conn.type == socket.SOCK_DGRAM else size + 1
    while len(answer) < wanted:
        got = conn.recv(1 << 16)
        assert got
        answer += got
    return json.loads(answer)[1]


@pytest.mark.parametrize(("kind", "version"), [
    (socket.SOCK_STREAM, 0), (socket.SOCK_DGRAM, 1),
    pytest.param(socket.SOCK_STREAM, 1, marks=pytest.mark.extended), pytest.param(socket.SOCK_DGRAM, 0, marks=pytest.mark.extended)])
def test_the_application_sees_the_address_of_the_client(fleet: Fleet, kind: int, version: int) -> None:
    entry = (ROWS["h1"].address, *ROWS["h1"].more_addresses)
    fleet.load("h1", (), has_tunnel=False)
    before = connected(fleet.network, entry[version], kind)
    assert ask(before) == entry[version]
    fleet.open()
    after = connected(fleet.network, entry[version], kind)
    assert ask(after) == CLIENT[version]
    # A switch leaves open connections as they are, in both directions.
    assert ask(before) == entry[version]
    fleet.load("h1", ())
    assert ask(after) == CLIENT[version]


def is_answered(fleet: Fleet, address: str, kind: int = socket.SOCK_STREAM, **how: str) -> bool:
    try:
        with connected(fleet.network, address, kind, timeout_s=1, **how) as conn:
            return bool(ask(conn))
    except (TimeoutError, PermissionError, ConnectionRefusedError):
        return False


def count_plain(fleet: Fleet) -> None:
    """Count the packets of the application that the owner exchanges outside of the tunnel."""
    fleet.network.on("h2", "nft", "table inet wire { counter plain { }; chain seen { type filter hook prerouting priority -400; "
                                  'iifname "eth0" th dport 8080 counter name plain; }; }')


def plain(fleet: Fleet) -> int:
    return json.loads(fleet.network.on("h2", "nft", "-j", "list", "counter", "inet", "wire", "plain"))["nftables"][-1]["counter"]["packets"]


@pytest.mark.parametrize("damage", ["", "ip link delete ringfleet", "nft delete table ip ringfleet_tunnel"])
def test_nothing_is_passed_on_outside_of_the_tunnel(fleet: Fleet, damage: str) -> None:
    count_plain(fleet)
    if damage:
        fleet.open()
        fleet.network.on("h1", *damage.split())
    answers = [is_answered(fleet, ROWS["h1"].address), is_answered(fleet, ROWS["h1"].address, socket.SOCK_DGRAM, host="h1")]
    assert (answers, plain(fleet)) == ([False, False], 0)


def test_an_open_connection_does_not_leave_the_tunnel(fleet: Fleet) -> None:
    fleet.open()
    count_plain(fleet)
    conn = connected(fleet.network, ROWS["h1"].address, timeout_s=1)
    assert ask(conn) == CLIENT[0]
    fleet.network.on("h1", "ip", "link", "delete", "ringfleet")
    with pytest.raises(TimeoutError):
        ask(conn)
    assert plain(fleet) == 0


@pytest.mark.parametrize(("version", "client", "passes"), [
    (0, "10.213.98.9", True), (0, "100.100.1.1", True), (0, "203.0.113.9", False), (1, "fd98::9", True), (1, "2001:db8::9", False)])
def test_a_private_port_is_passed_on_only_for_private_addresses(fleet: Fleet, version: int, client: str, passes: bool) -> None:
    entry, owner = ((ROWS[host].address, *ROWS[host].more_addresses) for host in ("h1", "h2"))
    if client not in CLIENT:
        fleet.network.on("client", "ip", "address", "add", client, "dev", "eth0", *["nodad"] * version)
        for host in ("h1", "h2"):
            fleet.network.on(host, "ip", "route", "add", client, "via", CLIENT[version])
    fleet.open()
    assert [ask(connected(fleet.network, each[version], own=client)) for each in (entry, owner)] == [client] * 2
    fleet.load("h1", owner, private=PUBLISHED)
    assert [is_answered(fleet, each[version], own=client) for each in (entry, owner)] == [passes, True]


def test_a_guarded_port_does_not_come_through_the_tunnel(fleet: Fleet) -> None:
    fleet.open()
    with fleet.network.inside("h2"):
        fleet.devices["h2"].load(replace(fleet.plan("h2"), guarded=frozenset({"8080/tcp"})))
    assert [is_answered(fleet, ROWS["h1"].address, kind) for kind in (socket.SOCK_STREAM, socket.SOCK_DGRAM)] == [False, True]


@pytest.mark.parametrize("kind", [socket.SOCK_STREAM, pytest.param(socket.SOCK_DGRAM, marks=pytest.mark.extended)])
def test_a_client_may_use_one_source_port_for_connections_through_several_hosts(fleet: Fleet, kind: int) -> None:
    fleet.open("h1")
    fleet.open("h3")
    found = []
    for source in range(40000, 40008):
        conns = [connected(fleet.network, ROWS[host].address, kind, source) for host in ("h2", "h1", "h3")]
        found += [ask(each) for each in (*conns, *conns)]
    assert set(found) == {CLIENT[0]}


@pytest.mark.parametrize("kind", [socket.SOCK_STREAM, pytest.param(socket.SOCK_DGRAM, marks=pytest.mark.extended)])
def test_a_host_that_the_application_has_left_passes_connections_on(fleet: Fleet, kind: int) -> None:
    """The entry host does not know of the move yet."""
    fleet.load("h1", (ROWS["h3"].address,), "h3")
    fleet.open("h3")
    count_plain(fleet)
    conn = connected(fleet.network, ROWS["h1"].address, kind)
    assert ([ask(conn), ask(conn, 1400)], plain(fleet)) == ([CLIENT[0]] * 2, 0)
    assert [ask(connected(fleet.network, ROWS["h1"].address, kind, host=host)) for host in ("h1", "h2")] == [ROWS["h1"].address, ROWS["h3"].address]


@pytest.mark.parametrize("version", [0, pytest.param(1, marks=pytest.mark.extended)])
def test_large_requests_and_answers_pass(fleet: Fleet, version: int) -> None:
    fleet.open()
    entry = (ROWS["h1"].address, *ROWS["h1"].more_addresses)[version]
    for host in ("app", "client"):
        # Some firewalls drop the messages about packets that are too large.
        rules = "icmp type destination-unreachable drop; icmpv6 type packet-too-big drop;"
        fleet.network.on(host, "nft", "table inet firewall { chain in { type filter hook input priority 0; %s }; }" % rules)
    assert ask(connected(fleet.network, entry), 1 << 20) == CLIENT[version]
    fleet.network.on("app", "nft", "delete table inet firewall")
    conn = connected(fleet.network, entry, socket.SOCK_DGRAM)
    conn.settimeout(0.5)
    with contextlib.suppress(TimeoutError):
        # The container learns from this answer which size passes, and splits the next one.
        ask(conn, 1470)
    assert ask(conn, 1470) == CLIENT[version]


@pytest.mark.parametrize("version", [0, 1])
def test_connections_of_hosts_and_containers_take_the_tunnel_with_the_address_of_the_host(fleet: Fleet, version: int) -> None:
    """The owner would refuse a packet that seems to come from itself, and cannot answer a container of another host."""
    fleet.open()
    fleet.network.attach("h1", "docker0", ("172.30.0.1/24", "fd30::1/64"), "other", ("172.30.0.9/24", "fd30::9/64"))
    count_plain(fleet)
    h1, h3 = ((ROWS[host].address, *ROWS[host].more_addresses)[version] for host in ("h1", "h3"))
    assert [ask(connected(fleet.network, h1, host=host), 1 << 17) for host in ("h1", "h2", "h3", "other")] == [h1, h1, h3, h1]
    assert plain(fleet) == 0


def test_a_client_may_have_an_address_of_the_containers_network(fleet: Fleet) -> None:
    """The container would look for the client in its own network, so it sees the address of its host there."""
    fleet.open()
    fleet.network.on("client", "ip", "address", "add", "172.30.0.77/32", "dev", "eth0")
    fleet.network.on("h1", "ip", "route", "add", "172.30.0.77", "via", CLIENT[0])
    assert ask(connected(fleet.network, ROWS["h1"].address, own="172.30.0.77")) == "172.30.0.1"


@pytest.mark.parametrize("host", ["h1", "client"])
def test_only_members_can_send_through_the_tunnel(fleet: Fleet, host: str) -> None:
    """The client pretends to be h1. Only the address outside of the tunnel is its own."""
    owner = next(each for each in fleet.peers("h1") if each.host == "h2")
    with fleet.network.inside(host):
        if host == "client":
            plan = Plan(PORT, 1450, CLIENT, ("eth0",), (owner,))
            Device().load(plan)
            Device().connect(plan)
            fleet.network.on(host, "ip", "link", "set", "ringfleet", "address", mac(ROWS["h1"].address))
            # The kernel has forgotten the neighbours.
            Device().connect(plan)
        with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as made:
            made.setsockopt(socket.SOL_SOCKET, socket.SO_MARK, owner.packets)
            made.bind(("", 40001))
            made.sendto(b"50", (owner.address, 8080))
    # This one is answered after the packet of the other has arrived.
    assert ask(connected(fleet.network, owner.address)) == CLIENT[0]
    assert ("sport=40001" in fleet.network.on("h2", "conntrack", "-L", "-p", "udp")) == (host == "h1")


@pytest.mark.parametrize(("port", "passes"), [(8080, True), (22, False)])
def test_only_published_ports_answer_through_the_tunnel(fleet: Fleet, port: int, passes: bool) -> None:
    fleet.network.start("h2", "import socket; made = socket.create_server(('', 22)); print(1); made.accept()")
    owner = next(each for each in fleet.peers("h1") if each.host == "h2")
    with fleet.network.inside("h1"), socket.socket() as made:
        made.settimeout(2)
        made.setsockopt(socket.SOL_SOCKET, socket.SO_MARK, owner.packets)
        made.bind((ROWS["h1"].address, 0))
        assert (made.connect_ex((owner.address, port)) == 0) == passes


def test_nothing_is_left_after_the_removal(fleet: Fleet) -> None:
    def traces() -> list[bool]:
        """For each kind of setting, whether the tunnel has left some."""
        return [any(trace in fleet.network.on("h1", *command) for trace in ("ringfleet_tunnel", "dev ringfleet", "ringfleet:", "7253")) for command in (
            ("ip", "rule"), ("ip", "-6", "rule"), ("ip", "route", "show", "table", "all"), ("ip", "-6", "route", "show", "table", "all"),
            ("ip", "link"), ("ip", "neighbour", "show", "nud", "permanent"), ("nft", "list", "tables"))]

    assert traces() == [True] * 7
    with fleet.network.inside("h1"):
        for _again in range(2):
            fleet.devices["h1"].remove()
            assert traces() == [False] * 7


def test_connections_wait_while_the_tunnel_is_blocked(fleet: Fleet) -> None:
    fleet.open()
    settled = connected(fleet.network, ROWS["h1"].address)
    fleet.network.on("h2", "nft", f"table inet blocked {{ chain closed {{ type filter hook input priority 0; udp dport {PORT} drop; }}; }}")
    with fleet.network.inside("client"):
        waiting = socket.socket()
        waiting.setblocking(False)
        waiting.connect_ex((ROWS["h1"].address, 8080))
    assert not select.select([], [waiting], [], 0.5)[1]
    fleet.network.on("h2", "nft", "delete table inet blocked")
    # The client repeats its first packet after a second.
    waiting.settimeout(10)
    assert select.select([], [waiting], [], 10)[1]
    assert [ask(each) for each in (waiting, settled)] == [CLIENT[0]] * 2


def test_pings_of_full_size_show_whether_the_tunnel_passes(fleet: Fleet) -> None:
    addresses = {address for host in ("h2", "h3") for address in (ROWS[host].address, *ROWS[host].more_addresses)}

    def answered() -> set[str]:
        with fleet.network.inside("h1"):
            device = fleet.devices["h1"]
            wanted = {each.first(version): each.packets for each in fleet.peers("h1") for version in (4, 6)}
            device.ping((ROWS["h1"].address, *ROWS["h1"].more_addresses), wanted, 1450)
            until = time.monotonic() + 1
            found: set[str] = set()
            while found != addresses and time.monotonic() < until:
                found |= device.answered() or set()
            return found

    assert answered() == addresses
    # A firewall that lets small packets through.
    fleet.network.on("h2", "nft", f"table inet firewall {{ chain closed {{ type filter hook input priority 0; udp dport {PORT} meta length > 1000 drop; }}; }}")
    assert answered() == {ROWS["h3"].address, *ROWS["h3"].more_addresses}
