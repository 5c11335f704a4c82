# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Docker could not start a container at boot. The host tries again, and a move treats the container as running."""
from __future__ import annotations

from simulator.fixtures.host_down import fleet_of


def booted():
    """A fleet whose host h1 has rebooted, while its engine could not start web."""
    fleet = fleet_of(3)
    engine = fleet['h1'].engine
    engine.refuses_start.add('web')
    # The watcher stops together with the machine.
    fleet['h1'].alive = False
    engine.halt()
    engine.come_up()
    fleet['h1'].alive = True
    fleet['h1'].boot()
    return fleet


def state(fleet, host='h1'):
    return fleet[host].engine.inspect('web')['State']['Status']


def test_a_failed_start_is_shown_and_tried_again_until_it_succeeds():
    fleet = booted()
    fleet.run_until(lambda: 'web does not start: Docker refused' in fleet['h1'].watcher.loop.message)
    assert 'does not start: Docker refused' in fleet['h1'].call('workload.info')['problems']['web']
    assert (state(fleet), fleet.row('web').desired_state) == ('exited', 'running')
    fleet.run(300)
    fleet['h1'].engine.refuses_start.clear()
    fleet.run_until(lambda: state(fleet) == 'running', 61)
    fleet.run_until(lambda: 'does not start' not in fleet['h1'].watcher.loop.message, 5)
    assert fleet['h1'].call('workload.info')['problems'] == {}
    assert fleet.row('web').epoch == 1


def test_the_delay_between_two_attempts_grows(monkeypatch):
    fleet, tries = booted(), []
    start = fleet['h1'].engine.start
    monkeypatch.setattr(fleet['h1'].engine, 'start', lambda ref: tries.append(fleet.time.now) or start(ref))
    fleet.pace.may_rest = False
    fleet.run(400)
    pauses = [after - before for before, after in zip(tries, tries[1:])]
    assert [round(each, -1) for each in pauses] == [10, 20, 40] + [60] * (len(pauses) - 3)


def test_a_move_starts_the_container_on_the_target():
    fleet = booted()
    fleet.run_until(lambda: fleet['h1'].call('watcher.status')['registered'])
    fleet['h1'].call('move.ask', name='web', target='h2', by='test')
    fleet.run_until(lambda: fleet.row('web').owner == 'h2' and not fleet.row('web').move)
    assert state(fleet, 'h2') == 'running'


def test_a_container_that_its_user_stops_stays_stopped():
    fleet = booted()
    fleet['h1'].engine.refuses_start.clear()
    fleet.run_until(lambda: state(fleet) == 'running')
    fleet['h1'].engine.stop('web', 1)
    fleet.run(200)
    assert (state(fleet), fleet.row('web').desired_state) == ('exited', 'stopped')


def test_a_container_that_exits_later_is_left_to_its_restart_policy():
    fleet = booted()
    fleet['h1'].engine.refuses_start.clear()
    fleet.run_until(lambda: state(fleet) == 'running')
    fleet['h1'].engine.halt()
    fleet.run(200)
    assert state(fleet) == 'exited'
