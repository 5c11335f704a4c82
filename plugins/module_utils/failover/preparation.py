# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Prepares this host for the workloads of a quiet one: its lease, images, and created containers.

The alarm may be false, so no file, volume or name of an image changes, and nothing starts.
"""

from __future__ import annotations

from collections.abc import Callable
from functools import partial
from logging import Logger
from typing import Any

from ..cluster.detector.probes import Routes
from ..cluster.hints.exchange import Hints
from ..cluster.hints.message import GREETING
from ..cluster.last_pass import LastPass
from ..cluster.leases.lease import Lease
from ..cluster.scheduler.placement_labels import replaces
from ..cluster.spec_store import Spec, kept
from ..engine import images
from ..engine.interface import Engine
from ..errors import RingfleetError
from ..lib.clock import Clock
from ..lib.notes import Notes
from ..lib.workers import Workers
from ..model import WorkloadRow
from ..moves.migration.request import failover_plan
from ..rpc.registry import method
from ..settings import Settings
from ..store.interface import Store
from ..workloads.pinned import is_pinned
from ..workloads import networks
from ..workloads.workloads import Workloads
from .prepared_containers import PreparedContainers

PREPARE = 'failover.prepare'
# Containers that no move has taken over are removed after this time at the latest.
KEPT_S = 60.0
_LATE_S = 180.0


class Preparation:
    """The part of a target: it creates containers before their host is marked down."""

    def __init__(self, *, clock: Clock, engine: Engine, free_disk: Callable[[], int], hints: Hints,
                 key: bytes, last_pass: LastPass, lease: Lease, log: Logger,
                 new_pool: Callable[[str, int], Workers], prepared: PreparedContainers,
                 routes: Routes, settings: Settings, store: Store, workloads: Workloads) -> None:
        self._clock = clock
        self._engine = engine
        self._free_disk = free_disk
        self._hints = hints
        self._key = key
        self._last_pass = last_pass
        self._lease = lease
        self._log = log
        self._prepared = prepared
        self._routes = routes
        self._settings = settings
        self._store = store
        self._workloads = workloads
        self._jobs = new_pool('preparation', 2)
        # A slow registry must not delay the creation or the removal of containers.
        self._pulls = new_pool('early pulls', 1)
        # {workload: (its host, when its preparation was requested)}
        self._asked = Notes()
        # {workload: until when Docker may carry out a creation that has got no answer}
        self._late_until = dict.fromkeys(prepared.names(), clock.monotonic() + _LATE_S)

    @method(PREPARE)
    def prepare(self, host: str, moves: list) -> dict[str, Any]:  # type: ignore[type-arg]
        """Begin to prepare. :param moves: [workload of that host, id of its future move or '']."""
        for name, move in moves:
            self._asked.put(name, (host, self._clock.monotonic()))
            self._start(self._jobs, name, partial(self._prepare, host, name, move))
        return {}

    def clean(self) -> None:
        """Start the removal of containers that are not needed, also after a restart."""
        for name in self._prepared.names():
            if not self._is_needed(name):
                self._start(self._jobs, name, partial(self._discard, name))

    def _discard(self, name: str) -> None:
        self._prepared.discard(name, self._clock.monotonic() >= self._late_until.get(name, 0.0))
        if name not in self._prepared.names():
            self._last_pass.look_again()

    def _is_needed(self, name: str) -> bool:
        (host, since) = self._asked.get(name, ('', 0.0))
        if not host or self._clock.monotonic() - since >= KEPT_S:
            return False
        row = self._last_pass.view.rows.get(name)
        signs = self._routes.answers_of(host).answered, self._hints.heard_at(host, GREETING)
        return (row is None or row.owner == host) and all(at is None or at < since for at in signs)

    def _start(self, jobs: Any, name: str, call: Any) -> None:
        def run() -> None:
            try:
                call()
            except RingfleetError as exc:
                # The failover does what is missing, and reports its own errors.
                self._log.info('preparation of %s: %s', name, exc)

        jobs.start('prepare ' + name, run)

    def _prepare(self, host: str, name: str, move: str) -> None:
        # A move that claims the row after this read waits for the lock before it is admitted.
        with self._prepared.lock(name):
            row = self._store.read(WorkloadRow, name) if self._is_needed(name) else None
            if row is None or row.owner != host or row.move or name in self._prepared.names():
                return
            if row.exclusive:
                self._lease.require()
            spec = kept(self._store, self._key, name, row.spec_hash)
            if is_pinned(spec.request):
                return
            if self._has_images(name, spec) and move and self._can_create(spec, row):
                self._create(spec, row, move)

    def _has_images(self, workload: str, spec: Spec) -> bool:
        """Whether all images are here under their names. Starts to pull the missing ones."""
        engine, is_complete = self._engine, True
        for name, image in spec.images.items():
            ref = images.ref_of(engine, name, image.id, image.layers)
            is_complete = is_complete and ref == name
            if not ref and self._settings.prefetch_s:
                self._start(self._pulls, name, partial(self._pull, workload, image))
        return is_complete

    def _pull(self, workload: str, image: images.ImageIdentity) -> None:
        # The admission of the move asks for the size of the image once more.
        has_room = self._free_disk() >= 2 * image.size + self._settings.disk_reserve
        if has_room and self._is_needed(workload):
            images.fetch(self._engine, '', image.digest, image.layers)

    def _can_create(self, spec: Spec, row: WorkloadRow) -> bool:
        request = spec.request
        if request['data'] or request['volumes'] or any(map(_has_volume, spec.configs)):
            return False
        if replaces(spec.labels):
            return False  # A deployment here would find containers that lack their files.
        lasting = set(self._engine.networks()) - self._prepared.networks()
        if row.exclusive or not lasting.issuperset(request['external_networks']):
            return False
        taken = {each.name for one in self._workloads.list() for each in (one, *one.containers)}
        names = {each['name'] for each in (request, *request['containers'])}
        return taken.isdisjoint(names) and not self._workloads.conflicts(request)

    def _create(self, spec: Spec, row: WorkloadRow, move: str) -> None:
        request = spec.request
        new = [each['Name'] for each in networks.missing(request, self._engine.networks())]
        self._prepared.expect(failover_plan(spec, row, None, None, id=move), new,
                              self._workloads.restart_policies(request))
        # The move adds the files. Copying some into a container would create its bind mounts.
        bare = [dict(each, copied='') for each in request['containers']]
        self._late_until[row.name] = self._clock.monotonic() + _LATE_S
        self._workloads.create(dict(request, files='', containers=bare), move)
        del self._late_until[row.name]
        self._log.info('prepared %s, because %s is quiet', row.name, row.owner)


def _has_volume(config: dict[str, Any]) -> bool:
    """Whether Docker would create a volume together with a container."""
    mounts = config['HostConfig'].get('Mounts') or ()
    return bool(config.get('Volumes')) or any(each.get('Type') == 'volume' for each in mounts)
