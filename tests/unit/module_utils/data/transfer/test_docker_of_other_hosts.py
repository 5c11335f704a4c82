# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A socket on one host leads to the Docker engine of another one. Only sshd and Docker are replaced."""

from __future__ import annotations

import os
import socket
import socketserver
import threading
from collections.abc import Iterator
from pathlib import Path

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cli.engine_link import EngineLink
from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineError
from ansible_collections.ringfleet.core.plugins.module_utils.data.transfer.ssh import SshTransfer

from unit.module_utils.data.transfer.conftest import TARGET

RANDOM = os.urandom(3 << 20)


class Engine(socketserver.StreamRequestHandler):
    """Answers a ping, and returns everything else when the client has sent the last of it, as "docker exec -i cat" does."""

    def handle(self) -> None:
        line = self.rfile.readline()
        if line.startswith(b"GET /_ping"):
            self.wfile.write(b"HTTP/1.0 200 OK\r\n\r\nOK")
        else:
            self.wfile.write(line + self.rfile.read())


@pytest.fixture
def engine(tmp_path: Path, transfer: SshTransfer) -> Iterator[None]:
    """The Docker engine of h2."""
    with socketserver.ThreadingUnixStreamServer(str(tmp_path / "engine.sock"), Engine) as server:
        threading.Thread(target=server.serve_forever).start()
        yield
        server.shutdown()


@pytest.fixture
def link(tmp_path: Path) -> Iterator[EngineLink]:
    """The link from h1 to h2, not open yet."""
    (tmp_path / "link").mkdir()
    made = EngineLink(TARGET, "key", str(tmp_path / "link"))
    yield made
    made.close()


def exchange(link: EngineLink, content: bytes) -> bytes:
    """Send something to the engine, close this direction, and return the answer."""
    with socket.socket(socket.AF_UNIX) as client:
        client.connect(link.path)
        link.accept()
        threading.Thread(target=lambda: (client.sendall(content), client.shutdown(socket.SHUT_WR))).start()
        return b"".join(iter(lambda: client.recv(1 << 16), b""))


def test_every_byte_arrives_in_both_directions(engine: None, link: EngineLink) -> None:
    link.open()
    assert exchange(link, RANDOM) == RANDOM
    assert exchange(link, b"\0\n") == b"\0\n"


def test_the_reason_is_named_if_docker_is_closed_to_this_host(transfer: SshTransfer, link: EngineLink) -> None:
    with pytest.raises(EngineError, match="h2 refuses: ringfleet: Docker is not open to h1"):
        link.open()


def test_the_reason_is_named_if_the_host_cannot_be_reached(transfer: SshTransfer, link: EngineLink, tmp_path: Path) -> None:
    (tmp_path / "bin" / "ssh").write_text("#!/bin/sh\necho ssh: connect to host 10.0.0.2 port 22: No route to host >&2\nexit 255\n", encoding="utf-8")
    with pytest.raises(EngineError, match="h2 cannot be reached: ssh: connect .*: No route to host. Check that h2 is up"):
        link.open()


def test_a_request_reaches_the_watcher_of_the_other_host(transfer: SshTransfer) -> None:
    assert transfer.call(TARGET, "compose.files", name="shop", text="é" * 10**6) == ["compose.files", {"name": "shop", "text": "é" * 10**6}]
