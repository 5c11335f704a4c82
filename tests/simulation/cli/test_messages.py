# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the commands tell after a mistake, a restore or a failure is true, and names a remedy that works."""

from __future__ import annotations

import re

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import TransferTimeout
from simulator.fixtures.command_line import ringfleet
from simulator.fixtures.exclusive import power_off
from simulator.fixtures.history import CONTAINER, ROWS, backup, deploy, fleet_with_history, points, read, restore, write


@pytest.fixture
def fleet():
    return fleet_with_history({"ringfleet.standby.max_age": "4h"})


@pytest.mark.parametrize("gap_s", [3, 90])
def test_after_down_v_status_names_the_restore_once(fleet, gap_s):
    host = fleet["h1"]
    write(host, "last")
    fleet.run(70)
    host.engine.remove_running(CONTAINER)
    host.engine.remove_volume("shop_db")
    fleet.run(gap_s)
    deploy(host)
    host.host_files.write(ROWS, "empty")
    fleet.run(130)
    for observer in (host, fleet["h3"]):
        text = ringfleet(observer, "status", code=1)
        assert (text.count("accept-data"), text.count("ringfleet restore")) == (1, 1), text
    assert "ringfleet restore" in ringfleet(fleet["h3"], "why", "shop").splitlines()[1]
    ringfleet(host, *re.search(r"restore shop --to \w+", text)[0].split(), "--yes")
    assert read(host) == "last"


def test_a_rollback_under_one_tag_shows_what_differs(fleet):
    deploy(fleet["h1"], labels={"ringfleet.standby.max_age": "4h", "colour": "red"})
    fleet.run(30)
    text = ringfleet(fleet["h3"], "rollback", "shop", "--dry-run")
    assert all(each in text for each in ("That version was healthy.", "(another deployment of db:1)", "What differs: label colour.")), text


def test_a_pause_that_is_too_long_names_its_setting(fleet, monkeypatch):
    def copy(*_arguments, limit_s=None, **_options):
        write(fleet["h1"], "more")
        if limit_s:
            raise TransferTimeout("too long")
        return 0

    monkeypatch.setattr(fleet["h1"].transfer, "copy", copy)
    write(fleet["h1"], "second")
    fleet.run(80)
    assert "(standby_pause_s). Raise that setting" in ringfleet(fleet["h1"], "status", code=1)


def test_an_interrupted_copy_is_no_problem(fleet):
    host = fleet["h1"]
    host.watcher.standby.end()
    write(host, "second")
    fleet.run(80)
    assert host.watcher.standby.problems()
    for observer in (host, fleet["h3"]):
        assert "could not be copied" not in ringfleet(observer, "status") + ringfleet(observer, "copies")


def test_status_does_not_promise_the_data_of_a_dead_host(fleet):
    power_off(fleet["h1"])
    fleet.run(260)
    text = ringfleet(fleet["h3"], "status", code=1)
    assert "If the disk has survived" in text and "or if it is lost, run: ringfleet accept-data shop" in text, text


def test_history_lists_a_copy_once(fleet):
    write(fleet["h1"], "second")
    asked = backup(fleet)
    deploy(fleet["h1"], "db:2")
    fleet.run(30)
    text, wide = (ringfleet(fleet["h3"], "history", "shop", "-o", each) for each in ("text", "wide"))
    (row,) = [line for line in text.splitlines() if "12 bytes" in line and "db:1" in line]
    assert row.startswith(asked["id"]) and row.endswith("asked for; before the deployment of db:2")
    assert "hourly" not in text and all(each["id"] in wide for each in points(fleet))


def test_after_a_restore_the_copies_have_their_true_age(fleet, monkeypatch):
    monkeypatch.setattr(fleet["h1"].watcher.standby, "_copy_to", lambda *_arguments: None)
    restore(fleet, to="latest")
    rows = ringfleet(fleet["h3"], "copies", code=1).partition("A failure of an application's host")[0].splitlines()[1:]
    assert [bool(re.search(r"h\d +\d+ s .* no: the data was restored or replaced since$", each)) for each in rows] == [True, True], rows
    power_off(fleet["h1"])
    fleet.run(150)
    text = ringfleet(fleet["h3"], "status", code=1)
    assert "the data was restored or replaced since" in text and "min old" not in text, text


def test_a_drain_and_a_pause_each_have_a_command_that_ends_them(fleet):
    host = fleet["h1"]
    host.call("drain.start", host="h3", by="ada")
    fleet.run(20)
    assert "ringfleet unpause" in ringfleet(host, "pause", "new switches")
    assert ringfleet(host, "undrain", "h3") == "h3 is used again.\n"
    fleet.run(20)
    assert "new switches" in str(host.call("fleet.info")) and "drained" not in ringfleet(host, "hosts")
    ringfleet(host, "unpause")
    assert "new switches" not in str(host.call("fleet.info"))
