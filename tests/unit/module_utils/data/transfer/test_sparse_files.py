# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Holes are neither sent nor filled, and zeros replace the data that was there."""

from __future__ import annotations

import filecmp
import os
import shutil

import pytest

from unit.module_utils.data.transfer.conftest import MOVE, TARGET

MIB = 1 << 20
NAME = "one file.db"


@pytest.fixture
def file(tmp_path):
    """Like the file of LMDB."""
    path = tmp_path / "source" / NAME
    path.parent.mkdir()
    path.write_bytes(os.urandom(190_000))
    os.truncate(path, 32 * MIB)
    return path


@pytest.fixture(params=[0, 1], ids=["folder", "file"])
def copy(request, transfer, file, tmp_path):
    """Copies the file, which must be exact. Returns the larger of the bytes sent and those on the target's disk."""
    def run(**options):
        sent = transfer.copy(TARGET, MOVE, request.param, str(file if request.param else file.parent), **options)
        there = tmp_path / "target" / NAME
        filecmp.clear_cache()
        assert filecmp.cmp(file, there, shallow=False) and there.stat().st_mtime_ns == file.stat().st_mtime_ns
        return max(sent, there.stat().st_blocks * 512)

    return run


def write(file, at, content):
    with open(file, "r+b") as stream:
        stream.seek(at)
        stream.write(content)


@pytest.mark.parametrize("kib_s", [0, 1 << 20])
def test_holes_take_no_room_on_the_way_or_on_the_target(copy, file, transfer, kib_s):
    transfer._settings.copy_kib_s = kib_s
    assert copy(is_last=True) < MIB
    write(file, 9 * MIB + 7, b"row")
    assert copy() < MIB
    os.truncate(file, 64 * MIB)
    assert copy(since_ns=1) < MIB
    write(file, 40 * MIB, b"row")
    assert copy(since_ns=1, is_paused=True, limit_s=600) < MIB


@pytest.mark.parametrize("before, after", [(190_000, 190_000), (32 * MIB, 32 * MIB), (190_000, 32 * MIB), (32 * MIB, 16 * MIB)])
def test_zeros_at_the_end_of_a_file_replace_its_old_data(copy, file, before, after):
    """Needs rsync before 3.3 to fail. The next test does not."""
    os.truncate(file, before)
    copy()
    write(file, 100_000, bytes(90_000))
    os.truncate(file, after)
    copy()


def test_a_file_without_holes_takes_one_rsync_which_overwrites_it_without_sparse(copy, file, tmp_path):
    file.write_bytes(b"first")
    copy()
    file.write_bytes(b"second")
    script = tmp_path / "bin" / "rsync"
    script.write_text(f'#!/bin/sh\n[ "$1" != --server ] || echo "$*" >> {tmp_path}/runs\nexec {shutil.which("rsync")} "$@"\n')
    script.chmod(0o755)
    copy()
    (run,) = (tmp_path / "runs").read_text().splitlines()
    assert "--inplace" in run and not {"S", "z"} & set(run.split()[1])


def test_holes_are_found_in_any_folder_and_under_any_name(transfer, file, tmp_path):
    folder = file.parent / os.fsdecode(b"#Gr\xfc\xdfe\n")
    folder.mkdir()
    os.link(file.rename(folder / "a"), folder / "b")
    assert transfer.copy(TARGET, MOVE, 0, str(file.parent)) < MIB
    there = (tmp_path / "target" / folder.name / "b").stat()
    assert (there.st_nlink, there.st_size) == (2, 32 * MIB)


def test_a_comparison_of_all_contents_heals_a_copy_with_the_right_size_and_time(copy, file, tmp_path):
    assert copy(since_ns=1) < MIB
    write(tmp_path / "target" / NAME, 32 * MIB - 3, b"old")
    shutil.copystat(file, tmp_path / "target" / NAME)
    assert copy(since_ns=1) < MIB
