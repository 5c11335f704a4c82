# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A line of the log of an application. Pure."""

from __future__ import annotations

from typing import NamedTuple

from ..names import application_of
from .timestamps import time_of


class LogLine(NamedTuple):
    """``time_ns``: by the clock of its host. ``workload``: the application or its replica."""

    time_ns: int
    host: str
    workload: str
    container: str
    text: str

    def shown(self, name: str, with_host: bool = False) -> str:
        """With its origin, as far as the ``name`` that was asked for leaves that open."""
        parts = [self.host] if with_host or self.workload != name else []
        if self.container != application_of(name):
            parts.append(self.container)
        return '%s %s' % (time_of(self.time_ns // 10 ** 6), ' | '.join([*parts, self.text]))
