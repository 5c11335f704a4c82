# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Calls a fence agent: a program of the package fence-agents, or one with the same interface.

An agent reads lines of ``name=value`` from its standard input, among them ``action``. It exits with
0 after success. For the action ``status``, 0 means on and 2 means off.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping, Sequence
from typing import Any

from ...errors import ConfigError, FenceError
from ...lib.redaction import credentials_in, redacted

TIMEOUT_S = 60.0
# failover/power/ledger.py gives an attempt up after 300 s, of which its other waits may take 140 s.
_LONGEST_S = 160
_TIMEOUT = 'agent_timeout'
_OFF = 2
_ENVIRONMENT = {'PATH': '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin',
                'HOME': '/root'}
_SECRET = re.compile('pass|secret|token|key|community|auth$|credential|pwd|cookie')
_EXAMPLE = 'Example: {agent: fence_ipmilan, ip: 192.0.2.7, username: admin, password: ...}.'

# As lib.commands.execute.
Execute = Callable[[Sequence[str], str, Mapping[str, str], float], 'tuple[int | None, str]']


def options_of(config: Mapping[str, Any]) -> dict[str, str]:
    """The variable ringfleet_fence with texts as values. :raises ConfigError: without any value."""
    found = {}
    for name, value in config.items():
        text = str(int(value) if isinstance(value, bool) else value).strip()
        if not re.fullmatch('[A-Za-z][A-Za-z0-9_-]*', str(name)):
            raise ConfigError('ringfleet_fence has an invalid name of an option', _EXAMPLE)
        if name.lower() in ('action', 'option'):
            raise ConfigError('ringfleet_fence must not set %s' % name, 'Remove it.')
        if not isinstance(value, str | int | float) or len(text.splitlines()) > 1:
            raise ConfigError('ringfleet_fence: %s must be one line of text' % name, _EXAMPLE)
        found[name] = text
    seconds = found.get(_TIMEOUT, '1')
    if not (seconds.isdecimal() and 1 <= int(seconds) <= _LONGEST_S):
        raise ConfigError('ringfleet_fence: %s must be from 1 to %d' % (_TIMEOUT, _LONGEST_S),
                          'Write the seconds as a whole number.')
    if not re.fullmatch(r'/.+|[\w.-]+', found.get('agent', '')):
        raise ConfigError('ringfleet_fence needs "agent", the name or absolute path of a program',
                          _EXAMPLE)
    return found


class Agent:
    """The agent of one host. Methods raise FenceError. Each call of the program may take
    TIMEOUT_S, or as many seconds as the option ``agent_timeout`` has.

    :param config: as for ``options_of``.
    """

    def __init__(self, config: Mapping[str, Any], execute: Execute) -> None:
        self._options = options_of(config)
        self.name = self._options.pop('agent')
        self._timeout_s = float(self._options.pop(_TIMEOUT, TIMEOUT_S))
        self._execute = execute

    def is_on(self) -> bool:
        """Whether the host has power. Changes nothing."""
        return self._call('status', _OFF) != _OFF

    def test(self) -> None:
        """Check the agent of a host that is known to be running. Changes nothing."""
        if not self.is_on():
            raise FenceError('%s reports that the running host is off' % self.name,
                             'It may control another machine.')

    def switch_off(self) -> None:
        """Cut the power, and ask whether that has worked."""
        self._call('off')
        if self.is_on():
            raise FenceError('%s reported success, but the host is still on' % self.name)

    def switch_on(self) -> None:
        """Does nothing to a host that is on."""
        self._call('on')

    def _call(self, action: str, *accepted: int) -> int:
        text = ''.join('%s=%s\n' % each for each in (*self._options.items(), ('action', action)))
        status, failure = self._execute([self.name], text, _ENVIRONMENT, self._timeout_s)
        if status is not None and status in (0, *accepted):
            return status
        secrets = [value for name, value in self._options.items() if _SECRET.search(name.lower())]
        secrets += [each for value in self._options.values() for each in credentials_in(value)]
        raise FenceError('%s (action %s) %s' % (self.name, action, redacted(failure, secrets)))
