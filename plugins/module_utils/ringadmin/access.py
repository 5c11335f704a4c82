# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The access of a host to the ring: given when the host joins, taken when it has left for good.

Each watcher has a role of its own. A ring node proves its membership with a certificate, which
cannot be withdrawn but is valid for one address only. So the members block the addresses of hosts
that have left, see moves/exit/blocked_nodes.py.
"""

from __future__ import annotations

import contextlib
import json
import socket
import time
import typing
import uuid

from ..store.schema import BLOCKED_KEY
from .auth import accepted
from .config import Config, RingAdminError
from .session import (
    ADMIN,
    NOT_EXECUTED,
    READER,
    WATCHER,
    Refused,
    Unreachable,
    ask_each,
    certain,
    conditional,
    connect,
)
from .status import POLL_S, members

GRANTS = (
    'SELECT ON KEYSPACE ringfleet',
    'MODIFY ON KEYSPACE ringfleet',
    'SELECT ON KEYSPACE system',
    'SELECT ON KEYSPACE system_views',
)
_CONNECT_TIMEOUT_S = 3.0
_PASSWORD_S = 15.0
Answer = typing.Dict[str, typing.Any]


def role_of(host: str, generation: int = 1) -> str:
    """The role of a host's watcher. A role has one password, so each generation has its own."""
    return f'{WATCHER}@{host}' + (f'/{generation}' if generation > 1 else '')


def admit(config: Config) -> Answer:
    """Let the watcher of ``host`` log in."""
    name = role_of(config.host, config.generation)
    role = _quoted(name)
    with connect(config, ADMIN, config.admin_password) as session:
        changed = False
        deadline = time.monotonic() + _PASSWORD_S
        while not accepted(config, name, config.host_password):
            # The role of an earlier machine with this name has another password.
            verb = 'ALTER ROLE' if name in roles(session) else 'CREATE ROLE IF NOT EXISTS'
            login = f"WITH LOGIN = true AND PASSWORD = '{config.host_password}'"
            try:
                session.execute(f'{verb} {role} {login}')
            except NOT_EXECUTED:
                # Another run has just done this: Cassandra refuses to change a password that is
                # younger than five seconds.
                if time.monotonic() > deadline:
                    raise
                time.sleep(POLL_S)
            _forget(config, session, name)
            changed = True
        before = _permissions(session, role)
        for each in GRANTS:
            session.execute(f'GRANT {each} TO {role}')
        changed = changed or _permissions(session, role) != before
        return {'changed': changed}


def expel(config: Config) -> Answer:
    """Take the access of ``host``, which has left for good, and of its ring node at ``leaving``."""
    with connect(config, ADMIN, config.admin_password) as session:
        own = {each for each in roles(session) if each.partition('/')[0] == role_of(config.host)}
        # Also if it is gone, because an interrupted run may have left it in the caches.
        for name in sorted({*own, role_of(config.host, config.generation)}):
            drop(config, session, name)
        # Another host may have its address by now.
        blocked = config.leaving not in members(session, config.address) and block(
            session, config.leaving, config.host)
        return {'changed': bool(own) or blocked}


def drop_former(config: Config, session: typing.Any, generation: int) -> None:
    """Drop the roles that watchers had before a generation."""
    for name in sorted(roles(session)):
        if name.partition('@')[0] == WATCHER and not name.endswith(f'/{generation}'):
            drop(config, session, name)


def foreign_roles(session: typing.Any) -> list[str]:
    """The roles that belong to no member, and that no playbook has created."""
    hosts = session.execute(certain('SELECT host, state FROM ringfleet.hosts'))
    own = {role_of(row['host']) for row in hosts if row['state'] != 'left'}
    return sorted(each for each in roles(session) - {ADMIN, READER}
                  if each.partition('/')[0] not in own)


def readmit(config: Config) -> Answer:
    """Before the ring node of this host starts: let the others accept its address again.

    :raises RingAdminError: some of them still block it after ``timeout`` seconds.
    """
    answers = (_unblock(config, address) for address in config.contact_points)
    if not next((answer for answer in answers if answer is not None), False):
        return {'changed': False}
    deadline = time.monotonic() + config.timeout
    while True:
        closed = [address for address, blocks in zip(config.contact_points, ask_each(
            lambda address: _blocks(config, address), config.contact_points)) if blocks]
        if not closed:
            return {'changed': True}
        if time.monotonic() > deadline:
            raise RingAdminError(
                f'the ring node of this host is still blocked by {", ".join(closed)}, because a '
                f'host with the address {config.address} has left the fleet. Run "systemctl '
                'restart ringfleet-watcher" there, and then this again')
        time.sleep(POLL_S)


def _unblock(config: Config, address: str) -> bool | None:
    """Whether this host was blocked until now, or None if the node at ``address`` is down."""
    try:
        with connect(config, ADMIN, config.admin_password, address) as session:
            key = BLOCKED_KEY + config.address
            if key not in _fleet_keys(session):
                return False
            delete = 'DELETE FROM ringfleet.fleet WHERE key = %s IF EXISTS'
            session.execute(conditional(delete), (key,))
            return True
    except (Refused, Unreachable):
        return None


def _blocks(config: Config, address: str) -> bool:
    """Whether a ring node is up, but its host blocks this one. Only the storage port is blocked."""
    return _opens(address, config.port) and not _opens(address, config.storage_port)


def _opens(address: str, port: int) -> bool:
    try:
        socket.create_connection((address, port), _CONNECT_TIMEOUT_S).close()
    except OSError:
        return False
    return True


def drop(config: Config, session: typing.Any, role: str) -> None:
    """Drop a role, and end its connections."""
    session.execute(f'DROP ROLE IF EXISTS {_quoted(role)}')
    _forget(config, session, role)


def _forget(config: Config, session: typing.Any, role: str) -> None:
    """Let all ring nodes forget a role, which they cache for a day. Open connections end with it.

    A node that does not answer is skipped. It reads the role again when it starts, or when the
    role is used for the first time.
    """
    def forget(address: str) -> None:
        with contextlib.suppress(Refused, Unreachable), connect(
                config, ADMIN, config.admin_password, address) as node:
            for cache in ('credentials', 'roles'):
                delete = f'DELETE FROM system_views.{cache}_cache_keys WHERE role = %s'
                node.execute(delete, (role,))
            permissions = 'FROM system_views.permissions_cache_keys'
            for row in node.execute(f'SELECT role, resource {permissions}'):
                if row['role'] == role:
                    node.execute(f'DELETE {permissions} WHERE role = %s AND resource = %s',
                                 (role, row['resource']))

    ask_each(forget, members(session, config.address))


def roles(session: typing.Any) -> set[str]:
    """The names of all roles."""
    return {row['role'] for row in session.execute(certain('SELECT role FROM system_auth.roles'))}


def _permissions(session: typing.Any, role: str) -> list[str]:
    return sorted(str(row) for row in session.execute(f'LIST ALL PERMISSIONS OF {role}'))


def has_tables(session: typing.Any) -> bool:
    """Whether the table fleet exists. An interrupted creation of the ring leaves none."""
    return bool(session.execute("SELECT table_name FROM system_schema.tables WHERE keyspace_name "
                                "= 'ringfleet' AND table_name = 'fleet'").one())


def _fleet_keys(session: typing.Any) -> set[str]:
    if not has_tables(session):
        return set()
    return {row['key'] for row in session.execute(certain('SELECT key FROM ringfleet.fleet'))}


def block(session: typing.Any, address: str, host: str) -> bool:
    """Block the address of a host that has left. Returns whether it was open."""
    insert = 'INSERT INTO ringfleet.fleet (key, value, nonce) VALUES (%s, %s, %s) IF NOT EXISTS'
    values = (BLOCKED_KEY + address, json.dumps(host), uuid.uuid4().hex)
    return bool(session.execute(conditional(insert), values).one()['[applied]'])


def _quoted(name: str) -> str:
    """A name for CQL. Names of hosts contain dots and dashes."""
    return '"' + name.replace('"', '""') + '"'
