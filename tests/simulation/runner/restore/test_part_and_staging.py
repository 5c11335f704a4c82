# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""``restore --only``, and the copies of ``restore --as``."""

from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import HistoryError
from simulator.fixtures.command_line import ringfleet
from simulator.fixtures.history import ROWS, backup, restore, running, skip
from simulator.fixtures.project import states
from simulator.fixtures.supervision import COPIES, DB, WEB, Shop

PHOTO = "/var/lib/docker/volumes/shop_uploads/_data/photo"


def with_point(volume="shop_uploads"):
    shop = Shop(labels=COPIES, mounts=[{"Type": "volume", "Source": volume, "Target": "/uploads"}])
    shop.host.host_files.write(PHOTO, "first")
    shop.point = backup(shop.fleet)["id"]
    for path in (ROWS, PHOTO):
        shop.host.host_files.write(path, "second")
    return shop


def restore_only(shop, service, **options):
    params = {"name": "shop", "only": [service], **options}
    shop.fleet["h3"].call("history.plan", to=shop.point, **params)
    ident = shop.fleet["h3"].call("history.restore", point=shop.point, host="h1", **params)["id"]
    shop.result()
    return shop.host.watcher.operations.get(ident)


def data(shop):
    return [shop.host.host_files.content[each] for each in (ROWS, PHOTO)]


@pytest.mark.parametrize(("service", "other", "expected"), [("db", WEB, ["first", "second"]), ("web", DB, ["second", "first"])])
def test_only_the_named_data_goes_back_and_a_failover_has_it(service, other, expected):
    shop = with_point()
    started = shop.engine.inspect(other)["State"]["StartedAt"]
    assert (restore_only(shop, service).outcome, data(shop), shop.engine.inspect(other)["State"]["StartedAt"]) == ("done", expected, started)
    assert list(shop.host.host_files.content.values()).count("second") >= 2
    shop.fleet.run(90)
    assert shop.problems() == {}
    shop.host.alive = shop.host.up = False
    shop.fleet.run_until(lambda: shop.fleet.row("shop").owner != "h1" and not shop.fleet.row("shop").move, 400)
    shop.host = shop.fleet[shop.fleet.row("shop").owner]
    assert data(shop) == expected


def test_data_from_before_the_version_needs_force_and_keeps_the_version():
    shop = with_point()
    shop.up("web:2")
    shop.fleet.run(60)
    with pytest.raises(HistoryError, match="from before the present version"):
        restore_only(shop, "db")
    assert (restore_only(shop, "db", insists=True).outcome, data(shop), running(shop.host)) == ("done", ["first", "second"], {DB: "db:1", WEB: "web:2"})


def test_a_shared_volume_needs_force_and_then_all_its_users_get_it():
    shop = with_point("shop_db")
    with pytest.raises(HistoryError, match="web also uses volume shop_db"):
        restore_only(shop, "db")
    before = shop.engine.inspect(WEB)["Id"]
    assert (restore_only(shop, "db", insists=True).outcome, data(shop)[0], shop.engine.inspect(WEB)["Id"] != before) == ("done", "first", True)


def test_a_version_that_plain_compose_has_just_deployed_stays():
    shop = with_point()
    shop.up("web:2")
    assert (restore_only(shop, "web").outcome, data(shop), running(shop.host)[WEB]) == ("failed", ["second"] * 2, "web:2")


@pytest.mark.parametrize("number", range(3, 36, 8))
def test_a_killed_watcher_completes_or_undoes_it(number):
    shop = with_point()
    host = shop.host
    for name in ("rename", "write_record"):
        real = getattr(host.host_files, name)
        setattr(host.host_files, name, lambda *given, real=real: host.fuse.guard("rename", lambda: real(*given)))
    host.fuse.at = (len(host.fuse.calls) + number, "after")
    restore_only(shop, "web")
    host.fuse.at = None
    shop.fleet.run(40)
    assert data(shop) in (["second"] * 2, ["second", "first"]) and list(host.host_files.content.values()).count("second") >= 2
    assert (running(host), shop.problems()) == ({DB: "db:1", WEB: "web:1"}, {})


def test_the_point_of_a_part_is_not_taken_for_the_latest():
    shop = with_point()
    newer = backup(shop.fleet)["id"]
    shop.fleet["h3"].call("history.restore", name="shop", point=shop.point, host="h1", only=["web"])
    shop.fleet.run_until(lambda: not shop.host.watcher.operations.holder("shop"))
    shop.host.alive = shop.host.up = False
    shop.fleet.run(60)
    with pytest.raises(HistoryError, match=f"a part of it was restored from point {shop.point}"):
        shop.fleet["h3"].call("history.plan", name="shop", to="latest")
    assert shop.fleet["h3"].call("history.plan", name="shop", to=newer)["point"]["id"] == newer


def test_an_unhealthy_part_is_undone():
    shop = with_point()
    old, on_start = shop.engine.inspect(WEB)["Id"], shop.engine.on_start

    def spoil(box):
        on_start(box)
        if box["Name"] == f"/{WEB}" and box["Id"] != old:
            box["Config"]["Healthcheck"]["Test"] = ["CMD", "false"]

    shop.engine.on_start = spoil
    assert (restore_only(shop, "web").outcome, data(shop), states(shop.host)) == ("failed", ["second"] * 2, {DB: "running", WEB: "running"})
    shop.fleet.run(70)
    assert shop.problems() == {}


def test_the_files_inside_a_replaced_container_stay():
    def with_layer(box):
        box["GraphDriver"] = {"Name": "overlay2", "Data": {"UpperDir": f"/var/lib/docker/overlay2/{box['Id'][:12]}/diff"}}
        return box["Id"]

    def key():
        return shop.engine.inspect(DB)["GraphDriver"]["Data"]["UpperDir"] + "/etc/key"

    shop = with_point()
    make, shop.engine._make = shop.engine._make, lambda *given, **more: with_layer(shop.engine.boxes[make(*given, **more)])
    with_layer(shop.engine.boxes[shop.engine.inspect(DB)["Id"]])
    shop.host.host_files.write(before := key(), "of its first start")
    assert (restore_only(shop, "db").outcome, key() != before, shop.host.host_files.content.get(key())) == ("done", True, "of its first start")


def listed(shop):
    return [(each["name"], each["host"]) for each in shop.fleet["h3"].call("staging.info")["copies"]]


def test_a_copy_is_known_on_all_hosts_until_its_time_is_over():
    shop = with_point()
    restore(shop.fleet, asked="h2", copy="stage", for_s=3600)
    assert (listed(shop), shop.host.call("compose.place", name="stage")["host"], shop.host.call("workload.logs", name="stage")["host"]) == (
        [("stage", "h2")], "h2", "h2")
    with pytest.raises(HistoryError, match="in use"):
        restore(shop.fleet, asked="h3", copy="stage")
    shop.fleet["h2"].boot()
    skip(shop.fleet, 3000)
    assert len(states(shop.fleet["h2"])) == 2
    skip(shop.fleet, 600)
    assert (listed(shop), states(shop.fleet["h2"]), [each for each in shop.fleet["h2"].host_files.content if "as stage" in each]) == ([], {}, [])


def test_the_commands_know_a_copy_and_it_goes_before_its_application():
    shop = with_point()
    host = shop.fleet["h3"]
    ringfleet(shop.fleet["h2"], "restore", "shop", "--as", "stage")
    assert ["stage", "h2", "copy", "of", "shop"] in [line.split() for line in ringfleet(host, "ps").splitlines()]
    ringfleet(host, "logs", "stage")
    assert "has the copy stage" in ringfleet(host, "destroy", "shop", "--confirm", "shop", code=2)
    assert "stage is destroyed" in ringfleet(host, "destroy", "stage", "--confirm", "stage")
    assert (listed(shop), states(shop.fleet["h2"]), len(running(shop.host))) == ([], {}, 2)


def test_the_end_of_a_copy_spares_a_real_project_that_has_got_its_name():
    shop = with_point()
    restore(shop.fleet, asked="h1", copy="stage", for_s=60)
    shop.engine.run("stage-real-1", "db:1", {"com.docker.compose.project": "stage", "com.docker.compose.service": "real"})
    shop.fleet.run(100)
    assert (listed(shop), set(states(shop.host))) == ([], {DB, WEB, "stage-real-1"})
