# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Clients that say nothing do not exhaust the server of the page and the metrics."""

from __future__ import annotations

import socket
from contextlib import ExitStack

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.lib.observability.prometheus import Metrics
from ansible_collections.ringfleet.core.plugins.module_utils.watcher.status import connections
from ansible_collections.ringfleet.core.plugins.module_utils.watcher.status.server import serve


@pytest.fixture
def connect():
    """Opens a connection to a new server."""
    with socket.create_server(("127.0.0.1", 0)) as free:
        address = free.getsockname()
    with ExitStack() as stack:
        stack.callback(serve(None, Metrics(), *address))
        yield lambda: stack.enter_context(socket.create_connection(address, 120))


def test_a_silent_connection_is_closed_without_a_line_in_the_log(connect, monkeypatch, capsys):
    monkeypatch.setattr(connections, "IDLE_S", 0.1)
    assert (connect().recv(1), capsys.readouterr().err) == (b"", "")


def test_silent_connections_make_room_for_a_request(connect, monkeypatch):
    monkeypatch.setattr(connections, "IDLE_S", 3600.0)
    monkeypatch.setattr(connections, "MOST", 4)
    silent, client = [connect() for _each in range(10)], connect()
    client.sendall(b"GET /metrics HTTP/1.0\r\n\r\n")
    assert client.recv(12) == b"HTTP/1.0 200"
    assert [each.recv(1) for each in silent[:7]] == [b""] * 7
