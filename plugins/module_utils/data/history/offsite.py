# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Copies restore points to the repository outside the fleet. Nothing else waits for it."""

from __future__ import annotations

from logging import Logger

from ...cluster.host_states import DOWN
from ...errors import HistoryError, NoRepository, RingfleetError
from ...lib.backoff import Backoff
from ...lib.clock import Clock
from ...lib.files.record import Record
from ...workloads.host_files import FOLDER, HostFiles
from . import retention
from .access import Access
from .catalogue import Catalogue
from .points import OFFSITE, Point, new_id
from .repository import Repository
from .restic import Location, Restic

_LIST_S, _RETENTION_S = 3600.0, 86400.0
# Each further host with a point waits so long for those before it.
_TURN_S = 900.0
_SLOW_S = 7200.0
_PREFIX = 'the repository outside the fleet (ringfleet_offsite)'


class OffsiteCopier:
    """``run`` needs a thread of its own. ``repository``: the one outside.

    :param local: the repository of this host.
    """

    def __init__(self, restic: Restic, local: Repository, *, access: Access, catalogue: Catalogue,
                 clock: Clock, host: str, log: Logger, records: HostFiles) -> None:
        self._restic = restic
        self._local = local
        self._access = access
        self._catalogue = catalogue
        self._clock = clock
        self._host = host
        self._log = log
        self._files = records
        self.repository = Repository(restic, access.outside, access.fleet)
        # The repositories that have existed.
        self._seen = Record(records, 'offsite')
        self._tries = Backoff(clock.monotonic, 30.0, 900.0)
        self._listed_at: float | None = None
        self._retention_at = clock.monotonic() + _LIST_S
        # {key of a point or image that only hosts have: (since when, when to look at it next)}
        self._waiting: dict[str, tuple[float, float]] = {}
        # Keys of those that are not worth sending.
        self._expired: set[str] = set()
        self.failure = self._prune_failure = ''

    def age_s(self) -> float:
        """The age of the listing; negative if there is none."""
        return -1.0 if self._listed_at is None else self._clock.monotonic() - self._listed_at

    def problems(self) -> list[str]:
        """Sentences for "ringfleet status"."""
        since = min((each[0] for each in list(self._waiting.values())), default=None)
        if self.failure:
            return ['%s gets no restore points: %s' % (_PREFIX, self.failure)]
        if since is not None and self._clock.monotonic() - since > _SLOW_S:
            return ['%s is slow: a restore point has waited for over two hours' % _PREFIX]
        return ['%s cannot be pruned: %s. If that is intended, set append_only: true' % (
            _PREFIX, self._prune_failure)] if self._prune_failure else []

    def run(self) -> None:
        """Do all that is due."""
        if self._access.offsite is None or not self._tries.ready(OFFSITE):
            return
        try:
            if self.failure or not 0 <= self.age_s() < _LIST_S:
                self._refresh()
            self._send()
        except RingfleetError as exc:
            self._tries.failed(OFFSITE)
            self.failure = str(exc)
            self._log.warning('%s: %s', _PREFIX, exc)
            return
        self._tries.forget(OFFSITE)
        self.failure = ''
        if self._clock.monotonic() >= self._retention_at:
            self._prune()

    def _is_first(self) -> bool:
        """One host creates and prunes it. Two that create it at once would damage it."""
        return next((row.host for row in self._catalogue.keepers() if row.state != DOWN),
                    '') == self._host

    def _refresh(self) -> None:
        where = self.repository.where()
        try:
            self.repository.refresh()
        except NoRepository as exc:
            if where.repository.startswith('/') and self._files.kind(where.repository) != FOLDER:
                # Otherwise a disk that is not mounted would get a repository in its place.
                raise HistoryError('its folder does not exist', 'Mount or create it.') from exc
            if self._seen.entries().get(_digest(where)):
                raise HistoryError('it is gone', 'Bring it back, or name a new place.') from exc
            if self._is_first():
                self._restic.init(where)
            elif self._waiting and self._clock.monotonic() - min(self._waiting.values())[0] > 300:
                raise
            else:
                self._listed_at = self._clock.monotonic()
                return
            self.repository.refresh()
        self._seen.put(_digest(where), True)
        self._listed_at = self._clock.monotonic()

    def _missing(self) -> list[str]:
        """Points come before their images, or retention would take an image for unused."""
        keys = [*(each.id for each in self._local.points()), *sorted(self._local.images())]
        self._expired.intersection_update(keys)
        return [key for key in keys if not self.repository.has(key) and key not in self._expired]

    def _send(self) -> None:
        now = self._clock.monotonic()
        self._waiting = {key: self._waiting.get(key, (now, now)) for key in self._missing()}
        if all(now < due for _since, due in self._waiting.values()):
            return
        self._refresh()
        if not self.repository.exists:
            return
        # In this order, so that the history has all that is missing.
        missing, history, keys = self._missing(), self._catalogue.read(), []
        wanted = _wanted(history.by_name(), self._clock.wall())
        for key in missing:
            since = self._waiting.get(key, (now, now))[0]
            hosts = [each for each in history.places.get(key, ()) if each != OFFSITE]
            due = since + _TURN_S * hosts.index(self._host) if self._host in hosts else since
            self._waiting[key] = (since, due)
            if key not in wanted:
                self._expired.add(key)
            elif due <= now:
                keys.append(key)
        if keys:
            self._local.send(keys, self.repository)
            self._listed_at = self._clock.monotonic()

    def _prune(self) -> None:
        self._retention_at, self._prune_failure = self._clock.monotonic() + _RETENTION_S, ''
        offsite = self._access.offsite
        if offsite is None or offsite.is_append_only or not self._is_first():
            return
        try:
            self._refresh()
            # By its own points alone: after a fire, those of the hosts do not count.
            self.repository.remove(
                retention.expired(self.repository.points(), (), self._clock.wall()))
        except RingfleetError as exc:
            self._retention_at, self._prune_failure = self._clock.monotonic() + _LIST_S, str(exc)


def _digest(where: Location) -> str:
    """The location may contain a password."""
    return new_id(where.repository, where.password)


def _wanted(points: dict[str, list[Point]], now: int) -> set[str]:
    """The keys of the points that retention keeps, and of their images."""
    idents = set[str]().union(*(retention.wanted(each, now) for each in points.values()))
    return idents.union(key for listed in points.values() for each in listed
                        if each.id in idents for key in each.images)
