# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Copies points and images to this host if they have too few places."""

from __future__ import annotations

import contextlib
from collections.abc import Callable, Sequence
from logging import Logger

from ...cluster.host_states import PARTING
from ...cluster.last_pass import LastPass
from ...errors import HistoryError, RingfleetError
from ...lib.backoff import Backoff
from ...lib.clock import Clock
from ...lib.notes import Notes
from ...lib.problems import kinds
from ...lib.problems.problem import Problem
from ...lib.texts import listed
from ...names import application_of
from ...operations.steps import Steps
from ...rpc.registry import method
from ..transfer.ssh import SshTransfer
from . import placement
from .catalogue import Catalogue, History
from .fetch import Fetcher
from .placement import Gap
from .points import OFFSITE
from .timelines import Timelines
from .space import MORE_ROOM
from .writer import Writer

_LOOK = 'history.look'
_OPEN_S, _IDLE_S = 60.0, 900.0
# A backup host may still be receiving its copy or its image, and a silent host may be rebooting.
_SETTLED_S, _SILENT_S = 120.0, 1800.0
_SLOW_S = 3600.0
_BATCH = 20


class Replenisher:
    """``run`` needs a thread of its own.

    Asking all hosts is expensive. So a host does it when its repository or the fleet has changed,
    and then calls the hosts that have work.
    """

    def __init__(self, writer: Writer, *, catalogue: Catalogue, clock: Clock, fetcher: Fetcher,
                 host: str, is_moving: Callable[[], bool],
                 last_pass: LastPass, log: Logger, timelines: Timelines,
                 transfer: SshTransfer) -> None:
        self._writer = writer
        self._catalogue = catalogue
        self._clock = clock
        self._fetcher = fetcher
        self._host = host
        self._is_moving = is_moving
        self._last_pass = last_pass
        self._log = log
        self._timelines = timelines
        self._transfer = transfer
        self._seen: object = None
        self._look_at = 0.0
        # {key: (its Gap on this host, since when)}
        self._gaps: dict[str, tuple[Gap, float]] = {}
        self._failures, self._tries = Notes(), Backoff(clock.monotonic, 60.0, 6 * 3600.0)
        self._steps: Steps[None] | None = None

    def period_s(self) -> float:
        """Seconds between two runs."""
        return 10.0 if self._steps is None else 2.0

    def problems(self) -> list[Problem]:
        """Why points that this host should have are missing here."""
        full, failed, slow, cause = set(), set(), set(), ''
        for gap, since in self._gaps.values():
            age_s = self._clock.monotonic() - since
            if not gap.fits and age_s >= _SETTLED_S:
                full.add(gap.name)
            elif failure := self._failures.get(gap.key):
                failed.add(gap.name)
                cause = failure
            elif age_s >= _SLOW_S:
                slow.add(gap.name)
        reasons = ((full, 'this host has no room for them', MORE_ROOM),
                   (failed, 'they cannot be copied to this host (%s)' % cause, ''),
                   (slow, 'this host is still copying them', ''))
        text = 'restore points of %s are on too few hosts: %s'
        return [Problem(kinds.TOO_FEW_PLACES, text % (listed(sorted(names)), why), remedy)
                for names, why, remedy in reasons if names]

    def lost_with(self, host: str, must_answer: bool) -> str:
        """What the exit of a living host would cost, or ''. Asks all hosts."""
        history = self._catalogue.read()
        if must_answer and history.room and host not in history.room and (
                not history.is_complete and (host in history.silent or history.is_pending)):
            return 'restore points that are not listed (%s)' % history.silent.get(host, 'not yet')
        names = placement.only_on(history, host, self._clock.wall())
        return 'the only copy of restore points of %s' % listed(names) if names else ''

    def is_copying(self, name: str) -> bool:
        """Whether points of an application may be on their way to this host."""
        return self._steps is not None and any(gap.name == name for gap, _at in self._gaps.values())

    @method(_LOOK)
    def look(self) -> None:
        """Another host has found work for this one."""
        self._look_at = 0.0

    def run(self) -> None:
        """Go on copying, or look for work."""
        # A drain or a failover makes every host ask all others, just when clients wait for a start.
        if self._steps is None and not self._is_moving():
            self._steps = self._plan()
        if self._steps is not None and next(self._steps, None) is None:
            self._steps, self._look_at = None, 0.0

    def _plan(self) -> Steps[None] | None:
        if not self._writer.repository.is_listed or self._last_pass.last_run_at is None:
            return None
        rows, now = self._catalogue.keepers(), self._clock.monotonic()
        seen = ([(row.host, row.state) for row in rows], set(self._writer.repository.sizes()))
        if seen == self._seen and now < self._look_at:
            return None
        if self._seen is None:
            self._fetcher.drop_parcel()
        heads = self._timelines.heads()
        is_changed, self._seen, self._look_at = seen != self._seen, seen, now + _IDLE_S
        history, parting = self._catalogue.read(), {r.host for r in rows if r.state in PARTING}
        gaps = placement.gaps(history, {
            application_of(name): row.owner for name, row in self._last_pass.view.rows.items()
            if row.owner}, heads, parting, self._clock.wall())
        self._gaps = {each.key: (each, self._gaps.get(each.key, (each, now))[1])
                      for each in gaps if each.host == self._host}
        self._failures.retain(self._gaps)
        self._tries.retain(lambda key: key in self._gaps)
        if self._gaps or history.is_pending or self._host not in history.room:
            self._look_at = min(self._look_at, now + _OPEN_S)
        for row in rows if is_changed else ():
            if row.host != self._host and any(each.host == row.host for each in gaps):
                # That host also looks by itself, only later.
                with contextlib.suppress(RingfleetError):
                    self._transfer.call(row, _LOOK)
        wait_s = _SETTLED_S if history.is_complete else _SILENT_S
        due = [gap for gap, since in self._gaps.values() if gap.fits and self._tries.ready(gap.key)
               if gap.is_version or now - since >= wait_s or parting.issuperset(
                   history.places[gap.key])]
        return self._copy(self._batch(due, history), history) if due else None

    def _batch(self, due: Sequence[Gap], history: History) -> list[Gap]:
        """Points share most of their data, so several travel together. After a failure each one
        travels alone, because one may be damaged.
        """
        found = [due[0]]
        for gap in () if self._failures.get(due[0].key) else due[1:]:
            fits = gap.size + sum(each.size for each in found) < history.room[self._host]
            if fits and not self._failures.get(gap.key) and (
                    history.places[gap.key] == history.places[due[0].key]):
                found.append(gap)
        return found[:_BATCH]

    def _copy(self, gaps: Sequence[Gap], history: History) -> Steps[None]:
        keys, failures = [each.key for each in gaps], []
        for place in sorted(history.places[keys[0]], key=lambda each: each == OFFSITE):
            try:
                yield from self._fetcher.copy(keys, sum(each.size for each in gaps), place,
                                              self._writer)
                if not all(map(self._writer.repository.has, keys)):
                    raise HistoryError('restic copy has left some out')
            except RingfleetError as exc:
                failures.append('%s: %s' % (place.strip('()'), exc.message))
            else:
                self._log.info('copied %s from %s', ', '.join(keys), place.strip('()'))
                return
        self._log.warning('%s cannot be copied: %s', ', '.join(keys), '; '.join(failures))
        for key in keys:
            self._tries.failed(key)
            self._failures.put(key, failures[0])
