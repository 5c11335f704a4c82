# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The data of a move on its way: what the source sends, where the target lets it write, and what disturbs it there."""
from __future__ import annotations

import posixpath
from dataclasses import replace
from unittest.mock import ANY, Mock, call

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.spec_store import kept
from ansible_collections.ringfleet.core.plugins.module_utils.data.entries import Place
from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineError, MoveRefused, StoreUnavailable
from ansible_collections.ringfleet.core.plugins.module_utils.lib.texts import size_text
from ansible_collections.ringfleet.core.plugins.module_utils.data.sender import BUILD_FILES
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.host_files import LIMIT
from simulator.fixtures.project import FOLDER, up
from simulator.fixtures.standby import VOLUME

GIB = 1 << 30
LARGE = 'x' * (LIMIT + 1)
SOURCES, ARCHIVE = FOLDER + '/src', FOLDER + '/vendor.tar'


def request_of(host, plan):
    return kept(host.store, host.parts.key, plan.name, plan.spec_hash).request


@pytest.fixture
def shop(ring, h1):
    """A project on h1 whose folder is too large for the ring. The data in it splits the folder into parts."""
    for path in (SOURCES + '/main.c', ARCHIVE, FOLDER + '/media/film'):
        h1.host_files.edit(path, LARGE)
    up(h1, {'web': ('web:1', '', {'Binds': [FOLDER + '/media:/media']})})
    return ring.adopt('shop')


@pytest.mark.parametrize('count, text', [(999, '999 bytes'), (1000, '1.0 KB'), (99_900, '99.9 KB'), (100_000, '100 KB'), (5 * 10 ** 15, '5000 TB')])
def test_a_size_has_at_least_two_digits_and_the_largest_unit_that_fits(count, text):
    assert size_text(count) == text


def test_the_progress_of_all_data_is_recorded_every_five_seconds(ring, h1):
    h1.host_files.write('/var/lib/docker/volumes/more/_data/file', 'text')
    h1.host_files.write(VOLUME, 'row 1')
    move = ring.run(Binds=['rows:/rows', 'more:/more']).ask().replan(data_size=900)
    move.set(source_note='')
    notes = []

    def copy(_host, _move, _number, _path, _since_ns, progress, **_options):
        for pause_s, count in ((4.5, 100), (0.5, 400)):
            ring.time.pass_(pause_s)
            progress(count)
            notes.append(move.record.source_note)
        return 30

    h1.others.transfer.copy.side_effect = copy
    assert h1.parts.copier.copy(move.plan, request_of(h1, move.plan)) == 60
    first = 'copying data: 400 bytes of 900 bytes, 80 bytes/s, 6 s left'
    assert notes == ['', first, first, 'copying data: 800 bytes of 900 bytes, 80 bytes/s, 1 s left']


@pytest.mark.parametrize('replacement, paths', [({}, [posixpath.dirname(VOLUME), '/layer']), ({'idle': ()}, [posixpath.dirname(VOLUME)])])
def test_the_writable_layer_is_copied_unless_another_version_runs_on_the_target(ring, h1, replacement, paths):
    plan = ring.run(data=True).ask().replan(replacement=replacement).plan
    h1.engine.boxes[plan.instance]['GraphDriver'] = {'Name': 'overlay2', 'Data': {'UpperDir': '/layer'}}
    h1.host_files.write('/layer/notes', 'text')
    h1.parts.copier.copy(plan, request_of(h1, plan))
    assert [each.args[3:5] for each in h1.others.transfer.copy.mock_calls] == [(path, 0) for path in paths]


def test_the_last_copy_compares_all_that_looks_unchanged_but_an_empty_writable_layer(ring, h1):
    plan = ring.run(data=True).ask().plan
    h1.engine.boxes[plan.instance]['GraphDriver'] = {'Name': 'overlay2', 'Data': {'UpperDir': '/layer'}}
    ring.time.pass_(60)
    h1.parts.copier.copy(plan, request_of(h1, plan), since_ns=h1.parts.clock.wall() * 10 ** 6, is_last=True)
    assert [each.args[3] for each in h1.others.transfer.copy.mock_calls] == [posixpath.dirname(VOLUME)]


@pytest.mark.parametrize('is_during', [False, True], ids=['before the copy', 'during the copy'])
def test_a_copy_fails_if_the_data_vanishes(ring, h1, is_during):
    plan = ring.run(data=True).ask().plan
    h1.others.transfer.copy.side_effect = lambda *_args, **_kw: h1.host_files.delete(VOLUME) or 0
    if not is_during:
        h1.host_files.replace(posixpath.dirname(VOLUME), {})
        h1.host_files.write(VOLUME, 'on another disk')
    with pytest.raises(EngineError, match='volume rows'):
        h1.parts.copier.copy(plan, request_of(h1, plan))
    assert h1.others.transfer.copy.called == is_during


def test_the_source_may_write_into_the_volumes_of_the_new_copy(ring, h2):
    move = ring.run(data=True).ask().until('created')
    assert h2.parts.destinations.path_of_data('h1', move.id, 0) == posixpath.dirname(VOLUME)
    for source, ident, number, reason in [('h3', move.id, 0, 'does not wait for data from h3'), ('h1', 'un-known', 0, 'does not wait'),
                                          ('h1', move.id, 1, 'where it keeps the writable layer'), ('h1', move.id, 3, 'no data with the number 3')]:
        with pytest.raises(MoveRefused, match=reason):
            h2.parts.destinations.path_of_data(source, ident, number)


@pytest.mark.parametrize('step, row', [('admitted', {}), ('stopped', {}), ('committed', {}), ('created', {'move': ''}), ('created', {'epoch': 2})])
def test_the_source_may_not_write_before_the_creation_or_after_its_last_copy(ring, h2, step, row):
    move = ring.run(data=True).ask().until(step)
    ring.change('web', **row)
    with pytest.raises(MoveRefused, match='does not wait for data'):
        h2.parts.destinations.path_of_data('h1', move.id, 0)


@pytest.mark.parametrize('bind, is_removed, step', [('rows:/rows', False, 'failed'), ('rows:/rows', True, 'failed'), ('rows:/rows:ro', False, 'committed')])
def test_a_move_fails_if_another_container_could_write_to_the_arriving_data(ring, h2, bind, is_removed, step):
    move = ring.run(data=True).ask().until('stopped')
    assert h2.target.arriving.is_waiting()
    h2.engine.run('visitor', 'web:1', Binds=[bind])
    if is_removed:
        h2.target.arriving.started({})
        h2.engine.remove_running('visitor')
    move.target()
    assert move.record.target_step == step
    move.target()
    assert not h2.target.arriving.is_waiting()


@pytest.mark.parametrize('project, step', [('web', 'failed'), ('blog', 'committed')])
def test_a_move_fails_if_a_container_of_its_project_starts_on_the_target(ring, h2, project, step):
    move = ring.run(data=True).ask().until('stopped')
    h2.target.arriving.started({'com.docker.compose.project': project})
    move.target()
    assert move.record.target_step == step


def test_the_data_of_an_aborted_move_is_no_longer_watched(ring, h2):
    move = ring.run(data=True).ask().until('stopped')
    ring.change('web', move='')
    move.until('withdrawn')
    assert not h2.target.arriving.is_waiting()


def test_a_large_project_folder_follows_the_move_with_its_build_files_last(shop, h1):
    move = shop.ask('shop').until('cleaned')
    sent = [each for each in h1.others.transfer.copy.mock_calls if each.args[3] in (SOURCES, ARCHIVE)]
    assert sent == [call(shop.of('h2'), move.id, ANY, SOURCES, without=BUILD_FILES), call(ANY, move.id, ANY, SOURCES, without=()),
                    call(ANY, move.id, ANY, ARCHIVE, without=())]
    assert move.record.source_note == ''


def test_a_project_folder_may_replace_only_what_is_missing_or_unchanged_since_it_left(shop, h1, h2):
    request = request_of(h1, shop.ask('shop').until('cleaned').plan)
    assert {SOURCES, ARCHIVE} <= set(h1.parts.projects.replaceable(request)) & set(h2.parts.projects.replaceable(request))
    shop.time.pass_(1)
    for host in (h1, h2):
        host.host_files.edit(SOURCES + '/main.c', 'edited')
        assert {SOURCES, ARCHIVE} & set(host.parts.projects.replaceable(request)) == {ARCHIVE}


@pytest.mark.parametrize('more, note', [(0, ''), (1, 'the project folder was not copied, so no image can be built on h2: it has more than 1.1 GB')])
def test_a_project_folder_of_more_than_a_gibibyte_stays_behind(shop, h1, more, note):
    h1.host_files.disk_usage = lambda path: GIB + more if path == SOURCES else 0
    assert shop.ask('shop').until('cleaned').record.source_note == note


@pytest.mark.parametrize('more, note', [
    (0, 'requested by'), (1, 'Application shop cannot move: its images are built from its folder, which has more than 1.1 GB')])
def test_a_project_does_not_move_if_its_images_are_built_from_a_folder_that_would_stay_behind(shop, h1, more, note):
    h1.host_files.disk_usage = lambda path: GIB + more if path == SOURCES else 0
    h1.workloads.used_images.known = lambda _container: {**h1.engine.image('web:1'), 'Config': {'Labels': {'com.docker.compose.project': 'shop'}}}
    assert shop.ask('shop').record.source_note.startswith(note)


@pytest.mark.parametrize('changes', [{'replacement': {'idle': ()}}, {'mode': 'failover', 'lineage': ''}])
def test_the_project_folder_is_not_sent_for_another_version_or_a_failover(shop, h1, changes):
    assert h1.parts.projects.copy(replace(shop.ask('shop').plan, **changes)) == ''
    h1.others.transfer.copy.assert_not_called()


def test_the_copy_of_a_project_folder_is_repeated_if_the_ring_is_out_of_reach(shop, h1):
    plan, h1.store.spec = shop.ask('shop').plan, Mock(side_effect=StoreUnavailable('out of reach'))
    h1.parts.store.retain(())  # As after a restart of the watcher.
    with pytest.raises(StoreUnavailable):
        h1.parts.projects.copy(plan)


def test_the_target_accepts_the_parts_of_a_project_folder_that_replace_nothing_if_it_has_room(shop, h1, h2):
    h2.host_files.edit(SOURCES + '/notes', 'of somebody else')
    move = shop.ask('shop').until('healthy')
    # The data, the writable layer and the log come first.
    numbers = {each['path']: number for number, each in enumerate(request_of(h1, move.plan)['project'], 3)}

    def answer(number, source='h1'):
        try:
            return h2.parts.destinations.path_of_data(source, move.id, number)
        except MoveRefused as exc:
            return exc.message

    h2.disk = h2.parts.settings.disk_reserve + GIB
    assert (answer(numbers[ARCHIVE]), h2.host_files.kind(ARCHIVE)) == (ARCHIVE, 'file')
    assert answer(numbers[SOURCES]) == '%s on h2 has other content' % SOURCES
    assert answer(3).startswith(FOLDER)
    assert answer(3 + len(numbers)) == 'Project shop has no folder with the number %d' % len(numbers)
    assert 'does not wait' in answer(numbers[ARCHIVE], 'h3')
    h2.disk -= 1
    assert answer(numbers[ARCHIVE]) == 'the disk of h2 is nearly full'
    move.until('cleaned')
    assert 'does not wait' in answer(numbers[ARCHIVE])


def test_a_copy_whose_data_is_gone_is_withdrawn_instead_of_committed(ring, h2):
    move = ring.run(data=True).ask().until('stopped')
    h2.ledger.holdings.put('web', replace(h2.ledger.holdings.of('web'), places={'volume rows': Place('/mnt/rows', 'former')}))
    move.until('failed').until('withdrawn')
    assert (move.record.target_note, ring.row().owner) == ('on h2, volume rows is gone', 'h1')
