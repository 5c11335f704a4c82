# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Containers on a shared network find each other by name, on whichever host they run."""

from __future__ import annotations

import http.client
import ipaddress
import itertools
import re
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing

import pytest
from lab import hosts

from integration.client import Requests, get

PORTS = itertools.count(18900)
# Answers with the body of the request and the address of the client.
ECHO = r"""echo '#!/bin/sh
body=$(dd bs=1 count=2 2>/dev/null); echo Content-Type: text/plain; echo; echo $body $REMOTE_ADDR' > /www/cgi-bin/echo; chmod 755 /www/cgi-bin/echo"""
# Connects to an address a hundred times a second while that does not answer. Prints the number of refusals when the file exists.
KNOCK = """
import errno, os, socket, sys, time
refused = 0
while not os.path.exists(sys.argv[2]):
    with socket.socket() as each:
        each.settimeout(0.005)
        result = each.connect_ex((sys.argv[1], 80))
    refused += result == errno.ECONNREFUSED
    time.sleep(0.005 if result else 0.1)
print(refused)
"""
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


def answers_without_watchers(fleet, proxy, copy, port):
    """Check that the proxy of the first host reaches a copy on the second one while both watchers are stopped, also on an open connection."""
    try:
        with closing(http.client.HTTPConnection(hosts.address(1), port, 20)) as connection:
            # The server waits for the body.
            connection.request("POST", "/cgi-bin/echo", headers={"Content-Length": "2"})
            for host in fleet.hosts[:2]:
                host.sh("systemctl", "stop", "ringfleet-watcher")
            connection.send(b"ok")
            body, client = connection.getresponse().read().decode().split()
        assert (body, ask(fleet[1], proxy, "wiki")) == ("ok", copy)
        (network,) = fleet[2].inspect(copy)["NetworkSettings"]["Networks"].values()
        subnet = ipaddress.ip_interface(f"{network['IPAddress']}/{network['IPPrefixLen']}").network
        assert ipaddress.ip_address(client.rpartition("ffff:")[2].strip("[]")) in subnet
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
                fleet[2].run_in(name, ECHO)
                answers_without_watchers(fleet, proxy, copy, port)
    assert (requests.failed, len(requests.answers)) == ([], 3)
    for host in fleet.hosts[:2]:
        fleet.until(
            lambda host=host: ask(host, proxy, "wiki") == fleet.row(name)["instance"][:12],
            "an answer by name",
        )


def test_a_name_does_not_lead_to_the_container_that_got_its_address(fleet, name, network):
    """Without its watcher, the second host keeps sending to the address of the stopped container."""
    proxy, stranger = f"{name}-proxy", f"{name}-stranger"
    fleet[2].run(name, "--network", network, "--network-alias", "wiki")
    fleet.wait_for_adoption(name)
    copy = fleet.row(name)["instance"][:12]
    fleet.until(lambda: ask(fleet[1], proxy, "wiki") == copy, "an answer on h1")
    address = fleet[2].inspect(name)["NetworkSettings"]["Networks"][network]["IPAddress"]
    try:
        fleet[2].sh("systemctl", "stop", "ringfleet-watcher")
        fleet[2].docker("stop", name)
        fleet[2].docker("run", "-d", "--name", stranger, "--network", network, "--label", "rflab=it", "rflab-web:1")
        assert fleet[2].inspect(stranger)["NetworkSettings"]["Networks"][network]["IPAddress"] == address
        fleet[2].docker("start", name)
        assert ask(fleet[1], proxy, "wiki") == ""
        fleet[2].sh("systemctl", "start", "ringfleet-watcher")
        fleet.until(lambda: ask(fleet[1], proxy, "wiki") == copy, "an answer of the restarted container")
    finally:
        fleet[2].sh("systemctl", "start", "ringfleet-watcher")
        fleet.remove(stranger)
    fleet.wait_until_alive()


def test_the_former_address_of_an_application_never_refuses_a_connection(fleet, name, network):
    """The first host has a Docker that connects the helper for this address before it sets its options."""
    fleet[1].run(name, "--network", network, "--network-alias", "wiki", "--label", "ringfleet.mode=stop-first")
    fleet.wait_for_adoption(name)
    address = fleet.until(lambda: address_of(fleet[1], f"{name}-proxy", "wiki"), "the address on h1")
    with ThreadPoolExecutor() as pool:
        refused = pool.submit(inside, fleet[1], f"{name}-proxy", "python3", "-c", KNOCK, address, f"/tmp/{name}-end")
        try:
            fleet.move(name, fleet[2])
        finally:
            fleet[1].sh("touch", f"/tmp/{name}-end")
    assert refused.result() == "0"
