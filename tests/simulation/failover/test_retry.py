# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A failover that found no room or failed is tried again: on another host, and with increasing delay."""
from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import StoreUnavailable
from ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.request import MoveRequest, send
from ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.request import next_id
from ansible_collections.ringfleet.core.plugins.module_utils.rpc.peers import is_move
from simulator.fake_store import MemoryStore
from simulator.fake_images import image_of
from simulator.fixtures.exclusive import adopted, power_off, power_on
from simulator.fixtures.host_down import assert_no_open_moves, coordinator_of, die, fleet_of, runs
from simulator.fixtures.variants import variants
from simulator.fleet import SimulatedHost


@pytest.fixture
def fleet():
    return fleet_of(4)


def test_a_host_that_joins_after_the_loss_takes_a_waiting_container():
    fleet = fleet_of(3)
    for name in ('h2', 'h3'):
        fleet[name].cgroups.host_mib = 505
    fleet.run(30)
    die(fleet, 'h1')
    fleet.run(60)
    assert 'no host can take it' in coordinator_of(fleet, 'h1').watcher.failover.pending['web']
    # The dead host has never measured the latency to the new one.
    fleet.hosts['h4'] = SimulatedHost(fleet, 'h4', 4)
    fleet['h4'].engine.add_image(image_of('web:1'))
    fleet.run_until(lambda: runs(fleet, 'web', 'h4'))


@variants('bad', ['h2', 'h3'])
def test_a_host_on_which_the_container_cannot_start_is_avoided_next_time(bad):
    fleet = fleet_of(3)
    fleet[bad].engine.refuses_start.add('web')
    fleet.run(10)
    die(fleet, 'h1')
    fleet.run_until(lambda: runs(fleet, 'web', ({'h2', 'h3'} - {bad}).pop()))
    assert_no_open_moves(fleet)


def test_a_container_that_fails_on_every_host_is_tried_less_and_less_often(fleet):
    for host in fleet.hosts.values():
        host.engine.refuses_start.add('web')
    die(fleet, 'h1')
    fleet.run(600)
    earlier = len(fleet.tables.moves)
    fleet.run(720)
    assert fleet.row('web').owner == 'h1'
    tried = [each.request for each in fleet.tables.moves.values()]
    assert all(any('"target": "%s"' % name in request for request in tried) for name in ('h2', 'h3', 'h4'))
    # Every two minutes in the end.
    assert 5 <= len(tried) - earlier <= 7
    for host in fleet.hosts.values():
        host.engine.refuses_start.clear()
    fleet.run_until(lambda: fleet.row('web').owner != 'h1' and runs(fleet, 'web'), 200)


def test_waiting_for_room_creates_no_moves(fleet):
    for host in fleet.hosts.values():
        host.cgroups.host_mib = 505
    fleet.run(30)
    die(fleet, 'h1')
    fleet.run(60)
    before = len(fleet.tables.moves)
    fleet.run(600)
    assert 'no host can take it' in coordinator_of(fleet, 'h1').watcher.failover.pending['web']
    assert len(fleet.tables.moves) == before


@variants('offset_s', [0.0, 0.4, 0.8, 1.2], regular=(1,))
def test_an_exclusive_container_that_fails_after_the_commit_goes_to_another_host(offset_s):
    fleet = adopted()
    fleet['h2'].engine.refuses_start.add('db')
    # Its guard is slow to confirm that the copy has stopped. Until then no dead host owns the container.
    guard, looked = fleet['h2'].guard, [0.0]
    step = guard.step

    def late():
        if fleet.time.now - looked[0] >= 3:
            looked[0] = fleet.time.now
            step()

    guard.step = late
    fleet.run(20 + offset_s)
    power_off(fleet['h1'])
    fleet.run_until(lambda: fleet.settled('h3'), 200)
    assert sum(map(is_move, fleet.tables.moves)) <= 3


@pytest.fixture
def failed_over():
    """(fleet of 5, host) after a failover to that host, which lost power after the commit but before it gave the copy its restart policy."""
    fleet = fleet_of(5)
    others = {'h2', 'h3', 'h4', 'h5'}
    for name in others:
        fleet[name].fuse.at = ('set_restart', 'before')
    die(fleet, 'h1')
    fleet.run_until(lambda: any(host.crashes for host in fleet.hosts.values()))
    target = fleet.row('web').owner
    assert fleet[target].crashes
    power_off(fleet[target])
    for name in others:
        fleet[name].fuse.at = None
    return fleet, target


def test_a_target_that_dies_just_after_a_failover_is_failed_over_itself(failed_over):
    fleet, target = failed_over
    fleet.run_until(lambda: runs(fleet, 'web'), 40)
    assert fleet.row('web').owner not in ('h1', target)


@pytest.fixture
def full_pace(monkeypatch):
    """No fleet rests, not even while another fixture builds it."""
    monkeypatch.setattr('simulator.pace.Pace.rests', lambda self: False)


def test_a_manual_move_waits_until_the_copy_of_a_failover_has_started(full_pace, failed_over):
    fleet, target = failed_over
    for host in fleet.hosts.values():
        host.engine.refuses_start.add('web')
    fleet.run_until(lambda: fleet.row('web').move_to not in ('', target))
    fleet.run_until(lambda: not fleet.row('web').move)
    # The host returns. It finds a manual move before the move that created its copy.
    send(MemoryStore(fleet.tables), '000000000000-first', MoveRequest('web', target))
    fleet[target].engine.refuses_start.clear()
    power_on(fleet[target])
    fleet.run_until(lambda: runs(fleet, 'web', target))
    assert 'is still in move' in fleet.tables.moves['000000000000-first'].source_note
    # Without a hint, the coordinator reads its open moves once a second.
    fleet.run(1)
    assert_no_open_moves(fleet)


def test_the_next_host_is_tried_even_if_the_request_was_indexed_late(fleet, monkeypatch):
    best = fleet['h2'].call('target.info', name='web')['target']
    fleet[best].engine.images.clear()
    failed = []

    def unlisted(store):
        index_move = store.index_move

        def index(host, ident, name='', notifies=True):
            if ident.endswith('-2') and fleet.time.now - (failed or [fleet.time.now])[0] < 3:
                failed.append(fleet.time.now)
                raise StoreUnavailable('The ring did not serve a request: index_move', 'Look at ringfleet-node.')
            index_move(host, ident, name, notifies)
        monkeypatch.setattr(store, 'index_move', index)

    for host in fleet.hosts.values():
        unlisted(host.store)
    die(fleet, 'h1')
    fleet.run_until(lambda: failed)
    # By then the target has left the move, so the source does not see that it declined.
    fleet.run_until(lambda: runs(fleet, 'web'), 20)
    assert fleet.row('web').owner not in ('h1', best)


def test_a_request_that_was_never_indexed_delays_no_failover(fleet):
    for host in fleet.hosts.values():
        host.engine.refuses_start.add('web')
    die(fleet, 'h1')
    fleet.run_until(lambda: any(map(is_move, fleet.tables.moves)) and not fleet.row('web').move)
    (first,) = filter(is_move, fleet.tables.moves)
    fleet.run_until(lambda: fleet.tables.moves[first].source_step == 'aborted')
    # As if the answer of a write had been lost, and the write was applied after the end of the move.
    client = MemoryStore(fleet.tables)
    client.put_move(next_id(first), asked=fleet.tables.moves[first].asked)
    for host in fleet.hosts.values():
        host.engine.refuses_start.clear()
    fleet.run_until(lambda: runs(fleet, 'web'), 60)
