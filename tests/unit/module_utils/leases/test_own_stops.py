# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The watcher knows its own stops after a restart."""

from __future__ import annotations

from unittest.mock import Mock

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import FilesError
from ansible_collections.ringfleet.core.plugins.module_utils.leases.own_stops import OwnStops
from simulator.clock import VirtualClock, VirtualTime
from simulator.fake_host_files import FakeHostFiles

CLOCK = VirtualClock(VirtualTime())


def test_the_next_watcher_knows_the_containers_that_are_still_stopped() -> None:
    files = FakeHostFiles(CLOCK)
    first = OwnStops(files, CLOCK, Mock())
    first.add(["stopped", "started", "started unseen", "stopped again"])
    first.remove(["started"])
    second = OwnStops(files, CLOCK, Mock())
    assert ("started" in second, "started unseen" in second) == (False, True)
    second.add(["stopped again"])
    second.confirm(["stopped"])
    assert [each in OwnStops(files, CLOCK, Mock()) for each in ("stopped", "started unseen", "stopped again")] == [True, False, True]


def test_a_full_disk_does_not_prevent_a_stop() -> None:
    log = Mock()
    stops = OwnStops(Mock(read_record=lambda _name: {}, write_record=Mock(side_effect=FilesError("No space left"))), CLOCK, log)
    stops.add(["web"])
    assert ("web" in stops, log.warning.call_count) == (True, 1)


@pytest.mark.parametrize("restarts", [False, True])
@pytest.mark.parametrize(("started_at", "now", "is_kept"), [
    (4999, 6000, True), (5000, 6000, False),
    # The clock was set back after the stop.
    (4999, 1000, True), (900, 1000, False)])
def test_only_a_later_start_undoes_a_stop(restarts, started_at, now, is_kept):
    files, clock = FakeHostFiles(CLOCK), Mock(wall=lambda: 5000)
    stops = OwnStops(files, clock, Mock())
    stops.add(["web"])
    if restarts:
        stops = OwnStops(files, clock, Mock())
    clock.wall = lambda: now
    stops.note_event("web", started_at)
    assert ("web" in stops) == is_kept
