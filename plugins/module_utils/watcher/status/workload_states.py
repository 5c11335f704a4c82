# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What each workload does now, as every command and the page show it. Pure."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, NamedTuple

from ...cluster.detector.liveness import DOWN
from ...cluster.load.condition import (
    CREATED,
    EXITED,
    FINISHED,
    MISSING,
    PAUSED,
    RESTARTING,
    UNKNOWN,
)
from ...engine.health import STARTING, UNHEALTHY
from ...model import RELEASED, RUNNING, STOPPED, LoadReport

MOVING, FAILING_OVER = 'moving', 'failing over'
# From the worst to the best. IDLE: it is not meant to run.
BAD, WARN, BUSY, GOOD, IDLE = 'bad', 'warn', 'busy', 'good', 'idle'
_LOGS = ' To find out why: ringfleet logs %(name)s'
_BY_STATE = {
    RUNNING: (GOOD, 'runs on %(owner)s.'),
    STARTING: (BUSY, 'is starting on %(owner)s. Its health check has not passed yet.'),
    FINISHED: (IDLE, 'does not run: it has finished its work on %(owner)s.'),
    STOPPED: (IDLE, 'does not run: it was stopped on %(owner)s. To start it, run "docker start" '
                    'or "docker compose start" there.'),
    UNHEALTHY: (BAD, 'runs on %(owner)s, but its health check fails.' + _LOGS),
    RESTARTING: (BAD, 'keeps crashing on %(owner)s.' + _LOGS),
    EXITED: (BAD, 'should run on %(owner)s, but a container has ended.' + _LOGS),
    # The fleet itself pauses and creates containers, for a moment.
    PAUSED: (WARN, 'is paused on %(owner)s. To continue, run "docker unpause" there.'),
    CREATED: (WARN, 'should run on %(owner)s, but a container was never started. '
                    '"ringfleet status" shows what to do.'),
    MISSING: (BAD, 'does not run: Docker on %(owner)s no longer has its containers. Deploy it '
                   'again, or give it up: ringfleet release %(name)s'),
    UNKNOWN: (BAD, 'may still run on %(owner)s, but Docker there does not answer. See '
                   '"journalctl -u docker" there.'),
}
_REMOVED = ('does not run: it was removed. Deploy it again, or look for a restore point: '
            'ringfleet history %(name)s')


class Pending(NamedTuple):
    """Why a workload of a failed host has not started elsewhere."""

    reason: str
    under_way: bool
    # It goes on without a person.
    is_going_on: bool
    is_paused: bool


class Standing(NamedTuple):
    """``state``: what its host reports. ``shown_state``: the same, or what its failover does.

    ``text`` continues a sentence that begins with its name.
    """

    state: str
    shown_state: str
    tone: str
    text: str
    is_up: bool = False


def standing_of(workload: Mapping[str, Any], states: Mapping[str, str],
                report: LoadReport | None, pending: Pending | None) -> Standing:
    """:param workload: as in the answer of workload.info.

    :param states: those in the heartbeat of its owner. :param report: the last one of its owner.
    """
    reported = states.get(workload['name']) or states.get('*') or RUNNING
    state = _state(workload, reported)
    if workload['desired_state'] == RELEASED and workload['instance']:
        return Standing(state, state, IDLE, 'is no longer managed: it was released on %s, and may '
                        'still run there.' % (workload['owner'] or workload['previous']))
    if not workload['owner'] or workload['removed']:
        return Standing(state, state, IDLE, _REMOVED % workload)
    if workload['not_reporting'] or pending:
        return _without_host(workload, state, pending)
    if state == MOVING:
        has_arrived = workload['move_to'] in ('', workload['owner'])
        text = 'is arriving on %(owner)s' if has_arrived else (
            'is moving from %(owner)s to %(move_to)s')
        # The states do not change during a move.
        is_up = reported == RUNNING and report is not None and report.status == RUNNING and (
            report.health not in (STARTING, UNHEALTHY))
        return Standing(state, state, BUSY, text % workload + '. To follow it: ringfleet moves',
                        is_up)
    if workload['change'] and (report is None or state in (EXITED, MISSING, CREATED)):
        return Standing(state, STARTING if state == RUNNING else state, BUSY, 'is being deployed '
                        'on %(owner)s, and may be down until that ends.' % workload)
    if state == RUNNING and report is None:
        return Standing(state, STARTING, BUSY, 'is new on %(owner)s, which has not reported on '
                        'it yet.' % workload)
    tone, text = _BY_STATE.get(state, (WARN, 'is %s on %%(owner)s.' % state))
    return Standing(state, state, tone, text % workload, state == RUNNING)


def _state(workload: Mapping[str, Any], reported: str) -> str:
    if workload['desired_state'] != RUNNING:
        return str(workload['desired_state'])
    if not workload['owner']:
        return ''
    if workload['not_reporting']:
        return UNKNOWN
    if workload['move']:
        return MOVING
    return MISSING if workload['missing'] else reported


def _without_host(workload: Mapping[str, Any], state: str, pending: Pending | None) -> Standing:
    if state == STOPPED:
        return Standing(state, state, IDLE, 'does not run: it was stopped on %s, which is not '
                        'reporting (%s).' % (workload['owner'], workload['not_reporting'] or DOWN))
    if pending is None:
        return Standing(state, state, BAD if workload['not_reporting'] == DOWN else WARN,
                        'may still run on %(owner)s, but that host is not reporting '
                        '(%(not_reporting)s). "ringfleet status" shows what to do.' % workload)
    text = 'is down with its host %(owner)s. ' % workload
    if pending.is_going_on:
        text += 'Its failover is under way: %s.' % pending.reason
    else:
        remedy = 'Run "ringfleet unpause".' if pending.is_paused else 'Bring %(owner)s back.'
        text += 'It does not start elsewhere: %s. %s' % (pending.reason, remedy % workload)
    return Standing(state, *((FAILING_OVER, BUSY) if pending.under_way else (DOWN, BAD)), text)
