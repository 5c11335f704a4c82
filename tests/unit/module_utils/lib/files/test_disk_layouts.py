# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Data behind real symbolic links and mounts."""

from __future__ import annotations

import os
import subprocess
from unittest.mock import Mock

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.lib.files import mount_table
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.data import Data
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.host_files import FOLDER, HostFiles
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.local_data import LocalData
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.mounts import sort_mounts


@pytest.fixture(name="files")
def host_files(tmp_path):
    """A project with ./data, and a second folder ssd."""
    for name in ("shop/compose.yaml", "shop/data/rows", "ssd/rows"):
        (tmp_path / name).parent.mkdir(exist_ok=True)
        (tmp_path / name).write_bytes(os.urandom(8192))
    return HostFiles(str(tmp_path))


def sort(files, project, *data):
    container = {"Name": "/db", "Config": {"Labels": {"com.docker.compose.project.working_dir": str(project)}},
                 "Mounts": [{"Type": "bind", "Source": str(each), "RW": True} for each in data]}
    return sort_mounts([container], files, None, lambda *_mount: True, {})


def test_a_mounted_link_that_leads_out_of_other_data_pins_the_project(files, tmp_path):
    data = tmp_path / "shop/data"
    (data / "pg").symlink_to(tmp_path / "ssd")
    assert "leads out of" in "".join(sort(files, data.parent, data, data / "pg").reasons)
    assert sort(files, data.parent, data, data / "rows").reasons == ()


def test_data_is_no_configuration_under_another_name_of_the_project_folder(files, tmp_path):
    (tmp_path / "link").symlink_to("shop")
    assert sort(files, tmp_path / "link", tmp_path / "shop/data").files == (f"{tmp_path}/link/compose.yaml",)


def test_data_behind_a_link_has_its_size(files, tmp_path):
    (tmp_path / "link").symlink_to("ssd")
    assert LocalData(None, files, None, "h1").size([Data(FOLDER, f"{tmp_path}/link")], []) >= 8192


def test_data_that_is_mounted_from_the_same_disk_can_be_put_aside(files, tmp_path):
    data = f"{tmp_path}/shop/data"
    subprocess.run(["mount", "--bind", tmp_path / "ssd", data], check=True)
    try:
        assert files.is_mount_point(data)
        files.rename(data, data + "/.data.ringfleet-0123456789ab")
        assert os.listdir(data) == [".data.ringfleet-0123456789ab"]
    finally:
        subprocess.run(["umount", data], check=True)


def test_spared_files_are_neither_written_nor_deleted(files, tmp_path):
    data = tmp_path / "shop/data"
    archive = files.pack([str(data.parent)])
    (data / "rows").rename(data / "new")
    files.remember(files.pack([str(data)]))
    files.unpack(archive, spare=[str(data)])
    assert os.listdir(data) == ["new"]
    (data / "rows").write_text("other")
    assert files.conflicts(archive, spare=[str(data)]) == {}


def test_the_storage_of_another_container_is_not_touched(files, tmp_path, monkeypatch):
    """That would block while it is out of reach."""
    nas = f"{tmp_path}/ssd"
    monkeypatch.setattr(mount_table, "_recent_storage", lambda _second: [mount_table.Mount(1, nas, "nfs4", "nas:/films")], raising=False)
    calls = Mock(wraps=os)
    for name in ("lstat", "stat", "readlink"):
        monkeypatch.setattr(os, name, getattr(calls, name))
    engine = Mock(containers=lambda: [Mock(mounts=[nas + "/films"])])
    assert not LocalData(engine, files, None, "h1").is_used(f"{tmp_path}/shop/data")
    assert calls.mock_calls and nas not in str(calls.mock_calls)
