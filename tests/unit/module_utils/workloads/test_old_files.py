# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Old data on real disks: what changed, what a writable layer has, and placeholders of folders."""

from __future__ import annotations

import os
import time

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.lib.files.data_files import DataFiles
from ansible_collections.ringfleet.core.plugins.module_utils.lib.files.moved_note import (
    digest,
    is_note,
    note,
)


@pytest.fixture
def data(tmp_path):
    """A folder with a file that is an hour old, and the time in between."""
    (tmp_path / 'data' / 'base').mkdir(parents=True)
    (tmp_path / 'data' / 'base' / 'rows').write_text('1')
    time.sleep(0.02)
    at_ns = time.time_ns()
    time.sleep(0.02)
    return tmp_path / 'data', at_ns


def test_renaming_data_is_no_change(data, tmp_path):
    folder, at_ns = data
    folder.rename(tmp_path / 'aside')
    assert not DataFiles.was_changed(str(tmp_path / 'aside'), at_ns)


def test_every_change_is_noticed_even_with_an_old_modification_time(data):
    folder, at_ns = data
    (folder / 'base' / 'rows').write_text('2')
    os.utime(folder / 'base' / 'rows', ns=(1, 1))
    assert DataFiles.was_changed(str(folder), at_ns)


def test_a_new_entry_is_a_change(data):
    folder, at_ns = data
    (folder / 'new').symlink_to('/nowhere')
    assert DataFiles.was_changed(str(folder), at_ns)


def test_a_layer_with_files_gets_second_names(tmp_path):
    layer, new = tmp_path / 'diff', tmp_path / 'ringfleet' / 'layer of web'
    (layer / 'etc').mkdir(parents=True)
    (layer / 'run').mkdir()
    (layer / 'etc' / 'hosts').touch()
    (layer / 'run' / 'web.pid').write_text('1')
    assert not DataFiles.keep_layer(str(layer), str(new))
    (layer / 'etc' / 'rows').write_text('1')
    assert DataFiles.keep_layer(str(layer), str(new))
    assert (new / 'etc' / 'rows').samefile(layer / 'etc' / 'rows')
    assert DataFiles.keep_layer(str(layer), str(new))


def test_a_placeholder_never_replaces_anything(tmp_path):
    text = note('shop has moved')
    DataFiles.write_new(str(tmp_path / 'uploads'), text)
    DataFiles.write_new(str(tmp_path), text)
    DataFiles.write_new(str(tmp_path / 'uploads' / 'below'), text)
    DataFiles.write_new(str(tmp_path / 'uploads'), note('other'))
    assert DataFiles.read_text(str(tmp_path / 'uploads')) == text
    assert DataFiles.read_text(str(tmp_path)) == ''


def test_only_the_unchanged_text_counts_as_a_placeholder():
    text = note('shop has moved')
    assert is_note(text) and digest(text.encode()) == ''
    assert not is_note(text + 'more') and not is_note('more\n' + text)
    assert digest(b'') and digest(text.encode() + b'more')
