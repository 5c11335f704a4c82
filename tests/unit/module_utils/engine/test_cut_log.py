# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A log whose connection breaks."""

import socket

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.engine.log_stream import LogStream, last_lines

TEXT = b"2027-01-01T00:00:00.000000000Z ready\n"
ANSWER = b"HTTP/1.0 200 OK\r\n\r\n\1\0\0\0" + len(TEXT).to_bytes(4, "big") + TEXT


@pytest.mark.parametrize("length", [0, 10, len(ANSWER) - 3, len(ANSWER)])
def test_an_answer_that_ends_early_is_known_to_be_cut(length):
    ours, docker = socket.socketpair()
    with docker:
        docker.sendall(ANSWER[:length])
    stream = LogStream(ours, False)
    lines = [text for _at, text in last_lines(stream, 10, 1000, 5)[0]]
    assert (lines, stream.was_cut) == ((["ready"], False) if length == len(ANSWER) else ([], True))
