# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Cuts a message to a limit of size. Pure."""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Callable


def shortened(text: str, fits: Callable[[str], bool], omitted: int = 0) -> tuple[str, int]:
    """Replaces whole lines before the last one by their number. Returns the text and that number.

    :param omitted: the number from an earlier call that returned ``text``.
    """
    *lines, last = text.split('\n')
    if fits(text) or not lines:
        return text, omitted
    if omitted:
        lines.pop()
    total = len(lines) + omitted

    def first(count: int) -> str:
        note = '... and %d more line%s.' % (total - count, '' if total - count == 1 else 's')
        return '\n'.join([*lines[:count], note, last])

    kept = bisect_left(range(1, len(lines)), True, key=lambda count: not fits(first(count)))
    # An SMS has room for one line, and the first says more than the last.
    return (first(kept), total - kept) if kept else (text.partition('\n')[0], 0)
