# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Watching for writes uses up nothing, and says so where the kernel cannot do it. This process stands for the container."""

from __future__ import annotations

import ctypes
import os
import struct
import sys
from pathlib import Path
from types import SimpleNamespace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import FilesError
from ansible_collections.ringfleet.core.plugins.module_utils.lib.files.mount_table import mounts
from ansible_collections.ringfleet.core.plugins.module_utils.lib.files.write_watch import WriteWatch

# The event with which the kernel reports that it has dropped others. It has no file.
OVERFLOW = struct.pack('=IBxHQii', 24, 3, 24, 0x4000, -1, 0)


def add(watch, disk):
    return watch.add(os.getpid(), str(disk), str(disk), disk.name)


def is_marked(disk):
    """Whether the kernel reports writes to a disk to this process."""
    mark = 'fanotify mnt_id:%x ' % next(each.number for each in mounts() if each.point == str(disk))
    descriptors = [each for each in Path('/proc/self/fd').iterdir() if 'fanotify' in os.path.realpath(each)]
    return any(mark in Path('/proc/self/fdinfo', each.name).read_text() for each in descriptors)


def watch_with_kernel(monkeypatch, group, mark_result=0):
    kernel = SimpleNamespace(fanotify_init=lambda *_flags: group, fanotify_mark=lambda *_mark: mark_result)
    monkeypatch.setattr(ctypes, 'CDLL', lambda *_name, **_options: kernel)
    return WriteWatch()


def test_a_mount_is_watched_until_its_first_writes_are_reported(mount, open_files):
    watch, disks = WriteWatch(), [mount(name) for name in ('db', 'web', 'idle')]
    assert all(add(watch, each) for each in disks)
    for path in (disks[0] / 'rows', disks[0] / 'log', disks[1] / 'upload'):
        path.write_text('1')
    assert watch.written() == {'db', 'web'}
    assert [is_marked(each) for each in disks] == [False, False, True]
    assert open_files() == []


def test_a_mount_is_not_watched_if_the_host_has_nothing_at_its_path(mount, tmp_path):
    assert not WriteWatch().add(os.getpid(), str(mount('db')), str(tmp_path / 'gone'), 'db')


def test_nothing_is_watched_without_ctypes(monkeypatch, tmp_path):
    monkeypatch.setitem(sys.modules, 'ctypes', None)
    watch = WriteWatch()
    assert not add(watch, tmp_path)
    assert watch.written() == set()


def test_a_mount_that_the_kernel_refuses_is_not_watched_and_lost_events_name_nobody(monkeypatch, tmp_path):
    events, kernel = os.pipe2(os.O_NONBLOCK)
    with open(events, 'rb'), open(kernel, 'wb', buffering=0) as stream:
        watch = watch_with_kernel(monkeypatch, events, mark_result=-1)
        assert not add(watch, tmp_path)
        stream.write(OVERFLOW)
        assert watch.written() == set()


def test_events_that_cannot_be_read_are_an_error(monkeypatch, tmp_path):
    with open(tmp_path / 'write-only', 'wb') as stream, pytest.raises(FilesError, match='writes of containers cannot be read'):
        watch_with_kernel(monkeypatch, stream.fileno()).written()
