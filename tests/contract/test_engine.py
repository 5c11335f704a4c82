# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The contract of a container engine: the same tests run on the fake engine and on this machine's Docker engine."""
from __future__ import annotations

import io
import time

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.engine.create_request import differences, request_of, unsupported_options
from ansible_collections.ringfleet.core.plugins.module_utils.engine.docker import DockerEngine
from ansible_collections.ringfleet.core.plugins.module_utils.engine.health import failed_start
from ansible_collections.ringfleet.core.plugins.module_utils.engine.images import identity_of, is_here
from ansible_collections.ringfleet.core.plugins.module_utils.engine.image_archive import image_archive, member
from ansible_collections.ringfleet.core.plugins.module_utils.engine.layer import copied_in, may_have_copied_in
from ansible_collections.ringfleet.core.plugins.module_utils.engine.reader import EngineReader
from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineError, NoSuchContainer, NoSuchImage, NoSuchVolume
from ansible_collections.ringfleet.core.plugins.module_utils.names import LABEL_MOVE, LABEL_PROJECT, leftover_name
from ansible_collections.ringfleet.core.plugins.module_utils.failover.rehearsal.creation import stand_in
from lab import hosts
from simulator.fake_engine import NOWHERE

NO = {'Name': 'no', 'MaximumRetryCount': 0}
ALWAYS = {'Name': 'always', 'MaximumRetryCount': 0}


def test_a_container_is_created_started_stopped_and_removed(bench):
    engine = bench.engine
    ident = engine.create(bench.request(), 'move-1', NO)
    assert engine.inspect(ident)['State']['Status'] == 'created'
    assert engine.inspect(ident)['State']['StartedAt'].startswith('0001-')
    engine.start(ident)
    engine.start(bench.name)
    inspected = engine.inspect(bench.name)
    assert (inspected['State']['Status'], inspected['State']['Pid'] > 0) == ('running', True)
    with pytest.raises(EngineError):
        engine.remove(ident)
    engine.stop(ident, 1)
    engine.stop(ident, 1)
    assert engine.inspect(ident)['State']['Status'] == 'exited'
    engine.remove(ident)
    with pytest.raises(NoSuchContainer):
        engine.inspect(ident)


def test_containers_are_found_by_id_and_by_label(bench):
    engine, move = bench.engine, 'move-' + bench.name
    ident = engine.create(bench.request(), move, NO)
    listed = [each for each in engine.containers() if each.id == ident]
    assert engine.matching('', ident) == engine.matching('ringfleet.move', move) == listed != []
    assert engine.matching('', 'f' * 64) == engine.matching('ringfleet.move', move[:-1]) == []


def test_a_listing_has_the_ports_and_addresses_of_a_running_container(bench):
    engine, ports = bench.engine, {'80/tcp': [{'HostIp': '127.0.0.1', 'HostPort': '19871'}], '53/udp': [{'HostIp': '0.0.0.0', 'HostPort': '19872'}]}
    engine.create_network({'Name': bench.name, 'Driver': 'bridge', 'Labels': {}})
    request = bench.request(ExposedPorts=dict.fromkeys(ports, {}), HostConfig={'NetworkMode': bench.name, 'PortBindings': ports})
    ident = engine.create(dict(request, networks={bench.name: {}}), 'move-1', NO)
    engine.start(ident)
    addresses = {bench.name: engine.inspect(ident)['NetworkSettings']['Networks'][bench.name]['IPAddress']}
    assert [(each.bindings, each.addresses) for each in engine.matching('', ident)] == [(('0.0.0.0:19872/udp', '127.0.0.1:19871/tcp'), addresses)]
    engine.stop(ident, 0)
    assert [(each.bindings, each.addresses) for each in engine.matching('', ident)] == [((), {})]


def test_a_paused_container_continues(bench):
    ident = bench.engine.create(bench.request(), 'move-1', NO)
    bench.engine.start(ident)
    bench.engine.pause(ident)
    assert bench.engine.inspect(ident)['State']['Status'] == 'paused'
    bench.engine.unpause(ident)
    assert bench.engine.inspect(ident)['State']['Status'] == 'running'


def test_a_listing_names_an_image_only_while_that_name_is_valid(bench):
    engine, name = bench.engine, bench.name + ':1'
    engine.tag(bench.image, name)
    try:
        ident = engine.create(bench.request(Image=name), 'move-1', NO)
        assert [each.image for each in engine.matching('', ident)] == [name]
    finally:
        bench.untag(name)
    assert [each.image for each in engine.matching('', ident)] == [engine.inspect(ident)['Image']]


def events_of(bench, use):
    """The events of a new container until its removal. :param use: function of its id, called before it is stopped."""
    since = (bench.engine.clock.wall() if bench.time else int(time.time() * 1000)) // 1000
    stream = bench.engine.events(since)
    ident = bench.engine.create(bench.request(), 'm', NO)
    use(ident)
    bench.engine.stop(ident, 0)
    bench.engine.remove(ident)
    for event in bench.engine.events(since) if bench.time else stream:
        if event.id == ident:
            yield event
            if event.action == 'destroy':
                return


def test_a_restart_stops_a_container_and_starts_it_again(bench):
    def restart(ident):
        bench.engine.start(ident)
        bench.engine.restart(ident, 0)
        assert bench.engine.inspect(ident)['State']['Status'] == 'running'

    seen = [event.action for event in events_of(bench, restart) if event.action in ('start', 'die', 'destroy')]
    assert seen == ['start', 'die', 'start', 'die', 'destroy']


def test_a_command_runs_in_a_container(bench):
    ident = bench.engine.create(bench.request(), 'move-1', NO)
    with pytest.raises(EngineError):
        bench.engine.run_command(ident, 'true', 10)
    bench.engine.start(ident)
    if bench.time:
        bench.engine.commands['echo first; echo last'] = lambda: 'last'
    assert bench.engine.run_command(ident, 'echo first; echo last', 10) == (0, 'last')
    status, output = bench.engine.run_command(ident, 'rflab-nothing', 10)
    assert (status, 'rflab-nothing: not found' in output) == (127, True)


def test_a_failed_start_leaves_its_error_in_the_state_of_the_container(bench):
    ident = bench.engine.create(bench.request(Cmd=[NOWHERE]), 'move-1', ALWAYS)
    assert failed_start(bench.engine.inspect(ident)) == ''
    with pytest.raises(EngineError):
        bench.engine.start(ident)
    state = bench.engine.inspect(ident)['State']
    assert (state['Status'], state['Pid'], state['ExitCode'] > 0) == ('created', 0, True)
    assert failed_start(bench.engine.inspect(ident)) == state['Error'] != ''


def test_volumes_are_found_by_a_label(bench):
    engine, name = bench.engine, bench.name
    engine.create_volume({'Name': name, 'Driver': 'local', 'DriverOpts': {}, 'Labels': {'project': name}})
    try:
        assert (engine.volume_names('project', name), engine.volume_names('project', name + '-other')) == ([name], [])
    finally:
        engine.remove_volume(name)


@pytest.mark.lab
@pytest.mark.parametrize('bench', ['docker', 'newest'], indirect=True)
def test_a_failed_mount_does_not_show_the_password_of_its_volume(bench):
    options = {'type': 'tmpfs', 'device': 'tmpfs', 'o': 'username=shop,password=Q1,,Q2: Q3,pass=Q4'}
    mount = {'Type': 'volume', 'Target': '/share', 'VolumeOptions': {'NoCopy': True, 'DriverConfig': {'Name': 'local', 'Options': options}}}
    ident = bench.engine.create(bench.request(HostConfig={'Mounts': [mount]}), 'move-1', ALWAYS)
    try:
        with pytest.raises(EngineError) as raised:
            bench.engine.start(ident)
        for text in (str(raised.value), failed_start(bench.engine.inspect(ident))):
            assert ('Q' in text, 'invalid argument' in text) == (False, True), text
    finally:
        bench.engine.remove(ident, anonymous_volumes=True)


def test_containers_are_listed_with_state_and_labels(bench):
    ident = bench.engine.create(bench.request(), 'move-1', NO)
    found = [each for each in bench.engine.containers() if each.id == ident]
    assert [(each.name, each.state, each.image) for each in found] == [(bench.name, 'created', bench.image)]
    assert found[0].labels[LABEL_MOVE] == 'move-1'
    assert found[0].labels['rflab'] == 'contract'
    assert found[0].network_mode == 'none'


@pytest.mark.parametrize('call', [
    lambda engine: engine.inspect('rflab-nobody'), lambda engine: engine.changes('rflab-nobody'), lambda engine: engine.start('rflab-nobody'),
    lambda engine: engine.stop('rflab-nobody', 1), lambda engine: engine.remove('rflab-nobody'),
    lambda engine: engine.set_restart('rflab-nobody', NO),
    lambda engine: engine.rename('rflab-nobody', 'rflab-other'), lambda engine: engine.log_lines('rflab-nobody', 0, 10)])
def test_an_unknown_container_raises_no_such_container(bench, call):
    with pytest.raises(NoSuchContainer):
        call(bench.engine)


def test_an_unknown_image_raises_no_such_image(bench):
    with pytest.raises(NoSuchImage):
        bench.engine.image('rflab-nothing:1')
    with pytest.raises(NoSuchImage):
        bench.engine.create(bench.request(Image='rflab-nothing:1'), 'm', NO)


def test_two_containers_cannot_have_the_same_name(bench):
    bench.engine.create(bench.request(), 'm', NO)
    with pytest.raises(EngineError, match='already in use'):
        bench.engine.create(bench.request(), 'm', NO)


def test_the_old_name_of_a_renamed_container_can_be_used_again(bench):
    first = bench.engine.create(bench.request(), 'm', NO)
    bench.engine.rename(first, leftover_name(bench.name, first))
    second = bench.engine.create(bench.request(), 'm', NO)
    assert {(each.id, each.name) for each in bench.engine.containers() if each.id in (first, second)} == {
        (first, leftover_name(bench.name, first)), (second, bench.name)}
    with pytest.raises(EngineError, match='already in use'):
        bench.engine.rename(first, bench.name)
    bench.engine.remove(first)


def test_the_restart_policy_is_set_independently_of_the_request(bench):
    ident = bench.engine.create(bench.request(HostConfig={'RestartPolicy': ALWAYS}), 'm', NO)
    assert bench.engine.inspect(ident)['HostConfig']['RestartPolicy'] == NO
    bench.engine.set_restart(ident, ALWAYS)
    assert bench.engine.inspect(ident)['HostConfig']['RestartPolicy'] == ALWAYS


def test_the_restart_policy_is_set_while_a_container_ends(bench):
    """Docker takes the policy back if the process has ended before Docker has heard of it."""
    engine = bench.engine
    ident = engine.create(bench.request(Entrypoint=['sleep', '0.2']), 'm', NO)
    for tries in range(1, 6):
        engine.start(ident)
        policy = {'Name': 'on-failure', 'MaximumRetryCount': tries}
        for _call in range(100):
            engine.set_restart(ident, policy)
            found = engine.inspect(ident)
            assert found['HostConfig']['RestartPolicy'] == policy
            if found['State']['Status'] != 'running':
                break


def test_the_request_can_be_derived_from_the_container(bench):
    request = bench.request(Env=['A=b "c" $d', 'E='], User='1000', WorkingDir='/tmp', HostConfig={'Tmpfs': {'/run': 'size=1m'}})
    bench.engine.start(bench.engine.create(request, 'm1', NO))
    first = bench.engine.inspect(bench.name)
    image = bench.engine.image(first['Image'])
    assert unsupported_options(first) == []
    again = request_of(first, image)
    bench.remove_all()
    second = bench.engine.inspect(bench.engine.create(again, 'm2', NO))
    assert differences(again, request_of(second, image)) == ()
    assert LABEL_MOVE not in again['config']['Labels']


def test_docker_fills_in_options_and_drops_those_that_its_cgroup_lacks(bench):
    is_v1 = bench.info()[0] == 1
    request = bench.request(WorkingDir='/www/', HostConfig={'MemorySwappiness': 10, 'PidsLimit': -1})
    made = bench.engine.inspect(bench.engine.create(request, 'm', NO))
    expected = {'CgroupnsMode': 'host' if is_v1 else 'private', 'IpcMode': 'private', 'Runtime': 'runc', 'ShmSize': 64 << 20,
                'MemorySwappiness': 10 if is_v1 else None, 'OomKillDisable': False, 'PidsLimit': None}
    assert ({key: made['HostConfig'][key] for key in expected}, made['Config']['WorkingDir']) == (expected, '/www')
    assert differences(request, request_of(made, {})) == ()
    bench.engine.start(bench.name)
    assert bench.engine.inspect(bench.name)['HostConfig']['OomKillDisable'] is (False if is_v1 else None)


def test_a_memory_limit_is_kept_or_the_container_is_refused(bench):
    request = bench.request(HostConfig={'Memory': 64 << 20})
    if bench.info()[1]:
        made = bench.engine.inspect(bench.engine.create(request, 'm', NO))
        assert made['HostConfig']['Memory'] == 64 << 20
        assert differences(request, request_of(made, {})) == ()
    else:
        with pytest.raises(EngineError, match='does not support memory limit'):
            bench.engine.create(request, 'm', NO)
        assert bench.name not in [each.name for each in bench.engine.containers()]


def test_a_copied_file_is_reported_as_a_change_with_a_time_in_whole_seconds(bench):
    ident = bench.engine.create(bench.request(Labels={LABEL_PROJECT: 'shop'}), 'm', NO)
    inspected = bench.engine.inspect(ident)
    assert bench.engine.changes(ident) == []
    bench.copy_in(ident, '/www/secret')
    [change] = bench.engine.changes(ident)
    assert (change.path, change.kind, change.modified_ns % 10 ** 9) == ('/www/secret', 'added', 0)
    assert copied_in(inspected, [change]) == ['/www/secret']
    assert may_have_copied_in(inspected)


def test_files_are_read_from_one_container_and_written_to_another(bench):
    first = bench.engine.create(bench.request(), 'm', NO)
    bench.copy_in(first, '/www/secret')
    archive = bench.engine.read_files(first, ['/www/secret', '/nothing'])
    bench.engine.remove(first)
    second = bench.engine.create(bench.request(), 'm', NO)
    bench.engine.write_files(second, archive)
    assert bench.engine.read_files(second, ['/www/secret']) == archive
    assert copied_in(dict(bench.engine.inspect(second), Config={'Labels': {LABEL_PROJECT: 'shop'}}), bench.engine.changes(second)) == ['/www/secret']


def test_a_network_is_created_listed_and_removed(bench):
    request = {'Name': bench.name, 'Driver': 'bridge', 'Options': {}, 'Labels': {'rflab': 'contract'}, 'Internal': True, 'Attachable': False,
               'EnableIPv6': False, 'IPAM': {'Driver': 'default', 'Config': [{'Subnet': '10.213.99.0/24'}]}}
    bench.engine.create_network(request)
    found = bench.engine.networks()[bench.name]
    assert (found['Driver'], found['Internal'], found['Labels'], found['IPAM']['Config'][0]['Subnet']) == ('bridge', True, request['Labels'], '10.213.99.0/24')
    bench.engine.remove_network(bench.name)
    bench.engine.remove_network(bench.name)
    assert bench.name not in bench.engine.networks()


def test_a_saved_and_loaded_image_keeps_its_layers(bench):
    before = identity_of(bench.engine.image(bench.image))
    stream = io.BytesIO(b''.join(bench.engine.save(bench.image)))
    assert bench.engine.load(stream) == [bench.image]
    (unnamed,) = bench.engine.load(io.BytesIO(b''.join(bench.engine.save(before.id))))
    assert unnamed.startswith('sha256:') and identity_of(bench.engine.image(unnamed)).layers == before.layers
    assert is_here(bench.engine, bench.image, before.id, before.layers)
    bench.engine.tag(bench.image, 'rflab-contract:2')
    assert identity_of(bench.engine.image('rflab-contract:2')).layers == before.layers
    both = io.BytesIO(b''.join(bench.engine.save(bench.image, 'rflab-contract:2')))
    bench.engine.load(both)
    with pytest.raises(NoSuchImage):
        b''.join(bench.engine.save(bench.image, 'rflab-nothing:1'))


def test_events_report_each_state_change_of_a_container(bench):
    seen, began = [], bench.clock.wall()
    for event in events_of(bench, bench.engine.start):
        assert began <= event.at_ms <= bench.clock.wall()
        if event.action in ('create', 'start', 'die', 'stop', 'destroy'):
            assert (event.name, event.labels['rflab']) == (bench.name, 'contract')
            seen.append(event.action)
    # "die" and "stop" come from two threads of dockerd.
    assert (seen[:2], sorted(seen[2:4]), seen[4:]) == (['create', 'start'], ['die', 'stop'], ['destroy'])


def test_an_inspect_has_the_root_folder(bench):
    assert bench.engine.inspect(bench.engine.create(bench.request(), '', NO))['DockerRootDir'] == bench.engine.about()['root']


def test_about_returns_the_architecture_and_the_root_folder(bench):
    about = bench.engine.about()
    assert about['architecture'] in ('amd64', 'arm64')
    assert about['root'].startswith('/')


@pytest.mark.lab
def test_the_reader_without_the_sdk_reads_the_same():
    reader, engine = EngineReader('/var/run/docker.sock'), DockerEngine('unix:///var/run/docker.sock')
    # Other containers of this machine come and go.
    found, expected = ({each.id: each for each in one.containers() if each.name.startswith(hosts.PREFIX)} for one in (reader, engine))
    assert found and found == expected
    for ident in found:
        assert reader.inspect(ident)['Config'] == engine.inspect(ident)['Config']
        # A container that runs may write between the two calls.
        assert reader.layer_size(ident) == pytest.approx(engine.layer_size(ident), rel=0.01, abs=1 << 20)
    assert reader.networks() == engine.networks()
    with pytest.raises(NoSuchContainer):
        reader.inspect('rflab-nobody')


def test_an_image_is_removed_unless_a_container_uses_it(bench):
    engine, name = bench.engine, '%s:1' % bench.name
    engine.load(io.BytesIO(image_archive(name, 'amd64', {'Cmd': [bench.name]}, [member('program', bench.name.encode())])))
    ident = engine.create(bench.request(Image=name), '', NO)
    engine.remove_image(name)
    assert engine.image_with_manifests(name)['Id'] == engine.image(name)['Id']
    engine.remove(ident)
    for _twice in range(2):
        engine.remove_image(name)
    with pytest.raises(NoSuchImage):
        engine.image(name)


def test_the_stand_in_of_a_rehearsal_equals_its_request_and_leaves_no_volume(bench):
    engine = bench.engine
    original = bench.request(Volumes={'/data/': {}, 'relative': {}}, Hostname='db', ExposedPorts={'80/tcp': {}}, HostConfig={
        'NetworkMode': 'elsewhere', 'Binds': ['rows:/var/lib/db'], 'PortBindings': {'80/tcp': [{'HostIp': '', 'HostPort': '18099'}]},
        'Dns': ['192.0.2.1'], 'ExtraHosts': ['db:192.0.2.2'], 'Sysctls': {'net.core.somaxconn': '512'}, 'IpcMode': 'container:other'})
    request = dict(stand_in(original, bench.image), name=bench.name)
    made = engine.inspect(engine.create(request, '', NO))
    engine.remove(made['Id'], anonymous_volumes=True)
    assert differences(request, request_of(made, engine.image(bench.image))) == ()
    (volume,) = [each['Name'] for each in made['Mounts'] if each['Type'] == 'volume']
    with pytest.raises(NoSuchVolume):
        engine.volume(volume)
