# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds out why this host could not start a workload whose host has failed."""
from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ...cluster.detector.detector import FailureDetector
from ...cluster.host_states import DOWN, NORMAL
from ...cluster.membership import Membership
from ...cluster.spec_store import Spec, kept
from ...cluster.standby_copies import StandbyCopies, all_copies, starts_with
from ...errors import EngineUnavailable, RingfleetError, StoreError
from ...lib.clock import Clock
from ...moves.images import prefetch_protocol
from ...moves.migration.admission import Admission
from ...moves.migration.controller import MigrationController
from ...moves.migration.request import failover_plan
from ...names import LABEL_STANDBY
from ...store.interface import Store
from ...workloads.data import bound_to_host
from ...workloads.pinned import is_pinned
from .creation import Creations

# A creation takes Docker about a tenth of a second. The others follow in the next passes.
_CREATIONS_S = 1.0


class Specs:
    """The encrypted specifications that this host has read. A quiet fleet reads none again."""

    def __init__(self, store: Any) -> None:
        self._store = store
        self._known: dict[str, tuple[str, bytes]] = {}

    def spec(self, name: str, digest: str) -> bytes | None:
        """As store.interface.Store.spec."""
        if self._known.get(name, ('',))[0] != digest:
            sealed = self._store.spec(name, digest)
            if sealed is None:
                return None
            self._known[name] = (digest, sealed)
        return self._known[name][1]

    def retain(self, names: Any) -> None:
        """Forget all workloads except these."""
        self._known = {name: each for name, each in self._known.items() if name in names}


class Check:
    """One pass over many workloads, with the state of this host at its begin.

    ``postponed``: the workloads whose containers are still to be created.
    ``without_copy``: those whose data is not here, so that nothing is known.
    ``awaiting``: those that only lack images which are being copied here.
    """

    def __init__(self, specs: Specs, creations: Creations, *, clock: Clock,
                 detector: FailureDetector, host: str, key: bytes, members: Membership,
                 migrations: MigrationController, new_admission: Callable[[], Admission],
                 store: Store) -> None:
        self._clock = clock
        self._detector = detector
        self._host = host
        self._key = key
        self._members = members
        self._migrations = migrations
        self._store = store
        self._creations = creations
        self._creating_s = 0.0
        self.postponed: set[str] = set()
        self.awaiting: set[str] = set()
        self.without_copy: set[str] = set()
        self._specs = specs
        self._copies: dict[str, StandbyCopies] | None = None
        self._failed_images: dict[str, set[str]] = {}
        self._admission = new_admission()

    def reasons(self, row: Any, has_copy: bool) -> list[str] | None:
        """Why this host could not start a workload, given its row. None if its data is not here,
        or if it cannot move.

        :param has_copy: whether there may be a standby copy of its data on this host.
        :raises StoreError, EngineUnavailable: it is not known now.
        """
        admission = self._admission
        if has_copy and self._copies is None:
            self._copies = all_copies(self._store)
        copies = (self._copies or {}).get(row.name, StandbyCopies()) if has_copy else None
        copy = copies.hosts.get(self._host) if copies else None
        digest = starts_with(row, copy if copies and copies.is_forced else None)
        try:
            spec = kept(self._specs, self._key, row.name, digest)
            if is_pinned(spec.request):
                return None
            if copy is None and bound_to_host(spec.request, row.exclusive):
                if LABEL_STANDBY in spec.labels:
                    self.without_copy.add(row.name)
                return None
            # A move removes them before it looks at the names.
            unstarted = admission.workloads.data.placeholders.unstarted(row.name)
            former = admission.leftover_copies(row.name, row.instance)
            leftovers = [*former,
                         *(one for one in admission.workloads.list() if one.id in unstarted)]
            # It puts the data of a leftover copy aside.
            request = dict(spec.request, data=[]) if former else spec.request
            plan = failover_plan(spec, row, None, copy, id='')
            missing = admission.missing_images(plan)
            coming = self._coming(row.owner, missing)
            found: list[str] = admission.reasons_against(
                plan, request, leftovers, missing=missing, coming=coming)
            found += self._create(row, spec)
            if coming and len(found) == len(coming):
                self.awaiting.add(row.name)
            return found
        except (StoreError, EngineUnavailable):
            raise
        except RingfleetError as exc:
            return [str(exc)]

    def _coming(self, owner: str, missing: list[str]) -> set[str]:
        """Those of the missing images that their host copies to this one."""
        row = self._members.of(owner)
        if not missing or row is None or row.state != NORMAL:
            return set()
        if self._host not in self._detector.backups().get(owner, ()):
            return set()
        if owner not in self._failed_images:
            self._failed_images[owner] = prefetch_protocol.failed_on(self._store, owner, self._host)
        return set(missing) - self._failed_images[owner]

    def _create(self, row: Any, spec: Spec) -> list[str]:
        began, owner = self._clock.monotonic(), self._members.of(row.owner)
        is_down = owner is None or owner.state == DOWN
        reason = self._creations.missing_collector(row, spec, is_down) or None
        # In a failover, the real creation decides. An outdated refusal would only delay it.
        if reason is None and not is_down:
            is_busy = self._detector.alerted or self._migrations.active
            may_create = not is_busy and self._creating_s < _CREATIONS_S
            reason = self._creations.reason(row.name, spec, self._admission.engine, may_create)
        self._creating_s += self._clock.monotonic() - began
        if reason is None:
            self.postponed.add(row.name)
        return [reason] if reason else []
