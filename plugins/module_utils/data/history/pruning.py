# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Prunes the repository outside from a machine that trusts no host. It goes by snapshots, because
a forged one may have the id of a real point or the key of a real image.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace

from ...errors import HistoryError
from ...lib.timestamps import day_of, time_of
from . import lineage, retention
from .arrivals import Arrivals
from .points import Point, point_in
from .restic import Location, Restic, Snapshot

_DAY_MS = 86400_000
# So many ids fit into a command line.
_BATCH = 1000
_MOST_SHARES = 256


@dataclass(frozen=True)
class Plan:
    """The ``points`` and ``images`` to remove. ``suspicious``: young points with unlikely times."""

    points: Sequence[Snapshot]
    images: Sequence[Snapshot]
    suspicious: Sequence[Snapshot]


def plan_of(snapshots: Sequence[Snapshot], arrivals: Arrivals, now: int, min_age_ms: int) -> Plan:
    """What to remove from the snapshots of one fleet. All but points and images stays. Pure."""
    then, arrived, suspicious = now - min_age_ms, dict[Point, int](), []
    removable = [(each, _point_of(each)) for each in snapshots if lineage.TAG not in each.tags]
    for each, point in removable:
        if point is not None:
            after, by = arrivals.between[each.id]
            arrived[point] = min(by, arrived.get(point, by))
            if point.taken_at > now + _DAY_MS or by >= then and point.taken_at < after - _DAY_MS:
                suspicious.append(each)
    expired = retention.long_expired(arrived, now, min_age_ms)
    points = {each.id: each for each, point in removable if point in expired}
    needed = _images_of([each for each in snapshots if each.id not in points])
    # An image may arrive before its point.
    images = [each for each, point in removable if point is None and 'image' in each.tags
              if each.tags['image'] not in needed
              if each.day < day_of(then) and arrivals.between[each.id][1] < then]
    return Plan(list(points.values()), images, suspicious)


def carry_out(restic: Restic, where: Location, fleet: str, plan: Plan, reads_data: bool) -> Plan:
    """Remove the snapshots of a plan, and return what was removed. :raises HistoryError: as restic.

    :param reads_data: check all data first. Of two packs with the same part of a file, restic
        keeps either, and one may be forged.
    """
    if not (plan.points or plan.images):
        return plan
    if damage := restic.check(where, 1, 1 if reads_data else _MOST_SHARES):
        raise HistoryError('Nothing was removed, because the repository is damaged: %s'
                           % damage.cause, 'See "Damage" in docs/repositories.md.')
    try:
        # Points go first, so that an interruption leaves none without its images.
        _forget(restic, where, plan.points)
        # More points may have arrived during the check.
        needed = _images_of(restic.snapshots(where, {'fleet': fleet}))
        images = [each for each in plan.images if each.tags['image'] not in needed]
        _forget(restic, where, images)
        restic.prune(where, False, waits=True)
    except HistoryError as exc:
        raise HistoryError(exc.message, 'Check that the repository and environment of this run may '
                           'delete, unlike those of the hosts, and run it again.') from exc
    return replace(plan, images=images)


def line_of(snapshot: Snapshot) -> str:
    """A snapshot that a plan removes, for people. Forged tags cannot control their terminal."""
    point = _point_of(snapshot)
    text = 'image %s' % snapshot.tags['image'] if point is None else 'point %s of %s, %s, %s' % (
        point.id, point.name, time_of(point.taken_at), point.why)
    return '%s %s' % (snapshot.id[:8], ascii(text)[1:-1][:200])


def _point_of(snapshot: Snapshot) -> Point | None:
    try:
        return point_in(snapshot.tags)
    except ValueError:
        # Python refuses numbers with thousands of digits. Such a snapshot stays.
        return None


def _images_of(snapshots: Sequence[Snapshot]) -> set[str]:
    """Also those of points that only a newer version can read."""
    return {key for each in snapshots for key in each.tags.get('images', '').split('+')}


def _forget(restic: Restic, where: Location, snapshots: Sequence[Snapshot]) -> None:
    for first in range(0, len(snapshots), _BATCH):
        restic.forget(where, [each.id for each in snapshots[first:first + _BATCH]], waits=True)
