# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A project is deployed by habit on the host that it has left."""
from __future__ import annotations

import pytest
from simulator.fixtures.migration import settled
from simulator.fixtures.project import fleet_with_project, states, up

VOLUME = {'Type': 'volume', 'Name': 'data', 'Destination': '/data', 'RW': True}


@pytest.fixture
def fleet():
    """The project has moved from h1 to h2."""
    made = fleet_with_project()
    ident = made['h1'].call('move.ask', name='shop', target='h2')['id']
    made.run_until(settled(made, ident))
    made.run(5)
    return made


def deploy(fleet, mounts):
    """``docker compose up -d`` on h1, with these mounts in the database."""
    up(fleet['h1'])
    fleet['h1'].engine._box('shop-db-1')['Mounts'] = mounts
    fleet.run(15)
    return set(states(fleet['h1']).values()), fleet['h1'].call('workload.info')['problems']['shop']


def test_a_duplicate_with_data_is_stopped_and_kept(fleet):
    found, problem = deploy(fleet, [VOLUME])
    assert (found, problem) == ({'exited'}, 'Application shop was stopped here, because h2 owns it and has its data. Deploy on h2, and remove this copy')
    assert set(states(fleet['h2']).values()) == {'running'}
    assert fleet.row('shop').owner == 'h2'


def test_a_duplicate_without_data_is_only_reported(fleet):
    found, problem = deploy(fleet, [])
    assert (found, 'is a duplicate' in problem) == ({'running'}, True)


def test_a_container_that_existed_before_is_never_stopped(fleet):
    fleet['h3'].up = False
    up(fleet['h3'])
    fleet['h3'].engine._box('shop-db-1')['Mounts'] = [VOLUME]
    fleet['h3'].up = True
    fleet['h3'].boot()
    fleet.run(20)
    assert set(states(fleet['h3']).values()) == {'running'}


def test_a_database_that_its_user_moves_by_hand_is_not_stopped():
    fleet = fleet_with_project()
    for service in ('web', 'api', 'db'):
        fleet['h1'].engine.remove_running('shop-%s-1' % service)
    fleet.run(6)
    up(fleet['h2'])
    fleet['h2'].engine.create_volume({'Name': 'data', 'Driver': 'local', 'DriverOpts': {}, 'Labels': {}})
    fleet['h2'].engine._box('shop-db-1')['Mounts'] = [VOLUME]
    fleet.run_until(lambda: fleet.row('shop').owner == 'h2')
    fleet.run(10)
    assert set(states(fleet['h2']).values()) == {'running'}
    assert fleet.row('shop').desired_state == 'running'


def test_a_duplicate_that_was_deployed_while_the_watcher_restarted_is_stopped(fleet):
    fleet['h1'].up = False
    up(fleet['h1'])
    fleet['h1'].engine._box('shop-db-1')['Mounts'] = [VOLUME]
    fleet.run(10)
    fleet['h1'].up = True
    fleet['h1'].boot()
    fleet.run(60)
    assert set(states(fleet['h1']).values()) == {'exited'}
