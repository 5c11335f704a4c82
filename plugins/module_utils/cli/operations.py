# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The command that lists operations, waits for one, or cancels it."""

from __future__ import annotations

from argparse import Namespace

from ..errors import OperationRefused
from ..rpc.client import Client, person
from ..rpc.history import patient
from ..rpc.operation_record import (
    CANCELLED,
    DONE,
    OPEN,
    REPLICAS,
    RESTORE,
    ROLLBACK,
    UNKNOWN,
    Operation,
)
from ..rpc.operations import naming, wait
from .data import Answer
from .progress import amount
from .tables import Table, clock

_INCOMPLETE = ('The ring or the host of the application does not answer, so operations may be '
               'missing. Name one by its id.')


def operations(client: Client, arguments: Namespace) -> Answer:
    """Show backups, restores, moves and other operations. Wait for one, or cancel it."""
    client, name = patient(client), arguments.operation
    answer = client.call('operation.info', name=name, ended=arguments.all or bool(name))
    found = [Operation.from_dict(each) for each in answer['operations']]
    note = '' if answer['is_complete'] else _INCOMPLETE
    if arguments.wait or arguments.cancel:
        return _follow(client, arguments, _chosen(found, name, note))
    if not found:
        return answer, note or ('No operation is recorded.' if arguments.all or name else
                                'No operation is under way. --all shows the last ones.'), not note
    head = ('ID', 'KIND', 'SUBJECT', 'HOST', 'BEGAN (UTC)', 'STATE', 'DETAILS')
    rows = [(each.id, each.kind, each.subject, each.host, clock(each.began_at), each.outcome,
             _details(each)) for each in found]
    return answer, Table(head, rows, (), note), not note


def _chosen(found: list[Operation], name: str, note: str) -> Operation:
    """The only open operation, otherwise the newest one, unless that could hide a failure."""
    if not name:
        raise OperationRefused('Name an operation', 'Add its id, or its application or host. '
                               '"ringfleet operations" lists them.')
    if note:
        found = [each for each in found if each.outcome in (OPEN, UNKNOWN) or each.id == name]
        if not found:
            raise OperationRefused('The last operation on %s is not known' % name, note)
    if not found:
        raise OperationRefused('No operation %s is recorded' % name,
                               '"ringfleet operations --all" lists them.')
    under_way = [each for each in found if each.is_open]
    if any(each.kind in (RESTORE, ROLLBACK) for each in under_way):
        # The update of the replicas is one of its steps.
        under_way = [each for each in under_way if each.kind != REPLICAS]
    if len(under_way) > 1:
        raise OperationRefused('Several operations work on %s' % name, _name_one(under_way))
    last = list({each.kind: each for each in reversed(found)}.values())
    if not under_way and len({each.outcome for each in last}) > 1:
        raise OperationRefused('The last operations on %s have ended differently' % name,
                               _name_one(last))
    return (under_way or found)[0]


def _name_one(found: list[Operation]) -> str:
    return 'Name one of them: %s.' % ', '.join(
        '%s (%s, %s)' % (each.id, each.kind, each.outcome) for each in found)


def _follow(client: Client, arguments: Namespace, found: Operation) -> Answer:
    if arguments.cancel:
        found = Operation.from_dict(client.call('operation.cancel', by=person(), **naming(found)))
    if found.outcome != CANCELLED:
        found = wait(client, found, arguments.progress.show)
    return found.to_dict(), found.message, found.outcome == (
        CANCELLED if arguments.cancel else DONE)


def _details(operation: Operation) -> str:
    parts = [operation.step or operation.message.replace('\n', ' '), amount(operation)]
    if operation.waits_for:
        parts.append('waiting for %s' % operation.waits_for)
    return '; '.join(filter(None, parts))
