# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The request to drain a host, and what blocks the drain: two rows per host in the table ``fleet``.

Because they are in the ring, a drain continues after a restart of the watcher or a reboot of the host. The request stays until the host has left or
the playbook join cancels it.
"""
from __future__ import annotations

from dataclasses import dataclass, field

from ..from_dict import FromDict
from ..store.values import put_value, value_at

DRAIN = 'drain:%s'
BLOCKERS = 'blockers of %s'


@dataclass(frozen=True)
class Drain(FromDict):
    """A request to drain a host.

    ``by``: who requested it. ``started_at``: when; 0 if there is no request. ``deadline_at``: no move starts after this time. Both are wall-clock
    milliseconds of the host that took the request. ``partial``: drain even if the other hosts cannot take all workloads. ``avoid``: hosts that
    will be drained next, so no workload may move there. ``replicas``: those that the host had at the start; they leave without a move.
    """
    by: str = ''
    started_at: int = 0
    deadline_at: int = 0
    partial: bool = False
    avoid: tuple = ()
    replicas: tuple = ()


@dataclass(frozen=True)
class Blockers(FromDict):
    """{workload: [reason, remedy]} of the workloads that cannot leave a host, written by the watcher of that host."""
    reasons: dict = field(default_factory=dict)


class Drains:
    """Reads and writes drain requests and their blockers, each with one conditional write."""

    def __init__(self, store):
        self._store = store

    def of(self, host):
        """The Drain of a host."""
        return value_at(self._store, DRAIN % host, Drain)

    def blockers(self, host):
        """The Blockers of the drain of a host."""
        return value_at(self._store, BLOCKERS % host, Blockers)

    def request(self, host, drain):
        """Request the drain of a host. :raises Conflict: another host wrote the row at the same time."""
        put_value(self._store, DRAIN % host, drain)

    def set_blockers(self, host, blockers):
        """Publish what blocks a drain. :raises Conflict: another host wrote the row at the same time."""
        if self.blockers(host) != blockers:
            put_value(self._store, BLOCKERS % host, blockers)

    def cancel(self, host):
        """Delete the request and its blockers. :raises Conflict: another host wrote a row at the same time."""
        for key, nothing in ((DRAIN % host, Drain()), (BLOCKERS % host, Blockers())):
            if value_at(self._store, key, type(nothing)) != nothing:
                put_value(self._store, key, nothing)
