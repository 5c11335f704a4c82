# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The restore points and images of this fleet in one repository of restic."""

from __future__ import annotations

import threading
from collections.abc import Callable, Collection, Sequence
from dataclasses import replace

from ...errors import HistoryError, NoRepository
from .points import Point, in_order, point_in
from .restic import Location, Restic, Snapshot


def key_of(snapshot: Snapshot) -> str:
    """The id of the point or the key of the image in a snapshot; '' for what a newer version has
    stored.
    """
    return snapshot.tags['id'] if point_in(snapshot.tags) else snapshot.tags.get('image', '')


class Repository:
    """Remembers its last listing, because each run of restic takes most of a second.

    Methods that run restic raise HistoryError. ``is_listed``: whether ``refresh`` has succeeded.

    :param fleet: only snapshots with this tag are seen, so no others are ever removed.
    :param unfinished: returns the tags ``attempt`` of snapshots that may be incomplete.
    """

    def __init__(self, restic: Restic, where: Callable[[], Location], fleet: str,
                 unfinished: Callable[[], Collection[str]] = tuple) -> None:
        self._restic = restic
        self.where = where
        self.tags = {'fleet': fleet}
        self._unfinished = unfinished
        self._snapshots: dict[str, list[Snapshot]] = {}
        # By application, and all of them under ''.
        self._points: dict[str, list[Point]] = {}
        self._image_sizes: dict[str, int] = {}
        # Otherwise an older listing could replace a newer one.
        self._listing = threading.Lock()
        self.incomplete: list[str] = []
        self.is_listed = self.exists = False

    def refresh(self) -> None:
        """List it again. :raises NoRepository: it does not exist, and is now known to be empty."""
        with self._listing:
            try:
                self._note(self._list())
            except NoRepository:
                self.clear()
                raise

    def _list(self) -> list[Snapshot]:
        return self._restic.snapshots(self.where(), self.tags)

    def clear(self) -> None:
        """Note that it does not exist."""
        self._note([])
        self.exists = False

    def _note(self, listed: list[Snapshot]) -> None:
        found: dict[str, list[Snapshot]] = {}
        unfinished = self._unfinished()
        self.incomplete = [each.id for each in listed if each.tags.get('attempt', '') in unfinished]
        for each in listed:
            if key_of(each) and each.id not in self.incomplete:
                found.setdefault(key_of(each), []).append(each)
        points: dict[str, list[Point]] = {}
        for point in in_order(filter(None, (point_in(each[0].tags) for each in found.values()))):
            for name in ('', point.name):
                points.setdefault(name, []).append(point)
        self._image_sizes = {key: each[0].size for key, each in found.items()
                             if 'image' in each[0].tags}
        self._snapshots, self._points, self.is_listed, self.exists = found, points, True, True

    def points(self, name: str = '') -> list[Point]:
        """The points of an application or of all, oldest first."""
        return list(self._points.get(name, ()))

    def images(self) -> set[str]:
        """The keys of its images."""
        return set(self._image_sizes)

    def sizes(self) -> dict[str, int]:
        """{key: the bytes that it has added}."""
        return {key: each[0].added for key, each in self._snapshots.items()}

    def image_sizes(self) -> dict[str, int]:
        """{key of an image: the bytes of its file}."""
        return dict(self._image_sizes)

    def has(self, key: str) -> bool:
        """Whether it has the point or image with this key."""
        return key in self._snapshots

    def ids(self, keys: Collection[str]) -> list[str]:
        """The ids of all snapshots with these keys."""
        return [each.id for key in sorted(keys) for each in self._snapshots.get(key, ())]

    def restore(self, key: str, folder: str, progress: Callable[[int], object] = bool) -> None:
        """Write a point or an image into a folder."""
        self._restic.restore(self.where(), self._snapshot(key), folder, progress)

    def send(self, keys: Collection[str], other: Repository) -> None:
        """Copy points and images to another repository."""
        self._restic.copy(self.where(), other.where(), [self._snapshot(key) for key in keys])
        other.refresh()
        if lacking := [key for key in keys if not other.has(key)]:
            raise HistoryError('restic copy has left out %s' % lacking[0])

    def take(self, parcel: Location, passwords: Sequence[str]) -> None:
        """Copy all that ``export`` has written. Call ``refresh`` afterwards.

        :param passwords: those that the parcel may have instead of its own.
        """
        parcel = next((each for password in passwords if password != parcel.password
                       if self._restic.key_of(each := replace(parcel, password=password))), parcel)
        # restic's cache of the parcel is deleted with it.
        self._restic.copy(parcel, replace(self.where(), scratch=parcel.scratch), ())

    def export(self, keys: Collection[str], where: Location) -> None:
        """Copy points and images into a new repository."""
        self._restic.export(self.where(), where, [self._snapshot(key) for key in keys])

    def remove(self, points: Collection[str], is_full: bool = False) -> None:
        """Remove points by their ids, and images that no point needs.

        :param is_full: as for Restic.prune.
        """
        needed = {key for each in self.points() if each.id not in points for key in each.images}
        keys = {*points, *self.images() - needed}
        if keys:
            self._restic.forget(self.where(), self.ids(keys))
            self.refresh()
            self._restic.prune(self.where(), is_full)

    def _snapshot(self, key: str) -> str:
        found = self._snapshots.get(key)
        if not found:
            raise HistoryError('it no longer has %s' % key)
        return found[0].id
