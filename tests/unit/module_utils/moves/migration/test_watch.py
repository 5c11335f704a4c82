# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The state and the health of a copy, as the two sides of a move see them."""
from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineError
from ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.context import Watch, idle_of
from ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.state_machine import Copy
from ansible_collections.ringfleet.core.plugins.module_utils.model import MovePlan, WorkloadRow
from ansible_collections.ringfleet.core.plugins.module_utils.names import LABEL_MOVE
from simulator.fixtures.project import HEALTH, up
from simulator.wiring import wired

PLAN = MovePlan('m', 'web', 'h1', 'h2', health_grace=7)


def test_a_copy_without_a_health_check_is_healthy_after_it_has_run_without_a_restart_for_the_settling_time(ring, h1):
    watch, ident, found = wired(Watch, h1.parts), h1.engine.run('web', 'web:1'), []
    for pause_s, restarts in ((0, False), (4.5, False), (0.5, False), (0, True), (4.5, False), (0.5, False)):
        ring.time.pass_(pause_s)
        if restarts:
            h1.engine.restart(ident, 1)
        found.append(watch.copy(ident, PLAN).healthy)
    assert found == [None, None, True, None, None, True]


def test_a_copy_whose_health_check_has_no_result_in_time_is_unhealthy(ring, h1):
    h1.engine.health_s = 3600
    watch, ident, found = wired(Watch, h1.parts), h1.engine.run('web', 'web:1', healthcheck=HEALTH), []
    for pause_s in (0, 67, 0.5):
        ring.time.pass_(pause_s)
        found.append(watch.copy(ident, PLAN).healthy)
    assert (found, watch.copy(ident, PLAN).health) == ([None, None, False], 'starting')


@pytest.mark.parametrize('services, exit_code, idle, healthy, complete', [
    (('job', 'web'), 0, (), True, False), (('job', 'web'), 1, (), False, False), (('job',), 0, (), False, False),
    (('job', 'web'), 1, ('shop-job-1',), True, True)])
def test_a_container_that_has_ended_with_success_does_not_make_the_rest_of_its_project_unhealthy(ring, h1, services, exit_code, idle, healthy, complete):
    up(h1, dict.fromkeys(services, ('web:1', '', {'healthcheck': HEALTH})))
    ring.time.pass_(2)
    h1.engine.stop('shop-job-1', 1)
    ident = h1.engine.inspect('shop-job-1')['Id']
    h1.engine.boxes[ident]['State']['ExitCode'] = exit_code
    copy = wired(Watch, h1.parts).copy(ident, replace(PLAN, idle=idle))
    assert (copy.healthy, copy.complete, copy.ran) == (healthy, complete, True)


def test_a_new_copy_has_no_health_before_its_start(ring, h2):
    move = ring.run().ask().until('created')
    assert wired(Watch, h2.parts).copy_of_move(move.plan) == Copy(move.record.instance, 'created', containers=(move.record.instance,))


@pytest.mark.parametrize('runs, state', [(True, 'running'), (False, 'exited')])
def test_without_docker_the_processes_of_a_copy_tell_whether_it_runs(h1, runs, state):
    h1.others.giving_away.configure_mock(**{'is_docker_dead.return_value': True, 'runs.return_value': runs})
    assert wired(Watch, h1.parts).copy('old', PLAN) == Copy('old', state, ran=True)


def test_containers_that_their_user_stopped_stay_idle_but_not_those_that_failed_to_start(h1):
    up(h1, dict.fromkeys(('failed', 'stopped', 'web'), ('web:1', '', {})))
    h1.engine.stop('shop-failed-1', 1)
    h1.engine.stop('shop-stopped-1', 1)
    h1.engine.refuses_start.add('shop-failed-1')
    with pytest.raises(EngineError):
        h1.engine.start('shop-failed-1')
    assert idle_of(h1.parts.stops, WorkloadRow('shop'), h1.workloads.inspect(h1.workloads.list()[0].id)) == ('shop-stopped-1',)


def test_a_project_that_has_started_in_part_runs_for_the_source_and_is_still_to_be_started_for_the_target(h1):
    h1.engine.refuses_start.add('shop-web-1')
    with pytest.raises(EngineError):
        up(h1, dict.fromkeys(('db', 'web'), ('web:1', '', {})), {'db': {LABEL_MOVE: 'm'}, 'web': {LABEL_MOVE: 'm'}})
    watch, plan = wired(Watch, h1.parts), replace(PLAN, name='shop')
    assert (watch.copy(h1.workloads.list()[0].id, plan).state, watch.copy_of_move(plan).state) == ('running', 'created')


def test_the_settling_time_begins_again_after_a_pause(ring, h1):
    watch, ident, found = wired(Watch, h1.parts), h1.engine.run('web', 'web:1'), []
    for happens in (h1.engine.start, h1.engine.pause, h1.engine.unpause):
        happens(ident)
        found.append(watch.copy(ident, PLAN).healthy)
        ring.time.pass_(5)
    assert found == [None, False, None]
