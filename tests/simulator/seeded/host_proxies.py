# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Proxies between a simulated watcher and its host: engine, events, image transfer, files for the guard, workers and log."""
from __future__ import annotations

from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineError, EngineUnavailable, RingfleetError

from simulator.invariants.data import create_folders

# Seconds that the engine takes for a change.
_TAKES_S = {'create': 0.15, 'start': 0.2, 'stop': 0.5, 'remove': 0.1, 'rename': 0.05, 'set_restart': 0.02, 'load': 0.5, 'tag': 0.01}
_READ_S = 0.002
# Share of the engine's answers that are lost while it is mute. The call itself takes effect.
_LOST = 0.5
_SEND_S = 1.0


class HostEngine:
    """The engine as the watcher reaches it.

    Each call takes time and is checked by the safety rules. Calls fail while dockerd is down, and the answer of a successful call can be lost.
    """

    def __init__(self, host):
        self._host = host
        self._inner = host.engine

    def __getattr__(self, name):
        inner, host = getattr(self._inner, name), self._host
        takes = _TAKES_S.get(name)

        def once(args, asked):
            if host.engine_down:
                raise EngineUnavailable('The Docker engine is down')
            lost = takes is not None and host.engine_mute and host.fleet.chance.random() < _LOST
            if takes is not None:
                host.fleet.safety.engine_called(host, name, args)
            result = inner(*args)
            if name == 'create':
                host.fleet.safety.copy_created(host, result, args[1])
                create_folders(host, result)
            if name == 'start':
                host.fleet.safety.exclusive.started(host, host.engine.inspect(args[0])['Id'], asked)
                host.fleet.safety.check_exclusive()
            if lost:
                raise EngineUnavailable('The Docker engine did not answer in time')
            return result

        def call(*args):
            asked = host.fleet.time.now
            return host.do(name, args, lambda: once(args, asked), before_s=takes or _READ_S, after_s=_READ_S)

        self.__dict__[name] = call
        return call


class HostEvents:
    """Events of the engine, like engine.events.Events.

    ``take`` returns the events since the last one that was handled, even after a restart of the watcher. If the stream broke, it returns None at that
    point, and then the events of the last second again, unless the engine has restarted.
    """

    def __init__(self, host):
        self._host = host
        self._since = host.clock.wall() // 1000 if host.events_since is None else min(host.events_since, host.clock.wall() // 1000)
        self._at = host.engine.position(self._since)
        self._broken = False

    def take(self):
        """Like Events.take."""
        queue = self._host.engine.queue
        if self._host.engine_down:
            fresh, self._at = queue[self._at:], len(queue)
            broke, self._broken = not self._broken, True
            return fresh + ([None] if broke else [])
        if self._broken:
            self._broken = False
            while self._at > self._host.engine.first_event and queue[self._at - 1].at >= self._since:
                self._at -= 1
        fresh = queue[self._at:]
        self._at = len(queue)
        self._since = max([self._since] + [each.at for each in fresh])
        return fresh

    def settle(self):
        """Like Events.settle."""
        self._host.events_since = self._since


class HostTransfer:
    """Image transfers. They fail if the other host cannot be reached."""

    def __init__(self, host):
        self._host = host
        self._inner = host.transfer
        self.reconnect, self.is_arriving, self.local_progress = self._inner.reconnect, self._inner.is_arriving, self._inner.local_progress
        self.way, self.missed_write = self._inner.way, self._inner.missed_write

    def call(self, row, method, /, **params):
        """The other watcher cannot run on a thread of this host. So the deadlines of moves are never extended."""
        raise EngineError('%s cannot be reached' % row.host)

    def send(self, row, move, chunks):
        def once():
            if not self._host.reaches(row.address):
                raise EngineError('The image could not be sent to %s' % row.host)
            return self._inner.send(row, move, chunks)
        return self._host.do('send', (row.host, move), once, before_s=_SEND_S)

    def copy(self, row, move, number, path, since_ns=0, progress=lambda sent: None, limit_s=None, without=(), is_last=False, original='', is_paused=False,
             syncs_later=False, follows=False):
        def once():
            if not self._host.reaches(row.address):
                raise EngineError('Data could not be copied to %s' % row.host)
            return self._inner.copy(row, move, number, path, since_ns, without=without)
        return self._host.do('copy', (row.host, move, number), once, before_s=_SEND_S)

    def sync(self, row, move):
        def once():
            if not self._host.reaches(row.address):
                raise EngineError('Data could not be written to the disk of %s' % row.host)
            return self._inner.sync(row, move)
        return self._host.do('sync', (row.host, move), once)

    def copy_back(self, path, new, without=()):
        return self._host.do('copy_back', (path,), lambda: self._inner.copy_back(path, new, without), before_s=_SEND_S)

    def mirror(self, path, new):
        return self._host.do('mirror', (path,), lambda: self._inner.mirror(path, new), before_s=_SEND_S)

    def receive(self, move, sha256):
        return self._inner.receive(move, sha256)

    def discard(self, move):
        return self._host.do('discard', (move,), lambda: self._inner.discard(move))

    def admit(self, rows):
        """Simulated hosts need no keys."""


class HostGuardFiles:
    """The files between watcher and guard. The watcher can crash before or after it writes orders.

    No virtual time passes here: the writing thread holds a lock of the watcher, so a switch to another of its threads would deadlock.
    """

    def __init__(self, host):
        self._host = host
        self._inner = host.guard.files

    def give(self, orders):
        self._host.count_call()
        self._inner.give(orders)
        self._host.orders_written()
        self._host.count_call()

    def publish(self, notice):
        self._inner.publish(notice)

    def orders(self):
        return self._inner.orders()

    def receipt(self):
        return self._inner.receipt()


class HostJobs:
    """Like lib.workers.Workers, with tasks on virtual time. ``size`` jobs run at a time."""

    def __init__(self, host, size):
        self._host = host
        self._size = size
        self._running = {}
        self._waiting = []

    def start(self, key, call):
        """Like Jobs.start."""
        if key in self._running:
            return False
        self._running[key] = call
        self._waiting.append(key)
        self._next()
        return True

    def _next(self):
        while self._waiting and self._size:
            self._size -= 1
            key = self._waiting.pop(0)
            self._host.fleet.tasks.spawn(self._host.name, lambda key=key: self._run(key))

    def _run(self, key):
        try:
            self._running[key]()
        except RingfleetError as exc:
            self._host.fleet.trace(self._host.name, 'job %s: %s: %s' % (key, type(exc).__name__, exc.message))
        del self._running[key]
        self._size += 1
        self._next()
        self._host.wake()


class Log:
    """The log of a watcher."""

    def __init__(self, host):
        self._host = host

    def info(self, text, *args):
        if self._host.fleet.verbose:
            self._host.fleet.log(self._host.name, text % args)

    warning = debug = info

    def error(self, text, *args, exc_info=None):
        """Raise reported bugs: the watcher survives them, but the seed must fail."""
        if exc_info is not None:
            raise exc_info
        self.info(text, *args)
