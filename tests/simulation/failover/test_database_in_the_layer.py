# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A database that is in no volume, but in the writable layer of its container."""

from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.lib.files.databases import SQLITE
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.check import examine
from simulator.fake_images import image_of
from simulator.fixtures.exclusive import power_off
from simulator.fixtures.surroundings import command
from simulator.fleet import Fleet

LAYER = '/var/lib/docker/overlay2/of-app/diff'


def fleet_with(path: str, labels: dict[str, str] | None = None, image: str = 'app:1') -> Fleet:
    """The application writes a database at a path, some time after its start."""
    fleet = Fleet()
    for host in fleet.hosts.values():
        host.engine.add_image(image_of(image))
    h1 = fleet['h1']
    ident = h1.engine.run('app', image, {'ringfleet.managed': 'true', **(labels or {})})
    h1.engine.boxes[ident]['GraphDriver'] = {'Name': 'overlay2', 'Data': {'UpperDir': LAYER}}
    fleet.run(20)
    h1.host_files.write(LAYER + path, '18' if 'PG_' in path else SQLITE.decode())
    fleet.run(90)
    return fleet


def owner_after_failure(fleet: Fleet) -> str:
    power_off(fleet['h1'])
    fleet.run(60)
    return str(fleet.row('app').owner)


@pytest.mark.parametrize(('path', 'labels'), [
    ('/app/db.sqlite3', {}), ('/pgdata/PG_VERSION', {'ringfleet.standby': '5m'})])
def test_it_does_not_fail_over_empty(path: str, labels: dict[str, str]) -> None:
    fleet = fleet_with(path, labels)
    assert 'app: all data that only its host has' in command(fleet['h2'], 'status')[1]
    assert labels or f'{path} in no volume' in command(fleet['h2'], 'plan')[1]
    assert f'{path} in no volume' in examine(fleet['h1'].watcher.workloads)[0]['text']
    assert owner_after_failure(fleet) == 'h1'


def test_a_database_server_without_a_volume_waits_whatever_its_files_are() -> None:
    assert owner_after_failure(fleet_with('/tmp/wal', image='etcd:3')) == 'h1'


@pytest.mark.parametrize(('path', 'labels'), [
    ('/root/.cache/index.db', {}), ('/app/db.sqlite3', {'ringfleet.volumes': 'empty'})])
def test_a_cache_fails_over(path: str, labels: dict[str, str]) -> None:
    assert owner_after_failure(fleet_with(path, labels)) != 'h1'


def test_a_move_that_would_lose_it_is_refused() -> None:
    fleet = fleet_with('/app/db.sqlite3', {'ringfleet.mode': 'start-first'})
    assert '/app/db.sqlite3 in no volume' in command(fleet['h1'], 'move', 'app', 'h2')[1]
    assert fleet.row('app').owner == 'h1'


def test_a_move_that_copies_it_is_not_refused() -> None:
    fleet = fleet_with('/app/db.sqlite3')
    assert examine(fleet['h1'].watcher.workloads)[0]['result'] == 'moves'


def test_it_fails_over_again_when_the_database_is_gone() -> None:
    fleet = fleet_with('/app/export.sqlite')
    fleet['h1'].host_files.delete(LAYER + '/app/export.sqlite')
    fleet.run(90)
    assert owner_after_failure(fleet) != 'h1'
