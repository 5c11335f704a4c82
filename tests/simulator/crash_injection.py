# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Crashes a watcher at a chosen write: proxies count the calls that write, and raise Crash before or after the chosen one."""
from __future__ import annotations


class Crash(BaseException):
    """The watcher is killed. A BaseException, so that no code of the product catches it."""


WRITES = frozenset((
    # store
    '_cas', 'put_heartbeat', 'put_loads', 'put_placement', 'drop_placement', 'put_spec', 'put_move', 'index_move',
    'drop_specs', 'drop_story', 'unindex_move', 'put_event', 'put_decision',
    # engine
    'create', 'start', 'stop', 'remove', 'rename', 'set_restart', 'load', 'tag', 'create_network', 'remove_network', 'write_files',
    'create_volume', 'remove_volume', 'pause', 'unpause', 'remove_image',
    # control groups
    'freeze', 'end',
    # transfer
    'send', 'discard', 'copy', 'copy_back',
    # orders for the guard
    'give'))
# Written every second, so a crash there tests nothing new.
IDLE = frozenset(('put_heartbeat', 'put_loads'))


class Fuse:
    """Counts writes and crashes at one of them.

    :param at: (number or name of the write, 'before' or 'after'), or None for no crash.
    """

    def __init__(self, at=None):
        self.at = at
        self.calls = []
        self._blown = False

    def renew(self):
        """The watcher starts again."""
        self._blown = False

    def guard(self, name, call):
        """Make the call. Raises Crash at the chosen write."""
        if name not in WRITES or name in IDLE:
            return call()
        if self._blown:
            # A context manager wants to clean up, which a watcher that was killed cannot do.
            raise Crash(name)
        self.calls.append(name)
        number = len(self.calls) - 1
        if self.at in ((number, 'before'), (name, 'before')):
            self.at, self._blown = None, True
            raise Crash(name)
        result = call()
        if self.at in ((number, 'after'), (name, 'after')):
            self.at, self._blown = None, True
            raise Crash(name)
        return result


class Guarded:
    """A proxy whose writing methods go through a Fuse."""

    def __init__(self, inner, fuse):
        self._inner = inner
        self._fuse = fuse

    def __getattr__(self, name):
        value = getattr(self._inner, name)
        if not callable(value) or name not in WRITES:
            return value
        return lambda *args, **kwargs: self._fuse.guard(name, lambda: value(*args, **kwargs))


def guarded_store(store, fuse):
    """Let the writes of a store go through a Fuse. This changes the store itself, because ``swap`` must call the guarded ``_cas``."""
    for name in WRITES:
        inner = getattr(store, name, None)
        if inner is not None:
            setattr(store, name, lambda *args, _inner=inner, _name=name, **kwargs: fuse.guard(
                _name, lambda: _inner(*args, **kwargs)))
    return store
