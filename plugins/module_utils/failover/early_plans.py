# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plans the failover of a host as soon as it is quiet, and asks the targets to prepare.

An early plan decides nothing. The failover makes all its checks again, and only takes the id of the
move and the preferred target from here. The plans are not stored, so no id is used twice.
"""

from __future__ import annotations

import math
from typing import Any, NamedTuple

from ..cluster.host_states import MEMBERS
from ..lib.notes import Notes
from ..names import is_replica
from ..rpc import peers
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
    """Those of the failovers that this host would coordinate. :param core: watcher.core.Core."""

    def __init__(self, core: Any) -> None:
        self._core = core
        # {quiet host: (when it was planned, {workload: EarlyPlan})}
        self._plans = Notes()

    def take(self, host: str, name: str) -> EarlyPlan:
        """The plan for a workload of a host that is down. Each plan is returned only once."""
        age_s, plans = self._of(host)
        return plans.pop(name, EarlyPlan()) if age_s < KEPT_S else EarlyPlan()

    def run(self) -> None:
        """Plan for the hosts that have become quiet. Raises as the store does."""
        core = self._core
        for host in sorted(core.detector.quiet()):
            row = core.members.of(host)
            may_fail = row.state in MEMBERS and not core.members.maintenance_left_s(row)
            if may_fail and self._of(host)[0] >= _AGAIN_S and core.detector.is_first_observer(host):
                self._plan(host)

    def _of(self, host: str) -> tuple[float, dict[str, EarlyPlan]]:
        at, plans = self._plans.get(host, (-math.inf, {}))
        return self._core.clock.monotonic() - at, plans

    def _plan(self, host: str) -> None:
        core = self._core
        forecast = Forecast(core, ())
        if forecast.reason:
            return
        (found,) = forecast.describe([host])
        takes = [each for each in found['takes'] if not is_replica(each['name'])]
        plans = {each['name']: EarlyPlan(core.new_id(), each['target'])
                 for each in takes[:_MOST] if not each['after']}
        wanted: dict[str, dict[str, str]] = {}
        for name, plan in plans.items():
            wanted.setdefault(plan.target, {})[name] = plan.move
        for each in [one for one in takes if one['after']][:_MOST]:
            # The target of an exclusive workload is chosen later, often by the age of its copies.
            for target in (each['target'], *found['backups']):
                wanted.setdefault(target, {})[each['name']] = ''
        self._plans.put(host, (core.clock.monotonic(), plans))
        for target, moves in wanted.items():
            params = {'host': host, 'moves': list(moves.items())}
            until = core.clock.wall() + int(KEPT_S * 1000)
            peers.send(core.store, core.new_id(), target, PREPARE, params, until)
