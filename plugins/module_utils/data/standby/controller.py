# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Copies the data of this host's workloads to its backup hosts at regular times, so that a failover can start them there.

Most of the data is copied while a workload runs. For the rest its containers are paused together, so that a copy is like a disk after a power failure.
"""
from __future__ import annotations

from contextlib import contextmanager, suppress
from dataclasses import dataclass, replace
from logging import Logger

from ...cluster.detector.detector import FailureDetector
from ...cluster.last_pass import LastPass
from ...cluster.membership import Membership
from ...cluster.missed_writes import note_missed_write
from ...cluster.record import revised
from ...cluster.spec_store import kept
from ...cluster.standby_copies import BLOCKS, FILES, SNAPSHOT, StandbyCopies, StandbyCopy, all_copies, change_copies, copies_of, keep_newest
from ...cluster.workload_status import OURS
from ...engine.interface import Engine
from ...engine.labels import SHORT_STANDBY_S, standby_s
from ...errors import EngineError, MoveRefused, NoSuchContainer, NoSuchVolume, RingfleetError, StoreError, TransferTimeout
from ...lib.clock import STEP_MS, Clock, offset_ms
from ...lib.files.record import Record
from ...lib.notes import Notes
from ...lib.problems import kinds
from ...lib.problems.problem import Problem
from ...lib.workers import ForEach, Lock
from ...model import RUNNING, WorkloadRow
from ...names import LABEL_MOVE, LABEL_PROJECT, LABEL_STANDBY_BEFORE, UP
from ...operations.steps import Meter
from ...settings import Settings
from ...store.interface import Store
from ...store.retry import tried
from ...workloads.data import data_in
from ...workloads.host_files import MISSING, HostFiles
from ...workloads.host_names import host_names
from ...workloads.idle import idle_at_copy
from ...workloads.pinned import against_copies
from ...workloads.workloads import Workloads
from ..history.points import BEFORE_DEPLOYMENT, BEFORE_OTHER_DATA, LAST_COPY
from ..ledger import Ledger
from ..sender import FOR_A_COPY, LARGEST_PROJECT, Sender
from ..verdict import Kind
from ..wal.streamer import Streamer
from .changed_copies import ChangedCopies
from .folders import folder_of, next_slot
from .one_offs import OneOffs
from .pause_budget import may_rest, period_for
from .pause_gate import PauseGate
from .pause_trial import PauseTrial
from .quiesce import Quiescer
from .received import copied_data, project_data
from .shipment import Interrupted, Shipment, TooLong, WrongData

# Between two copies that a stream asks for: at least these seconds, this many times as long as a copy takes, and what pays for its pause.
_FOR_STREAM_S, _FOR_STREAM_TIMES = 15.0, 4
# Longer than a reboot of the only other host.
_ALONE_S = 600.0
_NO_BACKUP = 'no other host can take a copy. Add a host, or start or resume one'
_NO_DATA = ('it has no volume or data folder, so a failover would lose what it writes into its containers. Mount a volume there, or replace the label '
            'ringfleet.standby by ringfleet.exclusive=true')
# Older versions could leave wrong bytes in a file with the right size and time (data/transfer/data_server.py).
_COMPARED = ' compared'
# In place of a folder: MissedWrite.found_at of the last write after which all of them were forgotten.
_DOUBTED = 'missed write' + _COMPARED
# Every file has changed since this nanosecond.
_EVER_NS = 1


@dataclass
class Refresh:
    """A request for an ordinary copy now. ``errors``: None until it was tried, then {backup: why it has none, None if it has}."""

    errors: object = None


class StandbyCopier:
    """Copies the data of some workloads at the same time, each to all backups in one pause.

    :param jobs: lib.workers.Workers. :param recorder: data.history.recorder.VersionRecorder.
    """

    def __init__(self, jobs, recorder, *, changed_copies: ChangedCopies, clock: Clock, detector: FailureDetector, engine: Engine, for_each: ForEach, host: str,
                 key: bytes, last_pass: LastPass, ledger: Ledger, log: Logger, members: Membership, pausing: Lock,
                 pause_gate: PauseGate, quiescer: Quiescer, records: HostFiles, sender: Sender, settings: Settings, store: Store, workloads: Workloads,
                 streamer: Streamer):
        self._streamer = streamer
        self._clock = clock
        self._detector = detector
        self._engine = engine
        self._for_each = for_each
        self._host = host
        self._key = key
        self._last_pass = last_pass
        self._ledger = ledger
        self._log = log
        self._members = members
        self._pausing = pausing
        self._pause_gate = pause_gate
        self._records = records
        self._sender = sender
        self._settings = settings
        self._store = store
        self._workloads = workloads
        self._jobs = jobs
        self._recorder = recorder
        # {(id of a workload, hash of its specification, its revision and desired state, backup, when this host got its state, its MissedWrite):
        #  monotonic second of its next copy}
        self._due = Notes()
        # {the same: how many pauses have failed since its last copy}
        self._failed_pauses = Notes()
        # {(workload, backup): wall-clock millisecond of its last copy}, and {the same: why the last try failed}
        self.taken, self._problems = Notes(), Notes()
        # {the same: lib.clock.offset_ms when it was last compared}
        self._offsets = Notes()
        # {workload whose data is being copied: the Meter of its slowest backup}
        self.copying = Notes()
        # {workload: {"backup/slot": nanosecond since the epoch; each file that differs from that folder has a later time,
        #             the same + _COMPARED: True once the content of all its files was compared}}
        self._filled = Record(records, 'filled-slots')
        # {workload: wall-clock millisecond at which a person asked for a restore point}
        self._asked = Notes()
        # {workload: {backup: why it did not get the copy that was last asked for, None if it did}}
        self.answers = Notes()
        # {workload: the Refresh for which its deployment waits}, and {workload: the seconds that its last copy took}
        self._refreshes, self.took_s = Notes(), Notes()
        # {workload: monotonic second since which no host can take its copies}
        self._alone = {}
        # {(workload, the ids of its containers): why its failovers and points would lack volumes}
        self._left_out = {}
        # {(workload, backup): monotonic second before which its stream gets no further copy}
        self._for_stream = Notes()
        self._one_offs = OneOffs(jobs, engine=engine, host=host, key=key, log=log, store=store)
        self.period_s = 5.0
        self.changed = changed_copies
        self._quiescer = quiescer
        self._budget = quiescer.budget
        self._trial = PauseTrial(clock=clock, log=log, quiescer=quiescer, sender=sender, settings=settings, to_all=self._to_all)
        self._ending = False
        # The last MissedWrite that the ring has got.
        self._published = None

    def problems(self):
        """{(workload, backup): the Problem of its last copy}."""
        return self._problems.all()

    def outdate(self, name):
        """A person has chosen other data for a workload. Copy it now. Until then, no failover starts the former data unasked."""
        change_copies(self._store, name, lambda copies: copies.kept(BEFORE_OTHER_DATA).superseded())
        self._due.retain(())

    def hurry(self, row):
        """Make the missing copies of a workload now, even if the last try has just failed. :param row: its WorkloadRow."""
        self._due.retain({key for key in self._due.all() if key[0] != row.instance})

    def ask(self, row):
        """Copy a workload now, even if nothing has changed, and let the copies become restore points. If no backup gets a copy, the next try counts.

        :param row: its WorkloadRow. Returns the wall-clock millisecond of the request. The copies are not older.
        """
        asked = self._clock.wall()
        self._asked.put(row.name, asked)
        self.answers.drop(row.name)
        self.hurry(row)
        return asked

    def is_asked(self, name):
        """Whether a request of ``ask`` is open."""
        return bool(self._asked.get(name))

    def withdraw(self, name):
        """Undo ``ask``. A copy that is under way becomes an ordinary one."""
        self._asked.drop(name)

    @contextmanager
    def refreshing(self, row):
        """Copy a workload once, although it is being deployed. Yields a Refresh. :param row: its WorkloadRow."""
        refresh = Refresh()
        self._refreshes.put(row.name, refresh)
        try:
            yield refresh
        finally:
            self._refreshes.drop(row.name)

    def _is_suspended(self, name):
        """Whether a deployment forbids a copy now."""
        return not self._refreshes.get(name) and self._pause_gate.is_deployed(name)

    def why_no_copy(self, row):
        """Why a workload of this host would get no copy after ``ask``, or ''. :param row: its WorkloadRow."""
        view = self._last_pass.view
        workload = next((each for each in view.managed if each.name == row.name), None)
        if workload is None:
            return 'Docker does not have its containers'
        if not standby_s(workload.labels):
            return 'it lacks the label ringfleet.standby'
        if row.name in view.unstored or not row.spec_hash:
            return view.unstored.get(row.name, 'it has not been inspected yet')
        request = kept(self._store, self._key, row.name, row.spec_hash).request
        if not data_in(request):
            return 'it has no volume or data folder of its own'
        return '; '.join(against_copies(request)) or self._why_not_yet(workload, row) or ('' if self._detector.own_backups() else _NO_BACKUP)

    def _why_not_yet(self, workload, row):
        """Why a stopped Workload gets no copies, or ''."""
        if row.desired_state == RUNNING:
            return ''
        if workload.state == 'created' and LABEL_MOVE not in workload.labels:
            return 'its containers have never run'
        return ''

    def unprotected(self):
        """A Problem for each workload that has had no backup host for a while, or has a volume that no copy includes; and one for a missed write."""
        now = self._clock.monotonic()
        found = [Problem(kinds.NO_BACKUP_HOST, 'application %s gets no copies and no restore points: %s' % (name, _NO_BACKUP), application=name)
                 for name, since in self._alone.items() if now - since >= _ALONE_S]
        found += [missed.problem(self._settings.state_dir)] if (missed := self._sender.missed_write()) else []
        return found + [Problem(kinds.VOLUME_LEFT_OUT, 'failovers and restore points of %s are incomplete: %s' % (each.name, why), application=each.name)
                        for each in self._last_pass.view.managed if (why := self._left_out.get(_with_containers(each)))]

    def flushed_before(self, name, taken_at):
        """The wall-clock millisecond of the flush before a copy. A file with an older time has not changed since that copy."""
        times = [at_ns // 10 ** 6 for slot, at_ns in self._filled.entries().get(name, {}).items() if not slot.endswith(_COMPARED)]
        return max((each for each in times if each <= taken_at), default=taken_at)

    def forget(self, name):
        """Forget when the copies of a workload were filled, because it will not return."""
        self._filled.drop(name)

    def end_pauses(self):
        """End a pause that takes too long, or that a former watcher has left."""
        self._quiescer.end_long_pause()
        if self._quiescer.must_tidy:
            self._jobs.start('tidy', self._tidy)

    def run(self):
        """Start a job for each workload of which a copy is due."""
        self.end_pauses()
        self._one_offs.run()
        if (missed := self._sender.missed_write()) != self._published:
            note_missed_write(self._store, self._host, missed.after, missed.found_at)
            self._published = missed
        if self._quiescer.must_tidy:
            return
        view, backups, now = self._last_pass.view, self._detector.own_backups(), self._clock.monotonic()
        wanted, keys = [], set()
        for workload in view.managed:
            row = view.rows.get(workload.name)
            is_ours = view.statuses.get(workload.name) == OURS and row is not None
            # The reconciler reports why a specification is not stored.
            if is_ours and row.spec_hash and standby_s(workload.labels) and not self._why_not_yet(workload, row):
                self._doubt(row)
                keys.update(self._due_key(row, backup) for backup in backups)
                wanted.extend([(workload, row)] if not row.move else ())
        self._due.retain(keys)
        self._failed_pauses.retain(keys)
        self._alone = {row.name: self._alone.get(row.name, now) for _workload, row in wanted if not backups}
        # A pass that does not know the status of a workload must not end a request.
        self._asked.retain({workload.name for workload in view.managed})
        self._budget.retain({workload.id for workload in view.managed})
        self.period_s = 1.0 if any(self._asked.get(row.name) or standby_s(workload.labels) < SHORT_STANDBY_S for workload, row in wanted) else 5.0
        for notes in (self.taken, self._problems, self._for_stream):
            notes.retain({(row.name, backup.host) for _workload, row in wanted for backup in backups})
        for workload, row in wanted:
            due = [backup for backup in backups if now >= self._due.get(self._due_key(row, backup), now) or self._refreshes.get(row.name) or (
                self._is_due_for_stream((row.name, backup.host), now))]
            if self._recorder.is_shrinking(workload) and not self._asked.get(row.name) or self._is_suspended(row.name):
                continue
            # What a new version has written must not pass for the last data of the former one.
            if due and (row.name not in view.uninspected or self._recorder.knows(workload)):
                self._jobs.start('copy ' + row.name, lambda workload=workload, row=row, due=due: self._copy_to(due, backups, workload, row))

    def _due_key(self, row, backup):
        # The return of this host must end "ringfleet use-copy" at once, not at the next copy.
        own = self._members.of(self._host)
        return row.instance, row.spec_hash, row.revision, row.desired_state, backup.host, own and own.since_at, self._sender.missed_write()

    def _is_due_for_stream(self, key, now):
        return self._streamer.needs_copy(*key) and not self._problems.get(key) and now >= self._for_stream.get(key, now)

    def event(self, event):
        """Take note of an engine's event."""
        self._quiescer.event(event)
        self._one_offs.event(event)

    def _copy_to(self, due, backups, workload, row):
        """Copy the data of a workload to the backups that are due, unless their last copies are new enough."""
        period_s, problems, asked = standby_s(workload.labels), self._problems.all(), self._asked.get(row.name)
        refresh, began = self._refreshes.get(row.name), self._clock.monotonic()
        due = backups if asked or refresh else due
        shipments = [Shipment(backup, wait_s=period_s, is_asked=bool(asked)) for backup in due]
        try:
            request = self._request(workload, row)
            if not (refresh or asked and self.answers.get(row.name) is None):
                due = self._without_resting(due, row, period_s)
                shipments = [each for each in shipments if each.backup in due]
            for each in shipments:
                each.attempt(lambda each: self._plan(each, workload, row, request, 0 if refresh else 1))
            # The others come along, so that one pause serves all. A backup that keeps failing must not cause more copies.
            if any(each.is_open and (row.name, each.backup.host) not in problems for each in shipments):
                more = [Shipment(backup, wait_s=period_s) for backup in backups if backup not in due and (row.name, backup.host) not in problems]
                for each in more:
                    each.attempt(lambda each: self._plan(each, workload, row, request, 0.5))
                shipments.extend(each for each in more if each.is_open)
            if any(each.is_open for each in shipments):
                self.copying.put(row.name, Meter())
                is_routine = all(each.slot in self._filled.entries().get(row.name, {}) for each in shipments)
                self._copy([each for each in shipments if each.is_open], workload, row, request)
                # The first copies fill their folders, and say nothing about the next one.
                if is_routine and not any(each.error for each in shipments):
                    self.took_s.put(row.name, self._clock.monotonic() - began)
        except (RingfleetError, OSError) as exc:
            for each in shipments:
                each.fail(exc)
        finally:
            self.copying.drop(row.name)
        for each in shipments:
            key = self._due_key(row, each.backup)
            self._failed_pauses.put(key, self._failed_pauses.get(key, 0) + each.was_paused if each.error else 0)
            if not each.error:
                self._problems.drop((row.name, each.backup.host))
            elif not self._has_other_cause(row):
                self._problems.put((row.name, each.backup.host), each.problem(row.name))
            self._due.put(key, self._clock.monotonic() + each.next_in_s(self._clock.monotonic() - began, (row.name, each.backup.host) in problems))
        self._note_failure(workload, row, [each.error for each in shipments if each.error])
        if refresh and self._refreshes.get(row.name) is refresh and not all(isinstance(each.error, Interrupted) for each in shipments):
            self._refreshes.drop(row.name)
            refresh.errors = {each.backup.host: each.error for each in shipments}
        if self._asked.get(row.name) != asked:
            self.hurry(row)
            return
        if not shipments:
            return
        has_failed = all(each.error for each in shipments)
        if asked and not (has_failed and self._has_other_cause(row)):
            self.answers.put(row.name, {each.backup.host: each.error for each in shipments})
        if asked and not has_failed:
            # One backup is enough: with one that keeps failing, the other would store a point every minute.
            self._asked.drop(row.name)

    def _without_resting(self, backups, row, period_s):
        """The backups whose copies do not wait until the last pause is paid for. The others are asked again within a minute."""
        now = self._clock.monotonic()
        left_s = self._budget.rests_until(row.instance) - now
        if left_s <= 0 or row.desired_state != RUNNING:
            return backups
        copies = copies_of(self._store, row.name)
        resting = [each for each in backups if not self._is_due_for_stream((row.name, each.host), now)
                   if may_rest(copies, row, each.host, self._clock.wall(), self._failed_pauses.get(self._due_key(row, each), 0))]
        for each in resting:
            self._due.put(self._due_key(row, each), now + min(left_s, period_s, SHORT_STANDBY_S))
        return [each for each in backups if each not in resting]

    def _note_failure(self, workload, row, errors):
        """Record what a failed copy has shown about the pauses of a workload."""
        is_long = self._budget.rests_until(row.instance) > self._clock.monotonic() + standby_s(workload.labels)
        needs_ms = max((round(each.needs_s * 1000) for each in errors if isinstance(each, TooLong)), default=None)

        def change(copies):
            copies = replace(copies, last_changes_ms=needs_ms or copies.last_changes_ms)
            # The copies stay as old as they are, so their greatest age must not fall.
            return copies.paced(workload.labels, max(copies.stretched_s, self._stretched_s(workload))) if is_long and not copies.is_forced else copies

        try:
            if errors and (is_long or needs_ms) and not self._has_other_cause(row):
                change_copies(self._store, row.name, change)
        except StoreError as exc:
            self._log.warning('application %s: its long pause could not be recorded: %s', row.name, exc)

    def _stretched_s(self, workload):
        return self._budget.stretched_s(workload.id, standby_s(workload.labels))

    def _has_other_cause(self, row):
        """Whether a workload was moved or deployed since its row was read, or the ring is out of reach. That ends a copy, and is not its problem."""
        try:
            now = self._store.read(WorkloadRow, row.name)
        except StoreError:
            return True
        return bool(now.move) or (now.owner, now.instance, now.revision) != (row.owner, row.instance, row.revision) or self._is_suspended(row.name)

    def _request(self, workload, row):
        """The creation request of a workload. :raises MoveRefused: its data must not replace the copies, or it has none."""
        copies = copies_of(self._store, row.name)
        spec = kept(self._store, self._key, row.name, row.spec_hash)
        if copies.is_forced and workload.state in UP:
            change_copies(self._store, row.name, lambda found: found.unforced(workload.labels))
        keep_newest(self._store, row.name, BEFORE_DEPLOYMENT, lambda copy: copy.revision < row.revision)
        verdict = self._ledger.settle(row.name, row.instance, self._workloads.inspect(workload.id))
        # A person has deployed other data, or the data is on network storage now. A failover must not return to the copies unasked.
        if copies.hosts and verdict.kind is Kind.FOREIGN and verdict.is_chosen and not verdict.bypassed:
            tried(lambda: self._reject(row, copies.newest))
        self._check(verdict, row.name)
        if against_copies(spec.request):
            raise MoveRefused('; '.join(against_copies(spec.request)))
        if not data_in(spec.request) and not spec.request['shared']:
            raise MoveRefused(_NO_DATA)
        return spec.request

    def _doubt(self, row):
        """Once after this host has missed a write: keep failovers from the copies that may lack one, and have all their folders compared.

        Returns the MissedWrite, or None.
        """
        missed = self._sender.missed_write()
        if missed and self._filled.entries().get(row.name, {}).get(_DOUBTED) != missed.found_at:
            change_copies(self._store, row.name, StandbyCopies.doubted)
            self._filled.put(row.name, {_DOUBTED: missed.found_at})
        return missed

    def _reject(self, seen, copy):
        """Let no failover start a StandbyCopy unasked. :param seen: the WorkloadRow of the containers that have other data."""
        row = self._store.read(WorkloadRow, seen.name)
        if (row.owner, row.instance, row.move) == (self._host, seen.instance, '') and copy.revision >= row.data_since:
            self._store.swap(row, revised(row, True))
            self._last_pass.dirty = True

    def _check(self, verdict, name):
        """Returns a data.verdict.Verdict that is right. :raises MoveRefused: it is not."""
        if not verdict.is_right:
            keep_newest(self._store, name, LAST_COPY)
            raise WrongData(verdict, name)
        return verdict

    def _plan(self, shipment, workload, row, request, periods):
        """Close a Shipment that is not needed. :param periods: the age from which a copy is replaced."""
        key = (row.name, shipment.backup.host)
        if not data_in(request):
            shipment.is_open = False
            return
        copies = copies_of(self._store, row.name)
        last = shipment.last = copies.hosts.get(shipment.backup.host)
        shipment.deletions = copies.deletions
        began, offset, before = self._clock.wall(), offset_ms(self._clock), self._offsets.get(key)
        # After somebody has set the clock, the times of files do not tell what has changed.
        same_clock = before is not None and abs(offset - before) < STEP_MS
        if self._streamer.needs_copy(*key):
            self._for_stream.put(key, self._clock.monotonic() + max(
                _FOR_STREAM_S, _FOR_STREAM_TIMES * self.took_s.get(row.name, 0), period_for(last.pause_ms if last else 0)))
            return
        is_good = last is not None and not (last.is_superseded or last.is_changed or shipment.is_asked)
        if is_good and (last.instance, last.spec_hash, last.revision) == (row.instance, row.spec_hash, row.revision) and last.taken_at <= began:
            age_s = (began - last.taken_at) / 1000.0
            # A restart has forgotten why a later pause failed, and may have brought the remedy. So only that of this copy counts.
            old_s = periods * max(shipment.wait_s, min(copies.stretched_s, period_for(last.pause_ms)))
            # The final state of a stopped workload is copied at once.
            if age_s < old_s and row.desired_state == RUNNING:
                # Made before this watcher started.
                shipment.is_open, shipment.wait_s = False, old_s - age_s
                return
            slot = '%s/%d' % (shipment.backup.host, last.slot)
            if self._must_compare(row, slot):
                return
            self._workloads.data.flush()
            # The command may write what the workload has only in its memory.
            has_command = any(LABEL_STANDBY_BEFORE in each.labels and each.state in UP for each in workload.containers)
            containers = self._workloads.inspect(workload.id)
            since_ns = min(self._filled.entries().get(row.name, {}).get(slot, _EVER_NS), last.taken_at * 10 ** 6)
            if same_clock and not has_command and not self._sender.changed(copied_data(request), containers, since_ns):
                self._record(workload, row, shipment,
                             replace(last, taken_at=began, pause_ms=0, idle=idle_at_copy(containers, (*row.stopped, *row.finished)),
                                     failed=row.failed, saved_at=self._quiescer.saved_at(containers, data_in(request))), 0)
                self._offsets.put(key, offset)
                shipment.is_open = False

    def _copy(self, shipments, workload, row, request):
        """Make the copies. An error of one backup closes only its Shipment."""
        missed, containers, offset = self._doubt(row), self._workloads.inspect(workload.id), offset_ms(self._clock)
        data = [each for _number, each in copied_data(request)]
        expected = self._workloads.data.size(data, containers)
        if not copies_of(self._store, row.name).hosts:
            self._ledger.observer.restores.accept(row.name)
        verdict = self._check(self._ledger.check_content(row.name, row.instance, containers, expected), row.name)
        # Before the first write, at which the backups keep the last copy of the former version.
        active_since = self._recorder.position(row.name, verdict.identity).get('active_since')
        project = self._project(request)
        change_copies(self._store, row.name, lambda copies: replace(copies, size=expected + self._size(project)))
        self._to_all(shipments, lambda each: self._copy_project(each.backup, row, project))
        with self._quiescer.commands(containers), self._quiescer.snapshots(row.name) as take_snapshots:
            saved_at = self._quiescer.saved_at(containers, data, asks=any(each.is_asked for each in shipments))
            since_ns = self._copy_while_running(shipments, row, request, containers, expected, missed)
            if not any(each.is_open for each in shipments):
                return
            with self._pause_gate.closed(row.name), self._pausing:
                position, now = self._recorder.position(row.name, verdict.identity), self._store.read(WorkloadRow, row.name)
                is_deployed = {each.id for each in self._workloads.find(workload.id).containers} != {each.id for each in workload.containers}
                is_deployed |= position.get('active_since') != active_since or self._is_suspended(row.name)
                if self._ending or is_deployed or (now.owner, now.instance, now.spec_hash, now.revision, now.move) != (
                        row.owner, row.instance, row.spec_hash, row.revision, ''):
                    raise Interrupted('the watcher is restarting' if self._ending else 'the application was changed meanwhile')
                must_flush = any(map(self._records.has_late_times, self._sender.changed(copied_data(request), containers, 0).values()))
                if abs(offset_ms(self._clock) - offset) >= STEP_MS:
                    since_ns = 0
                paused_at = self._clock.monotonic()
                for each in shipments:
                    each.was_paused = each.is_open
                with self._quiescer.paused(workload.id, data) as (check, agents):
                    taken_at = self._clock.wall()
                    # It waits for the writes of all neighbours. On most disks, the flush of the last round suffices to find writes through mmap.
                    if must_flush:
                        self._workloads.data.flush()
                    changed = self._sender.changed(copied_data(request), containers, since_ns)
                    streams = self._streamer.at_pause(row.name)
                    snapshots = take_snapshots(changed)
                    rest = {number: path for number, path in changed.items() if number not in snapshots}

                    def send(each):
                        self._send_paused(each.backup, row, rest, since_ns)
                        # For each one, so that a slow backup does not cost the other its copy.
                        check()

                    self._to_all(shipments, send)
                    pause_ms = round((self._clock.monotonic() - paused_at) * 1000)
            if rest:
                self._to_all(shipments, lambda each: self._sender.sync(each.backup, row.instance))
            self._to_all(shipments, lambda each: self._sender.send(each.backup, row.instance, snapshots, since_ns, originals=changed))
            last_changes_ms = round((self._clock.monotonic() - paused_at) * 1000)
        done = [each for each in shipments if each.is_open]
        if not done:
            return
        stored = self._store.read(WorkloadRow, row.name).spec_hash
        if stored != row.spec_hash and copied_data(kept(self._store, self._key, row.name, stored).request) != copied_data(request):
            # The backups find each part by its number in the stored specification.
            self._filled.drop(row.name)
            raise Interrupted('the application was changed meanwhile')
        # Not the time of the pause: a mapped page that was dirty then can change without a new time.
        self._note_filled(row, {each.slot: since_ns or _EVER_NS for each in done}, missed)
        # The data may have grown during the copy.
        size = self._workloads.data.size(data, containers)
        is_followed, obstacle = self._sender.way(self._sender.changed(copied_data(request), containers, 0).values())
        # It may also have been emptied. Until it is recorded, the new copy does not replace the last one.
        verdict = self._check(self._ledger.check_content(row.name, row.instance, containers, size), row.name)
        generation = self._ledger.advance(row.name)
        if not generation:
            raise MoveRefused('another host has taken it over')
        copy = StandbyCopy(0, 0, row.instance, row.spec_hash, taken_at, size, pause_ms, verdict.identity, verdict.history, revision=row.revision,
                           generation=generation, host_names=host_names(request, containers),
                           idle=idle_at_copy(containers, (*row.stopped, *row.finished)), failed=row.failed, position=position,
                           streams=streams, saved_at=saved_at, agents=agents,
                           way=BLOCKS if is_followed else SNAPSHOT if snapshots and not rest else FILES, obstacle=obstacle if rest or not snapshots else '')
        for each in done:
            each.attempt(lambda each: self._record(workload, row, each,
                                                   replace(copy, slot=next_slot(each.last), is_asked=each.is_asked and self.is_asked(row.name)),
                                                   last_changes_ms))
            if each.is_open:
                self._offsets.put((row.name, each.backup.host), offset)
        if any(each.is_open for each in done):
            self._ledger.observer.note_content(row.name)

    def _send_paused(self, backup, row, paths, since_ns):
        try:
            self._sender.send(backup, row.instance, paths, since_ns, limit_s=self._settings.standby_pause_s, is_paused=True, syncs_later=True)
        except TransferTimeout as exc:
            raise TooLong(self._quiescer.too_long(), self._settings.standby_pause_s) from exc

    def _to_all(self, shipments, step):
        """Call ``step`` for all open Shipments at the same time."""
        self._for_each(lambda each: each.attempt(step), [each for each in shipments if each.is_open])

    def _project(self, request):
        """[(number, Data)] of a large project folder. A move does not copy a larger one either."""
        found = [(number, each) for number, each in project_data(request) if self._records.kind(each.path) != MISSING]
        return found if self._size(found) <= LARGEST_PROJECT else []

    def _size(self, project):
        return sum(self._records.disk_usage(each.path) for _number, each in project)

    def _copy_project(self, backup, row, project):
        """The data must not wait for its project folder: without that, the workload can start, but no image can be built."""
        try:
            for whole in (False, True):
                for number, each in project:
                    self._sender.send_project(backup, row.instance, number, each, whole)
        except EngineError as exc:
            self._log.info('application %s: its project folder was not copied to %s: %s', row.name, backup.host, exc)

    def _copy_while_running(self, shipments, row, request, containers, size, missed):
        """Copy the data until little is left for the pause. Returns when the last round began, in nanoseconds since the epoch."""
        # When each folder received its last copy, if that is known.
        doubted = {each.slot: _EVER_NS for each in shipments if self._must_compare(row, each.slot)}
        filled, sender = {**self._filled.entries().get(row.name, {}), **doubted}, self._sender

        done = {}

        def note(shipment, count):
            # Later rounds send only what has changed, and must not take the bar back.
            done[shipment.slot] = max(count, done.get(shipment.slot, 0))
            self.copying.put(row.name, Meter(size, min(done.get(each.slot, 0) for each in shipments if each.is_open)))

        def send(since_ns):
            changed, sent = sender.changed(copied_data(request), containers, since_ns), [0]
            self._to_all(shipments, lambda each: sent.append(sender.send(each.backup, row.instance, changed, since_ns or filled.get(each.slot, 0),
                                                                         progress=lambda count: note(each, count))))
            return max(sent)

        began_ns, last_s = sender.converge(FOR_A_COPY, send)
        compared = [each.slot for each in shipments if each.is_open and each.slot in doubted]
        # With its time, because a power cut before the copy is complete may leave right times on wrong bytes.
        self._note_filled(row, {**dict.fromkeys(compared, began_ns), **{slot + _COMPARED: True for slot in compared}}, missed)
        return self._trial.after(shipments, row, lambda since_ns: sender.changed(copied_data(request), containers, since_ns), began_ns, last_s)

    def _must_compare(self, row, slot):
        """Whether an older version may have damaged the folder "backup/slot", and a comparison of all contents would now heal it."""
        return slot + _COMPARED not in self._filled.entries().get(row.name, {})

    def _note_filled(self, row, entries, missed):
        """:param missed: the result of ``_doubt`` when the copy began."""
        if self._sender.missed_write() != missed:
            raise Interrupted('this host has missed a write meanwhile')
        if entries:
            self._filled.put(row.name, {**self._filled.entries().get(row.name, {}), **entries})

    def _record(self, workload, row, shipment, copy, last_changes_ms):
        """Record the complete copy of a Shipment."""
        host = shipment.backup.host

        def change(copies):
            now = self._store.read(WorkloadRow, row.name)
            if (now.owner, now.instance) != (self._host, row.instance):
                raise MoveRefused('another host has taken it over')
            if (copies.hosts.get(host), copies.deletions) != (shipment.last, shipment.deletions):
                raise Interrupted('its last copy was changed, or is to become a restore point')
            number = 1 + max((each.number for each in copies.hosts.values()), default=0)
            copies = replace(copies, hosts={**copies.hosts, host: replace(copy, number=number)}, last_changes_ms=last_changes_ms)
            return copies.paced(workload.labels, self._stretched_s(workload) if copy.pause_ms else 0)

        # This copy may have what a one-off container has written.
        self._one_offs.decide(row.name)
        change_copies(self._store, row.name, change)
        self.taken.put((row.name, host), copy.taken_at)
        self._streamer.note_copy(row.name, host, copy)

    def _tidy(self):
        with self._pausing:
            self._quiescer.tidy()

    def end(self):
        """Pause no workload any more. Returns when none is paused."""
        with self._pausing:
            self._ending = True

    # -- old copies -------------------------------------------------------------------------------------------------

    def clean(self):
        """Forget the copies of workloads without the label. Their folders stay until a person deletes them (data/api.py).

        Forget the copies on this host that are gone, for example with its disk, so that they are made again.
        """
        view, known, me = self._last_pass.view, all_copies(self._store), self._host
        for name, copies in known.items():
            if me in copies.hosts and self._records.kind(folder_of(self._engine, name, copies.hosts[me].slot)) == MISSING:
                self._log.warning('application %s: the copy of its data on this host is gone', name)
                change_copies(self._store, name, lambda found, gone=copies.hosts[me]: found.without(me) if found.hosts.get(me) == gone else found)
        for workload in view.managed:
            # The label may have been on a service that is missing.
            is_clear = workload.name not in view.unstored and workload.name not in view.uninspected
            if workload.name in known and view.statuses.get(workload.name) == OURS and is_clear and not standby_s(workload.labels):
                change_copies(self._store, workload.name, lambda _copies: StandbyCopies())
        self.changed.check(known)
        self._find_left_out(view)

    def _find_left_out(self, view):
        """A one-off container may fill a volume at any time, and leaves no trace in the specification."""
        found = {}
        for each in view.managed:
            project = each.labels.get(LABEL_PROJECT)
            if project == each.name and view.statuses.get(each.name) == OURS and self._workloads.data.unmounted.names(project):
                # A person has removed it just now.
                with suppress(NoSuchContainer, NoSuchVolume):
                    found[_with_containers(each)] = '; '.join(self._workloads.left_behind(self._workloads.inspect(each.id)))
        self._left_out = found


def _with_containers(workload):
    return workload.name, frozenset(each.id for each in workload.containers)
