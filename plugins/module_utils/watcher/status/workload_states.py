# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What each workload does now, as its owner reports it in its heartbeats."""
from __future__ import annotations

from typing import Any

from ...cluster.load.condition import EXITED, MISSING, RESTARTING, UNKNOWN
from ...engine.health import UNHEALTHY
from ...model import RUNNING

MOVING = 'moving'
# States of workloads that should run and do not.
TROUBLED = (EXITED, MISSING, RESTARTING, UNHEALTHY, UNKNOWN)


def state_of(workload: dict[str, Any], states: dict[str, str]) -> str:
    """The state of a workload that should run; otherwise its desired state, '' without an owner.

    :param workload: as in the answer of workload.info. :param states: those that its owner reports.
    """
    if not workload['owner'] or workload['desired_state'] != RUNNING:
        return workload['desired_state'] if workload['desired_state'] != RUNNING else ''
    if workload['not_reporting']:
        return UNKNOWN
    if workload['move']:
        return MOVING
    if workload['missing']:
        return MISSING
    return states.get(workload['name']) or states.get('*') or RUNNING
