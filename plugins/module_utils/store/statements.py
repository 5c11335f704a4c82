# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""All CQL statements of the Cassandra store, prepared once per connection."""
from __future__ import annotations

from dataclasses import fields

from ..model import Decision
from .interface import CONDITIONAL
from .schema import KEYSPACE

try:
    from cassandra import ConsistencyLevel
except ImportError:  # pragma: no cover - the watcher's environment always has it
    ConsistencyLevel = None

MOVE_COLUMNS = ('asked', 'request', 'source_step', 'source_note', 'source_times', 'target_step', 'target_note', 'target_times',
                'instance')
DECISION_COLUMNS = tuple(each.name for each in fields(Decision))


class Statements:
    """The prepared statements of one session.

    :raises cassandra.DriverException: the ring refuses to prepare a statement, for example because the tables do not exist yet.
    """

    def __init__(self, session):
        def prepare(text):
            return session.prepare(text.replace('{ks}', KEYSPACE))

        self.read, self.scan, self.insert, self.update = {}, {}, {}, {}
        for kind, (table, key) in CONDITIONAL.items():
            names = [each.name for each in fields(kind)]
            others = [name for name in names if name != key]
            self.read[kind] = prepare('SELECT * FROM {ks}.%s WHERE %s=?' % (table, key))
            self.read[kind].consistency_level = ConsistencyLevel.SERIAL
            self.scan[kind] = prepare('SELECT * FROM {ks}.%s' % table)
            self.insert[kind] = prepare('INSERT INTO {ks}.%s (%s) VALUES (%s) IF NOT EXISTS' % (
                table, ', '.join('"%s"' % name for name in names), ', '.join('?' * len(names))))
            self.update[kind] = prepare('UPDATE {ks}.%s SET %s WHERE %s=? IF nonce=?' % (
                table, ', '.join('"%s"=?' % name for name in others), key))
        self.put_heartbeat = prepare(
            'INSERT INTO {ks}.heartbeats (shard, host, boot_id, started_at, counter, heartbeat_at, version, load, routes, suspects, repaired_at,'
            ' detector_suspended) VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?) USING TIMESTAMP ?')
        self.heartbeats = prepare('SELECT * FROM {ks}.heartbeats WHERE shard=?')
        self.heartbeat_stamp = prepare('SELECT WRITETIME(counter) AS stamp FROM {ks}.heartbeats WHERE shard=? AND host=?')
        self.put_load = prepare('INSERT INTO {ks}.loads (host, name, report) VALUES (?, ?, ?) USING TIMESTAMP ?')
        self.drop_load = prepare('DELETE FROM {ks}.loads USING TIMESTAMP ? WHERE host=? AND name=?')
        self.loads = prepare('SELECT report FROM {ks}.loads WHERE host=?')
        self.all_loads = prepare('SELECT report FROM {ks}.loads')
        self.put_placement = prepare('INSERT INTO {ks}.placements (host, name, instance, epoch) VALUES (?, ?, ?, ?)')
        self.drop_placement = prepare('DELETE FROM {ks}.placements WHERE host=? AND name=?')
        self.placements = prepare('SELECT * FROM {ks}.placements WHERE host=?')
        self.put_spec = prepare('INSERT INTO {ks}.specs (name, hash, sealed) VALUES (?, ?, ?)')
        self.drop_specs = prepare('DELETE FROM {ks}.specs WHERE name=?')
        self.spec = prepare('SELECT sealed FROM {ks}.specs WHERE name=? AND hash=?')
        self.put_move = {name: prepare('UPDATE {ks}.moves SET %s=? WHERE id=?' % name) for name in MOVE_COLUMNS}
        self.move = prepare('SELECT * FROM {ks}.moves WHERE id=?')
        self.moves = prepare('SELECT * FROM {ks}.moves')
        self.index_move = prepare('INSERT INTO {ks}.moves_by_host (host, id, name) VALUES (?, ?, ?)')
        self.mark_move = prepare('UPDATE {ks}.moves_by_host SET changed_at=? WHERE host=? AND id=?')
        self.notify = prepare('UPDATE {ks}.heartbeats SET notified_at=? WHERE shard=? AND host=?')
        self.unindex_move = prepare('DELETE FROM {ks}.moves_by_host WHERE host=? AND id=?')
        self.open_moves = prepare('SELECT id, name, changed_at FROM {ks}.moves_by_host WHERE host=?')
        self.put_event = prepare(
            'INSERT INTO {ks}.events (shard, hour, id, kind, host, name, move, detail, sent_at) VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?)')
        self.events = prepare('SELECT * FROM {ks}.events WHERE shard=? AND hour=? AND id>=?')
        self.put_story = prepare('INSERT INTO {ks}.stories (application, id, kind, host, name, move, detail, sent_at) VALUES (?, ?, ?, ?, ?, ?, ?, ?)')
        self.drop_story = prepare('DELETE FROM {ks}.stories WHERE application=?')
        self.story = prepare('SELECT * FROM {ks}.stories WHERE application=? AND id>=?')
        self.stories = prepare('SELECT * FROM {ks}.stories WHERE id>=? ALLOW FILTERING')
        self.put_decision = prepare('INSERT INTO {ks}.decisions (day, %s) VALUES (?%s)' % (
            ', '.join(DECISION_COLUMNS), ', ?' * len(DECISION_COLUMNS)))
        self.decisions = prepare('SELECT * FROM {ks}.decisions WHERE host=? AND day=?')
        self.planned_moves = prepare('SELECT move FROM {ks}.decisions WHERE host=? AND day=? AND id>=?')

        def prepare_local(text):
            # These tables are local to each node, so only the node that is asked can answer.
            made = prepare(text)
            made.consistency_level = ConsistencyLevel.ONE
            return made

        # Every host runs this every 1 to 3 s. Without the other 50 columns it takes a fraction of the CPU time.
        self.gossip = prepare_local('SELECT address, generation, heartbeat, status_with_port, status, host_id, rack FROM system_views.gossip_info')
        self.peers = prepare_local('SELECT peer, tokens FROM system.peers_v2')
        self.local = prepare_local('SELECT broadcast_address, tokens FROM system.local')
        self.replication = prepare_local("SELECT replication FROM system_schema.keyspaces WHERE keyspace_name='{ks}'")
        # Finished work stays listed for days, so select what is running. A repair that another node leads shows up only as validation or streaming.
        self.ring_work = {
            'streaming': (prepare_local("SELECT id FROM system_views.streaming WHERE status='start' LIMIT 1 ALLOW FILTERING"),),
            'a repair': tuple(prepare_local('SELECT id FROM system_views.%s WHERE completed=false LIMIT 1 ALLOW FILTERING' % table)
                              for table in ('repairs', 'repair_validations'))}
