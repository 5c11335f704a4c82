# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A user updates, stops, removes or prunes a container: the effect on the fleet."""
from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import Conflict, StoreUnavailable
from ansible_collections.ringfleet.core.plugins.module_utils.model import WorkloadRow, HostRow
from simulator.fixtures.redeploy import MANAGED, REPLACE, deploy, states
from simulator.fixtures import project
from simulator.fake_images import image_of
from simulator.fixtures.host_down import die, fleet_of, runs
from simulator.fixtures.variants import variants


@pytest.fixture
def fleet():
    return fleet_of(3)


def test_a_changed_restart_policy_is_kept_in_a_failover(fleet):
    before, engine = fleet.row('web'), fleet['h1'].engine
    engine.set_restart('web', {'Name': 'unless-stopped', 'MaximumRetryCount': 0})
    engine._emit('update', engine.boxes[before.instance])
    fleet.run(5)
    row = fleet.row('web')
    assert (row.owner, row.epoch, row.instance) == ('h1', 1, before.instance)
    assert row.spec_hash != before.spec_hash
    assert engine.inspect('web')['HostConfig']['RestartPolicy']['Name'] == 'unless-stopped'
    die(fleet, 'h1')
    fleet.run_until(lambda: fleet.row('web').owner != 'h1' and runs(fleet, 'web'))
    assert fleet[fleet.row('web').owner].engine.inspect('web')['HostConfig']['RestartPolicy']['Name'] == 'unless-stopped'


def test_a_stopped_container_stays_stopped_when_its_host_dies(fleet):
    fleet['h1'].engine.stop('web', 1)
    fleet.run(15)
    assert fleet.row('web').desired_state == 'stopped'
    die(fleet, 'h1')
    fleet.run_until(lambda: fleet.tables.rows[HostRow]['h1'].state == 'down')
    fleet.run(30)
    assert (fleet.row('web').owner, states(fleet)) == ('h1', [('h1', 'exited')])


@pytest.mark.parametrize('remove', [
    lambda engine: engine.remove_running('web'), lambda engine: (engine.stop('web', 1), engine.remove('web')),
    lambda engine: (engine.remove_running('web'), engine.prune()), lambda engine: (engine.stop('web', 1), engine.prune())])
def test_a_removed_container_is_released_even_if_a_prune_follows(fleet, remove):
    remove(fleet['h1'].engine)
    fleet.run(28)
    assert fleet.row('web').owner == 'h1'
    fleet.run(5)
    assert (fleet.row('web').owner, fleet.row('web').instance, fleet.row('web').change) == ('', '', '')
    fleet.run(60)
    assert fleet.copies('web') == []


def end_by_itself(fleet):
    engine = fleet['h1'].engine
    box = engine.boxes[fleet.row('web').instance]
    box['State'].update(Status='exited', Pid=0, ExitCode=1)
    engine._emit('die', box)


def test_a_prune_releases_stopped_containers_but_not_crashed_ones(fleet):
    engine = fleet['h1'].engine
    engine.run('stopped', 'web:1', MANAGED)
    fleet.run(5)
    engine.stop('stopped', 1)
    fleet.run(15)
    end_by_itself(fleet)
    fleet.run(5)
    gone = fleet.row('web').instance
    engine.prune()
    fleet.run(32)
    assert fleet.row('stopped').owner == ''
    assert (fleet.row('web').owner, fleet.row('web').instance) == ('h1', gone)
    assert 'missing: web' in fleet['h1'].watcher.loop.message
    fleet.run_until(lambda: runs(fleet, 'web', 'h1'), 60)
    assert (fleet.row('web').epoch, fleet.row('web').instance != gone) == (1, True)


def test_a_prune_of_leftover_copies_does_not_affect_the_container(fleet):
    made = deploy(fleet, 'h2', REPLACE)
    fleet.run_until(lambda: runs(fleet, 'web', 'h2'), 20)
    fleet['h1'].engine.prune()
    fleet.run(60)
    assert (states(fleet), fleet.row('web').instance) == ([('h2', 'running')], made)
    # The name is free on h1 again, for example for a move.
    fleet['h3'].call('move.ask', name='web', target='h1')
    fleet.run_until(lambda: runs(fleet, 'web', 'h1') and not fleet.open_moves())


def test_a_prune_of_a_copy_that_a_move_stopped_does_not_release_the_container(fleet):
    fleet['h1'].call('move.ask', name='web', target='h2')
    fleet.run_until(lambda: ('h2', 'created') in states(fleet))
    fleet['h2'].up = False
    fleet.run_until(lambda: ('h1', 'exited') in states(fleet))
    fleet['h1'].engine.prune()
    fleet.run_until(lambda: not fleet.row('web').move, 100)
    assert fleet.row('web').owner == 'h1'
    fleet['h2'].up = True
    fleet.run_until(lambda: runs(fleet, 'web', 'h1') and not fleet.open_moves(), 120)
    fleet.run(40)
    assert [each[0] for each in fleet.copies('web')] == ['h1']


@pytest.mark.parametrize('host', ['h1', 'h2'])
def test_a_prune_during_a_move_loses_no_container(fleet, host):
    fleet['h1'].call('move.ask', name='web', target='h2')
    fleet.run_until(lambda: [each for each in states(fleet) if each == ('h2', 'created')])
    fleet.run_until(lambda: ('h1', 'exited') in states(fleet))
    fleet[host].engine.prune()
    fleet.run_until(lambda: runs(fleet, 'web') and not fleet.open_moves(), 200)
    fleet.run(70)
    assert runs(fleet, 'web')
    assert len(fleet.copies('web')) == 1


def test_a_prune_of_unmanaged_containers_has_no_effect(fleet):
    fleet['h1'].engine.add_image(image_of('other:1'))
    fleet['h1'].engine.run('private', 'other:1')
    fleet['h1'].engine.stop('private', 1)
    fleet['h1'].engine.prune()
    fleet.run(40)
    assert fleet.row('private') is None
    assert runs(fleet, 'web', 'h1')


@variants('labels', [MANAGED, dict(MANAGED, **{'ringfleet.exclusive': 'true'})], ids=['free', 'exclusive'], regular=(1,))
@pytest.mark.parametrize('error', [StoreUnavailable('The ring has no quorum'), Conflict('the write was lost and can no longer apply')],
                         ids=lambda each: type(each).__name__)
def test_a_stop_that_could_not_be_recorded_is_recorded_later(fleet, monkeypatch, labels, error):
    fleet['h1'].engine.run('db', 'web:1', dict(labels), restart={'Name': 'always', 'MaximumRetryCount': 0})
    fleet.run(20)
    store, refused = fleet['h1'].store, []
    swap = store.swap

    def refuse_once(before, after):
        if isinstance(after, WorkloadRow) and after.name == 'db' and after.desired_state == 'stopped' and not refused:
            refused.append(after)
            raise error
        return swap(before, after)

    monkeypatch.setattr(store, 'swap', refuse_once)
    fleet['h1'].engine.stop('db', 1)
    fleet.run(60)
    assert refused
    assert (fleet.row('db').desired_state, fleet['h1'].engine.inspect('db')['State']['Status']) == ('stopped', 'exited')


def test_a_project_is_released_if_a_pass_misses_its_containers_before_their_events_arrive():
    """The container that identifies the project has no label."""
    fleet = project.fleet_with_project()
    host = fleet['h1']
    assert 'ringfleet.managed' not in host.engine.inspect(fleet.row('shop').instance)['Config']['Labels']
    for name in project.states(host):
        host.engine.remove_running(name)
    host.watcher.reconciler.run()
    fleet.run(60)
    assert (fleet.row('shop').owner, project.states(host)) == ('', {})
