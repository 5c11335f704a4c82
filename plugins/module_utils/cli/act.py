# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The commands that change something. They return the same as those in show.py, and follow long operations to their end."""
from __future__ import annotations

from ..lib import texts
from ..rpc import operations
from ..rpc.client import deploying, person
from ..rpc.operation_record import of_drain, outcome_of
from . import tables

_MOVE_S, _MORE_S, _RELEASE_S, _SEND_S = 3600, 300, 30, 120
_DOWNTIME = '\nJudging by its last standby copy, it will be down for about %s, plus the time to stop and start it.'


def move(client, arguments):
    """Move an application to a host, by default to the best one, and wait until it runs there."""
    more = {'undo': True} if arguments.undo else {}
    check = client.call('move.check', name=arguments.name, target=arguments.host, **more)
    if not check['moves']:
        return check, 'Application %s is on %s already.' % (check['name'], check['target']), True
    downtime = _DOWNTIME % texts.age(max(1, check['downtime_s'])) if check['downtime_s'] is not None else ''
    if arguments.dry_run:
        return check, 'Application %(name)s would move from %(source)s to %(target)s: %(reason)s' % check + downtime, True
    arguments.say('Moving %(name)s from %(source)s to %(target)s.' % check + downtime)
    answer = operations.move(client, arguments.name, arguments.host, person(), _MOVE_S, arguments.progress.show, **more)
    if answer['target'] not in ('', check['target']):
        arguments.say('%(target)s has declined, or was no longer the best host. For the reason: ringfleet why %(name)s' % check)
    return answer, outcome_of(answer), answer['outcome'] == 'done'


def drill(client, arguments):
    """Try moves, ports, shared networks and a failover on all hosts, with a tiny application of the fleet's own."""
    answer = operations.drill(client, arguments.hosts, person(), arguments.port, arguments.show, arguments.progress.show)
    return answer, answer['summary'], answer['outcome'] in ('passed', 'skipped')


def scale(client, arguments):
    """Run an application without data on the given number of hosts, and wait until its replicas are healthy."""
    answer = client.call('replicas.scale', name=arguments.name, replicas=arguments.replicas, check=arguments.dry_run)
    if arguments.dry_run:
        return answer, 'The number of replicas of %(name)s is %(before)s and would be %(wanted)s.' % answer, True
    answer = operations.replicas(client, arguments.name, _MOVE_S, show=arguments.progress.show)
    return answer, tables.replicas(answer), not answer['failure'] and not answer['shortage']


def drain(client, arguments):
    """Move all applications off a host, for example before maintenance. "ringfleet undrain HOST" takes it back."""
    if arguments.dry_run:
        answer = client.call('drain.plan', hosts=[arguments.host])
        return answer, tables.drain_plan(answer), not answer['without_room'] and not answer['pinned']
    begun = client.call('drain.start', host=arguments.host, by=person(), partial=arguments.partial)
    said, names = set(), {*begun['left'], *(each['name'] for each in begun['moved'] + begun['under_way'])}

    def say_once(text, key):
        if key not in said:
            said.add(key)
            arguments.say(text)

    def ended(now):
        arguments.progress.show(of_drain(now))
        names.update(now['left'])
        text = '%d of %d applications have left %s.' % (len(names) - len(now['left']), len(names), now['host'])
        say_once(text, text)
        for each in now['blockers']:
            # Some reasons contain a time that grows.
            say_once('  %s stays: %s. %s' % (each['name'], each['reason'], each['remedy']), (each['name'], each['remedy']))
        return now['ended']

    try:
        answer = operations.drain(client, arguments.host, _MOVE_S + _MORE_S, ended)
    except KeyboardInterrupt:
        arguments.say('%s is not empty yet. The drain goes on. To end it: ringfleet undrain %s' % (arguments.host, arguments.host))
        raise
    if not answer['ended']:
        return answer, '%s is not empty yet: %s. The drain goes on. Run the command again to wait for its end.' % (
            answer['host'], ', '.join(answer['left'])), False
    return answer, answer['failure'] or '%s is %s.' % (answer['host'], answer['state']), not answer['failure']


def pause(client, arguments):
    """Pause automatic moves and failover of the whole fleet, for example while you change the network."""
    answer = client.call('fleet.pause', reason=arguments.reason, by=person())
    return answer, 'The fleet is paused: if a host fails now, nothing starts elsewhere. "ringfleet unpause" ends the pause.', True


def unpause(client, _arguments):
    """End the pause of the fleet."""
    answer = client.call('fleet.pause', reason='', by=person())
    return answer, 'The fleet moves and restarts applications again.', True


def undrain(client, arguments):
    """End the drain of a host, and use the host again."""
    answer = client.call('drain.cancel', host=arguments.host, by=person())
    return answer, '%s is used again.' % answer['host'], True


def resume(client, arguments):
    """The former name of "undrain" with a host, and of "unpause" without one."""
    return undrain(client, arguments) if arguments.host else unpause(client, arguments)


def lock(client, arguments):
    """Keep an application where it is, for example during a backup."""
    answer = client.call('lock.take', name=arguments.name, by=person(), reason=arguments.reason, for_s=arguments.seconds)
    return answer, 'Application %s is locked until %s UTC.' % (answer['name'], tables.clock(answer['lock']['until'])), True


def unlock(client, arguments):
    """Release the lock of an application."""
    answer = client.call('lock.release', name=arguments.name, by=person(), force=arguments.force)
    return answer, 'Application %s %s.' % (answer['name'], 'is no longer locked' if answer['changed'] else 'was not locked'), True


def send_files(client, arguments):
    """Bring files that have changed on this host, such as a renewed certificate, to an application that mounted them here before it moved."""
    answer = deploying(client, _SEND_S).call('compose.send_renewed', name=arguments.name, check=arguments.dry_run)
    if not answer['write']:
        return answer, '%s on %s has all changes of this host.' % (arguments.name, answer['host']), True
    return answer, '%s to %s: %s\nMost programs read them only after a reload or restart.' % (
        'Would send' if arguments.dry_run else 'Sent', answer['host'], texts.listed(answer['write'])), True


def release(client, arguments):
    """Let the fleet forget an application. It keeps running where it is, but no longer moves or starts elsewhere."""
    local = client.call('workload.set', state='released', name=arguments.name, wait_s=_RELEASE_S)
    remote = client.poll(lambda answer: not answer['silent'], 'workload.outcomes', timeout_s=_RELEASE_S, asked=local['asked'])
    outcomes = local['outcomes'] + remote['outcomes']
    refused = ['%s: %s' % (each['host'], each['refused']) for each in outcomes if each['refused']]
    refused += ['%s does not answer' % host for host in remote['silent'].values()]
    done = any(each['changed'] for each in outcomes)
    return outcomes, '; '.join(refused) or 'The fleet %s %s.' % ('has forgotten' if done else 'does not manage', arguments.name), not refused


def away(client, arguments):
    """Start maintenance of this host: until it ends, the host may be down without failover. A planned shutdown or reboot starts it by itself."""
    answer = client.call('maintenance.start', **({'for_s': arguments.seconds} if arguments.seconds else {}))
    return answer, '%s is in maintenance until %s UTC. "ringfleet back" or a restart of its watcher ends it earlier.' % (
        answer['host'], tables.clock(answer['maintenance_until'])), True


def back(client, arguments):
    """End the maintenance of this host, or of another one. If that host is silent, its applications then fail over."""
    answer = client.call('maintenance.end', **({'host': arguments.host} if arguments.host else {}))
    return answer, '%s is no longer in maintenance' % answer['host'], True


def use_copy(client, arguments):
    """Start an application of a lost host with the newest copy of its data, even if that is older than its label allows."""
    answer = client.call('standby.use', name=arguments.name)
    text = '%s will start with the newest copy of its data. "ringfleet why %s" shows the progress.' % (answer['name'], answer['name'])
    return answer, text + ('\nWARNING: %s' % answer['warning'] if 'warning' in answer else ''), True


def take_back(client, arguments):
    """Give data that an application left on this host its original names again, for example to compare it. Changes nothing on other hosts."""
    answer = client.call('data.take_back', instance=arguments.copy)
    return answer, '\n'.join('%s is back' % path for path in answer['paths']), True


def join(client, _arguments):
    """Make this host a full member again after it was drained or left. The playbook ringfleet.core.join runs this command."""
    answer = client.call('host.join', by='ringfleet join')
    return answer, '%s is %s, generation %d' % (answer['host'], answer['state'] or 'not a member yet', answer['generation']), True
