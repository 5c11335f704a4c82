# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Two hosts that copy data with the real rsync, the forced command and the data server of the
watcher. Only sshd is replaced by a script."""

from __future__ import annotations

import os
import socket
import sys
import types
from collections.abc import Iterator
from pathlib import Path

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import MoveRefused, NotPermitted
from ansible_collections.ringfleet.core.plugins.module_utils.model import HostRow
from ansible_collections.ringfleet.core.plugins.module_utils.rpc import envelope
from ansible_collections.ringfleet.core.plugins.module_utils.data.transfer import forced_command
from ansible_collections.ringfleet.core.plugins.module_utils.data.transfer.data_server import DataServer
from ansible_collections.ringfleet.core.plugins.module_utils.data.transfer.ssh import SshTransfer

MOVE = "0123456789ab-1"
TARGET = HostRow("h2", address="10.0.0.2", ssh_host_key="ssh-ed25519 AAAA")
# Runs the forced command of the key of h1 with the command that follows the address. Without one, it
# is the connection that others share.
SSH = """#!/bin/sh
while [ "$1" != 10.0.0.2 ]; do
    case $1 in ControlPath=*) control=${1#*=};; esac
    shift
done
shift
[ $# -gt 0 ] || { touch "$control"; exec sleep 60; }
SSH_ORIGINAL_COMMAND="$*" exec %s %s %s h1
"""


@pytest.fixture
def transfer(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[SshTransfer]:
    """The transfers of h1. They may write into the folder ``target`` as number 0 of one move, and
    into a file below it as number 1."""
    (tmp_path / "transfer" / "incoming").mkdir(parents=True)
    (tmp_path / "bin").mkdir()
    (tmp_path / "target").mkdir()
    script = tmp_path / "bin" / "ssh"
    command = (sys.executable, forced_command.__file__, tmp_path / "transfer")
    script.write_text(SSH % command, encoding="utf-8")
    script.chmod(0o755)
    monkeypatch.setenv("PATH", f"{tmp_path / 'bin'}:{os.environ['PATH']}")

    def path_of(source: str, move: str, number: int) -> str:
        if (source, move) != ("h1", MOVE) or number > 1:
            raise MoveRefused(f"Move {move} does not wait for data from {source}")
        return str(tmp_path / "target" / ("one file.db" if number else ""))

    def answer(text: str) -> str:
        ident, method, params = envelope.parse_request(text)
        return envelope.result(ident, [method, params])

    def connect(host: str) -> socket.socket:
        if not (tmp_path / "engine.sock").exists():
            raise NotPermitted(f"Docker is not open to {host}")
        engine = socket.socket(socket.AF_UNIX)
        engine.connect(str(tmp_path / "engine.sock"))
        return engine

    server = DataServer(str(tmp_path / "transfer"), path_of, answer, connect)
    server.start()
    settings = types.SimpleNamespace(state_dir=str(tmp_path), ssh_key_file="key", copy_kib_s=0)
    yield SshTransfer(settings)
    server.stop()
