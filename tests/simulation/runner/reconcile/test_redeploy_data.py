# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A database is deployed on another host, with the label that lets deployments replace each other. Its data must not change by that."""
from __future__ import annotations

import pytest
from simulator.fake_images import image_of
from simulator.fixtures.project import SHOP, states, up
from simulator.fixtures.redeploy import REPLACE, status_and_problem
from simulator.fixtures.standby import fleet_with, read, state, write
from simulator.fleet import Fleet

BINDS = ['rows:/var/lib/db']


@pytest.fixture
def fleet():
    """A database with data on h1."""
    made = Fleet()
    for host in made.hosts.values():
        host.engine.add_image(image_of('db:1'))
    write(made['h1'], 'all customers')
    made['h1'].engine.run('db', 'db:1', REPLACE, Binds=BINDS)
    made.run_until(lambda: made.row('db') is not None)
    made.run(10)
    return made


def test_a_new_database_gets_the_data_of_the_one_that_it_replaces(fleet):
    fleet['h2'].engine.run('db', 'db:1', REPLACE, Binds=BINDS)
    fleet.run(60)
    assert (fleet.row('db').owner, read(fleet['h2']), state(fleet['h2'])) == ('h2', 'all customers', 'running')
    assert fleet['h1'].engine.containers() == []


def test_the_standby_copies_keep_the_data_of_a_database_that_is_replaced():
    fleet = fleet_with(**REPLACE)
    fleet['h2'].engine.run('db', 'db:1', {**REPLACE, 'ringfleet.standby': '5m'}, Binds=BINDS)
    fleet.run(700)
    assert (fleet.row('db').owner, read(fleet['h2']), state(fleet['h2'])) == ('h2', 'row 1', 'running')
    found = fleet['h2'].call('standby.info')['copies']
    assert {each['host']: fleet[each['host']].host_files.content[each['folder'] + '/volume rows/rows'] for each in found} == {'h1': 'row 1', 'h3': 'row 1'}


def test_a_version_without_data_does_not_replace_one_with_data(fleet):
    fleet['h2'].engine.run('db', 'db:1', REPLACE)
    fleet.run(60)
    assert (fleet.row('db').owner, state(fleet['h1'])) == ('h1', 'running')
    assert 'ringfleet move db' in status_and_problem(fleet, 'h2', 'db')[1]


@pytest.mark.parametrize('label', ['refuse', 'replace'])
def test_projects_of_the_same_name_in_different_folders_both_run_on(label):
    """Compose names a project after its folder, and both folders are called "shop"."""
    fleet, labels = Fleet(), {'db': {'ringfleet.on_conflict': label}}
    services = {'db': ('db:1', '', dict(SHOP['db'][2], Binds=['shop_db:/var/lib/db']))}
    up(fleet['h1'], services, labels)
    fleet.run_until(lambda: fleet.row('shop') is not None)
    fleet.run(10)
    up(fleet['h2'], services, labels, folder='/home/anna/shop')
    fleet.run(60)
    assert [set(states(fleet[name]).values()) for name in ('h1', 'h2')] == [{'running'}] * 2
    assert fleet.row('shop').owner == 'h1'
    problem = status_and_problem(fleet, 'h2', 'shop')[1]
    assert 'its Compose file is in /srv/shop, that of this one in /home/anna/shop' in problem
    assert 'with "name:" in its Compose file' in problem
