# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A user removes copies during a move. At whatever step that happens, the move ends, and the container runs if that is still possible."""
from __future__ import annotations

from dataclasses import replace

import pytest
from simulator.fake_images import image_of
from simulator.crash_injection import IDLE, WRITES
from simulator.fixtures.migration import assert_runs_once, fleet_with, settled
from simulator.fixtures.variants import variants

# Longer than a target tries to recreate a copy.
_LONG_S = 260


def remove(fleet, hosts):
    """Remove the container on each of these hosts, as ``docker rm -f`` does."""
    for host in hosts:
        if any(each.name == 'web' for each in fleet[host].engine.containers()):
            fleet[host].engine.remove_running('web')


def at_write(fleet, host, number, act):
    """Call ``act`` after the given write of the watcher on a host. Returns the list of its writes, which grows."""
    made, fuse = [], fleet[host].fuse
    before = fuse.guard

    def guard(name, call):
        result = before(name, call)
        if name in WRITES and name not in IDLE:
            made.append(name)
            if len(made) == number:
                act()
        return result

    fuse.guard = guard
    return made


def request_move(fleet):
    return fleet['h3'].call('move.ask', name='web', target='h2')['id']


def move_info(fleet, ident):
    return fleet['h3'].call('move.info', id=ident)['moves'][0]


@variants('mode', ['stop-first', 'start-first'])
@variants('writer', ['h1', 'h2'], regular=(1,))
@pytest.mark.parametrize('hosts, images', [pytest.param(('h1',), 'kept', marks=pytest.mark.extended), pytest.param(('h2',), 'kept', marks=pytest.mark.extended),
                                           (('h1', 'h2'), 'kept'), pytest.param(('h2',), 'gone', marks=pytest.mark.extended),
                                           pytest.param(('h1', 'h2'), 'gone', marks=pytest.mark.extended)],
                         ids=['source', 'target', 'both', 'target and image', 'both and image'])
def test_a_move_ends_whenever_a_copy_is_removed(mode, hosts, writer, images):
    number = 0
    while True:
        number += 1
        fleet = fleet_with(mode)
        made = at_write(fleet, writer, number, lambda fleet=fleet: (remove(fleet, hosts), images == 'gone' and fleet['h2'].engine.images.clear()))
        ident = request_move(fleet)
        fleet.run_until(settled(fleet, ident), _LONG_S)
        if len(made) < number:
            break
        assert move_info(fleet, ident)['outcome'] in ('done', 'aborted')
        assert fleet['h3'].call('move.info', open=True)['moves'] == []
        fleet.run(60)
        # Either the container was released because its last copy was removed, or it runs, or its host shows why it is missing.
        if fleet.row('web').owner == 'h2' and not fleet.copies('web'):
            assert 'missing: web (its image web:1 is not here' in fleet['h2'].watcher.loop.message
        elif fleet.row('web').owner:
            assert_runs_once(fleet)
        else:
            assert fleet.copies('web') == []
    assert number > 10


def test_a_copy_is_not_adopted_if_its_user_removed_the_container_before_the_commit(monkeypatch):
    fleet = fleet_with('start-first')
    target, ident = fleet['h2'].watcher, request_move(fleet)
    swap = target.store.swap

    def slow(before, after):
        if getattr(after, 'move', '') == ident:
            # The target pauses before its commit, and the move is aborted. Then the user removes the container.
            monkeypatch.setattr(target.store, 'swap', swap)
            remove(fleet, ['h1'])
            now = fleet.row('web')
            aborted = swap(now, replace(now, move='', move_to=''))
            swap(aborted, replace(aborted, owner='', instance=''))
            fleet['h1'].store.put_move(ident, source_step='aborted', source_note='overdue')
            target.reconciler.run()
            seen.append(target.last_pass.view.statuses['web'])
        return swap(before, after)

    seen = []
    monkeypatch.setattr(target.store, 'swap', slow)
    fleet.run_until(lambda: seen)
    fleet.run_until(lambda: not fleet['h2'].store.open_moves('h2'))
    fleet.run(30)
    assert seen == ['copy of a move']
    assert (fleet.row('web').owner, fleet.copies('web')) == ('', [])


def committed_and_gone(act):
    """(fleet, id of a move) whose copy on h2 was removed after the commit. ``act`` changes the engine of h2."""
    fleet = fleet_with('stop-first')
    ident = request_move(fleet)
    fleet.run_until(lambda: fleet.row('web').epoch == 2)
    remove(fleet, ['h2'])
    act(fleet['h2'].engine)
    return fleet, ident


def test_a_copy_that_vanishes_after_the_commit_and_cannot_be_recreated_is_replaced_by_the_old_one():
    fleet, ident = committed_and_gone(lambda engine: engine.images.clear())
    fleet.run_until(settled(fleet, ident), _LONG_S)
    assert_runs_once(fleet)
    assert (fleet.row('web').owner, fleet.row('web').epoch) == ('h1', 3)
    assert move_info(fleet, ident)['outcome'] == 'aborted'
    assert 'returned by h2: the copy vanished and could not be recreated: No such image' in move_info(fleet, ident)['source_note']


def test_a_container_is_released_if_its_user_removed_both_copies():
    fleet, ident = committed_and_gone(lambda engine: engine.images.clear())
    remove(fleet, ['h1'])
    fleet.run_until(settled(fleet, ident), _LONG_S)
    assert move_info(fleet, ident)['outcome'] == 'aborted'
    # Removals are handled after the end of the move.
    fleet.run(60)
    assert (fleet.row('web').owner, fleet.row('web').epoch, fleet.copies('web')) == ('', 3, [])


def test_a_container_that_its_user_recreated_on_the_target_is_a_new_version():
    fleet, ident = committed_and_gone(lambda engine: engine.run('web', 'web:1', {'ringfleet.managed': 'true', 'color': 'red'}))
    made = fleet['h2'].engine.inspect('web')['Id']
    fleet.run_until(settled(fleet, ident), _LONG_S)
    fleet.run(10)
    row = fleet.row('web')
    assert (row.owner, row.epoch, row.instance, row.move) == ('h2', 2, made, '')
    assert [each[:2] for each in fleet.copies('web')] == [('h1', 'exited'), ('h2', 'running')]


def test_an_aborted_move_ends_even_if_the_old_copy_cannot_be_restarted():
    fleet = fleet_with('stop-first')
    ident = request_move(fleet)
    fleet.run_until(lambda: ('h1', 'exited') in [each[:2] for each in fleet.copies('web')] or fleet.row('web').epoch == 2)
    fleet['h2'].engine.refuses_start.add('web')
    fleet['h1'].engine.refuses_start.add('web')
    if fleet.row('web').epoch == 2:
        remove(fleet, ['h2'])
    fleet.run_until(settled(fleet, ident), _LONG_S)
    assert move_info(fleet, ident)['outcome'] == 'aborted'
    assert 'the old copy could not be restarted: Docker refused' in move_info(fleet, ident)['source_note']
    assert (fleet.row('web').owner, fleet.copies('web')[0][:2]) == ('h1', ('h1', 'exited'))


def test_a_move_that_was_superseded_by_a_failover_is_not_shown_as_open():
    fleet = fleet_with('stop-first', image_on_target=True)
    fleet['h3'].engine.add_image(image_of('web:1'))
    ident = request_move(fleet)
    fleet.run_until(lambda: fleet.row('web').epoch == 2)
    fleet['h1'].alive = False
    fleet['h2'].up = False
    fleet.run_until(lambda: fleet.tables.moves[ident].source_step == 'cleaned')
    assert [each['id'] for each in fleet['h3'].call('move.info', open=True)['moves']] == [ident]
    fleet['h3'].store.put_move(ident, target_step='withdrawn')
    assert fleet['h3'].call('move.info', open=True)['moves'] == []
