# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads pressure stall information (PSI): the share of time in which tasks waited for a resource."""
from __future__ import annotations

ABSENT = -1.0

# The figures that show whether a host is overloaded, each over the last minute: {resource: the row of its file}.
_LASTING = {'cpu': 'some', 'memory': 'full', 'io': 'full'}


def pressures(text_of):
    """The pressure fields of a HostLoad or of Counters, such as ``io_pressure`` and ``io_full60``. :param text_of: (resource) to its pressure file, or None."""
    found = {}
    for name, row in _LASTING.items():
        text = text_of(name)
        found[name + '_pressure'] = figure(text, 'some', 'avg10')
        found['%s_%s60' % (name, row)] = figure(text, row, 'avg60')
    return found


def figure(text, row, column):
    """One value of a pressure file in percent, or -1. ``row``: some or full. ``column``: avg10, avg60 or avg300."""
    for line in (text or '').splitlines():
        words = line.split()
        if words and words[0] == row:
            for word in words[1:]:
                key, _equals, value = word.partition('=')
                if key == column:
                    return float(value)
    return ABSENT
