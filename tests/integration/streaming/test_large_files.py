# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Databases under load are copied by their changed blocks, lose their host, and pass their own checks. POWER_CUTS says how often."""

import os
import random
import time

import pytest

from integration.counted_postgres import Database
from integration.loaded_mariadb import MariaDB

LABELS = {"ringfleet.standby": "10s", "ringfleet.standby.failover": "fast"}
CUTS = range(int(os.environ.get("POWER_CUTS", "1")))


def wait_for_patches(database, number):
    """Wait until both folders of both backup hosts have been patched, and then for a random moment of the next copy."""
    seen = {}

    def are_patched():
        for each in database.host.call("standby.info")["copies"]:
            if (each["name"], each["way"], each["obstacle"], each["usable"]) == (database.name, "changed blocks", "", True):
                folders = seen.setdefault(each["host"], [""])
                folders += [each["folder"]] * (folders[-1] != each["folder"])
        return len(seen) == 2 and all(len(each) > 4 for each in seen.values())

    database.fleet.until(are_patched, "four copies of changed blocks", 600)
    time.sleep(random.Random(number).uniform(0, 12))


def tables(host, folder):
    """The inodes and times of creation of MariaDB's large table below a folder of Docker's. There is at least one."""
    found = host.sh("find", f"/var/lib/docker/{folder}", "-name", "orders.ibd", "-exec", "stat", "-c", "%i %w", "{}", "+").splitlines()
    assert found
    return set(found)


def assert_sound(mariadb, before):
    assert [each.split()[-1] for each in mariadb.sql("check table orders, ticks extended").splitlines()] == ["OK", "OK"]
    assert mariadb.sql(f"select (select sum(n) from orders) = 10 * count(*) and count(*) > {before} from ticks") == "1"


@pytest.fixture(scope="class")
def postgres(fleet):
    with Database(fleet, fleet[3], 15433).running(LABELS, "-c", "shared_buffers=16MB", "-c", "max_wal_size=64MB", "-c", "min_wal_size=32MB") as made:
        made.run("pgbench", "-qi", "-s", "6")
        yield made


@pytest.fixture(scope="class")
def mariadb(fleet):
    with MariaDB(fleet, fleet[1]).running(LABELS) as made:
        made.grow_to(300)
        yield made


class TestPostgres:
    @pytest.mark.parametrize("number", CUTS)
    def test_its_copy_is_sound(self, postgres, number):
        before = int(postgres.sql("select count(*) from pgbench_history"))
        with postgres.client("pgbench", "-n", "-R", "50", "-T", "900"):
            wait_for_patches(postgres, number)
            with postgres.power_cut():
                postgres.wait_for_failover()
        postgres.run("pg_amcheck", "--install-missing", "--heapallindexed", "--all")
        assert postgres.sql(f"select (select sum(abalance) from pgbench_accounts) = sum(delta) and count(*) > {before} from pgbench_history") == "t"


class TestMariaDB:
    @pytest.mark.parametrize("number", CUTS)
    def test_its_copy_is_sound(self, mariadb, number):
        before = int(mariadb.sql("select count(*) from ticks"))
        mariadb.start_writing()
        wait_for_patches(mariadb, number)
        with mariadb.power_cut():
            mariadb.wait_for_failover()
        assert_sound(mariadb, before)

    def test_a_failover_and_a_move_take_the_files_of_a_standby_folder(self, fleet, mariadb):
        # Without writes, both backup hosts have the same copy, and no point waits for it.
        for row in range(2):
            mariadb.sql(f"update orders set body = '{row}' where id = 1")
            mariadb.host.sh("ringfleet", "backup", mariadb.name)
        before, target = int(mariadb.sql("select count(*) from ticks")) - 1, next(each for each in fleet.hosts if each is not mariadb.host)
        stored = tables(target, "ringfleet/standby")
        fleet.move(mariadb.name, target)
        mariadb.host = target
        fleet.until(lambda: mariadb.sql("select 1"), "the database")
        assert tables(target, f"volumes/{mariadb.name}") < stored
        assert_sound(mariadb, before)
        target.sh("ringfleet", "backup", mariadb.name)
        stored = {each: tables(each, "ringfleet/standby") for each in fleet.hosts if each is not target}
        with mariadb.power_cut():
            mariadb.wait_for_failover()
        assert tables(mariadb.host, f"volumes/{mariadb.name}") <= stored[mariadb.host]
        assert_sound(mariadb, before)

    def test_a_point_of_large_data_is_read_from_a_mirror_and_is_sound(self, fleet, mariadb):
        mariadb.grow_to(600)
        before = int(mariadb.sql("select count(*) from ticks"))
        mariadb.start_writing()
        # The second one patches the mirror.
        for number in range(2):
            wait_for_patches(mariadb, number)
            mariadb.host.sh("ringfleet", "backup", mariadb.name)
        assert all(tables(each, f"ringfleet/standby/{mariadb.name}/mirror") for each in fleet.hosts if each is not mariadb.host)
        points = mariadb.host.call("history.info", name=mariadb.name)["applications"][0]["points"]
        mariadb.host.sh("ringfleet", "restore", mariadb.name, "--to", next(each["id"] for each in points if each["why"] == "manual"), "--yes")
        fleet.until(lambda: mariadb.sql("select 1"), "the database")
        assert_sound(mariadb, before)
