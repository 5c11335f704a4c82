# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Suspends the verdicts on this host while a move, a repair or streaming runs here and for 60 s afterwards, since the load then comes from that
work and not from the containers. Also suspends them while the ring cannot be asked about its work.
"""
from __future__ import annotations

from ...errors import StoreUnavailable

QUIET_S = 60.0


class Inhibition:
    """Decides whether this host may be judged.

    :param clock: ``monotonic()`` seconds. :param busy: () to the current work of the watcher, a tuple of texts such as "a move".
    :param store: its ``ring_work`` returns the same for the ring node.
    """

    def __init__(self, clock, busy, store):
        self._clock = clock
        self._busy = busy
        self._store = store
        self._ring = ()
        self._unreachable = False
        self._last = ()
        self._until = 0.0

    def note(self):
        """Note the current work of the watcher. Cheap."""
        self._extend(self._busy())

    def note_ring(self):
        """Ask the ring node of this host for its current work, and note it."""
        try:
            self._ring, self._unreachable = self._store.ring_work(), False
        except StoreUnavailable:
            self._ring, self._unreachable = (), True
        self._extend(self._ring)

    def _extend(self, work):
        if work:
            self._last, self._until = work, self._clock.monotonic() + QUIET_S

    def message(self):
        """Why there is no verdict now, or ''."""
        work = self._busy() + self._ring
        if work:
            return 'no verdict: %s %s here' % (' and '.join(work), 'runs' if len(work) == 1 else 'run')
        if self._unreachable:
            return 'no verdict: the ring is out of reach'
        if self._clock.monotonic() < self._until:
            return 'no verdict until %d s after %s' % (QUIET_S, ' and '.join(self._last))
        return ''
