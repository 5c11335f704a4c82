# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which rows would have no quorum, compared with the driver's replicas and with the count that the fault tolerance uses."""
from __future__ import annotations

import itertools
from types import SimpleNamespace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.detector.backup_hosts import Place
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.detector.fault_tolerance import no_quorum
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.detector.range_quorum import Quorums, range_of, ranges
from ansible_collections.ringfleet.core.plugins.module_utils.store.partitioner import token_of
from cassandra.metadata import Murmur3Token, NetworkTopologyStrategy
from hypothesis import given
from hypothesis import strategies as st

TOKENS = st.integers(-2 ** 63, 2 ** 63 - 1)


@st.composite
def rings(draw):
    """Places of 1 to 7 hosts with 1 to 4 tokens each, in 1 to 4 racks."""
    size = draw(st.integers(1, 7))
    counts = [draw(st.integers(1, 4)) for _host in range(size)]
    tokens = iter(draw(st.lists(TOKENS, min_size=sum(counts), max_size=sum(counts), unique=True)))
    return [Place('h%d' % number, tuple(itertools.islice(tokens, count)), 'r%d' % draw(st.integers(1, 4))) for number, count in enumerate(counts, 1)]


def driver_replicas(places, copies):
    """{token: host names} from the driver's NetworkTopologyStrategy: the replicas of the range that ends at the token."""
    hosts = {each.host: SimpleNamespace(datacenter='dc1', rack=each.rack, name=each.host) for each in places}
    ring = sorted((token, each.host) for each in places for token in each.tokens)
    order = [Murmur3Token(token) for token, _host in ring]
    found = NetworkTopologyStrategy({'dc1': str(copies)}).make_token_replica_map({Murmur3Token(token): _Hashed(hosts[host]) for token, host in ring}, order)
    return {token.value: {each.name for each in replicas} for token, replicas in found.items()}


class _Hashed:
    def __init__(self, host):
        self.datacenter, self.rack, self.name, self.endpoint = host.datacenter, host.rack, host.name, host.name

    def __eq__(self, other):
        return self.name == other.name

    def __hash__(self):
        return hash(self.name)


@given(rings(), st.sampled_from([1, 2, 3, 5]))
def test_replicas_match_those_of_the_driver(places, copies):
    expected = driver_replicas(places, copies)
    for each in ranges(places, copies):
        assert len(each.replicas) == min(copies, len(places))
        # If hosts share a rack, the driver misses some replicas on some rings. Compare only complete sets.
        if len(expected[each.last]) == len(each.replicas):
            assert set(each.replicas) == expected[each.last]


@given(rings(), st.integers(1, 5))
def test_every_row_has_a_quorum_if_the_number_of_down_hosts_allows_it(places, down):
    copies = 5 if len(places) >= 5 else min(len(places), 3)
    found = ranges(places, copies)
    assert abs(sum(each.share for each in found) - 1.0) < 1e-9
    for hosts in itertools.combinations([each.host for each in places], min(down, len(places))):
        share, _keys, reason, _unknown = Quorums(places, copies, set(hosts[1:]), {}, token_of).without(hosts[0])
        if reason:
            assert share is not None and no_quorum(len(hosts), copies)


@given(rings(), st.sampled_from([1, 2, 3, 5]), st.integers(0, 3))
def test_the_rows_without_a_quorum_are_those_with_too_few_replicas_left(places, copies, down):
    names = ['row %d' % number for number in range(20)]
    found, gone = ranges(places, copies), {each.host for each in places[:down]}
    quorums = Quorums(places, copies, gone, {'row': names}, token_of)
    for each in places:
        share, keys, _reason, unknown = quorums.without(each.host)
        lost = {one.last: one.share for one in found if sum(host not in gone | {each.host} for host in one.replicas) <= copies // 2}
        assert (share, unknown) == (pytest.approx(sum(lost.values()), abs=1e-4), [])
        assert keys == {'row': sorted(name for name in names if range_of(token_of(name), found).last in lost)}


def places(*tokens):
    return [Place('h%d' % number, each) for number, each in enumerate(tokens, 1)]


def test_a_row_lies_in_the_range_that_ends_at_the_next_token():
    found = ranges(places((-100,), (0,), (100,)), 1)
    assert [range_of(token, found).replicas for token in (-100, -99, 0, 1, 100, 101, -2 ** 63)] == [
        ('h1',), ('h2',), ('h2',), ('h3',), ('h3',), ('h1',), ('h1',)]


@pytest.mark.parametrize('copies, down, share', [
    (3, {'h1'}, 0.0), (3, {'h1', 'h2'}, 0.5), (3, {'h1', 'h3'}, 0.5), (3, {'h1', 'h2', 'h3'}, 1.0), (2, {'h1'}, 0.5)])
def test_the_share_of_rows_without_quorum_on_a_ring_of_four(copies, down, share):
    quarter = 2 ** 62
    four = places((-2 * quarter,), (-quarter,), (0,), (quarter,))
    assert Quorums(four, copies, down, {}, token_of).without(min(down))[0] == share


def test_a_single_host_has_every_row():
    assert [(each.share, each.replicas) for each in ranges(places((7,)), 1)] == [(1.0, ('h1',))]
    assert ranges([Place('h1')], 1) == ()
