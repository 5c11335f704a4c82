# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Results that worker threads write while the loop and the socket read them."""
from __future__ import annotations

import threading


class Notes:
    """A thread-safe dictionary. To iterate, use the copy that ``all`` returns: a dictionary that grows during an iteration raises RuntimeError."""

    def __init__(self):
        self._notes = {}
        self._lock = threading.Lock()

    def put(self, key, value):
        """Set the value of a key."""
        with self._lock:
            self._notes[key] = value

    def drop(self, key):
        """Remove a key, if it is there. Returns its value, or None."""
        with self._lock:
            return self._notes.pop(key, None)

    def get(self, key, default=None):
        """The value of a key."""
        return self._notes.get(key, default)

    def retain(self, keys):
        """Remove all keys but these."""
        with self._lock:
            self._notes = {key: value for key, value in self._notes.items() if key in keys}

    def all(self):
        """A copy: {key: value}."""
        with self._lock:
            return dict(self._notes)
