# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Notices a new version that leaves the data aside and begins empty. Such a one is healthy."""

from __future__ import annotations

import posixpath
from collections.abc import Sequence
from dataclasses import dataclass

from ...engine.interface import Inspected
from ...lib.files.databases import SERVER_FILES
from ...workloads.data import layer_of
from ...workloads.file_versions import is_below
from ...workloads.host_files import FILE, HostFiles
from ..supervision.baseline import service_of

_BESIDE = ('', '-wal', '-shm', '-journal')


@dataclass(frozen=True)
class Store:
    """A writable mount, or a database. ``path``: on the host. ``inside``: in its container."""

    service: str
    path: str
    inside: str
    is_database: bool = False


def stores_of(files: HostFiles, containers: Sequence[Inspected]) -> list[Store]:
    """Those of some containers. A database server is its folder."""
    found = []
    for container in containers:
        service = service_of(container)
        places = {each['Source']: each['Destination'] for each in container.get('Mounts') or ()
                  if each.get('RW') and each.get('Source')}
        found += [Store(service, path, inside) for path, inside in places.items()]
        for top, inside in {**places, layer_of(container): ''}.items():
            for path in files.databases_in(top, 0) if top else ():
                folder, name = posixpath.split(path)
                # PostgreSQL has this file in the folder of each of its databases too.
                if not (name == 'PG_VERSION' and posixpath.basename(folder).isdecimal() and (
                        not files.exists(folder + '/global'))):
                    place = folder if name in SERVER_FILES else path.removesuffix('-wal')
                    found.append(Store(service, place, inside + place[len(top):], True))
    return found


def left_aside(files: HostFiles, before: Sequence[Store], after: Sequence[Store], began_ns: int,
               replaced_ns: int) -> str:
    """What a service uses in place of its data, for people; '' if it uses that.

    :param before, after: the Stores of the former containers, and of all present ones.
    :param began_ns: when the former version started. :param replaced_ns: when it had stopped.
    """
    known = {(each.path, each.is_database) for each in before}
    mounted, services = [each.path for each in after], {each.service for each in after}
    for old in sorted(before, key=lambda each: not each.is_database):
        # A service may have got another name.
        new = [each for each in after if (each.path, each.is_database) not in known
               if each.service == old.service or old.service not in services]
        if not new or files.kind(old.path) != FILE and not files.children(old.path) or (
                _is_written(files, old, replaced_ns)):
            continue
        was_used = not old.is_database and files.changed_since(old.path, began_ns)
        for each in sorted(new, key=lambda one: not one.is_database):
            has_its_place = each.inside == old.inside and not is_below(old.path, mounted)
            if was_used or has_its_place or old.is_database and each.is_database:
                return '%s leaves the data in %s aside, and begins with an empty %s in %s' % (
                    each.service, old.inside, 'database' if each.is_database else 'volume',
                    each.inside)
    return ''


def _is_written(files: HostFiles, store: Store, since_ns: int) -> bool:
    if not store.is_database:
        return bool(files.changed_since(store.path, since_ns))
    # Each server writes a file at the top of its folder when it starts. A new database may be in a
    # folder below, and the script of an image may change all owners.
    paths = [store.path + each for each in _BESIDE] if files.kind(store.path) == FILE else (
        files.children(store.path))
    return any(files.kind(each) == FILE and files.modified_ns(each) > since_ns for each in paths)
