# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""After a move, the old host must not keep the old database under its real name.

Somebody once ran "docker compose run db psql" or "docker compose run web migrate" without --rm. The ended container still has the volume.
The project moves. docs/data.md and docs/deploy.md: the old host renames its data, "so that nothing can start with it by mistake", lists it in
"ringfleet data", and gets a placeholder, so that a backup job there fails. It must not go on saving the data of the day of the move.
"""

from __future__ import annotations

from simulator.fixtures.project_data import VOLUME, fleet_with_data, write


def moved():
    fleet = fleet_with_data()
    labels = {'com.docker.compose.project': 'shop', 'com.docker.compose.service': 'db', 'com.docker.compose.oneoff': 'True'}
    fleet['h1'].engine.stop(fleet['h1'].engine.run('shop-db-run-1a2b3c', 'db:1', labels, Binds=['shop_db:/var/lib/db']), 0)
    fleet.run(30)
    fleet['h1'].call('move.ask', name='shop', target='h2')
    fleet.run_until(lambda: not fleet.open_moves())
    if fleet.row('shop').owner == 'h2':
        write(fleet['h2'], 'row 2')
    fleet.run(300)
    return fleet


def test_a_backup_on_the_old_host_does_not_get_old_data_unnoticed():
    fleet = moved()
    # The project has no standby copies, and its user has accepted that.
    status = fleet['h1'].call('fleet.status', accept=['shop'])
    listed = [path for each in fleet['h1'].call('data.info')['data'] for path in each['paths']]
    is_stale = fleet.row('shop').owner != 'h1' and fleet['h1'].host_files.content.get(VOLUME + '/rows') == 'row 1'
    assert not is_stale or status['problems'], 'h1 still has shop_db with "row 1"; placeholder: %s; "ringfleet data": %s; %s' % (
        bool(fleet['h1'].engine.volumes['shop_db']['DriverOpts']), listed, status['headline'])
