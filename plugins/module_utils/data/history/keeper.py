# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes the restore points of this host, and keeps its repository within its limits."""

from __future__ import annotations

import contextlib
import posixpath
from collections.abc import Callable, Iterable, Sequence
from dataclasses import replace
from functools import partial
from logging import Logger

from ...cluster.last_pass import LastPass
from ...cluster.spec_store import Spec, kept, kept_if_any
from ...cluster.standby_copies import all_copies
from ...cluster.streams import Span
from ...engine import images
from ...engine.interface import Engine
from ...errors import EngineUnavailable, HistoryError, RingfleetError, StoreError
from ...lib.backoff import Backoff
from ...lib.clock import Clock
from ...lib.notes import Notes
from ...lib.problems import kinds
from ...lib.problems.problem import Problem
from ...lib.timestamps import time_of
from ...lib.workers import Workers
from ...model import RUNNING
from ...store.interface import Store
from ...workloads.code import LARGEST, REST_S, Code
from ...workloads.host_files import FOLDER, HostFiles
from ..standby.received import ReceivedCopies
from . import manifest, retention
from .access import Access
from .catalogue import History
from .holds import Hold, Holds, point_id
from .points import MANUAL, PERIODIC, REMOVAL, Point, is_due, tags_of
from .restic import Folder, Restic
from .saved_image import checked
from .space import MORE_ROOM, SHORTAGE_S, SHOWN_S, Space
from .timelines import Step, Timelines
from .writer import Writer

# The keys of problems that concern no single application. No application has such a name.
_REPOSITORY, _FULL = ' repository', ' full'
_ATTENTIVE_S, _RETENTION_S = 6.0, 3600.0
# Enough for two more tries after a restart of Docker.
_RESTART_S = 120.0
_NOT_OPENED = Problem(kinds.REPOSITORY_FAILED, 'its repository of restore points cannot be opened')
_NOT_PRUNED = Problem(kinds.REPOSITORY_FAILED, 'its restore points cannot be pruned',
                      subject='prune')


class Keeper:
    """``run`` needs a thread of its own. Requested points, other points and images are stored by
    separate jobs, so that none waits for another. ``room``: as Listing.room.

    :param history: returns the History of the fleet. :param is_read: whether a restore is under
        way on this host. :param spans: as StoredLogs.spans.
    """

    def __init__(self, restic: Restic, *, access: Access, clock: Clock, code: Code, engine: Engine,
                 history: Callable[[], History], holds: Holds, host: str,
                 is_read: Callable[[], bool], key: bytes, last_pass: LastPass, log: Logger,
                 writer: Writer, new_pool: Callable[[str, int], Workers],
                 received: ReceivedCopies, records: HostFiles, spans: Callable[[str], list[Span]],
                 timelines: Timelines, space: Space, store: Store) -> None:
        self._restic = restic
        self._access = access
        self._clock = clock
        self._code = code
        self._engine = engine
        self._history = history
        self._holds = holds
        self._host = host
        self._is_read = is_read
        self._key = key
        self._last_pass = last_pass
        self._log = log
        self._received = received
        self._files = records
        self._timelines = timelines
        self._space = space
        self._spans = spans
        self._store = store
        self.writer = writer
        self.repository = self.writer.repository
        self._requested, self._jobs = new_pool('requested points', 8), new_pool('storing', 2)
        # {application: the Hold that a job is storing}. Its points share the manifest's folder.
        self._storing: dict[str, Hold] = {}
        # The applications whose last Hold was overtaken by a copy. They come first next time.
        self._overtaken: set[str] = set()
        # The keys of the images that a job is storing.
        self._saving: tuple[str, ...] = ()
        self.room: int | None = None
        self._problems = Notes()
        self.keeps_none = False
        self._tries = Backoff(clock.monotonic, 30.0, 900.0)
        # {key of an image that a point lacks: its name, and a Spec that has it}
        self._images: dict[str, tuple[str, Spec]] = {}
        self._retention_at = clock.monotonic() + _RETENTION_S
        self._shrunk_at: float | None = None
        self._short_since: float | None = None
        self._attentive_until = 0.0
        # {application: the wall-clock millisecond up to which its newest point has its data}
        self.newest = Notes()

    def expect_copy(self) -> None:
        """A standby copy is arriving. Look for it more often."""
        self._attentive_until = self._clock.monotonic() + _ATTENTIVE_S

    def period_s(self) -> float:
        """Seconds between two runs. Each one reads the ring if this host has standby copies."""
        is_expected = self._clock.monotonic() < self._attentive_until
        is_new = not (self.repository.is_listed or self.problem())
        return 2.0 if is_expected or is_new else 10.0

    def problem(self) -> str:
        """Why the repository cannot be listed, or ''."""
        return '' if self.repository.is_listed else self.writer.lacks or str(
            self._problems.get(_REPOSITORY, ''))

    def has_failed(self, name: str) -> bool:
        """Whether the last attempt to store a point of an application has failed."""
        return bool(self._problems.get(name))

    def failure(self, name: str) -> str:
        """Why the last point of an application was not stored, or ''."""
        lost = self._holds.lost.get(name)
        points = [*self.repository.points(name), *(each.point for each in self._holds.all())]
        if lost is not None and not any(each.name == name and each.taken_at > lost.taken_at
                                        for each in points):
            return 'it has no room for the point. %s' % MORE_ROOM
        return self.writer.lacks or str(self._problems.get(name, ''))

    def is_storing(self, name: str) -> bool:
        """Whether a point or a version of an application is about to be stored."""
        if any(each.point.name == name for each in self._holds.all()) and not self.has_failed(name):
            return True
        return not self._problems.get(name + ' version') and any(
            each.point.name == name for each in self._timelines.waiting())

    def problems(self) -> list[Problem]:
        """What keeps this host from storing or keeping points."""
        found = list(self._problems.all().values())
        if self.writer.lacks and (self.newest.all() or self._timelines.waiting()):
            found.append(Problem(kinds.REPOSITORY_FAILED,
                                 'it keeps no restore points: %s' % self.writer.lacks,
                                 'Run the playbook ringfleet.core.upgrade, or install restic'))
        if self._shrunk_at is not None and self._clock.monotonic() < self._shrunk_at + SHOWN_S:
            found.append(Problem(kinds.REPOSITORY_FULL,
                                 'restore points were removed early to make room', MORE_ROOM))
        for name, each in sorted(self._holds.lost.copy().items()):
            if self._clock.wall() < each.taken_at + SHOWN_S * 1000:
                text = 'the data of %s from %s did not become a restore point' % (
                    name, time_of(each.taken_at))
                found.append(Problem(kinds.REPOSITORY_FULL, text, MORE_ROOM, name))
        return found

    def run(self) -> None:
        """Do all that is due. Raises as store and engine do."""
        self.writer.lacks = self._restic.problem()
        self.keeps_none = bool(self.writer.lacks) and not self.writer.exists()
        if not self.writer.lacks:
            self._attempt(_REPOSITORY, _NOT_OPENED, self.writer.open)
        self._look_at_copies()
        if self.writer.lacks or not self.repository.is_listed:
            self.room = None
            return
        for hold in self._holds.all():
            if hold.point.why == MANUAL:
                self._requested.start(hold.point.name, partial(self._try_hold, hold))
        is_requested = any(each.point.why == MANUAL and not self.has_failed(each.point.name)
                           for each in self._holds.all())
        with self.writer.alone() as is_alone:
            if is_alone and not is_requested:
                self._attempt(_FULL, _NOT_PRUNED, self._limit)
        for step in self._timelines.waiting():
            name = step.point.name
            failure = Problem(kinds.VERSION_NOT_RECORDED,
                              'the version of %s cannot be recorded' % name, application=name)
            self._attempt(name + ' version', failure, partial(self._store_version, step))
        for line in self._timelines.known.values():
            self._resume_images(line.point)
        if self._holds.all():
            self._jobs.start('points', self._store_holds)
        if self._images:
            self._jobs.start('images', self._store_images)
        self.room = self._space.for_copies()
        self._problems.retain({
            _REPOSITORY, _FULL, *self._images, *self.newest.all(),
            *(each.point.name for each in self._holds.all()),
            *(each.point.name + ' version' for each in self._timelines.waiting())})

    def delete_points(self, name: str) -> None:
        """Remove all points of an application, with their data. Raises HistoryError."""
        with self.writer.alone() as is_alone:
            if not is_alone or self._is_read():
                raise HistoryError('its repository is busy')
            if idents := [each.id for each in self.repository.points(name)]:
                self.repository.remove(idents, is_full=True)
            else:
                # The last prune has failed.
                self._restic.prune(self._access.local(), True)

    def delete_mirrors(self) -> None:
        """Instead of ``run``, on a host that keeps no history."""
        for name in self._received.names():
            self._holds.drop_all(name)
            self._holds.tidy(name, None)

    def _store_holds(self) -> None:
        for hold in sorted(self._holds.all(), key=lambda it: it.point.name not in self._overtaken):
            if hold.point.why != MANUAL:
                self._overtaken.discard(hold.point.name)
                self._try_hold(hold)
                if hold.point.name in self._overtaken:
                    return

    def _try_hold(self, hold: Hold) -> None:
        name = hold.point.name
        if self._storing.setdefault(name, hold) is not hold:
            return
        try:
            # Without the ring, the Hold stays for the next run.
            with contextlib.suppress(StoreError):
                failure = Problem(kinds.POINT_FAILED, 'no restore point of %s can be made' % name,
                                  application=name)
                self._attempt(name, failure, partial(self._store_hold, hold))
        finally:
            del self._storing[name]

    def _store_images(self) -> None:
        self._saving = tuple(self._images)
        for key in self._saving:
            image = self._images[key][0]
            failure = Problem(kinds.POINT_FAILED, subject=image,
                              text='image %s cannot be stored with its restore points' % image)
            self._attempt(key, failure, partial(self._store_image, key))
        self._saving = ()

    def coming(self) -> set[str]:
        """The keys of the points and images that this host is about to store."""
        return {*self._saving, *(each.point.id for each in self._holds.all()
                                 if not self.has_failed(each.point.name))}

    def _attempt(self, key: str, failure: Problem, step: Callable[[], None]) -> None:
        if not self._tries.ready(key):
            return
        try:
            step()
        except StoreError:
            raise
        except RingfleetError as exc:
            self._tries.failed(key)
            grace_s = _RESTART_S if isinstance(exc, EngineUnavailable) else 0.0
            self._problems.put(key, replace(failure, text='%s: %s' % (failure, exc.message),
                                            remedy=exc.remedy, grace_s=grace_s))
            self._log.warning('%s: %s', failure, exc)
        else:
            self._tries.forget(key)
            self._problems.drop(key)

    # -- the repository ---------------------------------------------------------------------------

    def _limit(self) -> None:
        """Remove the points that have expired, and more if the repository is too large."""
        stored, now = self.repository.points(), self._clock.monotonic()
        if not stored or self._is_read():
            return
        if now >= self._retention_at:
            history = self._history()
            # A host that does not answer may be the only one to know a rule.
            if history.is_complete:
                self.repository.remove(
                    retention.expired(stored, history.points, self._clock.wall()))
            self._retention_at = now + _RETENTION_S
        while (excess := self._excess()) > 0:
            if not self.writer.is_compact:
                # While this fails, removing points would free nothing.
                self._restic.prune(self._access.local(), True)
                self.writer.is_compact = True
                continue
            points = retention.evicted(self.repository.points(), self.repository.sizes(), excess)
            if not points:
                return
            self._log.warning('%d restore points are removed to make room', len(points))
            self._shrunk_at, self.writer.is_compact = now, False
            self.repository.remove(points, is_full=True)
            self.writer.is_compact = True

    def _excess(self) -> int:
        """The bytes by which the repository must shrink. A shortage of the disk counts only if it
        lasts, and if giving up points can end it.
        """
        used, now = self._space.used(), self._clock.monotonic()
        lacking = -self._space.spare() - self._space.mirrors()
        over = used - self._space.limit()
        # The default limit follows the free room, which a build or a restore takes for a while.
        is_short = lacking > 0 or over > 0 and not self._space.is_fixed
        self._short_since = (self._short_since or now) if is_short else None
        if now - (self._short_since or now) < SHORTAGE_S:
            return over if self._space.is_fixed else 0
        return max(over, lacking if lacking < used else 0)

    # -- points -----------------------------------------------------------------------------------

    def _look_at_copies(self) -> None:
        """Hold the standby copies that are to become points."""
        names = self._received.names()
        is_needed = names or self._space.used() > self._space.share()
        known = all_copies(self._store) if is_needed else {}
        here = {name: copies for name, copies in known.items() if self._host in copies.hosts}
        own = {each.name for each in self._last_pass.view.managed}
        self._space.copies = {name: known[name] for name in known if name in here or name in own}
        for name in names:
            self._holds.tidy(name, here[name].hosts[self._host] if name in here else None)
        for name, copies in here.items():
            copy, stored = copies.hosts[self._host], self.repository.points(name)
            self._holds.notice(name, copies)
            is_held = any(each.point.name == name for each in self._holds.all())
            is_outdated = bool(copy.kept_for) or copy.is_superseded
            if self.repository.is_listed and not (is_held or is_outdated or copy.is_asked):
                self._holds.take(name, copy, PERIODIC, partial(
                    is_due, stored=stored, now=self._clock.wall(),
                    spans=self._spans(name) if copy.streams else ()))
            row = self._last_pass.view.rows.get(name)
            should_run = row is not None and row.owner and row.desired_state == RUNNING
            if self._holds.is_off(name, copy) or not should_run or (
                    copy.generation < copies.newest.generation):
                self.newest.drop(name)
            elif any(self.repository.has(point_id(name, copy, why))
                     for why in (PERIODIC, MANUAL, copy.kept_for)):
                self.newest.put(name, copy.taken_at)
            else:
                times = [each.taken_at for each in stored if each.has_data]
                self.newest.put(name, times[-1] if times else self.newest.get(name, copy.taken_at))
        self.newest.retain(here)

    def _store_hold(self, hold: Hold) -> None:
        point, folder = hold.point, partial(self._holds.entered, hold.point)
        try:
            if not self.repository.has(point.id):
                spec = kept(self._store, self._key, point.name, hold.spec_hash)
                spec = replace(spec, host_names=hold.host_names or spec.host_names)
                if not self._holds.prepare(hold):
                    self._overtaken.add(point.name)
                    return
                self._store_point(point, spec, hold.idle, folder)
        except HistoryError:
            if point.why == PERIODIC:
                # The next attempt takes a newer copy.
                self._holds.drop(point)
            elif self._clock.wall() > point.taken_at + SHORTAGE_S * 1000 and (
                    self._space.spare() < point.size):
                self._holds.make_room(point.name)
            raise
        self._holds.drop(point)

    def _store_version(self, step: Step) -> None:
        point, folder = step.point, _fixed(self._access.folder('version', 'empty'))
        if point.why == REMOVAL:
            # Older versions take a point with a release for one that can be restored.
            self._store_point(replace(point, release='', images=()), None, (), folder)
        # The specification is gone after the loss of the ring.
        elif (spec := kept_if_any(self._store, self._key, point.name, point.spec_hash)) and (
                not self.repository.has(point.id)):
            self._store_point(point, spec, step.idle, folder)
        self._timelines.done(step)

    def _store_point(self, point: Point, spec: Spec | None, idle: Sequence[str],
                     folder: Folder) -> None:
        with folder() as path:
            self._files.create_empty(path, FOLDER)
            parent = posixpath.dirname(path)
            names = [posixpath.basename(each) for each in self._files.children(path)]

        def backup(tags: dict[str, str]) -> None:
            if spec is not None:
                manifest.write(self._files, parent, spec, idle, point)
            else:
                self._files.write_private(posixpath.join(parent, manifest.FOLDER, 'removed'), '')
            self._restic.backup(self._access.local(), folder, [*names, '../' + manifest.FOLDER],
                                {**tags, **tags_of(point)}, point.taken_at)
            # Raises if a standby copy has taken the folder meanwhile.
            with folder():
                pass

        sizes = self.repository.sizes()
        before = [sizes.get(each.id, 0) for each in self.repository.points(point.name)
                  if each.has_data]
        try:
            self.writer.write(min(point.size, 2 * before[-1]) if before else point.size, backup)
        finally:
            self._files.delete(posixpath.join(parent, manifest.FOLDER))
        self._log.info('application %s: stored the point %s (%s)', point.name, point.id, point.why)
        if spec is not None:
            self._want_images(spec)

    def _resume_images(self, point: Point) -> None:
        """A watcher may have ended between a version and its images."""
        if self.repository.has(point.id) and not all(
                key in self._images or self.repository.has(key) for key in point.images) and (
                spec := kept_if_any(self._store, self._key, point.name, point.spec_hash)):
            self._want_images(spec)

    def _want_images(self, spec: Spec) -> None:
        self._images.update((key, (name, spec))
                            for key, name in manifest.stored_apart(spec).items())

    def _store_image(self, key: str) -> None:
        name, spec = self._images[key]
        needing = [each for each in self.repository.points() if key in each.images]
        if needing and not self.repository.has(key):
            if image := spec.images.get(name):
                if not images.ref_of(self._engine, name, image.id, image.layers):
                    # A backup host gets the image a little later, or never.
                    return
                ref = images.saved_as(self._engine, name, image.to_dict(), with_name=False)
                self._write_image(key, image.size, lambda: checked(self._engine.save(ref)))
            # Only the application's host has its code, until the next "git pull".
            elif any(each.host == self._host for each in needing) and self._files.exists(name) and (
                    name not in self._code.changed(spec.request, REST_S)):
                self._write_image(key, min(LARGEST, self._files.disk_usage(name)),
                                  partial(self._code.packed, name, spec.request))
        del self._images[key]

    def _write_image(self, key: str, size: int, chunks: Callable[[], Iterable[bytes]]) -> None:
        self.writer.write(size // 2, lambda tags: self._restic.backup_image(
            self._access.local(), chunks(), {**tags, 'image': key}))


def _fixed(path: str) -> Folder:
    return lambda: contextlib.nullcontext(path)
