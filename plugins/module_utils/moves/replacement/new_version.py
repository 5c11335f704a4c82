# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The specification of a version that a user has deployed on this host, while the data of the
workload is on another one.
"""

from __future__ import annotations

from ...cluster.spec_store import Spec, keep, new_spec
from ...errors import MoveRefused
from ...store.interface import Store
from ...workloads.data import VOLUME, data_in, written_in
from ...workloads.workload import Workload
from ...workloads.workloads import Workloads
from ..migration.planner import pinned


def store_version(workloads: Workloads, store: Store, key: bytes, workload: Workload,
                  old: Spec) -> Spec:
    """Store the specification of a stopped deployment. Returns it.

    Its folders may be empty, or have placeholders. That they have data is known from the old
    version.

    :param old: the old version.
    :raises MoveRefused: the new version cannot be created without its present containers.
    """
    written = [each for each in data_in(old.request) if each.kind != VOLUME and not each.read_only]
    workloads.data.written.record(written_in(old.request))
    containers = workloads.inspect(workload.id)
    reasons = pinned(workloads, workload, containers)
    if reasons:
        raise MoveRefused('its containers cannot be created again: %s' % '; '.join(reasons))
    request = workloads.request(workload, containers)
    # In place of a folder there may be a placeholder, which is a file.
    known = {each.path: each for each in written}
    request['data'] = [known.get(each.path, each).to_dict() for each in data_in(request)]
    spec = new_spec(key, request, workloads.images(containers), old.host_names)
    keep(store, key, workload.name, spec)
    return spec
