# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Standby copies that fail must show in "ringfleet status" on every host.

docs/monitor.md: "ringfleet status on any host shows every problem". Here the copies to h3 fail for an hour, so only one of the two copies is of use.
"""

from __future__ import annotations

from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineError
from simulator.fixtures.standby import fleet_with, write


def test_every_host_reports_it():
    fleet = fleet_with()
    transfer, copy = fleet['h1'].transfer, fleet['h1'].transfer.copy

    def not_to_h3(row, *args, **more):
        if row.host == 'h3':
            raise EngineError('Data could not be copied to h3')
        return copy(row, *args, **more)

    transfer.copy = not_to_h3
    for number in range(12):
        write(fleet['h1'], 'row %d' % number)
        fleet.run(300)
    headlines = {name: host.call('fleet.status')['headline'] for name, host in fleet.hosts.items()}
    assert not any(each.startswith('All is well') for each in headlines.values()), headlines
