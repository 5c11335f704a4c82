# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which containers a reboot or a restart of Docker interrupted, and which have failed."""
from __future__ import annotations

from datetime import datetime, UTC

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.engine.interface import Event
from ansible_collections.ringfleet.core.plugins.module_utils.migrations.records import migrate
from ansible_collections.ringfleet.core.plugins.module_utils.runner.decision import Stopper
from simulator.wiring import stops_of

NOON = int(datetime(2026, 1, 1, 12, tzinfo=UTC).timestamp() * 1000)
MINUTE = 60_000


class Host:
    """The clock and the records of a host. ``now``: minutes since noon. ``booted``: when it booted."""

    def __init__(self):
        self.records, self.now, self.booted, self.writes = {}, 0.0, -10_000.0, 0

    def read_record(self, name):
        return dict(self.records.get(name, {}))

    def write_record(self, name, content):
        self.records[name] = dict(content)
        self.writes += 1

    def wall(self):
        return NOON + int(self.now * MINUTE)

    def boottime(self):
        return (self.now - self.booted) * 60


@pytest.fixture
def host():
    return Host()


def restarted(host):
    """The watcher after a restart."""
    return stops_of(host, host)


def running(host):
    """A watcher that has seen container ``a`` running."""
    found = restarted(host)
    found.update(['a'], ['a'])
    return found


def down(at='11:00'):
    """Container ``a``, which ended at this time."""
    return {'Id': 'a', 'State': {'Status': 'exited', 'FinishedAt': '2026-01-01T%s:00.123456789Z' % at}}


def events(run, *actions):
    for action in actions:
        run.event(Event(action, 'a', 'a'), True)


def test_a_reboot_interrupts_what_ran(host):
    running(host)
    host.now = host.booted = 5.0
    assert restarted(host).was_running(down('12:01'))


def test_a_container_awaits_no_start_while_the_event_of_its_end_may_be_on_its_way(host):
    run = running(host)
    assert not run.awaits_start(down('12:00'))
    host.now = 0.5
    assert run.awaits_start(down('12:00'))


def test_a_container_awaits_its_start_at_once_after_a_boot_or_a_stop_by_the_watcher(host):
    run = running(host)
    host.now = host.booted = 0.1
    assert restarted(host).awaits_start(down('12:00'))
    host.booted = -1.0
    run.interrupt(['a'])
    assert run.awaits_start(down('12:00'))


def test_a_container_that_ended_by_itself_was_not_interrupted(host):
    run = running(host)
    events(run, 'die')
    assert not run.was_running(down('12:00'))
    run.update([], ['a'])
    assert not restarted(host).was_running(down('12:00'))


def test_what_happens_while_the_ring_is_out_of_reach_is_saved(host):
    """Then no pass updates the record."""
    run = running(host)
    events(run, 'die')
    run.save()
    assert not restarted(host).was_running(down('12:00'))
    events(run, 'start')
    run.save()
    assert restarted(host).was_running(down('12:00'))


def test_docker_stops_containers_before_it_goes_away(host):
    run = running(host)
    events(run, 'kill', 'die', 'stop')
    run.update([], ['a'])
    assert not run.was_running(down('12:00'))
    run.stream_broke(0.0)
    assert run.was_running(down('12:00'))


def test_a_stop_long_before_docker_goes_away_was_that_of_a_person(host):
    run = running(host)
    events(run, 'kill', 'die', 'stop')
    host.now = 2.0
    run.stream_broke(0.0)
    assert not run.was_running(down('12:00'))


def test_a_container_that_ended_while_no_watcher_ran_is_left_alone(host):
    running(host)
    host.now = host.booted = 300.0
    assert not restarted(host).was_running(down('13:00'))


def test_after_a_power_failure_docker_notes_the_time_of_its_next_start(host):
    running(host)
    host.now, host.booted = 301.0, 300.0
    assert restarted(host).was_running(down('17:01'))
    assert restarted(host).was_running({'Id': 'a', 'State': {'Status': 'exited'}})


def test_the_record_is_written_only_when_needed(host):
    run = running(host)
    run.update(['a'], ['a'])
    assert host.writes == 1
    host.now = 1.0
    run.update(['a'], ['a'])
    assert host.writes == 2
    run.update([], [])
    assert host.records == {'runs': {'seen': {}, 'own': {}, 'interrupted': {}, 'at': NOON + MINUTE}}


@pytest.mark.parametrize(('started_ms', 'now', 'is_own'), [
    (-1, 1, True), (500, 1, False),
    # The clock was set back after the stop, as is common soon after a boot.
    (-1, -60, True), (-60 * MINUTE, -60, False)])
def test_a_stop_is_that_of_a_user_once_an_interrupted_container_has_started_again(host, started_ms, now, is_own):
    running(host).interrupt(['a'])
    host.now = now
    run = restarted(host)
    run.event(Event('start', 'a', 'web', at_ms=NOON + started_ms), True)
    assert run.is_interruption(Event('stop', 'a', 'web')) == is_own


def test_the_three_records_of_an_older_version_are_migrated(host):
    former = {'last-run': {'a': NOON}, 'own-stops': {'b': NOON}, 'interrupted': {'c': NOON}}
    host.records = dict(former)
    for _watcher in range(2):
        migrate(host)
        run = restarted(host)
        assert run.was_running(down('12:00'))
        assert run.stopper({**down(), 'Id': 'b', 'Name': '/b'}) is Stopper.FLEET
        assert run.is_interruption(Event('stop', 'c', 'c'))
        run.update(['d'], ['a', 'b', 'c', 'd'])


def deployed(**state):
    """Container ``a``, which was created at noon and is down."""
    return {'Id': 'a', 'Created': '2026-01-01T12:00:00.000000000Z', 'State': {'Status': 'exited', **state}}


@pytest.mark.parametrize(('state', 'now', 'has_failed'), [
    ({'ExitCode': 1}, 9.9, True), ({'ExitCode': 1}, 10, False), ({'ExitCode': 0}, 0, False), ({'ExitCode': 137}, 0, False), ({'ExitCode': 143}, 0, False),
    ({'ExitCode': 137, 'OOMKilled': True}, 0, True), ({'Error': 'port is already allocated'}, 0, True)])
def test_a_container_has_failed_if_it_crashes_or_cannot_start_within_ten_minutes(host, state, now, has_failed):
    host.now = now
    assert restarted(host).has_failed(deployed(**state)) is has_failed


@pytest.mark.parametrize('stop', [lambda run: events(run, 'kill', 'die'), lambda run: run.announce(['a'])], ids=['a person', 'the fleet'])
def test_a_container_that_was_stopped_has_not_failed_whatever_its_exit_code(host, stop):
    run = running(host)
    stop(run)
    assert not run.has_failed(deployed(ExitCode=1))
    run.event(Event('start', 'a', 'a', at_ms=NOON), True)
    assert run.has_failed(deployed(ExitCode=1))
