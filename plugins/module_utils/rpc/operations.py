# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Requests that take long, followed to their end. The Ansible modules and the command use the same ones."""
from __future__ import annotations

import contextlib
import math
import time

from ..errors import DrillRefused, EngineError, MoveRefused, ScaleRefused, StoreUnavailable, WatcherUnavailable
from .operation_record import DRILL, MOVE, UNKNOWN, Operation, of_replicas

_ENDED = ('done', 'unhealthy', 'aborted')
# Rows follow new replicas within this time, unless their host has a problem that "ringfleet status" shows.
_ADOPTION_S = 5
# No drill takes so long.
_DRILL_S = 6 * 3600
# For a host that restarts its watcher, or reboots.
_SILENT_S = 300.0


def naming(operation):
    """The parameters by which operation.get and operation.cancel find an Operation."""
    return {'ident': operation.id, 'kind': operation.kind, 'subject': operation.subject, 'host': operation.host}


def wait(client, operation, show=bool, timeout_s=math.inf):
    """Wait for an Operation of any kind, and return it. It is still open only after ``timeout_s``.

    :param show: called with the Operation each time it was read.
    :raises WatcherUnavailable, StoreUnavailable: the watcher of this host or the ring has not answered for minutes.
    """
    def has_ended(answer):
        found = Operation.from_dict(answer)
        show(found)
        return not found.is_open

    show(operation)
    try:
        return Operation.from_dict(client.poll(has_ended, 'operation.get', timeout_s=timeout_s, every_s=0.3 if operation.kind == MOVE else 0.5,
                                               patience_s=_SILENT_S, **naming(operation)))
    except EngineError:
        return operation.lost()


def move(client, name, host, by, timeout_s, show=None, **more):
    """Move a workload and return the move as in move.info, when it has ended.

    :param host: the target, '' for the best one. :param show: as for ``wait``.
    :param more: further parameters of move.ask.
    :raises MoveRefused: the move is refused, or has not ended in time.
    """
    ident, deadline = client.call('move.ask', name=name, target=host, by=by, **more)['id'], time.monotonic() + timeout_s
    if show:
        with contextlib.suppress(StoreUnavailable, WatcherUnavailable):
            found = wait(client, Operation(ident, MOVE, name), show, timeout_s)
            if found.outcome == UNKNOWN:
                raise MoveRefused(found.message)

    def has_ended(answer):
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


def drill(client, hosts, by, port=0, ended=lambda line: None, show=bool):
    """Run a drill and return it as in drill.info, when it has ended.

    :param ended: called with the line of each step. :raises DrillRefused: it is refused, or its end is not known.
    """
    begun, lines = Operation(client.call('drill.start', by=by, hosts=list(hosts), port=port)['id'], DRILL), []

    def has_ended(answer):
        if answer['id'] != begun.id:
            raise DrillRefused('The result of the drill is not known', 'Run "ringfleet operations --all".')
        for line in answer['lines'][len(lines):]:
            lines.append(line)
            ended(line)
        return answer['outcome'] != 'running'

    def seen(operation):
        with contextlib.suppress(StoreUnavailable, WatcherUnavailable):
            has_ended(client.call('drill.info'))
        show(operation)

    found = wait(client, begun, seen)
    answer = client.poll(has_ended, 'drill.info', timeout_s=_DRILL_S, every_s=0.5, patience_s=_SILENT_S)
    # Only the operation knows what has interrupted it.
    return dict(answer, summary=found.message) if found.message and answer['outcome'] == 'interrupted' else answer


def replicas(client, name, timeout_s, changed=lambda text: None, show=bool):
    """Wait until the replicas of an application have followed its last change, or cannot. Returns the answer of replicas.info.

    :param changed: called with a text whenever there is progress. :raises ScaleRefused: that has not happened in time.
    """
    seen = None

    def has_ended(answer):
        nonlocal seen
        show(of_replicas(answer))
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


def drain(client, host, timeout_s, ended=lambda status: status['ended']):
    """Wait for the drain of a host. Returns its whole drain.status, also if it has not ended in time. :param ended: called with each brief status."""
    status = client.poll(ended, 'drain.status', timeout_s=timeout_s, every_s=1.0, host=host, brief=True)
    return status if status['ended'] else client.call('drain.status', host=host)
