# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which events belong to the cleanup of a dockerd that starts after a crash."""

from __future__ import annotations

import time

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.engine.daemon.startup import without_cleanup


@pytest.mark.parametrize("before, after, left", [
    ("kill kill die stop", "", ""),
    ("kill stop", "die destroy", "destroy"),
    ("kill die stop start", "kill die stop", "start kill die stop"),
    # With live-restore: a job has ended, and a person stops a container.
    ("die", "", "die"),
    ("", "kill die stop", "kill die stop"),
])
def test_only_stops_from_before_the_daemon_was_ready_are_hidden(before, after, left):
    events = [{"Action": action, "Actor": {"ID": "a"}, "timeNano": time.time_ns() - age_s * 10**9}
              for actions, age_s in ((before, 7200), (after, 0)) for action in actions.split()]
    assert [each["Action"] for each in without_cleanup(events, lambda: time.monotonic() - 3600)] == left.split()
