# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The forced command of the SSH user ``ringfleet``: receives an image, or lets the watcher receive data, answer a call or open the Docker engine.

It runs without privileges, for the other host that its second argument names. ``SSH_ORIGINAL_COMMAND`` is one of

- ``image MOVE``: writes the stream into one folder. The watcher verifies and loads the file.
- ``data MOVE NUMBER NAME --server ...``: rsync, with the name of the folder or file.
  The watcher runs it as root, restricted to this data of this move (data/transfer/data_server.py).
  With ``unsynced`` before ``--server``, it does not wait for the disk. ``data MOVE sync`` does that later.
  With ``blocks`` in place of rsync's options, the watcher patches large files (data/blocks/patched.py).
- ``call``: the watcher answers a request of the other watcher.
- ``deliver``: the watcher runs "ringfleet --deliver", for a deployment that a controller has given to the other host.
- ``wal``: the watcher stores and reads the logs of databases (data/transfer/channel.py).
- ``docker``: one connection to the Docker engine, for "ringfleet compose" on the other host. The watcher opens it. Its restart does not end it.
"""
from __future__ import annotations

import contextlib
import fcntl
import os
import re
import select
import shutil
import socket
import sys
import threading

_IMAGE = re.compile(r'image ([0-9a-zA-Z-]{8,64})')
SOCKET = 'data.sock'
_CHUNK = 1 << 18


def receive_image(path, stream):
    """Write a stream into a file, which appears only when it is complete."""
    with open(path + '.part', 'wb') as target:
        # By the lock, the watcher tells a slow stream from what an interrupted one has left.
        fcntl.flock(target, fcntl.LOCK_SH)
        shutil.copyfileobj(stream, target, 1 << 20)
        target.flush()
        os.fsync(target.fileno())
    os.replace(path + '.part', path)


def hand_over(path, host, command):
    """Let the watcher answer with the input and output of this process. Returns the exit status."""
    with socket.socket(socket.AF_UNIX, socket.SOCK_STREAM) as conn:
        conn.connect(path)
        socket.send_fds(conn, [('%s %s\n' % (host, command)).encode('utf-8')], [0, 1, 2])
        # The watcher sends one byte at the end, for "docker" with the open connection. Without it the watcher has crashed.
        status, opened, _flags, _address = socket.recv_fds(conn, 1, 1)
    if opened:
        with socket.socket(fileno=opened[0]) as engine:
            relay(engine)
    return (status or b'\x01')[0]


def relay(engine, source=0, target=1):
    """Pass on what the two file descriptors and a connected socket send each other, until the socket has sent everything or nobody reads it any more."""
    def send():
        # The engine may close the connection at any time.
        with contextlib.suppress(OSError):
            for chunk in iter(lambda: os.read(source, _CHUNK), b''):
                engine.sendall(chunk)
            engine.shutdown(socket.SHUT_WR)

    threading.Thread(target=send, daemon=True).start()
    ready = select.poll()
    ready.register(engine, select.POLLIN)
    # Without events, only the end of the reader is reported.
    ready.register(target, 0)
    with contextlib.suppress(OSError):
        while target not in dict(ready.poll()):
            chunk = engine.recv(_CHUNK)
            if not chunk:
                return
            while chunk:
                chunk = chunk[os.write(target, chunk):]


def main(folder, host, command, stream):
    """Run one command. Returns the exit status."""
    image = _IMAGE.fullmatch(command)
    if image:
        receive_image(os.path.join(folder, 'incoming', '%s.tar' % image.group(1)), stream)
        return 0
    if command.startswith('data ') or command in ('call', 'deliver', 'docker', 'wal'):
        try:
            return hand_over(os.path.join(folder, SOCKET), host, command)
        except (FileNotFoundError, ConnectionError):
            sys.stderr.write('ringfleet: the watcher of this host does not run\n')
            return 1
    sys.stderr.write('ringfleet: this key may only copy images and data, call the watcher and use Docker\n')
    return 2


if __name__ == '__main__':
    raise SystemExit(main(sys.argv[1], sys.argv[2], os.environ.get('SSH_ORIGINAL_COMMAND', ''), sys.stdin.buffer))
