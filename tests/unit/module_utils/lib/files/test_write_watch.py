# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The kernel reports what a process writes through its own mount, and nothing else.

The process has its own mounts, like a container."""

from __future__ import annotations

import subprocess
import sys
import time
from collections.abc import Iterator
from pathlib import Path

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.lib.files.write_watch import WriteWatch


class Container:
    """A shell with the folder ``data`` mounted at ``mounted``."""

    def __init__(self, folder: Path) -> None:
        self.path, self.mounted_at = folder / "data", folder / "mounted"
        for each in (self.path, self.mounted_at):
            each.mkdir()
        (self.path / "config").write_text("a = 1", encoding="utf-8")
        self._shell = subprocess.Popen(
            ["unshare", "--mount", "sh"], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True
        )
        self.pid = self._shell.pid
        self.run(f"mount --bind {self.path} {self.mounted_at}")

    def run(self, command: str) -> None:
        """Run a command and wait for its end."""
        assert self._shell.stdin is not None and self._shell.stdout is not None
        self._shell.stdin.write(f"{command}; echo $?\n")
        self._shell.stdin.flush()
        assert self._shell.stdout.readline() == "0\n"

    def end(self) -> None:
        """End the process and its mounts."""
        self._shell.communicate()


@pytest.fixture
def container(tmp_path: Path) -> Iterator[Container]:
    found = Container(tmp_path)
    yield found
    found.end()


def test_only_writes_of_the_container_are_reported(container: Container) -> None:
    watch = WriteWatch()
    assert watch.add(container.pid, str(container.mounted_at), str(container.path), "web")
    (container.path / "config").write_text("a = 2", encoding="utf-8")
    container.run(f"cat {container.mounted_at}/config > /dev/null")
    assert watch.written() == set()
    container.run(f"echo row > {container.mounted_at}/rows")
    assert watch.written() == {"web"}
    container.run(f"echo row >> {container.mounted_at}/rows")
    assert watch.written() == set()


@pytest.mark.parametrize("code", ["open('lock', 'w')", "import mmap; file = open('config', 'r+b'); mmap.mmap(file.fileno(), 0)[0] = 98"])
def test_an_empty_file_and_a_write_to_mapped_memory_are_reported(container: Container, code: str) -> None:
    watch = WriteWatch()
    assert watch.add(container.pid, str(container.mounted_at), str(container.path), "web")
    container.run(f'cd {container.mounted_at} && {sys.executable} -c "{code}"')
    assert watch.written() == {"web"}


def test_a_file_that_is_only_opened_for_writing_is_not_reported(container: Container) -> None:
    watch = WriteWatch()
    # File times advance only with the ticks of the kernel.
    time.sleep(0.02)
    assert watch.add(container.pid, str(container.mounted_at), str(container.path), "web")
    container.run(f"true >> {container.mounted_at}/config")
    assert watch.written() == set()
    container.run(f"echo b >> {container.mounted_at}/config")
    assert watch.written() == {"web"}


def test_the_last_write_before_the_end_of_a_container_is_reported(container: Container) -> None:
    watch = WriteWatch()
    assert watch.add(container.pid, str(container.mounted_at), str(container.path), "web")
    container.run(f"echo row > {container.mounted_at}/rows")
    container.end()
    assert watch.written() == {"web"}


def test_other_files_than_those_of_the_host_are_not_watched(container: Container) -> None:
    """A disk was mounted after the start of the container."""
    watch, path = WriteWatch(), str(container.path)
    container.run(f"mount -t tmpfs tmpfs {container.mounted_at}")
    assert not watch.add(container.pid, str(container.mounted_at), path, "web")
    container.end()
    assert not watch.add(container.pid, str(container.mounted_at), path, "web")


def test_a_link_that_leads_out_of_the_container_is_not_watched(container: Container, tmp_path: Path) -> None:
    """From outside, it leads to the mount of the host, through which people write."""
    (tmp_path / "link").symlink_to(container.path)
    assert not WriteWatch().add(container.pid, str(tmp_path / "link"), str(container.path), "web")
