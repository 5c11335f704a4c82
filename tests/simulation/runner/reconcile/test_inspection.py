# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Passes over the containers of a host: what they cost, what causes them, and what they log."""
from __future__ import annotations

import logging

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineUnavailable
from simulator.fixtures.redeploy import MANAGED
from simulator.fake_images import image_of
from simulator.fleet import Fleet


@pytest.fixture
def fleet():
    made = Fleet()
    for host in made.hosts.values():
        host.engine.add_image(image_of('web:1'))
    made.run(2)
    return made


def run(fleet, host, name='web'):
    fleet[host].engine.run(name, 'web:1', dict(MANAGED))
    fleet.run(3)


def test_a_pass_does_not_wait_for_inspections(fleet):
    """Getting the size of a large writable layer takes minutes."""
    host, waiting = fleet['h1'], []
    host.pools['inspections'] = type('Slow', (), {'start': lambda self, key, call: waiting.append(call) or True})()
    host.boot()
    host.engine.run('web', 'web:1', dict(MANAGED))
    fleet.run(20)
    assert (fleet.row('web'), host.watcher.loop.failures()) == (None, {})
    waiting[0]()
    fleet.run(2)
    assert (fleet.row('web').owner, fleet.row('web').spec_hash != '') == ('h1', True)


def test_events_of_unmanaged_containers_cause_no_pass(fleet):
    run(fleet, 'h1')
    fleet.run(10)
    looks = []
    look = fleet['h1'].watcher.reconciler.run
    fleet['h1'].watcher.reconciler.run = lambda listing: looks.append(1) or look(listing)
    for number in range(5):
        fleet['h1'].engine.run('job%d' % number, 'web:1')
        fleet.run(1)
    assert looks == []
    run(fleet, 'h1', 'api')
    assert looks and fleet.row('api').owner == 'h1'


def test_a_changed_number_of_containers_is_logged(fleet, caplog):
    caplog.set_level(logging.INFO, 'simulator.h1')
    for number in range(3):
        run(fleet, 'h1', 'web%d' % number)
    assert [each for each in ('2 applications here', '3 applications here') if each not in caplog.messages] == []


def test_a_workload_that_cannot_be_inspected_is_reported(fleet, monkeypatch):
    def too_slow(_ident):
        raise EngineUnavailable('Read timed out')

    with monkeypatch.context() as patch:
        patch.setattr(fleet['h1'].engine, 'changes', too_slow)
        fleet['h1'].engine.run('web', 'web:1', {**MANAGED, 'com.docker.compose.project': 'web'})
        fleet.run(80)
        assert 'application web cannot be inspected' in str(fleet['h2'].call('fleet.status'))
    fleet.run(70)
    assert (fleet.row('web').owner, fleet['h1'].watcher.own_problems.texts()) == ('h1', ())
