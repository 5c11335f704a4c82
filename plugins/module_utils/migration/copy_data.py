# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Copies the data of a workload to the target of its move, which accepts only that.

The note of the source in the record of the move shows the progress on every member.
"""
from __future__ import annotations

import contextlib
from dataclasses import replace
from functools import partial

from ..cluster.spec_store import kept
from ..engine.layer import NEVER
from ..errors import EngineError, MoveRefused, NotMovable, RingfleetError, StoreError
from ..files.changes import QUICK
from ..files.record import Record
from ..lib.notes import Notes
from ..model import WorkloadRow
from ..names import LABEL_PROJECT
from ..workloads import layers
from ..workloads.data import LAYER, LOG, data_in, moved_with, project_in
from ..workloads.host_files import FILE, MISSING
from ..workloads.local_data import overlap
from . import state_machine
from .request import plan_of
from .standby_data import BUILD_FILES, arriving_path, is_copied, now_ns, project_data

# Begin of the text that shows the progress.
PROGRESS = '%s: ' % state_machine.COPYING
# Names of the records of ArrivingData.
_ARRIVALS, _RECREATED = 'arrivals', 'recreated'
_EVERY_S = 5.0
_UNITS = ('bytes', 'KB', 'MB', 'GB', 'TB')
LARGEST_PROJECT = 1 << 30


def size_text(count):
    """A number of bytes with its unit, such as ``1.5 GB``."""
    unit = 0
    while count >= 1000 and unit < len(_UNITS) - 1:
        count, unit = count / 1000.0, unit + 1
    return '%.*f %s' % (1 if unit and count < 100 else 0, count, _UNITS[unit])


def progress_text(done, total, seconds):
    """What is done, at which rate, and the time that is left.

    :param done, total: bytes. :param seconds: since the begin.
    """
    rate = done / seconds if seconds > 0 else 0.0
    left_s = max(0, total - done) / rate if rate else 0.0
    return PROGRESS + '%s of %s, %s/s%s' % (size_text(done), size_text(max(done, total)), size_text(rate), ', %d s left' % left_s if left_s >= 1 else '')


def path_of_data(parts, source, ident, number):
    """The path on this host into which the host ``source`` may copy the data with this number, for the move ``ident``.

    For a standby copy, ``ident`` is the id of the workload on its host instead.

    :raises MoveRefused: the move does not wait for data from that host. Nothing may be written any more after the source has recorded its last copy.
    """
    if '-' not in ident:
        return arriving_path(parts, source, ident, number)
    move = parts.store.move(ident)
    plan = plan_of(move) if move is not None else None
    row = parts.store.read(WorkloadRow, plan.name) if plan is not None else None
    if row is not None and state_machine.committed(plan, row) and move.source_step not in state_machine.SOURCE_ENDS:
        request = kept(parts.store, parts.key, plan.name, plan.spec_hash).request
        if (plan.source, row.owner) == (source, parts.host) and number >= len(moved_with(request)):
            return _project_path(parts, plan, request, number - len(moved_with(request)))
    is_open = row is not None and state_machine.claimed(plan, row) and not state_machine.committed(plan, row)
    waits = is_open and move.target_step == state_machine.CREATED and move.source_step != state_machine.STOPPED
    if not waits or (plan.source, plan.target) != (source, parts.host):
        raise MoveRefused('Move %s does not wait for data from %s' % (ident, source))
    data = moved_with(kept(parts.store, parts.key, plan.name, plan.spec_hash).request)
    if number >= len(data):
        raise MoveRefused('Move %s has no data with the number %d' % (ident, number))
    path = data[number].on_host(parts.workloads.inspect(move.instance))
    if not path:
        raise MoveRefused('The Docker engine of %s does not show where it keeps the %s of a container' % (parts.host, data[number].kind))
    return path


def replaceable_project(parts, request):
    """The paths of a large project folder that may replace what is on this host: nothing, or what left with the project and has not changed since.

    Ask before the workload is created, which writes its small files there.
    """
    records, known = parts.records, parts.workloads.data.projects.entries()

    def is_older(path):
        return path in known and not records.changed_since(path, known[path]['at_ns'])

    return [each.path for each in project_in(request) if records.kind(each.path) == MISSING or records.is_remembered(each.path) or is_older(each.path)]


def expect_project(parts, ident, paths):
    """Let the source of a move replace these paths on this host."""
    for path in paths:
        parts.workloads.data.projects.put(path, {'move': ident, 'at_ns': parts.clock.wall() * 10 ** 6})


def _project_path(parts, plan, request, number):
    """The path of a part of a large project folder, which follows after the move. :raises MoveRefused: it must not be written."""
    found = project_in(request)
    if number >= len(found):
        raise MoveRefused('Project %s has no folder with the number %d' % (plan.name, number))
    if parts.workloads.data.projects.entries().get(found[number].path, {}).get('move') != plan.id:
        raise MoveRefused('%s on %s has other content' % (found[number].path, parts.host))
    if parts.free_disk() < parts.settings.disk_reserve + LARGEST_PROJECT:
        raise MoveRefused('the disk of %s is nearly full' % parts.host)
    parts.records.create_empty(found[number].path, found[number].kind)
    return found[number].path


def check_project(parts, request, containers):
    """:param containers: the inspected containers of a workload. :raises NotMovable: it needs its folder, and a move would leave that behind."""
    def is_built(container):
        # Compose gives the images that it builds the label of their project.
        labels = (parts.workloads.used_images.known(container).get('Config') or {}).get('Labels') or {}
        return labels.get(LABEL_PROJECT) == request['name']

    folders = project_in(request)
    if folders and any(map(is_built, containers)) and sum(parts.records.disk_usage(each.path) for each in folders) > LARGEST_PROJECT:
        raise NotMovable('Workload %s cannot move: its images are built from its folder, which has more than %s' % (
            request['name'], size_text(LARGEST_PROJECT)), 'Take what the build does not need out of the folder.')


class ArrivingData:
    """Notices what happens to data while it arrives on this host: a container or a person uses it, or a disk is mounted over it.

    The last copy would not undo such changes, because it skips what has not changed on the source.

    :param parts: migration.context.Context.
    """

    def __init__(self, parts):
        self._parts = parts
        # {id of a move: (name of its workload, a call that returns LocalData.runs, its first answer)}, and {the same: True} after a start
        self._watched, self._used = Notes(), Notes()
        # {id of a move: True} after the start of a container that was removed before its mounts were known
        self._suspected = Notes()
        # {id of a move: {path: nanosecond since the epoch at which its last transfer ended}}
        self._arrivals = Record(parts.records, _ARRIVALS)
        # {id of a move: True}
        self._recreated = Record(parts.records, _RECREATED)

    def prepare_recreation(self, plan, request):
        """The copy of a move has vanished after the commit. :raises EngineError: its data has vanished too."""
        lost = self._parts.workloads.data.lost(plan.name, data_in(request))
        if lost:
            raise EngineError('The copy vanished, and a new one would not get its data back: %s' % '; '.join(lost))
        if plan.data:
            self._recreated.put(plan.id, True)

    def is_recreated(self, plan):
        """Whether a former copy of a move may have changed the data. Then the workload must not return to the older data of its source."""
        return plan.id in self._recreated.entries()

    def note_arrival(self, ident, path):
        """A transfer of a move into a path has ended."""
        if path in self._parts.workloads.data.places.paths():
            known, real = self._arrivals.entries().get(ident, {}), self._parts.records.real
            # The transfer has also changed data that is around this one, or inside it.
            nested = [each for each in known if overlap(real(each), real(path))]
            self._arrivals.put(ident, {**known, **dict.fromkeys([path, *nested], now_ns(self._parts))})

    def checked(self, plan, row, move, copy):
        """The Copy of a move. It counts as having run if another container has started with its data."""
        if state_machine.committed(plan, row) or not plan.data or move.target_step != state_machine.CREATED or copy.state != 'created':
            self._watched.drop(move.id)
        elif self._watched.get(move.id) is None and (is_copied(plan) or plan.source_lives):
            parts = self._parts
            data, containers = data_in(kept(parts.store, parts.key, plan.name, plan.spec_hash).request), parts.workloads.inspect(copy.id)
            runs = partial(parts.workloads.data.runs, data, containers, with_readers=False)
            self._watched.put(move.id, (plan.name, runs, runs()))
        elif move.source_step == state_machine.STOPPED:
            self._compare(move.id)
        return replace(copy, ran=True) if self.is_recreated(plan) or self._used.get(move.id) and not state_machine.committed(plan, row) else copy

    def check_places(self, plan, action, copy):
        """:raises EngineError: an Action would commit or start a Copy whose data is gone, replaced or changed since it arrived."""
        if action.name in (state_machine.COMMIT, state_machine.START) and plan.data and not copy.ran:
            found = self._parts.workloads.data.places.damaged(plan.name, copy.id)
            arrivals = self._arrivals.entries().get(plan.id, {}) if action.name == state_machine.COMMIT and not found else {}
            # The workload is down meanwhile. Search large folders completely only after a suspicious start.
            most = None if self._suspected.get(plan.id) else QUICK
            for path, at_ns in arrivals.items():
                if self._parts.records.changed_here_since(path, at_ns, most):
                    # What was written there must not be deleted as an unused copy.
                    self._used.put(plan.id, True)
                    found.append('something has changed %s since it was copied' % path)
            if found:
                raise EngineError('on %s, %s' % (self._parts.host, '; '.join(found)))

    def is_waiting(self):
        """Whether data is arriving."""
        return bool(self._watched.all())

    def started(self, container, labels):
        """Check a started container immediately, because "docker run --rm" removes it soon. :param container: its id."""
        for ident, (name, _runs, _before) in self._watched.all().items():
            if labels.get(LABEL_PROJECT) == name:
                self._used.put(ident, True)
            try:
                self._compare(ident)
                self._parts.engine.inspect(container)
            except RingfleetError:
                self._suspected.put(ident, True)

    def _compare(self, ident):
        _name, runs, before = self._watched.get(ident, ('', dict, {}))
        if any(started != before.get(name, (False, NEVER))[1] for name, (_is_up, started) in runs().items()):
            self._used.put(ident, True)

    def forget(self, ident):
        """A move has ended."""
        for notes in (self._watched, self._used, self._suspected, self._arrivals, self._recreated):
            notes.drop(ident)


class DataCopier:
    """Copies the data of the workloads that leave this host.

    :param parts: migration.context.Context.
    """

    def __init__(self, parts):
        self._parts = parts

    def has_data(self, plan):
        """Whether a workload has data now. If it starts on the target first, nothing copies that."""
        workloads = self._parts.workloads
        return any(each.id == plan.instance for each in workloads.list()) and bool(workloads.mounts(workloads.inspect(plan.instance)).data)

    def changed_since(self, plan, request, at_ns):
        """The first path whose data has changed since a time in nanoseconds since the epoch, or ''.

        The workload is stopped, but a container that was removed since may have written.
        """
        containers = self._parts.workloads.inspect(plan.instance)
        paths = [each.on_host(containers) for each in data_in(request) if not each.read_only]
        return next((path for path in paths if path and self._parts.records.changed_since(path, at_ns)), '')

    def keep_uncopied(self, plan):
        """Put aside what the containers of a version that was replaced have in their writable layers. Returns why they must not be removed, or ''."""
        return layers.keep(self._parts.workloads, plan.instance) if plan.replacement else ''

    def copy(self, plan, request, since_ns=0):
        """Copy everything that moves with a workload to its target. Returns the number of bytes that were sent.

        :param request: the creation request of the workload. :param since_ns: when the last copy began, 0 if there was none. What has not changed since
            then is skipped, and the content of files that have is compared even if they look equal.
        :raises EngineError: the copy failed, or the data is not in its place.
        """
        # An unmounted disk looks like data without any change, and the target would start with that.
        self._parts.workloads.data.check_places(plan.name, plan.instance)
        parts, done, began = self._parts, 0, self._parts.clock.monotonic()
        target, containers = parts.host_row(plan.target), parts.workloads.inspect(plan.instance)
        sent, noted = 0, began
        for number, each in enumerate(moved_with(request)):
            if plan.replacement and each.kind in (LAYER, LOG):
                # Those of another version do not belong into the new containers.
                continue
            path, latest = each.on_host(containers), 0
            if not path or not parts.workloads.data.has_changed(each, path, since_ns):
                continue

            def progress(count):
                nonlocal latest, noted
                latest, now = count, parts.clock.monotonic()
                if now - noted >= _EVERY_S:
                    noted = now
                    # The copy goes on if the ring is out of reach for a moment.
                    with contextlib.suppress(StoreError):
                        parts.store.put_move(plan.id, source_note=progress_text(done + latest, plan.data_size, now - began))

            sent += parts.transfer.copy(target, plan.id, number, path, since_ns, progress)
            done += latest
        self._parts.workloads.data.check_places(plan.name, plan.instance)
        return sent

    def copy_project(self, plan):
        """Copy a project folder that is too large for the ring, once the workload runs on its target. Returns why it could not be copied, or ''."""
        parts = self._parts
        if not is_copied(plan) or plan.replacement:
            # A version that was deployed on the target has its own folder there.
            return ''
        try:
            request = kept(parts.store, parts.key, plan.name, plan.spec_hash).request
            numbered = project_data(request)
            if sum(parts.records.disk_usage(each.path) for _number, each in numbered) > LARGEST_PROJECT:
                raise EngineError('it has more than %s' % size_text(LARGEST_PROJECT))
            for number, each in numbered:
                if each.kind != FILE:
                    parts.transfer.copy(parts.host_row(plan.target), plan.id, number, each.path, without=BUILD_FILES)
            for number, each in numbered:
                at_ns = parts.clock.wall() * 10 ** 6
                parts.transfer.copy(parts.host_row(plan.target), plan.id, number, each.path)
                # Only now, because an incomplete copy must not replace this folder when the project returns.
                parts.workloads.data.projects.put(each.path, {'move': '', 'at_ns': at_ns})
        except StoreError:
            raise
        except RingfleetError as exc:
            return 'the project folder was not copied, so no image can be built on %s: %s' % (plan.target, exc)
        return ''
