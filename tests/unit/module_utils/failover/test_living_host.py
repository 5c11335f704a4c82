# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The host h2 is up and requests the failover of its own workloads, because Docker is dead or their data is gone."""
from __future__ import annotations

from types import SimpleNamespace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.config import Pause
from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineError
from ansible_collections.ringfleet.core.plugins.module_utils.failover.lost_data import LostData
from ansible_collections.ringfleet.core.plugins.module_utils.failover.dead_docker import DeadDocker
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.leases.without_docker import RUNS
from ansible_collections.ringfleet.core.plugins.module_utils.model import HostRow, LoadReport, WorkloadRow

from simulator.wiring import wired
FOR_EVER = 4_000_000_000_000
DATA = ('only its host has the data',)


def requested(core):
    return [each.name for each in core.requests()]


class Docker:
    """``running``: {workload: why it may still run}. ``released``: the workloads whose blocks were lifted."""

    def __init__(self, core):
        self.silent_s, self.running, self.released = 0.0, {}, []
        core.engine_watch = SimpleNamespace(silent_s=lambda: self.silent_s)
        core.without_docker = SimpleNamespace(release_staying=lambda name, _instance: self.released.append(name),
                                              running_reason=lambda name, _instance: self.running.get(name, ''))
        core.giving_away = SimpleNamespace(why_data_stays=lambda _row: 'its data cannot be found')
        core.workload(owner='h2')
        self._watch = wired(DeadDocker, core, placing=core.rescheduler(in_loop=False))

    def problems_at(self, silent_s):
        self.silent_s = silent_s
        self._watch.run()
        return list(map(str, self._watch.problems()))


@pytest.fixture
def docker(core):
    return Docker(core)


@pytest.mark.parametrize(('silent_s', 'minutes'), [(60, 4), (149, 3), (151, 2), (299.5, 1)])
def test_the_failover_is_announced_from_the_second_minute(core, docker, silent_s, minutes):
    assert docker.problems_at(silent_s) == ['Without Docker, these applications start on other hosts in about %d min: web. '
                                            'To keep them here, start Docker, or run on h2: ringfleet away --for 1h' % minutes]
    assert (docker.problems_at(59.5), core.requests()) == ([], [])


def test_after_five_minutes_the_workloads_of_this_host_leave_by_priority(core, docker):
    for name, fields in {'x': {'priority': 1}, 'moving': {'move': '9-a'}, 'idle': {'desired_state': 'stopped'}, 'shop@1': {}, 'far': {'owner': 'h3'}}.items():
        core.workload(name, **{'owner': 'h2', **fields})
    assert docker.problems_at(300) == docker.problems_at(305) == ['Without Docker, these applications start on other hosts now: moving, web and x']
    assert (requested(core), set(docker.released)) == (['x', 'web'], {'x', 'web'})
    assert (core.requests()[0].by, core.requests()[0].reasons) == ('the failover of a dead Docker by h2', ('Docker on h2 has not answered for 5 min',))


def test_all_workloads_are_requested_in_one_run(core, docker):
    for number in range(21):
        core.workload('web%d' % number, owner='h2')
    docker.problems_at(300)
    assert len(core.requests()) == 22


def test_a_workload_leaves_as_soon_as_a_host_has_room(core, docker):
    core.targets = []
    docker.problems_at(300)
    core.targets = ['h3']
    core.time.pass_(10)
    docker.problems_at(310)
    assert requested(core) == ['web']


def test_workloads_that_may_still_run_stay(core, docker):
    core.workload('new', owner='h2')
    docker.running = {'web': RUNS, 'new': 'its containers are not known'}
    assert docker.problems_at(300) == ['These applications run without Docker and stay on their host: web',
                                       'These applications wait for Docker: new (its containers are not known)']
    assert (core.engine_watch.running, core.requests()) == ({'web'}, [])


@pytest.mark.parametrize(('act', 'reason'), [
    (lambda core: core.store.change(HostRow, 'h2', state='leaving'), 'h2 is leaving'),
    (lambda core: core.store.tables.rows[HostRow].pop('h2'), 'h2 is no member'),
    (lambda core: setattr(core.members, 'maintenance_left_s', lambda _row: 600), 'h2 is away for 10 min more'),
    (lambda core: core.config.set_pause(Pause('tests')), 'the fleet is paused'),
    (lambda core: core.workload(owner='h2', locked_by='ada', locked_until=core.clock.wall() + 1), 'it is locked by ada'),
    (lambda core: core.reports.update(web=LoadReport('web', pinned=('a device',), data=DATA)), 'it cannot run elsewhere (a device)'),
    (lambda core: core.reports.update(web=LoadReport('web', data=DATA)), 'its data cannot be found'),
    (lambda core: core.targets.clear(), 'application web: no host can take it')])
def test_a_workload_that_cannot_leave_waits_for_docker(core, docker, act, reason):
    act(core)
    (problem,) = docker.problems_at(300)
    assert problem.startswith('These applications wait for Docker: web (' + reason) and not core.requests()


@pytest.mark.parametrize('data', [(), DATA])
def test_a_workload_without_data_or_with_a_copy_needs_nothing_from_this_host(core, docker, data):
    core.workload(owner='h2', exclusive=bool(data))
    core.add_copies('web', 'h3')
    core.reports['web'] = LoadReport('web', data=data)
    docker.problems_at(300)
    assert requested(core) == ['web']


class Disk:
    """``gone``: {workload: what is wrong with its data, or an error}. ``up``: ids of the workloads that run."""

    def __init__(self, core):
        self._core, self.gone, self.up = core, {}, []
        self._watch = wired(LostData, core, placing=core.rescheduler(in_loop=False), giving_away=self, stops=None)

    def lose(self, name='db'):
        self._core.workload(name, owner='h2', exclusive=True)
        self._core.add_copies(name, 'h3')
        self.gone[name] = 'volume rows is gone'

    def lost_data(self, row):
        if isinstance(self.gone.get(row.name), Exception):
            raise self.gone[row.name]
        return self.gone.get(row.name, '')

    def requested_after(self, *pauses_s):
        core = self._core
        for seconds in pauses_s:
            core.time.pass_(seconds)
            core.last_pass.view = SimpleNamespace(rows={row.name: row for row in core.store.scan(WorkloadRow)},
                                                  managed=[SimpleNamespace(id=ident, state='running', containers=()) for ident in self.up], missing=())
            self._watch.run()
        return requested(core)


@pytest.fixture
def disk(core):
    made = Disk(core)
    made.lose()
    return made


def test_a_workload_leaves_two_minutes_after_its_data_and_is_tried_again_after_a_failure(core, disk):
    assert disk.requested_after(0, 119.5) == []
    assert disk.requested_after(0.5) == disk.requested_after(10) == ['db']
    assert (core.requests()[0].by, core.requests()[0].reasons) == ('the failover of lost data by h2', ('volume rows is gone on h2',))
    core.end_move()
    assert disk.requested_after(30) == ['db', 'db']


def test_without_a_delay_the_data_must_be_gone_in_two_passes(core, disk):
    core.settings.standby_delay_s = 0
    assert disk.requested_after(0) == []
    assert disk.requested_after(10) == ['db']


def test_data_that_cannot_be_checked_does_not_hold_up_the_other_workloads(disk):
    for number in range(21):
        disk.lose('db%d' % number)
    disk.gone['db'] = EngineError('Docker refused')
    assert len(disk.requested_after(0, 120)) == 21


@pytest.mark.parametrize('act', [
    lambda core, _disk: core.workload('db'), lambda core, _disk: core.workload('db', owner='h2', desired_state='stopped'),
    lambda core, _disk: core.workload('db', owner='h2', exclusive=False), lambda core, _disk: core.workload('db', owner='h2', move='9-a'),
    lambda core, _disk: core.workload('db', owner='h2', locked_by='ada', locked_until=FOR_EVER), lambda core, _disk: core.add_copies('db'),
    lambda core, _disk: core.config.set_pause(Pause('tests')),
    lambda _core, disk: disk.up.append('db id'), lambda _core, disk: disk.gone.clear()])
def test_only_an_unlocked_workload_that_should_run_here_and_has_a_copy_leaves(core, disk, act):
    act(core, disk)
    assert disk.requested_after(0, 120) == []


def test_the_wait_begins_again_after_the_data_was_back(disk):
    disk.requested_after(0)
    disk.gone.clear()
    disk.requested_after(60)
    disk.lose()
    assert disk.requested_after(10, 110) == []
