# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Restore points, and the tags under which restic stores them. Pure."""

from __future__ import annotations

import hashlib
import json
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, fields
from typing import Any

from ...cluster.streams import Span, Stream, continuation
from ...from_dict import FromDict

# Why a point was made. These have data:
PERIODIC, MANUAL = 'hourly', 'manual'
BEFORE_DEPLOYMENT, BEFORE_OTHER_DATA, BEFORE_RESTORE = 'deployment', 'other-data', 'restore'
# No copy follows it, for example because the data is gone. Or a person has chosen this copy.
LAST_COPY = 'last-copy'
# Before "compose run" with an image or variables that are not deployed.
BEFORE_RUN = 'run'
# Such a run is a step of a deployment that brings them so soon.
RUN_MS = 3600_000
# These have none. They record a deployment, and that a person has removed the application.
VERSION, REMOVAL = 'version', 'removal'
# The place of the repository outside the fleet. No host can have this name.
# Begins Point.restored if only a part of that point was restored.
PART_OF = 'part-of-'
OFFSITE = '(offsite)'
# Point.health. Without a record, it is ''.
HEALTHY, NEVER_HEALTHY = 'healthy', 'never healthy'
# Point.origin: it has begun with other data; from a point of another fleet; with its parent's
# data, or with data that a person has accepted in its place.
FRESH, RECOVERED, CONTINUED = 'fresh', 'recovered', 'continued'
_POSITION = ('branch', 'origin', 'parent', 'fork', 'step', 'deployment', 'previous',
             'composed', 'active_since', 'data_since', 'restored', 'digest')
# The tags that each point has. The others are left out if they are empty.
_REQUIRED = frozenset(('id', 'name', 'why', 'taken_at', 'host', 'release', 'version', 'images',
                       'size', 'policy', 'needs_data'))
_HOUR_MS = 3600_000


@dataclass(frozen=True)
class Point(FromDict):
    """An application at one moment.

    ``taken_at``: wall-clock millisecond of ``host``, which ran it. ``release``: as
    release_of. ``version``: its images, for people. ``images``: their keys. ``size``: bytes of the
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
    # For people: the mounted folders that it lacks, although they may have its data.
    unsaved: str = ''
    # As ``streams_of`` reads them, and for how long their logs are kept.
    streams: str = ''
    log_keep_s: int = 0
    # The containers that were down after a failure, separated by "+".
    failed: str = ''
    # Only with BEFORE_RUN: when the run began, and its data.version.marks_of, separated by "+".
    ran_at: int = 0
    ran_with: str = ''

    # The other fields are from the timeline (timeline.py). Points before 1.12 have none of them.

    # Ids of branches sort by their beginning. It has left its ``parent`` at the step ``fork``.
    branch: str = ''
    origin: str = ''
    parent: str = ''
    fork: int = 0
    # The order within a branch: the step of the timeline, then the generation of the ledger.
    step: int = 0
    generation: int = 0
    # The first step of its version, and that of the version before.
    deployment: int = 0
    previous: int = 0
    # The step at which its Compose files were deployed; 0 for those that the fleet has found.
    composed: int = 0
    # The step from which this version may have changed the data.
    active_since: int = 0
    # The step at which a person last chose other data, and the id of its point if it had one.
    data_since: int = 0
    restored: str = ''
    # Version.digest, and the hash of the stored specification.
    digest: str = ''
    spec_hash: str = ''
    # Only without data. ``changes``: from the version before, for people.
    health: str = ''
    changes: str = ''
    # As in cluster.signatures.Signature.
    author: str = ''
    commit: str = ''

    @property
    def has_data(self) -> bool:
        """Whether it contains the data of its application."""
        return self.why not in (VERSION, REMOVAL)

    @property
    def position(self) -> dict[str, Any]:
        """The fields that data gets from the newest point of the timeline."""
        return {key: getattr(self, key) for key in _POSITION} if self.branch else {}

    @property
    def is_complete(self) -> bool:
        """Whether it is enough to bring its application back."""
        return self.has_data or bool(self.release) and not self.needs_data


def streams_text(streams: Sequence[Stream]) -> str:
    """The value of Point.streams."""
    return json.dumps([vars(each) for each in streams], separators=(',', ':')) if streams else ''


def streams_of(point: Point) -> list[Stream]:
    """The Streams that continue the databases of a point."""
    return [Stream.from_dict(each) for each in json.loads(point.streams or '[]')]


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
    found = {key: str(value) for key, value in vars(point).items() if value or key in _REQUIRED}
    return {**found, 'images': '+'.join(point.images), 'with': 'data' if point.has_data else 'none'}


def point_in(tags: Mapping[str, str]) -> Point | None:
    """The point of a snapshot; None if it is something else."""
    numbers = {each.name: tags.get(each.name, '0') for each in fields(Point) if each.type == 'int'}
    if not (tags.keys() >= _REQUIRED and all(map(str.isdecimal, numbers.values()))):
        return None
    return Point.from_dict({
        **tags, **{key: int(value) for key, value in numbers.items()},
        **{key: tags.get(key) == 'True' for key in ('needs_data', 'sets_policy')},
        'images': list(filter(None, tags['images'].split('+')))})


def order_of(point: Point) -> tuple[str, int, int, int, str]:
    """The key that sorts the points of an application. The clock orders only those before 1.12."""
    return point.branch, point.step, point.generation, point.taken_at, point.id


def in_order(points: Iterable[Point]) -> list[Point]:
    """The points without repetitions, oldest first."""
    return sorted({each.id: each for each in points}.values(), key=order_of)


def by_name(points: Iterable[Point]) -> dict[str, list[Point]]:
    """The points of each application, in the given order."""
    found: dict[str, list[Point]] = {}
    for each in points:
        found.setdefault(each.name, []).append(each)
    return found


def deployments(points: Iterable[Point]) -> list[list[Point]]:
    """The VERSION points of each deployment of one application, oldest first. A move, a change
    of its health and a renewed certificate each add one, so the last one is up to date.
    """
    found: list[list[Point]] = []
    for each in in_order(point for point in points if point.why == VERSION):
        if found and _is_same_deployment(found[-1][-1], each):
            found[-1].append(each)
        else:
            found.append([each])
    return found


def as_deployed(run: Sequence[Point]) -> Point:
    """The first point of a deployment that has all of it."""
    return next(each for each in run if each.digest == run[-1].digest)


def is_same_version(point: Point, other: Point) -> bool:
    """Whether two points have the same version, as far as both can tell."""
    if point.digest and other.digest:
        return point.digest == other.digest
    return point.release == other.release


def _is_same_deployment(before: Point, point: Point) -> bool:
    if not before.deployment:
        return before.release == point.release and not point.previous
    return before.deployment == point.deployment and before.branch in (point.branch, point.parent)


def _needs_base(stream: Stream, last: Point, spans: Sequence[Span]) -> bool:
    """Whether the stream of a copy is new since the last point, or has had a gap."""
    before = next((each for each in streams_of(last) if each.id == stream.id), None)
    if before is None:
        return True
    former, present = continuation(before, spans), continuation(stream, spans)
    # Without a former log, room may be short, and more points would make that worse.
    return bool(former and present) and former[-1] != present[-1]


def is_due(copy: Point, stored: Iterable[Point], now: int, spans: Sequence[Span] = ()) -> bool:
    """Whether a standby copy becomes a periodic point.

    :param stored, spans: of its application. :param now: wall-clock milliseconds.
    """
    before = in_order(each for each in stored if each.has_data and each.branch == copy.branch)
    if not before:
        return True
    if any(each.id == copy.id or each.generation == copy.generation > 0 for each in before):
        return False
    last = before[-1]
    # After a change of version or data, the newest point must not be the state before that.
    is_continued = last.why in (PERIODIC, MANUAL) and last.release == copy.release and (
        (last.active_since, last.data_since) == (copy.active_since, copy.data_since))
    if any(_needs_base(each, last, spans) for each in streams_of(copy)):
        return True
    # If the application was stopped, no copy follows in the next hour.
    is_last = now - copy.taken_at > 2 * _HOUR_MS and order_of(copy) > order_of(last)
    return not is_continued or is_last or last.taken_at // _HOUR_MS != copy.taken_at // _HOUR_MS
