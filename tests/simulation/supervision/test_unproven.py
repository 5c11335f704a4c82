# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What is known about the version of a service outlasts other commands, moves and failovers."""

from __future__ import annotations

from ansible_collections.ringfleet.core.plugins.module_utils.rpc.deployment import Service
from simulator.fixtures.deploying import Command
from simulator.fixtures.history import running
from simulator.fixtures.supervision import ALLOWED, BACK, WEB, Shop

UNCHANGED = {"db": Service(), "web": Service(update_config=BACK)}


def deafen(shop):
    shop.host.namespaces.listening[shop.engine.inspect(WEB)["State"]["Pid"]] = frozenset()


def test_a_retry_fails_again_without_a_copy_and_interrupts_no_migration():
    shop = Shop(labels=ALLOWED, has_check=False)
    assert Command(shop, "web:1", services=UNCHANGED).begun == {}
    shop.up("web:2")
    deafen(shop)
    assert shop.result().outcome == "failed"
    retry = Command(shop, "web:2", services=UNCHANGED)
    assert retry.wait_for_compose()
    assert (retry.end(), retry.notes, running(shop.host)[WEB]) == ("failed", [], "web:2")
