# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides which problem follows from which. Pure."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import replace

from ...lib.problems import kinds
from ...lib.problems.kinds import ProblemKind
from ...lib.problems.problem import Problem
from ...names import application_of

# What a cause has in common with its consequence.
_HOST, _PEER, _APPLICATION, _FLEET = 'host', 'peer', 'application', 'fleet'
_GONE = (kinds.HOST_DOWN, kinds.HOST_IN_MAINTENANCE)
_SILENT = (*_GONE, kinds.RING_NODE_DOWN, kinds.WATCHER_DOWN)
# While one of these lasts, an application gets no good copy.
AGAINST_COPIES = (kinds.WRONG_DATA, kinds.SERVICE_MISSING, kinds.APPLICATION_MISSING,
                  kinds.COPY_IMPOSSIBLE, kinds.NO_BACKUP_HOST, kinds.COPY_FAILED,
                  kinds.IMAGE_REBUILT, kinds.RESTORE_STUCK)
# {consequence: its possible causes, the likeliest first}. No chain may lead back to its start.
_CAUSES: dict[ProblemKind, dict[str, tuple[ProblemKind, ...]]] = {
    kinds.LEASE_EXPIRED: {_HOST: _SILENT},
    kinds.FAILOVER_PENDING: {_HOST: (*_SILENT, kinds.LEASE_EXPIRED)},
    **dict.fromkeys((kinds.WITHOUT_DOCKER, kinds.VERSION_NOT_RECORDED, kinds.RESTORE_STUCK,
                     kinds.REPLICA_FAILED, kinds.START_FAILED, kinds.SHARED_NETWORK_FAILED),
                    {_HOST: (kinds.DOCKER_SILENT,)}),
    kinds.START_WAITS_FOR_RING: {_FLEET: (kinds.FLEET_UNKNOWN,)},
    kinds.MOVE_STUCK: {_PEER: (*_SILENT, kinds.DOCKER_SILENT)},
    kinds.REPLACEMENT_BLOCKED: {_PEER: _GONE},
    kinds.FENCING_FAILED: {_PEER: _GONE},
    kinds.FENCE_AGENT_FAILING: {_PEER: _GONE},
    kinds.DATA_LEFT_BEHIND: {_PEER: (kinds.HOST_DOWN,)},
    kinds.COPY_FAILED: {_APPLICATION: (kinds.WRONG_DATA,), _HOST: (kinds.DOCKER_SILENT,),
                        _PEER: (*_SILENT, kinds.DOCKER_SILENT)},
    kinds.STREAM_BEHIND: {_PEER: (*_SILENT, kinds.DISK_FULL), _APPLICATION: AGAINST_COPIES},
    kinds.NO_BACKUP_HOST: {_FLEET: _GONE},
    kinds.REPLICA_UNHEALTHY: {_APPLICATION: (kinds.CONTAINER_DOWN,)},
    kinds.TOO_FEW_REPLICAS: {_FLEET: (*_GONE, kinds.DOCKER_SILENT)},
    kinds.NO_TOLERANCE: {_FLEET: (*_GONE, kinds.RING_NODE_DOWN, kinds.RING_SPLIT,
                                  kinds.RING_PORT_CLOSED)},
    kinds.FAILOVER_PINNED: {_APPLICATION: (kinds.WRONG_DATA, kinds.SERVICE_MISSING)},
    kinds.FAILOVER_IMPOSSIBLE: {
        _APPLICATION: (*AGAINST_COPIES, kinds.COPY_CHANGED, kinds.REHEARSAL_FAILED),
        _FLEET: (kinds.NO_TOLERANCE,)},
}
# If their peers are gone, these only say so again, with advice that cannot help.
_ECHOES = (kinds.TUNNEL_BLOCKED, kinds.RING_SPLIT, kinds.RING_PORT_CLOSED, kinds.COPY_FAILED,
           kinds.ADDRESS_CONFLICT, kinds.STREAM_BEHIND)


def with_causes(problems: Iterable[Problem]) -> list[Problem]:
    """The problems without echoes. Each first cause is followed by all its consequences."""
    found = list(dict.fromkeys(problems))
    gone = {each.host for each in found if each.kind in _GONE}
    found = [each for each in found
             if not (each.kind in _ECHOES and each.peers and gone.issuperset(each.peers))]
    index = {(each.kind, scope, name): each for each in reversed(found) for scope, name in (
        (_HOST, each.host), (_PEER, each.host), (_APPLICATION, each.application), (_FLEET, ''),
        (_APPLICATION, application_of(each.application)))}

    def first_cause(problem: Problem) -> Problem:
        cause = next((index[each] for each in _possible_causes(problem) if each in index), None)
        return first_cause(cause) if cause else problem

    groups = {each: [each] for each in found if first_cause(each) == each}
    for each in found:
        if each not in groups:
            cause = first_cause(each)
            groups[cause].append(replace(each, cause=cause.key))
    return [each for group in groups.values() for each in group]


def _possible_causes(problem: Problem) -> Iterator[tuple[ProblemKind, str, str]]:
    names = {_HOST: (problem.host,), _PEER: problem.peers,
             _APPLICATION: (problem.application,), _FLEET: ('',)}
    for scope, causes in _CAUSES.get(problem.kind, {}).items():
        yield from ((kind, scope, name) for kind in causes for name in names[scope])
