# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a mistaken "docker compose up" has left on another host must not take the project away from the host with its data.

The project has moved from h1 to h2. By habit, somebody runs "docker compose up -d" on another host. That fails at the placeholder, or the fleet stops
the duplicate. Both messages say: deploy on h2. So they deploy as they always do: "down", a pull or a build that takes over 30 s, "up -d".
Afterwards the database should run on h2 with its data. The fleet must not stop it, claim that the other host has its data, or start an empty one.
"""

from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineError
from simulator.fixtures.project import FOLDER, SHOP, states, up
from simulator.fleet import Fleet

ROWS = '/var/lib/docker/volumes/shop_db/_data/rows'
# The first service has the label ringfleet.managed, as in docs/deploy.md.
SERVICES = {'web': ('web:1', '', {}), 'db': ('db:1', '', dict(SHOP['db'][2], Binds=['shop_db:/var/lib/db']))}


def start_fails_on_h1(fleet):
    """Compose creates all containers. The database does not start."""
    fleet['h1'].engine.start = lambda _ident: None
    up(fleet['h1'], SERVICES)
    del fleet['h1'].engine.start
    with pytest.raises(EngineError, match='has moved to h2'):
        fleet['h1'].engine.start('shop-db-1')


def creation_fails_on_h1(fleet):
    """old_data/placeholders.py: with some images Docker does not even create the database. "The other containers of the project are there"."""
    start_fails_on_h1(fleet)
    fleet['h1'].engine.remove('shop-db-1')


def duplicate_is_stopped_on_h3(fleet):
    up(fleet['h3'], SERVICES)
    fleet['h3'].host_files.write(ROWS, 'empty')
    fleet.run_until(lambda: 'running' not in states(fleet['h3']).values())


def remove(host):
    for name in states(host):
        host.engine.remove_running(name)


def after_down(mistake):
    fleet = Fleet()
    fleet['h1'].host_files.write(ROWS, 'all customers')
    up(fleet['h1'], SERVICES)
    fleet.run(20)
    fleet['h1'].call('move.ask', name='shop', target='h2')
    fleet.run_until(lambda: fleet.row('shop').owner == 'h2' and not fleet.open_moves())
    fleet.run(70)
    mistake(fleet)
    fleet.run(60)
    remove(fleet['h2'])
    fleet.run(60)
    return fleet


def test_without_the_mistake_it_works():
    """A control, which passes."""
    fleet = after_down(lambda _fleet: None)
    up(fleet['h2'], SERVICES)
    fleet.run(60)
    assert (fleet.row('shop').owner, states(fleet['h2']).get('shop-db-1')) == ('h2', 'running')


@pytest.mark.parametrize('mistake', [start_fails_on_h1, creation_fails_on_h1, duplicate_is_stopped_on_h3])
def test_the_database_runs_after_docker_compose_up_on_its_host(mistake):
    fleet = after_down(mistake)
    up(fleet['h2'], SERVICES)
    fleet.run(60)
    assert (fleet.row('shop').owner, states(fleet['h2']).get('shop-db-1')) == ('h2', 'running'), (
        fleet['h2'].call('fleet.status', accept=['shop'])['problems'])


def test_ringfleet_compose_up_does_not_start_an_empty_database():
    fleet = after_down(start_fails_on_h1)
    host = fleet[fleet['h2'].call('compose.place', name='shop', folder=FOLDER)['host']]
    remove(host)
    up(host, SERVICES)
    fleet.run(120)
    assert host.host_files.content.get(ROWS) == 'all customers', 'typed on h2, it runs on %s without data: %s; %s' % (
        host.name, states(host), fleet['h2'].call('fleet.status', accept=['shop'])['headline'])
