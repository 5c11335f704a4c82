# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A folder arrives on another host with its owner and mode, also while somebody works in it."""

from __future__ import annotations

import os
import shutil

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.lib.files import archive
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.configuration import Configuration
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.data import Data
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.host_files import HostFiles
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.mounts import Mounts


@pytest.mark.parametrize("exists", [False, True])
@pytest.mark.parametrize("is_data", [False, True])
def test_a_private_folder_stays_private_and_an_existing_one_is_left_alone(tmp_path, exists, is_data):
    folder, user = tmp_path / "shop", os.getuid() or 1234
    folder.mkdir(0o700)
    os.chown(folder, user, -1)
    (folder / "secret").write_text("1")
    path = str(folder / "secret")
    files = Configuration(HostFiles(str(tmp_path)), None, None, None)
    request = files.packed(Mounts(data=(Data("file", path),)) if is_data else Mounts((path,)), [], True)
    shutil.rmtree(folder)
    if exists:
        folder.mkdir()
        folder.chmod(0o751)
    files.unpack({**request, "containers": []}, "1")
    assert (folder.stat().st_uid, folder.stat().st_mode & 0o777) == ((os.getuid(), 0o751) if exists else (user, 0o700))


def test_a_file_that_an_editor_removes_during_the_packing_is_left_out(tmp_path):
    assert archive.pack([str(tmp_path), str(tmp_path / ".swp")]) == archive.pack([str(tmp_path)])
