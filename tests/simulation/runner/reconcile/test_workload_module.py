# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The module ``container``: how it selects containers, and what it returns."""
from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import AdoptionRefused, UnknownWorkload, UnknownMove
from ansible_collections.ringfleet.core.plugins.modules.workload import workload
from simulator.fixtures.adoption import MANAGED, fleet_of_three, set_state, run

SHOP = {'com.docker.compose.project': 'shop'}


@pytest.fixture
def fleet():
    return fleet_of_three()


def test_a_project_is_released_and_handed_over_by_its_name(fleet):
    run(fleet, 'h1', 'shop-web', dict(MANAGED, **SHOP))
    run(fleet, 'h2', 'other')
    assert set_state(fleet, 'h3', 'released', name='shop') == [('shop', 'h1', True, '')]
    fleet.run(5)
    assert {name: fleet.row(name).owner for name in ('shop', 'other')} == {'shop': '', 'other': 'h2'}
    assert set_state(fleet, 'h3', 'managed', name='shop') == [('shop', 'h1', True, '')]


def test_a_pattern_matches_containers_on_all_hosts(fleet):
    run(fleet, 'h1', 'a-web')
    run(fleet, 'h2', 'b-web')
    run(fleet, 'h3', 'a-db')
    assert set_state(fleet, 'h3', 'released', pattern='*-web') == [('a-web', 'h1', True, ''), ('b-web', 'h2', True, '')]
    assert fleet.row('a-db').owner == 'h3'
    assert set_state(fleet, 'h3', 'released', pattern='nothing*') == []


def test_a_request_expires_if_its_host_does_not_answer(fleet):
    run(fleet, 'h1')
    fleet['h1'].up = False
    result = fleet['h2'].call('workload.set', state='released', name='web', wait_s=5)
    fleet.run(10)
    assert fleet['h2'].call('workload.outcomes', asked=result['asked']) == {'outcomes': [], 'silent': result['asked']}
    fleet['h1'].up = True
    fleet.run(5)
    ((outcome,), silent) = fleet['h2'].call('workload.outcomes', asked=result['asked']).values()
    assert (silent, 'has expired' in outcome['refused']) == ({}, True)
    assert fleet.row('web').owner == 'h1'
    with pytest.raises(UnknownMove):
        fleet['h2'].call('move.info', id=next(iter(result['asked'])))


class Module:
    """The parts of AnsibleModule that the module uses."""

    def __init__(self, check_mode, **params):
        self.check_mode = check_mode
        self.params = dict({'name': None, 'pattern': None, 'state': 'managed', 'timeout': 5}, **params)

    def fail_json(self, **result):
        raise SystemExit(result)


class Client:
    """The client of a module, connected to a simulated host. Virtual time passes while it polls."""

    def __init__(self, fleet, host):
        self.fleet = fleet
        self.call = fleet[host].call

    def poll(self, until, method, timeout_s, **params):
        self.fleet.run(timeout_s)
        return self.call(method, **params)


def test_the_module_returns_the_changed_names_and_a_diff(fleet):
    run(fleet, 'h1', 'a-web')
    run(fleet, 'h2', 'b-web')
    for check_mode in (True, False):
        result = workload(Module(check_mode, pattern='*-web', state='released'), Client(fleet, 'h3'))
        assert (result['changed'], result['names']) == (True, ['a-web', 'b-web'])
        assert result['diff']['after'] == {'a-web': 'released', 'b-web': 'released'}
    again = workload(Module(False, pattern='*-web', state='released'), Client(fleet, 'h3'))
    assert (again['changed'], again['names'], again['diff']) == (False, [], {'before': {}, 'after': {}})
    back = workload(Module(False, name='a-web'), Client(fleet, 'h1'))
    assert back['names'] == ['a-web']
    same = workload(Module(False, name='a-web'), Client(fleet, 'h1'))
    assert (same['changed'], same['names'], [each['name'] for each in same['workloads']]) == (False, [], ['a-web'])


def test_the_module_fails_with_the_changes_made_and_the_hosts_that_did_not_answer(fleet):
    run(fleet, 'h1', 'a-web')
    run(fleet, 'h2', 'b-web')
    fleet['h2'].up = False
    with pytest.raises(SystemExit) as caught:
        workload(Module(False, pattern='*-web', state='released'), Client(fleet, 'h3'))
    (result,) = caught.value.args
    assert (result['changed'], result['names']) == (True, ['a-web'])
    assert 'h2 did not answer within 5 s' in result['msg']


@pytest.mark.parametrize('chosen', [{}, {'name': 'web', 'pattern': '*'}, {'name': 'web', 'state': 'gone'}])
def test_invalid_parameters_are_refused(fleet, chosen):
    with pytest.raises(AdoptionRefused):
        fleet['h1'].call('workload.set', **dict({'state': 'released'}, **chosen))


def test_an_unknown_name_is_refused(fleet):
    with pytest.raises(UnknownWorkload):
        fleet['h1'].call('workload.set', state='released', name='nobody')
