# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A living host gives a workload away only if its copy cannot run any more, and sends only data that is certainly the right one."""
from __future__ import annotations

from dataclasses import replace
from types import SimpleNamespace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.spec_store import Spec, keep
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.standby_copies import StandbyCopies, StandbyCopy, change_copies
from ansible_collections.ringfleet.core.plugins.module_utils.data.entries import Holding, Place
from ansible_collections.ringfleet.core.plugins.module_utils.data.sender import Sender
from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineUnavailable, MoveRefused
from ansible_collections.ringfleet.core.plugins.module_utils.moves.giving_away import GivingAway
from ansible_collections.ringfleet.core.plugins.module_utils.model import MovePlan, WorkloadRow
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.data import LAYER, LOG, Data
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.host_files import FOLDER

from simulator.wiring import wired
DATA = Data(FOLDER, '/srv/db')
ROW = WorkloadRow('db', 'h1', instance='first', spec_hash='spec', exclusive=True)
TO_A_COPY = MovePlan('7-1', 'db', 'h1', 'h2', instance='first', spec_hash='spec', data=(str(DATA),), data_size=900)
WITH_ALL_DATA = replace(TO_A_COPY, lineage='first')
UNKNOWN = 'without Docker, its newest data cannot be found'


class Source:
    """The host of db, whose Docker has been silent for ``silent_s``. ``sent``: (number, path, since which nanosecond) of each transfer."""

    def __init__(self, host):
        self.host, self.sent, self.steps = host, [], []
        self.silent_s, self.runs, self.waits, self.layers = 300.0, '', '', {}
        host.engine_watch = SimpleNamespace(is_dead=lambda wait_s: self.silent_s >= wait_s, silent_s=lambda: self.silent_s)
        host.members, host.sender = SimpleNamespace(row=str), Sender(self, host.workloads.data, host.store, host.clock)
        host.engine.containers, host.records.sync = self.containers, lambda: self.steps.append('flush')
        host.records.write('/srv/db/rows', 'x' * 600)
        self.record()
        self.keep_spec()
        self.giving = wired(GivingAway, host, self, flushed_before=lambda _name, taken_at: taken_at - 1)

    def record(self, folder=None):
        place = Place(DATA.path, self.host.records.identity(DATA.path) if folder is None else folder)
        self.host.ledger.holdings.put('db', Holding('first', 'first', {str(DATA): place}))

    def keep_spec(self, *data, shared=()):
        request = {'data': [each.to_dict() for each in (DATA, *data)], 'containers': [{'name': 'db', 'config': {}}], 'shared': shared}
        keep(self.host.store, self.host.key, 'db', Spec(request, 'spec', {}))

    def add_copy(self, host='h2', **fields):
        change_copies(self.host.store, 'db', lambda _before: StandbyCopies({host: StandbyCopy(1, taken_at=5, **fields)}))

    def containers(self):
        if self.silent_s:
            raise EngineUnavailable('Docker does not answer')
        return []

    def running_reason(self, _name, _instance):
        return self.runs

    def layer(self, _name, data):
        return self.layers.get(data.kind, '')

    def block(self, _name):
        self.steps.append('block')
        return self.waits

    def copy(self, _target, _move, number, path, since_ns, progress, **_options):
        self.steps.append('copy')
        self.sent.append((number, path, since_ns))
        self.meanwhile(progress)
        return 0

    def meanwhile(self, check):
        check(0)

    def prepare(self, plan=WITH_ALL_DATA, row=ROW):
        return self.giving.prepare(plan, row, False)


@pytest.fixture
def source(host):
    return Source(host)


def replace_data(source):
    source.host.records.rename('/srv/db', '/srv/old')
    source.host.records.write('/srv/db/rows', 'backup')


def delete_data(source):
    source.host.records.delete('/srv/db')


def test_a_workload_may_leave_a_dead_docker_unless_it_runs_or_is_locked(host, source):
    assert (source.giving.reason(ROW), source.giving.runs(TO_A_COPY)) == ('Docker does not answer', False)
    assert source.giving.reason(replace(ROW, locked_by='ada', locked_until=host.clock.wall() + 1)) == ''
    source.runs = 'it runs without Docker'
    assert (source.giving.reason(ROW), source.giving.runs(TO_A_COPY)) == ('', True)
    with pytest.raises(MoveRefused, match='it runs without Docker'):
        source.prepare()


def test_data_is_sent_before_the_block_and_its_changes_afterwards(host, source):
    began_ns, source.waits = host.clock.wall() * 1_000_000, 'the guard'
    assert source.prepare() == 'the guard'
    host.time.pass_(1)
    source.waits = ''
    assert source.prepare() == ''
    assert source.steps == ['flush', 'copy', 'block', 'block', 'flush', 'copy']
    assert source.sent == [(0, '/srv/db', 0), (0, '/srv/db', began_ns)]


def test_a_copy_on_the_target_is_compared_from_the_time_when_it_was_taken(source):
    source.add_copy()
    source.prepare(TO_A_COPY)
    assert source.sent[0] == (0, '/srv/db', 4_000_000)


def test_a_workload_without_data_is_only_blocked(host, source):
    plan = replace(TO_A_COPY, data=())
    with host.lease.starting():
        assert source.prepare(plan) == 'a start that is under way'
    assert (source.prepare(plan), source.steps) == ('', ['block'])


@pytest.mark.parametrize(('layers', 'paths', 'size'), [
    ({LAYER: '/docker/gone'}, {0: '/srv/db'}, 600), ({LOG: '/docker/log'}, {0: '/srv/db', 2: '/docker/log'}, 900)])
def test_layers_and_logs_go_with_the_data_if_they_can_be_found(host, source, layers, paths, size):
    host.records.write('/docker/log', 'x' * 300)
    source.layers = layers
    source.prepare()
    assert {number: path for number, path, _since in source.sent} == paths
    assert source.giving.own_data(ROW) == {'lineage': 'first', 'data_size': size, 'seals': ()}


def test_the_progress_of_a_copy_is_noted_every_five_seconds(host, source):
    def meanwhile(check):
        size = host.records.disk_usage(source.sent[-1][1])
        for third in (1, 2, 3):
            host.time.pass_(2.5)
            check(size * third // 3)

    notes, host.store.put_move = [], lambda _ident, source_note: notes.append(source_note)
    host.records.write('/docker/log', 'x' * 300)
    source.layers, source.meanwhile, source.waits = {LOG: '/docker/log'}, meanwhile, 'the guard'
    source.prepare()
    assert notes == ['copying data: 400 bytes of 900 bytes, 80 bytes/s, 6 s left', 'copying data: 700 bytes of 900 bytes, 70 bytes/s, 2 s left',
                     'copying data: 900 bytes of 900 bytes, 60 bytes/s']


@pytest.mark.parametrize('plan', [WITH_ALL_DATA, replace(TO_A_COPY, data=())], ids=['during the copy', 'after the block'])
def test_a_workload_stays_if_docker_returns(source, plan):
    source.silent_s, source.host.engine_watch.is_dead = 0.0, lambda _wait_s: True
    with pytest.raises(MoveRefused, match='Docker answers again'):
        source.prepare(plan)
    assert ('block' in source.steps) == (not plan.data)


@pytest.mark.parametrize(('act', 'row', 'reason'), [
    (delete_data, ROW, 'folder /srv/db is gone'), (lambda _source: None, replace(ROW, instance='newer'), UNKNOWN),
    (lambda source: source.keep_spec(Data(FOLDER, '/srv/unrecorded')), ROW, UNKNOWN),
    (lambda source: (delete_data(source), source.record(folder='')), ROW, UNKNOWN),
    (lambda source: source.keep_spec(shared=['/mnt/nfs']), replace(ROW, exclusive=False), 'its host may still write to /mnt/nfs')])
def test_data_that_is_not_complete_stays(source, act, row, reason):
    assert source.giving.can_send_data(ROW)
    act(source)
    assert source.giving.why_data_stays(row).startswith(reason) and not source.giving.can_send_data(row)


def test_no_data_is_offered_before_docker_counts_as_dead(source):
    source.silent_s = 299.0
    assert not source.giving.can_send_data(ROW)


def test_after_the_loss_of_the_disk_the_copy_starts_as_it_is(source):
    delete_data(source)
    assert (source.prepare(TO_A_COPY), source.steps) == ('', ['block'])


@pytest.mark.parametrize(('act', 'plan', 'reason'), [
    (delete_data, WITH_ALL_DATA, 'is gone'), (replace_data, TO_A_COPY, 'has other data than before'),
    (lambda source: source.add_copy('h3'), TO_A_COPY, UNKNOWN),
    (lambda source: source.add_copy(size=1 << 30), TO_A_COPY, 'lost most of its content'),
    (lambda source: source.add_copy('h3', size=1 << 30), WITH_ALL_DATA, 'lost most of its content'),
    (lambda _source: None, replace(TO_A_COPY, source='h3'), 'h3 failed before it had handed the application over')])
def test_nothing_is_sent_or_blocked_if_the_data_is_in_doubt(source, act, plan, reason):
    act(source)
    with pytest.raises(MoveRefused, match=reason):
        source.prepare(plan)
    assert source.steps == []


def test_with_docker_only_an_exclusive_workload_without_its_data_leaves(host, source):
    source.silent_s = 0.0
    with pytest.raises(MoveRefused, match='its host can run it again'):
        source.prepare()
    assert source.giving.prepare(TO_A_COPY, ROW, True) == 'the guard to confirm that the container has stopped'
    delete_data(source)
    assert (source.giving.reason(ROW), source.prepare()) == ('folder /srv/db is gone', '')
    assert source.giving.reason(replace(ROW, exclusive=False)) == ''
    with pytest.raises(MoveRefused, match='Docker answers again'):
        source.prepare(row=replace(ROW, exclusive=False))
