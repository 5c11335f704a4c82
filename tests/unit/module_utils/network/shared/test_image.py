# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The program of gateways and ambassadors waits until it is killed."""

from __future__ import annotations

import platform
import subprocess

from ansible_collections.ringfleet.core.plugins.module_utils.network.shared.image import program


def test_the_program_waits(tmp_path):
    place = tmp_path / "place"
    place.write_bytes(program({"x86_64": "amd64", "aarch64": "arm64"}[platform.machine()]))
    place.chmod(0o755)
    with subprocess.Popen([place]) as running:
        try:
            running.wait(0.3)
        except subprocess.TimeoutExpired:
            running.kill()
    assert running.returncode == -9
