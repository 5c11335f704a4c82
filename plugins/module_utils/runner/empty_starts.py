# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Stops workloads that Docker has started at boot although the disk with their data was missing.

before_docker.py prevents most such starts, but not those on files below the mount point.
Docker creates an empty folder for a missing one, and a database then looks healthy. The watcher
starts the workload again when its data is back (runner/controller.py). What it has written
stays in that folder. Works without the ring.
"""

from __future__ import annotations

from logging import Logger
from typing import Any

from ..data.ledger import Ledger
from ..errors import NoSuchContainer
from ..lib.files.record import Record
from ..names import UP
from ..workloads.host_files import HostFiles
from ..workloads.mounts import is_temporary
from ..workloads.workloads import Workloads
from .reconcile.inspector import Inspector
from .stops import Stops

_RECORD = 'empty-folders'


class EmptyStarts:
    """Checks once after each boot. A person may start a workload with any data."""

    def __init__(self, *, inspector: Inspector, ledger: Ledger, log: Logger, records: HostFiles,
                 stops: Stops, workloads: Workloads) -> None:
        self._inspector = inspector
        self._ledger = ledger
        self._log = log
        self._records = records
        self._stops = stops
        self._workloads = workloads
        self._unchecked: set[str] = set(stops.before_boot)
        # {workload: {identities of its empty folders: wall-clock millisecond of their first boot}}
        self._since = Record(records, _RECORD)

    def run(self) -> None:
        """Raises as the engine does; the next call then does the rest."""
        for workload in self._workloads.list() if self._unchecked else ():
            up = {each.id for each in workload.containers if each.state in UP}
            try:
                paths = self._wrong_folders(workload) if up & self._unchecked else []
                if paths:
                    self._log.warning('application %s: stop it, because it has started without its '
                                      'data in %s', workload.name, ', '.join(paths))
                    self._stops.interrupt(up)
                    self._workloads.stop(workload.id)
                    self._inspector.forget(workload.id)
            except NoSuchContainer:
                self._log.info('application %s was removed during its check', workload.name)
            self._unchecked -= up
        self._unchecked.clear()

    def _wrong_folders(self, workload: Any) -> list[str]:
        """The paths at which a workload uses an empty folder instead of its data."""
        data = self._workloads.data
        if data.storage.paths_of(each.id for each in workload.containers):
            bypassed = data.sort(self._workloads.inspect(workload.id)).bypassed
            if bypassed:
                return list(bypassed)
        holding = self._ledger.holdings.of(workload.name)
        if holding is None or holding.instance != workload.id:
            return []
        paths = self._ledger.holdings.paths(workload.name)
        replaced = [paths[part] for part in self._ledger.check_folders(
            workload.name, workload.id).replaced if not is_temporary(paths[part], self._records)]
        if replaced:
            # Older files show that a person has copied the data, for example to a larger disk.
            folders = ', '.join(map(self._records.identity, replaced))
            known = self._since.entries().get(workload.name, {})
            since = known.get(folders, self._stops.booted_at())
            inside = (each for path in replaced for each in self._records.children(path))
            if any(self._records.created_ns(each) < since * 10**6 for each in inside):
                return []
            self._since.put(workload.name, {folders: since})
            return replaced
        self._since.drop(workload.name)
        containers = self._workloads.inspect(workload.id)
        return [path for path in paths.values() if data.is_covered(path, containers)]
