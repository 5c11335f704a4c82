# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The record of this host about the data of its applications."""

from __future__ import annotations

import threading
from collections.abc import Mapping
from dataclasses import asdict
from typing import Any

from ..lib.files.record import RecordFiles
from .entries import Holding, Place

_RECORD = 'data'


class Holdings:
    """Any thread may call. Changes raise FilesError if they cannot be written."""

    def __init__(self, files: RecordFiles) -> None:
        self._files = files
        self._lock = threading.Lock()
        self._all = {name: _parsed(known) for name, known in files.read_record(_RECORD).items()}

    def names(self) -> list[str]:
        """The applications that have a Holding, sorted."""
        return sorted(self._all)

    def of(self, name: str) -> Holding | None:
        """The Holding of an application."""
        return self._all.get(name)

    def put(self, name: str, holding: Holding | None) -> None:
        """Replace the Holding of an application. None removes it."""
        with self._lock:
            found = {key: each for key, each in {**self._all, name: holding}.items() if each}
            if found == self._all:
                return
            self._files.write_record(_RECORD, {key: asdict(each) for key, each in found.items()})
            self._all = found

    def paths(self, name: str) -> dict[str, str]:
        """{part: its recorded path} of the parts that an application uses."""
        holding = self.of(name)
        places = holding.places if holding is not None else {}
        return {part: place.path for part, place in places.items() if place.is_used}

    def folders(self) -> dict[str, set[str]]:
        """{recorded path: each Place.folder that was recorded for it}."""
        found: dict[str, set[str]] = {}
        for holding in self._all.values():
            for place in holding.places.values():
                found.setdefault(place.path, set()).add(place.folder)
        return found


def _parsed(known: Mapping[str, Any]) -> Holding:
    places = {part: Place.from_dict(each) for part, each in known['places'].items()}
    return Holding(known['identity'], known['instance'], places, known['generation'],
                   known['number'], tuple(known['history']), known['forks'],
                   known.get('replays', {}))
