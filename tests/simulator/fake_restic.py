# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""restic, in memory. Passes the same contract tests as the real one."""

from __future__ import annotations

import itertools
import json
import posixpath
from dataclasses import dataclass, field

from ansible_collections.ringfleet.core.plugins.module_utils.data.history.restic import (
    IMAGE_FILE,
    Damage,
    Snapshot,
)
from ansible_collections.ringfleet.core.plugins.module_utils.errors import (
    HistoryError,
    NoRepository,
)

_NUMBERS = itertools.count(1)


@dataclass
class Stored:
    """A repository. ``snapshots``: {id: (tags, {path: text})}. ``damaged``: ids of those that cannot be read.

    ``dropped``: those of them whose data has left the index. ``shares``: those that were checked.
    """

    password: str
    snapshots: dict = field(default_factory=dict)
    damaged: set = field(default_factory=set)
    is_append_only: bool = False
    failure: str = ""
    dropped: set = field(default_factory=set)
    shares: list = field(default_factory=list)


class FakeRestic:
    """``lacks``: its problem. ``meanwhile``: is called in the middle of each backup.

    :param remote: {location: Stored} of the repositories that are no folders of this host.
    """

    def __init__(self, files, remote):
        self._files, self.remote, self.local = files, remote, {}
        self.lacks, self.meanwhile = "", lambda: None

    def problem(self):
        return self.lacks

    def _all(self, where):
        return self.local if where.repository.startswith("/") else self.remote

    def _open(self, where):
        found = self._all(where).get(where.repository)
        if parcel := self._files.content.get(where.repository + "/parcel"):
            found = Stored(*json.loads(parcel))
        if found is None:
            raise NoRepository("restic failed: repository does not exist")
        if found.failure or found.password != where.password:
            raise HistoryError(f"restic failed: {found.failure or 'wrong password or no key found'}")
        return found

    def _note(self, where):
        """Let a repository of this host take room on its disk."""
        if where.repository in self.local:
            stored = self.local[where.repository].snapshots.values()
            self._files.edit(where.repository + "/config", "x" * sum(len(text) for _tags, files in stored for text in files.values()))

    def init(self, where):
        if where.repository in self._all(where):
            raise HistoryError("restic init failed: config file already exists")
        self._all(where)[where.repository] = Stored(where.password)
        self._note(where)

    def snapshots(self, where, tags):
        return [Snapshot(ident, dict(own), *[sum(map(len, files.values()))] * 2)
                for ident, (own, files) in self._open(where).snapshots.items() if tags.items() <= own.items()]

    def scan(self, where, tags):
        return iter(self.snapshots(where, tags))

    def _add(self, where, tags, files):
        self._open(where).snapshots[f"{next(_NUMBERS):08x}" * 8] = (dict(tags), files)
        self._note(where)

    def backup(self, where, folder, paths, tags, at):
        self._open(where)
        with folder() as entered:
            identity = self._files.identity(entered)
        self.meanwhile()
        # A process keeps its folder when that is renamed.
        siblings = self._files.children(posixpath.dirname(entered))
        entered = next((each for each in siblings if identity and self._files.identity(each) == identity), entered)
        roots = {path: posixpath.normpath(posixpath.join(entered, path)) for path in paths}
        found = {path: {path.removeprefix("../") + name[len(root):]: text for name, text in self._files.content.items()
                        if name == root or name.startswith(root + "/")} for path, root in roots.items()}
        self._add(where, tags, {name: text for each in found.values() for name, text in each.items()})
        if not all(found.values()):
            raise HistoryError("restic backup failed: at least one source file could not be read")

    def backup_image(self, where, chunks, tags):
        self._add(where, tags, {IMAGE_FILE: b"".join(chunks).decode()})

    def restore(self, where, snapshot, target, progress=bool):
        progress(0)
        found = self._open(where)
        if snapshot in found.damaged or snapshot not in found.snapshots:
            self._files.edit(target + "/half", "written")
            raise HistoryError("restic restore failed: ciphertext verification failed")
        for name, text in found.snapshots[snapshot][1].items():
            self._files.restore(posixpath.join(target, name), text)

    def forget(self, where, snapshots, waits=False):
        found = self._open(where)
        if found.is_append_only:
            raise HistoryError("restic forget failed: the storage refuses to delete")
        for each in snapshots:
            found.snapshots.pop(each, None)

    def deletes(self, where, tags):
        found = self._open(where)
        probes = [each.id for each in self.snapshots(where, tags) if each.tags == tags]
        if not found.is_append_only:
            self.forget(where, probes[:1])
        elif not probes:
            self._add(where, tags, {"stdin": "probe"})
        return not found.is_append_only

    def prune(self, where, is_full, waits=False):
        self._open(where)
        self._note(where)

    def _read(self, source, snapshots):
        found = self._open(source)
        if found.damaged & set(snapshots):
            raise HistoryError("restic copy failed: ciphertext verification failed")
        return {each: found.snapshots[each] for each in snapshots or found.snapshots if each in found.snapshots}

    def copy(self, source, where, snapshots):
        for tags, files in self._read(source, snapshots).values():
            if (tags, files) not in self._open(where).snapshots.values():
                self._add(where, tags, files)
                self._share_data(self._open(where), files)

    @staticmethod
    def _share_data(found, files):
        """restic sends only what the index lacks, and that serves all snapshots."""
        same = {ident for ident, each in found.snapshots.items() if each[1] == files}
        if same & found.dropped:
            found.damaged -= same
            found.dropped -= same
        elif same & found.damaged:
            found.damaged |= same

    def export(self, source, where, snapshots):
        self._files.edit(where.repository + "/parcel", json.dumps([where.password, self._read(source, snapshots)]))

    def tag(self, where, snapshots, tags):
        for each in snapshots:
            own, files = self._open(where).snapshots.pop(each)
            self._add(where, {**own, **tags}, files)

    def check(self, where, share, shares):
        """Each snapshot has one pack, with its own id. That is in the first share."""
        found = self._open(where)
        found.shares.append((share, shares))
        packs = (found.damaged - found.dropped) & found.snapshots.keys() if share == 1 else ()
        return Damage("ciphertext verification failed", tuple(packs)) if packs or found.dropped & found.snapshots.keys() else None

    def repair(self, where, packs):
        if self._open(where).is_append_only:
            raise HistoryError("restic repair failed: the storage refuses to delete")
        self._open(where).dropped.update(packs)

    def broken(self, where, tags):
        return [each.id[:8] for each in self.snapshots(where, tags) if each.id in self._open(where).dropped]
