# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the loss of its host would cost an application now: writes and downtime. Pure."""

from __future__ import annotations

import math
from dataclasses import dataclass

from ..cluster.standby_copies import StandbyCopy
from ..engine.failover_label import MANUAL, WAIT
from ..from_dict import FromDict
from ..lib.texts import age
from ..settings import Settings

# Estimates: to choose a host and start the containers, and to duplicate a copy into the volumes.
_START_S, _BYTES_PER_S = 5.0, 100e6
# A file that is this much older than its copy needs an explanation.
_SELDOM_S = 60


@dataclass(frozen=True)
class Exposure:
    """What is known about an application.

    ``mode``: as in engine/failover_label.py, '' without copies. ``copy``: the one that would start.
    ``log_lag_s``: how far the log that continues it is behind, None without such a log.
    ``is_spare``: another replica serves. ``maintenance_s``: its host's remaining maintenance.
    ``boot_wait_until``: the latest of the hosts that may coordinate, as in copy_delay.py.
    ``stretched_s``: as in StandbyCopies.
    """

    mode: str = ''
    has_lease: bool = False
    has_data: bool = False
    copy: StandbyCopy | None = None
    log_lag_s: float | None = None
    is_ahead_of_files: bool = False
    can_start: bool = True
    is_spare: bool = False
    maintenance_s: float = 0.0
    boot_wait_until: int = 0
    stretched_s: int = 0


@dataclass(frozen=True)
class Cost(FromDict):
    """``lost_s``: seconds of writes that no other host has; None for all. ``files_lost_s``: the
    same for data beside a streamed database. ``downtime_s``: None if it does not start by itself.
    ``note``: why more may be lost than the period in the label, or ''.
    """

    failover: str
    lost_s: int | None
    files_lost_s: int | None
    downtime_s: int | None
    note: str = ''

    def __str__(self) -> str:
        return '%s (%s)' % (self._figures(), self.note) if self.note else self._figures()

    def _figures(self) -> str:
        lost = 'no writes'
        if self.lost_s is None:
            lost = 'all data that only its host has'
        elif self.lost_s:
            lost = '%s of writes' % age(self.lost_s)
        if self.files_lost_s and self.files_lost_s != self.lost_s:
            lost += ' to the database, %s to its files,' % age(self.files_lost_s)
        if self.downtime_s is None:
            until = '"ringfleet use-copy"' if self.failover == MANUAL else 'the host returns'
            return '%s and downtime until %s' % (lost, until)
        down = 'about %d s of' % self.downtime_s if self.downtime_s else 'no'
        return '%s and %s downtime' % (lost, down)


def cost_of(exposure: Exposure, settings: Settings, now: int) -> Cost:
    """:param now: wall-clock milliseconds."""
    lost_s = files_s = None if exposure.has_data else 0
    notes = []
    if exposure.copy is not None:
        # Never 0: copies and logs are asynchronous.
        lost_s = files_s = max(1, math.ceil((now - exposure.copy.taken_at) / 1000))
        if exposure.log_lag_s is not None:
            lost_s = min(lost_s, max(1, math.ceil(exposure.log_lag_s)))
        unsaved = {name: math.ceil((now - at) / 1000)
                   for name, at in exposure.copy.saved_at.items()}
        if seldom := sorted(name for name, each in unsaved.items() if each > files_s + _SELDOM_S):
            notes.append('%s saves seldom without appendonly; other writes: %s' % (
                ', '.join(seldom), age(lost_s)))
        if exposure.stretched_s:
            notes.append('copied only every %s, because of its long pauses'
                         % age(exposure.stretched_s))
        lost_s, files_s = max([lost_s, *unsaved.values()]), max([files_s, *unsaved.values()])
    return Cost(exposure.mode, lost_s, files_s if exposure.is_ahead_of_files else lost_s,
                _downtime_s(exposure, settings, now), '; '.join(notes))


def _downtime_s(exposure: Exposure, settings: Settings, now: int) -> int | None:
    if exposure.is_spare:
        return 0
    if not exposure.can_start or exposure.mode == MANUAL:
        return None
    wait_s: float = settings.suspect_after_s
    if exposure.has_lease:
        wait_s = settings.lease_ttl_s + settings.lease_margin_s
    wait_s += exposure.maintenance_s
    if exposure.mode == WAIT:
        wait_s = max(wait_s + settings.standby_delay_s, (exposure.boot_wait_until - now) / 1000)
    size = exposure.copy.size if exposure.copy is not None else 0
    return round(wait_s + _START_S + size / _BYTES_PER_S)
