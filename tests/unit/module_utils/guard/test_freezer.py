# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Freezes a real process in this machine's control groups."""

from __future__ import annotations

import os
import signal
import subprocess
import time
from pathlib import Path

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.guard.freezer import Freezer
from ansible_collections.ringfleet.core.plugins.module_utils.guard.processes import Processes
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.load.cgroup import Cgroups

IDENT = f"{os.getpid():064x}"


@pytest.fixture
def frozen(tmp_path):
    """(the watcher's Freezer, the guard's, a process that the first one has frozen for 30 s)."""
    top = Cgroups().top()
    group = Path(top.get("freezer") or top[""], f"rflab-{IDENT}.scope")
    group.mkdir()
    watcher, guard = (Freezer(str(tmp_path / "orders.json"), "boot") for _each in range(2))
    with subprocess.Popen(["sleep", "600"]) as process:
        try:
            (group / "cgroup.procs").write_text(str(process.pid))
            watcher.freeze({IDENT: watcher.control_of(IDENT, Cgroups().of_process(process.pid))}, 30)
            assert watcher.has_held()
            yield watcher, guard, process
        finally:
            watcher.end()
            process.kill()
    group.rmdir()


def test_the_guard_thaws_at_the_deadline(frozen):
    watcher, guard, _process = frozen
    guard.thaw_if_late(time.clock_gettime(time.CLOCK_BOOTTIME) - 600)
    assert watcher.has_held()
    guard.thaw_if_late(time.clock_gettime(time.CLOCK_BOOTTIME) + 30)
    assert not watcher.has_held()


def test_the_guard_thaws_before_it_signals(frozen):
    watcher, guard, process = frozen
    Processes(thaw=guard.thaw_container).signal(IDENT, process.pid, signal.SIGTERM)
    assert (process.wait(60), watcher.has_held()) == (-signal.SIGTERM, False)


def test_the_next_watcher_thaws_but_not_after_a_boot(frozen, tmp_path):
    watcher, successor, _process = frozen
    Freezer(str(tmp_path / "orders.json"), "next boot").thaw_if_late(float("inf"))
    assert watcher.has_held()
    successor.end()
    assert not watcher.has_held()


def test_the_guard_still_thaws_if_a_freeze_has_overtaken_an_early_thaw(frozen):
    watcher, guard, process = frozen
    watcher.thaw()
    control = Path(watcher.control_of(IDENT, Cgroups().of_process(process.pid)))
    control.write_text("1" if control.name == "cgroup.freeze" else "FROZEN")
    guard.thaw_if_late(float("inf"))
    assert control.read_text() in ("0\n", "THAWED\n")


def test_a_process_outside_the_group_of_its_container_is_never_frozen():
    assert Freezer.control_of(IDENT, Cgroups().of_process(os.getpid())) == ""
