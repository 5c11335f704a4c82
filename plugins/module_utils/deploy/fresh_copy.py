# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The copy with which a deployment begins, so that "rollback --with-data" loses only seconds."""

from __future__ import annotations

from ..cluster.last_pass import LastPass
from ..cluster.standby_copies import BLOCKS, SNAPSHOT, copies_of
from ..data.history.holds import point_id
from ..data.history.points import BEFORE_DEPLOYMENT, RUN_MS
from ..data.standby.controller import StandbyCopier
from ..data.standby.pause_gate import PauseGate
from ..engine.history_label import policy_in_force
from ..engine.labels import standby_s
from ..errors import HistoryError
from ..lib.clock import Clock
from ..lib.workers import Hurry
from ..model import WorkloadRow
from ..operations.steps import Progress, Steps
from ..operations.waiting import Waiting
from ..rpc.deployment import ALWAYS, AUTO
from ..runner.restore.present import Present
from ..settings import Settings
from ..store.interface import Store

# Slower copies of whole files are only made on request.
_QUICK_S = 10.0
_ROW_S = 3.0
# The longest wait without a request, and with one.
_WAIT_S, _FORCED_S = 20.0, 3000.0


class FreshCopy:
    """Asks the copier of this host."""

    def __init__(self, *, hurry: Hurry, last_pass: LastPass, pause_gate: PauseGate,
                 present: Present, settings: Settings, standby: StandbyCopier, store: Store,
                 waiting: Waiting, clock: Clock) -> None:
        self._clock = clock
        # {application: its revision and the wall-clock millisecond at the last ``before_run``}
        self._runs: dict[str, tuple[int, int]] = {}
        self._hurry = hurry
        self._last_pass = last_pass
        self._pause_gate = pause_gate
        self._present = present
        self._settings = settings
        self._standby = standby
        self._store = store
        self._waiting = waiting

    def take(self, name: str, wish: str) -> Steps[str]:
        """Returns what to tell the person, or '', when the application is not paused any more.

        :param wish: AUTO, ALWAYS or NEVER. :raises HistoryError: a forced copy has failed.
        """
        yield from self._waiting.until(lambda: self._last_pass.last_run_at is not None, bool,
                                       _WAIT_S, 'Docker and the ring')
        view, note = self._last_pass.view, ''
        labels: dict[str, str] = next(
            (each.labels for each in view.managed if each.name == name), {})
        if wish == ALWAYS or wish == AUTO and standby_s(labels):
            yield Progress('copying its data to the backup hosts')
            note = yield from self._take(
                view.rows.get(name) or WorkloadRow(name), wish == ALWAYS,
                bool(self._settings.history_percent and policy_in_force(labels)))
        yield from self._waiting.until(lambda: self._pause_gate.is_open(name), bool,
                                       self._settings.standby_pause_s + _WAIT_S,
                                       'the end of a pause')
        return note

    def before_run(self, name: str) -> Steps[str]:
        """Copy the data before the first "compose run" with the next version. The copier keeps
        that copy when it sees the container, as after a plain "docker compose run".
        """
        row = yield from self._waiting.result(lambda: self._store.read(WorkloadRow, name))
        revision, at = self._runs.get(name, (-1, 0))
        if row is None or revision == row.revision and self._clock.wall() < at + RUN_MS:
            return ''
        view = self._last_pass.view
        if not any(each.name == name and standby_s(each.labels) for each in view.managed):
            return ''
        yield Progress('copying its data to the backup hosts')
        obstacle = yield from self._copy(row, False)
        self._runs[name] = row.revision, self._clock.wall()
        return '%s gets no fresh copy: %s.' % (name, obstacle.rstrip('.')) if obstacle else (
            'The present data of %s is copied, as this may migrate it.' % name)

    def before_trial(self, row: WorkloadRow) -> Steps[None]:
        """A trial takes the newest copy or point, and says how old that is."""
        view = self._last_pass.view
        if any(each.name == row.name and standby_s(each.labels) for each in view.managed):
            yield Progress('copying its data to the backup hosts', True)
            newest = (yield from self._waiting.result(
                lambda: copies_of(self._store, row.name))).newest
            yield from self._copy(row, newest is None or newest.revision < row.data_since)

    def _take(self, row: WorkloadRow, is_forced: bool, has_history: bool) -> Steps[str]:
        obstacle = yield from self._copy(row, is_forced)
        if obstacle and is_forced:
            raise HistoryError('Nothing was deployed, because %s gets no copy: %s' % (
                row.name, obstacle), 'To deploy without one, leave out --copy.')
        if obstacle:
            return '%s gets no fresh copy: %s.' % (row.name, obstacle.rstrip('.'))
        if not has_history:
            return 'The present data is copied.'
        copies = yield from self._waiting.result(lambda: copies_of(self._store, row.name).hosts)
        newest = max(copies.values(), key=lambda each: each.generation)
        return 'The present data is copied. It is kept as point %s.' % (
            point_id(row.name, newest, BEFORE_DEPLOYMENT))

    def _copy(self, row: WorkloadRow, is_forced: bool) -> Steps[str]:
        """Returns why there is none, or ''."""
        if obstacle := (yield from self._waiting.result(lambda: self._standby.why_no_copy(row))):
            return str(obstacle)
        took_s = self._standby.took_s.get(row.name, 0.0)
        if took_s >= _QUICK_S and not is_forced:
            copies = yield from self._waiting.result(lambda: copies_of(self._store, row.name).hosts)
            # Otherwise its time follows what was written, and that is what a rollback would lose.
            if all(each.way not in (BLOCKS, SNAPSHOT) for each in copies.values()):
                return 'the last one took %d s. The option --copy waits for one' % took_s
        if self._present.is_stale(row):
            # The row is about to get the edited files, and a copy would then begin again.
            self._last_pass.look_again()
            yield from self._waiting.until(lambda: not self._present.is_stale(row), bool, _ROW_S)
        limit_s = _FORCED_S if is_forced else max(_WAIT_S, 3 * took_s)
        with self._standby.refreshing(row) as refresh:
            def errors() -> dict[str, Exception | None]:
                self._hurry('standby copies')
                return dict(refresh.errors or {})

            found = yield from self._waiting.until(errors, bool, limit_s)
        if not found:
            return 'it was not complete after %d s' % limit_s
        return '; '.join(sorted(set(map(str, found.values())))) if all(found.values()) else ''
