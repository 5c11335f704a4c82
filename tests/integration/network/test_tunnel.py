# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An application sees the address of its client, whichever host the client asked. Nothing is passed on outside of the tunnel."""

from __future__ import annotations

import http.client
from contextlib import ExitStack

import pytest
from lab import hosts

from integration.fleet import IMAGE, Fleet, Host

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


def seen(fleet: Fleet, timeout_s: float = 20) -> list[str]:
    """The address from which the application sees this machine, for each host that is asked."""
    found = []
    for number in range(1, len(fleet.hosts) + 1):
        conn = http.client.HTTPConnection(hosts.address(number), PORT, timeout_s)
        try:
            conn.request("GET", "/cgi-bin/client")
            found.append(conn.getresponse().read().decode().rpartition("ffff:")[2].strip("[]"))
        except (OSError, http.client.HTTPException) as exc:
            # The host may not know the port yet.
            found.append(repr(exc))
        finally:
            conn.close()
    return found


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


def masters(fleet: Fleet) -> list[Host]:
    return [host for host in fleet.hosts if f" {hosts.VIRTUAL_IP}/" in host.sh("ip", "address")]


@pytest.mark.usefixtures("application")
def test_a_host_with_a_blocked_tunnel_passes_nothing_on_and_gives_up_the_virtual_address(fleet: Fleet) -> None:
    fleet.until(lambda: set(seen(fleet)) == {CLIENT}, "the address of the client on all hosts")
    if fleet.until(lambda: masters(fleet), "a master") == [fleet[1]]:
        fleet[1].sh("systemctl", "restart", "ringfleet-address")
    (master,) = fleet.until(lambda: [each for each in masters(fleet) if each is not fleet[1]], "another master than the owner")
    rule = ("INPUT", "-p", "udp", "--dport", "9045", "-j", "DROP")
    with ExitStack() as stack:
        master.sh("iptables", "-I", *rule)
        stack.callback(master.sh, "iptables", "-D", *rule)
        fleet.until(lambda: [each is master for each in masters(fleet)] == [False], "another host to take the virtual address")
        assert ["timed out" in each for each in seen(fleet, 3)] == [host is master for host in fleet.hosts]
        text = f"the tunnel to {master.name}"
        fleet.until(lambda: any(text in each for each in fleet[1].call("watcher.status")["own_problems"]), "a problem in the status")
    fleet.until(lambda: set(seen(fleet)) == {CLIENT}, "the address of the client on all hosts")
    fleet.until(lambda: master.sh("cat", "/var/lib/ringfleet/cannot-forward").strip() == "0", "the host to take part in elections again")


@pytest.mark.usefixtures("application")
def test_connections_of_hosts_and_containers_are_encrypted(fleet: Fleet, name: str) -> None:
    fleet.until(lambda: set(seen(fleet)) == {CLIENT}, "the address of the client on all hosts")
    with ExitStack() as stack:
        fleet[1].sh("nft", f"table inet {name.replace('-', '_')} {{ chain plain {{ type filter hook prerouting priority -400; "
                           f"iifname eth0 tcp dport {PORT} ip saddr {hosts.address(2)} drop; }}; }}")
        stack.callback(fleet[1].sh, "nft", f"delete table inet {name.replace('-', '_')}")
        url = f"http://%s:{PORT}/cgi-bin/client"
        answers = [fleet[2].sh("curl", "-sS", "-m", "20", url % each) for each in ("127.0.0.1", hosts.address(2))]
        answers.append(fleet[2].docker("run", "--rm", IMAGE, "/bin/busybox", "wget", "-qO-", url % "172.17.0.1"))
    assert [hosts.address(2) in each for each in answers] == [True] * 3
