# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Clock skew: a clock that is off by more than 2 s is reported within seconds, and no other clock is, whatever happens to the host that measures."""
from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cli.tables import hosts
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.detector import clock_skew
from ansible_collections.ringfleet.core.plugins.module_utils.errors import StoreUnavailable
from ansible_collections.ringfleet.core.plugins.module_utils.model import HostRow
from simulator.fixtures.host_down import fleet_of
from simulator.fixtures.metrics import number
from simulator.fixtures.variants import variants

# Seconds until a changed clock is detected: some new heartbeats and one read.
KNOWN_S = 2 * clock_skew.HEARTBEATS + 2
# After a clock is set back, its heartbeats look old for as many seconds as it was set back.
STILL_S = 5


@pytest.fixture
def fleet():
    return fleet_of(4)


def clock(fleet, host, by='h1'):
    return fleet[by].call('host.info', name=host)['hosts'][0]['clock']


def clocks_off(fleet, by):
    return [each['host'] for each in fleet[by].call('host.info')['hosts'] if each['clock']['skewed']]


def test_no_clock_is_off_in_a_healthy_fleet(fleet):
    fleet.run(KNOWN_S)
    for by in fleet.hosts:
        assert [clock(fleet, host, by) for host in fleet.hosts] == [{'ahead_s': 0.0, 'skewed': False}] * 4
    assert 'clock off' not in fleet['h1'].watcher.loop.message
    assert [number(fleet, 'h1', 'host_clock_ahead_seconds', host=host) for host in fleet.hosts] == [pytest.approx(0.0, abs=0.2)] * 4


@variants('by_s', [5, -5])
def test_a_clock_that_is_five_seconds_off_is_reported_by_all_others(fleet, by_s):
    fleet.pace.may_rest = False
    fleet['h3'].clock.jump(by_s * 1000)
    fleet.run(KNOWN_S + STILL_S)
    for by in ('h1', 'h2', 'h4'):
        assert clocks_off(fleet, by) == ['h3']
        assert clock(fleet, 'h3', by)['ahead_s'] == pytest.approx(by_s, abs=1.6)
        assert abs(clock(fleet, 'h3', by)['ahead_s']) < 5.2
        assert 'clock off: h3' in fleet[by].watcher.loop.message
    assert clocks_off(fleet, 'h3') == ['h1', 'h2', 'h4']
    assert number(fleet, 'h2', 'host_clock_ahead_seconds', host='h3') == pytest.approx(by_s, abs=1.6)
    result = fleet['h1'].call('host.info')
    way = 'ahead of' if by_s > 0 else 'behind'
    assert result['problems'] == ["the clock of host h3 is at least %.1f s %s this host's" % (abs(clock(fleet, 'h3')['ahead_s']), way)]
    row = hosts(result).text(wide=True).splitlines()[3]
    assert row.startswith('h3 ') and ' %s ' % clock(fleet, 'h3')['ahead_s'] in row
    # Clock skew has no effect on liveness.
    assert [each['liveness']['status'] for each in result['hosts']] == ['alive'] * 4


@variants('by_s', [1, -1], regular=(1,))
def test_a_clock_that_is_one_second_off_is_not_reported(fleet, by_s):
    fleet['h3'].clock.jump(by_s * 1000)
    for _second in range(60):
        fleet.run(1)
        assert [clocks_off(fleet, by) for by in fleet.hosts] == [[]] * 4


@variants('by_s', [5, -5, 3600], regular=(1,))
def test_a_corrected_clock_is_no_longer_reported(fleet, by_s):
    fleet['h3'].clock.jump(by_s * 1000)
    fleet.run(KNOWN_S + STILL_S)
    fleet['h3'].clock.jump(-by_s * 1000)
    fleet.run(KNOWN_S)
    assert [clocks_off(fleet, by) for by in fleet.hosts] == [[]] * 4


def test_a_clock_that_is_an_hour_behind_is_reported_although_its_heartbeats_stop_counting(fleet):
    fleet['h3'].clock.jump(-3_600_000)
    fleet.run(KNOWN_S + STILL_S)
    assert (clocks_off(fleet, 'h1'), clocks_off(fleet, 'h2')) == (['h3'], ['h3'])
    assert fleet['h1'].call('host.info')['problems'] == ["the clock of host h3 is at least %.1f s behind this host's" % -clock(fleet, 'h3')['ahead_s']]


@variants('pause_s', [1.5, 3, 8, 60], regular=(1,))
def test_no_clock_is_reported_after_a_pause_of_the_watcher(fleet, pause_s):
    fleet['h1'].up = False
    fleet.run(pause_s)
    fleet['h1'].up = True
    for _second in range(30):
        fleet.run(1)
        assert [clocks_off(fleet, by) for by in fleet.hosts] == [[]] * 4


def store_unavailable(*_args, **_kwargs):
    raise StoreUnavailable('The ring is out of reach: test')


@variants('at', ['h1', 'h3'])
def test_no_clock_is_reported_after_an_outage_of_the_store(fleet, monkeypatch, at):
    """``at`` cannot use the store for a minute. Its last heartbeat stays there."""
    for method in ('heartbeats', 'put_heartbeat'):
        monkeypatch.setattr(fleet[at].store, method, store_unavailable)
    fleet.run(60)
    assert clock(fleet, 'h3')['ahead_s'] is None
    monkeypatch.undo()
    for _second in range(30):
        fleet.run(1)
        assert [clocks_off(fleet, by) for by in fleet.hosts] == [[]] * 4
    assert clock(fleet, 'h3')['ahead_s'] == 0.0


def test_the_clock_of_a_dead_or_new_host_is_unknown(fleet):
    fleet['h3'].clock.jump(5000)
    fleet.run(KNOWN_S)
    fleet['h3'].alive = False
    fleet.run(10)
    assert (clock(fleet, 'h3'), clocks_off(fleet, 'h1')) == ({'ahead_s': None, 'skewed': False}, [])
    assert number(fleet, 'h1', 'host_clock_ahead_seconds', host='h3') is None
    fleet['h3'].alive = True
    fleet['h3'].boot()
    fleet.run(5)
    assert clock(fleet, 'h3')['ahead_s'] is None
    fleet.run(KNOWN_S)
    assert clocks_off(fleet, 'h1') == ['h3']


def test_a_host_that_left_the_fleet_is_no_longer_reported(fleet):
    fleet['h3'].clock.jump(5000)
    fleet.run(KNOWN_S)
    fleet['h2'].call('drain.start', host='h3')
    fleet.run_until(lambda: fleet.tables.rows[HostRow]['h3'].state == 'drained')
    assert clocks_off(fleet, 'h1') == ['h3']
    fleet['h2'].call('exit.leave', host='h3', by='ada')
    fleet.run(15)
    assert (clocks_off(fleet, 'h1'), clock(fleet, 'h3')['ahead_s'], number(fleet, 'h1', 'host_clock_ahead_seconds', host='h3')) == ([], None, None)
