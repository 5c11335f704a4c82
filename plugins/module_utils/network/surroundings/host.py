# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads what this host has besides Docker: addresses, firewall, units, cron jobs and users."""

from __future__ import annotations

import contextlib
import glob
import json
import os
import pwd
import re
import shutil
import socket
import ssl
import subprocess
import threading
from collections.abc import Iterator
from dataclasses import dataclass, field

from ...errors import NetworkError
from ...lib.files.text import text_of
from ..kernel.commands import Commands
from ..kernel.filter_cache import FilterCache
from ..kernel.iproute import listed
from .firewall import iptables, nftables
from .firewall.rules import LONGEST_SET, Firewall
from .starters import Starter, scripts_of, units, with_script

_PROGRAMS = Commands('nftables, iptables, iproute2 and systemd')
# Where people put their units. Asking systemd about all units takes it up to a second.
_UNITS = ('/etc/systemd/system', '/usr/local/lib/systemd/system', '/run/systemd/system',
          '/run/systemd/transient')
_PROPERTIES = ('Id,ActiveState,UnitFileState,TriggeredBy,WorkingDirectory,ExecStartPre,ExecStart,'
               'ExecStartPost')
_CRON = ('/etc/crontab', '/etc/cron.d/*', '/var/spool/cron/crontabs/*')
_CRON_SCRIPTS = '/etc/cron.*ly/*'
# Scripts there start no application.
_SYSTEM = ('/bin/', '/dev/', '/lib/', '/proc/', '/sbin/', '/sys/', '/usr/bin/', '/usr/lib',
           '/usr/sbin/')
_LEGACY_TABLES = '/proc/thread-self/net/ip_tables_names'
_OF_DOCKER = re.compile(r'docker.*|br-.*')
_INSIDE = re.compile(r'lo|veth.*|ringfleet.*')


@dataclass(frozen=True)
class Facts:
    """``interfaces``: {one that leads to other machines: its IPv4 addresses}. ``bridges``: the
    addresses of Docker's bridges. ``names``: those of the host."""

    interfaces: dict[str, tuple[str, ...]] = field(default_factory=dict)
    bridges: tuple[str, ...] = ()
    names: tuple[str, ...] = ()
    starters: tuple[Starter, ...] = ()


@dataclass(frozen=True)
class Endpoint:
    """``transport``: tcp or tls, or unix or unixgram with a path as its ``address``."""

    transport: str
    address: str
    port: int = 0

    def __str__(self) -> str:
        return '%s:%d' % (self.address, self.port) if self.port else self.address


class Host:
    """Any thread may call its methods. They raise NetworkError if a program fails.

    A host that is not a member yet may lack the programs. It has no such rules or units then.
    """

    def __init__(self, cache: FilterCache | None = None) -> None:
        self._cache = cache or FilterCache()
        self._lock = threading.Lock()

    def facts(self) -> Facts:
        """The present Facts."""
        found = {each['ifname']: tuple(one['local'] for one in each['addr_info'] if one)
                 for each in (listed('ip', '-4', 'address') if shutil.which('ip') else ())
                 if 'ifname' in each and not _INSIDE.fullmatch(each['ifname'])}
        routes = listed('ip', '-4', 'route', 'show', 'default') if found else []
        bridges = [each for name in sorted(found) if _OF_DOCKER.fullmatch(name)
                   if all(route.get('dev') != name for route in routes)
                   for each in found.pop(name)]
        starters = (_with_scripts(each) for each in (*_units(), *_cron_jobs()))
        return Facts(found, tuple(bridges), (socket.gethostname(),),
                     tuple(each for each in starters if 'docker' in each.commands))

    def firewall(self) -> Firewall:
        """The present rules. Runs no program while they are unchanged."""
        with self._lock:
            return self._cache.result_of('firewall', None, _firewall)

    @staticmethod
    def listeners() -> dict[str, str]:
        """{TCP port on which programs listen, such as ``22/tcp``: their control groups}."""
        found: dict[str, str] = {}
        for line in _PROGRAMS.run('ss', '-Htlnp').splitlines() if shutil.which('ss') else ():
            port = '%s/tcp' % line.split()[3].rpartition(':')[2]
            found[port] = found.get(port, '') + ''.join(
                text_of('/proc/%s/cgroup' % pid) for pid in re.findall(r'pid=(\d+)', line))
        return found

    @staticmethod
    def connection_error(endpoint: Endpoint, timeout_s: float) -> str:
        """Why this host cannot connect, or ''. Sends no data."""
        try:
            _connect(endpoint, timeout_s)
        except (OSError, UnicodeError) as exc:
            return str(exc)
        return ''

    @staticmethod
    def user(number: int) -> str:
        """The name of the user with this id, or ''."""
        try:
            return pwd.getpwuid(number).pw_name
        except KeyError:
            return ''


def _connect(endpoint: Endpoint, timeout_s: float) -> None:
    if not endpoint.port:
        kind = socket.SOCK_STREAM if endpoint.transport == 'unix' else socket.SOCK_DGRAM
        with socket.socket(socket.AF_UNIX, kind) as local:
            local.settimeout(timeout_s)
            local.connect(endpoint.address)
        return
    with socket.create_connection((endpoint.address, endpoint.port), timeout_s) as connection:
        if endpoint.transport == 'tls':
            # Only silence counts. Without the client's certificates, the handshake must fail.
            with contextlib.suppress(ssl.SSLError, ConnectionError):
                ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT).wrap_socket(
                    connection, server_hostname=endpoint.address).close()


def _units() -> Iterator[Starter]:
    names = {os.path.basename(path).replace('@.', '@*.') for folder in _UNITS
             for path in glob.glob(folder + '/*.service')
             if not os.path.realpath(path).startswith(('/lib/', '/usr/lib/', '/dev/'))}
    wanted = sorted(each for each in names if not each.startswith('ringfleet-'))
    if wanted and os.path.isdir('/run/systemd/system'):
        # It fails for a unit with an invalid name, and shows the others.
        yield from units(_PROGRAMS.execute(
            'systemctl', 'show', '--all', '--property', _PROPERTIES, '--', *wanted).stdout)


def _cron_jobs() -> Iterator[Starter]:
    for path in sorted(each for pattern in _CRON for each in glob.glob(pattern)):
        for line in text_of(path).splitlines():
            words = line.split()
            if words and not words[0].startswith('#'):
                named = words[1:2] if words[0].startswith('@') else words[5:6]
                user = ''.join(named) if path.startswith('/etc/') else os.path.basename(path)
                home = os.path.expanduser('~' + user)
                yield Starter('a cron job in %s' % path,
                              re.sub(r'~(?=/)|\$HOME\b|\${HOME}', home, line), home)
    yield from (Starter('the cron job %s' % path, text_of(path))
                for path in sorted(glob.glob(_CRON_SCRIPTS)))


def _with_scripts(starter: Starter) -> Starter:
    for path in scripts_of(starter):
        text = '' if path.startswith(_SYSTEM) else text_of(path)
        if re.match(r'#!.*sh\b', text) or text and path.endswith('.sh'):
            starter = with_script(starter, path, text)
    return starter


def _firewall() -> Firewall:
    text, is_complete = _saved() if shutil.which('iptables-save') else ('', True)
    found = iptables.parse(text, _ipsets(text))
    if not is_complete:
        found = Firewall(former=found.former)
    # The kernel applies the rules of both variants.
    if text_of(_LEGACY_TABLES) and shutil.which('iptables-legacy-save') and _uses_nftables():
        legacy = _PROGRAMS.run('iptables-legacy-save')
        found += iptables.parse_legacy(legacy, _ipsets(legacy))
    if shutil.which('nft'):
        listing = _nft('list', 'chains')
        shared = nftables.tables_of_iptables(listing) if _uses_nftables() else {}
        unlisted = iptables.unlisted_tables(text) if is_complete else list(shared)
        # One table at a time: older versions print invalid JSON for the rules of iptables.
        for table in sorted({*nftables.filtering_tables(listing), *unlisted}):
            found += _shared_table(table[1], shared[table]) if table in shared else _table(*table)
    return found


def _uses_nftables() -> bool:
    return bool(shutil.which('iptables-save')) and (
        'nf_tables' in _PROGRAMS.run('iptables-save', '--version'))


def _saved() -> tuple[str, bool]:
    """(the output of iptables-save, whether it is complete). It stops at some rules of nft."""
    done = _PROGRAMS.execute('iptables-save')
    if done.returncode and not ('Parsing nftables rule' in done.stderr and shutil.which('nft')):
        return _PROGRAMS.run('iptables-save'), True
    return done.stdout, not done.returncode


def _shared_table(table: str, chains: list[str]) -> Firewall:
    """A table into which both iptables and nft have written. Neither can show all of it."""
    listings = (_PROGRAMS.execute('iptables', '-w', '-t', table, '-S', each) for each in chains)
    text = ''.join(each.stdout for each in listings if not each.returncode)
    return iptables.with_chains(_table('ip', table), table, chains, text, _ipsets(text))


def _ipsets(text: str) -> dict[str, str]:
    return {name: _PROGRAMS.execute('ipset', 'save', name).stdout if shutil.which('ipset') else ''
            for name in iptables.needed_sets(text)}


def _table(*table: str) -> Firewall:
    text, sets = _PROGRAMS.run('nft', '--stateless', '--terse', 'list', 'table', *table), {}
    try:
        listing = _nft('--terse', 'list', 'table', *table)
        for kind, name, is_small in nftables.needed_sets(listing, text):
            sets[name] = _PROGRAMS.run('nft', '--stateless', 'list', kind, *table, name)
            if is_small or len(sets[name]) < LONGEST_SET:
                listing += _nft('list', kind, *table, name)
    except NetworkError as exc:
        # A time-out is no property of the rules, and the result would be cached.
        if isinstance(exc.__cause__, (OSError, subprocess.TimeoutExpired)):
            raise
        listing = []
    return nftables.parse(listing, text, sets)


def _nft(*argv: str) -> list[nftables.Item]:
    try:
        return list(json.loads(_PROGRAMS.run('nft', '-j', *argv) or '{}').get('nftables', ()))
    except ValueError as exc:
        raise NetworkError('The output of "nft -j %s" is invalid: %s' % (' '.join(argv), exc),
                           'Upgrade the package nftables.') from exc
