# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A new version takes over the data, with a crash at every write of a watcher.

In the end one version runs, with all acknowledged rows.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

import pytest
from simulator.fixtures.crash_points import crash_points
from simulator.fixtures.project_data import fleet_with_data, read, write
from simulator.fixtures.replacement import deploy, problem, running
from simulator.fleet import Fleet


def replaced(host: str = '', at: Any = None) -> Fleet:
    """A fleet after a deployment on h2. ``host`` crashes at its write ``at``."""
    fleet = fleet_with_data()
    write(fleet['h1'], 'row 2')
    for other in fleet.hosts.values():
        other.fuse.calls.clear()
    if host:
        fleet[host].fuse.at = at
    deploy(fleet['h2'])
    fleet.run(90)
    return fleet


def _crash_points() -> Iterator[Any]:
    found = crash_points(replaced(), ('h1', 'h2'))
    return (pytest.param(*each.values, id=each.id) for each in found if each.values[1][1] == 'before')


@pytest.mark.parametrize('host, at', list(_crash_points()))
def test_one_version_runs_with_all_rows(host: str, at: Any) -> None:
    fleet = replaced(host, at)
    assert fleet[host].crashes == 1
    owner = fleet.row('shop').owner
    assert read(fleet[owner]) == ['row 2'] * 2
    assert running(fleet) == {owner: ['2' if owner == 'h2' else '1']}
    assert fleet.open_moves() == []
    assert owner == 'h2' or 'replace' in problem(fleet)
