# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A MariaDB in which a client of its own container changes up to 200 random rows a second."""

import uuid
from contextlib import contextmanager

from lab import databases, hosts

from integration.counted_postgres import Database

# Each transaction adds 10 to the sum of n, and notes its time.
_WRITE = """while :; do echo "begin; update mysql.orders set n = n + 1 where id in ($(shuf -i 1-%d -n 10 | paste -sd,));
insert into mysql.ticks values (unix_timestamp(now(6))); commit;"; sleep 0.05; done | mariadb -S /tmp/mariadb.sock"""
_AT_ONCE = 25_000


class MariaDB(Database):
    """Of its parent, only the power cut and the failover apply."""

    def __init__(self, fleet, host):
        self.fleet, self.host, self.name, self.image, self.count = fleet, host, f"maria-{uuid.uuid4().hex[:8]}", databases.ensure(), 0

    @contextmanager
    def running(self, labels):
        self.fleet.each(lambda host: hosts.load(host.name, self.image))
        try:
            self.create(labels)
            self.sql("create table orders (id int primary key, n int, body varbinary(4000)); create table ticks (at double)")
            self.fleet.wait_for_adoption(self.name)
            yield self
        finally:
            self.fleet.remove(self.name)
            self.fleet.each(lambda host: host.docker("volume", "rm", "-f", self.name, check=False))

    def create(self, labels):
        self.host.run(self.name, "--restart=unless-stopped", "-v", f"{self.name}:/data", *(f"--label={key}={value}" for key, value in labels.items()),
                      image=self.image, command=("database", "mariadb", "/data", "--innodb-log-file-size=96M"))
        self.fleet.until(lambda: self.sql("select 1"), "the database")

    def sql(self, text):
        return self.host.docker("exec", self.name, "mariadb", "-S", "/tmp/mariadb.sock", "-Ne", text, "mysql")

    def grow_to(self, mb):
        while self.count < mb * 250:
            self.sql(f"insert into orders select seq, 0, repeat(random_bytes(1000), 3) from seq_{self.count + 1}_to_{self.count + _AT_ONCE}")
            self.count += _AT_ONCE

    def start_writing(self):
        """Until its container stops."""
        self.host.docker("exec", "-d", self.name, "sh", "-c", _WRITE % self.count)

    def longest_gap(self, since):
        """The most seconds between two transactions after a second since the epoch."""
        return float(self.sql(f"select max(gap) from (select at - lag(at) over (order by at) gap from ticks where at > {since}) t"))
