# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Disks of their own below the temporary folder, and the files that a test has left open."""

from __future__ import annotations

import os
import subprocess

import pytest


@pytest.fixture
def mount(tmp_path):
    """Mounts an empty disk at a relative path, and returns its folder."""
    mounted = []

    def mount_at(name, options='size=1m'):
        path = tmp_path / name
        path.mkdir(parents=True)
        subprocess.run(['mount', '-t', 'tmpfs', '-o', options, 'ringfleet-test', path], check=True)
        mounted.append(path)
        return path

    yield mount_at
    for path in reversed(mounted):
        subprocess.run(['umount', '--lazy', path], check=True)


@pytest.fixture
def open_files(tmp_path):
    """Lists the files below the temporary folder that this process has open."""
    def listed():
        paths = (os.path.realpath('/proc/self/fd/' + each) for each in os.listdir('/proc/self/fd'))
        return [each for each in paths if (each + '/').startswith('%s/' % tmp_path)]

    return listed
