# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Sets up a new ring whose nodes start together, and keeps the users, copies and tables of an existing ring up to date."""

from __future__ import annotations

import fcntl
import time
from dataclasses import replace

from . import auth, replication, schema
from .config import RingAdminError
from .session import ADMIN, DEFAULT, TRANSIENT, Refused, Unreachable, ask_each, connect
from .status import OWN, POLL_S, normal

LOCK = '/run/lock/ringfleet-create'


def create(config):
    """Set up a new ring once all its nodes are up. Running this again continues an interrupted run.

    Returns the answer of update() and ``host_ids``, {address: host id} of all nodes. :raises RingAdminError: a node is not up in time.
    """
    nodes = sorted({config.address, *config.contact_points})
    with open(LOCK, 'w', encoding='utf-8') as stream:
        # Wait for another run of the playbook that creates the same ring.
        fcntl.flock(stream, fcntl.LOCK_EX)
        deadline = time.monotonic() + config.timeout
        continued = _try_until(deadline, config, lambda: _create_administrator(config, nodes))
        host_ids = ask_each(lambda address: _try_until(deadline, config, lambda: _host_id(config, address, nodes)), nodes)
        answer = update(config)
        ask_each(lambda address: auth.forget_default(replace(config, address=address)), nodes)
    # A node that first started after the administrator was created may lack rows that the others have.
    return dict(answer, changed=True, host_ids=dict(zip(nodes, host_ids)), repair=answer['repair'] or continued)


def update(config):
    """Create or repair the users, raise the number of copies by one if necessary, and add to the tables. Returns the answer of replication.ensure()."""
    deadline = time.monotonic() + config.timeout
    users, copies, tables = [_try_until(deadline, config, lambda step=step: step(config)) for step in (auth.ensure, replication.ensure, schema.ensure)]
    return dict(copies, changed=users['changed'] or copies['changed'] or tables['changed'], protocol=tables['protocol'])


def with_retries(command):
    """An idempotent command that is repeated while the ring is too busy to answer."""
    return lambda config: _try_until(time.monotonic() + config.timeout, config, lambda: command(config))


def _try_until(deadline, config, step):
    """The result of the first successful call of ``step``. Nodes that have just started refuse connections and logins for some seconds."""
    while True:
        try:
            return step()
        except (Refused, Unreachable, _NotNormal, *TRANSIENT) as error:
            if time.monotonic() > deadline:
                raise RingAdminError(f'the ring is not ready after {config.timeout:.0f} s: {error}. Run "journalctl -u {config.unit}" on its hosts to find '
                                     'the cause, then run this again') from error
        time.sleep(POLL_S)


class _NotNormal(RingAdminError):
    """Not all nodes are in the ring yet."""


def _check_normal(session, nodes, address):
    missing = sorted(set(nodes) - set(normal(session)))
    if missing:
        raise _NotNormal(f'{", ".join(missing)} did not join, as {address} sees it')


def _create_administrator(config, nodes):
    """Create the keyspaces with their final number of copies, and then the administrator. Returns whether an earlier run already did that."""
    try:
        with connect(config, ADMIN, config.admin_password) as session:
            _check_normal(session, nodes, config.address)
            return True
    except Refused:
        pass
    with connect(config, DEFAULT, DEFAULT) as session:
        _check_normal(session, nodes, config.address)
        replication.create(session, config.datacenter, len(nodes))
        session.execute(f"CREATE ROLE IF NOT EXISTS {ADMIN} WITH SUPERUSER = true AND LOGIN = true AND PASSWORD = '{config.admin_password}'")
    return False


def _host_id(config, address, nodes):
    """The host id of a node that lets the administrator in and sees all nodes."""
    with connect(config, ADMIN, config.admin_password, address) as session:
        _check_normal(session, nodes, address)
        return str(session.execute(OWN).one()['host_id'])
