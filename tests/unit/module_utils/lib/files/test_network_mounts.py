# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Network storage in the kernel's mount table. A RAM disk with the name of a server stands for it."""

from __future__ import annotations

import os
import subprocess
from unittest.mock import Mock

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.lib.files.container_view import has_local_folder
from ansible_collections.ringfleet.core.plugins.module_utils.lib.files.mount_table import network_storage, storage_below
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.host_files import HostFiles

NAS = "ramfs, nas:/db"


@pytest.fixture(name="nas", autouse=True)
def mounted_storage(tmp_path):
    path = tmp_path / "mnt" / "nas"
    path.mkdir(parents=True)
    subprocess.run(["mount", "-t", "ramfs", "nas:/db", path], check=True)
    for name, target in {"absolute": path, "relative": "mnt/../absolute", "loop": "loop", "above": "mnt", "mnt/nas/out": tmp_path}.items():
        (tmp_path / name).symlink_to(target)
    yield path
    subprocess.run(["umount", path], check=True)


@pytest.mark.parametrize("path, storage", [
    ("absolute", NAS), ("relative/new/folder", NAS), ("above/nas/", NAS), ("mnt/nas/out", NAS), ("above", ""), ("loop/db", ""), ("absolute/..", "")])
def test_links_are_followed_up_to_the_storage(tmp_path, path, storage):
    assert network_storage(f"{tmp_path}/{path}") == storage


def test_storage_inside_a_folder_is_named_by_the_path_of_that_folder(tmp_path, nas):
    assert (storage_below(f"{tmp_path}/above"), storage_below(str(nas))) == ([f"{tmp_path}/above/nas"], [])


def test_only_a_local_mount_of_a_living_process_counts_as_local(tmp_path, nas, mount):
    disk = mount("disk")
    assert [has_local_folder(os.getpid(), str(each)) for each in (disk, nas, tmp_path)] == [True, False, False]
    assert not has_local_folder(2**31 - 1, str(disk))


def test_files_that_an_older_version_has_packed_are_not_deleted_from_the_storage(tmp_path, nas):
    files = HostFiles(str(tmp_path))
    without = files.pack([str(nas.parent)])
    (nas / "backup").write_text("rows")
    files.remember(files.pack([str(nas.parent)]))
    files.unpack(without)
    assert (nas / "backup").exists()


def test_flushing_the_disks_does_not_wait_for_the_storage(tmp_path, nas, monkeypatch):
    with monkeypatch.context() as patch:
        patch.setattr(os, "sync", lambda: pytest.fail("it flushes all file systems"))
        patch.setattr(subprocess, "run", run := Mock(wraps=subprocess.run))
        HostFiles(str(tmp_path)).sync()
    # One call for each disk: the sync of uutils does nothing if one of its paths is missing.
    assert {"/", str(nas)} & {path for (_sync, _option, _end, path), in (each.args for each in run.call_args_list)} == {"/"}
