# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""All ring nodes lose their data. A new ring takes over the running containers, as docs/operate.md says."""
from __future__ import annotations

STEPS = 'systemctl stop ringfleet-watcher ringfleet-node && mv /var/lib/ringfleet/node /var/lib/ringfleet/node.lost'


def test_a_new_ring_takes_over_the_running_containers(fleet, name):
    fleet[2].run(name, '--restart', 'unless-stopped')
    fleet.wait_for_adoption(name)
    before = fleet[2].inspect(name)
    fleet.each(lambda host: host.sh('sh', '-c', STEPS))
    try:
        code, output = fleet.playbook('join')
        assert code == 0, output
        fleet.until(lambda: {each['liveness']['status'] for host in fleet.hosts for each in host.call('host.info')['hosts']} == {'alive'}, 'all hosts')
        fleet.wait_for_adoption(name)
        assert fleet.row(name)['owner'] == fleet[2].name
        after = fleet[2].inspect(name)
        assert (after['Id'], after['State']['StartedAt']) == (before['Id'], before['State']['StartedAt'])
    finally:
        fleet.each(lambda host: host.sh('rm', '-rf', '/var/lib/ringfleet/node.lost'))
