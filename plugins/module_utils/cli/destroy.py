# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The command "ringfleet destroy"."""

from __future__ import annotations

import sys
import time
from argparse import Namespace
from collections.abc import Callable
from typing import Any

from ..errors import Conflict, StateRefused, UnknownWorkload
from ..rpc.client import Client, person
from ..rpc.history import patient
from . import act
from .data import Answer

# A host may get a point from another one, or find its repository busy.
_ROUNDS, _REST_S = 6, 5.0
_LISTED_S, _DELETED_S = 120.0, 86400.0
Listing = dict[str, Any]


def destroy(client: Client, arguments: Namespace) -> Answer:
    """Delete an application for good, with its data, copies and restore points on all hosts. Lists
    them, and asks for its name.
    """
    client, name = patient(client), arguments.name
    copies = client.call('staging.info')['copies']
    if copy := next((each for each in copies if each['name'] == name), None):
        return _destroy_copy(client, arguments, copy)
    if own := [each['name'] for each in copies if each['original'] == name]:
        raise StateRefused('Nothing was deleted: %s has the copy %s' % (name, own[0]),
                           'Run "ringfleet destroy %s" first.' % own[0])
    found = _listing(client, name, lambda now: now['is_pending'], _LISTED_S)
    if found['is_pending']:
        raise StateRefused('The hosts are still listing or storing its points', 'Try again soon.')
    if arguments.outside and found['is_shared'] and found['has_outside']:
        raise StateRefused(
            'The points outside may belong to another fleet, such as the one of which this is a '
            'trial', 'Leave out --outside. "restic snapshots --tag name=%s" lists them.' % name)
    if not (found['is_known'] or _doomed(found, True) or _failures(found)):
        raise UnknownWorkload('\n'.join([
            'The fleet has nothing of %s that it may delete' % name,
            *_section('This stays:', _staying(found, True))]))
    text = '\n'.join([*_section('This deletes:', _doomed(found, arguments.outside)),
                      *_section('This stays:', _staying(found, arguments.outside))])
    if arguments.dry_run:
        return found, text, True
    arguments.say(text)
    _confirm(arguments)
    # The question may have waited for long.
    if _unchanged(client, name, found)['is_managed']:
        _outcomes, message, is_released = act.release(client, arguments)
        if not is_released:
            raise StateRefused('Nothing was deleted. %s' % message)
        _unchanged(client, name, found)
    found = _delete(client, name, found, arguments.outside)
    if left := [*_doomed(dict(found, jobs=[]), arguments.outside), *_failures(found)]:
        return found, '\n'.join([*_section('This could not be deleted:', left),
                                 'Remove the cause, and run the command again.']), False
    try:
        client.call('destroy.forget', name=name, by=person())
    except Conflict:
        # Its last host has just noted that the containers are gone.
        client.call('destroy.forget', name=name, by=person())
    return found, '\n'.join([
        '%s is destroyed.' % name, *_section('This stays:', _staying(found, False))]), True


def _destroy_copy(client: Client, arguments: Namespace, copy: Listing) -> Answer:
    text = 'This deletes %(name)s on %(host)s, a copy of %(original)s, with its data.' % copy
    if arguments.dry_run:
        return copy, text, True
    arguments.say(text)
    _confirm(arguments)
    patient(client, _LISTED_S).call('staging.remove', host=copy['host'], name=copy['name'])
    return copy, '%(name)s is destroyed.' % copy, True


def _unchanged(client: Client, name: str, shown: Listing) -> Listing:
    """The Listing now. :raises StateRefused: it has something that the question has not named."""
    found: Listing = client.call('destroy.list', name=name)
    if new := sorted(_own(found).keys() - _own(shown).keys()):
        raise StateRefused('Nothing was deleted, because %s has changed meanwhile: %s has %s' % (
            name, *new[0]), 'Run the command again.')
    return found


def _delete(client: Client, name: str, shown: Listing, outside: bool) -> Listing:
    confirmed = {host: [each['what'] for each in one['items'] if not each['stays']]
                 for host, one in shown['hosts'].items()}

    def after(**params: bool) -> Listing:
        client.call('destroy.delete', name=name, confirmed=confirmed, **params)
        return _as_shown(shown, _listing(client, name, _is_busy, _DELETED_S))

    for _round in range(_ROUNDS):
        if not (_left(found := after()) or _failures(found)):
            break
        time.sleep(_REST_S)
    if outside and not (_left(found) or _failures(found)):
        _listing(client, name, lambda now: any(
            each['is_sending'] for each in now['hosts'].values()), _LISTED_S)
        return after(outside=True) if found['has_outside'] else found
    return found


def _is_busy(found: Listing) -> bool:
    return bool(found['is_pending']) or any(each['is_busy'] for each in found['hosts'].values())


def _own(found: Listing) -> dict[tuple[str, str], dict[str, Any]]:
    """{(host, what): its item}, without copies."""
    return {(host, each['what']): each for host, one in found['hosts'].items()
            for each in one['items'] if not each['is_copy']}


def _as_shown(shown: Listing, found: Listing) -> Listing:
    """The reason for which something stays may vanish with the files that are deleted."""
    before = _own(shown)
    for key, each in _own(found).items():
        each['stays'] = each['stays'] or before.get(key, each)['stays']
    return found


def _listing(client: Client, name: str, is_early: Callable[[Listing], object],
             timeout_s: float) -> Listing:
    return dict(client.poll(lambda now: not is_early(now), 'destroy.list', timeout_s=timeout_s,
                            every_s=1.0, name=name))


def _confirm(arguments: Namespace) -> None:
    typed = arguments.confirm
    if not typed:
        if not sys.stdin.isatty():
            raise StateRefused('This needs an answer, and there is no terminal',
                               'To do it without a question, add --confirm %s.' % arguments.name)
        with arguments.progress.paused():
            arguments.say('This cannot be undone. Type the name of the application:')
            typed = sys.stdin.readline().strip()
    if typed != arguments.name:
        raise StateRefused('Nothing was deleted, because the name does not match')


def _left(found: Listing) -> list[str]:
    return ['%s: %s' % (host, each['what']) for host, one in sorted(found['hosts'].items())
            for each in one['items'] if not each['stays']]


def _failures(found: Listing) -> list[str]:
    return ['%s: %s' % (host, each) for host, one in sorted(found['hosts'].items())
            for each in one['failures']]


def _doomed(found: Listing, outside: bool) -> list[str]:
    return [*_left(found), *('job %s' % each for each in found['jobs']),
            *_outside(found) * outside]


def _staying(found: Listing, outside: bool) -> list[str]:
    why = 'because another fleet may need them' if found['is_shared'] else (
        'unless you add --outside')
    return [*('%s: %s, because %s' % (host, each['what'], each['stays'])
              for host, one in sorted(found['hosts'].items()) for each in one['items']
              if each['stays']),
            *('%s: whatever it had, because it has left the fleet' % each
              for each in found['former_hosts'] if found['is_known']),
            *('%s, %s' % (each, why) for each in _outside(found) if not outside)]


def _outside(found: Listing) -> list[str]:
    return ['outside the fleet: restore points and versions: %d' % found['outside']] if (
        found['outside']) else []


def _section(title: str, lines: list[str]) -> list[str]:
    return [title, *('  ' + each for each in lines)] if lines else []
