# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The memory that a watcher needs for a repository outside that is never pruned.

A script prints the listing in the place of restic, which runs outside the watcher's limits.
"""

from __future__ import annotations

import json
import multiprocessing
import re
import tempfile
import time
from pathlib import Path

from ansible_collections.ringfleet.core.plugins.module_utils.data.history.archive import Archive
from ansible_collections.ringfleet.core.plugins.module_utils.data.history.points import Point, tags_of
from ansible_collections.ringfleet.core.plugins.module_utils.data.history.restic import Location, Restic

BEGIN, HOUR, APPLICATIONS = 1_700_000_000_000, 3600_000, 10


def _peak_mib() -> float:
    return int(re.findall(r"VmHWM:\s*(\d+)", Path("/proc/self/status").read_text(encoding="utf-8"))[0]) / 1024


def memory() -> list[str]:
    """Hourly points of ten applications. The second peak includes the first."""
    # This process would reuse the memory that other benchmarks have freed, and show no peak.
    with multiprocessing.get_context("spawn").Pool(1) as pool:
        return pool.apply(_measure)


def _measure() -> list[str]:
    tags = tags_of(Point("%(id)08x", "app%(name)d", host="h1", release="a" * 16, version="db:1", images=("b" * 16,), needs_data=True))
    model = json.dumps({"id": "%(id)064x", "tree": "c" * 64, "paths": ["/volume db", "/application"], "summary": {"data_added_packed": 1},
                        "tags": list(map("=".join, dict(tags, fleet="bench", taken_at="%(at)d").items()))})
    # This resets the peak.
    Path("/proc/self/clear_refs").write_text("5", encoding="utf-8")
    lines, before = [], _peak_mib()
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "restic").write_text(f'#!/bin/sh\n[ "$1" = version ] && echo restic 0.18.0 || cat {folder}/listing\n', encoding="utf-8")
        Path(folder, "restic").chmod(0o755)
        for count in (10_000, 100_000):
            with Path(folder, "listing").open("w", encoding="utf-8") as listing:
                listing.writelines(("," if each else "[") + model % {"id": each, "name": each % APPLICATIONS, "at": BEGIN + each // APPLICATIONS * HOUR}
                                   for each in range(count))
                listing.write("]")
            found = Archive(Restic(folder, has_scope=False), lambda: Location(folder, "bench", folder), "bench", lambda _key: False, lambda: 2 * BEGIN)
            began = time.process_time()
            found.refresh()
            lines.append(f"{len(found.points()) + found.unlisted} points: {_peak_mib() - before:.1f} MiB more at the peak, "
                         f"{time.process_time() - began:.1f} s of CPU time, {len(found.points())} listed")
    return lines
