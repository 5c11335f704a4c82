# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Creating, starting and removing the containers of a workload, also after a crash in between."""

from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineError, NoSuchContainer
from ansible_collections.ringfleet.core.plugins.module_utils.lib.files.moved_note import note
from ansible_collections.ringfleet.core.plugins.module_utils.lib.outcome import GO, Outcome, Step
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.workloads import stop_timeout_s
from simulator.fixtures.project import states, up

SHOP = {'com.docker.compose.project': 'shop'}
DB, API, WEB = 'shop-db-1', 'shop-api-1', 'shop-web-1'


@pytest.fixture
def shop(here):
    """The creation request of a project in which web depends on api, and api on a healthy db."""
    up(here)
    return here.request('shop')


def test_an_unknown_workload_is_named_by_its_short_id(here):
    with pytest.raises(NoSuchContainer, match='no application with the id 0123456789ab$'):
        here.workloads.find('0123456789abcdef')


@pytest.mark.parametrize('config, seconds', [({}, 10), ({'StopTimeout': 0}, 0), ({'StopTimeout': 90}, 90)])
def test_a_container_has_as_long_to_stop_as_with_docker(config, seconds):
    assert stop_timeout_s({'Config': config}) == seconds


def test_a_request_has_names_instead_of_ids_and_only_named_volumes(here):
    vpn = here.run('vpn', 'keys:/keys', 'a' * 64 + ':/cache', labels=SHOP)
    here.run('web', labels=SHOP, NetworkMode='container:' + vpn)
    request = here.request('shop')
    assert request['containers'][1]['config']['HostConfig']['NetworkMode'] == 'container:vpn'
    assert [each['Name'] for each in request['volumes']] == ['keys']


def test_an_external_network_is_named_in_the_request_and_outlives_the_project(here):
    here.engine.create_network({'Name': 'proxy', 'Driver': 'macvlan'})
    up(here, network='proxy')
    assert here.request('shop')['external_networks'] == ['proxy']
    ident = here.find('shop')[0].id
    here.workloads.stop(ident)
    here.workloads.remove(ident)
    assert 'proxy' in here.engine.networks()


def test_a_new_copy_gets_its_volumes_and_empty_files_and_is_not_restarted_by_docker(here, there):
    here.engine.create_volume({'Name': 'db', 'Driver': 'local', 'DriverOpts': {}, 'Labels': SHOP})
    here.host_files.edit('/srv/app.db', 'SQLite format 3\0')
    here.run('web', 'db:/data', '/srv/app.db:/app.db', restart={'Name': 'on-failure', 'MaximumRetryCount': 3})
    there.host_files.edit('/srv/app.db', note('web has moved'))
    ident = there.workloads.create(here.request('web'), 'm1')
    assert (there.engine.volumes, there.host_files.content) == (here.engine.volumes, {'/srv/app.db': ''})
    assert there.engine.inspect(ident)['HostConfig']['RestartPolicy'] == {'Name': 'no', 'MaximumRetryCount': 0}


def test_a_half_created_container_is_created_again_unless_it_has_started(shop, there):
    def detach():
        there.engine.boxes[there.engine.inspect(WEB)['Id']]['NetworkSettings']['Networks'] = {}

    ident = there.workloads.create(shop, 'm1')
    detach()
    assert there.workloads.create(shop, 'm1') == ident
    assert list(there.engine.inspect(WEB)['NetworkSettings']['Networks']) == ['shop_default']
    detach()
    there.engine.start(WEB)
    with pytest.raises(EngineError, match='new copy of container shop-web-1 differs from the original'):
        there.workloads.create(shop, 'm1')


def test_a_new_copy_starts_as_its_dependencies_allow_and_without_its_idle_containers(shop, there):
    ident = there.workloads.create(shop, 'm1')
    assert there.starter.start_new('shop', ident, idle=[WEB]) == Outcome(Step.WAIT, 'container shop-db-1 to become healthy')
    there.time.pass_(2)
    assert there.starter.start_new('shop', ident, idle=[WEB]) == GO
    assert states(there) == {DB: 'running', API: 'running', WEB: 'created'}


def test_a_start_leaves_paused_and_idle_containers_alone(shop, here):
    for name in (API, WEB):
        here.engine.stop(name, 0)
    here.engine.pause(DB)
    here.starter.start_at_once('shop', here.find('shop')[0].id, idle=[WEB])
    assert states(here) == {DB: 'paused', API: 'running', WEB: 'exited'}


@pytest.mark.parametrize('operation, call, left', [('remove', 'remove', 0), ('rename_leftover', 'rename', 3)])
def test_an_operation_that_is_interrupted_after_one_container_can_be_repeated(shop, here, monkeypatch, operation, call, left):
    ident, original = here.find('shop')[0].id, getattr(here.engine, call)
    here.workloads.stop(ident)

    def only_once(*arguments):
        original(*arguments)
        raise EngineError('Docker has ended')

    with monkeypatch.context() as patch, pytest.raises(EngineError):
        patch.setattr(here.engine, call, only_once)
        getattr(here.workloads, operation)(ident)
    getattr(here.workloads, operation)(ident)
    assert [name.partition('.')[2] for name in states(here)] == ['leftover-' + ident[:12]] * left


@pytest.mark.parametrize('policy, status, code, after', [
    ('always', 'exited', 0, 'running'), ('always', 'created', 0, 'created'), ('no', 'exited', 1, 'exited'),
    ('on-failure', 'exited', 1, 'running'), ('on-failure', 'exited', 0, 'exited'),
])
def test_a_container_that_ended_before_it_got_its_restart_policy_is_started_as_docker_would(here, there, policy, status, code, after):
    here.run('web', restart={'Name': policy, 'MaximumRetryCount': 0})
    request = here.request('web')
    ident = there.workloads.create(request, 'm1')
    there.engine.boxes[ident]['State'].update(Status=status, ExitCode=code)
    there.starter.hand_to_docker('web', ident, there.workloads.restart_policies(request))
    assert states(there) == {'web': after}


def test_a_project_is_changing_while_compose_v1_keeps_a_container_under_another_name(shop, here):
    here.engine.stop(WEB, 0)
    assert not here.find('shop')[0].is_changing
    here.engine.rename(WEB, '%s_%s' % (here.engine.inspect(WEB)['Id'][:12], WEB))
    assert here.find('shop')[0].is_changing
