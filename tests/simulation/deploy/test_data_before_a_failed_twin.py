# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""With "order: start-first", the twin of a new version migrates the database, damages it, and crashes.

The deployment took a fresh copy, so that going back loses only seconds, and its message sends the person to "ringfleet history". That copy must still be
there a few minutes later.
"""
import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.lib.timestamps import time_of
from ansible_collections.ringfleet.core.plugins.module_utils.rpc.deployment import RUN_COMPOSE, START_TWINS, TWINS_STARTED
from simulator.fixtures.command_line import ringfleet
from simulator.fixtures.deploying import START_FIRST, Command
from simulator.fixtures.history import ROWS
from simulator.fixtures.supervision import ALLOWED, BACK, Shop


@pytest.mark.parametrize("update_config", [BACK, START_FIRST], ids=["control: it stops first", "it starts first"])
def test_the_fresh_copy_is_kept(update_config):
    shop = Shop(update_config, ALLOWED)
    files = shop.host.host_files
    files.write(ROWS, "the orders of this hour")
    shop.fleet.run(70)
    command = Command(shop, "crashing:2")
    assert command.wait_for(START_TWINS if command.begun["twins"] else RUN_COMPOSE)
    assert any("The present data is copied" in each for each in command.notes)
    before = time_of(shop.host.clock.wall())
    if command.begun["twins"]:
        command.start_twin()
    else:
        shop.up("crashing:2")
    files.write(ROWS, "destroyed by the migration")
    assert (command.end(TWINS_STARTED) if command.begun["twins"] else command.end()) == "failed"
    shop.fleet.run(150)
    history = ringfleet(shop.fleet["h2"], "history", "shop")
    ringfleet(shop.fleet["h2"], "restore", "shop", "--to", before, "--yes")
    assert files.content[ROWS] == "the orders of this hour", history
