# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The label ``ringfleet.priority``: which containers of a dead host get the room that is left."""
from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineUnavailable
from ansible_collections.ringfleet.core.plugins.module_utils.failover import controller as room
from ansible_collections.ringfleet.core.plugins.module_utils.model import HostRow
from simulator.fake_images import image_of
from simulator.fixtures.host_down import assert_no_open_moves, coordinator_of, die, runs
from simulator.fixtures.variants import variants
from simulator.fleet import Fleet


def run(fleet, name, priority, cores=0.01, host='h1', mib=80):
    labels = {'ringfleet.managed': 'true', 'simulator.cores': str(cores), 'simulator.memory': str(mib << 20)}
    if priority is not None:
        labels['ringfleet.priority'] = str(priority)
    fleet[host].engine.run(name, 'web:1', labels)


@pytest.fixture
def fleet():
    made = Fleet(3)
    for host in made.hosts.values():
        host.engine.add_image(image_of('web:1'))
    made['h1'].cgroups.cores = 0.0
    return made


def waits(fleet):
    return coordinator_of(fleet, 'h1').watcher.failover.pending


@variants('text, expected', [(None, 0), ('7', 7), ('-1000', -1000), (' +1000 ', 1000)], regular=(0, 2))
def test_the_priority_is_stored_at_adoption_and_with_each_new_version(fleet, text, expected):
    run(fleet, 'web', text)
    fleet.run(10)
    assert fleet.row('web').priority == expected
    assert fleet['h3'].call('workload.info', name='web')['workloads'][0]['priority'] == expected
    fleet['h1'].engine.stop('web', 1)
    fleet['h1'].engine.remove('web')
    run(fleet, 'web', 3)
    fleet.run(10)
    assert fleet.row('web').priority == 3


@variants('text', ['high', '', '1001', '-1001', '1.5', '--1', '10000'], regular=(0, 2))
def test_an_invalid_priority_is_reported(fleet, text):
    run(fleet, 'web', text)
    fleet.run(10)
    result = fleet['h3'].call('workload.info', name='web')['workloads'][0]
    assert result['priority'] == 0
    (why,) = result['pinned']
    assert why.startswith('Label ringfleet.priority=%r is not a whole number from -1000 to 1000' % text)


def test_higher_priorities_get_the_room_and_the_others_wait(fleet):
    for name, priority in (('a', -5), ('b', None), ('y', 10), ('z', 10)):
        run(fleet, name, priority)
    for name in ('h2', 'h3'):
        fleet[name].cgroups.host_mib = 412
    fleet.run(30)
    die(fleet, 'h1')
    fleet.run_until(lambda: runs(fleet, 'y') and runs(fleet, 'z'))
    fleet.run(40)
    assert {name: fleet.row(name).owner == 'h1' for name in 'abyz'} == {'a': True, 'b': True, 'y': False, 'z': False}
    assert all('no host can take it' in waits(fleet)[name] for name in 'ab')
    # Now there is room for one more, and later for the last one.
    fleet['h2'].cgroups.host_mib = 332
    fleet.run_until(lambda: fleet.row('b').owner != 'h1' and runs(fleet, 'b'), 60)
    assert fleet.row('a').owner == 'h1'
    fleet['h3'].cgroups.host_mib = 332
    fleet.run_until(lambda: fleet.row('a').owner != 'h1' and runs(fleet, 'a'), 60)
    fleet.run(10)
    assert_no_open_moves(fleet)


def test_a_lower_priority_does_not_take_the_second_choice_of_a_higher_one(fleet):
    run(fleet, 'a', 0)
    run(fleet, 'b', 10)
    # h2 is the best host for b but declines, because it has a container of that name. h3 has room for one container.
    fleet['h3'].cgroups.host_mib = 412
    fleet['h2'].engine.run('b', 'web:1')
    fleet.run(30)
    assert fleet['h1'].call('target.info', name='b')['target'] == 'h2'
    die(fleet, 'h1')
    fleet.run_until(lambda: fleet.row('a').owner != 'h1' and not fleet.row('a').move)
    assert (fleet.row('b').owner, fleet.row('a').owner) == ('h3', 'h2')


def test_one_coordinator_of_two_dead_hosts_has_one_order_of_priority():
    fleet = Fleet(5)
    for host in fleet.hosts.values():
        host.engine.add_image(image_of('web:1'))
        host.cgroups.host_mib = 450
    fleet['h1'].cgroups.host_mib = fleet['h2'].cgroups.host_mib = 100
    run(fleet, 'a', 0, host='h1')
    run(fleet, 'z', 10, host='h2')
    fleet['h4'].cgroups.host_mib = 412
    fleet.run(30)
    for lost in ('h1', 'h2'):
        die(fleet, lost)
        rows = fleet.tables.rows[HostRow]
        rows[lost] = replace(rows[lost], state='down', coordinator='h3', failover_epoch=1)
    fleet.run_until(lambda: fleet.row('z').owner != 'h2' and not fleet.row('z').move)
    fleet.run(40)
    assert (fleet.row('z').owner, fleet.row('a').owner) == ('h4', 'h1')
    assert 'no host can take it' in fleet['h3'].watcher.failover.pending['a']


def test_a_slow_target_does_not_delay_lower_priorities_forever(monkeypatch):
    fleet = Fleet(4)
    for host in fleet.hosts.values():
        host.engine.add_image(image_of('web:1'))
        host.cgroups.cores = 0.2
    run(fleet, 'a', 0, 0.05)
    run(fleet, 'b', 10, 0.2)
    fleet['h1'].cgroups.cores = 0.0
    fleet.run(10)
    backups = fleet['h2'].watcher.detector.backups()['h1']
    (slow,) = {'h2', 'h3', 'h4'} - set(backups)
    # The only host with room for b is alive, but its engine hangs.
    fleet[slow].cgroups.cores = 0.0
    fleet.run(30)

    def hangs():
        raise EngineUnavailable('The engine does not answer')

    monkeypatch.setattr(fleet[slow].engine, 'containers', hangs)
    monkeypatch.setattr(room, '_PATIENCE_S', 12.0)
    die(fleet, 'h1')
    fleet.run_until(lambda: fleet.row('b').move_to == slow)
    coordinator, looks = coordinator_of(fleet, 'h1').watcher.failover, []
    bring_on = coordinator._fail_over
    coordinator._fail_over = lambda hosts: looks.append(hosts) or bring_on(hosts)
    fleet.run(3)
    looks.clear()
    fleet.run(4)
    # The coordinator runs often while a container is being placed.
    assert len(looks) >= 3
    assert waits(fleet) == {'a': 'applications of priority 10 come first', 'b': 'it is moving to %s' % slow}
    fleet.run_until(lambda: fleet.row('a').owner != 'h1')
    assert fleet.row('b').move_to == slow
