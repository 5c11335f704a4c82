# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A label that would be misread is a problem, and its application stays managed and copied."""

from __future__ import annotations

import pytest
from simulator.fixtures import ledger
from simulator.fixtures.history import fleet_with_history, problems


@pytest.mark.parametrize(("label", "value", "advice"), [
    ("standby", "1M", "write 1min or 30d"), ("auto_rollback", "ture", "true or false"),
    ("avoid", "rakc=rack1", "Did you mean rack?"), ("require", "host!=H3", "Did you mean h3?"),
    ("prefer", "rack == rack1", "Did you mean rack=rack1?"),
    ("avoid", "gpu=*,workload=Web,host=h9", "")])
def test_it_is_reported(label: str, value: str, advice: str) -> None:
    fleet = fleet_with_history({f"ringfleet.{label}": value})
    fleet.run(70)
    assert [advice in each for each in problems(fleet)] == [True] * bool(advice)
    assert (fleet.row("shop").owner, len(ledger.copied(fleet))) == ("h1", 2)
