# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a move leaves behind is deleted after data_grace_s, but only if the present host has all of it."""

from __future__ import annotations

import pytest
from simulator.fixtures.standby import copies, fleet_with, read, write

GRACE_S = 600


def rows(fleet, host='h1'):
    """Paths of the old rows on a host."""
    return [path for path in fleet[host].host_files.content if path.endswith('/rows') and 'standby' not in path and '/volumes/' not in path]


def move(fleet, source, target):
    fleet[source].call('move.ask', name='db', target=target)
    fleet.run_until(lambda: fleet.row('db').owner == target and not fleet.open_moves())


@pytest.fixture
def fleet():
    """The database has moved from h1 to h2."""
    made = fleet_with()
    for host in made.hosts.values():
        host.settings = dict(host.settings, data_grace_s=GRACE_S)
        host.boot()
    made.run(30)
    move(made, 'h1', 'h2')
    made.run(5)
    assert len(rows(made)) == 1
    return made


def test_it_is_deleted_when_the_present_host_confirms_that_it_has_all_of_it(fleet):
    fleet.run(GRACE_S - 60)
    assert len(rows(fleet)) == 1
    fleet.run(120)
    assert (rows(fleet), fleet['h1'].call('data.info')['data'][0]['kind']) == ([], 'standby copy')


def test_the_proof_travels_with_further_moves(fleet):
    move(fleet, 'h2', 'h3')
    fleet.run(GRACE_S + 60)
    assert (rows(fleet), rows(fleet, 'h2')) == ([], [])


def test_a_failover_with_a_copy_that_was_made_after_the_move_carries_the_proof(fleet):
    fleet.run_until(lambda: len([each for each in copies(fleet) if each['age_s'] < 5]) == 2)
    fleet['h2'].alive = False
    fleet.run(GRACE_S + 200)
    assert (fleet.row('db').owner in ('h1', 'h3'), rows(fleet)) == (True, [])


def test_it_stays_if_a_failover_used_an_older_copy():
    fleet = fleet_with(**{'ringfleet.standby': '1h', 'ringfleet.standby.max_age': '2h'})
    for host in fleet.hosts.values():
        host.settings = dict(host.settings, data_grace_s=GRACE_S)
        host.boot()
    fleet.run(30)
    write(fleet['h1'], 'row 2')
    fleet['h3'].transfer.refuses = True
    # No new standby copy is complete before the host fails.
    fleet['h2'].transfer.refuses = True
    move(fleet, 'h1', 'h2')
    fleet.run(5)
    fleet['h2'].alive = False
    fleet.run_until(lambda: fleet.row('db').owner not in ('h2', '') and not fleet.row('db').move)
    assert [read(fleet[fleet.row('db').owner]), len(rows(fleet))] == ['row 1', 1]
    fleet.run(GRACE_S + 200)
    assert [fleet['h1'].host_files.content[path] for path in rows(fleet)] == ['row 2']


def accept(fleet):
    fleet['h2'].call('data.accept', name='db')


def empty(fleet):
    write(fleet['h2'], '')


def open_old_data(fleet):
    fleet['h1'].engine.run('look', 'db:1', Binds=['%s:/old:ro' % rows(fleet)[0].rpartition('/')[0]])


def change_old_data(fleet):
    fleet['h1'].host_files.write(rows(fleet)[0], 'row 1, repaired')


def stop(fleet):
    fleet['h2'].engine.stop('db', 0)


@pytest.mark.parametrize('event', [accept, empty, open_old_data, change_old_data, stop])
def test_it_stays_without_proof(fleet, event):
    event(fleet)
    fleet.run(GRACE_S + 200)
    assert len(rows(fleet)) == 1


def test_a_wrong_clock_does_not_shorten_the_wait(fleet):
    for host in fleet.hosts.values():
        host.clock.jump(8 * 86400 * 1000)
    fleet.run(GRACE_S - 200)
    assert len(rows(fleet)) == 1
    # A new watcher does not begin to wait again.
    fleet['h1'].boot()
    fleet.run(300)
    assert rows(fleet) == []
