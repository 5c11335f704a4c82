# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Seeded stories against a model of the manual. See docs/contributing/history-model.md."""

from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.standby_copies import StandbyCopies
from simulator.fixtures.variants import variants
from simulator.seeded.run import simulate
from simulator.way_back.story import STEPS, plot_of

# The last ones: a manual failover; a duplicate after a clock was set back; a rename, and deployments, right after a move; a point of another branch.
SEEDS = (*range(1, 61), 79, 11885, 20634, 30688, 31087)


@variants("seed", SEEDS, regular=range(6))
def test_the_way_back_gives_what_the_manual_promises(seed):
    outcome = simulate(seed, about=("history",))
    assert outcome.problem == "", "\n".join(outcome.lines)


def test_every_kind_of_step_occurs():
    assert {step for seed in SEEDS for step in plot_of(seed)[1]} == STEPS


@pytest.mark.extended
def test_the_model_notices_if_last_copies_are_not_kept(monkeypatch):
    monkeypatch.setattr(StandbyCopies, "kept", lambda copies, _why: copies)
    assert any("last copy" in simulate(seed, about=("history",)).problem for seed in SEEDS)
