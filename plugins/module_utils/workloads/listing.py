# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the workloads of this host in the listings of its engine.

With containerd's image store, Docker needs 2 ms for each container that it lists. So a question
about one workload lists only the containers of that workload.
"""

from __future__ import annotations

from collections.abc import Container
from typing import Any

from ..errors import NoSuchContainer
from ..names import LABEL_MOVE, LABEL_PROJECT
from .workload import Workload, group


class Listing:
    """Methods raise as the engine does. :param replicated, host: as for workload.group."""

    def __init__(self, engine: Any, replicated: Container[str], host: str) -> None:
        self._engine = engine
        self._replicated = replicated
        self._host = host
        # {id of a container: its project, or ''}. Labels never change.
        self._projects: dict[str, str] = {}

    def all(self) -> list[Workload]:
        """All workloads, managed or not."""
        listed = self._engine.containers()
        self._projects = {each.id: each.labels.get(LABEL_PROJECT, '') for each in listed}
        return self._grouped(listed)

    def find(self, ref: str) -> Workload:
        """The workload with this id. :raises NoSuchContainer: it is not here."""
        project = self._projects.get(ref)
        for each in self.all() if project is None else self._around(ref, project):
            if each.id == ref:
                return each
        raise NoSuchContainer('There is no application with the id %s' % ref[:12])

    def inspect(self, ref: str) -> list[dict[str, Any]]:
        """The engine's inspects of the containers of a workload. Raises as ``find`` does."""
        if self._projects.get(ref) == '':
            return [self._engine.inspect(ref)]
        return list(self.find(ref).inspected(self._engine))

    def made_by(self, move: str) -> list[Workload]:
        """The workloads whose containers were all created by the move with this id."""
        made = self._engine.matching(LABEL_MOVE, move)
        self._projects.update({each.id: each.labels.get(LABEL_PROJECT, '') for each in made})
        # A user may have added other containers to the project.
        project = made[0].labels.get(LABEL_PROJECT) if made else None
        found = self._around('', project) if project else self._grouped(made)
        return [each for each in found if each.labels.get(LABEL_MOVE) == move]

    def _around(self, ref: str, project: str) -> list[Workload]:
        key, value = (LABEL_PROJECT, project) if project else ('', ref)
        return self._grouped(self._engine.matching(key, value))

    def _grouped(self, summaries: Any) -> list[Workload]:
        return list(group(summaries, self._replicated, self._host))
