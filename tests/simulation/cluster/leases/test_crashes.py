# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A takeover, a move and the return of an owner, with a crash at every write of a watcher.

The exclusive container never runs twice, and runs once in the end. Orders for the guard and renewals of the lease count as writes, too.
"""
from __future__ import annotations

import pytest
from simulator.fixtures.crash_points import crash_points
from simulator.fixtures.exclusive import CheckedFleet, power_off, power_on
from simulator.fixtures.host_down import assert_no_open_moves


def ready(host=None, at=None):
    """A fleet with the container on h1. ``host`` crashes at its write ``at``, counted from now."""
    fleet = CheckedFleet()
    fleet.run(15)
    for other in fleet.hosts.values():
        other.fuse.calls.clear()
    if host:
        fleet[host].fuse.at = at
    return fleet


def takeover(fleet):
    """Let h1 die, and wait until another host has taken over."""
    power_off(fleet['h1'])
    fleet.run_until(lambda: fleet.row('db').owner != 'h1' and fleet.settled(), 400)
    return fleet


def move(fleet):
    """Move the container to h2."""
    fleet['h3'].call('move.ask', name='db', target='h2')
    fleet.run_until(lambda: fleet.settled('h2') and not fleet.open_moves(), 400)
    return fleet


def comeback(fleet):
    """Stop the watcher of h1 until its lease is marked as expired, while no other host has room. Then start it again."""
    fleet['h1'].up = False
    for name in ('h2', 'h3'):
        fleet[name].cgroups.host_mib = 505
    fleet.run_until(lambda: fleet.lease('h1').lease_expired, 60)
    fleet['h1'].fuse.calls.clear()
    fleet['h1'].up = True
    fleet['h1'].boot()
    fleet.run_until(lambda: fleet.settled('h1'), 400)
    return fleet


def _crash_points(story, hosts):
    fleet = story(ready())
    return crash_points(fleet, hosts)


@pytest.mark.parametrize('host, at', list(_crash_points(takeover, ('h2', 'h3'))))
def test_a_crash_during_a_takeover(host, at):
    fleet = takeover(ready(host, at))
    assert fleet[host].crashes == 1
    fleet.run(20)
    power_on(fleet['h1'])
    fleet.run_until(lambda: fleet.settled() and not fleet.lease('h1').lease_expired, 60)
    fleet.run(20)
    assert fleet.settled()
    assert_no_open_moves(fleet)


@pytest.mark.parametrize('host, at', list(_crash_points(move, ('h1', 'h2'))))
def test_a_crash_during_a_move(host, at):
    fleet = ready(host, at)
    fleet['h3'].call('move.ask', name='db', target='h2')
    fleet.run_until(lambda: fleet[host].crashes and fleet.settled(), 400)
    fleet.run(60)
    assert fleet.settled()
    assert [each[0] for each in fleet.copies('db')] == [fleet.row('db').owner]
    assert_no_open_moves(fleet)


@pytest.mark.parametrize('host, at', list(_crash_points(comeback, ('h1',))))
def test_a_crash_during_the_return_of_the_owner(host, at):
    fleet = ready()
    fleet[host].fuse.at = None
    fleet['h1'].up = False
    for name in ('h2', 'h3'):
        fleet[name].cgroups.host_mib = 505
    fleet.run_until(lambda: fleet.lease('h1').lease_expired, 60)
    fleet['h1'].fuse.calls.clear()
    fleet['h1'].fuse.at = at
    fleet['h1'].up = True
    fleet['h1'].boot()
    fleet.run_until(lambda: fleet['h1'].crashes and fleet.settled(), 400)
    for name in ('h2', 'h3'):
        fleet[name].cgroups.cores = 0.1
    fleet.run(40)
    assert fleet.settled()
    assert_no_open_moves(fleet)
