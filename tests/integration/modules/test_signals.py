# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Heartbeat and gossip are independent; load is reported per host; a restart of the watcher touches no container; access to the watcher is limited."""
from __future__ import annotations

import pytest


def host_info(fleet, observer, host):
    """One host as another one sees it."""
    return next(each for each in fleet[observer].call('host.info')['hosts'] if each['host'] == fleet[host].name)


def wait_for_status(fleet, observer, host, status):
    """Wait until ``observer`` sees ``host`` in this status, and return the host as it sees it."""
    def host_in_status():
        seen = host_info(fleet, observer, host)
        return seen if seen['liveness']['status'] == status else None
    return fleet.until(host_in_status, status)


def test_gossip_continues_while_the_watcher_is_stopped(fleet):
    fleet[2].sh('systemctl', 'stop', 'ringfleet-watcher')
    try:
        seen = wait_for_status(fleet, 1, 2, 'watcher down')
        assert seen['heartbeat']['age_s'] > seen['gossip']['age_s']
        heartbeat = seen['gossip']['heartbeat']
        fleet.until(lambda: host_info(fleet, 1, 2)['gossip']['heartbeat'] > heartbeat, 'gossip to advance')
        assert host_info(fleet, 1, 2)['heartbeat']['counter'] == seen['heartbeat']['counter']
    finally:
        fleet[2].sh('systemctl', 'start', 'ringfleet-watcher')
    wait_for_status(fleet, 1, 2, 'alive')


def test_heartbeats_continue_while_the_ring_node_is_stopped(fleet, name):
    fleet[2].run(name)
    fleet.wait_for_adoption(name)
    pid = fleet[2].inspect(name)['State']['Pid']
    fleet[2].sh('systemctl', 'kill', '-s', 'KILL', '--kill-whom=all', 'ringfleet-node')
    fleet[2].sh('systemctl', 'stop', 'ringfleet-node')
    try:
        seen = wait_for_status(fleet, 1, 2, 'ring node down')
        counter = seen['heartbeat']['counter']
        fleet.until(lambda: host_info(fleet, 1, 2)['heartbeat']['counter'] > counter + 2, 'the heartbeat to advance')
        assert fleet[2].inspect(name)['State']['Pid'] == pid
    finally:
        fleet[2].sh('systemctl', 'start', 'ringfleet-node')
    wait_for_status(fleet, 1, 2, 'alive')


def test_load_is_reported_only_for_the_busy_host(fleet, name):
    def cpu_used():
        return host_info(fleet, 3, 1)['load']['cpu_used']

    # The container must reach its limit, and be throttled, even if other processes use most of this machine.
    fleet[1].run(name, '--cpus', '0.2', '--entrypoint', '/bin/sh', command=('-c', 'while :; do :; done'))
    fleet.wait_for_adoption(name)

    def busy_report():
        reports = fleet[3].call('load.info', name=name)['hosts'][0]['workloads']
        return reports[0] if reports and reports[0]['cpu_used'] > 0.12 and reports[0]['cpu_throttled'] > 0.3 else None

    report = fleet.until(busy_report, 'the container to be throttled', 240)
    assert report['cpu_limit'] == pytest.approx(0.2, abs=0.01)
    assert report['memory_used'] > 0
    busy = fleet.until(lambda: [each for each in [cpu_used()] if each > 0.2], 'the load of h1 to include the container')[0]
    assert host_info(fleet, 3, 1)['load']['cpu_capacity'] == pytest.approx(1.0)
    assert not any(each['name'] == name for each in fleet[3].call('load.info', host=fleet[2].name)['hosts'][0]['workloads'])
    # Compared with the load afterwards, because that from before includes the work of the last test.
    fleet[1].docker('kill', name)
    fleet.until(lambda: cpu_used() < min(0.5, busy - 0.08), 'the load of h1 to fall')


def test_too_many_log_errors_are_reported(fleet, name):
    fleet[1].run(name, '--label', 'ringfleet.log.errors=3/m ERROR', '--entrypoint', '/bin/sh',
                 command=('-c', 'while :; do echo an ERROR; echo fine; sleep 1; done'))

    def report_with_errors():
        for each in fleet[2].call('load.info', host=fleet[1].name)['hosts'][0]['workloads']:
            if each['name'] == name and each['log_over']:
                return each
        return None

    report = fleet.until(report_with_errors, 'the log errors to be reported')
    assert report['log_errors'] > 3
    assert any('3/m ERROR' in text for text in report['findings'])


def test_a_restart_of_the_watcher_touches_no_container(fleet, name):
    fleet[1].run(name)
    fleet.wait_for_adoption(name)
    before, row = fleet[1].inspect(name)['State'], fleet.row(name)
    fleet[1].sh('systemctl', 'restart', 'ringfleet-watcher')
    fleet.until(lambda: fleet[1].call('watcher.status')['registered'], 'the watcher')
    # The watcher is registered before its first pass over the containers, which fills in the local status.
    fleet.until(lambda: fleet.row(name)['local_status'] == 'ours', 'the first pass')
    assert fleet[1].inspect(name)['State'] == before
    assert fleet.row(name) == row


def test_a_module_explains_what_to_check_if_the_watcher_is_down(fleet):
    fleet[3].sh('systemctl', 'stop', 'ringfleet-watcher')
    try:
        result = fleet[3].module('host_info')
        assert result['failed']
        assert 'The watcher is not running' in result['msg']
        assert 'journalctl -u ringfleet-watcher' in result['msg']
    finally:
        fleet[3].sh('systemctl', 'start', 'ringfleet-watcher')


def test_a_second_watcher_on_a_host_exits(fleet):
    output = fleet[1].sh('sh', '-c', '/opt/ringfleet/venv/bin/python -m ringfleet.watcher.main 2>&1; echo status $?', check=False)
    assert 'another watcher runs on this host' in output
    assert 'status 3' in output


def test_the_ssh_key_of_the_fleet_allows_only_one_command(fleet):
    output = fleet[1].sh('sh', '-c', 'ssh -i /etc/ringfleet/ssh/id_ed25519 -o BatchMode=yes -o StrictHostKeyChecking=no '
                         '-o UserKnownHostsFile=/dev/null ringfleet@%s id 2>&1; echo status $?' % host_info(fleet, 1, 2)['address'],
                         check=False)
    assert 'this key may only copy images and data' in output
    assert 'status 2' in output
    assert 'uid=' not in output


def test_the_guard_answers_probes_and_every_host_knows_the_route_times(fleet):
    code = 'from ringfleet.cluster.detector.probes import probe; p = probe("%s", 9043); print(p.host, p.error)' % host_info(fleet, 1, 2)['address']
    assert fleet[1].sh('/opt/ringfleet/venv/bin/python', '-c', code).split() == [fleet[2].name]
    assert fleet[2].sh('systemctl', 'show', '-p', 'User', '--value', 'ringfleet-guard').strip() == 'ringfleet'

    def all_measured():
        routes = fleet[3].call('host.info', name=fleet[1].name)['hosts'][0]['routes']
        return set(routes) == {fleet[2].name, fleet[3].name}

    fleet.until(all_measured, 'the route times of %s' % fleet[1].name)


def test_the_ringfleet_command_works_on_every_host(fleet, name):
    fleet[2].run(name)
    fleet.wait_for_adoption(name)
    output = fleet.until(lambda: fleet[1].sh('ringfleet', 'hosts'), 'healthy hosts')
    assert all(host.name in output for host in fleet.hosts)
    assert 'owner %s, epoch 1' % fleet[2].name in fleet[3].sh('ringfleet', 'why', name, '-o', 'wide')
    assert fleet[1].sh('sh', '-c', 'ringfleet why nobody-at-all; echo status $?').endswith('status 2\n')
