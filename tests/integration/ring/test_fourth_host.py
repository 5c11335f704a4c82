# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A fourth host joins a running fleet, receives a container, and leaves without a trace."""
from __future__ import annotations

import pytest
from lab import hosts, inventory

from integration.fleet import Host, sh


@pytest.fixture
def fourth(fleet):
    """A new host in the inventory, which is removed at the end."""
    names = hosts.up(4)
    inventory.write(names)
    yield Host(names[-1])
    sh('docker', 'rm', '-f', '-v', names[-1])
    known = fleet.until(lambda: fleet[1].call('host.info'), 'an answer without the fourth host')['hosts']
    if any(each['host'] == names[-1] and each['state'] != 'left' for each in known):
        # The test failed. Later tests need a fleet without a dead member.
        fleet.playbook('exit', '-e', 'ringfleet_target=%s' % names[-1], '-e', 'ringfleet_dead=true')
    inventory.write(names[:-1])


def ring_nodes(host):
    """{address: state such as "UN"}, as ``nodetool status`` shows them."""
    lines = map(str.split, host.sh('/opt/ringfleet/bin/ringfleet-nodetool', 'status').splitlines())
    return {words[1]: words[0] for words in lines if words and len(words[0]) == 2 and words[0][0] in 'UD'}


def ring_node_pid(host):
    return host.sh('systemctl', 'show', '-p', 'MainPID', '--value', 'ringfleet-node.service')


def test_a_fourth_host_joins_and_leaves(fleet, fourth, name):
    nodes = [ring_node_pid(host) for host in fleet.hosts]
    code, output = fleet.playbook('join')
    assert (code, [ring_node_pid(host) for host in fleet.hosts]) == (0, nodes), output
    assert list(ring_nodes(fleet[1]).values()) == ['UN'] * 4

    fleet[1].run(name)
    fleet.wait_for_adoption(name)
    fleet.until(lambda: fleet.row(name)['spec_hash'], 'its creation request to be stored')
    result = fleet[1].module('migrate', name=name, host=fourth.name)
    assert not result['failed'], result
    assert fourth.inspect(name)['State']['Running']

    code, output = fleet.playbook('exit', '-e', 'ringfleet_target=%s' % fourth.name, '-e', 'ringfleet_purge=true')
    assert code == 0, output
    fleet.assert_runs_once(name)
    assert list(ring_nodes(fleet[1]).values()) == ['UN'] * 3
    assert fourth.sh('sh', '-c', 'ls -d /opt/ringfleet /etc/ringfleet /var/lib/ringfleet 2>/dev/null', check=False) == ''
