# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A Compose project with a database and uploaded files."""

from __future__ import annotations

import json

from lab import databases

DROP = {"postgres": ["psql", "-h", "/tmp", "-U", "postgres", "-c"], "sqlite": ["sqlite3", "/data/entries.db"]}


class Shop:
    """``rows``: those that it should have. Each has a file too."""

    def __init__(self, fleet, kind):
        self.fleet, self.kind, self.name, self.rows = fleet, kind, f"shop-{kind}", []
        self.folder, self.container = f"/srv/{self.name}", f"{self.name}-db-1"

    @property
    def host(self):
        owner = self.fleet.row(self.name)["owner"]
        return next(each for each in self.fleet.hosts if each.name == owner)

    def deploy(self, host, image=databases.NAME, version="1"):
        check = ["CMD", "/usr/lib/postgresql/15/bin/pg_isready", "-h", "/tmp"] if self.kind == "postgres" else ["CMD", "test", "-e", "/data/entries.db"]
        service = {"image": image, "command": ["database", self.kind, "/data"], "environment": {"VERSION": "${VERSION}"},
                   "volumes": ["db:/data", "files:/files", "./shop.conf:/shop.conf:ro"] if self.kind == "postgres" else ["./data:/data", "/files"],
                   "ports": [f"{8470 + len(self.kind)}:5432"], "stop_signal": "SIGINT" if self.kind == "postgres" else "SIGTERM",
                   "healthcheck": {"test": check, "interval": "2s", "retries": 30},
                   "labels": {"ringfleet.managed": "true", "ringfleet.standby": "15m", "traefik.http.routers.shop.rule": "Host(`shop`)"}}
        project = {"services": {"db": service}, "volumes": {"db": {}, "files": {}}}
        host.sh("sh", "-ec", f"mkdir -p {self.folder}; cd {self.folder}; cat > compose.yaml; echo VERSION={version} > .env; echo set > shop.conf;"
                "docker compose up -d --wait", text=json.dumps(project))
        self.fleet.wait_for_adoption(self.name)

    def wait_for_copies(self):
        self.fleet.until(lambda: [each["usable"] for each in self.fleet[1].call("standby.info")["copies"] if each["name"] == self.name].count(True) == 2,
                         "two copies", 240)

    def points(self):
        return [each for found in self.fleet[1].call("history.info", name=self.name)["applications"] for each in found["points"]]

    def write(self):
        number = max(self.rows, default=0) + 1
        self.host.docker("exec", self.container, "sh", "-c", f"database {self.kind} write {number} && echo > /files/{number}")
        self.rows.append(number)

    def destroy(self):
        self.host.docker("exec", self.container, *DROP[self.kind], "drop table entries")
        self.host.docker("exec", self.container, "sh", "-c", "rm /files/*")

    def assert_complete(self, host=None, container=""):
        def found():
            return [sorted(map(int, (host or self.host).docker("exec", container or self.container, *words).split()))
                    for words in (("database", self.kind, "read"), ("ls", "/files"))]

        assert self.fleet.until(found, "its rows", 60) == [self.rows] * 2

    def run(self, host, command, *words, status=0):
        """The output of a command of ringfleet for this application."""
        output = host.sh("sh", "-c", 'ringfleet "$@" 2>&1; echo "exit $?"', "-", command, self.name, *words)
        assert output.endswith(f"exit {status}\n"), output
        return output

    def backup(self):
        """Write a row, and make a point. Returns its id."""
        self.write()
        return json.loads(self.fleet[3].sh("ringfleet", "--json", "backup", self.name))["id"]
