# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Adds the large mounted code of a version (workloads/code.py) to the files of a restore."""

from __future__ import annotations

import posixpath
from collections.abc import Callable, Collection
from dataclasses import replace

from ...cluster.spec_store import Spec
from ...data.history.catalogue import History
from ...data.history.fetch import Fetcher
from ...data.history.manifest import files_in
from ...data.history.points import image_key
from ...data.history.restic import IMAGE_FILE
from ...data.standby.folders import name_of
from ...data.version import mounted_by
from ...errors import HistoryError
from ...lib.files.folders import parents
from ...operations.steps import Steps
from ...workloads.code import CODE, SPARED, Code, Request, stored_in
from ...workloads.data import VOLUME, as_written, data_in
from ...workloads.file_versions import is_below
from ...workloads.host_files import FILE, FOLDER, HostFiles
from .former_files import FilePlan, is_inside

_REMEDY = 'Check the former code out there, and deploy it.'


class FormerCode:
    """Raises FilesError, and as the engine does."""

    def __init__(self, code: Code, fetcher: Fetcher, files: HostFiles) -> None:
        self._code = code
        self._fetcher = fetcher
        self._files = files

    def gather(self, plan: FilePlan, spec: Spec, present: Spec | None, folder: str,
               history: Callable[[], History], is_rollback: bool = False) -> Steps[FilePlan]:
        """Let the folder of a point have the code of a version.

        :param is_rollback: a person has asked for the version. Otherwise code that is too large to
            be stored is only named, and the point's own serves if no repository has it.
        :raises HistoryError: the version would get the code of another one.
        """
        request, now, files = spec.request, present.request if present else {}, self._files
        for data in (each for each in as_written(request, now)
                     if each.path in request.get(CODE, ())):
            path, part = data.path, posixpath.join(folder, name_of(data))
            spared = self._code.spared_now(path, request, now)
            if is_below(path, spared) or not (is_rollback or path in stored_in(request)):
                continue
            is_here, has_part = files.kind(path) == FILE or files.children(path), files.exists(part)
            if is_here and not has_part and path not in self._code.changed(request):
                plan = replace(plan, code=(*plan.code, path))
                continue
            # A "git pull" may have come before the copy.
            is_right = has_part and (self._has_code(part, path, request) or not (
                is_rollback or _key_of(path, request) in history().places))
            former = part if is_right else (
                yield from self._fetch(path, request, folder, history()))
            if not has_part or is_here and data.read_only:
                plan = self._planned(plan, path, former, folder, spared,
                                     with_keys=has_part and not is_rollback)
            elif not is_right:
                # All of the folder comes from the copy.
                self._overwrite(part, former, *self._compare(path, former, part, spared))
        # It has outgrown the size of configuration since.
        for path in mounted_by(spec).intersection(now.get(CODE, ())) - set(request.get(CODE, ())):
            former = files_in(folder) + files.real(path)
            if any(is_below(each, (path,)) or is_below(path, (each,)) for each in request['paths']):
                if path in stored_in(now) and files.exists(former):
                    own = {each.path for each in data_in(request) if each.kind != VOLUME}
                    plan = self._planned(plan, path, former, folder,
                                         own | self._code.spared_now(path, request, now))
                elif is_rollback:
                    raise _unavailable(path, now)
        return plan

    def _has_code(self, root: str, path: str, request: Request) -> bool:
        found = self._code.digest_in(root, path, request.get(SPARED, ()))
        return bool(found == request[CODE][path])

    def _fetch(self, path: str, request: Request, folder: str, history: History) -> Steps[str]:
        """Returns where the former code of a path is."""
        key = _key_of(path, request)
        if key not in history.places:
            raise _unavailable(path, request)
        size, inside = history.image_sizes.get(key, 0), '%s %s' % (folder, key)
        self._fetcher.check_room(2 * size)
        yield from self._fetcher.bring(key, size, history.places[key], inside,
                                       'the code in %s' % path)
        self._files.create_empty(inside + '/code', FOLDER)
        self._files.untar(posixpath.join(inside, IMAGE_FILE), inside + '/code')
        root = posixpath.join(inside, 'code', posixpath.basename(path))
        if not self._has_code(root, path, request):
            raise HistoryError('The stored code of %s is not that of its version' % path, _REMEDY)
        return root

    def _compare(self, path: str, former: str, present: str, spared: Collection[str],
                 with_keys: bool = False) -> tuple[list[str], list[str]]:
        """As Code.names: what differs in the former code, and the files that it lacks."""
        names, digest = self._code.names, self._files.whole_digest
        changed = {name for name in names(former, path, spared)
                   if digest(former + name) != digest(present + name)}
        # Without data, a key returns only beside code that returns, as a library's certificates.
        missing = {name for name in names(former, path, spared, with_keys=True)
                   if not self._files.exists(present + name)}
        returning = set(map(posixpath.dirname, changed & missing))
        changed.update(name for name in missing
                       if with_keys or posixpath.dirname(name) in returning)
        ways = parents([each for each in spared if self._files.exists(each)])
        if way := min(ways.intersection(path + name for name in changed - missing), default=''):
            raise HistoryError('%s has data, and was no folder in that version' % way, _REMEDY)
        return sorted(changed), [name for name in names(present, path, spared, with_folders=False)
                                 if not self._files.exists(former + name)]

    def _overwrite(self, part: str, former: str, changed: list[str], added: list[str]) -> None:
        for name in added:
            self._files.delete(part + name)
        # A folder comes before its files, and takes them along.
        for name in (each for each in changed if self._files.exists(former + each)):
            self._files.delete(part + name)
            self._files.rename(former + name, part + name)

    def _planned(self, plan: FilePlan, path: str, former: str, folder: str,
                 spared: Collection[str], with_keys: bool = False) -> FilePlan:
        real, root = self._files.real(path), files_in(folder)
        if not is_inside(self._files, real, root):
            raise HistoryError('A link on the way to %s has changed since that version' % path,
                               'Set the link back.')
        changed, added = self._compare(path, former, real, spared, with_keys)
        if former != root + real:
            self._files.delete(root + real)
            self._files.rename(former, root + real)
        places = {real + name for name in changed}
        return replace(plan, wanted=plan.wanted | places, exact=plan.exact | places,
                       added=plan.added | {real + name for name in added},
                       mounted=(*plan.mounted, real), code=(*plan.code, path))


def _key_of(path: str, request: Request) -> str:
    return image_key(path, [stored_in(request).get(path, '')])


def _unavailable(path: str, request: Request) -> HistoryError:
    text = 'The code in %s has changed since that version, and ' % path
    if path in stored_in(request):
        return HistoryError(text + 'no repository has it', _REMEDY)
    return HistoryError(text + 'is not stored: it is larger than 1 GiB, or a symbolic link',
                        _REMEDY + ' To leave it as it is, use "ringfleet restore --to POINT".')
