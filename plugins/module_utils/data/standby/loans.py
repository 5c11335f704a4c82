# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lends the files of the complete copy on this host to a failover, which then need not copy them.

Meanwhile the ring knows no copy here. If the failover does not start, they come back.
"""

from __future__ import annotations

import posixpath
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import replace
from logging import Logger

from ...cluster.host_states import NORMAL
from ...cluster.standby_copies import StandbyCopies, StandbyCopy, change_copies, copies_of
from ...engine.interface import Engine
from ...errors import FilesError, RingfleetError
from ...lib.clock import Clock
from ...lib.files.record import Record
from ...model import HostRow, MovePlan
from ...store.interface import Store
from ...workloads.host_files import FOLDER, HostFiles
from ..transfer.ssh import SshTransfer
from . import reuse
from .folders import ARRIVED, folder_of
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
        # {application: its last loan}. ``move``: the id of the failover. ``copy``: its StandbyCopy.
        # ``parts``: as for ``lend``. ``at_ns``: when they were renamed. ``arrived``: that file.
        self._record = Record(records, 'loans')

    def lend(self, plan: MovePlan, copies: StandbyCopies, parts: Mapping[str, str],
             wanted: Sequence[str]) -> list[str]:
        """Returns the paths in the copy whose content it has renamed.

        :param parts: {path in the copy: that of the new data}. :param wanted: their Data, as texts.
        """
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
        loan = {'move': plan.id, 'copy': copy.to_dict(), 'parts': {}, 'at_ns': 0,
                'arrived': files.read_text(folder + ARRIVED)}
        with self._received.closed(name):
            if not other or not self._unless_held(
                    name, copies, folder, lambda: self._drop(name, loan, copies, other)):
                return []
            parts = {path: new for path, new in parts.items() if self._rename(path, new)}
            self._record.put(name, {**loan, 'parts': parts, 'at_ns': now_ns(self._clock)})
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

    def _drop(self, name: str, loan: dict[str, object], copies: StandbyCopies, other: str) -> bool:
        """In one write, so that two hosts cannot rely on each other."""
        both = copies.hosts[self._host], copies.hosts[other]
        self._record.put(name, loan)
        change_copies(self._store, name, lambda found: found.without(self._host) if (
            found.hosts.get(self._host), found.hosts.get(other)) == both else found)
        now = copies_of(self._store, name).hosts
        return self._host not in now and now.get(other) == both[1]

    def _rename(self, path: str, new: str) -> bool:
        # The owner, permissions and attributes of the folder itself.
        self._transfer.copy_back(path, new, ('*',))
        return bool(self._files.move_content(path, new))

    def slot(self, plan: MovePlan) -> int | None:
        """The folder of the copy that a failover has borrowed. Its other parts are still there."""
        loan = self._record.entries().get(plan.name, {})
        return int(loan['copy']['slot']) if loan.get('move') == plan.id else None

    def take_back(self, plan: MovePlan) -> None:
        """Make a copy again of what a failover has borrowed, unless anything has changed either
        folder. Its containers must never have run. Can be repeated.
        """
        name, files = plan.name, self._files
        loan = self._record.entries().get(name, {})
        if loan.get('move') != plan.id:
            return
        copy = StandbyCopy.from_dict(loan['copy'])
        folder = folder_of(self._engine, name, copy.slot)
        with self._received.closed(name):
            try:
                parts = loan['parts']
                if self._is_untouched(folder, loan['arrived'], parts, loan['at_ns']) and all(
                        files.move_content(new, path) for path, new in parts.items()):
                    files.sync()
                    self._received.note_arrival(posixpath.join(folder, 'all'))
                    self._record.put(name, {**loan, 'parts': {}, 'at_ns': now_ns(self._clock),
                                            'arrived': files.read_text(folder + ARRIVED)})
                    change_copies(self._store, name, lambda found: self._with(found, copy))
            except FilesError as exc:
                self._log.warning('application %s: its copy here is lost: %s', name, exc)
        self._record.drop(name)

    def _is_untouched(self, folder: str, arrived: str, parts: Mapping[str, str],
                      at_ns: int) -> bool:
        files = self._files
        # Without that time, the renaming was interrupted.
        if not at_ns or files.read_text(folder + ARRIVED) != arrived:
            return False
        return all(files.kind(each) == FOLDER and not files.changed_here_since(each, at_ns)
                   for each in (folder, *parts.values()))

    def _with(self, copies: StandbyCopies, own: StandbyCopy) -> StandbyCopies:
        """The record of the other host tells what has happened to both copies since."""
        same = next((each for each in copies.hosts.values()
                     if each.generation == own.generation), None)
        if same is None or self._host in copies.hosts:
            return copies
        mine = replace(same, slot=own.slot, number=own.number, emptied=own.emptied)
        return replace(copies, hosts={**copies.hosts, self._host: mine})
