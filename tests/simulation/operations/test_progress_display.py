# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a waiting command prints, on a terminal and into a file."""

from __future__ import annotations

import io
import threading
from unittest.mock import Mock

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cli import progress
from ansible_collections.ringfleet.core.plugins.module_utils.cli.main import main
from ansible_collections.ringfleet.core.plugins.module_utils.errors import HistoryError
from ansible_collections.ringfleet.core.plugins.module_utils.operations.runner import _Run
from ansible_collections.ringfleet.core.plugins.module_utils.operations.steps import Meter
from ansible_collections.ringfleet.core.plugins.module_utils.rpc.client import Client
from ansible_collections.ringfleet.core.plugins.module_utils.rpc.operation_record import Operation

BACKUP = Operation("1-a", "backup", "shop", "h1", step="copying its data", total_bytes=10**9)


def shown(stream, operations):
    clock = Mock(return_value=0)
    display = progress.ProgressDisplay(stream, clock)
    for second, each in enumerate(operations):
        clock.return_value = second
        display.show(each)
    display.say("End.")
    return stream.getvalue()


def test_a_file_gets_plain_lines():
    copying = [BACKUP._replace(done_bytes=count * 10**7) for count in range(1, 11)]
    assert shown(io.StringIO(), copying + [Operation(step="storing it", waits_for="h2")] * 10).splitlines() == [
        "  Copying its data.", "    90.0 MB of 1.0 GB, 10.0 MB/s, 91 s left", "  Storing it.", "    still waiting for h2 after 8 s", "End."]


def test_data_that_has_outgrown_its_measured_size_is_not_shown_as_complete():
    copying = [_Run(BACKUP, meter=Meter(454 * 10**6, count * 10**8)).shown() for count in range(1, 11)]
    assert shown(io.StringIO(), copying).splitlines()[1] == "    900 MB so far"


def test_a_terminal_gets_a_bar_that_is_erased(monkeypatch):
    monkeypatch.setenv("TERM", "xterm")
    terminal = io.StringIO()
    terminal.isatty = lambda: True
    text = shown(terminal, [BACKUP._replace(done_bytes=count * 10**8) for count in range(1, 6)])
    assert text.split("\r\033[K")[-2:] == ["    [##########----------] 500 MB of 1.0 GB, 100 MB/s, 5 s left", "End.\n"]


@pytest.mark.parametrize("words", ["backup shop --json", "rollback shop", "move shop", "status --wait 60"])
def test_a_call_that_blocks_does_not_silence_the_command(monkeypatch, words):
    out, err, written = io.StringIO(), io.StringIO(), threading.Event()
    err.flush = written.set

    def call(*_arguments, **_params):
        assert written.wait(60)
        raise HistoryError("No")

    monkeypatch.setattr(progress, "_AGAIN_S", 0.0)
    monkeypatch.setattr(progress, "_TICK_S", 0.01)
    monkeypatch.setattr(Client, "call", call)
    assert (main(words.split(), out, err), out.getvalue(), "still waiting for the" in err.getvalue()) == (2, "", True)


def test_a_question_is_not_disturbed():
    stream, clock = io.StringIO(), Mock(return_value=0)
    display = progress.ProgressDisplay(stream, clock)
    with display.paused():
        clock.return_value = 60
        display.tick()
    assert stream.getvalue() == ""
