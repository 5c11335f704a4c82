# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The replayer against a real PostgreSQL. PG_MAJORS="14 15 16 17 18" chooses the versions."""

from __future__ import annotations

import contextlib
import json
import os
import re
import shutil
import threading
import time
import uuid
from dataclasses import replace
from pathlib import Path

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.streams import Stream
from ansible_collections.ringfleet.core.plugins.module_utils.data.wal.database import REPAIRS
from ansible_collections.ringfleet.core.plugins.module_utils.data.wal.logs import Fetched
from ansible_collections.ringfleet.core.plugins.module_utils.data.wal.replay import replayer, script
from ansible_collections.ringfleet.core.plugins.module_utils.engine.docker import DockerEngine
from ansible_collections.ringfleet.core.plugins.module_utils.engine.images import ImageIdentity
from ansible_collections.ringfleet.core.plugins.module_utils.errors import ReplayFailed
from ansible_collections.ringfleet.core.plugins.module_utils.lib.clock import SystemClock
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.host_files import FOLDER, HostFiles
from lab import postgres
from lab.shell import run, succeeds, wait_for

pytestmark = [pytest.mark.lab, pytest.mark.skipif(os.geteuid() != 0, reason="Only root can copy the files of a database")]
SEGMENT, PAGE, PARTS = 1 << 20, 8192, ("data", "wal", "space")
OPTIONS = ("fsync=off", "wal_keep_size=1GB", "max_prepared_transactions=5", "track_commit_timestamp=on", "wal_level=logical", "autovacuum=off")
# An extension with the name and the catalog entries of a real one, and a hash index as its own.
EXTENSION = """
folder=$(pg_config --sharedir)/extension
echo "default_version = '{version}'" > $folder/{name}.control
echo 'create access method {name} type index handler hashhandler; create operator class {name} default for type int using {name} as
      operator 1 =, function 1 hashint4(int);' > $folder/{name}--{version}.sql
"""
ROWS = "select string_agg(name, ' ' order by n) from rows"


class Database:
    """A server with a tablespace and a separate folder for its log, and copies of it."""

    def __init__(self, major, folder):
        self.image, self.folder = postgres.ensure(major), folder
        self.name = f"rflab-replay-{uuid.uuid4().hex[:8]}"
        self.streams, self.times, self.positions = {}, {}, {}

    def binds(self, copy):
        return [f"{self.folder / copy / each}:/{each}" for each in PARTS]

    @contextlib.contextmanager
    def running(self, copy):
        run("docker", "run", "-d", "--name", self.name, "--network=none", "-ePGDATA=/data/db", "-ePOSTGRES_INITDB_WALDIR=/wal",
            "-ePOSTGRES_INITDB_ARGS=-N --wal-segsize=1", *(f"-v{each}" for each in self.binds(copy)), self.image, *(f"-c{each}" for each in OPTIONS))
        try:
            wait_for("PostgreSQL", lambda: succeeds("docker", "exec", self.name, "pg_isready", "-h127.0.0.1"), 120)
            yield
        finally:
            run("docker", "rm", "-fv", self.name)

    def sql(self, *commands):
        return run("docker", "exec", self.name, "psql", "-qAt", "-Upostgres", "-vON_ERROR_STOP=1", *(f"-c{each}" for each in commands)).strip()

    def step(self, name, *commands):
        """Run commands, add a row with this name, and note the position and the time."""
        self.positions[name] = int(self.sql(*commands, f"insert into rows (name) values ('{name}')", "select pg_current_wal_flush_lsn() - '0/0'").split()[-1])
        self.times[name] = SystemClock.wall()

    def copy(self, name, how):
        self.step(name)
        self.streams[name] = Stream("stream", "db", "/data/db", "/wal", system_id=self.sql("select system_identifier from pg_control_system()"), timeline=1,
                                    segment_size=SEGMENT, position=self.positions[name], at=self.times[name])
        run("docker", how, self.name)
        run("cp", "-a", str(self.folder / "original"), str(self.folder / name))


@pytest.fixture(name="database", scope="module", params=os.environ.get("PG_MAJORS", "15").split())
def _database(request, tmp_path_factory):
    made = Database(int(request.param), tmp_path_factory.mktemp("replay"))
    with made.running("original"):
        run("docker", "exec", made.name, "chown", "postgres", "/space")
        made.sql("create tablespace space location '/space'", "create table rows (n serial primary key, name text) tablespace space",
                 "select pg_create_logical_replication_slot('slot', 'pgoutput')", "select pg_create_physical_replication_slot('standby')")
        made.copy("stopped", "stop")
    with made.running("original"):
        made.copy("frozen", "pause")
        run("docker", "unpause", made.name)
        made.step("filled", "create table big as select generate_series(1, 40000) n", "checkpoint", "create database other", "vacuum full rows",
                  "begin", "insert into big values (0)", "prepare transaction 'open'", "select pg_switch_wal()")
        for name in ("vectors", "pg_search"):
            run("docker", "exec", made.name, "sh", "-ec", EXTENSION.format(name=name, version="0.1.0"))
        made.sql('create database "odd name"', r'\connect "odd name"', "create extension vectors", "create extension pg_search", "create table items (n int)",
                 "create index by_vector on items using vectors (n)", "create index by_text on items using pg_search (n)")
        made.step("dropped", "drop database other")
        made.step("last", "select pg_logical_emit_message(false, 'long', repeat('x', 100000))")
    yield made
    shutil.rmtree(made.folder)


class Attempt:
    """A duplicate of a copy, and the FleetLogs for it."""

    def __init__(self, database, copy="frozen"):
        self.database, self.stream, self.folder = database, database.streams[copy], database.folder / "duplicate"
        self.end = self.must_reach = database.positions["last"]
        self.damage = lambda folder: None
        self.host_configs = {"db": {"Binds": database.binds("original")}}
        shutil.rmtree(self.folder, ignore_errors=True)
        run("cp", "-a", str(database.folder / copy), str(self.folder))

    def fetch(self, _name, stream, folder, _without, _until, _patience):
        Path(folder).mkdir(mode=0o700, parents=True)
        for at in range(stream.needed_from, self.end, SEGMENT):
            content = (self.database.folder / "original/wal" / stream.segment_name(at)).read_bytes()
            Path(folder, stream.segment_name(at)).write_bytes(content[:self.end - at].ljust(SEGMENT, b"\0"))
        self.damage(Path(folder))
        return Fetched(self.end, self.database.times["last"] + 60_000, self.must_reach)

    def replay(self, until=0, **options):
        database, engine = self.database, DockerEngine("unix:///var/run/docker.sock")
        engine.about = lambda: {"root": str(database.folder)}
        image = json.loads(run("docker", "inspect", database.image))[0]
        request = {"containers": [{"name": name, "config": {"Image": database.image, "HostConfig": each}} for name, each in self.host_configs.items()],
                   "volumes": [], "data": [{"kind": FOLDER, "path": str(database.folder / "original" / each)} for each in PARTS]}
        duplicate = replayer.Duplicate("shop", request, {database.image: ImageIdentity(id=image["Id"], layers=tuple(image["RootFS"]["Layers"]))},
                                       lambda data: str(self.folder / Path(data.path).name))
        made = replayer.Replayer(engine=engine, lock=threading.Lock(), new_id=lambda: database.name, records=HostFiles(str(database.folder)), wal_logs=self)
        try:
            for step in made.replay(duplicate, self.stream, until, **options):
                time.sleep(getattr(step, "seconds", 0))
        finally:
            assert not [each for each in engine.helpers() if database.name in each.name]
            assert not list(database.folder.glob("ringfleet/replays/*"))

    def repairs(self):
        return (self.folder / "data/db" / REPAIRS).read_text()

    def rows(self):
        with self.database.running("duplicate"):
            return self.database.sql(ROWS)


@pytest.mark.parametrize("copy", ["frozen", "stopped"])
def test_the_whole_log_gives_every_row_and_a_cleanly_stopped_database(database, copy):
    Attempt(database, copy).replay()
    with database.running("duplicate"):
        assert database.sql(ROWS) == "stopped frozen filled dropped last"
        assert "database system was shut down at" in run("sh", "-c", f"docker logs {database.name} 2>&1")
        assert database.sql("commit prepared 'open'", "select count(*) from big", "select timeline_id from pg_control_checkpoint()",
                            "select count(pg_xact_commit_timestamp(xmin)) from rows where name = 'last'").split() == ["40001", "2", "1"]
        run("docker", "exec", database.name, "pg_amcheck", "-Upostgres", "--install-missing", "--heapallindexed", "--schema=public", "postgres")


def test_a_database_that_was_dropped_after_the_time_is_back(database):
    """With recovery_target_time, its files would be gone: they are deleted before the commit."""
    Attempt(database).replay(database.times["filled"])
    with database.running("duplicate"):
        assert database.sql(ROWS, r"\connect other", "select current_database()") == "stopped frozen filled\nother"


@pytest.mark.parametrize("step", ["frozen", "last"])
def test_a_time_before_the_first_or_after_the_last_commit_of_the_log(database, step):
    attempt = Attempt(database)
    attempt.replay(database.times[step])
    assert attempt.rows().endswith(step)


def test_a_time_before_the_end_of_the_copy_is_refused_even_if_the_clock_was_wrong(database):
    attempt = Attempt(database)
    attempt.stream = replace(attempt.stream, at=1)
    with pytest.raises(ReplayFailed, match="the copy has a later transaction"):
        attempt.replay(database.times["stopped"])


def test_a_commit_in_the_copy_from_a_clock_that_was_ahead_does_not_end_the_replay(database, monkeypatch):
    monkeypatch.setattr(script, "SCRIPT", """pg_waldump() { command pg_waldump "$@" | sed '0,/COMMIT 2/s//COMMIT 3/'; }""" + script.SCRIPT)
    attempt = Attempt(database)
    attempt.replay(database.times["filled"])
    assert attempt.rows() == "stopped frozen filled"


def test_the_volumes_may_be_those_of_another_container(database):
    attempt = Attempt(database)
    attempt.host_configs = {"store": attempt.host_configs["db"], "db": {"VolumesFrom": ["store:rw"], "Binds": database.binds("original")[1:2]}}
    attempt.replay()


def test_a_torn_last_record_is_the_end(database):
    attempt = Attempt(database)
    attempt.must_reach = database.positions["dropped"]
    attempt.end = (attempt.must_reach // PAGE + 5) * PAGE
    attempt.replay()
    assert attempt.rows().endswith("dropped")


@pytest.mark.parametrize(("damage", "step", "cause"), [
    (Path.unlink, "", "segment .* is missing"), *((lambda path: path.write_bytes(bytes(SEGMENT)), each, "damaged at") for each in ("", "filled"))])
def test_a_hole_is_not_taken_for_the_end(database, damage, step, cause):
    attempt = Attempt(database)
    attempt.damage = lambda folder: damage(sorted(folder.iterdir())[2])
    with pytest.raises(ReplayFailed, match=cause):
        attempt.replay(database.times.get(step, 0))


@pytest.mark.parametrize(("other", "cause"), [({"system_id": "1"}, "another database"), ({"data_directory": "/var/db"}, "not in a volume")])
def test_the_log_of_another_database_is_refused(database, other, cause):
    attempt = Attempt(database)
    attempt.stream = replace(attempt.stream, **other)
    with pytest.raises(ReplayFailed, match=cause):
        attempt.replay()


def test_the_configuration_is_neither_used_nor_changed_and_the_user_needs_no_name(database):
    attempt, text = Attempt(database), """
        shared_preload_libraries = 'absent'
        lc_messages = 'de_DE.absent'
        recovery_target = 'immediate'
        recovery_end_command = 'touch /data/ran'
        archive_mode = on
        archive_command = 'touch /data/ran'
    """
    for each in attempt.folder.glob("data/db/postgresql*.conf"):
        each.write_text(text)
    # The original may have archived it since. The slot keeps it in pg_wal.
    (attempt.folder / "wal/archive_status" / f"{attempt.stream.segment_name(attempt.stream.needed_from)}.ready").touch()
    run("chown", "-hR", "4711:4712", str(attempt.folder))
    before = {each.name for each in attempt.folder.glob("data/db/*")}
    attempt.replay()
    assert [each.read_text() for each in attempt.folder.glob("data/db/postgresql*.conf")] == [text, text]
    assert {each.name for each in attempt.folder.glob("data/db/*")} == before - {"postmaster.pid"} | {REPAIRS}
    assert [each.name for each in attempt.folder.glob("wal/archive_status/*.ready")] == ["00000002.history.ready"]
    assert not (attempt.folder / "data/ran").exists()
    assert {(each.lstat().st_uid, each.lstat().st_gid) for each in attempt.folder.rglob("*")} == {(4711, 4712)}


def test_the_shell_and_the_tools_of_busybox_suffice_as_on_alpine(database, monkeypatch):
    tools = "for each in awk cat chmod chown dd grep head mv rm sed sleep stat tail touch tr truncate wc; do ln -s /bin/busybox /usr/local/bin/$each; done"
    gosu = "#!/bin/sh\nids=$1; shift; exec setpriv --reuid ${ids%:*} --regid ${ids#*:} --clear-groups $*"
    tools += f"; echo '{gosu}' > /usr/local/bin/gosu; chmod +x /usr/local/bin/gosu"
    monkeypatch.setattr(script, "SCRIPT", f"{tools}\ncat > /script << 'SCRIPT'\n{script.SCRIPT}\nSCRIPT\nexec busybox ash /script")
    attempt = Attempt(database)
    attempt.replay(database.times["dropped"])
    assert attempt.rows().endswith("dropped") and "slot slot was deleted" in attempt.repairs() and "standby" not in attempt.repairs()


def test_the_new_timeline_has_the_number_that_is_asked_for_and_an_archive_takes_its_files(database):
    archive = database.folder / "archive"
    shutil.copytree(database.folder / "original/wal", archive)
    for step, timeline in (("filled", 2), ("frozen", 5)):
        attempt = Attempt(database)
        attempt.replay(database.times[step], timeline=timeline)
        assert [each.name for each in attempt.folder.glob("wal/*.history")] == [f"{timeline:08X}.history"]
        archive = archive.rename(attempt.folder / "data/archive")
        run("chown", "-R", f"--reference={attempt.folder}/data/db", str(archive))
        with (attempt.folder / "data/db/postgresql.auto.conf").open("a") as file:
            file.write("archive_mode = on\narchive_command = 'test ! -e /data/archive/%f && cp %p /data/archive/%f'\n")
        with database.running("duplicate"):
            last = database.sql("insert into rows (name) values ('new')", "select pg_walfile_name(pg_switch_wal())")
            wait_for("the archive", (archive / last).exists, 30)
            assert last.startswith(f"{timeline:08X}") and database.sql("select failed_count from pg_stat_archiver") == "0"
        archive = archive.rename(database.folder / "archive")


@pytest.mark.parametrize(("step", "slots", "text"), [("", "slot standby", "slot slot is as old as the copy"), ("last", "standby", "slot slot was deleted")])
def test_logical_slots_are_named_and_an_exact_restore_deletes_them(database, step, slots, text):
    attempt = Attempt(database)
    attempt.replay(database.times.get(step, 0))
    assert text in attempt.repairs() and len(attempt.repairs().splitlines()) == 1
    with database.running("duplicate"):
        assert database.sql("select slot_name from pg_replication_slots order by 1").split() == slots.split()


@pytest.mark.parametrize(("name", "version", "indexes"), [
    ("vectors", "0.4.0", ["by_vector"]), ("pg_search", "0.23.5", ["by_text"]), ("pg_search", "0.24.0", [])])
def test_indexes_that_the_log_does_not_cover_are_named(database, monkeypatch, name, version, indexes):
    monkeypatch.setattr(script, "SCRIPT", EXTENSION.format(name=name, version=version) + script.SCRIPT)
    attempt = Attempt(database)
    attempt.replay()
    assert re.findall(r'REINDEX INDEX public\.(\w+) in the database "odd name"', attempt.repairs()) == indexes
    assert attempt.rows().endswith("last")


def test_times_that_go_backwards_in_the_log_are_refused(database, monkeypatch):
    """The clock was ahead for the first commit after the copy, while no watcher ran."""
    monkeypatch.setattr(script, "SCRIPT", script.SCRIPT.replace('match($0, /[0-9]+-', '(seen++ || sub(/COMMIT 2/, "COMMIT 3") + 1) && match($0, /[0-9]+-'))
    with pytest.raises(ReplayFailed, match="clock"):
        Attempt(database).replay(database.times["dropped"])


def test_a_server_with_the_process_name_of_a_wrapper_makes_progress(database, monkeypatch):
    """Nix renames the program, as in the image of Supabase. This one writes for a while before it starts the server."""
    wrapper = """printf '#!/bin/sh\nfor each in 1 2 3 4 5 6 7 8 9 10; do sleep 1; echo; done; exec postgres "$@"' > /usr/local/bin/.postgres-wrapped
                 chmod +x /usr/local/bin/.postgres-wrapped"""
    monkeypatch.setattr(replayer, "_STALLED_S", 6)
    monkeypatch.setattr(script, "SCRIPT", wrapper + script.SCRIPT.replace("postgres --single", ".postgres-wrapped --single"))
    Attempt(database).replay()


def test_a_server_that_hangs_is_given_up(database, monkeypatch):
    monkeypatch.setattr(replayer, "_STALLED_S", 3)
    monkeypatch.setattr(script, "SCRIPT", script.SCRIPT.replace("restore_command = 'false'", "restore_command = 'sleep 600'"))
    with pytest.raises(ReplayFailed, match="no progress"):
        Attempt(database).replay()
