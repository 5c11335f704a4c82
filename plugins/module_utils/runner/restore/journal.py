# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a restore in place has done so far. It is on the disk before each step that changes
anything, so that a new watcher can complete or undo it.
"""

from __future__ import annotations

import contextlib
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any

from ...errors import FilesError
from ...from_dict import FromDict
from ...lib.files.folders import parents
from ...lib.files.record import Record
from ...workloads.host_files import FILE, HostFiles

# The application still runs.
PREPARING = 'preparing'
STOPPING, PLACING, STARTING = 'stopping', 'placing', 'starting'
# It is decided.
FINISHING, UNDOING = 'finishing', 'undoing'


@dataclass(frozen=True)
class Restore(FromDict):
    """One restore. ``id`` is also the label ringfleet.move of the new containers.

    The new application: ``spec_hash``, ``instance``, ``idle`` containers; ``point`` is its id.
    ``sources``: {name of a part in a point: where its restored data waits}. ``near``: what it has
    created beside the final places.

    The former one: ``before`` is its row; ``old``: {id of a container: its name}; ``down``: those
    that did not run; ``policies``: their restart policies; ``stopped_at``: wall-clock millisecond.
    ``former``: {name of a part: where its data is after the restore}. ``aside`` and ``volumes``:
    as in workloads.aside. ``kept``: the files that were renamed. ``vacated``: the folders
    of anonymous volumes that get no other data.

    ``renames``: (path, new path) in their order, of which ``done`` are done.
    """

    id: str
    name: str
    point: str = ''
    stage: str = PREPARING
    spec_hash: str = ''
    instance: str = ''
    idle: tuple[str, ...] = ()
    with_data: bool = False
    sources: Mapping[str, str] = field(default_factory=dict)
    near: tuple[str, ...] = ()
    before: Mapping[str, Any] = field(default_factory=dict)
    old: Mapping[str, str] = field(default_factory=dict)
    down: tuple[str, ...] = ()
    policies: Mapping[str, Mapping[str, object]] = field(default_factory=dict)
    stopped_at: int = 0
    former: Mapping[str, str] = field(default_factory=dict)
    aside: Mapping[str, str] = field(default_factory=dict)
    volumes: Mapping[str, Mapping[str, object]] = field(default_factory=dict)
    kept: tuple[str, ...] = ()
    vacated: tuple[str, ...] = ()
    renames: tuple[tuple[str, str], ...] = ()
    done: int = 0
    has_run: bool = False
    failure: str = ''
    # {container: its host name} in the restored data, and before the restore.
    host_names: Mapping[str, str] = field(default_factory=dict)
    old_host_names: Mapping[str, str] = field(default_factory=dict)
    # The paths that keep their present content, although the point has them.
    untouched: tuple[str, ...] = ()
    # The restored Point, and the Point.position and generation of the former data.
    restored: Mapping[str, Any] = field(default_factory=dict)
    old_position: Mapping[str, Any] = field(default_factory=dict)
    # After a failed deployment: {name: id} of the containers that are not replaced, the names of
    # all that must run, and the specification of the failed version, which its row may lack.
    is_partial: bool = False
    staying: Mapping[str, str] = field(default_factory=dict)
    running: tuple[str, ...] = ()
    present_hash: str = ''
    # The names of the only Data that goes back, or none for all. ``staying`` has the others.
    parts: tuple[str, ...] = ()
    # The wall-clock millisecond up to which the log of its database was replayed, or 0.
    until: int = 0


class Journal:
    """The open restores of this host. Methods raise FilesError."""

    def __init__(self, files: HostFiles) -> None:
        self._files = files
        self._record = Record(files, 'restore-journal')

    def all(self) -> list[Restore]:
        """All Restores."""
        return [Restore.from_dict(each) for each in self._record.entries().values()]

    def of(self, name: str) -> Restore:
        """The Restore of an application."""
        return Restore.from_dict(self._record.entries()[name])

    def switching(self) -> frozenset[str]:
        """The names of the applications whose containers are being replaced."""
        return frozenset(name for name, each in self._record.entries().items()
                         if each['stage'] != PREPARING)

    def put(self, entry: Restore) -> Restore:
        """Write a Restore, and return it."""
        self._record.put(entry.name, entry.to_dict())
        return entry

    def drop(self, entry: Restore) -> None:
        """The restore has ended."""
        self._record.drop(entry.name)

    def rename_all(self, entry: Restore) -> Restore:
        """Do the renames that are left."""
        while entry.done < len(entry.renames):
            entry = self._rename_some(entry, entry.renames[entry.done:], 1)
        return entry

    def settle(self, entry: Restore) -> Restore:
        """A crash may have come between renames and their record. Complete those if possible."""
        begun = list(_independent(entry.renames[entry.done:]))
        # Not all of them: the application may still run.
        last = max((number for number, (path, _new) in enumerate(begun)
                    if not self._files.exists(path)), default=-1)
        with contextlib.suppress(FilesError):
            self._rename_some(entry, begun[:last + 2], 1)
        return self.of(entry.name)

    def undo_renames(self, entry: Restore) -> Restore:
        """Undo those that are done, last first. ``settle`` must have been called once before."""
        while entry.done:
            back = [(new, path) for path, new in reversed(entry.renames[:entry.done])]
            entry = self._rename_some(entry, back, -1)
        return entry

    def _rename_some(self, entry: Restore, renames: Sequence[tuple[str, str]],
                     step: int) -> Restore:
        """Do those first renames that can be repeated together, and record them with one write."""
        done, failure = list[str](), None
        try:
            for path, new in _independent(renames):
                self._rename(path, new)
                done += path, new
        except FilesError as exc:
            failure = exc
        # The record may be on another disk, and must not get ahead of this one.
        self._files.sync_folders(*done)
        entry = self.put(replace(entry, done=entry.done + step * len(done) // 2))
        if failure is not None:
            raise failure
        return entry

    def _rename(self, path: str, new: str) -> None:
        """Does nothing if it is done. A mount point stays, and only its content moves."""
        files = self._files
        if not files.exists(path) or files.is_mount_point(path) and files.exists(new):
            return
        if files.is_mount_point(new):
            files.copy_permissions(path, new)
        elif files.kind(new) == FILE or files.children(new):
            raise FilesError('%s cannot be renamed: %s exists' % (path, new), 'Move that away.')
        # This replaces an empty folder, such as Docker creates for a missing one.
        files.rename(path, new)
        if files.is_mount_point(path):
            files.copy_permissions(path, new)


def _independent(renames: Sequence[tuple[str, str]]) -> Iterator[tuple[str, str]]:
    """The renames up to the first one that is about a path in, at or above an earlier one."""
    paths, above = set[str](), set[str]()
    for pair in renames:
        if not (paths.isdisjoint((*pair, *parents(pair))) and above.isdisjoint(pair)):
            return
        paths.update(pair)
        above.update(parents(pair))
        yield pair
