# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A process with mounts of its own stands for a container."""

from __future__ import annotations

import subprocess
from pathlib import Path

from ansible_collections.ringfleet.core.plugins.module_utils.lib.files.container_view import has_other_folder


def test_a_folder_that_was_replaced_on_the_host_is_noticed(tmp_path: Path) -> None:
    data, inside, link = tmp_path / "data", tmp_path / "inside", tmp_path / "link"
    data.mkdir()
    inside.mkdir()
    link.symlink_to(inside)
    command = ["unshare", "--mount", "sh", "-c", 'mount --bind "$0" "$1" && echo && exec cat', str(data), str(inside)]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as container:
        assert container.stdout and container.stdout.readline()
        # From outside, the link leads to the empty mount point.
        assert [has_other_folder(container.pid, str(each), str(data)) for each in (inside, link)] == [False, False]
        data.rename(tmp_path / "former")
        data.mkdir()
        assert has_other_folder(container.pid, str(inside), str(data))
    assert not has_other_folder(container.pid, str(inside), str(data))
