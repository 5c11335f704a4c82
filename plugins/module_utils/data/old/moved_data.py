# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps placeholders where the data of workloads was before they moved away.

People remove them with "docker compose down -v" or a prune. They must go when the workload returns,
or when the ledger has no data of it any more.
"""

from __future__ import annotations

from collections.abc import Callable
from logging import Logger
from typing import Any

from ...cluster.host_states import LEFT
from ...cluster.last_pass import LastPass
from ...cluster.membership import Membership
from ...lib.workers import Hurry
from ...model import WorkloadRow
from ...settings import Settings
from ...store.interface import Store
from ...workloads.mounts import ANONYMOUS
from ...workloads.workloads import Workloads
from ..ledger import Ledger


class MovedData:
    """The placeholders of one host."""

    TASK = 'moved data'

    def __init__(self, *, host: str, hurry: Hurry, last_pass: LastPass,
                 ledger: Ledger, log: Logger, members: Membership,
                 open_moves: Callable[[], tuple[str, ...]], settings: Settings, store: Store,
                 workloads: Workloads) -> None:
        self._host = host
        self._hurry = hurry
        self._last_pass = last_pass
        self._ledger = ledger
        self._log = log
        self._members = members
        self._open_moves = open_moves
        self._settings = settings
        self._store = store
        self._workloads = workloads
        self._seen: Any = None

    def check(self) -> None:
        """Start ``run`` at once after a change that concerns placeholders. Reads only memory."""
        data, rows = self._workloads.data, self._last_pass.view.rows
        owners = {name: name in rows and rows[name].owner for name in data.placeholders.known()}
        now = (owners, data.aside.changes, self._open_moves())
        if now != self._seen:
            self._seen = now
            self._hurry(self.TASK)

    def run(self) -> None:
        """Create and remove placeholders. Raises as store and engine do: while the ring is out of
        reach, they stay as they are.
        """
        if not self._settings.docker_url:
            return  # A witness keeps their record, in case it gets Docker again.
        placeholders = self._workloads.data.placeholders
        own = self._members.own()
        if own is not None and own.state == LEFT:
            for name in placeholders.known():
                placeholders.forget(name)
        has_work = placeholders.known() or self._workloads.data.aside.listed()
        if not self._members.registered or not has_work:
            return
        moving = {each.name for each in self._store.open_moves(self._host).values()}
        self._add(moving)
        for name in placeholders.known():
            owner = self._owner(name)
            if owner in ('', self._host):
                self._log.info('application %s: remove its placeholders', name)
                placeholders.forget(name)
            elif name not in moving:
                placeholders.restore(name, owner, self._host)

    def _add(self, moving: set[str]) -> None:
        """Note the data that has been put aside since the last run."""
        aside = self._workloads.data.aside
        for ident, known in aside.listed().items():
            name = known['name']
            # During a move it is not decided yet where the workload will be.
            if known['pending'] or known.get('replaced') or name in moving:
                continue
            if self._owner(name) not in ('', self._host) and not known.get('unused'):
                volumes = {each['Name']: each['Labels'] for each in known['volumes'].values()}
                self._workloads.data.placeholders.add(
                    name,
                    {each: labels for each, labels in volumes.items() if not _is_anonymous(each)},
                    set(known['paths']) - set(known['volumes']),
                )
            aside.mark_replaced(ident)

    def _owner(self, name: str) -> str:
        """The host of a workload, or that of its data after its removal; '' if there is none."""
        row = self._store.read(WorkloadRow, name)
        return str(row is not None and row.owner or self._ledger.holder(name))


def _is_anonymous(volume: str) -> bool:
    """Whether Docker chose the name of a volume, so that nobody deploys with it."""
    return ANONYMOUS.fullmatch(volume) is not None
