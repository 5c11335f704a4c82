# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Real connections that have never carried a byte are ended, and no others."""

from __future__ import annotations

import contextlib
import os
import socket
from collections.abc import Iterator
from types import SimpleNamespace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.shared_networks import namespaces
from lab.namespaces import Network

PREFIX = f"rflab-unused-{os.environ.get('PYTEST_XDIST_WORKER', 'main')}-"
SERVER, CLIENT = "10.213.96.1", "10.213.96.2"


@pytest.fixture
def network() -> Iterator[Network]:
    with Network(PREFIX, {"server": (f"{SERVER}/24",), "client": (f"{CLIENT}/24",)}) as made:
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
        clients["asked"].sendall(b"GET")
        ends["greeted"].sendall(b"220")
        # This client sends its request while it is waited for.
        monkeypatch.setattr(namespaces, "time", SimpleNamespace(sleep=lambda _seconds: clients["slow"].sendall(b"GET")))
        namespaces.Namespaces.end_unused(pid)
        assert [name for name, end in ends.items() if not is_open(end)] == ["unused", "too"]
