# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A deployment begins with a copy, and meets no other one."""

from __future__ import annotations

import pytest
from simulator.fixtures.deploying import Command, directed
from simulator.fixtures.history import ROWS, points, restore, running
from simulator.fixtures.supervision import WEB, Shop

RARE = {"ringfleet.standby": "15m"}


@pytest.mark.parametrize("copy, took_s, restored", [("auto", 9, "newest"), ("auto", 11, "first"), ("always", 11, "newest"), ("never", 1, "first")])
def test_a_rollback_finds_the_data_of_just_before(copy, took_s, restored):
    shop = Shop(None, RARE)
    shop.host.watcher.standby.took_s.put("shop", took_s)
    shop.host.host_files.write(ROWS, "newest")
    command = Command(shop, "web:2", copy)
    assert command.run() == "done"
    shop.host.host_files.write(ROWS, "ruined")
    shop.fleet.run(60)
    assert any(each["id"] in command.notes[-1] for each in points(shop.fleet)) == (restored == "newest"), command.notes
    restore(shop.fleet, rollback=True, with_data=True)
    assert (shop.host.host_files.content[ROWS], running(shop.host)[WEB]) == (restored, "web:1")


def test_a_copy_of_changed_blocks_is_made_however_long_the_last_one_took():
    shop = Shop(None, RARE)
    shop.host.transfer.follows = True
    shop.host.host_files.write(ROWS, "second")
    shop.fleet.run(910)
    shop.host.watcher.standby.took_s.put("shop", 60)
    shop.host.host_files.write(ROWS, "newest")
    assert Command(shop, "web:2").run() == "done"
    shop.host.host_files.write(ROWS, "ruined")
    shop.fleet.run(60)
    restore(shop.fleet, rollback=True, with_data=True)
    assert shop.host.host_files.content[ROWS] == "newest"


def test_without_a_forced_copy_nothing_is_deployed():
    shop = Shop(None)
    command = Command(shop, "web:2", "always")
    assert (command.run(), running(shop.host)[WEB], directed(shop)) == ("failed", "web:1", {})
    assert "lacks the label ringfleet.standby" in command.answer["operation"]["message"]


def test_copies_wait_for_the_end_of_the_deployment():
    shop = Shop(None, {"ringfleet.standby": "10s"})
    command, taken = Command(shop, "web:2"), shop.host.watcher.standby.taken
    assert command.wait_for_compose()
    before = taken.all()
    shop.host.host_files.write(ROWS, "newest")
    shop.fleet.run(25)
    assert taken.all() == before
    shop.up("web:2")
    command.end()
    shop.fleet.run_until(lambda: taken.all() and min(taken.all().values()) > max(before.values()), 30)


def test_neither_a_command_nor_a_deployment_begins_in_a_pause():
    shop = Shop(None, RARE)
    with shop.host.watcher.pause_gate.closed("shop"):
        command = Command(shop, "web:2", "never")
        shop.fleet.run(5)
        assert (command.call("admit", name="shop"), command.call("follow", ident=command.begun["id"])["turn"]) == (False, "wait")
    assert command.call("admit", name="shop") and command.wait_for_compose()


def test_no_copy_pauses_a_version_that_is_watched_after_plain_compose():
    shop = Shop(labels={"ringfleet.standby": "10s"})
    shop.up("web:2")
    shop.fleet.run_until(lambda: any(each.is_open for each in shop.host.watcher.operations.all()))
    before = shop.host.watcher.standby.taken.all()
    shop.host.host_files.write(ROWS, "newest")
    shop.fleet.run(17)
    assert shop.host.watcher.standby.taken.all() == before
