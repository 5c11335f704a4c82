# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Containers on a shared network find each other by name, on whichever host they run."""

from __future__ import annotations

import itertools
import re

import pytest
from lab import hosts

from integration.client import Requests, get

PORTS = itertools.count(18900)
# Asks for the address of its server only once, when it starts.
HAPROXY = """
defaults
  mode http
  timeout connect 60s
  timeout client 60s
  timeout server 60s
frontend all
  bind :8080
  default_backend wiki
backend wiki
  server wiki %s:80
"""


@pytest.fixture
def port():
    return next(PORTS)


@pytest.fixture
def network(fleet, name, port):
    """A network that exists on two hosts, each with a proxy that no fleet manages."""
    for host in fleet.hosts[:2]:
        host.docker("network", "create", name)
        options = ("--network", name, "--label", "rflab=it", "-p", f"{port}:8080")
        host.docker("run", "-d", "--name", f"{name}-proxy", *options, "rflab-web:1")
    yield name
    for host in fleet.hosts[:2]:
        host.docker("rm", "-f", f"{name}-proxy")
    fleet.remove(name)
    for host in fleet.hosts[:2]:
        fleet.until(lambda host=host: not helpers(host), "the helpers to go")
        host.docker("network", "rm", name)


def helpers(host):
    return host.docker("ps", "-aq", "--filter", "label=ringfleet.helper").split()


def inside(host, container, *command, **options):
    """Run a program of the host in the network namespace of a container."""
    pid = host.inspect(container)["State"]["Pid"]
    return host.sh("nsenter", "-t", str(pid), "-n", *command, **options).strip()


def address_of(host, container, name):
    """The address that Docker tells a container for a name, '' if there is none."""
    found = host.docker("exec", container, "/bin/busybox", "nslookup", name, check=False)
    return next(iter(re.findall(r"Name:\s+\S+\s+Address: ([0-9.]+)", found)), "")


def ask(host, container, name):
    """The id of the container that answers another one by this name."""
    url = f"http://{address_of(host, container, name)}/cgi-bin/where"
    return inside(host, container, "curl", "-sS", "-m", "9", url, check=False)


def answers_without_watchers(fleet, proxy, copy):
    """Check that the proxy of the first host reaches a copy on the second one while both watchers are stopped."""
    try:
        for host in fleet.hosts[:2]:
            host.sh("systemctl", "stop", "ringfleet-watcher")
        assert ask(fleet[1], proxy, "wiki") == copy
    finally:
        for host in fleet.hosts[:2]:
            host.sh("systemctl", "start", "ringfleet-watcher")
    fleet.wait_until_alive()


def test_an_application_answers_by_its_name_on_all_hosts(fleet, name, network, port):
    proxy = f"{name}-proxy"
    fleet[1].run(name, "--network", network, "--network-alias", "wiki")
    fleet.wait_for_adoption(name)
    fleet.until(
        lambda: ask(fleet[2], proxy, "wiki") == fleet.row(name)["instance"][:12], "an answer on h2"
    )
    address = fleet.until(lambda: address_of(fleet[1], proxy, "wiki"), "the address on h1")
    fleet[1].sh("sh", "-c", 'cat > "$0"', f"/tmp/{name}", text=HAPROXY % address)
    inside(fleet[1], proxy, "haproxy", "-D", "-f", f"/tmp/{name}")
    with Requests(lambda: get(hosts.address(1), port, "/cgi-bin/where")) as requests:
        for host in (fleet[2], fleet[1]):
            fleet.move(name, host)
            copy = fleet.row(name)["instance"][:12]
            fleet.until(lambda copy=copy: copy in requests.answers, "an answer of the new copy")
            if host is fleet[2]:
                answers_without_watchers(fleet, proxy, copy)
    assert (requests.failed, len(requests.answers)) == ([], 3)
    for host in fleet.hosts[:2]:
        fleet.until(
            lambda host=host: ask(host, proxy, "wiki") == fleet.row(name)["instance"][:12],
            "an answer by name",
        )
