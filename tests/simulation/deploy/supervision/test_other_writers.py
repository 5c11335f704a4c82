# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Other threads write the row of an application all the time, above all while it crashes."""

from __future__ import annotations

from dataclasses import replace

from ansible_collections.ringfleet.core.plugins.module_utils.model import WorkloadRow
from simulator.fixtures.command_line import ringfleet
from simulator.fixtures.supervision import ALLOWED, BACK, WEB, Shop


def lose_first_tries(shop):
    """Another writer is first at each first try."""
    store, lost = shop.host.store, []
    cas = store._cas

    def late(row, expected):
        if isinstance(row, WorkloadRow) and replace(row, nonce="") not in lost:
            lost.append(replace(row, nonce=""))
            return False
        return cas(row, expected)

    store._cas = late
    return lost


def test_the_automatic_rollback_tries_its_writes_again():
    shop = Shop(BACK, ALLOWED)
    lost = lose_first_tries(shop)
    shop.up("crashing:2")
    assert "web:1 runs again" in shop.result().message
    assert (shop.engine.inspect(WEB)["Config"]["Image"], bool(lost)) == ("web:1", True)


def test_a_rollback_tries_its_writes_again():
    shop = Shop(None, ALLOWED)
    shop.up("web:2")
    shop.fleet.run(90)
    lost = lose_first_tries(shop)
    ringfleet(shop.host, "rollback", "shop", "--yes")
    assert (shop.engine.inspect(WEB)["Config"]["Image"], bool(lost)) == ("web:1", True)
