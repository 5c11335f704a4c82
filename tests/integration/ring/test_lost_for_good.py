# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A host that was removed as dead runs again. The ring refuses its password and its ring node, the others work on, and the host can join again."""

from __future__ import annotations

import json
from collections.abc import Iterator
from typing import Any

import pytest
from lab import hosts

from ansible_collections.ringfleet.core.plugins.plugin_utils import ring_reader
from integration.fleet import Fleet, Host, sh

NODETOOL = "/opt/ringfleet/bin/ringfleet-nodetool"
# Offers a key and certificate from the standard input to a ring node. With TLS 1.2, the handshake ends only after the server has checked them.
HANDSHAKE = """
import socket, ssl, sys, tempfile
context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
context.load_verify_locations('/etc/ringfleet/tls/ca.pem')
context.maximum_version = ssl.TLSVersion.TLSv1_2
with tempfile.NamedTemporaryFile('w') as stream:
    stream.write(sys.stdin.read())
    stream.flush()
    context.load_cert_chain(stream.name)
try:
    context.wrap_socket(socket.create_connection((sys.argv[1], 7000), 20), server_hostname=sys.argv[1]).close()
    print('accepted')
except (ssl.SSLError, ConnectionError):
    print('refused')
"""
# Lets the ring node start without a question, as older versions do that cannot log in any more.
FORCED = "/run/systemd/system/ringfleet-node.service.d/forced.conf"


@pytest.fixture
def lost(fleet: Fleet) -> Iterator[Host]:
    """The third host. It is a member again at the end."""
    yield fleet[3]
    if states(fleet)[fleet[3].name] != "normal":
        # The test failed. Later tests need a fleet of three.
        sh("docker", "restart", fleet[3].name)
        fleet.until(lambda: fleet[3].docker("info"), "its start")
        code, output = fleet.playbook("join")
        assert code == 0, output


def states(fleet: Fleet) -> dict[str, str]:
    """{host: its state}, as the first host sees it."""
    return {each["host"]: each["state"] for each in fleet[1].call("host.info")["hosts"]}


def log_in(host: Host, secret: dict[str, str], address: str) -> Any:
    """A session with the ring node at the address as a watcher has it."""
    authority = host.sh("cat", "/etc/ringfleet/tls/ca.pem")
    return ring_reader.open_ring([address], 9042, authority, secret["store_user"], secret["store_password"], 20.0)


def can_log_in(host: Host, secret: dict[str, str], address: str) -> bool:
    """Whether the ring node at the address accepts the user and password of a watcher."""
    try:
        session = log_in(host, secret, address)
    except ring_reader.RingAway:
        raise
    except ring_reader.ReaderError as error:
        assert "refuses the user" in str(error)
        return False
    session.cluster.shutdown()
    return True


def ring_nodes(host: Host) -> dict[str, str]:
    """{address: state such as "UN"}, as a ring node sees the ring."""
    lines = map(str.split, host.sh(NODETOOL, "status").splitlines())
    return {words[1]: words[0] for words in lines if words and len(words[0]) == 2 and words[0][0] in "UD"}


def test_the_certificate_of_a_ring_node_is_valid_for_its_own_address_only(fleet: Fleet) -> None:
    def offer(at: Host, certificate_of: Host) -> str:
        return at.sh("python3", "-c", HANDSHAKE, hosts.address(1), text=certificate_of.sh("cat", "/etc/ringfleet/tls/node.pem")).strip()

    assert [offer(fleet[2], fleet[2]), offer(fleet[3], fleet[3]), offer(fleet[2], fleet[3])] == ["accepted", "accepted", "refused"]


def test_a_host_that_is_lost_for_good_cannot_use_the_ring(fleet: Fleet, lost: Host, name: str, request: pytest.FixtureRequest) -> None:
    members = fleet.hosts[:2]
    addresses = [hosts.address(1), hosts.address(2)]
    secret = json.loads(lost.sh("cat", "/etc/ringfleet/secret.json"))
    assert [can_log_in(members[0], secret, each) for each in addresses] == [True, True]
    session = log_in(members[0], secret, addresses[0])
    request.addfinalizer(session.cluster.shutdown)
    assert {each.name for each in fleet.hosts} <= {row["host"] for row in session.execute("SELECT host FROM ringfleet.hosts")}

    sh("docker", "kill", lost.name)
    fleet.until(lambda: states(fleet)[lost.name] == "down", "it to be marked down")
    options = ("-e", f"ringfleet_target={lost.name}", "-e", "ringfleet_dead=true", "-e", "ringfleet_disarm=true", "-e", "ringfleet_abandon=true")
    code, output = fleet.playbook("exit", *options, "--limit", f"!{lost.name}")
    assert (code, "can still log in" in output) == (0, False), output
    assert [can_log_in(members[0], secret, each) for each in addresses] == [False, False]
    for query in ("SELECT host FROM ringfleet.hosts", "INSERT INTO ringfleet.loads (host, name, report) VALUES ('x', 'x', 'x')"):
        with pytest.raises(ring_reader.DriverException):
            session.execute(query)
    code, output = fleet.playbook("exit", *options, "--limit", f"!{lost.name}")
    assert (code, set(fleet.changes(output).values())) == (0, {0}), output

    sh("docker", "start", lost.name)
    fleet.until(lambda: "was removed from the ring" in lost.sh("journalctl", "-b", "-u", "ringfleet-node", check=False), "its ring node to refuse to start")
    fleet.until(lambda: "has left" in lost.sh("ringfleet", "status", check=False), "its watcher to report that it has left")

    lost.sh("sh", "-c", f"mkdir -p $(dirname {FORCED}) && printf '[Service]\\nExecCondition=\\n' > {FORCED} && systemctl daemon-reload"
            " && systemctl start ringfleet-node")
    fleet.until(lambda: ring_nodes(lost)[hosts.address(3)] == "UN", "its ring node to start with its old data", 240)
    assert [ring_nodes(each) for each in members] == [dict.fromkeys(addresses, "UN")] * 2
    assert ring_nodes(lost) == {**dict.fromkeys(addresses, "DN"), hosts.address(3): "UN"}
    fleet[1].run(name)
    fleet.wait_for_adoption(name)

    lost.sh("sh", "-c", f"rm {FORCED} && systemctl daemon-reload && systemctl stop ringfleet-node")
    code, output = fleet.playbook("join")
    assert code == 0, output
    assert ring_nodes(fleet[1]) == dict.fromkeys([*addresses, hosts.address(3)], "UN")
    assert can_log_in(members[0], secret, addresses[0])
    code, output = fleet.playbook("join")
    assert (code, set(fleet.changes(output).values())) == (0, {0}), output
