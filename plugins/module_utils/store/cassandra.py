# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The store on the Cassandra ring. It connects in the background; until it is connected, every call raises StoreUnavailable."""
from __future__ import annotations

import json
import threading
import time
from dataclasses import asdict, fields
from types import SimpleNamespace

from ..errors import OutcomeUnknown, StoreUnavailable
from ..lib.ids import id_from
from ..lib.timestamps import day_of, hour_of, hours_between
from ..model import Heartbeat, ClusterEvent, Decision, HostLoad, LoadReport, MoveRow, Placement
from ..names import application_of
from .codec import to_cell, to_row
from .connection import LWT, READ, RETRY_CONNECT_S, WRONG_PASSWORD
from .interface import CONDITIONAL, Endpoint, OpenMove, Store, check_spec_size
from .schema import DECISIONS_TTL_S
from .statements import DECISION_COLUMNS, Statements

try:
    import cassandra
    from cassandra.cluster import NoHostAvailable
    from cassandra.connection import ConnectionBusy, ConnectionException
    from cassandra.protocol import ErrorMessage
    from cassandra.query import BatchStatement, BatchType
    # With FallthroughRetryPolicy, a connection that is lost during a request raises ConnectionException, which is not a DriverException.
    _DRIVER_ERRORS = (NoHostAvailable, cassandra.DriverException, ErrorMessage, ConnectionException, ConnectionBusy)
except ImportError:  # pragma: no cover - the watcher's environment always has it
    cassandra = None

_SHARD = 0
_READ_TRIES = 3
# A host's other writes are at most this much newer than its last heartbeat, in microseconds.
_STAMP_MARGIN_US = 60 * 1000000
# The id of an event is made just before its time is read.
_ID_MARGIN_MS = 5000
# Tokens change only when a node joins or leaves.
_TOKENS_S = 60.0
_REFUSED = 'it refuses this host, which has left the fleet. The playbook ringfleet.core.join makes it a member again'
_CHECK_NODE = 'Check: systemctl status ringfleet-node; journalctl -u ringfleet-node.'


class CassandraStore(Store):
    """One host's client of the ring.

    :param make_cluster: returns a new Cluster for each attempt to connect.
    :param address: this host's address, by which its own ring node is found. :param wall: seconds since the epoch.
    """

    def __init__(self, make_cluster, address, wall=time.time):
        super().__init__()
        self._make_cluster = make_cluster
        self._address = address
        self._cluster = None
        self._session = None
        self._statements = None
        self._tokens = None
        self._wall = wall
        # By host: the timestamp of the last write to rows that only this host writes, in microseconds.
        self._stamps = {}
        self._problem = 'not connected yet'
        self._closed = threading.Event()
        self._connected = threading.Event()
        self._thread = threading.Thread(target=self._connect, name='store-connect', daemon=True)
        self._thread.start()

    def _connect(self):
        while not self._closed.is_set():
            cluster = self._make_cluster()
            try:
                session = cluster.connect()
                statements = Statements(session)
            except (*_DRIVER_ERRORS, OSError) as exc:
                self._problem = _reason(exc)
                cluster.shutdown()
                self._closed.wait(RETRY_CONNECT_S)
                continue
            self._cluster, self._statements, self._session = cluster, statements, session
            self._connected.set()
            return

    def wait_connected(self, timeout_s):
        """True once connected; for start-up and tests."""
        return self._connected.wait(timeout_s)

    def _check_connected(self):
        if not self._connected.is_set():
            raise StoreUnavailable('The ring is out of reach: %s' % self._problem, _CHECK_NODE)

    def _run(self, statement, values=(), profile=None, host=None):
        self._check_connected()
        options = {'execution_profile': profile} if profile else {}
        try:
            return [SimpleNamespace(**row) for row in self._session.execute(statement, values, host=host, **options)]
        except _DRIVER_ERRORS as exc:
            raise StoreUnavailable('The ring did not serve a request: %s' % _reason(exc),
                                   'Run "systemctl status ringfleet-node" on the hosts.') from exc

    def _read_rows(self, statement, values=(), profile=READ):
        """Returns the rows of a read. Unlike a write, a read can safely be repeated."""
        for _try in range(_READ_TRIES - 1):
            try:
                return self._run(statement, values, profile)
            except StoreUnavailable:
                continue
        return self._run(statement, values, profile)

    # -- conditional rows -------------------------------------------------------------------------------------------

    def read(self, kind, key):
        found = self._read_rows(self._prepared.read[kind], (key,), LWT)
        return to_row(kind, vars(found[0])) if found else None

    def scan(self, kind):
        return [to_row(kind, vars(row)) for row in self._read_rows(self._prepared.scan[kind])]

    def _cas(self, row, expected):
        names = [each.name for each in fields(row)]
        cells = {name: to_cell(getattr(row, name)) for name in names}
        key = CONDITIONAL[type(row)][1]
        if expected is None:
            statement, values = self._prepared.insert[type(row)], [cells[name] for name in names]
        else:
            statement = self._prepared.update[type(row)]
            values = [cells[name] for name in names if name != key] + [cells[key], expected]
        try:
            return self._session.execute(statement, values, execution_profile=LWT).was_applied
        except cassandra.Unavailable as exc:
            # Too few replicas were up, so the coordinator did not propose the write at all.
            raise StoreUnavailable('The ring has no quorum: %s' % _reason(exc),
                                   'Start ring nodes until a majority of them is up.') from exc
        except _DRIVER_ERRORS as exc:
            # Every other error can occur after the proposal was sent: CAS_WRITE_UNKNOWN (0x1700), WriteTimeout, a lost connection.
            raise OutcomeUnknown('%s %s: no answer to a conditional write, which may have been applied (%s)'
                                 % (CONDITIONAL[type(row)][0], self.key_of(row), _reason(exc))) from exc

    @property
    def _prepared(self):
        self._check_connected()
        return self._statements

    # -- what the local ring node knows -----------------------------------------------------------------------------

    def _local(self):
        local = next((host for host in self._cluster.metadata.all_hosts() if host.address == self._address), None)
        if local is None:
            raise StoreUnavailable('The ring node of this host is not in the ring', _CHECK_NODE)
        return local

    def ring_work(self):
        queries, local = self._prepared.ring_work, self._local()
        return tuple(work for work, statements in queries.items() if any(self._run(each, host=local) for each in statements))

    def copies(self):
        (row,) = self._run(self._prepared.replication)
        return sum(int(count) for name, count in row.replication.items() if name != 'class')

    def gossip(self):
        statements, local = self._prepared, self._local()
        tokens = self._tokens_at(local)
        found = []
        for row in self._run(statements.gossip, host=local):
            status = row.status_with_port or row.status or ''
            found.append(Endpoint(str(row.address), int(row.generation or 0), int(row.heartbeat or 0),
                                  status.split(',')[0], row.host_id or '', row.rack or '',
                                  tuple(sorted(tokens.get(row.address) or ()))))
        return found

    def _tokens_at(self, local):
        """{address: tokens} as the local node knows them, cached for a minute."""
        now = time.monotonic()
        if self._tokens is None or now - self._tokens[0] > _TOKENS_S:
            tokens = {row.peer: row.tokens for row in self._run(self._prepared.peers, host=local)}
            tokens.update((row.broadcast_address, row.tokens) for row in self._run(self._prepared.local, host=local))
            self._tokens = (now, tokens)
        return self._tokens[1]

    # -- plain rows -------------------------------------------------------------------------------------------------

    def put_heartbeat(self, heartbeat):
        values = (_SHARD, heartbeat.host, heartbeat.boot_id, heartbeat.started_at, heartbeat.counter, heartbeat.heartbeat_at, heartbeat.version,
                  json.dumps(asdict(heartbeat.load)), json.dumps(heartbeat.routes), json.dumps(heartbeat.suspects), heartbeat.repaired_at,
                  heartbeat.detector_suspended)
        self._run(self._prepared.put_heartbeat, (*values, self._stamp(heartbeat.host)))

    def _stamp(self, host):
        """Returns the timestamp for a write to a host's own rows, in microseconds: newer than all of that host's earlier writes.

        If its clock was once ahead, Cassandra would otherwise ignore new values until the clock reaches that time again.
        """
        now = int(self._wall() * 1e6)
        if host not in self._stamps:
            last = max((row.stamp or 0 for row in self._read_rows(self._prepared.heartbeat_stamp, (_SHARD, host))), default=0)
            self._stamps[host] = last + _STAMP_MARGIN_US if last > now else 0
        self._stamps[host] = max(now, self._stamps[host] + 1)
        return self._stamps[host]

    def heartbeats(self):
        return [Heartbeat(row.host, row.boot_id, row.started_at, row.counter, row.heartbeat_at, row.version,
                          HostLoad.from_dict(json.loads(row.load)), json.loads(row.routes or '{}'), tuple(json.loads(row.suspects or '[]')),
                          row.repaired_at or 0, row.detector_suspended or '', notified_at=row.notified_at or 0)
                # A host that was notified before its first heartbeat has a row without one.
                for row in self._read_rows(self._prepared.heartbeats, (_SHARD,)) if row.boot_id is not None]

    def put_loads(self, host, reports, gone=()):
        if not reports and not gone:
            return
        # All rows are in one partition, so Cassandra applies the batch as one mutation: readers never see half of a round.
        batch, stamp = BatchStatement(batch_type=BatchType.UNLOGGED), self._stamp(host)
        for report in reports:
            batch.add(self._prepared.put_load, (host, report.name, json.dumps(report.to_dict()), stamp))
        for name in gone:
            batch.add(self._prepared.drop_load, (stamp, host, name))
        self._run(batch)

    def loads(self, host):
        return [LoadReport.from_dict(json.loads(row.report)) for row in self._read_rows(self._prepared.loads, (host,))]

    def all_loads(self):
        return [LoadReport.from_dict(json.loads(row.report)) for row in self._read_rows(self._prepared.all_loads)]

    def put_placement(self, placement):
        self._run(self._prepared.put_placement, (placement.host, placement.name, placement.instance, placement.epoch))

    def drop_placement(self, host, name):
        self._run(self._prepared.drop_placement, (host, name))

    def placements(self, host):
        return [Placement.from_dict(vars(row)) for row in self._read_rows(self._prepared.placements, (host,))]

    def put_spec(self, name, digest, sealed):
        check_spec_size(name, sealed)
        self._run(self._prepared.put_spec, (name, digest, bytes(sealed)))

    def drop_specs(self, name):
        self._run(self._prepared.drop_specs, (name,))

    def spec(self, name, digest):
        found = self._read_rows(self._prepared.spec, (name, digest))
        return bytes(found[0].sealed) if found else None

    def put_move(self, ident, to='', changed_at=0, **columns):
        # All columns are in one partition, so Cassandra applies them as one mutation: a step never appears without its note.
        batch = BatchStatement(batch_type=BatchType.UNLOGGED)
        for name, value in columns.items():
            batch.add(self._prepared.put_move[name], (to_cell(value), ident))
        if to:
            batch.add(self._prepared.mark_move, (changed_at, to, ident))
        self._run(batch)

    def move(self, ident):
        found = self._read_rows(self._prepared.move, (ident,))
        return to_row(MoveRow, vars(found[0])) if found else None

    def moves(self):
        return [to_row(MoveRow, vars(row)) for row in self._read_rows(self._prepared.moves)]

    def index_move(self, host, ident, name='', notifies=True):
        self._run(self._prepared.index_move, (host, ident, name))
        if notifies:
            self.notify(host)

    def notify(self, host):
        self._run(self._prepared.notify, (int(self._wall() * 1e6), _SHARD, host))

    def unindex_move(self, host, ident):
        self._run(self._prepared.unindex_move, (host, ident))

    def open_moves(self, host):
        return {row.id: OpenMove(row.name or '', row.changed_at or 0) for row in self._read_rows(self._prepared.open_moves, (host,))}

    def put_event(self, event):
        values = event.id, event.kind, event.host, event.name, event.move, event.detail, event.sent_at
        self._run(self._prepared.put_event, (_SHARD, hour_of(event.sent_at), *values))
        if event.name:
            self._run(self._prepared.put_story, (application_of(event.name), *values))

    def drop_story(self, application):
        self._run(self._prepared.drop_story, (application,))

    def story(self, application, since_at):
        first = id_from(max(0, int(since_at) - _ID_MARGIN_MS))
        rows = self._read_rows(self._prepared.story, (application, first)) if application else self._read_rows(self._prepared.stories, (first,))
        return sorted((ClusterEvent.from_dict(vars(row)) for row in rows if row.sent_at >= since_at), key=lambda each: (each.sent_at, each.id))

    def events(self, since_at):
        # 5 s into the future, since other hosts' clocks may be slightly ahead.
        found, first = [], id_from(max(0, int(since_at) - _ID_MARGIN_MS))
        for hour in hours_between(since_at, time.time() * 1000 + 5000):
            found.extend(ClusterEvent.from_dict(vars(row))
                         for row in self._read_rows(self._prepared.events, (_SHARD, hour, first)) if row.sent_at >= since_at)
        return sorted(found, key=lambda each: (each.sent_at, each.id))

    def put_decision(self, decision):
        values = [getattr(decision, name) for name in DECISION_COLUMNS]
        self._run(self._prepared.put_decision, [day_of(decision.decided_at)] + [to_cell(value) for value in values])

    def decisions(self, host, day):
        found = [to_row(Decision, vars(row)) for row in self._read_rows(self._prepared.decisions, (host, day))]
        return sorted(found, key=lambda each: (each.decided_at, each.id))

    def planned_moves(self, host, since_at):
        now = self._wall() * 1000
        days = dict.fromkeys(hour[:10] for hour in hours_between(max(since_at, now - DECISIONS_TTL_S * 1000), now + 5000))
        return [row.move for day in days for row in self._read_rows(self._prepared.planned_moves, (host, day, id_from(since_at))) if row.move]

    def close(self):
        self._closed.set()
        if self._cluster is not None:
            self._cluster.shutdown()


def _reason(exc):
    """Returns one line about a driver's exception: what each node answered, without statements or values."""
    errors = getattr(exc, 'errors', None)
    if WRONG_PASSWORD in str(errors):
        return _REFUSED
    if isinstance(errors, dict) and errors:
        return '; '.join('%s: %s' % (node, str(error).split('\n', 1)[0][:120]) for node, error in errors.items())
    return '%s: %s' % (type(exc).__name__, str(exc).split('\n', 1)[0][:200])
