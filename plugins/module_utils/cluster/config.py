# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Fleet-wide settings and state in the table ``fleet``: placement weights, the pause, and why workloads of hosts that are down wait."""
from __future__ import annotations

from dataclasses import dataclass, field

from ..errors import ConfigError, Conflict
from ..from_dict import FromDict
from . import rotation
from .scheduler.score import Weights
from ..store.values import put_value, value_at

WEIGHTS = 'weights'
PAUSE = 'pause'
# The argument is the name of the host that is down.
WAITS = 'waits of %s'


@dataclass(frozen=True)
class Pause(FromDict):
    """While ``reason`` is not '', the fleet makes no automatic decisions. ``since_at`` in wall-clock milliseconds."""
    reason: str = ''
    by: str = ''
    since_at: int = 0


@dataclass(frozen=True)
class Waits(FromDict):
    """Why workloads of a host that is down wait: {name: reason}, written by the coordinator ``by``."""
    by: str = ''
    reasons: dict = field(default_factory=dict)
    # The names of those that go on by themselves.
    timed: tuple = ()


class ClusterConfig:
    """Reads and writes the fleet-wide values. Remembers the last known pause, so that status and metrics need no read."""

    def __init__(self, store):
        self._store = store
        # The Pause as last read.
        self.known_pause = Pause()

    def weights(self):
        """The Weights of the fleet; 1, 1, 1 by default."""
        return value_at(self._store, WEIGHTS, Weights)

    def set_weights(self, weights):
        """Set the weights of the fleet. Returns whether they changed.

        :raises ConfigError: a weight is not positive.
        """
        for name in ('alpha', 'beta', 'tau'):
            if not getattr(weights, name) > 0:
                raise ConfigError('The weight %s cannot be %s' % (name, getattr(weights, name)), 'Weights must be greater than 0.')
        return self._set(WEIGHTS, weights, self.weights() == weights)

    def pause(self):
        """The current Pause."""
        self.known_pause = value_at(self._store, PAUSE, Pause)
        return self.known_pause

    def set_pause(self, pause):
        """Pause the fleet, or resume it with an empty reason. Returns whether that changed anything; the same reason again does not."""
        changed = self._set(PAUSE, pause, self.pause().reason == pause.reason)
        self.pause()
        return changed

    def last_rotation(self):
        """The last rotation of the keys."""
        return value_at(self._store, rotation.KEY, rotation.Rotation)

    def waits(self, host):
        """The Waits of a host that is down."""
        return value_at(self._store, WAITS % host, Waits)

    def set_waits(self, host, waits):
        """Publish why workloads of a host that is down wait. Returns whether that changed anything."""
        before = self.waits(host)
        # A coordinator clears only its own reasons. By now its successor may have written new ones.
        nothing = not waits.reasons and (not before.reasons or before.by != waits.by)
        return self._set(WAITS % host, waits, nothing or before == waits)

    def _set(self, key, value, same):
        if same:
            return False
        try:
            put_value(self._store, key, value)
        except Conflict as exc:
            raise Conflict('Somebody else changed the %s of the fleet at the same time' % key, 'Try again.') from exc
        return True
