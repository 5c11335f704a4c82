# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

from ansible_collections.ringfleet.core.plugins.module_utils.network.mesh.routes import published, routes
from ansible_collections.ringfleet.core.plugins.module_utils.model import WorkloadRow

SHOP = WorkloadRow('shop', owner='h1', ports=('80/tcp',))


def binding(port, address=''):
    return [{'HostIp': address, 'HostPort': port}]


def test_only_fixed_ports_on_all_addresses_count():
    bindings = {'80/tcp': binding('8080'), '53/udp': binding('53', '0.0.0.0'), '81/tcp': binding('81', '127.0.0.1'), '82/tcp': binding('82', '10.0.0.1'),
                '83/tcp': binding(''), '84/tcp': binding('0'), '85/tcp': binding('8500-8510'), '86/tcp': None}
    assert published({'HostConfig': {'PortBindings': bindings}}) == {'8080/tcp', '53/udp'}
    # Docker publishes no ports of a container on the network of its host.
    assert published({'HostConfig': {'PortBindings': bindings, 'NetworkMode': 'host'}}) == set()


def test_every_other_host_passes_connections_on_to_the_owner():
    assert routes([SHOP], 'h2', {}).to == {'80/tcp': 'h1'}
    assert routes([SHOP], 'h1', {}).to == {}


def test_a_copy_of_the_workload_gets_no_connections():
    assert routes([SHOP], 'h2', {'80/tcp': 'application shop'}).to == {'80/tcp': 'h1'}


def test_ports_of_others_on_this_host_are_left_alone():
    assert routes([SHOP], 'h2', {'80/tcp': 'another program'}).to == {}
    assert routes([SHOP], 'h2', {'80/tcp': 'application blog'}).to == {}
    assert routes([SHOP], 'h2', {'80/tcp': 'container shop'}).to == {}


def test_released_workloads_have_no_route():
    assert routes([WorkloadRow('shop', ports=('80/tcp',))], 'h2', {}).to == {}


def test_the_first_name_has_a_port_that_two_workloads_claimed_at_once():
    blog = WorkloadRow('blog', owner='h2', ports=('80/tcp',))
    assert [routes(rows, 'h3', {}).to for rows in ([SHOP, blog], [blog, SHOP])] == [{'80/tcp': 'h2'}] * 2


def test_connections_to_a_lost_host_wait_unless_the_port_has_another_user():
    assert routes([SHOP], 'h2', {}, lost={'h1'}).held == ('80/tcp',)
    assert routes([SHOP], 'h2', {'80/tcp': 'another program'}, lost={'h1'}).held == ()
    assert routes([SHOP], 'h2', {}, lost={'h3'}).held == ()
