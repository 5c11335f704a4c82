# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The commands that only show something. Each returns the watcher's answer, a tables.Table or a text, and whether all is well."""
from __future__ import annotations

import contextlib
import time

from ..errors import ConfigError, StateRefused
from ..rpc import history
from . import tables
from .explanation import Explanation

_POLL_S = 1.0
_STORY_S = 30 * 86400


def ps(client, arguments):
    """Show all managed applications, where they run, and why some cannot move."""
    answer = client.call('workload.info')
    answer['copies'] = client.call('staging.info')['copies']
    shown = answer if arguments.all else tables.without_removed(answer)
    well = not answer['problems'] and not any(each['tone'] == 'bad' for each in answer['workloads'])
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
    return dict(zip(('workloads', 'load', 'decisions', 'moves'), answers)), Explanation(name, *answers, files, plan, host_names), True


def plan(client, arguments):
    """Show what the loss of each host would do now."""
    answer = client.call('failover.plan', hosts=arguments.hosts)
    return answer, tables.plan(answer), all(each['can_be_lost'] for each in answer['hosts'])


def moves(client, arguments):
    """Show open moves, newest first."""
    answer = client.call('move.info', open=not arguments.all)
    return answer, tables.moves(answer), not any(each['stuck_s'] for each in answer['moves'])


def events(client, arguments):
    """Show the events of the last hour, or what has happened to an application in the last 30 days."""
    answer = client.call('event.info', name=arguments.name, since=arguments.since, since_s=_STORY_S if arguments.name else 3600)
    if arguments.follow:
        _follow(client, answer, arguments.name, arguments.say)
    return answer, tables.events(answer), True


def _follow(client, answer, name, say):
    """Print events as they come, until the user interrupts that."""
    seen = set()
    while True:
        fresh = [each for each in answer['events'] if (each['host'], each['id']) not in seen]
        seen = {(each['host'], each['id']) for each in answer['events']}
        for each in fresh:
            say('  '.join(filter(None, (tables.clock(each['sent_at']), each['host'], each['kind'], each['name'], each['detail']))))
        time.sleep(_POLL_S)
        answer = client.call('event.info', name=name, since_s=120)


def logs(client, arguments):
    """Show the log of an application, also from its earlier hosts and containers."""
    since, until = arguments.since, arguments.until
    if arguments.follow and (since or until):
        raise ConfigError('--follow shows new lines, and takes no times', 'Leave out --follow, or use --tail.')
    if arguments.follow:
        if arguments.services:
            # It refuses a service that does not exist.
            client.call('workload.logs', name=arguments.name, lines=1, services=arguments.services)
        # Other commands start faster without its imports.
        from .follow import follow
        follow(client, arguments)
    answer = history.patient(client).call('workload.logs', name=arguments.name, lines=arguments.lines, since=since, until=until, services=arguments.services)
    for source, reason in answer['unread'].items():
        arguments.say('The lines of %s are missing: %s' % (source, reason))
    for note in answer['notes']:
        arguments.say(note)
    return answer, answer['text'].rstrip('\n'), not answer['unread']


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
        return {}, history.page(client), True
    answer = client.call('page.url')
    if not answer['url']:
        return answer, 'The page is turned off: metrics_port is 0.', True
    port = answer['url'].partition('//')[2].partition('/')[0].rpartition(':')[2]
    own = client.call('watcher.status')
    # Only the inventory knows the host by its name.
    tunnel = '\nIt is open to this host only. From your machine: ssh -L %s:localhost:%s USER@%s' % (port, port, own['address'])
    return answer, answer['url'] + tunnel * answer['local'], True
