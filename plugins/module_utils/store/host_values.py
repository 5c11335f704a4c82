# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What each host tells all others, apart from its heartbeat.

A host writes its value into one row of the table ``fleet``, only when the value changes. Its
heartbeat has the number of the value, so that the others read the row only then.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from typing import Any, Protocol

from ..model import FleetRow
from .values import put_value, value_at, value_in

# The values of more hosts are read together.
_ONE_BY_ONE = 3


class Numbered(Protocol):
    """A subclass of model.FromDict with a number, 0 for a host without a value."""

    @property
    def number(self) -> int:
        """Changes with the value."""


class HostValues:
    """The values of all hosts.

    :param key: that of the rows, with ``%s`` for the host. :param kind: the class of the values.
    :param hosts: () to the names of the hosts. :param number_of: (host) to the number of its last
        value, as its heartbeat has it.
    """

    def __init__(self, store: Any, key: str, kind: type[Numbered],
                 hosts: Callable[[], Iterable[str]], number_of: Callable[[str], int]) -> None:
        self._store = store
        self._key = key
        self._kind = kind
        self._hosts = hosts
        self._number_of = number_of
        self._known: dict[str, Any] = {}
        # The own heartbeat follows a write only later.
        self._written: dict[str, int] = {}

    def write(self, host: str, value: Numbered) -> None:
        """Publish the value of a host. Only that host may call it. :raises Conflict: try again."""
        put_value(self._store, self._key % host, value)
        self._written[host] = value.number

    def read(self, host: str) -> Any:
        """The last value of a host."""
        return value_at(self._store, self._key % host, self._kind)

    def _read(self, hosts: Sequence[str]) -> dict[str, Any]:
        """{host: its last value}, with few requests."""
        if len(hosts) <= _ONE_BY_ONE:
            return {host: self.read(host) for host in hosts}
        rows = {row.key: row for row in self._store.scan(FleetRow)}
        return {host: value_in(rows.get(self._key % host), self._kind) for host in hosts}

    def all(self) -> dict[str, Any]:
        """{host: its value}, the same object as before if nothing has changed. Reads only the rows
        that have changed."""
        numbers = {host: number for host in self._hosts()
                   if (number := self._written.get(host) or self._number_of(host))}
        found = {host: self._known[host] for host in numbers if host in self._known}
        found.update(self._read([host for host, number in numbers.items()
                                 if host not in found or found[host].number != number]))
        if found != self._known:
            self._known = found
        return self._known
