# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Real connections wait, reach twins, and end between two requests."""

from __future__ import annotations

import select
import socket
from contextlib import ExitStack, closing

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.network.kernel.netns import HOST
from ansible_collections.ringfleet.core.plugins.module_utils.network.shared.namespaces import Namespaces
from ansible_collections.ringfleet.core.plugins.module_utils.network.switch import keep_alive, ruleset
from ansible_collections.ringfleet.core.plugins.module_utils.network.switch.diverter import Diverter
from ansible_collections.ringfleet.core.plugins.module_utils.network.switch.ruleset import ANY_V4, ANY_V6, Diversion
from lab.engine import install_missing
from lab.namespaces import Network
from lab.shell import wait_for

CLIENT, SERVER, NOBODY, TWIN = "10.213.96.1", "10.213.96.2", "10.213.96.9", "10.213.95.2"
GET, POST, ANSWER = b"GET / HTTP/1.1\r\n\r\n", b"POST / HTTP/1.1\r\n\r\n", b"HTTP/1.1 200 OK\r\n"
NEVER_MS = 10 ** 9


class Scene:
    """A client, a server, and a container of that server."""

    def __init__(self, network, stack):
        self.network, self._stack = network, stack
        network.attach("server", "br-1", ("10.213.95.1/24",), "twin", (f"{TWIN}/24",))
        self.pids = {each: network.start(each, "print(); input()").pid for each in ("client", "server")}

    def listen(self, where, port=80, address=""):
        with self.network.inside(where):
            made = self._stack.enter_context(socket.create_server((address, port)))
        made.settimeout(60)
        return made

    def dial(self, address, port=80, where="client"):
        """Begin to connect."""
        with self.network.inside(where):
            made = self._stack.enter_context(socket.socket())
        made.setblocking(False)
        made.connect_ex((address, port))
        made.settimeout(60)
        return made

    def accept(self, listener):
        made = self._stack.enter_context(listener.accept()[0])
        made.settimeout(60)
        return made

    def used_connection(self, port=80):
        listener = self.listen("server", port)
        client, server = self.dial(SERVER, port), self.accept(listener)
        send(client, GET, server)
        send(server, ANSWER, client)
        return client, server

    def drain(self, own=(), waited_s=0):
        return Namespaces.end_idle(self.pids["server"], own, waited_s)


def send(sender, data, receiver):
    sender.sendall(data)
    assert receiver.recv(99) == data


def until(condition):
    wait_for("the condition", condition, 60)


@pytest.fixture
def scene():
    install_missing({"nft": "nftables", "iptables": "iptables"})
    with Network("rflab-switch", {"client": (f"{CLIENT}/24",), "server": (f"{SERVER}/24",)}) as network, ExitStack() as stack:
        yield Scene(network, stack)


def test_a_connection_waits_for_an_address_that_nobody_has_and_goes_on_without_a_second_attempt(scene):
    listener = scene.listen("server")
    with closing(Diverter(scene.pids["client"])) as diverter:
        diverter.load([Diversion((NOBODY,), ())])
        scene.dial(NOBODY)
        scene.network.on("client", "nft", "add table ip once { chain once { type filter hook output priority -400; tcp flags == syn drop; }; }")
        diverter.load([Diversion((NOBODY,), ())])
        assert [(each.source, each.destination, each.port) for each in diverter.waiting()] == [(CLIENT, NOBODY, 80)]
        diverter.load([Diversion((NOBODY,), (SERVER,))])
        assert scene.accept(listener).getpeername()[0] == CLIENT
    assert "ringfleet" not in scene.network.on("client", "sh", "-c", "nft list ruleset; iptables-save")


def test_a_connection_goes_on_although_the_kernel_has_dropped_its_first_packet(scene):
    listener, chain = scene.listen("server"), "add table ip once { chain once { type filter hook output priority -400; %s }; }"
    with closing(Diverter(scene.pids["client"])) as diverter:
        diverter.load([Diversion((SERVER,), ())])
        scene.network.on("client", "nft", chain % "")
        scene.dial(SERVER)
        scene.network.on("client", "nft", "delete table ip once")
        dropped = len(diverter._queue.waiting())
        until(lambda: len(diverter._queue.waiting()) > dropped)
        scene.network.on("client", "nft", chain % "tcp flags == syn drop;")
        diverter.load([])
        assert scene.accept(listener)


def test_a_hold_ends_after_the_watcher(scene, monkeypatch):
    monkeypatch.setattr(ruleset, "HOLD_S", 1)
    listener = scene.listen("server")
    with closing(Diverter(scene.pids["client"])) as diverter:
        diverter.load([Diversion((SERVER,), ())])
        scene.dial(SERVER)
        # The kernel does this when a process is killed.
        diverter._queue.close()
        diverter._queue = None
        assert scene.accept(listener)


def test_a_published_port_leads_to_a_twin_past_the_rules_of_docker_but_not_those_of_the_operator(scene):
    scene.network.on("server", "sysctl", "-q", "net.ipv4.conf.all.route_localnet=1")
    scene.network.on("server", "iptables-restore", text="\n".join((
        "*filter", ":DOCKER -", ":DOCKER-USER -", "-A FORWARD -j DOCKER-USER", "-A FORWARD -o br-1 -j DOCKER", "-A DOCKER ! -i br-1 -o br-1 -j DROP",
        "-A DOCKER-USER -p tcp -m conntrack --ctorigdstport 8081 --ctstate NEW -j REJECT", "COMMIT\n")))
    listener, twin = scene.listen("twin"), (f"{TWIN}:80",)
    with scene.network.inside("server"), closing(Diverter(HOST)) as diverter:
        diverter.load([Diversion((ANY_V6,), (), 8080), Diversion((ANY_V4,), twin * 2, 8080), Diversion((ANY_V4,), twin, 8081),
                       Diversion(("127.0.0.1",), twin, 8082)])
        scene.dial(SERVER, 8080)
        assert scene.accept(listener).getpeername()[0] == CLIENT
        send(scene.dial("127.0.0.1", 8082, "server"), GET, scene.accept(listener))
        for port in (8081, 8082):
            with pytest.raises(OSError, match="refused|not connected"):
                scene.dial(SERVER, port).recv(1)


def test_ports_at_loopback_addresses_do_not_count(scene):
    scene.listen("server")
    scene.listen("server", 81, "127.0.0.11")
    assert Namespaces.ports(scene.pids["server"]) == {80}


def test_a_busy_connection_ends_at_a_request_that_the_client_may_repeat(scene, monkeypatch):
    monkeypatch.setattr(keep_alive, "_IDLE_MS", NEVER_MS)
    client, server = scene.used_connection()
    assert not scene.drain()
    send(server, b"the rest", client)
    send(client, POST, server)
    send(server, ANSWER, client)
    assert not scene.drain()
    client.sendall(GET)
    with pytest.raises(ConnectionResetError):
        client.recv(1)
    assert not select.select([server], [], [], 0)[0]
    assert scene.drain()


def test_a_client_that_only_posts_is_disconnected_after_an_answer(scene, monkeypatch):
    monkeypatch.setattr(keep_alive, "_IDLE_MS", NEVER_MS)
    monkeypatch.setattr(keep_alive, "_GAP_MS", 0)
    client, server = scene.used_connection()
    assert not scene.drain()
    send(server, ANSWER, client)
    send(client, POST, server)
    assert not scene.drain(waited_s=NEVER_MS)
    send(client, POST, server)
    send(server, ANSWER, client)
    until(lambda: scene.drain(waited_s=NEVER_MS))


def test_an_open_request_is_awaited(scene, monkeypatch):
    monkeypatch.setattr(keep_alive, "_IDLE_MS", 0)
    listener = scene.listen("server")
    client, server = scene.dial(SERVER), scene.accept(listener)
    send(client, GET, server)
    assert not scene.drain()
    assert scene.drain(own={CLIENT})
    send(server, ANSWER, client)
    until(scene.drain)
    client.sendall(GET)
    with pytest.raises(ConnectionResetError):
        client.recv(1)


@pytest.mark.parametrize("no_answer", [b"a session ticket", b"HTTP/1.1 100 Continue\r\n\r\n"])
def test_a_silent_connection_may_still_get_its_answer(scene, monkeypatch, no_answer):
    monkeypatch.setattr(keep_alive, "_IDLE_MS", 0)
    monkeypatch.setattr(keep_alive, "_GAP_MS", 0)
    client, server = scene.used_connection()
    scene.drain()
    send(client, POST, server)
    send(server, no_answer, client)
    until(lambda: scene.drain(waited_s=NEVER_MS))
    send(server, ANSWER, client)


def test_an_idle_connection_to_a_database_stays(scene, monkeypatch):
    monkeypatch.setattr(keep_alive, "_IDLE_MS", 0)
    client, server = scene.used_connection(5432)
    until(scene.drain)
    send(client, b"COMMIT", server)


def test_a_client_learns_of_the_end_of_a_connection_that_the_server_has_not_accepted_yet(scene):
    listener = scene.listen("server")
    listener.setsockopt(socket.IPPROTO_TCP, socket.TCP_DEFER_ACCEPT, 600)
    with closing(Diverter(scene.pids["client"])) as diverter:
        diverter.load([Diversion((NOBODY,), (SERVER,))])
        pooled, late = scene.dial(NOBODY), scene.dial(NOBODY)
        until(lambda: len(select.select([], [pooled, late], [], 0)[1]) == 2)
        assert not scene.drain()
        late.sendall(POST)
        server = scene.accept(listener)
        assert not scene.drain(waited_s=NEVER_MS)
        send(server, ANSWER, late)
        with pytest.raises(ConnectionResetError):
            pooled.recv(1)
