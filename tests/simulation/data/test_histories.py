# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whatever people do with a database, it does not run on old data unnoticed."""

from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.data import verdict
from ansible_collections.ringfleet.core.plugins.module_utils.data.ledger import Ledger
from simulator.data_history import DataHistory
from simulator.fixtures import ledger
from simulator.fixtures.variants import variants


def problem_of(seed):
    return DataHistory(seed).problem()


@variants("seed", range(1, 25), regular=range(4))
def test_it_never_runs_on_old_data_unnoticed(seed):
    assert problem_of(seed) == ""


@pytest.mark.extended
@pytest.mark.parametrize("part, name, broken", [
    (verdict, "_is_outdated", lambda holding, known: False),
    (Ledger, "_holder_of", lambda self, entry: ""),
    (Ledger, "advance", lambda self, name: self.entry(name).number),
], ids=["old data counts", "the entry ends with the containers", "a copy is no generation"])
def test_a_broken_ledger_is_found(monkeypatch, part, name, broken):
    monkeypatch.setattr(part, name, broken)
    assert any(map(problem_of, range(1, 60)))


@pytest.mark.parametrize("is_move_known", [True, False])
def test_a_former_host_that_is_rolled_back_does_not_run_it_unnoticed(is_move_known):
    fleet = ledger.fleet_with_shop()
    ledger.move(fleet, "h3")
    taken = ledger.snapshot(fleet["h3"])
    ledger.move(fleet, "h2")
    if not is_move_known:
        fleet.tables.moves.clear()
    ledger.roll_back(fleet["h3"], taken)
    fleet.run(60)
    is_reported = any("also runs here" in each for each in ledger.problems(fleet["h1"]))
    assert (ledger.runs(fleet["h2"]), ledger.runs(fleet["h3"]), is_reported) == (True, not is_move_known, not is_move_known)
