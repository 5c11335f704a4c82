# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tells a service that a project has lost, for example to a prune, from one that was removed.

The stored specification is the memory: it still has the service, or names it under ``missing``.
"""

from __future__ import annotations

from collections.abc import Collection, Sequence

from ...cluster.spec_store import MISSING_SERVICES, Spec
from ...engine.create_request import labels_of
from ...engine.interface import Event, Inspected
from ...engine.labels import standby_s
from ...errors import FilesError
from ...lib.compose_file import parse
from ...lib.notes import Notes
from ...model import WorkloadRow
from ...names import LABEL_PROJECT, LABEL_SERVICE, is_one_off
from ...workloads.data import VOLUME, data_in
from ...workloads.host_files import FILE, LIMIT, HostFiles
from ...workloads.mounts import compose_files
from ...workloads.start_order import jobs_of


class MissingServices:
    """Any thread may call."""

    def __init__(self, files: HostFiles) -> None:
        self._files = files
        # {(project, service) that a person has stopped, or that has done its work: True}
        self._ended = Notes()

    def event(self, event: Event, is_signalled: bool, is_meant: bool) -> None:
        """Take note of an event. The other arguments are as in Stops, for its container."""
        key = event.labels.get(LABEL_PROJECT), event.labels.get(LABEL_SERVICE)
        if is_one_off(event.labels):
            return
        # A former container of the service may have been removed since this one has started.
        if event.action == 'start' or event.action == 'die' and event.labels.get('exitCode') != '0':
            self._ended.drop(key)
        # Watchtower ends a container with a signal, and may never create the next one.
        elif event.action == 'destroy' and is_signalled and not is_meant:
            self._ended.drop(key)
        elif (event.action in ('stop', 'destroy') if is_signalled
              else event.labels.get('exitCode') == '0'):
            self._ended.put(key, True)

    def retain(self, projects: Collection[str]) -> None:
        """Forget all other projects."""
        self._ended.retain({key for key in self._ended.all() if key[0] in projects})

    def note(self, name: str, containers: Sequence[Inspected]) -> None:
        """Take note of the containers of a project. They may have ended before this watcher ran."""
        for each in containers:
            if each['State']['Status'] == 'exited' and not each['State'].get('ExitCode'):
                self._ended.put((name, labels_of(each).get(LABEL_SERVICE)), True)

    def of(self, row: WorkloadRow, before: Spec, containers: Sequence[Inspected],
           unmounted: Collection[str]) -> list[str]:
        """The services that should run and have no container.

        :param before: that of the row. :param unmounted: volumes that are copied without one.
        """
        # These count even if a person removed them: a partial copy must not replace a full one.
        has_copies = standby_s(before.labels)
        needed = _with_lost_data(before, containers, unmounted) if has_copies else set()
        wanted = {each['config']['Labels'].get(LABEL_SERVICE, '')
                  for each in before.request['containers'] if each['name'] not in row.stopped}
        absent = wanted.union(needed, before.request.get(MISSING_SERVICES, ())).difference(
            (labels_of(each).get(LABEL_SERVICE, '') for each in containers),
            jobs_of({'Config': each} for each in before.configs))
        return sorted(each for each in absent
                      if each in needed or not self._ended.get((row.name, each))
                      if self._may_be_declared(each, containers))

    def _may_be_declared(self, service: str, containers: Sequence[Inspected]) -> bool:
        """False if the Compose files certainly lack a service."""
        paths = compose_files(containers)
        for path in map(self._files.real, paths):
            if self._files.kind(path) != FILE:
                return True
            try:
                with self._files.opened(path) as stream:
                    start = stream.read(LIMIT + 1)
            except (FilesError, OSError):
                return True
            file = parse(start)
            if len(start) > LIMIT or file.may_have('include') or file.may_declare(service):
                return True
        return not paths


def _with_lost_data(before: Spec, containers: Sequence[Inspected],
                    unmounted: Collection[str]) -> set[str]:
    """The services with a named volume or data folder that no container mounts any more."""
    used = {mount.get(key) for each in containers for mount in each.get('Mounts') or ()
            for key in ('Name', 'Source')}
    lost = {each.volume if each.kind == VOLUME else each.path
            for each in data_in(before.request) if not each.read_only} - used - {'', *unmounted}
    return {each['Labels'].get(LABEL_SERVICE, '') for each in before.configs if lost.intersection((
        *(bind.partition(':')[0] for bind in each['HostConfig'].get('Binds') or ()),
        *(mount.get('Source') for mount in each['HostConfig'].get('Mounts') or ())))}
