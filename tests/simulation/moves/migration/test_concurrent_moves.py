# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Two moves of one container at the same time, and a move whose copies vanish."""
from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import Conflict
from ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.planner import RECEIVE
from ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.request import MoveRequest, plan_of, send
from ansible_collections.ringfleet.core.plugins.module_utils.rpc import envelope
from simulator.fake_store import MemoryStore
from simulator.fake_images import image_of
from simulator.fixtures.host_down import assert_no_open_moves, fleet_of, runs


def stopped_for(fleet, target='h2'):
    """The id of a move whose source has stopped its copy, and whose target has paused."""
    ident = fleet['h1'].call('move.ask', name='web', target=target)['id']
    fleet.run_until(lambda: fleet.tables.moves[ident].source_step == 'claimed')
    fleet.run_until(lambda: fleet.tables.moves[ident].target_step == 'created')
    fleet[target].up = False
    fleet.run_until(lambda: fleet.tables.moves[ident].source_step == 'stopped')
    return ident


def test_a_move_that_was_never_claimed_does_not_restart_the_copy_of_another_move():
    fleet = fleet_of(3)
    move = fleet.tables.moves[stopped_for(fleet)]
    plan = replace(plan_of(move), id='other', target='h3')
    client = MemoryStore(fleet.tables)
    client.put_move('other', asked=move.asked, request=envelope.request(RECEIVE, plan.to_dict(), 'other'), source_step='planned')
    fleet['h1'].fuse.calls.clear()
    client.index_move('h1', 'other')
    fleet.run_until(lambda: fleet.tables.moves['other'].source_step == 'aborted')
    assert 'start' not in fleet['h1'].fuse.calls
    assert fleet.copies('web')[0][1] == 'exited'


def test_the_target_abandons_an_unclaimed_move_once_no_claim_can_be_applied():
    fleet = fleet_of(3)
    first = fleet['h1'].call('move.ask', name='web', target='h2')['id']
    fleet.run_until(lambda: fleet.tables.moves[first].request)
    planned = fleet.tables.moves[first]
    fleet.run_until(lambda: runs(fleet, 'web', 'h2') and not fleet.open_moves())
    # As if its planner had died, for example the coordinator of a host that returned.
    row, plan, client = fleet.row('web'), replace(plan_of(planned), id='other', source='h2', target='h3', epoch=2), MemoryStore(fleet.tables)
    client.put_move('other', asked=planned.asked, request=envelope.request(RECEIVE, plan.to_dict(), 'other'), source_step='planned')
    client.index_move('h3', 'other')
    fleet.run(50)
    assert fleet.open_moves() == [('h3', 'other')]
    fleet.run_until(lambda: not fleet.open_moves(), 20)
    assert fleet.tables.moves['other'].target_step == 'withdrawn'
    with pytest.raises(Conflict):
        client.swap(row, replace(row, move='other', move_to='h3'))


def test_a_move_waits_until_an_aborted_move_has_restarted_its_copy():
    fleet = fleet_of(3)
    stopped_for(fleet)
    # The source crashes just after the abort. It finds another request first when it starts again.
    fleet['h1'].fuse.calls.clear()
    fleet['h1'].fuse.at = (1, 'after')
    fleet.run_until(lambda: fleet['h1'].crashes)
    assert (fleet.row('web').move, fleet['h1'].fuse.calls) == ('', ['put_move', '_cas'])
    send(MemoryStore(fleet.tables), '000000000000-first', MoveRequest('web', 'h1', 'h3'))
    fleet.run_until(lambda: fleet.tables.moves['000000000000-first'].source_step == 'aborted' or fleet.row('web').owner == 'h3')
    fleet.run(15)
    assert [each[:2] for each in fleet.copies('web') if each[1] == 'running'] == [(fleet.row('web').owner, 'running')]


@pytest.mark.parametrize('sources_too', [False, True])
def test_a_copy_that_vanished_is_recreated_as_soon_as_its_image_is_available(sources_too):
    fleet = fleet_of(3)
    ident = fleet['h1'].call('move.ask', name='web', target='h2')['id']
    fleet.run_until(lambda: fleet.row('web').epoch == 2)
    fleet['h2'].engine.boxes.clear()
    fleet['h2'].engine.images.clear()
    if sources_too:
        fleet['h1'].engine.boxes.clear()
    fleet.run_until(lambda: fleet.tables.moves[ident].target_step == 'stuck')
    fleet.run(40)
    fleet['h2'].engine.add_image(image_of('web:1'))
    fleet.run_until(lambda: runs(fleet, 'web', 'h2'))
    fleet.run(5)
    assert_no_open_moves(fleet)


def test_of_two_moves_to_a_host_with_room_for_one_the_second_is_declined():
    fleet = fleet_of(3)
    for host in ('h1', 'h2'):
        fleet[host].engine.run('large-' + host, 'web:1', {'ringfleet.managed': 'true', 'simulator.memory': str(250 << 20)})
    fleet.run(15)
    idents = [fleet[host].call('move.ask', name='large-' + host, target='h3')['id'] for host in ('h1', 'h2')]
    fleet.run_until(lambda: not fleet.open_moves())
    assert sorted('free and not reserved' in fleet.tables.moves[each].source_note for each in idents) == [False, True]
    assert [each.name[:5] for each in fleet['h3'].engine.containers()] == ['large']
