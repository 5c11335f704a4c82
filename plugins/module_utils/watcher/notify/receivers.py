# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The URLs that get messages, and the program that sends to them. No text here contains a URL."""

from __future__ import annotations

import json
import os
import re
import sys
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field

from ...errors import ConfigError
from ...lib.commands import run_program, scope
from .host_network import network_variables
from .journal import Message
from .result import Fate, SendResult

# Well above the timeouts in send.py: on a busy host, Apprise needs many seconds to start.
TIMEOUT_S = 120.0
PING = 'ringfleet_ping_url'
_MOST_URLS = 10
_PROGRAM = (sys.executable, '-m', __name__.rpartition('.')[0] + '.send')


@dataclass(frozen=True)
class Receivers:
    """The variables ringfleet_notify and ringfleet_ping_url."""

    urls: tuple[str, ...] = field(default=(), repr=False)
    ping: str = field(default='', repr=False)

    def name(self, url: str) -> str:
        """What people read instead of one of the URLs."""
        return 'URL %d of ringfleet_notify (%s)' % (self.urls.index(url) + 1, url.partition(':')[0])


def receivers_of(urls: str | Sequence[str] | None, ping: str | None) -> Receivers:
    """:param urls: a list, or one URL. :raises ConfigError: a value is no URL."""
    listed = [urls] if isinstance(urls, str) else urls or []
    found = tuple(dict.fromkeys(filter(None, (str(each).strip() for each in listed))))
    if len(found) > _MOST_URLS:
        raise ConfigError('ringfleet_notify has more than %d URLs' % _MOST_URLS)
    for number, url in enumerate(found, 1):
        if not re.match('[A-Za-z][A-Za-z0-9]{0,31}://', url):
            raise ConfigError('Entry %d of ringfleet_notify is no URL' % number,
                              'Write it like ntfys://ntfy.example.com/fleet.')
        if re.search(r'[\s,]\w+://', url):
            raise ConfigError('Entry %d of ringfleet_notify has several URLs' % number,
                              'Give each its own entry in the list.')
    ping = (ping or '').strip()
    if ping and not re.fullmatch(r'https?://[^\s/]\S*', ping, re.IGNORECASE):
        raise ConfigError('%s does not begin with http:// or https://, or has a space' % PING)
    return Receivers(found, ping)


class Courier:
    """Runs send.py. Methods block for at most TIMEOUT_S.

    :param run: as lib.commands.run_program. :param has_scope: whether systemd runs Apprise outside
        the memory limit of the watcher. :param environment: that of the watcher.
    """

    def __init__(self, run: Callable[[Sequence[str], str, Mapping[str, str], float],
                                     tuple[int | None, str]] = run_program,
                 has_scope: bool = True, environment_file: str = '/etc/environment',
                 environment: Mapping[str, str] | None = None) -> None:
        self._run_program = run
        self._scope = scope('notification of ringfleet') if has_scope else []
        self._environment_file = environment_file
        self._environment = os.environ if environment is None else environment

    def send(self, url: str, message: Message) -> SendResult:
        """Send a message."""
        return self._run(self._scope, do='send', url=url, title=message.title, body=message.body,
                         level=message.level, omitted=message.omitted)

    def ping(self, url: str) -> SendResult:
        """Call a URL with GET."""
        return self._run([], do='ping', url=url)

    def check(self, receivers: Receivers) -> None:
        """Sends nothing. :raises ConfigError: Apprise does not understand one of the URLs."""
        for url in receivers.urls:
            if failure := self._run([], do='check', url=url).reason:
                raise ConfigError('%s: %s' % (receivers.name(url), failure),
                                  'See https://github.com/caronc/apprise for the forms of URLs.')

    def _run(self, prefix: list[str], **order: object) -> SendResult:
        order['variables'] = network_variables(self._environment_file, self._environment)
        try:
            status, reason = self._run_program([*prefix, *_PROGRAM], json.dumps(order),
                                               {'LC_ALL': 'C.UTF-8'}, TIMEOUT_S)
        except OSError as exc:
            return SendResult(Fate.UNREACHABLE,
                              'the sending program cannot be started: %s' % exc.strerror)
        if status is None:
            return SendResult(Fate.UNCONFIRMED,
                              'the sending program %s. Check the load of this host' % reason)
        if status not in tuple(Fate):
            return SendResult(Fate.UNREACHABLE,
                              'the sending program exited with status %d: %s' % (status, reason))
        return SendResult(Fate(status), reason)
