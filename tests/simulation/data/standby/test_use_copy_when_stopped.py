# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The command "ringfleet use-copy" must start the database, or refuse.

The database was stopped for maintenance when its host died for good. Two hosts have a copy. docs/data.md: "If the host never returns,
ringfleet use-copy shop starts the application with the newest copy." Nobody can run "docker start" on the dead host.
"""

from __future__ import annotations

from ansible_collections.ringfleet.core.plugins.module_utils.errors import MoveRefused
from simulator.fixtures.exclusive import power_off
from simulator.fixtures.standby import fleet_with


def test_it_does_not_report_success_and_do_nothing():
    fleet = fleet_with()
    fleet['h1'].engine.stop('db', 1)
    fleet.run(60)
    power_off(fleet['h1'])
    fleet.run(300)
    try:
        fleet['h2'].call('standby.use', name='db')
    except MoveRefused:
        return
    fleet.run(900)
    assert fleet.row('db').owner != 'h1', fleet['h2'].call('fleet.status')['headline']
