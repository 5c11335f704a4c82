# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The repository outside the fleet. It may never be pruned, so not all of it is remembered."""

from __future__ import annotations

import heapq
from collections.abc import Callable, Collection, Iterator

from ...errors import HistoryError
from . import lineage, retention
from .points import Point, in_order, point_in
from .repository import Repository
from .restic import Location, Restic, Snapshot

# So many expired points are remembered, and so many more are read before some are left out.
SPARE = 500
# So many points up to a time are recalled, because some may belong to another branch.
_NEAR = 50


class Archive(Repository):
    """Its listing has the points that retention wants, and the newest others.

    ``unlisted``: the number of the other points. ``watched``: keys that are never left out.
    ``lineages``: those that its snapshots have.

    :param is_local: whether this host has a key. It would otherwise be sent again.
    :param now: returns wall-clock milliseconds.
    """

    def __init__(self, restic: Restic, where: Callable[[], Location], fleet: str,
                 is_local: Callable[[str], bool], now: Callable[[], int]) -> None:
        super().__init__(restic, where, fleet)
        self._is_local = is_local
        self._now = now
        self.watched: Collection[str] = ()
        self.lineages: Collection[str] = ()
        self.unlisted, self._lists_all_data = 0, True

    def scan(self, **tags: str) -> Iterator[Snapshot]:
        """All snapshots of this fleet that have these tags."""
        return self._restic.scan(self.where(), {**self.tags, **tags})

    def _is_pinned(self, key: str) -> bool:
        return key in self.watched or self._is_local(key)

    def _list(self) -> list[Snapshot]:
        points: dict[str, tuple[Point, list[Snapshot]]] = {}
        images: list[Snapshot] = []
        lineages = set()
        most, unlisted, lists_all_data = 2 * SPARE, 0, True
        for each in self.scan():
            if (point := point_in(each.tags)) is not None:
                points.setdefault(point.id, (point, []))[1].append(each)
            elif 'image' in each.tags and len(images) < SPARE:
                images.append(each)
            elif lineage.TAG in each.tags:
                lineages.add(each.tags[lineage.TAG])
            if len(points) > most:
                for surplus in self._surplus([entry[0] for entry in points.values()]):
                    del points[surplus.id]
                    unlisted, lists_all_data = unlisted + 1, lists_all_data and not surplus.has_data
                most = len(points) + SPARE
        if len(images) == SPARE:
            needed = {key for entry in points.values() for key in entry[0].images}
            known = {each.id for each in images}
            images += [each for each in self.scan()
                       if (key := each.tags.get('image')) and each.id not in known
                       if key in needed or self._is_pinned(key)]
        self.unlisted, self._lists_all_data, self.lineages = unlisted, lists_all_data, lineages
        return [*images, *(each for entry in points.values() for each in entry[1])]

    def _surplus(self, points: list[Point]) -> list[Point]:
        expired = retention.expired(points, (), self._now(), keeps_unclear=False)
        return sorted((each for each in points if each.id in expired
                       if not self._is_pinned(each.id)), key=lambda each: each.has_data)[:-SPARE]

    def recall(self, name: str, ident: str, moment: int) -> list[Point]:
        """The points of an application whose id begins with ``ident``, or else the last ones up to
        a wall-clock millisecond; and their versions. Also finds those that are not listed.
        """
        def points(**tags: str) -> Iterator[Point]:
            return filter(None, (point_in(each.tags) for each in self.scan(name=name, **tags)))

        found = heapq.nlargest(_NEAR, (each for each in points() if (
            each.id.startswith(ident) if ident else each.is_complete and each.taken_at <= moment)),
            key=lambda each: each.taken_at)
        if not found:
            return []
        releases, at = {each.release for each in found}, found[0].taken_at
        return in_order([*found, *heapq.nsmallest(SPARE, (
            each for each in points(**{'with': 'none'}) if each.release in releases),
            key=lambda each: abs(each.taken_at - at))])

    def restore(self, key: str, folder: str, progress: Callable[[int], object] = bool) -> None:
        """Write a point or an image into a folder, from any snapshot of it that can be read."""
        failure, tried = HistoryError('it no longer has %s' % key), set()
        for ident in self._candidates(key):
            if ident not in tried:
                tried.add(ident)
                try:
                    self._restic.restore(self.where(), ident, folder, progress)
                    return
                except HistoryError as exc:
                    failure = exc
        raise failure

    def _candidates(self, key: str) -> Iterator[str]:
        yield from self.ids([key])
        for tag in ('id', 'image'):
            yield from [each.id for each in self.scan(**{tag: key})]

    def delete(self, name: str) -> None:
        """Remove all points of an application, and the images that only they need."""
        idents, own, others = [], set[str](), set[str]()
        for each in self.scan():
            if (point := point_in(each.tags)) is not None:
                idents += [each.id] * (point.name == name)
                (own if point.name == name else others).update(point.images)
        idents += [each.id for key in own - others for each in self.scan(image=key)]
        if idents:
            self._restic.forget(self.where(), idents, waits=True)
        # Also without any, because the last prune may have failed.
        self._restic.prune(self.where(), True, waits=True)

    def expire(self) -> None:
        """Remove the points that have expired by its own points alone: after a fire, those of the
        hosts do not count.
        """
        is_changed = False
        while True:
            with self._listing:
                points, unlisted, has_all_data = self.points(), self.unlisted, self._lists_all_data
                images = self.images()
            expired = retention.expired(points, (), self._now())
            if unlisted:
                # Points that are not listed may need any image and any version.
                expired &= {each.id for each in points if each.has_data or has_all_data}
            else:
                expired |= images - {key for each in points if each.id not in expired
                                     for key in each.images}
            if not expired:
                break
            self._restic.forget(self.where(), self.ids(expired))
            self.refresh()
            is_changed = True
        if is_changed:
            self._restic.prune(self.where(), False)
