# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The fleet restarts a crashing container just as it takes its version back."""

from __future__ import annotations

from simulator.fixtures.history import running
from simulator.fixtures.supervision import ALLOWED, DB, WEB, Shop


def test_going_back_waits_for_a_start_that_is_under_way(monkeypatch):
    shop = Shop(labels=ALLOWED)
    watcher = shop.host.watcher
    watcher.runner._starting.put("a slow job", "shop")
    shop.up("crashing:2")
    bad = shop.engine.inspect(WEB)["Id"]
    shop.fleet.run_until(watcher.journal.switching, 90)
    shop.fleet.run(5)
    assert shop.engine.inspect(WEB)["Id"] == bad
    # A job that was queued before the switch starts nothing.
    monkeypatch.setattr(watcher.runner, "_decide", None)
    watcher.runner._try(watcher.workloads.find(shop.fleet.row("shop").instance), shop.fleet.row("shop"))
    monkeypatch.undo()
    watcher.runner._starting.drop("a slow job")
    shop.result()
    assert running(shop.host) == {DB: "db:1", WEB: "web:1"}
