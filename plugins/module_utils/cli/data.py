# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The commands about data on this host that no application uses here, or whose state only a person
can judge.
"""

from __future__ import annotations

import sys
from argparse import Namespace
from typing import Any

from ..errors import FilesError, StateRefused
from ..rpc.client import Client
from .progress import ProgressDisplay
from .tables import Table, clock

Answer = tuple[Any, Any, bool]
_MEASURE_S, _DELETE_S, _START_S = 10.0, 86400.0, 30.0
_LEFTOVER = ('The stopped containers of %s are still here, with what they wrote last in: %s. '
             'Do not start them. That data is put aside when they are removed.')


def data(client: Client, _arguments: Namespace) -> Answer:
    """Show old data on this host: what applications left when they moved away, and copies of
    others.
    """
    answer = client.poll(_is_measured, 'data.info', timeout_s=_MEASURE_S)
    notes = [_LEFTOVER % (each['name'], ', '.join(each['data']))
             for each in client.call('cleanup.stopped')]
    return answer['data'], _table(answer, notes), not any(
        each['failure'] for each in answer['data'])


def delete_data(client: Client, arguments: Namespace) -> Answer:
    """Delete old data for good. COPY is its id, as "ringfleet data" shows it. Asks before."""
    found = _entry(client.poll(_is_measured, 'data.info', timeout_s=_MEASURE_S), arguments.copy)
    if found is None:
        raise FilesError(
            'There is no data with the id %s on this host' % arguments.copy,
            '"ringfleet data" shows the ids.',
        )
    arguments.say(
        '\n'.join(
            [
                'This is %s of %s%s:'
                % (
                    _bytes(found['size']) or 'data',
                    found['name'],
                    ', from %s UTC' % clock(found['at']) if found['at'] else '',
                ),
                *('  %s' % path for path in sorted(found['paths'].values())),
                *(['It is needed for %s.' % found['needed']] if found['needed'] else []),
            ]
        )
    )
    if not arguments.yes:
        confirm('Delete it for good?', arguments.progress)
    client.call('data.delete', copy=found['copy'])

    def ended(now: dict[str, Any]) -> bool:
        left = _entry(now, found['copy'])
        return left is None or not left['is_deleting']

    left = _entry(client.poll(ended, 'data.info', timeout_s=_DELETE_S), found['copy'])
    # A host that still makes standby copies may have sent a new one by now.
    failure = left['failure'] if left is not None else ''
    return found, failure or '%s is deleted.' % found['copy'], not failure


def accept_data(client: Client, arguments: Namespace) -> Answer:
    """Say that an application of this host has the right data, although it is not that of before.
    Its copies will follow. Asks before.
    """
    if not arguments.yes:
        confirm(
            'The next copies of %s replace older ones on other hosts. Is its present data right?'
            % arguments.name,
            arguments.progress,
        )
    answer = client.call('data.accept', name=arguments.name)
    return answer, 'The present data of %s counts from now on.' % answer['name'], True


def start(client: Client, arguments: Namespace) -> Answer:
    """Start an application with the data on this host while the ring does not answer, for example
    after the loss of all other hosts. Asks before.
    """
    if not arguments.yes:
        confirm(
            'If %s also runs on another host, both copies will differ. Is it down everywhere?'
            % arguments.name,
            arguments.progress,
        )
    answer = client.poll(
        lambda now: not now['waits'],
        'workload.start_alone',
        timeout_s=_START_S,
        name=arguments.name,
    )
    waits = answer['waits']
    text = 'still waits: %s' % waits if waits else 'has been started on %s' % answer['host']
    return answer, '%s %s.' % (answer['name'], text), not waits


def confirm(question: str, progress: ProgressDisplay) -> None:
    """Return only if a person says yes. :raises StateRefused: the answer is no, or nobody can be
    asked.
    """
    if not sys.stdin.isatty():
        raise StateRefused(
            'This needs an answer, and there is no terminal',
            'To do it without a question, add --yes.',
        )
    with progress.paused():
        progress.say('%s [y/N]' % question)
        reply = sys.stdin.readline()
    if reply.strip().lower() not in ('y', 'yes'):
        raise StateRefused('Nothing was changed')


def _is_measured(answer: dict[str, Any]) -> bool:
    return all(each['size'] is not None for each in answer['data'])


def _entry(answer: dict[str, Any], copy: str) -> dict[str, Any] | None:
    """The entry with this id, or the only one whose id begins so."""
    found = [each for each in answer['data'] if copy and each['copy'].startswith(copy)]
    exact = [each for each in found if each['copy'] == copy]
    return (exact or found)[0] if exact or len(found) == 1 else None


def _table(answer: dict[str, Any], notes: list[str]) -> Table | str:
    rows = [
        (
            each['copy'],
            each['name'],
            each['kind'],
            _bytes(each['size']) or 'measuring',
            clock(each['at']),
            original,
            now,
            each['needed'],
            clock(each['delete_at']),
            each['failure'] or ('being deleted' if each['is_deleting'] else ''),
        )
        for each in answer['data']
        for original, now in sorted(each['paths'].items())
    ]
    if not rows:
        return '\n'.join(notes) or 'There is no old data on %s.' % answer['host']
    return Table(
        (
            'COPY',
            'APPLICATION',
            'KIND',
            'SIZE',
            'SINCE (UTC)',
            'ORIGINAL PATH',
            'NOW',
            'NEEDED FOR',
            'DELETED AFTER (UTC)',
            'PROBLEM',
        ),
        rows,
        ('COPY', 'APPLICATION', 'KIND', 'SIZE', 'NOW', 'NEEDED FOR', 'DELETED AFTER (UTC)',
         'PROBLEM'),
        '\n'.join(['What has no date stays until you delete it: ringfleet delete-data COPY',
                   *notes]),
    )


def _bytes(size: int | None) -> str:
    if size is None:
        return ''
    for unit, shift in (('GiB', 30), ('MiB', 20), ('KiB', 10)):
        if size >= 1 << shift:
            return '%.1f %s' % (size / (1 << shift), unit)
    return '%d bytes' % size
