# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Two hosts and a witness without Docker: each is lost and returns, and the applications run on."""

from __future__ import annotations

import json
import socket
import subprocess

import pytest
from outside import inspect, rows, run_cql, wait_for
from testinfra.host import Host

NAMES = ("witness-1", "witness-2")


def running(members: dict[str, Host]) -> dict[str, list[str]]:
    """{application: the hosts on which it runs}. The witness, which comes first, has none."""
    found: dict[str, list[str]] = {name: [] for name in NAMES}
    for host in sorted(members)[1:]:
        for name in NAMES:
            copy = inspect(members[host], name)
            if copy and copy["State"]["Running"]:
                found[name].append(host)
    return found


def states(host: Host) -> dict[str, str]:
    """{host: its state}."""
    found = rows(host, "SELECT host, state FROM ringfleet.hosts")
    # The contract tests leave rows without a state.
    members = (each for each in found if each["state"] not in ("left", "", None))
    return {each["host"]: each["state"] for each in members}


def is_ready(host: Host) -> bool:
    """Whether its ring node answers, and it sees three living hosts."""
    found = json.loads(host.run("ringfleet --json hosts").stdout or "{}").get("hosts", ())
    alive = [each for each in found if each["liveness"]["status"] == "alive"]
    return len(alive) == 3 and run_cql(host, "SELECT host FROM ringfleet.hosts").rc == 0


def test_an_application_has_moved_to_the_other_host(members: dict[str, Host]) -> None:
    _witness, first, second = sorted(members)
    assert running(members) == {"witness-1": [second], "witness-2": [first]}
    status = members[first]
    wait_for("a good status", lambda: "All is well" in status.run("ringfleet status").stdout, 180)


def test_the_witness_forwards_published_ports(members: dict[str, Host]) -> None:
    witness = members[min(members)]
    assert witness.file("/proc/sys/net/ipv4/ip_forward").content_string.strip() == "1"
    address = json.loads(witness.file("/etc/ringfleet/watcher.json").content_string)["address"]

    def answers() -> bool:
        with socket.socket() as conn:
            conn.settimeout(2)
            return conn.connect_ex((address, 8061)) == 0

    wait_for("the port of witness-1 at the address of the witness", answers, 60)


def test_the_witness_cannot_get_the_virtual_address(members: dict[str, Host]) -> None:
    runs = [members[name].service("ringfleet-address").is_running for name in sorted(members)]
    assert runs == [False, True, True]


@pytest.mark.parametrize("number", [0, 1, 2], ids=["witness", "first", "second"])
def test_each_of_the_three_can_be_lost(members: dict[str, Host], number: int) -> None:
    names = sorted(members)
    lost = names.pop(number)
    other, before = names[-1], running(members)
    expected = before if number == 0 else {name: [other] for name in NAMES}
    subprocess.run(["docker", "kill", lost], check=True, capture_output=True)
    try:
        wait_for("the loss", lambda: states(members[other])[lost] == "down", 120)
        wait_for("all applications to run", lambda: running(members) == expected, 120)
    finally:
        subprocess.run(["docker", "start", lost], check=True, capture_output=True)
    wait_for("its return", lambda: set(states(members[other]).values()) == {"normal"}, 240)
    # A watcher returns before its ring node. Until then, the next loss would be the second one.
    wait_for("its ring node", lambda: all(map(is_ready, members.values())), 240)
    wait_for("one copy of each", lambda: running(members) == expected, 120)
