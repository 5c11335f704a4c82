# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A host that has left keeps no SSH session."""

from __future__ import annotations

from simulator.fixtures.host_down import fleet_of


def test_the_members_end_the_sessions_of_a_removed_host_and_keep_their_own() -> None:
    fleet = fleet_of(4)
    for host in fleet.hosts.values():
        host.netfilter.sessions = {fleet["h2"].address, fleet["h4"].address, "203.0.113.9"}
    fleet["h1"].call("drain.start", host="h4")
    fleet.run_until(lambda: fleet["h1"].call("host.info", name="h4")["hosts"][0]["state"] == "drained", 60)
    assert len(fleet["h1"].netfilter.sessions) == 3
    fleet["h1"].call("exit.leave", host="h4")
    fleet.run(15)
    assert [fleet[name].netfilter.sessions for name in ("h1", "h3")] == [{fleet["h2"].address}] * 2
