# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""On which hosts must points and images be? The only place that decides it. Pure.

Each point that retention wants is on two hosts, and its images are where it is. Nothing is removed
because it has more places.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass

from ...lib.texts import age, listed
from . import retention
from .catalogue import History
from .points import OFFSITE, Point, is_same_version, new_id

HOSTS = 2


@dataclass(frozen=True)
class Gap:
    """``host`` is to get the point or image ``key`` of the application ``name``.

    ``size``: bytes. ``fits``: False if no host has room. ``is_version``: a point without data.
    """

    key: str
    name: str
    host: str
    size: int
    fits: bool
    is_version: bool


def wanted(history: History, now: int, keeps_unclear: bool = True) -> list[Point]:
    """The points that retention keeps, newest first. Arguments as for retention.wanted."""
    idents = {ident for points in history.by_name().values()
              for ident in retention.wanted(points, now, keeps_unclear)}
    return [each for each in reversed(history.points) if each.id in idents]


def gaps(history: History, owners: Mapping[str, str], heads: Mapping[str, Point],
         parting: Collection[str], now: int) -> list[Gap]:
    """The places that are missing, the most valuable first.

    :param owners: {application of the fleet: its host}. :param heads: as Timelines.heads.
    :param parting: the hosts that are drained. Most return, so they count as places, but not as
        the only ones.
    """
    room = {host: free for host, free in history.room.items() if host not in parting}
    counts = Counter((each.name, host) for each in history.points if each.has_data
                     for host in history.places[each.id])
    found: dict[str, list[Gap]] = {}

    def fill(key: str, point: Point, size: int, hosts: Collection[str]) -> None:
        have = {*history.places[key],
                *(host for host, keys in history.coming.items() if key in keys)} - {OFFSITE}
        count = max(HOSTS - len(have), have.issubset(parting))
        ranked = sorted((host for host in hosts if host in room and host not in have),
                        key=lambda host: (size >= room[host], -counts[point.name, host],
                                          new_id(point.name, host)))
        found[key] = [Gap(key, point.name, host, size, size < room[host],
                          key == point.id and not point.has_data) for host in ranked[:count]]

    # After a fire, only the applications that a person brings back take room.
    own = {each.id for name, past in history.pasts(heads).items() if name in owners
           for each in past}
    points = [each for each in wanted(history, now)
              if each.id in own or history.places[each.id] != (OFFSITE,)]
    holders: dict[str, set[str]] = {}
    for point in points:
        for key in point.images:
            holders.setdefault(key, set()).update(history.places[point.id])
    for point in points:
        # The application's own host would lose the point together with the data.
        others = room.keys() - {owners.get(point.name)} if point.has_data else room
        fill(point.id, point, point.size, others or room)
        for key in point.images:
            if key in history.places and key not in found:
                # A repository drops an image that none of its points needs.
                fill(key, point, history.image_sizes.get(key, 0), holders[key])
    return [gap for each in found.values() for gap in each]


def only_on(history: History, host: str, now: int) -> list[str]:
    """The applications that would lose a wanted point or its image together with a host."""
    return sorted({each.name for each in wanted(history, now) for key in (each.id, *each.images)
                   if history.places.get(key) == (host,)})


def is_outside(point: Point, history: History) -> bool:
    """Whether a point can be restored without any host."""
    return all(OFFSITE in history.places.get(key, ()) and key not in history.damaged
               for key in (point.id, *point.images))


def lost_in_a_fire(pasts: Mapping[str, Sequence[Point]], history: History, now: int) -> str:
    """One sentence. :param pasts: {application: the points that lead to it, oldest first}."""
    begin = 'If all hosts burnt now, you would lose %s.'
    if not history.has_offsite:
        return begin % 'everything: the fleet has no repository outside (ringfleet_offsite)'
    whole, images, versions, ages = [], [], [], {}
    for name, points in sorted(pasts.items()):
        last = next((each for each in reversed(points) if each.is_complete
                     if OFFSITE in history.places.get(each.id, ())
                     if each.id not in history.damaged), None)
        if last is None or points[-1].needs_data and not last.has_data:
            whole.append(name)
            continue
        if last.unsaved:
            whole.append('%s of %s' % (last.unsaved, name))
        if last.has_data:
            ages[name] = max(0, now - last.taken_at) // 1000
        if points[-1].release and not is_same_version(points[-1], last):
            versions.append(name)
        if not is_outside(last, history):
            images.append(name)
    parts = [text % listed(names) for text, names in (
        ('all of %s', whole), ('the images of %s', images), ('the last deployment of %s', versions),
        ('the changes to %s', ['%s in the last %s' % (name, age(ages[name]))
                               for name in sorted(ages, key=lambda name: -ages[name])])) if names]
    if history.offsite_doubt:
        parts.append('perhaps %s, because the repository outside %s' % (
            'more' if parts else 'everything', history.offsite_doubt))
    return begin % ('; '.join(parts) or 'nothing')
