# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Copies restore points to the repository outside the fleet. Nothing else waits for it."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from functools import partial
from logging import Logger

from ...cluster.host_states import DOWN
from ...errors import HistoryError, NoRepository, RingfleetError
from ...lib.backoff import Backoff
from ...lib.clock import Clock
from ...lib.files.record import Record
from ...lib.notes import Notes
from ...lib.problems import kinds
from ...lib.problems.problem import Problem
from ...lib.workers import Workers
from ...rpc.registry import method
from ...workloads.host_files import FOLDER, HostFiles
from . import lineage, placement
from .access import Access
from .archive import Archive
from .catalogue import RECALL, Catalogue
from .points import MANUAL, OFFSITE, new_id
from .restic import Location, Restic
from .writer import Writer

RESEND = 'history.resend'
_LIST_S, _RETENTION_S = 3600.0, 86400.0
# Each further host with a point waits so long for those before it.
_TURN_S = 900.0
_SLOW_S = 7200.0
# Jobs. That for requested points has the name of their application, which has no space.
_POINTS, _IMAGES, _AGAIN = ' points', ' images', ' again'
PREFIX = 'the repository outside the fleet (ringfleet_offsite)'


class OffsiteCopier:
    """``run`` needs a thread of its own. ``repository``: the one outside.

    Separate jobs send the requested points of each application, all other points, and images.
    """

    def __init__(self, restic: Restic, writer: Writer, *, access: Access, catalogue: Catalogue,
                 clock: Clock, host: str, log: Logger, new_pool: Callable[[str, int], Workers],
                 records: HostFiles) -> None:
        self._restic = restic
        self._writer, self._local = writer, writer.repository
        self._access = access
        self._catalogue = catalogue
        self._clock = clock
        self._host = host
        self._log = log
        self._files = records
        self.repository = Archive(restic, access.outside, access.fleet, self._local.has, clock.wall)
        self._requested, self._jobs = new_pool('requested offsite', 8), new_pool('sending', 3)
        # {job: the keys that it sends}, {job: its last error}, and the keys to send again.
        self._sending, self._failures, self._again = Notes(), Notes(), Notes()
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

    def problems(self) -> list[Problem]:
        """The worst of what keeps points from reaching or leaving the repository."""
        since = min((each[0] for each in list(self._waiting.values())), default=None)
        if failure := self.failure or min(self._failures.all().values(), default=''):
            text = '%s gets no restore points: %s' % (PREFIX, failure)
            return [Problem(kinds.OFFSITE_FAILED, text, subject='copy')]
        if since is not None and self._clock.monotonic() - since > _SLOW_S:
            text = '%s is slow: a restore point has waited for over two hours' % PREFIX
            return [Problem(kinds.OFFSITE_FAILED, text, subject='copy')]
        if self._prune_failure and self.is_first():
            text = '%s cannot be pruned: %s' % (PREFIX, self._prune_failure)
            remedy = 'If that is intended, set append_only: true'
            return [Problem(kinds.OFFSITE_FAILED, text, remedy, subject='prune')]
        return []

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
            self._log.warning('%s: %s', PREFIX, exc)
            return
        self._tries.forget(OFFSITE)
        self.failure = ''

    @method(RESEND)
    def resend(self, keys: str) -> None:
        """Send points and images whose snapshots are damaged. :param keys: separated by spaces."""
        for key in keys.split():
            self._again.put(key, True)

    @method(RECALL)
    def recall(self, name: str, ident: str, moment: int) -> list[dict[str, object]]:
        """As Archive.recall."""
        return [vars(each) for each in self.repository.recall(name, ident, moment)]

    def is_first(self) -> bool:
        """One host creates, checks and prunes it. Two that create it at once would damage it."""
        return next((row.host for row in self._catalogue.keepers() if row.state != DOWN),
                    '') == self._host

    def _refresh(self) -> None:
        # A listing that ends later than that of another host may still be the older one.
        where, began = self.repository.where(), self._clock.monotonic()
        try:
            self.repository.refresh()
        except NoRepository as exc:
            if where.repository.startswith('/') and self._files.kind(where.repository) != FOLDER:
                # Otherwise a disk that is not mounted would get a repository in its place.
                raise HistoryError('its folder does not exist', 'Mount or create it.') from exc
            if self._seen.entries().get(digest_of(where)):
                raise HistoryError('it is gone', 'Bring it back, or name a new place.') from exc
            if self.is_first():
                self._restic.init(where)
            elif self._waiting and self._clock.monotonic() - min(self._waiting.values())[0] > 300:
                raise
            else:
                self._listed_at = self._clock.monotonic()
                return
            self.repository.refresh()
        if self._access.lineage and self._access.lineage not in self.repository.lineages:
            lineage.store(self._restic, where, self._access.fleet, self._access.lineage)
        self._seen.put(digest_of(where), True)
        self._listed_at = max(began, self._listed_at or began)

    def _missing(self) -> list[str]:
        """Points come before their images, or retention would take an image for unused."""
        keys = [*(each.id for each in self._local.points()), *sorted(self._local.images())]
        self._expired.intersection_update(keys)
        return [key for key in keys if not self.repository.has(key) and key not in self._expired]

    def _job_of(self, keys: Sequence[str]) -> dict[str, str]:
        jobs = {each.id: each.name if each.why == MANUAL else _POINTS
                for each in self._local.points()}
        return {key: jobs.get(key, _IMAGES) for key in keys}

    def _is_free(self, job: str) -> bool:
        return self._sending.get(job) is None and bool(self._tries.ready(job))

    def _send(self) -> None:
        now, jobs = self._clock.monotonic(), self._job_of(self._missing())
        self._waiting = {key: self._waiting.get(key, (now, now)) for key in jobs}
        again = [key for key in self._again.all() if self._local.has(key)]
        self._failures.retain({*jobs.values(), _AGAIN} if again else set(jobs.values()))
        if again and self._is_free(_AGAIN):
            self._start(_AGAIN, again)
        free = {job for job in jobs.values() if self._is_free(job)}
        if all(now < due or jobs[key] not in free for key, (_since, due) in self._waiting.items()):
            return
        self._refresh()
        if not self.repository.exists:
            return
        # In this order, so that the history has all that is missing.
        jobs, history = self._job_of(self._missing()), self._catalogue.read()
        wanted = {key for each in placement.wanted(history, self._clock.wall())
                  for key in (each.id, *each.images)}
        batches: dict[str, list[str]] = {}
        for key, job in jobs.items():
            since = self._waiting.get(key, (now, now))[0]
            hosts = [each for each in history.places.get(key, ()) if each != OFFSITE]
            due = since + _TURN_S * hosts.index(self._host) if self._host in hosts else since
            self._waiting[key] = (since, due)
            if key not in wanted:
                self._expired.add(key)
            elif due <= now and job in free:
                batches.setdefault(job, []).append(key)
        for job, keys in batches.items():
            self._start(job, keys)

    def _start(self, job: str, keys: Sequence[str]) -> None:
        self._sending.put(job, keys)
        pool = self._jobs if job in (_POINTS, _IMAGES, _AGAIN) else self._requested
        if not pool.start(job, partial(self._copy, job, keys)):
            self._sending.drop(job)

    def _copy(self, job: str, keys: Sequence[str]) -> None:
        try:
            if job != _AGAIN or self._writer.renew(keys):
                self._send_all(keys)
                self._listed_at = self._clock.monotonic()
                self._tries.forget(job)
                self._failures.drop(job)
                for key in keys:
                    self._again.drop(key)
        except RingfleetError as exc:
            self._tries.failed(job)
            self._failures.put(job, str(exc))
            self._log.warning('%s: %s', PREFIX, exc)
        finally:
            self._sending.drop(job)

    def _send_all(self, keys: Sequence[str]) -> None:
        """restic ends at the first snapshot that it cannot read, which must not block the rest."""
        try:
            self._local.send(keys, self.repository)
        except HistoryError:
            if len(keys) == 1:
                raise
            # This raises if the repository outside is the cause.
            self.relist()
            failures = []
            for key in reversed(keys):
                try:
                    self._local.send([key], self.repository)
                    self._listed_at = self._clock.monotonic()
                except HistoryError as exc:
                    failures.append('%s cannot be sent from %s: %s' % (key, self._host, exc))
            if failures:
                raise HistoryError(failures[0]) from None

    def relist(self) -> None:
        """List it now, and let other hosts use that listing. :raises HistoryError: as restic."""
        self.repository.refresh()
        self._listed_at = self._clock.monotonic()

    def is_sending(self) -> bool:
        """Whether points may be on their way."""
        return bool(self._sending.all())

    def prune(self) -> None:
        """Remove the expired points if that is due. The auditor decides whether the fleet may."""
        now = self._clock.monotonic()
        if now < self._retention_at or self._sending.all():
            return
        self._retention_at, self._prune_failure = now + _RETENTION_S, ''
        try:
            self.relist()
            self.repository.expire()
        except RingfleetError as exc:
            self._retention_at, self._prune_failure = self._clock.monotonic() + _LIST_S, str(exc)


def digest_of(where: Location) -> str:
    """The location may contain a password."""
    return new_id(where.repository, where.password)
