# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Moves workloads away whose data has vanished from this host, if another host has a good copy.

For example after the failure of a disk. This host is up, so it plans the failover itself. It first
waits as long as for a host that is down: a disk may be mounted late, and has the newer data.
"""

from __future__ import annotations

from collections.abc import Collection
from logging import Logger
from typing import Any

from ..cluster.arming import Arming
from ..cluster.last_pass import LastPass
from ..cluster.locks.lock import lock_of
from ..cluster.membership import Membership
from ..errors import RingfleetError
from ..lib.clock import Clock
from ..lib.problems import kinds
from ..lib.problems.problem import Problem
from ..model import RUNNING, WorkloadRow
from ..moves.giving_away import GivingAway
from ..names import UP
from ..runner.reconcile.controller import Reconciler
from ..runner.stops import Stops
from ..settings import Settings
from .reschedule import Rescheduler

# Even without a delay. Docker's events about a stop or removal may still be on their way.
_LEAST_S = 5.0
# After a boot, disks may be mounted this late.
_BOOT_S = 120.0


class LostData:
    """The workloads of one host that wait for a failover because their data is gone."""

    def __init__(self, *, arming: Arming, clock: Clock, giving_away: GivingAway, host: str,
                 last_pass: LastPass, log: Logger, members: Membership,
                 placing: Rescheduler, reconciler: Reconciler, settings: Settings,
                 stops: Stops) -> None:
        self._arming = arming
        self._clock = clock
        self._giving_away = giving_away
        self._host = host
        self._last_pass = last_pass
        self._log = log
        self._members = members
        self._reconciler = reconciler
        self._settings = settings
        self._stops = stops
        self._placing = placing
        # {workload: monotonic second since which its data is gone}
        self._since: dict[str, float] = {}
        self._problems: list[Problem] = []

    def problems(self) -> list[Problem]:
        """The failovers that wait for a person, because their replay has failed."""
        return list(self._problems)

    def run(self) -> None:
        """Request the failovers that are due. Raises as the store does."""
        now, found, problems = self._clock.monotonic(), {}, []
        view = self._last_pass.view
        up = {workload.id for workload in view.managed if workload.state in UP}
        down = [row for row in view.rows.values() if self._is_down(row, up)]
        if not down or not self._is_armed():
            self._since, self._problems = {}, []
            return
        self._placing.begin()
        ending, delay_s = self._ending(view), max(self._settings.standby_delay_s, _LEAST_S)
        for row in (each for each in down if each.name not in ending):
            if not row.exclusive and not self._placing.copies(row).hosts:
                continue
            try:
                lost = self._giving_away.lost_data(row)
            except RingfleetError as exc:
                self._log.info('application %s: its data cannot be checked: %s', row.name, exc)
                continue
            if not lost:
                continue
            since = found[row.name] = self._since.get(row.name, now)
            is_due = now - since >= delay_s and self._clock.boottime() >= _BOOT_S
            if not is_due or not self._placing.copies(row).hosts:
                continue
            copies = self._placing.copies(row)
            if copies.replay_loss and not copies.usable(row, self._members.hosts(),
                                                        self._placing.report(row)):
                problems.append(Problem(
                    kinds.WRONG_DATA, 'application %s waits. %s' % (row.name, copies.replay_loss),
                    'To try again, and otherwise start the plain copy, run on %s: ringfleet '
                    'use-copy %s' % (self._host, row.name), row.name, subject='log'))
            elif self._placing.standing(row) is None:
                self._placing.ask(row, '%s on %s' % (lost, self._host), 'lost data')
        self._since, self._problems = found, problems

    def _is_armed(self) -> bool:
        """Whether workloads may leave. In maintenance, a person may be working on the disks."""
        if self._arming.known_not_armed_reason():
            return False
        return not self._members.maintenance_left_s(self._members.of(self._host))

    def _ending(self, view: Any) -> set[str]:
        """The workloads whose stop or removal is not in their rows yet. Their user may have deleted
        the data on purpose, or may be replacing it. :param view: cluster.snapshot.Snapshot.
        """
        reconciler = self._reconciler
        stopped = {workload.name for workload in view.managed
                   if any(self._stops.is_stopping(each.name) for each in workload.containers)}
        return stopped | (set(view.missing) - set(reconciler.missing()))

    def _is_down(self, row: WorkloadRow, up: Collection[str]) -> bool:
        """Whether a workload of this host should run and does not.

        :param up: ids of those that run.
        """
        if row.owner != self._host or row.desired_state != RUNNING or row.instance in up:
            return False
        # The user who has locked it may be working on the disk.
        return not row.move and lock_of(row, self._clock.wall()) is None
