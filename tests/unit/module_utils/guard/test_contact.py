# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The short deadline of the guard, and its connections."""

from __future__ import annotations

import socket
import time
from pathlib import Path
from types import SimpleNamespace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.guard import contact, fence, orders

ORDERS = orders.Orders("boot", 1, {"db": 20.0}, orders.ContactTerms(4.0, 6.0, tuple("abcd")))


@pytest.mark.parametrize(("answers", "term_at"), [
    ({}, 4), ({3: "a"}, 4), ({3: "ax"}, 4), ({3: "ab"}, 9), ({1: "a", 3: "b", 5: "b"}, 7),
    ({4: "abcd", 5: "abcd"}, 4), (dict.fromkeys(range(30), "ab"), 20),
], ids=["alone", "minority", "stranger", "majority", "staggered", "too late", "end of the lease"])
def test_only_a_majority_moves_the_deadline(answers: dict[int, str], term_at: int) -> None:
    first: dict[int, int] = {}
    kernel = SimpleNamespace(of=lambda _idents: {"db": [5]},
                             signal=lambda _ident, _pid, number: first.setdefault(number, now))
    dialer = SimpleNamespace(ask=lambda *_args: None,
                             answers=lambda at: dict.fromkeys(answers.get(at, ""), at))
    guard = contact.ContactFence("boot", fence.Fence("boot", kernel), dialer, orders.Receipt())
    for now in range(30):
        guard.step(ORDERS, now)
    assert first == {fence.TERM: term_at, fence.KILL: term_at + (2 if term_at == 20 else 1)}


def test_the_files_keep_the_terms_and_the_deadline(tmp_path: Path) -> None:
    post = orders.Post(str(tmp_path / "orders"), str(tmp_path / "receipt"))
    post.give(ORDERS)
    post.acknowledge(orders.Receipt(contact_until=7.5))
    assert (post.orders(), post.receipt().contact_until) == (ORDERS, 7.5)


def test_a_connection_counts_from_its_start_and_only_with_an_answer() -> None:
    with socket.create_server(("127.0.0.1", 0)) as listener:
        listener.settimeout(30)
        dialer = contact.Dialer("127.0.0.2", listener.getsockname()[1])
        dialer.ask("127.0.0.1", 1.0)
        peer, (source, _port) = listener.accept()
        with peer:
            assert (source, dialer.answers(1.25)) == ("127.0.0.2", {})
            peer.sendall(b"{}\n")
        time.sleep(0.1)
        assert dialer.answers(1.5) == {"127.0.0.1": 1.0}
        dialer.ask("127.0.0.1", 2.0)
        with listener.accept()[0] as peer:
            peer.settimeout(30)
            assert (dialer.answers(4.0), peer.recv(1)) == ({}, b"")


def test_a_guard_reports_the_silence_of_a_limited_number_of_callers() -> None:
    callers = contact.Callers()
    assert (callers.note("a", 1.0), callers.note("b", 9.0)) == ({}, {"a": 8.0})
    assert (callers.note("a", 10.5), callers.note("a", 11.0)) == ({}, {"b": 2.0})
    assert max(len(callers.note(str(at), at)) for at in range(10, 1100)) <= 1024
