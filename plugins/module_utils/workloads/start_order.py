# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The order in which the containers of a Compose project start, by the conditions of ``depends_on``. Pure.

Compose v2 stores these conditions in a label, such as ``db:service_healthy:true,cache:service_started:false``. Compose v1 does not; its containers
start in the order of their creation.
"""
from __future__ import annotations

from graphlib import CycleError, TopologicalSorter

from ..engine.create_request import labels_of, name_of
from ..engine.health import STARTING, UNHEALTHY, health_of
from ..names import LABEL_DEPENDS_ON, LABEL_SERVICE, UP

_HEALTHY, _COMPLETED = 'service_healthy', 'service_completed_successfully'


def conditions(inspected):
    """{service: condition} of the services on which a container depends."""
    found = {}
    for each in filter(None, labels_of(inspected).get(LABEL_DEPENDS_ON, '').split(',')):
        service, _colon, rest = each.partition(':')
        found[service] = rest.partition(':')[0]
    return found


def jobs_of(containers):
    """The services for whose end other inspected containers wait."""
    return {service for each in containers for service, condition in conditions(each).items() if condition == _COMPLETED}


def levels(containers):
    """Group inspected containers by the order in which they start. Those of one level can start, and stop, at the same time."""
    created = sorted(containers, key=lambda each: (each.get('Created', ''), each['Name']))
    if any(LABEL_DEPENDS_ON not in labels_of(each) for each in created):
        return [[each] for each in created]
    services = {}
    for each in created:
        services.setdefault(labels_of(each).get(LABEL_SERVICE, ''), []).append(each)
    sorter = TopologicalSorter({name: set(conditions(group[0])) & set(services) for name, group in services.items()})
    try:
        sorter.prepare()
    except CycleError:
        # Compose refuses such a project, so the labels were changed by hand.
        return [[each] for each in created]
    found = []
    while sorter.is_active():
        ready = sorted(sorter.get_ready())
        found.append([each for name in ready for each in services[name]])
        sorter.done(*ready)
    return found


def waits_for(inspected, containers):
    """What a container waits for before it starts, or ''.

    It waits only as long as a condition can still come true. After that it starts anyway, like all containers when a host boots.

    :param containers: the inspected containers of the project that run.
    """
    wanted = conditions(inspected)
    for other in containers:
        service, health = labels_of(other).get(LABEL_SERVICE), health_of(other)
        if service not in wanted or other is inspected:
            continue
        name = name_of(other)
        if wanted[service] == _HEALTHY and health.status in UP and health.check == STARTING:
            return 'container %s to become healthy' % name
        if wanted[service] == _COMPLETED and health.status in UP:
            return 'container %s to end' % name
    return ''


def are_conditions_met(inspected, containers):
    """Whether Compose would start a container now. :param containers: all inspected containers of the project."""
    wanted = conditions(inspected)

    def is_met(condition, health):
        if condition == _COMPLETED:
            return health.status == 'exited' and not health.exit_code
        if condition == _HEALTHY:
            return health.status in ('running', 'paused') and health.check not in (STARTING, UNHEALTHY)
        return condition is None or health.status != 'created'

    return all(is_met(wanted.get(labels_of(each).get(LABEL_SERVICE)), health_of(each)) for each in containers)


def in_turn(containers, inspect, idents, crashed=()):
    """Yield, level by level, [(inspected container, what it waits for or '')] for stopped containers of a project.

    The caller starts those that do not wait before it takes the next level. A container whose start has failed keeps no other down.

    :param containers: all inspected containers of the project. :param inspect: returns them again. :param idents: ids of those that are to start.
    :param crashed: ids of those that ended by themselves. They do not wait, and none waits for them: a crash loop would never end the wait.
    """
    waiting = {}
    for level in levels(containers):
        due, found = [each for each in level if each['Id'] in idents], []
        # Inspect again: containers that were started just now may have to become healthy first.
        running = [each for each in inspect() if each['State']['Status'] in UP and each['Id'] not in crashed] if any(map(conditions, due)) else []
        for each in due:
            waits = next((waiting[service] for service in conditions(each) if service in waiting), '') or waits_for(each, running)
            if each['Id'] in crashed:
                waits = ''
            if waits:
                waiting[labels_of(each).get(LABEL_SERVICE)] = waits
            found.append((each, waits))
        yield found
