# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decodes what hosts before 1.13 send only as text. No other file may read a sentence. Pure.

The patterns describe released versions, so they do not follow a change of wording. Three texts
are part of the protocol between versions. They are written here too, and must not be reworded.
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
    'the tunnel to ': 'tunnel-blocked',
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
    return found[1] if (found := _HOST.match(text) or re.match(r'if host (\S+) ', text)) else ''


def code_of_problem(text: str) -> str:
    """The code of a problem, from its text or its key; '' if it is unknown."""
    text = text[found.end():] if (found := _HOST.match(text)) else text
    return next((code for start, code in _CODES.items() if re.match(start, text)), '')


def is_timed_wait(reason: str) -> bool:
    """Whether a failover goes on by itself after this reason."""
    return reason.startswith(('its lease', 'its host has newer data', 'room is short',
                              'applications of priority'))


# A target refuses a project folder through rsync, which passes on nothing but a line of text.
# Older hosts look for these words, so all versions send them.
SAME_SOURCE = 'the project folder has the same source already'


def is_same_source(refusal: str) -> bool:
    """Whether the target of a move keeps its own checkout of the project."""
    return SAME_SOURCE in refusal


def is_outdated_move(source_note: str) -> bool:
    """Whether a move was aborted because of a change since its plan."""
    return source_note.startswith('its plan is outdated: ')


def is_uncopied_replica(reason: str) -> bool:
    """Replica.is_uncopied, which an older host drops when it writes the set."""
    return reason.startswith('is not copied to other hosts: ')


def limit(name: str, reason: str) -> str:
    """An item of Decision.limits, in the form in which all versions store it."""
    return '%s: %s' % (name, reason)


def limits_of(name: str, limits: tuple[str, ...]) -> tuple[str, ...]:
    """The items of Decision.limits that say why this application stays."""
    keys = (name, 'application %s' % name, 'workload %s' % name)
    return tuple(each for each in limits if name and each.partition(': ')[0] in keys)


def is_unknown_command(refusal: str) -> bool:
    """How versions before 1.4 refuse a command, before and after their watcher was asked."""
    return 'this key may only' in refusal or 'the request neither' in refusal


def obstacles_to_point(name: str, problems: list[str]) -> list[str]:
    """The problems that keep hosts from storing a restore point of an application."""
    signs = ('no restore point of %s ' % name, 'the data of %s could not be copied' % name,
             'keeps no restore points', 'repository of restore points')
    return [each for each in problems if any(sign in each for sign in signs)]


# Older hosts report a long move as stuck unless its note has this prefix, so all versions write it.
COPYING_DATA = 'copying data: '


def is_copying_data(source_note: str) -> bool:
    """Whether the source of a move has reported progress since its last step."""
    return source_note.startswith(COPYING_DATA)
