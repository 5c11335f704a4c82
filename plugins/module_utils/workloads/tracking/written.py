# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tells data from configuration in small folders and files that containers can write to.

What a container has written is data, however small, and also after the container was recreated.
Text that a person has edited on the host is configuration.
"""

from __future__ import annotations

import threading
from typing import Any

from ...engine.layer import ns_of
from ...lib.clock import Clock
from ..host_files import HostFiles

_RECORD = 'written'
# In the record: a container has written there.
_BY_CONTAINER = 0
_MOST_CONTAINERS = 10000
# Changes within this time after the creation of a container are its own.
_SOON_NS = 10 * 10**9


class Written:
    """The folders and files of one host to which containers have written."""

    def __init__(self, files: HostFiles, clock: Clock) -> None:
        self._files = files
        self._clock = clock
        self._lock = threading.Lock()
        # {path: _BY_CONTAINER, or the time in nanoseconds up to which only people changed it}
        self._known: dict[str, int] | None = None
        self._is_saved = True
        # {id of a container and path: (its process, whether it may have written unseen)}
        self._seen: dict[str, tuple[int, bool]] = {}
        self._news: set[str] = set()

    def is_data(self, container: dict[str, Any], mount: dict[str, Any]) -> bool:
        """Whether a mounted folder or file is data.

        :param container: the inspected container. :param mount: one of its writable bind mounts.
        """
        path = mount['Source']
        with self._lock:
            self._collect()
            known = self._load().get(path)
            if known == _BY_CONTAINER or self._files.has_database(path):
                return True
            now_ns = self._clock.wall() * 10**6
            since = max(ns_of(container['Created']), known or 0)
            wrote = self._wrote_unseen(container, mount, since)
            changed = self._files.changed_since(path, since)
            if wrote is False and changed:
                # People did that. Remember it, because a later watcher cannot know.
                self._record({path: now_ns})
            return changed if wrote is None else wrote

    def _wrote_unseen(
        self, container: dict[str, Any], mount: dict[str, Any], since: int
    ) -> bool | None:
        """Whether a container may have written before its mount was watched; None if it is not
        watched. :param since: changes before that, in nanoseconds, do not count.
        """
        path, state = mount['Source'], container['State']
        owner, pid = '%s %s' % (container['Id'], path), state.get('Pid') or 0
        process, wrote = self._seen.get(owner, (0, False))
        if not pid or pid == process:
            return wrote if process else None
        if not self._files.watch_writes(pid, mount['Destination'], path, owner):
            return None
        if process:
            # Its earlier runs were watched, but not the first moment of this one.
            since = max(since, ns_of(state['StartedAt']))
        if self._files.changed_since(path, since):
            wrote = True
            if self._clock.wall() * 10**6 - ns_of(container['Created']) < _SOON_NS:
                self._record({path: _BY_CONTAINER})
        self._seen[owner] = (pid, wrote)
        if len(self._seen) > _MOST_CONTAINERS:
            del self._seen[next(iter(self._seen))]
        return wrote

    def record(self, paths: list[str]) -> None:
        """Record that there is data in these paths."""
        with self._lock:
            self._record(dict.fromkeys(paths, _BY_CONTAINER))

    def forget(self, path: str) -> None:
        """The data in a path is deleted for good."""
        with self._lock:
            self._collect()
            self._known = {each: at for each, at in self._load().items() if each != path}
            self._is_saved = False
            self._record({})

    def by_containers(self) -> list[str]:
        """The paths to which containers have written at any time."""
        with self._lock:
            self._collect()
            return [path for path, at in self._load().items() if at == _BY_CONTAINER]

    def take(self) -> set[str]:
        """Ids of the containers that have written to new places since the last call.

        :raises FilesError: that cannot be recorded.
        """
        with self._lock:
            self._collect()
            found, self._news = self._news, set()
            return found

    def _collect(self) -> None:
        found = [owner.partition(' ') for owner in self._files.written()]
        self._news.update(ident for ident, _blank, _path in found)
        self._record({path: _BY_CONTAINER for _ident, _blank, path in found})

    def _record(self, news: dict[str, int]) -> None:
        known = self._load()
        if any(known.get(path) != at for path, at in news.items()):
            self._known, self._is_saved = dict(known, **news), False
        if not self._is_saved:
            self._files.write_record(_RECORD, self._known or {})
            self._is_saved = True

    def _load(self) -> dict[str, int]:
        if self._known is None:
            self._known = self._files.read_record(_RECORD)
        return self._known
