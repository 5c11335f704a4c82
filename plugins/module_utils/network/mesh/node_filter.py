# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Writes the nftables rules that keep the ring nodes of other hosts away from this host. Pure.

The certificate of a ring node is valid for one address only, so an address is enough to tell which
node it is.
"""
from __future__ import annotations

from collections.abc import Iterable

from ..kernel.nftables import FAMILIES, of_version, removal

REMOVE = removal('ringfleet_left')
# The blocked host may still ask for data on the native port, where it needs a password. But no
# program of this host may connect to that port there, because it would send its own password.
# Refusing a connection, unlike dropping its packets, does not look like a firewall to host_check.
_TABLE = '''table %(ip)s ringfleet_left {
  set addresses { type ipv%(version)d_addr; elements = { %(addresses)s } }
  chain from_left {
    type filter hook input priority -10;
    %(ip)s saddr @addresses tcp dport %(storage)d reject with tcp reset;
  }
  chain to_left {
    type filter hook output priority -10;
    %(ip)s daddr @addresses tcp dport { %(storage)d, %(native)d } reject with tcp reset;
  }
}
'''


def rules(addresses: Iterable[str], storage_port: int, native_port: int) -> str:
    """The input of ``nft -f -`` that replaces the rules. Without addresses, it removes them."""
    text = REMOVE
    for version, name in FAMILIES.items():
        these = sorted(of_version(version, addresses))
        if these:
            text += _TABLE % {'ip': name, 'version': version, 'addresses': ', '.join(these),
                              'storage': storage_port, 'native': native_port}
    return text
