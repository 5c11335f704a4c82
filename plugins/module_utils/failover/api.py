# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The socket method that forecasts what the loss of a host would do."""
from __future__ import annotations

from ..cluster.host_states import MEMBERS, describe, remedy
from ..cluster.lookups import hosts_of
from ..errors import StateRefused
from ..rpc.registry import query
from .forecast import Forecast


class FailoverApi:
    """The methods of one watcher.

    :param core: watcher.core.Core.
    """

    def __init__(self, core):
        self._core = core

    @query('failover.plan')
    def failover_plan(self, hosts: list = (), accept: list = ()):
        """What would happen now if each of these hosts alone were lost. Without hosts: each member.

        ``dependencies``: {workload: [{subject, text}]} of what would not come along.
        :param accept: globs of names of workloads that may wait for their host.
        :raises UnknownHost, StateRefused: a host is unknown or no member.
        """
        core = self._core
        rows = [row for name in hosts for row in hosts_of(core, name)] if hosts else [row for row in hosts_of(core) if row.state in MEMBERS]
        for row in rows:
            if row.state not in MEMBERS:
                raise StateRefused('No forecast for host %s: it is %s' % (row.host, describe(row)), remedy(row))
        forecast = Forecast(core, tuple(accept))
        return {'observer': core.settings.host, 'armed': not forecast.reason, 'reason': forecast.reason, 'copies': core.store.copies(),
                'hosts': forecast.describe([row.host for row in rows]),
                'dependencies': core.surroundings.named(hosts)}
