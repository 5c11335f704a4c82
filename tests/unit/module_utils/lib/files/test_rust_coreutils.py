# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ubuntu 26.04 has the coreutils of uutils. These tests run Debian's build of them."""

from __future__ import annotations

import os
import shutil
import subprocess
import time

import pytest

from ansible_collections.ringfleet.core.plugins.module_utils.lib.files.creation import created_ns, restored_file
from ansible_collections.ringfleet.core.plugins.module_utils.lib.files.identity import identity


@pytest.fixture(name="gnu_identity", autouse=True)
def uutils_first(tmp_path, monkeypatch):
    """Puts uutils before GNU's programs. Returns the identity of the test's folder by GNU's."""
    before, folder = identity(str(tmp_path)), tmp_path / "bin"
    folder.mkdir()
    for name in ("stat", "sync"):
        (folder / name).symlink_to(shutil.which("coreutils"))
    monkeypatch.setenv("PATH", f"{folder}:{os.environ['PATH']}")
    assert "GNU" not in subprocess.run(["stat", "--version"], capture_output=True, text=True, check=True).stdout
    return before


def test_a_folder_keeps_its_identity_after_the_upgrade_to_them(tmp_path, gnu_identity):
    assert identity(str(tmp_path)) == gnu_identity


def test_a_restored_file_is_found_by_the_time_of_its_creation(tmp_path):
    began = time.time_ns() - 10 ** 8
    restored = tmp_path / "rows"
    restored.write_text("old")
    os.utime(restored, (1e9, 1e9))
    assert began < created_ns(str(restored)) <= time.time_ns()
    assert restored_file(str(tmp_path), began, time.time_ns() + 1) == str(restored)
