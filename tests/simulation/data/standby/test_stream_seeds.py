# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Seeded histories of a streaming PostgreSQL. See simulator/stream_history.py."""
from __future__ import annotations

from simulator.fixtures.variants import variants
from simulator.seeded.run import simulate


@variants("seed", range(8), regular=range(2))
def test_a_failover_loses_no_more_than_status_announced(seed):
    assert simulate(seed, about=("wal",)).problem == ""
