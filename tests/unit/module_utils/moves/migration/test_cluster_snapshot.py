# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How the planner sees the hosts: why some are no targets, and what is reserved for workloads that are moving."""
from __future__ import annotations

from dataclasses import replace
from unittest.mock import Mock

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.model import HostLoad, LoadReport, WorkloadRow
from ansible_collections.ringfleet.core.plugins.module_utils.names import WITNESS


@pytest.fixture
def snapshot(h1):
    return h1.parts.scheduler


def add(ring, name, owner, move_to='', cpu=0.5, memory=100):
    """Add the row of a workload, and the report of its owner."""
    ring.tables.rows[WorkloadRow][name] = WorkloadRow(name, owner, move='m' if move_to else '', move_to=move_to)
    ring.store.put_loads(owner, [LoadReport(name, owner, cpu_used=cpu, memory_used=memory)])


@pytest.mark.parametrize('happens, reason', [
    (lambda ring: None, ''),
    (lambda ring: ring.change('h2', state='leaving'), 'its state is leaving'),
    (lambda ring: ring.change('h2', facts={WITNESS: 'true'}), 'it is a witness, which runs no applications'),
    (lambda ring: ring.maintained.append(ring.of('h2')), 'it is in maintenance until'),
    (lambda ring: setattr(ring, 'stalled', lambda host: ['heartbeat'] * (host == 'h2')), 'its watcher sends no heartbeat'),
    (lambda ring: ring.heartbeats.update(h2=replace(ring.heartbeats['h2'], load=HostLoad(states={'*': ''}))), 'Docker does not answer there')])
def test_a_view_says_why_a_host_is_no_target(ring, snapshot, happens, reason):
    happens(ring)
    view = snapshot.views('h1')[1]
    assert (len(view.wrong), view.promised_cpu, view.promised_memory) == (bool(reason), 0, 0)
    assert all(each.startswith(reason) for each in view.wrong)


@pytest.mark.parametrize('state, stalled, is_excluded', [('normal', [], True), ('down', [], False), ('normal', ['heartbeat'], False)])
def test_a_host_without_a_route_time_is_excluded_only_if_the_source_could_have_measured_it(ring, snapshot, state, stalled, is_excluded):
    ring.heartbeats['h1'] = replace(ring.heartbeats['h1'], routes={})
    ring.change('h1', state=state)
    ring.stalled = lambda host: stalled if host == 'h1' else []
    assert bool(snapshot.views('h1')[1].wrong) == is_excluded


def test_the_cores_of_a_host_are_unknown_without_a_heartbeat(snapshot):
    assert (snapshot.cores('h2'), snapshot.cores('h9')) == (4, 0)


def test_workloads_that_are_moving_or_chosen_count_on_their_target(ring, snapshot):
    add(ring, 'moves', 'h1', 'h2')
    add(ring, 'chosen', 'h3', cpu=0.25, memory=10)
    add(ring, 'stays@h1', 'h1')
    add(ring, 'released', '', 'h2')
    snapshot.chosen.put('chosen', 'h2')
    snapshot.chosen.put('moves', 'h3')
    assert snapshot.moving() == ({'h2': (0.75, 110)}, {'h1': {'moves', 'stays'}, 'h2': {'moves', 'chosen'}, 'h3': {'chosen'}}, {'h2': 2})


def test_a_quick_estimate_reads_the_reports_of_the_source_first_and_only_of_hosts_that_something_leaves(ring, snapshot):
    add(ring, 'stays', 'h2')
    add(ring, 'a', 'h1', 'h2')
    add(ring, 'b', 'h3', 'h2', cpu=0.25, memory=10)
    assert [snapshot.moving(source, most=1)[0]['h2'] for source in ('h1', 'h3', 'h2')] == [(0.5, 100), (0.25, 10), (0.5, 100)]


def test_after_the_commit_the_plan_says_what_to_reserve_until_the_new_owner_reports_the_workload(ring, h1, snapshot):
    ring.run().ask().replan(cpu=0.5, memory=100).until('committed')
    h1.store.move = Mock(wraps=h1.store.move)
    assert [snapshot.moving(most=most)[0]['h2'] for most in (3, None, None, 3)] == [(0, 0), (0.5, 100), (0.5, 100), (0.5, 100)]
    assert h1.store.move.call_count == 1
    ring.store.put_loads('h2', [LoadReport('web')])
    assert snapshot.moving()[0] == {'h2': (0, 0)}


def test_nothing_is_reserved_for_a_committed_move_whose_record_has_expired(ring, snapshot):
    ring.run().ask().replan(cpu=0.5, memory=100).until('committed')
    ring.tables.moves.clear()
    assert snapshot.moving()[0] == {'h2': (0, 0)}


def test_the_reports_of_many_hosts_are_read_with_one_request(ring, h1, snapshot):
    add(ring, 'a', 'h1')
    add(ring, 'b', 'h99')
    h1.store.loads = Mock()
    found = snapshot.reports_of(['h%d' % number for number in range(1, 12)])
    assert ({host: list(reports) for host, reports in found.items() if reports}, h1.store.loads.called) == ({'h1': ['a']}, False)
