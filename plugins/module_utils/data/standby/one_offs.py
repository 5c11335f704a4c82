# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the last copy before a one-off container that may migrate the data."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from functools import partial
from logging import Logger

from ...cluster.spec_store import kept
from ...cluster.standby_copies import change_copies, copies_of
from ...engine.images import identity_of
from ...engine.interface import Engine, Event
from ...errors import NoSuchContainer, NoSuchImage, RingfleetError
from ...lib.notes import Notes
from ...lib.workers import Workers
from ...model import WorkloadRow
from ...names import LABEL_PROJECT, LABEL_SERVICE, is_one_off
from ...store.interface import Store
from ..history.points import RUN_MS
from ..version import ANY_VARIABLE, marks_of, new_inputs

# So many of one kind get a point each. Then it is a regular job, which gets one an hour.
_MOST_RUNS = 3


class OneOffs:
    """Any thread may call."""

    def __init__(self, jobs: Workers, *, engine: Engine, host: str, key: bytes, log: Logger,
                 store: Store) -> None:
        self._jobs = jobs
        self._engine = engine
        self._host = host
        self._key = key
        self._log = log
        self._store = store
        # By the id of an undecided container: the Event of its creation; its ``_used_by``.
        self._open, self._used = Notes(), Notes()
        # {(workload, revision, its new image and the names of its new variables): (the number of
        # such runs with a point, the time of the last one)}
        self._kept = Notes()

    def event(self, event: Event) -> None:
        """Take note of an engine's event."""
        if event.action == 'create' and is_one_off(event.labels) and LABEL_PROJECT in event.labels:
            self._open.put(event.id, event)
            # At once, because "--rm" may remove the container within a second.
            self.run()

    def run(self) -> None:
        """Start a job for each container that is not decided yet."""
        for event in self._open.all().values():
            self._jobs.start('run ' + event.id, partial(self._try, event))

    def decide(self, name: str) -> None:
        """Call it before a copy of a workload is replaced. Raises as store and engine do."""
        for event in self._open.all().values():
            if event.labels[LABEL_PROJECT] == name:
                self._decide(event)

    def _try(self, event: Event) -> None:
        try:
            self._decide(event)
        except RingfleetError as exc:
            self._log.warning('container %s: the last copy before it is not kept yet: %s',
                              event.name, exc)

    def _decide(self, event: Event) -> None:
        used = self._used.get(event.id) or self._used_by(event)
        self._used.put(event.id, used)
        name = event.labels[LABEL_PROJECT]
        row = self._store.read(WorkloadRow, name) or WorkloadRow(name)
        if row.owner == self._host and row.spec_hash and (
                copies_of(self._store, name).hosts and self._open.get(event.id)):
            spec = kept(self._store, self._key, name, row.spec_hash)
            if inputs := new_inputs(spec, event.labels.get(LABEL_SERVICE, ''), *used):
                self._keep(row, inputs, event.at_ms)
        self._open.drop(event.id)
        self._used.drop(event.id)

    def _keep(self, row: WorkloadRow, inputs: Collection[str], now: int) -> None:
        kind = row.name, row.revision, frozenset(each.partition('=')[0] for each in inputs)
        count, at = self._kept.get(kind, (0, 0))
        if count < _MOST_RUNS or now >= at + RUN_MS:
            marks = '+'.join(sorted(marks_of(self._key, inputs)))
            change_copies(self._store, row.name,
                          lambda copies: copies.kept_for_run(marks, now, now - RUN_MS))
            self._kept.retain({each for each in self._kept.all()
                               if each[0] != row.name or each[1] == row.revision})
            self._kept.put(kind, (count + 1, now))

    def _used_by(self, event: Event) -> tuple[Sequence[str], Collection[str]]:
        """The layers of a container's image, and the variables that are not from that image."""
        try:
            container = self._engine.inspect(event.id)
            ref, variables = container['Image'], container['Config'].get('Env') or ()
        except NoSuchContainer:
            ref, variables = event.labels['image'], [ANY_VARIABLE]
        try:
            image = self._engine.image(ref)
        except NoSuchImage:
            # It was removed or built again since. In doubt, it is not the deployed one.
            return (), variables
        return identity_of(image).layers, set(variables).difference(
            (image.get('Config') or {}).get('Env') or ())
