# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A PostgreSQL with standby copies is being written to when all hosts lose power."""
from __future__ import annotations

import pytest
from lab import databases, hosts

from integration.fleet import sh

# Writes numbered rows as fast as the database acknowledges them.
WRITER = ('database postgres /data & until last=$(database postgres read); do sleep 0.2; done; '
          'n=$(echo "$last" | tail -n 1); while database postgres write $((n = n + 1)); do :; done')


@pytest.fixture(scope='module')
def image(fleet):
    """The image with PostgreSQL, on all hosts."""
    made = databases.ensure()
    fleet.each(lambda host: hosts.load(host.name, made))
    return made


@pytest.fixture
def lost(fleet):
    """The last host, which is started again at the end."""
    yield fleet[3]
    sh('docker', 'start', fleet[3].name)
    fleet.until(lambda: all(each['liveness']['status'] == 'alive' for each in fleet[1].call('host.info')['hosts']), 'all hosts to be alive', 300)


def rows_of(host, name):
    """The rows in a running database."""
    return [int(each) for each in host.docker('exec', name, 'database', 'postgres', 'read').split()]


def copies(fleet, name):
    """The copies of the data of a database, as standby.info shows them."""
    return [each for each in fleet[1].call('standby.info')['copies'] if each['name'] == name]


@pytest.fixture
def database(fleet, name, volume, image, lost):
    """The name of a database on the last host that is being written to and has two copies."""
    lost.run(name, '--restart', 'unless-stopped', '-v', '%s:/data' % volume, '--label', 'ringfleet.standby=1m', image=image, command=('sh', '-c', WRITER))
    fleet.wait_for_adoption(name)
    fleet.until(lambda: len(copies(fleet, name)) == 2, 'the first copies')
    return name


def test_after_a_power_failure_of_all_hosts_no_old_copy_is_started(fleet, database, lost):
    """The host with the database boots last."""
    acknowledged = rows_of(lost, database)
    fleet.each(lambda host: sh('docker', 'kill', host.name))
    for host in fleet.hosts[:2]:
        sh('docker', 'start', host.name)
    fleet.until(lambda: [each['state'] for each in fleet[1].call('host.info', name=lost.name)['hosts']] == ['down'], 'the last host to be marked down', 300)
    fleet.until(lambda: 'newer data than the copies' in fleet[1].sh('ringfleet', 'status', check=False), 'the reason why the database waits')
    sh('docker', 'start', lost.name)
    rows = fleet.until(lambda: rows_of(lost, database), 'the database on its own host', 300)
    assert rows[:len(acknowledged)] == acknowledged
    assert fleet.row(database)['owner'] == lost.name
    assert [host.docker('ps', '-aq', '--filter', 'name=^%s$' % database) for host in fleet.hosts[:2]] == ['', '']
