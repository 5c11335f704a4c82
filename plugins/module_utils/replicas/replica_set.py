# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the fleet knows about an application that runs on several hosts.

Each replica is a workload with a row of its own, named like ``shop@h2``. A ReplicaSet says how many
there should be, and what each one does. It is one row, so one conditional write decides which
replica may stop.

    PLANNED -> STARTING <-> HEALTHY, UNHEALTHY, STOPPED -> WITHDRAWN -> STARTING, or gone
       |                                  |
    REFUSED                              HELD -> DEPLOYED, RESTARTED -> STARTING
"""

from __future__ import annotations

from dataclasses import dataclass, field, replace
from typing import Any

from ..from_dict import FromDict

# The coordinator has chosen the host; the host cannot run the replica.
PLANNED, REFUSED = 'planned', 'refused'
# What its host sees. A user has STOPPED it.
STARTING, HEALTHY, UNHEALTHY, STOPPED = 'starting', 'healthy', 'unhealthy', 'stopped'
# It gets no new connections, because its host replaces or removes it.
WITHDRAWN = 'withdrawn'
# It gets none because "ringfleet compose" works on it; that command has succeeded.
HELD, DEPLOYED, RESTARTED = 'held', 'deployed', 'restarted'
SETTLED = (HEALTHY, UNHEALTHY, STOPPED)
OUT_OF_SERVICE = (WITHDRAWN, HELD, DEPLOYED, RESTARTED)


@dataclass(frozen=True)
class Replica(FromDict):
    """``version``: that which it has or is about to get. ``revision``: that of the set when this
    was decided. ``containers``: their short ids. ``ports``: published ones, as ``80/tcp``.
    ``leaves``: it is no longer wanted. ``successor``: the host to which it moves, or ''.
    ``reason``: why it cannot be created, updated or removed, or ''.
    """

    state: str = PLANNED
    version: str = ''
    revision: int = 0
    containers: tuple[str, ...] = ()
    ports: tuple[str, ...] = ()
    leaves: bool = False
    successor: str = ''
    reason: str = ''
    # The reason is that other hosts cannot get its version. That lasts until the next deployment.
    is_uncopied: bool = False


@dataclass(frozen=True)
class ReplicaSet(FromDict):
    """``revision`` grows with each write. ``wanted``: the number of replicas, or notation.ALL.
    ``label``: the number in the label of the last deployment, 1 without one.

    ``version``: hash of the stored specification of the last deployment, '' while the application
    is an ordinary workload. ``proven``: the last version that was healthy, which new replicas get.

    ``replicas``: by host. ``refused``: {host: why it could not run one}. ``shortage``: why there
    are fewer than wanted. ``is_placed``: whether the coordinator has seen the last change of a
    user. ``held``: the host on whose replica the command ``held_by`` works, which counts
    ``renewals`` while it lives. ``ended_by``: the last such command, if it has ended its hold.
    ``is_stopped``: a user has stopped all replicas, also those that have been lost since.
    """

    revision: int = 0
    wanted: int = 1
    label: int = 1
    version: str = ''
    proven: str = ''
    replicas: dict[str, Replica] = field(default_factory=dict)
    refused: dict[str, str] = field(default_factory=dict)
    shortage: str = ''
    is_placed: bool = False
    held: str = ''
    held_by: str = ''
    renewals: int = 0
    ended_by: str = ''
    is_stopped: bool = False

    @classmethod
    def from_dict(cls, data: dict[str, Any]) -> ReplicaSet:
        """The ReplicaSet in a dictionary."""
        found = {host: Replica.from_dict(each) for host, each in data.get('replicas', {}).items()}
        return super().from_dict(dict(data, replicas=found))

    @property
    def is_active(self) -> bool:
        """Whether there are replicas, or will be."""
        return bool(self.replicas) or (self.wanted != 0 if self.version else self.wanted != 1)

    def changed(self, host: str, **fields: Any) -> ReplicaSet:
        """The same with other fields of a replica, if the host has one."""
        if host not in self.replicas:
            return self
        found = replace(self.replicas[host], **fields)
        return replace(self, replicas={**self.replicas, host: found})

    def planned(self, host: str) -> ReplicaSet:
        """The same with a new replica."""
        found = Replica(PLANNED, self.proven or self.version, self.revision)
        return replace(self, replicas={**self.replicas, host: found})

    def without(self, host: str) -> ReplicaSet:
        """The same without the replica of a host."""
        return replace(self, held='' if self.held == host else self.held, replicas={
            other: each for other, each in self.replicas.items() if other != host})
