# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The fleet of a story: the project shop on any host, and what its containers do to the data. Imports nothing of the product."""

from __future__ import annotations

import copy
import json
from dataclasses import dataclass

from simulator import fake_replay
from simulator.fake_guard import exit_process
from simulator.fake_postgres import FakePostgres
from simulator.fixtures.history import COMPOSE
from simulator.fixtures.project import states
from simulator.fixtures.streaming import PGDATA
from simulator.fixtures.supervision import DB, WEB, Shop

VOLUME, MIGRATED = "/var/lib/docker/volumes/shop_db/_data", "migrated to "
JOB = "shop-import-1"
_HASH = "com.docker.compose.config-hash"


@dataclass(frozen=True)
class Version:
    """Each ``number`` migrates the database when it starts. A bad one crashes after that."""

    number: int
    is_bad: bool = False
    is_open: bool = True

    @property
    def image(self):
        return f"{'crashing' if self.is_bad else 'web'}:{self.number}"

    def __str__(self):
        return self.image + " without its port" * (not self.is_open)


def version_of(config):
    """The Version of a container, by its inspection or its creation request."""
    name, _colon, number = config["Labels"][_HASH].split()[0].partition(":")
    return Version(int(number), name == "crashing", "without" not in config["Labels"][_HASH])


def database(host):
    return FakePostgres(host, VOLUME)


def schema_of(rows):
    """The last version that has migrated these rows."""
    return max((int(each.removeprefix(MIGRATED)) for each in rows if each.startswith(MIGRATED)), default=1)


class Site(Shop):
    """``starts``: (host, inspection) of the containers of web and its twins that have started since the caller has cleared it.

    With ``has_job``, a container has loaded a dump and ended. Its starts are in ``starts`` too.
    """

    def __init__(self, update_config, labels, has_job):
        self.starts, self.version, self.has_job, self._labels = [], Version(1), has_job, labels
        super().__init__(update_config, labels, prefetch_s=60, settle_s=5, standby_delay_s=20)

    def on(self, host, version):
        """The same project for a person who deploys a Version on a host."""
        other = copy.copy(self)
        other.host, other.engine, other.version = host, host.engine, version
        return other

    def _create(self, name, service, image, labels, **options):
        if service == "import":
            ident = super()._create(name, service, image, labels)
            self.engine.set_restart(ident, {"Name": "no", "MaximumRetryCount": 0})
            return ident
        if service != "db":
            options["PortBindings"] = options.get("PortBindings", {}) if self.version.is_open else {}
            return super()._create(name, service, image, {**labels, _HASH: str(self.version)}, **options)
        for host in self.fleet.hosts.values():
            host.engine.on_start = lambda box, host=host: self._started(host, box)
        ident = super()._create(name, service, image, labels, Binds=["shop_db:" + PGDATA])
        self.engine.boxes[ident]["Config"]["Env"].append("PGDATA=" + PGDATA)
        return ident

    def up(self, image, steps=5):
        super().up(image, steps)
        if self.has_job:
            self.engine.start(job := self._create(JOB, "import", "tools:1", {}))
            self.fleet.run(3)
            exit_process(self.engine, job, 0)

    def create_db(self):
        return self._create(DB, "db", "db:1", {"ringfleet.managed": "true", **self._labels})

    def _started(self, host, box):
        service = box["Config"]["Labels"].get("com.docker.compose.service")
        if box["Name"] == "/" + DB:
            database(host).start()
        elif service in ("web", "twin", "import"):
            self.starts.append((host, box))
        else:
            fake_replay.run(host, box)

    def edit(self, image):
        deploy = {"update_config": self.update_config} if self.update_config else {}
        services = {"db": {}, "web": {"image": str(self.version), "deploy": deploy}, **({"import": {"restart": "no"}} if self.has_job else {})}
        self.host.host_files.edit(COMPOSE, json.dumps({"services": services}))

    def serving(self):
        """{host: the Version of web} of the living hosts on which the database runs."""
        return {host: version_of(host.engine.inspect(WEB)["Config"]) for host in self.fleet.hosts.values()
                if host.alive and states(host).get(DB) in ("running", "paused") and WEB in states(host)}
