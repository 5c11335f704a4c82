# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The memory that a watcher needs for a repository outside that is never pruned. With real restic."""

from __future__ import annotations

import base64
import hashlib
import json
import multiprocessing
import re
import subprocess
import tempfile
import time
from pathlib import Path

from ansible_collections.ringfleet.core.plugins.module_utils.data.history.archive import Archive
from ansible_collections.ringfleet.core.plugins.module_utils.data.history.chunker import sealed
from ansible_collections.ringfleet.core.plugins.module_utils.data.history.points import Point, tags_of
from ansible_collections.ringfleet.core.plugins.module_utils.data.history.restic import IMAGE_FILE, Location, Restic
from lab.restic import program

BEGIN, HOUR, APPLICATIONS = 1_700_000_000_000, 3600_000, 10


def _restic() -> Restic:
    return Restic(str(program().parent), has_scope=False)


def _archive(where: Location) -> Archive:
    return Archive(_restic(), lambda: where, "bench", lambda _key: False, lambda: 2 * BEGIN)


def _cat(where: Location, *words: str) -> dict:
    return json.loads(subprocess.check_output([program(), "-q", "--no-cache", "--no-lock", "-r", where.repository, "cat", *words],
                                              env={"RESTIC_PASSWORD": where.password}))


def _peak_mib() -> float:
    return int(re.findall(r"VmHWM:\s*(\d+)", Path("/proc/self/status").read_text(encoding="utf-8"))[0]) / 1024


def _list(where: Location) -> str:
    found, before, began = _archive(where), _peak_mib(), time.process_time()
    found.refresh()
    return (f"{len(found.points()) + found.unlisted} points: {_peak_mib() - before:.1f} MiB more at the peak, "
            f"{time.process_time() - began:.1f} s of CPU time, {len(found.points())} listed")


def memory() -> list[str]:
    """Hourly points of ten applications. Their files are written directly, because restic would need a day."""
    lines = []
    with tempfile.TemporaryDirectory() as folder:
        where, restic = Location(f"{folder}/repository", "bench", f"{folder}/cache"), _restic()
        restic.init(where)
        restic.backup_image(where, [b"rows"], {"fleet": "other"})
        master, model = _cat(where, "masterkey"), _cat(where, "snapshot", restic.snapshots(where, {})[0].id)
        key = b"".join(map(base64.b64decode, (master["encrypt"], master["mac"]["k"], master["mac"]["r"])))
        for number in range(100_000):
            point = Point(f"{number:08x}", f"app{number % APPLICATIONS}", taken_at=BEGIN + number // APPLICATIONS * HOUR, host="h1",
                          release="a" * 16, version="db:1", images=("b" * 16,), needs_data=True)
            content = sealed(key, dict(model, time=time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(point.taken_at // 1000)),
                                       tags=["fleet=bench", *map("=".join, tags_of(point).items())]))
            Path(where.repository, "snapshots", hashlib.sha256(content).hexdigest()).write_bytes(content)
            if number + 1 in (10_000, 100_000):
                with multiprocessing.get_context("spawn").Pool(1) as pool:
                    lines.append(pool.apply(_list, (where,)))
        old = _archive(where).recall("app3", "", BEGIN + 77 * HOUR)[-1]
        _archive(where).restore(old.id, f"{folder}/restored")
        return [*lines, f"the point of hour {(old.taken_at - BEGIN) // HOUR} was restored: {Path(folder, 'restored', IMAGE_FILE).read_bytes()!r}"]
