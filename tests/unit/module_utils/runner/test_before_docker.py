# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which containers Docker may start at boot. On real folders."""

from __future__ import annotations

import json
import threading
from collections.abc import Callable
from pathlib import Path
from unittest.mock import Mock

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import FilesError
from ansible_collections.ringfleet.core.plugins.module_utils.data.entries import Holding, Place
from ansible_collections.ringfleet.core.plugins.module_utils.data.holdings import Holdings
from ansible_collections.ringfleet.core.plugins.module_utils.runner import before_docker
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.host_files import HostFiles

SHOP = {'com.docker.compose.project': 'shop'}
CONTAINERS = {'shop-db-1': SHOP, 'shop-web-1': SHOP, 'wiki': {}}


class Host:
    """The project shop has its data in ``data``. The container wiki has none."""

    def __init__(self, home: Path) -> None:
        self.home, self.data, self.files = home, home / 'disk', HostFiles(str(home))
        self.data.mkdir()
        (self.data / 'rows').touch()
        place = Place(str(self.data), self.files.identity(str(self.data)))
        Holdings(self.files).put('shop', Holding('rows', 'shop-db-1', {'folder': place}))
        self.files.write_record('runs', {'seen': dict.fromkeys(CONTAINERS, 1)})
        for name, labels in CONTAINERS.items():
            (home / 'containers' / name).mkdir(parents=True)
            self.config(name).write_text(json.dumps(
                {'Name': '/' + name, 'Config': {'Labels': labels}, 'HasBeenStartedBefore': True}))

    def config(self, name: str) -> Path:
        return self.home / 'containers' / name / 'config.v2.json'

    def unmount(self) -> None:
        self.data.rename(self.home / 'unmounted')

    def boot(self, sleep: Callable[[float], None] = lambda _seconds: None) -> list[str]:
        """The containers that Docker starts."""
        before_docker.hold_back(self.files, self.home, sleep, 5)
        return [name for name in CONTAINERS
                if json.loads(self.config(name).read_text())['HasBeenStartedBefore']]


@pytest.fixture
def host(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Host:
    # The folders of tests are below /tmp.
    monkeypatch.setattr(before_docker, 'is_temporary', lambda _path, _files: False)
    return Host(tmp_path)


def test_nothing_waits_if_the_data_is_there(host: Host) -> None:
    waits = []
    assert (host.boot(waits.append), waits) == (list(CONTAINERS), [])


@pytest.mark.parametrize('is_mount_point', [False, True])
def test_only_the_application_without_its_disk_stays_down(host: Host, is_mount_point: bool) -> None:
    host.unmount()
    if is_mount_point:
        host.data.mkdir()
    assert host.boot() == ['wiki']
    assert host.files.read_record('runs')['interrupted'].keys() == {'shop-db-1', 'shop-web-1'}
    config = host.config('shop-db-1')
    assert json.loads(config.read_text())['Config'] == {'Labels': SHOP}
    assert config.stat().st_mode & 0o777 == 0o600


def test_so_does_one_without_its_network_storage(host: Host) -> None:
    host.files.write_record('network-storage', {
        'wiki': {'containers': ['wiki'], 'paths': {str(host.home / 'nas'): 'nfs4, nas:/wiki'}}})
    assert host.boot() == ['shop-db-1', 'shop-web-1']


def test_a_disk_may_be_some_seconds_late(host: Host) -> None:
    def mount(_seconds: float) -> None:
        (host.home / 'unmounted').rename(host.data)

    host.unmount()
    assert host.boot(mount) == list(CONTAINERS)


def test_data_that_a_person_has_copied_to_another_disk_starts(host: Host) -> None:
    host.unmount()
    host.data.mkdir()
    (host.data / 'rows').touch()
    assert host.boot() == list(CONTAINERS)


def test_containers_that_the_watcher_would_not_start_are_left_to_docker(host: Host) -> None:
    host.unmount()
    host.files.write_record('runs', {})
    assert host.boot() == list(CONTAINERS)


def test_a_mount_that_hangs_hides_no_missing_disk(host: Host, monkeypatch) -> None:
    real, ended = before_docker._missing, threading.Event()
    monkeypatch.setattr(before_docker, '_missing', lambda files, name: (
        ended.wait() and [] if name == 'wiki' else real(files, name)))
    host.unmount()
    assert host.boot() == ['wiki']
    ended.set()


def test_a_full_disk_lets_docker_start_nothing_more(host: Host, monkeypatch) -> None:
    host.unmount()
    monkeypatch.setattr(host.files, 'write_record', Mock(side_effect=FilesError('No space')))
    assert host.boot() == ['wiki']


def test_what_has_ended_long_before_the_boot_is_not_started_later(host: Host) -> None:
    config = host.config('shop-web-1')
    config.write_text(json.dumps({**json.loads(config.read_text()), 'State': {'FinishedAt': '2020-01-01T00:00:00Z'}}))
    host.unmount()
    host.boot()
    assert host.files.read_record('runs')['interrupted'].keys() == {'shop-db-1'}
