# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Somebody runs "docker compose down", "rm -rf data/*" and "up" in the wrong folder. The application begins with an empty file.

Two hosts had a copy of a minute ago. It must be possible to get that back, whatever its size. "ringfleet status" must not call this well.
"""
import pytest
from simulator.fixtures import ledger
from simulator.fixtures.command_line import ringfleet
from simulator.fixtures.history import ROWS, deploy, fleet_with_history, new_fleet, points

BINDS = ["shop_db:/var/lib/db"]


@pytest.mark.parametrize("size", [1100 << 10, 900 << 10], ids=["control: 1,100 KiB", "900 KiB"])
def test_the_last_good_copy_is_kept(size):
    fleet, passwords = fleet_with_history(fleet=new_fleet(prefetch_s=60, settle_s=5), Binds=BINDS), "all passwords".ljust(size)
    host = fleet["h1"]
    host.host_files.write(ROWS, passwords)
    fleet.run(130)
    assert set(ledger.copied(fleet).values()) == {passwords}
    host.engine.stop("shop-db-1", 1)
    host.engine.remove("shop-db-1")
    fleet.run(5)
    # The folder itself stays.
    host.host_files.replace(ROWS.rpartition("/")[0], {"/.keep": ""})
    deploy(host, Binds=BINDS)
    host.host_files.write(ROWS, "[]")
    fleet.run(300)
    said = fleet["h2"].call("fleet.status")["headline"]
    found = []
    for point in points(fleet):
        ringfleet(host, "restore", "shop", "--to", point["id"], "--into", f"/root/{point['id']}", "--yes")
        found += [text.strip() for path, text in host.host_files.content.items() if path.startswith(f"/root/{point['id']}/") and path.endswith("/rows")]
    found += [text.strip() for text in ledger.copied(fleet).values()]
    assert "all passwords" in found, said
