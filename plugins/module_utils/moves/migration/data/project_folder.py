# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Moves a project folder that is too large for the ring, so that images can be built on the target.

``request`` is the creation request of a workload.
"""

from __future__ import annotations

import posixpath
from collections.abc import Callable
from typing import Any

from ....cluster.membership import Membership
from ....data.sender import LARGEST_PROJECT, Sender
from ....data.standby.received import is_copied, project_data
from ....errors import EngineError, MoveRefused, NotMovable, RingfleetError, SameSource, StoreError
from ....lib.clock import Clock
from ....lib.files.source_digest import IGNORED
from ....lib.texts import size_text
from ....model import MovePlan
from ....names import LABEL_PROJECT
from ....settings import Settings
from ....workloads.data import Data, project_in
from ....workloads.host_files import MISSING, HostFiles
from ....workloads.mounts import is_wide, working_dir
from ....workloads.workloads import Workloads
from ..context import Requests


class ProjectFolders:
    """Both sides of a move."""

    def __init__(self, *, clock: Clock, free_disk: Callable[[], int], host: str,
                 members: Membership, records: HostFiles, requests: Requests, sender: Sender,
                 settings: Settings, workloads: Workloads) -> None:
        self._clock = clock
        self._free_disk = free_disk
        self._host = host
        self._members = members
        self._records = records
        self._requests = requests
        self._sender = sender
        self._settings = settings
        self._workloads = workloads

    def check(self, request: dict[str, Any], containers: list[Any]) -> str:
        """On the source: returns MovePlan.source_digest, '' if no image is built from a large
        folder.

        :param containers: inspected containers.
        :raises NotMovable: a build needs the folder, and a move would leave that behind.
        """
        def is_built(container: Any) -> bool:
            # Compose gives the images that it builds the label of their project.
            config = self._workloads.used_images.known(container).get('Config') or {}
            return (config.get('Labels') or {}).get(LABEL_PROJECT) == request['name']

        folder, paths = working_dir(containers), [each.path for each in project_in(request)]
        if not (paths or is_wide(folder)) or not any(map(is_built, containers)):
            return ''
        refusal = 'Application %s cannot move: its images are built from ' % request['name']
        if is_wide(folder):
            raise NotMovable(refusal + '%s, which holds more than this project' % folder,
                             'Put the project into a folder of its own.')
        if sum(map(self._records.disk_usage, paths)) > LARGEST_PROJECT:
            raise NotMovable(
                refusal + 'its folder, which has more than ' + size_text(LARGEST_PROJECT),
                'Take what the build does not need out of the folder.')
        return self._records.source_digest(paths)

    def replaceable(self, request: dict[str, Any]) -> list[str]:
        """On the target: the paths that are missing, or unchanged since they left with the project.

        Ask before the workload is created, which writes its small files there.
        """
        records, known = self._records, self._workloads.data.projects.entries()

        def is_replaceable(path: str) -> bool:
            if self._workloads.data.storage.overlaps(path):
                return False
            if records.kind(path) == MISSING or records.is_remembered(path):
                return True
            return path in known and not records.changed_since(path, known[path]['at_ns'])

        return [each.path for each in project_in(request) if is_replaceable(each.path)]

    def other_source(self, plan: MovePlan, request: dict[str, Any]) -> list[str]:
        """On the target: reasons why a build would make other images. A checkout is never replaced.
        """
        if not plan.source_digest or plan.replacement:
            return []
        paths = [each.path for each in project_in(request)]
        own = sorted(set(paths) - set(self.replaceable(request)))
        own = [each for each in own if posixpath.basename(each) not in IGNORED]
        if not own or self._records.source_digest(paths) == plan.source_digest:
            return []
        return ['its images are built from a folder that has other files on %s: update or rename %s'
                ' there' % (self._host, ', '.join(own[:3]))]

    def expect(self, ident: str, paths: list[str]) -> None:
        """On the target: let the source of a move replace these paths."""
        for path in paths:
            self._workloads.data.projects.put(
                path, {'move': ident, 'at_ns': self._clock.wall() * 10**6})

    def path(self, plan: MovePlan, request: dict[str, Any], number: int) -> str:
        """On the target: the path of a part of the folder.

        :raises MoveRefused: it must not be written.
        """
        found = project_in(request)
        if number >= len(found):
            raise MoveRefused('Project %s has no folder with the number %d' % (plan.name, number))
        path = found[number].path
        if self._workloads.data.projects.entries().get(path, {}).get('move') != plan.id:
            if plan.source_digest:
                raise SameSource('the project folder has the same source ' + SameSource.CODE)
            raise MoveRefused('%s on %s has other content' % (path, self._host))
        if self._free_disk() < self._settings.disk_reserve + LARGEST_PROJECT:
            raise MoveRefused('the disk of %s is nearly full' % self._host)
        self._records.create_empty(path, found[number].kind)
        return path

    def copy(self, plan: MovePlan) -> str:
        """On the source, once the workload runs on its target. Returns why the copy failed, or ''.
        """
        if not is_copied(plan) or plan.replacement:
            # A version that was deployed on the target has its own folder there.
            return ''
        try:
            self._copy(plan)
        except StoreError:
            raise
        except RingfleetError as exc:
            return 'the project folder was not copied, so no image can be built on %s: %s' % (
                plan.target, exc)
        return ''

    def _copy(self, plan: MovePlan) -> None:
        numbered = project_data(self._requests.of(plan))
        if sum(self._records.disk_usage(each.path) for _number, each in numbered) > LARGEST_PROJECT:
            raise EngineError('it has more than %s' % size_text(LARGEST_PROJECT))
        for number, each in numbered:
            self._send(plan, number, each, False)
        for number, each in numbered:
            at_ns = self._clock.wall() * 10**6
            if self._send(plan, number, each, True):
                # Only a complete copy of this folder may replace it on a move back.
                self._workloads.data.projects.put(each.path, {'move': '', 'at_ns': at_ns})

    def _send(self, plan: MovePlan, number: int, data: Data, whole: bool) -> bool:
        """Returns False if the target keeps its own checkout instead."""
        try:
            self._sender.send_project(self._members.row(plan.target), plan.id, number, data, whole)
        except SameSource:
            return False
        return True
