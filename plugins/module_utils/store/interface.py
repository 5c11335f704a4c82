# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The interface of the fleet's store, and its guarantees.

**Conditional tables** are ``workloads``, ``hosts`` and ``fleet``. Their rows change only by ``swap``: it replaces one whole row if the row's
nonce is still the one that was read, and gives the row a new nonce. No operation spans two rows.

**Plain tables** are all others. Each cell has one writer, so last-write-wins loses nothing.

**Unknown outcomes**: when the answer to a conditional write is lost, ``swap`` finds out whether the write was applied. If a serial read
returns the new nonce, it was. Otherwise a second conditional write changes the nonce, so that the first can no longer apply, and the caller
gets a Conflict. Until one of the two succeeds, ``swap`` raises OutcomeUnknown for this row, and callers must not act as if they had written
it. A write is never simply repeated.
"""
from __future__ import annotations

import uuid
from abc import ABC, abstractmethod
from dataclasses import dataclass, replace

from ..errors import Conflict, OutcomeUnknown, SpecTooLarge
from ..lib.notes import Notes
from ..model import WorkloadRow, FleetRow, HostRow

SPEC_LIMIT = 1 << 20

# {row class: (table, key column)}
CONDITIONAL = {WorkloadRow: ('workloads', 'name'), HostRow: ('hosts', 'host'), FleetRow: ('fleet', 'key')}

_SETTLE_ATTEMPTS = 3


@dataclass(frozen=True)
class Endpoint:
    """A ring node as the local ring node sees it (``system_views.gossip_info`` and ``system.peers_v2``).

    ``status`` does not show whether the node is up: a killed node stays NORMAL, but its (generation, heartbeat) no longer changes.
    """
    address: str
    generation: int
    heartbeat: int
    status: str
    host_id: str = ''
    rack: str = ''
    tokens: tuple = ()


@dataclass(frozen=True)
class OpenMove:
    """A move in the list of a host. ``name``: its workload, or '' if unknown. ``changed_at``: the wall-clock millisecond of the other host's last step."""
    name: str = ''
    changed_at: int = 0

    def is_ahead_of(self, move):
        """Whether a MoveRow lacks the step that ``changed_at`` announces, and must be read again."""
        return self.changed_at not in (0, *move.source_times.values(), *move.target_times.values())


def new_nonce():
    """A new unique nonce."""
    return uuid.uuid4().hex


def check_spec_size(name, sealed):
    """:raises SpecTooLarge: when a sealed spec is over 1 MiB."""
    if len(sealed) > SPEC_LIMIT:
        raise SpecTooLarge('The creation request of application %s is too large: %d bytes when encrypted, at most %d are allowed'
                           % (name, len(sealed), SPEC_LIMIT),
                           'Keep large files out of its project folder, and large values out of its environment and labels.')


class Store(ABC):
    """The fleet's state. Every method can raise StoreUnavailable.

    :param nonces: returns a new nonce for each call. The simulator passes a reproducible one.
    """

    def __init__(self, nonces=new_nonce):
        self._nonces = nonces
        self._unsettled = Notes()

    # -- conditional rows -------------------------------------------------------------------------------------------

    @abstractmethod
    def read(self, kind, key):
        """The row of class ``kind`` with this key, or None. A serial read, so it sees every applied write."""

    @abstractmethod
    def scan(self, kind):
        """All rows of class ``kind``. A quorum read, so it may miss a conditional write that is still in flight."""

    @abstractmethod
    def _cas(self, row, expected):
        """Write ``row`` if the stored nonce is ``expected`` (None: if the row does not exist). Returns whether it was applied.

        :raises OutcomeUnknown: the write may have been applied, or may still be.
        """

    def swap(self, before, after):
        """Replace the row ``before`` (None: no row yet) with ``after``. Returns ``after`` with its new nonce.

        :raises Conflict: the row changed since it was read. Read it again.
        :raises OutcomeUnknown: it is not known yet whether the write was applied. The next swap of this row finds out first.
        """
        kind, key = type(after), self.key_of(after)
        pending = self._unsettled.get((kind, key))
        if pending is not None:
            self._settle(*pending)
            raise Conflict('%s %s: the outcome of an earlier write was unknown until now' % (CONDITIONAL[kind][0], key),
                           'Read the row again.')
        after = replace(after, nonce=self._nonces())
        try:
            applied = self._cas(after, before.nonce if before is not None else None)
        except OutcomeUnknown:
            return self._settle(before, after)
        if not applied:
            raise Conflict('%s %s was changed by another writer' % (CONDITIONAL[kind][0], key), 'Read the row again.')
        return after

    def fence(self, kind, key):
        """Change only the nonce of a row, so that conditional writes sent earlier can no longer apply.

        :return: the row with its new nonce. A missing row is created empty.
        :raises Conflict: another writer changed the row at the same time.
        """
        before = self.read(kind, key)
        return self.swap(before, before or kind(key))

    def _settle(self, before, after):
        kind, key = type(after), self.key_of(after)
        self._unsettled.put((kind, key), (before, after))
        expected = before.nonce if before is not None else None
        for _attempt in range(_SETTLE_ATTEMPTS):
            now = self.read(kind, key)
            nonce = now.nonce if now is not None else None
            if nonce == after.nonce:
                self._unsettled.drop((kind, key))
                return after
            if nonce != expected:
                self._unsettled.drop((kind, key))
                raise Conflict('%s %s was changed by another writer' % (CONDITIONAL[kind][0], key),
                               'Read the row again.')
            barrier = replace(before or kind(key), nonce=self._nonces())
            try:
                applied = self._cas(barrier, expected)
            except OutcomeUnknown:
                continue
            if applied:
                self._unsettled.drop((kind, key))
                raise Conflict('%s %s: the write was lost and can no longer apply' % (CONDITIONAL[kind][0], key),
                               'Read the row again.')
        raise OutcomeUnknown('%s %s: it is not known yet whether the last write was applied' % (CONDITIONAL[kind][0], key),
                             'This resolves itself once the ring has a quorum again.')

    @staticmethod
    def key_of(row):
        """The key of a conditional row."""
        return getattr(row, CONDITIONAL[type(row)][1])

    # -- what the local ring node knows -----------------------------------------------------------------------------

    @abstractmethod
    def gossip(self):
        """The Endpoints that the *local* ring node knows, and thus what this host itself hears of the others."""

    @abstractmethod
    def ring_work(self):
        """Background work of the *local* ring node: a tuple of 'streaming' and 'a repair', or empty."""

    @abstractmethod
    def copies(self):
        """The replication factor of the fleet's tables."""

    # -- plain rows: one writer per cell -----------------------------------------------------------------------------

    @abstractmethod
    def put_heartbeat(self, heartbeat):
        """Replace a host's heartbeat. Only that host may call it."""

    @abstractmethod
    def heartbeats(self):
        """All heartbeats."""

    @abstractmethod
    def put_loads(self, host, reports, gone=()):
        """Write load reports of a host and delete those of the workloads named in ``gone``, in one step."""

    @abstractmethod
    def loads(self, host):
        """A host's load reports."""

    @abstractmethod
    def all_loads(self):
        """The load reports of all hosts, in one request."""

    @abstractmethod
    def put_placement(self, placement):
        """Record that a copy of a workload is, or is about to be, on a host. Written before the owner changes."""

    @abstractmethod
    def drop_placement(self, host, name):
        """Delete a placement."""

    @abstractmethod
    def placements(self, host):
        """A host's placements."""

    @abstractmethod
    def put_spec(self, name, digest, sealed):
        """Store an encrypted creation request. :raises SpecTooLarge: over 1 MiB."""

    @abstractmethod
    def drop_specs(self, name):
        """Delete all creation requests of a workload."""

    @abstractmethod
    def spec(self, name, digest):
        """The encrypted creation request, or None."""

    @abstractmethod
    def put_move(self, ident, to='', changed_at=0, **columns):
        """Write some columns of a MoveRow. Each column has one writer.

        :param to: the host in whose list the move gets this ``changed_at``, or ''. Adds the move to that list if it is not there.
            Until the call has succeeded, readers may see either change without the other: see OpenMove.is_ahead_of.
        """

    @abstractmethod
    def move(self, ident):
        """A MoveRow, or None."""

    @abstractmethod
    def moves(self):
        """All MoveRows. They expire after 30 days."""

    @abstractmethod
    def index_move(self, host, ident, name='', notifies=True):
        """Add a move of the workload ``name`` to the open moves of a host, and notify it unless ``notifies`` is false."""

    @abstractmethod
    def notify(self, host):
        """Change ``notified_at`` in the heartbeat of a host, so that it checks at once what others want from it."""

    @abstractmethod
    def unindex_move(self, host, ident):
        """Remove a move from the open moves of a host."""

    @abstractmethod
    def open_moves(self, host):
        """{id: OpenMove} of a host, oldest first."""

    @abstractmethod
    def put_event(self, event):
        """Send an event to all hosts. It expires by itself. Its id must come from lib.ids.new_id."""

    @abstractmethod
    def events(self, since_at):
        """Events sent at or after a wall-clock millisecond, oldest first."""

    @abstractmethod
    def drop_story(self, application):
        """Delete what ``story`` returns."""

    @abstractmethod
    def story(self, application, since_at):
        """The same for the events about an application and its replicas, or about all for ''. These are kept for 30 days."""

    @abstractmethod
    def put_decision(self, decision):
        """Record a decision."""

    @abstractmethod
    def decisions(self, host, day):
        """A host's decisions of one day (``YYYY-MM-DD`` in UTC), oldest first."""

    @abstractmethod
    def planned_moves(self, host, since_at):
        """Ids of the moves that a host has planned since a wall-clock millisecond, oldest first."""

    @abstractmethod
    def close(self):
        """Close all connections."""
