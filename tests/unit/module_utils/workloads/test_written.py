# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a container has written is data. What a person has edited is configuration, as far as the watcher can tell."""

from __future__ import annotations

from unittest.mock import Mock

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import FilesError
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.tracking.written import Written
from simulator.clock import VirtualClock, VirtualTime
from simulator.fake_host_files import FakeHostFiles
from simulator.fake_resources import time_of

CONF = '/srv/shop/conf'


class Host:
    """A host on which the container web has just started with a writable folder. Each step takes a second."""

    def __init__(self):
        self.time = VirtualTime()
        self.clock = VirtualClock(self.time)
        self.files = FakeHostFiles(self.clock)
        self.files.edit(CONF + '/app.conf', 'a = 1')
        self.container = {'Id': 'web', 'Created': time_of(self.clock), 'State': {'Pid': 1, 'StartedAt': time_of(self.clock)}}
        self.restart_watcher()

    def restart_watcher(self):
        self.files.forget_watches()
        self.written = Written(self.files, self.clock)

    def set_process(self, pid):
        self.time.pass_(1)
        self.container['State'].update(Pid=pid, StartedAt=time_of(self.clock))

    def change(self, how):
        self.time.pass_(1)
        how(CONF + '/app.conf', 'a = 2')

    def is_data(self):
        return self.written.is_data(self.container, {'Source': CONF, 'Destination': '/etc/app'})


@pytest.fixture
def host():
    return Host()


def test_a_write_of_a_container_makes_data_for_good(host):
    assert not host.is_data()
    host.change(host.files.write)
    assert host.is_data()
    host.restart_watcher()
    host.container.update(Id='recreated', Created=time_of(host.clock))
    assert host.is_data()


def test_containers_that_have_written_are_reported_once_and_their_folders_always(host):
    host.is_data()
    host.change(host.files.write)
    assert host.written.by_containers() == [CONF]
    assert [host.written.take(), host.written.take()] == [{'web'}, set()]
    assert host.written.by_containers() == [CONF]


def test_the_record_of_an_earlier_version_is_understood(host):
    host.files.write_record('written', {CONF: 0, '/srv/edited': 1_700_000_000 * 10**9})
    assert host.written.by_containers() == [CONF]


@pytest.mark.parametrize('pid', [1, 0], ids=['running', 'stopped'])
def test_an_edit_of_a_person_is_configuration_also_for_the_next_watcher(host, pid):
    host.is_data()
    host.set_process(pid)
    host.change(host.files.edit)
    assert not host.is_data()
    host.restart_watcher()
    assert not host.is_data()
    host.restart_watcher()
    host.change(host.files.write)
    assert host.is_data()


@pytest.mark.parametrize('reason', ['stopped', 'old kernel'])
def test_every_change_makes_data_while_the_container_cannot_be_watched(host, reason):
    if reason == 'stopped':
        host.set_process(0)
    else:
        host.files.watch_writes = lambda *_mount: False
    assert not host.is_data()
    host.change(host.files.edit)
    assert host.is_data() and host.is_data()


@pytest.mark.parametrize('after_s, by_containers', [(9.5, [CONF]), (10, [])])
def test_a_change_before_the_watch_makes_data_but_for_good_only_in_a_new_container(host, after_s, by_containers):
    host.change(host.files.write)
    host.time.pass_(after_s - 1)
    assert host.is_data() and host.is_data()
    assert host.written.by_containers() == by_containers


@pytest.mark.parametrize('is_changed_after_start', [False, True])
def test_after_a_restart_only_changes_since_then_may_be_the_containers(host, is_changed_after_start):
    host.is_data()
    host.change(host.files.edit)
    host.set_process(2)
    if is_changed_after_start:
        host.change(host.files.edit)
    assert host.is_data() == is_changed_after_start


def test_a_full_disk_delays_the_record_but_loses_no_write(host, monkeypatch):
    full = Mock(side_effect=FilesError('The disk is full'))
    with monkeypatch.context() as patch:
        patch.setattr(host.files, 'write_record', full)
        assert not host.is_data()
        host.change(host.files.write)
        with pytest.raises(FilesError):
            host.written.take()
    assert host.written.take() == {'web'}
    monkeypatch.setattr(host.files, 'write_record', full)
    assert host.is_data()
    host.restart_watcher()
    assert host.written.by_containers() == [CONF]
