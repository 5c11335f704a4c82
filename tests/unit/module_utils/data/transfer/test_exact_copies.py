# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Copies are exact although the data changes between them and during them."""

from __future__ import annotations

import mmap
import os
import shutil
import struct
import subprocess
import threading
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineError
from ansible_collections.ringfleet.core.plugins.module_utils.data.transfer import data_server, ssh
from ansible_collections.ringfleet.core.plugins.module_utils.data.transfer.ssh import SshTransfer
from ansible_collections.ringfleet.core.plugins.module_utils.lib.files import changes, mount_table
from lab.disks import mounted_xfs

from unit.module_utils.data.transfer.conftest import MOVE, TARGET


@pytest.fixture
def source(tmp_path: Path) -> Path:
    """A folder with a file."""
    folder = tmp_path / "source"
    folder.mkdir()
    (folder / "rows").write_text("row 1", encoding="utf-8")
    return folder


@pytest.fixture
def replace_find(tmp_path: Path) -> Callable[[str], None]:
    """Replaces the program "find" by a script."""

    def write(script: str) -> None:
        path = tmp_path / "bin" / "find"
        path.write_text(f"#!/bin/sh\n{script}\n", encoding="utf-8")
        path.chmod(0o755)

    return write


def test_a_replaced_hard_link_does_not_change_the_other_names(
    transfer: SshTransfer, source: Path, tmp_path: Path
) -> None:
    """Backups by "cp -al", package stores and mail servers have such files."""
    for day in ("monday", "tuesday"):
        (source / day).mkdir()
    (source / "monday" / "dump").write_text("dump of monday", encoding="utf-8")
    os.link(source / "monday" / "dump", source / "tuesday" / "dump")
    transfer.copy(TARGET, MOVE, 0, str(source))
    target = tmp_path / "target"
    assert (target / "monday" / "dump").stat().st_ino == (target / "tuesday" / "dump").stat().st_ino
    (source / "new").write_text("TUESDAY, other data", encoding="utf-8")
    (source / "new").rename(source / "tuesday" / "dump")
    since = time.time_ns() - 10**9
    for since_ns in (0, since, since):
        transfer.copy(TARGET, MOVE, 0, str(source), since_ns)
        found = [(target / day / "dump").read_text() for day in ("monday", "tuesday")]
        assert found == ["dump of monday", "TUESDAY, other data"]


def test_a_file_may_vanish_after_it_was_listed(
    transfer: SshTransfer, source: Path, tmp_path: Path, replace_find: Callable[[str], None]
) -> None:
    """Databases delete temporary files all the time."""
    (source / "sorting").write_text("rows", encoding="utf-8")
    replace_find(f'/usr/bin/find "$@"; rm -f {source}/sorting')
    transfer.copy(TARGET, MOVE, 0, str(source), 1)
    assert [each.name for each in (tmp_path / "target").iterdir()] == ["rows"]


def test_a_file_may_shrink_during_the_copy(
    transfer: SshTransfer, source: Path, tmp_path: Path
) -> None:
    """SQLite truncates its write-ahead log while it runs."""
    (source / "journal").write_bytes(os.urandom(24 << 20))
    transfer._settings.copy_kib_s = 16 << 10
    timer = threading.Timer(0.7, os.truncate, (source / "journal", 100))
    timer.start()
    transfer.copy(TARGET, MOVE, 0, str(source))
    timer.join()
    copied = (tmp_path / "target" / "journal").read_bytes()
    assert copied == (source / "journal").read_bytes()


@pytest.mark.parametrize("number", [0, 1])
def test_the_copy_is_on_the_disk_of_the_target_before_the_source_goes_on(
    transfer: SshTransfer, source: Path, monkeypatch: pytest.MonkeyPatch, number: int
) -> None:
    calls: list[str] = []
    run = subprocess.run

    def record(command: list[str], **options: Any) -> subprocess.CompletedProcess[Any]:
        calls.append(command[0])
        return run(command, check=options.pop("check", False), **options)

    monkeypatch.setattr(data_server.subprocess, "run", record)
    transfer.copy(TARGET, MOVE, number, str(source / "rows" if number else source))
    assert calls[-2:] == ["rsync", "sync"]
    calls.clear()
    transfer.copy(TARGET, MOVE, number, str(source / "rows" if number else source), syncs_later=True)
    assert "sync" not in calls
    transfer.sync(TARGET, MOVE)
    assert calls[-2:] == ["rsync", "sync"]


def test_a_target_that_has_restarted_does_not_confirm_a_copy(transfer: SshTransfer, source: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(data_server.DataServer, "_finish", lambda *_arguments: None)
    transfer.copy(TARGET, MOVE, 0, str(source), syncs_later=True)
    with pytest.raises(EngineError, match="has restarted during the copy"):
        transfer.sync(TARGET, MOVE)


@pytest.mark.parametrize("on_xfs", [False, True])
def test_a_mapped_write_after_the_last_round_arrives_without_a_flush(transfer: SshTransfer, tmp_path: Path, on_xfs: bool) -> None:
    with mounted_xfs(tmp_path) as disk:
        folder = (disk if on_xfs else tmp_path) / "mapped"
        folder.mkdir()
        (folder / "pages").write_bytes(b"a" * 4096)
        with (folder / "pages").open("r+b") as stream, mmap.mmap(stream.fileno(), 4096) as mapped:
            mapped[:1] = b"b"
            since_ns = time.time_ns()
            mapped.flush()
            transfer.copy(TARGET, MOVE, 0, str(folder))
            mapped[:1] = b"c"
            transfer.copy(TARGET, MOVE, 0, str(folder), since_ns, is_paused=True)
        assert (tmp_path / "target" / "pages").read_bytes()[:1] == b"c"
        assert [mount_table.has_late_times(each) for each in (str(disk), "/dev/shm")] == [False, True]


def test_the_time_limit_includes_the_search_for_modified_files(
    transfer: SshTransfer, source: Path, replace_find: Callable[[str], None]
) -> None:
    """An application is paused meanwhile."""
    replace_find("exec sleep 60")
    with pytest.raises(EngineError, match="it took too long"):
        transfer.copy(TARGET, MOVE, 0, str(source), 1, limit_s=0.5)


def test_access_lists_and_names_in_any_encoding_arrive_and_follow_changes(
    transfer: SshTransfer, source: Path, tmp_path: Path
) -> None:
    # The kernel's format: a version, then (kind, permissions, id). User 1234 may read.
    entries = ((1, 6, -1), (2, 4, 1234), (4, 4, -1), (16, 4, -1), (32, 0, -1))
    access = struct.pack("<I", 2) + b"".join(struct.pack("<HHi", *each) for each in entries)
    name = os.fsdecode("Gr\xfc\xdfe\n".encode("latin-1"))
    (source / name).write_text("first", encoding="utf-8")
    transfer.copy(TARGET, MOVE, 0, str(source))
    before = (source / name).stat()
    (source / name).write_text("later", encoding="utf-8")
    os.utime(source / name, ns=(before.st_atime_ns, before.st_mtime_ns))
    os.setxattr(source / "rows", "system.posix_acl_access", access)
    transfer.copy(TARGET, MOVE, 0, str(source), 1)
    assert (tmp_path / "target" / name).read_text(encoding="utf-8") == "later"
    assert os.getxattr(tmp_path / "target" / "rows", "system.posix_acl_access") == access


@pytest.mark.parametrize(("number", "there"), [(0, "rows"), (1, "one file.db")])
def test_a_file_is_copied_although_its_program_has_set_its_time_back(
    transfer: SshTransfer, source: Path, tmp_path: Path, number: int, there: str
) -> None:
    """VeraCrypt does that with its containers."""
    rows = source / "rows"
    path = str(rows if number else source)
    os.utime(rows, (1, 1))
    since_ns = time.time_ns() - 10**8
    transfer.copy(TARGET, MOVE, number, path)
    rows.write_text("row 2", encoding="utf-8")
    os.utime(rows, (1, 1))
    transfer.copy(TARGET, MOVE, number, path, since_ns)
    assert (tmp_path / "target" / there).read_text() == "row 2"


def test_a_file_may_take_the_place_of_a_folder(
    transfer: SshTransfer, source: Path, tmp_path: Path
) -> None:
    (source / "cache").mkdir()
    (source / "cache" / "old").touch()
    transfer.copy(TARGET, MOVE, 0, str(source))
    shutil.rmtree(source / "cache")
    (source / "cache").write_text("a file", encoding="utf-8")
    transfer.copy(TARGET, MOVE, 0, str(source), 1, limit_s=30)
    assert (tmp_path / "target" / "cache").read_text() == "a file"


def test_changed_files_count_as_sent_and_those_that_are_no_data_stay_behind(
    transfer: SshTransfer, source: Path, tmp_path: Path
) -> None:
    (source / "rows").write_bytes(os.urandom(1 << 20))
    (source / "lost+found").mkdir()
    (source / "lost+found" / "#12").touch()
    assert transfer.copy(TARGET, MOVE, 0, str(source), 1) > 1 << 20
    assert [each.name for each in (tmp_path / "target").iterdir()] == ["rows"]


def test_only_the_files_of_a_snapshot_are_read_whose_originals_have_changed(
    transfer: SshTransfer, source: Path, tmp_path: Path
) -> None:
    (source / "still").write_text("old", encoding="utf-8")
    os.utime(source / "rows", (1, 1))
    transfer.copy(TARGET, MOVE, 0, str(source))
    before, since_ns = (tmp_path / "target" / "still").stat().st_ctime_ns, time.time_ns()
    # The clock of file times is coarse.
    time.sleep(0.02)
    (source / "rows").write_text("row 2", encoding="utf-8")
    os.utime(source / "rows", (1, 1))
    snapshot = shutil.copytree(source, tmp_path / "snapshot")
    transfer.copy(TARGET, MOVE, 0, str(snapshot), since_ns, original=str(source))
    assert (tmp_path / "target" / "rows").read_text() == "row 2"
    assert (tmp_path / "target" / "still").stat().st_ctime_ns == before


def everything(folder: Path) -> dict[str, object]:
    """{name: all that must be equal on both sides}."""
    found: dict[str, object] = {}
    for path in (folder, *folder.rglob("*")):
        status = path.lstat()
        found[str(path.relative_to(folder))] = (
            (status.st_mode, status.st_uid, status.st_mtime_ns, status.st_nlink),
            {name: os.getxattr(path, name) for name in os.listxattr(path)},
            path.read_bytes() if path.is_file() else None,
        )
    return found


LAST_CHANGES = {
    "attribute of a file": lambda folder: os.setxattr(folder / "rows", "user.a", b"2"),
    "attribute of a folder": lambda folder: os.setxattr(folder / "mail", "user.a", b"2"),
    "attribute of the root": lambda folder: os.setxattr(folder, "user.a", b"2"),
    "attribute removed": lambda folder: os.removexattr(folder / "mail/new/1", "user.a"),
    "file deleted": lambda folder: (folder / "mail/new/1").unlink(),
    "file renamed": lambda folder: (folder / "mail/new/1").rename(folder / "mail/1"),
    "hard link": lambda folder: os.link(folder / "mail/new/1", folder / "linked"),
    "folder renamed": lambda folder: (folder / "mail").rename(folder / "archive"),
}


@pytest.mark.parametrize("change", [*LAST_CHANGES, "file lost on the target"])
def test_the_last_copy_of_many_files_is_exact_and_reads_all_attributes_only_if_it_must(
    transfer: SshTransfer, source: Path, monkeypatch: pytest.MonkeyPatch, change: str
) -> None:
    monkeypatch.setattr(ssh, "QUICK", 1)
    (source / "mail/new").mkdir(parents=True)
    (source / "mail/new/1").write_text("hello", encoding="utf-8")
    for name in ("mail/new/1", "mail/new"):
        os.setxattr(source / name, "user.a", b"1")
    transfer.copy(TARGET, MOVE, 0, str(source))
    since_ns = time.time_ns()
    # The clock of file times is coarse.
    time.sleep(0.02)
    LAST_CHANGES.get(change, lambda folder: (folder.parent / "target/mail/new/1").unlink())(source)
    commands, run = [], transfer._rsync
    monkeypatch.setattr(transfer, "_rsync", lambda *args: commands.append(args[1]) or run(*args))
    transfer.copy(TARGET, MOVE, 0, str(source), since_ns, is_last=True)
    assert everything(source.parent / "target") == everything(source)
    is_slow = any("--delete" in each and "--no-xattrs" not in each for each in commands)
    assert is_slow == (change == "file lost on the target")


# {what happens besides a write to "rows": (its function, whether the folders must be compared)}
PAUSED_CHANGES = {
    **{name: (change, name not in ("attribute of a file", "attribute removed")) for name, change in LAST_CHANGES.items()},
    "nothing": (lambda folder: None, False),
    "file truncated": (lambda folder: os.truncate(folder / "mail/new/1", 2), False),
    "file created": (lambda folder: (folder / "mail/new/2").touch(), True),
    "folder deleted": (lambda folder: shutil.rmtree(folder / "mail/new"), True),
}


@pytest.fixture
def copy_in_a_pause(transfer: SshTransfer, source: Path, monkeypatch: pytest.MonkeyPatch) -> Callable[..., bool]:
    """Copies the source, calls a function, writes to a file and copies again, which must be exact. Returns whether that has compared all files."""
    monkeypatch.setattr(changes, "MARGIN_NS", 0)
    (source / "mail/new").mkdir(parents=True)
    (source / "mail/new/1").write_text("hello", encoding="utf-8")
    os.setxattr(source / "mail/new/1", "user.a", b"1")

    def copy(change: Callable[[Path], object], is_stamped_early: bool = False) -> bool:
        transfer.copy(TARGET, MOVE, 0, str(source))
        began_ns = time.time_ns()
        # The clock of file times is coarse.
        time.sleep(0.02)
        change(source)
        since_ns = time.time_ns() if is_stamped_early else began_ns
        if is_stamped_early:
            monkeypatch.setattr(changes, "MARGIN_NS", since_ns - began_ns)
            time.sleep(0.02)
        (source / "rows").write_text("row 2", encoding="utf-8")
        commands, run = [], transfer._rsync
        monkeypatch.setattr(transfer, "_rsync", lambda *args: commands.append(args[1]) or run(*args))
        transfer.copy(TARGET, MOVE, 0, str(source), since_ns, is_paused=True)
        assert everything(source.parent / "target") == everything(source)
        return any("--delete" in each for each in commands)

    return copy


@pytest.mark.parametrize("name", PAUSED_CHANGES)
def test_a_copy_in_a_pause_is_exact_and_compares_all_files_only_if_it_must(copy_in_a_pause: Callable[..., bool], name: str) -> None:
    change, is_compared = PAUSED_CHANGES[name]
    assert copy_in_a_pause(change) == is_compared


@pytest.mark.parametrize("name", ["file truncated", "file deleted"])
def test_a_copy_in_a_pause_has_a_change_whose_time_is_too_early(copy_in_a_pause: Callable[..., bool], name: str) -> None:
    """Some file systems count whole seconds, and a clock may be set back a little."""
    assert copy_in_a_pause(PAUSED_CHANGES[name][0], is_stamped_early=True)


def test_a_copy_in_a_pause_keeps_hard_links(copy_in_a_pause: Callable[..., bool], source: Path) -> None:
    os.link(source / "rows", source / "mail/rows")
    assert copy_in_a_pause(lambda folder: None)


def test_a_copy_in_a_pause_compares_many_files_without_searching_them_first(copy_in_a_pause: Callable[..., bool], monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(changes, "QUICK", 1)
    assert copy_in_a_pause(lambda folder: None)


@pytest.mark.parametrize("name", ["#innodb_redo/#ib_redo9", ";log"])
def test_a_pause_copies_files_whose_names_look_like_comments(transfer, tmp_path, name):
    source, later_ns = tmp_path / "source", time.time_ns() + 3600 * 10**9
    file = source / name
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_text("old")
    transfer.copy(TARGET, MOVE, 0, str(source))
    file.write_text("new")
    os.utime(file, ns=(later_ns, later_ns))
    transfer.copy(TARGET, MOVE, 0, str(source), since_ns=later_ns, is_paused=True)
    assert (tmp_path / "target" / name).read_text() == "new"


@pytest.mark.parametrize("swapped", ["app/data", "app"])
def test_the_folder_above_the_data_is_replaced_by_one_with_the_same_sizes_and_times(transfer, tmp_path, swapped):
    source, current = tmp_path / "srv/app/data", tmp_path / "srv" / swapped
    for number, folder in enumerate((source, current.with_name("next") / source.relative_to(current))):
        folder.mkdir(parents=True)
        (folder / "VERSION").write_text(f"1.0.{number}")
        os.utime(folder / "VERSION", (0, 1700000000))
    time.sleep(0.05)
    since_ns = time.time_ns()
    transfer.copy(TARGET, MOVE, 0, str(source))
    current.rename(current.with_name("old"))
    current.with_name("next").rename(current)
    transfer.copy(TARGET, MOVE, 0, str(source), since_ns)
    assert (tmp_path / "target/VERSION").read_text() == "1.0.1"


@pytest.mark.parametrize("since_ns", [0, 1])
def test_a_folder_may_vanish_during_the_search(transfer, source, tmp_path, replace_find, since_ns):
    replace_find(f'/usr/bin/find "$@"; /usr/bin/find {source}/gone')
    transfer.copy(TARGET, MOVE, 0, str(source), since_ns)
    assert everything(tmp_path / "target") == everything(source)
    assert changes.has_changes(str(source), time.time_ns() + 10**9)
