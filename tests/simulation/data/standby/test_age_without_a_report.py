# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The age of a copy is measured up to the last load report of the owner. A host that fails right after a move has not reported yet: any copy will do."""

from __future__ import annotations

from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineError
from simulator.fixtures.exclusive import power_off
from simulator.fixtures.standby import fleet_with, read, write


def test_a_copy_that_is_too_old_is_not_used_after_a_move():
    fleet = fleet_with()
    transfer, copy = fleet['h1'].transfer, fleet['h1'].transfer.copy

    def moves_only(row, move, *args, **more):
        if '-' not in move:
            raise EngineError('no standby copies for 25 min')
        return copy(row, move, *args, **more)

    transfer.copy = moves_only
    write(fleet['h1'], 'row 2')
    fleet.run(1500)
    fleet['h1'].call('move.ask', name='db', target='h2')
    fleet.run_until(lambda: fleet.row('db').owner == 'h2')
    power_off(fleet['h2'])
    fleet.run(900)
    row = fleet.row('db')
    assert row.owner == 'h2' or read(fleet[row.owner]) == 'row 2', 'it runs on %s with data that is 25 min old, max_age is 20 min' % row.owner
