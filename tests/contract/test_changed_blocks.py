# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Copies of changed blocks, with a real kernel, ext4, rsync and data server. ROUNDS=1000 with --timeout=0 makes more of them."""

from __future__ import annotations

import ctypes
import mmap
import multiprocessing
import os
import random
import signal
import sqlite3
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path
from types import SimpleNamespace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.data.blocks import patch, patches, scrub, trace, tracker
from ansible_collections.ringfleet.core.plugins.module_utils.data.transfer import channel, patching, staging
from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineError, FilesError
from ansible_collections.ringfleet.core.plugins.module_utils.lib.files.changes import MARGIN_NS
from lab import databases
from lab.shell import run, succeeds, wait_for

from contract.copy_pair import COPY, MOVE, TARGET, paired

pytestmark = pytest.mark.lab

MB = 1 << 20
SIZE = 16 * MB


def content(folder):
    def entry(path, status):
        data = path.readlink() if path.is_symlink() else path.is_file() and hash(path.read_bytes())
        attributes = {name: os.getxattr(path, name, follow_symlinks=False) for name in os.listxattr(path, follow_symlinks=False)}
        return data, status.st_mode, status.st_uid, status.st_mtime_ns, attributes

    return {str(each.relative_to(folder)): entry(each, each.lstat()) for each in (folder, *folder.rglob("*"))}


def settle():
    """Younger changes of other files count as uncertain."""
    time.sleep(MARGIN_NS / 1e9)


def write(path, at, data=b"changed"):
    with path.open("r+b") as file:
        file.seek(at)
        file.write(data)


@pytest.fixture
def new_pair(tmp_path):
    with ExitStack() as stack:
        def new(**disk):
            pair = stack.enter_context(paired(tmp_path, **disk))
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


@pytest.mark.parametrize(("is_paused", "flushes"), [(False, 4), (True, 0)], ids=["round", "pause"])
def test_a_large_patch_reaches_the_other_disk_in_parts_unless_the_application_waits(pair, monkeypatch, is_paused, flushes):
    flushed, flush = [], os.fdatasync
    monkeypatch.setattr(os, "fdatasync", lambda file: (flushed.append(os.readlink(f"/proc/self/fd/{file}")), flush(file)))
    monkeypatch.setattr(patches, "_SPOOL_BYTES", MB)
    write(pair.source / "db/large", 0, os.urandom(4 * patch.PART))
    pair.pause() if is_paused else pair.round()
    assert flushed.count(str(pair.target / "db/large")) == flushes
    assert content(pair.target) == content(pair.source)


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


ODD = ("a\nb", "ends ", "- x", "#c", "\udcff", "[a]*", "b\\c", "d\\*", "?", "**")


def fill(pair):
    for folder in ("db", "db/sub", "db/[s]\\", "db/e\\f", "files"):
        (pair.source / folder).mkdir(exist_ok=True)
        for name in ("a", "b", *ODD):
            (pair.source / folder / name).write_text(ascii(name))
    os.chown(pair.source / "db", 999, 999)
    os.link(pair.source / "db/sub/b", pair.source / "files/linked")
    settle()
    pair.round()


def rewrite(path):
    """With the same size and time."""
    before = path.stat().st_mtime_ns
    path.write_text("x" * path.stat().st_size)
    os.utime(path, ns=(0, before))


SIMPLE = {
    "written": lambda top: [rewrite(top / each / "a") for each in ("db", "db/sub", "db/[s]\\", "db/e\\f")],
    "created": lambda top: [(top / each / "new").write_text("new") for each in ("db/[s]\\", "db/e\\f", ".")],
    "deleted": lambda top: [(top / each).unlink() for each in ("db/[s]\\/a", "db/e\\f/a", "small")],
    "odd names": lambda top: [(top / "db" / old).replace(top / "db" / new) for old, new in zip(ODD[::2], ODD[1::2], strict=True)],
    "attributes": lambda top: (os.chown(top / "db/a", 5, 6), (top / "db/b").chmod(0o4755), (top / "db/sub").chmod(0o700)),
    "links and pipes": lambda top: ((top / "db/link").symlink_to("/etc"), os.mkfifo(top / "db/pipe")),
    "folder now a file": lambda top: (run("rm", "-r", str(top / "db/e\\f")), (top / "db/e\\f").write_text("file")),
    "link replaced": lambda top: (top / "files/a").replace(top / "files/linked"),
}
INTRICATE = {
    "folders swapped": lambda top: [(top / old).rename(top / new) for old, new in (("db/sub", "x"), ("files", "db/sub"), ("x", "files"))],
    "linked file written": lambda top: rewrite(top / "files/linked"),
    "large": lambda top: (top / "db/new").write_bytes(os.urandom(9 * MB)),
    "many": lambda top: [(top / "files" / str(number)).touch() for number in range(3000)],
    "much is staged": lambda top: ((top.parent.parent / "memory" / f"pause-{24 * MB}-other").touch(), rewrite(top / "db/a")),
    "no memory": lambda top: (run("mount", "-o", "remount,size=64k", str(top.parent.parent / "memory")), (top / "db/a").write_bytes(os.urandom(MB))),
}


@pytest.mark.parametrize("has_large_file", [True, False])
@pytest.mark.parametrize("change", [*SIMPLE, *INTRICATE])
def test_simple_changes_of_other_files_wait_for_the_end_of_the_pause(pair, change, has_large_file):
    if not has_large_file:
        (pair.source / "db/large").unlink()
    fill(pair)
    {**SIMPLE, **INTRICATE}[change](pair.source)
    assert bool(pair.pause()) == (change in INTRICATE)
    paused = content(pair.source)
    run("rm", "-r", str(pair.source / "db"))
    pair.sync()
    assert content(pair.target) == paused
    assert not list((pair.folder / "memory").glob("*/"))


def test_a_reboot_of_the_other_host_is_noticed_if_it_has_got_a_part_in_the_pause(pair):
    (pair.source / "db/large").unlink()
    fill(pair)
    INTRICATE["linked file written"](pair.source)
    assert pair.pause()
    pair.boot_target()
    with pytest.raises(EngineError, match="has restarted during the copy"):
        pair.sync()


def test_the_copy_after_a_failed_pause_counts(pair):
    (pair.source / "db/large").unlink()
    fill(pair)
    INTRICATE["linked file written"](pair.source)
    pair.pause()
    pair.boot_target()
    settle()
    pair.round()
    (pair.source / "db/a").write_text("new")
    assert not pair.pause()
    pair.sync()
    assert content(pair.target) == content(pair.source)


@pytest.mark.parametrize("are_files", [False, True])
@pytest.mark.parametrize("make", ["mkfs.ext4", "mkfs.xfs"])
def test_an_exchange_is_copied_although_xfs_changes_only_the_folder_above(tmp_path, make, are_files):
    with paired(tmp_path, size="400M", make=(make, "-q")) as pair:
        for number, folder in enumerate("ab"):
            (pair.source / folder).mkdir()
            for path, text in ((pair.source / folder / "file", folder), (pair.source / f"file {folder}", folder * (number + 1))):
                path.write_text(text)
                os.utime(path, (0, 1700000000))
        settle()
        pair.round()
        first, second = (bytes(pair.source / (f"file {each}" if are_files else each)) for each in "ab")
        # AT_FDCWD and RENAME_EXCHANGE.
        assert not ctypes.CDLL(None).renameat2(-100, first, -100, second, 2)
        pair.pause()
        pair.sync()
        assert content(pair.target) == content(pair.source)


def test_the_trial_of_a_pause_stages_nothing(pair):
    settle()
    pair.round()
    write(pair.source / "small", 0)
    assert pair.pause(limit_s=None) and not list((pair.folder / "memory").iterdir())


def test_changes_of_a_folder_and_of_the_one_above_it_do_not_compare_its_photos(pair):
    (pair.source / "photos").mkdir()
    (pair.source / "photos/one").write_text("photo")
    os.utime(pair.source / "photos/one", (0, 1700000000))
    settle()
    pair.round()
    (pair.source / "photos").chmod(0o700)
    (pair.source / "photos/two").touch()
    (pair.source / "journal").touch()
    assert sorted(pair.transfer._other_changes(str(pair.source), pair.since_ns, None, ())) == [".", "journal", "photos", "photos/two"]


AFTER_THE_SWAP = {
    "nothing": lambda pair, folder: None,
    "an entry is created": lambda pair, folder: (folder / "pid").touch(),
    "the watcher restarts": lambda pair, folder: (pair.boot_source(), pair.round()),
    "the other copy is made first": lambda pair, folder: [pair.transfer._other_changes(str(pair.source), time.time_ns(), None, ()) for _each in range(2)],
}


@pytest.mark.parametrize("then", AFTER_THE_SWAP)
@pytest.mark.parametrize("path", ["data/current", "data"])
def test_a_folder_is_replaced_by_one_whose_files_have_the_same_sizes_and_times(pair, path, then):
    current = pair.source.parent / path
    for number, folder in enumerate((current, current.with_name("next"))):
        (folder / "lib").mkdir(parents=True)
        (folder / "lib/VERSION").write_text(f"1.0.{number}")
        os.utime(folder / "lib/VERSION", (0, 1700000000))
    settle()
    pair.round()
    current.rename(current.with_name("old"))
    current.with_name("next").rename(current)
    AFTER_THE_SWAP[then](pair, current)
    pair.pause()
    pair.sync()
    assert content(pair.target) == content(pair.source)


def test_a_file_that_grows_during_a_pause_is_not_staged(pair, monkeypatch):
    settle()
    pair.round()
    write(pair.source / "small", 0)
    monkeypatch.setattr(staging, "_kept", lambda *_arguments: write(pair.source / "small", 0, os.urandom(9 * MB)) or ())
    assert pair.pause() and not list((pair.folder / "memory").iterdir())
    pair.sync()
    assert content(pair.target) == content(pair.source)


def test_extended_attributes_arrive_whether_or_not_memory_keeps_them(pair):
    fill(pair)
    for each in ("db", "db/a"):
        os.setxattr(pair.source / each, "user.kind", b"rows")
    pair.pause()
    pair.sync()
    assert content(pair.target) == content(pair.source)


def test_both_backup_hosts_get_a_block_from_one_read(pair, monkeypatch):
    (pair.folder / "second").mkdir()
    pair.server._path_of = lambda _host, ident, _number: str(pair.target if ident == COPY else pair.folder / "second")
    since_ns, other, reads = pair.since_ns, COPY[::-1], []
    pair.since_ns = 0
    pair.round(other)
    looked, real = threading.Barrier(2, timeout=60), patches.Patches.send
    monkeypatch.setattr(patches.Patches, "send", lambda *arguments: (looked.wait(), real(*arguments)))
    monkeypatch.setattr(os, "preadv", lambda *arguments, real=os.preadv: (reads.append(arguments[2]), real(*arguments))[1])
    for at in (MB, 5 * MB):
        write(pair.source / "db/large", at)
    with ThreadPoolExecutor() as pool:
        list(pool.map(lambda ident: pair.transfer.copy(TARGET, ident, 0, str(pair.source), since_ns, follows=True), (COPY, other)))
    assert sorted(reads) == [MB, 5 * MB]
    assert content(pair.target) == content(pair.folder / "second") == content(pair.source)


@pytest.mark.parametrize("was_touched", [False, True])
def test_the_duplicate_of_a_folder_that_becomes_a_point_is_patched(pair, was_touched):
    if was_touched:
        write(pair.target / "db/large", 0)
    slot, held = pair.target.parent, pair.folder / "held"
    slot.rename(held)
    slot.mkdir()
    pair.receiver.copy_back(str(held), str(slot))
    before = content(held)
    write(pair.source / "db/large", 5 * MB)
    (pair.folder / "commands").write_text("")
    pair.round()
    # A file that rsync has compared is adopted in a second session.
    assert (pair.folder / "commands").read_text().count("blocks") == 1 + was_touched
    assert content(pair.target) == content(pair.source) and content(held) == before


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
    with_network = 0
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
            with_network += bool(pair.pause())
            paused = content(pair.source)
        pair.sync()
        assert content(pair.target) == paused, number
        print(f"{number + 1} copies are equal; {with_network} have used the network in their pause", flush=True)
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


@pytest.mark.parametrize("has_missed", [False, True])
def test_the_changes_of_a_failed_pause_are_dropped(pair, has_missed):
    settle()
    pair.round()
    for each in ("db/large", "small"):
        write(pair.source / each, 0, b"first")
    assert pair.pause() == []
    if has_missed:
        pair.transfer._blocks._note_missed("/other", 0)
    for each in ("db/large", "small"):
        write(pair.source / each, 0, b"second")
    pair.round(syncs_later=True)
    pair.sync()
    assert content(pair.target) == content(pair.source)
