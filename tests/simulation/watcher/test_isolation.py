# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A container, a feature or a Docker engine that fails or hangs does not affect the rest of a watcher."""
from __future__ import annotations

import logging

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineError
from simulator.fake_images import image_of
from simulator.fixtures.variants import variants
from simulator.fleet import Fleet

MANAGED = {'ringfleet.managed': 'true'}
ALWAYS = {'Name': 'always', 'MaximumRetryCount': 0}


@pytest.fixture
def fleet():
    made = Fleet()
    for host in made.hosts.values():
        host.engine.add_image(image_of('web:1'))
    made.run(3)
    return made


def owner(fleet, name):
    row = fleet.row(name)
    return row.owner if row is not None else None


@variants('task', ['workloads', 'exclusive', 'balance', 'sample'])
def test_a_bug_in_one_feature_stops_no_other(fleet, task, caplog):
    host = fleet['h1']
    host.watcher.loop._log = logging.getLogger('bugs')

    def bug():
        raise ValueError('year is out of range')

    before = host.replace_task(task, bug)
    host.watcher.last_pass.dirty = True
    counter = host.watcher.heartbeats.heartbeat_of('h1').counter
    fleet.run(15)
    assert [each for each in host.watcher.loop.failures().values() if 'a bug' in each]
    assert 'a bug, please report it: ValueError: year is out of range' in caplog.text
    assert fleet['h2'].watcher.heartbeats.heartbeat_of('h1').counter > counter + 5
    fleet['h2'].engine.run('web', 'web:1', MANAGED, restart=ALWAYS)
    fleet.run(5)
    ident = host.call('move.ask', name='web', target='h3', by='test')['id']
    fleet.run_until(lambda: fleet.tables.moves[ident].source_step == 'cleaned')
    host.replace_task(task, before)
    fleet.run(15)
    assert host.watcher.loop.failures() == {}


def test_a_container_that_docker_refuses_to_change_does_not_delay_the_others(fleet, monkeypatch):
    host = fleet['h1']
    set_restart = host.engine.set_restart

    def refuse(ref, policy):
        if host.engine.inspect(ref)['Name'] == '/a-cursed':
            raise EngineError('Docker refused: Cannot update container')
        set_restart(ref, policy)

    monkeypatch.setattr(host.engine, 'set_restart', refuse)
    host.engine.run('a-cursed', 'web:1', dict(MANAGED, **{'ringfleet.exclusive': 'true'}), restart=ALWAYS)
    host.engine.run('web', 'web:1', MANAGED)
    fleet.run(10)
    assert (owner(fleet, 'a-cursed'), owner(fleet, 'web')) == (None, 'h1')
    assert 'Cannot update container' in host.watcher.reconciler.problems()['a-cursed'].text
    host.engine.remove_running('web')
    fleet.run(40)
    assert owner(fleet, 'web') == ''
    monkeypatch.undo()
    fleet.run(30)
    assert owner(fleet, 'a-cursed') == 'h1'
    assert 'a-cursed' not in host.watcher.reconciler.problems()


def test_a_loop_that_hangs_does_not_delay_heartbeats(fleet):
    fleet['h1'].hangs = True
    fleet.run(60)
    for other in ('h2', 'h3'):
        assert fleet[other].watcher.detector.suspects() == ()
        assert fleet[other].call('host.info', name='h1')['hosts'][0]['liveness']['status'] == 'alive'


def test_leftover_copies_that_stop_slowly_do_not_delay_a_failover(fleet):
    """Each kind of work has its own threads."""
    for number in range(8):
        fleet['h1'].engine.run('old%d' % number, 'web:1', MANAGED, restart=ALWAYS)
    fleet['h2'].engine.run('web', 'web:1', MANAGED, restart=ALWAYS)
    fleet.run(10)
    fleet['h1'].alive = False
    fleet.run_until(lambda: all(owner(fleet, 'old%d' % number) not in ('h1', None) for number in range(8)))
    fleet.run_until(lambda: not fleet.open_moves())
    stuck = []
    fleet['h1'].pools['leftover copies'] = type('Stuck', (), {'start': lambda self, key, call: stuck.append(key) or True})()
    fleet['h1'].alive = True
    fleet['h1'].boot()
    fleet.run_until(lambda: stuck)
    fleet.run_until(lambda: fleet['h3'].call('host.info', name='h1')['hosts'][0]['state'] == 'normal')
    fleet.run(5)
    ident = fleet['h3'].call('move.ask', name='web', target='h1', by='test')['id']
    fleet.run_until(lambda: fleet.tables.moves[ident].source_step in ('cleaned', 'aborted'))
    assert fleet.tables.moves[ident].source_step == 'cleaned', fleet.tables.moves[ident]
