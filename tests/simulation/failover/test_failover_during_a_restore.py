# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A table was dropped. A restore brings it back, the application starts with it and takes an order. Its host fails before the restore has ended.

The standby copies still have the mistake. A failover must not start them unasked: a second later, it would not either.
"""
import pytest
from simulator.fixtures.exclusive import power_off
from simulator.fixtures.history import CONTAINER, begin, fleet_with_history, new_fleet, points, read, write
from simulator.fixtures.project import states


@pytest.mark.parametrize("has_ended", [True, False], ids=["control: the restore has ended", "it waits for the health check"])
def test_the_rejected_data_does_not_start(has_ended):
    fleet = fleet_with_history(fleet=new_fleet(prefetch_s=60, settle_s=5))
    host, good = fleet["h1"], points(fleet)[0]["id"]
    write(host, "the table is dropped")
    fleet.run(130)
    # A database that replays its log.
    host.engine.health_s = 40
    progress = begin(fleet, to=good)
    fleet.run_until(lambda: read(host) == "first" and states(host).get(CONTAINER) == "running")
    fleet.run(30)
    if has_ended:
        fleet.run_until(lambda: progress()["outcome"] == "done")
    else:
        assert progress()["outcome"] == "open"
    power_off(host)
    fleet.run(900)
    served = [read(each) for each in (fleet["h2"], fleet["h3"]) if states(each).get(CONTAINER) == "running"]
    assert "the table is dropped" not in served
