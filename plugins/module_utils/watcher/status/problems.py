# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Everything that is wrong, as this host sees it: the command ``ringfleet status`` and the page show it.

It is computed from the answers of the other queries, so that all of them agree.
"""
from __future__ import annotations

from ...cluster.rotation import DONE
from ...cluster.record import REMOVAL
from ...lib import texts
from ...lib.fingerprint import without_figures
from ...lib.problems import kinds
from ...lib.problems.problem import Problem
from ...names import application_of
from . import causes, host_problems, losses
from .overview import Overview, overview


class AskedOnce:
    """Calls each query with the same parameters once. The status is computed from many of the answers that its callers need too."""

    def __init__(self, api):
        self._api, self._answers = api, {}

    def call(self, name, /, **params):
        key = name, repr(sorted(params.items()))
        if key not in self._answers:
            self._answers[key] = self._api.call(name, **params)
        return self._answers[key]


def examine(api, accept=()):
    """The answer of watcher.status with more keys: those of overview.Overview; ``problem_details`` and ``under_way``, Problems
    as dictionaries; ``problems``, the texts of the first; ``risks``, those of them that only the loss of another host would cause; ``summary`` and
    ``remedy`` about that loss; ``tolerance`` as in fleet.info; ``drill``, the ``outcome`` and the ``summary`` of the last one; ``dependencies`` and
    ``costs`` as in failover.plan.

    :param api: rpc.registry.Registry, or an object with the same ``call``. :param accept: as in failover.plan.
    """
    watcher = api.call('watcher.status')
    found = dict(watcher, summary='', remedy='', tolerance=None, drill={'outcome': '', 'summary': ''}, dependencies={}, costs=[])
    if watcher['failures']:
        found.update(_lists(while_unknown(watcher, watcher['failures'].values())), **Overview(_unknown(watcher))._asdict())
        return dict(found, problems=['%s: %s' % item for item in sorted(watcher['failures'].items())] + [
            str(each) for each in _own(watcher) if each.kind != kinds.TASK_FAILING and not each.is_under_way])
    hosts, workloads, fleet = api.call('host.info'), api.call('workload.info', prefetched=False), api.call('fleet.info')
    plan, tolerance = api.call('failover.plan', accept=list(accept)), fleet['failover']['tolerance']
    own = _own(watcher)
    problems = [*host_problems.observed(hosts), *host_problems.reported(hosts), *_missing(workloads, own), *_stuck(api.call('move.info', open=True)),
                *host_problems.expired_leases(hosts), *own, *_failover_problems(fleet), *map(Problem.from_dict, api.call('job.info')['problem_details']),
                *_unfinished(api.call('rotation.info')), *_new(watcher, workloads)]
    unprotected = {each.application for each in causes.with_causes(problems) if each.kind in causes.AGAINST_COPIES}
    problems = causes.with_causes(problems + losses.problems(tolerance, plan, unprotected))
    drill = {key: value for key, value in api.call('drill.info').items() if key in found['drill']}
    view = overview(hosts['hosts'], workloads['workloads'], fleet['failover']['pending'], problems, drill['outcome'] == 'failed')
    return dict(found, **_lists(problems), **view._asdict(), drill=drill,
                costs=[cost for each in plan['hosts'] for cost in each['costs']],
                summary=losses.summary(tolerance, plan), remedy=losses.remedy(problems), tolerance=tolerance, dependencies=plan['dependencies'])


def while_unknown(watcher, errors):
    """The Problems while this watcher cannot see the fleet. Without the ring or Docker, dozens of tasks fail. That is one problem."""
    found = [each for each in _own(watcher) if each.kind != kinds.TASK_FAILING]
    if not any(each.kind == kinds.DOCKER_SILENT for each in found):
        distinct = list({without_figures(each): each for each in sorted(errors)}.values())
        tasks = ' (failing: %s)' % texts.listed(sorted(watcher['failures']), 3) if watcher['failures'] else ''
        found.insert(0, Problem(kinds.FLEET_UNKNOWN, 'the state of the fleet is unknown. On %s%s: %s' % (watcher['host'], tasks, ' '.join(distinct[:2]))))
    return causes.with_causes(found)


def _lists(found):
    problems = [each for each in found if not each.is_under_way]
    return {'problems': [str(each) for each in problems], 'risks': [str(each) for each in problems if each.is_risk],
            'problem_details': [each.with_remedy().to_dict() for each in problems], 'under_way': [each.to_dict() for each in found if each.is_under_way]}


def _own(watcher):
    """What this host finds wrong with itself. :param watcher: the answer of watcher.status."""
    return [Problem.from_dict(each).reported_by(watcher['host']) for each in watcher['own_problem_details']]


def _missing(workloads, own):
    """This host shows its missing applications at once, before it reports them to the others."""
    reported = {each.application for each in own if each.kind == kinds.APPLICATION_MISSING}
    return [Problem(kinds.APPLICATION_MISSING, 'application %s is missing here' % each['name'], application=each['name'], host=workloads['observer'])
            for each in workloads['workloads'] if each['missing'] and not each['removed'] and each['name'] not in reported]


def _new(watcher, workloads):
    """People ask right after a deployment, and must not hear that all is well before the fleet knows what they have deployed."""
    known = {application_of(each['name']) for each in workloads['workloads'] if each['owner']}
    return [*(Problem(kinds.ADOPTION_UNDER_WAY, 'the new application %s is being adopted' % name, application=name, host=watcher['host'])
              for name in watcher['arriving'] if application_of(name) not in known),
            *(Problem(kinds.ADOPTION_UNDER_WAY, 'the new version of %(name)s is not recorded yet' % each, application=each['name'], host=each['owner'])
              for each in workloads['workloads'] if each['owner'] and each['change'] not in ('', REMOVAL))]


def _stuck(moves):
    return [Problem(kinds.MOVE_STUCK, 'move %s of application %s has been %s' % (each['id'], each['name'], texts.stuck(each)),
                    application=each['name'], subject=each['id'], peers=(each['source'], each['target'])) for each in moves['moves'] if each['stuck_s']]


def _unfinished(rotation):
    text = 'the rotation of the keys to generation %(generation)d has not ended: it is at the step %(step)s' % rotation
    return [] if rotation['step'] == DONE else [Problem(kinds.ROTATION_UNFINISHED, text)]


def _unknown(watcher):
    """The headline while tasks of this watcher fail."""
    if watcher['docker_silent_s']:
        return ('Docker on %s does not answer, so its applications may be down. Run "ringfleet status" on another host for the rest of the '
                'fleet.' % watcher['host'])
    return 'The watcher of %s has problems, so the state of the fleet is unknown.%s' % (
        watcher['host'], '' if watcher['own_problems'] else ' Applications keep running.')


def _failover_problems(fleet):
    """Workloads that wait for a new host, and a failover that is paused or impossible. :param fleet: the answer of fleet.info."""
    pause, failover = fleet['pause'], fleet['failover']
    found = [Problem(kinds.FAILOVER_PENDING, 'pending: %s (%s)' % (each['name'], each['reason']), application=each['name'], host=each['host'])
             for each in failover['pending']]
    if pause['reason']:
        found.append(Problem(kinds.FLEET_PAUSED, 'the fleet was paused by %s %d min ago: %s' % (pause['by'], pause['age_s'] // 60, pause['reason'])))
    elif not failover['armed']:
        found.append(Problem(kinds.FAILOVER_DISABLED, 'failover is disabled: %s' % failover['reason']))
    return found
