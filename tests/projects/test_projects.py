# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Each project of this folder moves to another host and back, or is refused. See tests/projects/README.md."""
from __future__ import annotations

import contextlib
from concurrent.futures import ThreadPoolExecutor

import pytest
from lab import databases, hosts

from projects import moving
from projects.project import Project, names

# Projects that are tested at the same time. Most of the time is spent waiting for health checks and moves.
WORKERS = 4


@pytest.fixture(scope='session')
def runs(request, fleet):
    """{folder: future}. Starts the selected projects in parallel; each test waits for its own."""
    selected = [Project(item.callspec.params['folder']) for item in request.session.items if item.function is test_project]
    if any('rows' in each.test for each in selected):
        image = databases.ensure()
        fleet.each(lambda host: hosts.load(host.name, image))
    with ThreadPoolExecutor(WORKERS) as pool:
        yield {each.source.name: pool.submit(run, fleet, each) for each in selected}
        pool.shutdown(cancel_futures=True)


@pytest.mark.parametrize('folder', names())
def test_project(runs, folder):
    runs[folder].result()


def run(fleet, project):
    """Start a project on the first host, move it to another one and back, and test it as its test.yml declares.

    Each host has another version of Docker. Every second project moves to the second host, the others to the third.
    """
    source, target = fleet[1], fleet[2 if project.source.name in names()[1::2] and 'refused' not in project.test else 3]
    try:
        start(fleet, project, source, target)
        if 'refused' in project.test:
            stays(fleet, project, source, target)
        else:
            for here, there in ((source, target), (target, source)):
                moves(fleet, project, here, there)
                up_changes_nothing(project, there)
    finally:
        for host in fleet.hosts:
            project.remove(host)


def start(fleet, project, source, target):
    """Start the project on its source, after the commands that prepare the hosts."""
    for key, host in (('on_source', source), ('on_target', target)):
        if key in project.test:
            host.sh('sh', '-c', project.test[key])
    project.up_neighbours(source)
    project.copy_to(source)
    project.up(source)
    if 'after_start' in project.test:
        project.sh(source, project.test['after_start'])
    fleet.until(lambda: project.is_healthy(source), '%s to be healthy' % project.name)


def moves(fleet, project, source, target):
    """Move the project, and check that everything is on the target and nothing on the source."""
    project.check(fleet, source)
    # Without a change, the second move could use the files that the first one left on its source.
    project.sh(source, 'echo "edited on %s" > edited' % source.name)
    before = project.state(source)
    with writing(fleet, project, source, target):
        assert moving.move(fleet, project.name, target) == ''
    assert project.containers(source) + project.networks(source) == []
    fleet.until(lambda: project.is_healthy(target), '%s to be healthy' % project.name)
    assert project.state(target) == before
    project.check(fleet, target)


@contextlib.contextmanager
def writing(fleet, project, source, target):
    """Write to the databases of the project during its move, and check that each row that they acknowledged is there afterwards."""
    services = list(project.test.get('rows', ()))
    before = {service: len(project.rows(source, service)) for service in services}
    with ThreadPoolExecutor(len(services) or 1) as pool:
        acknowledged = {service: pool.submit(project.write_rows, source, service) for service in services}
        fleet.until(lambda: all(len(project.rows(source, service)) > before[service] for service in services), 'rows in %s' % project.name)
        yield
    for service, rows in acknowledged.items():
        assert rows.result()
        fleet.until(lambda service=service: project.rows(target, service), 'the database of %s' % project.name)
        assert set(rows.result()) <= set(project.rows(target, service))


def up_changes_nothing(project, host):
    """Check that ``docker compose up -d`` keeps the containers."""
    before = project.ids(host)
    project.up(host)
    assert project.ids(host) == before


def stays(fleet, project, source, target):
    """Check that a move is refused with the expected reason, and that it changes nothing."""
    before = project.containers(source)
    reason = moving.move(fleet, project.name, target)
    assert project.test['refused'].format(source=source.name, target=target.name) in reason
    assert project.containers(source) == before
    assert project.containers(target) + project.networks(target) == []
