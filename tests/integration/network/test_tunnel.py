# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An application sees the address of its client, whichever host the client asked, unless a firewall blocks the tunnel."""

from __future__ import annotations

import http.client
import typing

import pytest
from lab import hosts

from integration.fleet import Fleet, Host

PORT = 18970
# The lab's network has the address of this machine.
CLIENT = f"{hosts.SUBNET}.1"
SCRIPT = """#!/bin/sh\nprintf "Content-Type: text/plain\\\\r\\\\n\\\\r\\\\n%%s" "$REMOTE_ADDR"\n"""
ANSWER = f"printf '{SCRIPT}' > /www/cgi-bin/client; chmod 755 /www/cgi-bin/client"


@pytest.fixture
def application(fleet: Fleet, name: str) -> str:
    """Runs on the first host."""
    fleet[1].run(name, "-p", f"{PORT}:80")
    fleet.wait_for_adoption(name)
    fleet[1].run_in(name, ANSWER)
    return name


def seen(fleet: Fleet) -> list[str]:
    """The address from which the application sees this machine, for each host that is asked."""
    found = []
    for number in range(1, len(fleet.hosts) + 1):
        conn = http.client.HTTPConnection(hosts.address(number), PORT, 20)
        try:
            conn.request("GET", "/cgi-bin/client")
            found.append(conn.getresponse().read().decode().rpartition("ffff:")[2].strip("[]"))
        except (OSError, http.client.HTTPException) as exc:
            # The host may not know the port yet.
            found.append(repr(exc))
        finally:
            conn.close()
    return found


@pytest.fixture
def firewall(fleet: Fleet) -> typing.Iterator[None]:
    """The second host drops what other hosts send through the tunnel."""
    rule = ("INPUT", "-p", "udp", "--dport", "9045", "-j", "DROP")
    fleet[2].sh("iptables", "-I", *rule)
    yield
    fleet[2].sh("iptables", "-D", *rule, check=False)


@pytest.mark.usefixtures("application")
def test_the_application_sees_the_address_of_the_client(fleet: Fleet) -> None:
    fleet.until(lambda: set(seen(fleet)) == {CLIENT}, "the address of the client on all hosts")
    for host in fleet.hosts:
        # "key time" for each other host, 0 if nothing was ever encrypted.
        sessions = host.sh("wg", "show", "ringfleet-wg", "latest-handshakes").split()[1::2]
        assert (len(sessions), "0" in sessions) == (len(fleet.hosts) - 1, False)


def test_all_cpus_receive_from_the_tunnel(fleet: Fleet) -> None:
    def cpus(host: Host) -> int:
        return int(host.sh("cat", "/sys/class/net/ringfleet/queues/rx-0/rps_cpus").replace(",", ""), 16).bit_count()

    fleet.until(lambda: all(cpus(host) == int(host.sh("nproc")) for host in fleet.hosts), "receive packet steering")


@pytest.mark.usefixtures("application", "firewall")
def test_a_blocked_tunnel_is_reported_and_connections_work_without_it(fleet: Fleet) -> None:
    fleet.until(lambda: seen(fleet)[1] == hosts.address(2), "the address of the second host")
    text = f"the tunnel to {fleet[2].name}"
    fleet.until(lambda: any(text in each for each in fleet[1].call("watcher.status")["own_problems"]), "a problem in the status")
    fleet[2].sh("iptables", "-D", "INPUT", "-p", "udp", "--dport", "9045", "-j", "DROP")
    fleet.until(lambda: set(seen(fleet)) == {CLIENT}, "the address of the client on all hosts")
