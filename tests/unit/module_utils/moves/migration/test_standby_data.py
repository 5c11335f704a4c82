# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The standby copies on a host: where their data arrives, how changes to them are noticed, and how a failover uses them."""
from __future__ import annotations

import contextlib
from dataclasses import replace
from unittest.mock import ANY, Mock, call, patch
from urllib.parse import quote

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.standby_copies import ANY_AGE_S, StandbyCopies, StandbyCopy, change_copies, copies_of
from ansible_collections.ringfleet.core.plugins.module_utils.data import texts
from ansible_collections.ringfleet.core.plugins.module_utils.data.old.proven_deletion import ProvenDeletion
from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineError, MoveRefused
from ansible_collections.ringfleet.core.plugins.module_utils.data.standby import received as standby_data
from ansible_collections.ringfleet.core.plugins.module_utils.model import FleetRow
from ansible_collections.ringfleet.core.plugins.module_utils.moves.giving_away import GivingAway
from ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.request import readable_plan
from ansible_collections.ringfleet.core.plugins.module_utils.rpc import peers
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.data import Data
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.host_files import LIMIT
from simulator.fixtures.project import FOLDER, up
from simulator.fixtures.standby import VOLUME
from simulator.wiring import wired

MIB = 1 << 20
HOME = '/var/lib/docker/ringfleet/standby'
ROWS = HOME + '/web/0/volume rows'
LONG = '/srv/' + 'x' * 300


def record_copy(ring, name='web', copies=None, **copy):
    """Record a complete copy on h2, and return it."""
    found = StandbyCopy(spec_hash=ring.row(name).spec_hash, **copy)
    change_copies(ring.store, name, lambda _before: StandbyCopies({'h2': found}, **copies or {}))
    return found


@pytest.fixture
def copy(ring, h2):
    """A complete StandbyCopy of ``web`` on h2."""
    ring.run(data=True)
    h2.host_files.write(ROWS + '/rows', 'row 1')
    h2.parts.received.note_arrival(ROWS)
    ring.time.pass_(1)
    return record_copy(ring, lineage='first', seals=('a move',))


def test_data_is_named_after_its_path_within_the_limit_for_the_name_of_a_file():
    assert standby_data.name_of(Data('writable layer', '', 'db')) == 'writable layer of db'
    assert standby_data.name_of(Data('folder', 'x' * 248)) == 'folder ' + 'x' * 248
    names = {standby_data.name_of(Data('folder', each + 'x' * 248)) for each in 'ab'}
    assert [len(each) for each in names] == [255, 255]


def test_a_new_copy_arrives_beside_the_last_complete_one(ring, h2):
    ring.run(data=True)
    assert h2.parts.received.arriving_path('h1', ring.row().instance, 0) == ROWS
    for slot in (0, 1):
        record_copy(ring, slot=slot)
        assert h2.parts.received.arriving_path('h1', ring.row().instance, 0) == '%s/web/%d/volume rows' % (HOME, 1 - slot)


def test_the_place_for_arriving_data_is_created(ring, h2):
    h2.host_files.create_empty = Mock()
    h2.parts.received.arriving_path('h1', ring.run(data=True).row().instance, 0)
    h2.host_files.create_empty.assert_called_once_with(ROWS, 'folder')


@pytest.mark.parametrize('source, row, number, reason', [
    ('h3', {}, 0, 'h3 does not own the application [0-9a-f]{12},'), ('h1', {'move': 'm'}, 0, 'or it is moving'),
    ('h1', {'instance': 'newer'}, 0, 'does not own'),
    ('h1', {}, 2, 'Application web has no data with the number 2')])
def test_only_the_owner_of_a_workload_that_does_not_move_may_send_its_data(ring, h2, source, row, number, reason):
    instance = ring.run(data=True).row().instance
    ring.change('web', **row)
    with pytest.raises(MoveRefused, match=reason):
        h2.parts.received.arriving_path(source, instance, number)


@pytest.mark.parametrize('older, needed', [(0, 104), (1, 103), (6, 100)])
def test_a_copy_needs_room_above_the_reserve_for_what_an_older_one_does_not_give_back(ring, h2, older, needed):
    record_copy(ring.run(data=True), slot=1, copies={'size': 4 * MIB})
    if older:
        h2.host_files.write(ROWS + '/rows', 'x' * older * MIB)
    h2.disk = needed * MIB
    h2.parts.received.arriving_path('h1', ring.row().instance, 0)
    h2.disk -= 1
    with pytest.raises(MoveRefused, match='The disk of h2 has %d MiB, and the copy and the reserve need %d MiB' % (needed - 1, needed)):
        h2.parts.received.arriving_path('h1', ring.row().instance, 0)


def test_a_change_after_the_arrival_of_a_copy_is_recorded(ring, h2, copy):
    assert not h2.parts.received.mark_if_changed('web', copy)
    h2.host_files.edit(ROWS + '/rows', 'edited')
    assert h2.parts.received.mark_if_changed('web', copy)
    assert copies_of(ring.store, 'web').hosts['h2'].is_changed


def test_a_copy_that_is_known_as_changed_stays_so(h2, copy):
    assert h2.parts.received.mark_if_changed('web', replace(copy, is_changed=True))


@pytest.mark.parametrize('has_ended', [False, True])
def test_data_that_the_fleet_sends_is_no_change(ring, h2, copy, has_ended):
    if not has_ended:
        record_copy(ring, slot=1)
        h2.parts.received.arriving_path('h1', ring.row().instance, 0)
    h2.host_files.write(ROWS + '/rows', 'row 2')
    if has_ended:
        h2.parts.received.note_arrival(ROWS)
    ring.time.pass_(1)
    assert not h2.parts.received.mark_if_changed('web', copy)


def test_a_copy_of_an_older_version_is_watched_from_its_first_check(ring, h2, copy):
    h2.host_files.delete(HOME + '/web/0.arrived')
    assert not h2.parts.received.mark_if_changed('web', copy)
    ring.time.pass_(1)
    h2.host_files.edit(ROWS + '/rows', 'edited')
    assert h2.parts.received.mark_if_changed('web', copy)


def test_a_copy_that_arrives_during_the_search_for_changes_is_no_change(h2, copy):
    h2.host_files.edit(ROWS + '/rows', 'row 3')
    search = h2.host_files.changed_here_since
    h2.host_files.changed_here_since = lambda *args: h2.parts.received.note_arrival(ROWS) or search(*args)
    assert not h2.parts.received.mark_if_changed('web', copy)


def test_a_failover_fills_the_volume_from_the_copy_and_continues_its_lineage(ring, h2, copy):
    h2.host_files.sync, h2.others.transfer.local_progress = h2.others.transfer.sync, lambda: 0
    move = ring.fail_over().until('created')
    assert h2.others.transfer.mock_calls == [call.copy_back(ROWS, VOLUME.rpartition('/')[0]), call.sync()]
    holding = h2.ledger.holdings.of('web')
    assert (holding.identity, holding.instance, holding.history) == ('first', move.record.instance, ('a move', move.id))


@pytest.mark.parametrize('happens, note', [
    (lambda ring, files: files.edit(ROWS + '/rows', 'edited'), 'Somebody has changed the copy of the data of web on h2'),
    (lambda ring, files: files.edit(ROWS + '/rows', 'edited') or record_copy(ring, copies={'max_age_s': ANY_AGE_S}), ''),
    (lambda ring, files: files.delete(ROWS), 'The copy of the data of web on h2 is incomplete: volume rows is missing'),
    (lambda ring, files: change_copies(ring.store, 'web', lambda copies: copies.without('h2')), 'h2 has no complete copy of the data of web')])
def test_a_failover_fails_with_a_damaged_copy_unless_a_person_has_chosen_it(ring, h2, copy, happens, note):
    move = ring.fail_over().until('image ready')
    happens(ring, h2.host_files)
    move.target()
    assert move.record.target_note == note


@pytest.mark.parametrize('paths, is_found', [(['/a' + LONG], True), (['/a' + LONG, '/b' + LONG], False)])
def test_a_long_path_in_a_copy_of_version_1_0_is_found_unless_it_is_ambiguous(ring, h2, paths, is_found):
    record_copy(ring.run())
    former = '%s/web/0/%s' % (HOME, quote('folder /a' + LONG, safe=' ')[-255:])
    h2.host_files.write(former + '/file', 'text')
    request = {'data': [Data('folder', path).to_dict() for path in paths], 'containers': []}
    with contextlib.nullcontext() if is_found else pytest.raises(EngineError, match='incomplete'):
        h2.parts.received.restore('web', request, h2.engine.run('web', 'web:1'), [].append, lambda *_: [])
    assert h2.others.transfer.copy_back.mock_calls == [call(former, paths[0])] * is_found


def test_a_failover_restores_the_parts_of_a_large_project_folder_that_replace_nothing(ring, h1, h2):
    paths = {name: '%s/%s' % (FOLDER, name) for name in ('src', 'src/main.c', 'vendor.tar', 'taken.tar', 'not copied.tar', 'media/film')}
    for name in list(paths)[1:]:
        h1.host_files.edit(paths[name], 'x' * (LIMIT + 1))
    up(h1, {'db': ('web:1', '', {'Binds': [FOLDER + '/media:/media']})})
    record_copy(ring.adopt('shop'), 'shop')
    for data in ('folder %s/media' % FOLDER, 'folder ' + paths['src'], 'file ' + paths['vendor.tar'], 'file ' + paths['taken.tar']):
        h2.host_files.write('%s/shop/0/%s/content' % (HOME, quote(data, safe=' ')), 'text')
    h2.host_files.edit(paths['taken.tar'], 'of somebody else')
    move = ring.fail_over('shop').until('done')
    assert h2.others.transfer.copy_back.mock_calls[1:] == [
        call(ANY, paths['src'], standby_data.BUILD_FILES), call(ANY, paths['src'], ()), call(ANY, paths['vendor.tar'], ())]
    assert (move.record.target_note, h2.host_files.kind(paths['vendor.tar'])) == ('', 'file')
    request = h2.parts.requests.of(move.plan)
    h2.others.transfer.copy_back.side_effect = EngineError('No space left')
    assert h2.parts.received.restore_project(move.plan, request) == (
        'the project folder is incomplete, so no image can be built on h2: No space left')
    assert h2.parts.received.restore_project(replace(move.plan, mode='stop-first'), request) == ''


@pytest.mark.parametrize('mode, is_sealed', [('stop-first', True), ('failover', False)])
def test_data_from_a_host_without_docker_is_not_sealed_by_its_move(ring, h1, h2, mode, is_sealed):
    move = ring.run(data=True).ask().replan(seals=('earlier',)).until('healthy')
    assert h2.ledger.holdings.of('web').history == ('earlier', move.id)
    # The history names failovers too, so their source must not seal its old data.
    move.replan(mode=mode, source_lives=True).until('cleaned')
    seals = [each['sealed']['move'] for each in h1.workloads.data.aside.listed().values()]
    assert (seals, h1.states()) == (([move.id], {}) if is_sealed else ([], {'web': 'exited'}))


@pytest.mark.parametrize('row, is_right', [({'moved_for': 'asked'}, True), ({}, False), ({'moved_for': 'asked', 'instance': 'other'}, False)])
def test_data_without_a_record_continues_the_copies_only_if_a_move_brought_it(ring, h1, row, is_right):
    instance = ring.run(data=True).row().instance
    h1.ledger.holdings.put('web', None)
    ring.tables.rows[FleetRow].pop('data of web')
    record_copy(ring, lineage='first')
    ring.change('web', **row)
    found = texts.with_remedy(h1.ledger.settle('web', instance, h1.workloads.inspect(instance)), 'web')
    assert found == ('' if is_right else 'other hosts have copies of other data. To get the former data back: ringfleet restore web --to copy. '
                                         'If the data here is right: ringfleet accept-data web')


@pytest.mark.parametrize('copy_is, is_refused', [(None, False), ({'size': 5}, True), ({'size': 5, 'is_superseded': True}, False)])
def test_emptied_data_does_not_move_while_it_would_replace_a_good_copy(ring, h1, copy_is, is_refused):
    h1.host_files.write(VOLUME + '-table/1', 'row 1')
    ring.run(data=True)
    h1.ledger.observer.note_content('web')
    h1.host_files.delete(VOLUME + '-table')
    if copy_is:
        record_copy(ring, **copy_is)
    assert ('. If the data here is right: ringfleet accept-data web' in ring.ask().record.source_note) == is_refused


@pytest.mark.parametrize('steps, reason', [
    (['stop', 'lose'], 'volume rows is gone'), (['stop', 'remove', 'lose'], 'volume rows is gone'), (['stop', 'lose', 'other'], 'volume rows is gone'),
    (['stop', 'rename', 'lose'], 'volume rows is gone'),
    (['stop'], ''), (['lose'], ''), (['stop', 'lose', 'restore'], ''), (['stop', 'remove', 'lose', 'recreate', 'stop'], '')])
def test_data_has_vanished_if_its_workload_is_down_and_no_person_has_stepped_in(ring, h1, steps, reason):
    engine, files = ring.run(data=True)['h1'].engine, h1.host_files
    does = {'stop': lambda: engine.stop('web', 1), 'remove': lambda: engine.remove('web'), 'lose': lambda: files.delete(VOLUME),
            'restore': lambda: files.restore(VOLUME, 'a backup'), 'recreate': lambda: engine.run('web', 'web:1'), 'other': lambda: engine.run('blog', 'web:1'),
            'rename': lambda: engine.rename('web', 'former')}
    for step in steps:
        does[step]()
    assert wired(GivingAway, h1.parts, Mock(), engine_watch=None, lease=None, log=None, flushed_before=None).lost_data(ring.row()) == reason


def is_deleted(ring, ident):
    """Whether h2 deletes the unused data that a failed move has brought. h1 answers its question."""
    hosts = {name: wired(ProvenDeletion, ring[name].parts, store=ring.store, plan_of_move=lambda each: readable_plan(ring.store.move(each)),
                         log=Mock(), replica_check=Mock(unverified_reason=lambda _row: '')) for name in ('h1', 'h2')}
    aside, asked = ring['h2'].workloads.data.aside, {}
    ring['h2'].host_files.edit('/srv/brought/rows', 'row 1')
    aside.plan('web', 'brought', {'/srv/brought': None})
    aside.finish('brought', lambda _path: False, Mock())
    aside.mark_unused('brought', ident)
    with (patch.object(peers, 'send', lambda _store, sent, _host, _method, question, _until: asked.update(question) or sent),
          patch.object(peers, 'answer', lambda _store, _sent: hosts['h1'].confirm(**asked))):
        for _pass in range(2):
            hosts['h2'].run()
    if 'brought' in aside.listed():
        aside.delete('brought')
        return False
    return True


def test_the_data_of_a_failed_move_may_be_deleted_once_its_source_has_aborted_with_the_original(ring, h1):
    move = ring.run(data=True).ask().until('claimed')
    assert not is_deleted(ring, move.id)
    ring.change('web', move='', move_to='')
    assert is_deleted(ring, move.id) and not is_deleted(ring, 'expired')
    h1.host_files.delete(VOLUME)
    assert not is_deleted(ring, move.id)


def test_the_data_of_a_failed_failover_may_be_deleted_while_its_standby_copy_is_here(ring, h2, copy):
    move = ring.fail_over()
    assert is_deleted(ring, move.id)
    h2.host_files.delete(HOME)
    assert not is_deleted(ring, move.id)


def test_data_with_a_long_path_is_found_under_its_present_name(ring, h2):
    record_copy(ring.run())
    data = Data('folder', LONG)
    path = '%s/web/0/%s' % (HOME, standby_data.name_of(data))
    h2.host_files.write(path + '/file', 'text')
    h2.parts.received.restore('web', {'data': [data.to_dict()], 'containers': []}, h2.engine.run('web', 'web:1'), [].append, lambda *_: [])
    h2.others.transfer.copy_back.assert_called_once_with(path, LONG)
