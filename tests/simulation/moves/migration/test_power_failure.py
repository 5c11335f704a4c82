# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The source of a move loses its power, and boots while the ring is out of reach.

Its records survive that, as tests/unit/module_utils/lib/files/test_records.py shows.
"""

from __future__ import annotations

import pytest
from simulator.fixtures.exclusive import cut_off, power_off, power_on
from simulator.fixtures.project import states
from simulator.fixtures.project_data import fleet_with_data


@pytest.mark.parametrize("step", ["stopped", "committed"])
def test_the_old_copy_does_not_start_while_the_new_one_runs(step):
    fleet = fleet_with_data()
    ident = fleet["h1"].call("move.ask", name="shop", target="h2")["id"]
    fleet.run_until(lambda: fleet.row("shop").owner == "h2" if step == "committed" else fleet.tables.moves[ident].source_step == step)
    power_off(fleet["h1"])
    power_on(fleet["h1"])
    cut_off(fleet["h1"], alone=False)
    fleet.run(20)
    assert [name for name, host in fleet.hosts.items() if states(host).get("shop-db-1") == "running"] == ["h2"]
