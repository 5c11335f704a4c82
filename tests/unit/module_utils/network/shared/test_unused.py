# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Real connections that have never carried a byte are ended, and no others."""

from __future__ import annotations

import contextlib
import select
import socket
from collections.abc import Iterator
from types import SimpleNamespace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.network.shared import namespaces, unused
from lab.engine import install_missing
from lab.namespaces import Network

SERVER, CLIENT = "10.213.96.1", "10.213.96.2"


@pytest.fixture
def network() -> Iterator[Network]:
    install_missing({"nft": "nftables", "ss": "iproute2"})
    with Network("rflab-unused", {"server": (f"{SERVER}/24",), "client": (f"{CLIENT}/24",)}) as made:
        yield made


def is_open(end: socket.socket) -> bool:
    try:
        end.sendall(b"?")
    except OSError:
        return False
    return True


@pytest.mark.parametrize("family", [socket.AF_INET, socket.AF_INET6], ids=["IPv4", "dual stack"])
def test_only_unused_connections_of_clients_end(network: Network, family: socket.AddressFamily, monkeypatch: pytest.MonkeyPatch) -> None:
    pid = network.start("server", "print(); input()").pid
    with contextlib.ExitStack() as stack:
        with network.inside("server"):
            server = stack.enter_context(socket.create_server(("", 80), family=family, dualstack_ipv6=family == socket.AF_INET6))
        with network.inside("client"):
            stack.enter_context(socket.create_server(("", 5432)))
            clients = {name: stack.enter_context(socket.create_connection((SERVER, 80))) for name in ("unused", "too", "asked", "greeted", "slow")}
        ends = {name: stack.enter_context(server.accept()[0]) for name in clients}
        with network.inside("server"):
            ends["outgoing"] = stack.enter_context(socket.create_connection((CLIENT, 5432)))
            for inner in ("127.0.0.2", SERVER):
                stack.enter_context(socket.create_connection((inner, 80)))
                ends[inner] = stack.enter_context(server.accept()[0])
        clients["asked"].sendall(b"GET")
        ends["greeted"].sendall(b"220")
        # This client sends its request while it is waited for.
        monkeypatch.setattr(namespaces, "time", SimpleNamespace(sleep=lambda _seconds: clients["slow"].sendall(b"GET")))
        namespaces.Namespaces.end_unused(pid)
        assert [name for name, end in ends.items() if not is_open(end)] == ["unused", "too"]


def test_a_request_that_comes_just_before_the_end_does_not_reach_the_application(network: Network, monkeypatch: pytest.MonkeyPatch) -> None:
    pid, kill = network.start("server", "print(); input()").pid, unused.kill
    with contextlib.ExitStack() as stack:
        with network.inside("server"):
            server = stack.enter_context(socket.create_server(("", 80)))
        with network.inside("client"):
            client = stack.enter_context(socket.create_connection((SERVER, 80)))
        end, readable = stack.enter_context(server.accept()[0]), []

        def send_first(*connections: unused.Connection) -> tuple[str, ...]:
            client.sendall(b"POST")
            readable.extend(select.select([end], [], [], 0.2)[0])
            return kill(*connections)

        monkeypatch.setattr(unused, "kill", send_first)
        namespaces.Namespaces.end_unused(pid)
        assert (readable, is_open(end), network.on("server", "nft", "list", "tables")) == ([], False, "")
