# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The watcher knows its own stops after a restart."""

from __future__ import annotations

from unittest.mock import Mock

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.engine.interface import Event
from ansible_collections.ringfleet.core.plugins.module_utils.errors import FilesError
from ansible_collections.ringfleet.core.plugins.module_utils.runner.decision import Stopper
from ansible_collections.ringfleet.core.plugins.module_utils.runner.stops import Stops
from simulator.clock import VirtualClock, VirtualTime
from simulator.fake_host_files import FakeHostFiles
from simulator.wiring import stops_of

CLOCK = VirtualClock(VirtualTime())


def is_own(stops: Stops, ident: str) -> bool:
    return stops.stopper({"Id": ident, "Name": "/" + ident, "State": {}}) is Stopper.FLEET


def test_the_next_watcher_knows_the_containers_that_are_still_stopped() -> None:
    files = FakeHostFiles(CLOCK)
    first = stops_of(files, CLOCK)
    first.announce(["stopped", "started", "started unseen", "stopped again"])
    first.withdraw(["started"])
    first.save()
    second = stops_of(files, CLOCK)
    assert (is_own(second, "started"), is_own(second, "started unseen")) == (False, True)
    second.announce(["stopped again"])
    second.update(["started unseen", "stopped again"], ["stopped", "started unseen", "stopped again"])
    for ident in ("started unseen", "stopped again"):
        second.event(Event("die", ident, ident), True)
    second.save()
    assert [is_own(stops_of(files, CLOCK), each) for each in ("stopped", "started unseen", "stopped again")] == [True, False, True]


def test_a_full_disk_does_not_prevent_a_stop() -> None:
    log = Mock()
    stops = Stops(Mock(read_record=lambda _name: {}, write_record=Mock(side_effect=FilesError("No space left"))), CLOCK, dict, log)
    stops.announce(["web"])
    assert (is_own(stops, "web"), log.warning.call_count) == (True, 1)


@pytest.mark.parametrize("restarts", [False, True])
@pytest.mark.parametrize(("started_at", "now", "is_kept"), [
    (4999, 6000, True), (5000, 6000, False),
    # The clock was set back after the stop.
    (4999, 1000, True), (900, 1000, False)])
def test_only_a_later_start_undoes_a_stop(restarts, started_at, now, is_kept):
    files, clock = FakeHostFiles(CLOCK), Mock(wall=lambda: 5000, boottime=lambda: 1.0)
    stops = stops_of(files, clock)
    stops.announce(["web"])
    if restarts:
        stops = stops_of(files, clock)
    clock.wall = lambda: now
    stops.event(Event("start", "web", "web", at_ms=started_at), True)
    stops.event(Event("die", "web", "web"), True)
    assert is_own(stops, "web") == is_kept
