# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An exclusive database is deployed without the label ringfleet.standby, because its owner would rather wait for the host than lose writes.

From then on, it must wait for its host. No failover may start a copy from before that deployment.
"""
import pytest
from simulator.fixtures import standby
from simulator.fixtures.exclusive import power_off
from simulator.fixtures.project import states

EXCLUSIVE = {"ringfleet.exclusive": "true"}


@pytest.mark.parametrize("wait_s", [330, 180], ids=["control: after more than five minutes", "after three minutes"])
def test_it_waits_for_its_host(wait_s):
    fleet = standby.fleet_with(**EXCLUSIVE)
    fleet.run(20)
    standby.recreate(fleet["h1"], {"ringfleet.managed": "true", **EXCLUSIVE})
    fleet.run(wait_s)
    standby.write(fleet["h1"], "row 1, row 2")
    power_off(fleet["h1"])
    fleet.run(900)
    served = [standby.read(each) for each in (fleet["h2"], fleet["h3"]) if states(each).get("db") == "running"]
    assert served == []
