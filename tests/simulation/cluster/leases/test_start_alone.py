# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A person starts a database while the ring does not answer."""

from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import MoveRefused, UnknownWorkload
from simulator.fixtures.exclusive import cut_off, reconnect
from simulator.fixtures.standby import VOLUME, fleet_with, state


@pytest.fixture
def fleet():
    """Its hosts have been cut off from each other for longer than a lease. Otherwise failsafe mode would keep the database running."""
    made = fleet_with()
    for host in made.hosts.values():
        cut_off(host)
    made.run(60)
    assert state(made['h1']) == 'exited'
    return made


def start(fleet, name='db'):
    fleet.run_until(lambda: not fleet['h1'].call('workload.start_alone', name=name)['waits'])


def test_the_database_runs_until_the_ring_is_back_and_afterwards(fleet):
    start(fleet)
    fleet.run(300)
    assert state(fleet['h1']) == 'running'
    for host in fleet.hosts.values():
        reconnect(host)
    fleet.run(120)
    assert fleet.copies('db') == [('h1', 'running', fleet.row('db').instance)]


def test_a_database_without_its_data_is_not_started(fleet):
    fleet['h1'].host_files.delete(VOLUME)
    with pytest.raises(MoveRefused, match='without its data'):
        start(fleet)
    with pytest.raises(UnknownWorkload, match='no application other'):
        start(fleet, 'other')


def test_the_fleet_starts_it_if_the_ring_answers():
    with pytest.raises(MoveRefused, match='The ring answers'):
        start(fleet_with())
