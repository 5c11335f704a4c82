# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A power switch on the network of the lab, and its fence agent on the hosts."""

from __future__ import annotations

from pathlib import Path

from . import hosts, image
from .shell import run, succeeds

ADDRESS = f"{hosts.SUBNET}.9"
# For the playbooks.
VARIABLES = {"ringfleet_fence": {"agent": "fence_lab", "ip": ADDRESS, "plug": "{{ inventory_hostname.rpartition('h')[2] }}"}}
_AGENT = """#!/bin/sh
while IFS== read -r name value; do
    case $name in ip) ip=$value ;; plug) plug=$value ;; action) action=$value ;; esac
done
exit "$(curl -sSf -X POST "http://$ip/$action/$plug" || echo 1)"
"""


def connect(names: list[str]) -> None:
    """Start the switch, and install its agent on these hosts. hosts.down removes it."""
    if not succeeds("docker", "start", hosts.POWER_SWITCH):
        run("docker", "run", "-d", "--name", hosts.POWER_SWITCH, "--network", hosts.NETWORK, "--ip", ADDRESS, "-v", "/run/docker.sock:/run/docker.sock",
            "--pid", "host", image.ensure(),
            "python3", "-c", (Path(__file__).parent / "on_host" / "power_switch.py").read_text(encoding="utf-8"), hosts.PREFIX)
    for host in names:
        run("docker", "exec", "-i", host, "install", "/dev/stdin", "/usr/local/sbin/fence_lab", text=_AGENT)
