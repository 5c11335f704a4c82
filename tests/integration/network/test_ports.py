# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A published port answers on every host, also while its workload moves, and no other program loses its port."""
from __future__ import annotations

import contextlib
import http.client
import itertools
import socket
import threading

import pytest
from lab import hosts

PORTS = itertools.count(18080, 10)
# Longer than a stop-first move holds new connections, on the busiest machine.
CONNECT_S = 60


def ask(address, port):
    """The name of the container that answers at an address of the fleet. :raises OSError, http.client.HTTPException: nothing answered."""
    conn = http.client.HTTPConnection(address, port, CONNECT_S)
    try:
        conn.request('GET', '/cgi-bin/where')
        return conn.getresponse().read().decode().strip()
    finally:
        conn.close()


def addresses(fleet):
    """The IPv4 addresses of the hosts, the one that they share, and an IPv6 address."""
    return [*(hosts.address(number + 1) for number in range(len(fleet.hosts))), hosts.VIRTUAL_IP, hosts.address6(2)]


class Load:
    """A client for each address, outside of the fleet, that sends one request after the other.

    ``failed``: the errors. ``stale``: answers of a copy after its successor had answered.
    """

    def __init__(self, fleet, port):
        self.failed, self.stale = [], []
        # The copies that answered, in this order.
        self.copies = []
        self._port = port
        self._ending = threading.Event()
        self._clients = [threading.Thread(target=self._run, args=(address,)) for address in addresses(fleet)]

    def _run(self, address):
        while not self._ending.wait(0.05):
            newest = self.copies[-1:]
            try:
                copy = ask(address, self._port)
                if copy not in self.copies:
                    self.copies.append(copy)
                elif newest and self.copies.index(copy) < self.copies.index(newest[0]):
                    self.stale.append('%s: %s' % (address, copy))
            except (OSError, http.client.HTTPException) as exc:
                self.failed.append('%s: %r' % (address, exc))

    def __enter__(self):
        for each in self._clients:
            each.start()
        return self

    def __exit__(self, *_error):
        self._ending.set()
        for each in self._clients:
            each.join()


def wait_for_answers(fleet, name, where, port):
    """Wait until a workload answers at these addresses."""
    def answered():
        try:
            return {ask(address, port) for address in where} == {fleet.row(name)['instance'][:12]}
        except OSError:
            return False
    fleet.until(answered, 'an answer of %s at %s' % (name, ', '.join(where)))


@pytest.fixture
def port():
    """A port of its own for each test. A removed workload keeps its port for half a minute."""
    return next(PORTS)


@pytest.fixture
def workloads(fleet, name):
    """{name: port} of two workloads on the first host, one for each mode, that answer on all hosts."""
    for host in fleet.hosts:
        # As Docker does on a host that did not forward packets before.
        host.sh('sh', '-c', 'iptables -P FORWARD DROP; ip6tables -P FORWARD DROP')
    made = {'%s-%s' % (name, mode): next(PORTS) for mode in ('start-first', 'stop-first')}
    for each, port in made.items():
        fleet[1].run(each, '-p', '%d:80' % port, '--label', 'ringfleet.mode=%s' % each[len(name) + 1:])
    fleet.wait_for_adoption(*made)
    for each, port in made.items():
        wait_for_answers(fleet, each, addresses(fleet), port)
    yield made
    fleet.remove(*made)


def test_no_request_fails_while_workloads_move_and_a_host_is_drained(fleet, workloads):
    with contextlib.ExitStack() as stack:
        loads = {name: stack.enter_context(Load(fleet, port)) for name, port in workloads.items()}
        idents = [fleet[3].call('move.ask', name=name, target=fleet[2].name)['id'] for name in workloads]
        assert [fleet.wait_for_move(ident)['outcome'] for ident in idents] == ['done'] * 2
        # The rules stay while the watcher is restarted, and Docker keeps them when it starts.
        fleet[1].sh('systemctl', 'restart', 'docker')
        fleet[1].call('drain.start', host=fleet[2].name)
        fleet.until(lambda: any(each['step'] for each in fleet[1].call('drain.status', host=fleet[2].name)['under_way']), 'a move to start')
        fleet[2].sh('systemctl', 'kill', '-s', 'KILL', 'ringfleet-watcher')
        fleet.until(lambda: fleet[1].call('host.info', name=fleet[2].name)['hosts'][0]['state'] == 'drained', 'the end of the drain')
    fleet[2].call('host.join')
    assert {name: (load.failed, len(load.copies)) for name, load in loads.items()} == dict.fromkeys(workloads, ([], 3))
    # In a start-first move, both copies answer until all hosts know of the new one.
    assert [load.stale for name, load in loads.items() if name.endswith('stop-first')] == [[]]
    for name, port in workloads.items():
        wait_for_answers(fleet, name, addresses(fleet), port)


@pytest.fixture
def program(fleet, name, port):
    """A program on the second host that uses the port."""
    fleet[2].sh('systemd-run', '--unit', name, 'busybox', 'nc', '-ll', '-p', str(port), '-e', '/bin/echo', 'program')
    yield
    fleet[2].sh('systemctl', 'stop', name)


@pytest.mark.usefixtures('program')
def test_ports_of_others_are_left_alone(fleet, name, port):
    """A port on 127.0.0.1 stays there; a program and an unmanaged container of another host keep their port."""
    other = name + '-other'
    fleet[3].docker('run', '-d', '--name', other, '--label', 'rflab=it', '-p', '%d:80' % port, 'rflab-web:1')
    fleet[1].run(name, '-p', '%d:80' % port, '-p', '127.0.0.1:%d:80' % (port + 1), '-p', '%d:80' % (port + 2))
    fleet.wait_for_adoption(name)
    wait_for_answers(fleet, name, [hosts.address(2)], port + 2)
    assert fleet[3].inspect(other)['Id'].startswith(ask(hosts.address(3), port))
    with pytest.raises(http.client.BadStatusLine, match='program'):
        ask(hosts.address(2), port)
    with pytest.raises(ConnectionRefusedError):
        ask(hosts.address(2), port + 1)
    shown = {each['port']: each['problem'] for each in fleet[2].call('port.info')['ports'] if each['name'] == name}
    assert shown == {'%d/tcp' % port: 'another program uses it on %s' % fleet[2].name, '%d/tcp' % (port + 2): ''}
    fleet.remove(other)


def test_a_port_answers_programs_and_containers_of_every_host(fleet, name, port):
    fleet[1].run(name, '-p', '%d:80' % port)
    fleet.wait_for_adoption(name)
    fleet.move(name, fleet[3])
    wait_for_answers(fleet, name, addresses(fleet), port)
    copy = fleet.row(name)['instance'][:12]
    for host in fleet.hosts:
        assert host.sh('curl', '-sS', 'http://127.0.0.1:%d/cgi-bin/where' % port).strip() == copy
        bridge = host.sh('ip', '-4', '-br', 'address', 'show', 'docker0').split()[2].partition('/')[0]
        asked = ('wget', '-qO-', 'http://%s:%d/cgi-bin/where' % (bridge, port))
        assert host.docker('run', '--rm', '--label', 'rflab=it', '--entrypoint', '/bin/busybox', 'rflab-web:1', *asked) == copy


@pytest.fixture
def free_ssh_port(fleet):
    """The port of ssh is free on the first host, as if its ssh server had another port. The test uses it there."""
    fleet[1].sh('systemctl', 'stop', 'ssh.socket', 'ssh.service', check=False)
    yield
    fleet[1].sh('systemctl', 'start', 'ssh.service')


def banner(address):
    """The first bytes that a server sends at the port of ssh."""
    with socket.create_connection((address, 22), CONNECT_S) as conn:
        return conn.recv(4)


@pytest.mark.usefixtures('free_ssh_port')
def test_the_port_of_ssh_is_never_passed_on(fleet, name, port):
    fleet[1].run(name, '-p', '22:80', '-p', '%d:80' % port)
    fleet.wait_for_adoption(name)
    wait_for_answers(fleet, name, addresses(fleet), port)
    assert ask(hosts.address(1), 22) == fleet.row(name)['instance'][:12]
    assert [banner(hosts.address(number)) for number in (2, 3)] == [b'SSH-'] * 2
