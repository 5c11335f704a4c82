# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The restore points of the whole fleet. The repositories are the authority, so it asks all hosts.
"""

from __future__ import annotations

import contextlib
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field, replace
from functools import partial
from typing import Any
from datetime import timezone, tzinfo

from ...cluster.host_states import DOWN, LEFT
from ...cluster.membership import Membership
from ...errors import HistoryError, RingfleetError
from ...from_dict import FromDict
from ...lib.bulk import at_once
from ...lib.moments import moment_of
from ...lib.workers import ForEach
from ...model import HostRow
from ...names import WITNESS
from ...notation import point_id_in
from ..transfer.ssh import SshTransfer
from .branches import past_of
from .points import OFFSITE, Point, by_name, in_order

LIST, RECALL = 'history.list', 'history.recall'
PASSED, NOT_STARTED, FAILED = 'passed', 'restored, not started', 'failed'


@dataclass(frozen=True)
class Trial(FromDict):
    """The last time that a point of an application was tried. ``at``: wall-clock millisecond.

    ``place``: the only one that was read, or ''. ``turn``: the number of weekly trials that have
    not failed. ``was_read``: False if it has failed while reading the point or its images.
    """

    point: str = ''
    at: int = 0
    outcome: str = ''
    reason: str = ''
    place: str = ''
    turn: int = 0
    was_read: bool = True


@dataclass(frozen=True)
class Listing(FromDict):
    """What one host knows.

    ``points`` and ``images`` are in its own repository. ``offsite`` and ``offsite_images`` were in
    the one outside ``offsite_age_s`` ago, or that is negative. ``trials``: by application.
    ``problem``: why it lacks a listing. ``is_pending``: it is still reading one.
    ``keeps_none``: it has neither restic nor a repository. ``room``: the bytes that it can take
    from other repositories; None if it keeps no points now. ``coming``: keys that it is storing.
    ``unlisted``: the number of expired points outside that ``offsite`` leaves out. ``damaged``:
    keys that cannot be restored from outside. ``offsite_doubt``: why others may not be either.
    """

    points: tuple[dict[str, object], ...] = ()
    images: tuple[str, ...] = ()
    offsite: tuple[dict[str, object], ...] = ()
    offsite_images: tuple[str, ...] = ()
    offsite_age_s: float = -1.0
    trials: Mapping[str, dict[str, object]] = field(default_factory=dict)
    problem: str = ''
    is_pending: bool = False
    keeps_none: bool = False
    room: int | None = None
    coming: tuple[str, ...] = ()
    image_sizes: Mapping[str, int] = field(default_factory=dict)
    has_offsite: bool = False
    unlisted: int = 0
    damaged: tuple[str, ...] = ()
    offsite_doubt: str = ''
    # Why it has not stored the last point of the one application that was asked for.
    failure: str = ''


@dataclass(frozen=True)
class History:
    """``points``: oldest first. ``places``: {id of a point or key of an image: hosts and OFFSITE}.
    ``trials``: the newest one of each application. ``silent``: {host: why its points are unknown}.
    ``is_complete``: each host that may have points has listed them. ``room`` and ``coming``:
    by host, as in Listing. ``archivist``: a host that can recall unlisted points, if there are any.
    """

    points: tuple[Point, ...] = ()
    places: Mapping[str, tuple[str, ...]] = field(default_factory=dict)
    trials: Mapping[str, Trial] = field(default_factory=dict)
    silent: Mapping[str, str] = field(default_factory=dict)
    is_pending: bool = False
    is_complete: bool = True
    room: Mapping[str, int] = field(default_factory=dict)
    coming: Mapping[str, tuple[str, ...]] = field(default_factory=dict)
    image_sizes: Mapping[str, int] = field(default_factory=dict)
    has_offsite: bool = False
    is_offsite_listed: bool = False
    archivist: str = ''
    damaged: frozenset[str] = frozenset()
    offsite_doubt: str = ''
    # By host, as in Listing.
    failures: Mapping[str, str] = field(default_factory=dict)

    def by_name(self) -> dict[str, list[Point]]:
        """The points of each application."""
        return by_name(self.points)

    def pasts(self, heads: Mapping[str, Point]) -> dict[str, list[Point]]:
        """The same without other branches, such as a trial of a recovery on other hosts."""
        return {name: past_of(points, heads[name]) if name in heads else points
                for name, points in self.by_name().items()}


def merged(listings: Mapping[str, Listing]) -> History:
    """The History in the Listings of hosts. Pure."""
    stored = {host: (each.points, each.images) for host, each in sorted(listings.items())}
    newest = min((each for each in listings.values() if each.offsite_age_s >= 0),
                 key=lambda each: (each.offsite_age_s, -len(each.offsite)), default=Listing())
    stored[OFFSITE] = (newest.offsite, newest.offsite_images)
    places: dict[str, tuple[str, ...]] = {}
    points: dict[str, Point] = {}
    for place, (listed, images) in stored.items():
        for each in listed:
            if each['id'] not in points:
                points[str(each['id'])] = Point.from_dict(each)
        for key in (*(str(each['id']) for each in listed), *images):
            places[key] = (*places.get(key, ()), place)
    damaged = frozenset(key for each in listings.values() for key in each.damaged)
    for key in damaged & places.keys():
        places[key] = tuple(each for each in places[key] if each != OFFSITE) or places[key]
    trials = sorted(((name, Trial.from_dict(trial)) for each in listings.values()
                     for name, trial in each.trials.items()), key=lambda item: item[1].at)
    return History(tuple(in_order(points.values())), places, dict(trials),
                   {host: each.problem for host, each in listings.items() if each.problem},
                   any(each.is_pending for each in listings.values()),
                   all(each.keeps_none or not (each.problem or each.is_pending)
                       for each in listings.values()),
                   room={host: each.room for host, each in listings.items()
                         if each.room is not None},
                   has_offsite=any(each.has_offsite for each in listings.values()), damaged=damaged,
                   is_offsite_listed=newest.offsite_age_s >= 0,
                   archivist=next((host for host, each in listings.items() if each.unlisted), ''),
                   offsite_doubt=max((e.offsite_doubt for e in listings.values()), default=''),
                   failures={host: each.failure for host, each in listings.items() if each.failure},
                   coming={host: each.coming for host, each in listings.items()},
                   image_sizes={key: size for each in listings.values()
                                for key, size in each.image_sizes.items()})


class Catalogue:
    """:param own: calls a method that this host offers to the others."""

    def __init__(self, own: Callable[..., Any], *, for_each: ForEach, host: str,
                 members: Membership, transfer: SshTransfer) -> None:
        self._own = own
        self._for_each = for_each
        self._host = host
        self._members = members
        self._transfer = transfer

    def keepers(self) -> list[HostRow]:
        """The hosts that can have a repository, by name."""
        return sorted((row for row in self._members.hosts()
                       if row.state != LEFT and WITNESS not in row.facts), key=lambda row: row.host)

    def read(self, name: str = '') -> History:
        """The History of an application, or of all. Blocks while a host does not answer."""
        listings = {self._host: Listing.from_dict(self._own(LIST, name=name))}

        def ask(row: HostRow) -> None:
            try:
                listings[row.host] = Listing(problem='it is down') if row.state == DOWN else (
                    Listing.from_dict(self._transfer.call(row, LIST, name=name)))
            except RingfleetError as exc:
                listings[row.host] = Listing(problem=exc.message[:120])

        at_once(self._for_each, ask, [row for row in self.keepers() if row.host != self._host])
        return merged(listings)

    def read_for(self, name: str, to: str, now: int = 0, zone: tzinfo = timezone.utc) -> History:
        """As ``read``, with the unlisted points outside that an id or a time may mean."""
        history, ident, moment = self.read(name), point_id_in(to), 0
        if not ident:
            # The choice of the point explains a text that is no time.
            with contextlib.suppress(HistoryError):
                moment = moment_of(to, now, zone) if to else 0
        if not history.archivist or ident in history.places or not (ident or moment):
            return history
        try:
            call = self._own if history.archivist == self._host else partial(
                self._transfer.call, self._members.row(history.archivist))
            found = list(map(Point.from_dict, call(RECALL, name=name, ident=ident, moment=moment)))
        except RingfleetError as exc:
            return replace(history, silent={**history.silent, 'offsite': exc.message[:120]})
        return replace(history, points=tuple(in_order([*found, *history.points])), places={
            **{key: (OFFSITE,) for each in found for key in (each.id, *each.images)},
            **history.places})
