# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Files in the writable layer of a container. A move copies inline configs and secrets of Compose, and lists the others, which it does not copy."""
from __future__ import annotations

import pytest
from simulator.fixtures.host_down import fleet_of
from simulator.fixtures.surroundings import command

COMPOSE = {'ringfleet.managed': 'true', 'com.docker.compose.project': 'shop'}


@pytest.fixture
def fleet():
    made = fleet_of(3)
    made['h1'].engine.run('shop-api-1', 'web:1', COMPOSE)
    made.run(10)
    return made


def why(fleet, host, name):
    """The output of ``ringfleet why``."""
    return command(fleet[host], 'why', name)[1]


def ended(fleet, ident):
    """Wait until the move has ended, and return it."""
    fleet.run_until(lambda: fleet['h1'].call('move.info', id=ident)['moves'][0]['outcome'] in ('done', 'aborted'))
    return fleet['h1'].call('move.info', id=ident)['moves'][0]


def test_an_inline_secret_of_compose_moves_with_its_container(fleet):
    fleet['h1'].engine.copy_in('shop-api-1', '/run/secrets/token')
    for target in ('h2', 'h1'):
        move = ended(fleet, fleet['h3'].call('move.ask', name='shop', target=target)['id'])
        assert (move['outcome'], move['changed_files']) == ('done', [])
        assert [each.path for each in fleet[target].engine.changes('shop-api-1')] == ['/run/secrets/token']


def test_other_changed_files_are_listed_before_the_move_and_in_its_result(fleet):
    fleet['h1'].engine.write('shop-api-1', '/app/upload.png')
    fleet['h1'].engine.write('shop-api-1', '/app/cache', kind='deleted', modified_ns=0)
    files = ['/app/cache', '/app/upload.png']
    assert fleet['h1'].call('move.check', name='shop', target='h2')['changed_files'] == files
    assert fleet['h1'].call('workload.info', name='shop')['workloads'][0]['changed_files'] == files
    assert 'A move would lose the files that changed in its containers: /app/cache, /app/upload.png.' in why(fleet, 'h1', 'shop')
    assert fleet['h2'].call('move.check', name='shop', target='h2')['changed_files'] is None
    assert 'A move would lose the files that changed in its containers: /app/cache, /app/upload.png.' in why(fleet, 'h2', 'shop')
    move = ended(fleet, fleet['h2'].call('move.ask', name='shop', target='h2')['id'])
    assert (move['outcome'], move['changed_files']) == ('done', files)


def test_the_periodic_loop_does_not_list_changed_files(fleet, monkeypatch):
    monkeypatch.setattr(fleet['h1'].engine, 'changes', lambda ref: pytest.fail('looked at the writable layer'))
    fleet.run(130)
    assert fleet['h1'].call('workload.info')['workloads'][0]['changed_files'] is None


def test_a_container_without_a_compose_project_moves(fleet):
    fleet['h1'].engine.copy_in('web', '/etc/app.conf')
    move = ended(fleet, fleet['h2'].call('move.ask', name='web', target='h2')['id'])
    assert (move['outcome'], move['changed_files']) == ('done', ['/etc/app.conf'])
