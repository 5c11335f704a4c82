# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""After a boot Docker tries only once to start a container. If that fails, the watcher tries again."""
from __future__ import annotations

import pytest

PORT = '8098'
BLOCKER = 'rflab-port-blocker'


@pytest.fixture
def blocked_host(fleet, name):
    """The last host, after Docker restarted there and could not start a container because its port was taken."""
    host = fleet[3]
    host.run(name, '--restart', 'always', '-p', '%s:80' % PORT)
    fleet.wait_for_adoption(name)
    host.sh('systemctl', 'stop', 'docker.socket', 'docker.service')
    try:
        host.sh('systemd-run', '--quiet', '--unit', BLOCKER, 'python3', '-m', 'http.server', PORT)
        fleet.until(lambda: host.sh('ss', '-Hltn', 'sport = :%s' % PORT), 'the blocker to take the port')
    finally:
        host.sh('systemctl', 'start', 'docker.service')
    yield host
    host.sh('systemctl', 'stop', BLOCKER, check=False)


def test_the_container_starts_when_its_port_is_free(fleet, name, blocked_host):
    before = fleet.row(name)
    fleet.until(lambda: '%s does not start: ' % name in blocked_host.call('watcher.status')['message'], 'a failed start')
    assert blocked_host.inspect(name)['State']['Status'] == 'exited'
    blocked_host.sh('systemctl', 'stop', BLOCKER)
    fleet.until(lambda: blocked_host.inspect(name)['State']['Status'] == 'running', 'the container to start')
    after = fleet.row(name)
    assert (after['owner'], after['epoch'], after['instance'], after['desired_state']) == (blocked_host.name, before['epoch'], before['instance'], 'running')
    fleet.assert_runs_once(name)
