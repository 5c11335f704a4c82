# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Names the applications that ran before a boot and cannot start before the ring is back.

Docker starts containers with a restart policy by itself. The fleet starts the others, but only if
no other host runs them by now, and without the ring it cannot know that.
"""
from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ..engine.failover_label import has_lease
from ..errors import ContainerLocked, NoSuchContainer
from ..lib.problems import kinds
from ..lib.problems.problem import Problem
from ..names import LABEL_MANAGED, LABEL_MOVE, has_leftover_name, is_one_off


class WaitingStarts:
    """The applications of this host that wait for the ring.

    :param workloads: () to the Workloads of this host. :param inspect: as engine.interface.Engine.
    :param interrupted: whether an inspected container ran until Docker or this host went away.
    """

    def __init__(self, workloads: Callable[[], Any], inspect: Callable[[str], dict[str, Any]],
                 interrupted: Callable[[dict[str, Any]], bool]) -> None:
        self._workloads = workloads
        self._inspect = inspect
        self._interrupted = interrupted
        self._found: dict[str, list[str]] = {}

    def ring_failed(self) -> None:
        """The ring is out of reach: find out which applications wait for it."""
        found = {}
        for each in self._workloads():
            if _is_ours(each):
                names = self._stopped(each)
                if names:
                    found[each.name] = names
        self._found = found

    def ring_answered(self) -> None:
        """The fleet starts what must run."""
        self._found = {}

    def problems(self) -> list[Problem]:
        """The applications that wait, and how to start them without the ring."""
        return [Problem(kinds.START_WAITS_FOR_RING,
                        'application %s waits for the ring: it ran before this host or Docker '
                        'restarted, and may run on another host by now' % name,
                        'If it does not, start it: docker start %s' % ' '.join(names), name)
                for name, names in sorted(self._found.items())]

    def _stopped(self, workload: Any) -> list[str]:
        names = []
        for each in workload.containers:
            if each.state == 'exited':
                try:
                    is_waiting = self._interrupted(self._inspect(each.id))
                except (ContainerLocked, NoSuchContainer):
                    continue
                names.extend([each.name] if is_waiting else [])
        return names


def _is_ours(workload: Any) -> bool:
    """Whether the fleet would start a workload after a boot. The lease starts exclusive ones."""
    labels = workload.labels
    if LABEL_MANAGED not in labels and LABEL_MOVE not in labels or is_one_off(labels):
        return False
    return not has_leftover_name(workload.name, workload.id) and not has_lease(labels, None)
