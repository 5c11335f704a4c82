# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Adds the large mounted code of a version (workloads/code.py) to the files of a restore."""

from __future__ import annotations

import posixpath
from collections.abc import Callable
from dataclasses import replace

from ...cluster.spec_store import Spec
from ...data.history.catalogue import History
from ...data.history.fetch import Fetcher
from ...data.history.manifest import files_in
from ...data.history.points import image_key
from ...data.history.restic import IMAGE_FILE
from ...data.standby.received import name_of
from ...data.version import mounted_by
from ...errors import HistoryError
from ...operations.steps import Steps
from ...workloads.code import CODE, SPARED, Code, Request, stored_in
from ...workloads.data import data_in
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
               history: Callable[[], History] | None) -> Steps[FilePlan]:
        """Let the folder of a point have the code of a version.

        :param history: None takes the code from the point itself, as it was beside its data.
        :raises HistoryError: the version would get the code of another one.
        """
        request, files = spec.request, self._files
        for data in (each for each in data_in(request) if each.path in request.get(CODE, ())):
            path, part = data.path, posixpath.join(folder, name_of(data))
            is_here = files.kind(path) == FILE or bool(files.children(path))
            if history is None:
                if is_here and path in stored_in(request):
                    plan = self._planned(plan, request, path, part, folder)
            elif is_here and path in self._code.changed(request):
                former = yield from self._fetch(path, request, folder, history())
                plan = self._planned(plan, request, path, former, folder)
            elif is_here:
                plan = replace(plan, code=(*plan.code, path))
            elif files.exists(part) and not self._has_code(part, path, request):
                # This host gets all of it from a copy, which has the next version's code.
                former = yield from self._fetch(path, request, folder, history())
                self._overwrite(part, former, *self._compare(request, path, former, part))
        # It has outgrown the size of configuration since.
        for path in present.request.get(CODE, ()) if present else ():
            former = files_in(folder) + files.real(path)
            if path in mounted_by(spec) and path not in request.get(CODE, ()) and (
                    is_below(path, request['paths']) and files.exists(former)):
                plan = self._planned(plan, request, path, former, folder)
        return plan

    def _has_code(self, root: str, path: str, request: Request) -> bool:
        found = self._code.digest_in(root, path, request.get(SPARED, ()))
        return bool(found == request[CODE][path])

    def _fetch(self, path: str, request: Request, folder: str, history: History) -> Steps[str]:
        """Returns where the former code of a path is."""
        key = image_key(path, [stored_in(request).get(path, '')])
        if key not in history.places:
            why = 'no repository has it' if path in stored_in(request) else (
                'it has over 1 GiB or is behind a link')
            raise HistoryError(
                'The code in %s has changed since that version, and %s' % (path, why), _REMEDY)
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

    def _compare(self, request: Request, path: str, former: str,
                 present: str) -> tuple[list[str], list[str]]:
        """As Code.names: what differs in the former code, and the files that it lacks."""
        names, digest = self._code.names, self._files.whole_digest
        spared = self._code.spared_now(request, path)
        return ([name for name in names(former, path, spared)
                 if digest(former + name) != digest(present + name)],
                [name for name in names(present, path, spared, with_folders=False)
                 if not self._files.exists(former + name)])

    def _overwrite(self, part: str, former: str, changed: list[str], added: list[str]) -> None:
        for name in added:
            self._files.delete(part + name)
        # A folder comes before its files, and takes them along.
        for name in (each for each in changed if self._files.exists(former + each)):
            self._files.delete(part + name)
            self._files.rename(former + name, part + name)

    def _planned(self, plan: FilePlan, request: Request, path: str, former: str,
                 folder: str) -> FilePlan:
        real, root = self._files.real(path), files_in(folder)
        if not is_inside(self._files, real, root):
            raise HistoryError('A link on the way to %s has changed since that version' % path,
                               'Set the link back.')
        changed, added = self._compare(request, path, former, real)
        if former != root + real:
            self._files.delete(root + real)
            self._files.rename(former, root + real)
        places = {real + name for name in changed}
        return replace(plan, wanted=plan.wanted | places, exact=plan.exact | places,
                       added=plan.added | {real + name for name in added},
                       mounted=(*plan.mounted, real), code=(*plan.code, path))
