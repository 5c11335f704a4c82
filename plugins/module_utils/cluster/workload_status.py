# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The status of a container on this host, compared with its row in the table ``workloads`` (see runner/reconcile/adoption.py)."""
from __future__ import annotations

# The row names this host and this workload.
OURS = 'ours'
# No host owns a workload of this name. This host adopts it.
ADOPT = 'adopt'
# The user recreated the workload on this host.
VERSION = 'new version'
# A move created it but was not completed.
COPY = 'copy of a move'
# Another host owns the workload of this name.
DUPLICATE = 'duplicate'
# It was last on another host, and what is here does not run or lacks its data.
STRAY = 'stray copy'
# The user recreated the workload during a move.
MOVING = 'moving'
# It used to be the workload of this name, which now runs on another host.
LEFTOVER = 'leftover copy'
# The user deployed it here to replace the one on another host.
REPLACES = 'replacement'
# A workload on another host replaces it.
REPLACED = 'replaced'
# This host is drained or has left, and adopts no workloads.
REFUSED = 'not adopted'
