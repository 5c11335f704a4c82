# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Data that waits to become a restore point. Nothing writes to its folder meanwhile.

A point is read from a standby copy, whose folder receives the copy after the next. If that comes
first, the folder is renamed, and a duplicate takes its place. restic goes on in the renamed one.
The copy waits for that duplicate, so large data is read from a mirror instead.
"""

from __future__ import annotations

import contextlib
import posixpath
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field, replace
from logging import Logger

from ...cluster.spec_store import Spec, kept
from ...cluster.standby_copies import StandbyCopies, StandbyCopy, copies_of
from ...engine.history_label import policy_in_force
from ...engine.interface import Engine
from ...engine.labels import standby_s
from ...errors import HistoryError, RingfleetError, StoreError
from ...lib.files.record import Record
from ...lib.workers import Lock
from ...model import WorkloadRow
from ...names import DRILL
from ...store.interface import Store
from ...workloads.host_files import FOLDER, MISSING, HostFiles
from ..standby.folders import folder_of
from ..transfer.ssh import SshTransfer
from .manifest import described
from .mirrors import Mirrors, needs_mirror
from .points import BEFORE_RUN, MANUAL, PERIODIC, Point, new_id, streams_text

_RECORD = 'history-holds'
# While no point can be stored, each deployment would otherwise keep one more copy.
_MOST = 3


@dataclass(frozen=True)
class Hold:
    """``folder`` has the data, named as in a standby copy. ``is_own``: it goes with the Hold."""

    point: Point
    spec_hash: str
    idle: tuple[str, ...]
    folder: str
    is_own: bool = False
    # Those of this data. The stored specification has those of the newest containers.
    host_names: dict[str, str] = field(default_factory=dict)
    needs_mirror: bool = False


def point_id(name: str, copy: StandbyCopy, why: str) -> str:
    """The id of the point of a standby copy. It stays while the data does not change."""
    return new_id(name, copy.instance + copy.position.get('branch', ''),
                  copy.generation or copy.taken_at, why)


def point_of(name: str, copy: StandbyCopy, why: str) -> Point:
    """The point of a standby copy, without what follows from its specification."""
    return Point.from_dict({
        **copy.position, 'id': point_id(name, copy, why), 'name': name, 'why': why,
        'taken_at': copy.taken_at, 'size': copy.size, 'streams': streams_text(copy.streams),
        'failed': '+'.join(copy.failed), 'generation': copy.generation if copy.position else 0})


class Holds:
    """Any thread may call. Methods raise FilesError, and as store and engine do.

    :param is_wanted: whether the point with an id can be stored, and has not been.
    :param spare: returns the bytes that neither copies nor failovers need.
    """

    def __init__(self, *, engine: Engine, host: str, is_wanted: Callable[[str], bool], key: bytes,
                 log: Logger, mirrors: Mirrors, new_lock: Callable[[], Lock], records: HostFiles,
                 spare: Callable[[], int], store: Store, transfer: SshTransfer) -> None:
        self._engine = engine
        self._host = host
        self._is_wanted = is_wanted
        self._key = key
        self._new_lock = new_lock
        self._locks: dict[str, Lock] = {}
        self._log = log
        self._files = records
        self._spare = spare
        self._store = store
        self._transfer = transfer
        self._record = Record(records, _RECORD)
        self._mirrors = mirrors
        # {application: id of its hourly point, which a copy may overtake until it is in the mirror}
        self._yielding: dict[str, str] = {}
        # {application: the last specification that was read}
        self._specs: dict[str, Spec] = {}
        # Ids of the points that were given up.
        self._skipped: set[str] = set()
        # {application: the last point that was given up}
        self.lost: dict[str, Point] = {}

    def all(self) -> list[Hold]:
        """All, oldest first."""
        found = [Hold(Point.from_dict(each['point']), each['spec_hash'], tuple(each['idle']),
                      each['folder'], each['is_own'], each.get('host_names', {}),
                      each.get('needs_mirror', False))
                 for each in self._record.entries().values()]
        return sorted(found, key=lambda each: each.point.taken_at)

    def add(self, hold: Hold) -> None:
        """Add or replace a Hold."""
        self._record.put(hold.point.id, {**vars(hold), 'point': hold.point.to_dict()})

    def notice(self, name: str, copies: StandbyCopies) -> None:
        """Hold the copy on this host if a person has asked for it, or if it is the last one of its
        version, of its data, or before a one-off container.
        """
        copy = copies.hosts.get(self._host)
        if copy is None:
            return
        if copy.is_asked:
            self.take(name, copy, MANUAL)
        if copy.kept_for:
            self.take(name, copy, copy.kept_for)
        for marks, at in copy.runs.items():
            point = point_of(name, copy, BEFORE_RUN)
            self._take(replace(point, id=new_id(point.id, marks, at), ran_with=marks, ran_at=at),
                       copy)

    def take(self, name: str, copy: StandbyCopy, why: str,
             is_due: Callable[[Point], bool] = bool) -> None:
        """Hold a standby copy on this host, unless its point exists or is not wanted."""
        self._take(point_of(name, copy, why), copy, is_due)

    def _take(self, point: Point, copy: StandbyCopy,
              is_due: Callable[[Point], bool] = bool) -> None:
        name, ident = point.name, point.id
        if ident in self._skipped or ident in self._record.entries() or not self._is_wanted(ident):
            return
        if copy.is_changed or self.is_off(name, copy):
            return
        folder = folder_of(self._engine, name, copy.slot)
        point = described(point, self._key, self._spec(name, copy))
        if is_due(point):
            row = self._store.read(WorkloadRow, name) or WorkloadRow(name)
            self._add_if_complete(
                Hold(replace(point, host=row.owner), copy.spec_hash,
                     row.stopped if copy.idle is None else copy.idle, folder,
                     host_names=copy.host_names, needs_mirror=self._needs_mirror(name, copy)), copy)

    def _needs_mirror(self, name: str, copy: StandbyCopy) -> bool:
        return needs_mirror(copy.size, standby_s(self._spec(name, copy).labels))

    def is_off(self, name: str, copy: StandbyCopy) -> bool:
        """Whether the application of a copy wants no history."""
        return name == DRILL or not policy_in_force(self._spec(name, copy).labels)

    def _spec(self, name: str, copy: StandbyCopy) -> Spec:
        found = self._specs.get(name)
        if found is None or found.digest != copy.spec_hash:
            spec = kept(self._store, self._key, name, copy.spec_hash)
            # The files may have a megabyte.
            found = self._specs[name] = replace(spec, request=dict(spec.request, files=''))
        return found

    def _add_if_complete(self, hold: Hold, copy: StandbyCopy) -> None:
        # With the lock, each later write to the folder finds the Hold.
        with self._lock(hold.point.name):
            now = copies_of(self._store, hold.point.name).hosts.get(self._host)
            if now is not None and (now.slot, now.generation) == (copy.slot, copy.generation):
                self.add(hold)
                if hold.needs_mirror and hold.point.why == PERIODIC:
                    self._yielding[hold.point.name] = hold.point.id

    def before_write(self, name: str, copies: StandbyCopies, folder: str) -> None:
        """A standby copy is about to be written into a folder. It goes first if room is short."""
        self._notice_if_possible(name, copies)
        with self._lock(name):
            for each in self._in(folder) if self._mirrors.can_catch_up(name) else ():
                if self._yielding.get(name) == each.point.id:
                    # It is still due, and so is taken from the newer copy.
                    self._drop(each.point.id)
        if self._in(folder):
            # An update of the mirror that is under way ends sooner than a duplicate.
            with self._lock(name + ' mirror'):
                pass
        with self._lock(name):
            held = self._in(folder)
            own = [each for each in self.all() if each.is_own and each.point.name == name]
            if (held or own) and self._spare() < max((each.point.size for each in held), default=0):
                self._give_up([*held, *own])
            elif held:
                self._give_up(own[:1 - _MOST])
                self._set_aside(held, folder)

    def unless_held(self, name: str, copies: StandbyCopies, folder: str,
                    take: Callable[[], bool]) -> bool:
        """Return the result of ``take``, or False if a point waits for a standby folder."""
        self._notice_if_possible(name, copies)
        with self._lock(name):
            return not self._in(folder) and take()

    def _in(self, folder: str) -> list[Hold]:
        return [each for each in self.all() if each.folder == folder]

    def prepare(self, hold: Hold) -> bool:
        """Move large data into its mirror, if that is possible. Slow. Call it before ``entered``.

        Returns False if a copy has overtaken the point.
        """
        name = hold.point.name
        if not hold.needs_mirror:
            return True
        with self._lock(name + ' mirror'):
            try:
                if source := self._begin_mirror(hold.point):
                    self._mirrors.update(name, source)
                    self._move_to_mirror(hold.point, source)
            except (RingfleetError, OSError) as exc:
                # Files vanish while a copy is written. Otherwise restic reads the copy itself.
                if self._folder_of(hold.point.id):
                    self._log.warning('application %s: its mirror has failed: %s', name, exc)
            with self._lock(name):
                is_held = bool(self._folder_of(hold.point.id))
                self._mirrors.release(name, not is_held)
                if self._yielding.get(name) == hold.point.id:
                    del self._yielding[name]
        return is_held

    def _begin_mirror(self, point: Point) -> str:
        """The folder of a point if the mirror can take its data, or ''."""
        with self._lock(point.name):
            entry = self._record.entries().get(point.id)
            if entry is None or entry['is_own'] or self._in(self._mirrors.folder(point.name)):
                return ''
            return str(entry['folder']) if self._mirrors.reserve(point.name, point.size) else ''

    def _move_to_mirror(self, point: Point, source: str) -> None:
        with self._lock(point.name):
            # Nothing has written to a folder that is still held.
            for each in self._in(source) if self._folder_of(point.id) == source else ():
                self.add(replace(each, folder=self._mirrors.folder(point.name), is_own=True))

    def _folder_of(self, ident: str) -> str:
        return str(self._record.entries().get(ident, {}).get('folder', ''))

    def tidy(self, name: str, copy: StandbyCopy | None) -> None:
        """Delete the mirror of an application unless it is in use, or worth its room.

        :param copy: the application's standby copy on this host.
        """
        if self._mirrors.exists(name) and (
                copy is None or self._mirrors.is_in_the_way() or self.is_off(name, copy) or (
                    not self._needs_mirror(name, copy))):
            with self._lock(name):
                if not self._in(self._mirrors.folder(name)):
                    self._mirrors.delete(name)

    def make_room(self, name: str) -> None:
        """Give up the points in a mirror if its space is needed. They would block all others."""
        with self._lock(name):
            if self._mirrors.is_in_the_way():
                self._give_up(self._in(self._mirrors.folder(name)))

    def _notice_if_possible(self, name: str, copies: StandbyCopies) -> None:
        try:
            self.notice(name, copies)
        except StoreError:
            raise
        except RingfleetError as exc:
            self._log.warning('application %s: its copy cannot become a point: %s', name, exc)

    def _set_aside(self, held: list[Hold], folder: str) -> None:
        new = posixpath.join(posixpath.dirname(folder), 'held %s' % held[0].point.id)
        # First, so that after a crash no Hold names a folder that may be written to.
        for each in held:
            self.add(replace(each, folder=new, is_own=True))
        if self._files.kind(folder) != MISSING:
            self._files.rename(folder, new)
            # Otherwise the next copy would send all the data again.
            self._files.create_empty(folder, FOLDER)
            self._transfer.copy_back(new, folder)

    def _give_up(self, holds: list[Hold]) -> None:
        for each in holds:
            self._skipped.add(each.point.id)
            if each.point.why != PERIODIC:
                self.lost[each.point.name] = each.point
            self._drop(each.point.id)

    @contextlib.contextmanager
    def entered(self, point: Point) -> Iterator[str]:
        """The folder of a Hold, which keeps its name while the context is open.

        :raises HistoryError: the Hold was given up, or its folder is gone.
        """
        with self._lock(point.name):
            folder = self._folder_of(point.id)
            if not folder or self._files.kind(folder) == MISSING:
                self._drop(point.id)
                raise HistoryError('its data had to make room')
            yield folder

    def drop(self, point: Point) -> None:
        """End the Hold of a point."""
        with self._lock(point.name):
            self._drop(point.id)

    def drop_all(self, name: str) -> None:
        """End the Holds of an application, also one that restic is reading."""
        with self._lock(name):
            for each in self.all():
                if each.point.name == name:
                    self._drop(each.point.id)

    def _lock(self, name: str) -> Lock:
        """One for each application, because another one may be paused and waiting."""
        return self._locks.setdefault(name, self._new_lock())

    def _drop(self, ident: str) -> None:
        holds = {each.point.id: each for each in self.all()}
        hold = holds.pop(ident, None)
        if hold is not None and hold.is_own and all(
                each.folder != hold.folder for each in holds.values()):
            if hold.folder != self._mirrors.folder(hold.point.name) or (
                    self._mirrors.is_in_the_way()):
                self._delete(hold.folder)
        self._record.drop(ident)

    def _delete(self, folder: str) -> None:
        """After a crash, no Hold may name half of its data."""
        rest = folder + ' deleted'
        self._files.delete(rest)
        if self._files.kind(folder) != MISSING:
            self._files.rename(folder, rest)
            self._files.delete(rest)
