# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The command "ringfleet compose" for a project with replicas.

A deployment acts on one replica, which gets no requests meanwhile. The fleet then replaces the
others. Commands that only stop or start containers run on each host.
"""

from __future__ import annotations

import os
import re
from collections.abc import Callable
from typing import Any

from ..errors import ScaleRefused, StoreError, WatcherUnavailable
from ..rpc import operations
from ..rpc.client import Client
from . import tables
from .child import run_child
from .compose_words import Words

# {command: its outcome for the method replicas.unhold}
_DEPLOY = {'up': 'deployed', 'down': 'deployed', 'scale': 'deployed', 'restart': 'restarted'}
_ON_EACH = frozenset(('start', 'stop', 'kill', 'pause', 'unpause'))
_DETACHED = re.compile('--detach(=true)?|--wait(=true)?|-[a-zA-Z]*d[a-zA-Z]*')
_TURN_S, _ROLLOUT_S, _RENEW_S = 600, 3600, 20


def concerns_all(words: Words) -> bool:
    """Whether a command is meant for all replicas. Any one will do for the others.

    :raises ScaleRefused: the command would keep a replica out of service for good.
    """
    if words.command in ('watch', 'create') or words.command == 'up' and not any(
            map(_DETACHED.fullmatch, words.arguments)):
        raise ScaleRefused('This project has replicas, which are updated one after the other',
                           'Use "ringfleet compose up -d".')
    return (words.command in _DEPLOY or words.command in _ON_EACH) and not words.is_dry_run


class AllReplicas:
    """:param become: (host) replaces this process by Compose for the replica of that host."""

    def __init__(self, client: Client, name: str, become: Callable[[str], Any],
                 say: Callable[[str], None]) -> None:
        self._client = client
        self._name = name
        self._become = become
        self._say = say
        self._signal = 0
        self._hold = {'name': name, 'by': '%s %d' % (os.uname().nodename, os.getpid())}

    def run(self, command: str, hosts: list[str]) -> int:
        """Returns the exit status. :raises ScaleRefused: the fleet has not followed in time."""
        if command in _ON_EACH:
            return max(128 + self._signal if self._signal else self._compose(host, lambda: None)
                       for host in hosts)
        status, earlier = 1, {each['id'] for each in self._supervision(0)['failures']}
        try:
            status = self._compose(self._wait_for_turn(command == 'down'), self._renew)
        finally:
            ended = self._client.poll(bool, 'replicas.unhold', timeout_s=_RENEW_S,
                                      outcome='' if status else _DEPLOY[command], **self._hold)
        if status:
            return status
        if not ended['held']:
            raise ScaleRefused('The fleet has lost contact with this deployment', 'Run it again.')
        found = operations.replicas(self._client, self._name, _ROLLOUT_S, self._say)
        if self._supervision(0)['is_open']:
            self._say('Watching the new version of %s.' % self._name)
            self._supervision(_ROLLOUT_S)
            found = operations.replicas(self._client, self._name, _ROLLOUT_S, self._say)
        for each in self._supervision(_ROLLOUT_S)['failures']:
            if each['id'] not in earlier:
                self._say(each['message'])
                if each['log']:
                    self._say('The last lines of the failed container:\n%s' % each['log'])
                return 1
        self._say(tables.replicas(found).partition('\n')[0])
        return 1 if found['failure'] else 0

    def _supervision(self, timeout_s: float) -> dict[str, Any]:
        return dict(self._client.poll(lambda answer: not answer['is_open'], 'compose.supervision',
                                      timeout_s=timeout_s, every_s=1.0, name=self._name))

    def _wait_for_turn(self, ends: bool) -> str:
        hold = {**self._hold, 'ends': ends}
        found = self._client.poll(bool, 'replicas.hold', timeout_s=_RENEW_S, **hold)
        if not found['host']:
            self._say('Waiting until %s can spare a replica.' % self._name)
        found = self._client.poll(lambda answer: answer['ready'], 'replicas.hold',
                                  timeout_s=_TURN_S, **hold)
        if not found['ready']:
            raise ScaleRefused('%s cannot spare a replica' % self._name,
                               '"ringfleet why %s" shows their states.' % self._name)
        return str(found['host'])

    def _renew(self) -> None:
        try:
            self._client.call('replicas.hold', renew=True, **self._hold)
        except (StoreError, WatcherUnavailable):
            # The hold lasts for several renewals.
            return

    def _compose(self, host: str, renew: Callable[[], None]) -> int:
        """Run Compose in a child process, and return its exit status as a shell would."""
        self._say('On %s:' % host)
        status, number = run_child(lambda: self._become(host), renew)
        self._signal = number or self._signal
        return status
