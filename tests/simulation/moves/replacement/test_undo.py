# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The former version runs again where it was, with all rows."""

from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import MoveRefused
from simulator.fixtures.project_data import fleet_with_data, read, write
from simulator.fixtures.replacement import deploy, problem, running


@pytest.fixture
def fleet():
    """A new version on h2 has replaced the project on h1."""
    made = fleet_with_data()
    deploy(made['h2'])
    made.run(60)
    write(made['h2'], 'row 3')
    return made


def test_the_former_version_has_what_the_new_one_wrote(fleet):
    assert fleet['h3'].call('move.check', name='shop', undo=True)['target'] == 'h1'
    fleet['h3'].call('move.ask', name='shop', undo=True)
    fleet.run(60)
    assert (running(fleet), read(fleet['h1'])) == ({'h1': ['1']}, ['row 3'] * 2)
    fleet['h3'].call('move.ask', name='shop', undo=True)
    fleet.run(60)
    assert (running(fleet), read(fleet['h2'])) == ({'h2': ['2']}, ['row 3'] * 2)


def test_it_has_moved_to_the_host_of_the_former_version_since(fleet):
    fleet['h2'].call('move.ask', name='shop', target='h1')
    fleet.run(30)
    assert running(fleet) == {'h1': ['2']}
    target = fleet['h3'].call('move.ask', name='shop', undo=True)['target']
    fleet.run(60)
    assert (running(fleet), read(fleet[target])) == ({target: ['1']}, ['row 3'] * 2)


def test_the_image_of_the_former_version_is_gone(fleet):
    fleet['h1'].engine.images.clear()
    fleet['h2'].engine.images.pop('db:1')
    fleet['h3'].call('move.ask', name='shop', undo=True)
    fleet.run(90)
    assert (running(fleet), read(fleet['h2'])) == ({'h2': ['2']}, ['row 3'] * 2)


def test_a_later_version_is_not_undone(fleet):
    for name in ('web', 'api', 'db'):
        fleet['h2'].engine.remove_running('shop-%s-1' % name)
    deploy(fleet['h2'], '3')
    fleet.run(30)
    with pytest.raises(MoveRefused, match='has not replaced one on another host. Deploy the version'):
        fleet['h3'].call('move.ask', name='shop', undo=True)


def test_a_version_that_cannot_start_leaves_the_former_one(fleet):
    deploy(fleet['h3'], '3')
    fleet['h3'].engine.refuses_start = {'shop-db-1'}
    fleet.run(90)
    assert (running(fleet), read(fleet['h2'])) == ({'h2': ['2']}, ['row 3'] * 2)
    assert 'which goes on with its data: returned by h3: Docker refused' in problem(fleet, 'h3')


def test_a_version_of_which_a_part_cannot_start_is_undone(fleet):
    deploy(fleet['h3'], '3')
    fleet['h3'].engine.refuses_start = {'shop-web-1'}
    fleet.run(90)
    (found,) = fleet['h1'].call('host.info')['hosts'][2]['load']['problems']
    assert 'shop-web-1' in found
    assert 'To run the version before it again: ringfleet move shop --undo' in found
    write(fleet['h3'], 'row 4')
    fleet.run(300)
    fleet['h1'].call('move.ask', name='shop', undo=True)
    fleet.run(60)
    assert (running(fleet), read(fleet['h2'])) == ({'h2': ['2']}, ['row 4'] * 2)
