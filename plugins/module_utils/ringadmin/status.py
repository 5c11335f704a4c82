# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds out which nodes are in the ring and whether they are up, over CQL and from their gossip."""

from __future__ import annotations

import time

from .config import RingAdminError
from .session import ADMIN, DEFAULT, Refused, Unreachable, connect
from .unit import Start

GOSSIP = 'SELECT address, port, generation, status_with_port FROM system_views.gossip_info'
CLOCK = 'SELECT cluster_name, toUnixTimestamp(now()) AS now FROM system.local'
OWN = 'SELECT host_id FROM system.local'
PEERS = 'SELECT peer FROM system.peers_v2'
POLL_S = 0.5


def members(session, own):
    """Sorted addresses of all nodes that the session's node lists in the ring, with its ``own`` address."""
    return sorted({own} | {str(row['peer']) for row in session.execute(PEERS)})


def normal(session):
    """Sorted addresses with the status NORMAL in this node's gossip. Killed nodes stay NORMAL: no CQL table shows which nodes are up."""
    return sorted(str(row['address']) for row in session.execute(GOSSIP) if (row['status_with_port'] or '').startswith('NORMAL'))


def status(config):
    """The ring as this node sees it."""
    with connect(config, ADMIN, config.admin_password) as session:
        return {'changed': False, 'members': members(session, config.address), 'normal': normal(session)}


def find(config):
    """Find the ring that this host can join. Returns the addresses of the nodes that answer (``alive``).

    ``replaces``: the ring lists a node at this host's address. If this host has no data, its new node replaces that one.

    :raises RingAdminError: no node answers, a node belongs to another ring, or the clocks differ too much.
    """
    living, silent, problems, replaces = [], [], [], False
    for address in config.contact_points:
        try:
            with connect(config, ADMIN, config.admin_password, address) as session:
                before = time.time()
                row = session.execute(CLOCK).one()
                after = time.time()
                replaces = replaces or config.address in normal(session)
        except Refused:
            problems.append(f'the ring node {address} refuses the password that derives from ringfleet_secret. Use the secret with which the ring was created')
        except Unreachable as error:
            (problems if 'certificate' in str(error) else silent).append(str(error))
        else:
            skew = least_skew(before, row['now'] / 1000.0, after)
            if row['cluster_name'] != config.ring:
                problems.append(f"the ring node {address} belongs to the ring {row['cluster_name']!r}, not to {config.ring!r}")
            elif skew > config.max_skew:
                problems.append(f'the clock of this host differs by {skew} s from that of {address}, but at most {config.max_skew} s are allowed. Synchronise '
                                'the clocks, for example with chrony')
            living.append(address)
    if problems:
        raise RingAdminError(f'This host cannot join: {"; ".join(problems)}')
    if not living:
        raise RingAdminError(f'No member of the ring answers, and a new ring needs all hosts of the inventory in one run. {"; ".join(silent)}')
    return {'changed': False, 'alive': living, 'replaces': replaces}


def least_skew(before, theirs, after):
    """Seconds by which two clocks differ at least, if ``theirs`` was read at some moment between ``before`` and ``after``."""
    return round(max(0.0, before - theirs, theirs - after), 3)


def wait(config):
    """Wait until this node answers CQL and is NORMAL in the gossip of all nodes that answer. Returns its ``host_id``.

    Only then may the next node be stopped: the others must have noticed this start. :raises RingAdminError: the node is not up in time."""
    start, deadline = Start(config.unit), time.monotonic() + config.timeout
    while True:
        problem, host_id = _start_problem(config)
        if not problem:
            return {'changed': False, 'host_id': host_id}
        start.check()
        if time.monotonic() > deadline:
            raise start.error(f'the ring node is not up after {config.timeout:.0f} s: {problem}')
        time.sleep(POLL_S)


def _start_problem(config):
    """(why the node is not up yet or '', its host id). A node that founds a ring knows only the default user at first."""
    last = ''
    for user, password in ((ADMIN, config.admin_password), (DEFAULT, DEFAULT)):
        try:
            with connect(config, user, password) as session:
                if config.address not in normal(session):
                    return 'it answers CQL, but is not NORMAL in gossip yet', ''
                generation = _generation(session, config.address)
                host_id = str(session.execute(OWN).one()['host_id'])
            return _unnoticed(config, user, password, generation), host_id
        except (Refused, Unreachable) as error:
            last = str(error)
            if isinstance(error, Unreachable):
                break
    return last, ''


def _generation(session, address):
    """The gossip generation of the node at this address, which is its time of start, as the session's node knows it; or None."""
    return next((row['generation'] for row in session.execute(GOSSIP) if str(row['address']) == address), None)


def _unnoticed(config, user, password, generation):
    """A text about a node that has not noticed this start yet, or ''. Nodes that do not answer are skipped."""
    for address in config.contact_points:
        try:
            with connect(config, user, password, address) as session:
                if _generation(session, config.address) != generation or config.address not in normal(session):
                    return f'{address} has not noticed its start in gossip yet'
        except (Refused, Unreachable):
            continue
    return ''
