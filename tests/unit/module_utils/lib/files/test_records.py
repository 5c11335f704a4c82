# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The records of a host survive its watcher and a power failure."""

from __future__ import annotations

import os
import threading
from pathlib import Path

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import FilesError
from ansible_collections.ringfleet.core.plugins.module_utils.lib.files.record import NameRecord, Record
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.host_files import HostFiles


@pytest.fixture
def files(tmp_path):
    return HostFiles(str(tmp_path))


def test_a_record_reaches_the_disk_before_it_replaces_the_former_one(files, tmp_path, monkeypatch, open_files):
    files.write_record('places', {'version': 1})
    synced = []

    def fsync(descriptor):
        path = Path('/proc/self/fd/%d' % descriptor).resolve()
        synced.append((path if path.is_dir() else path.read_text(), files.read_record('places')))

    monkeypatch.setattr(os, 'fsync', fsync)
    files.write_record('places', {'version': 2})
    assert synced == [('{"version": 2}', {'version': 1}), (tmp_path, {'version': 2})]
    assert open_files() == []


def test_the_next_watcher_has_the_entries_that_were_not_dropped(files):
    record = Record(files, 'places')
    for name in ('shop', 'blog'):
        record.put(name, [name])
    record.drop('shop')
    assert record.entries() == Record(files, 'places').entries() == {'blog': ['blog']}


def test_the_next_watcher_has_the_names_that_were_not_discarded(files):
    names = NameRecord(files, 'replicas', threading.Lock())
    for name in ('wiki', 'shop', 'blog'):
        names.add(name)
    names.discard('shop')
    assert list(names) == list(NameRecord(files, 'replicas', threading.Lock())) == ['blog', 'wiki']
    assert 'blog' in names and 'shop' not in names


def test_only_real_changes_need_the_disk_and_a_failed_one_is_not_kept(files, tmp_path):
    record, names = Record(files, 'places'), NameRecord(files, 'replicas', threading.Lock())
    record.put('shop', 1)
    for name in ('places', 'replicas', 'files'):
        (tmp_path / (name + '.json.new')).mkdir()
    record.put('shop', 1)
    names.discard('shop')
    files.note({})
    with pytest.raises(FilesError, match='places.json cannot be written'):
        record.put('shop', 2)
    assert record.entries() == {'shop': 1}
