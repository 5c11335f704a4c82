# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Creates the ring's roles for administration and for reading, and removes Cassandra's default superuser. access.py has those of the watchers."""

from __future__ import annotations

import time
from dataclasses import replace

from .session import ADMIN, DEFAULT, READER, Refused, UnknownUser, Unreachable, connect
from .status import POLL_S


def ensure(config):
    """Create or repair the roles and drop the default superuser. Returns whether anything ``changed``."""
    changed = _ensure_admin(config)
    with connect(config, ADMIN, config.admin_password) as session:
        roles = {row['role'] for row in session.execute('SELECT role FROM system_auth.roles')}
        # After the start of a new ring, this node may not have received the default superuser yet.
        if DEFAULT in roles or changed:
            session.execute(f'DROP ROLE IF EXISTS {DEFAULT}')
            changed = True
        if config.reader_password:
            changed = _ensure_role(session, config, roles, READER, config.reader_password) or changed
    forget_default(config)
    return {'changed': changed}


def with_valid_admin(config):
    """The config with the administrator's former password if the ring still has that. So a host can leave before a prepared rotation begins."""
    if not config.former_password:
        return config
    try:
        with connect(config, ADMIN, config.admin_password):
            return config
    except UnknownUser:
        return replace(config, admin_password=config.former_password) if accepted(config, ADMIN, config.former_password) else config
    except (Refused, Unreachable):
        # The command itself waits or reports that.
        return config


def change_admin(config, password):
    """Give the administrator a new password, and wait until all nodes accept it. Returns whether it was another one."""
    if password != config.admin_password:
        with connect(config, ADMIN, config.admin_password) as session:
            session.execute(f"ALTER ROLE {ADMIN} WITH PASSWORD = '{password}'")
    deadline = time.monotonic() + config.timeout
    for address in (config.address, *config.contact_points):
        # Only a login makes a node refresh its cache.
        while not accepted(replace(config, address=address), ADMIN, password):
            if time.monotonic() > deadline:
                raise Refused(f'the ring node {address} refuses the new password of {ADMIN}')
            time.sleep(POLL_S)
    return password != config.admin_password


def _ensure_role(session, config, roles, name, password):
    """Create a role that can log in, or reset its password. Returns whether that changed it."""
    if name not in roles:
        session.execute(f"CREATE ROLE IF NOT EXISTS {name} WITH LOGIN = true AND PASSWORD = '{password}'")
        return True
    if accepted(config, name, password):
        return False
    session.execute(f"ALTER ROLE {name} WITH LOGIN = true AND PASSWORD = '{password}'")
    return True


def forget_default(config):
    """Log in as the default superuser until this node refuses it.

    A node caches credentials for ``credentials_validity``, and only a login refreshes the cache. Without this, the nodes of a new ring would accept
    the dropped superuser once more, up to a day later.
    """
    deadline = time.monotonic() + config.timeout
    while True:
        try:
            if not accepted(config, DEFAULT, DEFAULT):
                return
        except Unreachable:
            # The cached login was accepted, but the queries after it were refused. The node refreshes its cache now.
            pass
        if time.monotonic() > deadline:
            raise Refused(f'the node still accepts the default superuser {DEFAULT}, {config.timeout:g} s after it was dropped')
        time.sleep(POLL_S)


def _ensure_admin(config):
    """Create the administrator, as the default superuser, if it does not exist. Returns whether it was created."""
    deadline = time.monotonic() + config.timeout
    while True:
        if accepted(config, ADMIN, config.admin_password):
            return False
        try:
            with connect(config, DEFAULT, DEFAULT) as session:
                session.execute(f"CREATE ROLE IF NOT EXISTS {ADMIN} WITH SUPERUSER = true AND LOGIN = true AND PASSWORD = '{config.admin_password}'")
                return True
        except (Refused, Unreachable) as error:
            # Retry: a new node creates its default superuser only some seconds after it starts to answer.
            if time.monotonic() > deadline:
                raise Refused(f'{error}. It also refuses the user {ADMIN} with the password that derives from ringfleet_secret. '
                              'Use the secret with which the ring was founded') from error
        time.sleep(POLL_S)


def accepted(config, user, password):
    """Whether this host's ring node lets a user in."""
    try:
        with connect(config, user, password):
            return True
    except Refused:
        return False
