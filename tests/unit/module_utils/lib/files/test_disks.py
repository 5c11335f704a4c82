# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Data on several disks: their room, where they are mounted, and what never crosses from one to another."""

from __future__ import annotations

import fcntl
import io
import os
import shutil
from types import SimpleNamespace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import FilesError
from ansible_collections.ringfleet.core.plugins.module_utils.lib.files import mount_table
from ansible_collections.ringfleet.core.plugins.module_utils.lib.files.container_view import has_other_folder
from ansible_collections.ringfleet.core.plugins.module_utils.lib.files.data_files import DataFiles
from ansible_collections.ringfleet.core.plugins.module_utils.lib.files.deletion import delete
from ansible_collections.ringfleet.core.plugins.module_utils.lib.files.disk import Room, room
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.snapshot import snapshot

MOUNTINFO = r"""21 1 8:1 / / rw shared:1 - ext4 /dev/sda1 rw
23 21 8:2 / /mnt/films/cache rw - ext4 /dev/sdb1 rw
22 21 0:40 / /mnt/films rw - autofs systemd-1 rw
24 22 0:41 / /mnt/films rw shared:2 master:1 - nfs4 nas:/films rw,vers=4.2
25 21 0:42 / /mnt/our\040music rw - cifs //nas/our\040music rw
"""


@pytest.mark.parametrize('path, storage', [
    ('/mnt/films', 'nfs4, nas:/films'),
    ('/mnt/films/new/a.mkv', 'nfs4, nas:/films'),
    ('/mnt/our music/a.ogg', 'cifs, //nas/our music'),
    ('/mnt/films/cache/a.mkv', ''),
    ('/mnt/films2', ''),
])
def test_the_nearest_and_latest_mount_decides_whether_a_path_is_network_storage(monkeypatch, path, storage):
    monkeypatch.setattr(mount_table, 'open', lambda *_path, **_options: io.StringIO(MOUNTINFO), raising=False)
    assert mount_table.network_storage(path) == storage


def test_the_room_of_a_disk_is_told_in_bytes_and_as_a_share_of_its_entries(mount):
    disk = mount('disk', 'size=1m,nr_inodes=8')
    (disk / 'rows').write_bytes(b'x' * (256 << 10))
    assert room(str(disk / 'rows')) == Room(disk.stat().st_dev, free=768 << 10, total=1 << 20, entries=6 / 8)
    assert room(str(disk / 'gone')) is None


def test_a_disk_that_does_not_count_entries_has_all_of_them_left(mount):
    disk = mount('disk', 'size=1m,nr_inodes=0')
    assert room(str(disk)) == Room(disk.stat().st_dev, free=1 << 20, total=1 << 20)


def test_nothing_is_deleted_if_a_disk_is_mounted_below_the_data(mount, tmp_path):
    kept = [mount('data/my films') / 'a.mkv', tmp_path / 'data' / 'rows']
    for each in kept:
        each.touch()
    with pytest.raises(FilesError, match='data cannot be deleted: .*/data/my films is mounted there. Unmount it'):
        delete(str(tmp_path / 'data'))
    assert all(each.exists() for each in kept)


def test_a_link_is_deleted_without_the_disk_that_it_leads_to(mount, tmp_path):
    disk = mount('disk')
    (disk / 'rows').touch()
    (tmp_path / 'link').symlink_to(disk)
    delete(str(tmp_path / 'link'))
    assert os.listdir(tmp_path) == ['disk'] and os.listdir(disk) == ['rows']


def test_a_full_disk_is_reported_for_a_placeholder(mount):
    with pytest.raises(FilesError, match='uploads cannot be written: .*No space left'):
        DataFiles.write_new(str(mount('disk', 'nr_inodes=1') / 'uploads'), 'shop has moved')


def test_a_layer_cannot_be_kept_on_another_disk_and_leaves_nothing_there(mount, tmp_path):
    layer = mount('layer')
    (layer / 'rows').write_text('1')
    with pytest.raises(FilesError, match='layer cannot be kept: cp: .*rows'):
        DataFiles.keep_layer(str(layer), str(tmp_path / 'kept' / 'web'))
    assert os.listdir(tmp_path / 'kept') == []


def test_a_mount_is_not_called_replaced_if_the_host_has_nothing_at_its_path(mount, tmp_path, open_files):
    inside = str(mount('inside'))
    assert has_other_folder(os.getpid(), inside + '/', str(tmp_path))
    assert not has_other_folder(os.getpid(), inside, str(tmp_path / 'gone'))
    assert open_files() == []


@pytest.fixture
def reflinks(tmp_path, monkeypatch):
    """The folder ``data`` on a disk that seems to have reflinks. "cp" makes plain copies instead."""
    script = tmp_path / 'bin' / 'cp'
    script.parent.mkdir()
    script.write_text('#!/bin/sh\nexec %s "$@" --reflink=never\n' % shutil.which('cp'))
    script.chmod(0o755)
    monkeypatch.setenv('PATH', '%s:%s' % (script.parent, os.environ['PATH']))
    monkeypatch.setattr(fcntl, 'ioctl', lambda *_arguments: 0)
    (tmp_path / 'data').mkdir()
    (tmp_path / 'data' / 'rows').write_text('1')
    return SimpleNamespace(data=str(tmp_path / 'data'), script=script)


def test_snapshots_are_taken_only_within_a_disk(reflinks, mount, tmp_path):
    for name in ('first', 'second'):
        assert snapshot(reflinks.data, str(tmp_path / 'snapshots' / name))
        assert (tmp_path / 'snapshots' / name / 'rows').read_text() == '1'
    other = mount('other')
    assert not snapshot(reflinks.data, str(other / 'data'))
    assert os.listdir(other) == []


def test_a_failed_snapshot_is_reported_with_its_first_error(reflinks, tmp_path):
    reflinks.script.write_text('#!/bin/sh\necho disk full >&2\necho giving up >&2\nexit 1\n')
    with pytest.raises(FilesError, match='data cannot be copied: disk full$'):
        snapshot(reflinks.data, str(tmp_path / 'snapshot'))
