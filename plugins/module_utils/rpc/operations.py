# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Requests that take long, followed to their end. The Ansible modules and the command use the same ones."""
from __future__ import annotations

import time

from ..errors import DrillRefused, MoveRefused, ProtocolError, ScaleRefused
from .envelope import INVALID_PARAMS

_ENDED = ('done', 'unhealthy', 'aborted')
# Rows follow new replicas within this time, unless their host has a problem that "ringfleet status" shows.
_ADOPTION_S = 5
# No step of a drill takes so long.
_DRILL_STEP_S = 600


def move(client, name, host, by, timeout_s, seen=lambda move: None, **more):
    """Move a workload and return the move as in move.info, when it has ended.

    :param host: the target, '' for the best one. :param seen: called with the move each time it was read.
    :param more: further parameters of move.ask.
    :raises MoveRefused: the move is refused, or has not ended in time.
    """
    ident, deadline = client.call('move.ask', name=name, target=host, by=by, **more)['id'], time.monotonic() + timeout_s

    def has_ended(answer):
        seen(answer['moves'][0])
        return answer['moves'][0]['outcome'] in _ENDED

    while ident:
        # If the target declines, the owner starts a new move to the next best host.
        result = client.poll(has_ended, 'move.info', timeout_s=max(0.0, deadline - time.monotonic()), id=ident)['moves'][0]
        ident = result['next']
    if result['outcome'] not in _ENDED:
        raise MoveRefused('Move %s of application %s is still %s after %d s: source at step %s, target at step %s (%s)' % (
            result['id'], result['name'], result['outcome'], timeout_s, result['source_step'] or 'none', result['target_step'] or 'none',
            result['target_note'] or 'no note'), 'The move continues. Follow it with "ringfleet moves", and check the watchers of both hosts.')
    return result


def drill(client, hosts, by, port=0, ended=lambda line: None):
    """Run a drill and return it as in drill.info, when it has ended.

    :param ended: called with the line of each step. :raises DrillRefused: it is refused, or its end is not known.
    """
    ident, shown = client.call('drill.start', by=by, hosts=list(hosts), port=port)['id'], 0

    def has_news(answer):
        return answer['id'] != ident or answer['outcome'] != 'running' or len(answer['lines']) > shown

    while True:
        answer = client.poll(has_news, 'drill.info', timeout_s=_DRILL_STEP_S, every_s=0.5)
        if answer['id'] != ident or not has_news(answer):
            raise DrillRefused('The result of the drill is not known', 'Run "ringfleet status".')
        for line in answer['lines'][shown:]:
            ended(line)
        shown = len(answer['lines'])
        if answer['outcome'] != 'running':
            return answer


def replicas(client, name, timeout_s, changed=lambda text: None):
    """Wait until the replicas of an application have followed its last change, or cannot. Returns the answer of replicas.info.

    :param changed: called with a text whenever there is progress. :raises ScaleRefused: that has not happened in time.
    """
    seen = None

    def has_ended(answer):
        nonlocal seen
        if answer['message'] != seen and not answer['ended']:
            seen = answer['message']
            changed(seen)
        return answer['ended']

    result = client.poll(has_ended, 'replicas.info', timeout_s=timeout_s, name=name, recent=True)
    if not result['ended']:
        raise ScaleRefused('The replicas of %s are not ready after %d s: %s' % (name, timeout_s, result['message']),
                           'The fleet goes on. Follow it with "ringfleet why %s".' % name)
    client.poll(lambda answer: answer['adopted'], 'replicas.adopted', timeout_s=_ADOPTION_S, every_s=0.1, name=name)
    return result


def outcome_of(result):
    """What a person needs to know about a move that has ended, as a sentence."""
    if result['outcome'] == 'aborted':
        return 'Application %s stays on %s: %s' % (result['name'], result['source'], result['source_note'])
    if result['outcome'] == 'unhealthy':
        return 'Application %s runs on %s now but is not healthy: %s. Check its log, or move it again.' % (
            result['name'], result['target'], result['target_note'])
    return 'Application %s runs on %s.' % (result['name'], result['target'])


def drain(client, host, timeout_s, ended=lambda status: status['ended']):
    """Wait for the drain of a host. Returns its whole drain.status, also if it has not ended in time. :param ended: called with each brief status."""
    try:
        status = client.poll(ended, 'drain.status', timeout_s=timeout_s, every_s=1.0, host=host, brief=True)
    except ProtocolError as exc:
        if exc.code != INVALID_PARAMS:
            raise
        # A host that is not upgraded yet has no brief status.
        return client.poll(ended, 'drain.status', timeout_s=timeout_s, every_s=1.0, host=host)
    return status if status['ended'] else client.call('drain.status', host=host)
