# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A failover fills a volume from the standby copy, with the real cp and rsync."""

from __future__ import annotations

import os
import shutil
import time
from collections.abc import Iterator
from pathlib import Path

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineError
from ansible_collections.ringfleet.core.plugins.module_utils.data.transfer import local_copies
from ansible_collections.ringfleet.core.plugins.module_utils.data.transfer.ssh import SshTransfer
from lab.disks import mounted_xfs

ROWS = os.urandom(1 << 16)


@pytest.fixture
def copy(tmp_path: Path) -> Path:
    (tmp_path / "copy" / "base").mkdir(parents=True)
    (tmp_path / "copy" / "base" / "rows").write_bytes(ROWS)
    return tmp_path / "copy"


@pytest.fixture
def volume(tmp_path: Path) -> Path:
    (tmp_path / "volume").mkdir()
    return tmp_path / "volume"


@pytest.fixture
def xfs(tmp_path: Path) -> Iterator[Path]:
    with mounted_xfs(tmp_path) as folder:
        yield folder


def test_data_with_reflinks_needs_no_space(transfer: SshTransfer, xfs: Path) -> None:
    for name in ("copy", "volume/lost+found"):
        (xfs / name).mkdir(parents=True)
    count = shutil.disk_usage(xfs).free * 2 // 3 // len(ROWS)
    (xfs / "copy" / "rows").write_bytes(ROWS * count)
    changed_ns = (xfs / "copy" / "rows").stat().st_ctime_ns
    transfer.copy_back(str(xfs / "copy"), str(xfs / "volume"))
    with (xfs / "volume" / "rows").open("r+b") as stream:
        assert stream.read() == ROWS * count
        stream.seek(0)
        stream.write(b"a new row")
    assert (xfs / "copy" / "rows").read_bytes() == ROWS * count
    # Otherwise the fleet would report that somebody has changed the copy.
    assert (xfs / "copy" / "rows").stat().st_ctime_ns == changed_ns


def test_a_full_disk_is_reported(transfer: SshTransfer, copy: Path, xfs: Path) -> None:
    with (xfs / "filler").open("wb") as stream:
        os.posix_fallocate(stream.fileno(), 0, shutil.disk_usage(xfs).free - (2 << 20))
    (copy / "large").write_bytes(ROWS * 100)
    (xfs / "volume").mkdir()
    with pytest.raises(EngineError, match="No space left"):
        transfer.copy_back(str(copy), str(xfs / "volume"))


def test_a_file_that_cp_left_incomplete_is_copied_again(transfer: SshTransfer, copy: Path, volume: Path, tmp_path: Path) -> None:
    script = tmp_path / "bin" / "cp"
    script.write_text(f"#!/bin/sh\nmkdir {volume}/base\ntruncate -s {len(ROWS)} {volume}/base/rows\ntouch $0.ran\nkill -9 $$\n", encoding="utf-8")
    script.chmod(0o755)
    transfer.copy_back(str(copy), str(volume))
    assert script.with_suffix(".ran").exists()
    assert (volume / "base" / "rows").read_bytes() == ROWS


def test_nothing_is_written_through_a_link_of_the_image(transfer: SshTransfer, copy: Path, volume: Path, tmp_path: Path) -> None:
    outside = tmp_path / "of the host"
    outside.write_text("kept", encoding="utf-8")
    (volume / "base").mkdir()
    (volume / "base" / "rows").symlink_to(outside)
    transfer.copy_back(str(copy), str(volume))
    assert (outside.read_text(encoding="utf-8"), (volume / "base" / "rows").read_bytes()) == ("kept", ROWS)


def test_excluded_files_are_left_out(transfer: SshTransfer, copy: Path, volume: Path) -> None:
    (copy / "Dockerfile").touch()
    transfer.copy_back(str(copy), str(volume), ("Dockerfile",))
    assert [each.name for each in volume.iterdir()] == ["base"]


def test_a_copy_stands_still_while_the_disk_catches_up(xfs: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    def slow_disk(_path: str) -> None:
        time.sleep(0.1)
        before = (xfs / "rows").stat().st_size
        time.sleep(0.2)
        sizes.append((before, (xfs / "rows").stat().st_size))

    sizes: list[tuple[int, int]] = []
    monkeypatch.setattr(local_copies, "sync_disk_of", slow_disk)
    writer = f"for n in $(seq 40); do head -c 4M /dev/zero; sleep 0.02; done > {xfs}/rows; echo full >&2; exit 3"
    assert local_copies.LocalCopies().run(["sh", "-c", writer], str(xfs)) == (3, "full")
    assert sizes and all(before == after for before, after in sizes)
    assert sizes[0][0] < (xfs / "rows").stat().st_size == 160 << 20
