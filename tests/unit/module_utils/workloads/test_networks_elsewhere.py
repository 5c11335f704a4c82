# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which networks can be created on another host, and what is in their way there."""

from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.workloads import networks

OWN = {'com.docker.compose.project': 'shop'}


def network(name='net', subnet='', **more):
    return {'Name': name, 'Driver': 'bridge', 'Labels': {}, 'IPAM': {'Config': [{'Subnet': subnet}]}, **more}


def conflicts(wanted, there):
    return networks.conflicts({'networks': [wanted], 'external_networks': [], 'containers': []}, {there['Name']: there}, 'h2')


def test_a_request_has_the_driver_and_its_options():
    request = networks.request_of(network(Driver='macvlan', Options={'parent': 'eth0'}), [])
    assert (request['Driver'], request['Options']) == ('macvlan', {'parent': 'eth0'})


@pytest.mark.parametrize('inspected, requested', [({}, {}), ({'EnableIPv4': True}, {}), ({'EnableIPv4': False}, {'EnableIPv4': False})])
def test_a_request_mentions_ipv4_only_if_it_is_off(inspected, requested):
    assert {key: value for key, value in networks.request_of(network(**inspected), []).items() if key == 'EnableIPv4'} == requested


@pytest.mark.parametrize('options, can_be_created', [
    ({'ConfigFrom': {'Network': ''}}, True), ({'ConfigFrom': {'Network': 'base'}}, False), ({'Driver': 'macvlan'}, False), ({'Labels': OWN}, False),
])
def test_only_plain_external_bridges_are_created_for_their_user(options, can_be_created):
    assert networks.can_be_created(network(**options), 'shop') == can_be_created


@pytest.mark.parametrize('labels, reasons', [(OWN, []), ({}, ['network net on h2 belongs to another project'])])
def test_a_project_uses_a_network_of_the_same_name_only_if_it_is_its_own(labels, reasons):
    assert conflicts(network(Labels=OWN), network(Labels=labels)) == reasons


@pytest.mark.parametrize('subnet, is_taken', [('10.1.2.0/24', True), ('10.1.2.1/24', True), ('10.2.0.0/16', False), ('fd00::/64', False)])
def test_a_subnet_must_not_overlap_with_one_of_the_new_host(subnet, is_taken):
    reason = 'network net cannot be created on h2: its subnet 10.1.0.0/16 is used by network blog there. Remove that network, or change a subnet'
    assert conflicts(network(subnet='10.1.0.0/16'), network('blog', subnet)) == [reason] * is_taken


def test_an_unsupported_option_of_its_own_network_keeps_a_project_on_its_host():
    assert networks.blocking_reasons([network(Labels=OWN, Ingress=True)], 'shop', {}, 'h1') == ['network net has the unsupported option Ingress']


@pytest.mark.parametrize('shared, fleet, stays', [
    (network(), {'connects': True}, False), (network(), {}, True),
    (network(Driver='macvlan'), {'connects': True}, True), (network('bridge'), {'connects': True}, True),
])
def test_a_workload_can_leave_its_neighbours_only_on_a_network_that_the_fleet_connects(shared, fleet, stays):
    reason = 'network %s is shared with container blog, which stays on h1' % shared['Name']
    assert networks.blocking_reasons([shared], 'shop', {shared['Name']: ['blog']}, 'h1', **fleet) == [reason] * stays


@pytest.mark.parametrize('endpoint, is_fixed', [({'IPAMConfig': {'IPv4Address': '10.1.0.5'}}, True), ({'IPAddress': '10.1.0.5'}, False), (None, False)])
def test_an_address_is_fixed_if_the_user_chose_it(endpoint, is_fixed):
    assert networks.has_fixed_address({'NetworkSettings': {'Networks': {'net': endpoint}}}) == is_fixed
