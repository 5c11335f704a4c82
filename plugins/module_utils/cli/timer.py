# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# pylint: disable=ansible-bad-function  # run_command needs an AnsibleModule.
"""The calendar of the systemd timer that has started this process.

Timers of different hosts fire for the same time minutes apart, and with Persistent=true a host
makes up for a time at its next boot. No window covers that, but the calendar tells.
"""

from __future__ import annotations

import calendar
import os
import re
import subprocess
import time
from collections.abc import Sequence

from ..errors import JobRefused

_CGROUP = '/proc/self/cgroup'
_TIMEOUT_S = 20


def calendars() -> list[str]:
    """The values of OnCalendar. Empty if anything else may have started this process."""
    try:
        with open(_CGROUP, encoding='utf-8') as stream:
            paths = re.findall(r'(?m)^\d+:(?:name=systemd)?:(.*\.service)$', stream.read())
        if not paths:
            return []
        show = ['systemctl', '--user' if '/user@' in paths[0] else '--system', 'show',
                '--property=TriggeredBy,NRestarts,SubState,TimersCalendar,TimersMonotonic', '--']
        service = _output([*show, os.path.basename(paths[0])])
        timers = [_output([*show, each]) for each in re.findall(r'[^\s=]+\.timer\b', service)]
    except (OSError, subprocess.SubprocessError):
        # cron needs no access to systemd. The window still applies.
        return []
    # A timer keeps waiting while a person or Restart= starts its service.
    fired = ''.join(each for each in timers if 'SubState=running' in each)
    if 'NRestarts=0' not in service.split() or 'TimersMonotonic={' in fired:
        return []
    return re.findall(r'OnCalendar=(.*?) ;', fired)


def is_served(specs: Sequence[str], began_at: int) -> bool:
    """Whether no time of some calendars has passed since the start of a run.

    :param began_at: wall-clock millisecond. :raises JobRefused: systemd cannot tell.
    """
    try:
        shown = _output(['systemd-analyze', 'calendar', '--base-time=@%d' % (began_at // 1000),
                         '--', *specs])
    except (OSError, subprocess.SubprocessError) as exc:
        raise JobRefused('The job does not run, because its timer may repeat a run: '
                         '"systemd-analyze calendar --base-time" fails',
                         'Install systemd 244 or newer, or use cron.') from exc
    # Each time is followed by the same in UTC if the host has another zone.
    times = re.findall(r'(?:Next elapse|\(in UTC\)): \w+ (\S+ \S+) \S+\n(?! *\(in UTC)', shown)
    now = time.time()
    # A run from the future has had a wrong clock, and must not suppress all others.
    return bool(times) and began_at <= now * 1000 and all(
        calendar.timegm(time.strptime(each, '%Y-%m-%d %H:%M:%S')) > now for each in times)


def _output(command: Sequence[str]) -> str:
    # Timers follow the zone of the host, whatever their services set.
    environment = {name: value for name, value in os.environ.items() if name != 'TZ'}
    return subprocess.run(command, env=environment, stdin=subprocess.DEVNULL, capture_output=True,
                          encoding='utf-8', timeout=_TIMEOUT_S, check=True).stdout
