# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the reason why an application must not run twice, even if its label allows that.

Redis and SQLite do not count: they are also what caches and reverse proxies use.
"""

from __future__ import annotations

import posixpath
import re
from collections.abc import Sequence

from ..engine.create_request import labels_of, name_of
from ..engine.interface import Inspected
from ..names import LABEL_IMAGE_NAME
from .host_files import FOLDER, MISSING, HostFiles
from .mounts import Mounts

_IMAGES = re.compile(
    r'(^|/)(postgres(ql)?|postgis|pgvector|pgvecto-rs|timescaledb(-ha)?|mariadb|mysql(-server)?'
    r'|percona(-server)?|mongo(db)?|mssql/server|cassandra|clickhouse(-server)?|cockroach|couchdb'
    r'|etcd|influxdb|neo4j)(:[^/]*|@.*)?$')
# Images that are built from the official ones inherit these. Clients do not set them.
_VARIABLES = frozenset(('PGDATA', 'MYSQL_MAJOR', 'MONGO_MAJOR'))
_FILES = ('PG_VERSION', 'ibdata1', 'WiredTiger')
_MOST_FOLDERS = 50


def hazard_of(containers: Sequence[Inspected], mounts: Mounts, files: HostFiles) -> str:
    """The reason, or ''."""
    for each in containers:
        image = labels_of(each).get(LABEL_IMAGE_NAME, each['Config']['Image'])
        variables = {one.partition('=')[0] for one in each['Config'].get('Env') or ()}
        if _IMAGES.search(image) or variables & _VARIABLES:
            return 'its container %s is a database' % name_of(each)
    for data in mounts.data:
        try:
            if not data.read_only and _has_database(data.on_host(containers), files):
                return 'it has a database in %s' % data
        except OSError as exc:
            return 'it may have a database in %s, which cannot be read (%s)' % (data, exc)
    return 'it writes to %s' % ', '.join(mounts.shared) if mounts.shared else ''


def _has_database(path: str, files: HostFiles) -> bool:
    folders = [path, *files.children(path)[:_MOST_FOLDERS]] if files.kind(path) == FOLDER else []
    return any(files.kind(posixpath.join(folder, name)) != MISSING
               for folder in folders if files.kind(folder) == FOLDER for name in _FILES)
