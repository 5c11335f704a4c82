# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps of the playbook upgrade that ask a watcher, which may be of any released version."""

from __future__ import annotations

import time
from collections.abc import Callable, Collection
from typing import Any

from ..errors import ProtocolError, StateRefused, StoreError, WatcherUnavailable
from ..rpc.client import Client
from ..rpc.envelope import METHOD_NOT_FOUND
from ..rpc.operation_record import DRAIN, MOVE, REPLICAS

# Watchers of any version show it as a problem, so it has its own remedy.
PAUSE = 'an upgrade is open. Unless it is running, run the playbook ringfleet.core.upgrade again'
_PAUSES = (PAUSE, 'the playbook upgrade is running')
_POLL_S = 0.5
# For a watcher or a ring node that restarts, and for the maintenance that covers this.
RESTART_S = 60
# A ring node that runs has gossiped within this time.
_GOSSIP_S = 5
Answer = dict[str, Any]


def serves(answer: Answer) -> bool:
    """Whether the host that has given an answer of host.info has a running ring node."""
    own = [each['gossip'] for each in answer['hosts'] if each['host'] == answer['observer']]
    return any(each['status'] == 'NORMAL' and each['age_s'] < _GOSSIP_S
               for each in own if each['age_s'] is not None)


def settle(client: Client) -> None:
    """Wait for restarts that an interrupted run has begun. The plan reports what stays wrong."""
    def restarts() -> list[str]:
        answer = client.call('host.info')
        away = [each['host'] for each in answer['hosts']
                if 0 < each.get('maintenance_s', 0) <= RESTART_S]
        return away if serves(answer) else [answer['observer']]

    _wait(restarts, RESTART_S + 5)


def pause(client: Client, by: str, standing_by: Collection[str], timeout_s: float) -> bool:
    """Pause the fleet at a moment without open work. Returns whether it was running.

    :param standing_by: the hosts that have switched. Their work cannot end before the upgrade.
    :raises StateRefused: there was no such moment in time.
    """
    has_paused = False

    def obstacles() -> list[str]:
        nonlocal has_paused
        # Until then, failovers work.
        found = _open_work(client, standing_by)
        if not found and not client.call('fleet.info')['pause']['reason']:
            has_paused = True
            client.call('fleet.pause', reason=PAUSE, by=by)
            found = _open_work(client, standing_by)
        if found and has_paused:
            resume(client)
            has_paused = False
        return found

    if found := _wait(obstacles, timeout_s):
        raise StateRefused('No host was switched in this run. After %d s, the upgrade still waits '
                           'for: %s' % (timeout_s, '; '.join(found)), 'Run this again later.')
    return has_paused


def resume(client: Client, check_mode: bool = False) -> bool:
    """End the pause of an upgrade, but not that of a person. Returns whether there was one."""
    was_paused = False

    def obstacles() -> list[str]:
        nonlocal was_paused
        if client.call('fleet.info')['pause']['reason'] in _PAUSES:
            was_paused = True
            client.call('fleet.pause', reason='', check=check_mode)
        return []

    if found := _wait(obstacles, RESTART_S):
        raise StateRefused('The fleet may still be paused: %s' % found[0], 'Run this again.')
    return was_paused


def catch_up(client: Client, timeout_s: float) -> None:
    """:raises StateRefused: the logs of this host have not reached its backup hosts in time."""
    if found := _wait(lambda: client.call('stream.behind'), timeout_s):
        raise StateRefused('The fleet is upgraded, but after %d s %s' % (timeout_s, found[0]),
                           'Run "ringfleet status".')


def _open_work(client: Client, standing_by: Collection[str]) -> list[str]:
    try:
        answer = client.call('operation.info')
    except ProtocolError as exc:
        if exc.code != METHOD_NOT_FOUND:
            raise
        # Up to 3316a51 (1.10), only moves are listed.
        return [] if standing_by else [
            'move of %s' % each['name'] for each in client.call('move.info', open=True)['moves']]
    ignored = (DRAIN, MOVE, REPLICAS) if standing_by else (DRAIN,)
    return ['%(kind)s of %(subject)s' % each for each in answer['operations']
            if each['kind'] not in ignored and each['host'] not in standing_by
            ] + ([] if answer['is_complete'] else ['the ring'])


def _wait(obstacles: Callable[[], list[str]], timeout_s: float) -> list[str]:
    """Ask until there are no obstacles, or the time is over. Returns the last ones."""
    deadline = time.monotonic() + timeout_s
    while True:
        try:
            found = obstacles()
        except (StoreError, WatcherUnavailable) as exc:
            found = [exc.message]
        if not found or time.monotonic() >= deadline:
            return found
        time.sleep(_POLL_S)
