# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Records of a host with one entry for each workload or path. They survive the watcher."""

from __future__ import annotations

import threading
from collections.abc import Iterator
from typing import Any, Protocol


class RecordFiles(Protocol):
    """What a Record needs from workloads.host_files.HostFiles."""

    def read_record(self, name: str) -> dict[str, Any]:
        """The record of this name; {} if there is none."""

    def write_record(self, name: str, content: dict[str, Any]) -> None:
        """Replace the record."""


class Record:
    """A record that several threads change. Only this object may write it."""

    def __init__(self, files: RecordFiles, name: str) -> None:
        self._files = files
        self._name = name
        self._lock = threading.Lock()
        self._entries: dict[str, Any] | None = None

    def entries(self) -> dict[str, Any]:
        """{workload: its entry}."""
        with self._lock:
            return dict(self._load())

    def put(self, workload: str, entry: Any) -> None:
        """Add or replace an entry. Raises as HostFiles.write_record does."""
        with self._lock:
            self._write({**self._load(), workload: entry})

    def drop(self, workload: str) -> None:
        """Remove an entry, if there is one. Raises as HostFiles.write_record does."""
        with self._lock:
            entries = self._load()
            self._write({name: entries[name] for name in entries if name != workload})

    def _load(self) -> dict[str, Any]:
        if self._entries is None:
            self._entries = self._files.read_record(self._name)
        return self._entries

    def _write(self, entries: dict[str, Any]) -> None:
        if entries != self._load():
            self._files.write_record(self._name, entries)
            self._entries = entries


class NameRecord:
    """A set of names. Changes raise FilesError if they cannot be written.

    :param records: workloads.host_files.HostFiles. :param key: the name of the record.
    """

    def __init__(self, records: Any, key: str, lock: Any) -> None:
        self._records = records
        self._key = key
        self._lock = lock
        self._names = frozenset[str](records.read_record(key).get('names', ()))

    def __contains__(self, name: object) -> bool:
        return name in self._names

    def __iter__(self) -> Iterator[str]:
        return iter(sorted(self._names))

    def add(self, name: str) -> None:
        """Add a name unless it is there."""
        with self._lock:
            self._write(self._names | {name})

    def discard(self, name: str) -> None:
        """Remove a name if it is there."""
        with self._lock:
            self._write(self._names - {name})

    def _write(self, names: frozenset[str]) -> None:
        if names != self._names:
            self._records.write_record(self._key, {'names': sorted(names)})
            self._names = names
