# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Starts an application at the request of a person while the ring does not answer.

Without the ring nobody knows whether an exclusive application runs elsewhere, so the guard stops
each copy. After the loss of the whole ring, only a person can end that.
"""

from __future__ import annotations

from logging import Logger
from typing import Any

from ..cluster.leases.fencing import Fencing
from ..cluster.leases.start_gate import GUARD
from ..errors import MoveRefused, StoreError, UnknownWorkload
from ..lib.outcome import Step
from ..model import HostRow
from ..rpc.registry import method
from ..settings import Settings
from ..store.interface import Store
from ..workloads.workloads import Workloads
from .starter import Starter


class StartAlone:
    """The API method ``workload.start_alone``."""

    def __init__(self, fencing: Fencing, *, host: str, log: Logger, settings: Settings,
                 starter: Starter, store: Store, workloads: Workloads) -> None:
        self._host = host
        self._log = log
        self._settings = settings
        self._starter = starter
        self._store = store
        self._workloads = workloads
        self._fencing = fencing

    @method('workload.start_alone')
    def start_alone(self, name: str) -> dict[str, Any]:
        """Start the containers of an application with the data on this host, without the ring.

        ``waits``: what it still waits for, '' if it has been started; then ask again. :raises
        MoveRefused: the ring answers, or the data is gone. :raises UnknownWorkload: it is not here.
        """
        try:
            self._store.read(HostRow, self._host)
        except StoreError:
            pass
        else:
            raise MoveRefused(
                'The ring answers, so the fleet starts %s by itself' % name,
                '"ringfleet why %s" shows what it waits for.' % name,
            )
        if not self._settings.docker_url:
            raise UnknownWorkload('Host %s is a witness, which runs no applications' % self._host,
                                  'Run this on the host that has %s.' % name)
        found = next((each for each in self._workloads.list() if each.name == name), None)
        if found is None:
            raise UnknownWorkload(
                'There is no application %s on %s' % (name, self._host),
                'Deploy it here. "docker ps --all" shows what there is.',
            )
        refusal = self._starter.check(name, found.id)
        if refusal.step is Step.GO:
            released = [self._fencing.release(each.id) for each in found.containers]
            if not all(released):
                return {'name': name, 'host': self._host, 'waits': GUARD}
            self._log.warning('application %s: a person starts it without the ring', name)
            refusal = self._starter.start_at_once(name, found.id)
        if refusal.step is Step.REFUSE:
            raise MoveRefused(
                'Application %s would start without its data: %s' % (name, refusal.reason))
        return {'name': name, 'host': self._host, 'waits': ''}
