# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Published ports, names on shared networks and moves beside Docker Swarm and networkd, and beside ufw and firewalld with only the ports of the fleet open."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import ExitStack
from functools import partial

import pytest
from bench import swarm
from lab import hosts

from integration.client import Requests, get
from integration.fleet import IMAGE, Fleet
from integration.network.test_shared_networks import ask, inside
from integration.network.test_tunnel import ANSWER, CLIENT, PORT, seen

TCP, UDP = (22, 7000, 9042, 9043), (9043, 9045, 9046)
# {package: (switches it on, reloads it, switches it off)}. The start of firewalld removes the rules of Docker.
FIREWALLS = {
    "ufw": (f"ufw allow {','.join(map(str, TCP))}/tcp && ufw allow {','.join(map(str, UDP))}/udp && "
            f"ufw allow proto vrrp from {hosts.SUBNET}.0/24 && ufw --force enable", "ufw reload", "ufw disable"),
    "firewalld": ("firewall-offline-cmd --add-protocol=vrrp && firewall-offline-cmd " + " ".join([*(f"--add-port={each}/tcp" for each in TCP), *(
        f"--add-port={each}/udp" for each in UDP)]) + " && systemctl start firewalld && systemctl restart docker",
        "firewall-cmd --reload", "systemctl stop firewalld"),
}
NETWORKD = "/etc/systemd/network"
# The packages must not start before they know the ports.
INSTALL = "apt-get -q update && systemctl mask {0} && apt-get -qy install --no-install-recommends {0} && systemctl unmask {0}"


@pytest.fixture(params=FIREWALLS)
def reload(request: pytest.FixtureRequest, fleet: Fleet) -> Iterator[str]:
    """The firewall runs on all hosts. Yields the command that reloads it."""
    start, again, stop = FIREWALLS[request.param]
    fleet.each(lambda host: host.sh("sh", "-c", f"{INSTALL.format(request.param)} && {start}"))
    yield again
    # Both leave other policies of iptables behind than they found.
    fleet.each(lambda host: host.sh("sh", "-c", f"{stop}; apt-get -qy purge {request.param}; systemctl restart docker"))
    fleet.wait_until_alive()


@pytest.fixture
def client(fleet: Fleet, name: str) -> Iterator[str]:
    """A container on the second host. An application on the first one shares its network, and publishes a port."""
    for host in fleet.hosts[:2]:
        host.docker("network", "create", name)
    fleet[2].docker("run", "-d", "--name", f"{name}-client", "--network", name, "--label", "rflab=it", IMAGE)
    fleet[1].run(name, "-p", f"{PORT}:80", "--network", name, "--network-alias", "wiki")
    fleet.wait_for_adoption(name)
    yield f"{name}-client"
    fleet.remove(name, f"{name}-client")
    for host in fleet.hosts:
        fleet.until(lambda host=host: host.sh("sh", "-c", f"docker network rm {name} || ! docker network inspect {name}"), "the helpers to leave")


def wait_until_reached(fleet: Fleet, name: str, client: str) -> None:
    """By its port on every host, with the address of the client, and by its name."""
    row = fleet.row(name)
    next(host for host in fleet.hosts if host.name == row["owner"]).run_in(name, ANSWER)
    fleet.until(lambda: set(seen(fleet)) == {CLIENT}, "the address of the client on all hosts")
    fleet.until(lambda: ask(fleet[2], client, "wiki") == row["instance"][:12], "an answer by name")


def move_under_load(fleet: Fleet, name: str, client: str) -> None:
    """Move the application to the third host. No request fails."""
    wait_until_reached(fleet, name, client)
    with ExitStack() as stack:
        clients = [stack.enter_context(Requests(partial(get, each, PORT))) for each in (hosts.address(2), hosts.VIRTUAL_IP)]
        fleet.move(name, fleet[3])
    assert [each.failed for each in clients] == [[], []]
    wait_until_reached(fleet, name, client)
    assert sum(hosts.VIRTUAL_IP in host.sh("ip", "address") for host in fleet.hosts) == 1


def test_the_fleet_works_beside_a_firewall_and_after_its_reload(fleet: Fleet, name: str, reload: str, client: str) -> None:
    move_under_load(fleet, name, client)
    fleet.each(lambda host: host.sh("sh", "-c", reload))
    wait_until_reached(fleet, name, client)
    fleet.until(lambda: all("NFQUEUE" in host.sh("iptables", "-t", "mangle", "-S") for host in fleet.hosts), "the rules that let connections wait", 70)
    assert [host.call("watcher.status")["own_problems"] for host in fleet.hosts] == [[]] * 3


def test_the_fleet_and_an_overlay_network_of_swarm_work_at_the_same_time(fleet: Fleet, name: str, client: str) -> None:
    overlay, ends = f"{name}-overlay", (fleet[1], fleet[3])
    with swarm.formed([host.name for host in fleet.hosts]), ExitStack() as stack:
        fleet[1].docker("network", "create", "--driver", "overlay", "--attachable", overlay)
        for host in ends:
            host.docker("run", "-d", "--name", f"{overlay}-{host.name}", "--network", overlay, "--label", "rflab=it", IMAGE)
            stack.callback(fleet.remove, f"{overlay}-{host.name}")
        move_under_load(fleet, name, client)
        server = ends[1].inspect(f"{overlay}-{ends[1].name}")
        url = f"http://{server['NetworkSettings']['Networks'][overlay]['IPAddress']}/cgi-bin/where"
        assert inside(ends[0], f"{overlay}-{ends[0].name}", "curl", "-sS", "-m", "9", url) == server["Id"][:12]


def test_networkd_leaves_the_routes_of_the_tunnel_alone(fleet: Fleet, name: str, client: str) -> None:
    """networkd removes unknown routing rules, such as the test's own. The watcher is stopped so that it cannot restore any."""
    host, link = fleet[2], "rflab-networkd"
    wait_until_reached(fleet, name, client)
    with ExitStack() as stack:
        stack.callback(fleet.wait_until_alive)
        stack.callback(host.sh, "systemctl", "start", "ringfleet-watcher")
        stack.callback(host.sh, "sh", "-c", f"systemctl stop systemd-networkd.socket systemd-networkd; ip link delete {link}; rm {NETWORKD}/{link}.network")
        host.sh("sh", "-c", f"systemctl stop ringfleet-watcher && ip link add {link} type bridge && ip rule add pref 5300 fwmark 1 table 99")
        host.sh("sh", "-c", f"cat > {NETWORKD}/{link}.network", text=f"[Match]\nName={link}\n[Network]\nConfigureWithoutCarrier=yes\nAddress=192.0.2.1/30\n")
        # networkd waits until udev knows an interface, and the lab has no udev.
        stack.callback(host.sh, "sh", "-c", "rm /run/udev/data/n*")
        host.sh("sh", "-c", "mkdir -p /run/udev/data; for each in $(cat /sys/class/net/*/ifindex); do echo I:1 > /run/udev/data/n$each; done")
        host.sh("systemctl", "restart", "systemd-networkd")
        fleet.until(lambda: "lookup 99" not in host.sh("ip", "rule"), "networkd to remove foreign rules")
        assert (set(seen(fleet)), ask(host, client, "wiki")) == ({CLIENT}, fleet.row(name)["instance"][:12])
