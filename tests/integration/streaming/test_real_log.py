# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The streamed log equals, byte for byte, what a real PostgreSQL archives. Needs Docker, and no lab. PG_MAJORS="14 18" chooses versions."""

import contextlib
import logging
import os
import subprocess
import threading
import time
import uuid
from dataclasses import replace
from types import SimpleNamespace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.data.wal import tail
from ansible_collections.ringfleet.core.plugins.module_utils.data.wal.database import NotYet, database_in, folders_of, mounts_of, run_in
from ansible_collections.ringfleet.core.plugins.module_utils.data.wal.disk import Disk
from ansible_collections.ringfleet.core.plugins.module_utils.data.wal.logs import FleetLogs
from ansible_collections.ringfleet.core.plugins.module_utils.data.wal.shipper import Shipper, Source
from ansible_collections.ringfleet.core.plugins.module_utils.data.wal.stored import StoredLogs
from ansible_collections.ringfleet.core.plugins.module_utils.engine.docker import DockerEngine
from ansible_collections.ringfleet.core.plugins.module_utils.errors import StateRefused
from ansible_collections.ringfleet.core.plugins.module_utils.lib.clock import SystemClock
from ansible_collections.ringfleet.core.plugins.module_utils.lib.workers import for_each
from ansible_collections.ringfleet.core.plugins.module_utils.model import HostRow
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.host_files import HostFiles
from lab import postgres

from integration.fleet import Fleet, sh

until = Fleet([]).until
SMALL = ("-e", "POSTGRES_INITDB_ARGS=-N --wal-segsize=1")
ARCHIVE = "cp %p /archive/part && mv /archive/part /archive/%f"
# A segment is recycled only after it was archived. So a slow test causes no gap.
AFTER_SHIPPING = "until test ! -e /archive/shipped || expr x%f '<' x$(cat /archive/shipped); do sleep 0.05; done > /dev/null; " + ARCHIVE
ROWS = "create table if not exists t (x text); insert into t select repeat('x', 500) from generate_series(1, %d)"


class Server:
    """A container, and a backup host in this process."""

    def __init__(self, major, folder):
        self.major, self.folder, self.name = major, folder, f"wal-test-{uuid.uuid4().hex[:8]}"
        common = {"disk": Disk(), "host": "h2", "records": HostFiles(str(folder))}
        stored = StoredLogs(clock=SystemClock(), engine=SimpleNamespace(about=lambda: {"root": str(folder)}), lock=threading.Lock(),
                            owner_of=lambda _name: "h1", spare=lambda: 1, **common)
        self.logs = FleetLogs(stored, for_each=for_each, free_disk=lambda: 1 << 40, log=logging.getLogger(), transfer=None,
                              members=SimpleNamespace(hosts=lambda: [HostRow(host="h2")]), **common)
        self.shipper = Shipper("h2", SimpleNamespace(ask=lambda request, data=b"": stored.answer("h1", request, data)), SystemClock())
        self.source = self.stream = None

    def start(self, options=SMALL, **settings):
        (self.folder / "archive").mkdir()
        (self.folder / "archive").chmod(0o777)
        settings = {"archive_mode": "on", "archive_command": ARCHIVE, **settings}
        sh("docker", "run", "-d", "--name", self.name, "--network", "none", "-e", "PGUSER=postgres", "-e", "PGHOST=127.0.0.1",
           "-v", f"{self.folder}/archive:/archive", *options, postgres.ensure(self.major), *(f"--{key}={value}" for key, value in settings.items()))
        found = until(self.database, "the start")
        self.source = Source("db", replace(found, stream=replace(found.stream, id="a")), 60, 0)
        self.stream = replace(self.source.database.stream, position=tail.end_of_log(found))
        self.ship()

    def database(self):
        self.sql("select 1")
        inspected = DockerEngine("unix:///var/run/docker.sock").inspect(self.name)
        with contextlib.suppress(NotYet):
            return database_in(inspected, folders_of(Disk(), inspected, mounts_of(inspected, [each["Source"] for each in inspected["Mounts"]], str)))
        return None

    def sql(self, *commands):
        return sh("docker", "exec", self.name, "psql", "-qAt", *(f"--command={each}" for each in commands)).strip()

    def ship(self):
        while not self.shipper.run([self.source]):
            pass
        assert not self.source.flaw and not self.source.progress["h2"].error
        (self.folder / "archive/shipped").write_text(self.stream.segment_name(self.source.progress["h2"].cursor.position))

    def ship_during(self, script):
        """Reads far more often than a watcher, to meet pages while they are written."""
        with subprocess.Popen(["docker", "exec", self.name, "sh", "-ec", script], stdout=subprocess.DEVNULL) as work:
            while work.poll() is None:
                self.ship()
                time.sleep(0.001)
        assert work.returncode == 0

    def commit_rows(self):
        """The flushed position. None if archive_timeout has switched the segment meanwhile: the position is then behind padding."""
        flushed = int(self.sql(ROWS % 40, "select pg_current_wal_flush_lsn() - '0/0'"))
        return flushed if flushed % self.stream.segment_size else None

    def assert_equals_archive(self):
        flushed = until(self.commit_rows, "a commit at the end of the log")
        self.ship()
        fetched = self.logs.fetch("db", self.stream, str(self.folder / "fetched"))
        assert self.stream.position <= fetched.must_reach <= int(self.sql("select pg_switch_wal() - '0/0'")) and flushed <= fetched.end
        for start in range(self.stream.needed_from, flushed, self.stream.segment_size):
            ours, theirs = (self.folder / each / self.stream.segment_name(start) for each in ("fetched", "archive"))
            # A segment stays in pg_wal until it is archived.
            original = self.source.database.wal.read(ours.name, 0, self.stream.segment_size)
            is_equal = ours.read_bytes()[:flushed - start] == (theirs.read_bytes() if theirs.exists() else original)[:flushed - start]
            assert is_equal and ours.stat().st_size == self.stream.segment_size, ours.name


@pytest.fixture(params=os.environ.get("PG_MAJORS", str(postgres.DEBIAN)).split())
def server(request, tmp_path):
    made = Server(int(request.param), tmp_path)
    yield made
    sh("docker", "rm", "-fv", made.name)


@pytest.mark.parametrize("options, settings", [
    (("-e", "POSTGRES_INITDB_ARGS=-N"), {}),
    (SMALL, {"min_wal_size": "16MB", "max_wal_size": "16MB", "wal_buffers": "64kB", "archive_timeout": 1, "archive_command": AFTER_SHIPPING}),
    ((*SMALL, "-v", "/wal", "-e", "POSTGRES_INITDB_WALDIR=/wal/log"), {"wal_init_zero": "off", "wal_recycle": "off", "wal_level": "logical"}),
], ids=["usual", "recycling", "own-folder"])
def test_under_load(server, options, settings):
    server.start(options, **settings)
    server.ship_during("pgbench -qi -s 2; psql -c 'vacuum full pgbench_accounts' -c 'select pg_switch_wal()'; pgbench -N -c 4 -T 3")
    server.assert_equals_archive()


def test_crashes_of_backends_within_one_run(server):
    server.start(wal_buffers="64kB", wal_keep_size="1GB")
    for _crash in range(3):
        # Records of many pages, so that the kill cuts one off.
        server.ship_during("""(echo 'select pg_backend_pid();'; yes "select pg_logical_emit_message(true, 'p', repeat('x', 3000000));" | head -9
                               echo 'select pg_sleep(99);') | psql -At | (read pid; read first; sleep 0.03; kill -9 $pid; cat)
                              until psql -c checkpoint; do sleep 0.2; done""")
    server.assert_equals_archive()


def test_a_recycled_segment_is_still_read_and_an_overwritten_one_is_a_gap(server):
    server.start(min_wal_size="8MB", max_wal_size="8MB")
    first = server.stream.segment_name(server.stream.needed_from)
    server.sql(ROWS % 10, "select pg_switch_wal()")
    until(lambda: server.sql("checkpoint") or first not in server.source.database.wal.names(), "the recycling")
    server.assert_equals_archive()
    for _round in range(3):
        server.sql(ROWS % 20000, "checkpoint")
    server.ship()
    before, after = server.logs.spans("db")
    assert server.logs.fetch("db", server.stream, str(server.folder / "again")).end == before.end < after.first


def test_a_restart_ends_the_stream_and_a_promotion_begins_a_timeline(server):
    server.start()
    sh("docker", "exec", "-u", "postgres", server.name, "sh", "-c", "touch $PGDATA/standby.signal")
    sh("docker", "restart", server.name)
    with pytest.raises(StateRefused, match="is a standby"):
        until(server.database, "the start")
    assert run_in(server.source.database.data) != server.source.database.run
    server.sql("select pg_promote()", "checkpoint")
    found = server.database()
    server.source = Source("db", replace(found, stream=replace(found.stream, id="b")), 60, 0)
    server.stream = replace(server.source.database.stream, position=tail.end_of_log(found))
    server.ship()
    server.sql(ROWS % 4000)
    assert found.stream.timeline == 2 and found.stream.system_id == server.sql("select system_identifier from pg_control_system()")
    server.assert_equals_archive()


def test_a_minimal_log_is_refused(server):
    with pytest.raises(StateRefused, match="wal_level=minimal"):
        server.start(wal_level="minimal", max_wal_senders=0, archive_mode="off")
