# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which points are the past of an application, and which belong to another branch? Pure.

``points`` are those of one application, in order. ``head`` is the last step of a branch.
"""

from __future__ import annotations

import bisect
from collections.abc import Sequence
from dataclasses import dataclass

from .points import CONTINUED, FRESH, RECOVERED, Point, deployments, order_of

# No trial of a recovery lasts so long.
_TRIAL_MS = 14 * 86400_000
# Clocks of hosts may differ by this much.
SKEW_MS = 300_000


@dataclass(frozen=True)
class Branch:
    """``past``: the points that lead to ``head``. ``other``: the newest point that another branch
    has and this one never had. ``is_in_doubt``: a person must choose between them.
    """

    head: Point
    past: Sequence[Point]
    other: Point | None = None
    is_in_doubt: bool = False


def heads(points: Sequence[Point]) -> dict[str, Point]:
    """The last point of each branch."""
    return {each.branch: each for each in points}


def past_of(points: Sequence[Point], head: Point, is_cut: bool = True) -> list[Point]:
    """The points of a branch and of its ancestors. :param is_cut: these only up to the fork."""
    known, forks, last = heads(points), {}, head
    while last.branch and last.parent < last.branch:
        forks[last.parent] = last.fork
        last = known.get(last.parent, Point('', last.name))
    return [each for each in points if each.branch == head.branch or each.branch in forks and (
        each.step <= forks[each.branch] or not is_cut)]


def can_replace(point: Point, head: Point) -> bool:
    """Whether a point is enough for an application. One from before it had any data is not."""
    return point.has_data if head.needs_data else point.is_complete


def latest(past: Sequence[Point], head: Point) -> Point | None:
    """The newest point that can bring an application back. After a restore, that is the restored
    point until another one is made.
    """
    last = next((each for each in reversed(past) if can_replace(each, head)), None)
    if head.restored and last is not None and (
            last.branch != head.branch or last.step < head.data_since):
        return next((each for each in past if each.id == head.restored), last)
    return last


def with_compose_files(points: Sequence[Point], point: Point) -> Point | None:
    """The point that has the Compose files of a point as they were deployed. Its own may already
    be those of the next version.
    """
    firsts = [each for run in deployments(past_of(points, point)) for each in [
        one for one in run if (one.release, one.composed) == (point.release, point.composed)][:1]]
    # Without a step, the same release may have been deployed several times.
    earlier = [each for each in firsts if not each.previous and order_of(each) <= order_of(point)]
    return earlier[-1] if earlier and not point.composed else next(iter(firsts), None)


def branch_of(points: Sequence[Point], head: Point | None, now: int) -> Branch:
    """The Branch that an application is on. There must be points.

    :param head: from its timeline; None if this fleet has never had it. Then only clocks tell
        which branch was the last one. :param now: wall-clock milliseconds.
    """
    known, is_guessed = heads(points), head is None
    if head is None:
        ended = {each.parent for each in known.values() if each.origin == CONTINUED}
        head = max((each for each in known.values() if each.branch not in ended),
                   key=lambda each: each.taken_at, default=points[-1])
    past = past_of(points, head)
    own = _family(known, head)
    others = list({each.branch: each for each in points
                   if each.is_complete and each.branch not in own}.values())
    if is_guessed and _may_be_a_trial(points, head):
        parent = branch_of([each for each in points if each.branch != head.branch], None, now)
        real, tried = latest(parent.past, parent.head), latest(past, head)
        if parent.is_in_doubt:
            # That may be an earlier trial.
            real = parent.other
        if real is not None and tried is not None:
            is_same = tried.branch != head.branch or (
                not tried.has_data and tried.digest == real.digest)
            return parent if is_same else Branch(head, past, real, True)
    # A point from the future shows that a clock was wrong.
    rivals = [each for each in others if each.has_data]
    if not (is_guessed and head.taken_at > now + SKEW_MS):
        rivals = [each for each in rivals if head.origin == FRESH
                  if each.branch < head.branch or each.taken_at > now + SKEW_MS]
    others = [each for each in others if each.has_data and each.id != head.restored]
    return Branch(head, past, max(rivals or others, key=lambda each: each.taken_at, default=None),
                  bool(rivals))


def _may_be_a_trial(points: Sequence[Point], head: Point) -> bool:
    parent = heads(points).get(head.parent)
    if head.origin != RECOVERED or parent is None:
        return False
    first = next(each for each in points if each.branch == head.branch)
    return head.taken_at - max(first.taken_at, parent.taken_at) < _TRIAL_MS


def _family(known: dict[str, Point], head: Point) -> set[str]:
    """A branch, and those that it only continues."""
    found = {head.branch}
    while head.origin == CONTINUED and head.parent in known and head.parent not in found:
        head = known[head.parent]
        found.add(head.branch)
    return found


def families(points: Sequence[Point]) -> list[list[Point]]:
    """The groups of points within which a newer one may replace an older one. Neither an empty
    database nor a trial displaces the points of the real application.
    """
    with_data = {each.branch for each in points if each.has_data}
    found: dict[str, list[Point]] = {}
    for branch, head in heads(points).items():
        continues = head.origin == CONTINUED or (
            head.origin == FRESH and head.parent not in with_data)
        before = found.pop(head.parent, []) if continues else []
        found[branch] = before + [each for each in points if each.branch == branch]
    return list(found.values())


def times_of(points: Sequence[Point]) -> list[int]:
    """The time of each point, in wall-clock milliseconds. A time that contradicts the order of
    most others is from a wrong clock. It is replaced by the next one that fits.
    """
    # The longest subsequence whose times do not fall, searched from the end. Of two such
    # subsequences, this finds the later times.
    tails: list[int] = []
    ends: list[int] = []
    following: dict[int, int | None] = {}
    for index in reversed(range(len(points))):
        length = bisect.bisect_right(tails, -points[index].taken_at)
        following[index] = ends[length - 1] if length else None
        tails[length:length + 1], ends[length:length + 1] = [-points[index].taken_at], [index]
    found, fitting, last = [], ends[-1] if ends else None, 0
    for index, point in enumerate(points):
        if index == fitting:
            fitting, last = following[index], point.taken_at
        upper = last if fitting is None else points[fitting].taken_at
        fits = last - SKEW_MS <= point.taken_at <= upper + SKEW_MS
        found.append(point.taken_at if fits else upper)
    return found
