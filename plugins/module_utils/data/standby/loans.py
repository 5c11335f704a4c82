# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lends the files of the complete copy on this host to a failover, which then need not copy them.

The ring forgets that copy first, and for good: only its source may say that a copy is complete.
If the failover does not start, the host that has confirmed the same copy steps in.
"""

from __future__ import annotations

import posixpath
from collections.abc import Callable, Iterable, Mapping, Sequence
from logging import Logger

from ...cluster.host_states import NORMAL
from ...cluster.standby_copies import StandbyCopies, StandbyCopy, change_copies, copies_of
from ...engine.interface import Engine
from ...errors import EngineError, RingfleetError
from ...lib.clock import Clock
from ...lib.files.record import Record
from ...model import HostRow, MovePlan
from ...store.interface import Store
from ...workloads.host_files import FOLDER, HostFiles
from ..transfer.ssh import SshTransfer
from . import reuse
from .folders import folder_of
from .received import ReceivedCopies, now_ns

CONFIRM = 'standby.confirm'
# The other host looks at all files of its copy. After that, copying is the quicker way.
_CONFIRM_S = 15.0


class Loans:
    """Methods raise as the store does."""

    def __init__(self, *, clock: Clock, engine: Engine, host: str,
                 hosts: Callable[[], Iterable[HostRow]], log: Logger, received: ReceivedCopies,
                 records: HostFiles, store: Store, transfer: SshTransfer,
                 unless_held: reuse.UnlessHeld) -> None:
        self._clock = clock
        self._engine = engine
        self._host = host
        self._hosts = hosts
        self._log = log
        self._received = received
        self._files = records
        self._store = store
        self._transfer = transfer
        self._unless_held = unless_held
        # {id of a failover: its loan}. ``copy``: the StandbyCopy. ``parts``: as for ``lend``, those
        # that were renamed. ``at_ns``: the fleet's last change of all that; 0 during the renaming.
        self._record = Record(records, 'loans')

    def lend(self, plan: MovePlan, copies: StandbyCopies, parts: Mapping[str, str],
             wanted: Sequence[str]) -> list[str]:
        """Returns the paths in the copy whose content it has renamed. Can be repeated.

        :param parts: {path in the copy: that of the new data}. :param wanted: their Data, as texts.
        """
        if self._host not in copies.hosts:
            return self._resume(plan, parts)
        name, files, copy = plan.name, self._files, copies.hosts[self._host]
        folder = folder_of(self._engine, name, copy.slot)
        parts = {path: new for path, new in parts.items() if reuse.fits(files, path, new)}
        # A replay that fails begins again with the copy, and a source that lives reads its record.
        is_needed = copy.streams or plan.source_lives
        if not parts or copy.size < reuse.LEAST_BYTES or is_needed or copy.is_changed or (
                files.can_snapshot(folder, posixpath.dirname(folder))):
            return []
        other = next((each.host for each in self._hosts()
                      if self._confirms(each, name, copies, wanted)), '')
        if not other:
            return []
        for path, new in parts.items():
            # The owner, permissions and attributes of the folder itself.
            self._transfer.copy_back(path, new, ('*',))
        loan = {'copy': copy.to_dict(), 'parts': {}, 'at_ns': now_ns(self._clock)}
        self._record.put(plan.id, loan)
        with self._received.closed(name):
            if not self._unless_held(name, copies, folder, lambda: self._drop(name, copies, other)):
                return []
            self._record.put(plan.id, {**loan, 'parts': parts, 'at_ns': 0})
            parts = {path: new for path, new in parts.items() if files.move_content(path, new)}
        loan = {**loan, 'parts': parts, 'at_ns': now_ns(self._clock)}
        # After a power failure, the record must not vouch for a volume that is empty again.
        files.sync()
        self._record.put(plan.id, loan)
        return list(parts)

    def _confirms(self, row: HostRow, name: str, copies: StandbyCopies,
                  wanted: Sequence[str]) -> bool:
        own, theirs = copies.hosts[self._host], copies.hosts.get(row.host, StandbyCopy())
        if row.host == self._host or row.state != NORMAL or (
                not 0 < own.generation == theirs.generation):
            return False
        try:
            return bool(self._transfer.call(row, CONFIRM, limit_s=_CONFIRM_S, name=name,
                                            generation=own.generation, wanted=list(wanted)))
        except RingfleetError as exc:
            self._log.info('application %s: %s has not confirmed its copy: %s', name, row.host, exc)
            return False

    def _drop(self, name: str, copies: StandbyCopies, other: str) -> bool:
        """In one write, so that two hosts cannot rely on each other.

        :raises EngineError: somebody else has dropped the copy, and may be deleting it.
        """
        both = copies.hosts[self._host], copies.hosts[other]

        def without_own(found: StandbyCopies) -> StandbyCopies:
            if self._host not in found.hosts:
                raise EngineError('The copy of the data of %s on %s is gone' % (name, self._host))
            is_same = (found.hosts[self._host], found.hosts.get(other)) == both
            return found.without(self._host) if is_same else found

        change_copies(self._store, name, without_own)
        now = copies_of(self._store, name).hosts
        return self._host not in now and now.get(other) == both[1]

    def copy(self, plan: MovePlan) -> StandbyCopy | None:
        """The copy that a failover has taken. What was not renamed is still in its folder."""
        loan = self._record.entries().get(plan.id)
        return StandbyCopy.from_dict(loan['copy']) if loan else None

    def _resume(self, plan: MovePlan, parts: Mapping[str, str]) -> list[str]:
        """:raises EngineError: the renaming was interrupted, or something has changed since."""
        loan, files = self._record.entries()[plan.id], self._files
        folder = folder_of(self._engine, plan.name, loan['copy']['slot'])
        is_same = loan['parts'].items() <= parts.items()
        if is_same and not loan['at_ns']:
            # So that the old data of this failover is whole.
            for path, new in loan['parts'].items():
                files.move_content(path, new)
        if not is_same or not loan['at_ns'] or any(
                files.kind(each) != FOLDER or files.changed_here_since(each, loan['at_ns'])
                for each in (folder, *loan['parts'].values())):
            raise EngineError('The copy of the data of %s on %s has changed since its failover '
                              'began to rename it' % (plan.name, self._host))
        return list(loan['parts'])

    def forget(self, ident: str) -> None:
        """A move has ended."""
        self._record.drop(ident)
