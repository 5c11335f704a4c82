# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Brings the configuration files of a Compose project to the host where it runs, before a command
of Compose creates containers there. Data and placeholders never leave their host.
"""

from __future__ import annotations

import base64
import posixpath
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import asdict, replace
from fnmatch import fnmatchcase
from typing import Any

from ...data.sender import LARGEST_PROJECT
from ...data.transfer.ssh import SshTransfer
from ...errors import FilesError, NoSuchContainer, NotPermitted
from ...lib.compose_file import parse
from ...lib.files.source_digest import IGNORED
from ...model import HostRow
from ...names import LABEL_CONFIG_FILES, LABEL_WORKING_DIR, application_of, check_workload_name
from ...rpc.registry import method
from ...settings import Settings
from ...workloads.data import written_paths
from ...workloads.file_versions import is_below, is_rewritten, is_settings
from ...workloads.host_files import FOLDER, LARGE, LIMIT, HostFiles
from ...workloads.local_data import overlap
from ...workloads.mounts import is_wide, project_files, without
from ...workloads.workloads import Workloads
from .merge import Merged, merge
from .sources import is_ignored

# Largest size of a mounted folder, in bytes. All of it is read at each deployment.
_LARGEST = 100 << 20
INSIST = 'With RINGFLEET_OVERWRITE=1, it deploys the files of this host all the same.'


class ProjectFiles:
    """The project folders of this host. :param taken_back: Standing.taken_back of a project."""

    def __init__(self, *, host: str, new_id: Callable[[], str], records: HostFiles,
                 settings: Settings, transfer: SshTransfer, workloads: Workloads,
                 taken_back: Callable[[str], Mapping[str, Sequence[str]]]) -> None:
        self._taken_back = taken_back
        self._host = host
        self._new_id = new_id
        self._settings = settings
        self._transfer = transfer
        self._workloads = workloads
        self._files = records

    # -- on the host where Compose runs -----------------------------------------------------------

    def send(self, row: HostRow, name: str, folder: str, named: list[str], used: list[str],
             check: bool, *, may_undo: bool, has_replicas: bool,
             overwrites: bool, contexts: Sequence[str]) -> dict[str, Any]:
        """Bring the files of a project to another host. Returns Merged as a dictionary, and what
        stays here with changes: ``large``, paths that are too large, and ``data``, paths to which
        containers write there.

        :param named: the Compose files. :param used: what the project mounts of its host.
        :param check: only compare. :param may_undo: the Compose files here may be the older ones.
        :param has_replicas: their hosts may keep their own variables.
        :param overwrites: put aside there what would cause a refusal.
        :param contexts: the files and folders from which the command builds images.
        :raises FilesError: files that the project needs have changed on both hosts, or Compose
            files only there.
        """
        paths, large = self._paths(name, folder, named, used)
        here = {
            path: digest
            for path, digest in self._files.digests(paths).items()
            if self._is_inside(path, folder)
        }
        large += [path for path, digest in here.items() if digest == LARGE]
        here = {path: digest for path, digest in here.items() if digest != LARGE}
        common = self._files.noted([folder]) if not is_wide(folder) else self._files.noted(paths)
        mine = self._data(name)
        for path in [each for each in common if each not in here]:
            # What is missing with its whole folder was hardly deleted on purpose.
            parent = self._files.kind(posixpath.dirname(path))
            if self._files.digest(path) or parent != FOLDER or is_below(path, mine):
                del common[path]
        asked = sorted({*here, *common})
        there = self._ask(row, name, asked)
        data = [path for path in asked if is_below(path, there['data'])]
        changed = [path for path in data if path in here and here[path] != common.get(path)]
        for path, (bad, former) in there.get('taken_back', {}).items():
            # An automatic rollback is nobody's edit, so the next deployment may undo it.
            if (common.get(path), there['digests'].get(path)) == (bad, former):
                common[path] = former
        variables = set() if has_replicas else self._variables(folder, named).difference(named)
        variables |= set(filter(self._is_source(contexts), here)).difference(named, used)
        found = merge(
            {path: digest for path, digest in here.items() if path not in data},
            {path: digest for path, digest in common.items() if path not in data},
            there['digests'],
            [*named, *used],
            () if may_undo else {*named, *variables},
        )
        # A pipeline updates ".env" and the source before each deployment, on whichever host.
        # Without a common version, nobody knows whether the file is newer.
        newer = [path for path in found.refuse if overwrites or (
            path in variables and here[path] != common.get(path, here[path]))]
        found = replace(found, write=(*found.write, *newer),
                        refuse=tuple(path for path in found.refuse if path not in newer))
        outdated = [path for path in found.refuse if here[path] == common.get(path)]
        if outdated:
            raise FilesError(
                '%s has been changed on %s, and this host has an older version' % (
                    ', '.join(outdated), row.host),
                'Compose would undo that change. Copy the file from %s to this host, or run the '
                'command there. %s' % (row.host, INSIST))
        if found.refuse:
            raise _refusal(name, row.host, found.refuse, ' ' + INSIST)
        if not check and newer:
            self._write(row, name, folder, Merged(remove=tuple(newer)), there['digests'])
            there['digests'].update(dict.fromkeys(newer, ''))
        if not check and (found.write or found.remove):
            self._write(row, name, folder, found, there['digests'])
        if not check:
            equal = {path: digest for path, digest in here.items() if path not in found.keep}
            self._files.note(equal, found.remove)
        roots = [path for path in there['data'] if any(is_below(each, (path,)) for each in changed)]
        return {**asdict(found), 'large': large, 'data': roots}

    def _variables(self, folder: str, named: list[str]) -> set[str]:
        """The paths of ".env", and of the files that Compose files name for their services."""
        found = {posixpath.join(folder, '.env')}
        for path, text in self._files.texts(named).items():
            found.update(posixpath.normpath(posixpath.join(base, each))
                         for each in parse(text.encode()).inputs
                         for base in (folder, posixpath.dirname(path)))
        return found

    def _is_source(self, contexts: Sequence[str]) -> Callable[[str], bool]:
        """Tells whether a build reads a file. Logs and certificates change by themselves."""
        rules = {each: self._dockerignore(each) for each in contexts}
        return lambda path: not (is_settings(path) or is_rewritten(path)) and any(
            is_below(path, (each,)) and not is_ignored(path[len(each) + 1:], rules[each])
            for each in contexts)

    def _dockerignore(self, context: str) -> str:
        return ''.join(self._files.texts([context + '/.dockerignore']).values())

    def sources(self, row: HostRow, name: str, contexts: list[str]) -> tuple[str, str, bool]:
        """The last three arguments of Sources.is_older. :param row: the host of the project."""
        here = there = self.source(name, contexts)
        if row.host == self._host or not here:
            return here, there, False
        there = self._transfer.call(row, 'compose.source', name=name, contexts=contexts)
        left = [each['at_ns'] for path, each in self._workloads.data.projects.entries().items()
                if not each['move'] and any(overlap(path, one) for one in contexts)]
        return here, there, bool(left and there) and not any(
            self._files.changed_since(path, min(left)) for path in self._source(name, contexts))

    def send_mounted(self, row: HostRow, name: str, changed: dict[str, str],
                     common: dict[str, str], check: bool) -> Merged:
        """Bring files that an application mounts from outside its project to another host.

        :param changed: {path: digest}. :param common: as for merge.merge. Other arguments and
            errors as for ``send``.
        """
        large = [path for path, digest in changed.items() if digest == LARGE]
        if large:
            raise FilesError('%s is too large to be sent' % large[0], 'Copy it with rsync.')
        there = self._ask(row, name, sorted(changed))
        here = {path: each for path, each in changed.items() if not is_below(path, there['data'])}
        found = replace(merge(here, common, there['digests'], here), remove=())
        if found.refuse:
            raise _refusal(name, row.host, found.refuse)
        if not check:
            # A link may lead out of its mount, and to another file on that host.
            self._write(row, name, '/', found, there['digests'])
            self._files.note({path: here[path] for path in here if path not in found.keep})
        return found

    def _ask(self, row: HostRow, name: str, paths: list[str]) -> dict[str, Any]:
        """The answer of ``compare`` on another host. :raises NotPermitted: as ``check_open``."""
        there: dict[str, Any] = self._transfer.call(row, 'compose.files', name=name,
                                                         paths=paths)
        check_open(row.host, there.get('compose_from', ['*']), self._host)
        return there

    def _write(
        self, row: HostRow, name: str, folder: str, found: Merged, there: dict[str, str]
    ) -> None:
        requests = [(each, ()) for each in self._portions(found.write)]
        for written, removed in [*requests, ((), found.remove)] if found.remove else requests:
            self._transfer.call(
                row,
                'compose.write',
                name=name,
                folder=folder,
                archive=base64.b64encode(self._files.pack(written)).decode('ascii'),
                before={path: there.get(path, '') for path in (*written, *removed)},
                remove=list(removed),
            )

    def _portions(self, paths: Iterable[str]) -> Iterator[tuple[str, ...]]:
        """The paths in groups that fit into one archive each."""
        found: list[str] = []
        size = 0
        for path in paths:
            size += self._files.size(path)
            if found and size > LIMIT:
                yield tuple(found)
                found, size = [], self._files.size(path)
            found.append(path)
        if found:
            yield tuple(found)

    def _paths(
        self, name: str, folder: str, named: list[str], used: list[str]
    ) -> tuple[list[str], list[str]]:
        """The paths in the folder that a move would copy, and those that are too large."""
        data = set(self._data(name))
        labels = {LABEL_WORKING_DIR: folder, LABEL_CONFIG_FILES: ','.join(named)}
        found, _rest = project_files([{'Config': {'Labels': labels}}], self._files, data)
        mounted = [
            each
            for path in used
            if is_below(path, (folder,))
            for each in without(path, data, self._files)
            if not is_below(each, found)
        ]
        large = [path for path in mounted if self._files.disk_usage(path) > _LARGEST]
        return sorted({*found, *mounted} - set(large)), large

    def _is_inside(self, path: str, folder: str) -> bool:
        """Whether a file is part of the folder, also after symbolic links are resolved."""
        return is_below(self._files.real(path), (self._files.real(folder).rstrip('/'),))

    # -- on the host where the project runs -------------------------------------------------------

    @method('compose.files')
    def compare(self, name: str, paths: list) -> dict[str, Any]:  # type: ignore[type-arg]
        """The digests of these files on this host, the paths with data, and who may send."""
        data = self._data(check_workload_name(name))
        found = {path: self._files.digest(path) for path in paths if not is_below(path, data)}
        return {
            'digests': {path: digest for path, digest in found.items() if digest},
            'data': data,
            'taken_back': dict(self._taken_back(name)),
            'compose_from': list(self._settings.compose_from),
        }

    @method('compose.write')
    def write(
        self, name: str, folder: str, archive: str, before: dict,  # type: ignore[type-arg]
        remove: list  # type: ignore[type-arg]
    ) -> dict[str, Any]:
        """Write files of a project, and put others aside.

        :param before: {path: digest} of the files that may be replaced, '' for new ones.
        :raises FilesError: one of them is another file by now, is data, or is outside the folder.
        """
        data = self._data(check_workload_name(name))
        for path, digest in before.items():
            if is_below(path, data) or not self._is_inside(path, folder):
                raise FilesError('%s is no configuration file of %s' % (path, name))
            if self._files.digest(path) != digest:
                raise FilesError('%s has just been changed' % path, 'Try again.')
        self._files.note({path: digest for path, digest in before.items() if digest})
        self._files.unpack(base64.b64decode(archive))
        self.put_aside(name, remove)
        return {}

    def put_aside(self, name: str, paths: list[str]) -> None:
        """Give files of a project hidden names."""
        mounted = [path for each in self._workloads.list() if application_of(each.name) == name
                   for container in each.containers for path in container.mounts]
        for path in paths:
            self._workloads.files.put_aside(path, mounted, self._new_id())
        self._files.note({}, paths)

    # -- both -------------------------------------------------------------------------------------

    @method('compose.source')
    def source(self, name: str, contexts: list) -> str:  # type: ignore[type-arg]
        """The digest of the source of a project on this host; '' if it is missing or too large."""
        paths = self._source(check_workload_name(name), contexts)
        is_known = paths and sum(map(self._files.disk_usage, paths)) <= LARGEST_PROJECT
        return str(self._files.source_digest(paths, self._is_source(contexts)))[:16] if (
            is_known) else ''

    def _source(self, name: str, contexts: Iterable[str]) -> list[str]:
        files, data, found = self._files, set(self._data(name)), set[str]()
        for context in (each for each in contexts if files.kind(each) and not is_wide(each)):
            rules = self._dockerignore(context)
            for path in files.children(context) or [context]:
                base = posixpath.basename(path)
                # An exception may bring back a part of an ignored folder.
                is_read = base not in IGNORED and ('!' in rules or not is_ignored(base, rules))
                if is_read and self._is_inside(path, context):
                    found.update(without(path, data, files))
        return sorted(found)

    def _data(self, name: str) -> list[str]:
        """Paths of this host with data of a project, or with placeholders for it."""
        workloads = self._workloads
        found = set(workloads.data.written.by_containers())
        left = workloads.data.placeholders.known().get(name, {}).get('paths', ())
        # Git replaces the placeholder of a folder with code.
        found.update(filter(workloads.data.placeholders.is_file, left))
        for workload in workloads.list():
            if application_of(workload.name) == name:
                written, only_read = self._mounted_data(workload.id)
                # ":ro" may have been added since.
                found = found.difference(only_read).union(written)
        return sorted(found)

    def _mounted_data(self, ident: str) -> tuple[Iterable[str], Iterable[str]]:
        """The paths to which a workload writes, and the large ones that it only reads."""
        workloads = self._workloads
        try:
            containers = workloads.inspect(ident)
            mounts = workloads.mounts(containers)
        except NoSuchContainer:
            # A person removed it just now.
            return (), ()
        local: list[str] = written_paths(mounts.data, mounts.inner)
        shared = [mount['Source'] for each in containers for mount in each.get('Mounts') or ()
                  if mount.get('RW') and mounts.of_the_host.get(mount.get('Source'))]
        return local + shared, mounts.only_read


def check_open(host: str, compose_from: Iterable[str], asking: str) -> None:
    """:raises NotPermitted: the setting of a host excludes the one that asks."""
    if not any(fnmatchcase(asking, each) for each in compose_from):
        raise NotPermitted(
            'Docker on %s is not open to %s' % (host, asking),
            'The setting compose_from names the hosts that may use it.',
        )


def _refusal(name: str, host: str, paths: tuple[str, ...], more: str = '') -> FilesError:
    shown = ', '.join(paths[:3]) + (' and %d more' % (len(paths) - 3) if len(paths) > 3 else '')
    return FilesError(
        'Files of %s have been changed on %s, and differently here: %s' % (name, host, shown),
        'Copy what you need of that version, and rename the file on %s. Then run the command again.'
        % host + more,
    )
