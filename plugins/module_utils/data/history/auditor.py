# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the repository outside the fleet, reports damage, and lets the hosts mend it."""

from __future__ import annotations

import contextlib
from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from logging import Logger
from typing import Any

from ...errors import HistoryError, RingfleetError
from ...from_dict import FromDict
from ...lib.backoff import Backoff
from ...lib.clock import Clock
from ...lib.files.record import Record
from ...lib.problems import kinds
from ...lib.problems.problem import Problem
from ...lib.texts import listed
from ...lib.workers import Lock
from ...workloads.host_files import HostFiles
from ..transfer.ssh import SshTransfer
from . import placement
from .access import Access
from .catalogue import FAILED, Catalogue, History
from .offsite import PREFIX, RESEND, OffsiteCopier, digest_of
from .points import OFFSITE, in_order, point_in, tags_of
from .repository import key_of
from .restic import Restic

SHARES = 12
_HOUR_MS, _DAY_MS = 3600_000, 86400_000
_WEEK_MS = 7 * _DAY_MS
_SEE = 'See "Damage" in docs/repositories.md'


@dataclass(frozen=True)
class Audit(FromDict):
    """What is known about one repository. Times are wall-clock milliseconds.

    ``share``: the one to read at ``due_at``. ``reads_all``: read all instead, as last at
    ``all_at``. ``cause``: of the damage that the last check has found. ``broken``: {id of a
    snapshot that cannot be restored: its key}. ``expected``: {key that must be there: the tags of
    its point}. ``gone``: {such a key: since when it is missing}. ``deletes``: the last answer of
    storage that should be append-only. The next one is due at ``probe_at``.
    """

    due_at: int = 0
    share: int = 1
    reads_all: bool = False
    all_at: int = 0
    cause: str = ''
    broken: Mapping[str, str] = field(default_factory=dict)
    expected: Mapping[str, Mapping[str, str]] = field(default_factory=dict)
    gone: Mapping[str, int] = field(default_factory=dict)
    mended_at: int = 0
    deletes: bool = False
    probe_at: int = 0


class Auditor:
    """Works on the first host only. ``run`` needs a thread of its own."""

    def __init__(self, restic: Restic, offsite: OffsiteCopier, *, access: Access,
                 catalogue: Catalogue, clock: Clock, host: str, lock: Lock,
                 log: Logger, records: HostFiles, transfer: SshTransfer) -> None:
        self._restic = restic
        self._offsite, self._repository = offsite, offsite.repository
        self._access = access
        self._catalogue = catalogue
        self._clock = clock
        self._host = host
        self._lock = lock
        self._log = log
        self._transfer = transfer
        self._record = Record(records, 'offsite-audit')
        self._audit, self._failure = Audit(), ''
        self._probe_failure = ''
        self._pauses = Backoff(clock.monotonic, 60.0, 3600.0)
        self._compared: set[str] | None = None
        # {key: how often a host was asked to send it again}
        self._asked: dict[str, int] = {}

    def damaged(self) -> tuple[str, ...]:
        """The keys that are listed outside, and cannot be restored from there."""
        return tuple(sorted(set(self._audit.broken.values())))

    def is_damaged(self) -> bool:
        """Whether the last check has found damage."""
        return bool(self._audit.cause)

    def problems(self) -> list[Problem]:
        """What the last check has found, and why a check has failed."""
        audit, found = self._audit, []
        if audit.cause:
            harm = ('%s cannot be restored from there' % listed(self.damaged())
                    if audit.broken else audit.cause[:160])
            found.append(Problem(kinds.OFFSITE_DAMAGED, '%s is damaged: %s' % (PREFIX, harm), _SEE))
        if audit.gone:
            found.append(Problem(
                kinds.OFFSITE_DAMAGED, '%s has lost %s' % (PREFIX, listed(sorted(audit.gone))),
                'Find out what deletes snapshots there. %s' % _SEE, subject='lost'))
        if not found and 0 <= self._clock.wall() - audit.mended_at < _DAY_MS:
            found.append(Problem(
                kinds.OFFSITE_DAMAGED, '%s was damaged, and is complete again' % PREFIX,
                'Check its storage', subject='mended'))
        if self._failure and not self._offsite.failure:
            text = '%s cannot be checked or mended: %s' % (PREFIX, self._failure)
            found.append(Problem(kinds.OFFSITE_FAILED, text, subject='check'))
        if audit.deletes and self._is_append_only():
            found.append(Problem(
                kinds.OFFSITE_UNPROTECTED, '%s has append_only, but lets hosts delete' % PREFIX,
                'Let its server refuse that. See "Protect the points" in docs/backup.md'))
        # Hosts that send points often lock the repository for a while.
        is_overdue = 0 < audit.probe_at < self._clock.wall() - _DAY_MS
        if self._probe_failure and is_overdue and not self._offsite.failure:
            text = '%s cannot be tested for append_only: %s' % (PREFIX, self._probe_failure)
            found.append(Problem(kinds.OFFSITE_FAILED, text, subject='probe'))
        return found

    def delete_points(self, name: str) -> None:
        """As Archive.delete, between two checks. Raises HistoryError."""
        with self._lock:
            self._read()
            if self._is_append_only():
                raise HistoryError('the repository outside is append-only')
            if self.is_damaged():
                raise HistoryError('the repository outside is damaged', _SEE)
            self._note(expected={key: tags for key, tags in self._audit.expected.items()
                                 if tags.get('name') != name})
            self._compared = None
            try:
                self._repository.delete(name)
            finally:
                self._offsite.relist()

    def _read(self) -> None:
        self._audit = Audit.from_dict(self._record.entries().get(
            digest_of(self._repository.where()), {'due_at': self._clock.wall() + _DAY_MS}))

    def run(self) -> None:
        """Do all that is due."""
        with self._lock:
            self._run()

    def _run(self) -> None:
        if self._access.offsite is None or not self._offsite.is_first():
            self._audit, self._failure, self._compared = Audit(), '', None
            return
        self._read()
        if self._offsite.failure or not self._repository.exists or not self._pauses.ready('run'):
            return
        try:
            self._compare()
            self._follow_trials()
            # The upper limit is for a clock that was ahead.
            if not 0 < self._audit.due_at - self._clock.wall() <= _WEEK_MS + _DAY_MS:
                self._check()
            self._mend()
        except RingfleetError as exc:
            self._pauses.failed('run')
            self._failure = str(exc)
            self._log.warning('%s: %s', PREFIX, exc)
        else:
            self._pauses.forget('run')
            self._failure = ''
        if self._is_append_only():
            self._probe()
        elif not self._audit.cause:
            # Otherwise a damaged point could take the place of a sound one.
            self._offsite.prune()

    def _is_append_only(self) -> bool:
        return self._access.offsite is not None and self._access.offsite.is_append_only

    def _probe(self) -> None:
        """Try whether the storage refuses to delete. Without an answer, the last one stays."""
        now = self._clock.wall()
        if not 0 < self._audit.probe_at <= now + _DAY_MS:
            self._note(probe_at=now)
        if now < self._audit.probe_at or not self._is_time('probe'):
            return
        try:
            deletes = self._restic.deletes(self._repository.where(),
                                           {**self._repository.tags, 'kind': 'probe'})
        except HistoryError as exc:
            self._probe_failure = str(exc)
            self._log.warning('%s cannot be tested for append_only: %s', PREFIX, exc)
            return
        self._pauses.forget('probe')
        self._probe_failure = ''
        self._note(deletes=deletes, probe_at=now + (_HOUR_MS if deletes else _DAY_MS))

    def _note(self, **changes: Any) -> None:
        self._audit = replace(self._audit, **changes)
        self._record.put(digest_of(self._repository.where()), dict(vars(self._audit)))

    def _is_time(self, step: str) -> bool:
        """True after pauses that grow to an hour."""
        is_ready: bool = self._pauses.ready(step)
        if is_ready:
            self._pauses.failed(step)
        return is_ready

    def _compare(self) -> None:
        """Notice wanted snapshots that have left the listing. No check of restic misses them."""
        audit, repository, now = self._audit, self._repository, self._clock.wall()
        if self._compared is None and audit.expected:
            repository.watched = set(audit.expected)
            self._offsite.relist()
        keys = set(repository.sizes())
        if keys == self._compared and not audit.gone:
            return
        former = {key: tags for key, tags in audit.expected.items()
                  if key not in keys and now - audit.gone.get(key, now) < _WEEK_MS}
        points = in_order([*repository.points(), *filter(None, map(point_in, former.values()))])
        expected = {key: tags_of(each) if key == each.id else {}
                    for each in placement.wanted(History(tuple(points)), now, keeps_unclear=False)
                    for key in (each.id, *each.images) if key in keys or key in former}
        self._note(expected=expected, mended_at=now if keys & set(audit.gone) else audit.mended_at,
                   gone={key: audit.gone.get(key, now) for key in expected if key not in keys})
        self._compared, repository.watched = keys, set(expected)

    def _follow_trials(self) -> None:
        """A trial may have met damage that is not in the next share."""
        audit, now = self._audit, self._clock.wall()
        if not 0 <= now - audit.all_at < _WEEK_MS and self._is_time('trials') and any(
                (each.outcome, each.place) == (FAILED, OFFSITE) and not each.was_read
                for each in self._catalogue.read().trials.values()):
            self._note(due_at=now, all_at=now, reads_all=True)

    def _check(self) -> None:
        audit, where, tags = self._audit, self._repository.where(), self._repository.tags
        damage = self._restic.check(where, *(1, 1) if audit.reads_all else (audit.share, SHARES))
        now = self._clock.wall()
        if damage is None:
            self._note(due_at=now + _WEEK_MS, share=audit.share % SHARES + 1, reads_all=False,
                       cause='', broken={}, mended_at=now if audit.cause else audit.mended_at)
            return
        self._log.warning('%s is damaged: %s', PREFIX, damage.cause)
        # The same share is read until it is sound. restic's shares go by the first byte of a pack.
        self._note(due_at=now + _DAY_MS, cause=damage.cause, reads_all=False, share=next(
            (int(each[:2], 16) % SHARES + 1 for each in damage.packs), audit.share))
        if not self._is_append_only():
            # A damaged pack may have other people's data, who may know a better way to save it.
            is_ours = all(tags.items() <= each.tags.items()
                          for each in self._restic.scan(where, {}))
            self._restic.repair(where, damage.packs if is_ours else ())
        short = {*damage.unreadable, *self._restic.broken(where, tags)}
        self._offsite.relist()
        self._note(broken={each.id: key_of(each) for each in self._repository.scan()
                           if each.id[:8] in short and self._repository.has(key_of(each))})
        self._pauses.forget('mend')

    def _mend(self) -> None:
        if not (self._audit.broken or self._audit.gone):
            self._pauses.forget('mend')
            self._asked.clear()
        elif self._is_time('mend'):
            self._offsite.relist()
            self._compare()
            self._drop_replaced()
            self._ask({*self.damaged(), *self._audit.gone})

    def _drop_replaced(self) -> None:
        """Remove each broken snapshot of which the repository has a sound one."""
        broken = self._audit.broken
        replaced = {ident: key for ident, key in broken.items()
                    if set(self._repository.ids([key])) - broken.keys()}
        if not replaced:
            return
        is_changed = bool([key for key in replaced.values() if self._asked.pop(key, 0)])
        if not self._is_append_only():
            # The next check reports a snapshot that stays.
            with contextlib.suppress(HistoryError):
                self._restic.forget(self._repository.where(), sorted(replaced))
                is_changed = True
            self._offsite.relist()
        self._note(broken={ident: key for ident, key in broken.items() if ident not in replaced},
                   due_at=self._clock.wall() if is_changed else self._audit.due_at)

    def _ask(self, keys: set[str]) -> None:
        history, asked = self._catalogue.read(), dict[str, list[str]]()
        for key in sorted(keys):
            if hosts := [each for each in history.places.get(key, ()) if each != OFFSITE]:
                self._asked[key] = self._asked.get(key, 0) + 1
                # The next host gets its turn if this one does not succeed.
                asked.setdefault(hosts[self._asked[key] // 5 % len(hosts)], []).append(key)
        self._offsite.resend(' '.join(asked.pop(self._host, ())))
        for row in self._catalogue.keepers():
            if row.host in asked:
                with contextlib.suppress(RingfleetError):
                    self._transfer.call(row, RESEND, keys=' '.join(asked[row.host]))
