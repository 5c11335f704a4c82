# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Three hosts whose restore points also go to an S3 server."""

from __future__ import annotations

import json

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.data.history.restic import Location, Restic
from integration.fleet import Fleet
from lab import databases, hosts, inventory, restic, storage

from history.shop import Shop


@pytest.fixture(scope="session")
def offsite(tmp_path_factory):
    """(the variable ringfleet_offsite, the process of its server)."""
    hosts.up(3)
    with storage.s3(hosts.address(1).rpartition(".")[0] + ".1", tmp_path_factory.mktemp("s3")) as (repository, process):
        # Another repository creates the bucket.
        Restic(str(restic.program().parent), has_scope=False).init(Location(f"{repository}/other", "x", str(tmp_path_factory.mktemp("cache")), storage.KEYS))
        yield {"repository": f"{repository}/fleet", "environment": storage.KEYS}, process


@pytest.fixture(scope="session")
def fleet(offsite):
    names = hosts.up(3)
    inventory.write(names)
    made = Fleet(names)
    code, output = made.playbook("join", "-e", json.dumps({"ringfleet_offsite": offsite[0]}))
    assert code == 0, output
    image = databases.ensure()
    made.each(lambda host: hosts.load(host.name, image))
    yield made
    for host in made.hosts:
        host.relay.close()


@pytest.fixture(scope="session")
def shops(fleet):
    """PostgreSQL with a volume of files on h1, and SQLite in the project folder on h2."""
    made = [Shop(fleet, "postgres"), Shop(fleet, "sqlite")]
    for each, host in zip(made, fleet.hosts, strict=False):
        each.deploy(host)
    for each in made:
        each.wait_for_copies()
    return made
