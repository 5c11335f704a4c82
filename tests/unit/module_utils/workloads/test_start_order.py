# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""In which order the containers of a project start, and what each of them waits for."""
from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.start_order import in_turn, levels, waits_for


def container(name, depends_on='', created='1', status='running', health='', exit_code=0):
    """An inspected container of Compose v2; of Compose v1 if ``depends_on`` is None."""
    labels = {'com.docker.compose.service': name}
    if depends_on is not None:
        labels['com.docker.compose.depends_on'] = depends_on
    return {'Id': name, 'Name': '/' + name, 'Created': created, 'Config': {'Labels': labels},
            'State': {'Status': status, 'Health': {'Status': health}, 'ExitCode': exit_code}}


def names(found):
    return [[each['Id'] for each in level] for level in found]


def test_services_start_after_those_that_they_depend_on():
    found = [container('web', 'api:service_started:false'), container('api', 'db:service_healthy:true,cache:service_started:false'),
             container('db'), container('cache'), container('cron', 'gone:service_started:false')]
    assert names(levels(found)) == [['cache', 'cron', 'db'], ['api'], ['web']]


def test_without_conditions_containers_start_as_they_were_created():
    assert names(levels([container('a', None, '3'), container('b', None, '1'), container('c', '', '2')])) == [['b'], ['c'], ['a']]


def test_a_cycle_is_started_as_it_was_created():
    assert names(levels([container('a', 'b:service_started:false', '2'), container('b', 'a:service_started:false', '1')])) == [['b'], ['a']]


@pytest.mark.parametrize(('condition', 'other', 'waits'), [
    ('service_started', {'health': 'starting'}, ''),
    ('service_healthy', {'health': 'starting'}, 'container db to become healthy'),
    ('service_healthy', {'health': 'healthy'}, ''),
    # As when a host boots: what was running before is started even if a dependency has a problem.
    ('service_healthy', {'health': 'unhealthy'}, ''),
    ('service_healthy', {'status': 'exited', 'exit_code': 1}, ''),
    ('service_completed_successfully', {}, 'container db to end'),
    ('service_completed_successfully', {'status': 'exited'}, '')])
def test_a_container_waits_while_its_condition_can_still_come_true(condition, other, waits):
    web, db = container('web', 'db:%s:false' % condition, status='created'), container('db', **other)
    assert waits_for(web, [web, db]) == waits
    assert waits_for(web, [web]) == ''


def test_a_container_does_not_start_before_a_dependency_that_is_still_waiting():
    found = [container('web', 'api:service_started:false', status='created'), container('api', 'db:service_healthy:false', status='created'),
             container('db', health='starting')]
    turns = [[(each['Id'], waits) for each, waits in level] for level in in_turn(found, lambda: found, {'web', 'api'})]
    assert turns == [[], [('api', 'container db to become healthy')], [('web', 'container db to become healthy')]]
