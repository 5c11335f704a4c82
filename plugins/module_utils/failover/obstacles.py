# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What kind of thing would keep an application down after the loss of its host. Pure."""

from __future__ import annotations

from ..cluster.record import may_have_migrated
from ..cluster.standby_copies import StandbyCopies
from ..model import LoadReport, WorkloadRow

# No other host could ever start it; none can now; one can when the fleet has copied something.
PINNED, NO_PLACE, UNDER_WAY = 'pinned', 'no place', 'under way'
_OVERDUE_S = 900
# A copy over a slow line is not overdue yet.
_BYTES_PER_S = 2 << 20


def obstacle(row: WorkloadRow, report: LoadReport, copies: StandbyCopies,
             has_usable_copy: bool, awaits_images: bool) -> str:
    """PINNED, NO_PLACE or UNDER_WAY, for an application that no other host could start now."""
    if may_have_migrated(row):
        return UNDER_WAY
    if report.pinned or report.data and not (report.standby or copies.hosts):
        return PINNED
    newest = copies.newest
    if report.data and not has_usable_copy:
        is_coming = report.standby and (
            newest is None or newest.is_superseded or newest.revision < row.data_since)
    else:
        is_coming = awaits_images
    # A report of former containers is from before the deployment.
    age_s = report.deployed_s if report.instance == row.instance else 0
    is_in_time = 0 <= age_s < _OVERDUE_S + copies.size / _BYTES_PER_S
    return UNDER_WAY if is_coming and is_in_time else NO_PLACE
