# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Rebalance plans: for any fleet the spread only falls, the highest load never rises, and a second plan is empty."""
from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.moves.balance.offload import Tenant
from ansible_collections.ringfleet.core.plugins.module_utils.moves.balance.rebalance import load_of, plan_rebalance
from ansible_collections.ringfleet.core.plugins.module_utils.model import HostLoad
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.scheduler.constraints import parse_rules
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.scheduler.cooldown import LEAST_GAIN
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.scheduler.host_view import CALM_BELOW, HostView, Need
from hypothesis import given
from hypothesis import strategies as st

GIB = 1 << 30


def host(name, cpu=0.0, memory=0, cores=4.0, size=4 * GIB, **more):
    load = HostLoad(cores, cpu, size, memory, overloaded=more.pop('overloaded', ()))
    return HostView(name, load, route_ms=1.0, **dict({'facts': {'host': name}}, **more))


def tenant(name, source='h1', cpu=0.5, memory=0, labels=None, **more):
    rules = parse_rules(labels) if labels else None
    return Tenant(Need(name, source, cpu, memory, rules), **dict({'mode': 'start-first'}, **more))


def plan(views, tenants, most=99):
    return plan_rebalance({view.host: views for view in views}, tenants, most)


def moves(found):
    return [(each.name, each.source, each.target) for each in found.moves]


@st.composite
def fleets(draw):
    """Up to 6 hosts of several sizes with their containers and some other load."""
    views, tenants = [], []
    for number in range(1, draw(st.integers(1, 6)) + 1):
        name, cores, size = 'h%d' % number, draw(st.sampled_from([2.0, 4.0, 16.0])), draw(st.sampled_from([2, 4, 32])) * GIB
        mine = [tenant('c%d-%d' % (number, each), name, draw(st.floats(0, cores / 3)), int(draw(st.floats(0, size / 3))),
                       mode=draw(st.sampled_from(['start-first', 'start-first', 'stop-first']))) for each in range(draw(st.integers(0, 4)))]
        tenants += mine
        cpu = min(cores, draw(st.floats(0, cores / 2)) + sum(each.need.cpu for each in mine))
        memory = min(size, int(draw(st.floats(0, size / 2))) + sum(each.need.memory for each in mine))
        views.append(host(name, cpu, memory, cores, size, workloads=frozenset(each.need.name for each in mine),
                          wrong=draw(st.sampled_from([(), (), (), ('it is silent',)]))))
    return views, tenants


def carried_out(views, tenants, planned):
    """The fleet after these moves, as its own figures would show it."""
    loads, where, need = {view.host: view.load for view in views}, {}, {each.need.name: each.need for each in tenants}
    for each in planned:
        moved = need[each.name]
        for name, sign in ((each.source, -1), (each.target, 1)):
            load = loads[name]
            loads[name] = replace(load, cpu_used=max(0.0, load.cpu_used + sign * moved.cpu), memory_used=max(0, load.memory_used + sign * moved.memory))
        where[each.name] = each.target
    return ([replace(view, load=loads[view.host]) for view in views],
            [replace(each, need=replace(each.need, source=where.get(each.need.name, each.need.source))) for each in tenants])


@given(fleets(), st.integers(0, 8))
def test_the_spread_only_falls_the_highest_load_never_rises_and_no_rule_is_broken(fleet, most):
    views, tenants = fleet
    found = plan(views, tenants, most)
    assert len(found.moves) <= most and len({each.name for each in found.moves}) == len(found.moves)
    assert all(later < earlier + 1e-9 for earlier, later in zip(found.spreads, found.spreads[1:]))
    by_name = {each.need.name: each for each in tenants}
    for done, move in enumerate(found.moves):
        before = {view.host: load_of(view) for view in carried_out(views, tenants, found.moves[:done])[0]}
        after = {view.host: load_of(view) for view in carried_out(views, tenants, found.moves[:done + 1])[0]}
        pair = (move.source, move.target)
        assert max(after.values()) <= max(before.values()) + 1e-9
        assert max(before[name] for name in pair) - max(after[name] for name in pair) >= LEAST_GAIN - 1e-6
        assert after[move.target] < CALM_BELOW
        assert by_name[move.name].mode == 'start-first'
        assert not any(view.wrong for view in views if view.host in pair)


@given(fleets())
def test_a_second_plan_is_empty(fleet):
    found = plan(*fleet)
    views, tenants = carried_out(*fleet, found.moves)
    moved = {each.name for each in found.moves}
    # Containers that have just moved are in cooldown.
    again = plan(views, [replace(each, cools_s=600.0) if each.need.name in moved else each for each in tenants])
    assert again.moves == ()


def test_a_second_move_may_relieve_another_resource():
    """Memory is scarcer at first. After that move CPU is, so another container is worth moving."""
    fleet = ([host('h1', 2.4, 3 * GIB), host('h2', 0.0, 0)], [tenant('memory', cpu=0.0, memory=int(1.2 * GIB)), tenant('cpu', cpu=0.8)])
    found = plan(*fleet)
    assert [each.name for each in found.moves] == ['memory', 'cpu']
    assert plan(*carried_out(*fleet, found.moves)).moves == ()


def test_an_empty_host_receives_the_best_move_first():
    found = plan([host('h1', 2.4), host('h2', 1.2), host('h3')], [tenant('small', cpu=0.4), tenant('large', cpu=1.2), tenant('other', 'h2', 0.6)])
    assert moves(found) == [('large', 'h1', 'h3')]
    assert (found.before['h3']['cpu'], found.after['h3']['cpu'], found.spreads[-1]) == (0.0, 0.3, 0.0)
    assert (found.moves[0].gain, found.moves[0].resource) == (0.3, 'cpu')


def test_a_plan_has_at_most_the_given_number_of_moves():
    tenants, views = [tenant('c%d' % each) for each in range(5)], [host('h1', 2.5), host('h2')]
    assert len(plan(views, tenants, 1).moves) == 1
    assert len(plan(views, tenants).moves) == 2
    assert plan(views, tenants, 0).moves == ()


def test_memory_counts_as_much_as_cpu():
    found = plan([host('h1', memory=3 * GIB), host('h2')], [tenant('m', cpu=0.0, memory=GIB)])
    assert moves(found) == [('m', 'h1', 'h2')]
    assert found.moves[0].resource == 'memory'


@pytest.mark.parametrize('more, reason', [
    ({'mode': 'stop-first'}, 'it would have to stop'), ({'lock': 'held by ada'}, 'it is held by ada'), ({'cools_s': 5.0}, 'it is in cooldown'),
    ({'pinned': ('a bind mount',)}, 'it cannot move (a bind mount)'), ({'running': False}, 'it is not running'), ({'own_fault': True}, 'its own fault'),
    ({'cpu': 0.1}, 'its move would lower the load by 2 points at most')])
def test_each_container_that_stays_has_a_reason(more, reason):
    found = plan([host('h1', 2.0), host('h2')], [tenant('web', **dict({'cpu': 1.0}, **more))])
    assert found.moves == ()
    assert reason in found.stays['web']


def test_a_stop_first_container_moves_if_its_label_allows_it():
    assert moves(plan([host('h1', 2.0), host('h2')], [tenant('web', cpu=1.0, mode='stop-first', rebalance=True)])) == [('web', 'h1', 'h2')]


@pytest.mark.parametrize('labels, goes', [
    ({'ringfleet.require': 'host=h1'}, False), ({'ringfleet.prefer': 'host=h1'}, False), ({'ringfleet.avoid': 'host=h2'}, False),
    ({'ringfleet.require': 'workload!=db'}, False), ({'ringfleet.prefer': 'host=h2'}, True)])
def test_placement_labels_are_met_and_no_move_leads_to_a_less_preferred_host(labels, goes):
    found = plan([host('h1', 2.0, workloads=frozenset({'web'})), host('h2', workloads=frozenset({'db'}))], [tenant('web', cpu=1.0, labels=labels)])
    assert bool(found.moves) == goes


def test_anti_affinity_considers_the_moves_planned_before():
    labels = {'ringfleet.require': 'workload!=web-*'}
    found = plan([host('h1', 2.0, workloads=frozenset({'web-1', 'web-2'})), host('h2')], [tenant('web-1', labels=labels), tenant('web-2', labels=labels)])
    assert len(found.moves) == 1


@pytest.mark.parametrize('target', [
    host('h2', wrong=('its state is leaving',)), host('h2', overloaded=('CPU is used to 95 %',)), host('h2', memory=3 * GIB), HostView('h2', None)])
def test_a_host_that_cannot_take_the_container_receives_nothing(target):
    assert plan([host('h1', 2.4), target], [tenant('web', cpu=1.0, memory=GIB)]).moves == ()


def test_a_move_fills_neither_the_cpu_nor_the_memory_of_the_target():
    assert plan([host('h1', 3.8), host('h2', memory=int(2.4 * GIB))], [tenant('web', cpu=1.2, memory=GIB // 2)]).moves == ()


def test_no_move_uses_a_route_that_was_never_measured():
    views = [host('h1', 2.0), host('h2')]
    unmeasured = [views[0], replace(views[1], wrong=('the route from h1 was never measured',))]
    assert plan_rebalance({'h1': unmeasured, 'h2': views}, [tenant('web', cpu=1.0)], 9).moves == ()


def test_a_host_that_is_leaving_is_not_rebalanced():
    assert plan([host('h1', 2.0, wrong=('its state is leaving',)), host('h2')], [tenant('web', cpu=1.0)]).moves == ()


def test_an_empty_fleet_is_balanced():
    assert plan_rebalance({}, [], 5).spreads == (0.0,)
