# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Removes the old copy of a workload after a move, and notes whether its data is sealed: the new
host has all of it. Only sealed data is ever deleted without a person.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any

from ....engine.layer import ns_of

_NEVER = '0001-'


def remove(workloads: Any, plan: Any, copied_at: int) -> None:
    """Remove the containers of the old copy and put its data aside.

    :param workloads: workloads.workloads.Workloads. :param plan: the MovePlan. :param copied_at:
    wall-clock millisecond after the last copy of its data, 0 if the new copy never became healthy.
    """
    ended_ns = _ended_ns(workloads.inspect(plan.instance), copied_at)
    # After a crash some containers are gone, and with them the knowledge how they used the data.
    is_first = plan.instance not in workloads.data.aside.listed()
    workloads.remove(plan.instance)
    if ended_ns and is_first:
        workloads.data.aside.seal(plan.instance, plan.id, ended_ns, plan.data)


def _ended_ns(containers: Iterable[Mapping[str, Any]], copied_at: int) -> int:
    """When the last container ended, in nanoseconds since the epoch. 0 if the data is not sealed.

    Data that is mounted read-only belongs to somebody else, who may have no other copy.
    """
    writable: dict[str, bool] = {}
    ended = 0
    for each in containers:
        for mount in each.get('Mounts') or ():
            path = mount.get('Source') or ''
            writable[path] = writable.get(path, False) or bool(mount.get('RW'))
        at = each['State'].get('FinishedAt') or _NEVER
        if not at.startswith(_NEVER):
            ended = max(ended, ns_of(at))
    return ended if all(writable.values()) and ended <= copied_at * 10**6 else 0
