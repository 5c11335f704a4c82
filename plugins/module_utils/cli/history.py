# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The commands about restore points."""

from __future__ import annotations

import os
from argparse import Namespace
from functools import partial

from ..errors import HistoryError
from ..lib.texts import age, size_text
from ..lib.timestamps import time_of
from ..rpc import history as operations
from ..rpc.client import Client, person
from .data import Answer, confirm
from .tables import Table, clock

_BACKUP_S = 6 * 3600.0


def history(client: Client, arguments: Namespace) -> Answer:
    """Show the restore points and deployments of an application, or a summary of all."""
    answer = operations.info(client, arguments.name)
    found, now = answer['applications'], answer['now_at']
    notes = ['The points on %s are unknown: %s.' % each
             for each in sorted(answer['silent'].items())]
    notes += [each['doubt'] for each in found if each['doubt']]
    is_well = not notes and all(not each['trial'] or each['trial']['outcome'] != 'failed'
                                for each in found)
    if not found:
        return answer, '\n'.join([
            'There are no restore points%s. The label ringfleet.standby=15m asks for them.' % (
                arguments.name and ' of %s' % arguments.name), *notes]), is_well
    if answer.get('has_unlisted'):
        notes.append('The repository outside also has expired points that are not listed. '
                     '"ringfleet restore --to" finds them by time or id.')
    notes += filter(None, [answer.get('at_risk')])
    if not arguments.name:
        return answer, Table(('APPLICATION', 'POINTS', 'NEWEST', 'OLDEST', 'DEPLOYMENTS', 'TRIAL'),
                             [_summary(each, now) for each in found], (), '\n'.join(notes)), is_well
    notes[:0] = ['--exact restores any second from %s to %s.' % (
        time_of(each['first_at']), time_of(each['last_at'])) for each in found[0].get('exact', ())]
    trial = found[0]['trial']
    if trial:
        notes.insert(0, 'Point %s was tried %s: %s.' % (trial['point'], _ago(trial['at'], now), (
            ': '.join(filter(None, (trial['outcome'], trial['reason']))).rstrip('.'))))
    rows = [(each['id'], _ago(each['taken_at'], now), clock(each['taken_at']),
             each.get('version_label', each['version']),
             size_text(each['size']) if each['has_data'] else '', ', '.join(each['places']),
             each['why_text'], ', '.join(each['same_as']))
            for each in operations.by_copy(found[0]['points'])]
    head = ('POINT', 'TAKEN', 'AT (UTC)', 'VERSION', 'SIZE', 'KEPT ON', 'WHY', 'SAME AS')
    return answer, Table(head, rows, ('POINT', 'TAKEN', 'VERSION', 'SIZE', 'KEPT ON', 'WHY'),
                         '\n'.join(notes)), is_well


def _ago(at: int, now: int) -> str:
    return '%s ago' % age(max(0, now - at) // 1000)


def _summary(found: operations.Answer, now: int) -> tuple[object, ...]:
    times = [each['taken_at'] for each in operations.by_copy(found['points']) if each['has_data']]
    return (found['name'] + ' (removed)' * found['is_removed'], len(times),
            *(_ago(each(times), now) if times else '' for each in (max, min)),
            sum(each['why'] == 'version' for each in found['points']),
            found['trial'] and found['trial']['outcome'])


def backup(client: Client, arguments: Namespace) -> Answer:
    """Make a restore point of an application now. It stays for 14 days."""
    point = operations.backup(client, arguments.name, _BACKUP_S, arguments.progress.show)
    text = operations.whereabouts(arguments.name, point)
    return point, '\n'.join([text, *point['problems']]), True


def restore(client: Client, arguments: Namespace) -> Answer:
    """Take an application back to a restore point, with its version and its data. Asks before."""
    folder = arguments.into and os.path.abspath(os.path.expanduser(arguments.into))
    in_place = not (arguments.copy or folder or arguments.is_trial)
    if in_place and not arguments.to:
        raise HistoryError('Say to which point %s should go back' % arguments.name,
                           'Add for example --to "2 hours ago", or --to latest.')
    has_version = bool(arguments.source or arguments.images or arguments.variables)
    if not arguments.copy and (has_version or arguments.for_s or arguments.way_in):
        raise HistoryError('--for, --open, --from, --image and --env are options of a copy',
                           'Add --as NAME.')
    only = [each for words in arguments.only for each in words.split(',')]
    found = operations.plan(client, arguments.name, arguments.dry_run, arguments.say,
                            to=' '.join(arguments.to), in_place=in_place, exact=arguments.exact,
                            **{'only': only, 'insists': arguments.force} if only else {})
    if found.get('to_means'):
        arguments.say(found['to_means'])
    if in_place:
        return _in_place(client, arguments, found)
    arguments.say('\n'.join([_described(found), *operations.alternatives(found)]))
    begin = partial(operations.restore, client, found, arguments.progress.show, copy=arguments.copy,
                    folder=folder, is_trial=arguments.is_trial, for_s=arguments.for_s,
                    way_in=arguments.way_in)
    if has_version and not arguments.dry_run:
        # Other commands start faster without its imports.
        from .staging import other_version
        begin(check=True)
        with other_version(client, arguments, found['host']) as deploy:
            if (ended := begin())['outcome'] == 'done':
                arguments.say(ended['message'])
                ended = deploy()
    else:
        ended = begin(check=arguments.dry_run)
    return dict(found, **ended), ended['message'] or 'Nothing was changed.', (
        ended['outcome'] == 'done')


def rollback(client: Client, arguments: Namespace) -> Answer:
    """Run the last healthy version of an application before the present one, with its images,
    variables and files. Asks before.
    """
    found = operations.plan(client, arguments.name, arguments.dry_run, arguments.say, rollback=True,
                            with_data=arguments.with_data, to=' '.join(arguments.to))
    if found['to_means']:
        arguments.say(found['to_means'])
    return _in_place(client, arguments, found)


def _described(found: operations.Answer) -> str:
    point = found['point']
    return 'Point %s is from %s UTC (%s).' % (point['id'], clock(point['taken_at']),
                                              _ago(point['taken_at'], found['now_at']))


def _in_place(client: Client, arguments: Namespace, found: operations.Answer) -> Answer:
    text = '\n'.join([_described(found), *operations.effects(found)])
    if arguments.dry_run:
        return found, text, True
    arguments.say(text)
    if not arguments.yes:
        confirm('Go on?', arguments.progress)
    ended = operations.restore(client, found, arguments.progress.show, by=person())
    return dict(found, **ended), ended['message'], ended['outcome'] == 'done'


def password(client: Client, arguments: Namespace) -> Answer:
    """Print the password with which restic opens the repositories of the fleet."""
    answer = client.call('history.password')
    if arguments.fleet:
        return {'fleet': answer['fleet']}, answer['fleet'], True
    if arguments.offsite and not answer['offsite_password']:
        raise HistoryError('This host has no repository outside the fleet',
                           'Set ringfleet_offsite, and run the playbook ringfleet.core.join.')
    return answer, answer['offsite_password' if arguments.offsite else 'password'], True
