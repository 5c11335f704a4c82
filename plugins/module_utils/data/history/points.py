# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Restore points, and the tags under which restic stores them. Pure."""

from __future__ import annotations

import hashlib
import json
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, fields

from ...from_dict import FromDict

# Why a point was made. These have data:
PERIODIC, MANUAL = 'hourly', 'manual'
BEFORE_DEPLOYMENT, BEFORE_OTHER_DATA, BEFORE_RESTORE = 'deployment', 'other-data', 'restore'
# These have none. They record a deployment, and that a person has removed the application.
VERSION, REMOVAL = 'version', 'removal'
# The place of the repository outside the fleet. No host can have this name.
OFFSITE = '(offsite)'
_HOUR_MS = 3600_000


@dataclass(frozen=True)
class Point(FromDict):
    """An application at one moment.

    ``taken_at``: wall-clock millisecond of ``host``, which ran it. ``release``: a hash of what was
    deployed. ``version``: its images, for people. ``images``: their keys. ``size``: bytes of the
    data. ``policy``: as history_label.rule_of. ``needs_data``: the application has data.
    ``sets_policy``: with this VERSION, a person has changed the label to a valid rule.
    """

    id: str
    name: str
    why: str = PERIODIC
    taken_at: int = 0
    host: str = ''
    release: str = ''
    version: str = ''
    images: tuple[str, ...] = ()
    size: int = 0
    policy: str = ''
    needs_data: bool = False
    sets_policy: bool = False

    @property
    def has_data(self) -> bool:
        """Whether it contains the data of its application."""
        return self.why not in (VERSION, REMOVAL)

    @property
    def is_complete(self) -> bool:
        """Whether it is enough to bring its application back."""
        return self.has_data or bool(self.release) and not self.needs_data


def new_id(*parts: object) -> str:
    """The id of a point. All hosts that have the same copy compute the same one."""
    return hashlib.sha256(json.dumps(parts).encode()).hexdigest()[:8]


def image_key(name: str, layers: Sequence[str]) -> str:
    """The key under which an image is stored. Its id differs between Docker's image stores,
    and two targets of one build may have the same layers.
    """
    return hashlib.sha256(' '.join((name, *layers)).encode()).hexdigest()[:16]


def tags_of(point: Point) -> dict[str, str]:
    """The tags of a point. People select snapshots by ``name``, ``id`` and ``with``."""
    found = {key: str(value) for key, value in point.to_dict().items()}
    return {**found, 'images': '+'.join(point.images), 'with': 'data' if point.has_data else 'none'}


def point_in(tags: Mapping[str, str]) -> Point | None:
    """The point of a snapshot; None if it is something else."""
    # Older versions do not write this tag.
    tags = {'sets_policy': 'False', **tags}
    if not {each.name for each in fields(Point)} <= tags.keys():
        return None
    if not (tags['taken_at'].isdecimal() and tags['size'].isdecimal()):
        return None
    return Point.from_dict({
        **tags, 'taken_at': int(tags['taken_at']), 'size': int(tags['size']),
        'images': list(filter(None, tags['images'].split('+'))),
        'needs_data': tags['needs_data'] == 'True', 'sets_policy': tags['sets_policy'] == 'True'})


def in_order(points: Iterable[Point]) -> list[Point]:
    """The points without repetitions, oldest first."""
    return sorted({each.id: each for each in points}.values(),
                  key=lambda each: (each.taken_at, each.id))


def deployments(points: Iterable[Point]) -> list[list[Point]]:
    """The VERSION points of each deployment of one application, oldest first. Each host that runs
    a version records it.
    """
    found: list[list[Point]] = []
    for each in in_order(point for point in points if point.why == VERSION):
        if found and found[-1][0].release == each.release:
            found[-1].append(each)
        else:
            found.append([each])
    return found


def is_due(copy: Point, stored: Iterable[Point], now: int) -> bool:
    """Whether a standby copy becomes a periodic point.

    :param stored: of its application. :param now: wall-clock milliseconds.
    """
    before = in_order(each for each in stored if each.has_data)
    if not before:
        return True
    if any(each.id == copy.id for each in before):
        return False
    last = before[-1]
    # After a change of version or data, the newest point must not be the state before that.
    is_continued = last.why in (PERIODIC, MANUAL) and last.release == copy.release
    # If the application was stopped, no copy follows in the next hour.
    is_last = now - copy.taken_at > 2 * _HOUR_MS and copy.taken_at > last.taken_at
    return not is_continued or is_last or last.taken_at // _HOUR_MS != copy.taken_at // _HOUR_MS
