# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rules of power fencing hold in random histories, and each of them finds code that breaks it."""

from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.leases.fencing import Fencing
from ansible_collections.ringfleet.core.plugins.module_utils.failover.power import silence
from ansible_collections.ringfleet.core.plugins.module_utils.failover.power.agent import Agent
from ansible_collections.ringfleet.core.plugins.module_utils.failover.power.ledger import Fencings
from simulator.seeded.run import simulate


def problems(seeds):
    return (f"seed {seed}: {problem}" for seed in seeds if (problem := simulate(seed, about=("power",)).problem))


@pytest.mark.parametrize("seeds", [range(1, 4), pytest.param(range(4, 13), marks=pytest.mark.extended)], ids=str)
def test_the_rules_hold(seeds):
    assert list(problems(seeds)) == []


@pytest.mark.extended
@pytest.mark.parametrize(("damage", "text"), [
    ((Fencing, "require_contact", lambda self, terms: None), "as expired while"),
    ((silence.Silence, "has_stopped", lambda self, row: True), "as expired while"),
    ((Fencings, "blocking_reason", lambda self, host, by: ""), "switch each other off"),
    ((Agent, "switch_on", lambda self: None), "is off"),
], ids=["trust in the agent", "no time for the guard", "no ledger", "left off"])
def test_broken_code_is_found(monkeypatch, damage, text):
    monkeypatch.setattr(*damage)
    assert any(text in each for each in problems(range(1, 80)))


def test_an_exception_without_a_traceback_is_reported(monkeypatch):
    with monkeypatch.context() as patch:
        patch.setattr("sys.tracebacklimit", 0, raising=False)
        patch.setattr("simulator.seeded.power_history.PowerHistory.run", lambda self: {}["h9"])
        assert "KeyError: 'h9'" in next(problems([1]))
