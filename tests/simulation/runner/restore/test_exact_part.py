# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""``restore --only`` of an application whose database streams its log."""

from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.lib.timestamps import time_of
from simulator.fake_images import image_of
from simulator.fixtures import streaming
from simulator.fixtures.command_line import ringfleet
from simulator.fixtures.exclusive import power_off
from simulator.fixtures.history import COMPOSE, new_fleet, points
from simulator.fixtures.project import FOLDER

PHOTO = "/var/lib/docker/volumes/uploads/_data/photo"


def labels(service):
    own = {"project": "shop", "service": service, "depends_on": "", "config-hash": service, "project.working_dir": FOLDER, "project.config_files": COMPOSE}
    return {f"com.docker.compose.{key}": value for key, value in own.items()}


def commit(fleet, row):
    streaming.database(fleet["h1"]).commit(row)
    at = time_of(fleet["h1"].clock.wall())
    fleet.run(2)
    return at


@pytest.mark.parametrize(("service", "rows", "photo"), [("db", ["good"], "second"), ("web", ["good", "bad"], "first")])
def test_the_other_data_stays_and_the_log_goes_on(service, rows, photo):
    fleet = streaming.new_fleet(fleet=new_fleet(), **labels("db"), **{"ringfleet.standby.wal": "ahead-of-files"})
    host = fleet["h1"]
    host.host_files.edit(COMPOSE, "shop")
    for each in fleet.hosts.values():
        each.engine.add_image(image_of("web:1"))
    host.engine.run("web", "web:1", labels("web"), Binds=["uploads:/uploads"])
    host.host_files.write(PHOTO, "first")
    fleet.run(40)
    point, good = points(fleet)[0]["id"], commit(fleet, "good")
    commit(fleet, "bad")
    host.host_files.write(PHOTO, "second")
    ringfleet(fleet["h3"], "restore", "shop", "--only", service, "--yes", "--to", *([good, "--exact"] if service == "db" else [point]))
    assert (streaming.database(host).rows(), host.host_files.content[PHOTO]) == (rows, photo)
    fleet.run(40)
    commit(fleet, "later")
    fleet.run(3)
    power_off(host)
    fleet.run_until(lambda: fleet.row("shop").owner != "h1" and not fleet.row("shop").move, 400)
    fleet.run(5)
    host = fleet[fleet.row("shop").owner]
    assert (streaming.database(host).rows(), host.host_files.content[PHOTO]) == ([*rows, "later"], photo)
