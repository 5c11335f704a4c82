# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""API methods that read and change fleet-wide settings."""
from __future__ import annotations

from dataclasses import asdict

from ...cluster.arming import Arming
from ...cluster.config import ClusterConfig, Pause
from ...cluster.lookups import Lookups
from ...cluster.scheduler.score import Weights
from ...failover.pending import PendingWorkloads
from ...lib.clock import Clock
from ...rpc.registry import method, query
from ...settings import Settings


class FleetApi:
    """The API methods ``fleet.*``."""

    def __init__(self, *, arming: Arming, clock: Clock, config: ClusterConfig, lookups: Lookups, pending_workloads: PendingWorkloads, settings: Settings):
        self._arming = arming
        self._clock = clock
        self._config = config
        self._lookups = lookups
        self._pending_workloads = pending_workloads
        self._settings = settings

    @query('fleet.info')
    def fleet_info(self):
        """Weights of the score, pause, failover status and fault tolerance of the fleet."""
        hosts, reason, tolerance = [row.host for row in self._lookups.hosts_of()], self._arming.not_armed_reason(), self._arming.tolerance()
        return {'observer': self._settings.host, 'hosts': hosts,
                'weights': asdict(self._config.weights()), 'pause': self._with_age(self._config.pause()),
                'failover': {'armed': not reason, 'reason': reason, 'tolerance': {'hosts': tolerance.hosts, 'reasons': list(tolerance.reasons)},
                             'pending': self._pending_workloads.known()}}

    @query('rotation.info')
    def rotation_info(self):
        """The generation of the fleet's keys, and the step of their rotation that is due."""
        last = self._config.last_rotation()
        return {'generation': last.generation, 'step': last.step}

    @query('failover.going_on')
    def going_on(self):
        """The names of the pending workloads whose failover needs no person."""
        return sorted(self._pending_workloads.going_on(self._pending_workloads.known()))

    def _with_age(self, pause):
        age = max(0, self._clock.wall() - pause.since_at) // 1000 if pause.reason else 0
        return dict(asdict(pause), age_s=age)

    @method('fleet.set')
    def fleet_set(self, alpha: float, beta: float, tau: float, check: bool = False):
        """Set the weights of the score by which target hosts are chosen."""
        before = self._config.weights()
        wanted = Weights(alpha, beta, tau)
        changed = before != wanted if check else self._config.set_weights(wanted)
        return {'changed': changed, 'before': asdict(before), 'weights': asdict(wanted)}

    @method('fleet.pause')
    def fleet_pause(self, reason: str, by: str = 'unknown', check: bool = False):
        """Pause automatic moves and failover, or resume them with reason ''. Moves that a person requests are still made."""
        before = self._config.pause()
        wanted = Pause(reason, by, self._clock.wall()) if reason else Pause()
        changed = before.reason != reason if check else self._config.set_pause(wanted)
        after = wanted if changed else before
        return {'changed': changed, 'before': self._with_age(before), 'pause': self._with_age(after)}
