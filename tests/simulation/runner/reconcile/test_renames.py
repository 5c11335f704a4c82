# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A container gets another name, from its user or from Compose during a recreation. It stays one container with one name."""
from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import StoreUnavailable
from ansible_collections.ringfleet.core.plugins.module_utils.model import WorkloadRow
from simulator.fixtures.redeploy import MANAGED
from simulator.fixtures.drain import drain, host_row
from simulator.fixtures.host_down import ALWAYS, assert_no_open_moves, die, fleet_of, runs
from simulator.fixtures.variants import variants

EXCLUSIVE = {'ringfleet.managed': 'true', 'ringfleet.exclusive': 'true'}


@pytest.fixture
def fleet():
    return fleet_of(3)


def owners(fleet):
    """{name: owner} of all containers that have an owner."""
    return {name: row.owner for name, row in fleet.tables.rows[WorkloadRow].items() if row.owner}


def recreate(fleet, labels):
    """Recreate web like Compose v2: create the new container under a temporary name, remove the old one, rename the new one and start it."""
    engine, old = fleet['h1'].engine, fleet.row('web').instance
    new = engine._make('%s_web' % old[:12], {'Image': 'web:1', 'Labels': dict(labels), 'Env': ['B=2']},
                       {'NetworkMode': 'default', 'RestartPolicy': dict(ALWAYS)})
    engine._emit('kill', engine._box('web'))
    # The process ignores SIGTERM, so it takes 10 s to stop.
    fleet.run(10)
    engine.stop(old, 10)
    engine.remove(old)
    engine.rename(new, 'web')
    engine.start(new)
    return new


# Older versions of Compose set no such label. Then the temporary name is adopted, and released after the renaming.
@pytest.mark.parametrize('labels', [dict(MANAGED, **{'com.docker.compose.replace': 'web'}), MANAGED])
def test_compose_v2_recreates_a_container_under_its_old_name(fleet, labels):
    new = recreate(fleet, labels)
    fleet.run(20)
    assert (owners(fleet), fleet.row('web').instance, fleet.row('web').desired_state) == ({'web': 'h1'}, new, 'running')
    drain(fleet)
    fleet.run_until(lambda: host_row(fleet).state == 'drained')
    assert runs(fleet, 'web')
    assert_no_open_moves(fleet)


@variants('labels', [MANAGED, EXCLUSIVE], ids=['free', 'exclusive'], regular=(1,))
def test_compose_v1_recreates_a_container_under_its_old_name(fleet, labels):
    """Compose v1 stops and renames the old container, creates and starts the new one, and removes the old one. The watcher runs between all steps."""
    engine = fleet['h1'].engine
    old = engine.run('db', 'web:1', dict(labels))
    fleet.run_until(lambda: 'db' in owners(fleet))
    fleet.run(10)
    engine._emit('kill', engine._box('db'))
    engine.stop(old, 10)
    fleet.run(2)
    engine.rename('db', '%s_db' % old[:12])
    fleet.run(5)
    assert owners(fleet) == {'web': 'h1', 'db': 'h1'}
    new = engine._make('db', {'Image': 'web:1', 'Labels': dict(labels), 'Env': ['B=2']}, {'NetworkMode': 'default', 'RestartPolicy': dict(ALWAYS)})
    fleet.run(2)
    engine.start(new)
    fleet.run(2)
    engine.remove(old)
    fleet.run(60)
    row = fleet.row('db')
    assert (owners(fleet), row.instance, row.epoch, row.desired_state) == ({'web': 'h1', 'db': 'h1'}, new, 1, 'running')
    assert runs(fleet, 'db')


def test_an_old_container_that_compose_v1_left_behind_gets_its_new_name_when_it_is_started(fleet):
    engine, old = fleet['h1'].engine, fleet.row('web').instance
    engine.stop(old, 10)
    engine.rename('web', '%s_web' % old[:12])
    fleet.run(5)
    assert owners(fleet) == {'web': 'h1'}
    engine.start(old)
    fleet.run(10)
    assert owners(fleet) == {'%s_web' % old[:12]: 'h1'}


def test_a_container_that_compose_only_created_is_adopted_under_its_own_name(fleet):
    fleet['h1'].engine._make('api', {'Image': 'web:1', 'Labels': dict(MANAGED, **{'com.docker.compose.replace': 'api'})}, {'NetworkMode': 'default'})
    fleet.run(15)
    assert (fleet.row('api').owner, fleet.row('api').desired_state) == ('h1', 'stopped')


@pytest.mark.parametrize('labels', [MANAGED, EXCLUSIVE], ids=['free', 'exclusive'])
def test_a_renamed_container_is_managed_under_its_new_name(fleet, labels):
    ident = fleet['h1'].engine.run('db', 'web:1', dict(labels))
    fleet.run(20)
    fleet['h1'].engine.rename('db', 'db2')
    fleet.run(10)
    assert owners(fleet) == {'web': 'h1', 'db2': 'h1'}
    assert (fleet.row('db2').instance, fleet['h1'].engine.inspect('db2')['State']['Status']) == (ident, 'running')
    fleet['h1'].boot()
    fleet.run(20)
    die(fleet, 'h1')
    fleet.run_until(lambda: fleet.row('db2').owner != 'h1' and runs(fleet, 'db2'))
    fleet.run(30)
    assert [at for at, state, _ident in fleet.copies('db') if fleet[at].alive and state == 'running'] == []


def test_the_new_name_is_adopted_only_after_the_old_one_is_released(fleet, monkeypatch):
    store = fleet['h1'].store
    swap, refused = store.swap, []

    def refuse_once(before, after):
        if isinstance(after, WorkloadRow) and after.name == 'web' and not after.owner and not refused:
            refused.append(after)
            raise StoreUnavailable('The ring has no quorum')
        return swap(before, after)

    monkeypatch.setattr(store, 'swap', refuse_once)
    fleet['h1'].engine.rename('web', 'api')
    seen = set()
    fleet.run_until(lambda: seen.add(tuple(sorted(owners(fleet)))) or owners(fleet) == {'api': 'h1'})
    assert refused and ('api', 'web') not in seen


def test_a_container_that_is_renamed_back_is_the_same_container(fleet, monkeypatch):
    store, refused = fleet['h1'].store, []
    drop = store.drop_placement

    def refuse_once(host, name):
        if not refused:
            refused.append(name)
            raise StoreUnavailable('The ring has no quorum')
        drop(host, name)

    monkeypatch.setattr(store, 'drop_placement', refuse_once)
    fleet['h1'].engine.rename('web', 'api')
    fleet.run(20)
    assert (refused, owners(fleet)) == (['web'], {'api': 'h1'})
    fleet['h1'].engine.rename('api', 'web')
    fleet.run(60)
    assert owners(fleet) == {'web': 'h1'}
    assert fleet['h1'].engine.inspect('web')['State']['Status'] == 'running'
