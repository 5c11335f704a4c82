# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which restore points stay? The only place that decides it. Pure.

Periods are counted between the points themselves, as restic does. So neither a wrong clock nor an
application that was stopped for a year costs a point.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Mapping, Sequence

from ...engine.history_label import USUAL, policy_of
from ...errors import LabelError
from ...lib.timestamps import day_of
from ...names import LABEL_HISTORY
from .points import PERIODIC, REMOVAL, VERSION, Point, deployments, in_order

_DAY_MS = 86400_000
PROTECTED_MS = 14 * _DAY_MS
_PERIOD_OF: dict[str, Callable[[int], object]] = {
    'hourly': lambda at: at // 3600_000, 'daily': lambda at: at // _DAY_MS,
    # The epoch began on a Thursday.
    'weekly': lambda at: (at // _DAY_MS + 3) // 7,
    'monthly': lambda at: day_of(at)[:7], 'yearly': lambda at: day_of(at)[:4]}


def wanted(points: Iterable[Point], now: int) -> set[str]:
    """The ids of the points of one application that the fleet keeps.

    :param points: from all repositories. :param now: wall-clock milliseconds.
    """
    points = in_order(points)
    if not points:
        return set()
    since = min(now, points[-1].taken_at) - PROTECTED_MS
    found = last_ones(points) | {each.id for each in points
                                 if each.why not in (PERIODIC, VERSION, REMOVAL)
                                 if each.taken_at >= since}
    periodic = [each for each in points if each.why == PERIODIC]
    for period, count in _policy(points[-1]).items():
        newest = {_PERIOD_OF[period](each.taken_at): each.id for each in periodic}
        found.update(list(newest.values())[-count:])
    releases = {each.release for each in points if each.id in found and each.has_data}
    runs = deployments(points)
    for run, following in zip(runs, [*runs[1:], None]):
        is_recent = following is None or following is runs[-1] or following[0].taken_at >= since
        found.update(each.id for each in run if is_recent or each.release in releases)
    return found


def last_ones(points: Iterable[Point]) -> set[str]:
    """The ids of the newest point, the newest with data and the newest version of each
    application. Nothing removes them.
    """
    found: dict[tuple[str, str], str] = {}
    for each in in_order(points):
        found[each.name, ''] = found[each.name, 'data' if each.has_data else each.why] = each.id
    return set(found.values())


def expired(stored: Collection[Point], everywhere: Iterable[Point], now: int) -> set[str]:
    """The ids of the points that one repository no longer needs.

    :param everywhere: the points of the other repositories, as far as they are known.
    """
    by_name: dict[str, list[Point]] = {each.name: [] for each in stored}
    for each in (*everywhere, *stored):
        by_name.get(each.name, []).append(each)
    kept = last_ones(stored).union(*(wanted(points, now) for points in by_name.values()))
    return {each.id for each in stored} - kept


def evicted(stored: Sequence[Point], sizes: Mapping[str, int], excess: int) -> set[str]:
    """The ids of the points to remove next from a repository that is ``excess`` bytes too large:
    the oldest periodic ones first. Empty if only last points are left.

    :param sizes: {id: the bytes that it has added}. Removing it may free fewer.
    """
    last, found = last_ones(stored), set[str]()
    for each in sorted(stored, key=lambda each: (each.why != PERIODIC, each.taken_at)):
        if excess > 0 and each.id not in last:
            found.add(each.id)
            excess -= sizes.get(each.id, 0)
    return found


def _policy(newest: Point) -> Mapping[str, int]:
    try:
        return policy_of({LABEL_HISTORY: newest.policy}) or USUAL
    except LabelError:
        # A newer version has written it. Keep everything.
        return {'hourly': 0}
