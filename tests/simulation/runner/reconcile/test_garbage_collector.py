# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The copy on the source after a move: removed if the target is healthy, kept if it may be the last one."""
from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.model import HostRow
from simulator.fixtures.host_down import die, fleet_of


@pytest.fixture
def moved():
    """A fleet of four. web has moved from h1 to h2 and is healthy there. The watcher of h1 paused before it removed its copy."""
    fleet = fleet_of(4)
    ident = fleet['h3'].call('move.ask', name='web', target='h2')['id']
    fleet.run_until(lambda: fleet.row('web').owner == 'h2')
    fleet['h1'].up = False
    fleet.run_until(lambda: fleet.tables.moves[ident].target_step == 'healthy')
    return fleet


def thaw(fleet):
    """Let the watcher of h1 continue with its old view of the hosts."""
    fleet['h1'].watcher.members.refresh = fleet['h1'].watcher.members.hosts
    fleet['h1'].up = True


def test_a_source_that_was_frozen_removes_its_copy(moved):
    moved.run(30)
    thaw(moved)
    moved.run_until(lambda: [each[:2] for each in moved.copies('web')] == [('h2', 'running')])


def test_a_source_that_was_frozen_keeps_its_copy_if_the_target_died(moved):
    die(moved, 'h2')
    moved['h2'].engine.boxes.clear()
    moved.run_until(lambda: moved.tables.rows[HostRow]['h2'].state == 'down')
    thaw(moved)
    moved.run_until(lambda: not moved['h1'].store.open_moves('h1'))
    assert [each[:2] for each in moved.copies('web') if each[0] == 'h1'] == [('h1', 'exited')]
