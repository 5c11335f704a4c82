# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The watcher crashes while it recreates a project that Docker has lost."""

from __future__ import annotations

import pytest
from simulator.fixtures.project import assert_project_runs_once, fleet_with_project


@pytest.mark.parametrize("write", ["create", "put_placement", "start", "set_restart"])
def test_the_next_watcher_finishes_the_recovery(write):
    fleet = fleet_with_project()
    host = fleet["h1"]
    host.engine.boxes.clear()
    host.boot()
    host.fuse.at = (write, "after")
    fleet.run_until(lambda: host.crashes, 60)
    fleet.run(60)
    assert_project_runs_once(fleet)
    assert fleet.row("shop").instance in host.engine.boxes
