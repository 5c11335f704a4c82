# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The socket method that forecasts what the loss of a host would do."""
from __future__ import annotations

from collections.abc import Callable

from ..cluster.host_states import MEMBERS, describe, remedy
from ..cluster.lookups import Lookups
from ..errors import StateRefused
from ..network.surroundings.controller import Surroundings
from ..rpc.registry import query
from ..settings import Settings
from ..store.interface import Store
from .forecast import Forecast


class FailoverApi:
    """The methods of one watcher."""

    def __init__(self, *, lookups: Lookups, new_forecast: Callable[[tuple[str, ...]], Forecast], settings: Settings, store: Store, surroundings: Surroundings):
        self._lookups = lookups
        self._new_forecast = new_forecast
        self._settings = settings
        self._store = store
        self._surroundings = surroundings

    @query('failover.plan')
    def failover_plan(self, hosts: list = (), accept: list = ()):
        """What would happen now if each of these hosts alone were lost. Without hosts: each member.

        ``dependencies``: {workload: [{subject, text}]} of what would not come along.
        :param accept: globs of names of workloads that may wait for their host.
        :raises UnknownHost, StateRefused: a host is unknown or no member.
        """
        rows = [row for name in hosts for row in self._lookups.hosts_of(name)] if hosts else [row for row in self._lookups.hosts_of() if row.state in MEMBERS]
        for row in rows:
            if row.state not in MEMBERS:
                raise StateRefused('No forecast for host %s: it is %s' % (row.host, describe(row)), remedy(row))
        forecast = self._new_forecast(tuple(accept))
        return {'observer': self._settings.host, 'armed': not forecast.reason, 'reason': forecast.reason, 'copies': self._store.copies(),
                'hosts': forecast.describe([row.host for row in rows]),
                'dependencies': self._surroundings.named(hosts)}
