# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A Compose project with one database, and the rows that it has acknowledged."""

from __future__ import annotations

import json
import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

from integration.fleet import Fleet, Host
from lab import databases

KINDS = ("postgres", "mariadb", "redis", "sqlite", "mail")
# Those of Redis write each row to the disk before they acknowledge it.
OPTIONS = {"redis": ["--appendonly", "yes", "--appendfsync", "always"]}
# These two have their data in the project folder, as small applications do.
BOUND = ("sqlite", "mail")
# The values of the label ringfleet.standby.failover.
FAILOVER = {"postgres": "fast", "mariadb": "wait", "redis": "fast", "sqlite": "manual", "mail": "immediate"}
# The one with the label ringfleet.standby.wal.
STREAMED = "postgres"
_AS_OFFICIAL = {"PGDATA": "/data", "PATH": "/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:/usr/lib/postgresql/15/bin"}
# Each row needs a process in the container, which takes more time than the databases themselves.
_PAUSE_S = 0.5


class Lost(Exception):
    """An acknowledged row is gone."""


class Database:
    """One project, and a thread that writes to it wherever it runs.

    ``acked``: {number of a row: when it was acknowledged, in seconds since the epoch}.

    :param run: a number that no earlier run on these hosts had.
    """

    def __init__(self, fleet: Fleet, kind: str, run: int) -> None:
        self.kind = kind
        self.name = f"endure-{run}-{kind}"
        self.container = f"{self.name}-db-1"
        self.folder = "/srv/" + self.name
        self.acked: dict[int, float] = {}
        self._fleet = fleet
        self._next = 1
        # Without a lease, Docker starts the original on a host that returns.
        self.may_run_twice = False
        self._host: Host | None = None
        self._writing = threading.Lock()
        self._stopped = threading.Event()
        self._thread = threading.Thread(target=self._write_on, name=kind, daemon=True)

    def create(self, host: Host) -> None:
        """Start the project on a host."""
        volume = "./data" if self.kind in BOUND else "data"
        labels = {"ringfleet.managed": "true", "ringfleet.standby": "1m", "ringfleet.standby.failover": FAILOVER[self.kind],
                  **({"ringfleet.standby.wal": "true"} if self.kind == STREAMED else {})}
        service = {
            "image": databases.NAME, "command": ["database", self.kind, "/data", *OPTIONS.get(self.kind, [])],
            "labels": labels, "volumes": [f"{volume}:/data"],
            "environment": _AS_OFFICIAL if self.kind == STREAMED else {},
            "stop_grace_period": "30s", "restart": "unless-stopped"}
        project = {"services": {"db": service}, **({} if self.kind in BOUND else {"volumes": {"data": {}}})}
        host.sh("sh", "-c", f"mkdir -p {self.folder}/data && cat > {self.folder}/compose.yaml", text=json.dumps(project))
        self.compose(host, "up", "-d")
        self._fleet.wait_for_adoption(self.name)

    def compose(self, host: Host, *words: str, check: bool = True) -> str:
        """Run ``docker compose`` in the folder of the project."""
        return str(host.sh("docker", "compose", "--project-directory", self.folder, *words, check=check))

    def start_writing(self) -> None:
        """Write rows until ``stop``."""
        self._thread.start()

    def stop(self) -> None:
        """Stop writing."""
        self._stopped.set()
        self._thread.join(60)

    @contextmanager
    def silent(self) -> Iterator[None]:
        """Write no rows, for example while the data is replaced."""
        with self._writing:
            yield
            self._host = None

    @property
    def data(self) -> str:
        """The folder of the data on its host."""
        return f"{self.folder}/data" if self.kind in BOUND else f"/var/lib/docker/volumes/{self.name}_data/_data"

    def replace_data(self, host: Host, folder: str) -> None:
        """Put other data into the stopped database, say that it is right, and start it."""
        host.sh("sh", "-c", 'find "$1" -mindepth 1 -delete && cp -a "$0/." "$1"', folder, self.data)
        self.compose(host, "start")
        host.sh("ringfleet", "accept-data", self.name, "--yes", check=False)

    def owner(self) -> Host | None:
        """The host that the fleet names, if all is settled."""
        for host in self._fleet.hosts:
            try:
                rows = host.call("workload.info")["workloads"]
            except (AssertionError, OSError, KeyError):
                continue
            row = next((each for each in rows if each["name"] == self.name), None)
            if row is None or row["move"]:
                return None
            return next((each for each in self._fleet.hosts if each.name == row["owner"]), None)
        return None

    def rows(self, host: Host) -> set[int]:
        """The rows in the running database. :raises AssertionError: it does not answer."""
        *rows, last = host.run_in(self.container, f"database {self.kind} read && echo end").split() or [""]
        assert last == "end", f"{self.name} does not answer: {' '.join((*rows, last))[-200:]}"
        return set(map(int, rows))

    def check(self, copied_at: float | None = None) -> set[int]:
        """Compare the rows with the acknowledged ones. Returns those that only the lost host has.

        :param copied_at: after a power failure, when the data of the oldest copy was taken.
        :raises Lost: others are missing.
        """
        with self._writing:
            host = self._fleet.until(self._answers, f"{self.name} to answer", 420)
            # While a copy is made, the database is paused.
            (rows,) = self._fleet.until(lambda: (self.rows(host),), f"the rows of {self.name}")
            missing = set(self.acked) - rows
            wrong = {each for each in missing if copied_at is None or self.acked[each] < copied_at}
            if wrong:
                raise Lost(f"{self.name} on {host.name} has lost {len(wrong)} of {len(self.acked)} rows: {sorted(wrong)[:5]} ...")
            for each in missing:
                del self.acked[each]
            return missing

    def _answers(self) -> Host | None:
        host = self.owner()
        return host if host is not None and self._write(host, 0, record=False) else None

    def _write_on(self) -> None:
        while not self._stopped.is_set():
            with self._writing:
                self._host = self._host or self._running_on()
                if self._host is not None and self._write(self._host, self._next):
                    self.acked[self._next] = time.time()
                else:
                    self._host = None
                # A row that was not acknowledged may be there or not. Its number is not used again.
                self._next += 1
            self._stopped.wait(_PAUSE_S)

    def _running_on(self) -> Host | None:
        """Any host on which the container runs: a second copy would accept rows that get lost."""
        if FAILOVER[self.kind] in ("manual", "immediate") and self.may_run_twice:
            return self.owner()
        for host in self._fleet.hosts:
            found: dict[str, Any] | None = host.inspect(self.container)
            if found is not None and found["State"]["Running"]:
                return host
        return None

    def _write(self, host: Host, number: int, record: bool = True) -> bool:
        """Write a row, or only ask for them. Returns whether the database has acknowledged that."""
        command = f"database {self.kind} " + (f"write {number}" if record else "read")
        try:
            ident = host.engine("exec_create", self.container, ["sh", "-c", command])["Id"]
            host.engine("exec_start", ident)
            return bool(host.engine("exec_inspect", ident)["ExitCode"] == 0)
        except AssertionError:
            return False
