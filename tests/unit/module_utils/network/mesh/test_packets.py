# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Real packets pass through real rulesets, in network namespaces that stand for two hosts and a client."""
from __future__ import annotations

import json
import os
import shutil
import subprocess
import sys

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.network.mesh import node_filter
from ansible_collections.ringfleet.core.plugins.module_utils.network.mesh.routes import Routes
from ansible_collections.ringfleet.core.plugins.module_utils.network.mesh.ruleset import LOCALHOST, REMOVE, ruleset
from lab.engine import install
from lab.namespaces import own_prefix

HOSTS = {'h1': ('10.213.99.1', 'fd99::1'), 'h2': ('10.213.99.2', 'fd99::2'), 'client': ('10.213.99.9', 'fd99::9')}
H1, H2 = HOSTS['h1'][0], HOSTS['h2'][0]
# Tests that run at the same time have networks of their own.
PREFIX = own_prefix('rflab-mesh')
# Answers every connection and datagram with the name of the host.
ANSWER = '''
import socket, sys, threading
name, port = sys.argv[1].encode(), int(sys.argv[2])
datagrams = socket.socket(socket.AF_INET6, socket.SOCK_DGRAM)
datagrams.bind(('', port))
streams = socket.create_server(('', port), family=socket.AF_INET6, dualstack_ipv6=True)
def answer():
    while True:
        datagrams.sendto(name, datagrams.recvfrom(9)[1])
threading.Thread(target=answer, daemon=True).start()
print('ready', flush=True)
while True:
    conn = streams.accept()[0]
    conn.sendall(name)
    conn.close()
'''
ASK = '''
import socket, sys
kind, address, port = sys.argv[1], sys.argv[2], int(sys.argv[3])
conn = socket.socket(socket.AF_INET6 if ':' in address else socket.AF_INET, socket.SOCK_DGRAM if kind == 'udp' else socket.SOCK_STREAM)
conn.settimeout(float(sys.argv[4]))
try:
    conn.connect((address, port))
    if kind == 'udp':
        conn.send(b'?')
    print(conn.recv(9).decode())
except OSError as exc:
    print(type(exc).__name__)
'''


def on(host, *argv, **options):
    return subprocess.run(['ip', 'netns', 'exec', PREFIX + host, *argv], check=True, text=True, capture_output=True, **options).stdout.strip()


def start(host, code, *argv, **options):
    """A Python program that runs on a host."""
    return subprocess.Popen(['ip', 'netns', 'exec', PREFIX + host, sys.executable, '-c', code, *argv], stdout=subprocess.PIPE, **options)


def ask(host, address, port, kind='tcp', timeout_s=2):
    return on(host, sys.executable, '-c', ASK, kind, address, str(port), str(timeout_s))


def tables(host, found, sources=('0.0.0.0/0', '::/0'), own=()):
    other = {'h1': 'h2', 'h2': 'h1'}[host]
    return ruleset(found, (*HOSTS[host], LOCALHOST), {other: HOSTS[other]}, sources, own)


def load(host, *found, own=()):
    on(host, 'nft', '-f', '-', input=REMOVE + tables(host, *found, own=own))


def localhost(host, *commands):
    """Run commands of the service that opens 127.0.0.1, and show the option of the kernel after each one."""
    module = 'ansible_collections.ringfleet.core.plugins.module_utils.network.mesh.localhost'
    steps = ['%s -m %s %s && cat /proc/sys/net/ipv4/conf/all/route_localnet' % (sys.executable, module, each) for each in commands]
    script = ' && '.join(('mount -t tmpfs tmpfs /run', 'mkdir /run/ringfleet-localhost', *steps))
    return on(host, 'sh', '-c', script, env=dict(os.environ, PYTHONPATH=os.environ['ANSIBLE_COLLECTIONS_PATH'])).split()


# A watcher that holds port 8080 until it reads a line, and then passes its connections on.
WATCHER = '''
import json, sys
from ansible_collections.ringfleet.core.plugins.module_utils.network.mesh.netfilter import Netfilter
held, released = json.loads(sys.stdin.readline())
netfilter = Netfilter()
netfilter.load(held)
netfilter.release(('8080/tcp', '8080/udp'))
print('ready', flush=True)
sys.stdin.readline()
netfilter.load(released)
netfilter.release(())
print('released', flush=True)
sys.stdin.readline()
netfilter.remove()
'''


@pytest.fixture(scope='module', autouse=True)
def nft():
    """The package nftables."""
    if not shutil.which('nft'):
        install('nftables')


@pytest.fixture
def network():
    """Both hosts answer on port 8080 with their name, and forward packets."""
    bridge, servers = PREFIX + 'br', []
    for host in (*HOSTS, 'br'):
        # Left by a run that was killed.
        subprocess.run(['ip', 'netns', 'del', PREFIX + host], check=False, capture_output=True)
    subprocess.run(['ip', 'netns', 'add', bridge], check=True)
    on('br', 'ip', 'link', 'add', 'br0', 'type', 'bridge')
    on('br', 'ip', 'link', 'set', 'br0', 'up')
    for host, addresses in HOSTS.items():
        subprocess.run(['ip', 'netns', 'add', PREFIX + host], check=True)
        on('br', 'ip', 'link', 'add', host, 'type', 'veth', 'peer', 'name', 'eth0', 'netns', PREFIX + host)
        on('br', 'ip', 'link', 'set', host, 'master', 'br0', 'up')
        for address, length in zip(addresses, ('24', '64')):
            # Without "nodad", an IPv6 address is usable only after a second.
            on(host, 'ip', 'address', 'add', '%s/%s' % (address, length), 'dev', 'eth0', 'nodad')
        on(host, 'ip', 'link', 'set', 'eth0', 'up')
        on(host, 'ip', 'link', 'set', 'lo', 'up')
        on(host, 'sysctl', '-q', 'net.ipv4.ip_forward=1', 'net.ipv6.conf.all.forwarding=1')
        if host != 'client':
            servers.append(start(host, ANSWER, host, '8080'))
            assert servers[-1].stdout.readline() == b'ready\n'
    yield
    for each in servers:
        each.kill()
        each.wait()
        each.stdout.close()
    for host in (*HOSTS, 'br'):
        subprocess.run(['ip', 'netns', 'del', PREFIX + host], check=True)


@pytest.mark.usefixtures('network')
def test_a_host_passes_connections_and_datagrams_on_to_the_owner():
    load('h1', Routes({'8080/tcp': 'h2', '8080/udp': 'h2'}))
    for address in HOSTS['h1']:
        assert [ask(host, address, 8080) for host in ('client', 'h1', 'h2')] == ['h2'] * 3
        assert ask('client', address, 8080, 'udp') == 'h2'
    assert ask('client', H2, 8080) == 'h2'
    on('h1', 'nft', '-f', '-', input=REMOVE)
    assert ask('client', H1, 8080) == 'h1'
    assert on('h1', 'nft', 'list', 'ruleset') == ''


@pytest.mark.usefixtures('network')
def test_connections_go_to_replicas_in_turn_and_are_passed_on_only_once():
    for host, other in (('h1', 'h2'), ('h2', 'h1')):
        load(host, Routes(spread={'8080/tcp': ('', other), '8080/udp': ('', other)}))
    for address in HOSTS['h1']:
        for host, kind in (('client', 'tcp'), ('client', 'udp'), ('h1', 'tcp')):
            assert [ask(host, address, 8080, kind) for _turn in range(4)] == ['h1', 'h2'] * 2


@pytest.mark.usefixtures('network')
def test_only_the_chosen_networks_are_served():
    load('h1', Routes({'8080/tcp': 'h2'}), ['10.213.99.2/32', '10.213.99.0/30'])
    assert (ask('client', H1, 8080), ask('h2', H1, 8080)) == ('h1', 'h2')


@pytest.mark.usefixtures('network')
def test_a_port_of_another_host_answers_at_localhost():
    load('h1', Routes({'8080/tcp': 'h2', '8080/udp': 'h2'}))
    assert localhost('h1', 'start') == ['1']
    assert [ask('h1', LOCALHOST, 8080, kind) for kind in ('tcp', 'udp')] == ['h2', 'h2']
    # Programs that listen only there keep their port.
    load('h1', Routes({'8080/tcp': 'h2'}, ('8080/tcp',)), own=['8080/tcp'])
    assert ask('h1', LOCALHOST, 8080) == 'h1'


@pytest.mark.usefixtures('network')
def test_nobody_else_reaches_localhost():
    on('client', 'ip', 'route', 'add', '127.0.0.9', 'via', H1)
    on('client', 'sysctl', '-q', 'net.ipv4.conf.all.route_localnet=1')
    on('h1', 'sysctl', '-q', 'net.ipv4.conf.all.route_localnet=1')
    assert ask('client', '127.0.0.9', 8080) == 'h1'
    on('h1', 'sysctl', '-q', 'net.ipv4.conf.all.route_localnet=0')
    assert localhost('h1', 'start') == ['1']
    assert ask('client', '127.0.0.9', 8080, timeout_s=0.5) in ('TimeoutError', 'timeout')


@pytest.mark.usefixtures('network')
def test_the_kernel_gets_its_option_back():
    assert localhost('h1', 'start', 'start', 'stop') == ['1', '1', '0']
    on('h1', 'sysctl', '-q', 'net.ipv4.conf.all.route_localnet=1')
    assert localhost('h1', 'start', 'stop') == ['1', '1']
    assert on('h1', 'nft', 'list', 'ruleset') == ''


@pytest.mark.usefixtures('network')
def test_held_connections_wait_until_the_port_is_released():
    load('h1', Routes({}, ('8080/tcp',)))
    assert ask('client', H1, 8080, timeout_s=0.5) in ('TimeoutError', 'timeout')
    waiting = start('client', ASK, 'tcp', H1, '8080', '20', env=dict(os.environ, PYTHONUNBUFFERED='1'))
    # The client has sent its first packet, which was dropped.
    while 'packets 0' in on('h1', 'nft', 'list', 'chain', 'ip', 'ringfleet', 'hold_from_outside'):
        assert waiting.poll() is None
    load('h1', Routes({'8080/tcp': 'h2'}))
    assert waiting.communicate()[0].strip() == b'h2'


@pytest.mark.usefixtures('network')
@pytest.mark.parametrize('kind, version', [
    ('tcp', 0), ('udp', 1), pytest.param('tcp', 1, marks=pytest.mark.extended), pytest.param('udp', 0, marks=pytest.mark.extended)])
def test_the_first_packet_of_a_held_connection_goes_on(kind, version):
    port, address = '8080/' + kind, HOSTS['h1'][version]
    held_and_released = [tables('h1', found) for found in (Routes({}, (port,)), Routes({port: 'h2'}))]
    watcher = start('h1', WATCHER, text=True, stdin=subprocess.PIPE, env=dict(os.environ, PYTHONPATH=os.environ['ANSIBLE_COLLECTIONS_PATH']))
    try:
        watcher.stdin.write(json.dumps(held_and_released) + '\n')
        watcher.stdin.flush()
        assert watcher.stdout.readline() == 'ready\n'
        client = start('client', ASK, kind, address, '8080', '20', text=True)
        while 'packets 0' in on('h1', 'nft', 'list', 'chain', 'ip6' if version else 'ip', 'ringfleet', 'hold_from_outside'):
            assert client.poll() is None
        # The client cannot repeat it.
        on('client', 'nft', 'table inet once { chain once { type filter hook output priority 0; tcp flags & (syn | ack) == syn drop; }; }')
        watcher.stdin.write('\n')
        watcher.stdin.flush()
        assert client.communicate()[0].strip() == 'h2'
        watcher.communicate('\n')
        assert 'NFQUEUE' not in on('h1', 'iptables-save')
    finally:
        watcher.kill()
        watcher.wait()


@pytest.mark.usefixtures('network')
def test_the_ring_node_of_a_host_that_has_left_is_refused_on_both_sides():
    # Port 8080 stands for the storage port, and then for the native port, where the host that has left may ask but needs a password.
    for ports, answer in (((8080, 1), 'ConnectionRefusedError'), ((1, 8080), 'h1')):
        on('h1', 'nft', '-f', '-', input=node_filter.rules(HOSTS['h2'], *ports))
        for mine, theirs in zip(HOSTS['h1'], HOSTS['h2']):
            assert (ask('h2', mine, 8080), ask('h1', theirs, 8080), ask('client', mine, 8080)) == (answer, 'ConnectionRefusedError', 'h1')
    on('h1', 'nft', '-f', '-', input=node_filter.rules((), 1, 8080))
    assert (ask('h1', H2, 8080), on('h1', 'nft', 'list', 'ruleset')) == ('h2', '')
