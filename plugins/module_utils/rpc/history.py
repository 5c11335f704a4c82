# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Backups and restores as the command and the modules run them: ask, and wait for the end."""

from __future__ import annotations

import time
from collections.abc import Callable
from functools import partial
from typing import Any

from ..errors import HistoryError
from ..notation import age, point_id_in, signed, size_text
from .client import Client, asker
from .operation_record import (
    BACKUP,
    DONE,
    FAILED,
    RESTORE,
    RESTORE_AS,
    RESTORE_INTO,
    ROLLBACK,
    TRIAL,
    UNKNOWN,
    Operation,
)
from .operations import wait

Answer = dict[str, Any]
Say = Callable[[str], object]
Show = Callable[[Operation], object]
# The watcher asks all hosts, and one of them may have just failed.
_CALL_S = 60.0
_LISTED_S = 120.0
# An old point is searched among all snapshots outside.
_RECALL_S = 900.0
# Until a backup host begins to store a copy, and until it has stored a large one.
_NOTICED_S, _STORED_S = 30.0, 3600.0
# The value of "to" for the newest standby copy.
COPY = 'copy'
_WHY = {'hourly': 'automatic', 'manual': 'asked for', 'deployment': 'before a deployment',
        'run': 'before "compose run" with another image or variables',
        'other-data': 'before its data was replaced', 'restore': 'before a restore',
        'version': 'deployed', 'removal': 'removed', 'last-copy': 'last copy'}


def patient(client: Client, timeout_s: float = _CALL_S) -> Client:
    """The same Client with a longer time-out."""
    return type(client)(client.path, max(client.timeout_s, timeout_s))


def info(client: Client, name: str) -> Answer:
    """``history.info``, after the hosts have stored and listed what they are working on."""
    client = patient(client)
    found: Answer = client.call('history.info', name=name)
    return client.poll(lambda now: not now['pending'], 'history.info', timeout_s=_LISTED_S,
                       every_s=1.0, name=name) if found['pending'] else found


def plan(client: Client, name: str, check: bool = False, say: Say = bool, exact: bool = False,
         **options: object) -> Answer:
    """``history.plan``, after the fleet has recorded the application as it is now.

    :param check: do not let the standby copy that ``to`` names become a point.
    :raises HistoryError: also if that takes too long.
    """
    client, to = patient(client), str(options.get('to', '')).strip().lower()
    is_new = client.poll(
        lambda now: not (now['is_new'] and options.get('in_place', True)), 'history.deployment',
        timeout_s=_LISTED_S, every_s=1.0, name=name)['is_new']
    if is_new and options.get('in_place', True):
        raise HistoryError('The fleet has not recorded the last deployment of %s' % name,
                           '"ringfleet status" on its host shows why.')
    if to == COPY and not check and not exact:
        options['to'] = client.call('history.keep_copy', name=name)['point']
    _await_points(client, name, to, say,
                  bool(options.get('with_data') or not options.get('rollback')))
    return patient(client, _RECALL_S).call('history.plan', name=name, exact=exact, **options)


def _await_points(client: Client, name: str, to: str, say: Say, with_data: bool) -> None:
    poll = partial(client.poll, every_s=1.0, name=name, with_data=with_data)
    if poll(lambda now: not (now['is_due'] or now['pending']), 'history.awaited',
            timeout_s=_NOTICED_S)['pending']:
        say('Waiting until the hosts have stored and listed the newest points of %s.' % name)
        # A point that is named needs no newer one.
        is_named = point_id_in(to)
        if poll(lambda now: not now['pending'], 'history.awaited',
                timeout_s=_LISTED_S if is_named else _STORED_S)['pending'] and not is_named:
            raise HistoryError('The hosts are still storing or listing points of %s' % name,
                               'Try again, or choose a point of "ringfleet history" with --to.')


def backup(client: Client, name: str, timeout_s: float, show: Show = bool) -> Answer:
    """Make a point, and return it. :raises HistoryError: no host has stored it in time."""
    client, until = patient(client), time.monotonic() + timeout_s
    # A file may just have been edited. One that changes all the time must not prevent a point.
    client.poll(lambda now: not (now['is_new'] or now.get('is_stale')), 'history.deployment',
                timeout_s=min(_NOTICED_S, timeout_s / 2), every_s=1.0, name=name)
    asked = client.call('history.backup', name=name)
    found = wait(client, Operation(asked['id'], BACKUP, name, asked['host']), show,
                 until - time.monotonic())
    if found.outcome == DONE:
        return dict(found.result)
    if not found.is_open:
        raise HistoryError(found.message)
    # The time is over, but one host may have the point.
    last = client.poll(lambda now: now['point'] and not now['waiting'], 'history.asked',
                       timeout_s=5.0, every_s=1.0, name=name, asked=asked['asked'],
                       after=asked['after'])
    if not last['point']:
        raise no_point(name, 'it takes too long')
    return dict(last['point'], missing=last['missing'], problems=[])


def no_point(name: str, cause: str) -> HistoryError:
    """The error of a backup that the hosts keep trying."""
    return HistoryError('No point of %s was made: %s' % (name, cause),
                        '"ringfleet history %s" shows whether it follows later.' % name)


def whereabouts(name: str, point: Answer) -> str:
    """Where a point of ``backup`` is, and where not."""
    hosts = [each for each in point['missing'] if each != 'offsite']
    lines = ['Point %s of %s is on %s.' % (point['id'], name, ', '.join(point['places']))]
    if hosts:
        lines.append('It is not on %s.' % ', '.join(hosts))
    if 'offsite' in point['missing']:
        lines.append('%s not outside the fleet yet; "ringfleet history %s" shows what is.' % (
            'Its images are' if 'offsite' in point['places'] else 'It is', name))
    elif 'offsite' not in point['places']:
        lines.append('The fleet has no repository outside.')
    if point.get('offsite_doubt'):
        lines.append('The repository outside %s.' % point['offsite_doubt'])
    return ' '.join([*lines, *_lacks(point)])


def _lacks(point: Answer) -> list[str]:
    return ['The point lacks %s, which may hold more than this application. Mount its data from a '
            'folder of its own.' % point['unsaved']] if point.get('unsaved') else []


def restore(client: Client, found: Answer, show: Show = bool, **options: object) -> Answer:
    """Carry out a plan. Returns ``outcome`` and ``message``. ``options``: of ``history.restore``.

    :raises HistoryError: its host no longer answers.
    """
    client = patient(client)
    if found.get('is_rollback'):
        options['rollback'] = True
    if found.get('until_ms'):
        options['until'] = found['until_ms']
    if found.get('only'):
        options.update(only=found['only'], insists=found['insists'])
    begun = client.call('history.restore', name=found['name'], point=found['point']['id'],
                        host=found['host'], version=found['version'], **options)
    if options.get('check'):
        return {'outcome': DONE, 'message': ''}
    kinds = {'copy': RESTORE_AS, 'folder': RESTORE_INTO, 'is_trial': TRIAL, 'rollback': ROLLBACK}
    kind = next((each for option, each in kinds.items() if options.get(option)), RESTORE)
    return end(client, Operation(begun['id'], kind, found['name'], begun['host']), show)


def end(client: Client, begun: Operation, show: Show = bool) -> Answer:
    """Wait for an operation. Returns and raises as ``restore``."""
    found = wait(client, begun, show)
    if found.outcome == UNKNOWN:
        raise HistoryError(found.message)
    return {'outcome': DONE if found.outcome == DONE else FAILED, 'message': found.message}


def why(point: Answer) -> str:
    """Why a point was made, in words."""
    text = str(_WHY.get(point['why'], point['why']))
    if point['why'] == 'deployment' and point.get('next_version'):
        text = 'before the deployment of %s' % point['next_version']
    text = ' '.join(filter(None, (text, signed(point.get('author'), point.get('commit')))))
    notes = [point.get('health', ''), 'another branch' if point.get('is_other_branch') else '',
             'may be damaged' if point.get('may_lack_write') else '']
    return ': '.join(filter(None, (', '.join(filter(None, (text, *notes))), point.get('changes'))))


def by_copy(points: list[Answer]) -> list[Answer]:
    """The points as people see them. A copy that is kept for several reasons is a point for each,
    but is shown once, as the point that other commands name.

    ``same_as``: the ids of the others. ``why_text``: all reasons.
    """
    groups: dict[object, list[Answer]] = {}
    for each in points:
        copy = (each['taken_at'], each['version'], each['size'], each.get('is_other_branch'))
        groups.setdefault(copy if each['has_data'] else each['id'], []).append(each)
    ordered = (sorted(group, key=lambda each: (each['why'] != 'manual', each['why'] == 'hourly'))
               for group in groups.values())
    return [dict(first, same_as=[each['id'] for each in same], why_text='; '.join(
        map(why, [first, *(each for each in same if each['why'] != 'hourly')])))
        for first, *same in ordered]


def page(client: Client) -> str:
    """The page as one file, after the hosts have listed their points."""
    if not client.call('watcher.status')['failures']:
        info(client, '')
    return str(patient(client).call('page.html'))


def alternatives(found: Answer) -> list[str]:
    """What a plan leaves out, in sentences."""
    def ago(at: int | str) -> str:
        now = found['now_at']
        # Modules get their times as text.
        return at if isinstance(at, str) else '%s ago' % age(max(0, now - at) // 1000)

    lines = ['Passing over %s (point %s, %s), which never became healthy.' % (
        each['version'], each['id'], ago(each['taken_at']))
        for each in found.get('passed_over', ())]
    lines += _lacks(found['point'])
    if found['point'].get('may_lack_write'):
        lines.append('The point may be damaged, because a copy of that time has lacked a write. '
                     'Let the application check its data.')
    if found.get('until_ms') and found['has_other_data']:
        lines.append('Its other files are those of the point (%s), so rows may name files that are '
                     'missing.' % ago(found['point']['taken_at']))
    if found.get('log_end_text'):
        lines.append('The log of its database reaches %s, but is not replayed. "ringfleet restore '
                     '%s --to TIME --exact" does that.' % (found['log_end_text'], found['name']))
    if found.get('copy_at'):
        lines.append('A standby copy is newer (%s). "--to copy" takes it.' % ago(found['copy_at']))
    if other := found.get('other'):
        is_earlier = other['why'] == 'run' and other['taken_at'] < found['point']['taken_at']
        lines.append('Point %s (%s) %s' % (other['id'], ago(other['taken_at']), (
            'is from before a "compose run". If that has migrated the data, choose it with --to.'
            if is_earlier else 'has other data, which this point never had.')))
    return lines + ['The points on %s are unknown: %s.' % each
                    for each in sorted(found['silent'].items())]


def effects(found: Answer) -> list[str]:
    """What a restore in place will do, in sentences."""
    name, point = found['name'], found['point']
    if found.get('only'):
        return _effects_on_a_part(found)
    lines = ['%s on %s will run %s, as in point %s.' % (
        name, found['host'], point['version'], point['id'])]
    if found['is_other_version'] and found.get('health'):
        lines.append('That version was %s.' % found['health'])
    if found['exists'] and found['is_other_version']:
        present = 'another deployment of %s' if found['present'] == point['version'] else '%s'
        lines.append('It replaces the present version (%s). Files that it replaces are renamed and '
                     'kept.' % (present % (found['present'] or 'unknown')))
    if found.get('changes'):
        lines.append('What differs: %s.' % found['changes'])
    if point['has_data']:
        lines.append('It gets the data (%s) that was copied %s %s.' % (
            size_text(point['size']), age(found['lost_s']),
            'before the deployment' if found['deployed_at'] else 'ago'))
        if found.get('until_ms'):
            lines.append('The log then takes its database to %s.' % found['until_text'])
        if found.get('lost_host'):
            lines.append('What it has written since then stays on %s, which is down.'
                         % found['lost_host'])
        elif found.get('has_data', found['exists']):
            lines.append('It stops for a moment. Its present data is put aside, and becomes a '
                         'point.' if found['exists'] else
                         'Its present data is put aside, and becomes a point if it is complete.')
    elif found['exists']:
        lines.append('Its data, if it has any, stays as it is now.')
    return lines + alternatives(found)


def _effects_on_a_part(found: Answer) -> list[str]:
    part = found['part']
    lines = ['%s on %s keeps its version. This data goes back to a copy of %s ago: %s.' % (
        found['name'], found['host'], age(found['lost_s']), ', '.join(part['restored']))]
    if found.get('until_ms'):
        lines.append('The log then takes its database to %s.' % found['until_text'])
    if part['staying']:
        lines.append('This stays as it is now, so the two may not match: %s.'
                     % ', '.join(part['staying']))
    lines.append('These containers are replaced, and their present data is put aside: %s.'
                 % ', '.join(part['containers']))
    return lines + alternatives(dict(found, has_other_data=False))


def for_module(client: Client, found: Answer, check: bool, in_place: bool,
               **options: object) -> Answer:
    """Carry out a plan, and return the result of a module. :raises HistoryError: it has failed."""
    ended = restore(client, found, bool, check=check, by=asker(), **options)
    point = found['point']
    if ended['outcome'] != 'done':
        raise HistoryError(ended['message'])
    result = {'point': point, 'host': found['host'], 'msg': ended['message'] or (
        ' '.join(effects(found)) if in_place else 'Point %s would be restored.' % point['id'])}
    result['msg'] = ' '.join(filter(None, (found.get('to_means'), result['msg'])))
    if ended['message'] or not in_place:
        result['msg'] = ' '.join((result['msg'], *alternatives(found)))
    version = found['present'] if found.get('only') else point['version']
    after = '%s\n%s' % (version, 'data of %s\n' % point['taken_at'] * point['has_data'])
    if found.get('until_ms'):
        after += 'database of %s\n' % found['until_text']
    diff = {'before': found['present'] and found['present'] + '\n', 'after': after}
    return dict(result, diff=diff) if in_place else result
