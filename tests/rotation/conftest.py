# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Three hosts that were upgraded from 3316a51, with points in an S3 server."""

from __future__ import annotations

import json

import pytest
from history.shop import Shop
from integration.fleet import Fleet
from lab import databases, hosts, inventory, storage
from life.released import unpack

from rotation.person import Operator


@pytest.fixture(scope="session")
def operator(tmp_path_factory):
    names = hosts.up(3)
    inventory.write(names)
    with storage.s3(hosts.address(1).rpartition(".")[0] + ".1", tmp_path_factory.mktemp("s3")) as (bucket, _process):
        made = Operator(Fleet(names), bucket, tmp_path_factory.mktemp("operator"))
        made.restic.init(made.place("other", "x"))
        code, output = made.fleet.playbook("join", "-e", json.dumps(made.variables), collections=unpack("3316a51", tmp_path_factory.mktemp("released") / "it"))
        assert code == 0, output
        yield made
        for host in made.fleet.hosts:
            host.relay.close()


@pytest.fixture(scope="session")
def fleet(operator):
    return operator.fleet


@pytest.fixture(scope="session")
def shop(operator, fleet):
    """An exclusive database on h1 whose point ``first`` is from the old version, and a site on h2."""
    image = databases.ensure()
    fleet.each(lambda host: hosts.load(host.name, image))
    fleet.each(lambda host: host.docker("network", "create", "front"))
    fleet[2].run("site", "-p", "8080:80", "--network", "front", "-e", "API_TOKEN=hunter2", "--label", "ringfleet.exclusive=true")
    fleet[2].run("neighbour", "--network", "front")
    made = Shop(fleet, "sqlite")
    made.deploy(fleet[1])
    made.wait_for_copies()
    made.first = made.backup()
    assert f"{made.name}: other hosts would no longer pass its database port" in operator.run("upgrade", fails=True)
    operator.run("upgrade", ringfleet_accept=made.name)
    operator.wait_until_outside(made, made.first)
    return made
