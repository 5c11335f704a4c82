# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks that all other ring nodes are up, before this one is restarted with a new configuration.

Otherwise a configuration with which no node can start would take down one node after the other.
"""

from __future__ import annotations

import time

from .config import Config, RingAdminError
from .session import ADMIN, NOT_EXECUTED, TRANSIENT, Refused, Unreachable, ask_each, connect, on_all
from .status import POLL_S, members

# A scan of a small table asks the copies of all ranges.
_SCAN = 'SELECT role FROM system_auth.roles'
_APART = 'it does not reach all other nodes. If they all run, restart ringfleet-node there'
# Multiplies the timeout during a split, so that the watchers have time to end it.
_HEALING = 6


def ensure_up(config):
    """Wait up to ``config.timeout`` seconds until all other nodes of the ring answer CQL and see each other.

    A node that is down itself may be restarted in any case: that does not reduce the number of available copies.

    :raises RingAdminError: nodes are still down.
    """
    began = time.monotonic()
    while True:
        down = _down(config)
        if not down:
            return {'changed': False}
        if time.monotonic() - began > config.timeout * (_HEALING if _APART in down.values() else 1):
            problems = '; '.join(f'{address}: {problem}' for address, problem in sorted(down.items()))
            raise RingAdminError(f'this ring node is not restarted while other nodes are down, because rows could lose their majority ({problems}). '
                                 'Start the other nodes, or remove hosts that never come back with the playbook exit. '
                                 'The new configuration takes effect at the next start')
        time.sleep(POLL_S)


def stays_split(config: Config) -> dict[str, bool]:
    """Wait until the nodes see each other after a restart of this one.

    ``split``: all nodes run, and some still take another for dead after the time in which the watchers end that.
    """
    deadline = time.monotonic() + config.timeout * _HEALING
    while set(_down(config, with_own=True).values()) == {_APART}:
        if time.monotonic() > deadline:
            return {'changed': False, 'split': True}
        time.sleep(POLL_S)
    return {'changed': False, 'split': False}


def _down(config, with_own=False):
    """{address: problem} of the other nodes that do not answer, or of all."""
    try:
        with connect(config, ADMIN, config.admin_password) as session:
            others = [address for address in members(session, config.address) if with_own or address != config.address]
    except Unreachable:
        return {}
    except Refused as error:
        # This node is up, but without a majority of the copies it cannot verify any login.
        return {config.address: str(error)}
    return {address: problem for address, problem in zip(others, ask_each(lambda address: _problem(config, address), others)) if problem}


def _problem(config, address):
    try:
        with connect(config, ADMIN, config.admin_password, address) as session:
            session.execute(on_all(_SCAN))
            return ''
    except (Refused, Unreachable) as error:
        return str(error)
    except (*TRANSIENT, *NOT_EXECUTED):
        return _APART
