# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides which ports other hosts pass on only for members and private addresses. Pure.

The fleet cannot see a cloud's firewall, which may protect a database on its own host alone.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any

from ...names import LABEL_IMAGE_NAME, LABEL_MESH_CLIENTS
from ...notation import word
from .dependencies import DATABASE, LIMITED, Dependency

ALL, PRIVATE = 'all', 'private'
REMEDY = 'Use %s or %s' % (ALL, PRIVATE)
# The whole name counts, because postgrest and mongo-express are web applications.
_IMAGES = re.compile(
    r'(^|/)(postgres(ql)?(-repmgr)?|postgis|pgvector|pgvecto-rs|timescaledb(-ha)?|paradedb'
    r'|pgbouncer|pgpool|mariadb(-galera)?|mysql(-server)?|percona(-server.*|-xtradb-cluster)?'
    r'|mongo(db)?(-(community|enterprise)-server)?|ferretdb|mssql/server|azure-sql-edge'
    r'|redis(-stack(-server)?|-sentinel|-cluster)?|valkey|keydb|dragonfly|memcached|cassandra'
    r'|scylla|clickhouse(-server)?|cockroach|couchdb|couchbase|etcd|influxdb|questdb|neo4j|arangodb'
    r'|rethinkdb|surrealdb|firebird|elasticsearch|opensearch|qdrant)(:[^/]*|@.*)?$')
# For images with other names. Web applications also use some ports of databases, such as 8123.
_PORTS = frozenset((
    '1433', '1521', '2379', '3306', '5432', '5984', '6379', '6432', '7687', '9042', '11211',
    '26257', '26379', '27017', '33060'))


def has_database_image(container: Mapping[str, Any]) -> bool:
    """Whether the image of an inspected container has the name of a known database."""
    config = container['Config']
    labels = config.get('Labels') or {}
    return bool(_IMAGES.search(labels.get(LABEL_IMAGE_NAME) or config.get('Image') or ''))


def private_ports(container: Mapping[str, Any]) -> list[Dependency]:
    """Those of an inspected container. An invalid label counts as private."""
    labels, host = container['Config'].get('Labels') or {}, container['HostConfig']
    clients = word(labels.get(LABEL_MESH_CLIENTS, ''))
    if clients == ALL or host.get('NetworkMode') == 'host':
        return []
    found = ((each.get('HostPort') or '', *inner.partition('/')[::2])
             for inner, bindings in (host.get('PortBindings') or {}).items()
             for each in bindings or () if each.get('HostIp') in (None, '', '0.0.0.0', '::'))
    ports = {'%s/%s' % (outer, protocol or 'tcp') for outer, inner, protocol in found
             if outer.isdigit()
             if clients or has_database_image(container) or _PORTS.intersection((outer, inner))}
    return [Dependency(LIMITED if clients else DATABASE, 'port %s' % each, each)
            for each in sorted(ports)]


def label_problems(name: str, labels: Mapping[str, str]) -> list[str]:
    """A text if the container ``name`` has an invalid label about its clients."""
    if word(labels.get(LABEL_MESH_CLIENTS, '')) in ('', ALL, PRIVATE):
        return []
    return ['Container %s has the invalid label %s=%r, which counts as %s' % (
        name, LABEL_MESH_CLIENTS, labels[LABEL_MESH_CLIENTS], PRIVATE)]
