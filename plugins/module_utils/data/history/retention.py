# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which restore points stay? The only place that decides it. Pure.

Periods are counted between the points themselves, as restic does. So neither a wrong clock nor an
application that was stopped for a year costs a point.

Each point has the rule of its time. A rule ends only when a person writes another valid one
(Point.sets_policy). A rule that comes in any other way, as by a restore, applies beside it.
"""

from __future__ import annotations

import itertools
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from dataclasses import replace

from ...engine.history_label import USUAL, policy_of
from ...errors import LabelError
from ...lib.timestamps import day_of
from ...names import LABEL_HISTORY
from .branches import families, heads, latest, past_of, times_of
from .points import (
    BEFORE_RUN,
    NEVER_HEALTHY,
    PERIODIC,
    REMOVAL,
    RUN_MS,
    VERSION,
    Point,
    as_deployed,
    by_name,
    deployments,
    in_order,
    is_same_version,
    order_of,
)

_DAY_MS = 86400_000
PROTECTED_MS = 14 * _DAY_MS
# In the year 5138. Much later times have no date.
_LAST_MS = 10 ** 14
# So many old versions stay although none of them became healthy.
_MOST_FAILED = 10
_PERIOD_OF: dict[str, Callable[[int], object]] = {
    'hourly': lambda at: at // 3600_000, 'daily': lambda at: at // _DAY_MS,
    # The epoch began on a Thursday.
    'weekly': lambda at: (at // _DAY_MS + 3) // 7,
    'monthly': lambda at: day_of(at)[:7], 'yearly': lambda at: day_of(at)[:4]}


def wanted(points: Iterable[Point], now: int, keeps_unclear: bool = True) -> set[str]:
    """The ids of the points of one application that the fleet keeps.

    :param points: from all repositories. :param now: wall-clock milliseconds.
    :param keeps_unclear: False to leave out those that stay only because a rule was unclear, or
        for a log, which neither a full repository nor the one outside keeps.
    """
    points, found = in_order(points), set[str]()
    for family in families(points):
        past = past_of(points, family[-1], is_cut=False)
        corrected = [each if at == each.taken_at else replace(each, taken_at=at)
                     for each, at in zip(family, times_of(family))]
        # A point with a wrong time neither expires early, nor takes the place of another.
        for timed in [family] if corrected == family else [family, corrected]:
            found |= _of_family(timed, past, now, keeps_unclear)
    return found


def _of_family(points: Sequence[Point], past: Sequence[Point], now: int,
               keeps_unclear: bool) -> set[str]:
    """:param past: they and the points of their ancestors, whose rules also count."""
    since = min(now, points[-1].taken_at) - PROTECTED_MS
    found = last_ones(points) | {each.id for each in points
                                 if each.why not in (PERIODIC, VERSION, REMOVAL)
                                 if each.taken_at >= since and not _is_of_a_job(each, points, now)}
    found |= _evidence(past, now)
    if keeps_unclear:
        found |= _bases(points, now)
    periodic, states = [each for each in points if each.why == PERIODIC], _states(points)
    for last in _ruling(past, now):
        policy = _policy(last)
        if not policy and keeps_unclear:
            found.update(each.id for each in states if order_of(each) <= order_of(last))
        # Both, so that the data that a restore has replaced displaces no periodic point.
        for counted, (period, count) in itertools.product((periodic, states),
                                                          (policy or USUAL).items()):
            newest = {_PERIOD_OF[period](each.taken_at): each.id for each in counted}
            found.update(list(newest.values())[-count:])
    if (last_good := latest(past, points[-1])) is not None:
        found.add(last_good.id)
    return found | _versions(points, [each for each in points
                                      if each.id in found and each.has_data], since)


def _is_of_a_job(point: Point, points: Sequence[Point], now: int) -> bool:
    """Whether a day has passed since a one-off container that no deployment has followed."""
    return point.why == BEFORE_RUN and point.ran_at > 0 and point.ran_at + _DAY_MS < min(
        now, points[-1].taken_at) and not any(
            each.deployment > point.deployment and each.taken_at < point.ran_at + RUN_MS
            for each in points)


def _states(points: Sequence[Point]) -> list[Point]:
    """The periodic points, and those that stand for one: data that has a point gets no other while
    it does not change (points.is_due).
    """
    covered = {(each.branch, each.generation) for each in points if each.why == PERIODIC}
    return [each for each in points if each.why == PERIODIC or (
        each.has_data and each.generation and (each.branch, each.generation) not in covered)]


def _bases(points: Sequence[Point], now: int) -> set[str]:
    """The ids of the points that exact restores need. Each serves the time up to the next one."""
    with_data, end = [each for each in points if each.has_data], min(now, points[-1].taken_at)
    return {each.id for each, following in zip(with_data, with_data[1:])
            if each.streams and following.taken_at > end - each.log_keep_s * 1000}


def _versions(points: Sequence[Point], with_data: Sequence[Point], since: int) -> set[str]:
    """The ids of the recent versions, of those up to the last healthy one before the present one,
    and of those that points with data need.
    """
    runs, found = deployments(points), []
    healthy = [index for index, run in enumerate(runs[:-1]) if run[-1].health != NEVER_HEALTHY
               if not is_same_version(run[-1], runs[-1][-1])]
    first = min(len(runs) - 2, max([len(runs) - _MOST_FAILED, *healthy[-1:]]))
    needed = {(each.deployment, each.release) for each in with_data}
    for index, run in enumerate(runs):
        if index >= first or index in healthy[-1:] or runs[index + 1][0].taken_at >= since or any(
                (each.deployment, each.release) in needed for each in run):
            found += [as_deployed(run), run[-1], *(each for each in run if not each.step)]
    versions = [each for run in runs for each in run]
    composed = {(each.release, each.composed): each for each in reversed(versions)}
    found += [composed[key] for each in (*found, *with_data)
              if each.step and (key := (each.release, each.composed)) in composed]
    # Each branch needs a point that names its parent.
    found += [each for each in heads(versions).values() if each.branch]
    return {each.id for each in found}


def last_ones(points: Iterable[Point]) -> set[str]:
    """The ids of the newest point, the newest with data and the newest version of each
    application, and of each of its other branches. Nothing removes them.
    """
    found = set[str]()
    for family in (family for each in _by_name(points) for family in families(each)):
        found.update({each.has_data or each.why: each.id for each in family}.values())
    return found


def expired(stored: Collection[Point], everywhere: Iterable[Point], now: int,
            keeps_unclear: bool = True) -> set[str]:
    """The ids of the points that one repository no longer needs.

    :param everywhere: the points of the other repositories, as far as they are known.
    """
    own, kept = {each.id for each in stored}, last_ones(stored)
    for points in _by_name((*everywhere, *stored)):
        # The other repositories may be lost, so this one keeps its own evidence.
        kept |= wanted(points, now, keeps_unclear) | _evidence(
            [each for each in points if each.id in own or each.sets_policy], now)
    return own - kept


def long_expired(arrivals: Mapping[Point, int], now: int, min_age_ms: int) -> set[Point]:
    """The points to remove from a repository in which any point may be forged: those that have
    expired, and had already expired a minimum age ago, by the points of that time alone.

    :param arrivals: {point: the time by which it had arrived, or 0 to believe its own}.
    """
    then, found = now - min_age_ms, set[Point]()
    for points in by_name(arrivals).values():
        young = {each for each in points if max(each.taken_at, arrivals[each]) >= then}
        releases = {each.release for each in young}
        # Until nothing changes, or the next run would remove more.
        while True:
            left = [each for each in points if each not in found]
            old = [each for each in left if each not in young]
            kept = _kept(old, then) | _kept(left, now)
            gone = {each for each in old if each.id not in kept
                    if each.why != VERSION or each.release not in releases}
            if not gone:
                break
            found |= gone
    return found


def _kept(points: Sequence[Point], now: int) -> set[str]:
    """The ids that have not expired. A point does not hide another one with the same id."""
    taken, real_ids, distinct = {each.id for each in points}, dict[str, str](), []
    spare = (ident for ident in map(str, itertools.count()) if ident not in taken)
    for each in points:
        ident = next(spare) if each.id in real_ids else each.id
        real_ids[ident] = each.id
        distinct.append(replace(each, id=ident, taken_at=min(each.taken_at, _LAST_MS)))
    return {real_ids[ident] for ident in real_ids.keys() - expired(distinct, (), now)}


def evicted(stored: Sequence[Point], sizes: Mapping[str, int], excess: int) -> set[str]:
    """The ids of the points to remove next from a repository that is ``excess`` bytes too large:
    first those that no valid rule keeps, then the oldest periodic ones. Empty if only last points
    are left.

    :param sizes: {id: the bytes that it has added}. Removing it may free fewer.
    """
    now = max((each.taken_at for each in stored), default=0)
    spare = expired(stored, (), now, keeps_unclear=False)
    evidence = {ident for points in _by_name(stored) for ident in _evidence(points, now)}
    last, found = last_ones(stored), set[str]()
    # A version may belong to data in another repository.
    spare &= {each.id for each in stored if each.has_data}
    for each in sorted(stored, key=lambda each: (each.id in evidence, each.id not in spare,
                                                 each.why != PERIODIC, each.taken_at)):
        if excess > 0 and each.id not in last:
            found.add(each.id)
            excess -= sizes.get(each.id, 0)
    return found


def _by_name(points: Iterable[Point]) -> Iterable[list[Point]]:
    return by_name(in_order(points)).values()


def _last_change(points: Sequence[Point], now: int) -> int:
    """The index of the point with which a person last changed the rule, or 0."""
    # A point from a clock that was ahead would otherwise end the rules that came after it.
    return max((index for index, each in enumerate(points)
                if each.sets_policy and (each.step or each.taken_at <= now)), default=0)


def _ruling(points: Sequence[Point], now: int) -> Iterable[Point]:
    """The newest point of each rule that applies. :param points: oldest first."""
    return {each.policy: each for each in points[_last_change(points, now):]}.values()


def _evidence(points: Sequence[Point], now: int) -> set[str]:
    """The ids of the points without which a rule would be forgotten, or would apply again."""
    def keeps_more(point: Point) -> bool:
        policy, present = _policy(point), _policy(points[-1])
        return not policy or any(count > present.get(period, 0) for period, count in policy.items())

    change = _last_change(points, now)
    found = {each.id for each in _ruling(points, now) if keeps_more(each)}
    return found | {points[change].id} if change else found


def _policy(point: Point) -> Mapping[str, int]:
    """Empty if the rule is unclear, or if a newer version has written it."""
    try:
        return policy_of({LABEL_HISTORY: point.policy}) or USUAL
    except LabelError:
        return {}
