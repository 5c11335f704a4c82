# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Everything that is wrong, as this host sees it: the command ``ringfleet status`` and the page show it.

It is computed from the answers of the other queries, so that all of them agree.
"""
from __future__ import annotations

from ...lib import texts
from ...names import application_of
from . import losses
from .workload_states import TROUBLED


class AskedOnce:
    """Calls each query with the same parameters once. The status is computed from many of the answers that its callers need too."""

    def __init__(self, api):
        self._api, self._answers = api, {}

    def call(self, name, /, **params):
        key = name, repr(sorted(params.items()))
        if key not in self._answers:
            self._answers[key] = self._api.call(name, **params)
        return self._answers[key]


def examine(api, accept=(), is_for_all=False):
    """The answer of watcher.status with more keys: ``headline``, what is down and what is done about it; ``problems``, a list of texts; ``risks``, those
    of them that only the loss of another host would cause; ``summary`` and ``remedy`` about that loss; ``tolerance`` as in fleet.info; ``drill``, the
    ``outcome`` and the ``summary`` of the last one; ``dependencies`` as in failover.plan.

    :param api: rpc.registry.Registry, or an object with the same ``call``. :param accept: as in failover.plan.
    :param is_for_all: word the problems of this host as the other hosts do.
    """
    watcher = api.call('watcher.status')
    problems = ['%s: %s' % item for item in sorted(watcher['failures'].items())]
    found = dict(watcher, headline='', problems=problems + _own(watcher, problems), risks=[], summary='', remedy='', tolerance=None,
                 drill={'outcome': '', 'summary': ''}, dependencies={})
    if watcher['failures']:
        return dict(found, headline=_unknown(watcher))
    hosts, workloads, fleet = api.call('host.info'), api.call('workload.info', prefetched=False), api.call('fleet.info')
    plan, tolerance = api.call('failover.plan', accept=list(accept)), fleet['failover']['tolerance']
    problems = hosts['problems'] + reported(hosts)
    if not is_for_all:
        problems.extend('application %s is missing here' % each['name'] for each in workloads['workloads']
                        if each['missing'] and not each['removed']
                        if not any('application %s is missing' % each['name'] in text for text in watcher['own_problems']))
        problems.extend('application %s: %s' % item for item in sorted(workloads['problems'].items()))
    problems.extend('move %s of application %s has been %s' % (each['id'], each['name'], texts.stuck(each))
                    for each in api.call('move.info', open=True)['moves'] if each['stuck_s'])
    problems.extend('the lease of host %s has expired: other hosts take over its exclusive applications' % each['host']
                    for each in hosts['hosts'] if each['lease']['expired'])
    if not is_for_all:
        problems.extend('exclusive: %s' % each for each in watcher['exclusive'])
        problems.extend(api.call('standby.info')['problems'])
    problems.extend(_own(watcher, () if is_for_all else problems))
    risks = losses.problems(tolerance, plan)
    problems.extend(_failover_problems(fleet) + risks)
    drill = {key: value for key, value in api.call('drill.info').items() if key in found['drill']}
    return dict(found, headline=_headline(hosts, workloads, fleet, problems, drill), problems=problems, risks=risks, drill=drill,
                summary=losses.summary(tolerance, plan), remedy=losses.remedy(plan), tolerance=tolerance, dependencies=plan['dependencies'])


def host_problems(answer):
    """Texts about hosts that are not alive and about clocks that are off. :param answer: the answer of host.info."""
    found = []
    for each in answer['hosts']:
        liveness = each['liveness']['status']
        # While failure detection is suspended no host is judged. The line about that, below, is enough.
        if each['state'] != 'left' and liveness != 'alive' and not (liveness == 'not judged' and answer['detector_suspended']):
            found.append('host %s: %s' % (each['host'], texts.liveness(each) if liveness == 'in maintenance' else liveness))
    found.extend(texts.clock_off(each) for each in answer['hosts'] if each['clock']['skewed'])
    if answer['detector_suspended'] and any(each['host'] != answer['observer'] and each['state'] != 'left' for each in answer['hosts']):
        found.append('failure detection on this host is suspended: %s' % answer['detector_suspended'])
    return found


def _own(watcher, problems):
    """What this host finds wrong with itself, without what the problems already contain. :param watcher: the answer of watcher.status."""
    return ['host %s: %s' % (watcher['host'], text) for text in watcher['own_problems']
            if not any(text in each or each in text for each in problems)]


def _unknown(watcher):
    """The headline while tasks of this watcher fail."""
    if watcher['docker_silent_s']:
        return ('Docker on %s does not answer, so its applications may be down. Run "ringfleet status" on another host for the rest of the '
                'fleet.' % watcher['host'])
    return 'The watcher of %s has problems, so the state of the fleet is unknown.%s' % (
        watcher['host'], '' if watcher['own_problems'] else ' Applications keep running.')


def reported(answer):
    """What the other hosts find wrong with themselves. The last report of a host that is silent is out of date. :param answer: the answer of host.info."""
    return ['host %s: %s' % (each['host'], text) for each in answer['hosts']
            if each['host'] != answer['observer'] and each['state'] != 'left' and each['load'] and not each['heartbeat']['silent']
            for text in each['load']['problems']]


def _failover_problems(fleet):
    """Texts about workloads that wait for a new host, and about a failover that is paused or impossible. :param fleet: the answer of fleet.info."""
    pause, failover = fleet['pause'], fleet['failover']
    found = ['pending: %s (%s)' % (each['name'], each['reason']) for each in failover['pending']]
    if pause['reason']:
        found.append('the fleet was paused by %s %d min ago: %s' % (pause['by'], pause['age_s'] // 60, pause['reason']))
    elif not failover['armed']:
        found.append('failover is disabled: %s' % failover['reason'])
    return found


def _wanted_on(owners, workloads):
    """Names of the workloads that should run on these hosts."""
    return [each['name'] for each in workloads['workloads'] if each['owner'] in owners and each['desired_state'] == 'running']


def _waiting_for_maintenance(hosts, workloads):
    """Texts about applications that may be down with a host in maintenance."""
    for host in (each['host'] for each in hosts['hosts'] if each['liveness']['status'] == 'in maintenance' and each['heartbeat']['silent']):
        names = _wanted_on([host], workloads)
        if names:
            yield '%s is in maintenance and does not report. No failover until that ends: %s. If it is off and will not return, run "ringfleet back %s".' % (
                host, texts.listed(names), host)


def _headline(hosts, workloads, fleet, problems, drill):
    """What a person wants to know first: what is down, and what is done about it."""
    down = [each['host'] for each in hosts['hosts'] if each['liveness']['status'] == 'down' and each['state'] != 'left']
    pending = fleet['failover']['pending']
    starting, waiting = ([each for each in pending if each['under_way'] == under_way] for under_way in (True, False))
    found = ['%s %s down.' % (texts.listed(down), 'is' if len(down) == 1 else 'are')] if down else []
    if starting:
        found.append('Now starting on other hosts: %s.' % texts.listed([each['name'] for each in starting]))
    if waiting:
        found.append('Still down: %s (%s).' % (texts.listed([each['name'] for each in waiting]), waiting[0]['reason']))
    if down and not pending:
        left = _wanted_on(down, workloads)
        troubled = [each['name'] for each in workloads['workloads'] if each['state'] in TROUBLED]
        found.append('Soon starting on other hosts: %s.' % texts.listed(left) if left else 'Other hosts run its applications. These have a problem: %s.'
                     % texts.listed(troubled) if troubled else 'All applications run on the other hosts.')
    found.extend(_waiting_for_maintenance(hosts, workloads))
    leaving = [each['host'] for each in hosts['hosts'] if each['state'] == 'leaving' and each['host'] not in down]
    if leaving:
        found.append('%s %s being drained.' % (texts.listed(leaving), 'is' if len(leaving) == 1 else 'are'))
    if found:
        return ' '.join(found)
    if problems:
        return '%d problem%s.' % (len(problems), '' if len(problems) == 1 else 's')
    if drill['outcome'] == 'failed':
        return 'All applications run, but the last drill has failed.'
    count = len({application_of(each['name']) for each in workloads['workloads'] if each['owner']})
    return 'All is well: %d application%s on %d hosts.' % (count, '' if count == 1 else 's', sum(each['state'] != 'left' for each in hosts['hosts']))
