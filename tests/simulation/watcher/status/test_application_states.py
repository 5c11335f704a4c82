# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An application that should run and does not is a problem in the status of every host."""
from __future__ import annotations

import re
from argparse import Namespace

from ansible_collections.ringfleet.core.plugins.module_utils.cli import show
from simulator.engine_socket import stop_docker
from simulator.fake_engine import LABEL_LIFE
from simulator.fixtures.exclusive import cut_off
from simulator.fixtures.host_down import ALWAYS, fleet_of

MANAGED = {'ringfleet.managed': 'true'}


def state(fleet, name):
    """What "ringfleet ps" shows on h2 under STATE. Its exit status tells whether all is well."""
    _answer, table, well = show.ps(fleet['h2'], Namespace(all=False))
    assert well == (fleet['h2'].call('fleet.status')['problems'] == [])
    return dict(zip((row[0] for row in table.rows), (row[2] for row in table.rows), strict=True))[name]


def shown(fleet):
    """The one problem that all hosts show. None of them says that all is well."""
    answers = [fleet[host].call('fleet.status') for host in fleet.hosts]
    assert not [each['headline'] for each in answers if each['headline'].startswith('All is well')]
    # The host itself measures the time now, the others read it in its last heartbeat.
    (problem,) = {re.sub(r'\d+ (s|min)', 'N min', text) for each in answers for text in each['problems']}
    return problem


def test_all_is_well_while_all_applications_run():
    fleet = fleet_of(3)
    fleet.run(120)
    assert fleet['h2'].call('fleet.status')['headline'] == 'All is well: 1 application on 3 hosts.'
    assert state(fleet, 'web') == 'running'


def test_docker_does_not_answer():
    fleet = fleet_of(3)
    stop_docker(fleet['h1'])
    fleet.run(200)
    answer = fleet['h2'].call('fleet.status')
    assert answer['headline'] == '1 problem: docker-silent (h1).'
    assert 'host h1: Docker has not answered for' in answer['problems'][0]
    assert 'these applications may be down: web' in answer['problems'][0]
    assert 'these applications start on other hosts in about 2 min: web' in answer['problems'][1]
    assert state(fleet, 'web') == 'unknown'
    assert fleet['h1'].call('fleet.status')['headline'].startswith('Docker on h1 does not answer, so its applications may be down.')


def test_a_crash_loop():
    fleet = fleet_of(3)
    fleet['h1'].engine.run('loop', 'web:1', dict(MANAGED, **{LABEL_LIFE: '2'}), None, ALWAYS)
    fleet.run(180)
    assert 'host h1: application loop has been crashing again and again for' in shown(fleet)
    assert state(fleet, 'loop') == 'restarting'


def test_an_unhealthy_application():
    fleet = fleet_of(3, unhealthy=True)
    fleet.run(120)
    assert 'host h1: application web has been unhealthy for' in shown(fleet)
    assert state(fleet, 'web') == 'unhealthy'


def test_an_application_that_failed():
    fleet = fleet_of(3)
    fleet['h1'].engine.run('once', 'web:1', dict(MANAGED, **{LABEL_LIFE: '2'}))
    fleet.run(120)
    assert 'host h1: application once has not run for' in shown(fleet)
    assert 'it ended with exit code 1' in shown(fleet)
    assert state(fleet, 'once') == 'exited'
    fleet['h1'].engine.remove('once')
    fleet.run(60)
    assert [fleet[host].call('fleet.status')['problems'] for host in fleet.hosts] == [[]] * 3


def test_a_job_that_has_done_its_work_is_no_problem():
    fleet = fleet_of(3)
    ident = fleet['h1'].engine.run('job', 'web:1', dict(MANAGED, **{LABEL_LIFE: '2'}))
    fleet.run(5)
    fleet['h1'].engine.boxes[ident]['State']['ExitCode'] = 0
    fleet['h1'].watcher.load._sampler.forget(ident)
    fleet.run(120)
    assert fleet['h2'].call('fleet.status')['problems'] == []
    assert state(fleet, 'job') == 'finished'


def test_what_a_person_stopped_is_no_problem():
    fleet = fleet_of(3)
    fleet['h1'].engine.stop('web', 1)
    fleet.run(120)
    assert fleet['h2'].call('fleet.status')['problems'] == []
    assert state(fleet, 'web') == 'stopped'


def test_docker_has_lost_the_container():
    fleet = fleet_of(3)
    for host in fleet.hosts.values():
        # Without its image it cannot be created again.
        host.engine.images.clear()
    fleet['h1'].engine.boxes.clear()
    fleet['h1'].boot()
    fleet.run(120)
    problems = fleet['h2'].call('fleet.status')['problems']
    assert [each.partition(' for ')[0] for each in problems] == [
        'host h1: application web is missing: Docker has not had its container',
        'if host h1 is lost, application web stays down: application web: no host can take it; '
        'h2: image web:1 is not on h2, and no registry has it: h1 has not sent it yet; '
        'h3: image web:1 is not on h3, and no registry has it: h1 has not sent it yet']
    assert state(fleet, 'web') == 'missing'


def test_an_application_that_crashes_now_and_then():
    fleet = fleet_of(3)
    fleet['h1'].engine.run('leaky', 'web:1', dict(MANAGED, **{LABEL_LIFE: '120'}), None, ALWAYS)
    fleet.pace.may_rest = False
    fleet.run(270)
    assert fleet['h2'].call('fleet.status')['problems'] == []
    fleet.run(140)
    assert 'host h1: application leaky has crashed 3 times within an hour' in shown(fleet)


def test_the_loss_of_another_host_does_not_hide_it():
    fleet = fleet_of(3, unhealthy=True)
    fleet.run(70)
    fleet['h3'].alive = False
    fleet.run(30)
    assert fleet['h2'].call('fleet.status')['headline'] == 'h3 is down. Not up: web (unhealthy).'


def test_a_host_that_boots_without_the_ring_does_not_claim_that_its_applications_run():
    fleet = fleet_of(3)
    fleet['h1'].boot()
    cut_off(fleet['h1'], alone=False)
    fleet.run(10)
    answer = fleet['h1'].call('fleet.status')
    assert answer['headline'] == 'The watcher of h1 has problems, so the state of the fleet is unknown.'
    assert any('may be down until the ring answers' in each for each in answer['problems'])


def test_a_crash_has_its_exit_code_although_docker_forgets_it_at_the_restart():
    fleet = fleet_of(3)
    engine = fleet['h1'].engine
    box = engine.boxes[engine.run('loop', 'web:1', MANAGED, None, ALWAYS)]
    for _crash in range(6):
        box['State']['ExitCode'] = 137
        engine._emit('die', box)
        box['State']['ExitCode'] = 0
        box['RestartCount'] += 1
        engine._run(box, engine.clock.monotonic())
        fleet.run(20)
    assert 'at last with exit code 137' in shown(fleet)
