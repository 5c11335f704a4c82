# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What Docker fills in or drops by itself stops no copy, on either version of cgroup."""

from __future__ import annotations

import pytest
from simulator.fake_images import image_of
from simulator.fixtures import replicas, standby
from simulator.fixtures.migration import ALWAYS, assert_runs_once
from simulator.fleet import Fleet

LABELS = {"ringfleet.managed": "true", "simulator.cores": "0.01", "simulator.memory": "1000000"}
# The first two exist only with cgroup v1. Docker fills in the swap limit.
OPTIONS = {"MemorySwappiness": 0, "OomKillDisable": True, "Memory": 64 << 20}


@pytest.fixture(params=[(1, 2), (2, 1), pytest.param((2, 2), marks=pytest.mark.extended)], ids="v{0[0]}-to-v{0[1]}".format)
def fleet(request):
    """h1 has one version of cgroup. The others have the second, and defaults for their logs."""
    made = Fleet()
    for name, host in made.hosts.items():
        host.engine.cgroup = request.param[name != "h1"]
        host.engine.log_options = {"max-size": "10m"} if name != "h1" else {}
        for image in ("web:1", "db:1"):
            host.engine.add_image(image_of(image))
    return made


def start_web(fleet):
    fleet["h1"].engine.run("web", "web:1", {**LABELS, "color": "blue"}, restart=ALWAYS, **OPTIONS)
    fleet.run(20)


def assert_left_h1(fleet):
    fleet.run_until(lambda: fleet.row("web").owner != "h1" and not fleet.row("web").move, 60)
    copy = fleet[fleet.row("web").owner].engine.inspect("web")
    assert (copy["State"]["Status"], copy["HostConfig"]["Memory"]) == ("running", 64 << 20)


def test_a_move_there_and_back(fleet):
    start_web(fleet)
    for target in ("h2", "h1"):
        fleet["h3"].call("move.ask", name="web", target=target)
        fleet.run_until(lambda to=target: fleet.row("web").owner == to and not fleet.open_moves(), 60)
        assert_runs_once(fleet)


def test_a_drain(fleet):
    start_web(fleet)
    fleet["h2"].call("drain.start", host="h1", by="ada")
    assert_left_h1(fleet)


def test_a_failover_with_the_stored_specification(fleet):
    start_web(fleet)
    fleet["h1"].alive = False
    assert_left_h1(fleet)


def test_a_failover_from_a_standby_copy(fleet):
    standby.write(fleet["h1"], "row 1")
    fleet["h1"].engine.run("db", "db:1", standby.LABELS, Binds=["rows:/var/lib/db"], **OPTIONS)
    fleet.run_until(lambda: len(standby.copies(fleet)) == 2)
    fleet["h1"].alive = False
    owner = standby.fail_over(fleet)
    assert (standby.state(owner), standby.read(owner)) == ("running", "row 1")


def test_replicas(fleet):
    replicas.deploy(fleet["h1"], label="3", **OPTIONS)
    fleet.run_until(lambda: len(replicas.healthy(fleet)) == 3, 90)
    running = {name: replicas.boxes(host)[0]["Id"] for name, host in fleet.hosts.items()}
    fleet.run(70)
    assert {name: replicas.boxes(host)[0]["Id"] for name, host in fleet.hosts.items()} == running
