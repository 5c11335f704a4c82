# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Notices that the data of a workload is gone, or that other data has taken its place.

After "docker compose down -v", a prune, a replaced disk, or a disk that was mounted late, there is
an empty folder where the data was. An empty database must not count as the workload, and its copies
must not replace the good ones. So each host records which folders the data of its workloads is in.
A new folder has another number and time of creation.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable
from typing import Any, Protocol

from ...files.record import Record, RecordFiles
from ..data import Data

_RECORD = 'places'


class Files(RecordFiles, Protocol):
    """What this file needs from workloads.host_files.HostFiles."""

    def identity(self, path: str) -> str:
        """Tells a folder from a later one at the same path; '' if there is none."""


class Places:
    """The places of the data on one host, by workload.

    The record of a workload has ``lineage``, the id of the workload that began with this data;
    ``instance``, its present id; and ``places``: {Data as text: [path, identity]}.
    """

    def __init__(self, files: Files) -> None:
        self._files = files
        self._record = Record(files, _RECORD)

    def of(self, data: Iterable[Data], containers: list[dict[str, Any]]) -> dict[str, list[str]]:
        """{Data as text: [path, identity]} of the data that these inspected containers use."""
        found = {str(each): each.on_host(containers) for each in data}
        return {text: [path, self._files.identity(path)] for text, path in found.items() if path}

    def lineage(self, name: str, places: dict[str, list[str]]) -> str:
        """The lineage of data that a move copies; '' if it is not known, or if other data is in its
        place by now.
        """
        known = self._record.entries().get(name)
        return str(known['lineage']) if known and not _changed(known['places'], places) else ''

    def settle(
        self,
        name: str,
        instance: str,
        places: dict[str, list[str]],
        copied: str | None,
        is_moved: bool,
    ) -> str:
        """Compare the places of a workload that this host owns with the recorded ones. Returns what
        is wrong, or ''.

        New containers with new data are what a person deployed. That becomes the new record, unless
        other hosts have copies of the old data, which the next copy would replace.

        :param instance: id of the workload. :param copied: lineage of the copies on other hosts, ''
        if an older version made them, None if there are none. :param is_moved: whether a move
        brought the workload here. If an older version did that, nothing was recorded.
        """
        known = self._record.entries().get(name)
        changed = _changed(known['places'], places) if known is not None else []
        if known is not None and changed and (known['instance'] == instance or copied is not None):
            return 'other data than before is in %s' % ', '.join(changed)
        if self.damaged(name, instance):
            # A folder that is gone is not among ``places``. A new record would forget it.
            return ''
        if known and not changed:
            lineage = known['lineage']
        else:
            lineage = copied if copied and is_moved else instance
        if copied not in (None, '', lineage):
            return 'other hosts have copies of other data'
        if known != _entry(lineage, instance, places):
            self.record(name, instance, places, lineage)
        return ''

    def damaged(self, name: str, instance: str) -> list[str]:
        """Which data of a workload is gone, or is not the data that its containers used last. They
        must not start by themselves.
        """
        known = self._record.entries().get(name)
        return self._missing(known['places']) if known and known['instance'] == instance else []

    def lost(self, name: str, data: Iterable[Data], exists: Callable[[Data], bool]) -> list[str]:
        """The same for a workload without containers.

        :param exists: whether there is a volume or folder of that name, for data whose place was
        never recorded.
        """
        places = self._record.entries().get(name, {'places': {}})['places']
        gone = ['%s is gone' % each for each in data if not exists(each)]
        return gone or self._missing(
            {text: place for text, place in places.items() if text in set(map(str, data))}
        )

    def is_intact(self, name: str) -> bool:
        """Whether the data that a workload last used here is still in its place. A move puts it
        aside, and "docker compose down -v" deletes it.
        """
        places = self._record.entries().get(name, {'places': {}})['places']
        return any(identity for _path, identity in places.values()) and not self._missing(places)

    def _missing(self, places: dict[str, list[str]]) -> list[str]:
        found = []
        for text, (path, identity) in sorted(places.items()):
            now = self._files.identity(path)
            if identity and now != identity:
                found.append(
                    '%s is gone' % text if not now else '%s has other data than before' % text
                )
        return found

    def replaced(self, name: str) -> list[str]:
        """Paths where there is something else now than the data of a workload."""
        places = self._record.entries().get(name, {'places': {}})['places'].values()
        now = [(path, identity, self._files.identity(path)) for path, identity in places]
        return [path for path, identity, found in now if identity and found not in ('', identity)]

    def is_replaced(self, path: str) -> bool:
        """Whether a recorded path has other data now than any record names."""
        known = {identity for each in self._record.entries().values()
                 for place, identity in each['places'].values() if place == path}
        return bool(known) and known.isdisjoint(('', self._files.identity(path)))

    def paths(self) -> list[str]:
        """All recorded paths."""
        entries = self._record.entries().values()
        return sorted({path for each in entries for path, _identity in each['places'].values()})

    def paths_of(self, name: str) -> dict[str, str]:
        """{Data as text: its recorded path} of a workload."""
        places = self._record.entries().get(name, {'places': {}})['places']
        return {text: path for text, (path, _identity) in places.items()}

    def lineage_of(self, name: str, instance: str) -> str:
        """The recorded lineage of the data that a workload used last; '' if there is none.

        :param instance: its id.
        """
        known = self._record.entries().get(name, {'instance': ''})
        return str(known['lineage']) if known['instance'] == instance else ''

    def forget(self, name: str) -> None:
        """Drop the record of a workload."""
        self._record.drop(name)

    def record(self, name: str, instance: str, places: dict[str, list[str]], lineage: str) -> None:
        """Record where the data of a workload is."""
        self._record.put(name, _entry(lineage, instance, places))


def _entry(lineage: str, instance: str, places: dict[str, list[str]]) -> dict[str, Any]:
    return {'lineage': lineage, 'instance': instance, 'places': places}


def _changed(before: dict[str, list[str]], now: dict[str, list[str]]) -> list[str]:
    """Data that is in another folder than before. Data without a recorded folder is new, not
    changed.
    """
    return sorted(
        each
        for each, (_path, identity) in now.items()
        if before.get(each, ['', ''])[1] not in ('', identity)
    )
