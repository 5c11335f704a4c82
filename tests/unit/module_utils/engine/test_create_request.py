# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""From docker inspect to a create request: which containers can move, what the request contains, and which requests are equal."""
from __future__ import annotations

import copy

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.engine import create_request, labels
from ansible_collections.ringfleet.core.plugins.module_utils.errors import LabelError
from ansible_collections.ringfleet.core.plugins.module_utils.model import LoadReport
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.scheduler import placement_labels

ID = 'abcdef012345' + '0' * 52
# Docker 20.10's answer for "docker run -d --name web busybox".
INSPECT = {
    'Id': ID, 'Name': '/web', 'Mounts': [], 'NetworkSettings': {'Networks': {'bridge': {}}},
    'Config': {
        'Hostname': ID[:12], 'Domainname': '', 'User': '', 'AttachStdin': False, 'AttachStdout': False,
        'AttachStderr': False, 'Tty': False, 'OpenStdin': False, 'StdinOnce': False, 'Env': ['PATH=/bin'],
        'Cmd': ['sh'], 'Image': 'busybox', 'Volumes': None, 'WorkingDir': '', 'Entrypoint': None, 'OnBuild': None,
        'Labels': {}},
    'HostConfig': {
        'Binds': None, 'ContainerIDFile': '', 'LogConfig': {'Type': 'json-file', 'Config': {}}, 'NetworkMode': 'default',
        'PortBindings': {}, 'RestartPolicy': {'Name': 'no', 'MaximumRetryCount': 0}, 'AutoRemove': False,
        'VolumeDriver': '', 'VolumesFrom': None, 'CapAdd': None, 'CapDrop': None, 'CgroupnsMode': 'host', 'Dns': [],
        'DnsOptions': [], 'DnsSearch': [], 'ExtraHosts': None, 'GroupAdd': None, 'IpcMode': 'private', 'Cgroup': '',
        'Links': None, 'OomScoreAdj': 0, 'PidMode': '', 'Privileged': False, 'PublishAllPorts': False,
        'ReadonlyRootfs': False, 'SecurityOpt': None, 'UTSMode': '', 'UsernsMode': '', 'ShmSize': 67108864,
        'Runtime': 'runc', 'ConsoleSize': [0, 0], 'Isolation': '', 'CpuShares': 0, 'Memory': 0, 'NanoCpus': 0,
        'CgroupParent': '', 'BlkioWeight': 0, 'BlkioWeightDevice': [], 'CpuPeriod': 0, 'CpuQuota': 0, 'CpusetCpus': '',
        'Devices': [], 'DeviceRequests': None, 'KernelMemory': 0, 'MemorySwappiness': None, 'OomKillDisable': False,
        'PidsLimit': None, 'Ulimits': None, 'IOMaximumBandwidth': 0, 'MaskedPaths': ['/proc/kcore', '/proc/acpi'],
        'ReadonlyPaths': ['/proc/sys']}}
IMAGE = {'Config': {'Entrypoint': None, 'Cmd': ['sh']}}


def inspected(config=None, host=None, **top):
    made = copy.deepcopy(dict(INSPECT, **top))
    made['Config'].update(config or {})
    made['HostConfig'].update(host or {})
    return made


def test_a_plain_container_has_only_supported_options():
    assert create_request.unsupported_options(inspected()) == []
    request = create_request.request_of(inspected(), IMAGE)
    assert (request['name'], request['networks']) == ('web', {})
    assert 'Hostname' not in request['config']
    assert request['config']['HostConfig']['Runtime'] == 'runc'


@pytest.mark.parametrize('change, words', [
    ({'host': {'Privileged': True}}, 'it is privileged'), ({'host': {'Devices': [{'PathOnHost': '/dev/ttyS0'}]}}, 'it uses the device /dev/ttyS0'),
    ({'host': {'AutoRemove': True}}, 'HostConfig.AutoRemove'), ({'host': {'Links': ['/a:/b/c']}}, 'HostConfig.Links'),
    ({'host': {'MaskedPaths': []}}, 'HostConfig.MaskedPaths'), ({'host': {'FromTheFuture': 'x'}}, 'FromTheFuture'),
    ({'config': {'NetworkDisabled': True}}, 'option NetworkDisabled')])
def test_an_unsupported_option_is_named(change, words):
    (reason,) = create_request.unsupported_options(inspected(**change))
    assert words in reason


@pytest.mark.parametrize('host', [
    {'MaskedPaths': ['/proc/kcore', '/sys/devices/system/cpu/cpu0/thermal_throttle', '/sys/devices/system/cpu/cpu1/thermal_throttle']},
    {'ReadonlyPaths': ['/proc/sys', '/proc/from-the-future']}, {'MaskedPaths': None, 'ReadonlyPaths': None}])
def test_paths_that_docker_protects_do_not_pin_a_container(host):
    assert create_request.unsupported_options(inspected(host=host)) == []
    assert create_request.differences(create_request.request_of(inspected(host=host), IMAGE), create_request.request_of(inspected(), IMAGE)) == ()


def test_default_limits_of_the_new_host_are_no_difference():
    files, processes = {'Name': 'nofile', 'Soft': 1024, 'Hard': 2048}, {'Name': 'nproc', 'Soft': 99, 'Hard': 99}
    wanted, plain, made = (create_request.request_of(inspected(host={'Ulimits': each}), IMAGE) for each in ([files], None, [files, processes]))
    assert create_request.differences(wanted, made) == create_request.differences(plain, made) == ()
    assert create_request.differences(made, wanted) == ('HostConfig.Ulimits',)


def test_the_request_is_the_same_on_both_versions_of_cgroup():
    assert create_request.request_of(inspected(host={'OomKillDisable': None}), IMAGE) == create_request.request_of(inspected(), IMAGE)


def test_a_request_that_an_older_version_stored_on_cgroup_v2_fits_a_new_container():
    old, new = (create_request.request_of(inspected(), IMAGE) for _each in range(2))
    del old['config']['HostConfig']['OomKillDisable']
    assert create_request.differences(old, new) == ()


def compared(option, wanted, found):
    """The differences between a request and a container that have these values for an option."""
    part = 'config' if option in INSPECT['Config'] or option == 'Healthcheck' else 'host'
    return create_request.differences(*(create_request.request_of(inspected(**{part: {option: each}}), IMAGE) for each in (wanted, found)))


VOLUME = {'Type': 'volume', 'Source': 'files', 'Target': '/files'}
BIND = {'Type': 'bind', 'Source': '/srv', 'Target': '/srv'}


@pytest.mark.parametrize('option, wanted, found', [
    ('OomKillDisable', True, False), ('MemorySwappiness', 10, None),
    ('MemorySwap', 128 << 20, -1), ('MemorySwap', 0, 128 << 20), ('PidsLimit', -1, None), ('BlkioWeight', 300, 0), ('CgroupnsMode', '', 'private'),
    ('SecurityOpt', ['no-new-privileges'], ['no-new-privileges', 'label=disable']), ('WorkingDir', '/app/', '/app'),
    ('LogConfig', {'Type': 'json-file', 'Config': {}}, {'Type': 'json-file', 'Config': {'max-size': '10m'}}),
    ('PortBindings', {'80/tcp': []}, {'80/tcp': [{'HostIp': '', 'HostPort': ''}]}),
    ('Healthcheck', {'Test': ['CMD', 'true'], 'StartInterval': 10 ** 9}, {'Test': ['CMD', 'true']}),
    ('Mounts', [dict(BIND, BindOptions={'CreateMountpoint': True})], [dict(BIND, BindOptions={})])])
def test_what_docker_fills_in_or_drops_is_no_difference(option, wanted, found):
    assert compared(option, wanted, found) == ()


@pytest.mark.parametrize('option, wanted, found', [
    ('Memory', 64 << 20, 0), ('PidsLimit', 50, None), ('CpuQuota', 50000, 0), ('MemorySwap', 128 << 20, 256 << 20), ('ReadonlyRootfs', True, False),
    ('SecurityOpt', ['no-new-privileges'], ['label=disable']), ('Tmpfs', {'/run': ''}, {'/tmp': ''}), ('WorkingDir', '/app/', '/'),
    ('Cmd', ['a', 'b'], ['b', 'a']), ('Cmd', ['a'], ['a', 'b']), ('Entrypoint', [''], ['/init']),
    ('LogConfig', {'Type': 'json-file', 'Config': {'max-size': '1m'}}, {'Type': 'json-file', 'Config': {'max-size': '10m'}}),
    ('Mounts', [dict(VOLUME, VolumeOptions={'Subpath': 'public'})], [dict(VOLUME, VolumeOptions={})])])
def test_a_chosen_option_that_is_lost_or_changed_is_a_difference(option, wanted, found):
    assert [each.rpartition('.')[2] for each in compared(option, wanted, found)] == [option]


def test_endpoints_keep_what_the_user_chose():
    chosen = {'Aliases': ['db', 'database'], 'IPAMConfig': {'IPv4Address': '10.9.0.5'}}
    found = inspected(NetworkSettings={'Networks': {'back': dict(chosen, Aliases=['database', ID[:12], 'db'], IPAddress='10.9.0.5', Links=None), 'bridge': {}}})
    assert create_request.request_of(found, IMAGE)['networks'] == {'back': dict(chosen, Aliases=['database', 'db'])}


def test_a_container_in_the_network_of_another_one_names_it():
    found = inspected(config={'Hostname': 'box', 'ExposedPorts': {'80/tcp': {}}}, host={'NetworkMode': 'container:1234'})
    assert create_request.shared_with(found) == {'1234'}
    request = create_request.request_of(found, IMAGE, {'1234': 'vpn'})
    assert request['config']['HostConfig']['NetworkMode'] == 'container:vpn'
    assert not {'Hostname', 'ExposedPorts'} & set(request['config'])
    assert create_request.with_ids(request, {'vpn': '5678'})['config']['HostConfig']['NetworkMode'] == 'container:5678'
    assert request['config']['HostConfig']['NetworkMode'] == 'container:vpn'


OFFICE = 'f' * 64


@pytest.mark.parametrize('mode, networks, names', [
    (OFFICE, {'office': {'NetworkID': OFFICE}, 'back': {'NetworkID': 'b' * 64}}, {}),
    (OFFICE, {'office': {'NetworkID': ''}, 'back': {}}, {OFFICE: 'office', 'b' * 64: 'back'}),
    (OFFICE[:12], {'office': {}, 'back': {}}, {OFFICE: 'office', 'b' * 64: 'back'}),
    ('office', {OFFICE: {}, 'back': {}}, {OFFICE: 'office'})])
def test_the_id_of_a_network_becomes_its_name(mode, networks, names):
    request = create_request.request_of(inspected(host={'NetworkMode': mode}, NetworkSettings={'Networks': networks}), IMAGE, names)
    assert request['config']['HostConfig']['NetworkMode'] == 'office'
    assert set(request['networks']) == {'office', 'back'}


def test_a_stored_request_with_the_id_of_a_network_still_works():
    new = create_request.request_of(inspected(host={'NetworkMode': 'office'}, NetworkSettings={'Networks': {'office': {}}}), IMAGE)
    old = copy.deepcopy(new)
    old['config']['HostConfig']['NetworkMode'] = OFFICE
    assert create_request.with_ids(old, {})['config']['HostConfig']['NetworkMode'] == 'office'
    assert create_request.differences(old, new) == ()


def test_a_removed_entrypoint_stays_removed():
    image = {'Config': {'Entrypoint': ['/entry']}}
    assert create_request.request_of(inspected(), image)['config']['Entrypoint'] == ['']
    own = inspected(config={'Entrypoint': ['/own']})
    assert create_request.request_of(own, image)['config']['Entrypoint'] == ['/own']


def test_a_custom_hostname_is_kept_but_not_in_the_network_of_the_host():
    assert create_request.request_of(inspected(config={'Hostname': 'box'}), IMAGE)['config']['Hostname'] == 'box'
    on_host = inspected(config={'Hostname': 'box'}, host={'NetworkMode': 'host'})
    assert 'Hostname' not in create_request.request_of(on_host, IMAGE)['config']


def test_differences_contain_keys_but_no_values():
    one = create_request.request_of(inspected(config={'Env': ['PASSWORD=hunter2']}, host={'Memory': 5}), IMAGE)
    two = create_request.request_of(inspected(config={'Env': ['PASSWORD=other']}), IMAGE)
    assert create_request.differences(one, two) == ('Env', 'HostConfig.Memory')
    assert create_request.differences(one, two, ('Env', 'HostConfig.Memory')) == ()
    spelled = create_request.request_of(inspected(host={'CapAdd': []}), IMAGE)
    assert create_request.differences(spelled, create_request.request_of(inspected(), IMAGE)) == ()


def test_the_label_of_a_move_is_not_part_of_the_request():
    request = create_request.request_of(inspected(config={'Labels': {'ringfleet.move': 'm', 'a': 'b'}}), IMAGE)
    assert request['config']['Labels'] == {'a': 'b'}


def test_masking_hides_values_that_may_be_secret():
    share = {'Type': 'volume', 'Source': 'films', 'Target': '/films', 'VolumeOptions': {'DriverConfig': {'Options': {'o': 'password=hunter2'}}}}
    request = create_request.request_of(inspected(
        config={'Env': ['A=hunter2', 'B'], 'Cmd': ['--requirepass=hunter2'], 'Entrypoint': ['redis-server', '--masterauth', 'hunter2'],
                'Healthcheck': {'Test': ['CMD-SHELL', 'redis-cli -a hunter2 ping'], 'Interval': 5},
                'Labels': {'token': 'hunter2', 'ringfleet.mode': 'start-first', 'ringfleet.standby.before': 'dump -phunter2'}},
        host={'Mounts': [share], 'Annotations': {'token': 'hunter2'}}), IMAGE)
    masked = create_request.masked(request)
    assert 'hunter2' not in str(masked)
    assert masked['config']['Env'] == ['A=********', 'B=********']
    assert masked['config']['Labels']['ringfleet.mode'] == 'start-first'
    assert masked['config']['Cmd'] == ['********']
    assert masked['config']['Entrypoint'] == ['redis-server', '********', '********']
    assert masked['config']['Healthcheck'] == {'Test': ['CMD-SHELL', '********'], 'Interval': 5}
    assert 'hunter2' in str(request)


def test_only_fixed_host_ports_are_listed():
    request = create_request.request_of(inspected(host={'PortBindings': {
        '80/tcp': [{'HostIp': '', 'HostPort': '8080'}, {'HostIp': '127.0.0.1', 'HostPort': '81'}],
        '53/udp': [{'HostIp': '', 'HostPort': '0'}]}}), IMAGE)
    assert create_request.ports_of(request) == ('0.0.0.0:8080/tcp', '127.0.0.1:81/tcp')


@pytest.mark.parametrize('given, words', [
    ({'ringfleet.managed': 'maybe'}, 'neither true nor false'),
    ({'ringfleet.managed': 'true', 'ringfleet.rebalance': 'often'}, "ringfleet.rebalance='often' is neither true nor false"),
    ({'ringfleet.managed': 'true', 'ringfleet.mode': 'quick'}, "ringfleet.mode='quick' is invalid"),
    ({'ringfleet.managed': 'true', 'ringfleet.log.errors': 'ERROR'}, 'does not parse'),
    ({'ringfleet.managed': 'true', 'ringfleet.log.errors': '5/d ERROR'}, 'does not parse'),
    ({'ringfleet.managed': 'true', 'ringfleet.log.errors': '5/m ('}, 'invalid regular expression')])
def test_an_invalid_label_is_named_in_the_error(given, words):
    with pytest.raises(LabelError, match=words):
        labels.parse(given)


def test_labels_are_parsed_and_have_defaults():
    parsed = labels.parse({'ringfleet.managed': 'True', 'ringfleet.log.errors': '10/m (?i)error|fatal'})
    assert (parsed.managed, parsed.mode) == (True, 'stop-first')
    standard = parsed.log_standard
    assert (standard.count, standard.window_s, bool(standard.pattern.search('FATAL: x'))) == (10, 60.0, True)
    assert (labels.parse({}).managed, labels.parse({}).rebalance) == (False, False)
    assert labels.parse({'ringfleet.rebalance': 'True'}).rebalance is True


def test_labels_set_the_options_of_moves():
    assert placement_labels.move_options({}) == {'mode': 'stop-first', 'rebalance': False, 'rules': ()}
    asked = {'ringfleet.mode': 'start-first', 'ringfleet.rebalance': 'yes', 'ringfleet.require': 'disk=ssd', 'ringfleet.avoid': 'rack=r1'}
    assert placement_labels.move_options(asked) == {'mode': 'start-first', 'rebalance': True, 'rules': ('require disk=ssd', 'avoid rack=r1')}
    assert placement_labels.problems(asked) == ()


def test_a_report_of_an_older_version_has_the_default_move_options():
    report = LoadReport.from_dict({'name': 'web', 'pinned': []})
    assert {name: getattr(report, name) for name in placement_labels.move_options({})} == placement_labels.move_options({})


def test_invalid_labels_are_reported_and_leave_the_defaults_and_the_valid_rules():
    wrong = {'ringfleet.mode': 'start-first', 'ringfleet.rebalance': 'often', 'ringfleet.require': 'ssd', 'ringfleet.prefer': 'rack=r1'}
    assert placement_labels.move_options(wrong) == dict(placement_labels.move_options({}), rules=('prefer rack=r1',))
    problems = placement_labels.problems(wrong)
    assert len(problems) == 2
    assert 'ringfleet.rebalance=' in problems[0]
    assert problems[1].startswith('Label ringfleet.require=ssd does not parse: ')


def test_the_default_network_of_another_docker_version_is_no_difference():
    old, new = (create_request.request_of(inspected(), IMAGE) for _each in range(2))
    old['config']['HostConfig']['NetworkMode'], new['config']['HostConfig']['NetworkMode'] = 'default', 'bridge'
    assert create_request.differences(old, new) == ()
    new['config']['HostConfig']['NetworkMode'] = 'host'
    assert create_request.differences(old, new) == ('HostConfig.NetworkMode',)
