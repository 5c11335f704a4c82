# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads what this host has besides Docker: addresses, firewall, units, cron jobs and users."""

from __future__ import annotations

import contextlib
import functools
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
from collections.abc import Callable, Collection, Iterator
from dataclasses import dataclass, field, replace

from ...errors import NetworkError
from ...lib.files.text import text_of
from ..kernel.commands import Commands
from ..kernel.filter_cache import FilterCache
from ..kernel.iproute import listed, versions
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
_LEGACY_TABLES = '/proc/thread-self/net/%s_tables_names'
_OF_DOCKER = re.compile(r'docker.*|br-.*')
_INSIDE = re.compile(r'lo|veth.*|ringfleet.*')


@dataclass(frozen=True)
class Facts:
    """``interfaces``: {one that leads to other machines: its IPv4 addresses}. ``bridges``: the
    addresses of Docker's bridges. ``names``: those of the host. ``ipv6``: as ``interfaces``, for
    those with IPv6 addresses that other machines can use."""

    interfaces: dict[str, tuple[str, ...]] = field(default_factory=dict)
    bridges: tuple[str, ...] = ()
    names: tuple[str, ...] = ()
    starters: tuple[Starter, ...] = ()
    ipv6: dict[str, tuple[str, ...]] = field(default_factory=dict)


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
                     tuple(each for each in starters if 'docker' in each.commands), _ipv6(found))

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


def _ipv6(names: Collection[str]) -> dict[str, tuple[str, ...]]:
    """Facts.ipv6. :param names: Facts.interfaces, which lacks those that have only IPv6."""
    entries = listed('ip', '-6', 'address', 'show', 'scope', 'global') if (
        6 in versions() and shutil.which('ip')) else []
    found = {each['ifname']: tuple(one['local'] for one in each['addr_info'] if one)
             for each in entries if 'ifname' in each}
    return {name: its for name, its in found.items() if its and not _INSIDE.fullmatch(name)
            if name in names or not _OF_DOCKER.fullmatch(name)}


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
    # Tables of the family inet hold for both versions.
    read = functools.lru_cache(maxsize=None)(_table)
    listing = _nft('list', 'chains') if shutil.which('nft') else []
    return replace(_rules('ip', listing, read),
                   ipv6=_rules('ip6', listing, read) if 6 in versions() else None)


def _rules(family: str, listing: list[nftables.Item], read: Callable[..., Firewall]) -> Firewall:
    """:param family: ``ip`` or ``ip6``. :param listing: of all chains. :param read: as _table."""
    save, save_legacy = family + 'tables-save', family + 'tables-legacy-save'
    text, is_complete = _saved(save) if shutil.which(save) else ('', True)
    found = iptables.parse(text, _ipsets(text))
    if not is_complete:
        found = Firewall()
    # The kernel applies the rules of both variants.
    if text_of(_LEGACY_TABLES % family) and shutil.which(save_legacy) and _uses_nftables(save):
        legacy = _PROGRAMS.run(save_legacy)
        found += iptables.parse_legacy(legacy, _ipsets(legacy))
    if listing:
        shared = nftables.tables_of_iptables(listing, family) if _uses_nftables(save) else {}
        unlisted = iptables.unlisted_tables(text, family) if is_complete else list(shared)
        # One table at a time: older versions print invalid JSON for the rules of iptables.
        for table in sorted({*nftables.filtering_tables(listing, family), *unlisted}):
            found += _shared_table(*table, shared[table]) if table in shared else read(*table)
    return found


def _uses_nftables(save: str) -> bool:
    return bool(shutil.which(save)) and 'nf_tables' in _PROGRAMS.run(save, '--version')


def _saved(save: str) -> tuple[str, bool]:
    """(the output of iptables-save, whether it is complete). It stops at some rules of nft."""
    done = _PROGRAMS.execute(save)
    if done.returncode and not ('Parsing nftables rule' in done.stderr and shutil.which('nft')):
        return _PROGRAMS.run(save), True
    return done.stdout, not done.returncode


def _shared_table(family: str, table: str, chains: list[str]) -> Firewall:
    """A table into which both iptables and nft have written. Neither can show all of it."""
    listings = (_PROGRAMS.execute(family + 'tables', '-w', '-t', table, '-S', each)
                for each in chains)
    text = ''.join(each.stdout for each in listings if not each.returncode)
    return iptables.with_chains(_table(family, table), table, chains, text, _ipsets(text), family)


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
