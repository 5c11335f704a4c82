# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The watcher knows its own stops after a restart."""

from __future__ import annotations

from unittest.mock import Mock

from ansible_collections.ringfleet.core.plugins.module_utils.errors import FilesError
from ansible_collections.ringfleet.core.plugins.module_utils.leases.own_stops import OwnStops
from simulator.clock import VirtualClock, VirtualTime
from simulator.fake_host_files import FakeHostFiles


def test_the_next_watcher_knows_the_containers_that_are_still_stopped() -> None:
    files = FakeHostFiles(VirtualClock(VirtualTime()))
    first = OwnStops(files, Mock())
    first.add(["stopped", "started", "started unseen", "stopped again"])
    first.remove(["started"])
    second = OwnStops(files, Mock())
    assert ("started" in second, "started unseen" in second) == (False, True)
    second.add(["stopped again"])
    second.confirm(["stopped"])
    assert [each in OwnStops(files, Mock()) for each in ("stopped", "started unseen", "stopped again")] == [True, False, True]


def test_a_full_disk_does_not_prevent_a_stop() -> None:
    log = Mock()
    stops = OwnStops(Mock(read_record=lambda _name: {}, write_record=Mock(side_effect=FilesError("No space left"))), log)
    stops.add(["web"])
    assert ("web" in stops, log.warning.call_count) == (True, 1)


def test_a_repeated_event_of_an_old_start_does_not_undo_a_stop():
    stops = OwnStops(Mock(read_record=lambda _name: {"inherited": True}), Mock())
    stops.add(["new"])
    for each in ("inherited", "new"):
        stops.note_event(each)
    assert "inherited" in stops and "new" not in stops
