# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The warning about disks that are nearly full."""

from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.lib.files.disk import Room
from ansible_collections.ringfleet.core.plugins.module_utils.data.full_disks import FullDisks, is_nearly_full

GIB = 1 << 30


@pytest.mark.parametrize(("room", "reserve", "expected"), [
    (Room(1, 10 * GIB, 100 * GIB), 0, False),
    (Room(1, 10 * GIB - 1, 100 * GIB), 0, True),
    (Room(1, 20 * GIB, 4000 * GIB), 0, False),
    (Room(1, 20 * GIB - 1, 4000 * GIB), 0, True),
    (Room(1, 5 * GIB, 10 * GIB), 5 * GIB, False),
    (Room(1, 5 * GIB - 1, 10 * GIB), 5 * GIB, True),
    (Room(1, 5 * GIB, 10 * GIB, entries=0.05), 0, False),
    (Room(1, 5 * GIB, 10 * GIB, entries=0.049), 0, True),
])
def test_a_disk_is_nearly_full_by_share_reserve_or_number_of_files(room: Room, reserve: int, expected: bool) -> None:
    assert is_nearly_full(room, reserve) is expected


def test_each_disk_is_named_once_with_its_free_space() -> None:
    rooms = {"/a": Room(1, 3 * GIB // 2, 100 * GIB, 0.05), "/a/b": Room(1, 0, 100 * GIB), "/c": Room(2, 50 * GIB, 100 * GIB, 0.04), "/d": Room(3, GIB, GIB)}
    disks = FullDisks(rooms.get, lambda: ["/gone", *rooms], 0)
    disks.check()
    assert [each.text for each in disks.problems()] == [
        "the disk of /a is nearly full: 1.5 GiB of 100 GiB are free",
        "the disk of /c is nearly full: 50.0 GiB of 100 GiB are free, and few more files fit"]
