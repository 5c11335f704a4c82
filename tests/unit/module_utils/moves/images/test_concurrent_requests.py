# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Two jobs that wait for the same image do not disturb each other (found by seed 2336 of the simulator)."""

from __future__ import annotations

import contextlib
import itertools
import types

from ansible_collections.ringfleet.core.plugins.module_utils.moves.images import peer_pull
from ansible_collections.ringfleet.core.plugins.module_utils.model import HostRow


def test_a_job_can_finish_while_another_one_loads_the_same_image(monkeypatch) -> None:
    numbers, discarded = itertools.count(1), []
    transfer = types.SimpleNamespace(receive=lambda turn, sha256: contextlib.nullcontext(b"image"), discard=discarded.append)
    clock = types.SimpleNamespace(monotonic=lambda: 1.0, wall=lambda: 1000)
    pull = peer_pull.PeerPull(
        None, None, clock, transfer, lambda: [HostRow("h1", "normal", 1), HostRow("h2", "normal", 1)], lambda: ("h1",),
        lambda: f"turn {next(numbers)}", types.SimpleNamespace(host="h2", transfer_s=60.0))
    image = types.SimpleNamespace(id="sha256:1", layers=())
    monkeypatch.setattr(peer_pull.images, "is_free", lambda *_args: True)
    monkeypatch.setattr(peer_pull.peers, "send", lambda *_args: "request")
    monkeypatch.setattr(peer_pull.peers, "answer", lambda _store, _ident: "sum")
    assert pull.bring("web:1", image) == "requested from h1"
    done = []

    def take(*_args: object) -> None:
        if not done:
            done.append("other job")
            done.append(pull.bring("web:1", image))

    monkeypatch.setattr(peer_pull.images, "take", take)
    assert (pull.bring("web:1", image), done) == ("", ["other job", ""])
    assert set(discarded) == {"turn 1"}


def test_no_other_host_is_asked_while_the_stream_of_the_first_is_open(monkeypatch) -> None:
    transfer = types.SimpleNamespace(is_arriving=lambda turn: True, discard=lambda turn: None)
    clock = types.SimpleNamespace(monotonic=lambda: 1.0, wall=lambda: 1000)
    pull = peer_pull.PeerPull(
        None, None, clock, transfer, lambda: [HostRow("h1", "normal", 1), HostRow("h3", "normal", 1)], lambda: ("h1",),
        lambda: "turn", types.SimpleNamespace(host="h2", transfer_s=60.0))
    image = types.SimpleNamespace(id="sha256:1", layers=())
    monkeypatch.setattr(peer_pull.images, "is_free", lambda *_args: True)
    monkeypatch.setattr(peer_pull.peers, "send", lambda *_args: "request")
    monkeypatch.setattr(peer_pull.peers, "answer", lambda _store, _ident: None)
    pull.bring("web:1", image)
    clock.monotonic = lambda: 3600.0
    assert pull.bring("web:1", image) == "requested from h1"
    clock.monotonic, transfer.is_arriving = lambda: 3661.0, lambda turn: False
    assert pull.bring("web:1", image) == "requested from h3"
