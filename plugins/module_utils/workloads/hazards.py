# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds databases that must not run twice, and those that another host would start empty."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterable, Sequence

from ..engine.create_request import labels_of, name_of
from ..engine.interface import Inspected
from ..engine.layer import ns_of
from ..lib.files.databases import SERVER_FILES
from ..names import LABEL_IMAGE_NAME, LABEL_MOVE, LABEL_VOLUMES
from ..notation import word
from .data import layer_of
from .host_files import FOLDER, MISSING, HostFiles
from .mounts import EMPTY, Mounts

_IMAGES = re.compile(
    r'(^|/)(postgres(ql)?|postgis|pgvector|pgvecto-rs|timescaledb(-ha)?|mariadb|mysql(-server)?'
    r'|percona(-server)?|mongo(db)?|mssql/server|cassandra|clickhouse(-server)?|cockroach|couchdb'
    r'|etcd|influxdb|neo4j)(:[^/]*|@.*)?$')
# Images that are built from the official ones inherit these. Clients do not set them.
_VARIABLES = frozenset(('PGDATA', 'MYSQL_MAJOR', 'MONGO_MAJOR'))
_MOST_FOLDERS = 50
_IN_NO_VOLUME = ('container %s has %s in no volume: move it into one, or set the label '
                 'ringfleet.volumes=empty if it may start empty')


def hazard_of(containers: Sequence[Inspected], mounts: Mounts, files: HostFiles) -> str:
    """Why an application must not run twice, even if its label allows that, or ''.

    Redis and SQLite do not count: they are also what caches and reverse proxies use.
    """
    for each in containers:
        if _is_server(each):
            return 'its container %s is a database' % name_of(each)
    for data in mounts.data:
        try:
            if not data.read_only and _has_database(data.on_host(containers), files):
                return 'it has a database in %s' % data
        except OSError as exc:
            return 'it may have a database in %s, which cannot be read (%s)' % (data, exc)
    return 'it writes to %s' % ', '.join(mounts.shared) if mounts.shared else ''


def kept_layers(containers: Iterable[Inspected]) -> dict[str, tuple[str, int]]:
    """{container that must not start empty: its writable layer, the nanosecond before which its
    files are from the image}. A move brings files with their times.
    """
    return {name_of(each): (layer_of(each),
                            0 if LABEL_MOVE in labels_of(each) else ns_of(each['Created']))
            for each in containers
            if layer_of(each) and not _may_start_empty(each)}


def databases_in(layers: dict[str, tuple[str, int]], files: HostFiles) -> tuple[str, ...]:
    """A reason for each of these ``kept_layers`` that has a database."""
    found = []
    for name, (layer, created_ns) in layers.items():
        try:
            if path := files.database_in(layer, created_ns):
                found.append(_IN_NO_VOLUME % (name, 'the database %s' % path[len(layer):]))
        except OSError as exc:
            found.append('container %s cannot be checked for a database: %s' % (name, exc))
    return tuple(found)


def unmounted_servers(containers: Iterable[Inspected]) -> tuple[str, ...]:
    """A reason for each database server that can write only to its own layer."""
    return tuple(_IN_NO_VOLUME % (name_of(each), 'its database') for each in containers
                 if _is_server(each) and not _may_start_empty(each)
                 if not each['HostConfig'].get('Tmpfs')
                 if not any(mount.get('RW') for mount in each.get('Mounts') or ()))


def _may_start_empty(container: Inspected) -> bool:
    return bool(word(labels_of(container).get(LABEL_VOLUMES, '')) == EMPTY)


def _is_server(container: Inspected) -> bool:
    image = labels_of(container).get(LABEL_IMAGE_NAME, container['Config']['Image'])
    variables = {one.partition('=')[0] for one in container['Config'].get('Env') or ()}
    return bool(_IMAGES.search(image) or variables & _VARIABLES)


def _has_database(path: str, files: HostFiles) -> bool:
    folders = [path, *files.children(path)[:_MOST_FOLDERS]] if files.kind(path) == FOLDER else []
    return any(files.kind(posixpath.join(folder, name)) != MISSING
               for folder in folders if files.kind(folder) == FOLDER for name in SERVER_FILES)
