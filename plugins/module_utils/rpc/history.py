# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Backups and restores as the command and the modules run them: ask, and wait for the end."""

from __future__ import annotations

import time
from collections.abc import Callable
from typing import Any

from ..errors import EngineError, HistoryError, StoreUnavailable, WatcherUnavailable
from ..notation import age, size_text
from .client import Client

Answer = dict[str, Any]
Say = Callable[[str], object]
# The watcher asks all hosts, and one of them may have just failed.
_CALL_S = 60.0
_LISTED_S = 120.0
# An old point is searched among all snapshots outside.
_RECALL_S = 900.0
# For a host that restarts its watcher, or reboots.
_SILENT_S = 300.0
_WHY = {'hourly': 'hourly', 'manual': 'asked for', 'deployment': 'before a deployment',
        'other-data': 'before other data', 'restore': 'before a restore', 'version': 'deployed',
        'removal': 'removed'}


def patient(client: Client, timeout_s: float = _CALL_S) -> Client:
    """The same Client with a longer time-out."""
    return type(client)(client.path, max(client.timeout_s, timeout_s))


def info(client: Client, name: str) -> Answer:
    """``history.info``, after the hosts have stored and listed what they are working on."""
    client = patient(client)
    found: Answer = client.call('history.info', name=name)
    return client.poll(lambda now: not now['pending'], 'history.info', timeout_s=_LISTED_S,
                       every_s=1.0, name=name) if found['pending'] else found


def plan(client: Client, name: str, **options: object) -> Answer:
    """``history.plan``, after the same wait, and after the fleet has recorded a deployment.

    :raises HistoryError: also if that takes too long.
    """
    if options.get('in_place', True) and patient(client).poll(
            lambda now: not now['is_new'], 'history.deployment', timeout_s=_LISTED_S, every_s=1.0,
            name=name)['is_new']:
        raise HistoryError('The fleet has not recorded the last deployment of %s' % name,
                           '"ringfleet status" on its host shows why.')
    info(client, name)
    found: Answer = patient(client, _RECALL_S).call('history.plan', name=name, **options)
    return found


def backup(client: Client, name: str, timeout_s: float, say: Say = bool) -> Answer:
    """Make a point, and return it. :raises HistoryError: no host has stored it in time."""
    client, until = patient(client), time.monotonic() + timeout_s
    asked = client.call('history.backup', name=name)['asked']
    say('Copying %s to its backup hosts.' % name)
    began = time.monotonic()
    while True:
        now = client.poll(lambda now: now['point'] and not now['waiting'], 'history.asked',
                          timeout_s=5.0, every_s=1.0, name=name, asked=asked)
        if now['point']:
            now['point']['missing'] = now.get('missing', [])
        if now['point'] and not now['waiting']:
            is_single = len(now['point']['places']) == 1
            return dict(now['point'], problems=_problems(client, name) if is_single else [])
        # A problem of the last attempt may still be shown.
        problems = _problems(client, name) if time.monotonic() - began > 20 else []
        if now['point'] and (problems or time.monotonic() > until):
            return dict(now['point'], problems=problems)
        if len(problems) >= max(1, len(now['waiting'])) or time.monotonic() > until:
            raise HistoryError('No point of %s was made: %s' % (
                name, '; '.join(problems) or 'it takes too long'),
                '"ringfleet history %s" shows whether it follows later.' % name)


def whereabouts(name: str, point: Answer) -> str:
    """Where a point of ``backup`` is, and where not."""
    hosts = [each for each in point['missing'] if each != 'offsite']
    lines = ['Point %s of %s is on %s.' % (point['id'], name, ', '.join(point['places']))]
    lines += ['It is not on %s.' % ', '.join(hosts)] * bool(hosts)
    if 'offsite' in point['missing']:
        lines.append('%s not outside the fleet yet; "ringfleet history %s" shows what is.' % (
            'Its images are' if 'offsite' in point['places'] else 'It is', name))
    elif 'offsite' not in point['places']:
        lines.append('The fleet has no repository outside.')
    return ' '.join(lines)


def _problems(client: Client, name: str) -> list[str]:
    """What keeps hosts from storing a point."""
    signs = ('no restore point of %s ' % name, 'the data of %s could not be copied' % name,
             'keeps no restore points', 'repository of restore points')
    return [each for each in client.call('fleet.status')['problems']
            if any(sign in each for sign in signs)]


def restore(client: Client, found: Answer, say: Say = bool, **options: object) -> Answer:
    """Carry out a plan. Returns ``outcome`` and ``message``. ``options``: of ``history.restore``.

    :raises HistoryError: its host no longer answers.
    """
    client = patient(client)
    begun = client.call('history.restore', name=found['name'], point=found['point']['id'],
                        host=found['host'], version=found['version'], **options)
    said, heard = '', time.monotonic()
    while not options.get('check'):
        try:
            now: Answer = client.call('history.operation', host=begun['host'], ident=begun['id'])
        except (EngineError, StoreUnavailable, WatcherUnavailable) as exc:
            if time.monotonic() - heard > _SILENT_S or _is_down(client, begun['host']):
                raise HistoryError(
                    'Host %s has stopped answering during the restore' % begun['host'],
                    'If the application fails over, it has its former data. Otherwise the host '
                    'completes or undoes the restore when it returns.') from exc
        else:
            if now['outcome'] != 'open':
                return now
            if now['message'] != said:
                say('  %s' % now['message'])
            said, heard = now['message'], time.monotonic()
        time.sleep(0.5)
    return {'outcome': 'done', 'message': ''}


def _is_down(client: Client, host: str) -> bool:
    try:
        return any(each['host'] == host and each['state'] == 'down'
                   for each in client.call('host.info')['hosts'])
    except (StoreUnavailable, WatcherUnavailable):
        return False


def why(point: Answer) -> str:
    """Why a point was made, in words."""
    if point['why'] == 'deployment' and point.get('next_version'):
        return 'before the deployment of %s' % point['next_version']
    return str(_WHY.get(point['why'], point['why']))


def effects(found: Answer) -> list[str]:
    """What a restore in place will do, in sentences."""
    name, point = found['name'], found['point']
    lines = ['%s on %s will run %s, as in point %s.' % (
        name, found['host'], point['version'], point['id'])]
    if found['exists'] and found['is_other_version']:
        lines.append('That replaces the present version (%s). Compose files that differ are '
                     'renamed and kept.' % (found['present'] or 'unknown'))
    if point['has_data']:
        lines.append('It gets the data (%s) that was copied %s %s.' % (
            size_text(point['size']), age(found['lost_s']),
            'before the deployment' if found['deployed_at'] else 'ago'))
        lines += ['It stops for a moment. Its present data is put aside, and becomes a point.'] * (
            found['exists'])
    elif found['exists']:
        lines.append('Its data, if it has any, stays as it is now.')
    return lines + ['The points on %s are unknown: %s.' % each
                    for each in sorted(found['silent'].items())]


def for_module(client: Client, found: Answer, check: bool, in_place: bool,
               **options: object) -> Answer:
    """Carry out a plan, and return the result of a module. :raises HistoryError: it has failed."""
    ended, point = restore(client, found, bool, check=check, **options), found['point']
    if ended['outcome'] != 'done':
        raise HistoryError(ended['message'])
    result = {'point': point, 'host': found['host'], 'msg': ended['message'] or (
        ' '.join(effects(found)) if in_place else 'Point %s would be restored.' % point['id'])}
    result['msg'] = ' '.join(filter(None, (found.get('to_means'), result['msg'])))
    after = '%s\n%s' % (point['version'], 'data of %s\n' % point['taken_at'] * point['has_data'])
    diff = {'before': found['present'] and found['present'] + '\n', 'after': after}
    return dict(result, diff=diff) if in_place else result
