# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The record of a host about its data, and the conversion of the records of versions before 1.8."""
from __future__ import annotations

from dataclasses import replace
from unittest.mock import Mock, patch

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.data.entries import Holding, Place
from ansible_collections.ringfleet.core.plugins.module_utils.data.holdings import Holdings
from ansible_collections.ringfleet.core.plugins.module_utils.errors import FilesError
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.host_files import HostFiles

SHOP = Holding('first', 'c1', {'volume db': Place('/db', 'f1'), 'folder /films': Place('/films', 'f2', False)}, 'g5', 5, ('m1',), {'h2': 7})


@pytest.fixture
def files(tmp_path):
    return HostFiles(str(tmp_path))


def full_disk(files):
    return patch.object(files, 'write_record', Mock(side_effect=FilesError('No space left')))


def test_a_holding_survives_the_watcher_until_it_is_removed(files):
    Holdings(files).put('shop', SHOP)
    holdings = Holdings(files)
    assert (holdings.names(), holdings.of('shop')) == (['shop'], SHOP)
    holdings.put('shop', None)
    assert (holdings.of('shop'), Holdings(files).names()) == (None, [])


def test_paths_are_listed_by_application_and_with_all_their_folders(files):
    holdings = Holdings(files)
    holdings.put('shop', SHOP)
    holdings.put('blog', replace(SHOP, places={'volume db': Place('/db', 'f9')}))
    assert (holdings.paths('blog'), holdings.paths('unknown')) == ({'volume db': '/db'}, {})
    assert holdings.folders() == {'/db': {'f1', 'f9'}, '/films': {'f2'}}


def test_a_full_disk_fails_only_a_change_and_leaves_the_holding_as_it_was(files):
    holdings = Holdings(files)
    holdings.put('shop', SHOP)
    with full_disk(files):
        holdings.put('shop', SHOP)
        with pytest.raises(FilesError):
            holdings.put('shop', replace(SHOP, number=6))
    assert holdings.of('shop') == SHOP
