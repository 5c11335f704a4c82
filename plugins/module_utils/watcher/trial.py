# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Shows that a new program starts on this host and can read what is stored there.

It runs beside the fleet's watcher, so it starts no task, and works on copies of the records.
"""

from __future__ import annotations

import contextlib
import glob
import json
import os
import shutil
import tempfile
from collections.abc import Iterator
from typing import Any

from ..cluster.spec_store import kept_if_any
from ..errors import FilesError, StoreUnavailable
from ..model import FleetRow, HostRow, WorkloadRow
from ..workloads.workloads import Workloads

_CONNECT_S = 30.0


@contextlib.contextmanager
def copies(state_dir: str) -> Iterator[dict[str, str]]:
    """The settings by which a watcher reads and writes only a temporary folder.

    :raises FilesError: a record is damaged.
    """
    with tempfile.TemporaryDirectory() as folder:
        for path in glob.glob(os.path.join(state_dir, '*.json')):
            try:
                with open(shutil.copy(path, folder), encoding='utf-8') as stream:
                    json.load(stream)
            except ValueError as exc:
                raise FilesError('The record %s is damaged: %s' % (path, exc)) from exc
        yield {'state_dir': folder, 'guard_orders_file': os.path.join(folder, 'orders')}


def read_all(store: Any, workloads: Workloads, host: str, key: bytes) -> None:
    """Raises whatever keeps a watcher from reading the ring or Docker."""
    if not store.wait_connected(_CONNECT_S):
        raise StoreUnavailable('The new watcher cannot connect to the ring')
    store.scan(HostRow)
    store.scan(FleetRow)
    store.heartbeats()
    store.loads(host)
    store.placements(host)
    for row in store.scan(WorkloadRow):
        if row.owner == host:
            kept_if_any(store, key, row.name, row.spec_hash)
    workloads.list()
