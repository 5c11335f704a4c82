# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The files of a simulated host, and a wall clock that tests set."""

from __future__ import annotations

import pytest
from simulator.fake_host_files import FakeHostFiles


class Clock:
    """``ms``: milliseconds since the start of the test, which is at a full second."""

    ms = 0

    def wall(self):
        return 1_750_000_000_000 + self.ms


@pytest.fixture
def clock():
    return Clock()


@pytest.fixture
def files(clock):
    return FakeHostFiles(clock)
