# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The module drain on the simulator: waiting is cheap, and its result is complete."""

from __future__ import annotations

from types import SimpleNamespace
from unittest.mock import Mock

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.rpc import client
from ansible_collections.ringfleet.core.plugins.modules.drain import drain
from simulator.fixtures.drain import filled


@pytest.fixture
def fleet(monkeypatch):
    made = filled()
    monkeypatch.setattr(client, "time", SimpleNamespace(monotonic=made["h2"].clock.monotonic, sleep=made.run))
    monkeypatch.setattr(client.Client, "call", staticmethod(made["h2"].call))
    return made


def module(timeout=60):
    return Mock(check_mode=False, params={
        "host": "h1", "together": [], "partial": False, "deadline": 600, "begin": True, "wait": True, "timeout": timeout})


def test_the_moves_are_read_only_at_the_start_and_at_the_end(fleet, monkeypatch):
    reads = Mock(wraps=fleet["h2"].store.planned_moves)
    monkeypatch.setattr(fleet["h2"].store, "planned_moves", reads)
    result = drain(module(), client.Client())
    assert (result["state"], len(result["moved"]), result["total"], reads.call_count) == ("drained", 4, 4, 2)


def test_the_open_moves_are_reported_after_a_timeout(fleet):
    task = module(timeout=2)
    drain(task, client.Client())
    failure = task.fail_json.call_args.kwargs
    assert failure["under_way"]
    assert (failure["ended"], failure["total"]) == (False, 4)
