# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whatever blocks a drain is shown with a remedy. A drain that is impossible is refused."""
from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import DrainRefused, StateRefused, UnknownHost
from simulator.fixtures.drain import MANAGED, NAMES, drain, wait_until_drained, filled, host_row, status
from simulator.fixtures.host_down import die, fleet_of


@pytest.fixture
def fleet():
    return filled()


def test_each_blocker_is_shown_with_a_remedy(fleet):
    fleet['h1'].engine.run('pinned', 'web:1', MANAGED, Privileged=True)
    fleet.run(10)
    fleet['h2'].call('lock.take', name='a', by='bob', reason='backup', for_s=7200)
    drain(fleet, deadline_s=120)
    fleet.run(200)
    result = status(fleet)
    blockers = {each['name']: each for each in result['blockers']}
    assert (result['state'], result['left'], result['deadline_s']) == ('leaving', ['a', 'pinned'], 0)
    assert blockers['pinned']['reason'].startswith('it cannot move (')
    assert blockers['a']['reason'].startswith('it is locked by bob (backup) until ')
    assert 'workload_lock' in blockers['a']['remedy']
    assert 'a stays (it is locked by bob' in fleet['h1'].watcher.loop.message
    # A new request continues the drain.
    fleet['h2'].call('lock.release', name='a', by='bob')
    assert drain(fleet)['changed']
    fleet.run_until(lambda: fleet.row('a').owner != 'h1')
    assert [each['name'] for each in status(fleet)['blockers']] == ['pinned']


def test_no_move_starts_after_the_deadline(fleet):
    fleet['h1'].settings['drain_parallel'] = 1
    fleet['h1'].boot()
    drain(fleet, deadline_s=2)
    fleet.run(200)
    result = status(fleet)
    assert 0 < len(result['left']) < 4
    assert {each['reason'] for each in result['blockers']} == {'the deadline passed before its move could start'}


def test_a_watcher_that_is_down_is_shown_as_a_blocker_at_once_and_at_the_deadline(fleet):
    fleet['h1'].up = False
    fleet.run(1)
    drain(fleet, deadline_s=60)
    fleet.run(10)
    result = status(fleet)
    assert [each['name'] for each in result['blockers']] == ['h1']
    assert 'its watcher has been silent for ' in result['blockers'][0]['reason']
    assert 'systemctl status ringfleet-watcher' in result['blockers'][0]['remedy']
    fleet.run(80)
    result = status(fleet)
    assert (result['ended'], result['state']) == (True, 'leaving')
    assert 'h1: its watcher has been silent for ' in result['failure']
    assert 'a, b, c, web: not moved before the deadline' in result['failure']
    fleet['h1'].up = True
    drain(fleet)
    wait_until_drained(fleet)
    assert status(fleet)['blockers'] == []


def test_a_container_without_room_elsewhere_moves_when_there_is_room(fleet):
    for name in ('h2', 'h3'):
        fleet[name].cgroups.cores = 0.4
    fleet.run(15)
    with pytest.raises(DrainRefused, match=r'no room for all applications of h1: application .* would rise to .*, the limit is 70 %'):
        drain(fleet)
    assert host_row(fleet).state == 'normal'
    assert drain(fleet, partial=True)['partial']
    fleet.run(30)
    assert {each['name'] for each in status(fleet)['blockers']} == set(NAMES)
    assert 'no host can take it' in status(fleet)['blockers'][0]['reason']
    fleet['h3'].cgroups.cores = 0.1
    wait_until_drained(fleet)


def test_a_target_that_declines_is_shown_and_another_one_is_tried(fleet):
    best = fleet['h2'].call('target.info', name='web')['target']
    for name in ('h2', 'h3'):
        fleet[name].engine.run('web', 'web:1')
    drain(fleet)
    fleet.run_until(lambda: any('a container named web already exists here' in each['reason'] or 'declined' in each['reason']
                                for each in status(fleet)['blockers']))
    fleet[best].engine.stop('web', 1)
    fleet[best].engine.remove('web')
    wait_until_drained(fleet)
    assert fleet.row('web').owner == best


def test_a_drain_that_is_impossible_is_refused_with_a_remedy(fleet):
    with pytest.raises(UnknownHost, match='No host h9'):
        drain(fleet, 'h9')
    with pytest.raises(DrainRefused, match='Choose a deadline from 1 s'):
        drain(fleet, deadline_s=0)
    die(fleet, 'h1')
    fleet.run_until(lambda: host_row(fleet).state == 'down')
    with pytest.raises(StateRefused, match='ringfleet_dead'):
        drain(fleet)


def test_the_last_host_cannot_be_drained():
    fleet = fleet_of(2)
    drain(fleet, 'h2', at='h1')
    fleet.run_until(lambda: host_row(fleet, 'h2').state == 'drained')
    with pytest.raises(DrainRefused, match='the last host'):
        drain(fleet)
