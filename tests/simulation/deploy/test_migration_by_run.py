# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A pipeline migrates with "compose run" and the next version, and then deploys that version."""

from __future__ import annotations

from typing import Any

import pytest
from simulator.fake_images import image_of
from simulator.fixtures import ledger
from simulator.fixtures.command_line import ringfleet
from simulator.fixtures.deploying import Command
from simulator.fixtures.history import ROWS, points, skip
from simulator.fixtures.supervision import DB, Shop

BEFORE, AFTER = "orders with addresses", "orders only"
LATER, EARLIER = "has other data", 'is from before a "compose run"'


def new_shop(period: str = "1m") -> Any:
    shop = Shop(None, {"ringfleet.standby": period})
    shop.fleet.run(70)
    shop.host.host_files.write(ROWS, BEFORE)
    shop.fleet.run(70)
    return shop


def run(shop: Any, rows: str, image: str, *variables: str, service: str = "web",
        lasts_s: int = 2) -> None:
    """``docker compose run --rm``."""
    own = {"project": "shop", "service": service, "oneoff": "True"}
    shop.engine.add_image(image_of(image))
    ident = shop.engine._make("shop-run", {
        "Image": image, "Env": ["A=1", *variables],
        "Labels": {f"com.docker.compose.{key}": value for key, value in own.items()},
    }, {"NetworkMode": "shop_default", "RestartPolicy": {"Name": "no"}})
    shop.engine.start(ident)
    shop.host.host_files.write(ROWS, rows)
    if lasts_s:
        shop.fleet.run(lasts_s)
    shop.engine.remove_running("shop-run")


def roll_back(shop: Any, image: str = "web:2", *variables: str) -> tuple[str, str]:
    """Deploy and undo that. Returns the data, and how the command names another point."""
    shop.variables = variables
    assert Command(shop, image).run() == "done"
    shop.fleet.run(30)
    said = ringfleet(shop.host, "rollback", "shop", "--with-data", "--yes")
    return shop.host.host_files.content[ROWS], "".join(
        each for each in (LATER, EARLIER) if each in said)


def run_points(shop: Any) -> int:
    return sum(each["why"] == "run" for each in points(shop.fleet))


@pytest.mark.parametrize(("wait_s", "result"), [(0, (BEFORE, LATER)), (4000, ("second step", ""))],
                         ids=["at once", "over an hour later"])
def test_ringfleet_compose_makes_a_copy_first(wait_s: int, result: tuple[str, str]) -> None:
    shop = new_shop("15m")
    for rows in ("first step", "second step"):
        shop.fleet["h2"].call("compose.before_run", host="h1", name="shop")
        shop.fleet.run_until(
            lambda: not any(each.is_open for each in shop.host.watcher.operations.all()))
        run(shop, rows, "web:2")
    if wait_s:
        skip(shop.fleet, wait_s)
    assert roll_back(shop) == result


@pytest.mark.parametrize("lasts_s", [2, 0], ids=["inspected", "gone at once"])
@pytest.mark.parametrize(("service", "version"), [
    ("web", ["web:2"]), ("web", ["web:1", "V=2"]), ("migrate", ["web:2"])])
def test_a_plain_run_is_the_first_step(service: str, version: list[str], lasts_s: int) -> None:
    shop = new_shop()
    run(shop, AFTER, *version, service=service, lasts_s=lasts_s)
    shop.fleet.run(200)
    assert set(ledger.copied(shop.fleet).values()) == {AFTER}
    shop.host.boot()
    shop.fleet.run(30)
    # Docker's event has the image, but not the variables.
    is_in_doubt = not lasts_s and "V=2" in version
    assert roll_back(shop, *version) == ((AFTER, EARLIER) if is_in_doubt else (BEFORE, LATER))


@pytest.mark.parametrize(("job", "lasts_s", "count"), [
    (["web:1"], 2, 0), (["web:1"], 0, 1), (["web:1", "MODE=report"], 2, 1), (["tools:1"], 2, 1)])
def test_a_nightly_job_is_no_step(job: list[str], lasts_s: int, count: int) -> None:
    shop = new_shop()
    run(shop, "with a report", *job, lasts_s=lasts_s)
    shop.fleet.run(200)
    assert (run_points(shop), *roll_back(shop)) == (count, "with a report", EARLIER * count)


def test_the_hour_counts_from_the_run_and_not_from_the_copy() -> None:
    shop = new_shop("6h")
    run(shop, "first", "tools:1")
    skip(shop.fleet, 7200)
    run(shop, AFTER, "web:2")
    assert roll_back(shop) == ("first", LATER)


def test_a_frequent_job_neither_floods_the_history_nor_hides_a_migration() -> None:
    shop = new_shop()
    for number in range(6):
        run(shop, f"report {number}", "web:1", f"JOB={number}")
        shop.fleet.run(70)
    assert run_points(shop) == 3
    run(shop, AFTER, "web:1", "V=2")
    assert roll_back(shop, "web:1", "V=2") == ("report 5", LATER)


def test_a_run_counts_before_the_first_pass_of_a_new_watcher() -> None:
    shop = new_shop()
    shop.host.boot()
    run(shop, AFTER, "web:2", lasts_s=0)
    shop.fleet.run(200)
    assert roll_back(shop) == (BEFORE, LATER)


def test_a_job_whose_event_a_new_watcher_gets_again_is_no_step() -> None:
    shop = new_shop()
    run(shop, "with a report", "web:1")
    shop.host.boot()
    shop.fleet.run(100)
    shop.host.host_files.write(ROWS, "later orders")
    shop.fleet.run(200)
    assert roll_back(shop, "web:2", "V=2")[0] == "later orders"


def test_another_service_may_be_deployed_between_the_migration_and_its_version() -> None:
    shop = new_shop()
    run(shop, AFTER, "web:2")
    shop.engine.remove_running(DB)
    labels = {"ringfleet.managed": "true", "ringfleet.standby": "1m"}
    shop.engine.start(shop._create(DB, "db", "db:2", labels, Binds=["shop_db:/var/lib/db"]))
    shop.fleet.run(170)
    assert roll_back(shop, "web:2")[0] == BEFORE


def test_a_restart_of_the_watcher_ends_the_copy_before_a_run() -> None:
    shop = new_shop("15m")
    begun = shop.fleet["h2"].call("compose.before_run", host="h1", name="shop")
    shop.host.watcher.operations.run()
    assert shop.host.watcher.operations.get(begun["id"]).is_open
    shop.host.boot()
    shop.fleet.run(30)
    assert "the watcher of h1 was restarted" in shop.host.watcher.operations.get(begun["id"]).message
