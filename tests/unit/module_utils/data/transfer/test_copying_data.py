# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Data is copied by the real rsync, through the forced command and the watcher's data server. Only sshd is replaced by a script."""
from __future__ import annotations

import mmap
import os
import stat
import subprocess

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineError
from lab.engine import install_missing

from unit.module_utils.data.transfer.conftest import MOVE, TARGET


@pytest.fixture
def source(tmp_path):
    """A folder with a sparse file, a hard link, a symbolic link, an owner, an attribute and an unusual name.

    The device file stands for a file of the image that was deleted in a container.
    """
    folder = tmp_path / 'source'
    (folder / 'sub dir').mkdir(parents=True)
    with open(folder / 'sparse', 'wb') as stream:
        stream.truncate(64 << 20)
    (folder / 'sub dir' / "it's {a} *file").write_text('text', encoding='utf-8')
    os.link(folder / 'sparse', folder / 'linked')
    os.symlink('/nowhere', folder / 'symbolic')
    os.mknod(folder / 'deleted', stat.S_IFCHR, os.makedev(0, 0))
    os.chown(folder / 'sub dir', 1234, 5678)
    os.setxattr(folder / 'sparse', 'user.kind', b'test')
    return folder


def listing(folder):
    """Everything that must be equal on both sides."""
    found = subprocess.run(['find', '.', '-printf', '%P %y %m %U %G %s %T@ %l %n\\n'], cwd=folder, check=True, capture_output=True, text=True)
    return sorted(found.stdout.splitlines())


def test_the_size_of_a_copy_is_read_in_german_too(transfer, tmp_path, monkeypatch):
    install_missing({'locale-gen': 'locales'})
    subprocess.run(['localedef', '-i', 'de_DE', '-f', 'UTF-8', tmp_path / 'de_DE.UTF-8'], check=True)
    monkeypatch.setenv('LOCPATH', str(tmp_path))
    monkeypatch.setenv('LC_ALL', 'de_DE.UTF-8')
    (tmp_path / 'file').write_bytes(os.urandom(3_000_000))
    seen = []
    assert transfer.copy(TARGET, MOVE, 1, str(tmp_path / 'file'), progress=seen.append) > 3_000_000
    assert seen[-1] == 3_000_000


def test_a_copy_equals_the_original(transfer, source, tmp_path):
    assert transfer.copy(TARGET, MOVE, 0, str(source)) > 0
    assert listing(tmp_path / 'target') == listing(source)
    assert (tmp_path / 'target' / 'sparse').stat().st_blocks < 100
    assert os.getxattr(tmp_path / 'target' / 'sparse', 'user.kind') == b'test'


def test_the_next_copy_has_only_the_changes_and_deletes_what_is_gone(transfer, source, tmp_path):
    (source / 'large').write_bytes(os.urandom(1 << 20))
    assert transfer.copy(TARGET, MOVE, 0, str(source)) > 1 << 20
    (source / 'sub dir' / "it's {a} *file").write_text('TEXT', encoding='utf-8')
    (source / 'symbolic').unlink()
    assert transfer.copy(TARGET, MOVE, 0, str(source)) < 1 << 16
    assert listing(tmp_path / 'target') == listing(source)
    assert (tmp_path / 'target' / 'sub dir' / "it's {a} *file").read_text(encoding='utf-8') == 'TEXT'


def test_a_copy_can_be_used_on_its_host(transfer, source, tmp_path):
    new = tmp_path / 'new'
    (new / 'of the image').mkdir(parents=True)
    transfer.copy_back(str(source), str(new))
    assert listing(new) == listing(source)
    transfer.copy_back(str(source / 'sub dir' / "it's {a} *file"), str(new / 'file'))
    assert (new / 'file').read_text(encoding='utf-8') == 'text'
    with pytest.raises(EngineError, match='No such file'):
        transfer.copy_back(str(tmp_path / 'nothing'), str(new))


def test_an_empty_volume_gets_all_attributes_of_a_copy(transfer, source, tmp_path):
    transfer.copy_back(str(source), str(tmp_path / 'target'))
    assert listing(tmp_path / 'target') == listing(source)
    assert (tmp_path / 'target' / 'sparse').stat().st_blocks < 100
    assert os.getxattr(tmp_path / 'target' / 'sparse', 'user.kind') == b'test'


def test_data_that_was_put_aside_in_the_target_stays_there(transfer, source, tmp_path):
    for folder, name in ((source, '.here.ringfleet-1'), (tmp_path / 'target', '.there.ringfleet-2'), (tmp_path / 'target', 'lost+found')):
        (folder / name).mkdir()
    transfer.copy(TARGET, MOVE, 0, str(source))
    assert {each.name for each in (tmp_path / 'target').iterdir()} == {'sparse', 'linked', 'symbolic', 'deleted', 'sub dir', '.there.ringfleet-2', 'lost+found'}


def test_a_write_through_a_mapping_is_copied_although_size_and_time_are_equal(transfer, source, tmp_path):
    path = source / 'mapped'
    path.write_bytes(b'a' * 4096)
    transfer.copy(TARGET, MOVE, 0, str(source))
    before = path.stat()
    with open(path, 'r+b') as stream, mmap.mmap(stream.fileno(), 4096) as mapped:
        mapped[:1] = b'b'
    os.utime(path, ns=(before.st_atime_ns, before.st_mtime_ns))
    transfer.copy(TARGET, MOVE, 0, str(source))
    assert (tmp_path / 'target' / 'mapped').read_bytes()[:1] == b'a'
    transfer.copy(TARGET, MOVE, 0, str(source), before.st_mtime_ns)
    assert (tmp_path / 'target' / 'mapped').read_bytes()[:1] == b'b'


def test_a_single_file_is_copied_and_nothing_beside_it_can_be_written(transfer, source, tmp_path):
    path = source / 'its name here.db'
    path.write_bytes(os.urandom(1 << 20))
    assert transfer.copy(TARGET, MOVE, 1, str(path)) > 1 << 20
    with open(path, 'ab') as stream:
        stream.write(b'row')
    # The new row and checksums.
    assert transfer.copy(TARGET, MOVE, 1, str(path)) < 1 << 16
    assert [each.name for each in (tmp_path / 'target').iterdir()] == ['one file.db']
    assert (tmp_path / 'target' / 'one file.db').read_bytes() == path.read_bytes()


@pytest.mark.parametrize('move, number', [('0123456789ab-2', 0), (MOVE, 2)])
def test_data_of_another_move_is_refused(transfer, source, tmp_path, move, number):
    with pytest.raises(EngineError, match='Move %s does not wait for data from h1' % move):
        transfer.copy(TARGET, move, number, str(source))
    assert list((tmp_path / 'target').iterdir()) == []


@pytest.mark.parametrize('command', [
    'sh', *('data %s 0 a --server ' + each for each in (
        '--sender -logDtpre.iLsfxCIvu . /etc/passwd',
        '-logDtpre.iLsfxCIvu --stats -@-1 --numeric-ids --inplace . ../transfer',
        '-logDtpre.iLsfxCIvu --log-file=/etc/log --stats -@-1 --numeric-ids --inplace . ./',
        # With K rsync follows a symbolic link in the target.
        '-logDtprKe.iLsfxCIvu --stats -@-1 --numeric-ids --inplace . ./'))])
def test_the_key_can_neither_read_nor_write_anything_else(transfer, tmp_path, command):
    done = subprocess.run([str(tmp_path / 'bin' / 'ssh'), '10.0.0.2', *(command.replace('%s', MOVE)).split()], capture_output=True, check=False, timeout=30,
                          stdin=subprocess.DEVNULL)
    assert done.returncode != 0 and b'root:' not in done.stdout
