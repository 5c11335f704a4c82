# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which applications can have replicas, and the stored specification of each deployment."""

from __future__ import annotations

from typing import Any

from ..cluster.last_pass import LastPass
from ..cluster.spec_store import Spec, keep, new_spec
from ..engine.create_request import name_of
from ..engine.interface import Engine
from ..engine.labels import is_exclusive
from ..errors import ScaleRefused
from ..lib.workers import ForEach
from ..moves.migration.planner import pinned
from ..names import UP, application_of
from ..network.surroundings.controller import Surroundings
from ..store.interface import Store
from ..workloads.data import data_in
from ..workloads.pinned import is_pinned
from ..workloads.mounts import needed_files
from ..workloads.workloads import Workloads

OWN_PROJECT = ('Put the service with the data into a Compose project of its own, and attach both '
               'projects to one external network: the replicas then reach it by name. If the '
               'data is only a cache, use the label ringfleet.volumes=empty.')


def check(spec: Spec) -> None:
    """:raises ScaleRefused: the application must run only once."""
    data = [*map(str, data_in(spec.request)), *spec.request['shared']]
    if data:
        raise ScaleRefused('cannot have replicas: it has data (%s)' % ', '.join(data), OWN_PROJECT)
    if is_exclusive(spec.labels):
        raise ScaleRefused('cannot have replicas: it is exclusive',
                           'Remove the labels ringfleet.exclusive and ringfleet.standby.')
    if is_pinned(spec.request):
        raise ScaleRefused('cannot have replicas: that version is pinned to its host')


class VersionStore:
    """Stores the deployments on this host."""

    def __init__(self, *, engine: Engine, for_each: ForEach, key: bytes, last_pass: LastPass,
                 store: Store, surroundings: Surroundings, workloads: Workloads) -> None:
        self._engine = engine
        self._for_each = for_each
        self._key = key
        self._last_pass = last_pass
        self._store = store
        self._surroundings = surroundings
        self._workloads = workloads

    def keep_version(self, workload: Any, revision: int) -> Spec:
        """Store what a user has deployed on this host, without stopped services.

        The digest of the result is its version.

        :param revision: that of the set. With it, a new image of the same name is a new version.
        :raises ScaleRefused: other hosts cannot run it. Also raises as store and engine do.
        """
        row = self._last_pass.view.rows.get(workload.name)
        # The last inspection would not show a writable layer that has grown, or a new network.
        containers = workload.inspected(self._engine)
        spec = self._spec_of(workload, containers)
        check(spec)
        stopped = {name_of(each) for each in containers
                   if row and name_of(each) in row.stopped and each['State']['Status'] not in UP}
        wanted = [each for each in spec.request['containers'] if each['name'] not in stopped]
        request = dict(spec.request, containers=wanted or spec.request['containers'],
                       revision=revision,
                       needed=needed_files(containers))
        stored = new_spec(self._key, request, spec.images)
        keep(self._store, self._key, application_of(workload.name), stored)
        self._workloads.files.share(request)
        return stored

    def _spec_of(self, workload: Any, containers: list[dict[str, Any]]) -> Spec:
        """The specification without its digest. Docker's slow answers are awaited together."""
        spec = Spec({}, '', {})

        def describe() -> None:
            reasons = (*pinned(self._workloads, workload, containers),
                       *self._surroundings.blocking_reasons(workload, containers))
            if reasons:
                raise ScaleRefused('cannot run on other hosts: %s' % '; '.join(reasons))
            spec.request.update(self._workloads.request(workload, containers))

        self._for_each(lambda call: call(),
                       [describe, lambda: spec.images.update(self._workloads.images(containers))])
        return spec
