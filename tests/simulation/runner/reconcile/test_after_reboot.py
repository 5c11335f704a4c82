# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What ran before a reboot runs after it, also without a restart policy. Nothing else does."""
from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.model import WorkloadRow
from simulator.fake_engine import LABEL_LIFE
from simulator.fake_images import image_of
from simulator.fixtures.exclusive import cut_off, reconnect
from simulator.fixtures.project import fleet_with_project, states
from simulator.fixtures.variants import variants
from simulator.fleet import Fleet

MANAGED = {'ringfleet.managed': 'true'}
NO = {'Name': 'no', 'MaximumRetryCount': 0}


def fleet_with(labels=None, **host_config):
    """A fleet whose host h1 runs ``app``, a container without a restart policy."""
    fleet = Fleet()
    for host in fleet.hosts.values():
        host.engine.add_image(image_of('web:1'))
    fleet['h1'].host_files.write('/srv/app/data', 'orders')
    fleet['h1'].engine.run('app', 'web:1', dict(MANAGED, **labels or {}), **host_config)
    fleet.run(30)
    return fleet


def reboot(fleet, *hosts, down_s=5):
    for name in hosts:
        fleet[name].alive = False
        fleet[name].engine.halt()
    fleet.run(down_s)
    for name in hosts:
        fleet[name].alive = True
        fleet[name].engine.come_up()
        fleet[name].boot()


def state(fleet, name='app', host='h1'):
    return fleet[host].engine.inspect(name)['State']['Status']


@pytest.mark.parametrize('hosts', [('h1',), ('h1', 'h2', 'h3')])
@variants('policy', ['no', 'on-failure'])
def test_what_ran_runs_again(hosts, policy):
    fleet = fleet_with(restart={'Name': policy, 'MaximumRetryCount': 0})
    reboot(fleet, *hosts)
    assert state(fleet) == 'exited'
    fleet.run(40)
    assert state(fleet) == 'running'
    assert (fleet.row('app').owner, fleet.row('app').epoch) == ('h1', 1)


def test_without_the_ring_it_waits_and_the_host_names_it():
    fleet = fleet_with()
    fleet['h1'].engine.run('other', 'web:1', MANAGED, restart={'Name': 'always'})
    fleet.run(30)
    reboot(fleet, 'h1')
    cut_off(fleet['h1'], alone=False)
    fleet.run(300)
    assert (state(fleet), state(fleet, 'other')) == ('exited', 'running')
    waits = [each for each in fleet['h1'].call('fleet.status')['problems'] if 'waits for the ring' in each]
    assert len(waits) == 1
    assert waits[0].startswith('host h1: application app waits for the ring') and waits[0].endswith('docker start app')
    reconnect(fleet['h1'])
    fleet.run(60)
    assert state(fleet) == 'running'
    assert fleet['h1'].call('fleet.status')['problems'] == []


def test_it_runs_again_although_the_watcher_restarts_before_its_start():
    fleet = fleet_with()
    reboot(fleet, 'h1')
    fleet.run(5)
    fleet['h1'].boot()
    fleet.run(40)
    assert state(fleet) == 'running'


def test_a_job_that_ended_before_stays_down():
    fleet = fleet_with({LABEL_LIFE: '10'})
    assert state(fleet) == 'exited'
    reboot(fleet, 'h1')
    fleet.run(120)
    assert state(fleet) == 'exited'


@variants('before_s', [2, 30])
def test_what_a_person_stopped_stays_stopped(before_s):
    fleet = fleet_with()
    fleet['h1'].engine.stop('app', 1)
    fleet.run(before_s)
    reboot(fleet, 'h1')
    fleet.run(120)
    assert state(fleet) == 'exited'


def test_without_its_folder_it_stays_down_and_the_status_says_so():
    fleet = fleet_with(Binds=['/srv/app:/data'])
    files = fleet['h1'].host_files
    files.delete('/srv/app')
    reboot(fleet, 'h1')
    fleet.run(120)
    assert state(fleet) == 'exited'
    assert [each for each in fleet['h2'].call('fleet.status')['problems'] if 'if host' not in each] == [
        'host h1: Container app does not start: /srv/app does not exist any more. Restore it, or check whether its disk is mounted']
    files.write('/srv/app/data', 'orders')
    fleet.run(61)
    assert state(fleet) == 'running'


def test_it_does_not_run_twice_after_a_failover():
    fleet = fleet_with()
    reboot(fleet, 'h1', down_s=60)
    fleet.run(120)
    assert fleet.row('app').owner != 'h1'
    assert [host for host, found, _ident in fleet.copies('app') if found == 'running'] == [fleet.row('app').owner]


def test_a_takeover_that_was_decided_before_fails():
    """It names the row as it was before the start."""
    fleet = fleet_with()
    before = fleet.row('app')
    reboot(fleet, 'h1')
    fleet.run(40)
    assert state(fleet) == 'running'
    assert fleet.row('app').nonce != before.nonce


def test_it_is_left_alone_during_a_move():
    fleet = fleet_with()
    rows = fleet.tables.rows[WorkloadRow]
    reboot(fleet, 'h1')
    rows['app'] = replace(rows['app'], move='move', move_to='h2')
    fleet.run(60)
    assert state(fleet) == 'exited'
    rows['app'] = replace(rows['app'], move='', move_to='')
    fleet['h1'].watcher.last_pass.look_again()
    fleet.run(40)
    assert state(fleet) == 'running'


def test_an_exclusive_application_waits_for_its_lease():
    fleet = fleet_with({'ringfleet.exclusive': 'true'})
    guard = fleet['h1'].guard
    fleet['h1'].boot_id, guard.up = 'second boot', False
    reboot(fleet, 'h1')
    fleet.run(120)
    assert state(fleet) == 'exited'
    guard.boot()
    guard.up = True
    fleet.run(40)
    assert state(fleet) == 'running'


def test_a_project_starts_in_order_and_without_its_finished_services():
    fleet = fleet_with_project()
    engine = fleet['h1'].engine
    for ident in engine.boxes:
        engine.set_restart(ident, NO)
    engine.boxes[engine.inspect('shop-api-1')['Id']]['Config']['Labels'][LABEL_LIFE] = '1'
    fleet.run(10)
    assert states(fleet['h1']) == {'shop-db-1': 'running', 'shop-api-1': 'exited', 'shop-web-1': 'running'}
    reboot(fleet, 'h1')
    fleet.run(40)
    assert states(fleet['h1']) == {'shop-db-1': 'running', 'shop-api-1': 'exited', 'shop-web-1': 'running'}
    started = [engine.inspect(name)['since'] for name in ('shop-db-1', 'shop-web-1')]
    assert started == sorted(started)
