# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How many more hosts may fail, and which containers would then have no other host."""
from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.detector import loss_vote
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.detector.fault_tolerance import Node, tolerance
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.detector.liveness import DOWN, Judgement
from ansible_collections.ringfleet.core.plugins.module_utils.model import WorkloadRow, HostLoad, LoadReport
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.scheduler.constraints import parse_rules
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.standby_copies import StandbyCopies
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.scheduler.evacuate import Leaver
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.scheduler.host_view import HostView, Need, Origin
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.scheduler.evacuate import pinned
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.scheduler.rehearse import Rehearsal
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.scheduler.score import Weights


def fleet(healthy, watcher_only=0, silent=0, marked_down=0, forgotten=0):
    """Nodes: healthy ones, ones with only the ring node down, silent ones, and ones marked down recently and long ago."""
    kinds = [(True, True, True)] * healthy + [(True, False, True)] * watcher_only + [(False, False, True)] * (silent + marked_down) + [
        (False, False, False)] * forgotten
    return [Node('h%d' % number, *kind) for number, kind in enumerate(kinds, 1)]


@pytest.mark.parametrize('nodes, copies, hosts', [
    (fleet(3), 3, 1), (fleet(4), 3, 1), (fleet(5), 5, 2), (fleet(6), 5, 2), (fleet(50), 5, 2), (fleet(50), 3, 1),
    # The ring has grown, but its copies are not raised yet.
    (fleet(5), 3, 1), (fleet(3), 2, 0), (fleet(3), 1, 0),
    (fleet(2, silent=1), 3, 0), (fleet(2, watcher_only=1), 3, 0), (fleet(3, forgotten=1), 3, 0), (fleet(2, forgotten=2), 3, 0),
    (fleet(4, silent=1), 5, 1), (fleet(4, watcher_only=1), 5, 1), (fleet(4, forgotten=1), 5, 1), (fleet(4, marked_down=1), 5, 1),
    # Hosts that were marked down long ago do not count for the majority.
    (fleet(3, forgotten=3), 99, 1), (fleet(3, marked_down=3), 99, 0),
    # The majority is the limit: every ring node is up, but 2 of 5 hosts are silent.
    ([Node('h%d' % number, number < 4, True, True) for number in range(1, 6)], 5, 0)])
def test_tolerance_is_limited_by_quorum_and_by_the_majority_of_hosts(nodes, copies, hosts):
    assert tolerance(nodes, copies, '').hosts == hosts


def test_the_tolerance_comes_with_its_reasons():
    assert tolerance(fleet(3), 3, '').reasons == (
        'with 2 ring nodes down, some data may have no quorum (3 copies)', 'a majority needs 2 hosts, and 1 would be alive')
    assert tolerance(fleet(50), 5, '').reasons == ('with 3 ring nodes down, some data may have no quorum (5 copies)',)
    assert tolerance(fleet(3), 1, '').reasons == ('with 1 ring node down, some data may have no quorum (1 copy)',)
    found = tolerance(fleet(5), 5, 'the fleet is paused (new switches)')
    assert (found.hosts, found.reasons) == (0, ('the fleet is paused (new switches)',))


def test_an_empty_fleet_and_a_single_host_tolerate_no_failure():
    assert tolerance([], 3, '').hosts == 0
    assert tolerance(fleet(1), 9, '').hosts == 0


@pytest.mark.parametrize('size', range(1, 12))
def test_tolerance_uses_the_same_majority_as_marking_hosts_down(size):
    """With enough copies, the tolerance is the number of hosts that loss_vote.may_mark_down can mark down."""
    tolerated = tolerance(fleet(size), 99, '').hosts
    for lost in range(1, size):
        members = [loss_vote.Member('h%d' % number, number <= size - lost) for number in range(1, size + 1)]
        finding = loss_vote.may_mark_down('h%d' % size, Judgement(DOWN, 6.0), members, ())
        assert (finding.status == DOWN) == (lost <= tolerated)


# -- containers without another host ------------------------------------------------------------------------------------

def view(host, cpu_used=1.0, wrong=(), names=(), memory_used=0):
    return HostView(host, HostLoad(cpu_capacity=10.0, cpu_used=cpu_used, memory_capacity=1000, memory_used=memory_used), 0.0, 0, 1.0, wrong,
                    {'host': host}, frozenset(names))


def resident(name, cpu=2.0, priority=0, reason='', **labels):
    rules = parse_rules({key.replace('_', '.'): value for key, value in labels.items()}) if labels else None
    return Leaver(Need(name, 'h1', cpu, 10, rules), priority, pinned=reason)


def rehearse(residents, views, weights):
    """{container: reason} for the containers that could not move."""
    return {each.name: each.reason for each in Rehearsal(views, weights).of(Origin('h1', {}), residents)[0] if not each.target}


def test_containers_can_move_if_a_host_other_than_the_failed_one_has_room():
    assert rehearse([resident('a'), resident('b')], [view('h1', 0.0), view('h2')], Weights()) == {}
    stuck = rehearse([resident('a')], [view('h1', 0.0), view('h2', memory_used=995)], Weights())
    assert stuck['a'].startswith('application a: no host can take it; h2: it needs ')


def test_a_busy_cpu_keeps_no_container_of_a_failed_host_from_starting():
    assert rehearse([resident('a')], [view('h1', 0.0), view('h2', 9.9)], Weights()) == {}


def test_containers_of_higher_priority_are_placed_first_and_use_up_room():
    views = [view('h1'), view('h2', memory_used=985)]
    assert list(rehearse([resident('a', priority=-1), resident('b'), resident('z', priority=9)], views, Weights())) == ['b', 'a']


def test_a_pinned_container_takes_no_room():
    views = [view('h1'), view('h2', memory_used=985)]
    assert rehearse([resident('a', priority=9, reason='it cannot run elsewhere (x)'), resident('b')], views, Weights()) == {'a': 'it cannot run elsewhere (x)'}


def test_placement_labels_consider_containers_placed_earlier_in_the_plan():
    views = [view('h1'), view('h2')]
    apart = {'ringfleet_require': 'workload!=web-*'}
    assert list(rehearse([resident('web-1', **apart), resident('web-2', **apart)], views, Weights())) == ['web-2']


def test_a_container_is_pinned_by_its_report_or_by_a_missing_spec():
    row = WorkloadRow('web', 'h1', spec_hash='abc')
    none = (StandbyCopies(), ())
    assert pinned(row, None, *none) == pinned(row, LoadReport('web'), *none) == ''
    assert pinned(row, LoadReport('web', pinned=('bind mount /srv', 'a device')), *none) == 'it cannot run elsewhere (bind mount /srv; a device)'
    assert pinned(WorkloadRow('web', 'h1'), None, *none) == 'its spec is not stored yet'


def test_exclusive_containers_move_last_and_the_others_by_priority_and_name():
    leavers = [replace(resident('a', 0.1, priority=9), exclusive=True), resident('c', 2.0), resident('b', 0.1), resident('z', 0.1, priority=1)]
    departures, _after = Rehearsal([view('h1'), view('h2')], Weights()).of(Origin('h1', {}), leavers)
    assert [each.name for each in departures] == ['z', 'b', 'c', 'a']
