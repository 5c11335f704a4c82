# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Automatic moves away from a host: which container moves, which ones stay and why. Properties for any fleet: test_offload_any_fleet.py."""
from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.moves.balance.offload import Tenant, relieve
from ansible_collections.ringfleet.core.plugins.module_utils.lib.fingerprint import without_figures
from ansible_collections.ringfleet.core.plugins.module_utils.model import WorkloadRow, HostLoad
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.scheduler import cooldown, host_view
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.scheduler.constraints import parse_rules
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.scheduler.score import Score, Weights
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.scheduler.select_host import plan
from hypothesis import given, settings
from hypothesis import strategies as st

MIB = 1 << 20
WEIGHTS = Weights()
CPU = ('cpu',)
WHY = ('CPU is used to 95 %',)


def host(name, used=0.2, capacity=1.0, **more):
    fields = {key: more.pop(key) for key in ('overloaded', 'io_full60') if key in more}
    load = HostLoad(capacity, used, 1000 * MIB, more.pop('memory_used', 100 * MIB), **fields)
    return host_view.HostView(name, load, **dict({'route_ms': 1.0}, **more))


def tenant(name, cpu=0.3, memory=10 * MIB, **more):
    return Tenant(host_view.Need(name, 'h1', cpu, memory), **dict({'mode': 'start-first'}, **more))


def offload(tenants, *others, used=0.95, lacking=CPU):
    source = host('h1', used, overloaded=WHY)
    return relieve(source, tenants, [source, *(others or (host('h2'), host('h3', 0.6)))], WEIGHTS, lacking, WHY)


def test_nothing_moves_if_nothing_is_wrong():
    assert offload([tenant('web')], lacking=()) is None


def test_the_cheapest_container_that_ends_the_overload_moves():
    found = offload([tenant('small', 0.1, MIB), tenant('dear', 0.5, 200 * MIB), tenant('cheap', 0.3, 5 * MIB)])
    assert (found.name, found.choice.host, found.cause.trigger) == ('cheap', 'h2', 'contention')
    assert found.reason.startswith('host h1 is overloaded (CPU is used to 95 %); application cheap: h2 is the best')


def test_the_largest_container_moves_if_no_single_move_ends_the_overload():
    assert offload([tenant('a', 0.12), tenant('b', 0.2), tenant('c', 0.15)]).name == 'b'


def test_a_container_that_cannot_serve_moves_first_whatever_its_mode():
    found = offload([tenant('cheap'), tenant('ill', 0.15, mode='stop-first', severe=('its health check fails',))])
    assert (found.name, found.cause.trigger) == ('ill', 'anomaly')
    assert found.reason.startswith('it cannot serve on h1 (its health check fails)')


@pytest.mark.parametrize('given_tenant, words', [
    (tenant('web', own_fault=True), 'its own fault'), (tenant('web', pinned=('bind mount /tmp',)), 'it cannot move (bind mount /tmp)'),
    (tenant('web', running=False), 'it is not running'), (tenant('web', mode='stop-first'), 'ringfleet.rebalance=true'),
    (tenant('web', cools_s=77.0), 'in cooldown for 77 s more'), (tenant('web', 0.04), 'by 4 points at most, and 5 are required'),
    (tenant('web', 0.6), 'CPU utilisation would rise to 80 %')])
def test_each_container_that_stays_has_a_reason(given_tenant, words):
    found = offload([given_tenant])
    assert found.name == ''
    assert 'nothing moved, because' in found.reason
    assert words in found.reason
    assert len(found.limits) == 1


def test_a_move_with_too_small_a_gain_is_rejected():
    found = offload([tenant('web')], host('h2', 0.38), used=0.72)
    assert found.name == ''
    assert 'the higher utilisation of the two hosts would fall by 4 points, at least 5 are required' in found.reason


def test_a_container_that_cannot_serve_moves_to_a_busier_host_only_if_that_has_room():
    ill = tenant('ill', 0.1, severe=('its health check fails',))
    assert offload([ill], host('h2', 0.45), used=0.4, lacking=()).name == 'ill'
    assert 'its CPU utilisation would rise to 75 %, the limit is 70 %' in offload([ill], host('h2', 0.65), used=0.4, lacking=()).reason


def test_a_stop_first_container_moves_if_its_label_allows_it():
    assert offload([tenant('web', mode='stop-first', rebalance=True)]).name == 'web'


def test_an_overloaded_host_receives_no_automatic_moves():
    assert 'it is overloaded itself' in offload([tenant('web')], host('h2', overloaded=WHY)).reason


def test_the_reason_says_if_a_host_has_no_managed_containers():
    assert offload([]).reason.endswith('nothing moved, because no managed application runs here')


def test_memory_and_disk_have_their_own_limits():
    source = host('h1', 0.1, memory_used=950 * MIB, overloaded=WHY)
    found = relieve(source, [tenant('web', 0.0, 300 * MIB)], [source, host('h2', memory_used=450 * MIB)], WEIGHTS, ('memory',), WHY)
    assert 'memory utilisation would rise to 75 %' in found.reason
    source = host('h1', io_full60=30.0, overloaded=WHY)
    mine = [tenant('idle', 0.0), tenant('waits', 0.0, io_pressure=40.0)]
    assert 'its disk is nearly as busy' in relieve(source, mine, [source, host('h2', io_full60=20.0)], WEIGHTS, ('io',), WHY).reason
    assert relieve(source, mine, [source, host('h2', io_full60=1.0)], WEIGHTS, ('io',), WHY).name == 'waits'


def test_relieving_cpu_does_not_overload_the_memory_of_the_target():
    found = offload([tenant('web', memory=300 * MIB)], host('h2', memory_used=450 * MIB))
    assert (found.name, 'its memory utilisation would rise to 75 %, the limit is 70 %' in found.reason) == ('', True)
    # A target whose memory is already well used is allowed if the source is even fuller.
    source = host('h1', 0.95, memory_used=900 * MIB, overloaded=WHY)
    assert relieve(source, [tenant('web', memory=10 * MIB)], [source, host('h2', memory_used=800 * MIB)], WEIGHTS, CPU, WHY).name == 'web'


def test_the_target_meets_the_placement_labels():
    need = host_view.Need('web', 'h1', 0.1, MIB, parse_rules({'ringfleet.require': 'disk=ssd', 'ringfleet.prefer': 'rack=r2',
                                                              'ringfleet.avoid': 'workload=db*'}))
    hosts = [host('h1'), host('h2', facts={'disk': 'hdd', 'host': 'h2'}), host('h3', facts={'disk': 'ssd'}, workloads=frozenset({'db1'})),
             host('h4', 0.55, facts={'disk': 'ssd'}), host('h5', 0.65, facts={'disk': 'ssd', 'rack': 'r2'})]
    choice = plan(need, hosts[:4], WEIGHTS)
    assert choice.host == 'h4'
    assert [each.host for each in choice.scores if not each.excluded] == ['h4', 'h3']
    assert 'ringfleet.require' in next(each for each in choice.scores if each.host == 'h2').excluded[0]
    assert plan(host_view.Need('web', 'h1', 0.01, MIB, need.rules), hosts, WEIGHTS).host == 'h5'


# -- one of the best two ----------------------------------------------------------------------------------------------

def scores(*values, leaning=(0, 0, 0)):
    return [Score('h%d' % number, 1.0, 1.0, 1.0, a, (), leaning[number]) for number, a in enumerate(values)]


def test_overloaded_hosts_do_not_all_pick_the_same_target():
    picked = {cooldown.one_of_best_two(scores(2.0, 1.9, 1.8), host_view.Need('web', 'hot%d' % number)) for number in range(20)}
    assert picked == {'h0', 'h1'}


def test_only_automatic_moves_are_spread_over_the_best_two_hosts():
    hosts = [host('h1', 0.95), host('h2', 0.1), host('h3', 0.11)]
    chosen = {trigger: {plan(host_view.Need('web-%d' % number, 'h1', 0.3, MIB), hosts, WEIGHTS, cooldown.Cause(trigger, 'cpu')).host
                        for number in range(20)} for trigger in (cooldown.ASKED, cooldown.CONTENTION)}
    assert chosen == {cooldown.ASKED: {'h2'}, cooldown.CONTENTION: {'h2', 'h3'}}


def test_the_second_best_host_counts_only_if_nearly_as_good_and_equally_preferred():
    for found in (scores(2.0, 0.9), scores(2.0, 1.9, leaning=(1, 0, 0)), scores(2.0)):
        assert {cooldown.one_of_best_two(found, host_view.Need('web', 'hot%d' % number)) for number in range(20)} == {'h0'}
    assert cooldown.one_of_best_two([], host_view.Need('web', 'h1')) == ''
    assert cooldown.one_of_best_two([replace(each, excluded=('full',)) for each in scores(1.0, 1.0)], host_view.Need('web', 'h1')) == ''


# -- cooldown ---------------------------------------------------------------------------------------------------------

def test_the_cooldown_doubles_up_to_four_hours():
    assert [cooldown.cooldown_s(automatic_moves) for automatic_moves in (0, 1, 2, 3, 6, 90)] == [600, 600, 1200, 2400, 14400, 14400]


def test_only_a_container_that_has_moved_is_in_cooldown():
    row = WorkloadRow('web', moved_at=1_000_000, automatic_moves=2)
    assert cooldown.cools_s(WorkloadRow('web'), 5) == 0
    assert cooldown.cools_s(row, 1_000_000) == 1200
    assert cooldown.cools_s(row, 1_000_000 + 1_199_000) == pytest.approx(1)
    assert cooldown.cools_s(row, 1_000_000 + 1_200_000) == 0
    # Another host's clock may be ahead of ours.
    assert cooldown.cools_s(row, 999_000) == 1200


def test_the_count_of_automatic_moves_is_reset_by_a_manual_move_or_a_long_pause():
    hour = 3_600_000
    row = WorkloadRow('web', moved_at=hour, automatic_moves=3)
    assert cooldown.automatic_moves_after(WorkloadRow('web'), 'contention', hour) == 1
    assert cooldown.automatic_moves_after(row, 'anomaly', 2 * hour) == 4
    assert cooldown.automatic_moves_after(row, 'anomaly', 9 * hour) == 1
    assert cooldown.automatic_moves_after(row, 'asked', 2 * hour) == 0


@settings(max_examples=200)
@given(st.lists(st.sampled_from(['contention', 'anomaly']), min_size=2, max_size=12), st.lists(st.integers(0, 3000), min_size=12, max_size=12))
def test_repeated_automatic_moves_of_a_container_are_spaced_further_and_further_apart(triggers, waits_s):
    row, now, moved = WorkloadRow('web'), 10 ** 12, []
    for trigger, wait_s in zip(triggers, waits_s, strict=False):
        now += wait_s * 1000
        if cooldown.cools_s(row, now) > 0:
            continue
        moved.append(now)
        row = replace(row, moved_at=now, automatic_moves=cooldown.automatic_moves_after(row, trigger, now))
    gaps = [(after - before) / 1000 for before, after in zip(moved, moved[1:], strict=False)]
    assert all(gap >= 600 * 2 ** min(at, 4) for at, gap in enumerate(gaps))


def test_the_reason_for_not_moving_does_not_depend_on_the_order_of_cpu_use():
    stay = [tenant('a', 0.3, mode='stop-first'), tenant('b', 0.2, mode='stop-first')]
    first, second = (without_figures(offload([replace(each, need=replace(each.need, cpu=cpu)) for each, cpu in zip(stay, used)]).reason)
                     for used in ((0.3, 0.2), (0.2, 0.3)))
    assert first == second
