# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A workload of this host has the name of one on another host: is it the same application, and what
can its user do?

Compose names a project after its folder, and many people call that folder "docker". Two projects
are the same application only if their files are in the same folder of their hosts.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, replace
from typing import Any, Protocol

from ..engine.interface import Summary
from ..model import WorkloadRow
from ..names import LABEL_PROJECT, LABEL_WORKING_DIR, UP
from ..workloads.data import VOLUME, Data, data_in
from ..workloads.file_versions import is_below
from ..workloads.mounts import mount_sources, working_dirs
from ..workloads.pinned import is_pinned
from ..workloads.workload import Workload
from .scheduler.placement_labels import replaces
from .spec_store import kept_if_any


class Deployed(Protocol):
    """What this file needs of runner.reconcile.adoption.LocalWorkload."""

    name: str
    running: bool
    exclusive: bool
    replaces: bool


class DataVerdict(Protocol):
    """What this file needs of data.verdict.Verdict."""

    @property
    def is_own(self) -> bool:
        """Whether the host has recorded this data, and no newer state of it is known."""


@dataclass(frozen=True)
class Rival:
    """The workload on the other host.

    ``folder``: that of its Compose project; '' if it is a single container, None if it is not
    known. ``data``: its volumes and folders with data. ``is_pinned``: it cannot move.
    ``folders``: those that may deploy it. After a folder was moved, its containers name several.
    """

    folder: str | None = None
    data: tuple[Data, ...] = ()
    is_pinned: bool = False
    folders: tuple[str, ...] = ()

    @property
    def has_data(self) -> bool:
        """Whether it has volumes or folders with data."""
        return bool(self.data)


def rival_of(store: Any, key: bytes, row: Any) -> Rival:
    """The Rival that a WorkloadRow names, from its stored specification."""
    spec = kept_if_any(store, key, row.name, row.spec_hash)
    if spec is None:
        return Rival()
    # The data of a volume with the option "bind" is a folder, but Docker lists the volume.
    bound = {each['DriverOpts'].get('device'): each['Name'] for each in spec.request['volumes']}
    data = tuple(each if each.kind == VOLUME else replace(each, volume=bound.get(each.path, ''))
                 for each in data_in(spec.request))
    folders = working_dirs([{'Config': each} for each in spec.configs])
    # In a folder that it does not mount from, Compose would create empty ones.
    used = [each for each in folders
            if any(is_below(path, (each,)) for path in mount_sources(spec.configs))]
    return Rival(str(spec.labels.get(LABEL_WORKING_DIR, '')), data, is_pinned(spec.request),
                 tuple(used or folders))


def is_same_project(labels: Mapping[str, str], rival: Rival) -> bool | None:
    """Whether a workload with these labels is the same application as its rival. None if Compose
    did not tell the folders.
    """
    if LABEL_PROJECT not in labels:
        return True
    here = labels.get(LABEL_WORKING_DIR, '')
    return here == rival.folder if here and rival.folder else None


def is_stray(here: Deployed, workload: Workload, rival: Rival) -> bool:
    """Whether a workload must leave its name to the host on which its rival was taken down.

    That host may deploy it again at any time, and still has its data. What a failed or stopped
    "docker compose up" has left elsewhere does not run, or runs without the services with data.
    """
    if any(each.state == 'created' and each.mounts for each in workload.containers):
        return True
    written = [each for each in rival.data if not each.read_only]
    is_project = LABEL_PROJECT in workload.labels
    if not written or not is_project or is_same_project(workload.labels, rival) is False:
        return not here.running
    running = [each for each in workload.containers if each.state in UP]
    return not any(_mounts(container, data) for container in running for data in written)


def _mounts(container: Summary, data: Data) -> bool:
    """Whether a container has the place that this data has on another host."""
    if data.volume:
        return any(path.endswith('/volumes/%s/_data' % data.volume) for path in container.mounts)
    if data.container:
        return bool(container.name == data.container)
    return any(is_below(path, (data.path,)) for path in container.mounts)


def stray_advice(workload: Workload, row: WorkloadRow) -> str:
    """What the user can do about a workload for which ``is_stray`` is true."""
    if workload.state in UP:
        cause = 'its services with data do not run here'
        remedy = 'start them, or hand it over with the module ringfleet.core.workload'
    else:
        cause, remedy = 'it does not run here', 'start it'
    return (
        'Application %s is not adopted: it was last on %s, and %s. Deploy it on %s, and remove '
        'this copy. To use it here without the data of %s, %s'
        % (workload.name, row.previous, cause, row.previous, row.previous, remedy)
    )


def has_own_data(workload: Workload, verdict: DataVerdict, row: WorkloadRow, host: str) -> bool:
    """Whether ``host`` has data of a workload that its next owner did not get, so that it may be
    the only real data. After a failover the data is still here too, but it is outdated.

    A deployment that asks to replace the owner's gets the owner's data. Its own empty volumes are
    recorded while it waits, so the record proves nothing for it.
    """
    # An older version moves data without a note in the ledger.
    has_left = row.previous == host and row.moved_at
    return not has_left and not replaces(workload.labels) and verdict.is_own


def advice(here: Deployed, workload: Workload, row: Any, rival: Rival, own_data: bool) -> str:
    """What the user can do about a workload that has the name of one on another host.

    :param own_data: as returned by ``has_own_data``.
    """
    labels = workload.labels
    if is_same_project(labels, rival) is False:
        return (
            '%s has another project named %s: its Compose file is in %s, that of this one in %s. '
            'Both run on, but this one is not managed. Give it another name, with "name:" in its '
            'Compose file'
            % (row.owner, here.name, rival.folder, labels[LABEL_WORKING_DIR])
        )
    problem = 'Application %s here is a duplicate: %s owns the one of this name' % (
        here.name,
        row.owner,
    )
    if own_data:
        return (
            '%s, but never got the data of this host. Remove the copy with the wrong data, '
            'and the fleet manages the other' % problem
        )
    if rival.is_pinned and rival.has_data:
        return '%s and has its data. Remove this one, and deploy on %s' % (problem, row.owner)
    if rival.has_data or any(each.mounts for each in workload.containers):
        return (
            '%s and has its data. Remove this one. To run it here with its data: ringfleet move %s'
            % (problem, here.name)
        )
    if here.replaces and here.exclusive != row.exclusive:
        return (
            '%s. This one cannot replace it, because only one of the two is exclusive. '
            'Remove the one on %s first'
            % (problem, row.owner)
        )
    if here.replaces:
        return '%s. Start this one to replace it' % problem
    return (
        '%s. Remove or rename this one and deploy on %s, or create it with '
        'ringfleet.on_conflict=replace'
        % (problem, row.owner)
    )
