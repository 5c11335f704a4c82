# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps placeholders where the data of workloads was before they moved away.

People remove them with "docker compose down -v" or a prune. They must go when the workload returns,
or when the fleet gives its name up.
"""

from __future__ import annotations

from typing import Any

from ..cluster.host_states import LEFT
from ..cluster.versions import all_have
from ..model import WorkloadRow
from ..workloads.mounts import ANONYMOUS

# The first version that knows placeholders.
_SINCE = '1.2.0'


class MovedData:
    """The placeholders of one host.

    :param core: watcher.core.Core.
    """

    TASK = 'moved data'

    def __init__(self, core: Any) -> None:
        self._core = core
        self._seen: Any = None

    def check(self) -> None:
        """Start ``run`` at once after a change that concerns placeholders. Reads only memory."""
        data, rows = self._core.workloads.data, self._core.reconciler.view.rows
        owners = {name: name in rows and rows[name].owner for name in data.placeholders.known()}
        now = (owners, data.aside.changes, self._core.migrations.open)
        if now != self._seen:
            self._seen = now
            self._core.loop.hurry(self.TASK)

    def run(self) -> None:
        """Create and remove placeholders. Raises as store and engine do: while the ring is out of
        reach, they stay as they are.
        """
        if not self._core.settings.docker_url:
            return  # A witness keeps their record, in case it gets Docker again.
        core, placeholders = self._core, self._core.workloads.data.placeholders
        own = core.members.own()
        if own is not None and own.state == LEFT:
            for name in placeholders.known():
                placeholders.forget(name)
        has_work = placeholders.known() or core.workloads.data.aside.listed()
        if not core.members.registered or not has_work:
            return
        moving = {each.name for each in core.store.open_moves(core.host).values()}
        if all_have(core, _SINCE):
            self._add(moving)
        for name in placeholders.known():
            owner = self._owner(name)
            if owner in ('', core.host):
                core.log.info('application %s: remove its placeholders', name)
                placeholders.forget(name)
            elif name not in moving:
                placeholders.restore(name, owner, core.host)

    def _add(self, moving: set[str]) -> None:
        """Note the data that has been put aside since the last run."""
        core, aside = self._core, self._core.workloads.data.aside
        for ident, known in aside.listed().items():
            name = known['name']
            # During a move it is not decided yet where the workload will be.
            if known['pending'] or known.get('replaced') or name in moving:
                continue
            if self._owner(name) not in ('', core.host) and not known.get('unused'):
                volumes = {each['Name']: each['Labels'] for each in known['volumes'].values()}
                core.workloads.data.placeholders.add(
                    name,
                    {each: labels for each, labels in volumes.items() if not _is_anonymous(each)},
                    set(known['paths']) - set(known['volumes']),
                )
            aside.mark_replaced(ident)

    def _owner(self, name: str) -> str:
        """The host of a workload, as the ring has it now; '' if there is none."""
        row = self._core.store.read(WorkloadRow, name)
        return row.owner if row is not None else ''


def _is_anonymous(volume: str) -> bool:
    """Whether Docker chose the name of a volume, so that nobody deploys with it."""
    return ANONYMOUS.fullmatch(volume) is not None
