# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Describes a workload for automatic moves, from its row and the report that its host shares."""
from __future__ import annotations

from ...cluster.load.anomaly import SEVERE
from ...cluster.locks.lock import lock_of
from ...cluster.scheduler.cooldown import cools_s
from ...model import RUNNING
from ..migration.cluster_snapshot import need_of
from .offload import Tenant

# Copying may take hours and load both hosts, which would make an overload worse.
_DATA = ('it has data, which is copied only if a user moves it or drains its host',)


def tenant_of(row, report, now):
    """The Tenant for a WorkloadRow and its LoadReport at wall-clock millisecond ``now``."""
    return Tenant(
        need_of(report, row.name, row.owner), report.reasons if report.anomaly == SEVERE else (), report.own_fault, report.mode,
        report.rebalance, report.pinned or (_DATA if report.data else ()), cools_s(row, now), row.desired_state == RUNNING and report.status == 'running',
        str(lock_of(row, now) or ''), report.io_pressure)
