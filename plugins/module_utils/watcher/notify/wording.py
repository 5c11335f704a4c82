# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The text of a message. Pure."""

from __future__ import annotations

import re

from ...cluster.detector import liveness
from ...lib.texts import listed
from ...lib.timestamps import time_of
from ...model import FAILOVER
from .batching import Batch
from .journal import Journal, Message
from .survey import UNKNOWN, Survey

_MOST_CHARACTERS, _LONGEST_LINE = 10000, 600
_FLAPPING = ' (It comes and goes. Its end is told after an hour without it.)'
# For the problems whose text has no remedy.
_REMEDIES = {
    ': %s$' % liveness.DOWN: 'Check its power and network. It rejoins by itself.',
    '[:,] %s(,|$)' % liveness.WATCHER_DOWN: 'Run "journalctl -u ringfleet-watcher" there.',
    '[:,] %s(,|$)' % liveness.NODE_DOWN: 'Run "journalctl -u ringfleet-node" there.',
    ': %s$' % liveness.UNREACHABLE: 'Check ringfleet-guard there, and its port in the firewall.',
    ': %s' % liveness.IN_MAINTENANCE: 'If it will not return, end that with "ringfleet back".',
    '^the clock of ': 'Synchronise the clocks, for example with systemd-timesyncd.',
    '^the lease of ': 'Unless that host is down, check ringfleet-watcher and ringfleet-node there.',
    '^the fleet was paused ': 'To end that: ringfleet resume',
    '^failure detection ': 'Check ringfleet-node and the load of that host.',
    '^failover is disabled|no failover is possible': 'Bring hosts back, or add one.',
    '^pending: ': 'Remove that reason. "ringfleet why" shows more.',
    '^move ': '"ringfleet moves" shows more.',
    '^%s' % UNKNOWN: 'Nothing moves or fails over meanwhile.',
}


def line(text: str) -> str:
    """A text of applications or people as one line of limited length."""
    text = ''.join(each if each.isprintable() else ' ' for each in text)
    return text if len(text) <= _LONGEST_LINE else text[:_LONGEST_LINE - 3] + '...'


def with_remedy(text: str) -> str:
    """A problem, and what to do about it."""
    remedy = next((each for pattern, each in _REMEDIES.items() if re.search(pattern, text)), '')
    return '%s. %s' % (line(text).rstrip('.'), remedy) if remedy else line(text)


def message(batch: Batch, found: Survey, journal: Journal, fleet: str, host: str,
            now: int) -> Message:
    """:param journal: with the batch noted. :param now: wall-clock milliseconds."""
    begun = {key: 'PROBLEM: ' + with_remedy(text) + _FLAPPING * journal.problems[key].is_flapping
             for key, text in batch.begun.items()}
    of_hosts = [key for key in begun if re.fullmatch(r'host \S+ down|%s' % UNKNOWN, key)]
    news = sorted(batch.news.values(), key=lambda each: (each.kind, each.name, each.at))
    # Services cut long messages, so the most important lines come first.
    lines = [*(begun[key] for key in of_hosts),
             *(text for key, text in begun.items() if key not in of_hosts),
             *('%s: %s' % ('FAILOVER' if each.kind == FAILOVER else 'RESTORE', line(each.text))
               for each in news),
             *('OVER: ' + line(text) for text in batch.ended.values())]
    shown = _limited(lines)
    body = [*map(line, found.first), *shown, *(found.last if found.risks & set(begun) else ()),
            'Seen by %s at %s. For the present state, run "ringfleet status".' % (
                host, time_of(now))]
    is_bad = set(begun) - found.risks or any(each.kind == FAILOVER for each in news)
    return Message(now, line('%s: %s' % (fleet, _title(batch, of_hosts))),
                   '\n'.join(filter(None, body)),
                   'failure' if is_bad else 'warning' if begun else 'info' if news else 'success')


def _limited(lines: list[str]) -> list[str]:
    size = 0
    for number, each in enumerate(lines):
        size += len(each) + 1
        if size > _MOST_CHARACTERS:
            return [*lines[:number], '... and %d more.' % (len(lines) - number)]
    return lines


def _title(batch: Batch, of_hosts: list[str]) -> str:
    """Has no text of applications, because services do not escape a title."""
    if UNKNOWN in of_hosts:
        return UNKNOWN
    down = [key.split()[1].rstrip(':') for key in of_hosts]
    failovers = sum(each.kind == FAILOVER for each in batch.news.values())
    counts = ((0 if down else len(batch.begun), 'new problem%s'), (failovers, 'failover%s'),
              (len(batch.news) - failovers, 'restore%s'), (len(batch.ended), 'problem%s over'))
    parts = ['%s %s down' % (listed(down), 'is' if len(down) == 1 else 'are')] if down else []
    return ', '.join(parts + ['%d %s' % (count, what % ('s' * (count > 1)))
                              for count, what in counts if count])
