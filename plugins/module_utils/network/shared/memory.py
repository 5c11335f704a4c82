# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the clients on this host may remember of the containers that have an ambassador here."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

_RECORD = 'ambassadors'
# The present address, and the one to which a proxy may still be connecting.
_RECENT = 2

Key = tuple[str, str]


@dataclass(frozen=True)
class Known:
    """``addresses``: those that the container has had here: the first one, because some programs
    ask only once, and the latest ones. ``ambassadors``: their number, which never falls. It is 0
    for a container that has only been deployed here, and has never moved.
    """

    addresses: tuple[str, ...] = ()
    ambassadors: int = 1

    def after(self, address: str, ambassadors: int) -> Known:
        """The same after a look at the container. :param address: '' if it does not run here."""
        found = self.addresses
        if address and address not in found:
            found = (*found, address)
        return Known(found, max(ambassadors, self.ambassadors))

    def trimmed(self) -> Known:
        """The same without the addresses that no client remembers any more."""
        return Known((*self.addresses[:1], *self.addresses[1:][-_RECENT:]), self.ambassadors)


class Memory:
    """``known``: {key of an endpoint: Known}. It survives a restart of the watcher.

    :param records: workloads.host_files.HostFiles.
    """

    def __init__(self, records: Any) -> None:
        self._records = records
        self.known: Mapping[Key, Known] = {
            (network, container): Known(tuple(addresses), count) for network, container, addresses,
            count in records.read_record(_RECORD).get('known', ())}

    def replace(self, known: Mapping[Key, Known]) -> None:
        """:raises FilesError: the record cannot be written."""
        if known != self.known:
            self._records.write_record(_RECORD, {'known': [
                [*key, known[key].addresses, known[key].ambassadors] for key in sorted(known)]})
            self.known = known
