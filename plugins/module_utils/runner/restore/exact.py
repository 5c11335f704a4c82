# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""To which seconds can an application be restored, and from which point? Pure.

``points`` are those of the application, in order. ``spans`` are its stored logs. Times are
wall-clock milliseconds.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from datetime import tzinfo

from ...cluster.streams import Span, confirmed_times, continuation
from ...data.history.branches import past_of
from ...data.history.points import Point, streams_of
from ...errors import HistoryError
from ...lib.moments import moment_of
from ...lib.timestamps import time_of
from ...names import LABEL_HISTORY, LABEL_WAL
from ...notation import point_id_in
from ...rpc.history import COPY
from .choice import Choice, for_restore, is_latest


def _continued(points: Sequence[Point], spans: Sequence[Span]) -> Iterator[tuple[int, int, Point]]:
    """The first and the last time that all databases of a point can reach, by their own clock."""
    for point in points:
        streams = streams_of(point)
        chains = [continuation(each, spans) for each in streams]
        if chains and all(chains):
            first, last = max(each.at for each in streams), min(
                each[-1].complete_at for each in chains)
            if first <= last:
                yield first, last, point


def _bases(points: Sequence[Point], spans: Sequence[Span]) -> list[tuple[int, int, Point]]:
    """The same, without the times that may be from a wrong clock."""
    timed = []
    for first, last, point in _continued(points, spans):
        starts, ends = zip(*(confirmed_times(each, spans) for each in streams_of(point)))
        first, last = max(first, *starts), min(last, *ends)
        if first <= last:
            timed.append((first, last, point, [each.id for each in streams_of(point)]))
    # All clocks may have been ahead. But a run of a server has ended before its next one begins.
    return [(first, min([last, *(begins for begins, _last, _point, others in timed[number + 1:]
                                 if others != idents and begins > first)]), point)
            for number, (first, last, point, idents) in enumerate(timed)]


def ranges(points: Sequence[Point], spans: Sequence[Span]) -> list[tuple[int, int]]:
    """The first and the last time of each range without a gap, oldest first."""
    found: list[tuple[int, int]] = []
    for first, last in sorted(each[:2] for each in _bases(points, spans)):
        if found and first <= found[-1][1]:
            found[-1] = (found[-1][0], max(found[-1][1], last))
        else:
            found.append((first, last))
    return found


def _data_at(point: Point) -> int:
    """An unchanged copy is renewed with a later time, but its streams keep theirs."""
    return max((each.at for each in streams_of(point)), default=point.taken_at)


def for_exact(name: str, points: Sequence[Point], head: Point | None, spans: Sequence[Span],
              to: str, now: int, zone: tzinfo, copy: Point | None) -> tuple[Choice, int]:
    """As ``choose``, but "latest" follows the rules of ``for_restore`` for branches."""
    latest = for_restore(name, points, head, to, now, zone) if is_latest(to) else None
    if latest and head and latest.point.id == head.restored:
        # The log of that point leads to the data that the restore has replaced.
        raise HistoryError('Application %s has no point since its last restore' % name,
                           'Choose a time that "ringfleet history %s" shows.' % name)
    own = past_of(points, latest.point) if latest else points
    base, until = choose(name, own, spans, to, now, zone, copy)
    found = for_restore(name, points, head, base.id, now, zone)
    return replace(found, other=latest.other if latest else None), until


def choose(name: str, points: Sequence[Point], spans: Sequence[Span], to: str, now: int,
           zone: tzinfo, copy: Point | None = None) -> tuple[Point, int]:
    """The newest point whose log reaches a time, and that time.

    :param copy: the newest standby copy.
    :raises HistoryError: none does, or "latest" would pass over newer data.
    """
    if point_id_in(to) or to.strip().lower() == COPY:
        raise HistoryError('An exact restore needs a time, not a point',
                           'Write for example "14:03:27", or "latest" for the end of the log.')
    continued = list(_continued(points, spans))
    if not continued:
        raise HistoryError('Application %s has no restore point that a stored log continues' % name,
                           'A PostgreSQL needs the label %s, without %s=off; "ringfleet status" '
                           'shows what else is missing. Without --exact, a point is restored.'
                           % (LABEL_WAL, LABEL_HISTORY))
    moment = continued[-1][1] if is_latest(to) else moment_of(to, now, zone)
    newest = next(each for each in reversed(points) if each.has_data)
    for rival, called in ((copy, COPY), (newest, newest.id)):
        if rival and is_latest(to) and _data_at(rival) > moment:
            raise HistoryError(
                'The log of %s ends at %s, but its data of %s is newer' % (
                    name, time_of(moment), time_of(rival.taken_at)),
                'Write --to %s without --exact, or --to "%s".' % (called, time_of(moment)))
    if is_latest(to):
        return continued[-1][2], moment
    if not (bases := _bases(points, spans)):
        raise HistoryError(
            'The times in the log of %s are in doubt: the clock of its host differed from those '
            'of its backup hosts' % name, 'Write --to latest, or leave out --exact.')
    for first, last, point in reversed(bases):
        # The last second of a range is incomplete, but "history" shows it.
        if first <= moment and moment // 1000 <= last // 1000:
            return point, min(moment, last)
    before = max((last for _first, last, _point in bases if last < moment), default=0)
    after = min((first for first, _last, _point in bases if first > moment), default=0)
    cause = ('has a gap between %s and %s' % (time_of(before), time_of(after)) if before and after
             else 'ends at %s' % time_of(before) if before else 'begins at %s' % time_of(after))
    raise HistoryError(
        'Application %s cannot be restored to %s: its log %s' % (name, time_of(moment), cause),
        'Choose a time that "ringfleet history %s" shows, or leave out --exact.' % name)
