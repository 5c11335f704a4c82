# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lets the files of a standby folder become an application's data, so that they are not copied.

A failover takes the complete copy, and a move the folder that the next copy would overwrite.
"""

from __future__ import annotations

import posixpath
from collections.abc import Callable, Iterable, Sequence
from dataclasses import replace
from logging import Logger
from typing import Any

from ...cluster.host_states import NORMAL
from ...cluster.standby_copies import StandbyCopies, StandbyCopy, change_copies, copies_of
from ...engine.interface import Engine
from ...engine.labels import standby_s
from ...errors import FilesError, RingfleetError
from ...model import FAILOVER, HostRow, MovePlan
from ...store.interface import Store
from ...workloads.data import Data
from ...workloads.host_files import FOLDER, MISSING, HostFiles
from ...workloads.workload import merged_labels
from ..transfer.ssh import SshTransfer
from .folders import ARRIVED, folder_of, name_of, next_slot

CONFIRM = 'standby.confirm'
# Less is copied in a few seconds.
LEAST_BYTES = 256 << 20
# The other host looks at all files of its copy. After that, copying is the quicker way.
_CONFIRM_S = 15.0

# As data.history.holds.Holds.unless_held.
UnlessHeld = Callable[[str, StandbyCopies, str, Callable[[], bool]], bool]


def may_reuse(plan: MovePlan, request: dict[str, Any]) -> bool:
    """Whether the target of a move may begin with old files. Its source must then compare all."""
    labels = merged_labels({each['name']: each['config'].get('Labels') or {}
                            for each in request['containers']})[0]
    is_plain = plan.mode != FAILOVER and not plan.replacement
    return is_plain and plan.data_size >= LEAST_BYTES and bool(standby_s(labels))


class Reuse:
    """``name`` is that of an application. Methods raise as the store does."""

    def __init__(self, *, engine: Engine, host: str, hosts: Callable[[], Iterable[HostRow]],
                 log: Logger, records: HostFiles, store: Store, transfer: SshTransfer,
                 unless_held: UnlessHeld) -> None:
        self._engine = engine
        self._host = host
        self._hosts = hosts
        self._log = log
        self._files = records
        self._store = store
        self._transfer = transfer
        self._unless_held = unless_held

    def fits(self, path: str, new: str) -> bool:
        """Whether the content of a folder can be renamed into another, which is empty."""
        files = self._files
        return files.kind(path) == FOLDER and not files.children(new) and (
            bool(files.is_on_one_mount(path, new)))

    def before_move(self, name: str, data: Data, new: str) -> None:
        """Give the empty folder of a move what the older standby folder has of it."""
        copies = copies_of(self._store, name)
        copy = copies.hosts.get(self._host)
        # Without a complete copy, the folder may be the last of its kind.
        if copy is None or copy.is_changed or data.read_only:
            return
        folder = folder_of(self._engine, name, next_slot(copy))
        path = posixpath.join(folder, name_of(data))

        def take() -> bool:
            change_copies(self._store, name, lambda found: found.emptied(self._host, copy))
            now = copies_of(self._store, name).hosts.get(self._host)
            return now == replace(copy, emptied=copy.emptied + 1) and bool(
                self._files.move_content(path, new))

        # A copy that the move has overtaken may still be writing there.
        if self._files.kind(folder + ARRIVED) != MISSING and self.fits(path, new):
            try:
                self._unless_held(name, copies, folder, take)
            except FilesError as exc:
                self._log.warning('application %s: its move sends more than needed: %s', name, exc)

    def give_up(self, name: str, copies: StandbyCopies, wanted: Sequence[str]) -> bool:
        """End the complete copy on this host, so that a failover can take its files. Returns False
        if that is not worth it, or if it may be needed again.

        :param wanted: its parts, as texts.
        """
        copy = copies.hosts[self._host]
        folder = folder_of(self._engine, name, copy.slot)
        # A replay that fails begins again with the copy.
        if copy.size < LEAST_BYTES or copy.streams or copy.is_changed or not copy.generation or (
                self._files.can_snapshot(folder, posixpath.dirname(folder))):
            return False
        other = next((each.host for each in self._hosts()
                      if self._confirms(each, name, copies, wanted)), '')
        return bool(other) and self._unless_held(
            name, copies, folder, lambda: self._drop(name, copy, other, copies.hosts[other]))

    def take(self, path: str, new: str) -> bool:
        """Rename the content of a part of a copy that was given up, if that is possible."""
        if not self.fits(path, new):
            return False
        # The owner, permissions and attributes of the folder itself.
        self._transfer.copy_back(path, new, ('*',))
        return bool(self._files.move_content(path, new))

    def _confirms(self, row: HostRow, name: str, copies: StandbyCopies,
                  wanted: Sequence[str]) -> bool:
        own, theirs = copies.hosts[self._host], copies.hosts.get(row.host, StandbyCopy())
        if row.host == self._host or row.state != NORMAL or theirs.generation != own.generation:
            return False
        try:
            return bool(self._transfer.call(row, CONFIRM, limit_s=_CONFIRM_S, name=name,
                                            generation=own.generation, wanted=list(wanted)))
        except RingfleetError as exc:
            self._log.info('application %s: %s has not confirmed its copy: %s', name, row.host, exc)
            return False

    def _drop(self, name: str, own: StandbyCopy, other: str, theirs: StandbyCopy) -> bool:
        """In one write, so that two hosts cannot rely on each other."""
        change_copies(self._store, name, lambda found: found.without(self._host) if (
            found.hosts.get(self._host), found.hosts.get(other)) == (own, theirs) else found)
        now = copies_of(self._store, name).hosts
        return self._host not in now and now.get(other) == theirs
