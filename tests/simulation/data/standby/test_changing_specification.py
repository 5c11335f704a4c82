# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""On XFS and Btrfs the last part of a standby copy is sent after the pause. If the specification of the application changes meanwhile, because
a folder turned into data, the numbers of the data shift: the last changes arrive in another folder, and the copy still counts as complete.
"""

from __future__ import annotations

import datetime

from ansible_collections.ringfleet.core.plugins.module_utils.cluster.standby_copies import copies_of
from simulator.fixtures.standby import fleet_with, write


def test_a_copy_is_complete_only_if_its_specification_did_not_change():
    fleet = fleet_with()
    h1 = fleet['h1']
    h1.host_files.has_reflinks = True
    h1.engine.remove_running('db')
    h1.host_files.write('/srv/conf/settings', 'a')
    fleet.run(3)
    ident = h1.engine.run('db', 'db:1', {'ringfleet.managed': 'true', 'ringfleet.standby': '5m'}, Binds=['rows:/var/lib/db', '/srv/conf:/conf'])
    created = datetime.datetime.fromtimestamp(h1.clock.wall() / 1000, datetime.UTC)
    h1.engine.boxes[ident]['Created'] = created.strftime('%Y-%m-%dT%H:%M:%S.%fZ')
    transfer, copy, steps = h1.transfer, h1.transfer.copy, []

    def watched(row, move, number, path, *args, **more):
        if 'snapshots' in path and 'changed' not in steps:
            steps.append('changed')
            # The application changes a setting. In reality the reconciler runs beside the copy.
            h1.host_files.write('/srv/conf/settings', 'b')
            h1.watcher.inspector.forget(ident)
            h1.watcher.reconciler.run()
            h1.watcher.reconciler.run()
        sent = copy(row, move, number, path, *args, **more)
        if 'snapshots' not in path and 'written' not in steps:
            steps.append('written')
            write(h1, 'row 2')
        return sent

    transfer.copy = watched
    fleet.run_until(lambda: 'changed' in steps)
    found = copies_of(h1.store, 'db').hosts
    for host, each in found.items():
        folder = '/var/lib/docker/ringfleet/standby/db/%d/' % each.slot
        there = {path[len(folder):]: text for path, text in fleet[host].host_files.content.items() if path.startswith(folder)}
        if each.instance == ident:
            assert there['volume rows/rows'] == 'row 2', 'the "complete" copy has %s' % there
