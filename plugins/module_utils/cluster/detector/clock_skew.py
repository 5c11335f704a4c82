# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Estimates how far the clock of another host is ahead of this host's, from the timestamps in its heartbeats. Pure.

Let s be the seconds by which the other clock is ahead. A heartbeat that was made d seconds before the end of the read that returned it shows

    offset = heartbeat_at - now = s - d        with 0 <= d <= gap + w

``gap`` is the time from the start of the previous read, which did not return this heartbeat, to the end of this one. w is the time between the
moment when the sender read its clock and the ring's answer to its write; only the sender knows it. So each new heartbeat bounds s on both sides.
The last HEARTBEATS of them together give

    least = max(offset)  <=  s  <=  most = max(offset + gap) + WRITTEN_S

Both bounds are maxima, because a late heartbeat lowers both of its bounds. The fastest heartbeat decides, so only that one must have been written
within WRITTEN_S. The bounds stay until newer heartbeats contradict them, because a clock runs evenly unless it is set. Without this rule the
result would come and go while the loops of the two hosts drift past each other.

With one read per second and heartbeats that are written at once:

    ahead by over LIMIT_S     is reported from s > 2 s on if the phase of the two loops is ideal, and from s > 3 s on in any phase. A clock that
                              is not ahead is never reported as ahead, however late its heartbeats arrive.
    behind by over LIMIT_S    is reported from s < -2.5 s on if the phase is ideal, and from s < -3.5 s on in any phase. It is reported wrongly
                              only if every heartbeat took longer than WRITTEN_S to write, then by at most the excess of the fastest.
    neither                   is reported again after the clock is right within half a second.

If the clocks of two hosts differ by more than 3 s, at least one of the hosts reports it. A clock that moves by less than the distance of the
bounds, here 1.5 s, contradicts nothing, so the old estimate may remain.

Times are in seconds. ``wall`` and ``heartbeat_at`` are milliseconds since the epoch, by the clock of the host that wrote them down.
"""
from __future__ import annotations

from dataclasses import dataclass, field, replace
from math import inf

from ...model import Heartbeat

# A host with a larger skew cannot join either (member_max_skew of the role member).
LIMIT_S = 2.0
# One slow write or one long garbage collection must not look like skew. This many heartbeats are not all late.
HEARTBEATS = 10
# A write takes about 10 ms on a quiet ring. Even on a loaded ring one of ten writes is this fast.
WRITTEN_S = 0.5
# If the wall clock and the monotonic clock of this host drift apart by more than this between two reads, the wall clock was set or the machine was
# suspended. Slewing cannot do that: it shifts the clock by at most 0.1 s per second.
STEP_S = 0.5


def is_off(ahead_s):
    """Whether a clock that is ahead by this many seconds differs too much. False for None, which means unknown."""
    return ahead_s is not None and abs(ahead_s) > LIMIT_S


@dataclass(frozen=True)
class Reading:
    """A successful read of the heartbeats: its start and end by the monotonic clock, and the wall clock at its end.

    ``skipped_s``: the time before it in which reads were left out on purpose.
    """
    begun: float
    ended: float
    wall: int
    skipped_s: float = 0.0

    def stepped_since(self, last):
        """Whether the wall clock of this host was set since the Reading ``last``."""
        return abs((self.wall - last.wall) / 1000.0 - (self.ended - last.ended)) > STEP_S


@dataclass(frozen=True)
class Skew:
    """The clock of one host.

    ``heartbeat``: its last heartbeat. ``bounds``: (least, most) from each of the last new heartbeats. ``least``, ``most``: the bounds of the
    seconds by which the clock is ahead, infinite while unknown. ``bounded_at``: the monotonic second of the last new bound.
    """
    heartbeat: Heartbeat
    bounds: tuple = ()
    least: float = -inf
    most: float = inf
    bounded_at: float = None

    def seen(self, heartbeat, gap_s, longest_gap_s, reading):
        """The Skew after ``reading`` returned ``heartbeat``. ``gap_s``: from the start of the previous read to the end of this one."""
        if heartbeat.started_at != self.heartbeat.started_at:
            # The clock may have been set while the watcher was not running.
            return Skew(heartbeat)
        if heartbeat.counter <= self.heartbeat.counter:
            return self
        if gap_s - reading.skipped_s > longest_gap_s:
            # This host paused or could not read, so the heartbeat may be old and says nothing about the clock.
            return replace(self, heartbeat=heartbeat)
        offset = (heartbeat.heartbeat_at - reading.wall) / 1000.0
        # A host never lets its timestamps go back. If the timestamp stands still, the clock was set back and may be anywhere below it.
        least = offset if heartbeat.heartbeat_at > self.heartbeat.heartbeat_at else -inf
        bounds = (*self.bounds, (least, offset + gap_s + WRITTEN_S))[-HEARTBEATS:]
        return self._bounded(heartbeat, bounds, reading.ended)

    def _bounded(self, heartbeat, bounds, now):
        if len(bounds) < HEARTBEATS:
            return Skew(heartbeat, bounds, bounded_at=now)
        now_least, now_most = (max(side) for side in zip(*bounds))
        least, most = max(self.least, now_least), min(self.most, now_most)
        if least > most:
            # One of the two clocks was set or has drifted: the old bounds are no longer valid.
            least, most = now_least, now_most
        return Skew(heartbeat, bounds, least, most, now)

    def is_small(self):
        """Whether the clock is well within the limit, also by its newest heartbeats. The wider bounds of rarer reads are enough then."""
        if len(self.bounds) < HEARTBEATS:
            return False
        return all(-LIMIT_S + WRITTEN_S < each < WRITTEN_S for each in (self.least, max(least for least, _most in self.bounds[-2:])))

    def ahead_s(self, now, silent_after_s):
        """Seconds by which the clock is at least ahead; negative if it is at least that far behind, 0 if neither is certain.

        None if there are too few heartbeats, or no new one for ``silent_after_s``.
        """
        if len(self.bounds) < HEARTBEATS or now - self.bounded_at > silent_after_s:
            return None
        return max(0.0, self.least) + min(0.0, self.most)


@dataclass(frozen=True)
class Skews:
    """The clocks of all other hosts, by name.

    :param longest_gap_s: if a read ends later than this after the start of the previous one, its heartbeats may be old and are ignored.
    """
    longest_gap_s: float
    last: Reading = None
    hosts: dict = field(default_factory=dict)

    def after(self, reading, heartbeats):
        """The Skews after a complete Reading that returned these Heartbeats, one per host. Hosts without a heartbeat are dropped."""
        if self.last is None or reading.stepped_since(self.last):
            return replace(self, last=reading, hosts={heartbeat.host: Skew(heartbeat) for heartbeat in heartbeats})
        gap_s = reading.ended - self.last.begun
        return replace(self, last=reading, hosts={
            heartbeat.host: self.hosts[heartbeat.host].seen(heartbeat, gap_s, self.longest_gap_s, reading) if heartbeat.host in self.hosts else Skew(heartbeat)
            for heartbeat in heartbeats})

    def ahead_s(self, host, now, silent_after_s):
        """As Skew.ahead_s. None for an unknown host."""
        return self.hosts[host].ahead_s(now, silent_after_s) if host in self.hosts else None
