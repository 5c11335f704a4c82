# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A Compose project is one workload: it is adopted, moved, stopped and failed over as a whole."""
from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cli.explanation import Explanation
from ansible_collections.ringfleet.core.plugins.module_utils.errors import UnknownWorkload
from simulator.fake_images import image_of
from simulator.fixtures.crash_points import crash_points
from simulator.fixtures.migration import settled
from simulator.fixtures.project import SHOP, assert_project_runs_once, fleet_with_project, states, up
from simulator.fleet import Fleet


def move(fleet, target):
    """Move the project and wait for the end of the move. Returns the answer of move.info."""
    ident = fleet['h3'].call('move.ask', name='shop', target=target, by='test')['id']
    fleet.run_until(settled(fleet, ident))
    fleet.run(5)
    return fleet['h1'].call('move.info', id=ident)['moves'][0]


def test_a_project_is_adopted_as_one_workload():
    fleet = fleet_with_project()
    (found,) = fleet['h2'].call('workload.info')['workloads']
    assert (found['name'], found['owner'], found['pinned']) == ('shop', 'h1', [])


def test_the_command_shows_the_containers_of_a_project():
    fleet = fleet_with_project()
    call = fleet['h1'].call
    text = Explanation('shop', call('workload.info', name='shop'), call('load.info', name='shop'), call('decision.info', name='shop'),
                       call('move.info', name='shop')).text()
    assert '    shop-db-1: running and healthy' in text.splitlines()
    with pytest.raises(UnknownWorkload, match='Container shop-db-1 is part of the Compose project shop. Use the name shop'):
        call('workload.info', name='shop-db-1')


def test_a_project_moves_there_and_back():
    fleet = fleet_with_project()
    for target in ('h2', 'h1'):
        assert move(fleet, target)['outcome'] == 'done'
        assert fleet.row('shop').owner == target
        assert_project_runs_once(fleet)


def test_a_project_on_an_external_network_moves_and_fails_over():
    fleet = Fleet()
    for host in fleet.hosts.values():
        host.engine.create_network({'Name': 'office', 'Driver': 'bridge'})
        host.engine.add_image(image_of('web:1'))
    # Compose 2.21 and newer write the id.
    up(fleet['h1'], {'web': ('web:1', '', {'NetworkMode': fleet['h1'].engine.networks()['office']['Id']})}, network='office')
    fleet.run_until(lambda: fleet.row('shop') is not None)
    fleet.run(6)
    assert move(fleet, 'h2')['outcome'] == 'done'
    box = fleet['h2'].engine.inspect('shop-web-1')
    assert (box['HostConfig']['NetworkMode'], box['NetworkSettings']['Networks']['office']['Aliases']) == ('office', ['web'])
    fleet['h2'].alive = False
    fleet.run_until(lambda: fleet.row('shop').owner not in ('h2', ''), 120)
    fleet.run(20)
    assert states(fleet[fleet.row('shop').owner]) == {'shop-web-1': 'running'}


def test_services_start_in_order_and_stop_in_reverse(monkeypatch):
    fleet = fleet_with_project()
    started = [each.name for each in fleet['h1'].engine.queue if each.action == 'start']
    move(fleet, 'h2')
    stopped = [each.name for each in fleet['h1'].engine.queue if each.action == 'stop']
    assert [each.name for each in fleet['h2'].engine.queue if each.action == 'start'] == started == ['shop-db-1', 'shop-api-1', 'shop-web-1']
    assert stopped == ['shop-web-1', 'shop-api-1', 'shop-db-1']


def test_a_service_that_its_user_stopped_stays_stopped_on_every_host():
    fleet = fleet_with_project()
    fleet['h1'].engine.stop('shop-api-1', 1)
    fleet.run_until(lambda: fleet.row('shop').stopped == ('shop-api-1',))
    assert fleet.row('shop').desired_state == 'running'
    move(fleet, 'h2')
    assert states(fleet['h2']) == {'shop-db-1': 'running', 'shop-api-1': 'created', 'shop-web-1': 'running'}
    fleet['h2'].alive = False
    fleet.run_until(lambda: fleet.row('shop').owner not in ('h2', ''), 120)
    fleet.run(20)
    assert states(fleet[fleet.row('shop').owner]) == {'shop-db-1': 'running', 'shop-api-1': 'created', 'shop-web-1': 'running'}


def test_a_stopped_project_is_stopped_and_runs_again_when_its_user_starts_it():
    fleet = fleet_with_project()
    for service in reversed(SHOP):
        fleet['h1'].engine.stop('shop-%s-1' % service, 1)
    fleet.run_until(lambda: fleet.row('shop').desired_state == 'stopped')
    for service in SHOP:
        fleet['h1'].engine.start('shop-%s-1' % service)
    fleet.run_until(lambda: (fleet.row('shop').desired_state, fleet.row('shop').stopped) == ('running', ()))


def test_a_removed_project_is_released():
    fleet = fleet_with_project()
    for service in reversed(SHOP):
        fleet['h1'].engine.remove_running('shop-%s-1' % service)
    fleet.run_until(lambda: not fleet.row('shop').owner)
    fleet.run(60)
    assert states(fleet['h1']) == {}


def test_a_project_fails_over_as_a_whole():
    fleet = fleet_with_project()
    for host in ('h2', 'h3'):
        for name in ('db:1', 'web:1'):
            fleet[host].engine.add_image(image_of(name))
    fleet['h1'].alive = False
    fleet.run_until(lambda: fleet.row('shop').owner != 'h1', 120)
    fleet.run_until(lambda: not [host for host, _move in fleet.open_moves() if host != 'h1'], 120)
    owner = fleet[fleet.row('shop').owner]
    assert states(owner) == {'shop-db-1': 'running', 'shop-api-1': 'running', 'shop-web-1': 'running'}


def test_a_redeployed_service_is_a_new_version_of_the_same_workload():
    fleet = fleet_with_project()
    before = fleet.row('shop')
    fleet['h1'].engine.remove_running('shop-api-1')
    fleet.run(1)
    up(fleet['h1'], {'api': SHOP['api']})
    fleet.run(10)
    after = fleet.row('shop')
    assert (after.owner, after.epoch) == ('h1', before.epoch)
    assert move(fleet, 'h2')['outcome'] == 'done'


def test_an_edited_file_moves_with_the_project():
    fleet = fleet_with_project()
    before = fleet.row('shop').spec_hash
    fleet['h1'].host_files.write('/srv/shop/compose.yaml', 'services: db, edited')
    fleet.run_until(lambda: fleet.row('shop').spec_hash != before, 130)
    move(fleet, 'h2')
    assert fleet['h2'].host_files.content['/srv/shop/compose.yaml'] == 'services: db, edited'


def test_a_file_that_changes_during_the_move_aborts_it():
    fleet = fleet_with_project()
    stop = fleet['h1'].engine.stop

    def edited(*args):
        fleet['h1'].host_files.write('/srv/shop/compose.yaml', 'services: db, edited')
        stop(*args)

    fleet['h1'].engine.stop = edited
    result = move(fleet, 'h2')
    assert (result['outcome'], 'changed during the move' in result['source_note']) == ('aborted', True)
    assert_project_runs_once(fleet)
    fleet['h1'].engine.stop = stop
    assert move(fleet, 'h2')['outcome'] == 'done'


def test_a_deployment_during_a_move_aborts_it():
    fleet = fleet_with_project()
    save = fleet['h1'].engine.save

    def deployed(*refs):
        fleet['h1'].engine.remove_running('shop-web-1')
        up(fleet['h1'], {'web': SHOP['web']})
        return save(*refs)

    fleet['h1'].engine.save = deployed
    result = move(fleet, 'h2')
    assert (result['outcome'], 'replaced during the move' in result['source_note']) == ('aborted', True)
    assert states(fleet['h1']) == {'shop-db-1': 'running', 'shop-api-1': 'running', 'shop-web-1': 'running'}


def test_a_project_that_moved_before_loses_its_first_service_and_stays_managed():
    fleet = fleet_with_project()
    move(fleet, 'h2')
    fleet['h2'].engine.remove_running('shop-api-1')
    fleet.run(40)
    row = fleet.row('shop')
    assert (row.owner, row.instance) == ('h2', fleet['h2'].engine.inspect('shop-db-1')['Id'])
    assert move(fleet, 'h3')['outcome'] == 'done'


def test_labels_that_contradict_each_other_pin_the_project():
    fleet = fleet_with_project(labels={'db': {'ringfleet.mode': 'stop-first'}, 'web': {'ringfleet.mode': 'start-first'}})
    (found,) = fleet['h1'].call('workload.info', name='shop')['workloads']
    assert found['pinned'] == ['its services disagree on the label ringfleet.mode: web has start-first, db has stop-first']


def _points():
    fleet = fleet_with_project()
    for host in fleet.hosts.values():
        host.fuse.calls.clear()
    move(fleet, 'h2')
    return list(crash_points(fleet, ('h1', 'h2')))


@pytest.mark.parametrize(('host', 'at'), _points())
def test_after_a_crash_at_any_write_of_a_move_the_project_runs_once(host, at):
    fleet = fleet_with_project()
    fleet[host].fuse.calls.clear()
    fleet[host].fuse.at = at
    move(fleet, 'h2')
    assert fleet[host].crashes == 1
    assert_project_runs_once(fleet)


def test_a_service_that_a_prune_removes_before_its_start_is_created_again():
    """The anonymous volume of the other service is still there."""
    fleet = Fleet()
    up(fleet['h1'], {'db': ('db:1', '', {}), 'web': ('web:1', 'db:service_started:false', {})})
    box = fleet['h1'].engine._box('shop-db-1')
    box['Config']['Volumes'] = {'/data': {}}
    (mount,) = box['Mounts'] = fleet['h1'].engine.mounts_of(box['Id'], box['Config'], box['HostConfig'])
    fleet['h1'].host_files.write(mount['Source'] + '/rows', 'row 1')
    fleet.run(10)
    engine, start = fleet['h2'].engine, fleet['h2'].engine.start

    def start_and_prune(ref):
        start(ref)
        engine.start = start
        engine.prune()

    engine.start = start_and_prune
    fleet['h1'].call('move.ask', name='shop', target='h2')
    fleet.run_until(lambda: not fleet.open_moves(), 60)
    assert states(fleet['h2']) == {'shop-db-1': 'running', 'shop-web-1': 'running'}
    assert fleet['h2'].host_files.content[engine.inspect('shop-db-1')['Mounts'][0]['Source'] + '/rows'] == 'row 1'
