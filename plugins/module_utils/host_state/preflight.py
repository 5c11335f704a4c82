# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# pylint: disable=ansible-bad-function  # run_command needs an AnsibleModule.
"""Checks whether a host can become or stay a member of the fleet, before anything is changed there."""
from __future__ import annotations

import glob
import json
import ipaddress
import os
import platform
import re
import shutil
import signal
import socket
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor

from .. import tunnel_range
from ..errors import RingfleetError
from ..version import PROTOCOL, VERSION
from . import sshd

ARCHITECTURES = ('x86_64', 'aarch64')
PYTHON = ((3, 10), (3, 14))
# Cassandra 5.0 is released for 17 and 11. Debian 13 has only 21, which works too.
JAVA = (17, 11, 21)
SYSTEMD = 247
# Docker 20.10.
DOCKER_API = (1, 41)
PROGRAMS = ('ip', 'ssh', 'ssh-keygen', 'sshd', 'tar', 'rsync', 'nft', 'conntrack', 'iptables', 'ss')
# The guard and all commands need these. Some builds of Python lack them, whatever their version.
FUNCTIONS = ((os, 'pidfd_open'), (os, 'memfd_create'), (signal, 'pidfd_send_signal'))
CONNECT_TIMEOUT_S = 3.0
# Connections to check at the same time. Each one to a host that is down takes the whole timeout.
PARALLEL = 32
NODE_UNIT = 'ringfleet-node.service'
_VERSION = r"VERSION = '(\d+)\.(\d+)\.(\d+)'"
_VARIABLES = {'datacenter': 'ringfleet_datacenter', 'rack': 'ringfleet_rack', 'tokens': 'member_tokens'}


def gather(wanted, root='/', watcher=None):
    """The facts of this host, without a judgement.

    :param wanted: the parameters of the module host_check. :param root: the folder in which the host's files are.
    :param watcher: an rpc.client.Client, needed for a witness.
    """
    def path(*parts):
        return os.path.join(root, *parts)

    data, node = path('var/lib/ringfleet/node'), wanted['node']
    running = (_output('systemctl', 'show', '-p', 'MainPID', '--value', NODE_UNIT) or '0') != '0'
    settings, rackdc = _json(path('etc/ringfleet/watcher.json')), _read(path('etc/ringfleet/node/cassandra-rackdc.properties'))
    program = ''.join(map(_read, glob.glob(path('opt/ringfleet/venv/lib/python*/site-packages/ringfleet/version.py'))))
    becomes_witness = wanted['witness'] and settings and settings.get('docker_url') != ''
    return {
        'hostname': socket.gethostname(),
        'system': _system(path('etc/os-release')),
        'architecture': platform.machine(),
        # The interpreter itself and not a virtual environment of Ansible, which may disappear.
        'python': {'executable': os.path.realpath(getattr(sys, '_base_executable', sys.executable)), 'series': '%d.%d' % sys.version_info[:2]},
        'python_lacks': ['%s.%s' % (module.__name__, name) for module, name in FUNCTIONS if not hasattr(module, name)],
        'lacks_wireguard': bool(wanted['tunnel_encryption_port']) and not _has_wireguard(path),
        'virtual_interface': interface_for(wanted['virtual_ip'], wanted['address'], _output('ip', '-o', 'address') or ''),
        'java': _java(path('usr/lib/jvm/*/bin/java')),
        'systemd': _numbers(r'^systemd (\d+)', _output('systemctl', '--version')) if os.path.isdir('/run/systemd/system') else None,
        'busybox': shutil.which('busybox') is not None,
        'restic': (_numbers(r'^restic (\d+)\.(\d+)', _output('restic', 'version')) or ()) >= (0, 17),
        'docker_command': shutil.which('docker') is not None,
        'docker_api': _numbers(r'^(\d+)\.(\d+)$', _output('docker', 'version', '--format', '{{.Server.APIVersion}}')),
        'applications': applications(watcher) if becomes_witness else '',
        'missing_programs': [name for name in (*PROGRAMS, *(['keepalived'] if wanted['virtual_ip'] and not wanted['witness'] else []),
                                               *(['wg'] if wanted['tunnel_encryption_port'] else [])) if not shutil.which(name)],
        **sshd.gather(wanted['address'], wanted.get('ssh_port', 0), wanted['peers'], root, _output),
        'limits_memory': _limits_memory(path('sys/fs/cgroup/cgroup.controllers')),
        'memory_mb': _memory_mb(),
        'disk_mb': _free_disk_mb(data),
        'addresses': addresses(),
        'routes': re.findall(r'^(?:local )?([0-9./]+) ', _output('ip', '-4', 'route', 'show', 'table', 'all') or '', re.M),
        'forwards_ipv6': _read(path('proc/sys/net/ipv6/conf/all/forwarding')).strip() == '1',
        'joined': os.path.exists(os.path.join(data, 'joined')),
        'has_data': bool(glob.glob(os.path.join(data, 'data/system/local-*'))),
        'node_running': running,
        'ring': node.get('ring'),
        'seeds': node.get('seeds', []),
        # What cannot be changed after a ring node has joined, None if unknown.
        'place': {'datacenter': _text(r'^dc=(.*)$', rackdc), 'rack': _text(r'^rack=(.*)$', rackdc), 'tokens': node.get('tokens')},
        'authority': _read(path('etc/ringfleet/tls/ca.pem')),
        'generation': _json(path('etc/ringfleet/secret.json')).get('generation', 0),
        'version': _numbers(_VERSION, program),
        'protocol': int(_text(r'^PROTOCOL = (\d+)', program) or 0) if program else PROTOCOL,
        'program': os.path.realpath(path('opt/ringfleet/venv')),
        'ports_in_use': [] if running else [port for port in wanted['own_ports'] if _connect(wanted['address'], port) == ''],
        'tunnel_port_in_use': _has_other_user(wanted['tunnel_port'], path('sys/class/net/ringfleet')),
        'tunnel_encryption_port_in_use': _has_other_user(wanted['tunnel_encryption_port'], path('sys/class/net/ringfleet-wg')),
        'unreachable': _unreachable(wanted['peers'], wanted['peer_ports']),
    }


def addresses():
    """{address: its network interface} of this host."""
    return {address: interface for interface, address in re.findall(r'^\d+: (\S+) +inet6? ([0-9a-f.:]+)/', _output('ip', '-o', 'address') or '', re.M)}


def interface_for(virtual_ip, own, listing):
    """The interface whose subnet contains the virtual address, or ''. Pure.

    :param own: the address of this host, whose interface wins a tie. :param listing: the output of "ip -o address".
    """
    try:
        virtual = ipaddress.ip_interface(virtual_ip).ip
    except ValueError:
        # There is none, or the watcher's check of its settings refuses it.
        return ''
    found = [(name, ipaddress.ip_interface(text)) for name, text in re.findall(r'^\d+: (\S+) +inet6? ([0-9a-f.:]+/\d+)', listing, re.M)]
    # The virtual address itself may be on the wrong interface.
    fitting = [(each.network.prefixlen, str(each.ip) == own, name) for name, each in found if virtual in each.network and each.ip != virtual]
    return max(fitting)[2] if fitting else ''


def problems(facts, wanted):
    """Everything that keeps the host from being a member, each as one text with its remedy. Pure.

    :param facts: what gather() returned. :param wanted: the parameters of the module host_check.
    """
    return [*_system_problems(facts, wanted), *_program_problems(facts, wanted), *sshd.problems(facts), *_resource_problems(facts, wanted),
            *_ring_problems(facts, wanted), *_network_problems(facts, wanted)]


def warnings(facts, wanted):
    """What a user should know about a host that can be a member. Pure. Parameters as for problems()."""
    if _unknown_system(facts, wanted):
        supported = ', '.join('%s %s' % (name, '/'.join(versions)) for name, versions in sorted(wanted['systems'].items()))
        yield ('The operating system %s is not among those that are supported: %s. The drill at the end shows whether the fleet works here'
               % (_unknown_system(facts, wanted), supported))
    if facts['limits_memory'] is False and not wanted['witness']:
        yield ('The kernel has no memory controller, so the memory of containers is neither measured nor limited, and containers with a limit cannot '
               'move here. On Raspberry Pi OS, add cgroup_enable=memory to /boot/firmware/cmdline.txt and reboot')


def _unknown_system(facts, wanted):
    """Name and version of an operating system that is not supported, otherwise ''."""
    system, version = facts['system']
    return '' if version in wanted['systems'].get(system, ()) else '%s %s' % (system or '?', version or '?')


def _system_problems(facts, wanted):
    if _unknown_system(facts, wanted) and not facts['java']:
        yield 'there is no Java, and the playbook installs it only on supported systems. Install version %d, without a desktop' % JAVA[0]
    if facts['architecture'] not in ARCHITECTURES:
        yield 'the architecture %s is not supported. Use %s' % (facts['architecture'], ' or '.join(ARCHITECTURES))
    if not PYTHON[0] <= tuple(map(int, facts['python']['series'].split('.'))) <= PYTHON[1]:
        yield 'Python %s is not supported. Set ansible_python_interpreter to a Python from %s to %s' % (facts['python']['series'], *map(_dotted, PYTHON))
    elif facts['python_lacks']:
        yield ('this build of Python lacks %s, so the guard could not stop a container. Set ansible_python_interpreter to the Python of the system, '
               'such as /usr/bin/python3' % ', '.join(facts['python_lacks']))
    if facts['systemd'] is None:
        yield 'the host does not run systemd'
    elif facts['systemd'][0] < SYSTEMD:
        yield 'systemd %d is too old. Version %d or newer is required' % (facts['systemd'][0], SYSTEMD)


def _program_problems(facts, wanted):
    if wanted['witness']:
        # Their data would no longer belong to anything.
        if facts['joined'] and facts['applications']:
            yield 'a witness runs no applications, but %s. Drain the host first with "ringfleet drain", or remove ringfleet_witness' % facts['applications']
    elif facts['docker_api'] is None and not facts['docker_command']:
        yield 'there is no command docker. Install docker.io, and docker-cli if that is a separate package'
    elif facts['docker_api'] is None:
        yield 'the Docker engine does not answer. Run "systemctl status docker" to find the cause'
    elif tuple(facts['docker_api']) < DOCKER_API:
        yield 'the Docker engine is too old: its API has version %s, %s is required (Docker 20.10)' % (_dotted(facts['docker_api']), _dotted(DOCKER_API))
    if facts['missing_programs']:
        yield ('these programs are missing: %s. Install the packages conntrack, iproute2, iptables, nftables, openssh-client, openssh-server, rsync and tar%s%s'
               % (', '.join(facts['missing_programs']), ', and keepalived for ringfleet_virtual_ip' if 'keepalived' in facts['missing_programs'] else '',
                  ', and wireguard-tools for the encryption of the tunnel' if 'wg' in facts['missing_programs'] else ''))


def _resource_problems(facts, wanted):
    if facts['memory_mb'] < wanted['memory_mb']:
        yield 'the host has %d MiB of memory, but needs %d MiB (member_min_memory_mb)' % (facts['memory_mb'], wanted['memory_mb'])
    if facts['disk_mb'] < wanted['disk_mb']:
        yield 'only %d MiB of disk space are free below /var/lib, but %d MiB are needed (member_min_disk_mb)' % (facts['disk_mb'], wanted['disk_mb'])


def _ring_problems(facts, wanted):
    if facts['has_data'] and facts['ring'] not in (None, wanted['ring']):
        yield 'the host belongs to the ring %r, not to %r. Set ringfleet_ring, or remove the host from its ring first' % (facts['ring'], wanted['ring'])
    # If no member answers, the program on this host tells.
    protocol = wanted['protocol'] if wanted['protocol'] is not None else facts['protocol'] if facts['joined'] else PROTOCOL
    if protocol != PROTOCOL and wanted['membership'] != 'upgrading':
        yield ('the fleet does not work together with version %s of this collection. Use the version that the fleet runs%s'
               % (VERSION, ', or run the playbook ringfleet.core.upgrade first' if protocol < PROTOCOL else ''))
    if not facts['joined']:
        return
    yield from _other_keys(facts, wanted)
    for what, value in sorted(facts['place'].items()):
        if value is not None and value != str(wanted[what]):
            yield ('its ring node has the %s %s and would not start with %s. Keep %s (%s), or remove the host with the playbook exit and let it join again'
                   % (what, value, wanted[what], value, _VARIABLES[what]))
    if facts['version'] and tuple(facts['version']) > tuple(map(int, VERSION.split('.'))):
        yield 'it runs ringfleet.core %s, which is newer than this collection (%s). Use the newer collection' % (_dotted(facts['version']), VERSION)


def _network_problems(facts, wanted):
    for variable, address in (('ringfleet_address', wanted['address']), *(('ringfleet_more_addresses', each) for each in wanted['more_addresses'])):
        if address not in facts['addresses']:
            yield '%s is not an address of this host, which has %s. Correct %s' % (address, ', '.join(facts['addresses']), variable)
    if any(':' in address for address in wanted['more_addresses']) and not facts['forwards_ipv6']:
        yield ('the host does not forward IPv6 packets, so published ports would not answer on its IPv6 address. Set net.ipv6.conf.all.forwarding=1 with '
               'sysctl, and accept_ra=2 on interfaces that are configured by router advertisements')
    for port in facts['ports_in_use']:
        yield 'another program uses port %d of %s. Stop it, or choose another port' % (port, wanted['address'])
    if facts['tunnel_port_in_use']:
        yield 'another program uses port %d/udp. Choose another one for the tunnel (ringfleet_tunnel_port)' % wanted['tunnel_port']
    if tunnel_range.problem(wanted['tunnel_range']):
        yield 'ringfleet_tunnel_range %s' % tunnel_range.problem(wanted['tunnel_range'])
    elif wanted['tunnel_port']:
        for route in tunnel_range.overlapping(wanted['tunnel_range'], facts['routes'])[:1]:
            yield ('the host has a route to %s, which overlaps the range %s of the tunnel. Choose another one for all hosts (ringfleet_tunnel_range)'
                   % (route, wanted['tunnel_range']))
    if facts['lacks_wireguard']:
        yield ('the host cannot encrypt the tunnel: its kernel has no WireGuard. Install the kernel module wireguard, or the package wireguard-go, which '
               'needs /dev/net/tun. To send the traffic between hosts in plain text, set ringfleet_tunnel_encryption_port to 0 for all hosts')
    if facts['tunnel_encryption_port_in_use']:
        yield ('another program uses port %d/udp. Choose another one for the encryption of the tunnel (ringfleet_tunnel_encryption_port)'
               % wanted['tunnel_encryption_port'])
    # A member that is not part of this run may be down. That is no problem, unlike a firewall that blocks some of its ports.
    down = {peer for peer in set(wanted['peers']) - set(wanted['reachable'])
            if sum(each[0] == peer for each in facts['unreachable']) == len(wanted['peer_ports'])}
    for peer, port, why in facts['unreachable']:
        if peer not in down:
            yield 'port %d/tcp of %s (%s) cannot be reached from here: %s. Open it between the members' % (port, peer, wanted['peers'][peer], why)


def _output(*argv):
    """What a command prints, or None if it is missing or fails."""
    try:
        done = subprocess.run(argv, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, universal_newlines=True, timeout=20,
                              check=False)
    except (OSError, subprocess.TimeoutExpired):
        return None
    return done.stdout.strip() if done.returncode == 0 else None


def applications(watcher):
    """What keeps this host from being a witness, or ''. It asks the watcher: Docker may be uninstalled already, and does not know what the host owns."""
    try:
        found = watcher.call('workload.info')
    except RingfleetError as exc:
        return 'the fleet cannot tell whether this host has some (%s)' % exc.message
    names = [each['name'] for each in found['workloads'] if found['observer'] in (each['owner'], each['move_to'])]
    return 'this host has %s' % ', '.join(names) if names else ''


def _numbers(pattern, text):
    found = re.search(pattern, text or '', re.MULTILINE)
    return tuple(int(group) for group in found.groups()) if found else None


def _text(pattern, text):
    found = re.search(pattern, text, re.MULTILINE)
    return found.group(1).strip() if found else None


def _read(path):
    try:
        with open(path, encoding='utf-8', errors='replace') as stream:
            return stream.read()
    except OSError:
        return ''


def _system(path):
    """("debian", "12")."""
    pairs = dict(line.split('=', 1) for line in _read(path).splitlines() if '=' in line)
    return pairs.get('ID', '').strip('"'), pairs.get('VERSION_ID', '').strip('"')


def _java(pattern):
    """Path and version of the best supported Java, or None. It need not be the default Java of the host."""
    found = {}
    for path in sorted({os.path.realpath(each) for each in [*glob.glob(pattern), shutil.which('java')] if each}):
        version = _numbers(r'^JAVA_VERSION="(\d+)', _read(os.path.join(os.path.dirname(os.path.dirname(path)), 'release')))
        if version:
            # On Red Hat's systems, the folder has the full version in its name, and vanishes with each update.
            stable = pattern.replace('*', 'jre-%d' % version[0])
            found.setdefault(version[0], stable if os.path.realpath(stable) == path else path)
    return next(({'path': found[version], 'version': version} for version in JAVA if version in found), None)


def _memory_mb():
    """Memory of the host: the limit of its own cgroup if it is a container, otherwise that of the machine."""
    total = _numbers(r'MemTotal:\s+(\d+)', _read('/proc/meminfo'))[0] // 1024
    limits = [_read(path).strip() for path in ('/sys/fs/cgroup/memory/memory.limit_in_bytes', '/sys/fs/cgroup/memory.max')]
    return min([total] + [int(limit) // 2**20 for limit in limits if limit.isdigit()])


def _limits_memory(path):
    """Whether cgroup v2 has its memory controller, None with cgroup v1."""
    return 'memory' in _read(path).split() if os.path.exists(path) else None


def _free_disk_mb(path):
    while not os.path.isdir(path):
        path = os.path.dirname(path)
    return shutil.disk_usage(path).free // 2**20


def _json(path):
    """The content of a file of the watcher. {} if it is missing or damaged, because the playbook then writes it again."""
    try:
        return json.loads(_read(path))
    except ValueError:
        return {}


def _connect(address, port):
    """'' if something accepts the connection, 'refused' if nothing listens, otherwise why the port cannot be reached."""
    try:
        socket.create_connection((address, port), CONNECT_TIMEOUT_S).close()
    except ConnectionRefusedError:
        return 'refused'
    except OSError as exc:
        return 'timed out' if isinstance(exc, socket.timeout) else exc.strerror or str(exc)
    return ''


def _has_wireguard(path):
    """Whether the watcher can create its device. The trial is in a network namespace that ends with the command."""
    if os.path.exists(path('sys/module/wireguard')) or shutil.which('wireguard-go') and os.path.exists(path('dev/net/tun')):
        return True
    return _output('unshare', '--net', 'ip', 'link', 'add', 'ringfleet-wg', 'type', 'wireguard') is not None


def _has_other_user(port, tunnel):
    """Whether a program uses a UDP port. The tunnel itself does if its device exists."""
    if not port or os.path.exists(tunnel):
        return False
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as tried:
        try:
            tried.bind(('', port))
        except OSError:
            return True
    return False


def _unreachable(peers, ports):
    """[[peer, port, reason]]. A port that refuses connections is reachable: no firewall blocks it."""
    targets = [(peer, port) for peer in sorted(peers) for port in ports]
    with ThreadPoolExecutor(PARALLEL) as pool:
        reasons = list(pool.map(lambda target: _connect(peers[target[0]], target[1]), targets))
    return [[peer, port, why] for (peer, port), why in zip(targets, reasons) if why not in ('', 'refused')]


def _dotted(numbers):
    return '.'.join(map(str, numbers))


def _other_keys(facts, wanted):
    """Only the playbook rotate changes the keys of a member. A host that was removed while it was down gets the present ones."""
    generation, mode = facts.get('generation'), wanted.get('membership')
    is_same = facts['authority'].strip() == wanted['authority'].strip() and (not generation or generation == wanted['generation'])
    if is_same or mode == 'rotating':
        return
    if mode != 'left':
        yield ('the host joined with another ringfleet_secret, ringfleet_key_generation (%d) or certificate authority, or a rotation has not ended. '
               'Use its values, or run the playbook ringfleet.core.rotate' % (generation or 1))
    elif facts['node_running']:
        yield 'it has left the fleet, and its ring node runs with other keys. Run "systemctl stop ringfleet-watcher ringfleet-node" there'
