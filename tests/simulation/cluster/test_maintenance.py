# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Maintenance, for example a planned reboot: no failover until the announced time is over."""
from __future__ import annotations


import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.host_attributes import HostAttributes
from ansible_collections.ringfleet.core.plugins.module_utils.errors import ConfigError, UnknownHost
from ansible_collections.ringfleet.core.plugins.module_utils.model import HostRow
from simulator.fixtures.host_down import assert_no_open_moves, die, fleet_of, recover, runs


@pytest.fixture
def fleet():
    return fleet_of(4)


def host_row(fleet, name='h1'):
    return fleet.tables.rows[HostRow][name]


def host_info(fleet, by, name='h1'):
    return fleet[by].call('host.info', name=name)['hosts'][0]


def kinds(fleet):
    return [each.kind for each in sorted(fleet.tables.events.values(), key=lambda each: each.sent_at) if each.kind in ('away', 'back')]


def test_a_host_in_maintenance_is_failed_over_only_after_its_time_is_over(fleet):
    answer = fleet['h1'].call('maintenance.start', for_s=120)
    assert (answer['host'], answer['maintenance_s']) == ('h1', 120)
    die(fleet, 'h1')
    fleet.run(110)
    assert (host_row(fleet).state, fleet.row('web').owner, fleet.row('web').move) == ('normal', 'h1', '')
    assert host_info(fleet, 'h2')['liveness']['status'] == 'in maintenance'
    assert 'in maintenance: h1 until ' in fleet['h2'].watcher.loop.message
    fleet.run_until(lambda: fleet.row('web').owner != 'h1' and runs(fleet, 'web'))
    assert host_row(fleet).state == 'down'
    fleet.run(10)
    assert_no_open_moves(fleet)


def test_a_host_that_returns_in_time_is_never_marked_down(fleet):
    fleet['h1'].call('maintenance.start', for_s=120)
    die(fleet, 'h1')
    fleet.run(60)
    recover(fleet, 'h1')
    fleet.run(120)
    row = host_row(fleet)
    assert (row.state, row.generation, row.maintenance_until, row.failover_epoch) == ('normal', 1, 0, 0)
    assert (fleet.row('web').owner, fleet.row('web').epoch) == ('h1', 1)
    assert kinds(fleet) == ['away', 'back']
    # After its return the host is monitored as before.
    die(fleet, 'h1')
    fleet.run_until(lambda: fleet.row('web').owner != 'h1' and runs(fleet, 'web'), 60)


def test_a_restart_of_the_watcher_is_not_maintenance(fleet):
    fleet['h1'].up = False
    fleet.run(2)
    fleet['h1'].up = True
    fleet['h1'].boot()
    fleet.run(10)
    assert (host_row(fleet).maintenance_until, kinds(fleet)) == (0, [])


def test_each_host_judges_by_its_own_clock_and_one_alone_marks_nobody_down():
    fleet = fleet_of(3)
    fleet['h1'].call('maintenance.start', for_s=60)
    # The clock of h2 is 5 min ahead. A host that is so far off could not join.
    fleet['h2'].clock._skew_ms += 300000
    die(fleet, 'h1')
    fleet.run(30)
    assert (host_info(fleet, 'h2')['liveness']['status'], host_info(fleet, 'h3')['liveness']['status']) == ('down', 'in maintenance')
    assert host_info(fleet, 'h2')['liveness']['reason'] == 'h1 is suspected but not marked down: h3 does not suspect it'
    assert host_row(fleet).state == 'normal'
    fleet.run_until(lambda: fleet.row('web').owner != 'h1' and runs(fleet, 'web'))


def test_a_clock_that_is_an_hour_ahead_does_not_prolong_maintenance(fleet):
    fleet['h1'].clock.jump(3600000)
    fleet['h1'].call('maintenance.start', for_s=60)
    die(fleet, 'h1')
    fleet.run(55)
    assert {host_info(fleet, by)['liveness']['status'] for by in ('h2', 'h3', 'h4')} == {'in maintenance'}
    fleet.run_until(lambda: fleet.row('web').owner != 'h1' and runs(fleet, 'web'), 60)
    assert 'in maintenance: ' not in fleet['h2'].watcher.loop.message


def test_a_watcher_that_restarts_during_maintenance_counts_from_its_start(fleet):
    fleet['h1'].clock.jump(3600000)
    fleet['h1'].call('maintenance.start', for_s=60)
    die(fleet, 'h1')
    fleet.run(40)
    for by in ('h2', 'h3', 'h4'):
        fleet[by].boot()
    fleet.run(50)
    assert host_row(fleet).state == 'normal'
    fleet.run_until(lambda: host_row(fleet).state == 'down', 40)


def test_a_host_is_not_marked_down_if_it_announced_maintenance_in_the_meantime(fleet):
    watched = host_row(fleet)
    fleet['h1'].call('maintenance.start')
    assert not fleet['h2'].watcher.failover._claim(watched, 'silent')
    assert host_row(fleet).state == 'normal'


def test_members_learn_of_maintenance_before_their_next_periodic_read(fleet):
    for host in fleet.hosts.values():
        next(task for task in host.watcher.loop._tasks if task.name == 'members').period = lambda: 3600.0
    fleet.run(10)
    fleet['h1'].call('maintenance.start')
    fleet.run(6)
    assert all([row.host for row in fleet[by].watcher.members.in_maintenance()] == ['h1'] for by in ('h2', 'h3', 'h4'))


def test_a_shutdown_does_not_shorten_maintenance_that_was_started_by_hand(fleet):
    assert fleet['h1'].call('maintenance.start')['maintenance_s'] == 600
    assert fleet['h1'].call('maintenance.start', for_s=3600)['maintenance_s'] == 3600
    assert fleet['h1'].call('maintenance.start')['maintenance_s'] == 3600
    assert fleet['h1'].call('maintenance.start', for_s=60)['maintenance_s'] == 60
    assert fleet['h1'].call('maintenance.end') == {'host': 'h1', 'maintenance_until': 0, 'maintenance_s': 0}
    assert fleet['h1'].call('maintenance.end')['maintenance_s'] == 0
    assert kinds(fleet) == ['away', 'away', 'away', 'back']


def test_the_default_duration_is_a_setting(fleet):
    fleet['h1'].settings = {'maintenance_s': 90}
    fleet['h1'].boot()
    fleet.run(5)
    assert fleet['h1'].call('maintenance.start')['maintenance_s'] == 90


def test_no_container_is_placed_on_a_host_in_maintenance(fleet):
    fleet['h2'].call('maintenance.start')
    fleet.run(10)
    candidates = {each['host']: each['excluded'] for each in fleet['h1'].call('target.info', name='web')['candidates']}
    assert any('it is in maintenance until ' in why for why in candidates['h2'])
    assert candidates['h3'] == []


@pytest.mark.parametrize('for_s', [-1, 86401])
def test_maintenance_lasts_at_most_a_day(fleet, for_s):
    with pytest.raises(ConfigError, match='at most 86400 s'):
        fleet['h1'].call('maintenance.start', for_s=for_s)


def test_a_host_that_is_marked_down_cannot_start_maintenance(fleet):
    die(fleet, 'h1')
    fleet.run_until(lambda: host_row(fleet).state == 'down')
    with pytest.raises(UnknownHost, match='not a member of the fleet'):
        fleet['h1'].call('maintenance.start')


def test_a_row_that_changes_in_the_meantime_is_read_again(fleet):
    read, seen = fleet['h1'].store.read, []

    def stale(kind, key):
        row = read(kind, key)
        if kind is HostRow and not seen:
            seen.append(fleet['h2'].store.fence(HostRow, key))
        return row

    fleet['h1'].store.read = stale
    assert fleet['h1'].call('maintenance.start')['maintenance_s'] == 600
    assert seen


def test_a_new_host_attribute_does_not_end_maintenance(fleet, monkeypatch):
    fleet['h1'].call('maintenance.start')
    monkeypatch.setattr(HostAttributes, 'known', lambda self: {'disk': 'ssd'})
    fleet.run(10)
    assert (host_row(fleet).facts.get('disk'), host_row(fleet).maintenance_until > 0) == ('ssd', True)


def test_of_two_hosts_that_start_their_maintenance_at_the_same_time_one_sees_the_other(fleet):
    """The playbook reboot looks for others after it has announced a restart."""
    fleet['h1'].call('maintenance.start')
    fleet['h2'].call('maintenance.start')
    assert host_info(fleet, 'h2', 'h1')['maintenance_s'] > 0
