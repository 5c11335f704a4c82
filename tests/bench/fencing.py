# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measures how long a PostgreSQL with copies of its data is down after a power failure, with and without power fencing."""

from __future__ import annotations

import statistics
import time

from endure.database import Database
from integration.fencing import power_fencing, wait_for_copies
from integration.fleet import Fleet, Host
from lab import databases, hosts as lab_hosts

from bench import fleet

LIMIT_S = 400
ROUNDS = 3


def run(hosts: list[str]) -> list[str]:
    """Three rounds with fencing, and one without. The database has ringfleet.standby.failover=fast."""
    lab, image = Fleet(hosts), databases.ensure()
    lab.each(lambda host: lab_hosts.load(host.name, image))
    with power_fencing(lab, lab.hosts[-1]):
        rounds = [_downtime(lab) for _round in range(ROUNDS)]
    print(f"  rounds with power fencing: {' '.join(f'{each:.1f}' for each in rounds)} s", flush=True)
    # The helper of the tests leaves their shorter waiting times behind.
    fleet.join()
    fenced, leased = statistics.median(rounds), _downtime(lab)
    return [f"s until PostgreSQL answers again: {fenced:.1f} with power fencing, {leased:.1f} without, ratio {fenced / leased:.2f}"]


def _has_row(host: Host, database: Database) -> bool:
    return "1" in host.sh("docker", "exec", database.container, "database", "postgres", "read", check=False).split()


def _downtime(lab: Fleet) -> float:
    database, (*others, lost) = Database(lab, "postgres", int(time.time())), lab.hosts
    database.create(lost)
    try:
        wait_for_copies(lab, database.name)
        # The first copy may be older than the table.
        lab.until(lambda: lost.run_in(database.container, "database postgres write 1; database postgres read"), "the database")
        written = time.time()
        lab.until(lambda: max(each["age_s"] for each in lab[1].call("standby.info")["copies"] if each["name"] == database.name)
                  < time.time() - written - 10, "copies with the row", LIMIT_S)
        began = time.monotonic()
        with lab.without(lost):
            fleet.until("the row", lambda: any(fleet.running(host.name, database.name) and _has_row(host, database) for host in others), LIMIT_S)
            return time.monotonic() - began
    finally:
        lab.each(lambda host: database.compose(host, "down", "-v", check=False))
