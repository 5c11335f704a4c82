# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Copies of changed blocks, with a real kernel, ext4, rsync and data server. ROUNDS=1000 with --timeout=0 makes more of them."""

from __future__ import annotations

import ctypes
import logging
import mmap
import multiprocessing
import os
import random
import signal
import sqlite3
import sys
import time
import uuid
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path
from types import SimpleNamespace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.data.blocks import patch, patches, scrub, trace, tracker
from ansible_collections.ringfleet.core.plugins.module_utils.data.blocks.block_sender import BlockSender
from ansible_collections.ringfleet.core.plugins.module_utils.data.transfer import channel, forced_command, patching
from ansible_collections.ringfleet.core.plugins.module_utils.data.transfer.data_server import DataServer
from ansible_collections.ringfleet.core.plugins.module_utils.data.transfer.ssh import SshTransfer
from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineError, FilesError
from ansible_collections.ringfleet.core.plugins.module_utils.lib.files.changes import MARGIN_NS
from ansible_collections.ringfleet.core.plugins.module_utils.model import HostRow
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.host_files import HostFiles
from lab import databases
from lab.shell import run, succeeds, wait_for
from lab.traced_disk import traced_disk

pytestmark = pytest.mark.lab

MB = 1 << 20
SIZE = 16 * MB
TARGET = HostRow("h2", address="10.0.0.2", ssh_host_key="ssh-ed25519 AAAA")
COPY, MOVE = "0123456789ab", "0123456789ab-1"
# Runs the forced command, and opens no connection.
SSH = """#!/bin/sh
while [ "$1" != 10.0.0.2 ]; do shift; done
shift
echo "$*" >> %s
SSH_ORIGINAL_COMMAND="$*" exec %s %s %s h1
"""


class Pair:
    """A host with the folder ``source``, and one with ``target``."""

    def __init__(self, folder, disk, tracefs):
        self.folder, self.tracefs, self.source, self.target = folder, tracefs, disk / "data", folder / "target"
        for each in (self.source, self.target, folder / "transfer"):
            each.mkdir()
        self.name, self.since_ns, self.tracker, self.server = f"rflab-{uuid.uuid4().hex[:8]}", 0, None, None
        self.boot_source()
        self.boot_target()

    def boot_source(self):
        if self.tracker:
            self.tracker.close()
        self.tracker = tracker.Tracker(self.name, str(self.tracefs))
        settings = SimpleNamespace(state_dir=str(self.folder), ssh_key_file="key", copy_kib_s=0)
        self.transfer = SshTransfer(settings, BlockSender(self.tracker, HostFiles(str(self.folder)), logging.getLogger()))

    def boot_target(self):
        if self.server:
            self.server.stop()
        self.server = DataServer(str(self.folder / "transfer"), lambda *_request: str(self.target), None)
        self.server.start()

    def round(self, ident=COPY, **options):
        """As data.sender.Sender.converge. Returns the bytes sent."""
        began_ns = time.time_ns()
        run("sync", "-f", str(self.source))
        sent = self.transfer.copy(TARGET, ident, 0, str(self.source), self.since_ns, follows=True, **options)
        self.since_ns = began_ns
        return sent

    def pause(self):
        """Returns the commands that the other host has got meanwhile."""
        (self.folder / "commands").write_text("")
        self.transfer.copy(TARGET, COPY, 0, str(self.source), self.since_ns, limit_s=30, is_paused=True, syncs_later=True, follows=True)
        return (self.folder / "commands").read_text().splitlines()

    def sync(self):
        self.transfer.sync(TARGET, COPY)

    def copy(self):
        self.round()
        self.pause()
        self.sync()

    def way(self):
        return self.transfer.way(str(self.source))


def content(folder):
    return {str(each.relative_to(folder)): (each.is_file() and hash(each.read_bytes()), each.stat().st_mode, each.stat().st_uid, each.stat().st_mtime_ns)
            for each in folder.rglob("*")}


def settle():
    """Younger changes of other files count as uncertain."""
    time.sleep(MARGIN_NS / 1e9)


def write(path, at, data=b"changed"):
    with path.open("r+b") as file:
        file.seek(at)
        file.write(data)


@pytest.fixture
def new_pair(tmp_path, monkeypatch):
    (tmp_path / "bin").mkdir()
    (tmp_path / "bin/ssh").write_text(SSH % (tmp_path / "commands", sys.executable, forced_command.__file__, tmp_path / "transfer"))
    (tmp_path / "bin/ssh").chmod(0o755)
    monkeypatch.setenv("PATH", f"{tmp_path / 'bin'}:{os.environ['PATH']}")
    with ExitStack() as stack:
        def new(**disk):
            pair = Pair(tmp_path, *stack.enter_context(traced_disk(tmp_path, **disk)))
            stack.callback(lambda: (pair.tracker.close(), pair.server.stop()))
            (pair.source / "db").mkdir()
            (pair.source / "db/large").write_bytes(random.Random(1).randbytes(SIZE))
            (pair.source / "small").write_text("small")
            time.sleep(0.02)
            pair.round()
            return pair

        yield new


@pytest.fixture
def pair(new_pair):
    return new_pair()


@pytest.mark.parametrize("disk", [{}, {"start": 4099}, {"options": "data=writeback,nodelalloc"}, {"make": ("mkfs.ext4", "-q", "-b", "1024")}],
                         ids=["disk", "partition", "other options", "small blocks"])
def test_a_pause_needs_no_network_and_a_round_sends_what_was_written(new_pair, disk):
    pair = new_pair(**disk)
    assert pair.way() == (True, "")
    settle()
    write(pair.source / "db/large", 5 * MB)
    assert pair.round() < 20_000
    write(pair.source / "db/large", 9 * MB)
    assert pair.pause() == []
    paused = content(pair.source)
    write(pair.source / "db/large", 9 * MB, b"later")
    pair.sync()
    assert content(pair.target) == paused


def test_rsync_does_not_read_a_followed_file_when_it_copies_others(pair):
    write(pair.target / "db/large", 0, b"")
    write(pair.source / "db/large", 9 * MB)
    (pair.source / "small").write_text("other")
    (pair.source / "db/new").write_text("new")
    before = (pair.target / "db/large").stat().st_ctime_ns
    assert pair.pause()
    assert (pair.target / "db/large").stat().st_ctime_ns == before
    pair.sync()
    assert content(pair.target) == content(pair.source)


def test_a_pause_finds_new_names_after_a_small_step_of_the_clock(pair):
    settle()
    pair.round()
    (pair.source / "db/new").write_text("new")
    pair.since_ns = time.time_ns() + 900_000_000
    pair.pause()
    pair.sync()
    assert content(pair.target) == content(pair.source)


def replace(path):
    path.with_name("new").write_bytes(os.urandom(SIZE))
    os.utime(path.with_name("new"), ns=(0, path.stat().st_mtime_ns))
    path.with_name("new").rename(path)


CHANGES = {
    "deleted": lambda path: path.unlink(), "renamed": lambda path: path.rename(path.with_name("other")), "replaced": replace,
    "folder renamed": lambda path: path.parent.rename(path.parent.with_name("other")), "chmod": lambda path: path.chmod(0o600),
    "chown": lambda path: os.chown(path, 999, 999), "touched": lambda path: os.utime(path, ns=(0, 5)), "emptied": lambda path: os.truncate(path, 0),
    "cut": lambda path: os.truncate(path, 3 * MB + 5), "grown": lambda path: os.truncate(path, 99 * MB + 5),
    "cut and grown": lambda path: (os.truncate(path, 3 * MB + 5), os.truncate(path, SIZE)),
    "linked": lambda path: (os.link(path, path.with_name("other")), write(path, 5)),
    "now a folder": lambda path: (path.unlink(), path.mkdir()), "small file deleted": lambda path: (path.parent.parent / "small").unlink(),
}


@pytest.mark.parametrize("change", CHANGES)
def test_other_changes_than_writes_arrive(pair, change):
    CHANGES[change](pair.source / "db/large")
    if change != "linked":
        pair.pause()
        pair.sync()
        assert content(pair.target) == content(pair.source)
    pair.copy()
    assert content(pair.target) == content(pair.source)


def writer(path, kind):
    # Those of the tracker would keep its instance in tracefs.
    os.closerange(3, 1024)
    chance, libc = random.Random(kind), ctypes.CDLL(None)
    if kind == "sqlite":
        db = sqlite3.connect(path, isolation_level=None)
        db.executescript("pragma mmap_size=100000000; create table t as with recursive n(i) as (select 1 union all select i + 1 from n where i < 4000) "
                         "select randomblob(3000) b from n")
    else:
        file = os.open(path, os.O_RDWR | (os.O_DIRECT if kind == "direct" else 0))
        mapped, page = mmap.mmap(file, SIZE) if kind == "mapped" else None, mmap.mmap(-1, 16384)
    while True:
        time.sleep(0.005)
        at, data = chance.randrange(SIZE - 70000), chance.randbytes(chance.randrange(1, 20000))
        if kind == "sqlite":
            db.execute("update t set b = ? where rowid = ?", (data[:3000], at % 4000))
            continue
        if kind == "mapped":
            mapped[at:at + len(data)] = data
        elif kind == "direct":
            page[:] = chance.randbytes(16384)
            os.pwrite(file, page, at // 16384 * 16384)
        elif kind in ("holes", "shifted") and chance.random() < 0.5:
            # Punch, zero, allocate; collapse, insert.
            mode = chance.choice([3, 3, 16, 0, *(8, 32) * (kind == "shifted")])
            libc.fallocate(file, mode, *map(ctypes.c_int64, (at // 4096 * 4096, 8192) if mode in (8, 32) else (at, len(data))))
        elif kind == "truncated" and chance.random() < 0.2:
            os.ftruncate(file, SIZE - at % MB)
        else:
            os.pwrite(file, data[:500] if kind == "appended" else data, {"truncated": SIZE - at % MB, "appended": os.fstat(file).st_size}.get(kind, at))
        if chance.random() < 0.05:
            os.fsync(file)


@contextmanager
def frozen(processes):
    for each in processes:
        os.kill(each.pid, signal.SIGSTOP)
        os.waitid(os.P_PID, each.pid, os.WSTOPPED)
    try:
        yield
    finally:
        for each in processes:
            os.kill(each.pid, signal.SIGCONT)


@contextmanager
def writing(pair, kinds):
    """Yields the processes."""
    for kind in set(kinds) - {"sqlite"}:
        (pair.source / kind).write_bytes(os.urandom(SIZE))
    writers = [multiprocessing.get_context("fork").Process(target=writer, args=(pair.source / kind, kind), daemon=True) for kind in kinds]
    for each in writers:
        each.start()
    try:
        yield writers
        assert all(each.is_alive() for each in writers)
    finally:
        for each in writers:
            each.kill()
            each.join()


def check_copies(pair, monkeypatch, pausing, troubles):
    """:param pausing: returns a context in which nothing writes. :param troubles: one of them follows each tenth copy."""
    # So that a false alarm of the scrub would show.
    monkeypatch.setattr(scrub, "_DAY_S", 5.0)
    monkeypatch.setattr(tracker, "_RETRY_S", 0.0)
    chance, troubles = random.Random(1), [pair.boot_source, pair.boot_target, lambda: switch_off(pair), *troubles]
    for number in range(int(os.environ.get("ROUNDS", "7"))):
        time.sleep(chance.random() / 3)
        if number % 10 == 5:
            chance.choice(troubles)()
        try:
            pair.round()
        except EngineError as exc:
            # rsync gives up on a file that shrinks in each of its tries.
            assert "read errors mapping" in str(exc)
            with pausing():
                pair.round()
        assert pair.way() == (True, "") or number % 10 == 5, (number, pair.way())
        with pausing():
            pair.pause()
            paused = content(pair.source)
        pair.sync()
        assert content(pair.target) == paused, number
        assert not pair.transfer.missed_write()


@pytest.mark.filterwarnings("ignore:.*fork:DeprecationWarning")
@pytest.mark.parametrize("options", ["defaults", "data=journal"])
def test_each_copy_equals_its_source_at_the_pause(new_pair, monkeypatch, options):
    pair = new_pair(options=options)
    with writing(pair, ("buffered", "mapped", "direct", "holes", "shifted", "truncated", "appended", "sqlite")) as writers:
        check_copies(pair, monkeypatch, lambda: frozen(writers), [lambda: write(pair.target / "mapped", 0)])


# With small caches, both write their tables all the time.
DATABASES = """
database mariadb /data/mariadb --innodb-buffer-pool-size=8M &
database postgres /data/postgres -c shared_buffers=1MB -c max_wal_size=32MB -c min_wal_size=32MB &
until database mariadb read && database postgres read; do sleep 0.2; done
maria() { mariadb -S /tmp/mariadb.sock mysql; }
pg() { psql -h /tmp -U postgres -q -v ON_ERROR_STOP=1; }
load() { while :; do echo "update t set n = n + 1 where id in ($(shuf -i 1-15000 -n 5 | paste -sd,));"; sleep 0.02; done; }
echo "create table t (id int primary key, n int, b blob) select seq id, 0 n, random_bytes(1000) b from seq_1_to_15000" | maria
echo "create table t as select id, 0 n, repeat(md5(id::text), 30) b from generate_series(1, 15000) id; create unique index on t (id)" | pg
load | maria & first=$!
load | pg &
touch /tmp/loaded
wait -n $first $!
"""


@pytest.mark.filterwarnings("ignore:.*fork:DeprecationWarning")
def test_each_copy_of_real_databases_equals_its_source_at_the_pause(pair, monkeypatch):
    device = pair.source.stat().st_dev
    under_way = Path(f"/sys/dev/block/{os.major(device)}:{os.minor(device)}/inflight")

    @contextmanager
    def pausing():
        # With cgroup v1, runc gives up if a process is being created.
        wait_for("the pause", lambda: succeeds("docker", "pause", pair.name), 60)
        with frozen(writers):
            # A write that is under way may or may not be in the copy, as after a power failure.
            wait_for("the disk", lambda: under_way.read_text().split() == ["0", "0"], 60, 0.005)
            yield
        run("docker", "unpause", pair.name)

    def fill_the_other_disk():
        with suppress(OSError), (pair.target / "ballast").open("wb", buffering=0) as file:
            while True:
                file.write(bytes(MB))
        with (pair.source / "growing").open("ab") as file:
            file.write(os.urandom(2 * MB))
        with pytest.raises(EngineError):
            pair.round(without=("ballast",))
        (pair.target / "ballast").unlink()

    with ExitStack() as stack:
        run("mount", "-t", "tmpfs", "-o", "size=400m", "tmpfs", str(pair.target))
        stack.callback(run, "umount", "--lazy", str(pair.target))
        run("docker", "run", "-d", "--name", pair.name, "--network", "none", "-v", f"{pair.source}:/data", "--entrypoint", "bash", databases.ensure(),
            "-c", DATABASES)
        stack.callback(run, "docker", "rm", "-fv", pair.name)
        wait_for("the load", lambda: succeeds("docker", "exec", pair.name, "test", "-e", "/tmp/loaded"), 300, 1)
        writers = stack.enter_context(writing(pair, ["sqlite"]))
        check_copies(pair, monkeypatch, pausing, [fill_the_other_disk])
        fill_the_other_disk()
        pair.round()
        with pausing():
            pair.copy()
            assert content(pair.target) == content(pair.source)


def switch_off(pair):
    for each in pair.tracefs.glob(f"instances/{pair.name}@*"):
        (each / "tracing_on").write_text("0")


def test_lost_events_end_a_pause_at_once_and_whole_files_are_compared(new_pair, monkeypatch):
    monkeypatch.setattr(trace, "_BUFFER_KB", 1)
    pair = new_pair()
    with pair.tracker._lock, (pair.source / "db/large").open("r+b", buffering=0) as file:
        for at in range(0, SIZE, 8192):
            os.pwrite(file.fileno(), b"x", at)
        os.fsync(file.fileno())
    # The pause of another application, or for the other backup host, may notice it first.
    pair.tracker.look(str(pair.source))
    with pytest.raises(EngineError, match="more writes than could be followed"):
        pair.pause()
    pair.copy()
    assert content(pair.target) == content(pair.source)
    assert pair.way() == (False, "its disk has had more writes than could be followed")


@pytest.mark.parametrize(("disk", "why"), [({"start": 4099}, "did not report a test write"), ({"make": ("mkfs.ext2", "-q")}, "is ext2")])
def test_a_disk_that_fails_the_test_is_compared(new_pair, monkeypatch, disk, why):
    # As if the kernel counted sectors otherwise.
    monkeypatch.setattr(trace, "_disk_of", lambda device, real=trace._disk_of: (real(device)[0], 0, False))
    pair = new_pair(**disk)
    write(pair.source / "db/large", 5)
    pair.copy()
    assert content(pair.target) == content(pair.source)
    assert not pair.way()[0] and why in pair.way()[1]
    assert not list(pair.tracefs.glob(f"instances/{pair.name}@*"))


@pytest.mark.parametrize("is_stacked", [False, True])
def test_on_a_stacked_device_a_write_without_an_end_counts_in_later_looks(new_pair, monkeypatch, is_stacked):
    monkeypatch.setattr(trace, "_disk_of", lambda device, real=trace._disk_of: (*real(device)[:2], is_stacked))
    pair = new_pair()
    ends = pair.tracefs / f"instances/{pair.name}@{pair.source.stat().st_dev}/events/block/block_rq_complete/enable"
    ends.write_text("0")
    write(pair.source / "db/large", 0)
    run("sync", str(pair.source / "db/large"))
    ends.write_text("1")
    first, second = (pair.tracker.look(str(pair.source))["db/large"] for _look in range(2))
    assert bool(pair.tracker.changed(second, first.number)) == is_stacked


@pytest.mark.parametrize("why", ["fragments", "capabilities"])
def test_some_files_are_left_to_rsync(pair, monkeypatch, why):
    if why == "fragments":
        monkeypatch.setattr(tracker, "MOST", 0)
    else:
        os.setxattr(pair.source / "db/large", "security.capability", bytes.fromhex("0100000200040000" + "0" * 24))
    for _copy in range(2):
        os.utime(pair.source / "db/large")
        pair.copy()
    assert not pair.way()[0] and why in pair.way()[1]
    assert os.listxattr(pair.target / "db/large") == os.listxattr(pair.source / "db/large")


def miss(pair, at):
    with pair.tracker._lock:
        write(pair.source / "db/large", at, b"missed")
        run("sync", "-f", str(pair.source))
        for each in pair.tracker._disks.values():
            each.trace.read()


@pytest.mark.parametrize("restarts", [False, True])
def test_a_missed_write_is_found_within_a_day_and_mended(pair, monkeypatch, restarts):
    miss(pair, 15 * MB)
    pair.copy()
    if restarts:
        pair.boot_target()
        pair.copy()
    assert content(pair.target) != content(pair.source)
    now, hours = time.time(), iter(range(6, 25, 6))
    with pytest.raises(EngineError, match="large lacks a write"):
        for hour in hours:
            monkeypatch.setattr(patches, "time", SimpleNamespace(time=lambda hour=hour: now + hour * 3600, monotonic=time.monotonic))
            pair.copy()
    assert hour == 24
    pair.boot_source()
    assert "db/large has lacked a write" in pair.transfer.missed_write().problem("/state").text
    pair.since_ns = 1
    pair.copy()
    assert content(pair.target) == content(pair.source) and not pair.way()[0]


@contextmanager
def around_rsync(pair, before=bool, after=bool):
    """Within the first round of a new watcher."""
    pair.boot_source()
    real = pair.transfer._copy_files

    def rsync(*arguments):
        before()
        sent = real(*arguments)
        after()
        return sent

    pair.transfer._copy_files = rsync
    yield
    del pair.transfer._copy_files


def test_a_move_compares_what_has_changed_during_its_first_round(pair):
    with around_rsync(pair, after=lambda: miss(pair, 15 * MB)), pytest.raises(EngineError, match="lacks a write"):
        pair.round(MOVE)


def test_a_missed_write_ends_other_moves(pair):
    pair.round(MOVE)
    pair.transfer._blocks._note_missed("/other", 0)
    with pytest.raises(EngineError, match="a write was missed"):
        pair.round(MOVE, is_last=True)
    pair.round(MOVE + "0")


def test_half_of_a_patch_has_arrived_too(pair):
    arrivals = []
    pair.server._arrived = lambda _move, path: arrivals.append(path)
    write(pair.source / "db/large", 0)
    with pytest.raises(ZeroDivisionError):
        pair.round(MOVE, progress=lambda sent: sent and 1 / 0)
    wait_for("the arrival", lambda: arrivals, 30)


def test_the_last_copy_of_a_move_sends_what_was_written(pair):
    with around_rsync(pair, after=lambda: write(pair.source / "db/large", MB)):
        pair.round(MOVE)
    write(pair.source / "db/large", 2 * MB)
    assert pair.round(MOVE, is_last=True) < 40_000
    assert content(pair.target) == content(pair.source)


@pytest.mark.parametrize("ident", [COPY, MOVE])
@pytest.mark.parametrize("aside", ["db/large", "db"])
def test_a_file_that_is_put_aside_and_back_during_a_round_arrives(pair, ident, aside):
    path, other = pair.source / aside, pair.source.parent / "aside"

    def try_a_backup():
        path.rename(other)
        (pair.source / "db").mkdir(exist_ok=True)
        (pair.source / "db/large").write_bytes(os.urandom(SIZE))

    with around_rsync(pair, try_a_backup, lambda: (run("rm", "-r", str(path)), other.rename(path))):
        pair.round(ident)
    pair.round(ident, is_last=True)
    assert content(pair.target) == content(pair.source) and not pair.transfer.missed_write()


@pytest.mark.parametrize("trouble", ["owner", "link", "away"])
def test_a_move_survives_other_changes_during_its_first_round(pair, trouble):
    large, other = pair.source / "db/large", pair.source.parent / "other"
    before, after = {"owner": (lambda: os.chown(large, 999, 999), lambda: os.chown(large, 0, 0)), "link": (bool, lambda: os.link(large, other)),
                     "away": (lambda: large.rename(other), lambda: other.rename(large))}[trouble]
    with around_rsync(pair, before, lambda: (after(), write(large, 5))):
        pair.round(MOVE)
    pair.round(MOVE, is_last=True)
    assert content(pair.target) == content(pair.source)


def test_a_file_that_is_shifted_and_back_while_it_is_read_arrives(pair, monkeypatch):
    large, real = pair.source / "db/large", patch.data_of

    def data_of(*arguments):
        run("fallocate", "--insert-range", "--offset=4096", "--length=8192", str(large))
        yield from real(*arguments)
        run("fallocate", "--collapse-range", "--offset=4096", "--length=8192", str(large))

    write(large, 5 * MB)
    with monkeypatch.context() as patched:
        patched.setattr(patch, "data_of", data_of)
        pair.round()
    pair.copy()
    assert content(pair.target) == content(pair.source)


def test_a_hole_does_not_send_the_rest_of_a_large_file(pair):
    write(pair.source / "db/large", SIZE, os.urandom(2 * SIZE))
    pair.round()
    run("fallocate", "--punch-hole", "--offset=4096", "--length=4096", str(pair.source / "db/large"))
    assert pair.round() < MB
    assert content(pair.target) == content(pair.source)


def test_a_disk_that_is_rolled_back_to_its_snapshot_arrives(new_pair):
    pair = new_pair(size="128M")
    disk, image, snapshot = str(pair.source.parent), pair.folder / "image", pair.folder / "snapshot"
    device = run("findmnt", "-no", "SOURCE", disk).strip()
    run("sh", "-c", 'fsfreeze -f "$0"; cp "$1" "$2"; fsfreeze -u "$0"', disk, str(image), str(snapshot))
    write(pair.source / "db/large", 5 * MB, b"a failed upgrade")
    pair.copy()
    run("umount", disk)
    run("dd", f"if={snapshot}", f"of={image}", "bs=1M", "conv=notrunc,fsync", "status=none")
    run("blockdev", "--flushbufs", device)
    run("mount", device, disk)
    write(pair.source / "db/large", MB, b"runs again")
    pair.copy()
    assert content(pair.target) == content(pair.source)


def test_a_file_that_nobody_writes_is_not_sent_again(pair):
    write(pair.source / "db/large", 0, os.urandom(SIZE))
    pair.copy()
    before = (pair.target / "db/large").stat().st_ctime_ns
    for _round in range(6):
        for _look in range(60):
            pair.tracker.look(str(pair.source))
        assert pair.round() < MB
    # Nor does restic read it again.
    assert (pair.target / "db/large").stat().st_ctime_ns == before


def test_a_low_rate_keeps_the_connection(pair, monkeypatch):
    monkeypatch.setattr(channel, "_IDLE_S", 2.0)
    monkeypatch.setattr(patching, "_AWAKE_S", 0.2)
    pair.transfer._settings.copy_kib_s = 300
    write(pair.source / "db/large", 0, os.urandom(MB))
    pair.round()
    assert content(pair.target) == content(pair.source)


def test_names_stay_as_they_are(pair):
    files = [pair.source / "db" / each for each in ("a\nb", "ends ", "- x", "#c", "\udcff\udcfe", "é'\"$", "cr\r", "[a]*")]
    for each in files:
        each.write_bytes(os.urandom(2 * MB))
    pair.round()
    for each in files:
        write(each, 5)
    pair.pause()
    pair.sync()
    assert content(pair.target) == content(pair.source)


@pytest.mark.parametrize("trouble", ["restart", "written", "link"])
def test_the_changes_of_a_pause_are_not_applied_to_another_file(pair, trouble):
    write(pair.source / "db/large", 5 * MB)
    pair.pause()
    if trouble == "restart":
        pair.boot_target()
    elif trouble == "written":
        write(pair.target / "db/large", 0)
    else:
        (pair.target / "db").rename(pair.folder / "outside")
        (pair.target / "db").symlink_to(pair.folder / "outside")
    with pytest.raises(FilesError, match="has changed, or its host has restarted"):
        pair.sync()
    pair.since_ns = 1
    pair.copy()
    assert content(pair.target) == content(pair.source)


@pytest.mark.parametrize("why", ["too many", "little room", "full disk"])
@pytest.mark.parametrize("clock_was_set", [False, True])
def test_changes_that_cannot_wait_here_are_sent_in_the_pause(pair, monkeypatch, why, clock_was_set):
    settle()
    pair.round()
    pair.since_ns *= not clock_was_set
    if why == "too many":
        monkeypatch.setattr(patches, "_SPOOL_BYTES", 100)
    elif why == "little room":
        monkeypatch.setattr(patches, "_LEAST_FREE", 1 << 40)
    else:
        monkeypatch.setattr(patches, "tempfile", SimpleNamespace(TemporaryFile=lambda dir: open("/dev/full", "w+b")))
    write(pair.source / "db/large", 5 * MB)
    assert [each.split()[-1] for each in pair.pause()] == ["blocks", *["./"] * clock_was_set]
    assert content(pair.target) == content(pair.source)
    pair.sync()


def test_the_changes_of_a_failed_pause_are_dropped(pair):
    write(pair.source / "db/large", 5 * MB, b"first")
    pair.pause()
    write(pair.source / "db/large", 5 * MB, b"second")
    pair.round(syncs_later=True)
    pair.sync()
    assert content(pair.target) == content(pair.source)
