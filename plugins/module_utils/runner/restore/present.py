# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What an application has now, as the commands that take it back must know it."""

from __future__ import annotations

from collections.abc import Callable, Sequence

from ...cluster.last_pass import LastPass
from ...cluster.record import release_of
from ...cluster.snapshot import managed_of
from ...cluster.spec_store import Spec, kept_if_any
from ...cluster.standby_copies import copies_of, keep_newest
from ...cluster.workload_status import REPLACES
from ...data.history.holds import point_id, point_of
from ...data.history.manifest import described
from ...data.history.points import LAST_COPY, MANUAL, PERIODIC, VERSION, Point
from ...data.history.recorder import VersionRecorder
from ...data.history.timelines import Timelines
from ...data.history.version_reader import VersionReader, changes
from ...data.ledger import Ledger
from ...data.verdict import Kind
from ...data.version import brought_by
from ...engine.history_label import policy_in_force
from ...errors import NoSuchContainer
from ...lib.clock import Clock
from ...model import WorkloadRow
from ...names import application_of, is_replica
from ...store.interface import Store
from ...workloads.workload import Workload
from ...workloads.workloads import Workloads
from .journal import Journal

# Names of one kind in a question.
_MOST_NAMES = 20


class Present:
    """Methods raise as store and engine do.

    :param inspect: inspects a Workload now. :param of_replica: Rollback.version_on for this host.
    """

    def __init__(self, *, clock: Clock, inspect: Callable[[Workload], object], journal: Journal,
                 key: bytes, ledger: Ledger, reader: VersionReader, recorder: VersionRecorder,
                 last_pass: LastPass, of_replica: Callable[[Workload], str | None],
                 store: Store, timelines: Timelines, workloads: Workloads) -> None:
        self._of_replica = of_replica
        self._last_pass = last_pass
        self._clock = clock
        self._inspect = inspect
        self._journal = journal
        self._key = key
        self._ledger = ledger
        self._reader = reader
        self._recorder = recorder
        self._store = store
        self._timelines = timelines
        self._workloads = workloads

    def record(self, row: WorkloadRow) -> bool:
        """Record an application of this host as it is now. False if that must be tried again."""
        name = row.name
        if row.move or name in self._journal.switching():
            # The plan refuses it.
            return True
        workload = next((each for each in self._workloads.list() if each.name == name), None)
        if workload is None:
            keep_newest(self._store, name, LAST_COPY)
        elif workload.id != row.instance or workload.is_changing:
            return False
        else:
            try:
                self._look_at(workload)
            except NoSuchContainer:
                return False
        self._recorder.record(name)
        self._timelines.hurry(name)
        return True

    def _look_at(self, workload: Workload) -> None:
        name, containers = workload.name, self._workloads.inspect(workload.id)
        last = kept_if_any(self._store, self._key, name,
                           self._recorder.last_inspected(name, containers))
        workloads = self._workloads
        if last is None or workloads.files_differ(last.request) or workloads.has_new_volume(
                last.request) or workloads.files.code.changed(last.request):
            self._inspect(workload)
        verdict = self._ledger.check(name, workload.id, containers)
        if not verdict.is_right and verdict.kind is not Kind.UNKNOWN:
            keep_newest(self._store, name, LAST_COPY)

    def is_stale(self, row: WorkloadRow) -> bool:
        """Whether the reconciler has yet to take up the last inspection of an application."""
        try:
            last = self._recorder.last_inspected(row.name, self._workloads.inspect(row.instance))
        except NoSuchContainer:
            return False
        return last not in ('', self._last_pass.view.rows.get(row.name, row).spec_hash)

    def is_arriving(self, name: str) -> bool:
        """Whether the fleet has yet to decide about containers of an application here."""
        view = self._last_pass.view
        seen = {one.id for each in view.managed for one in each.containers}
        for each in managed_of(self._workloads.list(), {})[0]:
            if application_of(each.name) == name and name not in self._journal.switching():
                if is_replica(each.name):
                    return self._of_replica(each) is None
                is_open = each.name in view.arriving or view.statuses.get(each.name) == REPLACES
                return is_open or not seen.issuperset(one.id for one in each.containers)
        return False

    def edits(self, name: str) -> list[str]:
        """The paths that were edited here after the last deployment, and are in no version: those
        of a replica, and all while a host has no timelines.
        """
        for each in self._workloads.list():
            if application_of(each.name) == name and (spec := self._before_edits(each)):
                return self._reader.edited(spec)
        return []

    def _before_edits(self, workload: Workload) -> Spec | None:
        name = application_of(workload.name)
        if is_replica(workload.name):
            return kept_if_any(self._store, self._key, name, self._of_replica(workload) or '')
        line = self._timelines.known.get(name)
        if line is None or line.point.branch:
            return None
        former = kept_if_any(self._store, self._key, name, line.former)
        return former if former and release_of(self._key, former) == line.point.release else None

    def has_recorded(self, name: str, spec: Spec) -> bool:
        """Whether the timeline of an application with replicas has the Spec of its set."""
        line = self._timelines.read(name)
        return not line.point.branch or line.containers == (spec.digest[:12],)

    def head(self, name: str, spec: Spec | None = None) -> Point | None:
        """The last step of an application; None if it has none.

        :param spec: the present one, for an application whose host may have no timelines yet.
        """
        line = self._timelines.read(name)
        if line.point.branch:
            return line.head
        if spec is None:
            return None
        return described(Point('', name, VERSION, self._clock.wall()), self._key, spec)

    def newest_copy(self, name: str, stored: Sequence[Point]) -> Point | None:
        """The newest standby copy as a point: one of those that are stored, if it has become one.
        Otherwise it is PERIODIC, unless its hosts are about to store it.
        """
        copy = copies_of(self._store, name).newest
        if copy is None or copy.is_changed:
            return None
        why = copy.kept_for or PERIODIC
        idents = {point_id(name, copy, each) for each in (why, PERIODIC, MANUAL)}
        if found := [each for each in stored if each.id in idents]:
            return found[-1]
        spec = kept_if_any(self._store, self._key, name, copy.spec_hash)
        if spec is None or not policy_in_force(spec.labels):
            return None
        return described(point_of(name, copy, why), self._key, spec)

    def brought(self, former: Point, point: Point) -> set[str] | None:
        """As data.version.brought_by; None if the ring has lost a specification."""
        old, new = (kept_if_any(self._store, self._key, point.name, each.spec_hash)
                    for each in (former, point))
        return brought_by(self._key, old, new) if old and new else None

    def changes_to(self, point: Point, head: Point | None) -> str:
        """What differs between the present version and that of a point, as far as it is known."""
        if head is None:
            return ''
        now, then = (kept_if_any(self._store, self._key, point.name, each.spec_hash)
                     for each in (head, point))
        if now is None or then is None:
            return 'images' if point.images != head.images else ''
        return changes(self._reader.of(now, False), self._reader.of(then, False), _MOST_NAMES)
