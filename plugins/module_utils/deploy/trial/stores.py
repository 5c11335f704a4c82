# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Notices a new version that leaves the data aside and begins empty. Such a one is healthy."""

from __future__ import annotations

import posixpath
from collections.abc import Collection, Sequence
from dataclasses import dataclass

from ...data.history.manifest import files_in
from ...engine.interface import Inspected
from ...lib.files.databases import SERVER_FILES
from ...runner.restore.sandbox import next_files_in
from ...workloads.data import layer_of
from ...workloads.file_versions import is_below
from ...workloads.host_files import FILE, HostFiles
from ..supervision.baseline import service_of

_IN_LAYER = '. Put it into a volume, or if it may be lost, add the label ringfleet.volumes=empty'
_BESIDE = ('', '-wal', '-shm', '-journal')


@dataclass(frozen=True)
class Store:
    """A writable mount, or a database. ``path``: on the host. ``inside``: in its container."""

    service: str
    path: str
    inside: str
    # Equal in both versions, although each has its own folder of configuration files.
    key: str
    is_database: bool
    # Whether it has something of the application, and whether that goes with its container.
    is_data: bool
    is_in_layer: bool


def stores_of(files: HostFiles, containers: Sequence[Inspected], folder: str,
              disposable: Collection[str] = ()) -> list[Store]:
    """Those of some containers. A database server is its folder.

    :param folder: of the copy. :param disposable: the services with ringfleet.volumes=empty.
    """
    folder = files.real(folder)
    roots, found = (files_in(folder), next_files_in(folder)), []
    for container in containers:
        layer = '' if service_of(container) in disposable else layer_of(container)
        places = {each['Source']: each['Destination'] for each in container.get('Mounts') or ()
                  if each.get('RW') and each.get('Source')}
        for top, inside in {**places, **({layer: ''} if layer else {})}.items():
            is_data = top == layer or is_below(top, (folder,)) and not is_below(top, roots)
            for path, is_database in [(top, False)] * (top != layer) + [
                    (each, True) for each in _databases(files, top)]:
                found.append(Store(
                    service_of(container), path, inside + path[len(top):],
                    path.removeprefix(roots[0]).removeprefix(roots[1]), is_database,
                    is_data and _has_content(files, path), top == layer))
    return found


def _databases(files: HostFiles, top: str) -> list[str]:
    found = []
    for path in files.databases_in(top, 0):
        folder, name = posixpath.split(path)
        # PostgreSQL has this file in the folder of each of its databases too.
        if not (name == 'PG_VERSION' and posixpath.basename(folder).isdecimal() and (
                not files.exists(folder + '/global'))):
            found.append(folder if name in SERVER_FILES else path.removesuffix('-wal'))
    return found


def left_aside(files: HostFiles, before: Sequence[Store], after: Sequence[Store], began_ns: int,
               replaced_ns: int, containers: Sequence[Inspected]) -> str:
    """What a service uses in place of its data, for people; '' if it uses that.

    :param before, after: the Stores of the former containers, and of all present ones.
    :param began_ns: when the former version started. :param replaced_ns: when it had stopped.
    :param containers: all present ones.
    """
    known = {(each.key, each.is_database) for each in before}
    mounted = [one['Source'] for each in containers for one in each['Mounts'] if one.get('Source')]
    services = set(map(service_of, containers))
    used = [each for each in before if each.is_data and _is_used(files, each, replaced_ns)]
    with_database = {each.service for each in used if each.is_database}
    for old in sorted(before, key=lambda each: not each.is_database):
        if not old.is_data or old in used:
            continue
        was_written = old.is_in_layer or _is_used(files, old, began_ns)
        # Such as a backup, beside the database that both versions use.
        if old.is_database and not was_written and old.service in with_database:
            continue
        # A service may have got another name.
        new = [each for each in after if (each.key, each.is_database) not in known
               if each.service == old.service or old.service not in services]
        is_unmounted = not (old.is_in_layer or any(
            is_below(old.path, (each,)) or is_below(each, (old.path,)) for each in mounted))
        for each in sorted(new, key=lambda one: not one.is_database):
            has_its_place = each.inside == old.inside and not is_below(old.path, mounted)
            if has_its_place or old.is_database and each.is_database or (
                    was_written and not old.is_database and each.key == each.path and (
                        _has_content(files, each.path))):
                return '%s leaves the data in %s aside, and begins with an empty %s in %s%s' % (
                    each.service, old.inside, 'database' if each.is_database else 'volume',
                    each.inside, _IN_LAYER * old.is_in_layer)
        if is_unmounted and old.service in services:
            return '%s no longer mounts the data in %s' % (old.service, old.inside)
    return ''


def remounted(before: Sequence[Store], after: Sequence[Store]) -> list[str]:
    """Sentences about the data that a service has elsewhere now. That may be a typing error."""
    places = {(each.service, each.path): each.inside for each in after}
    return ['%s has the data of %s in %s now.' % (each.service, each.inside, inside)
            for each in before if each.is_data and not each.is_database
            if (inside := places.get((each.service, each.path), each.inside)) != each.inside]


def _has_content(files: HostFiles, path: str) -> bool:
    return bool(files.kind(path) == FILE or files.children(path))


def _is_used(files: HostFiles, store: Store, since_ns: int) -> bool:
    if not _has_content(files, store.path):
        # An upgrade may move it.
        return not store.is_in_layer
    if not store.is_database:
        return bool(files.changed_since(store.path, since_ns))
    # Each server writes a file at the top of its folder when it starts. A new database may be in a
    # folder below, and the script of an image may change all owners.
    paths = [store.path + each for each in _BESIDE] if files.kind(store.path) == FILE else (
        files.children(store.path))
    return any(files.kind(each) == FILE and files.modified_ns(each) > since_ns for each in paths)
