# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Replicas that each write their own data must be a problem in "ringfleet status".

A web application has three replicas and mounts ./uploads (or ./data, with SQLite), which is empty at the deployment. Later users upload files. Each
replica writes into the folder of its own host, so there are three different sets of data behind one port, and no copy of any of them.
docs/replicas.md: "An application that has data ... stays on one host, and ringfleet status shows why". The fleet knows that it is data.
"""

from __future__ import annotations

from simulator.fixtures.exclusive import power_off
from simulator.fixtures.replicas import deploy, healthy, settle
from simulator.fleet import Fleet

FOLDER = '/srv/shop/data'


def fleet_with_three_databases(size):
    fleet = Fleet(size)
    fleet['h1'].host_files.edit(FOLDER + '/.gitkeep', '')
    fleet.run(3)
    deploy(fleet['h1'], label='3', Binds=[FOLDER + ':/data'])
    settle(fleet)
    fleet.run(60)
    assert len(healthy(fleet)) == 3
    for name in healthy(fleet):
        fleet[name].host_files.write(FOLDER + '/orders', 'orders that only %s has' % name)
    fleet.run(300)
    return fleet


def test_status_reports_replicas_with_data():
    fleet = fleet_with_three_databases(3)
    headlines = {name: host.call('fleet.status')['headline'] for name, host in fleet.hosts.items()}
    assert len(healthy(fleet)) == 1 or not any(each.startswith('All is well') for each in headlines.values()), headlines


def test_the_loss_of_a_host_with_such_data_is_not_called_harmless():
    fleet = fleet_with_three_databases(4)
    lost = max(healthy(fleet))
    (plan,) = fleet['h1'].call('failover.plan', hosts=[lost])['hosts']
    power_off(fleet[lost])
    fleet.run(120)
    status = fleet['h1'].call('fleet.status')
    assert not plan['can_be_lost'] or any('shop' in each for each in status['problems']), 'the orders of %s are gone: %s' % (lost, status['headline'])
