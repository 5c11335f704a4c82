# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A move does not undo a "docker stop" or "docker start", at whichever step it comes."""

from __future__ import annotations

import pytest
from simulator.fake_images import image_of
from simulator.fleet import Fleet

MODES = ['stop-first', 'start-first']


def fleet_with(mode: str, runs: bool = True) -> Fleet:
    fleet = Fleet()
    for host in fleet.hosts.values():
        host.engine.add_image(image_of('web:1'))
    fleet['h1'].engine.run('web', 'web:1', {'ringfleet.managed': 'true', 'ringfleet.mode': mode},
                           restart={'Name': 'unless-stopped', 'MaximumRetryCount': 0})
    fleet.run_until(lambda: fleet.row('web') is not None)
    if not runs:
        fleet['h1'].engine.stop('web', 1)
    fleet.run(15)
    return fleet


def move_until(fleet: Fleet, source_step: str, target_step: str = '') -> None:
    """Ask for the move. The target takes no step unless it has to."""
    ident = fleet['h1'].call('move.ask', name='web', target='h2')['id']
    for _turn in range(50):
        for host in ('h1', 'h2'):
            fleet[host].cycle()
            move = fleet.tables.moves[ident]
            if source_step in move.source_times and target_step in ('', *move.target_times):
                return
        fleet.time.now += 0.2
    pytest.fail('the move has not come that far')


def result(fleet: Fleet) -> tuple[str, list[str]]:
    """(the desired state, the hosts on which it runs) after the move."""
    fleet.run_until(lambda: not fleet.open_moves())
    fleet.run(30)
    return fleet.row('web').desired_state, [
        name for name, host in fleet.hosts.items()
        if any(each.state == 'running' for each in host.engine.containers())]


@pytest.mark.parametrize('mode', MODES)
@pytest.mark.parametrize('restarts', ['never', 'before', 'after'])
def test_a_stop_lasts_also_if_the_watcher_restarts(mode: str, restarts: str) -> None:
    fleet = fleet_with(mode)
    move_until(fleet, 'claimed')
    if restarts == 'before':
        fleet['h1'].boot()
        fleet['h1'].cycle()
    fleet['h1'].engine.stop('web', 1)
    if restarts == 'after':
        fleet['h1'].boot()
        fleet['h1'].cycle()
    assert result(fleet) == ('stopped', [])


@pytest.mark.parametrize('mode', MODES)
def test_a_stop_that_takes_some_seconds_lasts(mode: str) -> None:
    fleet = fleet_with(mode)
    move_until(fleet, 'claimed')
    fleet['h1'].engine.signal('web')
    fleet.run(9)
    assert fleet.row('web').owner == 'h1'
    fleet['h1'].engine.stop('web', 1)
    assert result(fleet) == ('stopped', [])


@pytest.mark.parametrize('mode', MODES)
def test_a_stop_on_the_new_host_lasts(mode: str) -> None:
    fleet = fleet_with(mode)
    move_until(fleet, 'claimed', 'committed')
    fleet.run_until(lambda: fleet['h2'].engine.inspect('web')['State']['Status'] == 'running')
    assert fleet.open_moves()
    fleet['h2'].engine.stop('web', 1)
    assert result(fleet) == ('stopped', [])


@pytest.mark.parametrize('step', ['claimed', 'stopped'])
def test_a_start_lasts(step: str) -> None:
    fleet = fleet_with('stop-first', runs=False)
    move_until(fleet, step)
    fleet['h1'].engine.start('web')
    # The target is slow to commit.
    for _turn in range(2):
        fleet.time.now += 0.25
        fleet['h1'].cycle()
    assert result(fleet) == ('running', ['h1'])
    assert fleet['h1'].engine.inspect('web')['HostConfig']['RestartPolicy']['Name'] != 'no'
