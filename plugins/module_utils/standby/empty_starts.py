# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Stops workloads that Docker has started at boot although the disk with their data was missing.

Docker creates an empty folder for a missing one, and a database then looks healthy. The watcher
starts the workload again when its data is back (reconcile/restart_failed.py). What it has written
stays in that folder. Works without the ring.
"""

from __future__ import annotations

from typing import Any

from ..errors import NoSuchContainer
from ..files.record import Record
from ..names import UP
from ..workloads.file_versions import is_below

_RECORD = 'empty-folders'
# These folders are meant to be empty after a boot.
_TEMPORARY = ('/tmp', '/var/tmp')


class EmptyStarts:
    """Checks once after each boot. A person may start a workload with any data.

    :param core: watcher.core.Core.
    """

    def __init__(self, core: Any) -> None:
        self._core = core
        self._unchecked: set[str] = set(core.last_run.before_boot)
        # {workload: {identities of its empty folders: wall-clock millisecond of their first boot}}
        self._since = Record(core.records, _RECORD)

    def run(self) -> None:
        """Raises as the engine does; the next call then does the rest."""
        core = self._core
        for workload in core.workloads.list() if self._unchecked else ():
            up = {each.id for each in workload.containers if each.state in UP}
            try:
                paths = self._wrong_folders(workload) if up & self._unchecked else []
                if paths:
                    core.log.warning('application %s: stop it, because it has started without its '
                                     'data in %s', workload.name, ', '.join(paths))
                    core.last_run.interrupt(up)
                    core.workloads.stop(workload.id)
                    core.inspector.forget(workload.id)
            except NoSuchContainer:
                core.log.info('application %s was removed during its check', workload.name)
            self._unchecked -= up
        self._unchecked.clear()

    def _wrong_folders(self, workload: Any) -> list[str]:
        """The paths at which a workload uses an empty folder instead of its data."""
        core, data = self._core, self._core.workloads.data
        if data.storage.paths_of(each.id for each in workload.containers):
            bypassed = data.sort(core.workloads.inspect(workload.id)).bypassed
            if bypassed:
                return list(bypassed)
        if not data.places.lineage_of(workload.name, workload.id):
            return []
        replaced = [each for each in data.places.replaced(workload.name)
                    if not self._is_temporary(core.records.real(each))]
        if replaced:
            # Older files show that a person has copied the data, for example to a larger disk.
            folders = ', '.join(map(core.records.identity, replaced))
            known = self._since.entries().get(workload.name, {})
            since = known.get(folders, core.last_run.booted_at())
            inside = (each for path in replaced for each in core.records.children(path))
            if any(core.records.created_ns(each) < since * 10**6 for each in inside):
                return []
            self._since.put(workload.name, {folders: since})
            return replaced
        self._since.drop(workload.name)
        containers = core.workloads.inspect(workload.id)
        return [path for path in data.places.paths_of(workload.name).values()
                if data.is_covered(path, containers)]

    def _is_temporary(self, path: str) -> bool:
        return bool(is_below(path, _TEMPORARY) or self._core.records.is_in_memory(path))
