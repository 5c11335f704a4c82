# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The contract of Engine.follow_log."""

from __future__ import annotations

import time

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.engine.log_stream import PRESENT, last_lines

LINES = [str(number) for number in range(1, 3001)]


def read(stream, count=None):
    """At least ``count`` lines, or all."""
    found, deadline = [], time.monotonic() + 120
    while stream.is_open and (count is None or len(found) < count):
        assert time.monotonic() < deadline
        found += [(at, text.rstrip("\r")) for at, text in stream.read(1000)]
        time.sleep(0.001)
    return found


@pytest.mark.parametrize("has_terminal", [False, True])
def test_a_followed_log_is_complete_after_the_removal_of_its_container(bench, has_terminal):
    engine = bench.engine
    ident = engine.create(bench.request(Entrypoint=["sh", "-c", "sleep 1; seq 3000; sleep 600"], Tty=has_terminal), "move-1", {"Name": "no"})
    engine.start(ident)
    fast, slow = engine.follow_log(ident, 0, 0), engine.follow_log(ident, 0, 0)
    if bench.time:
        engine.boxes[ident]["log"].extend(enumerate(LINES, 1))
    found, first = read(fast, len(LINES)), read(slow, 1)
    assert [text for _at, text in found] == LINES and fast.is_open
    assert read(engine.follow_log(ident, 0, 0, found[-1][0] - 1)) == [line for line in found if line[0] < found[-1][0]]
    lines, has_more = last_lines(engine.follow_log(ident, 0, 3, PRESENT), 2, 1000, 60)
    assert ([at for at, _text in lines], has_more) == ([at for at, _text in found[-2:]], True)
    engine.stop(ident, 1)
    assert read(engine.follow_log(ident, found[-3][0], 0)) == read(engine.follow_log(ident, 0, 2)) == found[-2:]
    engine.remove(ident)
    assert (read(fast), first + read(slow)) == ([], found)
