# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the containers of a deployment by service, and removes twins."""

from __future__ import annotations

import contextlib
from collections.abc import Iterable

from ..engine.interface import Engine, Summary
from ..errors import NoSuchContainer
from ..names import LABEL_HELPER, LABEL_SERVICE, TWIN
from ..rpc.deployment import LABEL_DEPLOYMENT, LABEL_TWIN_OF
from ..workloads.workloads import Workloads, stop_timeout_s


class ServiceContainers:
    """Methods raise as the engine does."""

    def __init__(self, *, engine: Engine, workloads: Workloads) -> None:
        self._engine = engine
        self._workloads = workloads

    def of(self, application: str) -> dict[str, list[Summary]]:
        """{service: its containers}, running or not."""
        return _by(LABEL_SERVICE, (each for one in self._workloads.list()
                                   if one.name == application for each in one.containers))

    def twins(self, deployment: str) -> dict[str, list[Summary]]:
        """{service: its twins} of the deployment with an id."""
        return _by(LABEL_TWIN_OF, self.all_twins().get(deployment, ()))

    def all_twins(self) -> dict[str, list[Summary]]:
        """{id of a deployment: its twins}."""
        return _by(LABEL_DEPLOYMENT, (each for each in self._engine.helpers()
                                      if each.labels[LABEL_HELPER] == TWIN))

    def remove_twins(self, deployment: str) -> None:
        """Each gets its stop_grace_period, because it may be working on a task."""
        for each in self.all_twins().get(deployment, ()):
            with contextlib.suppress(NoSuchContainer):
                self._engine.stop(each.id, stop_timeout_s(self._engine.inspect(each.id)))
                self._engine.remove(each.id)


def running_ids(containers: Iterable[Summary]) -> list[str]:
    """The ids of those that run."""
    return [each.id for each in containers if each.state == 'running']


def _by(label: str, containers: Iterable[Summary]) -> dict[str, list[Summary]]:
    found: dict[str, list[Summary]] = {}
    for each in containers:
        found.setdefault(each.labels.get(label, ''), []).append(each)
    return found
