# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Faults while a workload moves with its data. Afterwards it runs once, and no row is missing."""
from __future__ import annotations

import pytest
from lab import crashing

from integration.clerk import owner_of, rows_of, start

SIZE_MB = 400


def assert_nothing_lost(fleet, name, at_least):
    """Assert that the clerk runs once, goes on writing, and that its rows have no gap."""
    fleet.until(lambda: fleet.row(name)['move'] == '' and len(fleet.copies(name)) == 1, 'a single copy of %s' % name)
    fleet.assert_runs_once(name)
    rows = fleet.until(lambda: [each for each in [rows_of(owner_of(fleet, name), name)] if len(each) > at_least], 'new rows')[0]
    assert rows == list(range(1, len(rows) + 1))


@pytest.fixture(scope='module')
def crashing_fleet(fleet):
    """The fleet, with watchers on source and target that can be killed at a chosen write."""
    with crashing.installed(fleet, fleet[1], fleet[2]):
        yield fleet


@pytest.mark.parametrize('side, call, word, when', [
    (1, 'put_move', "'stopped'", 'before'),
    (1, 'put_move', "'copying data'", 'after'),
    (1, 'put_move', "'stopped'", 'after'),
    (2, '_cas', crashing.COMMIT, 'before'),
    (2, '_cas', crashing.COMMIT, 'after')])
def test_a_watcher_is_killed(crashing_fleet, name, volume, side, call, word, when):
    fleet, victim = crashing_fleet, crashing_fleet[side]
    start(fleet, name, volume)
    if 'copying' in word:
        # Little data is copied only after the stop.
        fleet[1].docker('exec', name, 'dd', 'if=/dev/urandom', 'of=/rows/large', 'bs=1M', 'count=5')
    written = len(rows_of(fleet[1], name))
    crashing.order(victim.name, call, word.format(name=name, host=victim.name), when)
    ident = fleet[3].call('move.ask', name=name, target=fleet[2].name)['id']
    fleet.until(lambda: crashing.is_done(victim.name), 'the kill')
    assert fleet.wait_for_move(ident)['outcome'] == 'done'
    assert_nothing_lost(fleet, name, written)


def test_the_connection_is_cut(fleet, name, volume):
    start(fleet, name, volume)
    fleet[1].docker('exec', name, 'dd', 'if=/dev/urandom', 'of=/rows/large', 'bs=1M', 'count=%d' % SIZE_MB)
    written = len(rows_of(fleet[1], name))
    ident = fleet[3].call('move.ask', name=name, target=fleet[2].name)['id']
    # Restore points arrive by rsync too, in the folder "parcel".
    cut = 'for each in $(pgrep -f "[r]sync --server"); do readlink /proc/$each/cwd | grep -qv /parcel && kill -KILL $each && echo cut; done'
    fleet.until(lambda: fleet[2].sh('sh', '-c', cut, check=False), 'the copy')
    move = fleet.wait_for_move(ident)
    assert move['outcome'] == 'aborted'
    assert 'Data could not be copied to %s' % fleet[2].name in move['source_note']
    assert fleet.row(name)['owner'] == fleet[1].name
    assert_nothing_lost(fleet, name, written)


def test_the_disk_of_the_target_is_full(fleet, name, volume):
    folder = '/srv/%s' % volume
    fleet[2].sh('mount', '--mkdir', '-t', 'tmpfs', '-o', 'size=1m', 'tmpfs', folder)
    start(fleet, name, folder + '/rows')
    fleet[1].docker('exec', name, 'dd', 'if=/dev/urandom', 'of=/rows/large', 'bs=1M', 'count=5')
    written = len(rows_of(fleet[1], name))
    move = fleet.wait_for_move(fleet[3].call('move.ask', name=name, target=fleet[2].name)['id'])
    assert move['outcome'] == 'aborted'
    assert 'No space left on device' in move['source_note']
    assert_nothing_lost(fleet, name, written)
    fleet.until(lambda: fleet[2].sh('find', folder, '-type', 'f') == '', 'the incomplete copy to be deleted')
