# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Notices that a backup was restored into the present folders of a workload.

The folders stay the same, so their identities do not show that. The sign is a file
with an old time that was created while no container used the data. Applications create such files
too, for example for uploads, but only while they run.
"""

from __future__ import annotations

import contextlib
from collections.abc import Callable, Iterable
from typing import Any, Protocol

from ..engine.layer import NEVER, ns_of
from ..errors import FilesError
from ..lib.files.record import Record, RecordFiles
from ..names import LABEL_MOVE, UP

_RECORD = 'restores'
_FOUND = 'files were restored while it was stopped, such as %s'
# Older engines note the time of a start when the process is already running.
_START_NS = 200 * 10**6


class Files(RecordFiles, Protocol):
    """What this file needs from workloads.host_files.HostFiles."""

    def restored_file(self, path: str, from_ns: int, to_ns: int) -> str:
        """As in lib/files/creation.py."""


class Restores:
    """The restores on one host. The record of a workload has ``found``, a restored file or '', and
    when its data was last ``checked`` and ``accepted``, in nanoseconds since the epoch.

    :param clock: ``wall()`` milliseconds.
    """

    def __init__(self, files: Files, clock: Any) -> None:
        self._files = files
        self._clock = clock
        self._record = Record(files, _RECORD)
        # {workload: nanosecond by which its last container had ended}
        self._ended: dict[str, int] = {}

    def note_end(self, name: str, at_s: int) -> None:
        """A container of a workload has ended in this second since the epoch. If it is removed,
        Docker forgets that time.
        """
        self._ended[name] = (at_s + 1) * 10**9

    def check(self, name: str, paths: Iterable[str], containers: list[dict[str, Any]],
              starts: Callable[[str], Iterable[str]]) -> str:
        """Search the data of a workload that was stopped since the last check. Slow with many
        files. Returns what ``found`` does.

        :param containers: its inspected containers. :param starts: a path to the start times of all
            running containers that can write to it, also those of other applications.
        """
        known = self._record.entries().get(name)
        if known is None:
            with contextlib.suppress(FilesError):
                self.accept(name)
        elif not known['found']:
            found, checked = '', known['checked']
            for path in sorted(paths):
                from_ns, to_ns = self._last_stop(name, path, containers)
                if 0 < from_ns and max(from_ns, known['checked']) < to_ns:
                    checked = max(checked, to_ns)
                    to_ns = min([to_ns, *(ns_of(each) - _START_NS for each in starts(path))])
                    from_ns = max(from_ns, known['accepted'])
                    found = found or self._files.restored_file(path, from_ns, to_ns)
            # A person may have accepted the data meanwhile.
            if self._record.entries()[name] == known:
                try:
                    self._record.put(name, dict(known, found=found, checked=checked))
                except FilesError:
                    # A full disk must not pin the workload. The next check searches again.
                    return found and _FOUND % found
        return self.found(name)

    def found(self, name: str) -> str:
        """What was restored into the data of a workload, or ''."""
        path = self._record.entries().get(name, {'found': ''})['found']
        return str(path and _FOUND % path)

    def accept(self, name: str) -> None:
        """Take the present data of a workload as the right one."""
        now = self._clock.wall() * 10**6
        self._ended.pop(name, None)
        self._record.put(name, {'found': '', 'checked': now, 'accepted': now})

    def forget(self, name: str) -> None:
        """Drop the record of a workload."""
        self._record.drop(name)

    def _last_stop(self, name: str, path: str, containers: list[dict[str, Any]]) -> tuple[int, int]:
        """From when to when a workload could not write to a path; from 0 if that is unknown."""
        writers = [each for each in containers if any(
            mount.get('RW') and mount.get('Source') == path for mount in each.get('Mounts') or ())]
        if not writers or not all(self._end_of(name, each) for each in writers):
            return 0, 0
        # Others may write to a folder inside or around the path.
        from_ns = max(self._end_of(name, each) for each in containers)
        starts = [ns_of(each['State']['StartedAt']) - _START_NS
                  for each in writers if each['State']['Status'] in UP]
        # When Docker creates a container, it fills empty volumes with the old files of its image.
        created = [at for at in (ns_of(each['Created']) for each in containers) if at > from_ns]
        return from_ns, min([self._clock.wall() * 10**6, *starts, *created])

    def _end_of(self, name: str, container: dict[str, Any]) -> int:
        """When a container or its predecessor ended; 0 if that is unknown."""
        if container['State'].get('FinishedAt', NEVER) != NEVER:
            return int(ns_of(container['State']['FinishedAt']))
        # A move creates old files itself.
        is_moved = LABEL_MOVE in (container['Config'].get('Labels') or {})
        return 0 if is_moved else self._ended.get(name, 0)
