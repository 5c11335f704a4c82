# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Problems in a heartbeat. Texts and fields travel apart."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from typing import Any

from . import kinds
from .problem import Problem

# Every host reads the heartbeats of all hosts every 2 s, so they must stay small.
MOST_TEXTS = 12
MOST_CHARACTERS = 300
_MOST_UNDER_WAY = 4
_LONGEST_REMEDY = 180
# Before an upgrade, the filter cut_clients must find a closed tunnel in heartbeats without fields.
_TUNNEL = 'the tunnel to '
_SENT = ('code', 'severity', 'application', 'subject', 'peers')


def encoded(problems: Iterable[Problem]) -> tuple[tuple[str, ...], tuple[dict[str, Any], ...]]:
    """HostLoad.problems and HostLoad.problem_fields: the most severe problems, shortened."""
    found = sorted((each for each in problems if not each.is_under_way),
                   key=lambda each: kinds.SEVERITIES.index(each.kind.severity))
    if len(found) > MOST_TEXTS:
        text = '%d more problems: run "ringfleet status" on this host' % (
            len(found) - MOST_TEXTS + 1)
        found[MOST_TEXTS - 1:] = [Problem(kinds.MORE_PROBLEMS, text)]
    found = [_shortened(each) for each in found]
    return tuple(map(str, found)), tuple(map(_fields, found))


def work_under_way(problems: Iterable[Problem]) -> tuple[dict[str, Any], ...]:
    """HostLoad.under_way, for Problem.from_dict."""
    found = [_shortened(each) for each in problems if each.is_under_way][:_MOST_UNDER_WAY]
    return tuple(dict(_fields(each), text=each.text) for each in found)


def decoded(texts: Sequence[str], fields: Sequence[Mapping[str, Any]]) -> list[Problem]:
    """The opposite of ``encoded``. The last heartbeat of a host may have no fields."""
    if len(fields) != len(texts):
        return [Problem(kinds.TUNNEL_BLOCKED if text.startswith(_TUNNEL) else kinds.UNCLASSIFIED,
                        text) for text in texts]
    return [_problem(text, fields[number]) for number, text in enumerate(texts)]


def _fields(problem: Problem) -> dict[str, Any]:
    found = {name: value for name, value in problem.to_dict().items() if value and name in _SENT}
    return dict(found, remedy_length=len(problem.remedy))


def _problem(text: str, fields: Mapping[str, Any]) -> Problem:
    length, remedy = fields['remedy_length'], ''
    if length:
        text, remedy = text[:-length - len('. ')], text[-length:]
    return Problem.from_dict({**fields, 'text': text, 'remedy': remedy})


def _shortened(problem: Problem) -> Problem:
    if len(str(problem)) <= MOST_CHARACTERS:
        return problem
    # Half a command is worse than none.
    remedy = problem.remedy
    if len(remedy) > _LONGEST_REMEDY:
        remedy = 'For the remedy, run "ringfleet status" on that host'
    text, room = problem.text, MOST_CHARACTERS - (len(remedy) + len('. ') if remedy else 0)
    return replace(problem, text=text if len(text) <= room else text[:room - 5] + '[...]',
                   remedy=remedy)
