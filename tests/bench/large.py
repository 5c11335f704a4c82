# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A MariaDB on ext4 changes up to 200 random rows a second. Its copies and a move, against stop, rsync and start. SIZES are in MB."""

from __future__ import annotations

import os
import time
from statistics import median
from unittest.mock import patch

from integration.fleet import Fleet
from integration.loaded_mariadb import MariaDB
from lab import hosts

from bench import fleet
from bench.clients import addresses
from bench.downtime import trust

SIZES = [int(each) for each in os.environ.get("SIZES", "300 3000").split()]
# A restore point takes both cores for minutes, so it is measured last.
LABELS = {"ringfleet.standby": "10s", "ringfleet.history": "off"}
# InnoDB writes its tables only when its pool is full of changes.
WARM_S, MEASURED_S = 90, 90


def run():
    """One line for each size, and one for a point. Only hosts with disks of their own follow writes."""
    hosts.down()
    try:
        with patch.dict(os.environ, LAB_DISKS="1"):
            lab = Fleet(fleet.join())
        with MariaDB(lab, lab[1]).running(LABELS) as database:
            return [*(_measure(lab, database, each) for each in SIZES), _first_point(lab, database)]
    finally:
        hosts.down()


def _copies(database):
    return [each for each in database.host.call("standby.info")["copies"] if each["name"] == database.name]


def _wait_for_routine(lab, database):
    folders = []

    def is_routine():
        now = [each["folder"] for each in _copies(database)][:1]
        folders.extend(now if now != folders[-1:] else ())
        # The first may be from before the growth.
        return len(folders) > 4

    lab.until(is_routine, "copies into both folders", 3000)


def _first_point(lab, database):
    """The worst hourly point: the mirrors and the repositories are empty."""
    # The move changed the backup hosts, so their first copies are slow.
    database.start_writing()
    _wait_for_routine(lab, database)
    database.host.docker("stop", "-t", "60", database.name)
    database.host.docker("rm", database.name)
    database.create({"ringfleet.standby": LABELS["ringfleet.standby"]})
    database.start_writing()
    lab.until(lambda: any(each["usable"] and each["age_s"] < 10 for each in _copies(database)), "a copy", 3000)
    began, ages = time.time(), []
    while not any(point["has_data"] for each in database.host.call("history.info", name=database.name)["applications"] for point in each["points"]):
        assert time.time() < began + 3000
        ages.append(max(each["age_s"] for each in _copies(database)))
        time.sleep(2)
    return f"its first point takes {time.time() - began:.0f} s; copies are {median(ages):.0f} s old meanwhile, at most {max(ages)} s"


def _measure(lab, database, mb):
    database.grow_to(mb)
    target = next(each for each in (lab[1], lab[3]) if each is not database.host)
    by_hand_s = _by_hand(database, target)
    database.start_writing()
    time.sleep(WARM_S)
    _wait_for_routine(lab, database)
    began, seen = time.time(), []
    while time.time() < began + MEASURED_S:
        seen += _copies(database)
        time.sleep(1)
    pauses, gap_s = [each["pause_ms"] / 1000 for each in seen], database.longest_gap(began)
    lab.wait_for_move(target.call("move.ask", name=database.name, target=target.name)["id"], 3000)
    database.host = target
    down_s = _down_s(database)
    line = (f"{seen[-1]['size'] / 1e6:.0f} MB: paused for {median(pauses):.2f} s, at most {max(pauses):.2f} s; "
            f"longest gap of the client {gap_s:.1f} s; copies at most {max(each['age_s'] for each in seen)} s old; "
            f"a move {down_s:.1f} s down, stop and rsync {by_hand_s:.1f} s ({down_s / by_hand_s:.2f})")
    print("  " + line, flush=True)
    return line


def _down_s(database):
    """From the last transaction to the new start of the container."""
    database.fleet.until(lambda: database.sql("select 1"), "the database")
    return fleet.seconds(database.host.inspect(database.name)["State"]["StartedAt"]) - float(database.sql("select max(at) from ticks"))


def _by_hand(database, target):
    """Like a careful person: rsync while it runs, and again after the stop. It starts again in its place."""
    home, address = database.host, addresses([target.name])[0]
    rsync = f"rsync -a --inplace --delete /var/lib/docker/volumes/{database.name}/_data/ root@{address}:/srv/by-hand/"
    trust(home.name, target.name)
    home.sh("sh", "-c", rsync)
    database.start_writing()
    time.sleep(10)
    home.sh("sh", "-c", f"docker stop -t 60 {database.name} && {rsync} && docker start {database.name}")
    target.sh("rm", "-rf", "/srv/by-hand")
    return _down_s(database)
