# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The text that shows how far the data of a move has been copied."""
from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.data.sender import progress_text


@pytest.mark.parametrize('done, total, seconds, text', [
    (3_100_000_000, 12_000_000_000, 31.0, 'copying data: 3.1 GB of 12.0 GB, 100 MB/s, 89 s left'),
    (999, 999, 10.0, 'copying data: 999 bytes of 999 bytes, 100 bytes/s'),
    # Files have grown since their size was measured.
    (2_000, 1_000, 1.0, 'copying data: 2.0 KB of 2.0 KB, 2.0 KB/s'),
    (2, 2, 5.0, 'copying data: 2 bytes of 2 bytes, 0 bytes/s'),
    (100, 200, 1.0, 'copying data: 100 bytes of 200 bytes, 100 bytes/s, 1 s left'),
    (0, 1_000, 0.0, 'copying data: 0 bytes of 1.0 KB')])
def test_the_progress_has_bytes_rate_and_time_left(done, total, seconds, text):
    assert progress_text(done, total, seconds) == text
