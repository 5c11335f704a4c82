# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Converts the records of a host that 91df784 (1.4) and other versions before 1.8 have written.

The former records stay, for the way back. They are converted again if they have changed, because
the former version has then run last.
"""

from __future__ import annotations

from typing import Any

from ..lib.files.record import RecordFiles

_CONVERTED = 'converted'
# By their keys in the record "runs".
_RUNS = {'seen': 'last-run', 'own': 'own-stops', 'interrupted': 'interrupted'}
_PLACES, _ANCESTRY = 'places', 'ancestry'
_ANONYMOUS = 'volume at '


def migrate(files: RecordFiles) -> None:
    """Call it before any record is read. :raises FilesError: a record cannot be written."""
    former = {name: files.read_record(name) for name in (*_RUNS.values(), _PLACES, _ANCESTRY)}
    if not any(former.values()) or former == files.read_record(_CONVERTED):
        return
    files.write_record('runs', {**files.read_record('runs'), **{
        key: former[name] for key, name in _RUNS.items() if former[name]}})
    files.write_record('data', {**files.read_record('data'), **{
        name: _holding(known, former[_ANCESTRY].get(name))
        for name, known in former[_PLACES].items()}})
    files.write_record(_CONVERTED, former)


def _holding(known: dict[str, Any], ancestry: dict[str, Any] | None) -> dict[str, Any]:
    places = {part: {'path': path, 'folder': folder,
                     'is_lasting': not part.startswith(_ANONYMOUS)}
              for part, (path, folder) in known['places'].items()}
    seals = ancestry['seals'] if ancestry and ancestry['lineage'] == known['lineage'] else []
    return {'identity': known['lineage'], 'instance': known['instance'], 'places': places,
            'generation': '', 'number': None, 'history': seals, 'forks': {}}
