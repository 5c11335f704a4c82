# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plans the failover of a host as soon as it is quiet, and asks the targets to prepare.

An early plan decides nothing. The failover makes all its checks again, and only takes the id of the
move and the preferred target from here. The plans are not stored, so no id is used twice.
"""

from __future__ import annotations

import math
from collections.abc import Callable
from typing import NamedTuple

from ..cluster.detector.detector import FailureDetector
from ..cluster.host_states import MEMBERS
from ..cluster.membership import Membership
from ..lib.clock import Clock
from ..lib.notes import Notes
from ..names import is_replica
from ..rpc import peers
from ..store.interface import Store
from .forecast import Forecast
from .preparation import KEPT_S, PREPARE

# More workloads could not be prepared in the few seconds. Those of highest priority come first.
_MOST = 20
# A host that freezes again and again must not keep the others busy.
_AGAIN_S = 30.0


class EarlyPlan(NamedTuple):
    """``move``: the id for the move. Both fields are '' if there is no plan."""

    move: str = ''
    target: str = ''


class EarlyPlans:
    """Those of the failovers that this host would coordinate."""

    def __init__(self, *, clock: Clock, detector: FailureDetector, members: Membership,
                 new_forecast: Callable[[tuple[str, ...]], Forecast], new_id: Callable[[], str],
                 store: Store) -> None:
        self._clock = clock
        self._detector = detector
        self._members = members
        self._new_forecast = new_forecast
        self._new_id = new_id
        self._store = store
        # {quiet host: (when it was planned, {workload: EarlyPlan})}
        self._plans = Notes()

    def take(self, host: str, name: str) -> EarlyPlan:
        """The plan for a workload of a host that is down. Each plan is returned only once."""
        age_s, plans = self._of(host)
        return plans.pop(name, EarlyPlan()) if age_s < KEPT_S else EarlyPlan()

    def run(self) -> None:
        """Plan for the hosts that have become quiet. Raises as the store does."""
        for host in sorted(self._detector.quiet()):
            row = self._members.of(host)
            may_fail = row.state in MEMBERS and not self._members.maintenance_left_s(row)
            if may_fail and self._of(host)[0] >= _AGAIN_S and self._detector.is_first_observer(
                    host):
                self._plan(host)

    def _of(self, host: str) -> tuple[float, dict[str, EarlyPlan]]:
        at, plans = self._plans.get(host, (-math.inf, {}))
        return self._clock.monotonic() - at, plans

    def _plan(self, host: str) -> None:
        forecast = self._new_forecast(())
        if forecast.reason:
            return
        (found,) = forecast.describe([host])
        takes = [each for each in found['takes'] if not is_replica(each['name'])]
        plans = {each['name']: EarlyPlan(self._new_id(), each['target'])
                 for each in takes[:_MOST] if not each['after']}
        wanted: dict[str, dict[str, str]] = {}
        for name, plan in plans.items():
            wanted.setdefault(plan.target, {})[name] = plan.move
        for each in [one for one in takes if one['after']][:_MOST]:
            # The target of an exclusive workload is chosen later, often by the age of its copies.
            for target in (each['target'], *found['backups']):
                wanted.setdefault(target, {})[each['name']] = ''
        self._plans.put(host, (self._clock.monotonic(), plans))
        for target, moves in wanted.items():
            params = {'host': host, 'moves': list(moves.items())}
            until = self._clock.wall() + int(KEPT_S * 1000)
            peers.send(self._store, self._new_id(), target, PREPARE, params, until)
