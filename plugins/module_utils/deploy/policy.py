# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the key ``deploy.update_config`` of a service asks for. Pure."""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from ..from_dict import FromDict
from ..model import START_FIRST
from ..rpc.deployment import PAUSE, failure_action

# As in Swarm.
_MONITOR_S = 5.0
_PART = re.compile(r'(\d+(?:\.\d+)?)([^\d.]+)')
_UNITS_S = {'h': 3600.0, 'm': 60.0, 's': 1.0, 'ms': 0.001}


@dataclass(frozen=True)
class UpdatePolicy(FromDict):
    """``monitor_s``: for how long a container must keep running after it is ready.
    ``flaw``: an unknown value and its remedy, or ''. The default applies in its place.
    """

    starts_first: bool = False
    failure_action: str = PAUSE
    monitor_s: float = _MONITOR_S
    flaw: str = ''


def policy_of(update_config: Mapping[str, Any]) -> UpdatePolicy:
    """:param update_config: as "docker compose config --format=json" prints it."""
    action, flaw = failure_action(update_config)
    monitor = str(update_config.get('monitor') or '')
    is_duration = '$' not in monitor and _PART.search(monitor)
    if monitor and not is_duration:
        flaw = 'monitor is %r; write a duration such as 30s' % monitor[:40]
    return UpdatePolicy(update_config.get('order') == START_FIRST, action,
                        seconds_of(monitor) if is_duration else _MONITOR_S, flaw)


def seconds_of(duration: str) -> float:
    """Compose prints durations as Go does, such as "1m30s" and "1.5s"."""
    return sum(float(number) * _UNITS_S.get(unit, 0.0) for number, unit in _PART.findall(duration))
