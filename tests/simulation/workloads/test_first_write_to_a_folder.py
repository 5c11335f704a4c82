# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A project keeps its uploads in ./uploads, which it mounts writable. It has not written there yet, so the fleet takes the folder for configuration.

Its host is cut off, or its watcher is stopped, and a customer uploads a file. In the end, the application must have that file, or "ringfleet status"
must say that something is missing.
"""
import datetime

import pytest
from simulator.fixtures.exclusive import cut_off, power_off, power_on, reconnect
from simulator.fixtures.history import CONTAINER, UPLOADS, deploy, new_fleet

UPLOAD = f"{UPLOADS}/contract.pdf"
BEFORE = pytest.mark.parametrize("has_written", [True, False], ids=["control: it has written before", "its first write"])


def shop(has_written):
    fleet = new_fleet(prefetch_s=60, settle_s=5)
    host = fleet["h1"]
    host.host_files.edit(f"{UPLOADS}/logo.png", "a logo")
    fleet.run(5)
    deploy(host, "web:1", has_data=False, Binds=[f"{UPLOADS}:/uploads"])
    now = datetime.datetime.fromtimestamp(host.clock.wall() / 1000, datetime.UTC)
    host.engine.boxes[host.engine.inspect(CONTAINER)["Id"]]["Created"] = now.strftime("%Y-%m-%dT%H:%M:%S.%fZ")
    fleet.run(30)
    if has_written:
        host.host_files.write(f"{UPLOADS}/first.pdf", "an upload")
    fleet.run(200)
    return fleet


def assert_kept_or_reported(fleet):
    fleet.run(300)
    status, upload = fleet["h2"].call("fleet.status"), fleet[fleet.row("shop").owner].host_files.content.get(UPLOAD)
    assert upload == "signed" or any("shop" in each for each in status["problems"]), status["headline"]


@BEFORE
def test_its_host_is_cut_off(has_written):
    fleet = shop(has_written)
    cut_off(fleet["h1"])
    fleet["h1"].gossips = False
    fleet.run(60)
    fleet["h1"].host_files.write(UPLOAD, "signed")
    fleet.run(60)
    fleet["h1"].gossips = True
    reconnect(fleet["h1"])
    assert_kept_or_reported(fleet)


@BEFORE
def test_its_host_crashes_while_the_watcher_is_stopped(has_written):
    fleet = shop(has_written)
    fleet["h1"].up = False
    fleet["h1"].host_files.write(UPLOAD, "signed")
    fleet.run(60)
    power_off(fleet["h1"])
    fleet.run(90)
    power_on(fleet["h1"])
    assert_kept_or_reported(fleet)
