# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds and fetches the logs that the hosts of the fleet have stored."""

from __future__ import annotations

from dataclasses import dataclass

from ...cluster.streams import Span, Stream


@dataclass(frozen=True)
class Fetched:
    """A log in a folder. ``end`` and ``complete_at``: as in a Span. ``must_reach``: all records
    before this position are whole, so a replay that ends earlier has met damage."""

    end: int
    complete_at: int
    must_reach: int


class FleetLogs:
    """Works on any host. Its methods wait for other hosts, so the loop must not call them."""

    def spans(self, name: str, without: tuple[str, ...] = ()) -> list[Span]:
        """What the hosts that answer have of all streams of an application."""
        return []

    def fetch(self, name: str, stream: Stream, folder: str, without: tuple[str, ...] = (),
              until: int = 0) -> Fetched | None:
        """Write the longest log that continues a copy into a folder. None if there is none."""
        return None
