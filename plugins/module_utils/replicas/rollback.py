# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Gives all replicas of an application a former version, one after the other."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace

from ..cluster.spec_store import Spec, keep, kept, new_spec
from ..data.history import points
from ..errors import HistoryError, StoreError
from ..lib.clock import Clock
from ..lib.texts import listed
from ..lib.workers import Hurry
from ..names import application_of
from ..operations.steps import Cancelled, Ending, Progress, Steps, Wait
from ..store.interface import Store
from ..workloads.workload import Workload
from . import versions
from .local.containers import ids_of
from .replica_set import DEPLOYED, HEALTHY, PLANNED, STARTING, UNHEALTHY, WITHDRAWN, ReplicaSet
from .sets import Sets

# For the next replica.
_PATIENCE_S = 900.0
# In the request of a version.
_IS_ROLLBACK = 'is_rollback'


class Rollback:
    """Methods raise as the store does."""

    def __init__(self, *, clock: Clock, hurry: Hurry, key: bytes, sets: Sets, store: Store) -> None:
        self._clock = clock
        self._hurry = hurry
        self._key = key
        self._sets = sets
        self._store = store

    def present(self, name: str) -> Spec | None:
        """The last deployment of an application; None if it has no replicas."""
        found = self._sets.read(name)
        return kept(self._store, self._key, name, found.version) if (
            found.replicas and found.version) else None

    def deployed(self, host: str, name: str) -> dict[str, tuple[str, str]]:
        """{application: (its version, Point.health)} of the sets whose last deployment a host has.

        :param name: an application whose set is read first, or ''.
        """
        found, sets = {}, {name: self._sets.read(name)} if name else dict(self._sets.known)
        for each, known in sets.items():
            states = {there: replica.state for there, replica in known.replicas.items()
                      if known.version and replica.version == known.version}
            if states.get(host) in (STARTING, HEALTHY, UNHEALTHY):
                is_healthy = HEALTHY in states.values()
                found[each] = known.version, points.HEALTHY if is_healthy else points.NEVER_HEALTHY
        return found

    def version_on(self, host: str, workload: Workload) -> str | None:
        """The hash of the specification of a replica; '' while the fleet replaces it. None if a
        person has deployed it, and the set lacks that version.
        """
        own = self._sets.read(application_of(workload.name)).replicas.get(host)
        if own is None or own.state in (PLANNED, WITHDRAWN):
            return ''
        is_new = own.state == DEPLOYED or not set(ids_of(workload)) <= set(own.containers)
        return None if is_new else own.version

    def has_replicas(self, name: str) -> bool:
        """Whether an application has any."""
        return bool(self._sets.read(name).replicas)

    def is_rollback(self, name: str, version: str) -> bool:
        """Whether a rollback has brought a version. Taking that back would begin a loop."""
        return _IS_ROLLBACK in kept(self._store, self._key, name, version).request

    def taken_back(self, name: str) -> dict[str, list[str]]:
        """The argument ``files`` of ``take_back``, if that has brought the present version."""
        spec = self.present(name)
        return dict(spec.request.get('taken_back', {})) if spec else {}

    def take_back(self, name: str, spec: Spec, bad: str,
                  files: dict[str, list[str]]) -> Steps[Ending]:
        """Replace a version that has failed. Several hosts may do this at once, and repeat it.

        :param files: {file that goes back: its digests before and after}.
        """
        spec = new_spec(self._key, {**spec.request, 'taken_back': files}, spec.images)
        try:
            return (yield from self.roll_out(name, spec, lambda _digest: None, bad))
        except Cancelled:
            version = self._sets.read(name).version
            if not version or not self.is_rollback(name, version):
                raise
        return (yield from self.follow(name, version))

    def roll_out(self, name: str, spec: Spec, remember: Callable[[str], None],
                 only_from: str = '') -> Steps[Ending]:
        """Other hosts get the images from this one. :param remember: gets what ``follow`` needs.

        :raises Cancelled: the set has left the version ``only_from``.
        """
        versions.check(spec)
        # No host refuses it for a file that a person has edited. That file stays.
        request = {**spec.request, 'revision': self._sets.read(name).revision, 'needed': [],
                   _IS_ROLLBACK: True}
        spec = new_spec(self._key, request, spec.images)
        digest = spec.digest
        keep(self._store, self._key, name, spec)

        def rolled_back(now: ReplicaSet) -> ReplicaSet:
            if only_from and (now.version != only_from or now.held or any(
                    each.state == DEPLOYED for each in now.replicas.values())):
                raise Cancelled('It was deployed again meanwhile.')
            if now.held:
                raise HistoryError('"ringfleet compose" is working on %s' % name, 'Try again.')
            return replace(now, version=digest, proven=digest, is_placed=False, refused={},
                           is_stopped=False)

        remember(digest)
        self._sets.change(name, rolled_back)
        self._hurry('replicas')
        return (yield from self.follow(name, digest))

    def follow(self, name: str, digest: str) -> Steps[Ending]:
        """Wait until all replicas run a version."""
        count, until = -1, 0.0
        while True:
            try:
                found = self._sets.read(name)
            except StoreError:
                count = -1
                yield Wait('the ring', 1.0)
                continue
            if found.version != digest or not found.replicas:
                raise HistoryError('Application %s was not rolled back: it was deployed or removed '
                                   'meanwhile, or the watcher was restarted at the start' % name)
            new = {host: each for host, each in found.replicas.items() if each.version == digest}
            healthy = sum(each.state == HEALTHY for each in new.values())
            if healthy == len(found.replicas):
                return Ending('All %d replicas of %s run the former version.' % (healthy, name))
            if healthy != count:
                count, until = healthy, self._clock.monotonic() + _PATIENCE_S
            if any(each.state == UNHEALTHY for each in new.values()) or (
                    self._clock.monotonic() > until):
                raise HistoryError('Only %d replicas of %s were rolled back' % (healthy, name),
                                   '"ringfleet why %s" shows what keeps the others.' % name)
            yield Progress('%d of %d replicas run the former version' % (healthy,
                                                                         len(found.replicas)))
            yield Wait(listed(sorted(host for host in new if new[host].state != HEALTHY)))
