# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The one check of a version: whether the fleet has the protocol of this watcher.

Otherwise an upgrade is open, and the watcher stands by: it keeps its heartbeats and its lease
alive, cares for its own containers, and decides nothing about other hosts.
"""

from __future__ import annotations

import json
from collections.abc import Callable
from typing import Any

from ..errors import StoreUnavailable
from ..lib.files.record import RecordFiles
from ..lib.problems import kinds
from ..lib.problems.problem import Problem
from ..model import FleetRow
from ..store.interface import Store
from ..store.schema import VERSION_KEY
from ..version import PROTOCOL

_RECORD = 'protocol'
OPEN = 'an upgrade of the fleet is open'


class FleetProtocol:
    """``number``: that of the fleet as last read, 0 if this host has never read it.

    It is recorded, so that a watcher that starts while the ring is out of reach does its work.
    """

    def __init__(self, store: Store, files: RecordFiles, on_change: Callable[[], None]) -> None:
        self._store = store
        self._files = files
        self._on_change = on_change
        self.number: int = files.read_record(_RECORD).get('number', 0)
        self._recorded = self.number

    def stands_by(self) -> bool:
        """Whether the fleet has another protocol, or none that this host knows of."""
        return self.number != PROTOCOL

    def read(self) -> None:
        """Raises as the store does."""
        row = self._store.read(FleetRow, VERSION_KEY)
        # Tables without a number are new, and have nothing in another format.
        before, self.number = self.number, json.loads(row.value) if row else PROTOCOL
        if self.number != before:
            self._on_change()

    def save(self) -> None:
        """:raises FilesError: the number has changed, and cannot be recorded."""
        if (number := self.number) != self._recorded:
            self._files.write_record(_RECORD, {'number': number})
            self._recorded = number

    def reason(self) -> str:
        """Why this watcher decides nothing, or ''."""
        return OPEN if self.number and self.stands_by() else ''

    def check(self) -> None:
        """:raises StoreUnavailable: it stands by. Callers wait or refuse as without the ring."""
        if self.reason():
            raise StoreUnavailable(OPEN.capitalize(), kinds.UPGRADE_OPEN.remedy)

    def checked(self, call: Callable[..., Any]) -> Callable[..., Any]:
        """A function that runs ``check`` before ``call``."""
        def run(*arguments: Any) -> Any:
            self.check()
            return call(*arguments)
        return run

    def problems(self) -> list[Problem]:
        """The open upgrade."""
        text = '%s, so this host makes no failover, move, copy or restore point' % OPEN
        return [Problem(kinds.UPGRADE_OPEN, text)] if self.reason() else []
