# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which files does a restore take back? Those of the version, as data/version.py defines it."""

from __future__ import annotations

import posixpath
import re
from dataclasses import dataclass

from ...cluster.spec_store import Spec
from ...data.history.manifest import files_in
from ...data.history.version_reader import VersionReader
from ...data.version import COMPOSE_FILE, FILE, Version
from ...workloads.file_versions import is_below
from ...workloads.host_files import HostFiles

# Compose reads these although nothing names them.
_UNASKED = re.compile(r'\.env|(docker-)?compose(\.override)?\.ya?ml')


@dataclass(frozen=True)
class Fetched:
    """A point that was written into a folder."""

    spec: Spec
    folder: str


@dataclass(frozen=True)
class FilePlan:
    """Paths. ``wanted`` must exist, and ``exact`` must have the content of the point. A later
    version has ``added`` others. Nothing is put aside in ``mounted``, where a server may find it.
    ``stay_deleted`` must not return with a folder that a person has deleted. ``code``: the large
    mounts that have the code of the version afterwards.
    """

    wanted: frozenset[str] = frozenset()
    exact: frozenset[str] = frozenset()
    added: frozenset[str] = frozenset()
    mounted: tuple[str, ...] = ()
    stay_deleted: frozenset[str] = frozenset()
    code: tuple[str, ...] = ()


class FormerFiles:
    """Raises FilesError, and as the engine does."""

    def __init__(self, reader: VersionReader, files: HostFiles) -> None:
        self._reader = reader
        self._files = files

    def gather(self, point: Fetched, configured: Fetched | None, composed: Fetched,
               present: Spec | None, is_other_compose: bool, with_keys: bool) -> FilePlan:
        """Let the folder of a point have the files of its version.

        :param configured: has the mounted files. None for a point before 1.12, after which a
            person may have edited them without a version. :param composed: has the Compose files.
        :param is_other_compose: False leaves edits of Compose files that are not deployed yet.
        :param with_keys: whether missing keys and certificates return.
        """
        own, now = self._reader.of(point.spec), self._reader.of(present) if present else Version({})
        mounted = self._take(FILE, configured, point, own) if configured else set()
        compose = self._take(COMPOSE_FILE, composed, point, own)
        added = {path for path in now.paths(FILE) if configured and is_below(path, own.mounted)}
        if is_other_compose:
            folders = set(map(posixpath.dirname, compose))
            added.update(path for path in now.paths(COMPOSE_FILE) if posixpath.dirname(
                path) in folders and _UNASKED.fullmatch(posixpath.basename(path)))
        added = {path for path in added if not self._files.exists(files_in(point.folder) + path)}

        def without_data(paths: set[str]) -> frozenset[str]:
            return frozenset(path for path in paths if not is_below(path, (*own.data, *now.data)))

        return FilePlan(without_data(mounted.union(compose, own.keys if with_keys else ())),
                        without_data(mounted | compose if is_other_compose else mounted),
                        without_data(added), own.mounted, own.stay_deleted)

    def _take(self, kind: str, source: Fetched, point: Fetched, own: Version) -> set[str]:
        """Move the files of a kind into the folder of a point. Returns their paths."""
        files, root, other = self._files, files_in(point.folder), files_in(source.folder)
        if source == point:
            return own.paths(kind)
        paths = self._reader.of(source.spec).paths(kind)
        for path in sorted(own.paths(kind) | paths):
            if not is_inside(files, path, root):
                continue
            if is_inside(files, path, other) and files.exists(other + path):
                files.delete(root + path)
                files.rename(other + path, root + path)
            elif path not in paths:
                files.delete(root + path)
        return paths


def is_inside(files: HostFiles, path: str, root: str) -> bool:
    """Whether a path stays below the root of a point. A restored link may lead to real files."""
    return is_below(files.real(root + posixpath.dirname(path)), (files.real(root),))
