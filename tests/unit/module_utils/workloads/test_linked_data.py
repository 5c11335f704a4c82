# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A data folder that is a symbolic link leaves its host and returns. On real folders."""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import FilesError
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.data import Data
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.host_files import HostFiles
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.local_data import LocalData
from simulator.clock import VirtualClock, VirtualTime
from simulator.fake_engine import FakeEngine


@pytest.fixture
def link(tmp_path: Path) -> Path:
    (tmp_path / 'disk/db').mkdir(parents=True)
    (tmp_path / 'disk/db/rows').write_text('row 1')
    (tmp_path / 'data').symlink_to('disk/db')
    return tmp_path / 'data'


@pytest.fixture
def local(tmp_path: Path, link: Path) -> LocalData:
    """The host after the application has moved away."""
    clock = VirtualClock(VirtualTime())
    made = LocalData(FakeEngine('h1', clock), HostFiles(str(tmp_path)), clock, 'h1')
    made.plan_aside('shop', 'c0ffee', [Data('folder', str(link))], [])
    made.put_aside('c0ffee')
    made.placeholders.add('shop', {}, made.aside.listed()['c0ffee']['paths'])
    made.placeholders.restore('shop', 'h2', 'h1')
    return made


def test_old_data_is_put_aside_on_its_own_disk(local: LocalData, link: Path) -> None:
    (aside,) = map(Path, local.aside.listed()['c0ffee']['paths'].values())
    assert (aside.parent.name, (aside / 'rows').read_text()) == ('disk', 'row 1')
    assert 'shop has moved to h2' in link.read_text()


@pytest.mark.parametrize('has_placeholder', [True, False])
def test_data_returns_behind_the_link(local: LocalData, link: Path, has_placeholder: bool) -> None:
    data = [Data('folder', str(link))]
    assert not list(local.conflicts(data))
    if not has_placeholder:
        local.placeholders.remove('shop')
    local.prepare(data)
    (link / 'rows').write_text('row 2')
    assert (link.is_symlink(), (link.parent / 'disk/db/rows').read_text()) == (True, 'row 2')


def test_old_data_is_taken_back_behind_the_link(local: LocalData, link: Path) -> None:
    local.take_back('c0ffee', lambda _name: None)
    assert (link.is_symlink(), (link / 'rows').read_text()) == (True, 'row 1')


def test_a_link_into_a_disk_that_is_not_mounted_receives_no_data(tmp_path: Path) -> None:
    (tmp_path / 'data').symlink_to('disk/db')
    clock = VirtualClock(VirtualTime())
    local = LocalData(FakeEngine('h1', clock), HostFiles(str(tmp_path)), clock, 'h1')
    with pytest.raises(FilesError, match='cannot be created'):
        local.prepare([Data('folder', str(tmp_path / 'data'))])
    assert not (tmp_path / 'disk').exists()
