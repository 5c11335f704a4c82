# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A PostgreSQL that streams its log, and a client outside the fleet that counts its commits."""

import subprocess
import threading
import time
import uuid
from contextlib import contextmanager

from lab import hosts, own_disk, postgres

from integration.fleet import sh

PORT = 15432
STREAMING = {"ringfleet.standby": "15m", "ringfleet.standby.wal": "true", "ringfleet.standby.failover": "fast"}
# For psql: inserts numbers from $1 on, and prints each after its commit.
_COUNT = r'''seq "$1" inf | sed 's/.*/insert into rows values (&) returning n;\nselect pg_sleep(0.01) \\g \/dev\/null/' | psql -qAt -v ON_ERROR_STOP=1'''


class Database:
    """``host``: where it runs."""

    def __init__(self, fleet, host, port=PORT):
        self.port = port
        self.fleet, self.host, self.name, self.image = fleet, host, f"pg-{uuid.uuid4().hex[:8]}", postgres.ensure()

    @property
    def address(self):
        return hosts.address(self.fleet.hosts.index(self.host) + 1)

    @contextmanager
    def running(self, labels, *options):
        """It has the table "rows". :param options: of PostgreSQL."""
        self.fleet.each(lambda host: hosts.load(host.name, self.image))
        self.host.run(self.name, "--restart=unless-stopped", "-v", f"{self.name}:{postgres.volume()}", "-p", f"{self.port}:5432",
                      "-e", "POSTGRES_PASSWORD=lab",
                      "-e", "POSTGRES_INITDB_ARGS=--data-checksums", *(f"--label={key}={value}" for key, value in labels.items()),
                      image=self.image, command=options)
        try:
            self.fleet.until(lambda: self.sql("create table if not exists rows (n int primary key); select 1"), "the database")
            self.fleet.wait_for_adoption(self.name)
            yield self
        finally:
            self.fleet.remove(self.name)
            self.fleet.each(lambda host: host.docker("volume", "rm", "-f", self.name, check=False))

    def run(self, *command):
        return self.host.docker("exec", "-u", "postgres", self.name, *command)

    def sql(self, text):
        # Not by the socket, at which the temporary server of the first start answers too.
        return self.run("psql", "-h", "127.0.0.1", "-qAtc", text)

    def rows(self):
        return set(map(int, self.sql("select n from rows").split()))

    def wait_until_protected(self):
        """Wait until both other hosts have a copy and the log that continues it."""
        def lags():
            return self.host.call("load.host").get("log_lag_ms", {}).get(self.name, {}).values()

        self.fleet.until(lambda: sum(each < 1000 for each in lags()) == 2, "two streams", 400)

    @contextmanager
    def client(self, *command):
        """Run a program of PostgreSQL on this machine. Yields a growing list of (line of its output, monotonic second)."""
        name, lines = f"{self.name}-{uuid.uuid4().hex[:4]}", []
        variables = {"PGHOST": self.address, "PGPORT": self.port, "PGUSER": "postgres", "PGPASSWORD": "lab"}
        argv = ["docker", "run", "--rm", "--name", name, "--network", hosts.NETWORK, *(f"-e{key}={value}" for key, value in variables.items())]
        with subprocess.Popen([*argv, self.image, *command], stdout=subprocess.PIPE, text=True) as process:
            def read():
                for line in process.stdout:
                    lines.append((line.strip(), time.monotonic()))

            reader = threading.Thread(target=read)
            reader.start()
            try:
                yield lines
            finally:
                while reader.is_alive():
                    sh("docker", "rm", "-fv", name, check=False)
                    reader.join(1)

    def counting(self):
        """A client that inserts up to 100 new numbers each second."""
        return self.client("sh", "-c", _COUNT, "sh", str(max(self.rows(), default=0) + 1))

    @contextmanager
    def power_cut(self):
        """Its host loses power and its page cache, and is back at the end. Yields the monotonic second of the cut."""
        lost = self.host
        with own_disk.losing_the_cache(lost.name):
            at = time.monotonic()
            hosts.kill(lost.name)
        with self.fleet.without(lost):
            yield at

    def wait_for_failover(self, limit_s=300):
        def new_host():
            return next((each for each in self.fleet.hosts if each is not self.host and (each.inspect(self.name) or {}).get("State", {}).get("Running")), None)

        self.host = self.fleet.until(new_host, "the failover", limit_s)
        self.fleet.until(lambda: self.sql("select 1"), "the database")
