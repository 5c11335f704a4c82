# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The problems in an answer of host.info. Pure."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ...cluster.detector import liveness
from ...cluster.host_states import LEFT
from ...lib import texts
from ...lib.problems import kinds
from ...lib.problems.heartbeat import decoded
from ...lib.problems.problem import Problem

Answer = Mapping[str, Any]
_BY_STATUS = {liveness.DOWN: kinds.HOST_DOWN, liveness.IN_MAINTENANCE: kinds.HOST_IN_MAINTENANCE,
              liveness.UNJUDGED: kinds.HOST_NOT_JUDGED}
# A watcher without its ring node may fall silent too, so the node comes first.
_BY_SIGNAL = {liveness.GOSSIP: kinds.RING_NODE_DOWN, liveness.HEARTBEAT: kinds.WATCHER_DOWN,
              liveness.PROBE: kinds.GUARD_UNREACHABLE}
# Their codes. A host has at most one of them.
OF_LIVENESS = frozenset(each.code for each in (*_BY_STATUS.values(), *_BY_SIGNAL.values()))


def observed(answer: Answer) -> Iterator[Problem]:
    """Hosts that are not alive, and clocks that are off."""
    members = [each for each in answer['hosts'] if each['state'] != LEFT]
    suspended = answer['detector_suspended']
    for each in members:
        status = each['liveness']['status']
        if status == liveness.ALIVE or status == liveness.UNJUDGED and suspended:
            continue
        kind = _BY_STATUS.get(status) or next(
            (kind for signal, kind in _BY_SIGNAL.items() if each[signal]['silent']),
            kinds.HOST_NOT_JUDGED)
        text = texts.liveness(each) if status == liveness.IN_MAINTENANCE else status
        yield Problem(kind, text).reported_by(each['host'])
    for each in answer['hosts']:
        if each['clock']['skewed']:
            yield Problem(kinds.CLOCK_OFF, texts.clock_off(each), host=each['host'])
    if suspended and any(each['host'] != answer['observer'] for each in members):
        yield Problem(kinds.DETECTOR_SUSPENDED,
                      'failure detection on this host is suspended: %s' % suspended)


def reported(answer: Answer) -> Iterator[Problem]:
    """What the other hosts find wrong with themselves. A silent host's report is out of date."""
    for each in answer['hosts']:
        if each['host'] != answer['observer'] and is_reporting(each):
            load = each['load']
            for problem in (*decoded(load['problems'], load['problem_fields']),
                            *map(Problem.from_dict, load['under_way'])):
                yield problem.reported_by(each['host'])


def is_reporting(host: Answer) -> bool:
    """Whether the last heartbeat of a host shows its present problems."""
    return host['state'] != LEFT and bool(host['load']) and not host['heartbeat']['silent']


def expired_leases(answer: Answer) -> Iterator[Problem]:
    """The hosts that may no longer run exclusive applications."""
    for each in answer['hosts']:
        if each['lease']['expired']:
            yield Problem(kinds.LEASE_EXPIRED, 'the lease of host %s has expired: other hosts take '
                          'over its exclusive applications' % each['host'], host=each['host'])
