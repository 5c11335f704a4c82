# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The commands that only show something. Each returns the watcher's answer, a tables.Table or a text, and whether all is well."""
from __future__ import annotations

import contextlib
import time

from ..errors import StateRefused
from . import tables
from .explanation import Explanation

_POLL_S = 1.0
# States of applications that should run and do not.
_TROUBLED = ('exited', 'missing', 'restarting', 'unhealthy', 'unknown')


def ps(client, arguments):
    """Show all managed applications, where they run, and why some cannot move."""
    answer = client.call('workload.info')
    answer['copies'] = client.call('staging.info')['copies']
    shown = answer if arguments.all else tables.without_removed(answer)
    # Hosts that do not report may be in maintenance.
    well = not answer['problems'] and not any(each['missing'] or each['not_reporting'] == 'down' or not each['not_reporting'] and each['state'] in _TROUBLED
                                              for each in answer['workloads'] if not each.get('removed'))
    return answer, tables.workloads(shown, len(answer['workloads']) - len(shown['workloads'])), well


def hosts(client, _arguments):
    """Show all hosts as this host sees them."""
    answer = client.call('host.info')
    return answer, tables.hosts(answer), not answer['problems']


def top(client, _arguments):
    """Show the load of all applications, the highest first."""
    answer = client.call('load.info')
    return answer, tables.top(answer), True


def why(client, arguments):
    """Explain whether an application runs, where, and why. "-o wide" adds the scores of the hosts."""
    name = arguments.name
    answers = (client.call('workload.info', name=name), client.call('load.info', name=name),
               client.call('decision.info', name=name, days=7), client.call('move.info', name=name))
    row, plan, files, host_names = answers[0]['workloads'][0], None, None, None
    if row['owner'] and row['name'] == name and arguments.output != 'json':
        files = row['changed_files'] if row['owner'] == answers[0]['observer'] else client.call('workload.uncopied', name=name)
        host_names = client.call('workload.host_names', name=name)
        # There is no forecast for a host that is down.
        with contextlib.suppress(StateRefused):
            plan = client.call('failover.plan', hosts=[row['owner']])
    pending = []
    if row['not_reporting']:
        fleet, going_on = client.call('fleet.info'), client.call('failover.going_on')
        pending = [dict(each, under_way=each['under_way'] or each['name'] in going_on, is_paused=bool(fleet['pause']['reason']))
                   for each in fleet['failover']['pending']]
    return dict(zip(('workloads', 'load', 'decisions', 'moves'), answers)), Explanation(name, *answers, files, plan, host_names, pending), True


def plan(client, arguments):
    """Show what the loss of each host would do now."""
    answer = client.call('failover.plan', hosts=arguments.hosts)
    return answer, tables.plan(answer), all(each['can_be_lost'] for each in answer['hosts'])


def moves(client, arguments):
    """Show open moves, newest first."""
    answer = client.call('move.info', open=not arguments.all)
    return answer, tables.moves(answer), not any(each['stuck_s'] for each in answer['moves'])


def events(client, arguments):
    """Show the events of the last hour."""
    answer = client.call('event.info', since_s=3600)
    if arguments.follow:
        _follow(client, answer, arguments.say)
    return answer, tables.events(answer), True


def _follow(client, answer, say):
    """Print events as they come, until the user interrupts that."""
    seen = set()
    while True:
        fresh = [each for each in answer['events'] if (each['host'], each['id']) not in seen]
        seen = {(each['host'], each['id']) for each in answer['events']}
        for each in fresh:
            say('  '.join(filter(None, (tables.clock(each['sent_at']), each['host'], each['kind'], each['name'], each['detail']))))
        time.sleep(_POLL_S)
        answer = client.call('event.info', since_s=120)


def logs(client, arguments):
    """Show the last log lines of an application, wherever it runs."""
    if arguments.follow:
        # Other commands start faster without its imports.
        from .follow import follow
        follow(client, arguments)
    answer = client.call('workload.logs', name=arguments.name, lines=arguments.lines)
    return answer, answer['text'].rstrip('\n'), True


def ports(client, _arguments):
    """Show the published ports, the hosts that answer them, and the connections through this host."""
    answer = client.call('port.info')
    return answer, tables.ports(answer), not any(each['problem'] for each in answer['ports'])


def copies(client, _arguments):
    """Show the copies of data on other hosts, from which an application starts if its host fails."""
    answer = client.call('standby.info')
    names = {each['name'] for each in answer['copies']}
    plans = client.call('failover.plan')['hosts'] if names else ()
    answer['costs'] = [cost for each in plans for cost in each.get('costs', ()) if cost['name'] in names]
    return answer, tables.copies(answer), not answer['problems'] and all(each['usable'] for each in answer['copies'])


def page(client, arguments):
    """Print the address of the live page about the fleet."""
    if arguments.html:
        return {}, client.call('page.html'), True
    answer = client.call('page.url')
    if not answer['url']:
        return answer, 'The page is turned off: metrics_port is 0.', True
    port = answer['url'].partition('//')[2].partition('/')[0].rpartition(':')[2]
    own = client.call('watcher.status')
    # Only the inventory knows the host by its name.
    tunnel = '\nIt is open to this host only. From your machine: ssh -L %s:localhost:%s USER@%s' % (port, port, own['address'])
    return answer, answer['url'] + tunnel * answer['local'], True
