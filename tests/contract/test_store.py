# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The contract of the store: the same tests run on the in-memory store and on the real ring."""
from __future__ import annotations

import threading
import time
from dataclasses import replace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import Conflict, OutcomeUnknown, SpecTooLarge
from ansible_collections.ringfleet.core.plugins.module_utils.lib.ids import id_from
from ansible_collections.ringfleet.core.plugins.module_utils.lib.timestamps import day_of
from ansible_collections.ringfleet.core.plugins.module_utils.model import (
    Heartbeat,
    ClusterEvent,
    WorkloadRow,
    Decision,
    FleetRow,
    HostLoad,
    HostRow,
    LoadReport,
    MoveRow,
    Placement,
)
from ansible_collections.ringfleet.core.plugins.module_utils.store.interface import SPEC_LIMIT, OpenMove


@pytest.mark.parametrize('row', [
    WorkloadRow('NAME', 'h1', 3, 'abc', 'hash', 'web:1', 'running', 'm1', 'h2', 'h0'),
    HostRow('NAME', '', 2, 1750000000000, 'h1', 'boot', '10.0.0.1', ('fd00::1',), 2222, 'ssh-ed25519 A', 'ssh-ed25519 B'),
    HostRow('NAME', maintenance_until=1750000600000),
    HostRow('NAME', facts={'rack': 'r1', 'disk': 'ssd "fast"', 'zone': 'Zürich'}),
    FleetRow('NAME', 'value')], ids=['WorkloadRow', 'HostRow', 'HostRow in maintenance', 'HostRow with facts', 'FleetRow'])
def test_a_row_is_read_as_it_was_written(store, unique, row):
    key = {'WorkloadRow': 'name', 'HostRow': 'host', 'FleetRow': 'key'}[type(row).__name__]
    written = store.swap(None, replace(row, **{key: unique}))
    assert written.nonce
    assert store.read(type(row), unique) == written
    assert written in store.scan(type(row))


def test_writing_facts_replaces_all_old_facts(store, unique):
    first = store.swap(None, HostRow(unique, facts={'disk': 'hdd', 'gpu': 'none'}))
    store.swap(first, replace(first, facts={'disk': 'ssd'}))
    assert store.read(HostRow, unique).facts == {'disk': 'ssd'}


def test_missing_entries_are_none_or_empty(store, unique):
    assert store.read(WorkloadRow, unique) is None
    assert store.spec(unique, 'hash') is None
    assert store.move(unique) is None
    assert store.loads(unique) == []
    assert store.placements(unique) == []
    assert store.open_moves(unique) == {}


def test_a_row_is_created_only_once(store, unique):
    first = store.swap(None, FleetRow(unique, 'first'))
    with pytest.raises(Conflict):
        store.swap(None, FleetRow(unique, 'second'))
    assert store.read(FleetRow, unique) == first


def test_a_swap_fails_if_the_row_changed_after_it_was_read(store, unique):
    first = store.swap(None, FleetRow(unique, '1'))
    second = store.swap(first, FleetRow(unique, '2'))
    assert second.nonce != first.nonce
    with pytest.raises(Conflict):
        store.swap(first, FleetRow(unique, '3'))
    assert store.read(FleetRow, unique).value == '2'


def test_a_swap_of_a_missing_row_does_not_create_it(store, unique):
    with pytest.raises(Conflict):
        store.swap(FleetRow(unique, '0', nonce='n'), FleetRow(unique, '1'))
    assert store.read(FleetRow, unique) is None


def test_exactly_one_of_many_concurrent_writers_succeeds(store, unique):
    first, won, lost = store.swap(None, FleetRow(unique, 'start')), [], []

    def write(number):
        for _try in range(20):
            try:
                won.append(store.swap(first, FleetRow(unique, str(number))))
                return
            except Conflict:
                lost.append(number)
                return
            except OutcomeUnknown:
                continue

    threads = [threading.Thread(target=write, args=(number,)) for number in range(6)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    assert len(won) == 1
    assert len(lost) == 5
    assert store.read(FleetRow, unique) == won[0]


def test_a_fence_changes_only_the_nonce(store, unique):
    first = store.swap(None, FleetRow(unique, 'value'))
    fenced = store.fence(FleetRow, unique)
    assert (fenced.value, fenced.nonce != first.nonce) == ('value', True)
    with pytest.raises(Conflict):
        store.swap(first, FleetRow(unique, 'late'))


def test_a_fence_on_a_missing_row_stops_a_late_insert(store, unique):
    store.fence(FleetRow, unique)
    with pytest.raises(Conflict):
        store.swap(None, FleetRow(unique, 'late'))


def test_a_swap_succeeds_if_only_the_answer_was_lost(store, unique, monkeypatch):
    first, real = store.swap(None, FleetRow(unique, '1')), store._cas
    answers = iter(['lose'])

    def losing(row, expected):
        applied = real(row, expected)
        if next(answers, None):
            raise OutcomeUnknown('the answer is lost')
        return applied

    monkeypatch.setattr(store, '_cas', losing)
    second = store.swap(first, FleetRow(unique, '2'))
    assert store.read(FleetRow, unique) == second


def test_a_lost_write_cannot_be_applied_later(store, unique, monkeypatch):
    first, real, late = store.swap(None, FleetRow(unique, '1')), store._cas, []

    def losing(row, expected):
        if not late:
            late.append((row, expected))
            raise OutcomeUnknown('the request is lost, and may yet arrive')
        return real(row, expected)

    monkeypatch.setattr(store, '_cas', losing)
    with pytest.raises(Conflict, match='can no longer apply'):
        store.swap(first, FleetRow(unique, '2'))
    assert real(*late[0]) is False
    assert store.read(FleetRow, unique).value == '1'


def test_a_write_with_an_unknown_outcome_blocks_further_writes_until_it_is_resolved(store, unique, monkeypatch):
    first, real = store.swap(None, FleetRow(unique, '1')), store._cas

    def losing(row, expected):
        raise OutcomeUnknown('out of reach')

    monkeypatch.setattr(store, '_cas', losing)
    for _try in range(2):
        with pytest.raises(OutcomeUnknown):
            store.swap(first, FleetRow(unique, '2'))
    monkeypatch.setattr(store, '_cas', real)
    with pytest.raises(Conflict):
        store.swap(first, FleetRow(unique, '3'))
    now = store.read(FleetRow, unique)
    assert now.value == '1'
    assert store.swap(now, FleetRow(unique, '4')).value == '4'


def test_ring_work_reports_a_running_repair_of_the_local_ring_node(store, repair):
    assert store.ring_work() == ()
    seen = set()
    with repair(store) as running:
        while running():
            seen.add(store.ring_work())
    assert any('a repair' in words for words in seen)
    assert {word for words in seen for word in words} <= {'streaming', 'a repair'}
    assert store.ring_work() == ()


def test_the_store_returns_the_number_of_copies(store):
    assert store.copies() in (1, 2, 3, 5)


def test_a_heartbeat_replaces_the_previous_one(store, unique):
    for counter in (1, 2):
        heartbeat = Heartbeat(unique, 'boot', 5, counter, 1750000000000, '1.0.0', HostLoad(2.0, 0.5, 1 << 30, 1 << 20, 1.5, overloaded=('hot',)),
                              {'h2': 1.25}, ('h3', 'h4'), 1740000000000, 'it paused for 3.0 s')
        store.put_heartbeat(heartbeat)
    assert [each for each in store.heartbeats() if each.host == unique] == [heartbeat]


def test_load_reports_are_replaced_and_deleted(store, unique):
    one = LoadReport('one', unique, cpu_used=0.5, findings=('hot',), rules=('require disk=ssd',), mode='start-first', rebalance=True)
    two = LoadReport('two', unique)
    store.put_loads(unique, [one, two])
    store.put_loads(unique + '-2', [replace(two, host=unique + '-2')])
    assert store.loads(unique) == [one, two]
    found = {(each.host, each.name): each for each in store.all_loads()}
    assert (found[unique, 'one'], found[unique + '-2', 'two']) == (one, replace(two, host=unique + '-2'))
    store.put_loads(unique, [replace(one, cpu_used=0.7)], ['two'])
    assert store.loads(unique) == [replace(one, cpu_used=0.7)]


def test_heartbeats_and_load_reports_are_accepted_after_the_clock_of_a_host_was_set_back(store, an_hour_ahead, unique):
    heartbeat = Heartbeat(unique, 'boot', 5, 1, 1750000000000, '1.0.0', HostLoad(2.0, 0.5, 1 << 30, 1 << 20, 1.5))
    one, two = LoadReport('one', unique, cpu_used=0.5), LoadReport('two', unique)
    an_hour_ahead.put_heartbeat(heartbeat)
    an_hour_ahead.put_loads(unique, [one, two])
    for counter in (2, 3):
        store.put_heartbeat(replace(heartbeat, counter=counter))
        assert [each.counter for each in store.heartbeats() if each.host == unique] == [counter]
    store.put_loads(unique, [replace(one, cpu_used=0.7)], ['two'])
    assert store.loads(unique) == [replace(one, cpu_used=0.7)]


def test_placements_are_written_and_deleted(store, unique):
    placement = Placement(unique, 'web', 'abc', 2)
    store.put_placement(placement)
    assert store.placements(unique) == [placement]
    store.drop_placement(unique, 'web')
    assert store.placements(unique) == []


def test_a_spec_larger_than_one_mebibyte_is_refused(store, unique):
    store.put_spec(unique, 'hash', b'\x00\xff' * (SPEC_LIMIT // 2))
    assert store.spec(unique, 'hash') == b'\x00\xff' * (SPEC_LIMIT // 2)
    with pytest.raises(SpecTooLarge, match=unique):
        store.put_spec(unique, 'other', b'x' * (SPEC_LIMIT + 1))
    assert store.spec(unique, 'other') is None


def test_the_specs_of_one_workload_are_dropped(store, unique):
    keys = [(unique, 'a'), (unique, 'b'), (unique + '-2', 'a')]
    for key in keys:
        store.put_spec(*key, b'sealed')
    store.drop_specs(unique)
    assert [store.spec(*key) for key in keys] == [None, None, b'sealed']


def test_source_and_target_write_their_own_columns_of_a_move(store, unique):
    store.put_move(unique, asked='{}', source_step='planned', source_times={'planned': 1})
    store.put_move(unique, target_step='admitted', target_times={'admitted': 2})
    store.put_move(unique, source_step='claimed')
    move = MoveRow(unique, '{}', '', 'claimed', '', {'planned': 1}, 'admitted', '', {'admitted': 2})
    assert store.move(unique) == move
    assert move in store.moves()


def test_a_new_open_move_changes_the_heartbeat_of_its_host(store, unique):
    store.index_move(unique, '0001-a')
    assert not [each for each in store.heartbeats() if each.host == unique]
    store.put_heartbeat(Heartbeat(unique, 'boot', 1, 1, 1, '1.0.0'))
    (first,) = [each.notified_at for each in store.heartbeats() if each.host == unique]
    store.index_move(unique, '0002-b')
    store.put_heartbeat(Heartbeat(unique, 'boot', 1, 2, 2, '1.0.0'))
    (second,) = [each.notified_at for each in store.heartbeats() if each.host == unique]
    assert 0 < first != second


def test_open_moves_are_sorted_oldest_first(store, unique):
    for ident in ('0002-b', '0001-a'):
        store.index_move(unique, ident, 'web')
    assert list(store.open_moves(unique).items()) == [('0001-a', OpenMove('web')), ('0002-b', OpenMove('web'))]
    store.unindex_move(unique, '0001-a')
    store.unindex_move(unique, '0001-a')
    assert store.open_moves(unique) == {'0002-b': OpenMove('web')}


def test_a_step_of_one_host_shows_in_the_list_of_the_other(store, unique):
    store.index_move(unique, '0001-a', 'web')
    store.put_move('0001-a', unique, 5, source_step='stopped')
    assert store.open_moves(unique) == {'0001-a': OpenMove('web', 5)}
    assert store.move('0001-a').source_step == 'stopped'
    # The other host has finished its part meanwhile.
    store.unindex_move(unique, '0001-a')
    store.put_move('0001-a', unique, 6, source_step='cleaned')
    assert store.open_moves(unique) == {'0001-a': OpenMove('', 6)}


def test_a_mark_is_ahead_only_of_a_row_without_its_step(store, unique):
    store.put_move(unique, source_times={'claimed': 4})
    before = store.move(unique)
    store.put_move(unique, unique, 5, target_times={'created': 5})
    listed = store.open_moves(unique)[unique]
    assert listed.is_ahead_of(before) and not listed.is_ahead_of(store.move(unique))


def test_events_are_selected_by_time_and_sorted(store, unique):
    now = int(time.time() * 1000)
    early, late = (ClusterEvent('%s-%s' % (id_from(at - 1), unique), 'moved', 'h1', 'web', 'm', 'd', at) for at in (now - 60000, now))
    store.put_event(late)
    store.put_event(early)
    assert [each for each in store.events(now - 120000) if each.id.endswith(unique)] == [early, late]
    assert [each for each in store.events(now) if each.id.endswith(unique)] == [late]


def test_the_story_of_an_application_has_its_replicas_and_outlasts_the_other_events(store, unique):
    now = int(time.time() * 1000)
    old, new, other = (ClusterEvent('%s-%s' % (id_from(at - 1), name), 'moved', 'h1', name, 'm', 'd', at)
                       for name, at in ((unique, now - 86400000), (unique + '@h2', now), (unique + 'x', now + 1)))
    for each in (new, other, old):
        store.put_event(each)
    assert (store.story(unique, 0), store.story(unique, now)) == ([old, new], [new])
    assert [each for each in store.story('', now) if unique in each.name] == [new, other]
    store.drop_story(unique)
    assert [each for each in store.story('', 0) if unique in each.name] == [other]


def test_the_moves_that_a_host_has_planned_are_selected_by_time(store, unique):
    now = int(time.time() * 1000)
    for move, host, at in (('late', unique, now), ('early', unique, now - 86400000), ('other', unique + 'x', now), ('', unique, now)):
        ident = '%s-%s' % (id_from(at), move)
        store.put_decision(Decision(ident, host, 'asked', 'web', move, 'h2', decided_at=at))
    assert store.planned_moves(unique, now - 86400000) == ['early', 'late']
    assert store.planned_moves(unique, now - 1000) == ['late']
    assert store.planned_moves(unique, now + 1) == []


def test_decisions_are_selected_by_day(store, unique):
    now = int(time.time() * 1000)
    decision = Decision('d1', unique, 'asked', 'web', 'm', 'h2', 'because', {'alpha': 2.0}, ({'host': 'h2'},),
                        ('db: it stays',), {'cpu': 0.5, 'memory': 7}, ('require disk=ssd',), now)
    store.put_decision(decision)
    assert store.decisions(unique, day_of(now)) == [decision]
    assert store.decisions(unique, '2001-01-01') == []
