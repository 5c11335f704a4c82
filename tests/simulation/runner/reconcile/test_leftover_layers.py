# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""After a failover, the writable layer of the old copy may have what was written last."""

from __future__ import annotations

import pytest
from simulator.fixtures.host_down import recover
from simulator.fixtures.standby import fail_over, fleet_with
from simulator.fleet import Fleet

LAYER = '/var/lib/docker/overlay2/1/diff'
KEPT = 'writable layer of db'


@pytest.fixture
def returned():
    """h1 has returned after a failover. Its old copy has been there for almost its grace period."""

    def after(layer):
        fleet = fleet_with()
        box = next(iter(fleet['h1'].engine.boxes.values()))
        if layer:
            box['GraphDriver'] = {'Name': 'overlay2', 'Data': {'UpperDir': LAYER}}
        fleet['h1'].host_files.write(LAYER + '/srv/rows', 'row 2')
        fleet['h1'].engine.write('db', '/srv/rows')
        fleet['h1'].alive = False
        fail_over(fleet)
        fleet['h1'].settings = dict(fleet['h1'].settings, leftover_grace_s=200.0)
        recover(fleet, 'h1')
        fleet.run(100)
        assert [each.name for each in fleet['h1'].engine.containers()] == ['db']
        return fleet

    return after


def test_its_files_are_put_aside_and_can_be_deleted(returned):
    fleet = returned(layer=True)
    fleet.run(200)
    assert fleet['h1'].engine.containers() == []
    (old,) = [each for each in fleet['h1'].call('data.info')['data'] if each['kind'] == 'left behind']
    folder = old['paths'][KEPT]
    assert (fleet['h1'].host_files.content[folder + '/srv/rows'], old['delete_at']) == ('row 2', 0)
    # The data in its volume can still be taken back.
    fleet['h1'].call('data.take_back', instance=old['instance'])
    (old,) = [each for each in fleet['h1'].call('data.info')['data'] if each['kind'] == 'left behind']
    assert old['paths'] == {KEPT: folder}
    fleet['h1'].call('data.delete', copy=old['copy'])
    assert folder + '/srv/rows' not in fleet['h1'].host_files.content


def test_it_stays_if_docker_does_not_show_where_its_files_are(returned):
    fleet = returned(layer=False)
    fleet.run(600)
    assert [each.name for each in fleet['h1'].engine.containers()] == ['db']
    fleet['h1'].call('cleanup.run')
    assert fleet['h1'].engine.containers() == []


@pytest.mark.parametrize(('layer', 'disk'), [
    ('/var/lib/containerd/io.containerd.snapshotter.v1.overlayfs/snapshots/7/fs', '/var/lib/containerd'),
    ('/srv/containerd/docker/overlay2/1/diff', '/srv/containerd/docker')])
def test_a_layer_is_kept_on_its_own_disk(layer, disk):
    """Hard links cannot lead to another one."""
    host = Fleet(1)['h1']
    host.host_files.write(layer + '/srv/rows', 'row 2')
    host.watcher.workloads.data.aside.keep_layers('db', 'a' * 64, {'db': layer})
    assert host.host_files.content['%s/ringfleet/%s/%s/srv/rows' % (disk, 'a' * 12, KEPT)] == 'row 2'
