# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How generations of data get onto the disk of their host and into the ring."""
from __future__ import annotations

from unittest.mock import Mock, patch

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.data.entries import Entry, Holding
from ansible_collections.ringfleet.core.plugins.module_utils.data.verdict import Kind
from ansible_collections.ringfleet.core.plugins.module_utils.errors import FilesError, StoreUnavailable
from ansible_collections.ringfleet.core.plugins.module_utils.model import FleetRow, HostRow, WorkloadRow
from simulator.fake_store import MemoryStore, Tables
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.workloads import Workloads
from simulator.clock import VirtualClock, VirtualTime
from simulator.fake_engine import FakeEngine
from simulator.fake_host_files import FakeHostFiles
from simulator.fake_images import image_of
from simulator.fake_transfer import one_after_the_other
from simulator.wiring import ledger_of

ROWS, PARTS = '/var/lib/docker/volumes/db/_data', ('volume db',)


class Host:
    """A host on which the container ``web`` runs with a volume."""

    def __init__(self, name, tables):
        self.name, self.tables, self.store, self._time = name, tables, MemoryStore(tables), VirtualTime()
        self._clock = VirtualClock(self._time)
        engine, self.files = FakeEngine(name, self._clock), FakeHostFiles(self._clock)
        self._workloads = Workloads(engine, self.files, one_after_the_other, self._clock, name)
        engine.add_image(image_of('web:1'))
        self.files.edit(ROWS + '/rows', '1')
        self.id = engine.run('web', 'web:1', Binds=['db:/data'])
        self.containers = self._workloads.inspect(self.id)
        self.restart()

    def restart(self):
        self._time.pass_(1)
        self.ledger = ledger_of(self.name, self.store, self.files, self._workloads, self._clock, lambda host: HostRow(host, 'normal'))

    def own(self):
        self.tables.rows[WorkloadRow]['web'] = WorkloadRow('web', self.name, 1, self.id)

    def settle(self):
        return self.ledger.settle('web', self.id, self.containers)

    def receive(self, identity, **holding):
        """The move m1 brings the data, and commits."""
        places = self.ledger.observer.places(self._workloads.mounts(self.containers).data, self.containers)
        self.ledger.arrive('web', Holding(identity, self.id, places, 'm1', **holding))
        self.own()
        return self.ledger.sync('web', True)

    def kind(self):
        return self.ledger.check('web', self.id, self.containers).kind

    @property
    def holding(self):
        return self.ledger.holdings.of('web')

    @property
    def entry(self):
        return self.ledger.entry('web')


@pytest.fixture
def h1():
    """The owner, whose data is in the ledger."""
    host = Host('h1', Tables())
    host.own()
    host.settle()
    return host


@pytest.fixture
def h2(h1):
    return Host('h2', h1.tables)


def test_the_first_data_of_the_owner_is_generation_one(h1):
    assert (h1.entry, h1.holding.number, h1.kind()) == (Entry(h1.id, h1.holding.generation, 1, 'h1', PARTS), 1, Kind.CURRENT)


def test_each_copy_begins_a_generation_with_a_new_id(h1):
    found = [(h1.ledger.advance('web'), h1.entry.generation) for _copy in range(2)]
    assert [number for number, _id in found] == [2, 3]
    assert found[0][1] != found[1][1] == h1.holding.generation


def test_a_former_host_is_behind_and_cannot_advance(h1, h2):
    entry = h2.receive(h1.id)
    assert (entry, h2.kind(), h1.kind()) == (Entry(h1.id, 'm1', 2, 'h2', PARTS), Kind.CURRENT, Kind.OLDER)
    assert (h1.ledger.advance('web'), h1.entry) == (0, entry)


def test_a_crash_between_disk_and_ring_leaves_the_host_ahead_until_the_next_sync(h1):
    with patch.object(h1.store, 'swap', Mock(side_effect=SystemExit)), pytest.raises(SystemExit):
        h1.ledger.advance('web')
    h1.restart()
    assert (h1.holding.number, h1.entry.number, h1.kind()) == (2, 1, Kind.AHEAD)
    assert (h1.ledger.sync('web', True), h1.kind()) == (Entry(h1.id, h1.holding.generation, 2, 'h1', PARTS), Kind.CURRENT)


def test_the_ring_never_gets_a_generation_that_is_not_on_the_disk(h1):
    before = h1.entry
    with patch.object(h1.files, 'write_record', Mock(side_effect=FilesError('No space left'))), pytest.raises(FilesError):
        h1.ledger.advance('web')
    assert (h1.entry, h1.kind()) == (before, Kind.CURRENT)


def test_without_the_ring_the_verdict_is_unknown(h1):
    h1.store.read = Mock(side_effect=StoreUnavailable('out of reach'))
    assert h1.kind() is Kind.UNKNOWN


def test_accepted_data_becomes_the_newest_generation_of_the_same_identity(h1, h2):
    h2.own()
    assert (h2.settle().kind, h2.holding, h2.entry.host) == (Kind.FOREIGN, None, 'h1')
    h2.ledger.accept('web', h2.id, h2.containers)
    assert (h2.entry, h2.kind(), h1.kind()) == (Entry(h1.id, h2.holding.generation, 2, 'h2', PARTS), Kind.CURRENT, Kind.OLDER)


def test_after_the_end_of_an_entry_any_host_begins_afresh_and_the_numbers_go_on(h1, h2):
    assert h2.ledger.holder('web') == 'h1'
    h1.ledger.end('web')
    assert (h2.ledger.holder('web'), h2.entry) == ('', Entry(h1.id, h1.holding.generation, 1))
    h2.own()
    assert (h2.settle().kind, h2.entry) == (Kind.AHEAD, Entry(h2.id, h2.holding.generation, 2, 'h2', PARTS))


def test_an_entry_outlives_its_containers_but_not_its_data(h1):
    assert h1.ledger.sync('web', False).parts == PARTS
    h1.files.delete(ROWS)
    assert (h1.ledger.sync('web', False).parts, h1.ledger.holder('web')) == ((), '')


@pytest.mark.parametrize('step', [1, -1], ids=['the former host first', 'the last host first'])
def test_a_new_ring_learns_the_newest_generation_from_the_records(h1, h2, step):
    entry = h2.receive(h1.id)
    for table in (FleetRow, WorkloadRow):
        h1.tables.rows[table].clear()
    for host in (h1, h2)[::step]:
        host.ledger.sync('web', False)
    assert (h1.entry, h1.kind(), h2.kind()) == (entry, Kind.OLDER, Kind.CURRENT)


def test_writes_that_a_failover_left_behind_are_listed_until_they_are_dismissed(h1, h2):
    assert (h2.receive(h1.id, forks={'h1': 7}).forks, h2.holding.forks) == ({'h1': 7}, {})
    h2.ledger.dismiss('web', ['h1'])
    assert h2.entry.forks == {}


def test_the_history_has_the_latest_hundred_moves_until_a_person_puts_other_files_there(h1, h2):
    moves = tuple('m%d' % number for number in range(101))
    h2.receive(h1.id, history=moves)
    h2.restart()
    assert h2.settle().history == moves[1:]
    h2.ledger.forget_history('web')
    assert h2.settle().history == ()
