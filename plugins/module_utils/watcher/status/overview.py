# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The headline, the colour and the totals of the fleet, from the states of its workloads. Pure."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any, NamedTuple

from ...cluster.detector import liveness
from ...cluster.host_states import LEAVING, LEFT
from ...lib.problems import kinds
from ...lib.problems.problem import Problem
from ...lib.texts import listed
from ...names import application_of
from .workload_states import BAD, BUSY, GOOD, IDLE, WARN

# A host as in host.info, a workload as in workload.info, and so on.
Answer = Mapping[str, Any]
_MOST = 3


class Overview(NamedTuple):
    """``is_well``: nothing needs a person. Work may be under way.

    ``not_up``: sentences about the applications in trouble that no problem names yet.
    """

    headline: str
    tone: str = BAD
    is_well: bool = False
    not_up: tuple[str, ...] = ()


def overview(hosts: Sequence[Answer], workloads: Sequence[Answer], pending: Sequence[Answer],
             problems: Sequence[Problem], has_drill_failed: bool) -> Overview:
    """:param pending: as in fleet.info. :param problems: with the work under way."""
    members = [each for each in hosts if each['state'] != LEFT]
    down = [each['host'] for each in members if each['liveness']['status'] == liveness.DOWN]
    wanted = [each for each in workloads if each['tone'] != IDLE]
    troubled = [each for each in wanted if each['tone'] == BAD]
    present = [each for each in problems if not each.is_under_way]
    if down or troubled or any(each.kind.severity == kinds.CRITICAL for each in present):
        tone = BAD
    elif present or has_drill_failed or any(each['tone'] == WARN for each in wanted):
        tone = WARN
    else:
        tone = BUSY if problems or any(each['tone'] != GOOD for each in wanted) else GOOD
    headline = ' '.join([*_failures(down, wanted, pending), *_absences(members, down, wanted)])
    headline = headline or _problems(present) or _not_up(wanted)
    if not headline and has_drill_failed:
        headline = 'No problems, but the last drill has failed.'
    elif not headline and tone != GOOD:
        headline = 'No problems, but work is under way.'
    count = _applications(each for each in workloads if each['owner'])
    named = {each.application for each in present if not each.is_risk}
    return Overview(
        headline or 'All is well: %d application%s on %d hosts.' % (
            count, '' if count == 1 else 's', len(members)),
        tone, not present and not troubled,
        tuple('%(name)s %(text)s' % each for each in troubled if each['name'] not in named))


def totals(hosts: Sequence[Answer], workloads: Sequence[Answer],
           copies: Sequence[Answer]) -> dict[str, tuple[int, int]]:
    """{what is counted: (how many are well, out of how many)}."""
    members = [each for each in hosts if each['state'] != LEFT]
    wanted = [each for each in workloads if each['tone'] != IDLE]
    with_data = {each['name'] for each in copies} | {
        each['name'] for each in workloads if each['owner'] and each['has_data']}
    return {
        'hosts': (sum(each['liveness']['status'] == liveness.ALIVE for each in members),
                  len(members)),
        'applications': (_applications(each for each in wanted if each['is_up']),
                         _applications(wanted)),
        'copied': (len({each['name'] for each in copies if each['usable']}), len(with_data))}


def _applications(workloads: Iterable[Answer]) -> int:
    return len({application_of(each['name']) for each in workloads})


def _names(workloads: Iterable[Answer]) -> str:
    return str(listed([each['name'] for each in workloads]))


def _are(hosts: Sequence[str]) -> str:
    return '%s %s' % (listed(hosts), 'is' if len(hosts) == 1 else 'are')


def _failures(down: Sequence[str], wanted: Sequence[Answer],
              pending: Sequence[Answer]) -> Iterator[str]:
    """The hosts that are down, and what becomes of their applications."""
    reasons = {each['name']: each['reason'] for each in pending}
    missing = [each for each in wanted if not each['is_up']]
    if not down and not any(each['name'] in reasons for each in missing):
        return
    if down:
        yield '%s down.' % _are(down)
    groups: dict[str, list[Answer]] = {'Now': [], 'Soon': [], 'Other': []}
    waiting: dict[str, list[Answer]] = {}
    for each in missing:
        if each['tone'] == BUSY:
            groups['Now'].append(each)
        elif each['name'] in reasons:
            waiting.setdefault(reasons[each['name']], []).append(each)
        else:
            groups['Soon' if each['owner'] in down else 'Other'].append(each)
    yield from ('%s starting on other hosts: %s.' % (when, _names(groups[when]))
                for when in ('Now', 'Soon') if groups[when])
    if waiting:
        alike = list(waiting.items())
        rest = [each for _reason, its in alike[_MOST:] for each in its]
        yield 'Still down: %s.' % '; '.join(filter(None, (
            *('%s (%s)' % (_names(its), reason) for reason, its in alike[:_MOST]), _names(rest))))
    if groups['Other']:
        yield _not_up(groups['Other'])
    if not missing:
        yield 'All applications run on the other hosts.'


def _absences(members: Sequence[Answer], down: Sequence[str],
              wanted: Sequence[Answer]) -> Iterator[str]:
    for host in members:
        name = host['host']
        its = [each for each in wanted if each['owner'] == name]
        if its and host['liveness']['status'] == liveness.IN_MAINTENANCE and (
                host['heartbeat']['silent']):
            yield ('%s is in maintenance and does not report. No failover until that ends: %s. If '
                   'it is off and will not return, run "ringfleet back %s".'
                   % (name, _names(its), name))
    leaving = [each['host'] for each in members
               if each['state'] == LEAVING and each['host'] not in down]
    if leaving:
        yield '%s being drained.' % _are(leaving)


def _problems(present: Sequence[Problem]) -> str:
    causes = sorted((each for each in present if not each.cause),
                    key=lambda each: each.kind.severity != kinds.CRITICAL)
    subjects: dict[str, dict[str, None]] = {}
    for each in causes:
        subjects.setdefault(each.kind.code, {})[each.application or each.host] = None
    named = ['%s (%s)' % (code, names) if (names := listed(list(filter(None, its)), _MOST))
             else code for code, its in subjects.items()]
    return '%d problem%s: %s.' % (len(causes), '' if len(causes) == 1 else 's', ', '.join(
        named[:_MOST] + ['and others'] * (len(named) > _MOST))) if causes else ''


def _not_up(wanted: Sequence[Answer]) -> str:
    named = ['%(name)s (%(shown_state)s)' % each for each in wanted if each['tone'] in (BAD, WARN)]
    return 'Not up: %s.' % listed(named) if named else ''
