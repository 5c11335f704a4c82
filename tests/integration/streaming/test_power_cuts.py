# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The host of a streaming PostgreSQL loses its power, again and again. POWER_CUTS says how often."""

import os
import random
import time
from contextlib import ExitStack, contextmanager

import pytest

from integration.counted_postgres import STREAMING, Database


@contextmanager
def at_work(_database, _chance):
    yield


@contextmanager
def in_a_copy(database, chance):
    database.host.sh("systemd-run", "--collect", "ringfleet", "backup", database.name)
    wait_for_rsync(database.host)
    time.sleep(chance.uniform(0, 2))
    yield


@contextmanager
def in_a_checkpoint(database, _chance):
    with database.client("sh", "-c", "yes 'checkpoint;' | psql") as done:
        database.fleet.until(lambda: len(done) > 3, "checkpoints")
        yield


@contextmanager
def in_a_move(database, chance):
    target = chance.choice([each for each in database.fleet.hosts if each is not database.host])
    target.call("move.ask", name=database.name, target=target.name)
    wait_for_rsync(database.host)
    time.sleep(chance.uniform(0, 4))
    yield


def wait_for_rsync(host):
    host.sh("timeout", "120", "sh", "-c", "until pgrep -x rsync; do sleep 0.1; done")


MOMENTS = (at_work, in_a_copy, in_a_checkpoint, in_a_move)


@pytest.fixture(scope="module")
def database(fleet):
    with Database(fleet, fleet[3]).running(STREAMING, "-c", "max_wal_size=64MB", "-c", "min_wal_size=32MB") as made:
        made.run("pgbench", "-qi")
        yield made


@pytest.mark.parametrize("number", range(int(os.environ.get("POWER_CUTS", len(MOMENTS)))))
def test_no_row_is_lost_that_was_acknowledged_a_second_before(fleet, database, number):
    moment = MOMENTS[number % len(MOMENTS)]
    database.wait_until_protected()
    before = database.rows()
    with ExitStack() as without_host:
        with database.counting() as acknowledged, database.client("pgbench", "-n", "-R", "50", "-T", "600"):
            fleet.until(lambda: len(acknowledged) > 100, "rows")
            database.sql("select pg_switch_wal()")
            fleet.until(lambda: len(acknowledged) > 300, "rows in the next segment")
            with moment(database, random.Random(number)):
                cut_at = without_host.enter_context(database.power_cut())
        # The kill takes a moment.
        cut_at = max(cut_at, acknowledged[-1][1])
        database.wait_for_failover()
        down_s, rows = time.monotonic() - cut_at, database.rows()
        ages = [cut_at - at for row, at in acknowledged if int(row) not in rows]
        print(f"{moment.__name__}: {len(ages)} of {len(acknowledged)} rows lost, from the last {max(ages, default=0):.2f} s; down for {down_s:.0f} s")
        assert before <= rows
        assert max(ages, default=0) <= 1, database.host.sh("ringfleet", "status", check=False)
        database.run("pg_amcheck", "--install-missing", "--heapallindexed", "--all")
        assert database.sql("select (select sum(abalance) from pgbench_accounts) = (select sum(delta) from pgbench_history)") == "t"
