# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The simulated ring: which hosts reach each other, which rows have a quorum, and what happens to a write whose answer is lost."""
from __future__ import annotations

import zlib

from ansible_collections.ringfleet.core.plugins.module_utils.errors import Conflict, OutcomeUnknown, StoreUnavailable
from ansible_collections.ringfleet.core.plugins.module_utils.model import WorkloadRow, HostRow
from ansible_collections.ringfleet.core.plugins.module_utils.store.interface import Endpoint
from simulator.fake_store import MemoryStore

from simulator.fleet import tokens_of

# A partition can affect each of these channels. A link is (channel, from, to).
DATA, GOSSIP, PROBE = 'data', 'gossip', 'probe'
CHANNELS = (DATA, GOSSIP, PROBE)

LWT_TIMEOUT_S = 1.5
READ_TIMEOUT_S = 2.0

CONDITIONAL_WRITE = '_cas'
# Store method: table. The first argument determines the partition and so the replicas. WHOLE needs a quorum of every token range.
READS = {'read': 'rows', 'scan': '', 'heartbeats': 'heartbeats', 'loads': 'loads', 'all_loads': '', 'placements': 'placements', 'spec': 'specs',
         'move': 'moves', 'moves': '', 'open_moves': 'moves_by_host', 'events': 'events', 'decisions': 'decisions',
         'planned_moves': 'decisions', 'story': ''}
PLAIN_WRITES = {'put_heartbeat': 'heartbeats', 'put_loads': 'loads', 'put_placement': 'placements', 'drop_placement': 'placements', 'put_spec': 'specs',
                'put_move': 'moves', 'index_move': 'moves_by_host', 'unindex_move': 'moves_by_host', 'put_event': 'events',
                'put_decision': 'decisions', 'drop_specs': 'specs', 'drop_story': 'events'}
WHOLE = ''
HEARTBEATS = 'heartbeats'


def copies_of(size):
    """The replication factor of a ring with so many nodes, as in ringadmin/replication.py."""
    return 5 if size >= 5 else min(3, size)


class Links:
    """Which hosts reach each other. ``cut``: {link: number of faults that break it}.

    :param salt: determines which replicas a key has.
    """

    def __init__(self, hosts, salt):
        self._hosts = hosts
        self._salt = salt
        self.cut = {}

    def sever(self, links):
        for link in links:
            self.cut[link] = self.cut.get(link, 0) + 1

    def mend(self, links):
        for link in links:
            self.cut[link] -= 1
            if not self.cut[link]:
                del self.cut[link]

    def open(self, channel, here, there):
        """Whether messages from ``here`` reach ``there``."""
        return here == there or (channel, here, there) not in self.cut

    def both(self, channel, here, there):
        return all(self.open(channel, *way) for way in ((here, there), (there, here)))

    def heard_by(self, listener):
        """Names of the nodes whose gossip reaches a host, directly or through others."""
        up = [name for name, host in self._hosts.items() if host.node_up]
        if not self.cut:
            return up
        heard, edge = {listener}, [listener]
        while edge:
            there = edge.pop()
            for here in up:
                if here not in heard and self.open(GOSSIP, here, there):
                    heard.add(here)
                    edge.append(here)
        return [name for name in up if name in heard]

    def quorum(self, client, key):
        """For the ring client of a host: (whether a write of this key reaches a quorum, whether the answers come back). WHOLE means all keys."""
        names = list(self._hosts)
        firsts = range(len(names)) if key == WHOLE else (zlib.crc32(('%s %s' % (self._salt, key)).encode()) % len(names),)
        found = [self._quorum_at(client, names, first) for first in firsts]
        return all(arrives for arrives, _answered in found), all(answered for _arrives, answered in found)

    def _quorum_at(self, client, names, first):
        copies = copies_of(len(names))
        replicas = [names[(first + each) % len(names)] for each in range(copies)]
        coordinator = next((each for each in [client, *names] if self._hosts[each].node_up and self.both(DATA, client, each)), None)
        if coordinator is None:
            return False, False
        up = [each for each in replicas if self._hosts[each].node_up and self.open(DATA, coordinator, each)]
        back = [each for each in up if self.open(DATA, each, coordinator)]
        return len(up) > copies // 2, len(back) > copies // 2


class RingStore(MemoryStore):
    """The ring client of one host. Calls take time and can fail. A write can be applied without an answer, or late."""

    def __init__(self, fleet, host):
        super().__init__(fleet.tables, fleet.new_nonce)
        self._fleet = fleet
        self._host = host
        for name in READS:
            setattr(self, name, self._reading(name, getattr(self, name)))
        for name in PLAIN_WRITES:
            setattr(self, name, self._writing(name, getattr(self, name)))

    def _key(self, table, args):
        """The partition that a call uses, as a text. WHOLE if it needs all partitions."""
        if table in (WHOLE, HEARTBEATS, 'events'):
            return table
        first = args[1] if table == 'rows' else args[0]
        return '%s %s' % (table, first if isinstance(first, str) else first.host)

    def _fails(self, chance):
        return chance > 0 and self._fleet.chance.random() < chance

    def _reading(self, name, inner):
        def call(*args):
            return self._host.do(name, args, lambda: self._read_once(name, inner, args))
        return call

    def _read_once(self, name, inner, args):
        host, fleet = self._host, self._fleet
        if fleet.outage or self._fails(host.reads_fail) or not fleet.links.quorum(host.name, self._key(READS[name], args))[1]:
            host.sleep(READ_TIMEOUT_S * fleet.chance.random())
            raise StoreUnavailable('The ring did not serve a request: %s' % name)
        if name == 'scan':
            return [fleet.uncommitted.get((type(row), self.key_of(row)), row) for row in inner(*args)]
        if name == 'read':
            # A serial read completes a write that was accepted but not committed.
            fleet.uncommitted.pop((args[0], args[1]), None)
        return inner(*args)

    def _writing(self, name, inner):
        def call(*args, **columns):
            return self._host.do(name, args, lambda: self._write_once(name, inner, args, columns), columns)
        return call

    def _write_once(self, name, inner, args, columns):
        host, fleet = self._host, self._fleet
        arrives, answered = fleet.links.quorum(host.name, self._key(PLAIN_WRITES[name], args))
        lost = self._fails(host.writes_lost)
        unanswered = fleet.outage or lost or not answered or self._fails(host.answers_lost)
        if arrives and not lost and not fleet.outage:
            inner(*args, **columns)
        if unanswered:
            host.sleep(READ_TIMEOUT_S)
            raise StoreUnavailable('The ring did not serve a request: %s' % name)

    def _settle(self, before, after):
        """Like Store._settle. A write that it reports as not applied must never be applied later."""
        try:
            return super()._settle(before, after)
        except Conflict:
            self._fleet.safety.write_denied(after)
            raise

    def _cas(self, row, expected):
        me = self._host.name
        if isinstance(row, HostRow) and row.host != me:
            self._fleet.safety.decided[row.nonce] = self._fleet.time.now
            self._host.before_claim('host')
        elif isinstance(row, WorkloadRow) and row.move and row.owner != me and row.move_to:
            self._host.before_claim('container')
        return self._host.do(CONDITIONAL_WRITE, (row, expected), lambda: self._cas_once(row, expected))

    def _cas_once(self, row, expected):
        host, fleet = self._host, self._fleet
        answered = fleet.links.quorum(host.name, 'rows %s' % self.key_of(row))[1]
        if fleet.outage or not answered:
            host.sleep(LWT_TIMEOUT_S)
            if fleet.chance.random() < 0.5:
                raise StoreUnavailable('The ring has no quorum')
            raise self._unknown(row)
        if self._fails(host.writes_lost):
            host.sleep(LWT_TIMEOUT_S)
            raise self._unknown(row)
        if not self._fails(host.answers_lost):
            return self.apply(row, expected)
        # The answer is lost. The write was applied, will be applied later, or never.
        fate = fleet.chance.choice(('applied', 'uncommitted', 'late', 'late', 'never'))
        if fate in ('applied', 'uncommitted'):
            before = fleet.tables.rows[type(row)].get(self.key_of(row))
            if self.apply(row, expected) and fate == 'uncommitted' and before is not None:
                fleet.uncommitted[(type(row), self.key_of(row))] = before
        elif fate == 'late':
            fleet.tasks.at(fleet.time.now + LWT_TIMEOUT_S + fleet.chance.random() * fleet.latest_s, lambda: self.apply(row, expected, late=True))
        host.sleep(LWT_TIMEOUT_S)
        raise self._unknown(row)

    def _unknown(self, row):
        return OutcomeUnknown('%s: the answer to a conditional write is lost' % self.key_of(row))

    def apply(self, row, expected, late=False):
        """Apply the conditional write, and check the rules."""
        fleet = self._fleet
        before = self.tables.rows[type(row)].get(self.key_of(row))
        applied = MemoryStore._cas(self, row, expected)
        if applied:
            fleet.uncommitted.pop((type(row), self.key_of(row)), None)
            fleet.safety.row_written(self._host.name, before, row)
        if late:
            fleet.trace(self._host.name, 'late write of %s %s' % (self.key_of(row), 'was applied' if applied else 'was not applied'))
        return applied

    def gossip(self):
        host, fleet = self._host, self._fleet
        return host.do('gossip', (), lambda: self._gossip_once(host, fleet))

    @staticmethod
    def _gossip_once(host, fleet):
        if not host.node_up or host.reads_fail >= 1:
            raise StoreUnavailable('The ring node of this host does not answer')
        for name in fleet.links.heard_by(host.name):
            node = fleet.hosts[name]
            host.hears[name] = Endpoint(node.address, node.node_generation, int(fleet.time.now), 'NORMAL', 'id-%d' % node.number,
                                        tokens=tokens_of(node.number))
        return list(host.hears.values())
