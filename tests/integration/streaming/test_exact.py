# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A streaming PostgreSQL is restored to the second before a mistake, and its trials replay the log."""

import time

import pytest

from integration.counted_postgres import STREAMING, Database


def ranges(database):
    return [each for found in database.host.call("history.info", name=database.name)["applications"] for each in found["exact"]]


def passed_second(database):
    """The present second, after the stored log has gone beyond it."""
    second = int(time.time())
    database.fleet.until(lambda: ranges(database)[-1]["last_at"] // 1000 > second, "the log")
    return time.strftime("%H:%M:%S", time.gmtime(second))


@pytest.fixture(scope="module")
def database(fleet):
    with Database(fleet, fleet[1]).running(STREAMING) as made:
        made.wait_until_protected()
        fleet.until(lambda: ranges(made), "a point with a log", 300)
        yield made


@pytest.fixture(scope="module")
def seconds(database):
    """One with the rows 1 and 2, and one after the last commit, with the row 3 alone."""
    for text in ("insert into rows values (1)", "select pg_switch_wal()", "insert into rows values (2)"):
        database.sql(text)
    before = passed_second(database)
    database.sql("drop table rows; create table rows as select 3 as n")
    passed_second(database)
    return before, passed_second(database)


def test_a_copy_has_the_dropped_table(fleet, database, seconds):
    copy = Database(fleet, fleet[2])
    try:
        fleet[2].sh("ringfleet", "restore", database.name, "--to", seconds[0], "--exact", "--as", copy.name)
        assert (fleet.until(copy.rows, "the copy"), database.rows()) == ({1, 2}, {3})
    finally:
        fleet[2].docker("rm", "-fv", copy.name, check=False)
        fleet[2].docker("network", "rm", f"{copy.name}_default", check=False)


@pytest.mark.usefixtures("seconds")
def test_a_trial_replays_the_log(fleet, database):
    assert "passed: its log was replayed up to" in fleet[3].sh("ringfleet", "restore", database.name, "--try")
    assert "--exact restores any second from" in fleet[2].sh("ringfleet", "history", database.name)
    assert "ringfleet-replay" not in fleet[3].docker("ps", "-a") + fleet[3].sh("ls", "/var/lib/docker/ringfleet/replays")


def test_a_time_before_the_log_is_refused(fleet, database):
    result = fleet[2].module("restore", name=database.name, to="2 hours ago", exact=True)
    assert result["failed"] and "its log begins at" in result["output"]


def test_the_command_restores_in_place_and_the_module_undoes_that(fleet, database, seconds):
    before = len(ranges(database))
    assert f"{seconds[0]} UTC" in fleet[3].sh("ringfleet", "restore", database.name, "--to", seconds[0], "--exact", "--yes").splitlines()[0]
    assert fleet.until(database.rows, "the database") == {1, 2}
    fleet.until(lambda: len(ranges(database)) > before, "a point of the new timeline", 300)
    database.sql("insert into rows values (4)")
    for second, rows in ((seconds[1], {3}), (passed_second(database), {1, 2, 4})):
        result = fleet[2].module("restore", name=database.name, to=second, exact=True)
        assert not result["failed"], result["output"]
        assert fleet.until(database.rows, "the database") == rows
    database.run("pg_amcheck", "--install-missing", "--heapallindexed", "--all")
