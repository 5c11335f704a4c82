# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The guard as a service: its answers to other hosts, its messages to systemd and to the journal, and its command line."""
from __future__ import annotations

import json
import os
import signal
import socket
from types import SimpleNamespace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.guard import main as guard
from ansible_collections.ringfleet.core.plugins.module_utils.guard.fence import Fence
from ansible_collections.ringfleet.core.plugins.module_utils.guard.orders import Orders, Post, Receipt
from ansible_collections.ringfleet.core.plugins.module_utils.guard.processes import Processes

ID = '0123456789abcdef' * 4


@pytest.fixture(autouse=True)
def without_systemd(monkeypatch):
    monkeypatch.delenv('NOTIFY_SOCKET', raising=False)


@pytest.fixture
def post(tmp_path):
    return Post(str(tmp_path / 'orders.json'), str(tmp_path / 'receipt.json'))


@pytest.fixture
def systemd(monkeypatch):
    """A socket of this test that takes the place of systemd's. Its name is abstract, because the path of a temporary folder may be too long."""
    name = 'ringfleet-test-%s' % os.urandom(8).hex()
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as made:
        made.bind('\0' + name)
        made.setblocking(False)
        monkeypatch.setenv('NOTIFY_SOCKET', '@' + name)
        yield made


@pytest.fixture
def service(monkeypatch, tmp_path):
    """Runs the guard in this process on a free local port, and calls a function after each step. ``terminate`` calls its handler of SIGTERM."""
    handlers, listeners, create_server = {}, [], socket.create_server
    monkeypatch.setattr(guard, 'signal', SimpleNamespace(SIGTERM=signal.SIGTERM, signal=handlers.__setitem__))
    monkeypatch.setattr(socket, 'create_server', lambda *args, **more: listeners.append(create_server(*args, **more)) or listeners[0])

    def run(between_steps):
        monkeypatch.setattr(guard, 'time', SimpleNamespace(CLOCK_BOOTTIME=0, clock_gettime=lambda _clock: 5.0, sleep=lambda _seconds: between_steps()))
        return guard.main(['--address', '127.0.0.1', '--port', '0', '--host', 'h1',
                           '--orders', str(tmp_path / 'orders.json'), '--receipt', str(tmp_path / 'receipt.json')])

    return SimpleNamespace(run=run, listeners=listeners, terminate=lambda: handlers[signal.SIGTERM](signal.SIGTERM, None))


def test_the_guard_answers_with_the_notice_reports_to_systemd_and_ends_on_sigterm(service, post, systemd):
    def ask():
        with socket.create_connection(service.listeners[0].getsockname(), timeout=30) as conn, conn.makefile() as stream:
            answers.append(json.loads(stream.readline()))
        service.terminate()

    answers = []
    post.give(Orders(guard.boot_id(), 7, {}))
    post.publish({'turn': 3})
    assert service.run(ask) == 0
    assert (answers, post.receipt().sequence) == ([{'host': 'h1', 'boot_id': guard.boot_id(), 'notice': {'turn': 3}, 'silent': {}}], 7)
    assert [systemd.recv(64), systemd.recv(64)] == [b'READY=1', b'WATCHDOG=1']


def test_the_guard_ends_if_it_no_longer_answers(service, monkeypatch):
    monkeypatch.setattr(guard, 'serve', lambda *_args: None)
    assert service.run(lambda: None) == 0


@pytest.mark.parametrize('argv', [['--port', '0', '--host', 'h1'], ['--address', '127.0.0.1', '--host', 'h1'], ['--address', '127.0.0.1', '--port', '0']])
def test_address_port_and_host_are_required(argv, monkeypatch, capsys):
    monkeypatch.setattr(guard, 'signal', None)
    with pytest.raises(SystemExit):
        guard.main(argv)
    assert 'the following arguments are required' in capsys.readouterr().err


def test_the_help_says_what_the_guard_is(capsys):
    with pytest.raises(SystemExit):
        guard.main(['--help'])
    assert 'The guard: a small process' in capsys.readouterr().out


def test_a_peer_that_is_gone_or_does_not_read_keeps_no_other_peer_waiting(monkeypatch):
    monkeypatch.setattr(guard, '_SEND_S', 0.01)
    (gone, closed), (slow, deaf), (good, reader) = (socket.socketpair() for _peer in range(3))
    closed.close()
    peers, lines = [gone, slow, good], iter([b'first\n', b'x' * (16 << 20), b'third\n'])
    with deaf, reader:
        guard.serve(SimpleNamespace(accept=lambda: (peers.pop(0), None)), lambda _peer: next(lines), lambda: not peers)
        assert reader.recv(64) == b'third\n'


def test_the_guard_goes_on_if_its_receipt_cannot_be_written(tmp_path, monkeypatch, capsys):
    pauses = []
    monkeypatch.setattr(guard, 'time', SimpleNamespace(CLOCK_BOOTTIME=0, clock_gettime=lambda _clock: 5.0, sleep=pauses.append))
    task = guard.FenceTask(Post(str(tmp_path / 'orders.json'), str(tmp_path / 'missing' / 'receipt.json')), Fence('boot', None))
    guard.run(task, lambda: sum(pauses) >= 1)
    # A copy must not run for longer than a second after its machine wakes up.
    assert capsys.readouterr().err.count('No such file or directory') == len(pauses) > 1


def test_each_signal_is_written_to_the_journal_once(post, capsys):
    task = guard.FenceTask(post, Fence('boot', SimpleNamespace(of=lambda _idents: {ID: [5]}, signal=lambda *_args: None)))
    lines = []
    for sequence, now in enumerate((10.0, 11.0, 12.0)):
        post.give(Orders('boot', sequence, {ID: 10.0}))
        task.step(now)
        lines.append(capsys.readouterr().err)
    line = 'container 0123456789ab must not run here: sent it a signal to stop\n'
    assert lines == [line, '', line]


@pytest.mark.parametrize('text', [None, '{', '5', '{}'])
def test_a_missing_or_damaged_notice_is_empty(post, tmp_path, text):
    if text:
        (tmp_path / 'orders.json.notice').write_text(text)
    assert post.notice() == {}


def test_without_a_receipt_no_order_is_acknowledged(post):
    assert post.receipt() == Receipt('', 0, (), {})


@pytest.mark.parametrize(('stat', 'found'), [('7 (a) Z (b) S 1', {ID: [7]}), ('7 (db) X 1', {}), (None, {})])
def test_only_living_processes_count_whatever_their_name(tmp_path, stat, found):
    for name in ('7', 'self'):
        (tmp_path / name).mkdir()
        (tmp_path / name / 'cgroup').write_text('0::/docker/%s\n' % ID)
        if stat:
            (tmp_path / name / 'stat').write_text(stat)
    assert Processes(str(tmp_path)).of([ID]) == found


def test_a_check_of_a_process_leaves_no_file_open(tmp_path):
    before = len(os.listdir('/proc/self/fd'))
    for _check in range(20):
        # Signal 0 has no effect.
        Processes(str(tmp_path)).signal(ID, os.getpid(), 0)
    assert len(os.listdir('/proc/self/fd')) < before + 20
