# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Judges whether another host is alive, from its heartbeat, its gossip and the probes of its guard. Pure.

The three signals fail for different reasons: the heartbeat comes from the watcher, the gossip from the ring node, the answer to a probe from the
guard. Each is judged by its change on this host's own monotonic clock, in seconds. Silence counts only while this host can see others: a host that
paused or cannot read must not take the rest of the fleet for dead. loss_vote.py decides whether a suspected host may be marked down.
"""
from __future__ import annotations

from dataclasses import dataclass, replace

ALIVE = 'alive'
# One signal is silent: the heartbeat, the gossip, or the guard.
WATCHER_DOWN = 'watcher down'
NODE_DOWN = 'ring node down'
UNREACHABLE = 'unreachable'
# All three are silent, or the host was marked down.
DOWN = 'down'
# Silent during planned maintenance.
IN_MAINTENANCE = 'in maintenance'
UNJUDGED = 'not judged'

HEARTBEAT, GOSSIP, PROBE = 'heartbeat', 'gossip', 'probe'
_SILENT_STATUS = {HEARTBEAT: WATCHER_DOWN, GOSSIP: NODE_DOWN, PROBE: UNREACHABLE}

# A single read without any news from other hosts can be a matter of timing. Two in a row mean that this host has a problem.
FROZEN_READS = 2
# A longer time between two reads is a pause of this host. Cassandra's failure detector has the same rule (gms/FailureDetector, MAX_LOCAL_PAUSE, 5 s).
OVERRUN_S = 2.0
# Reads come some milliseconds early or late, and a probe starts some milliseconds after its read. Without this allowance, a silence that is short by
# that little would have to wait for one more heartbeat.
JITTER_S = 0.25
_RELAY_S = 2.5


@dataclass(frozen=True)
class Signal:
    """A counter of another host.

    ``value``: its last value. ``changed``: the second when this value was first read. ``advanced``: see ``seen``. None if no earlier value was
    known, because a first value does not prove that the host is alive.
    """
    value: tuple = ()
    changed: float = None
    advanced: float = None

    def seen(self, value, now, skipped_s=0.0):
        """The signal after ``value`` was read at ``now``. After ``skipped_s`` without reads, it proves only that the host was alive before them."""
        if value == self.value:
            return self
        return Signal(value, now, None if self.changed is None else now - skipped_s)

    def age(self, now):
        """Seconds since the last change, or None if the signal was never read."""
        return None if self.changed is None else max(0.0, now - self.changed)


@dataclass(frozen=True)
class Probed:
    """The probes of a guard. ``answered``: when it last answered. ``unanswered``: the start of the first probe since then that failed."""
    answered: float = None
    unanswered: float = None


@dataclass(frozen=True)
class Signs:
    """The signals of one host. ``listed``: when this host first read the present generation and boot of the other.

    ``missed``: when its next direct heartbeat is or was due, None if this host gets none.
    """
    heartbeat: Signal = Signal()
    gossip: Signal = Signal()
    probe: Probed = Probed()
    listed: float = None
    missed: float = None


def failed_at(signs, suspect_after_s):
    """When a host has failed, by its direct heartbeats. None if another signal shows that it was alive later.

    Heartbeat and gossip pass through other ring nodes, so they may still change for a moment after the failure.
    """
    if signs.missed is None or signs.probe.answered is None or signs.probe.answered > signs.missed:
        return None
    latest = signs.missed + min(_RELAY_S, suspect_after_s / 2)
    return signs.missed if all(each.changed is not None and each.changed <= latest for each in (signs.heartbeat, signs.gossip)) else None


def stalled(signs, now, after_s):
    """Which of HEARTBEAT and GOSSIP did not change for ``after_s`` seconds or were never read."""
    ages = ((HEARTBEAT, signs.heartbeat.age(now)), (GOSSIP, signs.gossip.age(now)))
    return tuple(name for name, age in ages if age is None or age >= after_s)


@dataclass(frozen=True)
class Reads:
    """The reads of heartbeats and gossip by this host. The silence of others counts only between good reads.

    ``last``: the last round. ``counted``: the last read in which another host advanced. ``steady``: the first such read since the last problem of
    this host, None while the problem lasts. ``frozen``: the number of reads in a row in which no host advanced. ``problem``: the last problem.

    :param longest_gap_s: a longer time between two reads is a pause of this host.
    """
    longest_gap_s: float = OVERRUN_S
    last: float = None
    counted: float = None
    steady: float = None
    frozen: int = 0
    problem: str = 'the watcher has just started'

    def at(self, now):
        """The Reads as of ``now``: a problem if the last read is too long ago."""
        if self.last is None or now - self.last <= self.longest_gap_s:
            return self
        return replace(self, steady=None, problem='the watcher paused for %.1f s' % (now - self.last))

    def skipped(self, now):
        """The Reads after a round that needed none. That is no pause."""
        return replace(self.at(now), last=now)

    def failed(self, now, why):
        """The Reads after a read failed at ``now``."""
        return replace(self, last=now, steady=None, frozen=0, problem=why)

    def succeeded(self, now, advanced):
        """The Reads after a complete read at ``now``. ``advanced``: the number of other hosts with a new signal."""
        before = self.at(now)
        if advanced:
            return replace(before, last=now, counted=now, steady=now if before.steady is None else before.steady, frozen=0)
        frozen = before.frozen + 1
        if frozen < FROZEN_READS:
            return replace(before, last=now, frozen=frozen)
        return replace(before, last=now, steady=None, frozen=frozen, problem='no sign of life from any other host')

    def detector_suspended(self, now, suspect_after_s):
        """Why the failure detector is suspended at ``now``, or ''. After a problem it resumes when the reads were good for ``suspect_after_s``."""
        reads = self.at(now)
        if reads.steady is None:
            return reads.problem
        good_s = reads.counted - reads.steady
        return '' if _established(good_s, suspect_after_s) else '%s; resumes in %.1f s' % (reads.problem, suspect_after_s - good_s)


@dataclass(frozen=True)
class Judgement:
    """The state of another host as seen by this one.

    ``status``: alive, down, in maintenance, not judged, or which parts are silent ("watcher down, unreachable"). ``since_s``: seconds for which all signals
    in ``silent`` have been silent, None if there are none. ``alive``: a signal advanced within the last ``suspect_after_s``, so the host counts
    towards a majority.
    """
    status: str
    since_s: float = None
    silent: tuple = ()
    alive: bool = False

    @property
    def not_reporting(self):
        """The status if the last report of the host may be out of date; '' while its watcher reports."""
        return self.status if HEARTBEAT in self.silent or self.status in (DOWN, UNJUDGED) else ''


def judge(signs, reads, now, suspect_after_s, maintenance_s=0.0):
    """The Judgement on the host with these Signs.

    :param reads: the Reads of this host. :param maintenance_s: the remaining seconds of planned maintenance, 0 if there is none.
    """
    reads = reads.at(now)
    if reads.steady is None:
        return Judgement(UNJUDGED)
    silences = {HEARTBEAT: _silence(signs.heartbeat.changed, signs, reads), GOSSIP: _silence(signs.gossip.changed, signs, reads),
                PROBE: 0.0 if signs.probe.unanswered is None else _silence(signs.probe.unanswered, signs, reads)}
    failed = failed_at(signs, suspect_after_s) if signs.probe.unanswered is not None else None
    if failed is not None:
        silences = {name: max(silence, _silence(failed, signs, reads)) for name, silence in silences.items()}
    silent = tuple(name for name, silence in silences.items() if _established(silence, suspect_after_s))
    answered = None if signs.probe.unanswered is not None else signs.probe.answered
    alive = any(_is_recent(when, reads, suspect_after_s) for when in (signs.heartbeat.advanced, signs.gossip.advanced, answered))
    if not silent:
        return Judgement(ALIVE if alive else UNJUDGED, alive=alive)
    since, alive = min(silences[name] for name in silent), alive and len(silent) < len(silences)
    if maintenance_s > 0:
        return Judgement(IN_MAINTENANCE, since, silent, alive)
    status = DOWN if len(silent) == len(silences) else ', '.join(_SILENT_STATUS[name] for name in silent)
    return Judgement(status, since, silent, alive)


def as_marked_down(judgement):
    """The Judgement on a host that was marked down.

    The guard of such a host is not probed, so it never counts as silent. Without this function the status would be "watcher down, ring node down".
    """
    silent = {HEARTBEAT, GOSSIP} <= set(judgement.silent)
    return replace(judgement, status=DOWN, silent=(HEARTBEAT, GOSSIP, PROBE) if silent else judgement.silent)


def _established(seconds, suspect_after_s):
    return seconds > suspect_after_s - JITTER_S


def _silence(begun, signs, reads):
    """Seconds that count as silence, for a signal that last changed at ``begun`` or a probe that first failed then."""
    if begun is None:
        begun = signs.listed if signs.listed is not None else reads.counted
    return max(0.0, reads.counted - max(begun, reads.steady, begun if signs.listed is None else signs.listed))


def _is_recent(when, reads, suspect_after_s):
    return when is not None and when >= reads.steady and not _established(reads.counted - when, suspect_after_s)


def in_doubt(signs, reads, now, suspect_after_s):
    """Whether to probe the guard of a host at once: the last read returned no new signal, or the last probe failed.

    False once the silence of the guard is established, and while this host has a problem of its own. The regular probes are enough then.
    """
    reads = reads.at(now)
    if reads.steady is None:
        return False
    unanswered = signs.probe.unanswered
    if unanswered is not None:
        return not _established(_silence(unanswered, signs, reads), suspect_after_s)
    return all(signal.changed is None or signal.changed < reads.last for signal in (signs.heartbeat, signs.gossip))
