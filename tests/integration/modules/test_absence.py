# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Planned maintenance starts with a command, but not with a restart of the units of a host. test_first_host_down.py shuts a host down."""
from __future__ import annotations


def host_info(fleet, observer, host):
    """One host as another one sees it."""
    return fleet[observer].module('host_info', name=fleet[host].name)['hosts'][0]


def test_maintenance_can_be_started_and_ended_with_a_command(fleet):
    try:
        fleet[3].sh('ringfleet', 'away', '--for', '20m')
        seen = fleet.until(lambda: [each for each in [host_info(fleet, 1, 3)] if each['maintenance_s']], 'h1 to see the maintenance')[0]
        assert 600 < seen['maintenance_s'] <= 1200
        fleet.until(lambda: host_info(fleet, 1, 3)['liveness']['status'] == 'alive', 'h1 to see it alive')
        fleet.until(lambda: 'alive, in maintenance for' in fleet[2].sh('ringfleet', 'hosts'), 'h2 to see the maintenance')
    finally:
        fleet[3].sh('ringfleet', 'back')
    fleet.until(lambda: host_info(fleet, 1, 3)['maintenance_until'] == '', 'h1 to see its end')
    kinds = [each['kind'] for each in fleet[1].module('event_info')['events'] if each['host'] == fleet[3].name]
    assert [kind for kind in kinds if kind in ('away', 'back')][-2:] == ['away', 'back']


def test_a_restart_of_the_units_starts_no_maintenance(fleet):
    for unit in ('ringfleet-away', 'ringfleet-watcher', 'ringfleet-guard'):
        fleet[3].sh('systemctl', 'restart', unit)
    fleet.until(lambda: fleet[3].call('watcher.status')['registered'], 'the watcher of h3')
    assert host_info(fleet, 1, 3)['maintenance_until'] == ''
