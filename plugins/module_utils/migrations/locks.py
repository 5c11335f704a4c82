# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Carries the locks of tables 6 (5ba68c0) over. They were on containers, not on applications."""

from __future__ import annotations

import time
import uuid
from collections.abc import Iterable, Mapping
from typing import Any

from ..engine.docker import DockerEngine
from ..names import workload_of
from ..ringadmin.config import Config
from ..ringadmin.session import ADMIN, certain, conditional, connect
from ..settings import load

_SETTINGS = '/etc/ringfleet/watcher.json'
_TABLE = ("SELECT table_name FROM system_schema.tables WHERE keyspace_name = 'ringfleet' "
          "AND table_name = 'containers'")
_LOCKS = 'SELECT name, holder, hold_by, hold_for, hold_until FROM ringfleet.containers'
# The row has no owner. The watcher keeps its lock when it adopts the application.
_INSERT = ('INSERT INTO ringfleet.workloads (name, locked_by, locked_for, locked_until, nonce) '
           'VALUES (%s, %s, %s, %s, %s) IF NOT EXISTS')
Row = Mapping[str, Any]


def carry_over(config: Config) -> dict[str, bool]:
    """Do it for the containers of ``host``, because only its Docker knows their projects."""
    with connect(config, ADMIN, config.admin_password) as session:
        rows = session.execute(certain(_LOCKS)) if session.execute(_TABLE).one() else ()
        now = time.time() * 1000
        own = [row for row in rows
               if row['holder'] == config.host and row['hold_by'] and row['hold_until'] > now]
        stored = [session.execute(conditional(_INSERT), (name, *lock, uuid.uuid4().hex)).one()
                  for name, lock in longest(own, _applications() if own else {}).items()]
        return {'changed': any(each['[applied]'] for each in stored)}


def longest(rows: Iterable[Row], applications: Mapping[str, str]) -> dict[str, tuple[Any, ...]]:
    """{application: who, why and until when} of the longest lock on any of its containers.

    :param applications: {container: its application}.
    """
    return {applications[row['name']]: (row['hold_by'], row['hold_for'], row['hold_until'])
            for row in sorted(rows, key=lambda row: row['hold_until'])
            if row['name'] in applications}


def _applications() -> dict[str, str]:
    settings = load(_SETTINGS)
    listed = DockerEngine(settings.docker_url, settings.transfer_s).containers()
    return {each.name: workload_of(each.name, each.labels) for each in listed}
