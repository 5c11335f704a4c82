# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The exit of a dead host does not give up a database that is about to start with its copy."""

from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import ExitRefused
from simulator.fixtures import standby
from simulator.fixtures.exclusive import power_off


@pytest.mark.parametrize("after_s, reason", [(15, "its lease"), (90, "its host has newer data")])
def test_it_is_refused_on_every_host_until_the_failover_has_ended(after_s, reason):
    fleet = standby.fleet_with()
    fleet.run(600)
    power_off(fleet["h1"])
    fleet.run(after_s)
    for name in ("h2", "h3"):
        with pytest.raises(ExitRefused, match=rf"is not finished: db \({reason}"):
            fleet[name].call("exit.leave", host="h1", dead=True, disarm=True, abandon=True)
    assert standby.read(standby.fail_over(fleet)) == "row 1"
    assert fleet["h2"].call("exit.leave", host="h1", dead=True, disarm=True)["state"] == "left"
