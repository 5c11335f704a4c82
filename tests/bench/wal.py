# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares a PostgreSQL that streams its log with one that has PostgreSQL's own asynchronous standby. Replaces the hosts of the lab."""

import os
import re
import time
from contextlib import ExitStack
from unittest.mock import patch

from integration.counted_postgres import PORT, STREAMING, Database
from integration.fleet import Fleet
from lab import hosts

from bench.fleet import join

MINUTES = float(os.environ.get("MINUTES", "5"))
COMPARED_S = 60
SCALE = "5"
# No copy may shorten the replay.
LABELS = {**STREAMING, "ringfleet.standby": "2h"}


def run():
    """One power cut of each under pgbench, and one more after MINUTES. The hosts have disks of their own, so that they lose their page cache."""
    hosts.down()
    try:
        with patch.dict(os.environ, LAB_DISKS="1"):
            return _compare(Fleet(join()))
    finally:
        hosts.down()


def _compare(fleet):
    their_rate, their_loss = _with_standby(fleet)
    with Database(fleet, fleet[3]).running(LABELS) as database:
        database.run("pgbench", "-qi", "-s", SCALE)
        database.wait_until_protected()
        rate = _rate(database, COMPARED_S)
        loss, short_s = _cut(database, database.wait_for_failover)
        database.wait_until_protected()
        began = database.sql("select pg_current_wal_lsn()")
        long_rate = _rate(database, round(MINUTES * 60))
        size = database.sql(f"select pg_size_pretty(pg_current_wal_lsn() - '{began}')")
        long_loss, long_s = _cut(database, lambda: database.wait_for_failover(1800))
    return [f"transactions per second: {rate:.0f} with the stream, {their_rate:.0f} with a standby, ratio {rate / their_rate:.2f}",
            f"rows lost of up to 100 per second: {loss} and {long_loss} with the stream, {their_loss} with a standby",
            f"s down: {short_s:.0f} after {COMPARED_S} s of pgbench, {long_s:.0f} after {MINUTES:g} min ({long_rate:.0f} per second, {size} of log)"]


def _rate(database, seconds):
    return float(re.search(r"tps = ([0-9.]+)", database.run("pgbench", "-n", "-c", "4", "-T", str(seconds)))[1])


def _cut(database, take_over):
    """(acknowledged rows that are lost, seconds without the database)"""
    with ExitStack() as without_host:
        with database.counting() as acknowledged, database.client("pgbench", "-n", "-c", "4", "-T", "600"):
            database.fleet.until(lambda: len(acknowledged) > 300, "rows")
            cut_at = without_host.enter_context(database.power_cut())
        take_over()
        return len({int(row) for row, _at in acknowledged} - database.rows()), time.monotonic() - cut_at


def _with_standby(fleet):
    with Database(fleet, fleet[3]).running({}) as database:
        database.run("pgbench", "-qi", "-s", SCALE)
        database.run("sh", "-c", "echo host replication all all scram-sha-256 >> $PGDATA/pg_hba.conf && pg_ctl reload")
        fleet[1].docker("run", "-d", "--name", database.name, "-u", "postgres", "-e", "PGPASSWORD=lab", database.image, "sh", "-c",
                        f"pg_basebackup -h {database.address} -p {PORT} -c fast -R -D $PGDATA && chmod 700 $PGDATA && exec postgres")
        fleet.until(lambda: database.sql("select 1 from pg_stat_replication where application_name = 'walreceiver'"), "the standby")

        def promote():
            database.host = fleet[1]
            database.sql("select pg_promote()")

        return _rate(database, COMPARED_S), _cut(database, promote)[0]
