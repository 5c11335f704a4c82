# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A ring node that fails to start is reported at once, with the cause from its journal."""

from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.ringadmin import unit
from ansible_collections.ringfleet.core.plugins.module_utils.ringadmin.config import RingAdminError

JOURNAL = "INFO  [main] Config.java:1 - Node configuration\n" * 30 + "java.lang.UnsatisfiedLinkError: no JNA\n" + "\tat a.b.C.main(C.java:1)\n" * 30


@pytest.mark.parametrize(("active", "sub", "restarts", "has_failed"), [
    ("active", "running", 7, False), ("activating", "auto-restart", 7, False), ("active", "running", 8, False),
    ("activating", "auto-restart", 8, True), ("active", "running", 9, True), ("failed", "failed", 7, True), ("inactive", "dead", 7, True)])
def test_the_second_failure_ends_the_wait(monkeypatch, active, sub, restarts, has_failed):
    shown = iter(["NRestarts=7", f"ActiveState={active}\nSubState={sub}\nNRestarts={restarts}"])
    monkeypatch.setattr(unit, "_output", lambda program, *_arguments: next(shown) if program == "systemctl" else JOURNAL)
    start = unit.Start("node.service")
    if has_failed:
        with pytest.raises(RingAdminError, match=r'stopped. From "journalctl -u node.service":\njava.lang.UnsatisfiedLinkError: no JNA$'):
            start.check()
    else:
        assert start.check() is None
