# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The image of a drill is made from whatever BusyBox a host has."""

from __future__ import annotations

import os
import shutil
import subprocess

from ansible_collections.ringfleet.core.plugins.module_utils.failover.drill import busybox
from ansible_collections.ringfleet.core.plugins.module_utils.failover.drill.application import APPLETS


def test_a_program_that_is_not_static_runs_with_the_libraries_that_are_found(tmp_path, monkeypatch):
    # A real dynamic program stands in: "sh --list" fails, so only the list of applets is replaced.
    shutil.copy("/bin/sh", tmp_path / "busybox")
    monkeypatch.setenv("PATH", f"{tmp_path}:{os.environ['PATH']}")
    assert busybox.files() == {}
    output = busybox._output
    monkeypatch.setattr(busybox, "_output", lambda *argv: " ".join(APPLETS) if "--list" in argv else output(*argv))
    for path, content in busybox.files().items():
        copy = tmp_path / "root" / path.lstrip("/")
        copy.parent.mkdir(parents=True, exist_ok=True)
        copy.write_bytes(content)
        copy.chmod(0o755)
    assert subprocess.run(["chroot", tmp_path / "root", "/bin/busybox", "-c", "exit 7"], check=False).returncode == 7
