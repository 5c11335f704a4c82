# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parts of the input of ``nft -f``. Pure."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

# {version of IP: its name in nftables}
FAMILIES = {4: 'ip', 6: 'ip6'}


def removal(table: str, families: Iterable[str] = tuple(FAMILIES.values())) -> str:
    """Removes a table of these families, whether it exists or not."""
    return ''.join('table %s %s\ndelete table %s %s\n' % (each, table, each, table)
                   for each in families)


def of_version(version: int, addresses: Iterable[str]) -> list[str]:
    """Those addresses or networks that have this version of IP."""
    return [each for each in addresses if (':' in each) == (version == 6)]


def elements(texts: Iterable[str]) -> str:
    """The elements of a set or map, '' if there are none."""
    listed = ', '.join(texts)
    return 'elements = { %s }' % listed if listed else ''


def port_key(port: str) -> str:
    """A port such as ``80/tcp`` as an element of the type ``inet_proto . inet_service``."""
    number, _slash, protocol = port.partition('/')
    return '%s . %s' % (protocol, number)


def in_turn(addresses: Sequence[str]) -> str:
    """A round-robin expression for these addresses. The rule does not match when '' is next."""
    if len(addresses) == 1:
        return addresses[0]
    return 'numgen inc mod %d map { %s }' % (len(addresses), ', '.join(
        '%d : %s' % (number, each) for number, each in enumerate(addresses) if each))
