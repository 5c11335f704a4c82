# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What keeps a workload from leaving its host, and from arriving on another one."""

from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineError
from ansible_collections.ringfleet.core.plugins.module_utils.lib.files.moved_note import note
from ansible_collections.ringfleet.core.plugins.module_utils.workloads import check, layers
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.data import VOLUME, Data
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.host_files import FILE, FOLDER
from simulator.fixtures.project import up

MIB = 1 << 20
SHOP = {'com.docker.compose.project': 'shop'}
ONE_OFF = {'com.docker.compose.oneoff': 'True'}
DB = Data(VOLUME, '/data', 'web', 'db')
FILMS = '/srv/films'


def reasons(host, name='web'):
    return list(host.workloads.blocking_reasons(*host.find(name)))


def with_layer(host, ident):
    """Let Docker keep the writable layer of a container in a folder, with one file."""
    folder = '/var/lib/docker/overlay2/%s/diff' % ident
    host.engine.boxes[ident]['GraphDriver'] = {'Name': 'overlay2', 'Data': {'UpperDir': folder}}
    host.host_files.edit(folder + '/notes', '1')
    return ident


@pytest.mark.parametrize('size, found', [(10 * MIB, []), (10 * MIB + 1, ['its writable layer has 10 MiB, which a move would lose'])])
def test_a_move_may_lose_a_writable_layer_of_ten_mebibytes(here, size, found):
    ident = here.run('web')
    here.engine.boxes[ident]['SizeRw'] = size
    assert reasons(here) == found
    with_layer(here, ident)
    assert reasons(here) == []


def test_only_a_project_names_the_container_with_its_reasons_and_uncopied_files(here):
    web = here.run('web', labels=SHOP)
    here.engine.boxes[web]['SizeRw'] = 11 * MIB
    here.engine.write(web, '/notes')
    here.engine.copy_in(web, '/run/secrets/key')
    assert here.workloads.uncopied_files(*here.find('shop')) == ['/notes']
    here.run('db', labels=SHOP)
    assert here.workloads.uncopied_files(*here.find('shop')) == ['web:/notes']
    assert reasons(here, 'shop') == ['web: its writable layer has 11 MiB, which a move would lose']


def test_containers_that_share_namespaces_keep_each_other(here):
    here.run('vpn')
    here.run('web', NetworkMode='container:vpn')
    assert reasons(here) == ['it uses the namespaces of container vpn, which is not part of it']
    assert reasons(here, 'vpn') == ['container web uses its namespaces']


def test_a_project_waits_only_for_its_own_running_one_off_containers(here):
    here.run('web', labels=SHOP)
    here.run('blog-run', labels={'com.docker.compose.project': 'blog', **ONE_OFF})
    here.run('shop-run', labels={**SHOP, **ONE_OFF})
    assert reasons(here, 'shop') == ['one-off container shop-run is running: wait for its end']
    here.engine.stop('shop-run', 0)
    assert reasons(here, 'shop') == []


def test_neighbours_on_a_network_matter_only_if_the_fleet_does_not_connect_it(here):
    up(here)
    here.run('elsewhere')
    for name, labels in (('proxy', {}), ('job', ONE_OFF)):
        here.engine.boxes[here.run(name, labels=labels)]['NetworkSettings']['Networks'] = {'shop_default': {}}
    assert reasons(here, 'shop') == []
    here.workloads.connects_hosts = lambda: False
    assert reasons(here, 'shop') == ['network shop_default is shared with container proxy, which stays on h1']


@pytest.mark.parametrize('path, is_shared', [(FILMS, True), (FILMS + '/new', True), ('/srv/films2', False), ('/', False)])
def test_data_stays_with_another_container_that_mounts_a_part_of_it(here, path, is_shared):
    here.host_files.edit(FILMS + '/new/a.mkv', 'x' * (5 * MIB))
    here.run('web', FILMS + ':/films')
    here.run('backup', path + ':/data')
    assert reasons(here) == ['folder /srv/films is shared with container backup, which stays on h1'] * is_shared


@pytest.mark.parametrize('mode, is_covered', [('rw', True), ('ro', False)])
def test_a_container_that_may_write_below_a_late_disk_stays(here, mode, is_covered):
    here.host_files.edit(FILMS + '/a.mkv', 'x' * (5 * MIB))
    here.host_files.covered.add(here.engine.inspect(here.run('web', '%s:/films:%s' % (FILMS, mode)))['State']['Pid'])
    assert [each.partition(',')[0] for each in reasons(here)] == ['folder /srv/films was mounted or replaced after its container had started'] * is_covered


@pytest.mark.parametrize('options, what', [({'type': 'ext4', 'device': '/dev/sdb1'}, '/dev/sdb1'), ({'type': 'ramfs'}, 'another type')])
def test_a_volume_that_mounts_something_else_stays_and_has_no_recorded_place(here, options, what):
    here.engine.create_volume({'Name': 'db', 'Driver': 'local', 'DriverOpts': options})
    web = here.run('web', 'db:/data')
    assert reasons(here) == ['volume db is a mount of %s, which only its host has' % what]
    here.ledger.accept('web', web, here.find('web')[1])
    assert here.ledger.holdings.of('web').places == {}


@pytest.mark.parametrize('labels, end', [({}, 'ringfleet.exclusive=true, it starts elsewhere'), ({'ringfleet.exclusive': 'true'}, 'on another one')])
def test_the_check_tells_when_a_workload_on_network_storage_fails_over(here, labels, end):
    here.engine.create_volume({'Name': 'db', 'Driver': 'local', 'DriverOpts': {'type': 'nfs', 'device': ':/db'}})
    here.run('web', 'db:/data', labels=labels)
    assert check.examine(here.workloads)[0]['text'].endswith(end)


def test_the_layers_of_a_leftover_copy_are_kept_if_its_containers_have_run(here):
    db, _web = (with_layer(here, here.run(name, labels=SHOP)) for name in ('db', 'web'))
    here.engine.boxes[db]['State']['StartedAt'] = '0001-01-01T00:00:00Z'
    assert layers.keep(here.workloads, db) == ''
    assert list(here.data.aside.listed()[db]['layers']) == ['web']


@pytest.mark.parametrize('mode, reason', [('stop-first', 'only its containers have /a, /b, /c'), ('start-first', '')])
def test_a_leftover_copy_stays_if_files_of_value_cannot_be_kept(here, mode, reason):
    web = here.run('web', labels={'ringfleet.mode': mode})
    for name in 'abcd':
        here.engine.write(web, '/' + name)
    assert layers.keep(here.workloads, web) == reason


def test_the_new_host_must_have_the_paths_and_devices_and_no_other_data(here, there):
    here.run('web', '/etc/timezone:/etc/timezone', '/dev/shm:/shm', 'db:/data', Devices=[{'PathOnHost': '/dev/fuse'}])
    there.run('other', 'db:/data')
    assert there.workloads.conflicts(here.request('web')) == [
        '/etc/timezone does not exist on h2', 'h2 has no device /dev/fuse',
        'volume db exists on h2 already: container other uses it, so choose another host or another name']
    there.host_files.edit('/etc/timezone', 'UTC')
    there.engine.devices = ('/dev/fuse',)
    there.engine.remove_running('other')
    assert there.workloads.conflicts(here.request('web')) == []


@pytest.mark.parametrize('names, count', [('a', '1 file differs'), ('ab', '2 files differ')])
def test_other_configuration_is_in_the_way_unless_it_has_left_with_the_workload(here, there, names, count):
    for host, text in ((here, 'new'), (there, 'old')):
        host.run('web', '/srv/conf:/conf:ro')
        for name in names:
            host.host_files.edit('/srv/conf/' + name, text)
    assert there.workloads.conflicts(here.request('web')) == ['/srv/conf on h2 has other content: ' + count]
    there.request('web')
    assert there.workloads.conflicts(here.request('web')) == []


@pytest.mark.parametrize('text, is_in_the_way', [('rows', True), (note('web has moved'), False)], ids=['data', 'placeholder'])
def test_a_file_is_in_the_way_of_data_unless_it_is_a_placeholder(there, text, is_in_the_way):
    there.host_files.edit('/data', text)
    assert list(there.data.conflicts([Data(FILE, '/data'), DB])) == ['file /data exists on h2 already: if nothing needs it, rename it there'] * is_in_the_way


def test_former_configuration_gives_way_to_data_unless_a_running_container_uses_it(there):
    there.host_files.edit('/srv/conf/a', 'old')
    there.run('web', '/srv/conf:/conf:ro')
    there.run('blog')
    there.request('web')
    assert list(there.data.conflicts([Data(FOLDER, '/srv/conf')]))
    there.engine.stop('web', 0)
    assert not list(there.data.conflicts([Data(FOLDER, '/srv/conf')]))


def test_a_move_replaces_an_empty_volume_and_is_not_refused_for_what_it_has_brought(there):
    volume = {'Name': 'db', 'Driver': 'local', 'DriverOpts': {}}
    there.engine.create_volume(volume)
    there.data.expect('m1', [DB])
    assert there.engine.volumes == {}
    there.engine.create_volume(volume)
    there.host_files.edit('/var/lib/docker/volumes/db/_data/rows', '1')
    there.data.expect('m1', [DB])
    with pytest.raises(EngineError, match='volume db exists on h2 already'):
        there.data.expect('m2', [DB])


def test_a_placeholder_that_a_container_holds_does_not_refuse_a_move(there):
    there.data.placeholders.add('web', {'db': {}}, [])
    there.data.placeholders.restore('web', 'h1', 'h2')
    with pytest.raises(EngineError, match='web has moved to h1'):
        there.run('backup', 'db:/data')
    there.data.expect('m1', [DB])
    assert there.data.placeholders.is_volume('db')
