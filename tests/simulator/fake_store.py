# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The store in memory, for the simulator. It passes the same contract tests as the store on Cassandra.

MemoryStores that share one Tables object act as the clients of several hosts on one ring.
"""
from __future__ import annotations

import threading
from dataclasses import dataclass, field, replace

from ansible_collections.ringfleet.core.plugins.module_utils.lib.ids import id_from
from ansible_collections.ringfleet.core.plugins.module_utils.lib.timestamps import day_of
from ansible_collections.ringfleet.core.plugins.module_utils.model import MoveRow
from ansible_collections.ringfleet.core.plugins.module_utils.store.interface import CONDITIONAL, OpenMove, Store, check_spec_size, new_nonce


@dataclass(frozen=True)
class Tables:
    """The shared state of a simulated ring."""
    rows: dict = field(default_factory=lambda: {kind: {} for kind in CONDITIONAL})
    heartbeats: dict = field(default_factory=dict)
    notified: dict = field(default_factory=dict)
    loads: dict = field(default_factory=dict)
    placements: dict = field(default_factory=dict)
    specs: dict = field(default_factory=dict)
    moves: dict = field(default_factory=dict)
    open_moves: dict = field(default_factory=dict)
    events: dict = field(default_factory=dict)
    decisions: dict = field(default_factory=dict)
    endpoints: dict = field(default_factory=dict)
    ring: dict = field(default_factory=lambda: {'copies': 3})
    lock: threading.RLock = field(default_factory=threading.RLock)


class MemoryStore(Store):
    """One host's client of a simulated ring. ``work`` is what ``ring_work`` returns."""

    def __init__(self, tables, nonces=new_nonce):
        super().__init__(nonces)
        self.tables = tables
        self.work = ()

    def read(self, kind, key):
        with self.tables.lock:
            return self.tables.rows[kind].get(key)

    def scan(self, kind):
        with self.tables.lock:
            return list(self.tables.rows[kind].values())

    def _cas(self, row, expected):
        with self.tables.lock:
            rows = self.tables.rows[type(row)]
            now = rows.get(self.key_of(row))
            if (now.nonce if now is not None else None) != expected:
                return False
            rows[self.key_of(row)] = row
            return True

    def gossip(self):
        with self.tables.lock:
            return list(self.tables.endpoints.values())

    def ring_work(self):
        return self.work

    def copies(self):
        return self.tables.ring['copies']

    def put_heartbeat(self, heartbeat):
        with self.tables.lock:
            self.tables.heartbeats[heartbeat.host] = heartbeat

    def heartbeats(self):
        with self.tables.lock:
            return [replace(each, notified_at=self.tables.notified.get(each.host, 0)) for each in self.tables.heartbeats.values()]

    def put_loads(self, host, reports, gone=()):
        with self.tables.lock:
            mine = self.tables.loads.setdefault(host, {})
            mine.update({report.name: report for report in reports})
            for name in gone:
                mine.pop(name, None)

    def loads(self, host):
        with self.tables.lock:
            return [each for _name, each in sorted(self.tables.loads.get(host, {}).items())]

    def all_loads(self):
        with self.tables.lock:
            return [each for reports in self.tables.loads.values() for each in reports.values()]

    def put_placement(self, placement):
        with self.tables.lock:
            self.tables.placements[(placement.host, placement.name)] = placement

    def drop_placement(self, host, name):
        with self.tables.lock:
            self.tables.placements.pop((host, name), None)

    def placements(self, host):
        with self.tables.lock:
            return [each for key, each in sorted(self.tables.placements.items()) if key[0] == host]

    def put_spec(self, name, digest, sealed):
        check_spec_size(name, sealed)
        with self.tables.lock:
            self.tables.specs[(name, digest)] = bytes(sealed)

    def drop_specs(self, name):
        with self.tables.lock:
            for key in [each for each in self.tables.specs if each[0] == name]:
                del self.tables.specs[key]

    def spec(self, name, digest):
        with self.tables.lock:
            return self.tables.specs.get((name, digest))

    def put_move(self, ident, to='', changed_at=0, **columns):
        with self.tables.lock:
            if to:
                listed = self.tables.open_moves.setdefault(to, {})
                listed[ident] = replace(listed.get(ident, OpenMove()), changed_at=changed_at)
            self.tables.moves[ident] = replace(self.tables.moves.get(ident, MoveRow(ident)), **columns)

    def move(self, ident):
        with self.tables.lock:
            return self.tables.moves.get(ident)

    def moves(self):
        with self.tables.lock:
            return list(self.tables.moves.values())

    def index_move(self, host, ident, name='', notifies=True):
        with self.tables.lock:
            listed = self.tables.open_moves.setdefault(host, {})
            listed[ident] = replace(listed.get(ident, OpenMove()), name=name)
        if notifies:
            self.notify(host)

    def notify(self, host):
        with self.tables.lock:
            self.tables.notified[host] = self.tables.notified.get(host, 0) + 1

    def unindex_move(self, host, ident):
        with self.tables.lock:
            self.tables.open_moves.get(host, {}).pop(ident, None)

    def open_moves(self, host):
        with self.tables.lock:
            return dict(sorted(self.tables.open_moves.get(host, {}).items()))

    def put_event(self, event):
        with self.tables.lock:
            self.tables.events[event.id] = event

    def events(self, since_at):
        with self.tables.lock:
            found = [each for each in self.tables.events.values() if each.sent_at >= since_at]
        return sorted(found, key=lambda each: (each.sent_at, each.id))

    def story(self, application, since_at):
        return [each for each in self.events(since_at) if each.name and application in ('', each.name.partition('@')[0])]

    def drop_story(self, application):
        with self.tables.lock:
            for ident in [ident for ident, each in self.tables.events.items() if each.name.partition('@')[0] == application]:
                del self.tables.events[ident]

    def put_decision(self, decision):
        with self.tables.lock:
            self.tables.decisions[decision.id] = decision

    def decisions(self, host, day):
        with self.tables.lock:
            found = [each for each in self.tables.decisions.values()
                     if each.host == host and day_of(each.decided_at) == day]
        return sorted(found, key=lambda each: (each.decided_at, each.id))

    def planned_moves(self, host, since_at):
        with self.tables.lock:
            return [each.move for ident, each in sorted(self.tables.decisions.items()) if each.host == host and each.move and ident >= id_from(since_at)]

    def close(self):
        """Nothing to close."""
