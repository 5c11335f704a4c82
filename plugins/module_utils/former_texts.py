# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decodes what hosts before 1.13 send only as text. No other file may read a sentence. Pure.

The patterns describe released versions, so they do not follow a change of wording.
"""

from __future__ import annotations

import re

_HOST = re.compile(r'host ([^\s:]+): ')
_CLAUSE_END = re.compile(r'[:.;] | \(')
_FIGURE = re.compile(
    r'(?<![\w.@:/-])(?<!port )\d+([-:.]\d+)*( ?(m?s|min|h|days?|%|[KMGT]i?B|bytes))?(?![\w/-])')
_FAMILY = re.compile('|'.join((
    r'((?:container \S+ of )?application \S+) (?:has been|has crashed|has not run|was created) ',
    r'(pending: \S+) ', r'(Docker has not answered)', r'restore point \S+ (of \S+ has failed)',
    r'(if host \S+ is lost), \d+ more', r'if .* is lost, (no failover is possible)',
    r'(failover is disabled)')))
_OF_THE_SENDER = re.compile(r'(URL \d+ of ringfleet_notify|ringfleet_ping_url) cannot be reached')
# By the beginning of a text or of its key. No decision depends on the other kinds.
_CODES = {
    'down$': 'host-down', 'watcher down': 'watcher-down', 'ring node down': 'ring-node-down',
    'unreachable': 'guard-unreachable', 'in maintenance': 'host-in-maintenance',
    'not judged': 'host-not-judged', 'Docker has not answered': 'docker-silent',
    'the tunnel to the other hosts': 'tunnel-failed', 'ringfleet_ping_url': 'ping-failed',
    r'\d+ more problems': 'more-problems', 'if ': 'failover-impossible',
    'no failover': 'no-tolerance'}


def key_of_problem(text: str) -> str:
    """The key under which those hosts tell a problem: its first clauses, without figures."""
    host = found.group() if (found := _HOST.match(text)) else ''
    if found := _OF_THE_SENDER.match(text, len(host)):
        return found.group()
    if found := _FAMILY.match(text, len(host)):
        return host + found[found.lastindex or 0]
    words: list[str] = []
    for clause in _CLAUSE_END.split(text[len(host):][:250]):
        words += _FIGURE.sub('N', clause).split()
        if len(words) >= 3:
            break
    return host + ' '.join(words)


def host_of_problem(text: str) -> str:
    """The host that a problem or its key begins with, or ''."""
    return found[1] if (found := _HOST.match(text)) else ''


def code_of_problem(text: str) -> str:
    """The code of a problem, from its text or its key."""
    text = text[found.end():] if (found := _HOST.match(text)) else text
    return next((code for start, code in _CODES.items() if re.match(start, text)), 'unclassified')


def is_timed_wait(reason: str) -> bool:
    """Whether a failover goes on by itself after this reason."""
    return reason.startswith(('its lease', 'its host has newer data', 'room is short',
                              'applications of priority'))
