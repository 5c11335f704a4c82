# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Exclusive and locked containers are released and adopted again. Lease, guard and restart policy follow."""
from __future__ import annotations

import pytest
from simulator.fixtures.exclusive import CheckedFleet, cut_off
from simulator.fixtures.adoption import set_state, local_status


def watched(labels=None):
    made = CheckedFleet(labels=labels)
    made.run(15)
    assert made.settled('h1')
    return made


def policy(fleet):
    return fleet['h1'].engine.inspect('db')['HostConfig']['RestartPolicy']['Name']


@pytest.mark.parametrize('labels, wanted', [
    (None, 'always'), ({'ringfleet.restart': 'unless-stopped'}, 'unless-stopped'), ({'ringfleet.restart': 'no'}, 'no')])
def test_a_released_container_has_its_restart_policy_again_and_no_lease(labels, wanted):
    fleet = watched(labels)
    assert policy(fleet) == 'no'
    assert set_state(fleet, 'h2', 'released', name='db') == [('db', 'h1', True, '')]
    # The policy must be back when the request returns, because an uninstallation stops the watchers then.
    assert policy(fleet) == wanted
    fleet.run(5)
    assert (fleet.row('db').owner, local_status(fleet, 'h1', 'db'), policy(fleet)) == ('', 'released', wanted)
    assert fleet.ident not in fleet['h1'].guard.files.orders().deadlines
    cut_off(fleet['h1'])
    fleet.run(60)
    assert fleet.running() == ['h1']


def test_a_crash_during_a_release_leaves_no_lease_behind(monkeypatch):
    fleet = watched()
    monkeypatch.setattr(fleet['h1'].watcher.leases, 'release', lambda summary: None)
    set_state(fleet, 'h1', 'released', name='db')
    assert (fleet.row('db').owner, policy(fleet)) == ('', 'no')
    monkeypatch.undo()
    fleet['h1'].boot()
    fleet.run(5)
    assert policy(fleet) == 'always'
    assert fleet.ident not in fleet['h1'].guard.files.orders().deadlines


def test_a_container_gets_its_lease_before_it_is_adopted_again():
    fleet = watched()
    set_state(fleet, 'h2', 'released', name='db')
    fleet.run(5)
    fleet['h1'].guard.up = False
    assert set_state(fleet, 'h3', 'managed', name='db') == [('db', 'h1', True, '')]
    fleet.run(10)
    assert fleet.row('db').owner == ''
    fleet['h1'].guard.up = True
    fleet.run_until(lambda: fleet.settled('h1'), 15)
    assert (fleet.row('db').epoch, fleet.row('db').instance, fleet.row('db').exclusive, policy(fleet)) == (2, fleet.ident, True, 'no')
    assert fleet.ident in fleet['h1'].guard.files.orders().deadlines


def test_a_locked_container_is_not_released():
    fleet = watched()
    fleet['h2'].call('lock.take', name='db', by='ada', reason='nightly backup', for_s=600)
    ((_name, _host, changed, refused),) = set_state(fleet, 'h3', 'released', name='db')
    assert (changed, refused.startswith('it is locked by ada (nightly backup)')) == (False, True)
    fleet['h2'].call('lock.release', name='db', by='ada')
    assert set_state(fleet, 'h3', 'released', name='db') == [('db', 'h1', True, '')]


def test_an_invalid_label_does_not_affect_other_containers():
    fleet = watched()
    fleet['h1'].engine.run('odd', 'db:1', {'ringfleet.exclusive': 'perhaps', 'ringfleet.move': 'long-ago'})
    fleet.run(5)
    assert 'neither true nor false' in set_state(fleet, 'h1', 'managed', name='odd')[0][3]
    assert 'neither true nor false' in fleet['h1'].call('workload.info')['problems']['odd']
    assert fleet.settled('h1')
