# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The command "ringfleet compose restart" must never remove an application.

One of three replicas has no container, for example because somebody has cleaned up a broken deployment there with "docker compose down".
"ringfleet compose restart" prefers that replica, because it is unhealthy. Compose has nothing to restart there and ends with status 0.
The two healthy replicas should go on serving. If they do not, "ringfleet status" should at least say so.
"""

from __future__ import annotations

import pytest
from simulator.fixtures.replicas import deploy, end_hold, fleet_with_replicas, healthy, hold, set_of


@pytest.mark.parametrize('before', ['a broken deployment was removed ten minutes ago', 'a replica was removed ten seconds ago'])
def test_the_healthy_replicas_survive_a_restart(before):
    fleet = fleet_with_replicas()
    if 'broken' in before:
        deploy(hold(fleet, 'h1'), 'broken:2', label='3')
        assert end_hold(fleet, 'h1')['failure']
    fleet['h1'].engine.remove_running('shop')
    fleet.run(600 if 'broken' in before else 10)
    assert healthy(fleet) == {'h2': 'web:1', 'h3': 'web:1'}

    # What cli/compose_replicas.py does for "restart", here on h2.
    host = hold(fleet, 'h2')
    for each in host.engine.containers():
        host.engine.restart(each.id, 1)
    answer = end_hold(fleet, 'h2', 'restarted')
    fleet.run(300)

    status = fleet['h2'].call('fleet.status')
    assert healthy(fleet), 'Compose ran on %s; wanted is now %d; failure of the command: %r; status: %r' % (
        host.name, set_of(fleet).wanted, answer['failure'], status['headline'])
