# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The first host of the inventory is shut down. It is in maintenance and not marked down, and playbooks join and drain the others: no host is special.

The tests run in this order and share one shutdown."""
from __future__ import annotations

import pytest

from integration.fleet import sh

EXCLUSIVE = 'it-waits-for-its-host'


def is_alive(seen):
    """Whether a host is alive and not in maintenance."""
    return seen['liveness']['status'] == 'alive' and not seen['maintenance_until']


def ring_node_pid(host):
    """The process ID of the ring node."""
    return host.sh('systemctl', 'show', '-p', 'MainPID', '--value', 'ringfleet-node.service')


def info(fleet, observer, host):
    """A host as another one sees it."""
    return next(each for each in fleet[observer].call('host.info')['hosts'] if each['host'] == host)


@pytest.fixture(scope='module')
def first_down(fleet):
    """The first host as the second one saw it before it was shut down. It starts again after the last test."""
    first = fleet[1].name
    before = info(fleet, 2, first)
    fleet[1].run(EXCLUSIVE, '--label', 'ringfleet.exclusive=true')
    fleet.wait_for_adoption(EXCLUSIVE)
    sh('docker', 'stop', '--time', '180', first)
    try:
        fleet.until(lambda: [each['host'] for each in fleet[2].call('host.info')['hosts'] if not is_alive(each)] == [first], '%s to be seen down' % first)
        yield before
    finally:
        # Does nothing if the last test has started it.
        start_again(fleet, first)
        fleet.remove(EXCLUSIVE)


def start_again(fleet, host):
    """Start a host and wait until all hosts see each other alive and none is in maintenance."""
    sh('docker', 'start', host)
    fleet.until(lambda: all(is_alive(each) for by in (1, 2, 3) for each in fleet[by].call('host.info')['hosts']), 'all to be alive again', 300)


def test_a_host_that_shuts_down_is_in_maintenance_and_not_marked_down(fleet, first_down):
    seen = fleet.until(lambda: [each for each in [info(fleet, 2, first_down['host'])] if each['liveness']['status'] == 'in maintenance'],
                       'the first host to be in maintenance')[0]
    assert seen['maintenance_s'] > 0
    assert (seen['state'], seen['generation']) == ('normal', first_down['generation'])


def test_an_exclusive_application_waits_for_it(fleet, first_down):
    fleet.until(lambda: info(fleet, 2, first_down['host'])['lease']['age_s'] > 45, 'its lease to be overdue')
    (row,) = fleet[2].call('workload.info', name=EXCLUSIVE)['workloads']
    assert (row['owner'], row['move']) == (first_down['host'], '')


def test_join_and_drain_work_while_the_first_host_is_down(fleet, name, first_down):
    last = fleet[3]
    last.run(name)
    fleet.until(lambda: any(each['name'] == name and each['spec_hash'] for each in fleet[2].call('workload.info')['workloads']), 'its adoption')
    code, output = fleet.playbook('join', '--limit', last.name)
    assert (code, fleet.changes(output)) == (0, {last.name: 0}), output

    target = ('-e', 'ringfleet_target=%s' % last.name)
    code, output = fleet.playbook('drain', *target)
    assert (code, '%s -> %s' % (name, fleet[2].name) in output) == (0, True), output
    assert fleet[2].inspect(name)['State']['Status'] == 'running'
    code, output = fleet.playbook('drain', *target)
    assert (code, fleet.changes(output)[fleet[2].name]) == (0, 0), output

    code, output = fleet.playbook('join', '--limit', last.name)
    assert code == 0, output
    assert {each['host']: each['state'] for each in fleet[2].call('host.info')['hosts']}[last.name] == 'normal'

    # No second node may stop while one is down, and a node would not start with another rack.
    second, before = fleet[2], ring_node_pid(fleet[2])
    code, output = fleet.playbook('join', '--limit', second.name, '-e', '{"member_heap": "330m"}')
    assert (code, 'is not restarted while other nodes are down' in output, ring_node_pid(second)) == (2, True, before), output
    code, output = fleet.playbook('join', '--limit', second.name, '-e', 'ringfleet_rack=r9')
    assert (code, "its ring node has the rack rack1 and would not start with r9" in output, ring_node_pid(second)) == (2, True, before), output
    # With its own settings the node keeps running.
    code, output = fleet.playbook('join', '--limit', second.name)
    assert (code, ring_node_pid(second)) == (0, before), output


def test_a_host_that_was_shut_down_returns_in_the_same_generation(fleet, first_down):
    start_again(fleet, first_down['host'])
    after = info(fleet, 2, first_down['host'])
    assert (after['state'], after['generation'], after['maintenance_until']) == ('normal', first_down['generation'], 0)
