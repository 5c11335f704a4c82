# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""No backup host stands in the way of a streaming PostgreSQL, and the stream recovers by itself."""

import uuid
from contextlib import contextmanager

import pytest

from integration.counted_postgres import STREAMING, Database
from integration.fleet import sh


@pytest.fixture(scope="module")
def started(fleet):
    # Without a lease, so that the database runs on while its watcher is stopped.
    labels = {**STREAMING, "ringfleet.standby": "1h", "ringfleet.standby.failover": "manual"}
    with Database(fleet, fleet[1], 15433).running(labels, "-c", "max_wal_size=32MB", "-c", "min_wal_size=32MB") as made:
        made.sql("create table marks (mark text)")
        yield made
    fleet.each(lambda host: host.sh("rm", "-rf", folder(made)))


@pytest.fixture
def database(started):
    started.wait_until_protected()
    return started


def folder(database):
    return f"/var/lib/docker/ringfleet/wal/{database.name}"


def spans(database, host):
    return host.sh("ls", folder(database)).split()


def commit(database):
    mark = uuid.uuid4().hex
    # Twice, because the end of a page may divide one.
    database.sql(f"insert into marks values ('{mark}{mark}')")
    return mark


def wait_for(database, mark, *hosts):
    for host in hosts or database.fleet.hosts[1:]:
        database.fleet.until(lambda host=host: host.sh("grep", "-rlF", mark, folder(database)), f"the commit on {host.name}")


def overwrite_log(database):
    for _segment in range(5):
        commit(database)
        database.sql("select pg_switch_wal(); checkpoint")


def slot(database, host):
    return next(each["folder"] for each in database.host.call("standby.info")["copies"] if (each["name"], each["host"]) == (database.name, host.name))


@contextmanager
def frozen(fleet, host):
    sh("docker", "pause", host.name)
    try:
        yield
    finally:
        sh("docker", "unpause", host.name)
        fleet.wait_until_alive()


def test_commits_arrive_in_private_files_without_a_connection_to_the_database(fleet, database):
    wait_for(database, commit(database))
    assert database.sql("select count(*) from pg_stat_replication") == "0"
    assert not fleet[2].sh("find", folder(database), "-perm", "/077")
    assert f"wal/{database.name}" in fleet[2].sh("ringfleet", "data")


@pytest.mark.parametrize("number", [1, 2])
def test_a_restarted_watcher_continues_the_stream(fleet, database, number):
    before = spans(database, fleet[2]), slot(database, fleet[2])
    fleet[number].sh("systemctl", "restart", "ringfleet-watcher")
    wait_for(database, commit(database))
    database.wait_until_protected()
    assert (spans(database, fleet[2]), slot(database, fleet[2])) == before


def test_a_gap_makes_a_new_copy(fleet, database):
    before, former_slot = spans(database, fleet[2]), slot(database, fleet[2])
    fleet[1].sh("systemctl", "stop", "ringfleet-watcher")
    try:
        overwrite_log(database)
    finally:
        fleet[1].sh("systemctl", "start", "ringfleet-watcher")
    wait_for(database, commit(database))
    database.wait_until_protected()
    assert len(spans(database, fleet[2])) == len(before) + 1 and slot(database, fleet[2]) != former_slot


def test_a_full_backup_host_is_reported_and_fills_no_other_disk(fleet, database):
    fleet[2].sh("mount", "-t", "tmpfs", "-o", "size=4k,mode=700", "full", folder(database))
    try:
        overwrite_log(database)
        wait_for(database, commit(database), fleet[3])
        assert int(database.sql("select count(*) from pg_ls_waldir()")) <= 3
        fleet.until(lambda: "No space left" in fleet[3].sh("ringfleet", "status", check=False), "the problem")
    finally:
        fleet[2].sh("umount", "-l", folder(database))
    wait_for(database, commit(database))
    database.wait_until_protected()


def test_a_frozen_backup_host_stops_neither_commits_nor_the_other_stream_nor_a_shutdown(fleet, database):
    with frozen(fleet, fleet[2]):
        overwrite_log(database)
        last = commit(database)
        database.host.docker("stop", "-t", "30", database.name)
        assert database.host.inspect(database.name)["State"]["ExitCode"] == 0
        wait_for(database, last, fleet[3])
    before = spans(database, fleet[3])
    database.host.docker("start", database.name)
    wait_for(database, fleet.until(lambda: commit(database), "the start"))
    database.wait_until_protected()
    assert spans(database, fleet[3])[-1].split(".")[0] not in "".join(before)
