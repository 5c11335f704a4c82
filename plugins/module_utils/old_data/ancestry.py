# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Records from which sealed states the data of a workload descends.

A move seals data: it stops the workload, copies everything, and only then starts the new copy. Its
id names the sealed state. The ids travel with the data, also with standby copies. So a host knows
whether its data has everything that an old host still keeps. The lineage alone does not show that:
after a failover with a standby copy, the data can be older than what a previous host has.
"""

from __future__ import annotations

from collections.abc import Iterable

from ..files.record import Record, RecordFiles

_RECORD = 'ancestry'
# Old data that was sealed more moves ago stays until a person deletes it.
_MOST = 100


class Ancestry:
    """The sealed states from which the data on one host descends, by workload."""

    def __init__(self, files: RecordFiles) -> None:
        self._record = Record(files, _RECORD)

    def of(self, name: str, lineage: str) -> tuple[str, ...]:
        """Ids of the moves, oldest first. :param lineage: that of the present data, as in
        workloads/tracking/places.py. If the recorded data had another one, a person replaced it.
        """
        known = self._record.entries().get(name)
        return tuple(known['seals']) if lineage and known and known['lineage'] == lineage else ()

    def record(self, name: str, lineage: str, seals: Iterable[str]) -> None:
        """Replace the record of a workload, because other data has arrived."""
        self._record.put(name, {'lineage': lineage, 'seals': list(seals)[-_MOST:]})

    def forget(self, name: str) -> None:
        """A person has chosen other data for a workload."""
        self._record.drop(name)
