# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The obstacles to a failover that the host of an application has not reported yet.

After a deployment, a restore or a move, a host needs some seconds to inspect the new containers
and to report on them. Until then, the stored specification says what they need.
"""

from __future__ import annotations

from dataclasses import replace

from ..cluster.record import may_have_migrated
from ..cluster.spec_store import kept_if_any
from ..cluster.standby_copies import StandbyCopies
from ..engine.labels import standby_s
from ..errors import SealError
from ..model import LoadReport, WorkloadRow
from ..store.interface import Store
from ..workloads.data import bound_to_host
from ..workloads.pinned import is_pinned


def with_obstacles(store: Store, key: bytes, row: WorkloadRow, report: LoadReport | None,
                   copies: StandbyCopies, heard_at: int) -> LoadReport:
    """The LoadReport by which to decide a failover. Raises as the store does.

    :param key: the fleet's sealing key. :param report: the last one from the host, or None.
    :param heard_at: when that host has last run, in milliseconds of its own clock.
    """
    if report is not None and report.inspected and report.instance == row.instance and (
            not row.change):
        return report
    known = report or LoadReport(row.name, sampled_at=row.moved_at, inspected=False)
    # The age of copies counts up to the report.
    known = replace(known, sampled_at=max(known.sampled_at, heard_at))
    try:
        spec = kept_if_any(store, key, row.name, row.spec_hash)
    except SealError as exc:
        return replace(known, pinned=(exc.message,))
    if spec is None:
        return known
    # As in the planner, "ringfleet use-copy" overrides a pin.
    pins = ('it is pinned to its host',) * (is_pinned(spec.request) and not copies.is_forced)
    if spec.request['shared'] and may_have_migrated(row) and not copies.is_forced:
        pins = ('a deployment is open, so the next version may have written to its storage',)
    return replace(known, data=known.data or bound_to_host(spec.request, row.exclusive),
                   pinned=known.pinned or pins, standby=standby_s(spec.labels) > 0,
                   inspected=True)
