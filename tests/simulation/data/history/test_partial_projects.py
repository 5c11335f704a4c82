# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compose and Watchtower remove and create one container after the other. What exists in between is neither a version nor a point."""

from __future__ import annotations

import pytest
from simulator.fixtures import ledger
from simulator.fixtures.command_line import ringfleet
from simulator.fixtures.history import COMPOSE, UPLOADS, backup, new_fleet, problems, read, running, write
from simulator.fixtures.project import up

LABELS = {"com.docker.compose.project.config_files": COMPOSE, "ringfleet.managed": "true", "ringfleet.standby": "15m"}
MOUNTS = {"db": ["shop_db:/var/lib/db"], "web": [f"{UPLOADS}:/uploads"], "job": []}
FIRST = {"shop-db-1": "db:1", "shop-web-1": "web:1", "shop-job-1": "job:1"}


def declare(host, comment):
    host.host_files.edit(COMPOSE, f"services:\n  db:\n  web:\n  job:\n# {comment}")


def create(host, number, *services):
    text = host.host_files.content[COMPOSE]
    up(host, {each: (f"{each}:{number}", "", {"Binds": MOUNTS[each]}) for each in services}, dict.fromkeys(services, LABELS))
    host.host_files.edit(COMPOSE, text)


def remove(host, seconds, *services):
    for each in services:
        host.engine.remove_running(f"shop-{each}-1")
        host.fleet.run(seconds)


@pytest.fixture
def host():
    made = new_fleet()["h1"]
    write(made, "first")
    declare(made, 1)
    create(made, 1, *MOUNTS)
    made.fleet.run(3)
    write(made, "first")
    made.fleet.run(30)
    return made


@pytest.mark.parametrize("order", [("job", "web", "db"), ("db", "web", "job")])
def test_all_services_come_back_after_a_slow_down(host, order):
    remove(host, 10, *order)
    host.engine.remove_volume("shop_db")
    ringfleet(host, "restore", "shop", "--to", "latest", "--yes")
    assert (running(host), read(host)) == (FIRST, "first")


def test_a_backup_without_the_pruned_database_is_refused(host):
    host.engine.stop("shop-db-1", 1)
    host.fleet.run(15)
    host.engine.prune()
    host.fleet.run(20)
    assert "db, which has data, is missing" in ringfleet(host, "backup", "shop", code=2)
    assert any("lacks its service db" in each for each in problems(host.fleet))


@pytest.mark.parametrize("down_s, up_s", [(2, 0.5), (0.5, 8)], ids=["compose", "watchtower"])
def test_a_rollback_undoes_all_steps_of_a_deployment(host, down_s, up_s):
    declare(host, 2)
    remove(host, down_s, "job", "web", "db")
    for service in MOUNTS:
        create(host, 2, service)
        host.fleet.run(up_s)
    ringfleet(host, "rollback", "shop", "--yes")
    assert (running(host), host.host_files.content[COMPOSE][-1]) == (FIRST, "1")


def test_a_backup_while_a_service_had_no_container_serves_the_rollback(host):
    remove(host, 10, "job")
    write(host, "orders")
    backup(host.fleet)
    remove(host, 0.5, "web", "db")
    create(host, 2, *MOUNTS)
    write(host, "destroyed")
    ringfleet(host, "rollback", "shop", "--with-data", "--yes")
    assert (running(host), read(host)) == (FIRST, "orders")


def test_a_service_that_was_stopped_for_the_backup_runs_after_the_rollback(host):
    host.engine.stop("shop-web-1", 1)
    host.fleet.run(15)
    backup(host.fleet)
    remove(host, 0.5, "web")
    create(host, 2, "web")
    host.fleet.run(10)
    ringfleet(host, "rollback", "shop", "--with-data", "--yes")
    assert running(host) == FIRST


def test_a_move_without_a_service_is_no_version(host):
    remove(host, 10, "job")
    ledger.move(host.fleet, "h2")
    assert "No former version" in ringfleet(host, "rollback", "shop", "--yes", code=2)
