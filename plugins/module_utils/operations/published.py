# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The operations of each host in the ring: one row of the table ``fleet``, which only it writes."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from ..from_dict import FromDict
from ..rpc.operation_record import Operation

KEY = 'operations:%s'
# Hosts scan the whole table, so the row must stay small. The host itself knows more.
_ENDED, _CHARACTERS = 10, 400


@dataclass(frozen=True)
class HostOperations(FromDict):
    """The value of the row."""

    records: tuple[dict[str, Any], ...] = ()
    # {id of a move from this host: [bytes sent, all bytes]}
    transfers: Mapping[str, Sequence[int]] = field(default_factory=dict)

    @classmethod
    def of(cls, operations: Iterable[Operation],
           transfers: Mapping[str, Sequence[int]]) -> HostOperations:
        """The open operations, and the last ones that have ended."""
        known = list(operations)
        kept = [each for each in known if not each.is_open][-_ENDED:]
        kept += [each for each in known if each.is_open]
        return cls(tuple(map(_brief, kept)), transfers)

    def operations(self) -> list[Operation]:
        """The records as values."""
        return [Operation.from_dict(each) for each in self.records]


def _brief(operation: Operation) -> dict[str, Any]:
    if len(operation.message) > _CHARACTERS:
        operation = operation._replace(message=operation.message[:_CHARACTERS] + '...')
    return {key: value for key, value in operation.to_dict().items() if value}
