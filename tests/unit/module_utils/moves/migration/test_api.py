# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the queries about moves and decisions answer."""
from __future__ import annotations

from types import SimpleNamespace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.lookups import Lookups
from ansible_collections.ringfleet.core.plugins.module_utils.errors import InvalidName, UnknownMove
from ansible_collections.ringfleet.core.plugins.module_utils.lib.ids import id_from
from ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.api import MigrationApi
from ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.request import MoveRequest, next_id, send
from ansible_collections.ringfleet.core.plugins.module_utils.model import Decision
from simulator.fake_transfer import one_after_the_other
from simulator.wiring import wired


@pytest.fixture
def migrations():
    return SimpleNamespace(open=(), waiting=lambda _ident: '', waited_s=lambda _ident: 999.5)


@pytest.fixture
def api(ring, h1, migrations):
    lookups = wired(Lookups, h1.parts, engine_watch=None, has_replicas=None, heartbeats=ring, last_pass=None)
    return wired(MigrationApi, h1.parts, store=h1.store, members=ring, for_each=one_after_the_other, migrations=migrations,
                 hurry=None, last_pass=None, lookups=lookups)


def info(api, move):
    (found,) = api.move_info(id=move.id)['moves']
    return found


def listed(api, **params):
    return [(each['name'], each['outcome']) for each in api.move_info(**params)['moves']]


def test_moves_are_listed_newest_first_and_can_be_filtered(ring, api):
    for name, step in (('a', 'done'), ('b', 'committed'), ('c', 'claimed')):
        ring.run(name).ask(name).until(step)
    assert listed(api) == listed(api, hours=1) == [('c', 'open'), ('b', 'committed'), ('a', 'done')]
    assert (listed(api, open=True), listed(api, name='b')) == ([('c', 'open'), ('b', 'committed')], [('b', 'committed')])
    ring.time.pass_(3600)
    assert (len(listed(api)), len(listed(api, hours=2)), len(listed(api, hours=1))) == (3, 3, 2)


def test_the_list_reads_no_rows_of_workloads_for_moves_that_have_ended(ring, h1, api):
    ring.run().ask().until('done')
    ring.run('blog').ask('blog').set(source_step='aborted')
    h1.store.read = h1.store.open_moves = None
    assert listed(api) == [('blog', 'aborted'), ('web', 'done')]


def test_a_move_whose_target_never_reported_its_end_is_done_after_a_later_move(ring, api):
    ring.run().ask().until('cleaned')
    assert listed(api) == [('web', 'committed')]
    ring.change('web', epoch=3)
    assert listed(api) == [('web', 'done')]


def test_an_unknown_move_is_an_error(api):
    with pytest.raises(UnknownMove):
        api.move_info(id='un-known')


def test_a_move_shows_its_steps_in_order(ring, api):
    move = ring.run().ask()
    move.set(source_times={'stopped': 3, 'claimed': 1}, target_times={'created': 2})
    assert [each['step'] for each in info(api, move)['steps']] == ['source claimed', 'target created', 'source stopped']


def test_a_request_without_a_plan_is_open_until_it_is_refused_or_no_host_lists_it(ring, api):
    send(ring.store, 'a-b', MoveRequest('web', 'h1'))
    assert listed(api) == [('web', 'open')]
    ring.store.unindex_move('h1', 'a-b')
    assert (listed(api), listed(api, open=True), api.move_info(id='a-b')['moves'][0]['outcome']) == ([('web', 'abandoned')], [], 'open')
    ring.store.put_move('a-b', source_step='aborted')
    assert listed(api) == [('web', 'aborted')]


def test_a_move_that_ends_while_the_list_is_read_is_not_abandoned(ring, h1, api):
    move = ring.run().ask()
    h1.store.open_moves = lambda _host: move.set(source_step='aborted') or {}
    assert listed(api) == [('web', 'aborted')]


@pytest.mark.parametrize('columns, idle_s, stuck_s', [
    ({}, 180, 0), ({}, 180.5, 180), ({}, 5000, 5000), ({'source_step': 'aborted'}, 5000, 0),
    ({'target_step': 'image wanted'}, 600, 0), ({'target_step': 'image wanted'}, 601, 601),
    ({'target_step': 'image wanted', 'source_step': 'cleaned'}, 181, 181),
    ({'target_step': 'created'}, 181, 181), ({'target_step': 'created', 'source_step': 'copying data', 'source_note': 'copying data: 1 GB of 9 GB'}, 5000, 0)])
def test_an_open_move_is_stuck_after_three_minutes_unless_its_image_or_data_is_on_its_way(ring, api, columns, idle_s, stuck_s):
    move = ring.run().ask()
    move.set(**columns)
    ring.time.pass_(idle_s)
    assert info(api, move)['stuck_s'] == stuck_s


def test_a_host_with_a_part_in_a_move_knows_itself_how_long_it_has_waited(ring, api, migrations):
    move = ring.run().ask()
    migrations.open = (move.id,)
    assert info(api, move)['stuck_s'] == 999


@pytest.mark.parametrize('target, step, is_sent, has_next', [('', 'aborted', True, True), ('', 'aborted', False, False), ('', 'claimed', True, False)])
def test_an_aborted_move_names_the_attempt_that_followed_it(ring, api, target, step, is_sent, has_next):
    move = ring.run().ask(target=target)
    move.set(source_step=step)
    if is_sent:
        ring.store.put_move(next_id(move.id))
    assert info(api, move)['next'] == (next_id(move.id) if has_next else '')


@pytest.mark.parametrize('params, days', [({}, 1), ({'days': 0}, 1), ({'days': 2}, 2), ({'days': 99}, 31)])
def test_decisions_of_today_or_of_up_to_31_days_are_listed_newest_first(ring, h1, api, params, days):
    times = [h1.clock.wall() - back * 86_400_000 for back in range(40)]
    for at in times:
        ring.store.put_decision(Decision(id_from(at), 'h2', 'asked', decided_at=at))
    assert [each['decided_at'] for each in api.decision_info(**params)['decisions']] == times[:days]


def test_the_decisions_about_a_workload_include_those_that_say_why_it_stayed(ring, h1, api):
    for ident, name, limits in (('1', 'web', ()), ('2', 'blog', ('web: it is locked',)), ('3', 'blog', ())):
        ring.store.put_decision(Decision(ident, 'h2', 'asked', name, limits=limits, decided_at=h1.clock.wall()))
    assert [(each['id'], each['stayed']) for each in api.decision_info('web')['decisions']] == [('2', ['web: it is locked']), ('1', [])]


@pytest.mark.parametrize('query', ['target_info', 'decision_info'])
def test_a_query_checks_the_name_of_the_workload(api, query):
    with pytest.raises(InvalidName):
        getattr(api, query)('no such name!')


@pytest.mark.parametrize('column', ['asked', 'request'])
def test_a_move_that_this_version_cannot_read_is_listed_with_the_error(ring, api, column):
    move = ring.run().ask()
    assert info(api, move)['source_note'] == 'requested by unknown'
    move.set(source_note='', **{column: '{}'})
    assert info(api, move)['source_note']
