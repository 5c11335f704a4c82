# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares wall-clock milliseconds, and converts them to UTC text, among others to the days and hours by which append-only tables are partitioned."""
from __future__ import annotations

from datetime import datetime, timezone

_HOUR_MS = 3600 * 1000


def _utc(at):
    return datetime.fromtimestamp(at / 1000.0, tz=timezone.utc)


def day_of(at):
    """The day, ``YYYY-MM-DD``."""
    return _utc(at).strftime('%Y-%m-%d')


def time_of(at):
    """The time for people, ``YYYY-MM-DD HH:MM:SS UTC``."""
    return _utc(at).strftime('%Y-%m-%d %H:%M:%S UTC')


def hour_of(at):
    """The hour, ``YYYY-MM-DDTHH``."""
    return _utc(at).strftime('%Y-%m-%dT%H')


def hours_between(first_at, last_at):
    """All hours from ``first_at`` to ``last_at``, both included, oldest first."""
    return [hour_of(at) for at in range(int(first_at) // _HOUR_MS * _HOUR_MS, int(last_at) + 1, _HOUR_MS)]


def is_before(at, noted_at, now):
    """Whether something happened before a time that this host has noted. False if it happened after the clock was set back."""
    return at < noted_at and not at <= now < noted_at
