# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Removes what drills have left on this host and in the ring.

It finds everything by the reserved name of the application, so it needs no record and can be
repeated after a crash at any point.
"""

from __future__ import annotations

import contextlib

from ...cluster.events import RELEASED, ClusterEvents
from ...cluster.host_states import DOWN, LEFT
from ...cluster.last_pass import LastPass
from ...cluster.membership import Membership
from ...cluster.standby_copies import StandbyCopies, change_copies, copies_of
from ...data.ledger import Ledger
from ...data.standby.controller import StandbyCopier
from ...data.standby.folders import folder_of
from ...engine.interface import Engine
from ...errors import NoSuchContainer
from ...model import WorkloadRow
from ...moves.migration.request import open_move_of
from ...names import DRILL
from ...network.shared import image as helper_image
from ...settings import Settings
from ...store.interface import Store
from ...workloads.host_files import HostFiles
from ...workloads.workloads import Workloads
from .application import IMAGE, is_container


class Traces:
    """Methods raise as store, engine and records do."""

    def __init__(self, *, engine: Engine, events: ClusterEvents, host: str, last_pass: LastPass,
                 ledger: Ledger, members: Membership, records: HostFiles, settings: Settings,
                 standby: StandbyCopier, store: Store, workloads: Workloads) -> None:
        self._engine = engine
        self._events = events
        self._host = host
        self._last_pass = last_pass
        self._ledger = ledger
        self._members = members
        self._records = records
        self._settings = settings
        self._standby = standby
        self._store = store
        self._workloads = workloads

    def remove(self) -> str:
        """Remove what can be removed now. Returns what the rest waits for, or '' at the end."""
        waits = self._release()
        if waits or not self._settings.docker_url:
            return waits
        for each in self._engine.containers():
            if is_container(each.name):
                self.remove_container(each.id)
        if any(each.name == DRILL for each in self._store.placements(self._host)):
            self._store.drop_placement(self._host, DRILL)
        for ident, known in self._workloads.data.aside.listed().items():
            if known['name'] == DRILL:
                self._workloads.data.aside.delete(ident)
        self._ledger.forget(DRILL)
        self._standby.forget(DRILL)
        self._engine.remove_volume(DRILL)
        self._records.delete(folder_of(self._engine, DRILL))
        self._engine.remove_image(IMAGE)
        return self._remove_network()

    def remove_application(self) -> None:
        """Remove only the container of the application, and its volume with the data."""
        self.remove_container(DRILL)
        self._engine.remove_volume(DRILL)

    def remove_container(self, ref: str) -> None:
        """Kill and remove a container, if it is there."""
        with contextlib.suppress(NoSuchContainer):
            self._engine.stop(ref, 0)
            self._engine.remove(ref)

    def _release(self) -> str:
        """End the ownership first. Otherwise the fleet would start the application again."""
        row = self._store.read(WorkloadRow, DRILL)
        if row is not None and row.owner:
            owner = self._members.of(row.owner)
            is_lost = owner is None or owner.state in (DOWN, LEFT)
            if not is_lost and (row.move or row.owner != self._host):
                return '%s to give the application up' % row.owner
            # Rows are never deleted, because their epoch must not begin again.
            self._store.swap(row, WorkloadRow(name=DRILL, epoch=row.epoch, revision=row.revision))
            self._events.send(RELEASED, DRILL)
            self._last_pass.look_again()
        if move := open_move_of(self._store, self._host, DRILL):
            return 'the end of move %s' % move
        if copies_of(self._store, DRILL).hosts:
            change_copies(self._store, DRILL, lambda _copies: StandbyCopies())
        self._ledger.end(DRILL)
        return ''

    def _remove_network(self) -> str:
        # With this lock, no helper is being created.
        with self._workloads.address_lock:
            helpers = self._engine.helpers()
            if any(DRILL in each.networks for each in helpers):
                self._last_pass.look_again()
                return 'the removal of the helpers on its network'
            if DRILL in self._engine.networks():
                if not helpers:
                    self._engine.remove_image(helper_image.NAME)
                self._engine.remove_network(DRILL)
        return ''
