# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Anomaly detection in real watchers: whose fault an anomaly is, and when detection is suspended."""
from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cli import tables
from ansible_collections.ringfleet.core.plugins.module_utils.cli.explanation import Explanation
from ansible_collections.ringfleet.core.plugins.module_utils.errors import StoreUnavailable
from ansible_collections.ringfleet.core.plugins.module_utils.model import WorkloadRow
from simulator.fake_images import image_of
from simulator.fleet import TICK_S, Fleet

MANAGED = {'ringfleet.managed': 'true'}
NOISY = dict(MANAGED, **{'ringfleet.log.errors': '5/m ERROR'})
SICK = {'Test': ['CMD', 'false']}
ITS_OWN = ('its health check fails and nothing on its host explains it',)
OVER = ('its log has more errors than "5/m ERROR" allows',)


@pytest.fixture
def fleet():
    made = Fleet()
    for host in made.hosts.values():
        host.engine.add_image(image_of('web:1'))
    made.run(2)
    return made


def verdict(fleet, name):
    """(level, reasons, whether it is its own fault) of a container, as another host shows them."""
    (report,) = [each for host in fleet['h3'].call('load.info', name=name)['hosts'] for each in host['workloads']]
    return report['anomaly'], report['reasons'], report['own_fault']


def unjudged(fleet, name):
    """Why anomaly detection of a host is suspended, as another host shows it."""
    return fleet['h3'].call('host.info', name=name)['hosts'][0]['load']['unjudged']


def noisy(fleet, host):
    """Run a container that logs more errors than its label allows."""
    ident = fleet[host].engine.run('noisy', 'web:1', NOISY)
    began = fleet[host].clock.wall() * 10 ** 6
    fleet[host].engine.boxes[ident]['log'] = [(began + number * 10 ** 9, 'ERROR') for number in range(900)]
    fleet[host].engine.log_lines = lambda ref, since_ns, limit: [
        line for line in fleet[host].engine._box(ref)['log'] if since_ns < line[0] <= fleet[host].clock.wall() * 10 ** 6]


def press(fleet, host, folder, avg60):
    """Use 90 % of the CPU of a host, and let processes wait for the CPU ``avg60`` percent of the time."""
    (folder / 'cpu.pressure').write_text('some avg10=0.00 avg60=%.2f avg300=0.00 total=1\n' % avg60)
    fleet[host].cgroups.folder = str(folder)
    fleet[host].cgroups.cores = 0.45


def exit_process(fleet, host, name, status='exited', code=1, **state):
    """Let the process of a container exit."""
    box = fleet[host].engine._box(name)
    box['State'].update(Status=status, Pid=0, ExitCode=code, **state)
    fleet[host].engine._emit('die', box)


def restart(fleet, host, name):
    """Let the engine restart a container."""
    engine = fleet[host].engine
    box = engine._box(name)
    box['RestartCount'] += 1
    engine._run(box, engine.clock.monotonic())


def test_a_failing_health_check_on_a_calm_host_is_the_container_s_own_fault(fleet):
    fleet['h1'].engine.run('sick', 'web:1', MANAGED, SICK)
    fleet.run(60)
    assert verdict(fleet, 'sick') == ('mild', ITS_OWN, True)
    answers = [fleet['h3'].call(method, name='sick') for method in ('workload.info', 'load.info', 'decision.info', 'move.info')]
    assert 'anomaly mild, its own fault: its health check fails' in Explanation('sick', *answers).text(wide=True)


def test_a_failing_health_check_on_an_overloaded_host_is_severe(fleet, tmp_path):
    press(fleet, 'h1', tmp_path, 40.0)
    fleet['h1'].engine.run('sick', 'web:1', MANAGED, SICK)
    fleet.run(60)
    assert verdict(fleet, 'sick') == ('severe', ('its health check has failed for 3 rounds', 'its host is overloaded'), False)


def test_an_overloaded_host_and_errors_in_the_log_add_up(fleet, tmp_path):
    fleet['h1'].engine.run('plain', 'web:1', MANAGED)
    noisy(fleet, 'h1')
    fleet.run(40)
    assert (verdict(fleet, 'plain'), verdict(fleet, 'noisy')) == (('none', (), False), ('mild', OVER, False))
    press(fleet, 'h1', tmp_path, 40.0)
    fleet.run(60)
    assert verdict(fleet, 'plain') == ('mild', ('its host is overloaded',), False)
    assert verdict(fleet, 'noisy') == ('severe', OVER + ('its host is overloaded',), False)


def test_a_container_that_fails_after_three_restarts_is_tried_on_another_host_once(fleet):
    fleet['h1'].engine.run('sick', 'web:1', MANAGED, SICK)
    for _start in range(3):
        fleet.run(45)
        assert verdict(fleet, 'sick') == ('mild', ITS_OWN, True)
        fleet['h1'].engine.stop('sick', 1)
        fleet['h1'].engine.start('sick')
    fleet.run_until(lambda: fleet.row('sick').owner != 'h1' and fleet.row('sick').moved_for == 'anomaly')
    (decision,) = fleet['h3'].call('decision.info', name='sick')['decisions']
    assert 'still unhealthy after 3 restarts, so another host is tried once' in decision['reason']
    there, moves = fleet.row('sick').owner, len(fleet.tables.moves)
    # It fails on the new host, too, so another move would not help.
    fleet.run(1500)
    assert verdict(fleet, 'sick') == ('mild', ('its health check fails here as it did on h1',), True)
    assert (fleet.row('sick').owner, len(fleet.tables.moves)) == (there, moves)


def test_a_crash_loop_is_detected_in_spite_of_docker_s_pauses(fleet, tmp_path):
    press(fleet, 'h1', tmp_path, 40.0)
    fleet['h1'].engine.run('loop', 'web:1', MANAGED, Memory=64 << 20)
    levels = set()
    for pause in (1, 2, 4, 8, 16, 32, 60, 60):
        fleet.run(3)
        exit_process(fleet, 'h1', 'loop', 'restarting')
        fleet.run(pause)
        restart(fleet, 'h1', 'loop')
        levels.add((pause, verdict(fleet, 'loop')[2]))
    assert {own for pause, own in levels if pause >= 16} == {True}
    fleet.run(30)
    level, reasons, own = verdict(fleet, 'loop')
    assert (level, reasons[0], own) == ('mild', 'in a crash loop', True)


def test_a_crash_loop_is_detected_even_if_the_container_was_never_seen_running(fleet):
    fleet['h1'].engine.run('loop', 'web:1', MANAGED)
    exit_process(fleet, 'h1', 'loop', 'restarting')
    fleet.run(30)
    assert fleet.row('loop').desired_state == 'running'
    assert verdict(fleet, 'loop') == ('mild', ('in a crash loop',), True)


def test_a_container_that_was_killed_between_two_samples_is_detected(fleet):
    ident = fleet['h1'].engine.run('hungry', 'web:1', MANAGED, Memory=64 << 20)
    fleet['h1'].cgroups.memory_limit = 64 << 20
    fleet.run(20)
    fleet['h1'].engine._emit('oom', fleet['h1'].engine.boxes[ident])
    exit_process(fleet, 'h1', 'hungry', 'restarting', 137)
    restart(fleet, 'h1', 'hungry')
    fleet.run(20)
    assert verdict(fleet, 'hungry') == ('mild', ('killed once at its own memory limit of 64 MiB',), True)


def test_a_container_that_exited_is_distinguished_from_one_that_its_user_stopped(fleet):
    for name in ('job', 'web'):
        fleet['h1'].engine.run(name, 'web:1', MANAGED)
    fleet.run(5)
    exit_process(fleet, 'h1', 'job', code=3)
    fleet['h1'].engine.stop('web', 1)
    for _moment in range(50):
        fleet.run(1)
        assert verdict(fleet, 'web')[0] == 'none'
    assert verdict(fleet, 'job') == ('mild', ('it exited by itself with code 3',), True)


def test_detection_is_suspended_during_a_move_and_a_minute_after_it(fleet):
    noisy(fleet, 'h1')
    fleet['h1'].engine.run('sick', 'web:1', MANAGED, SICK)
    fleet['h1'].engine.run('web', 'web:1', MANAGED, {'Test': ['CMD', 'true']})
    fleet.run(40)
    assert (verdict(fleet, 'noisy')[0], verdict(fleet, 'sick')[0]) == ('mild', 'mild')
    # The move takes longer than the interval between two samples.
    fleet['h2'].engine.health_s = 8.0
    fleet['h1'].call('move.ask', name='web', target='h2')
    fleet.run_until(fleet.open_moves)
    said = set()
    while fleet.open_moves():
        fleet.run(TICK_S)
        said |= {(host, unjudged(fleet, host)) for host in ('h1', 'h2', 'h3')}
    ended = fleet.time.now
    assert {('h1', 'no verdict: a move runs here'), ('h2', 'no verdict: a move runs here')} <= said
    assert {word for host, word in said if host == 'h3'} == {''}
    fleet.run(8)
    for host in ('h1', 'h2'):
        assert unjudged(fleet, host) == 'no verdict until 60 s after a move'
    assert verdict(fleet, 'noisy') == verdict(fleet, 'sick') == ('none', (), False)
    fleet.run_until(lambda: verdict(fleet, 'noisy')[0] == 'mild')
    assert fleet.time.now - ended >= 60
    # Counting starts again: a health check must fail three more times.
    assert verdict(fleet, 'sick')[0] == 'none'
    fleet.run(30)
    assert verdict(fleet, 'sick')[0] == 'mild'


def test_the_overload_of_a_host_is_measured_again_after_a_move(fleet, tmp_path):
    press(fleet, 'h1', tmp_path, 40.0)
    fleet['h1'].engine.run('web', 'web:1', MANAGED)
    fleet.run_until(lambda: fleet['h1'].watcher.load.host().overloaded)
    fleet['h1'].call('move.ask', name='web', target='h2')
    fleet.run_until(lambda: unjudged(fleet, 'h1'))
    assert fleet['h1'].watcher.load.host().overloaded == ()


def test_detection_is_suspended_during_a_repair_of_the_ring_node(fleet, monkeypatch):
    noisy(fleet, 'h1')
    fleet.run(20)
    host, asked = fleet['h1'], []
    real = host.store.ring_work
    monkeypatch.setattr(host.store, 'ring_work', lambda: asked.append(fleet.time.now) or real())
    for work, words in ((('a repair',), 'a repair runs'), (('streaming', 'a repair'), 'streaming and a repair run')):
        host.store.work = work
        fleet.run(16)
        assert unjudged(fleet, 'h1') == 'no verdict: %s here' % words
        assert words in tables.hosts(fleet['h3'].call('host.info')).text()
        assert verdict(fleet, 'noisy') == ('none', (), False)
    host.store.work = ()
    fleet.run(16)
    assert unjudged(fleet, 'h1') == 'no verdict until 60 s after streaming and a repair'
    assert all(later - earlier > 9.9 for earlier, later in zip(asked, asked[1:]))
    fleet.run(60)
    assert (unjudged(fleet, 'h1'), verdict(fleet, 'noisy')[0]) == ('', 'mild')


def test_detection_is_suspended_while_the_ring_is_out_of_reach(fleet, monkeypatch):
    noisy(fleet, 'h1')
    fleet.run(20)

    def away():
        raise StoreUnavailable('The ring is out of reach: test')

    load = fleet['h1'].watcher.load
    monkeypatch.setattr(fleet['h1'].store, 'ring_work', away)
    fleet.run(16)
    assert load.host().unjudged == 'no verdict: the ring is out of reach'
    assert load.report('noisy').anomaly == 'none'
    monkeypatch.undo()
    fleet.run(16)
    assert (load.host().unjudged, load.report('noisy').anomaly) == ('', 'mild')


def test_detection_continues_while_a_move_is_stuck(fleet):
    fleet['h1'].engine.run('web', 'web:1', MANAGED)
    fleet.run(10)
    fleet['h2'].up = False
    fleet['h1'].call('move.ask', name='web', target='h2')
    fleet.run(6)
    assert 'a move' in unjudged(fleet, 'h1')
    fleet.tables.rows[WorkloadRow]['web'] = replace(fleet.row('web'), epoch=2, owner='h2', instance='gone')
    fleet.run(300)
    assert fleet['h1'].watcher.migrations.open
    assert unjudged(fleet, 'h1') == ''
