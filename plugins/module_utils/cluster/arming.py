# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether the loss of a host would lead to a failover, and which hosts could coordinate one."""

from __future__ import annotations

from ..store.interface import Store
from .config import ClusterConfig, Pause
from .detector.detector import FailureDetector
from .detector.fault_tolerance import Tolerance, tolerance
from .detector.loss_vote import too_few
from .host_states import DOWN, LEFT
from .membership import Membership
from .protocol import FleetProtocol

# A coordinator whose watcher is silent for this long is replaced.
_STUCK_S = 30.0


class Arming:
    """Methods that read the ring raise as the store does."""

    def __init__(self, host: str, store: Store, members: Membership, config: ClusterConfig,
                 detector: FailureDetector, protocol: FleetProtocol) -> None:
        self._protocol = protocol
        self._host = host
        self._store = store
        self._members = members
        self._config = config
        self._detector = detector

    def not_armed_reason(self) -> str:
        """Why the loss of a host would not lead to a failover, or ''."""
        return self._reason(self._config.pause())

    def known_not_armed_reason(self) -> str:
        """The same by the last known pause, without a read from the ring."""
        return self._reason(self._config.known_pause)

    def _reason(self, pause: Pause) -> str:
        paused = 'the fleet is paused (%s)' % pause.reason if pause.reason else ''
        return too_few(self._members.hosts()) or paused or self._protocol.reason()

    def suspended_reason(self) -> str:
        """Why this host cannot judge the others now, or ''."""
        reason = self._detector.detector_suspended()
        return reason and 'the failure detector of %s is suspended: %s' % (self._host, reason)

    def tolerance(self) -> Tolerance:
        """How many more hosts the fleet can lose, as this host sees it."""
        suspended = self.suspended_reason()
        if suspended:
            return Tolerance(0, (suspended,))
        return tolerance(self._detector.nodes(), self._store.copies(), self.not_armed_reason())

    def gone(self) -> set[str]:
        """The hosts that cannot coordinate a failover: down, about to be marked down, left, or with
        a watcher that has been silent for long.
        """
        found = set(self._detector.losses())
        for row in self._members.hosts():
            judged = self._detector.judgement(row)
            is_stuck = 'heartbeat' in judged.silent and (judged.since_s or 0.0) >= _STUCK_S
            if row.state in (DOWN, LEFT) or is_stuck:
                found.add(row.host)
        return found
