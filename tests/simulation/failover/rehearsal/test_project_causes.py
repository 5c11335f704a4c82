# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What is in the way of a Compose project on other hosts: what the fleet puts right by itself, and
what it shows."""
from __future__ import annotations

from typing import Any

import pytest
from simulator.fake_images import image_of
from simulator.fixtures.forecast import would_wait
from simulator.fixtures.project import up
from simulator.fleet import Fleet

WEB: dict[str, tuple[str, str, dict[str, Any]]] = {'web': ('web:1', '', {})}
SUBNET = {'Driver': 'default', 'Config': [{'Subnet': '10.5.0.0/16'}]}
ADDRESS = {'PortBindings': {'80/tcp': [{'HostIp': '10.0.0.1', 'HostPort': '8080'}]}}


def fleet_with(network: str = '', services: Any = None, **networks: Any) -> Fleet:
    """A fleet with the project ``shop`` on h1. ``networks``: those that all hosts have."""
    fleet = Fleet()
    for host in fleet.hosts.values():
        host.engine.add_image(image_of('web:1'))
        for name, options in networks.items():
            host.engine.create_network(dict({'Name': name, 'Driver': 'bridge'}, **options))
    up(fleet['h1'], services or WEB, network=network)
    return fleet


def assert_it_fails_over(fleet: Fleet) -> None:
    fleet['h1'].alive = False
    fleet.run_until(lambda: any(state == 'running' for host, state, _id in fleet.copies('shop-web-1')
                                if host != 'h1'), 60)


def test_a_network_that_was_pruned_is_created_again() -> None:
    fleet = fleet_with('office', office={'Options': {'com.docker.network.bridge.name': 'br1'}})
    for name in ('h2', 'h3'):
        fleet[name].engine.remove_network('office')
    fleet.run(90)
    assert would_wait(fleet) == ''
    assert_it_fails_over(fleet)
    there = fleet[fleet.row('shop').owner].engine.networks()['office']
    assert there['Options'] == {'com.docker.network.bridge.name': 'br1'}


def test_a_network_that_cannot_be_created_again_is_shown() -> None:
    fleet = fleet_with('lan', lan={'Driver': 'macvlan'})
    for name in ('h2', 'h3'):
        fleet[name].engine.remove_network('lan')
    fleet.run(90)
    assert 'external network lan is not on h2: create it there first' in would_wait(fleet)


def test_a_subnet_that_is_taken_is_shown_until_it_is_free() -> None:
    fleet = fleet_with('office', office={'IPAM': SUBNET})
    for name in ('h2', 'h3'):
        fleet[name].engine.remove_network('office')
        fleet[name].engine.create_network({'Name': 'vpn', 'Driver': 'bridge', 'IPAM': {
            'Config': [{'Subnet': '10.5.1.0/24'}]}})
    fleet.run(90)
    assert ('network office cannot be created on h2: its subnet 10.5.0.0/16 is used by network vpn'
            in would_wait(fleet))
    fleet['h2'].engine.remove_network('vpn')
    fleet.run(10)
    assert would_wait(fleet) == ''
    assert_it_fails_over(fleet)


def test_an_address_of_one_host_is_shown() -> None:
    fleet = fleet_with(services={'web': ('web:1', '', ADDRESS)})
    for name in ('h2', 'h3'):
        fleet[name].netfilter.lacks.add('10.0.0.1')
    fleet.run(90)
    assert 'h2 has no address 10.0.0.1, on which a port is published' in would_wait(fleet)


@pytest.mark.parametrize('name', ['.env', 'site.conf'])
def test_a_differing_file_is_put_aside(name: str) -> None:
    fleet = fleet_with()
    for host in fleet.hosts.values():
        host.host_files.edit('/srv/shop/%s' % name, 'NODE=%s' % host.name)
    fleet.run(120)
    assert would_wait(fleet) == ''
    assert_it_fails_over(fleet)
    owner = fleet.row('shop').owner
    content = fleet[owner].host_files.content
    assert content['/srv/shop/%s' % name] == 'NODE=h1'
    assert [text for path, text in content.items() if path.startswith('/srv/shop/.%s.ringfleet-' % name)] == ['NODE=%s' % owner]


@pytest.mark.parametrize('name', ['.env', 'site.conf'])
def test_a_differing_file_that_another_application_mounts_is_never_touched(name: str) -> None:
    fleet, path = fleet_with(), '/srv/shop/%s' % name
    for host in fleet.hosts.values():
        host.host_files.edit(path, 'NODE=%s' % host.name)
    for host in ('h2', 'h3'):
        fleet[host].engine.add_image(image_of('other:1'))
        fleet[host].engine.run('other', 'other:1', {}, Binds=['%s:/etc/site:ro' % path])
    fleet.run(120)
    assert '/srv/shop on h2 has other content: 1 file differs' in would_wait(fleet)
