# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The tables of keyspace ``ringfleet``, and the idempotent CQL that creates them.

Every change needs a new version.PROTOCOL and may only add tables and columns. Do not lower ``gc_grace_seconds`` of conditional tables:
Cassandra keeps their Paxos state for that long.
"""
from __future__ import annotations

import re
from dataclasses import dataclass

# Key of the row in table fleet that holds the fleet's protocol, which is also the version of its tables.
VERSION_KEY = 'schema'
# Keys in the same table that start with this text end with the address of a host that has left for good. No member accepts its ring node.
BLOCKED_KEY = 'blocked/'
KEYSPACE = 'ringfleet'
MOVES_TTL_S = 30 * 86400
DECISIONS_TTL_S = 30 * 86400
EVENTS_TTL_S = 7200
STORIES_TTL_S = 30 * 86400
INDEX_GRACE_S = 86400
# Tables with deletions keep their tombstones this long, as Cassandra's own table of roles does. A node that was down for longer can bring rows back.
DELETIONS_GRACE_S = 90 * 86400
_WITH_DELETIONS = ('fleet', 'loads', 'placements')


@dataclass(frozen=True)
class Table:
    """A table: ``columns`` is {name: CQL type}, ``key`` the text in PRIMARY KEY (...), ``options`` the text after WITH."""
    name: str
    columns: dict
    key: str
    options: str = ''

    @property
    def key_columns(self):
        """Names of the columns in the primary key."""
        return tuple(re.findall(r'\w+', self.key))

    def create(self):
        """CQL that creates the table if it does not exist."""
        columns = ', '.join('"%s" %s' % each for each in self.columns.items())
        return 'CREATE TABLE IF NOT EXISTS %s.%s (%s, PRIMARY KEY (%s))%s' % (
            KEYSPACE, self.name, columns, self.key, ' WITH %s' % self.options if self.options else '')

    def add(self, column):
        """CQL that adds a column to a table that an older version created."""
        return 'ALTER TABLE %s.%s ADD IF NOT EXISTS "%s" %s' % (KEYSPACE, self.name, column, self.columns[column])


def _columns(text):
    return dict(each.split() for each in text.split(','))


TABLES = (
    # Conditional writes only.
    Table('workloads', _columns(
        '''name text, owner text, epoch int, instance text, spec_hash text, image text, desired_state text, stopped text, move text, move_to text,
           previous text, moved_at bigint, moved_for text, automatic_moves int, exclusive boolean, priority int, locked_by text, locked_for text,
           locked_until bigint, failed text, finished text, ports text, revision int, data_since int, change text,
           good text, watch text, holders text, deployer text, nonce text'''), 'name'),
    Table('hosts', _columns(
        '''host text, state text, generation int, since_at bigint, by text, boot_id text, address text, more_addresses text, ssh_port int,
           ssh_host_key text, ssh_user_key text, coordinator text, failover_epoch int, facts text, maintenance_until bigint, maintenance_for_s int,
           renewals bigint, lease_ttl_s double, lease_expired boolean, nonce text'''), 'host'),
    Table('fleet', _columns('key text, value text, nonce text'), 'key'),
    # Plain writes, one writer per cell, except for notified_at.
    Table('heartbeats', _columns(
        '''shard int, host text, boot_id text, started_at bigint, counter bigint, heartbeat_at bigint, version text, load text,
           routes text, suspects text, repaired_at bigint, detector_suspended text, notified_at bigint'''), '(shard), host'),
    Table('loads', _columns('host text, name text, report text'), '(host), name'),
    Table('placements', _columns('host text, name text, instance text, epoch int'), '(host), name'),
    Table('specs', _columns('name text, hash text, sealed blob'), '(name), hash'),
    Table('moves', _columns(
        '''id text, asked text, request text, source_step text, source_note text, source_times text, target_step text,
           target_note text, target_times text, instance text'''), 'id', 'default_time_to_live = %d' % MOVES_TTL_S),
    # Tombstones go after a day: Cassandra refuses to read a partition with more than 100,000 of them. A node that was down for longer can bring
    # back a deleted row. It then lists a move that has ended, and is deleted again.
    Table('moves_by_host', _columns('host text, id text, name text, changed_at bigint'), '(host), id',
          'default_time_to_live = %d AND gc_grace_seconds = %d' % (MOVES_TTL_S, INDEX_GRACE_S)),
    Table('events', _columns(
        '''shard int, hour text, id text, kind text, host text, name text, move text, detail text, sent_at bigint'''),
        '(shard, hour), id',
        "default_time_to_live = %d AND compaction = {'class': 'TimeWindowCompactionStrategy',"
        " 'compaction_window_unit': 'HOURS', 'compaction_window_size': 1}" % EVENTS_TTL_S),
    # The events about applications once more, for people.
    Table('stories', _columns('application text, id text, kind text, host text, name text, move text, detail text, sent_at bigint'),
          '(application), id', 'default_time_to_live = %d AND gc_grace_seconds = %d' % (STORIES_TTL_S, INDEX_GRACE_S)),
    Table('decisions', _columns(
        '''host text, day text, id text, trigger text, name text, move text, choice text, reason text, weights text,
           candidates text, limits text, need text, rules text, decided_at bigint'''),
        '(host, day), id', 'default_time_to_live = %d' % DECISIONS_TTL_S),
)


def longer_graces(graces):
    """CQL that makes tables keep their tombstones for DELETIONS_GRACE_S.

    :param graces: {table: its gc_grace_seconds}.
    """
    return ['ALTER TABLE %s.%s WITH gc_grace_seconds = %d' % (KEYSPACE, name, DELETIONS_GRACE_S)
            for name in _WITH_DELETIONS if graces.get(name, DELETIONS_GRACE_S) < DELETIONS_GRACE_S]


def statements(replication, datacenter):
    """CQL that creates the keyspace and tables that are missing. It can be run repeatedly.

    :param replication: number of copies of each row.
    :param datacenter: the name of the one datacenter: letters, digits, ``_`` and ``-``.
    :raises ValueError: the name contains other characters.
    """
    if not datacenter.replace('_', '').replace('-', '').isalnum():
        raise ValueError('Invalid datacenter %r: use only letters, digits, "_" and "-"' % datacenter)
    keyspace = "CREATE KEYSPACE IF NOT EXISTS %s WITH replication = {'class': 'NetworkTopologyStrategy', '%s': %d}" % (
        KEYSPACE, datacenter, int(replication))
    return [keyspace] + [table.create() for table in TABLES]
