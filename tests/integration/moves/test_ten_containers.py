# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ten containers with unusual options move to another host and back, and keep all their settings."""
from __future__ import annotations

import pytest

WEB_CHECK = ('--health-cmd', 'wget -q -O /dev/null http://127.0.0.1/', '--health-interval', '1s')
OPTIONS = {
    'quoting': ('-e', 'QUOTES=it\'s "quoted" & $odd \\ back', '-e', 'EMPTY=', '-e', 'LINES=one\ntwo', '--label', 'json={"a": "b"}'),
    'resolver': ('--dns-search', 'example.com', '--dns-option', 'ndots:2', '--oom-score-adj', '500'),
    'health': (*WEB_CHECK, '--health-retries', '5', '--health-timeout', '2s', '--label', 'ringfleet.mode=start-first'),
    'tmpfs': ('--tmpfs', '/scratch:size=1m,mode=1777', '--read-only', '--shm-size', '32m'),
    'port': ('-p', '8095:80', '-p', '127.0.0.1:8096:80', '--expose', '9000'),
    'restart': ('--restart', 'on-failure:7', '--stop-timeout', '3', '--stop-signal', 'SIGINT'),
    'user': ('--user', '1000:1000', '--workdir', '/tmp', '-e', 'PORT=8080', '--hostname', 'chosen'),
    'entrypoint': ('--entrypoint', '/bin/sh', '--init'),
    'logs': ('--log-opt', 'max-size=1m', '--log-opt', 'max-file=2', '--label', 'ringfleet.log.errors=10/m ERROR',
             '--label', 'ringfleet.mode=start-first', *WEB_CHECK),
    'kernel': ('--cap-drop', 'NET_RAW', '--cap-add', 'NET_ADMIN', '--ulimit', 'nofile=1024:2048', '--sysctl',
               'net.ipv4.ip_unprivileged_port_start=0', '--dns', '10.0.0.53', '--add-host', 'db:10.0.0.9',
               '--security-opt', 'no-new-privileges', '--group-add', '1000'),
}
COMMANDS = {'entrypoint': ('-c', 'trap "exit 0" TERM; while :; do sleep 1; done')}


def settings(inspected):
    """All of Config and HostConfig except what belongs to the instance."""
    config, host = dict(inspected['Config']), dict(inspected['HostConfig'])
    config['Labels'] = {key: value for key, value in config['Labels'].items() if key != 'ringfleet.move'}
    if config['Hostname'] == inspected['Id'][:12]:
        del config['Hostname']

    def without_empty(table):
        # Docker clients differ in whether they send an unset option as null, empty, false or not at all.
        return {key: value for key, value in table.items() if value not in (None, '', [], {}, False)}

    # Versions of Docker have two names for the default network, and lists of their own of the paths that they protect. ConsoleSize is the size of the
    # terminal from which the container was created.
    host['NetworkMode'] = host['NetworkMode'].replace('default', 'bridge')
    return without_empty(config), without_empty({key: value for key, value in host.items() if key not in ('ConsoleSize', 'MaskedPaths', 'ReadonlyPaths')})


@pytest.fixture(scope='module')
def ten(fleet):
    names = ['ten-%s' % option for option in OPTIONS]
    fleet.remove(*names)
    for option, arguments in OPTIONS.items():
        fleet[1].run('ten-%s' % option, *arguments, command=COMMANDS.get(option, ()))
    fleet.until(lambda: {each['name']: each['instance'] for each in fleet[1].call('workload.info')['workloads']
                         if each['name'] in names and each['owner'] == fleet[1].name}
                == {name: fleet[1].inspect(name)['Id'] for name in names}, 'adoption of the ten containers', 60)
    before = {name: settings(fleet[1].inspect(name)) for name in names}
    yield names, before
    fleet.remove(*names)


def test_settings_are_the_same_after_a_move_there_and_back(fleet, ten):
    names, before = ten
    epoch = fleet.row('ten-port')['epoch']
    for source, target in ((fleet[1], fleet[2]), (fleet[2], fleet[1])):
        moves = {name: fleet[3].call('move.ask', name=name, target=target.name, by='test')['id'] for name in names}
        for name, ident in moves.items():
            move = fleet.wait_for_move(ident)
            assert move['outcome'] == 'done', (name, move)
        for name in names:
            assert source.inspect(name) is None
            assert settings(target.inspect(name)) == before[name], name
            fleet.assert_runs_once(name)
    assert fleet.row('ten-port')['epoch'] == epoch + 2
    assert 'rflab-web' in fleet[1].sh('python3', '-c', 'import urllib.request as u; print(u.urlopen("http://127.0.0.1:8095/").read())')
