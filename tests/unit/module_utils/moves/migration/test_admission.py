# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Why a host declines a workload, and which of its stopped containers give way to a move."""
from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.admission import Capacity, reasons_to_decline
from ansible_collections.ringfleet.core.plugins.module_utils.model import MovePlan, Placement, WorkloadRow

MIB = 1 << 20
PLAN = MovePlan('m', 'web', 'h1', 'h2')
HERE = Capacity('h2', memory_free=100 * MIB, disk_free=500 * MIB, disk_reserve=100 * MIB, cpu_used=5.0, cpu_capacity=10.0)
NO_FILES = {'networks': [], 'external_networks': [], 'host_paths': {}, 'containers': [], 'volumes': [], 'data': [], 'files': ''}


@pytest.mark.parametrize('plan, here, reason', [
    ({'memory': 100 * MIB}, {}, ''),
    ({'memory': 101 * MIB}, {}, 'it needs 101 MiB of memory, 100 MiB are free and not reserved'),
    ({'data_size': 402 * MIB}, {}, 'its images and data need 402 MiB of disk, 400 MiB are free above the reserve'),
    ({'data_size': 2 * MIB}, {'disk_free': MIB}, 'its images and data need 2 MiB of disk, 0 MiB are free above the reserve'),
    ({'cpu': 1.9, 'trigger': 'rebalance'}, {}, ''),
    ({'cpu': 2.0, 'trigger': 'rebalance'}, {}, 'its CPU utilisation would rise to 70 %, the limit is 70 %'),
    ({'cpu': 2.0, 'trigger': 'rebalance'}, {'cpu_capacity': 0.0}, ''),
    ({'cpu': 9.0, 'trigger': 'asked'}, {}, ''),
    ({'cpu': 9.0, 'trigger': 'down'}, {}, ''),
    ({'ports': ('10.0.0.2:80/tcp',)}, {'ports': {'10.0.0.2:80/tcp': 'container blog'}}, 'port 80/tcp is taken on h2 by container blog'),
    ({'ports': ('10.0.0.2:80/tcp',)}, {'ports': {'127.0.0.1:80/tcp': 'container blog'}}, '')])
def test_a_host_admits_a_workload_up_to_the_limits_of_its_resources(plan, here, reason):
    assert '; '.join(reasons_to_decline(replace(PLAN, **plan), replace(HERE, **here))) == reason


def test_the_ports_of_running_containers_and_of_other_programs_are_taken(h2):
    h2.others.mesh.programs.return_value = ['22/tcp']
    h2.engine.run('dns', 'web:1', PortBindings={
        '53/udp': [{'HostIp': '', 'HostPort': '5353'}], '80/tcp': [{'HostIp': '127.0.0.1', 'HostPort': '81'}], '9/tcp': None})
    h2.engine.stop(h2.engine.run('stopped', 'web:1', PortBindings={'80/tcp': [{'HostIp': '', 'HostPort': '82'}]}), 1)
    assert h2.parts.admission.capacity([]).ports == {
        '0.0.0.0:22/tcp': 'another program', '0.0.0.0:5353/udp': 'container dns', '127.0.0.1:81/tcp': 'container dns'}


def image(digest='', name='web:2'):
    return {'images': {name: {'id': 'sha256:2', 'digest': digest, 'layers': ('sha256:layer',), 'architecture': '', 'size': 0}}}


@pytest.mark.parametrize('plan, reasons', [
    ({}, ['it would lose its network']),
    ({'mode': 'failover', 'ports': ('0.0.0.0:80/tcp',)}, []),
    ({'mode': 'failover', 'ports': ('10.0.0.1:80/tcp',)}, ['h2 has no address 10.0.0.1, on which a port is published: publish it on all addresses']),
    ({'mode': 'failover', **image()}, ['image web:2 is not on h2, and no registry has it: load it there']),
    ({'mode': 'failover', **image('web@sha256:2')}, []),
    ({'mode': 'failover', 'source_lives': True, **image()}, [])])
def test_a_host_declines_a_workload_whose_network_address_or_image_it_cannot_provide(ring, h2, plan, reasons):
    h2.others.shared_networks.cut_off.return_value = ['it would lose its network']
    h2.others.mesh.has_address.side_effect = lambda address: address == '0.0.0.0'
    assert h2.parts.admission.reasons_against(replace(PLAN, **plan), NO_FILES, []) == reasons


@pytest.mark.parametrize('name, is_stopped, is_placed, is_current, is_leftover', [
    ('web', True, True, False, True), ('blog', True, True, False, False), ('web', False, True, False, False), ('web', True, False, False, False),
    ('web', True, True, True, False)])
def test_a_leftover_copy_is_a_stopped_former_copy_that_the_fleet_placed_here(ring, h2, name, is_stopped, is_placed, is_current, is_leftover):
    ident = h2.engine.run(name, 'web:1')
    if is_stopped:
        h2.engine.stop(ident, 1)
    ring.store.put_placement(Placement('h2', 'web', ident if is_placed else 'another'))
    assert bool(h2.parts.admission.leftover_copies('web', ident if is_current else 'current')) == is_leftover


def test_only_the_stopped_containers_that_a_plan_names_give_way_to_a_new_version(h2):
    deployed, other = (h2.engine.run(name, 'web:1') for name in ('web', 'blog'))
    plan = replace(PLAN, replacement={'deployed': deployed})
    h2.engine.stop(other, 1)
    assert h2.parts.admission.deployed_copy(plan) == []
    h2.engine.stop(deployed, 1)
    assert [each.id for each in h2.parts.admission.deployed_copy(plan)] == [deployed]


def test_the_row_describes_the_new_version_after_a_replacement(h2):
    row = WorkloadRow('web', 'h2', instance=h2.engine.run('web', 'web:1', {'ringfleet.priority': '7'}), spec_hash='old', image='web:0')
    plan = replace(PLAN, spec_hash='new', replacement={'spec_hash': 'new'})
    assert h2.parts.admission.as_new_version(plan, row) == replace(row, spec_hash='new', image='web:1', priority=7, revision=1, data_since=1)
    assert h2.parts.admission.as_new_version(replace(plan, replacement={}), row) == row
    assert h2.parts.admission.as_new_version(plan, replace(row, owner='h3')).spec_hash == 'old'
    h2.engine.remove_running('web')
    assert h2.parts.admission.as_new_version(plan, row) == replace(row, spec_hash='new', revision=1, data_since=1)
