# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whether a heartbeat round may skip its reads and probes. Pure.

While all hosts are healthy and heard directly, the ring only confirms what is known. Skipping
never adds to the silence of a host: silence is counted up to the last read (liveness.py).
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import NamedTuple

from ...model import Heartbeat
from .liveness import Signs

# Hosts write in every other round. An even number makes the reads fall into both kinds of rounds,
# which clock_skew.py needs.
MOST_SKIPPED = 2
# Slower rounds are cheap anyway, and other features expect news within ten seconds.
_LONGEST_PERIOD_S = 1.0
_MEASURED = ('cpu_', 'memory_', 'io_')


class Other(NamedTuple):
    """Another host. ``is_heard``: its hints arrive. ``has_right_clock``: as Skew.is_small."""

    signs: Signs
    is_heard: bool
    has_right_clock: bool


def is_calm(others: Iterable[Other], read_at: float, now: float, period_s: float) -> bool:
    """Whether nothing casts doubt on any host.

    :param read_at, now: monotonic seconds. :param period_s: that of the rounds.
    """
    # Each signal must have changed in the last read or in the round before it.
    since = read_at - 1.5 * period_s
    return period_s <= _LONGEST_PERIOD_S and all(
        each.is_heard and each.has_right_clock and _is_healthy(each.signs, since, now)
        for each in others)


def news_in(heartbeat: Heartbeat) -> object:
    """The part of a heartbeat whose changes other hosts must read in their next round."""
    load = heartbeat.load.to_dict()
    facts = {name: value for name, value in load.items() if not name.startswith(_MEASURED)}
    return facts, heartbeat.suspects, bool(heartbeat.detector_suspended)


def _is_healthy(signs: Signs, since: float, now: float) -> bool:
    if signs.probe.unanswered is not None:
        return False
    if signs.missed is not None and now > signs.missed:
        # Without any allowance: only a probe tells a restart of its watcher from a failure.
        return False
    return all(each.advanced is not None and each.changed >= since
               for each in (signs.heartbeat, signs.gossip))
