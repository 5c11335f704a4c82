# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which hosts may send images, and what the target accepts of them."""

from __future__ import annotations

import builtins
import hashlib
import io
import os
import stat
from pathlib import Path
from types import SimpleNamespace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineError
from ansible_collections.ringfleet.core.plugins.module_utils.model import HostRow
from ansible_collections.ringfleet.core.plugins.module_utils.data.transfer.forced_command import main
from ansible_collections.ringfleet.core.plugins.module_utils.data.transfer.ssh import SshTransfer

from unit.module_utils.data.transfer.conftest import MOVE

IMAGE = b'layers'
SHA256 = hashlib.sha256(IMAGE).hexdigest()
H1 = HostRow('h1', ssh_user_key='ssh-ed25519 ONE')


@pytest.fixture
def folder(tmp_path):
    (tmp_path / 'transfer' / 'incoming').mkdir(parents=True)
    return tmp_path / 'transfer'


@pytest.fixture
def target(folder):
    return SshTransfer(SimpleNamespace(state_dir=str(folder.parent), host='h2', program_python='python3'))


def arrive(folder, content):
    assert main(str(folder), 'h1', 'image ' + MOVE, io.BytesIO(content)) == 0


def test_an_image_is_read_from_its_start_after_it_was_verified(target, folder):
    arrive(folder, IMAGE)
    with target.receive(MOVE, SHA256) as stream:
        assert stream.read() == IMAGE


def test_a_missing_or_damaged_image_is_refused(target, folder, monkeypatch):
    with pytest.raises(EngineError, match='has not arrived'):
        target.receive(MOVE, SHA256)
    arrive(folder, IMAGE[:-1])
    stream = open(target.path(MOVE), 'rb')
    with monkeypatch.context() as patch, pytest.raises(EngineError, match='arrived damaged'):
        patch.setattr(builtins, 'open', lambda *_arguments: stream)
        target.receive(MOVE, SHA256)
    assert stream.closed


def test_an_image_gets_its_name_only_when_all_of_it_is_on_the_disk(target, folder, monkeypatch):
    synced = []
    monkeypatch.setattr(os, 'fsync', lambda file: synced.append((os.fstat(file).st_size, os.path.exists(target.path(MOVE)))))
    arrive(folder, IMAGE)
    assert synced == [(len(IMAGE), False)]


@pytest.mark.parametrize('suffix', ['', '.part'])
def test_complete_and_partial_images_are_discarded(target, folder, suffix):
    Path(target.path(MOVE) + suffix).touch()
    target.discard(MOVE)
    assert os.listdir(folder / 'incoming') == []


def test_only_other_members_are_admitted_and_only_to_the_forced_command(target, folder):
    others = [HostRow('h2', ssh_user_key='OWN'), HostRow('h3'), HostRow('h4', ssh_user_key='A', state='left'), HostRow('h5', ssh_user_key='B', state='down')]
    before = os.umask(0o077)
    try:
        target.admit([H1, *others])
    finally:
        os.umask(before)
    keys = folder / 'authorized_keys'
    assert keys.read_text() == 'restrict,command="python3 -m ringfleet.data.transfer.forced_command %s h1" ssh-ed25519 ONE\n' % folder
    assert stat.filemode(keys.stat().st_mode) == '-rw-r--r--'
    target.admit(others)
    assert keys.read_text() == ''


def test_the_keys_need_the_disk_only_when_they_change(target, folder):
    target.admit([H1])
    (folder / 'authorized_keys.new').mkdir()
    target.admit([H1])
    with pytest.raises(EngineError, match='SSH keys of the other hosts cannot be written: .* Check the disk'):
        target.admit([])


def test_an_image_is_arriving_from_before_its_first_byte_until_its_stream_breaks(target, folder):
    seen = [target.is_arriving(MOVE)]

    def read(_size):
        seen.append(target.is_arriving(MOVE))
        raise ConnectionResetError

    with pytest.raises(ConnectionResetError):
        main(str(folder), 'h1', 'image ' + MOVE, SimpleNamespace(read=read))
    assert [*seen, target.is_arriving(MOVE)] == [False, True, False]
