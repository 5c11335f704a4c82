# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A new version that is deployed on another host takes over the data of the old one."""

from __future__ import annotations

import re

import pytest
from simulator.fixtures.project_data import DATA, VOLUME, fleet_with_data, read, write
from simulator.fixtures.replacement import deploy, problem, running


@pytest.fixture
def fleet():
    """The project runs on h1 with its data."""
    return fleet_with_data()


def test_the_new_version_runs_with_the_data_of_the_old_one(fleet):
    write(fleet['h1'], 'row 2')
    assert deploy(fleet['h2']) == ''
    fleet.run(60)
    assert running(fleet) == {'h2': ['2']}
    assert read(fleet['h2']) == ['row 2'] * 2
    assert fleet.row('shop').owner == 'h2'


def test_on_a_host_that_the_application_has_left_it_says_what_to_do(fleet):
    fleet['h1'].call('move.ask', name='shop', target='h2')
    fleet.run_until(lambda: fleet.row('shop').owner == 'h2' and not fleet.open_moves())
    fleet.run(10)
    write(fleet['h2'], 'row 2')
    assert 'bring it back first: ringfleet move shop h1' in deploy(fleet['h1'])
    # If the image has the folder of the volume, Docker does not create this container.
    fleet['h1'].engine.remove('shop-db-1')
    fleet.run(60)
    assert running(fleet) == {'h2': ['1']}
    fleet['h1'].call('move.ask', name='shop', target='h1')
    fleet.run(60)
    assert (running(fleet), read(fleet['h1'])) == ({'h1': ['1']}, ['row 2'] * 2)


def test_what_the_new_version_wrote_before_is_kept(fleet):
    deploy(fleet['h2'])
    fleet.run(60)
    kept = fleet['h2'].call('cleanup.check')['data']
    (found,) = [each for each in kept if VOLUME in each['paths']]
    assert fleet['h2'].host_files.content[found['paths'][VOLUME] + '/rows'] == 'new'


def test_an_exclusive_application_never_runs_twice():
    fleet = fleet_with_data({'db': {'ringfleet.exclusive': 'true'}})
    fleet.run(20)
    write(fleet['h1'], 'row 2')
    deploy(fleet['h2'], **{'ringfleet.exclusive': 'true'})
    fleet.run(5)
    for _tick in range(200):
        fleet.run(0.5)
        assert len(running(fleet)) < 2
    assert (running(fleet), read(fleet['h2'])) == ({'h2': ['2']}, ['row 2'] * 2)


def renamed(**changes):
    """The services with other options for the database."""
    image, depends_on, options = DATA['db']
    return dict(
        DATA, db=(changes.pop('image', image), depends_on, {**options, **changes})
    )


@pytest.mark.parametrize(
    'services, reason',
    [
        (renamed(Binds=['shop_rows:/var/lib/db']), 'volume shop_rows'),
        (renamed(Binds=['shop_db:/data']), 'at|in'),
        (renamed(image='mariadb:11'), 'its data is that of db:1'),
        ({'db': DATA['db']}, 'it has no container shop-api-1, shop-web-1'),
    ],
)
def test_a_version_that_would_not_find_the_data_waits(fleet, services, reason):
    deploy(fleet['h2'], services=services)
    fleet.run(60)
    assert (running(fleet), read(fleet['h1'])) == ({'h1': ['1']}, ['row 1'] * 2)
    found = problem(fleet)
    assert re.search(reason, found)
    assert 'run "ringfleet move shop h2", and deploy again' in found


def test_another_version_of_the_same_database_may_have_the_data(fleet):
    deploy(fleet['h2'], services=renamed(image='registry:5000/team/db:2'))
    fleet.run(60)
    assert (running(fleet), read(fleet['h2'])) == ({'h2': ['2']}, ['row 1'] * 2)
