# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Names the versions of an application for people. Pure."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence

from .points import Point


class VersionLabels:
    """An index for points.is_same_version, because there may be thousands of versions.

    :param versions: one point of each deployment, oldest first.
    """

    def __init__(self, versions: Sequence[Point]) -> None:
        self._versions = versions
        self._alike = Counter(each.version for each in versions)
        self._numbers: dict[tuple[str, ...], list[int]] = {}
        for number, each in enumerate(versions):
            own = ('digest', each.digest) if each.digest else ('only release', each.release)
            for key in (own, ('release', each.release)):
                self._numbers.setdefault((each.version, *key), []).append(number)

    def of(self, point: Point) -> str:
        """The images of a point. If several versions have these, also the id of its own."""
        keys = [('digest', point.digest), ('only release', point.release)] if point.digest else [
            ('release', point.release)]
        same = [found for key in keys if (found := self._numbers.get((point.version, *key)))]
        if not 0 < sum(map(len, same)) < self._alike[point.version]:
            return point.version
        return '%s (%s)' % (point.version, self._versions[min(each[0] for each in same)].id)
