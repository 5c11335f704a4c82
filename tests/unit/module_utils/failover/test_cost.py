# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the loss of its host would cost an application."""
from __future__ import annotations

from dataclasses import replace
from types import SimpleNamespace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.standby_copies import StandbyCopy
from ansible_collections.ringfleet.core.plugins.module_utils.failover.cost import Exposure, cost_of

SETTINGS = SimpleNamespace(suspect_after_s=5, lease_ttl_s=30, lease_margin_s=3, standby_delay_s=120)
SHOP = Exposure("wait", has_lease=True, has_data=True, copy=StandbyCopy(taken_at=60_000, size=312_400_000))


@pytest.mark.parametrize(("exposure", "text"), [
    (Exposure(), "no writes and about 10 s of downtime"),
    (Exposure(maintenance_s=60), "no writes and about 70 s of downtime"),
    (Exposure(is_spare=True, can_start=False), "no writes and no downtime"),
    (Exposure(has_data=True, can_start=False), "all data that only its host has and downtime until the host returns"),
    (SHOP, "9 min of writes and about 161 s of downtime"),
    (replace(SHOP, mode="manual"), '9 min of writes and downtime until "ringfleet use-copy"'),
    (replace(SHOP, mode="immediate", has_lease=False), "9 min of writes and about 13 s of downtime"),
    (replace(SHOP, mode="fast", log_lag_s=0), "1 s of writes and about 41 s of downtime"),
    (replace(SHOP, log_lag_s=9000), "9 min of writes and about 161 s of downtime"),
    (replace(SHOP, log_lag_s=1.2, is_ahead_of_files=True), "2 s of writes to the database, 9 min to its files, and about 161 s of downtime")])
def test_the_cost(exposure, text):
    assert str(cost_of(exposure, SETTINGS, 600_000)) == text
