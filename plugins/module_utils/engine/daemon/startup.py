# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# pylint: disable=ansible-bad-function  # run_command needs an AnsibleModule.
"""Hides the stops that dockerd makes when it starts after a crash.

Without live-restore, it ends all containers that have survived. Their events equal those of
"docker stop", but are older than the first request that the daemon could have answered.
"""

from __future__ import annotations

import math
import subprocess
import time
from collections.abc import Callable, Iterable, Iterator
from functools import cache
from typing import Any

_SHOW = ('systemctl', 'show', 'docker.service', '-p', 'ActiveState,ActiveEnterTimestampMonotonic')


def ready_at() -> float:
    """The monotonic second at which dockerd told systemd that it is ready, or minus infinity."""
    try:
        shown = subprocess.run(_SHOW, capture_output=True, text=True, timeout=5, check=True).stdout
        unit = dict(line.split('=', 1) for line in shown.splitlines())
        if unit['ActiveState'] == 'activating':
            return time.monotonic()
        return int(unit['ActiveEnterTimestampMonotonic']) / 1e6
    except (OSError, subprocess.SubprocessError, LookupError, ValueError):
        # All stops then count as those of a person.
        return -math.inf


def without_cleanup(events: Iterable[Any], ask: Callable[[], float] = ready_at) -> Iterator[Any]:
    """The events of one daemon, as the Engine API sends them, without those stops."""
    ready, killed = cache(ask), set()
    for each in events:
        action, ident = each.get('Action'), (each.get('Actor') or {}).get('ID')
        # By its age, because the clock may have been set since the start of the daemon.
        at = time.monotonic() - (time.time() - each.get('timeNano', 0) / 1e9)
        if action == 'kill' and at < ready():
            killed.add(ident)
        elif action == 'start':
            killed.discard(ident)
        if ident not in killed or action not in ('kill', 'die', 'stop'):
            yield each
