# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Judges containers and hosts from rounds of measurements: is something wrong, how bad is it, and whose fault is it? Pure.

**none**; **mild**: recorded and shown; **severe**: the container cannot serve here, and its host is part of the reason. A container's own
fault is never more than mild, since it would recur on any other host: killed at its own memory limit, throttled at its own CPU limit, a crash
loop, an exit or a failing health check that nothing on the host explains. The thresholds are those of systemd-oomd, the OpenShift descheduler
and Proxmox.
"""
from __future__ import annotations

from dataclasses import dataclass

from .history import GONE, RESTARTING, ROUNDS, RUNNING, THROTTLED

NONE = 'none'
MILD = 'mild'
SEVERE = 'severe'

ROUND_S = 10.0

UTILISATION = 0.70
CPU_SOME = 20.0
MEMORY_FULL = 5.0
IO_FULL = 10.0
# An overloaded host counts as calm again below this share of each threshold.
RELEASE = 0.5
# A working set above this share of the container's own limit causes its own memory pressure.
NEAR_LIMIT = 0.9
# After this many starts without success another host is tried once.
STARTS = 3
FAILS = 'its health check has failed for %d rounds' % ROUNDS


@dataclass(frozen=True)
class Verdict:
    """The verdict on a container. ``own_fault``: moving it would not help."""
    level: str = NONE
    reasons: tuple = ()
    own_fault: bool = False


@dataclass(frozen=True)
class Trend:
    """The last rounds of a host (HostLoads, oldest first), and whether it is overloaded."""
    rounds: tuple = ()
    overloaded: bool = False
    reasons: tuple = ()


def over_threshold(load, share=1.0):
    """The resources of a HostLoad above ``share`` of their threshold: {resource: (pressure in percent, text)}."""
    found = {}
    use = load.cpu_used / load.cpu_capacity if load.cpu_capacity else 0.0
    if use > UTILISATION * share and load.cpu_some60 > CPU_SOME * share:
        found['cpu'] = (load.cpu_some60, 'CPU is at %d %%, and processes wait for it %d %% of the time' % (round(use * 100), round(load.cpu_some60)))
    if load.memory_full60 > MEMORY_FULL * share:
        found['memory'] = (load.memory_full60, 'all processes wait for memory %d %% of the time' % round(load.memory_full60))
    if load.io_full60 > IO_FULL * share:
        found['io'] = (load.io_full60, 'all processes wait for the disk %d %% of the time' % round(load.io_full60))
    return found


def next_trend(trend, load):
    """The Trend after one more round.

    A host becomes overloaded after three rounds above the threshold of the same resource, unless its pressure is falling: then a peak is
    already passing. It stays overloaded until every resource is below half of its threshold.
    """
    rounds = (trend.rounds + (load,))[-ROUNDS:]
    if trend.overloaded:
        high = over_threshold(load, RELEASE)
        return Trend(rounds, bool(high), tuple(text for _figure, text in high.values()))
    if len(rounds) < ROUNDS:
        return Trend(rounds)
    found = [over_threshold(each) for each in rounds]
    lasting = [name for name in found[-1] if all(name in each for each in found)]
    rising = [name for name in lasting if found[-1][name][0] >= found[0][name][0]]
    return Trend(rounds, bool(rising), tuple(found[-1][name][1] for name in rising))


def own_faults(record):
    """The problems that a container causes itself, as texts."""
    last, kills, found = record.last, sum(record.kills), []
    if kills and last.memory_limit:
        found.append('killed %s at its own memory limit of %d MiB' % (
            'once' if kills == 1 else '%d times' % kills, last.memory_limit >> 20))
    if record.throttled:
        found.append('throttled at its own CPU limit of %.2f cores' % max(each.cpu_limit for each in record.rounds))
    if last.status == RESTARTING or sum(record.restarts) >= STARTS:
        found.append('in a crash loop')
    # Before three rounds an exit may still turn out to be a stop by the user.
    if len(record.rounds) == ROUNDS and all(each.status in GONE for each in record.rounds):
        found.append('it exited by itself with code %d' % last.exit_code)
    return tuple(found)


def _waits(report):
    """The resources that a container waits for although it is within its own limits: {resource: text}."""
    found = {}
    if report.cpu_throttled > THROTTLED * RELEASE:
        return found
    if report.cpu_some60 > CPU_SOME:
        found['cpu'] = 'it waits for CPU %d %% of the time' % round(report.cpu_some60)
    if report.memory_full60 > MEMORY_FULL and not 0 < report.memory_limit * NEAR_LIMIT < report.memory_used:
        found['memory'] = 'it waits for memory %d %% of the time' % round(report.memory_full60)
    if report.io_full60 > IO_FULL:
        found['io'] = 'it waits for the disk %d %% of the time' % round(report.io_full60)
    return found


def _lasting_waits(rounds):
    waits = [_waits(each) for each in rounds]
    return tuple(text for name, text in waits[-1].items() if all(name in each for each in waits))


def judge(record, overloaded, tried_on='', restarted=False):
    """The Verdict on a container.

    :param record: its Record. :param overloaded: whether its host is overloaded now.
    :param tried_on: the host that the container left because its health check failed there, or ''.
    :param restarted: whether this host has restarted the container because its health check failed.
    """
    if not record.rounds:
        return Verdict()
    around = []
    if record.last.log_over:
        around.append('its log has more errors than "%s" allows' % record.last.log_standard)
    if overloaded:
        around.append('its host is overloaded')
    failing = len(record.rounds) == ROUNDS and all(
        each.status == RUNNING and each.health == 'unhealthy' for each in record.rounds)
    faults = own_faults(record)
    if faults:
        return Verdict(MILD, faults + ((FAILS,) if failing else ()) + tuple(around), True)
    if failing:
        return _failing(record, tuple(around), tried_on, restarted)
    if len(around) > 1:
        return Verdict(SEVERE, tuple(around))
    return Verdict(MILD, tuple(around)) if around else Verdict()


def _failing(record, around, tried_on, restarted):
    """The Verdict on a container whose health check fails without a visible fault of its own."""
    if tried_on:
        return Verdict(MILD, ('its health check fails here as it did on %s' % tried_on,) + around, True)
    around += _lasting_waits(record.rounds)
    if around:
        return Verdict(SEVERE, (FAILS,) + around)
    if record.starts >= STARTS:
        return Verdict(SEVERE, (FAILS, 'still unhealthy after %d restarts, so another host is tried once' % STARTS))
    if restarted:
        return Verdict(SEVERE, (FAILS, 'a restart has not helped, so another host is tried once'))
    return Verdict(MILD, ('its health check fails and nothing on its host explains it',), True)
