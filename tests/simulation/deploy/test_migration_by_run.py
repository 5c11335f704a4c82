# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A pipeline migrates with "ringfleet compose run" and the next version, and then deploys that version."""

import pytest
from simulator.fixtures.command_line import ringfleet
from simulator.fixtures.deploying import Command
from simulator.fixtures.history import ROWS, skip
from simulator.fixtures.supervision import Shop


def run(shop, rows):
    ident = shop.fleet["h2"].call("compose.before_run", host="h1", name="shop")["id"]
    shop.fleet.run_until(lambda: not shop.host.watcher.operations.get(ident).is_open)
    shop.host.host_files.write(ROWS, rows)


@pytest.mark.parametrize(("wait_s", "rows"), [(0, "orders with addresses"), (4000, "second step")], ids=["at once", "over an hour later"])
def test_a_rollback_takes_the_data_from_before_its_first_step(wait_s, rows):
    shop = Shop(None, {"ringfleet.standby": "15m"})
    shop.fleet.run(70)
    shop.host.host_files.write(ROWS, "orders with addresses")
    run(shop, "first step")
    run(shop, "second step")
    if wait_s:
        skip(shop.fleet, wait_s)
    assert Command(shop, "web:2").run() == "done"
    shop.fleet.run(30)
    said = ringfleet(shop.host, "rollback", "shop", "--with-data", "--yes")
    assert (shop.host.host_files.content[ROWS], "has other data" in said) == (rows, not wait_s), said
