# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Threads share calls, and still see their own changes."""

from __future__ import annotations

import threading
import time
from concurrent.futures import ThreadPoolExecutor

from ansible_collections.ringfleet.core.plugins.module_utils.lib.shared_call import SharedCall


def test_fewer_calls_give_each_thread_a_fresh_answer():
    created, calls = [], []

    def listing():
        calls.append(set(created))
        time.sleep(0.01)
        return calls[-1]

    shared = SharedCall(listing, 600)
    with ThreadPoolExecutor(10) as pool:
        assert all(pool.map(lambda number: created.append(number) or number in shared(), range(200)))
    assert len(calls) < 200


def test_a_call_that_hangs_does_not_block_the_others():
    both = threading.Barrier(2, timeout=600)
    shared = SharedCall(both.wait, 0.01)
    with ThreadPoolExecutor(2) as pool:
        assert sorted(pool.map(lambda _number: shared(), range(2))) == [0, 1]
