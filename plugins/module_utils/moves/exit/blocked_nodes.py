# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the ring nodes of hosts that have left for good away from the ring node of this host.

Such a host may still have its certificate. The playbook exit stores its address in the table
``fleet``, and the playbook join deletes it again (ringadmin/access.py).
"""
from __future__ import annotations

from ...cluster.host_states import LEFT
from ...cluster.membership import Membership
from ...network.mesh.netfilter import Netfilter
from ...network.mesh.node_filter import REMOVE, rules
from ...model import FleetRow
from ...store.interface import Store
from ...store.schema import BLOCKED_KEY


class BlockedNodes:
    """The rules of one host. :param me: its address. :param ports: storage and native port."""

    def __init__(self, store: Store, members: Membership, netfilter: Netfilter,
                 me: str, ports: tuple[int, int]) -> None:
        self._store = store
        self._members = members
        self._netfilter = netfilter
        self._me = me
        self._ports = ports
        self._loaded = ''

    def run(self) -> None:
        """Load the rules if they have changed, and again while there are some: another program may
        have flushed them.

        :raises StoreUnavailable, NetworkError: the present rules stay.
        """
        left = {row.key[len(BLOCKED_KEY):] for row in self._store.scan(FleetRow)
                if row.key.startswith(BLOCKED_KEY)}
        # A member may have got the address of a host that has left.
        used = {row.address for row in self._members.hosts() if row.state != LEFT}
        if not used:
            return
        wanted = rules(left - used - {self._me}, *self._ports)
        if wanted != self._loaded or wanted != REMOVE:
            self._netfilter.block_nodes(wanted)
            self._loaded = wanted
