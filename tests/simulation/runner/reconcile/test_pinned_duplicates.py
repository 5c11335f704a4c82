# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A project that cannot move is protected from a second deployment like any other."""

from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import StateRefused
from simulator.fixtures.project import states, up
from simulator.fleet import Fleet

PROXY = ('web:1', '', {'Binds': ['/var/run/docker.sock:/var/run/docker.sock:ro']})
WITH_VOLUME = {'db': ('db:1', '', {'Binds': ['shop_db:/var/lib/db']}), 'proxy': PROXY}
WITH_FOLDER = {'app': ('web:1', '', {'Binds': ['/srv/shop/data:/data']}), 'proxy': PROXY}


def test_a_second_empty_database_is_stopped():
    """Clients would write to both."""
    fleet = Fleet()
    up(fleet['h1'], WITH_VOLUME)
    fleet.run(30)
    up(fleet['h2'], WITH_VOLUME)
    fleet.run(90)
    assert states(fleet['h2'])['shop-db-1'] != 'running', {name: states(host) for name, host in fleet.hosts.items()}


def test_a_deployment_with_an_empty_folder_does_not_replace_the_one_with_data():
    """The new version writes only when a user does something."""
    fleet, labels = Fleet(), {'app': {'ringfleet.on_conflict': 'replace'}}
    for name in ('h1', 'h2'):
        fleet[name].host_files.edit('/srv/shop/data/.gitkeep', '')
    up(fleet['h1'], WITH_FOLDER, labels)
    fleet.run(20)
    fleet['h1'].host_files.write('/srv/shop/data/orders', 'all orders')
    fleet.run(30)
    up(fleet['h2'], WITH_FOLDER, labels)
    fleet.run(90)
    owner = fleet[fleet.row('shop').owner]
    assert '/srv/shop/data/orders' in owner.host_files.content, 'it runs on %s without data; h1: %s; %s' % (
        owner.name, states(fleet['h1']), owner.call('fleet.status', accept=['shop'])['headline'])


def test_ringfleet_compose_does_not_act_on_another_project_of_the_same_name():
    """Otherwise "up" or "down -v" for the blog acts on the shop."""
    fleet = Fleet()
    up(fleet['h1'], WITH_VOLUME, project='docker', folder='/srv/shop/docker')
    fleet.run(30)
    with pytest.raises(StateRefused, match='has another project named docker'):
        fleet['h2'].call('compose.place', name='docker', folder='/srv/blog/docker')


def test_an_agent_without_data_keeps_running_on_each_host():
    fleet = Fleet()
    for name in ('h1', 'h2'):
        up(fleet[name], {'agent': ('web:1', '', {'Binds': ['/var/run/docker.sock:/var/run/docker.sock']})})
        fleet.run(30)
    assert states(fleet['h1']) == states(fleet['h2']) == {'shop-agent-1': 'running'}
