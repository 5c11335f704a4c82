# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The problems of "ringfleet status", under keys that are the same on every host."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass
from typing import Any

from ...cluster.detector import liveness
from ...cluster.scheduler.cooldown import DOWN
from ...errors import RingfleetError
from ...failover.pending import PendingWorkloads
from ...lib.observability.own_problems import MOST_TEXTS
from ...lib.texts import listed
from ...rpc.registry import Registry
from ..status.problems import AskedOnce, examine
from .receivers import PING

UNKNOWN = 'the state of the fleet is unknown'
_HOST = re.compile(r'host [^\s:]+: ')
_CLAUSE_END = re.compile(r'[:.;] | \(')
# Not the digits in names such as h2, web-2 or shop:42. Ports are part of a problem's identity.
_FIGURE = re.compile(
    r'(?<![\w.@:/-])(?<!port )\d+([-:.]\d+)*( ?(m?s|min|h|days?|%|[KMGT]i?B|bytes))?(?![\w/-])')
# One fault has several texts in these families. The group is its key.
_FAMILY = re.compile('|'.join((
    r'((?:container \S+ of )?application \S+) (?:has been|has crashed|has not run|was created) ',
    r'(pending: \S+) ', r'(Docker has not answered)', r'restore point \S+ (of \S+ has failed)',
    r'(if host \S+ is lost), \d+ more', r'if .* is lost, (no failover is possible)',
    r'(failover is disabled)')))
# Whichever host is the sender reports these.
_OF_THE_SENDER = re.compile(r'(URL \d+ of ringfleet_notify|%s) cannot be reached' % PING)
_LIVENESS = re.compile(r'host \S+ (%s)' % '|'.join((
    liveness.DOWN, liveness.WATCHER_DOWN, liveness.NODE_DOWN, liveness.UNREACHABLE,
    liveness.IN_MAINTENANCE, liveness.UNJUDGED)))
# A new watcher needs some minutes to find the problems of its host again.
_YOUNG_S = 180.0


@dataclass(frozen=True)
class Survey:
    """``problems``: {key: text}. ``risks``: the keys of those that only a further loss would cause.

    ``unseen``: the beginnings of keys whose problems may last although they are missing.
    ``heard``: those of the hosts whose heartbeats arrive.
    ``is_changing``: failovers go on by themselves. ``first`` and ``last``: lines of ``status``.
    """

    problems: Mapping[str, str]
    risks: frozenset[str] = frozenset()
    unseen: tuple[str, ...] = ()
    heard: tuple[str, ...] = ()
    is_changing: bool = False
    first: tuple[str, ...] = ()
    last: tuple[str, ...] = ()

    def hides(self, key: str) -> bool:
        """Whether a problem that is missing may still last."""
        is_back = key.startswith(self.heard) and _LIVENESS.match(key)
        return key.startswith(self.unseen) and not is_back


def key_of(text: str) -> str:
    """A problem's host and its first clauses, without figures. What follows them changes often."""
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


def survey(api: Registry, uptime_s: Callable[[str], float], unanswered: list[str]) -> Survey:
    """What is wrong now.

    :param uptime_s: of the watcher of a host. :param unanswered: hosts whose guards do not answer.
    """
    once = AskedOnce(api)
    try:
        status = examine(once, is_for_all=True)
    except RingfleetError as exc:
        return _blind(api.call('watcher.status'), [str(exc)], unanswered)
    if status['failures']:
        return _blind(status, status['failures'].values(), unanswered)
    hosts = [each for each in once.call('host.info')['hosts'] if each['state'] != 'left']
    unseen = ['host %s: ' % each['host'] for each in hosts
              if uptime_s(each['host']) < _YOUNG_S or not _reports_all(each)]
    if not once.call('failover.plan', accept=[])['armed']:
        unseen += ['if ', 'no failover']
    moves = once.call('move.info', open=True)['moves']
    is_changing = any(each['trigger'] == DOWN for each in moves) or any(
        each['under_way'] or PendingWorkloads.is_temporary(each['reason'])
        for each in once.call('fleet.info')['failover']['pending'])
    return Survey(
        _by_key(status['problems']), frozenset(map(key_of, status['risks'])), tuple(unseen),
        tuple('host %s: ' % each['host'] for each in hosts if not each['heartbeat']['silent']),
        is_changing, (status['headline'], status['summary']), (status['remedy'],))


def _reports_all(host: Mapping[str, Any]) -> bool:
    if host['heartbeat']['silent'] or not host['load']:
        return False
    problems = host['load']['problems']
    return len(problems) < MOST_TEXTS and not any(
        each.startswith('Docker has not answered') for each in problems)


def _blind(watcher: Mapping[str, Any], errors: Iterable[str], unanswered: list[str]) -> Survey:
    """Without the ring, dozens of tasks fail. That is one problem."""
    silent = ' No answer from %s.' % listed(unanswered) if unanswered else ''
    causes = {key_of(each): each for each in sorted(errors)}
    return Survey({
        UNKNOWN: '%s.%s On %s: %s' % (UNKNOWN, silent, watcher['host'],
                                      ' '.join(list(causes.values())[:2])),
        **_by_key('host %s: %s' % (watcher['host'], each) for each in watcher['own_problems']
                  if not each.startswith('watcher task '))}, unseen=('',))


def _by_key(texts: Iterable[str]) -> dict[str, str]:
    found: dict[str, list[str]] = {}
    for text in dict.fromkeys(texts):
        found.setdefault(key_of(text), []).append(text)
    return {key: '; '.join(each) for key, each in found.items()}
