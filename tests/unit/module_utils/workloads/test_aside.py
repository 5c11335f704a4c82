# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Where data is put aside, what is noted about it, and how it returns."""

from __future__ import annotations

from unittest.mock import Mock

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import FilesError
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.aside import Aside, all_paths
from simulator.clock import VirtualClock, VirtualTime
from simulator.fake_host_files import FakeHostFiles

COPY = '0123456789abcdef'
UPLOADS, KEPT = '/srv/shop/uploads', '/srv/shop/.uploads.ringfleet-0123456789ab'
LAYERS = {'web': '/var/lib/docker/overlay2/f00/diff'}
KEPT_LAYER = '/var/lib/docker/ringfleet/0123456789ab/writable layer of web'


@pytest.fixture
def files():
    found = FakeHostFiles(VirtualClock(VirtualTime()))
    found.edit(UPLOADS + '/a.png', 'picture')
    return found


@pytest.fixture
def aside(files):
    """The folder with the uploads is about to be put aside."""
    found = Aside(files, VirtualClock(VirtualTime()))
    found.plan('shop', COPY, {UPLOADS: None})
    return found


def finish(aside, is_used=False):
    aside.finish(COPY, lambda _path: is_used, Mock())


@pytest.mark.parametrize('path, volume, kept', [
    ('/var/lib/docker/volumes/db/_data', {'Name': 'db'}, '/var/lib/docker/ringfleet/0123456789ab/db'),
    ('/mnt/plugin/db', {'Name': 'db'}, '/mnt/plugin/.db.ringfleet-0123456789ab'),
    ('/srv/volumes/db', None, '/srv/volumes/.db.ringfleet-0123456789ab'),
])
def test_data_is_kept_near_its_place_under_the_short_id_of_its_copy(aside, files, path, volume, kept):
    files.edit(path + '/rows', '1')
    aside.plan('shop', COPY, {path: volume})
    finish(aside)
    assert files.content == {KEPT + '/a.png': 'picture', kept + '/rows': '1'}


def test_data_that_another_copy_uses_by_now_stays_and_only_the_layers_are_listed(aside, files):
    files.edit(LAYERS['web'] + '/notes', '1')
    aside.keep_layers('shop', COPY, LAYERS)
    finish(aside, is_used=True)
    assert all_paths(aside.listed()[COPY]) == {'writable layer of web': KEPT_LAYER}
    assert files.content[UPLOADS + '/a.png'] == 'picture'


def test_data_that_was_renamed_before_a_crash_stays_listed_although_its_path_is_used_again(aside, files):
    files.rename(UPLOADS, KEPT)
    finish(aside, is_used=True)
    assert aside.listed()[COPY]['paths'] == {UPLOADS: KEPT}


def test_notes_add_up_and_concern_only_listed_copies(aside):
    before, changes = aside.listed()[COPY], aside.changes
    for copy in (COPY, 'unknown'):
        aside.mark_unused(copy, 'm1')
        aside.seal(copy, 'm2', 5, ['volume db'])
        aside.mark_replaced(copy)
    assert aside.listed() == {COPY: dict(before, unused='m1', sealed={'move': 'm2', 'at_ns': 5, 'parts': ['volume db']}, replaced=True)}
    assert aside.changes == changes + 3


def test_deleted_data_is_gone_from_the_disk_and_the_list(aside, files):
    finish(aside)
    aside.delete(COPY)
    assert (files.content, aside.listed()) == ({}, {})


@pytest.mark.parametrize('is_back_already', [False, True])
def test_data_that_is_taken_back_ends_the_placeholders_and_the_history_of_its_workload(aside, files, is_back_already):
    finish(aside)
    if is_back_already:
        files.rename(KEPT, UPLOADS)
    placeholders, forget_history = Mock(), Mock()
    assert aside.take_back('0123', placeholders, forget_history) == [UPLOADS]
    assert (files.content, aside.listed()) == ({UPLOADS + '/a.png': 'picture'}, {})
    placeholders.forget.assert_called_once_with('shop')
    forget_history.assert_called_once_with('shop')


def test_an_unknown_copy_is_answered_with_the_known_ones(aside):
    with pytest.raises(FilesError, match=r'no single copy f00 .* Copies: 0123456789ab\.$'):
        aside.take_back('f00', Mock(), Mock())
    aside.delete(COPY)
    with pytest.raises(FilesError, match='Copies: none'):
        aside.take_back('f00', Mock(), Mock())
