# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lets a move begin with the files of the standby folder that the next copy would overwrite."""

from __future__ import annotations

import posixpath
from collections.abc import Callable
from dataclasses import replace
from logging import Logger
from typing import Any

from ...cluster.standby_copies import StandbyCopies, change_copies, copies_of
from ...engine.interface import Engine
from ...engine.labels import standby_s
from ...errors import FilesError
from ...model import FAILOVER, MovePlan
from ...store.interface import Store
from ...workloads.data import Data
from ...workloads.host_files import MISSING, HostFiles
from ...workloads.workload import merged_labels
from .folders import ARRIVED, folder_of, name_of, next_slot

# Less is copied in a few seconds.
LEAST_BYTES = 256 << 20

# As data.history.holds.Holds.unless_held.
UnlessHeld = Callable[[str, StandbyCopies, str, Callable[[], bool]], bool]


def may_reuse(plan: MovePlan, request: dict[str, Any]) -> bool:
    """Whether the target of a move may begin with old files. Its source must then compare all."""
    labels = merged_labels({each['name']: each['config'].get('Labels') or {}
                            for each in request['containers']})[0]
    is_plain = plan.mode != FAILOVER and not plan.replacement
    return is_plain and plan.data_size >= LEAST_BYTES and bool(standby_s(labels))


def fits(files: HostFiles, path: str, new: str) -> bool:
    """Whether a folder has content that can be renamed into another, which is empty."""
    return bool(files.children(path)) and not files.children(new) and (
        bool(files.is_on_one_mount(path, new)))


class Reuse:
    """``name`` is that of an application. Methods raise as the store does."""

    def __init__(self, *, engine: Engine, host: str, log: Logger, records: HostFiles, store: Store,
                 unless_held: UnlessHeld) -> None:
        self._engine = engine
        self._host = host
        self._log = log
        self._files = records
        self._store = store
        self._unless_held = unless_held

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
            # A copy that the move has overtaken may still be writing there.
            return now == replace(copy, emptied=copy.emptied + 1) and (
                self._files.kind(folder + ARRIVED) != MISSING) and bool(
                self._files.move_content(path, new))

        if fits(self._files, path, new):
            try:
                self._files.copy_permissions(path, new)
                self._unless_held(name, copies, folder, take)
            except FilesError as exc:
                self._log.warning('application %s: its move sends more than needed: %s', name, exc)
