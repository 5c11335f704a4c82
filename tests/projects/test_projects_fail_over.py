# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A host is killed. Every project on it that can move runs again on the other hosts, and Docker Compose has nothing to change there."""
from __future__ import annotations

from concurrent.futures import ThreadPoolExecutor

import pytest

from integration.fleet import sh
from projects import moving
from projects.conftest import clean
from projects.project import Project, names
from projects.test_projects import WORKERS, start, up_changes_nothing


@pytest.fixture
def projects(fleet):
    """All projects that can move, on the last host, without the databases: they wait for their data as others do. Removed from all hosts at the end."""
    lost, found = fleet[3], [each for each in map(Project, names()) if not {'refused', 'rows'} & set(each.test)]
    clean(fleet)
    with ThreadPoolExecutor(WORKERS) as pool:
        list(pool.map(lambda each: place(fleet, each, lost), found))
        yield found
        sh('docker', 'start', lost.name)
        fleet.until(lambda: all(each['liveness']['status'] == 'alive' for each in fleet[1].call('host.info')['hosts']), '%s to be alive again' % lost.name, 300)
        list(pool.map(lambda each: [each.remove(host) for host in fleet.hosts], found))


def place(fleet, project, host):
    """Start a project on a host. If it has neighbours, it starts beside them on the first host, and moves."""
    if project.neighbours:
        start(fleet, project, fleet[1], host)
        assert moving.move(fleet, project.name, host) == ''
    else:
        start(fleet, project, host, fleet[1])


def test_projects_of_a_killed_host_run_on_the_others(fleet, projects):
    lost, wanted, waiting = fleet[3], {each.name for each in projects}, {each.name for each in projects if each.test.get('waits')}

    def rows():
        return {each['name']: each for each in fleet[1].call('workload.info')['workloads'] if each['name'] in wanted}

    fleet.until(lambda: len([each for each in rows().values() if each['owner'] == lost.name and each['spec_hash'] and not each.get('pinned')]) == len(wanted),
                'all to be adopted')
    sh('docker', 'kill', lost.name)
    fleet.until(lambda: all(each['owner'] != lost.name and not each['move'] for name, each in rows().items() if name not in waiting),
                'the failover of all projects without data', 300)
    hosts, owners = {each.name: each for each in fleet.hosts}, {name: row['owner'] for name, row in rows().items()}
    with ThreadPoolExecutor(WORKERS) as pool:
        list(pool.map(lambda each: runs_as_before(fleet, each, hosts[owners[each.name]]), [each for each in projects if each.name not in waiting]))
    reasons = {each['name']: each['reason'] for each in fleet[1].call('fleet.info')['failover']['pending']}
    assert {name: owners[name] for name in waiting} == {name: lost.name for name in waiting}
    assert [name for name in waiting if 'its host' not in reasons[name]] == []


def runs_as_before(fleet, project, host):
    """Check that a project works on its new host, and that ``docker compose up -d`` keeps its containers."""
    project.check(fleet, host)
    up_changes_nothing(project, host)
