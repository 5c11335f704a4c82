# Copyright (c) 2026, the ringfive.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Scenarios that need five hosts. The tests run in this order; each continues from the state that the one before left.

Two hosts join. A coordinator fails during a failover. A dead host is removed, returns and joins again. A host gets a new address. Two hosts leave."""
from __future__ import annotations

import json

import pytest
from chaos.ring import Ring, Unreadable
from integration.fleet import sh
from lab import hosts as lab_hosts
from lab import inventory


@pytest.fixture
def rows(five, tmp_path):
    """A function that returns {host: its row}, read with the plain driver, or {} while the ring does not answer."""
    ring = Ring([host.name for host in five.hosts], tmp_path)

    def read():
        try:
            return ring.rows('hosts', 'host')
        except Unreadable:
            return {}

    yield read
    ring.close()


def hosts_seen_by(member):
    """{host: the host as one member sees it}."""
    return {each['host']: each for each in member.call('host.info')['hosts']}


def replication_factor(host):
    """The replication factor of the ringfleet keyspace."""
    lines = host.sh('/opt/ringfleet/bin/ringfleet-nodetool', 'describecluster').splitlines()
    line = next(each for each in lines if each.strip().startswith('ringfleet '))
    return int(line.partition('dc1=')[2].partition('}')[0])


def ring_nodes(host):
    """{address: state such as "UN"} of the ring nodes, as ``nodetool status`` shows them."""
    lines = host.sh('/opt/ringfleet/bin/ringfleet-nodetool', 'status').splitlines()
    return {words[1]: words[0] for words in map(str.split, lines) if words and words[0] in ('UN', 'DN', 'UJ', 'UL', 'DL', 'UM', 'DM')}


def can_fail_over(host, *names):
    """Whether the fleet has adopted these containers and stored their specs."""
    return set(names) <= {each['name'] for each in host.call('workload.info')['workloads'] if each['owner'] and each['spec_hash']}


def all_healthy(fleet):
    """Whether every host sees all hosts alive and in state normal."""
    return all(each['state'] == 'normal' and each['liveness']['status'] == 'alive' for host in fleet.hosts for each in host.call('host.info')['hosts'])


def owner_of(host, name):
    """The owner of a container, '' during a move."""
    row = next(each for each in host.call('workload.info')['workloads'] if each['name'] == name)
    return '' if row['move'] else row['owner']


def test_a_ring_of_five_hosts_keeps_five_copies(five):
    assert set(ring_nodes(five[1]).values()) == {'UN'}
    assert (len(ring_nodes(five[1])), replication_factor(five[1])) == (5, 5)


def test_two_hosts_have_joined_without_a_restart_of_the_others(five, first_nodes):
    pids, before = first_nodes
    assert pids() == before


def test_another_host_completes_the_failover_if_the_coordinator_fails(five, rows):
    victim = five[5]
    names = ['it-five-%d' % number for number in range(1, 5)]
    for each in names:
        victim.run(each)
    dead = [victim]
    try:
        five.until(lambda: can_fail_over(five[1], *names), 'the fleet to store their specs')
        sh('docker', 'kill', victim.name)

        def coordinator():
            row = rows().get(victim.name, {})
            return row.get('state') == 'down' and row['coordinator']

        first = five.until(coordinator, 'a host to claim the failover')
        dead.append(next(host for host in five.hosts if host.name == first))
        sh('docker', 'kill', first)
        living = [host for host in five.hosts if host not in dead]
        for each in names:
            five.until(lambda each=each: owner_of(living[0], each) in {host.name for host in living}, '%s to run on a living host' % each, 240)
            assert sum(bool(host.inspect(each) and host.inspect(each)['State']['Running']) for host in living) == 1
        assert five.until(coordinator, 'a coordinator') in {host.name for host in living}
    finally:
        for host in dead:
            sh('docker', 'start', host.name)
        five.until(lambda: all_healthy(five), 'all hosts to be back', 300)
        five.remove(*names)


def test_a_dead_host_is_removed(five, name):
    victim = five[5]
    victim.run(name)
    five.until(lambda: can_fail_over(five[1], name), 'the fleet to store its spec')
    sh('docker', 'kill', victim.name)
    options = ('-e', 'ringfleet_target=%s' % victim.name, '-e', 'ringfleet_dead=true', '--limit', '!%s' % victim.name)
    five.until(lambda: owner_of(five[1], name) not in ('', victim.name), 'its failover', 180)
    code, output = five.playbook('exit', *options)
    assert code == 0, output
    assert hosts_seen_by(five[1])[victim.name]['state'] == 'left'
    assert (len(ring_nodes(five[1])), set(ring_nodes(five[1]).values()), replication_factor(five[1])) == (4, {'UN'}, 3)
    code, output = five.playbook('exit', *options)
    assert (code, set(five.changes(output).values())) == (0, {0}), output


def test_a_removed_host_stays_out_when_it_returns_until_it_joins_again(five):
    back = five[5]
    sh('docker', 'start', back.name)
    five.until(lambda: 'was removed from the ring' in back.sh('journalctl', '-b', '-u', 'ringfleet-node', check=False),
               'the ring node to refuse to start', 120)
    five.until(lambda: 'has left' in back.sh('ringfleet', 'status', check=False), 'its watcher to report that the host has left')
    assert (len(ring_nodes(five[1])), set(ring_nodes(five[1]).values())) == (4, {'UN'})
    code, output = five.playbook('join')
    assert code == 0, output
    five.until(lambda: all_healthy(five), 'all hosts to be members', 120)
    assert (len(ring_nodes(five[1])), set(ring_nodes(five[1]).values()), replication_factor(five[1])) == (5, {'UN'}, 5)


def test_join_changes_the_address_of_a_host(five, name):
    moved, address = five[4], lab_hosts.address(104)
    moved.run(name)
    five.until(lambda: can_fail_over(five[1], name), 'the fleet to store its spec')
    before = hosts_seen_by(five[1])[moved.name]['gossip']['host_id']
    sh('docker', 'network', 'disconnect', lab_hosts.NETWORK, moved.name)
    sh('docker', 'network', 'connect', '--ip', address, '--ip6', lab_hosts.address6(4), lab_hosts.NETWORK, moved.name)
    listed = json.loads(inventory.FILE.read_text(encoding='utf-8'))
    listed['ringfleet']['hosts'][moved.name]['ringfleet_address'] = address
    inventory.FILE.write_text(json.dumps(listed), encoding='utf-8')
    code, output = five.playbook('join')
    assert code == 0, output
    five.until(lambda: all_healthy(five), 'all hosts to be alive', 180)
    after = hosts_seen_by(five[1])[moved.name]
    assert (after['address'], after['gossip']['host_id']) == (address, before)
    assert (ring_nodes(five[1])[address], len(ring_nodes(five[1])), set(ring_nodes(five[1]).values())) == ('UN', 5, {'UN'})
    five.until(lambda: sum(state == 'running' for _host, state, _id in five.copies(name)) == 1, 'the container to run once')
    code, output = five.playbook('join')
    assert (code, set(five.changes(output).values())) == (0, {0}), output


def test_two_hosts_leave_a_ring_of_five(five, name):
    five[1].run(name)
    five.until(lambda: can_fail_over(five[1], name), 'the fleet to store its spec')
    five.move(name, five[4])
    for number in (5, 4):
        leaving = five[number].name
        code, output = five.playbook('exit', '-e', 'ringfleet_target=%s' % leaving, '-e', 'ringfleet_purge=%s' % (number == 4))
        assert code == 0, output
        assert hosts_seen_by(five[1])[leaving]['state'] == 'left'
        assert (len(ring_nodes(five[1])), set(ring_nodes(five[1]).values()), replication_factor(five[1])) == (number - 1, {'UN'}, 3)
    assert owner_of(five[1], name) in {host.name for host in five.hosts[:3]}
    assert five[4].sh('sh', '-c', 'ls -d /opt/ringfleet /etc/ringfleet /var/lib/ringfleet 2>/dev/null', check=False) == ''
