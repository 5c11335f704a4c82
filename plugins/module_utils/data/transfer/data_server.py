# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# pylint: disable=ansible-bad-function  # run_command needs an AnsibleModule.
"""Answers the forced command of other hosts: opens the Docker engine, answers requests of other watchers, and receives the data of workloads
that move to this host or have standby copies here.

For data, it runs rsync as root, restricted to writing into one folder.
"""
from __future__ import annotations

import contextlib
import os
import re
import socket
import socketserver
import subprocess
import tempfile
from urllib.parse import unquote

from ...errors import RingfleetError
from ...lib.files.changes import QUICK, search
from ...lib.unix_server import UnixServer
from ...rpc.envelope import MAX_BYTES
from ..blocks.patched import PatchedFiles
from . import channel
from .forced_command import SOCKET

# What the rsync of another host asks for with the options of ssh.py. No other option is passed on: some read or write files outside of the folder.
# Its own script for that, rrsync, creates no device files, but deleted files of an image are device files in the layer of a container.
_ARGUMENTS = (r'--server -[lHogDtpAXSrIRz]+e[0-9]*\.[a-zA-Z]* (?:--compress-level=1 )?(?:--bwlimit=[0-9]+ )?(?:--delete(?:-during)? |--size-only )?'
              r'--stats -@-1 --numeric-ids --inplace \. \./')
_COMMAND = re.compile(r'([^ ]+) data ([0-9a-zA-Z-]{8,64}) ([0-9]+) ([^ ]+) (unsynced )?(blocks|%s)\n' % _ARGUMENTS)
_SYNC = re.compile(r'([^ ]+) data ([0-9a-zA-Z-]{8,64}) sync\n')
_OTHER = re.compile(r'([^ ]+) (call|deliver|docker|wal)\n')
_IDLE_S = 30.0
_REFUSED = 2


class _Handler(socketserver.BaseRequestHandler):
    def handle(self):
        self.request.settimeout(_IDLE_S)
        text, files, _flags, _address = socket.recv_fds(self.request, 1 << 16, 3)
        with contextlib.ExitStack() as opened:
            for each in files:
                opened.callback(os.close, each)
            status = self.server.run(text.decode('utf-8', 'replace'), files, opened)
            if isinstance(status, int):
                # The other host ends a channel without waiting for this.
                with contextlib.suppress(BrokenPipeError):
                    self.request.sendall(bytes([status & 255]))
            else:
                socket.send_fds(self.request, [b'\0'], [status.fileno()])


class DataServer(UnixServer):
    """Serves the forced command of the other hosts on a Unix socket.

    :param folder: state folder of the transfers. :param path_of: ``(source host, id of the move, number of the data)`` to the path on this host that may be
        written; raises RingfleetError if there is none.
    :param answer: the text of a request of another watcher to the text of the answer. :param connect: name of a host to a new connection to the Docker
        engine for it; raises RingfleetError if it may have none. :param arrived: called with the id of the move and the path after each transfer.
    :param wal: as data.wal.stored.StoredLogs.answer. :param patched: SshTransfer.patched. :param deliver: as watcher.compose.homes.Homes.deliver.
    """

    def __init__(self, folder, path_of, answer=None, connect=None, arrived=None, wal=None, patched=None, deliver=None):
        self._deliver = deliver
        self._wal = wal
        self._path_of = path_of
        self._answer = answer
        self._connect = connect
        self._arrived = arrived or (lambda _move, _path: None)
        # {(host, move): the paths whose last transfer may be only in memory}
        self._unsynced = {}
        self._patched = patched or PatchedFiles()
        path = os.path.join(folder, SOCKET)
        super().__init__(path, _Handler, 'data')
        # The SSH user has the group of the folder.
        os.chown(path, 0, os.stat(folder).st_gid)
        os.chmod(path, 0o660)

    def run(self, text, files, opened):
        """Answer one request of the forced command, with its three files. Returns the exit status, or the socket that the command gets.

        :param opened: contextlib.ExitStack that closes this socket.
        """
        match, other = _COMMAND.fullmatch(text), _OTHER.fullmatch(text)
        try:
            if other is not None and other.group(2) == 'docker':
                return opened.enter_context(self._connect(other.group(1)))
            if other is not None and other.group(2) == 'deliver':
                return self._deliver(other.group(1), files)
            if other is not None and other.group(2) == 'wal':
                channel.serve(files[0], files[1], lambda request, data: self._wal(other.group(1), request, data))
                return 0
            if other is not None:
                with open(files[0], encoding='utf-8', closefd=False) as request, open(files[1], 'w', encoding='utf-8', closefd=False) as stream:
                    stream.write(self._answer(request.read(MAX_BYTES)))
                return 0
            if sync := _SYNC.fullmatch(text):
                return self._sync_all(*sync.groups())
            if match is None:
                raise RingfleetError('the request does not copy data')
            host, move, number, name, is_unsynced, arguments = match.groups()
            path = self._path_of(host, move, int(number))
        except RingfleetError as exc:
            os.write(files[2], ('ringfleet: %s\n' % exc).encode('utf-8'))
            return _REFUSED
        if arguments == 'blocks':
            return self._patch(path, files, lambda: self._finish(host, move, path, is_unsynced))
        if os.path.isdir(path):
            status = _receive(path, arguments.replace('--inplace ', '') if _may_have_hard_links(path) else arguments, files)
        else:
            # rsync can be restricted to a folder only. It changes the linked file in place.
            with tempfile.TemporaryDirectory(prefix='.ringfleet-', dir=os.path.dirname(path)) as folder:
                open(path, 'ab').close()
                os.link(path, os.path.join(folder, os.path.basename(unquote(name))))
                status = _receive(folder, arguments, files)
        self._finish(host, move, path, is_unsynced)
        return status

    def _patch(self, path, files, finish):
        verbs = set()

        def answer(request, data):
            verbs.add(request['verb'])
            if request['verb'] == 'end':
                finish()
            elif request['verb'] != 'wait':
                return self._patched.answer(path, request, data)
            return {}, b''

        channel.serve(files[0], files[1], answer)
        if 'end' not in verbs:
            # As after a failed rsync. Otherwise a move would take half of a patch for the write of a stranger.
            finish()
        return 0

    def _finish(self, host, move, path, is_unsynced):
        if is_unsynced:
            self._unsynced.setdefault((host, move), set()).add(path)
        else:
            self._sync(move, path)

    def _sync_all(self, host, move):
        paths = self._unsynced.pop((host, move), None)
        if paths is None:
            raise RingfleetError('this host has restarted during the copy, and may have lost a part of it')
        # A person may have deleted the folder of a former copy that failed.
        for path in filter(os.path.exists, sorted(paths)):
            self._sync(move, path)
        return 0

    def _sync(self, move, path):
        # The source may give its data up from now on, and a power failure must not take this copy.
        subprocess.run(['sync', '-f', path], check=True)
        self._arrived(move, path)


def _may_have_hard_links(folder):
    """Whether files in a folder may have several names. If the source has replaced one of them, a change in place would damage the others.

    The workload may be waiting, so a folder with many files is not searched to its end.
    """
    return search(folder, ['-type', 'f', '-links', '+1'], QUICK) is not False


def _is_empty(folder):
    with os.scandir(folder) as entries:
        return next(entries, None) is None


def _receive(folder, arguments, files):
    """Run ``rsync --server`` for one folder. Returns its exit status."""
    server, letters, *rest = arguments.split()
    # With --sparse (S) and --inplace, rsync before 3.3 silently keeps the old bytes where a file now ends with zeros. Without S, existing holes stay.
    # A transfer with --size-only creates them, and need not be exact (data/transfer/ssh.py).
    if '--inplace' in rest and '--size-only' not in rest and not _is_empty(folder):
        letters = letters.replace('S', '', 1)
    # Without --no-W, rsync 3.2.3 empties a sparse file before it reads the unchanged blocks.
    return subprocess.run(['rsync', server, letters, '--no-W', *rest], stdin=files[0], stdout=files[1], stderr=files[2], check=False, cwd=folder).returncode
