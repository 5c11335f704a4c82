# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a workload mounts is configuration, data, something that every host has, or a reason to stay. The limits are those of docs/deploy.md."""

from __future__ import annotations

import socket

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineError
from ansible_collections.ringfleet.core.plugins.module_utils.model import START_FIRST, STOP_FIRST
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.data import LAYER, LOG, VOLUME, Data, bound_to_host, loses_layer
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.host_files import FILE, FOLDER, HostFiles
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.mounts import Mounts, sort_mounts
from simulator.clock import VirtualClock, VirtualTime
from simulator.fake_host_files import FakeHostFiles

KIB, MIB = 1 << 10, 1 << 20
WORKING_DIR = 'com.docker.compose.project.working_dir'


def bind(path, is_writable=True):
    return {'Type': 'bind', 'Source': path, 'Destination': '/mounted', 'RW': is_writable}


def volume(name, destination='/data'):
    return {'Type': 'volume', 'Name': name, 'Source': '/var/lib/docker/volumes/%s/_data' % name, 'Destination': destination, 'RW': True}


def container(*mounts, labels=None, **more):
    return {'Name': '/web', 'Config': {'Labels': labels or {}}, 'HostConfig': {}, 'Mounts': list(mounts), **more}


def host_with(sizes):
    files = FakeHostFiles(VirtualClock(VirtualTime()))
    for path, size in sizes.items():
        files.edit(path, 'x' * size)
    return files


def sort(files, *containers, options=None, is_written=False):
    """:param options: those of the driver of the volume db."""
    return sort_mounts(containers, files, {'db': {'DriverOpts': options or {}}}.__getitem__, lambda *_mount: is_written, {})


@pytest.mark.parametrize('size, writable, is_written, data', [
    (4 * MIB, [True], False, None),
    (1, [False], True, None),
    (1, [True], True, Data(FILE, '/srv/a')),
    (4 * MIB + 1, [True], False, Data(FILE, '/srv/a')),
    (4 * MIB + 1, [False], False, Data(FILE, '/srv/a', read_only=True)),
    (4 * MIB + 1, [False, False], False, Data(FILE, '/srv/a', read_only=True)),
    (4 * MIB + 1, [True, False], False, Data(FILE, '/srv/a')),
    (4 * MIB + 1, [False, True], False, Data(FILE, '/srv/a')),
])
def test_a_bind_mount_is_data_if_it_is_large_or_written_and_read_only_if_no_container_can_write(size, writable, is_written, data):
    found = sort(host_with({'/srv/a': size}), *(container(bind('/srv/a', each)) for each in writable), is_written=is_written)
    assert found == (Mounts(data=(data,), only_read=('/srv/a',) * data.read_only) if data else Mounts(files=('/srv/a',)))


def test_what_is_mounted_from_inside_a_data_folder_moves_with_that_folder():
    files = host_with({'/srv/data/db/rows': 1, '/srv/data/app.conf': 1})
    web = container(bind('/srv/data'), bind('/srv/data/db'), bind('/srv/data/app.conf', False), volume('db', '/srv/data/cache'))
    assert sort(files, web, is_written=True) == Mounts(data=(Data(FOLDER, '/srv/data'), Data(VOLUME, '/srv/data/cache', 'web', 'db')))


def test_the_path_of_a_volume_in_its_container_hides_nothing_of_the_host():
    found = sort(host_with({'/app/app.conf': 1}), container(volume('db', '/app'), bind('/app/app.conf')))
    assert found == Mounts(files=('/app/app.conf',), data=(Data(VOLUME, '/app', 'web', 'db'),))


@pytest.mark.parametrize('options, mounts', [
    ({'type': 'none', 'o': 'rw,bind', 'device': '/srv/db'}, Mounts(data=(Data(FOLDER, '/srv/db'),))),
    ({'type': 'ext4', 'o': 'bind', 'device': '/srv/db'}, Mounts(data=(Data(VOLUME, '/data', 'web', 'db'),))),
    ({'type': 'nfs', 'device': ':/db'}, Mounts(shared=('volume db (nfs, :/db)',), shared_volumes=('db',))),
    ({'type': 'tmpfs', 'device': 'tmpfs'}, Mounts()),
])
def test_a_volume_counts_as_what_its_driver_mounts(options, mounts):
    assert sort(host_with({'/srv/db/rows': 1}), container(volume('db')), options=options, is_written=True) == mounts


def test_an_anonymous_volume_is_known_by_its_container_and_may_be_left_empty():
    assert sort(host_with({}), container(volume('a' * 64))) == Mounts(data=(Data(VOLUME, '/data', 'web'),))
    assert sort(host_with({}), container(volume('a' * 64), labels={'ringfleet.volumes': 'empty'})) == Mounts()


@pytest.mark.parametrize('order', [1, -1])
def test_a_volume_is_data_unless_all_of_its_services_let_it_start_empty(order):
    containers = [container(volume('db'), labels={'ringfleet.volumes': 'empty'}), container(volume('db'))]
    assert sort(host_with({}), *containers[::order]).data == (Data(VOLUME, '/data', 'web', 'db'),)


def test_network_storage_must_be_mounted_on_the_new_host_too():
    files = host_with({})
    files.network_storage = {'/mnt/films': 'nfs4, nas:/films'}.get
    assert sort(files, container(bind('/mnt/films'))) == Mounts(of_the_host={'/mnt/films': 'nfs4, nas:/films'}, shared=('/mnt/films (nfs4, nas:/films)',))


def test_sockets_and_files_of_the_system_belong_to_each_host(tmp_path):
    path = str(tmp_path / 'app.sock')
    with socket.socket(socket.AF_UNIX) as listener:
        listener.bind(path)
        assert sort(HostFiles(str(tmp_path)), container(bind(path))) == Mounts(of_the_host={path: ''})
    assert sort(host_with({}), container(bind('/etc/localtime'))) == Mounts(of_the_host={'/etc/localtime': ''})


@pytest.mark.parametrize('path, real', [('/home/ada', '/disk/ada'), ('/srv/link', '/home/ada')])
def test_a_home_folder_keeps_a_workload_on_its_host_under_any_name(path, real):
    files = host_with({path + '/notes': 1})
    files.real = {path: real}.get
    assert sort(files, container(bind(path))) == Mounts(reasons=('bind mount %s holds more than this project' % path,), wide=(path,))


def test_of_a_large_project_folder_only_the_small_files_are_configuration():
    sizes = {'/srv/shop/small': 64 * KIB, '/srv/shop/medium': 64 * KIB + 1, '/srv/shop/large': 4 * MIB - 128 * KIB - 1}
    web = container(labels={WORKING_DIR: '/srv/shop'})
    assert sort(host_with(sizes), web) == Mounts(files=('/srv/shop',))
    assert sort(host_with({**sizes, '/srv/shop/Dockerfile': 1}), web) == Mounts(
        files=('/srv/shop/small',), project=(Data(FOLDER, '/srv/shop', read_only=True),))


@pytest.mark.parametrize('folder', ['/srv', '/run/shop'])
def test_of_a_shared_folder_only_the_compose_files_that_exist_are_configuration(folder):
    files = host_with({'%s/%s' % (folder, name): 1 for name in ('compose.yaml', '.env', 'other')})
    web = container(labels={WORKING_DIR: folder, 'com.docker.compose.project.config_files': 'compose.yaml,gone.yaml'})
    assert sort(files, web) == Mounts(files=(folder + '/.env', folder + '/compose.yaml'))


def test_a_volume_is_found_by_its_path_in_the_container():
    web = container(volume('cache', '/cache'), volume('db'))
    assert Data(VOLUME, '/data', 'web').on_host([web]) == '/var/lib/docker/volumes/db/_data'
    with pytest.raises(EngineError, match='Container web does not mount a volume at /logs'):
        Data(VOLUME, '/logs', 'web').on_host([web])


@pytest.mark.parametrize('storage, logging, paths', [
    ('overlay2', 'json-file', ['/diff', '/web.log']), ('overlayfs', 'local', ['/diff', '']), ('btrfs', 'json-file', ['', '/web.log']),
])
def test_a_layer_and_a_log_are_copied_only_if_docker_keeps_them_as_plain_files(storage, logging, paths):
    web = container(GraphDriver={'Name': storage, 'Data': {'UpperDir': '/diff'}}, LogPath='/web.log', HostConfig={'LogConfig': {'Type': logging}})
    assert [Data(kind, '', 'web').on_host([web]) for kind in (LAYER, LOG)] == paths
    assert (loses_layer(web, START_FIRST), loses_layer(web, STOP_FIRST)) == (True, not paths[0])


@pytest.mark.parametrize('shared, is_exclusive, reasons', [
    ([], False, ()), (['/mnt/films'], True, ()),
    (['/mnt/films'], False, ('its host may still write to /mnt/films: the label ringfleet.exclusive=true allows a failover',)),
])
def test_a_workload_that_writes_to_network_storage_fails_over_only_if_it_is_exclusive(shared, is_exclusive, reasons):
    assert bound_to_host({'data': [], 'shared': shared}, is_exclusive) == reasons
