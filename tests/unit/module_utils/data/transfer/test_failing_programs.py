# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a transfer makes of the output and the exit status of ssh and rsync. Scripts take their place."""

from __future__ import annotations

import hashlib
import os
import threading
import time
from types import SimpleNamespace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineError, SameSource, TransferTimeout
from ansible_collections.ringfleet.core.plugins.module_utils.data.transfer.ssh import SshTransfer

from unit.module_utils.data.transfer.conftest import MOVE, TARGET

TWO_ERRORS = 'echo first >&2; echo last >&2; '


@pytest.fixture
def program(tmp_path, monkeypatch):
    """Replaces a program with a script. Returns a function that lists the arguments of each of its runs."""
    folder = tmp_path / 'bin'
    folder.mkdir()
    monkeypatch.setenv('PATH', '%s:%s' % (folder, os.environ['PATH']))

    def replace(name, script):
        (folder / name).write_text('#!/bin/sh\ncd %s\necho "$*" >> %s.runs\n%s\n' % (tmp_path, name, script))
        (folder / name).chmod(0o755)
        return lambda: (tmp_path / (name + '.runs')).read_text().splitlines()

    replace('ssh', 'exit 255')
    return replace


@pytest.fixture
def settings(tmp_path):
    return SimpleNamespace(state_dir=str(tmp_path), ssh_key_file='key', copy_kib_s=0)


@pytest.fixture
def transfer(settings, program):
    return SshTransfer(settings)


@pytest.fixture
def data(tmp_path):
    (tmp_path / 'data').mkdir()
    return str(tmp_path / 'data')


def test_an_image_goes_only_to_the_known_key_of_the_target(transfer, program, tmp_path):
    runs = program('ssh', 'cat known-hosts-* > known; cat > stream')
    assert transfer.send(TARGET, MOVE, [b'one ', b'image']) == hashlib.sha256(b'one image').hexdigest()
    assert (tmp_path / 'stream').read_bytes() == b'one image'
    assert (tmp_path / 'known').read_text() == '10.0.0.2 ssh-ed25519 AAAA\n'
    assert runs()[0].endswith(' ringfleet@10.0.0.2 image ' + MOVE)


@pytest.mark.parametrize('script, reason', [
    ('cat > /dev/null; ' + TWO_ERRORS + 'exit 1', 'status 1: last'),
    ('echo refused >&2; exit 255', 'status 255: refused'),
    ('exit 0', 'status 0'),
])
def test_an_image_is_not_sent_if_ssh_fails_or_ends_early(transfer, program, script, reason):
    program('ssh', script)
    with pytest.raises(EngineError, match='could not be sent to h2: ssh exited with %s. Check .* port 22 of 10.0.0.2' % reason):
        transfer.send(TARGET, MOVE, [bytes(4 << 20)])


def test_a_copy_reports_its_latest_progress_and_the_bytes_that_it_sent(transfer, program, data):
    program('rsync', r"printf '\r  1,024  10%%\r  2,048,000  20%%\nTotal bytes sent: 1,234,567\n'")
    seen = []
    assert transfer.copy(TARGET, MOVE, 0, data, progress=seen.append) == 1234567
    assert seen[-1] == 2048000


def test_files_may_vanish_during_a_copy(transfer, program, data):
    runs = program('rsync', 'exit 24')
    assert transfer.copy(TARGET, MOVE, 0, data) == 0
    assert len(runs()) == 1


@pytest.mark.parametrize('status, limit_s, tries', [(23, None, 3), (23, 600, 1), (12, None, 1), (1, None, 1)])
def test_only_a_partial_copy_without_a_time_limit_is_tried_again(transfer, program, data, status, limit_s, tries):
    runs = program('rsync', TWO_ERRORS + 'exit %d' % status)
    with pytest.raises(EngineError, match='^Data could not be copied to h2: rsync exited with status %d: first$' % status):
        transfer.copy(TARGET, MOVE, 0, data, limit_s=limit_s)
    assert len(runs()) == tries


@pytest.mark.parametrize('slow, reason', [('rsync', 'copied to h2: it took too long'), ('find', 'cannot be listed: it took too long')])
def test_a_copy_is_ended_at_its_time_limit(transfer, program, data, slow, reason):
    program('rsync', '')
    program(slow, 'exec sleep 30')
    with pytest.raises(TransferTimeout, match=reason):
        transfer.copy(TARGET, MOVE, 0, data, since_ns=int(slow == 'find'), limit_s=0)


def test_a_finished_copy_leaves_no_timer_that_would_delay_the_end_of_the_watcher(transfer, program, data):
    program('rsync', '')
    before = set(threading.enumerate())
    transfer.copy(TARGET, MOVE, 0, data, limit_s=30)
    assert all(each.finished.is_set() for each in set(threading.enumerate()) - before)


def test_files_that_were_modified_at_the_given_time_or_later_are_compared_by_content(transfer, program, data, tmp_path):
    program('rsync', 'for each; do case $each in --files-from=*) cat "${each#*=}" > compared;; esac; done')
    # In the future, because a test cannot set the time of the last change of a file.
    since_ns = 4_000_000_000_000_000_005
    for name, modified_ns in (('before', since_ns - 1), ('at that time', since_ns)):
        (tmp_path / 'data' / name).touch()
        os.utime(tmp_path / 'data' / name, ns=(0, modified_ns))
    transfer.copy(TARGET, MOVE, 0, data, since_ns)
    assert (tmp_path / 'compared').read_text() == './at that time\0'


def test_local_failures_are_reported_with_their_first_error(transfer, program, data, tmp_path):
    for name in ('find', 'rsync'):
        program(name, TWO_ERRORS + 'exit 1')
    with pytest.raises(EngineError, match='modified files of .*/data cannot be listed: first$'):
        transfer.copy(TARGET, MOVE, 0, data, since_ns=1)
    with pytest.raises(EngineError, match='copied to .*/new: rsync exited with status 1: first$'):
        transfer.copy_back(data, str(tmp_path / 'new'))


def test_the_bandwidth_is_limited_only_if_the_settings_say_so(transfer, settings, program, data):
    runs = program('rsync', '')
    for limit in (0, 500):
        settings.copy_kib_s = limit
        transfer.copy(TARGET, MOVE, 0, data)
    assert [[word for word in each.split() if 'bwlimit' in word] for each in runs()] == [[], ['--bwlimit=500']]
    assert runs()[0].endswith(' ringfleet@10.0.0.2:./')


def test_the_configuration_of_ssh_is_not_read(transfer, program):
    runs = program('ssh', 'cat > stream')
    transfer.send(TARGET, MOVE, [b'image'])
    assert runs()[0].startswith('-F /dev/null ')


def test_a_connection_is_shared_until_new_ones_are_asked_for(transfer, program):
    runs = program('ssh', '''echo '{"jsonrpc": "2.0", "id": 1, "result": {}}' ''')
    for _drill in range(2):
        transfer.reconnect()
        transfer.call(TARGET, 'logs.read')
        transfer.call(TARGET, 'logs.read')
    paths = [word for each in runs() for word in each.split() if word.startswith('ControlPath=')]
    assert paths[0] == paths[1] != paths[2] == paths[3]


def test_a_local_copy_shows_its_progress_while_it_runs(transfer, program, data, tmp_path):
    for name in 'abc':
        os.mkfifo(tmp_path / name)
    program('rsync', 'read line < a; read line < b; read line < c')
    copy, seen = threading.Thread(target=transfer.copy_back, args=(data, str(tmp_path / 'new'))), []
    idle, deadline = transfer.local_progress(), time.monotonic() + 60
    copy.start()
    # On a busy machine, the script could end before its thread has noted that it runs.
    while transfer.local_progress() == idle and time.monotonic() < deadline:
        time.sleep(0.01)
    for name in 'abc':
        with open(tmp_path / name, 'w', encoding='utf-8') as pipe:
            seen.append(transfer.local_progress())
            pipe.write('rows\n')
    copy.join()
    assert seen[0] != seen[2] != transfer.local_progress() == transfer.local_progress()


@pytest.mark.parametrize('script, kind, text', [
    ('echo "ringfleet: the project folder has the same source [same-source]" >&2; exit 12', SameSource, 'same source'),
    ('kill -9 $$', EngineError, 'rsync was killed by signal 9$')])
def test_the_error_tells_how_rsync_has_ended(transfer, program, data, script, kind, text):
    program('rsync', script)
    with pytest.raises(kind, match=text):
        transfer.copy(TARGET, MOVE, 0, data)


def test_rsync_ends_when_its_transfer_is_cancelled(transfer, tmp_path):
    def cancel(_done):
        raise InterruptedError

    (tmp_path / 'old').write_bytes(os.urandom(4 << 20))
    with pytest.raises(InterruptedError):
        transfer._run(['rsync', '--info=progress2', '--bwlimit=200', str(tmp_path / 'old'), str(tmp_path / 'new')], cancel, None)
    assert not (tmp_path / 'new').exists()
