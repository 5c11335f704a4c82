# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""May a restore take an application from its host? Only where a failover could."""
from ...cluster.host_states import DOWN, LEFT
from ...cluster.spec_store import kept_if_any
from ...cluster.standby_copies import copies_of
from ...engine.failover_label import IMMEDIATE
from ...model import HostRow, WorkloadRow
from ...store.interface import Store
from ...workloads.data import bound_to_host
from ...workloads.pinned import is_pinned


def is_lost(store: Store, key: bytes, row: WorkloadRow, host: str = '') -> bool:
    """Whether the owner is down, and its containers have stopped or may run twice. Raises as the
    store does.

    The row must have been read before, and the write that takes it must name it: an owner that
    returns changes the row before it starts anything (cluster/leases/start_gate.py).

    :param host: the one that has the data of an application without an owner.
    """
    found = store.read(HostRow, row.owner or host) if row.owner or host else None
    if found is None or found.state not in (DOWN, LEFT):
        return False
    if not row.owner or row.exclusive and not found.lease_expired:
        return not row.owner
    copies, spec = copies_of(store, row.name), kept_if_any(store, key, row.name, row.spec_hash)
    if copies.is_forced:
        return True
    if spec is None or is_pinned(spec.request):
        return False
    may_run_twice = copies.failover == IMMEDIATE and not spec.request['shared']
    return bool(row.exclusive or may_run_twice or not bound_to_host(spec.request, False))
