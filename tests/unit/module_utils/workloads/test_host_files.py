# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What real files have besides content: owners, permissions, links, sockets."""
from __future__ import annotations

import os
import shutil
import socket
import stat
import subprocess

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import FilesError
from ansible_collections.ringfleet.core.plugins.module_utils.lib.clock import SystemClock
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.placeholders import Placeholders
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.aside import Aside
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.host_files import LIMIT, SPECIAL, HostFiles


@pytest.fixture
def files(tmp_path):
    return HostFiles(str(tmp_path))


def test_owners_permissions_and_links_are_kept(files, tmp_path):
    folder = tmp_path / 'shop'
    (folder / 'conf').mkdir(parents=True)
    (folder / 'key').write_text('secret')
    (folder / 'key').chmod(0o600)
    os.chown(folder / 'key', 999, 998)
    os.link(folder / 'key', folder / 'same')
    (folder / 'current').symlink_to('conf')
    archive = files.pack([str(folder)])
    shutil.rmtree(folder)
    before = os.umask(0o077)
    files.unpack(archive)
    os.umask(before)
    found = (folder / 'key').stat()
    assert (stat.S_IMODE(found.st_mode), found.st_uid, found.st_gid, found.st_nlink) == (0o600, 999, 998, 2)
    assert os.readlink(folder / 'current') == 'conf'


def test_missing_parents_can_be_read_by_everybody(files, tmp_path):
    path = tmp_path / 'srv' / 'shop' / 'app.conf'
    path.parent.mkdir(parents=True)
    path.write_text('a')
    archive = files.pack([str(path)])
    shutil.rmtree(tmp_path / 'srv')
    before = os.umask(0o077)
    files.unpack(archive)
    os.umask(before)
    assert [stat.S_IMODE(each.stat().st_mode) for each in (path.parent, path.parent.parent)] == [0o755, 0o755]


def test_a_link_is_packed_with_the_file_that_it_leads_to(files, tmp_path):
    (tmp_path / 'real.conf').write_text('a')
    (tmp_path / 'link.conf').symlink_to(tmp_path / 'real.conf')
    archive = files.pack([str(tmp_path / 'link.conf')])
    (tmp_path / 'real.conf').unlink()
    files.unpack(archive)
    assert (tmp_path / 'link.conf').read_text() == 'a'


def test_a_link_to_a_folder_has_the_size_and_the_changes_of_that_folder(files, tmp_path):
    (tmp_path / 'disk').mkdir()
    (tmp_path / 'disk' / 'data').write_bytes(b'x' * 5000)
    (tmp_path / 'link').symlink_to(tmp_path / 'disk')
    assert files.size(str(tmp_path / 'link')) > 5000
    assert files.changed_since(str(tmp_path / 'link'), 1)


def test_files_that_are_too_large_are_not_packed(files, tmp_path):
    with open(tmp_path / 'data', 'wb') as stream:
        stream.truncate(LIMIT + 1)
    with pytest.raises(FilesError, match='more than 4 MiB'):
        files.pack([str(tmp_path)])


def test_sockets_are_special_and_are_not_packed(files, tmp_path):
    with socket.socket(socket.AF_UNIX) as listener:
        listener.bind(str(tmp_path / 'app.sock'))
        assert files.kind(str(tmp_path / 'app.sock')) == SPECIAL
        files.unpack(files.pack([str(tmp_path)]))


def test_the_size_of_a_large_folder_is_not_counted_to_the_end(files, tmp_path):
    for number in range(3):
        with open(tmp_path / str(number), 'wb') as stream:
            stream.truncate(LIMIT + 1)
    assert LIMIT < files.size(str(tmp_path)) < 2 * LIMIT + 10000


def test_a_file_that_cannot_be_written_is_an_error(files, tmp_path):
    (tmp_path / 'shop').mkdir()
    (tmp_path / 'shop' / 'app.conf').write_text('a')
    archive = files.pack([str(tmp_path / 'shop' / 'app.conf')])
    shutil.rmtree(tmp_path / 'shop')
    (tmp_path / 'shop').write_text('a file in place of the folder')
    with pytest.raises(FilesError, match='cannot be written'):
        files.unpack(archive)


@pytest.fixture
def disk(tmp_path):
    """A mounted disk with its folder for repairs."""
    path = tmp_path / 'disk'
    path.mkdir()
    subprocess.run(['mount', '-t', 'tmpfs', 'ringfleet-test', str(path)], check=True)
    (path / 'lost+found').mkdir()
    yield path
    subprocess.run(['umount', str(path)], check=True)


@pytest.mark.parametrize('volume', [None, {'Name': 'db'}])
def test_data_on_a_disk_of_its_own_is_put_aside_and_taken_back(files, disk, volume):
    (disk / 'rows').write_text('1')
    (disk / 'base').mkdir()
    aside = Aside(files, SystemClock())
    aside.plan('shop', 'a' * 64, {str(disk): volume})
    aside.finish('a' * 64, lambda _path: False, None)
    assert files.children(str(disk)) == []
    (disk / 'rows').write_text('2')
    with pytest.raises(FilesError, match='exists already'):
        aside.take_back('a' * 64, Placeholders(None, files), lambda _name: None)
    (disk / 'rows').unlink()
    # The host crashed while the data returned.
    kept = aside.listed()['a' * 64]['paths'][str(disk)]
    os.rename(kept + '/base', disk / 'base')
    assert aside.take_back('a' * 64, Placeholders(None, files), lambda _name: None) == [str(disk)]
    assert sorted(os.listdir(disk)) == ['base', 'lost+found', 'rows']
    assert (disk / 'rows').read_text() == '1'
