# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The text of a message. Pure."""

from __future__ import annotations

from dataclasses import replace

from ...lib.problems import kinds
from ...lib.problems.problem import Problem
from ...lib.texts import listed
from ...lib.timestamps import time_of
from ...model import FAILOVER
from .batching import Batch
from .journal import NotifyJournal, Message
from .shortening import shortened
from .survey import FleetState

_MOST_CHARACTERS, _LONGEST_LINE = 10000, 600
_FLAPPING = ' (It comes and goes. Its end is told after an hour without it.)'


def line(text: str) -> str:
    """A text of applications or people as one line of limited length."""
    text = ''.join(each if each.isprintable() else ' ' for each in text)
    return text if len(text) <= _LONGEST_LINE else text[:_LONGEST_LINE - 3] + '...'


def with_remedy(problem: Problem) -> str:
    """A problem as one line. A long text does not push out its remedy."""
    return str(Problem(problem.kind, line(problem.text), line(problem.remedy)))


def message(batch: Batch, found: FleetState, journal: NotifyJournal, fleet: str, host: str,
            now: int) -> Message:
    """:param journal: with the batch noted. :param now: wall-clock milliseconds."""
    begun = batch.begun.values()
    news = sorted(batch.news.values(), key=lambda each: (each.kind, each.name, each.at))
    # Services cut long messages, so the most important lines come first.
    lines = [*_problem_lines(batch, found, journal),
             *('%s: %s' % ('FAILOVER' if each.kind == FAILOVER else 'RESTORE', line(each.text))
               for each in news),
             *('OVER: ' + line(text) for text in batch.ended.values())]
    has_risks = any(each.is_risk and each.application and not each.cause for each in begun)
    body = [*map(line, found.first), *lines, *(found.last if has_risks else ()),
            'Seen by %s at %s. For the present state, run "ringfleet status".' % (
                host, time_of(now))]
    is_bad = any(not each.is_risk for each in begun) or any(each.kind == FAILOVER for each in news)
    level = 'failure' if is_bad else 'warning' if begun else 'info' if news else 'success'
    text, omitted = shortened('\n'.join(filter(None, body)),
                              lambda each: len(each) <= _MOST_CHARACTERS)
    return Message(now, line('%s: %s' % (fleet, _title(batch))), text, level, omitted=omitted)


def delayed(late: Message, found: FleetState, host: str, now: int) -> Message:
    """A message that has waited. The present state replaces its last line, and begins its first,
    which is all that an SMS has.
    """
    state = list(found.first[:1])
    causes = [each for each in found.problems.values() if not each.cause]
    if any(each.kind != kinds.NOTIFICATION_FAILED for each in causes):
        state.append('Open: %s' % '; '.join(each.text for each in causes))
    elif causes:
        state = ['All is well, apart from late notifications.']
    return replace(late, title='%s (delayed)' % late.title, body='\n'.join([
        line('Now: %s Earlier, at %s:' % (' '.join(state[:1]), time_of(late.at))),
        *late.body.split('\n')[:-1],
        line('NOW, seen by %s at %s: %s' % (host, time_of(now), ' '.join(state)))]))


def _problem_lines(batch: Batch, found: FleetState, journal: NotifyJournal) -> list[str]:
    """A consequence is below its cause, even if an earlier message had the cause."""
    texts = {each.key: line(each.text) for each in found.problems.values()}
    groups: dict[str, list[str]] = {each.key: [] for each in _causes(batch)}
    for key, each in batch.begun.items():
        text = with_remedy(each) + (_FLAPPING if journal.problems[key].is_flapping else '')
        if each.key in groups:
            groups[each.key].append('PROBLEM: %s [%s]' % (text, each.kind.code))
        else:
            heading = 'STILL: %s' % texts.get(each.cause, 'an earlier problem')
            groups.setdefault(each.cause, [heading]).append('  - %s' % text)
    return [text for group in groups.values() for text in group]


def _causes(batch: Batch) -> list[Problem]:
    """The new problems that no other one explains, the most severe first."""
    return sorted((each for each in batch.begun.values() if not each.cause),
                  key=lambda each: (each.kind != kinds.HOST_DOWN,
                                    each.kind.severity != kinds.CRITICAL))


def _title(batch: Batch) -> str:
    """Has no text of applications, because services do not escape a title."""
    causes = _causes(batch)
    if any(each.kind == kinds.FLEET_UNKNOWN for each in causes):
        return 'the state of the fleet is unknown'
    down = [each.host for each in causes if each.kind == kinds.HOST_DOWN]
    failovers = sum(each.kind == FAILOVER for each in batch.news.values())
    counts = ((0 if down else len(causes), 'new problem%s'),
              (0 if causes else len(batch.begun), 'consequence%s'), (failovers, 'failover%s'),
              (len(batch.news) - failovers, 'restore%s'), (len(batch.ended), 'problem%s over'))
    parts = ['%s %s down' % (listed(down), 'is' if len(down) == 1 else 'are')] if down else []
    return ', '.join(parts + ['%d %s' % (count, what % ('s' * (count > 1)))
                              for count, what in counts if count])
