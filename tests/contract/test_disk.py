# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parts of files, on a real disk and in the simulator."""

from __future__ import annotations

import os
import threading

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.data.wal.disk import Disk
from ansible_collections.ringfleet.core.plugins.module_utils.errors import FilesError
from simulator.clock import VirtualClock, VirtualTime
from simulator.fake_disk import FakeDisk
from simulator.fake_host_files import FakeHostFiles


@pytest.mark.parametrize('disk', [Disk(), FakeDisk(FakeHostFiles(VirtualClock(VirtualTime())))], ids=['real', 'fake'])
def test_parts_are_written_and_read(disk, tmp_path):
    root = str(tmp_path)
    assert (disk.read(root, 'a/b', 0, 9), disk.names(root, 'a'), disk.inode(root, 'a/b')) == (b'', [], 0)
    disk.write(root + '/a/b', 3, b'\xffz')
    for each in ('/a/b', '/a', '/missing'):
        disk.sync(root + each)
    inode = disk.inode(root, 'a/b')
    disk.write(root + '/a/b', 1, b'x')
    assert (disk.read(root, 'a/b', 1, 9), disk.names(root), disk.names(root, 'a'), disk.link(root, 'a')) == (b'x\0\xffz', ['a'], ['b'], '')
    assert inode == disk.inode(root, 'a/b') != 0
    assert disk.modified_ns(root, 'a/b') > disk.modified_ns(root, 'missing') == 0


def test_links_and_pipes_are_not_read(tmp_path):
    disk, volume = Disk(), tmp_path / 'volume'
    volume.mkdir()
    (tmp_path / 'outside').write_text('text')
    (volume / 'file').symlink_to(tmp_path / 'outside')
    (volume / 'folder').symlink_to(tmp_path)
    os.mkfifo(volume / 'pipe')
    assert not any(disk.read(str(volume), each, 0, 9) for each in ('file', 'folder/outside', 'pipe'))
    assert not disk.names(str(volume), 'folder') and disk.link(str(volume), 'folder') == str(tmp_path)
    # The source of a mount may be a link.
    assert disk.read(str(volume / 'folder'), 'outside', 0, 9) == b'text'


def test_only_a_write_ends_a_wait(tmp_path):
    disk = Disk()
    disk.write(str(tmp_path / 'wal/segment'), 0, b'x')
    writes = disk.watch([(str(tmp_path), 'wal')])
    disk.write(str(tmp_path / 'wal/segment'), 0, b'before the wait')
    writes.wait(30)
    waiting = threading.Thread(target=writes.wait, args=(3600,), daemon=True)
    waiting.start()
    disk.read(str(tmp_path), 'wal/segment', 0, 9)
    disk.write(str(tmp_path / 'other'), 0, b'x')
    waiting.join(0.2)
    assert waiting.is_alive()
    disk.write(str(tmp_path / 'wal/segment'), 0, b'y')
    waiting.join(60)
    assert not waiting.is_alive()
    writes.close()


@pytest.mark.parametrize('path', ['missing', 'link'])
def test_a_missing_folder_or_a_link_is_not_watched(tmp_path, path):
    (tmp_path / 'link').symlink_to(tmp_path)
    writes = Disk().watch([(str(tmp_path), ''), (str(tmp_path), path)])
    assert not writes.is_watching
    writes.close()


def test_written_files_are_private_and_a_failure_names_its_file(tmp_path):
    Disk().write(str(tmp_path / 'a/b/c'), 0, b'x')
    assert {each.stat().st_mode & 0o077 for each in tmp_path.rglob('*')} == {0}
    with pytest.raises(FilesError, match='a/b/c/d cannot be written'):
        Disk().write(str(tmp_path / 'a/b/c/d'), 0, b'x')
