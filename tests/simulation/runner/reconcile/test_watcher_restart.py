# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Actions of a user during a restart of the watcher count as if the watcher had seen them."""
from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.engine.events import Events
from ansible_collections.ringfleet.core.plugins.module_utils.engine.interface import Event
from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineUnavailable
from ansible_collections.ringfleet.core.plugins.module_utils.model import STOPPED
from simulator.fixtures.host_down import fleet_of


@pytest.fixture
def fleet():
    return fleet_of(3)


def restarting(host, act):
    """Call ``act`` while the watcher of a host is down."""
    host.up = False
    host.fleet.run(3)
    act()
    host.fleet.run(3)
    host.up = True
    host.boot()


@pytest.mark.parametrize('labels', [{}, {'ringfleet.exclusive': 'true'}], ids=['plain', 'exclusive'])
def test_a_stop_during_a_restart_of_the_watcher_is_recorded(labels):
    fleet = fleet_of(3)
    host = fleet['h1']
    host.engine.run('db', 'web:1', dict(labels, **{'ringfleet.managed': 'true'}), restart={'Name': 'always', 'MaximumRetryCount': 0})
    fleet.run(20)
    restarting(host, lambda: host.engine.stop('db', 1))
    fleet.run(60)
    assert (fleet.row('db').desired_state, host.engine.inspect('db')['State']['Status']) == (STOPPED, 'exited')


def test_a_removal_during_a_restart_of_the_watcher_is_recorded(fleet):
    host = fleet['h1']
    restarting(host, lambda: host.engine.remove_running('web'))
    fleet.run(90)
    assert (fleet.row('web').owner, fleet.copies('web')) == ('', [])


def test_a_removal_just_before_a_restart_of_the_watcher_is_recorded(fleet):
    host = fleet['h1']
    host.engine.remove_running('web')
    fleet.run(5)
    restarting(host, lambda: None)
    fleet.run(90)
    assert (fleet.row('web').owner, fleet.copies('web')) == ('', [])


class Dockerd:
    """Sends each client the events since a given second, and then breaks the connection."""

    def __init__(self, events):
        self.queue = events
        self.asked = []

    def events(self, since_s):
        self.asked.append(since_s)
        yield from (each for each in self.queue if each.at >= since_s)
        raise EngineUnavailable('it went away')


class Clock:
    now = 1000

    def wall(self):
        return self.now * 1000


class Log:
    def warning(self, *_words):
        """Not checked."""


def follow(dockerd, path):
    """(follower, events) up to the end of the stream."""
    events, found = Events(dockerd, Clock(), lambda: None, Log(), str(path)), []
    events.start()
    while None not in found:
        found.extend(events.take())
    events.stop()
    return events, found[:-1]


def test_unhandled_events_are_requested_again_after_a_restart(tmp_path):
    stop, destroy = Event('stop', 'id', 'web', {}, 1005_000), Event('destroy', 'id', 'web', {}, 1007_000)
    dockerd = Dockerd([stop])
    events, found = follow(dockerd, tmp_path / 'events')
    assert (dockerd.asked, found) == ([1000], [stop])
    events.settle()
    Clock.now = 1010
    dockerd = Dockerd([stop, destroy])
    events, found = follow(dockerd, tmp_path / 'events')
    assert (dockerd.asked, found) == ([1005], [stop, destroy])
    # The events were not marked as handled, so they are requested again.
    assert follow(dockerd, tmp_path / 'events')[1] == [stop, destroy]
    # No event is missed if the clock was set back.
    Clock.now = 900
    follow(dockerd, tmp_path / 'events')
    assert dockerd.asked[-1] == 900
