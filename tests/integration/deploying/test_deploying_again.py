# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Users keep deploying with compose, docker_container, docker stop, docker rm and prune, on the owner of a container or on another host."""
from __future__ import annotations

import json

import pytest

REPLACE = ('--label', 'ringfleet.on_conflict=replace')


def local_status(fleet, number, name):
    """(status, problem) of the container with this name on a host."""
    answer = fleet[number].call('workload.info', name=name)
    return answer['workloads'][0]['local_status'], answer['problems'].get(name, '')


@pytest.fixture
def compose(fleet, name):
    """A function that deploys the container with compose and returns its ID. Takes the number of the host, a version and labels."""
    path = '/root/%s.yml' % name

    def up(number, version, **labels):
        service = {'image': 'rflab-web:1', 'container_name': name, 'environment': {'VERSION': version},
                   'network_mode': 'bridge', 'labels': {'ringfleet.managed': 'true', 'rflab': 'it', **labels}}
        fleet[number].sh('sh', '-c', 'cat > %s' % path, text=json.dumps({'version': '2.4', 'services': {'web': service}}))
        fleet[number].sh('docker-compose', '-f', path, '-p', name, 'up', '-d')
        return fleet[number].inspect(name)['Id']

    yield up
    for host in fleet.hosts:
        host.sh('rm', '-f', path)


def test_redeploying_with_compose_on_the_owner_is_a_new_version(fleet, name, compose):
    compose(1, '1')
    fleet.wait_for_adoption(name)
    new = compose(1, '2')
    fleet.until(lambda: fleet.row(name)['instance'] == new, 'the row to name the new container')
    row = fleet.row(name)
    assert (row['owner'], row['epoch'], row['desired_state']) == (fleet[1].name, 1, 'running')
    fleet.assert_runs_once(name)


def test_one_off_containers_of_compose_are_not_adopted(fleet, name, compose):
    compose(1, '1')
    fleet.wait_for_adoption(name)
    fleet[1].sh('docker-compose', '-f', '/root/%s.yml' % name, '-p', name, 'run', '-d', 'web')
    # Once the row names the next version, the watcher has seen the one-off container too.
    new = compose(1, '2')
    fleet.until(lambda: fleet.row(name)['instance'] == new, 'the row to name the new container')
    assert [each['name'] for each in fleet[1].call('workload.info')['workloads'] if each['name'].startswith(name)] == [name]


def test_redeploying_a_moved_container_on_its_old_host_makes_a_reported_duplicate(fleet, name, compose):
    compose(1, '1')
    fleet.wait_for_adoption(name)
    moved = fleet[3].module('migrate', name=name, host=fleet[2].name)
    assert not moved['failed'], moved['output']
    new = compose(1, '2')
    fleet.until(lambda: local_status(fleet, 1, name)[0] == 'duplicate', 'the new container to be a duplicate')
    problem = local_status(fleet, 1, name)[1]
    assert '%s owns the one of this name' % fleet[2].name in problem
    assert 'ringfleet.on_conflict=replace' in problem
    assert problem in fleet[1].sh('ringfleet', 'ps', check=False)
    assert fleet.row(name)['owner'] == fleet[2].name
    assert fleet[1].inspect(name)['Id'] == new


def test_redeploying_a_moved_container_with_replace_takes_over(fleet, name, compose):
    compose(1, '1', **{'ringfleet.on_conflict': 'replace'})
    fleet.wait_for_adoption(name)
    moved = fleet[3].module('migrate', name=name, host=fleet[2].name)
    assert not moved['failed'], moved['output']
    old, new = fleet.row(name)['instance'], compose(1, '2', **{'ringfleet.on_conflict': 'replace'})
    fleet.until(lambda: fleet.row(name)['instance'] == new, 'the takeover')
    row = fleet.row(name)
    assert (row['owner'], row['epoch'], row['previous']) == (fleet[1].name, 3, fleet[2].name)
    fleet.until(lambda: fleet[2].inspect(old)['State']['Status'] == 'exited', 'the old copy to be stopped')
    assert local_status(fleet, 2, name)[0] == 'leftover copy'
    assert fleet[1].inspect(name)['State']['Status'] == 'running'


def test_an_exclusive_container_is_replaced_only_after_the_old_copy_stopped(fleet, name):
    exclusive = ('--label', 'ringfleet.exclusive=true', *REPLACE)
    old = fleet[1].run(name, *exclusive)
    fleet.wait_for_adoption(name)
    new = fleet[2].run(name, *exclusive)
    fleet.until(lambda: fleet.row(name)['instance'] == new and fleet.row(name)['move'] == '', 'the takeover')
    fleet.until(lambda: fleet[2].inspect(new)['State']['Status'] == 'running', 'the new container to run')
    before = fleet[1].inspect(old)['State']
    assert before['Status'] == 'exited'
    # The hosts of the lab share one clock. Docker writes all nine decimals, so the times compare as text.
    assert before['FinishedAt'] < fleet[2].inspect(new)['State']['StartedAt']


def test_docker_container_can_change_only_the_restart_policy(fleet, name):
    wanted = {'name': name, 'image': 'rflab-web:1', 'pull': 'never', 'labels': {'ringfleet.managed': 'true', 'rflab': 'it'}}
    assert fleet[1].ansible('community.docker.docker_container', **wanted)['changed']
    fleet.wait_for_adoption(name)
    fleet.until(lambda: fleet.row(name)['spec_hash'], 'its spec to be stored')
    before = fleet.row(name)
    assert fleet[1].ansible('community.docker.docker_container', **dict(wanted, restart_policy='always'))['changed']
    fleet.until(lambda: fleet.row(name)['spec_hash'] != before['spec_hash'], 'its new spec to be stored')
    row = fleet.row(name)
    assert (row['owner'], row['epoch'], row['instance']) == (fleet[1].name, 1, before['instance'])
    assert fleet[1].inspect(name)['HostConfig']['RestartPolicy']['Name'] == 'always'
    assert not fleet[1].ansible('community.docker.docker_container', **dict(wanted, restart_policy='always'))['changed']
    fleet.assert_runs_once(name)


def test_an_exclusive_container_loses_a_restart_policy_that_docker_container_sets(fleet, name):
    wanted = {'name': name, 'image': 'rflab-web:1', 'pull': 'never',
              'labels': {'ringfleet.managed': 'true', 'ringfleet.exclusive': 'true', 'rflab': 'it'}}
    fleet[1].ansible('community.docker.docker_container', **wanted)
    fleet.wait_for_adoption(name)
    assert fleet[1].ansible('community.docker.docker_container', **dict(wanted, restart_policy='always'))['changed']
    fleet.until(lambda: fleet[1].inspect(name)['HostConfig']['RestartPolicy']['Name'] == 'no', 'the restart policy to be removed')
    fleet.assert_runs_once(name)


def test_docker_stop_sets_the_desired_state_to_stopped(fleet, name):
    fleet[1].run(name, '--restart', 'unless-stopped')
    fleet.wait_for_adoption(name)
    fleet[1].docker('stop', '-t', '1', name)
    fleet.until(lambda: fleet.row(name)['desired_state'] == 'stopped', 'the desired state to change')
    fleet[1].sh('systemctl', 'restart', 'ringfleet-watcher')
    fleet.until(lambda: local_status(fleet, 1, name)[0] == 'ours', 'the watcher to be back')
    assert fleet[1].inspect(name)['State']['Status'] == 'exited'
    moved = fleet[2].module('migrate', name=name, host=fleet[3].name)
    assert not moved['failed'], moved['output']
    assert fleet[3].inspect(name)['State']['Status'] == 'created'
    fleet[3].docker('start', name)
    fleet.until(lambda: fleet.row(name)['desired_state'] == 'running', 'the desired state to change')


def test_docker_rm_releases_the_container(fleet, name):
    fleet[1].run(name)
    fleet.wait_for_adoption(name)
    fleet[1].docker('rm', '-f', name)
    fleet.until(lambda: fleet.row(name)['owner'] == '', 'the release')
    assert fleet.copies(name) == []
    fleet.until(lambda: [each['kind'] for each in fleet[3].call('event.info')['events'] if each['name'] == name] == ['adopted', 'released'], 'its events')
    new = fleet[2].run(name)
    fleet.until(lambda: fleet.row(name)['owner'] == fleet[2].name, 'its adoption on the other host')
    assert (fleet.row(name)['epoch'], fleet.row(name)['instance']) == (2, new)


def prune(host, name):
    """Run ``docker container prune`` for the containers of this test only."""
    host.docker('container', 'prune', '-f', '--filter', 'label=rflab.of=%s' % name)


def test_a_container_that_exited_by_itself_is_recreated_after_prune(fleet, name):
    exited = fleet[1].run(name, '--label', 'rflab.of=%s' % name, '--entrypoint', '/bin/sh', command=('-c', 'until test -e /end; do sleep 0.2; done'))
    fleet.wait_for_adoption(name)
    fleet.until(lambda: fleet.row(name)['spec_hash'], 'its spec to be stored')
    fleet[1].docker('exec', name, 'touch', '/end')
    fleet.until(lambda: fleet[1].inspect(name)['State']['Status'] == 'exited', 'the container to exit')
    prune(fleet[1], name)
    assert fleet[1].inspect(exited) is None
    fleet.until(lambda: fleet.row(name)['instance'] not in ('', exited), 'the container to be recreated')
    assert (fleet.row(name)['owner'], fleet.row(name)['epoch']) == (fleet[1].name, 1)
    fleet.assert_runs_once(name)


def test_prune_removes_stopped_containers_and_leftover_copies_permanently(fleet, name):
    options = ('--label', 'rflab.of=%s' % name, *REPLACE)
    old = fleet[1].run(name, *options)
    fleet.wait_for_adoption(name)
    new = fleet[2].run(name, *options)
    fleet.until(lambda: fleet.row(name)['instance'] == new, 'the takeover')
    fleet.until(lambda: fleet[1].inspect(old)['State']['Status'] == 'exited', 'the old copy to be stopped')
    prune(fleet[1], name)
    assert fleet[1].inspect(old) is None
    fleet.assert_runs_once(name)
    fleet[2].docker('stop', '-t', '1', name)
    fleet.until(lambda: fleet.row(name)['desired_state'] == 'stopped', 'the desired state to change')
    prune(fleet[2], name)
    fleet.until(lambda: fleet.row(name)['owner'] == '', 'the release')
    assert fleet.copies(name) == []
