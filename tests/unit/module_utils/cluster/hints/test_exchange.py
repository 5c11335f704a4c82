# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which datagrams a watcher accepts, on real sockets of this machine."""

from __future__ import annotations

import queue
import socket
from functools import partial

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import NetworkError
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.hints.exchange import Hints, Peer
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.hints.message import ALL, HOSTS, MOVES, decode, encode
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.hints.udp import Datagrams
from ansible_collections.ringfleet.core.plugins.module_utils.lib.clock import SystemClock

KEY, ROUTE, HERE, THERE = b"k" * 32, ("h2", 7, "h1"), "127.0.0.1", "127.0.0.2"
VALID = encode(KEY, ROUTE, MOVES, 5)


@pytest.fixture
def other():
    # The port must be free at both addresses.
    with socket.socket(type=socket.SOCK_DGRAM) as free:
        free.bind((HERE, 0))
        port = free.getsockname()[1]
    with socket.socket(type=socket.SOCK_DGRAM) as made:
        made.bind((THERE, port))
        made.settimeout(30)
        yield made


@pytest.fixture
def hints(other):
    made = Hints("h1", KEY, Datagrams(HERE, other.getsockname()[1]), SystemClock())
    made.beat(())
    made.set_peers({"h2": Peer(THERE, 7)})
    return made


@pytest.mark.parametrize(("datagrams", "accepted"), [
    ([VALID, encode(KEY, ROUTE, MOVES, 6)], 2),
    ([VALID, VALID, encode(KEY, ROUTE, MOVES, 4)], 1),
    ([b"", VALID[:-1], VALID + b"x", bytes(60000)], 0),
    ([VALID[:at] + bytes([VALID[at] ^ 1]) + VALID[at + 1:] for at in range(len(VALID))], 0),
    ([encode(b"x" * 32, ROUTE, MOVES, 5)], 0),
    ([encode(KEY, route, MOVES, 5) for route in (("h3", 7, "h1"), ("h2", 6, "h1"), ("h2", 7, "h3"))], 0),
    ([encode(KEY, ROUTE, 200, 5)], 0),
], ids=["new", "repeated", "wrong size", "changed", "other fleet", "other route", "unknown kind"])
def test_only_new_messages_of_members_count(hints, other, datagrams, accepted):
    handled = queue.Queue()
    for kind in (MOVES, HOSTS):
        hints.on(kind, partial(handled.put, kind))
    for each in (*datagrams, encode(KEY, ROUTE, HOSTS, 1)):
        other.sendto(each, (HERE, other.getsockname()[1]))
    assert list(iter(partial(handled.get, timeout=30), HOSTS)) == [MOVES] * accepted


def test_a_message_comes_from_the_address_of_its_host(hints, other):
    hints.send("h2", MOVES)
    data, (address, _port) = other.recvfrom(100)
    assert (address, decode(KEY, ("h1", hints.started_at, "h2"), data)) == (HERE, (MOVES, 1, ALL))


def test_a_hint_after_a_lost_one_concerns_all_rows(hints, other):
    subjects = queue.Queue()
    hints.on_subject(MOVES, subjects.put)
    for sequence in (1, 2, 4, 5):
        other.sendto(encode(KEY, ROUTE, MOVES, sequence, 77), (HERE, other.getsockname()[1]))
    assert [subjects.get(timeout=30) for _each in range(4)] == [ALL, 77, ALL, 77]


def test_the_last_hint_about_moves_is_sent_once_more(hints, other):
    hints.send("h2", MOVES, 77)
    hints.beat(())
    hints.beat(())
    hints.send("h2", HOSTS)
    received = iter(lambda: decode(KEY, ("h1", hints.started_at, "h2"), other.recv(100)), (HOSTS, 1, ALL))
    assert [each for each in received if each[0] == MOVES] == [(MOVES, 1, 77)] * 2


def test_a_port_in_use_is_reported(other):
    with pytest.raises(NetworkError, match="cannot be used: Address already in use"):
        Datagrams(*other.getsockname()).listen(print)
