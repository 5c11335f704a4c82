# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Formats the watcher's answers as tables and sentences. Pure."""
from __future__ import annotations

from datetime import datetime, timezone
from typing import NamedTuple

from ..lib.texts import age, listed, liveness, stuck
from ..names import WITNESS


class Table(NamedTuple):
    """``narrow``: the columns that are shown unless all are asked for; () for all. ``after``: a line below the table, or ''."""
    head: tuple
    rows: list
    narrow: tuple = ()
    after: str = ''

    def text(self, wide=False):
        """The table with aligned columns and '-' in empty cells."""
        shown = [at for at, name in enumerate(self.head) if wide or not self.narrow or name in self.narrow]
        cells = [[str(row[at]) if row[at] not in (None, '') else '-' for at in shown] for row in [self.head, *self.rows]]
        widths = [max(len(row[at]) for row in cells) for at in range(len(shown))]
        lines = ['  '.join(cell.ljust(width) for cell, width in zip(row, widths)).rstrip() for row in cells]
        return '\n'.join(lines + [self.after] * bool(self.after))


def clock(at):
    """A wall-clock millisecond as date and time in UTC; '' for 0."""
    return datetime.fromtimestamp(at / 1000.0, tz=timezone.utc).strftime('%Y-%m-%d %H:%M:%S') if at else ''


def percent(part, whole):
    """``part`` of ``whole`` in percent; '' if ``whole`` is 0 or None."""
    return '%d%%' % round(100.0 * part / whole) if whole else ''


def hosts(answer):
    """The table for host.info."""
    rows = []
    for each in answer['hosts']:
        # Without heartbeats, the load is out of date.
        load = {} if each['heartbeat']['silent'] or each['liveness']['status'] == 'down' else each['load'] or {}
        state = 'witness' if each['state'] == 'normal' and WITNESS in (each.get('facts') or ()) else each['state']
        rows.append((each['host'], state, clock(each['since_at']), each['by'], liveness(each),
                     each['heartbeat']['age_s'], each['gossip']['age_s'], each['probe']['age_s'], each['clock']['ahead_s'],
                     lease(each['lease']), ', '.join(each['backups']),
                     percent(load.get('cpu_used', 0), load.get('cpu_capacity')),
                     percent(load.get('memory_used', 0), load.get('memory_capacity')), load.get('containers'),
                     '; '.join(load.get('overloaded', ())) or load.get('unjudged')))
    return Table(('HOST', 'STATE', 'SINCE (UTC)', 'BY', 'LIVENESS', 'HEARTBEAT s', 'GOSSIP s', 'PROBE s', 'CLOCK s', 'LEASE', 'BACKUPS',
                  'CPU', 'MEMORY', 'CONTAINERS', 'OVERLOADED'), rows, ('HOST', 'STATE', 'LIVENESS', 'CPU', 'MEMORY', 'CONTAINERS', 'OVERLOADED'))


def copies(answer):
    """The table for standby.info."""
    rows = [(each['name'], each['host'], age(each['age_s']), '%.1f' % (each['size'] / 1e6), '%.1f s' % (each['pause_ms'] / 1000.0),
             each['folder'], 'yes' if each['usable'] else ': '.join(filter(None, ('no', each.get('reason'))))) for each in answer['copies']]
    if not rows:
        return 'There are no copies. The label ringfleet.standby=15m on an application asks for them.'
    agents = {each['name']: ', '.join(each['agents']) for each in answer['copies'] if each.get('agents')}
    notes = ['The data of %s is also writable for %s, through a mount of the system. That is not paused for a copy.' % each for each in sorted(agents.items())]
    ways = {(each['name'], each['way'], each['obstacle']) for each in answer['copies'] if each['way']}
    notes += ['Way of %s: %s%s.' % (name, way, why and '; a large file is compared whole, because ' + why) for name, way, why in sorted(ways)]
    return Table(('APPLICATION', 'COPY ON', 'AGE', 'MB', 'PAUSED FOR', 'FOLDER', 'USABLE'), rows,
                 after='\n'.join(filter(None, (costs(answer.get('costs', ())), *notes))))


def costs(found):
    """The lines about the ``costs`` of failover.plan, or ''. Applications with the same cost share a line."""
    alike = {}
    for each in sorted(found, key=lambda each: each['name']):
        alike.setdefault(each['text'], []).append(each['name'])
    lines = ['  %s: %s' % (', '.join(names), text) for text, names in alike.items()]
    return '\n'.join(["A failure of an application's host would now cost:", *lines]) if lines else ''


def ports(answer):
    """The table for port.info."""
    rows = [(each['port'], each['name'], each['host'], each['connections'],
             each['problem'] or ('for public addresses' if each.get('private') and each['host'] != answer['observer'] else '')) for each in answer['ports']]
    return Table(('PORT', 'APPLICATION', 'HOST', 'CONNECTIONS', 'NOT ANSWERED HERE'), rows)


def lease(state):
    """The state of a host's lease; '' if it has none."""
    if state['expired']:
        return 'expired'
    return 'valid' if state['held'] and state['age_s'] is None else 'valid, renewed %d s ago' % state['age_s'] if state['held'] else ''


def lock(row):
    """Who locked a workload, why and until when."""
    return 'locked by %s (%s) until %s UTC, %d min left' % (row['locked_by'], row['locked_for'], clock(row['locked_until']), row['lock_s'] // 60)


def without_removed(answer):
    """The answer of workload.info without workloads that were removed. Their rows are kept forever, because they hold the epoch."""
    def matters(each):
        return each['owner'] or each['desired_state'] == 'released' and each['instance'] or each['move'] or each['missing'] or each['locked_by'] \
            or each['local_status'] or each['name'] in answer['problems']
    return dict(answer, workloads=[each for each in answer['workloads'] if matters(each)])


def workloads(answer, unshown=0):
    """The table for workload.info. ``unshown``: number of workloads that were left out."""
    rows, named = [], {each['name'] for each in answer['workloads']}
    for each in answer['workloads']:
        notes = ['exclusive'] if each['exclusive'] else []
        notes.extend(['just removed' if each.get('removed') else 'missing on its host'] if each['missing'] else [])
        if each['not_reporting']:
            notes.append('host %s: %s' % (each['owner'], each['not_reporting']))
        if not each['owner'] and each['desired_state'] == 'released' and each['instance']:
            notes.append('still on %s' % each['previous'])
        if each['local_status'] not in ('', 'ours'):
            notes.append('on this host: %s' % each['local_status'])
        if each['priority']:
            notes.append('priority %d' % each['priority'])
        if each['locked_by']:
            notes.append(lock(each))
        if each['pinned']:
            notes.append('cannot move: %s' % '; '.join(each['pinned']))
        notes.extend([answer['problems'][each['name']]] if each['name'] in answer['problems'] else [])
        if each['move']:
            notes.append('moving to %s' % each['move_to'])
        rows.append((each['name'], each['owner'], each['shown_state'], each['epoch'], each['move'], each['image'], '; '.join(notes)))
    rows.extend((name, 'not managed', '', '', '', '', problem) for name, problem in sorted(answer['problems'].items()) if name not in named)
    rows.extend((each['name'], each['host'], 'copy', '', '', '', '; '.join(filter(None, (
        'of %s' % each['original'], each['port'] and '%(service)s at 127.0.0.1:%(port)d' % each, each['until'] and 'until %s UTC' % clock(each['until']),
        each['trouble'])))) for each in answer.get('copies', ()))
    after = '%d removed application%s not shown, see --all' % (unshown, '' if unshown == 1 else 's') if unshown else ''
    after = '\n'.join(filter(None, [*('%(name)s: %(message)s' % each for each in answer.get('replicas', {}).values()), after]))
    return Table(('APPLICATION', 'HOST', 'STATE', 'EPOCH', 'OPEN MOVE', 'IMAGE', 'NOTES'), rows, ('APPLICATION', 'HOST', 'STATE', 'NOTES'), after)


def top(answer):
    """The table for load.info: the load of all workloads, the highest first."""
    reports = [each for host in answer['hosts'] if not host['not_reporting'] for each in host['workloads']]
    rows = [(each['name'], each['host'], '%.2f' % each['cpu_used'], each['memory_used'] >> 20, each['health'] if each['health'] != 'none' else each['status'],
             '; '.join(each['reasons'])) for each in sorted(reports, key=lambda each: (-each['cpu_used'], -each['memory_used'], each['name']))]
    return Table(('APPLICATION', 'HOST', 'CORES', 'MiB', 'HEALTH', 'ANOMALY'), rows)


def plan(answer):
    """The table for failover.plan: what the loss of each host would do."""
    rows = []
    for each in answer['hosts']:
        starts = ', '.join('%s on %s' % (take['name'], take['target']) for take in each['takes'])
        waits = '; '.join('%s (%s)' % (wait['name'], wait['reason']) for wait in each['waits'] if not wait['stopped'])
        rows.append((each['host'], 'yes' if each['can_be_lost'] else 'no', starts, waits or '; '.join(each['reasons'])))
    return Table(('HOST', 'CAN BE LOST', 'WOULD START ELSEWHERE', 'WOULD STAY DOWN'), rows, after=dependencies(answer.get('dependencies', {})))


def dependencies(found):
    """A line about what applications take from their hosts, or ''. :param found: as in the answer of failover.plan."""
    named = ['%s (%s)' % (name, listed([each['subject'] for each in its], 2)) for name, its in found.items()]
    return 'NOTE: some things do not move with their application: %s. "ringfleet why" explains each' % listed(named) if named else ''


def drain_plan(answer):
    """The table for drain.plan: where each workload would go."""
    return Table(('APPLICATION', 'FROM', 'TO', 'WHY'), [
        (each['name'], each['host'], each['target'] or ('' if each.get('ends') else 'stays'), each['pinned'] or each['reason'])
        for each in answer['departures']])


def moves(answer):
    """The table for move.info."""
    rows = [(each['id'], each['name'], each['source'], each['target'], each['outcome'], each['source_step'],
             each['target_step'], stuck(each) if each['stuck_s'] else each['waits_for'] or each['source_note']) for each in answer['moves']]
    return Table(('MOVE', 'APPLICATION', 'FROM', 'TO', 'OUTCOME', 'SOURCE STEP', 'TARGET STEP', 'WAITS FOR, OR REASON'), rows,
                 ('APPLICATION', 'FROM', 'TO', 'OUTCOME', 'WAITS FOR, OR REASON'))


def events(answer):
    """The table for event.info."""
    rows = [(clock(each['sent_at']), each['host'], each['kind'], each['name'], each['detail']) for each in answer['events']]
    return Table(('TIME (UTC)', 'HOST', 'EVENT', 'APPLICATION', 'DETAIL'), rows)


def replicas(found):
    """Sentences about the answer of replicas.info."""
    return '\n'.join(['Application %(name)s: %(message)s.' % found, *(
        '    %s: %s%s%s' % (each['name'], each['state'], '' if each['updated'] else ', former version', ', leaves' if each['leaves'] else '')
        for each in found['replicas'])])
