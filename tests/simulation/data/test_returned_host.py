# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Data from before a failover must not become the database again unnoticed, and must never replace the newer standby copies.

h1 fails, the database continues on h2 and gets new orders. h1 returns, with its stopped containers and its old volume. For an upgrade, somebody
runs "down" for the project, and a minute later "ringfleet compose up -d" on h1, where they always deploy.
docs/deploy.md: "A project that you have removed returns to its last host, because its volumes may be there."
docs/data.md: "You start it with other data: ... Its copies on other hosts stay as they are."
"""

from __future__ import annotations

import pytest
from simulator.fixtures.exclusive import power_off, power_on
from simulator.fixtures.project import FOLDER, SHOP, states, up
from simulator.fleet import Fleet

ROWS = '/var/lib/docker/volumes/shop_db/_data/rows'
SERVICES = {'db': ('db:1', '', dict(SHOP['db'][2], Binds=['shop_db:/var/lib/db']))}
LABELS = {'db': {'ringfleet.standby': '5m'}}


def remove(host):
    for name in states(host):
        host.engine.remove_running(name)


def copied(fleet):
    """What the complete standby copies contain."""
    return {each['host']: fleet[each['host']].host_files.content[each['folder'] + '/volume shop_db/rows']
            for each in fleet['h3'].call('standby.info')['copies']}


def after_a_failover():
    fleet = Fleet()
    fleet['h1'].host_files.write(ROWS, 'orders until Monday')
    up(fleet['h1'], SERVICES, LABELS)
    for name in ('h2', 'h3'):
        fleet[name].engine.add_image(fleet['h1'].engine.image('db:1'))
    fleet.run_until(lambda: len(copied(fleet)) == 2)
    power_off(fleet['h1'])
    fleet.run_until(lambda: fleet.row('shop').owner != 'h1' and not fleet.row('shop').move)
    new = fleet[fleet.row('shop').owner]
    new.host_files.write(ROWS, 'orders until Friday')
    fleet.run(310)
    power_on(fleet['h1'])
    fleet.run(120)
    assert set(copied(fleet).values()) == {'orders until Friday'}
    return fleet, new


def test_ringfleet_compose_does_not_choose_the_host_with_the_old_data():
    fleet, new = after_a_failover()
    remove(new)
    fleet.run(60)
    assert fleet['h1'].call('compose.place', name='shop', folder=FOLDER)['host'] == new.name


@pytest.mark.parametrize('cleanup', ['none', 'prune, two hours before'])
def test_old_data_is_reported_and_does_not_replace_the_copies(cleanup):
    fleet, new = after_a_failover()
    if cleanup != 'none':
        # Or "docker compose down" on h1, which "ringfleet compose down" recommends there.
        fleet['h1'].engine.prune()
        fleet.run(7200)
    remove(new)
    fleet.run(60)
    # "up -d" with a new version on h1.
    remove(fleet['h1'])
    up(fleet['h1'], SERVICES, LABELS)
    fleet.run(400)
    status, runs = fleet['h1'].call('fleet.status'), fleet[fleet.row('shop').owner].host_files.content[ROWS]
    assert status['problems'] and 'orders until Friday' in copied(fleet).values(), 'it runs with %r; copies: %s; %s' % (
        runs, copied(fleet), status['headline'])
