# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Events tell all hosts that a row has changed, so that they read it at once. They are only hints: hosts always act on the rows."""
from __future__ import annotations

from .hints.message import HOSTS, WORKLOADS
from ..model import EVENT_KINDS, ClusterEvent

(JOINED, ADOPTED, RELEASED, MOVED, EFFECTIVE, DOWN, AWAY, BACK, EXPIRED, LEAVING, DRAINED, LEFT, RESTORED, DEPLOYED, ROLLED_BACK, CRASHED,
 NOT_MOVED) = EVENT_KINDS
# Events about the row of a host. All others are about the row of a workload.
OF_HOSTS = frozenset((JOINED, DOWN, AWAY, BACK, EXPIRED, LEAVING, DRAINED, LEFT))


class ClusterEvents:
    """Sends the events of this host and receives those of all hosts, each event once. :param hint: cluster.hints.exchange.Hints.broadcast."""

    def __init__(self, store, clock, host, new_id, hint=lambda kind: None):
        self._hint = hint
        self._store = store
        self._clock = clock
        self._host = host
        self._new_id = new_id
        self._received_until = clock.wall()
        self._received = {}

    def send(self, kind, name='', move='', detail=''):
        """Send an event to all hosts."""
        self._store.put_event(ClusterEvent(self._new_id(), kind, self._host, name, move, detail, self._clock.wall()))
        if kind not in (MOVED, EFFECTIVE, DEPLOYED, ROLLED_BACK, CRASHED, NOT_MOVED):
            # The end of a move is not urgent: its old host passes connections on.
            self._hint(HOSTS if kind in OF_HOSTS else WORKLOADS)

    def receive(self, overlap_ms=10000):
        """The events that were not received before. The time ranges overlap, because the clocks of the hosts differ."""
        since = self._received_until - overlap_ms
        self._received = {ident: at for ident, at in self._received.items() if at >= since}
        fresh = [each for each in self._store.events(since) if each.id not in self._received]
        self._received.update((each.id, each.sent_at) for each in fresh)
        self._received_until = self._clock.wall()
        return fresh
