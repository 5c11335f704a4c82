# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Containers that are created for a failover before it is certain.

They belong to no workload until a move takes them over, so the rest of the watcher does not see
them. Otherwise it could adopt them, or find that their names are ambiguous. If a person deploys the
project here meanwhile, Compose uses them for the unchanged services. Then they are that person's.
"""

from __future__ import annotations

import contextlib
from collections.abc import Callable
from typing import Any

from ..engine.interface import Summary
from ..errors import NoSuchContainer
from ..lib.files.record import Record, RecordFiles
from ..model import MovePlan
from ..names import LABEL_MOVE, has_leftover_name, leftover_name
from ..workloads.workload import group


class PreparedContainers:
    """Those of one host. Methods raise as the engine and the records do.

    :param new_lock: returns a new lock.
    """

    def __init__(self, engine: Any, records: RecordFiles, new_lock: Callable[[], Any]) -> None:
        self._engine = engine
        self._record = Record(records, 'prepared-containers')
        self._new_lock = new_lock
        self._locks: dict[str, Any] = {}

    def lock(self, name: str) -> Any:
        """To be held from the decision to create the containers of a workload until they exist."""
        return self._locks.setdefault(name, self._new_lock())

    def names(self) -> list[str]:
        """The workloads for which there may be containers."""
        return sorted(self._record.entries())

    def expect(self, plan: MovePlan, networks: list[str], policies: dict[str, Any]) -> None:
        """Note the containers of a future move and their new networks, before they are created.

        :param policies: {container: the restart policy that its user chose}.
        """
        self._record.put(plan.name, {'move': plan.id, 'version': _version(plan),
                                     'networks': networks, 'policies': policies})

    def moves(self) -> set[str]:
        """The values of their label LABEL_MOVE."""
        return {each['move'] for each in self._record.entries().values()}

    def networks(self) -> set[str]:
        """The networks that a false alarm would remove."""
        return {name for each in self._record.entries().values() for name in each['networks']}

    def hand_over(self, plan: MovePlan) -> None:
        """Leave the containers of a workload to a move. Remove them if they are for another one."""
        with self.lock(plan.name):
            entry = self._record.entries().get(plan.name)
            if entry and (entry['move'], entry['version']) == (plan.id, _version(plan)):
                found = self._engine.matching(LABEL_MOVE, plan.id)
                is_untouched = [each.state for each in found] == ['created'] * len(plan.containers)
                if is_untouched or plan.id not in _deployed(self._engine.containers()):
                    # A move starts only containers that have never run. It creates missing ones.
                    for ident in [each.id for each in found if each.state == 'exited']:
                        self._engine.remove(ident)
                    self._record.drop(plan.name)
        self.discard(plan.name)

    def discard(self, name: str, is_final: bool = True) -> None:
        """Remove what was prepared for a workload. Containers that a person has started become a
        leftover copy, which the garbage collector stops.

        :param is_final: false while Docker may still carry out a creation.
        """
        with self.lock(name):
            entry = self._record.entries().get(name)
            if entry is None:
                return
            found = self._engine.matching(LABEL_MOVE, entry['move'])
            if entry['move'] in _deployed(self._engine.containers()):
                for each in found:
                    if each.name in entry.get('policies', ()):
                        self._engine.set_restart(each.id, entry['policies'][each.name])
                self._record.drop(name)
                return
            started = min((each.id for each in found if each.state != 'created'), default='')
            for each in found:
                with contextlib.suppress(NoSuchContainer):
                    if each.state == 'created':
                        self._engine.remove(each.id)
                    elif not has_leftover_name(each.name, started):
                        self._engine.rename(each.id, leftover_name(each.name, started))
            used = {network for each in self._engine.containers() for network in each.networks}
            for network in sorted(set(entry['networks']) - used):
                self._engine.remove_network(network)
            if is_final or started:
                self._record.drop(name)
            else:
                # From now on, a network of such a name may be a user's.
                self._record.put(name, dict(entry, networks=[]))


class WithoutPrepared:
    """Wraps an engine.interface.Engine, and leaves prepared containers out of its listings."""

    def __init__(self, engine: Any, prepared: PreparedContainers) -> None:
        self._engine = engine
        self._prepared = prepared

    def __getattr__(self, name: str) -> Any:
        return getattr(self._engine, name)

    def containers(self) -> list[Summary]:
        """As Engine.containers."""
        return self._listed(self._engine.containers)

    def matching(self, key: str, value: str) -> list[Summary]:
        """As Engine.matching."""
        return self._listed(self._engine.matching, key, value)

    def _listed(self, ask: Any, *arguments: str) -> list[Summary]:
        # Containers may be created or discarded while the engine answers.
        before, found = self._prepared.moves(), ask(*arguments)
        moves = before | self._prepared.moves()
        if moves:
            moves -= _deployed(found)
        return [each for each in found if each.labels.get(LABEL_MOVE) not in moves]


def _deployed(listed: list[Summary]) -> set[str]:
    """Ids of the moves to whose containers a person has added others of the same project."""
    makers = ({each.labels.get(LABEL_MOVE, '') for each in one.containers} for one in group(listed))
    return {move for moves in makers if '' in moves for move in moves}


def _version(plan: MovePlan) -> list[str]:
    # The hash of a specification does not cover its images.
    return [plan.spec_hash, *sorted(image['id'] for image in plan.images.values())]
