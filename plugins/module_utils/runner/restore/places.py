# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plans the renames by which restored files and data take the place of the present ones.

All that is large is brought to its disk while the application runs, so the stop is short. Nothing
is deleted or overwritten.
"""

from __future__ import annotations

import posixpath
from collections.abc import Collection, Mapping, Sequence
from dataclasses import replace

from ...cluster.spec_store import Spec
from ...data.history.manifest import files_in, packed_paths
from ...data.standby.folders import name_of
from ...data.standby.received import copied_data
from ...data.transfer.ssh import SshTransfer
from ...data.version import mounted_by
from ...engine.interface import Engine, Inspected
from ...errors import FilesError, HistoryError
from ...lib.files.folders import parents
from ...names import LABEL_MOVE, UP, is_one_off
from ...workloads.code import CODE, SPARED
from ...workloads.data import LAYER, VOLUME, Data, as_written, data_in, layer_of, project_in
from ...workloads.file_versions import hidden, is_below
from ...workloads.host_files import FILE, FOLDER, MISSING, HostFiles
from ...workloads.local_data import LocalData, volume_names
from .former_files import FilePlan, is_inside
from .journal import Journal, Restore

_MOST_NAMED = 10


class Places:
    """Methods raise FilesError, and as the engine does."""

    def __init__(self, *, engine: Engine, journal: Journal, local: LocalData, records: HostFiles,
                 transfer: SshTransfer) -> None:
        self._engine = engine
        self._journal = journal
        self._local = local
        self._files = records
        self._transfer = transfer

    def prepare(self, entry: Restore, spec: Spec, folder: str, present: Spec | None,
                plan: FilePlan) -> Restore:
        """Bring the restored data and files beside their places, and plan the renames of files.

        :param folder: has the point. :raises HistoryError: the application would lack data.
        """
        files, suffix, sources = self._files, entry.id[:12], {}
        now = present.request if present else {}
        # Nobody has seen a container write there, so it may be code.
        untouched = [each for each in now.get(SPARED, ()) if is_below(each, plan.code)
                     if not is_below(each, self._local.written.by_containers())
                     if files.kind(each) == FILE or files.children(each)]
        # The point has no volume of a profile that was still empty.
        had = {each.volume for each in data_in(spec.request)}
        untouched += [each.volume for each in (data_in(now) if now and entry.with_data else ())
                      if each.is_unmounted and each.volume not in had]
        for each in as_written(spec.request, now):
            path = posixpath.join(folder, name_of(each))
            if each.read_only and each.path in plan.code or (
                    entry.parts and name_of(each) not in entry.parts):
                continue
            if not entry.with_data:
                self._check_present(each, present)
                is_code = each.read_only or each.path in spec.request.get(CODE, ())
                if is_code and each.path not in plan.code:
                    untouched.append(each.volume or each.path)
            elif files.kind(path) == MISSING:
                raise HistoryError('point %s lacks %s' % (entry.point, each))
            # What containers only read may belong to others.
            elif each.read_only and self._has_content(each):
                untouched.append(each.volume or each.path)
            else:
                sources[name_of(each)] = (path, self._known_place(each))
        is_whole = entry.with_data and not entry.parts
        for each in self._written_since(spec, present) if is_whole and present else ():
            path = files.real(files_in(folder)) + each.path
            # As a whole: an old database must not meet a new log. A link may lead to real files.
            if files.exists(path) and all(files.real(one) == one for one in (path, each.path)):
                sources[name_of(each)] = (path, each.path)
            else:
                untouched.append(each.path)
        wanted = self._files_to_write(spec, folder, plan)
        near = {path: self._beside(place, 'new' + suffix) for path, place in (
            *sources.values(), *((path, place) for place, path in wanted.items())) if place}
        leaving = {place for place in wanted if files.kind(place) == FILE or place in plan.exact}
        leaving |= {path for path in plan.added if leaving.isdisjoint(parents([path]))}
        for place in filter(files.exists, leaving):
            self._check_way(place, files_in(folder))
        kept = {place: self._kept_at(place, plan, suffix) for place in sorted(leaving)
                if files.exists(place)}
        entry = self._journal.put(replace(
            entry, near=tuple(near.values()), kept=_named(kept.values(), suffix),
            untouched=() if entry.parts else tuple(untouched),
            sources={part: near.get(path, path) for part, (path, _place) in sources.items()},
            renames=(*kept.items(), *((near[path], place) for place, path in wanted.items()))))
        for path, new in near.items():
            self._bring(path, new)
        self._local.flush()
        return entry

    def _has_content(self, data: Data) -> bool:
        """Docker creates an empty folder for a mount that is missing."""
        place = self._local.exists(data) and self._known_place(data)
        return bool(place and (self._files.kind(place) == FILE or self._files.children(place)))

    def _written_since(self, spec: Spec, present: Spec) -> list[Data]:
        """The present data that was still configuration in a point."""
        return [each for each in data_in(present.request)
                if each.kind != VOLUME and not each.read_only and each.path in mounted_by(spec)
                if is_below(each.path, spec.request['paths']) and self._files.exists(each.path)
                if each.path not in present.request.get(CODE, ())]

    def remains(self, spec: Spec) -> dict[str, str]:
        """{name of a part: its path} of the data that "docker compose down" has left, if that is
        all of it.
        """
        found = {name_of(each): self._local.exists(each) and self._known_place(each)
                 for each in data_in(spec.request)}
        return {part: self._files.real(path) for part, path in found.items()} if all(
            found.values()) else {}

    def _check_present(self, data: Data, present: Spec | None) -> None:
        is_anonymous = data.kind == VOLUME and not data.volume
        if not (present is not None and data in data_in(present.request) if is_anonymous
                else data.is_unmounted or self._local.exists(data)):
            raise HistoryError('this host does not have %s, which that version uses' % data,
                               'Go back with its data, for example by "rollback --with-data"')

    def _check_way(self, path: str, root: str) -> None:
        """A newer link may lead into another release, or to the files of another application."""
        folder = posixpath.dirname(path)
        real = self._files.real(folder)
        if real != folder and not self._files.exists(root + real):
            raise HistoryError('a link now leads from %s to %s, which that version did not use'
                               % (folder, real), 'Set the link back, or rename %s' % path)

    def _kept_at(self, path: str, plan: FilePlan, suffix: str) -> str:
        """Where a file is put aside: beside it, or beside the mounted folder that it is in."""
        files = self._files
        folder = min((each for each in plan.mounted if is_below(path, (each,))), default=path)
        if folder == path:
            return hidden(path, suffix)
        new = self._beside(files.real(folder), suffix)
        for name in path[len(folder) + 1:].split('/'):
            files.create_empty(new, FOLDER)
            files.copy_permissions(folder, new)
            new, folder = posixpath.join(new, name), posixpath.join(folder, name)
        return new

    def _files_to_write(self, spec: Spec, folder: str, plan: FilePlan) -> dict[str, str]:
        """{place: path in the point} of the files that are missing, and of those that differ from
        the version. Others stay as they are: a certificate may have been renewed.
        """
        files, root = self._files, files_in(folder)
        packed = packed_paths(files, spec)
        # A missing folder returns as a whole, because its mode may protect its files.
        above = {path for path in parents(plan.wanted) if is_below(path, packed)}
        wanted = {path: root + path for path in (*packed, *above, *plan.wanted)
                  if is_inside(files, path, root) if not files.exists(path) or (
                      path in plan.exact and files.whole_digest(path) != files.whole_digest(
                          root + path))}
        wanted.update(
            (each.path, posixpath.join(folder, name_of(each))) for each in project_in(spec.request)
            if files.kind(each.path) != FILE and not files.children(each.path))
        found: dict[str, str] = {}
        for place, path in sorted(wanted.items()):
            outer = min(found.keys() & parents([place]), default='')
            if not outer and files.exists(path):
                found[place] = path
            elif outer and not files.exists(found[outer] + place[len(outer):]):
                files.rename(path, found[outer] + place[len(outer):])
        subfolders = above.intersection(found).difference(packed)
        for path in plan.stay_deleted.difference(packed):
            if is_below(path, subfolders) and is_inside(files, path, root):
                files.delete(root + path)
        return found

    def _known_place(self, data: Data) -> str:
        """The path of Data; '' for a volume that Docker has yet to create."""
        if data.kind != VOLUME:
            return str(self._files.real(data.path))
        return str(self._local.folder_of(data.volume)) if self._local.exists(data) else ''

    def _beside(self, path: str, suffix: str) -> str:
        """A hidden name on the disk of a path."""
        return hidden(path + '/data' if self._files.is_mount_point(path) else path, suffix)

    def _bring(self, path: str, new: str) -> None:
        try:
            self._files.rename(path, new)
        except FilesError as exc:
            # It is on another disk, to which the application still writes.
            room = self._files.room(posixpath.dirname(new))
            if room is not None and room.free - room.total // 20 < self._files.disk_usage(path):
                raise HistoryError('the disk of %s has no room for the restored data beside the '
                                   'present data' % posixpath.dirname(new)) from exc
            self._files.duplicate(path, new)

    def plan_data(self, entry: Restore, spec: Spec, new: Sequence[Inspected],
                  old: Sequence[Inspected]) -> Restore:
        """Add the renames of the data. :param old: the former containers, under their own names.

        :raises HistoryError: another container uses a place.
        """
        files = self._files
        before = {each: files.real(each.on_host(old)) for each in self._local.sort(old).data}
        places = {each: files.real(each.on_host(new)) for each in data_in(spec.request)}
        parts = {name_of(each): place for each, place in (*before.items(), *places.items())}
        # New containers get new anonymous volumes.
        carried = {place: before[each] for each, place in places.items()
                   if entry.parts or not entry.with_data if name_of(each) not in entry.sources
                   if before.get(each, place) != place and not each.volume}
        arriving = {**carried, **{place: entry.sources[part] for part, place in parts.items()
                                  if part in entry.sources}}
        # An anonymous volume that no container has any more would go with the next prune.
        orphans = {path for each, path in before.items() if each.kind == VOLUME and not each.volume
                   if path not in (*places.values(), *arriving.values())}
        leaving = sorted(path for path in {*arriving, *orphans} if files.kind(path) != MISSING)
        self._check_unused([*leaving, *arriving.values()], {each['Id'] for each in (*new, *old)})
        names = {files.real(path): name
                 for path, name in volume_names([*before, *places], [*old, *new]).items()}
        volumes = {path: self._engine.volume(names[path]) for path in leaving
                   if path in names and not files.is_mount_point(path)}
        aside = {path: self._local.aside.new_path(path, volumes.get(path), entry.id)
                 for path in leaving}
        former = {name_of(each): path for each, path in before.items()} if old else entry.former
        return replace(
            entry, aside=aside, volumes=volumes,
            vacated=tuple(sorted(orphans.union(carried.values()))),
            former={part: aside.get(path, path) for part, path in former.items()
                    if not entry.parts},
            renames=(*entry.renames, *aside.items(),
                     *((path, place) for place, path in arriving.items())))

    def _check_unused(self, paths: Sequence[str], own: set[str]) -> None:
        """A container that only reads, such as that of a backup program, is no obstacle."""
        for other in self._engine.containers():
            counts = other.id not in own and (other.state in UP or not is_one_off(other.labels))
            for path in paths if counts else ():
                if self._local.mounts(other, path) and self._local.may_write(other, path):
                    raise HistoryError('container %s also uses %s' % (other.name, path),
                                       'Remove that container, or let it mount the data read-only.')

    def readers(self, entry: Restore) -> list[str]:
        """The running containers of others that still have the data which a restore put aside."""
        return sorted(each.name for each in self._engine.containers()
                      if each.state in UP and each.labels.get(LABEL_MOVE) != entry.id
                      if any(self._local.mounts(each, path) for path in entry.aside))

    def fill_layers(self, spec: Spec, folder: str, containers: Sequence[Inspected],
                    names: Mapping[str, str] | None = None) -> None:
        """Give containers that have never run what the point has of their writable layers.

        :param names: {container in the point: its name here}, if they differ.
        """
        for _number, each in copied_data(spec.request):
            path = posixpath.join(folder, name_of(each))
            if each.kind == LAYER and self._files.children(path):
                here = replace(each, container=(names or {}).get(each.container, each.container))
                if layer := here.on_host(containers):
                    self._transfer.copy_back(path, layer)

    def carry_layers(self, old: Sequence[Inspected], new: Sequence[Inspected]) -> None:
        """Give containers that have never run the writable layers of those with their names."""
        layers = {each['Name']: layer_of(each) for each in old}
        for each in new:
            if layers.get(each['Name']) and layer_of(each):
                self._transfer.copy_back(layers[each['Name']], layer_of(each))


def _named(kept: Collection[str], suffix: str) -> tuple[str, ...]:
    """The files that were put aside; if they are many, the hidden folders that have them."""
    return tuple(kept) if len(kept) <= _MOST_NAMED else tuple(sorted(
        {''.join(path.partition(suffix)[:2]) for path in kept}))
