# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The command ``ringfleet status``."""

from __future__ import annotations

import time
from argparse import Namespace
from collections.abc import Iterator
from typing import Any

from ..rpc.client import Client
from . import tables

_POLL_S = 1.0
# For each host, show the reasons of this many applications that would stay down.
_SHOWN = 3


def status(client: Client, arguments: Namespace) -> tuple[dict[str, Any], str, bool]:
    """Show what is wrong, and whether the fleet can lose another host."""
    deadline, was_well = time.monotonic() + arguments.wait, False
    while True:
        answer = client.call('fleet.status', accept=arguments.accept)
        # People wait before they take a host away, so the copies must be complete.
        is_well = answer['is_well'] and not (arguments.wait and answer['under_way'])
        # Twice, because a watcher needs a moment to notice a deployment with plain Docker.
        if is_well and was_well or time.monotonic() >= deadline:
            break
        was_well = is_well
        time.sleep(_POLL_S)
    lines = [answer['headline'], answer['summary'], *_lines(answer),
             *('NOT UP: %s' % each for each in answer['not_up']), answer['remedy'],
             *('UNDER WAY: %s' % each['text'] for each in answer.get('under_way', ())),
             *('NOTE: %s' % each for each in answer.get('remarks', ())),
             tables.costs(answer.get('costs', ())),
             tables.dependencies(answer.get('dependencies', {})),
             answer.get('drill', {}).get('summary'), _seen_by(answer)]
    return answer, '\n'.join(filter(None, lines)), is_well


def _lines(answer: dict[str, Any]) -> Iterator[str]:
    if not answer['problem_details']:
        return
    # The command starts faster without its dataclass.
    from ..lib.problems.problem import Problem
    problems = [Problem.from_dict(each) for each in answer['problem_details']]
    alike: dict[tuple[str, str, str], list[str]] = {}
    for each in problems:
        if each.is_risk and each.application:
            alike.setdefault((each.kind.code, each.host, each.cause), []).append(each.application)
    for each in problems:
        more, text = alike.get((each.kind.code, each.host, each.cause), [])[_SHOWN:], str(each)
        if len(more) > 1 and each.application in more:
            if each.application != more[0]:
                continue
            text = 'if host %s is lost, %d more applications stay down: %s' % (
                each.host, len(more), ', '.join(more))
        yield '  - %s' % text if each.cause else 'PROBLEM: %s [%s]' % (text, each.kind.code)


def _seen_by(answer: dict[str, Any]) -> str:
    count, here = answer.get('applications'), answer['message']
    if count is not None:
        here = '%d application%s here' % (count, '' if count == 1 else 's')
    return 'Seen by %s, version %s: %s' % (answer['host'], answer['version'], here)
