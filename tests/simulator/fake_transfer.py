# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The SSH connections between simulated hosts."""
from __future__ import annotations

import hashlib
import io
import posixpath
from fnmatch import fnmatch

from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineError, MoveRefused, RingfleetError
from ansible_collections.ringfleet.core.plugins.module_utils.rpc import envelope
from simulator.fake_store import MemoryStore
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.workloads import Workloads

from simulator.wiring import rewired


def one_after_the_other(call, items):
    """Like lib.workers.for_each, in the caller's thread."""
    for each in items:
        call(each)


def fail(exc):
    """A bug in an answer ends the test."""
    raise exc


class FakeChannel:
    """Like transfer.channel.Channel."""

    def __init__(self, host, name):
        self._host, self._name = host, name

    def ask(self, request, data=b''):
        target = self._host.fleet[self._name]
        if self._host.transfer.refuses or self._host.alone or target.alone or not target.up or not target.alive:
            raise EngineError('%s cannot be reached' % self._name)
        try:
            return target.watcher.stored_logs.answer(self._host.name, request, data)
        except RingfleetError as exc:
            raise EngineError(str(exc)) from exc

    def close(self):
        """No connection stays open."""

    interrupt = close


class FakeTransfer:
    """Transfers images through a dictionary that all hosts share, and data directly between the files of two hosts."""

    def __init__(self, host):
        self.host = host
        self.files = host.fleet.files
        self.refuses = False
        self.generation = 0
        self.follows, self.missed = False, None

    def channel(self, row):
        return FakeChannel(self.host, row.host)

    def reconnect(self):
        """No connection stays open."""

    def is_arriving(self, move):
        """A stream arrives in one step."""
        return False

    def local_progress(self):
        """A copy takes one step."""
        return 0

    def send(self, row, move, chunks):
        if self.refuses:
            raise EngineError('The image could not be sent to %s' % row.host)
        self.files[(row.host, move)] = data = b''.join(chunks)
        return hashlib.sha256(data).hexdigest()

    def copy(self, row, move, number, path, since_ns=0, progress=lambda sent: None, limit_s=None, without=(), is_last=False, original='', is_paused=False,
             syncs_later=False, follows=False):
        """Like transfer.ssh.SshTransfer."""
        target = self.host.fleet[row.host]
        if self.refuses or not target.up or not target.alive:
            raise EngineError('Data could not be copied to %s' % row.host)
        # Without the proxies of the target, because its watcher must not crash in the middle of a call of this host.
        workloads = Workloads(target.engine, target.host_files, one_after_the_other, target.clock, target.name)
        destinations = rewired(target.watcher.destinations, store=MemoryStore(self.host.fleet.tables), engine=target.engine, workloads=workloads)
        there, content = destinations.path_of_data(self.host.name, move, number), self.host.host_files.content
        try:
            target.watcher.migrations.checked_path(move, there)
        except MoveRefused as exc:
            raise EngineError('Data could not be copied to %s: %s' % (row.host, exc)) from exc
        found = {each[len(path):]: text for each, text in content.items() if each == path or each.startswith(path + '/')}
        found = {each: text for each, text in found.items() if not any(fnmatch(posixpath.basename(path + each), pattern) for pattern in without)}
        target.host_files.replace(there, found)
        target.watcher.migrations.note_arrival(move, there)
        return sum(map(len, found.values()))

    def way(self, path):
        """Like transfer.ssh.SshTransfer. Files have no blocks here, so a test says whether they are followed."""
        return self.follows and not self.missed, ''

    def missed_write(self):
        return self.missed

    def sync(self, row, move):
        """Like transfer.ssh.SshTransfer."""
        target = self.host.fleet[row.host]
        if not target.up or not target.alive:
            raise EngineError('Data could not be written to the disk of %s' % row.host)

    def call(self, row, method, /, limit_s=None, **params):
        """Like transfer.ssh.SshTransfer."""
        # Most hosts of the benchmark "scale" have no watcher.
        target = self.host.fleet.hosts.get(row.host)
        if target is None or not target.up or not target.alive:
            raise EngineError('%s cannot be reached' % row.host)
        return envelope.parse_answer(target.watcher.peer_api.answer(envelope.request(method, params), fail))

    def copy_back(self, path, new, without=()):
        """Like transfer.ssh.SshTransfer."""
        files = self.host.host_files
        found = {each[len(path):]: text for each, text in files.content.items() if each == path or each.startswith(path + '/')}
        files.replace(new, {each: text for each, text in found.items() if not any(fnmatch(posixpath.basename(path + each), pattern) for pattern in without)})

    def mirror(self, path, new):
        """Like transfer.ssh.SshTransfer."""
        self.copy_back(path, new)

    def receive(self, move, sha256):
        for (_target, ident), data in self.files.items():
            if ident == move and hashlib.sha256(data).hexdigest() == sha256:
                return io.BytesIO(data)
        raise EngineError('The image of move %s is not here' % move)

    def discard(self, move):
        for key in [key for key in self.files if key[1] == move]:
            del self.files[key]

    def admit(self, rows):
        """A dictionary needs no keys of other hosts."""
