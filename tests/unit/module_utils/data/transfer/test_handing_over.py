# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The forced command hands its input and output over to the watcher. Both run in this process."""

from __future__ import annotations

import contextlib
import os
import socket
import stat
import threading
from concurrent.futures import ThreadPoolExecutor

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.data.transfer import data_server
from ansible_collections.ringfleet.core.plugins.module_utils.data.transfer.data_server import DataServer
from ansible_collections.ringfleet.core.plugins.module_utils.data.transfer.forced_command import SOCKET, main, relay

from unit.module_utils.data.transfer.conftest import MOVE

RSYNC = 'data %s 0 rows --server -logDtpre.iLsfxCIvu --stats -@-1 --numeric-ids --inplace . ./' % MOVE


class Watcher:
    """The data server of a host. ``engine``: Docker's end of the only connection to it."""

    def __init__(self, folder):
        self.folder, self.data, self.log = folder, folder / 'data', folder / 'log'
        self.engine, self.connection = socket.socketpair()
        self.server = DataServer(str(folder), lambda *_request: str(self.data), str.upper, {'h1': self.connection}.get, self._note_arrival)
        # Closing the server waits for its answers.
        self.server.daemon_threads = False
        self.server.timeout = 30

    def _note_arrival(self, *arrival):
        with open(self.log, 'a', encoding='utf-8') as stream:
            stream.write('arrived %s\n' % arrival[-1])

    def run(self, command, text=''):
        """The exit status of the forced command of h1 with this input."""
        (self.folder / 'input').write_text(text)
        with contextlib.ExitStack() as stack:
            before = os.dup(0)
            stack.callback(os.close, before)
            stack.callback(os.dup2, before, 0)
            with open(self.folder / 'input', 'rb') as stream:
                os.dup2(stream.fileno(), 0)
            stack.callback(self.server.server_close)
            stack.enter_context(ThreadPoolExecutor()).submit(self.server.handle_request)
            return main(str(self.folder), 'h1', command, None)

    def replace(self, name, status):
        """Replace a program with a script that logs its arguments."""
        (self.folder / name).write_text('#!/bin/sh\necho %s "$@" >> %s\nexit %d\n' % (name, self.log, status))
        (self.folder / name).chmod(0o755)


@pytest.fixture
def watcher(tmp_path, monkeypatch):
    os.chown(tmp_path, 0, 4321)
    monkeypatch.setenv('PATH', '%s:%s' % (tmp_path, os.environ['PATH']))
    found = Watcher(tmp_path)
    found.replace('rsync', 0)
    found.replace('sync', 0)
    with found.server, found.engine, found.connection:
        yield found


def test_only_root_and_the_group_of_the_ssh_user_may_use_the_socket(watcher):
    found = (watcher.folder / SOCKET).stat()
    assert (stat.filemode(found.st_mode), found.st_uid, found.st_gid) == ('srw-rw----', 0, 4321)


@pytest.mark.parametrize('command, status, output, errors', [
    ('call', 0, 'REQUEST', ''),
    ('data shop all', 2, '', 'ringfleet: the request does not copy data\n'),
])
def test_the_watcher_answers_through_the_files_of_the_command_and_closes_them(watcher, capfd, command, status, output, errors):
    assert watcher.run(command, 'request') == status
    assert capfd.readouterr() == (output, errors)
    assert str(watcher.folder / 'input') not in [os.path.realpath('/proc/self/fd/' + each) for each in os.listdir('/proc/self/fd')]


def test_a_silent_connection_is_closed(watcher, monkeypatch):
    monkeypatch.setattr(data_server, '_IDLE_S', 0.01)
    with socket.socket(socket.AF_UNIX) as client:
        client.settimeout(30)
        client.connect(str(watcher.folder / SOCKET))
        watcher.server.handle_request()
        assert client.recv(1) == b''


def test_the_command_talks_to_docker_until_docker_has_answered(watcher, capfd):
    def answer():
        with watcher.engine, watcher.engine.makefile('rb') as request:
            watcher.engine.sendall(request.read().upper())

    threading.Thread(target=answer, daemon=True).start()
    assert watcher.run('docker', 'ping') == 0
    assert capfd.readouterr().out == 'PING'


@pytest.mark.parametrize('status', [0, 23])
def test_data_is_on_the_disk_before_its_arrival_and_the_status_of_rsync_are_reported(watcher, status):
    watcher.replace('rsync', status)
    assert watcher.run(RSYNC) == status
    assert watcher.log.read_text().splitlines()[1:] == ['sync -f %s' % watcher.data, 'arrived %s' % watcher.data]


@pytest.mark.parametrize('failing', ['find', 'sync'])
def test_a_copy_fails_if_the_target_cannot_search_or_flush_its_disk(watcher, failing):
    watcher.data.mkdir()
    watcher.replace(failing, 1)
    assert watcher.run(RSYNC) == 1
    assert 'arrived' not in watcher.log.read_text()


@pytest.mark.parametrize('reader_ends', [False, True])
def test_the_relay_ends_with_either_side_although_its_input_stays_open(reader_ends):
    (engine, docker), (source, client), (reader, target) = socket.socketpair(), socket.socketpair(), socket.socketpair()
    with engine, docker, source, client, reader, target:
        (reader if reader_ends else docker).close()
        before = set(threading.enumerate())
        relay(engine, source.fileno(), target.fileno())
        (sender,) = set(threading.enumerate()) - before
        client.close()
        sender.join()
        # Otherwise the process would wait for the end of its input.
        assert sender.daemon
