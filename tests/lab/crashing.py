# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Kills the watcher of a host at a chosen write to its store. The watcher runs unchanged inside on_host/crashing_watcher.py."""

from __future__ import annotations

import contextlib
import json
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from .shell import run, succeeds

WATCHER = "ringfleet-watcher.service"
# The word of the write that commits a first move. The epoch alone also matches other rows.
COMMIT = "name='{name}', owner='{host}', epoch=2"
_PROGRAM = "/var/lib/ringfleet/crashing_watcher.py"
_FOLDER = f"/etc/systemd/system/{WATCHER}.d"
_DROP_IN = f"{_FOLDER}/a-rflab-crash.conf"
_ORDER = "/var/lib/ringfleet/crash.json"
_DONE = f"{_ORDER}.done"
_UNIT = f"[Service]\nExecStart=\nExecStart=/opt/ringfleet/venv/bin/python {_PROGRAM} --config /etc/ringfleet/watcher.json\nRestartSec=200ms\n"


@contextlib.contextmanager
def installed(fleet: Any, *hosts: Any) -> Iterator[None]:
    """Install such watchers on some hosts of an integration.fleet.Fleet while the context is open."""
    for host in hosts:
        install(host.name)
    yield
    for host in hosts:
        remove(host.name)
    for host in hosts:
        fleet.until(lambda host=host: host.call("watcher.status")["registered"], f"the watcher of {host.name}")


def install(host: str) -> None:
    """Replace the watcher of a host by one that can be killed at a chosen write."""
    if succeeds("docker", "exec", host, "test", "-e", _DROP_IN):
        return
    _write(host, _PROGRAM, (Path(__file__).parent / "on_host" / "crashing_watcher.py").read_text(encoding="utf-8"))
    run("docker", "exec", host, "mkdir", "-p", _FOLDER)
    _write(host, _DROP_IN, _UNIT)
    _restart(host)


def remove(host: str) -> None:
    """Restore the normal watcher."""
    if succeeds("docker", "exec", host, "test", "-e", _DROP_IN):
        run("docker", "exec", host, "rm", "-f", _DROP_IN, _ORDER, _DONE, _PROGRAM)
        run("docker", "exec", host, "rmdir", "--ignore-fail-on-non-empty", _FOLDER)
        _restart(host)


def order(host: str, call: str, word: str, when: str) -> None:
    """Kill the watcher before or after (``when``) its next ``call`` to the store whose arguments contain ``word``."""
    run("docker", "exec", host, "rm", "-f", _DONE)
    _write(host, _ORDER, json.dumps({"call": call, "word": word, "when": when}))


def is_done(host: str) -> bool:
    """Whether the last order was carried out."""
    return succeeds("docker", "exec", host, "test", "-e", _DONE)


def withdraw(host: str) -> None:
    """Cancel an order that was not carried out."""
    run("docker", "exec", host, "rm", "-f", _ORDER)


def _restart(host: str) -> None:
    run("docker", "exec", host, "systemctl", "daemon-reload")
    run("docker", "exec", host, "systemctl", "restart", WATCHER)


def _write(host: str, path: str, text: str) -> None:
    subprocess.run(["docker", "exec", "-i", host, "tee", path], input=text, text=True, check=True, stdout=subprocess.DEVNULL)
