# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The number of healthy replicas while replicas come and go."""

from __future__ import annotations

from ansible_collections.ringfleet.core.plugins.modules.fleet_health import missing_replicas
from simulator.fixtures.replicas import fleet_with_replicas, settle


def test_the_progress_names_surplus_replicas():
    host = fleet_with_replicas()["h1"]
    host.call("replicas.scale", name="shop", replicas="0")
    assert host.call("replicas.info", name="shop")["message"] == "0 of 0 replicas are healthy; to be removed: 3"


def test_a_reboot_waits_for_a_replica_that_is_not_placed_yet():
    fleet, before = fleet_with_replicas(), [{"name": "shop", "healthy": 3}]
    fleet["h1"].call("drain.start", host="h3")
    fleet.run_until(lambda: len(fleet["h1"].call("replicas.info", name="shop")["replicas"]) == 2)
    assert "2 of 3 replicas" in "".join(missing_replicas(fleet["h1"], before))
    for number in (2, 1):
        fleet["h1"].call("replicas.scale", name="shop", replicas=str(number))
        settle(fleet)
        assert list(missing_replicas(fleet["h1"], before)) == []
