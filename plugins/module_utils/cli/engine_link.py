# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# pylint: disable=ansible-bad-function  # run_command needs an AnsibleModule.
"""Connects this host with the Docker engine of another one, and keeps a project there, for as long
as a command of Compose runs.

A process of its own does that. The command takes the place of "ringfleet", so its terminal, exit
status and signals are those of Compose itself.
"""

from __future__ import annotations

import contextlib
import json
import os
import select
import signal
import socket
import subprocess
import tempfile
import time
from collections.abc import Callable

from ..errors import EngineError, RingfleetError, from_data
from ..lib.ssh import USER, known_host, refusal, ssh_command
from ..model import HostRow

_PING = b'GET /_ping HTTP/1.0\r\n\r\n'
_STEP_S = 0.02


class EngineLink:
    """A Unix socket that leads to the Docker engine of another host. All connections share one SSH
    connection.

    :param folder: a private folder for its files.
    :param key: the content of ``key_file``, if this user cannot read it.
    """

    def __init__(self, row: HostRow, key_file: str, folder: str, key: str = '') -> None:
        self._key = key
        self._key_file = key_file
        self.path = os.path.join(folder, 'docker.sock')
        self._host = row.host
        self._control = os.path.join(folder, 'ssh')
        known = os.path.join(folder, 'known_hosts')
        with open(known, 'w', encoding='utf-8') as stream:
            stream.write(known_host(row))
        self._ssh = [*ssh_command(row, key_file, known, self._control), '-l', USER, row.address]
        self._processes: list[subprocess.Popen[bytes]] = []
        self._listener = socket.socket(socket.AF_UNIX, socket.SOCK_STREAM)

    def open(self) -> None:
        """Connect. :raises EngineError: the host or its Docker engine does not answer."""
        if self._key:
            # In memory, so that no crash leaves it on a disk.
            descriptor = os.memfd_create('key')
            os.fchmod(descriptor, 0o600)
            os.write(descriptor, self._key.encode('ascii'))
            path = '/proc/%d/fd/%d' % (os.getpid(), descriptor)
            self._ssh[self._ssh.index(self._key_file)] = path
        command = [self._ssh[0], '-M', '-N', *self._ssh[1:]]
        with tempfile.TemporaryFile() as errors:
            master = subprocess.Popen(command, stdin=subprocess.DEVNULL, stderr=errors)
            self._processes.append(master)
            while not os.path.exists(self._control):
                if master.poll() is not None:
                    errors.seek(0)
                    output = errors.read().decode('utf-8', 'replace')
                    raise refusal(self._host, output, master.returncode)
                time.sleep(_STEP_S)
        done = subprocess.run([*self._ssh, 'docker'], input=_PING, capture_output=True, check=False)
        if done.returncode:
            raise refusal(self._host, done.stderr.decode('utf-8', 'replace'), done.returncode)
        if b' 200 ' not in done.stdout.partition(b'\n')[0]:
            raise EngineError('Docker on %s does not answer' % self._host)
        self._listener.bind(self.path)
        self._listener.listen(64)

    def fileno(self) -> int:
        """The file descriptor that is readable if ``accept`` has something to do."""
        return self._listener.fileno()

    def accept(self) -> None:
        """Connect the next client with the engine."""
        client, _address = self._listener.accept()
        with client:
            ends = client.fileno()
            self._processes.append(
                subprocess.Popen([*self._ssh, 'docker'], stdin=ends, stdout=ends)
            )
        self._processes = [each for each in self._processes if each.poll() is None]

    def close(self) -> None:
        """End all connections."""
        self._listener.close()
        for each in self._processes:
            each.kill()


def in_background(work: Callable[[Callable[[], None]], None]) -> None:
    """Run ``work(ready)`` in a new process, and return when it has called ``ready``.

    :raises RingfleetError: the error that it raised before that.
    """
    reads, writes = os.pipe()
    if os.fork():
        os.close(writes)
        with open(reads, encoding='utf-8') as stream:
            text = stream.read()
        if text:
            raise from_data(json.loads(text))
        return
    try:
        # Ctrl-C and the end of the terminal are for Compose, which may still stop containers then.
        os.setsid()
        for each in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
            signal.signal(each, signal.SIG_IGN)
        # The reader of "exec -T db pg_dump | gzip" must notice the end of Compose at once.
        null = os.open(os.devnull, os.O_RDWR)
        os.dup2(null, 0)
        os.dup2(null, 1)
        os.close(reads)
        with open(writes, 'w', encoding='utf-8') as stream:
            try:
                work(stream.close)
            except (RingfleetError, OSError) as exc:
                error = exc if isinstance(exc, RingfleetError) else EngineError(str(exc))
                if not stream.closed:
                    json.dump(error.to_data(), stream)
    finally:
        os._exit(0)


def serve_until_end(process: int, link: EngineLink | None, ready: Callable[[], None]) -> None:
    """Serve a link until a process has ended.

    :param process: id of the parent of this process. :param link: None to do nothing but wait.
    :param ready: called when the link can be used.
    :raises EngineError: the link cannot be opened.
    """
    with contextlib.ExitStack() as opened:
        ended = os.pidfd_open(process)
        opened.callback(os.close, ended)
        waits = select.poll()
        waits.register(ended, select.POLLIN)
        if link is not None:
            opened.callback(link.close)
            link.open()
            waits.register(link, select.POLLIN)
        ready()
        # Without its parent, this process belongs to another one.
        while os.getppid() == process and ended not in dict(waits.poll()):
            if link is not None:
                link.accept()
