# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps what only the containers of a leftover copy have in their writable layers.

A move copies these layers. After a failure of their host, nobody has what was written to them after
the last standby copy.
"""

from __future__ import annotations

from typing import Any

from ..engine.create_request import name_of
from ..errors import FilesError
from ..model import START_FIRST
from .data import layer_of, mode_of


def keep(workloads: Any, ident: str) -> str:
    """Put the writable layers of a stopped copy aside, before its containers are removed. Returns
    why they must not be removed, or ''.

    :param workloads: workloads.workloads.Workloads. :param ident: id of the copy. :raises
    NoSuchContainer: it is not here.
    """
    try:
        return _keep(workloads, ident)
    except FilesError as exc:
        return str(exc)


def _keep(workloads: Any, ident: str) -> str:
    workload, containers = workloads.find(ident), workloads.inspect(ident)
    mounts = workloads.mounts(containers)
    if mode_of(workload.labels, mounts.data + mounts.shared) == START_FIRST:
        # Such a workload starts with an empty layer on every host.
        return ''
    lost = workloads.uncopied_files(workload, containers)
    if lost:
        return 'only its containers have %s' % ', '.join(lost[:3])
    ran = [each for each in containers if not each['State']['StartedAt'].startswith('0001-')]
    workloads.data.aside.keep_layers(
        workload.name, ident, {name_of(each): layer_of(each) for each in ran if layer_of(each)}
    )
    return ''
