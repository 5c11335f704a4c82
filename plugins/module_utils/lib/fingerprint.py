# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares messages without their numbers, so that a message is not repeated just because a number in it changed."""
from __future__ import annotations

import re

_NUMBER = re.compile(r'\d+(\.\d+)?')


def without_figures(text):
    """The text without its numbers."""
    return _NUMBER.sub('', text)


def without_sizes(text):
    """The text without its amounts of bytes. Other numbers, such as ports, stay."""
    return re.sub(r'[0-9.]+\s?[kKMGT]i?B\b', '', text)
