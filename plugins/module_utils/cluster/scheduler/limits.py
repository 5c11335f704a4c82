# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The stored form of Decision.limits: an application, and why it stays. Pure."""

from __future__ import annotations

_SEPARATOR = ': '


def limit(name: str, reason: str) -> str:
    """An item of Decision.limits."""
    return name + _SEPARATOR + reason


def limits_of(name: str, limits: tuple[str, ...]) -> tuple[str, ...]:
    """The items of Decision.limits that say why this application stays."""
    keys = (name, 'application %s' % name, 'workload %s' % name)
    return tuple(each for each in limits if name and each.partition(_SEPARATOR)[0] in keys)
