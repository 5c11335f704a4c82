# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Real packets pass through an ambassador to containers of other hosts."""

from __future__ import annotations

import os
import signal
import subprocess
import sys
from ipaddress import IPv4Network

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.network.shared.namespaces import (
    Namespaces,
)
from ansible_collections.ringfleet.core.plugins.module_utils.network.shared.way import (
    AMBASSADOR_TTL,
    ambassador,
    receiver,
)
from lab.engine import install_missing
from lab.namespaces import own_prefix
from lab.shell import wait_for

# Tests that run at the same time have networks of their own.
PREFIX = own_prefix("rflab-way")
AMBASSADOR, OLD, NEW = "10.213.97.2", "198.18.0.2", "198.18.2.2"
ADDRESSES = {"client": "10.213.97.1", "ambassador": AMBASSADOR, "old": OLD, "new": NEW}
# Answers each packet with its name.
SERVER = """
import socket, sys, threading
name = sys.argv[1].encode()
datagrams = socket.socket(type=socket.SOCK_DGRAM)
datagrams.bind(("", 80))
def answer():
    while True:
        datagrams.sendto(name, datagrams.recvfrom(9)[1])
def serve(stream):
    while stream.recv(9):
        stream.sendall(name)
threading.Thread(target=answer, daemon=True).start()
server = socket.create_server(("", 80))
print("ready", flush=True)
while True:
    threading.Thread(target=serve, args=server.accept()[:1], daemon=True).start()
"""
# Sends a packet over the same connection for each line that it reads, and prints the answer.
CLIENT = """
import socket, sys
conn = socket.socket(type=getattr(socket, sys.argv[2]))
conn.settimeout(120)
conn.connect((sys.argv[1], 80))
for line in sys.stdin:
    try:
        conn.sendall(b"?")
        print(conn.recv(9).decode(), flush=True)
    except OSError as exc:
        print(type(exc).__name__, flush=True)
"""


def ip(*argv):
    subprocess.run(["ip", *argv], check=True)


def start(name, *argv):
    """A program in the network namespace ``name``."""
    command = ["ip", "netns", "exec", PREFIX + name, *argv]
    pipe = subprocess.PIPE
    return subprocess.Popen(command, stdin=pipe, stdout=pipe, text=True, bufsize=1)


@pytest.fixture
def programs():
    """Those in the namespaces. Both containers have their fleet address, as behind a gateway."""
    install_missing({"nft": "nftables", "conntrack": "conntrack"})
    started = []
    for name in (*ADDRESSES, "br"):
        # Left by a run that was killed.
        subprocess.run(["ip", "netns", "del", PREFIX + name], check=False, capture_output=True)
        ip("netns", "add", PREFIX + name)
    bridge = ("-n", PREFIX + "br", "link")
    ip(*bridge, "add", "br0", "type", "bridge")
    ip(*bridge, "set", "br0", "up")
    for name, address in ADDRESSES.items():
        peer = ("peer", "name", "eth0", "netns", PREFIX + name)
        ip(*bridge, "add", name, "type", "veth", *peer)
        ip(*bridge, "set", name, "master", "br0", "up")
        ip("-n", PREFIX + name, "link", "set", "eth0", "up")
        ip("-n", PREFIX + name, "address", "add", address, "dev", "eth0")
        ip("-n", PREFIX + name, "route", "add", "10.213.97.0/24", "dev", "eth0")
    for name in ("old", "new"):
        started.append(start(name, sys.executable, "-c", SERVER, name))
        assert started[-1].stdout.readline() == "ready\n"
    settings = f"net.ipv4.ip_forward=1 net.ipv4.ip_default_ttl={AMBASSADOR_TTL}"
    for name, command in (("ambassador", f"sysctl -q {settings}"), ("client", "true")):
        started.append(start(name, "sh", "-c", f"{command} && echo ready && exec cat"))
        # Until then, the process may still be in the namespace of this machine.
        assert started[-1].stdout.readline() == "ready\n"
    yield started
    for each in started:
        each.kill()
        each.communicate()
    for name in (*ADDRESSES, "br"):
        ip("netns", "del", PREFIX + name)


def lead_to(programs, *targets, patient=False, fixed="", **more):
    """Apply the rules of the ambassador."""
    rules = ambassador(IPv4Network("198.18.0.0/15"), targets, fixed, AMBASSADOR, patient=patient, **more)
    Namespaces().apply(programs[2].pid, rules, 9045, "127.0.0.1")


def connect(programs, address, kind):
    """A client of the ambassador."""
    programs.append(start("client", sys.executable, "-c", CLIENT, address, kind))
    return programs[-1]


def ask(client):
    client.stdin.write("\n")
    return client.stdout.readline().strip()


def test_open_connections_do_not_stay_with_a_host_that_has_failed(programs):
    lead_to(programs, OLD)
    clients = [connect(programs, AMBASSADOR, kind) for kind in ("SOCK_STREAM", "SOCK_DGRAM")]
    assert [ask(each) for each in clients] == ["old", "old"]
    ip("-n", PREFIX + "old", "link", "set", "eth0", "down")
    lead_to(programs, NEW, patient=True)
    lead_to(programs, NEW)
    # The client can connect again.
    assert [ask(each) for each in clients] == ["ConnectionResetError", "new"]


def test_an_ambassador_answers_at_the_fixed_address_of_its_container(programs):
    for fixed in ("10.213.97.53", "10.213.97.54"):
        lead_to(programs, NEW, fixed=fixed)
        assert ask(connect(programs, fixed, "SOCK_STREAM")) == "new"
    lead_to(programs, NEW)
    shown = subprocess.check_output(["ip", "-n", f"{PREFIX}ambassador", "address"], text=True)
    assert AMBASSADOR in shown
    assert fixed not in shown


def wait_until_it_connects(client):
    """Wait until a client has sent its first packet without an answer, or has given up."""
    command = ["ss", "-N", f"{PREFIX}client", "-Htn", "state", "syn-sent"]
    wait_for("a connection", lambda: client.poll() or subprocess.check_output(command), 120)


def test_connections_end_as_soon_as_their_host_is_down(programs):
    lead_to(programs, OLD)
    client = connect(programs, AMBASSADOR, "SOCK_STREAM")
    assert ask(client) == "old"
    lead_to(programs, NEW, patient=True, down=[2])
    assert ask(client) == "old"
    lead_to(programs, NEW, patient=True, down=[0, 2])
    assert ask(client) == "ConnectionResetError"
    lead_to(programs, NEW, down=[0])
    assert ask(connect(programs, AMBASSADOR, "SOCK_STREAM")) == "new"


def test_a_request_that_the_lost_host_had_received_fails_at_once(programs):
    lead_to(programs, OLD)
    client = connect(programs, AMBASSADOR, "SOCK_STREAM")
    assert ask(client) == "old"
    programs[0].send_signal(signal.SIGSTOP)
    os.waitpid(programs[0].pid, os.WUNTRACED)
    client.stdin.write("\n")
    # The SYN and both requests. The client has nothing left to repeat.
    wait_for("the acknowledgement", lambda: b"bytes_acked:3" in subprocess.check_output(["ss", "-N", f"{PREFIX}client", "-ti"]), 120)
    ip("-n", PREFIX + "old", "link", "set", "eth0", "down")
    lead_to(programs, NEW, patient=True, down=[0])
    assert client.stdout.readline() == "ConnectionResetError\n"


@pytest.mark.parametrize("state", ["closed", "withdrawn"])
def test_an_unanswered_connection_follows_the_application(programs, state):
    lead_to(programs, OLD)
    Namespaces().apply(programs[0].pid, receiver([OLD], **{state: True}), 9045, "127.0.0.1")
    client = connect(programs, AMBASSADOR, "SOCK_STREAM")
    wait_until_it_connects(client)
    lead_to(programs, NEW, patient=True)
    assert ask(client) == "new"


@pytest.mark.parametrize(("target", "serving"), [(OLD, ()), (NEW, (OLD, NEW))])
def test_new_rules_keep_the_flows_that_still_lead_to_the_application(programs, target, serving):
    """Their answer may be on its way."""
    def flows():
        listed = start("ambassador", "conntrack", "-L", "-o", "id", "--reply-src", OLD).communicate()[0]
        return sorted(line.split()[-1] for line in listed.splitlines())

    lead_to(programs, OLD)
    Namespaces().apply(programs[0].pid, receiver([OLD], closed=True), 9045, "127.0.0.1")
    wait_until_it_connects(connect(programs, AMBASSADOR, "SOCK_STREAM"))
    assert ask(connect(programs, AMBASSADOR, "SOCK_DGRAM")) == "old"
    before = flows()
    lead_to(programs, target, keeps_open=True, serving=frozenset(serving))
    assert (len(before), flows()) == (2, before)


def test_a_new_ambassador_refuses_nobody_before_it_has_its_rules(programs):
    Namespaces().apply(programs[3].pid, receiver(["198.18.4.2"]), 9045, "127.0.0.1")
    client = connect(programs, AMBASSADOR, "SOCK_STREAM")
    wait_until_it_connects(client)
    lead_to(programs, NEW)
    assert ask(client) == "new"


def test_replicas_get_connections_in_turn_and_keep_the_open_ones(programs):
    lead_to(programs, OLD, NEW, keeps_open=True)
    assert [ask(connect(programs, AMBASSADOR, "SOCK_STREAM")) for _turn in range(4)] == ["old", "new"] * 2
    lead_to(programs, NEW, keeps_open=True)
    assert [ask(each) for each in programs[-4:]] == ["old", "new"] * 2


def test_an_unhealthy_replica_refuses_clients_on_its_own_host(programs):
    lead_to(programs, OLD)
    Namespaces().apply(programs[0].pid, receiver(["198.18.4.2"], refusing=[OLD]), 9045, "127.0.0.1")
    assert connect(programs, AMBASSADOR, "SOCK_STREAM").wait(60) == 1
