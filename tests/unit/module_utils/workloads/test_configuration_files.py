# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Real files of a project: their limits, and which of them the fleet may replace."""

from __future__ import annotations

import grp
import os
import pwd
import shutil
import stat
from unittest.mock import Mock

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import FilesError
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.configuration import Configuration
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.host_files import FOLDER, LARGE, HostFiles
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.mounts import Mounts, local_project_files

MIB = 1 << 20


@pytest.fixture
def files(tmp_path):
    return HostFiles(str(tmp_path))


@pytest.fixture
def shop(tmp_path):
    (tmp_path / 'shop' / 'conf').mkdir(parents=True)
    (tmp_path / 'shop' / 'conf' / 'app.conf').write_text('a = 1')
    return tmp_path / 'shop'


def sparse(path, size):
    path.touch()
    os.truncate(path, size)
    return str(path)


def test_configuration_may_have_exactly_four_mebibytes(files, tmp_path):
    path = sparse(tmp_path / 'file', 4 * MIB)
    assert files.pack([path]) and files.digest(path) != LARGE
    sparse(tmp_path / 'file', 4 * MIB + 1)
    assert files.digest(path) == LARGE
    with pytest.raises(FilesError, match='more than 4 MiB'):
        files.pack([path])


def test_a_folder_whose_first_files_fill_the_limit_is_still_too_large(files, shop):
    sparse(shop / 'first', 4 * MIB - shop.stat().st_size - (shop / 'conf').stat().st_size)
    assert files.size(str(shop)) > 4 * MIB


def test_only_written_blocks_count_as_disk_usage(files, tmp_path):
    (tmp_path / 'rows').write_bytes(os.urandom(64 << 10))
    assert files.disk_usage(sparse(tmp_path / 'rows', 100 * MIB)) == 64 << 10


def test_unpacked_files_may_be_replaced_until_a_person_changes_them(files, shop):
    packed = files.pack([str(shop)])
    assert not files.is_remembered(str(shop))
    files.unpack(packed)
    assert files.is_remembered(str(shop))
    (shop / 'current').symlink_to('conf')
    assert not files.is_remembered(str(shop))
    (shop / 'current').unlink()
    (shop / 'conf' / 'app.conf').write_text('a = 2')
    assert not files.is_remembered(str(shop))


def test_a_link_to_a_folder_has_one_digest(files, shop):
    (shop / 'current').symlink_to('conf')
    assert list(files.digests([str(shop / 'current')])) == [str(shop / 'current')]


def test_new_folders_get_their_permissions_and_existing_ones_keep_theirs(files, shop):
    for folder in (shop, shop / 'conf'):
        folder.chmod(0o750)
    packed = files.pack([str(shop)])
    shutil.rmtree(shop / 'conf')
    shop.chmod(0o711)
    files.unpack(packed)
    assert [stat.S_IMODE(each.stat().st_mode) for each in (shop, shop / 'conf')] == [0o711, 0o750]


def test_owners_are_kept_by_number_whatever_the_users_of_the_host_are_called(files, shop, monkeypatch):
    os.chown(shop / 'conf' / 'app.conf', 999, 998)
    packed = files.pack([str(shop)])
    shutil.rmtree(shop)
    monkeypatch.setattr(pwd, 'getpwnam', lambda name: (name, '', 5))
    monkeypatch.setattr(grp, 'getgrnam', lambda name: (name, '', 5))
    files.unpack(packed)
    found = (shop / 'conf' / 'app.conf').stat()
    assert (found.st_uid, found.st_gid) == (999, 998)


def test_an_empty_folder_is_created_for_data(files, shop):
    files.create_empty(str(shop / 'data' / 'db'), FOLDER)
    assert os.listdir(shop / 'data' / 'db') == []


def test_writes_are_reported_only_by_a_host_that_watches_them(files, tmp_path):
    mount = (1, '/data', '/srv/data', 'web')
    assert (files.watch_writes(*mount), files.written()) == (False, set())
    watching = HostFiles(str(tmp_path), Mock(add=lambda *added: added == mount, written=lambda: {'web'}))
    assert (watching.watch_writes(*mount), watching.written()) == (True, {'web'})


def test_a_sync_reaches_the_kernel(files, monkeypatch):
    monkeypatch.setattr(os, 'sync', Mock())
    files.sync()
    os.sync.assert_called_once_with()


@pytest.mark.parametrize(('mounted', 'counts'), [('conf', True), ('lost', False), ('/dev/unseen', True)])
def test_a_new_file_for_compose_counts_unless_a_mounted_path_is_lost(files, shop, mounted, counts):
    (shop / 'compose.override.yaml').touch()
    assert Configuration(files, None, None, None).has_other_names({str(shop): ['conf']}, [str(shop / mounted)]) == counts


@pytest.mark.parametrize('parent', ['disk', 'link'])
@pytest.mark.parametrize('protected', ['', 'keys', 'keys/key.pem'])
def test_a_lost_folder_keeps_its_stored_files_unless_permissions_outside_it_change(files, tmp_path, parent, protected):
    (tmp_path / 'disk').mkdir()
    (tmp_path / 'link').symlink_to('disk')
    folder, key = tmp_path / parent / 'shop', tmp_path / 'keys' / 'key.pem'
    for path in (folder / 'compose.yaml', key):
        path.parent.mkdir()
        path.parent.chmod(0o755)
        path.write_text('text')
    config = {'Labels': {'com.docker.compose.project.working_dir': str(folder)}}
    configuration = Configuration(files, None, None, None)

    def request(*paths):
        return {'containers': [{'config': config}], **configuration.packed(Mounts(tuple(map(str, paths))), [], False)}

    former = request(folder, key)
    shutil.rmtree(folder)
    if protected:
        (tmp_path / protected).chmod(0o700)
    assert configuration.lacks_only_folder(request(key), former) == (not protected)


def request_for(configuration, files, folder, names):
    labels = {'com.docker.compose.project': 'shop', 'com.docker.compose.project.working_dir': str(folder),
              'com.docker.compose.project.config_files': ','.join(names)}
    containers = [{'Config': {'Labels': labels, 'HostConfig': {}}}]
    paths = local_project_files(containers, files, set())[0]
    return {'containers': [{'config': containers[0]['Config']}], 'paths': paths, 'data': [], **configuration.packed(Mounts(tuple(paths)), containers, True)}


@pytest.mark.parametrize('name', ['shop', 'parent/shop', 'link'])
@pytest.mark.parametrize(('gone', 'deleted'), [([], ['.env']), (['prod.yaml'], []), (['compose.yaml', 'prod.yaml'], [])])
def test_the_last_copy_of_a_compose_file_stays_under_any_path(files, shop, name, gone, deleted):
    (shop.parent / 'parent').symlink_to('.')
    (shop.parent / 'link').symlink_to('shop')
    configuration, names = Configuration(files, Mock(containers=list), Mock(), None), ['compose.yaml', 'prod.yaml']
    for each in (*names, '.env'):
        (shop / each).write_text(each)
    request_for(configuration, files, shop.parent / name, names)
    for each in (*gone, '.env'):
        (shop / each).unlink()
    request = request_for(configuration, files, shop.parent / name, names)
    for each in (*gone, '.env'):
        (shop / each).write_text(each)
    configuration.unpack(request, 'x')
    assert [each for each in (*names, '.env') if not (shop / each).exists()] == deleted


def test_a_lost_link_to_a_compose_file_deletes_nothing(files, shop):
    configuration, link, env = Configuration(files, Mock(containers=list), Mock(), None), shop / 'compose.yaml', shop / '.env'
    (shop / 'prod.yaml').write_text('services: {}')
    request = request_for(configuration, files, shop, ['compose.yaml'])
    link.symlink_to('prod.yaml')
    env.write_text('A=1')
    request_for(configuration, files, shop, ['compose.yaml'])
    configuration.unpack(request, 'x')
    assert link.exists() and env.exists()


def test_a_renamed_compose_file_is_stored_in_a_folder_with_many_files(files, shop):
    (shop / 'compose.yaml').write_text('services: {}')
    for number in range(90):
        (shop / f'{number}.jpg').write_bytes(os.urandom(50000))
    assert request_for(Configuration(files, None, None, None), files, shop, ['docker-compose.yml'])['paths'] == [str(shop / 'compose.yaml')]


@pytest.mark.parametrize('name', ['shop', 'link'])
def test_differing_files_are_put_aside_where_no_server_shows_them(files, shop, name):
    (shop.parent / 'link').symlink_to('shop')
    configuration, folder = Configuration(files, Mock(containers=list), Mock(), None), shop.parent / name
    (shop / '.env').write_text('A=1')
    request = request_for(configuration, files, folder, ['compose.yaml'])
    request['containers'][0]['config']['HostConfig']['Binds'] = [f'{folder}/conf:/www']
    for each in ('.env', 'conf/app.conf'):
        (shop / each).write_text('edited')
    assert (bool(configuration.conflicts(request, False)), configuration.conflicts(request, True)) == (True, {})
    configuration.make_way(request, 'x')
    configuration.unpack(request, 'x')
    assert {str(each.relative_to(shop)): each.read_text() for each in shop.rglob('*') if each.is_file()} == {
        '.env': 'A=1', 'conf/app.conf': 'a = 1', '..env.ringfleet-x': 'edited', '.conf.ringfleet-x/app.conf': 'edited'}


def test_a_folder_in_the_place_of_a_link_is_never_put_aside(files, shop):
    configuration = Configuration(files, Mock(containers=list), Mock(), None)
    (shop / 'shared').symlink_to('conf')
    request = request_for(configuration, files, shop, ['compose.yaml'])
    (shop / 'shared').unlink()
    (shop / 'shared' / 'db').mkdir(parents=True)
    configuration.make_way(request, 'x')
    assert (shop / 'shared' / 'db').is_dir() and configuration.conflicts(request, True)
