# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Something goes wrong while a new version takes over the data. The old version goes on with it."""

from __future__ import annotations

import pytest
from simulator import fake_engine
from ansible_collections.ringfleet.core.plugins.module_utils.errors import StoreUnavailable
from simulator.fake_store import MemoryStore
from simulator.crash_injection import Crash
from simulator.fixtures.exclusive import power_off, power_on
from simulator.fixtures.project import states
from simulator.fixtures.project_data import fleet_with_data, read, write
from simulator.fixtures.replacement import deploy, problem, running

ROW = ['row 2'] * 2


@pytest.fixture
def fleet():
    """The project runs on h1 with its data."""
    made = fleet_with_data()
    write(made['h1'], 'row 2')
    return made


def at_first_copy(fleet, call):
    """Call a function after the first copy of the data from h1."""
    copy = fleet['h1'].transfer.copy

    def copy_and_call(*args, **options):
        fleet['h1'].transfer.copy = copy
        sent = copy(*args, **options)
        call()
        return sent

    fleet['h1'].transfer.copy = copy_and_call


def test_the_new_host_dies_while_the_data_arrives(fleet):
    at_first_copy(fleet, lambda: power_off(fleet['h2']))
    deploy(fleet['h2'])
    fleet.run(120)
    assert (running(fleet), read(fleet['h1'])) == ({'h1': ['1']}, ROW)
    power_on(fleet['h2'])
    fleet.run(90)
    assert (running(fleet), read(fleet['h1'])) == ({'h1': ['1']}, ROW)
    assert 'did not replace the one on h1, which goes on with its data: ' in problem(fleet)
    assert 'Deploy it here again' in problem(fleet)
    deploy(fleet['h2'])
    fleet.run(60)
    assert (running(fleet), read(fleet['h2']), problem(fleet)) == ({'h2': ['2']}, ROW, '')


def test_the_old_host_dies_while_it_sends_the_data(fleet):
    def die():
        power_off(fleet['h1'])
        raise Crash

    at_first_copy(fleet, die)
    deploy(fleet['h2'])
    fleet.run(300)
    assert running(fleet) == {}
    power_on(fleet['h1'])
    fleet.run(120)
    owner = fleet.row('shop').owner
    assert (list(running(fleet)), read(fleet[owner])) == ([owner], ROW)


def test_the_old_host_is_down_when_the_new_version_is_deployed(fleet, monkeypatch):
    """Its user may have restored a backup there, and its customers have written to that."""
    monkeypatch.setattr(fake_engine, 'CREATED_S', fleet['h2'].clock.wall() // 1000)
    power_off(fleet['h1'])
    fleet.run(60)
    deploy(fleet['h2'])
    fleet.run(120)
    assert (running(fleet), read(fleet['h2'])) == ({'h2': ['2']}, ['new'] * 2)
    power_on(fleet['h1'])
    fleet.run(60)
    assert (running(fleet), read(fleet['h1'])) == ({'h1': ['1']}, ROW)
    assert read(fleet['h2']) == ['new'] * 2
    assert 'What this one has written is kept' in problem(fleet)


def test_the_ring_does_not_answer(fleet, monkeypatch):
    def fail(*args):
        raise StoreUnavailable('The ring is out of reach: test')

    with monkeypatch.context() as patch:
        for name in ('read', 'move', 'open_moves', 'scan', '_cas', 'put_move'):
            patch.setattr(MemoryStore, name, fail)
        deploy(fleet['h2'])
        fleet.run(60)
        assert running(fleet)['h1'] == ['1']
    fleet.run(90)
    assert (running(fleet), read(fleet['h2'])) == ({'h2': ['2']}, ROW)


def test_two_hosts_deploy_at_the_same_time(fleet):
    deploy(fleet['h2'], '2')
    deploy(fleet['h3'], '3')
    fleet.run(400)
    there = list(running(fleet))
    assert len(there) == 1
    host = there[0]
    other = {'h2': 'h3', 'h3': 'h2'}[host]
    assert read(fleet[host]) == ROW
    assert 'a newer version was deployed on %s' % host in problem(fleet, other)


def test_a_locked_application_is_replaced_after_the_lock(fleet):
    fleet['h1'].call('lock.take', name='shop', by='ada', reason='backup', for_s=120)
    deploy(fleet['h2'])
    fleet.run(60)
    assert (running(fleet), read(fleet['h1'])) == ({'h1': ['1']}, ROW)
    assert 'locked by ada (backup)' in problem(fleet)
    fleet.run(400)
    assert (running(fleet), read(fleet['h2'])) == ({'h2': ['2']}, ROW)


def test_it_waits_while_the_application_moves(fleet):
    fleet['h1'].call('move.ask', name='shop', target='h3')
    deploy(fleet['h2'])
    fleet.run(400)
    assert (running(fleet), read(fleet['h2'])) == ({'h2': ['2']}, ROW)


def test_the_data_cannot_be_copied(fleet):
    fleet['h1'].transfer.refuses = True
    deploy(fleet['h2'])
    fleet.run(60)
    assert (running(fleet), read(fleet['h1'])) == ({'h1': ['1']}, ROW)
    assert 'did not replace the one on h1' in problem(fleet)


def test_compose_goes_on_starting_containers(fleet):
    """The fleet has stopped the database, and "docker compose up" starts the next service."""
    deploy(fleet['h2'])
    fleet.run_until(lambda: set(states(fleet['h2']).values()) == {'exited'})
    fleet['h2'].engine.start('shop-web-1')
    fleet.run(60)
    assert (running(fleet), read(fleet['h2'])) == ({'h2': ['2']}, ROW)
