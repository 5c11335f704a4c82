# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A watcher is killed at chosen writes during a move. Afterwards the container runs exactly once."""
from __future__ import annotations

import pytest
from lab import crashing


@pytest.fixture(scope='module')
def crashing_fleet(fleet):
    """The fleet, with watchers on source and target that can be killed at a chosen write."""
    with crashing.installed(fleet, fleet[1], fleet[2]):
        yield fleet


# test_data.py kills watchers in moves with data, and the simulator at every write.
@pytest.mark.parametrize('mode, side, call, word, when', [
    ('stop-first', 1, '_cas', "move='0", 'after'),
    ('start-first', 2, 'put_move', "'created'", 'before'),
    ('start-first', 2, '_cas', crashing.COMMIT, 'before'),
    ('start-first', 1, 'put_move', "'cleaned'", 'before')])
def test_the_container_runs_once_after_a_crash_during_its_move(crashing_fleet, name, mode, side, call, word, when):
    fleet, victim = crashing_fleet, crashing_fleet[side]
    fleet[1].run(name, '--label', 'ringfleet.mode=%s' % mode, '--restart', 'unless-stopped',
                 '--health-cmd', 'wget -q -O /dev/null http://127.0.0.1/', '--health-interval', '1s')
    fleet.wait_for_adoption(name)
    crashing.order(victim.name, call, word.format(name=name, host=victim.name), when)
    ident = fleet[3].call('move.ask', name=name, target=fleet[2].name)['id']
    fleet.until(lambda: crashing.is_done(victim.name), 'the kill')
    move = fleet.wait_for_move(ident)
    fleet.until(lambda: fleet.row(name)['move'] == '', 'the end of the move in the row')
    fleet.until(lambda: len(fleet.copies(name)) == 1, 'the leftover copy to be removed')
    fleet.assert_runs_once(name)
    assert move['outcome'] in ('done', 'aborted')
    owner = next(host for host in fleet.hosts if host.name == fleet.row(name)['owner'])
    assert owner.inspect(name)['HostConfig']['RestartPolicy']['Name'] == 'unless-stopped'
