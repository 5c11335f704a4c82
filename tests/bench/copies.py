# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The work of one copy, with both of its ends on this machine. Comparing whole files is the way of 8b20fec0 on ext4. SIZES are in MB."""

import os
import resource
import shutil
import tempfile
import time
from contextlib import ExitStack, contextmanager
from pathlib import Path
from statistics import median

from ansible_collections.ringfleet.core.plugins.module_utils.data.sender import FOR_A_COPY
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.snapshot import snapshot
from contract.copy_pair import COPY, TARGET, paired
from lab import databases, engine
from lab.shell import run as sh
from lab.shell import succeeds, wait_for

SIZES = [int(each) for each in os.environ.get("SIZES", "300 3000").split()]
PERIOD_S, COPIES, FILES = 10, 3, 200_000
DISKS = {"ext4": ("mkfs.ext4", "-q"), "XFS": ("mkfs.xfs", "-q")}
# (options, client, the statement that adds rows of about 2 kB). With small caches, both write their tables all the time.
KINDS = {
    "mariadb": (("--innodb-buffer-pool-size=16M", "--innodb-log-file-size=96M"), "mariadb -S /tmp/mariadb.sock mysql",
                "insert into t select seq, 0, repeat('x', 880), repeat(md5(seq), 28) from seq_%d_to_%d"),
    "postgres": (("-cshared_buffers=16MB", "-cmax_wal_size=128MB"), "psql -h /tmp -U postgres -q -v ON_ERROR_STOP=1",
                 "insert into t select i, 0, repeat('x', 880), repeat(md5(i::text), 28) from generate_series(%d, %d) i"),
}
UPDATE = 'echo "update t set n = n + 1 where id in ($(shuf -i 1-%d -n 10 | paste -sd,));"'


def run():
    engine.ensure()
    lines = []
    for each in (_small_files(), *(_database(kind, disk) for disk in DISKS for kind in KINDS)):
        for line in each:
            print("  " + line, flush=True)
            lines.append(line)
    return [*lines, f"this process, with the tracker and both ends, has used at most {resource.getrusage(resource.RUSAGE_SELF).ru_maxrss >> 10} MiB"]


@contextmanager
def _pair(disk):
    with tempfile.TemporaryDirectory(dir="/var/tmp") as folder, paired(Path(folder), size=f"{3 * max(SIZES) + 8000}M", make=DISKS[disk]) as pair:
        yield pair


def _used():
    """(CPU seconds, bytes read) of this process and its children."""
    return sum(os.times()[:4]), int(Path("/proc/self/io").read_text(encoding="ascii").split()[1])


def _copy(pair, pausing=ExitStack):
    """(seconds of the pause, of the CPU, bytes read) of a copy as data.standby.controller makes it."""
    before, kept = _used(), pair.source.parent / "snapshots/data"
    kept.parent.mkdir(exist_ok=True)
    for _round in range(FOR_A_COPY.most):
        if pair.round() < FOR_A_COPY.little:
            break
    with pausing():
        began = time.monotonic()
        has_snapshot = snapshot(str(pair.source), str(kept))
        if not has_snapshot:
            pair.pause(3600)
        pause_s = time.monotonic() - began
    if has_snapshot:
        pair.transfer.copy(TARGET, COPY, 0, str(kept), pair.since_ns, original=str(pair.source))
        shutil.rmtree(kept)
    else:
        pair.sync()
    return pause_s, *(now - then for now, then in zip(_used(), before, strict=True))


def _text(cost, whole=None):
    text = "paused {:.2f} s, CPU {:.1f} s, read {:.0f} MB".format(*cost[:2], cost[2] / 1e6)
    ratios = whole and " ".join(f"{ours / theirs:.3f}" for ours, theirs in zip(cost, whole, strict=True))
    return f"{text}; whole files: {_text(whole)}; ratios {ratios}" if whole else text


def _small_files():
    with _pair("ext4") as pair:
        files = [pair.source / str(number // 1000) / str(number) for number in range(FILES)]
        for each in files:
            each.parent.mkdir(exist_ok=True)
            each.write_bytes(b"file")
        costs = []
        for follows in (True, False):
            pair.boot_source(follows)
            # The first round after a start may compare more.
            pair.round()
            time.sleep(3)
            for each in files[follows::FILES // 100]:
                each.write_bytes(b"changed")
            costs.append(_copy(pair))
        yield f"{FILES:,} small files, 100 changed: {_text(*costs)}"


def _database(kind, disk):
    options, client, grow = KINDS[kind]
    with _pair(disk) as pair, ExitStack() as stack:
        def inside(script, *flags):
            return sh("docker", "exec", *flags, pair.name, "sh", "-c", script)

        @contextmanager
        def pausing():
            wait_for("the pause", lambda: succeeds("docker", "pause", pair.name), 60)
            yield
            sh("docker", "unpause", pair.name)

        def copies(count):
            return [(time.sleep(PERIOD_S), _copy(pair, pausing))[1] for _each in range(count)]

        sh("docker", "run", "-d", "--name", pair.name, "--network", "none", "-v", f"{pair.source}:/data", databases.ensure(), "database", kind, "/data",
           *options)
        stack.callback(sh, "docker", "rm", "-fv", pair.name)
        wait_for("the database", lambda: succeeds("docker", "exec", pair.name, "database", kind, "read"), 120, 1)
        inside(f'echo "create table t (id int primary key, n int, a varchar(900), b varchar(900))" | {client}')
        rows = 0
        for mb in SIZES:
            while rows < mb * 500:
                inside(f'echo "{grow % (rows + 1, rows + 50_000)}" | {client}')
                rows += 50_000
            pair.boot_source()
            pair.round()
            inside(f"touch /tmp/load; while [ -e /tmp/load ]; do {UPDATE % rows}; sleep 0.05; done | {client}", "-d")
            cost = [*map(median, zip(*copies(COPIES if disk == "ext4" else 1), strict=True))]
            assert pair.way()[0] == (disk == "ext4"), pair.way()
            pair.boot_source(follows=False)
            whole = copies(1)[0] if disk == "ext4" else None
            inside("rm /tmp/load")
            yield f"{kind}, {disk}, {mb} MB: {_text(cost, whole)}"
        if disk == "ext4":
            inside(f"for n in $(seq 1000); do {UPDATE % rows}; done > /tmp/updates")
            yield f"{kind}: transactions per second with the tracker, as a share of those without: " + _overhead(
                pair, lambda: inside(f"{client} < /tmp/updates"))


def _overhead(pair, work):
    """Rounds in turns, after one that fills the caches."""
    work()
    shares = []
    for _round in range(5):
        seconds = []
        for follows in (False, True):
            pair.tracker.close()
            assert not follows or pair.tracker.follow(str(pair.source))
            began = time.monotonic()
            work()
            seconds.append(time.monotonic() - began)
        shares.append(seconds[0] / seconds[1])
    return f"{median(shares):.2f} ({min(shares):.2f} to {max(shares):.2f})"
