# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Copying an image ahead, with a crash of the owner or of a backup at every write."""
from __future__ import annotations

import pytest
from simulator.fixtures.crash_points import crash_points
from simulator.fixtures.image_copies import fleet_with, has, prefetched_on


def stage(host=None, at=None):
    """Copy an image to h2 and h3. ``host`` crashes at its write ``at``."""
    fleet = fleet_with(3, prefetch_s=22)
    for other in fleet.hosts.values():
        other.fuse.calls.clear()
    if host:
        fleet[host].fuse.at = at
    fleet.run_until(lambda: has(fleet, 'h2') and has(fleet, 'h3'))
    fleet.run(60)
    return fleet


def _crash_points():
    fleet = stage()
    return crash_points(fleet, ('h1', 'h2'))


@pytest.mark.parametrize('host, at', list(_crash_points()))
def test_after_a_crash_at_any_write_both_backups_get_the_image(host, at):
    fleet = stage(host, at)
    assert fleet[host].crashes == 1
    assert prefetched_on(fleet) == ['h2', 'h3']
    assert fleet.files == {}
