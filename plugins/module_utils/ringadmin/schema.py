# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Creates and upgrades the fleet's tables, and grants permissions on them. Running it again changes nothing."""

from __future__ import annotations

import json
import uuid

from ..store import schema as tables
from ..version import PROTOCOL
from .config import RingAdminError
from .session import ADMIN, READER, agree_once, conditional, connect

COLUMNS = "SELECT table_name, column_name, kind, position, type FROM system_schema.columns WHERE keyspace_name = 'ringfleet'"
GRACES = "SELECT table_name, gc_grace_seconds FROM system_schema.tables WHERE keyspace_name = 'ringfleet'"


def ensure(config):
    """Add missing tables and columns, and grant permissions. ``protocol``: that of the fleet, which only migrations/main.py raises.

    Tables of a newer version are refused, so that an older program cannot take over the fleet. Nothing is dropped and no column's type is changed.
    """
    with connect(config, ADMIN, config.admin_password) as session:
        roles = (READER,) if config.reader_password else ()
        before = _snapshot(session, roles)
        known = number(session) if any(column[0] == 'fleet' for column in before[0]) else (0, None)
        check(known[0])
        added = additions(before[0])
        if added or known[0] != PROTOCOL:
            with agree_once(session):
                for statement in (*tables.statements(_factor(session, config.datacenter), config.datacenter), *added):
                    session.execute(statement)
        graces = tables.longer_graces({row['table_name']: row['gc_grace_seconds'] for row in session.execute(GRACES)})
        if graces:
            with agree_once(session):
                for statement in graces:
                    session.execute(statement)
        for role in roles:
            # The reader sees only the fleet's tables. Secrets in them are encrypted.
            session.execute(f'GRANT SELECT ON KEYSPACE ringfleet TO {role}')
        set_here = not known[0] and set_number(session, known)
        after = _snapshot(session, roles)
    return {'changed': before != after or set_here or bool(graces), 'protocol': known[0] or PROTOCOL}


def check(version):
    """Refuse tables of a newer version. version: that of the tables, 0 if it was never set."""
    if version > PROTOCOL:
        raise RingAdminError(f'the tables of this fleet have version {version}, but this program only knows version {PROTOCOL}. Nothing was '
                             f'changed. Use the release of the collection that the fleet runs')


def number(session):
    """(protocol, nonce) of the fleet; (0, None) if it was never set."""
    row = session.execute(conditional('SELECT value, nonce FROM ringfleet.fleet WHERE key = %s'), (tables.VERSION_KEY,)).one()
    return (0, None) if row is None else (int(json.loads(row['value'])), row['nonce'])


def set_number(session, known):
    """Set the protocol of the fleet to that of this program if it is still ``known``. Returns whether this call set it."""
    nonce, value = uuid.uuid4().hex, json.dumps(PROTOCOL)
    if known[1] is None:
        done = session.execute(conditional('INSERT INTO ringfleet.fleet (key, value, nonce) VALUES (%s, %s, %s) IF NOT EXISTS'),
                               (tables.VERSION_KEY, value, nonce))
    else:
        done = session.execute(conditional('UPDATE ringfleet.fleet SET value = %s, nonce = %s WHERE key = %s IF nonce = %s'),
                               (value, nonce, tables.VERSION_KEY, known[1]))
    if done.one()['[applied]']:
        return True
    # Another program was faster. That is fine if it set the same version.
    now = number(session)[0]
    check(now)
    if now != PROTOCOL:
        raise RingAdminError(f'an older program set the version of the tables to {now} at the same time. Run this again')
    return False


def forget(config):
    """Drop the fleet's tables with all their data. Roles and Cassandra's own keyspaces stay."""
    with connect(config, ADMIN, config.admin_password) as session:
        there = session.execute("SELECT keyspace_name FROM system_schema.keyspaces WHERE keyspace_name = 'ringfleet'").one() is not None
        if there:
            session.execute('DROP KEYSPACE IF EXISTS ringfleet')
    return {'changed': there}


def additions(columns):
    """CQL that adds missing columns to existing tables.

    :param columns: (table, column, kind, position, type) of each existing column, as selected by COLUMNS.
    :raises RingAdminError: a column has another type or is missing in a key, which cannot be repaired.
    """
    there = {}
    for table, column, _kind, _position, kind in columns:
        there.setdefault(table, {})[column] = kind
    added, wrong = [], []
    for table in tables.TABLES:
        # A missing table lacks no columns: it will be created with all of them.
        present = there.get(table.name, table.columns)
        for name, kind in table.columns.items():
            if name in present:
                if present[name] != kind:
                    wrong.append(f'column {name} of table ringfleet.{table.name} has the type {present[name]} instead of {kind}')
            elif name in table.key_columns:
                wrong.append(f'table ringfleet.{table.name} has no column {name} in its key')
            else:
                added.append(table.add(name))
    if wrong:
        raise RingAdminError(f'{"; ".join(wrong)}. Nothing was changed. The keyspace ringfleet may belong to another program')
    return added


def _factor(session, datacenter):
    """The keyspace's current replication factor, which only replication.py may change."""
    row = session.execute("SELECT replication FROM system_schema.keyspaces WHERE keyspace_name = 'ringfleet'").one()
    if row is None:
        raise RingAdminError('the keyspace ringfleet does not exist yet: run "ringadmin replication" first')
    return int(row['replication'][datacenter])


def _snapshot(session, roles):
    columns = sorted(tuple(row.values()) for row in session.execute(COLUMNS))
    permissions = sorted(str(sorted(row.items())) for role in roles for row in session.execute(f'LIST ALL PERMISSIONS OF {role}'))
    return columns, permissions
