# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measures every call on the store for the metrics: duration, errors and recorded decisions."""
from __future__ import annotations

from ..errors import Conflict, StoreError

# Answered by the local ring node alone: if these calls fail, the ring may still be reachable.
_LOCAL = ('gossip', 'ring_work')


class InstrumentedStore:
    """Wraps a Store; returns and raises what it does.

    :param clock: ``monotonic()`` returns seconds. :param metrics: lib.observability.prometheus.Metrics.
    """

    def __init__(self, store, clock, metrics):
        self._store = store
        self._clock = clock
        self._metrics = metrics

    def __getattr__(self, name):
        value = getattr(self._store, name)
        if not callable(value) or name == 'close':
            return value
        return lambda *args, **kwargs: self._measured(name, value, args, kwargs)

    def _measured(self, name, call, args, kwargs):
        began = self._clock.monotonic()
        try:
            result = call(*args, **kwargs)
        except StoreError as exc:
            # A conflict means that another writer was first. The store did answer.
            self._record(name, began, type(exc).__name__, isinstance(exc, Conflict))
            raise
        self._record(name, began, '', True)
        if name == 'put_decision':
            self._metrics.decided(*args)
        return result

    def _record(self, name, began, error, answered):
        self._metrics.asked_store(name, self._clock.monotonic() - began, error)
        if name not in _LOCAL:
            self._metrics.store_answers = answered
