# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Turns an ordinary workload into the first replica, and the last replica into an ordinary one.

Its containers keep running. This host only calls it by another name, and the reconciler carries
its row over (runner/reconcile/renames.py).
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from typing import Any

from ...cluster.last_pass import LastPass
from ...cluster.locks.lock import lock_of
from ...cluster.name_conflict import is_same_project, rival_of
from ...cluster.spec_store import Spec
from ...cluster.workload_status import LEFTOVER
from ...engine.interface import Engine
from ...engine.labels import replicas_of
from ...errors import ScaleRefused
from ...lib.clock import Clock
from ...model import Placement, WorkloadRow
from ...names import LABEL_PROJECT, LABEL_REPLICAS
from ...store.interface import Store
from ...workloads.workloads import Workloads
from .. import rollout
from ..replica_set import SETTLED, Replica, ReplicaSet
from ..sets import Sets
from ..versions import VersionStore
from .containers import ids_of


def is_last(found: ReplicaSet, host: str) -> bool:
    """Whether the replica of a host is to become an ordinary workload."""
    return found.wanted == 1 and list(found.replicas) == [host] and not found.held and (
        found.replicas[host].state in SETTLED)


class Conversion:
    """:param note_plans: is called when a set may have planned replicas."""

    def __init__(self, *, clock: Clock, engine: Engine, host: str,
                 key: bytes, last_pass: LastPass, note_plans: Callable[[], None], sets: Sets,
                 store: Store, version_store: VersionStore, workloads: Workloads) -> None:
        self._clock = clock
        self._engine = engine
        self._host = host
        self._key = key
        self._last_pass = last_pass
        self._note_plans = note_plans
        self._sets = sets
        self._store = store
        self._version_store = version_store
        self._workloads = workloads

    def convert_back(self, name: str, workload: Any) -> None:
        """Make the last replica an ordinary Workload."""
        row = self._store.read(WorkloadRow, name)
        # If this host fails before the row is carried over, the index shows that this is no
        # duplicate.
        self._store.put_placement(Placement(self._host, name, workload.id,
                                            (row.epoch if row else 0) + 1))
        self._workloads.replicated.discard(name)
        self._last_pass.look_again()

    def claim_leftover(self, found: ReplicaSet, workload: Any) -> bool:
        """Treat a leftover copy from the time before the replicas as an outdated replica.

        Otherwise it would stay, because its row has no owner, and keep replicas off this host.
        """
        if self._last_pass.view.statuses.get(workload.name) != LEFTOVER or not found.replicas or (
                self._workloads.mounts(workload.inspected(self._engine)).data):
            return False
        self._workloads.replicated.add(workload.name)
        self._last_pass.look_again()
        return True

    def convert(self, workload: Any, replica: Replica,
                place: Callable[[ReplicaSet, Spec], ReplicaSet]) -> None:
        """Make an ordinary Workload of this host a replica if more than one is wanted.

        :param replica: its state and ports. :param place: as Coordinator.placed.
        :raises ScaleRefused, LabelError: it cannot be one.
        """
        name, label = workload.name, replicas_of(workload.labels)

        def stays_single(now: ReplicaSet) -> bool:
            return rollout.wanted_after(now, label) == 1 and now.replicas.keys() <= {self._host}

        single = ReplicaSet(self._sets.known[name].revision, label=label)
        row = self._store.read(WorkloadRow, name) if self._sets.known[name] != single else None
        if row is None or (row.owner, row.instance, row.move) != (self._host, workload.id, ''):
            return
        if not row.spec_hash and name not in self._last_pass.view.pinned:
            # It has just got its name back. Until its specification is stored, it cannot fail over.
            return
        found = self._sets.known[name]
        # The first write of a new set checks whether it is still the same.
        if stays_single(found) or found.replicas:
            found = self._sets.change(name, lambda now: replace(single, revision=now.revision)
                                      if stays_single(now) else now)
        # A lock is released by the present name of the workload.
        if stays_single(found) or lock_of(row,
                                          self._clock.wall()) and self._host not in found.replicas:
            return
        if found.replicas.get(self._host, Replica()).containers != ids_of(workload):
            self._check(found, workload)
            spec = self._version_store.keep_version(workload, found.revision)
            made = replace(replica, version=spec.digest, revision=found.revision,
                           containers=ids_of(workload))

            def deployed(now: ReplicaSet) -> ReplicaSet:
                if not found.replicas and now != found:
                    return now
                after = rollout.deployed(now, self._host, made, label)
                # This host coordinates a new set, and one write starts the other replicas sooner.
                # They get a later revision, so that they are the first to leave.
                return after if now.replicas else place(replace(after, revision=now.revision + 1),
                                                        spec)

            if self._sets.change(name, deployed).replicas.get(self._host,
                                                              Replica()).version != spec.digest:
                return
        self._note_plans()
        self._workloads.replicated.add(name)
        self._last_pass.look_again()

    def _check(self, found: ReplicaSet, workload: Any) -> None:
        if found.replicas.keys() <= {self._host}:
            return
        rival = rival_of(self._store, self._key,
                         WorkloadRow(workload.name, spec_hash=found.version))
        if not (is_same_project(workload.labels, rival) if LABEL_PROJECT in workload.labels
                else LABEL_REPLICAS in workload.labels and not rival.folder):
            raise ScaleRefused('has the name of another application, which has replicas',
                               'Remove or rename the one on %s.' % self._host)
