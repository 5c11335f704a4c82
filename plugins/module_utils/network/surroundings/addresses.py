# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the addresses of its own host in the configuration of a container. Pure."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Iterator, Mapping
from typing import Any

from .dependencies import HOST_ADDRESS, LOCAL_ADDRESS, Dependency

LOOPBACK = ('localhost', '127.0.0.1')
_GATEWAY = 'host-gateway'
_SCHEMES = {'http': 80, 'ws': 80, 'https': 443, 'wss': 443, 'postgres': 5432, 'postgresql': 5432,
            'mysql': 3306, 'mariadb': 3306, 'redis': 6379, 'mongodb': 27017, 'amqp': 5672,
            'mqtt': 1883, 'smtp': 25, 'ldap': 389}
_DATABASES = (('DB|DATABASE|MYSQL|MARIA', 3306), ('DB|DATABASE|PG|POSTGRES', 5432),
              ('REDIS', 6379), ('MONGO', 27017))
# After an address: ":5432", " port=5432", or "port: 5432" on the next line.
_PORT = r'(?:["\']?(?::|,?\s+["\'-]*(?:\w+_)?port["\']?[\s:=]+["\']?)(\d{1,5})(/udp)?\b)?'
_SCHEME = re.compile(r'([a-z]+)(?:\+\w+)?://(?:[^/@\s]*@)?$')
_COMMENT = re.compile(r'^[ \t]*(#|;|//).*', re.MULTILINE)
# Settings that list clients. Those behind a published port have the address of the bridge.
_CLIENTS = re.compile(r'no_proxy|trust|allow|white_?list|real_?ip|proxies', re.IGNORECASE)
# The most characters before an address in which its scheme and password are expected.
_BEFORE = 300


def settings_of(container: Mapping[str, Any]) -> list[str]:
    """The texts of an inspected container in which people name addresses."""
    config = container['Config']
    variables = dict(each.partition('=')[::2] for each in config.get('Env') or ())
    found = [' '.join([*(config.get('Entrypoint') or ()), *(config.get('Cmd') or ())])]
    for name, value in variables.items():
        # DB_HOST and DB_PORT, PGHOST and PGPORT.
        port = variables.get(re.sub('(?i)HOST(NAME)?$|ADDR(ESS)?$|SERVER$', 'PORT', name), '')
        if value in LOOPBACK and not port.isdigit():
            # Whichever of these listens.
            found.extend('%s:%d' % (value, number) for pattern, number in _DATABASES
                         if re.search(pattern, name.upper()))
        if not _CLIENTS.search(name):
            found.append('%s:%s' % (value, port) if port.isdigit() and ':' not in value else value)
    found.extend(value for key, value in (config.get('Labels') or {}).items()
                 if not key.startswith(('com.docker.', 'org.opencontainers.'))
                 if not _CLIENTS.search(key))
    return found + ['%s:53/udp' % each for each in container['HostConfig'].get('Dns') or ()]


def without_comments(text: str) -> str:
    """A configuration file without the lines that are comments."""
    return _COMMENT.sub('', text)


def named_in(container: Mapping[str, Any], texts: Iterable[str], local: Collection[str],
             own: Collection[str]) -> Iterator[Dependency]:
    """The addresses of its host that an inspected container may use.

    :param texts: its settings and configuration files. :param local: addresses that each host has
        for itself. :param own: addresses and names of this host.
    """
    kinds = {**dict.fromkeys(own, HOST_ADDRESS), **dict.fromkeys(local, LOCAL_ADDRESS)}
    aliases = {}
    for each in container['HostConfig'].get('ExtraHosts') or ():
        name, target = re.split('[:=]', each + ':', maxsplit=1)
        target = target.rstrip(':')
        kinds.pop(name, None)
        if target == _GATEWAY or target in kinds and target not in LOOPBACK:
            aliases[name] = kinds.get(target, LOCAL_ADDRESS)
    kinds.update(aliases)
    unused = set(aliases)
    if not kinds:
        return
    pattern = re.compile(r'(?<![\w.-])(%s)(?![\w-]|\.\w|:%s)%s' % (
        '|'.join(map(re.escape, kinds)), _GATEWAY, _PORT))
    for text in texts:
        for found in pattern.finditer(text):
            name, number, protocol = found.groups()
            before = text[max(0, found.start() - _BEFORE):found.start()]
            scheme = _SCHEME.search(before)
            number = number or _SCHEMES.get(scheme.group(1) if scheme else '')
            is_network = not scheme and re.match(r'/\d', text[found.end():found.end() + 2])
            unused.discard(name)
            if number:
                yield Dependency(kinds[name], '%s:%s' % (name, number),
                                 '%s%s' % (number, protocol or '/tcp'))
            elif kinds[name] == LOCAL_ADDRESS and (
                    name in aliases or not is_network and not _CLIENTS.search(_key_of(before))):
                yield Dependency(LOCAL_ADDRESS, name)
    # Programs such as a proxy with a web page keep the addresses in their data.
    yield from (Dependency(aliases[name], name) for name in sorted(unused))


def _key_of(before: str) -> str:
    """The last line of a text that is not just an element of a list."""
    lines = [each for each in before.split('\n') if not re.fullmatch(r'[-\s"\',\d./:a-f]*', each)]
    return lines[-1] if lines else ''
