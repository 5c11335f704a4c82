# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""State and health of a container, read from the engine's inspect."""
from __future__ import annotations

from dataclasses import dataclass

from ..lib.redaction import without_options
from .labels import ALWAYS, UNLESS_STOPPED
from .layer import ns_of

NONE = 'none'
STARTING = 'starting'
HEALTHY = 'healthy'
UNHEALTHY = 'unhealthy'
# Docker's default for the number of checks that must fail in a row.
_RETRIES = 3


@dataclass(frozen=True)
class Health:
    """``status``: Docker's state (running, exited ...). ``check``: result of the health check; ``none`` without one, or if the container has ended.

    ``oom_killed``: whether the last run ended because memory ran out. ``memory_limit``: in bytes, 0 for no limit. ``policy``: name of its restart policy.
    """
    status: str
    check: str
    restarts: int
    pid: int
    started: str
    exit_code: int
    oom_killed: bool = False
    memory_limit: int = 0
    policy: str = ''


def health_of(inspected):
    """Health of an inspected container."""
    state = inspected.get('State') or {}
    return Health(state.get('Status', ''), _check_of(inspected),
                  int(inspected.get('RestartCount') or 0), int(state.get('Pid') or 0), state.get('StartedAt', ''),
                  int(state.get('ExitCode') or 0), bool(state.get('OOMKilled')),
                  int((inspected.get('HostConfig') or {}).get('Memory') or 0),
                  ((inspected.get('HostConfig') or {}).get('RestartPolicy') or {}).get('Name') or '')


def _check_of(inspected):
    """Docker also reports "unhealthy" whenever it ends its checks: after a stop, and from a pause until the next check passes."""
    state = inspected.get('State') or {}
    health = state.get('Health') or {}
    if health.get('Status') != UNHEALTHY:
        return health.get('Status') or NONE
    if state.get('Status') not in ('running', 'paused'):
        return NONE
    retries = ((inspected.get('Config') or {}).get('Healthcheck') or {}).get('Retries') or _RETRIES
    if health.get('FailingStreak', retries) >= retries:
        return UNHEALTHY
    # The log also has checks of earlier runs.
    has_passed = any(not each['ExitCode'] and ns_of(each['Start']) >= ns_of(state['StartedAt']) for each in health.get('Log') or ())
    return HEALTHY if has_passed else STARTING


def has_check(inspected):
    """Whether the container has a health check. The test ``NONE`` disables the check of its image."""
    test = ((inspected.get('Config') or {}).get('Healthcheck') or {}).get('Test') or []
    return bool(test) and test[0] != 'NONE'


def grace_s(inspected):
    """Seconds until the health check has its first result at the latest: start period, one interval and one timeout."""
    check = (inspected.get('Config') or {}).get('Healthcheck') or {}
    if not has_check(inspected):
        return 0
    # Docker's defaults: 30 s for the interval and for the timeout.
    return int(((check.get('StartPeriod') or 0) + (check.get('Interval') or 30e9) + (check.get('Timeout') or 30e9)) / 1e9)


def failed_start(inspected):
    """The engine's error if it failed to start a container that its restart policy wants running, otherwise ''.

    Docker does not retry such a start, for example when a port or a network is not available yet at boot.
    """
    state, policy = inspected.get('State') or {}, (inspected.get('HostConfig') or {}).get('RestartPolicy') or {}
    wanted = policy.get('Name') in (ALWAYS, UNLESS_STOPPED) and state.get('Status') in ('created', 'exited')
    return without_options(state.get('Error') or '') if wanted else ''
