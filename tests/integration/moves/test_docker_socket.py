# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A project that mounts Docker's socket, as reverse proxies do, is adopted by the newest Docker and moves."""

from __future__ import annotations

from lab import hosts, proxies

from integration.deployments import Deployments


def test_the_socket_may_be_mounted_below_a_symbolic_link(fleet, name):
    """In most images, /var/run leads to /run."""
    image, projects = proxies.ensure("traefik"), Deployments(fleet)
    for host in fleet.hosts[:2]:
        hosts.load(host.name, image)
    try:
        projects.up(fleet[2], name, {"compose.yaml": {"services": {"proxy": {
            "image": image, "command": ["sh", "-c", "echo started >> /log; sleep 9999"], "stop_signal": "SIGKILL",
            "volumes": ["/var/run/docker.sock:/var/run/docker.sock:ro"], "labels": ["ringfleet.managed=true", "ringfleet.docker=any"]}}}})
        fleet.wait_for_adoption(name)
        fleet.move(name, fleet[1])
        assert fleet[1].run_in(f"{name}-proxy-1", "cat /log").split() == ["started"] * 2
    finally:
        projects.remove()
