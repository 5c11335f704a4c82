# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Random things happen to the hosts of a fleet, then one of them loses its power.

Every application that the fleet called safe comes back. Every other one was named, with a reason.
"""
from __future__ import annotations

import random
from collections.abc import Callable
from typing import Any

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.failover import obstacles
from simulator.fake_images import image_of
from simulator.fixtures.host_down import ALWAYS
from simulator.fixtures.project import up
from simulator.fleet import Fleet

SEEDS = 24
LIGHT = {'ringfleet.managed': 'true', 'simulator.cores': '0.01', 'simulator.memory': str(1 << 20)}


def _port(host: Any, chance: random.Random) -> None:
    port = '%d/tcp' % chance.randint(8001, 8004)
    (host.netfilter.programs.discard if chance.random() < 0.3 else host.netfilter.programs.add)(port)


def _container(host: Any, chance: random.Random) -> None:
    name = 'app%d' % chance.randint(1, 4)
    if all(each.name != name for each in host.engine.containers()):
        host.engine.run(name, 'other:1')


def _image(host: Any, chance: random.Random) -> None:
    name = 'web:%d' % chance.randint(1, 4)
    if all(each.image != name for each in host.engine.containers()):
        host.engine.images.pop(name, None)


def _image_returns(host: Any, chance: random.Random) -> None:
    host.engine.add_image(image_of('web:%d' % chance.randint(1, 4)))


def _network(host: Any, chance: random.Random) -> None:
    name = chance.choice(('office', 'lan'))
    if all(name not in each.networks for each in host.engine.containers()):
        host.engine.remove_network(name)


def _subnet(host: Any, chance: random.Random) -> None:
    host.engine.create_network({'Name': 'vpn', 'Driver': 'bridge', 'IPAM': {
        'Config': [{'Subnet': '10.%d.1.0/24' % chance.randint(5, 7)}]}})


def _file(host: Any, chance: random.Random) -> None:
    if all(each.name != 'shop-web-1' for each in host.engine.containers()):
        host.host_files.edit('/srv/shop/%s' % chance.choice(('.env', 'site.conf')), 'of ' + host.name)


def _address(host: Any, chance: random.Random) -> None:
    (host.netfilter.lacks.add if chance.random() < 0.7 else host.netfilter.lacks.discard)('10.0.0.9')


def _restart(host: Any, _chance: random.Random) -> None:
    host.boot()


ACTIONS: tuple[Callable[[Any, random.Random], None], ...] = (
    _port, _port, _container, _image, _image_returns, _network, _subnet, _file, _address, _restart)


def fleet_with_history(chance: random.Random) -> Fleet:
    fleet = Fleet(chance.randint(3, 5))
    for host in fleet.hosts.values():
        for number in range(1, 5):
            host.engine.add_image(image_of('web:%d' % number))
        host.engine.add_image(image_of('other:1'))
        host.engine.create_network({'Name': 'office', 'Driver': 'bridge', 'IPAM': {
            'Driver': 'default', 'Config': [{'Subnet': '10.5.0.0/16'}]}})
        host.engine.create_network({'Name': 'lan', 'Driver': 'macvlan'})
    for number in range(1, 5):
        address = chance.choice(('', '', '10.0.0.9'))
        bindings = {'80/tcp': [{'HostIp': address, 'HostPort': str(8000 + number)}]}
        fleet['h1'].engine.run(
            'app%d' % number, 'web:%d' % number, LIGHT, None, ALWAYS, PortBindings=bindings)
    fleet['h1'].host_files.edit('/srv/shop/site.conf', 'of the shop')
    up(fleet['h1'], {'web': ('web:1', '', {})}, network=chance.choice(('office', 'lan')))
    fleet.run(40)
    others = [host for name, host in fleet.hosts.items() if name != 'h1']
    for _each in range(chance.randint(2, 20 * len(others))):
        chance.choice(ACTIONS)(chance.choice(others), chance)
        fleet.run(chance.choice((0, 0, 0.5, 3)))
    # A port of another program counts after a minute, and everything is checked once a minute.
    fleet.run(150)
    return fleet


@pytest.mark.parametrize('seeds', [range(1, 4), pytest.param(range(4, SEEDS + 1), marks=pytest.mark.extended)], ids=str)
def test_what_is_called_safe_comes_back_and_the_rest_was_named(seeds: range, monkeypatch: pytest.MonkeyPatch) -> None:
    # A missing image is work under way until it is overdue.
    monkeypatch.setattr(obstacles, '_OVERDUE_S', 120)
    safe, named = 0, 0
    for seed in seeds:
        chance = random.Random(seed)
        fleet = fleet_with_history(chance)
        witness = fleet[chance.choice([name for name in fleet.hosts if name != 'h1'])]
        (plan,) = witness.call('failover.plan', hosts=['h1'])['hosts']
        waits = {each['name']: each['reason'] for each in plan['waits']}
        problems = ' '.join(witness.call('fleet.status')['problems'])
        assert [name for name in waits if name not in problems] == [], seed
        fleet['h1'].alive = False
        fleet.run(60)
        for name in ('app1', 'app2', 'app3', 'app4', 'shop'):
            owner = fleet.row(name).owner
            copy = 'shop-web-1' if name == 'shop' else name
            runs = owner != 'h1' and fleet[owner].engine.inspect(copy)['State']['Status'] == 'running'
            assert runs == (name not in waits), (seed, name, waits.get(name))
            safe, named = safe + runs, named + (not runs)
    assert safe and named
