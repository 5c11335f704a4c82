# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Removes what drills have left on this host and in the ring.

It finds everything by the reserved name of the application, so it needs no record and can be
repeated after a crash at any point.
"""

from __future__ import annotations

import contextlib
from typing import Any

from ..cluster.events import RELEASED
from ..cluster.host_states import DOWN, LEFT
from ..cluster.standby_copies import StandbyCopies, change_copies, copies_of
from ..errors import NoSuchContainer
from ..migration.request import open_move_of
from ..migration.standby_data import folder_of
from ..model import WorkloadRow
from ..names import DRILL
from ..shared_networks import image as helper_image
from .application import IMAGE, is_container


class Traces:
    """Methods raise as store, engine and records do. :param core: watcher.core.Core."""

    def __init__(self, core: Any) -> None:
        self._core = core

    def remove(self) -> str:
        """Remove what can be removed now. Returns what the rest waits for, or '' at the end."""
        core = self._core
        waits = self._release()
        if waits or not core.settings.docker_url:
            return waits
        for each in core.engine.containers():
            if is_container(each.name):
                self.remove_container(each.id)
        if any(each.name == DRILL for each in core.store.placements(core.host)):
            core.store.drop_placement(core.host, DRILL)
        for ident, known in core.workloads.data.aside.listed().items():
            if known['name'] == DRILL:
                core.workloads.data.aside.delete(ident)
        core.workloads.data.forget(DRILL)
        core.standby.forget(DRILL)
        core.engine.remove_volume(DRILL)
        core.records.delete(folder_of(core.engine, DRILL))
        core.engine.remove_image(IMAGE)
        return self._remove_network()

    def remove_application(self) -> None:
        """Remove only the container of the application, and its volume with the data."""
        self.remove_container(DRILL)
        self._core.engine.remove_volume(DRILL)

    def remove_container(self, ref: str) -> None:
        """Kill and remove a container, if it is there."""
        with contextlib.suppress(NoSuchContainer):
            self._core.engine.stop(ref, 0)
            self._core.engine.remove(ref)

    def _release(self) -> str:
        """End the ownership first. Otherwise the fleet would start the application again."""
        core = self._core
        row = core.store.read(WorkloadRow, DRILL)
        if row is not None and row.owner:
            owner = core.members.of(row.owner)
            is_lost = owner is None or owner.state in (DOWN, LEFT)
            if not is_lost and (row.move or row.owner != core.host):
                return '%s to give the application up' % row.owner
            # Rows are never deleted, because their epoch must not begin again.
            core.store.swap(row, WorkloadRow(name=DRILL, epoch=row.epoch))
            core.events.send(RELEASED, DRILL)
            core.look_again()
        if move := open_move_of(core.store, core.host, DRILL):
            return 'the end of move %s' % move
        if copies_of(core.store, DRILL).hosts:
            change_copies(core.store, DRILL, lambda _copies: StandbyCopies())
        return ''

    def _remove_network(self) -> str:
        core = self._core
        # With this lock, no helper is being created.
        with core.workloads.address_lock:
            helpers = core.engine.helpers()
            if any(DRILL in each.networks for each in helpers):
                core.look_again()
                return 'the removal of the helpers on its network'
            if DRILL in core.engine.networks():
                if not helpers:
                    core.engine.remove_image(helper_image.NAME)
                core.engine.remove_network(DRILL)
        return ''
