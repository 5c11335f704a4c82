# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An exclusive workload is replaced from another host, with a crash at every write of a watcher.

After the guard of the new host knows the new copy, two copies never run at the same time. In the end the new version runs once.
"""
from __future__ import annotations

import pytest
from simulator.fixtures.crash_points import crash_points
from simulator.fixtures.exclusive import LABELS, CheckedFleet, exclusive_overlaps
from simulator.fleet import TICK_S

REPLACE = dict(LABELS, **{'ringfleet.on_conflict': 'replace'})
# Seconds until the guard of the new host knows the new copy, even after a crash.
_GUARD_S = 4.0


def replaced(host=None, at=None):
    """(fleet, id of the new copy) after a container of h1 was deployed again on h2. ``host`` crashes at its write ``at``."""
    fleet = CheckedFleet()
    fleet.run(15)
    for other in fleet.hosts.values():
        other.fuse.calls.clear()
    if host:
        fleet[host].fuse.at = at
    made = fleet['h2'].engine.run('db', 'db:1', REPLACE)
    for _tick in range(int(_GUARD_S / TICK_S)):
        fleet.fleet.run(TICK_S)
    assert exclusive_overlaps(fleet) == []
    fleet.run_until(lambda: fleet.row('db').instance == made and fleet.settled('h2'), 120)
    return fleet, made


def _crash_points():
    fleet, _made = replaced()
    return crash_points(fleet, ('h1', 'h2'))


@pytest.mark.parametrize('host, at', list(_crash_points()))
def test_after_a_crash_at_any_write_the_replacement_runs_once(host, at):
    fleet, made = replaced(host, at)
    assert fleet[host].crashes == 1
    fleet.run(20)
    assert fleet.settled('h2')
    assert (fleet.row('db').instance, fleet.row('db').epoch, bool(fleet.row('db').spec_hash)) == (made, 2, True)
    assert fleet.tables.placements['h2', 'db'].instance == made
