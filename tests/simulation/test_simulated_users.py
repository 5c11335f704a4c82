# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The users of the seeds get the same refusals as those of a real Docker."""

from __future__ import annotations

from ansible_collections.ringfleet.core.plugins.module_utils.model import WorkloadRow
from simulator.fake_images import image_of
from simulator.seeded.scenario import Event
from simulator.seeded.user_actions import IMAGE, Users
from simulator.seeded.world import SeededFleet


def test_a_paused_container_that_a_user_starts_stays_paused():
    fleet = SeededFleet(1, 2)
    engine = fleet["h1"].engine
    engine.add_image(image_of(IMAGE))
    ident = engine.run("web", IMAGE)
    fleet.tables.rows[WorkloadRow]["web"] = WorkloadRow("web", owner="h1", instance=ident)
    engine.pause(ident)
    Users(fleet, {}, None).user_starts(Event(0, "user starts", name="web"))
    assert engine.inspect(ident)["State"]["Status"] == "paused"
    assert "web" not in fleet.safety.may_run_twice
