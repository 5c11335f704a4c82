# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Docker's log is read line by line, whatever the lines contain."""
from __future__ import annotations

from ansible_collections.ringfleet.core.plugins.module_utils.engine.docker import log_of

SECOND = 1767225600 * 10 ** 9


def test_a_progress_bar_is_one_line():
    raw = b'2026-01-01T00:00:00.000000001Z \r0 bytes copied\r1073741824 bytes copied\n2026-01-01T00:00:01Z ERROR\x0b7 \xff\n'
    assert log_of(raw) == [(SECOND + 1, '\r0 bytes copied\r1073741824 bytes copied'), (SECOND + 10 ** 9, 'ERROR\x0b7 \ufffd')]


def test_lines_without_a_time_stamp_are_skipped():
    assert log_of(b'') == []
    assert log_of(b'12 of 13\n2026-01-01T00:00:00Z one\n99999') == [(SECOND, 'one')]
