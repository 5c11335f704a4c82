# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""When a version is pending, failed or good, and how far the fleet goes back."""

from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import RingfleetError
from ansible_collections.ringfleet.core.plugins.module_utils.rpc import deployment as protocol
from ansible_collections.ringfleet.core.plugins.module_utils.rpc.deployment import Service
from simulator.fixtures.deploying import START_FIRST, Command
from simulator.fixtures.exclusive import power_off
from simulator.fixtures.history import ROWS, backup, points, restore, skip
from simulator.fixtures.project import states
from simulator.fixtures.supervision import ALLOWED, BACK, COPIES, DB, WEB, Shop

ADMIN, WORKER = {"80/tcp": [{"HostIp": "", "HostPort": "9090"}]}, "shop-worker-1"


def variant(value):
    return pytest.param(value, marks=pytest.mark.extended)


def image(shop, name=WEB):
    return shop.fleet[shop.fleet.row("shop").owner].engine.inspect(name)["Config"]["Image"]


def deafen(shop, name=WEB):
    shop.host.namespaces.listening[shop.engine.inspect(name)["State"]["Pid"]] = frozenset()


def said(command):
    return command.answer["operation"]["message"]


def wait_for_turn(shop):
    shop.fleet.run_until(lambda: shop.fleet["h2"].call("compose.is_free", host="h1", name="shop", replaces=True), 200)


def started(shop, version, is_deaf=False, report="succeeded"):
    wait_for_turn(shop)
    command = Command(shop, version)
    assert command.wait_for_compose()
    shop.up(version)
    if is_deaf:
        deafen(shop)
    command.call("follow", ident=command.begun["id"], report=report)
    return command


def deploy_only(shop, service, version, config=None, labels=None, **options):
    """up -d SERVICE"""
    wait_for_turn(shop)
    command = Command(shop, "", services={"db": Service(), "web": Service(), service: Service(True, True, {}, config)})
    assert command.wait_for_compose()
    name = f"shop-{service}-1"
    if name in states(shop.host):
        shop.engine.remove_running(name)
    shop.engine.start(shop._create(name, service, version, labels or {}, **options))
    command.call("follow", ident=command.begun["id"], report="succeeded")
    return command


def migrate(shop, version):
    name = "shop-mig-1"
    if name in states(shop.host):
        shop.engine.remove(name)
    ident = shop._create(name, "mig", version, {})
    shop.engine.set_restart(ident, {"Name": "no", "MaximumRetryCount": 0})
    shop.engine.start(ident)
    box = shop.engine.boxes[ident]
    box["State"].update(Status="exited", Pid=0, ExitCode=0)
    shop.engine._emit("die", box)


class Migrating(Shop):
    def _create(self, name, service, image, labels, **options):
        if service == "web":
            if "shop-mig-1" not in states(self.host):
                migrate(self, image)
            labels = {**labels, "com.docker.compose.depends_on": "db:service_healthy:false,mig:service_completed_successfully:false"}
        return super()._create(name, service, image, labels, **options)


def begin_with_migration(shop, version):
    web = Service(True, True, {"mig": protocol.COMPLETED}, START_FIRST, True, version)
    command = Command(shop, version, services={"db": Service(True), "mig": Service(True, True), "web": web})
    assert command.wait_for(protocol.START_TWINS)
    migrate(shop, version)
    shop.host.host_files.write(ROWS, "migrated")
    command.start_twin()
    return command


def upgrade_db(shop):
    assert deploy_only(shop, "db", "db:2", None, {"ringfleet.managed": "true", **ALLOWED}, Binds=["shop_db:/var/lib/db"]).end() == "done"


def rolled_back(shop):
    restore(shop.fleet, rollback=True, with_data=True)
    return image(shop), shop.host.host_files.content[ROWS]


@pytest.mark.parametrize("has_failed", [True, variant(False)])
def test_a_stopped_side_service_does_not_keep_later_versions_from_being_good(has_failed):
    shop = Shop(labels=ALLOWED)
    command = deploy_only(shop, "worker", "broken:1" if has_failed else "worker:1", {"monitor": "30s"}, PortBindings=ADMIN)
    shop.fleet.run(10)
    if has_failed:
        command.end()
    shop.engine.stop(WORKER, 1)
    command.end()
    upgrade_db(shop)
    assert started(shop, "web:2").end() == "done"
    shop.host.host_files.write(ROWS, "orders")
    skip(shop.fleet, 600)
    assert started(shop, "crashing:3").end() == "failed"
    assert (image(shop), image(shop, DB)) == ("web:2", "db:2")
    shop.fleet.run(10)
    assert rolled_back(shop) == ("web:2", "orders")


def test_a_service_that_has_passed_meanwhile_does_not_go_back():
    shop = Shop({**BACK, "monitor": "120s"}, labels=ALLOWED)
    started(shop, "web:2")
    upgrade_db(shop)
    shop.fleet.run(15)
    shop.engine.hang(WEB)
    assert "would also undo another deployment, of db" in shop.result().message
    assert image(shop, DB) == "db:2"


def test_old_code_beside_a_new_migration_is_no_good_version():
    shop = Migrating(START_FIRST, labels=COPIES)
    for version in ("broken:2", "broken:3"):
        assert not begin_with_migration(shop, version).wait_for(protocol.RUN_COMPOSE, protocol.TWINS_STARTED)
        shop.fleet.run(20)
        assert "deployment-failed" in shop.problems()
    plan = shop.fleet["h3"].call("history.plan", name="shop", to="", rollback=True, with_data=True, in_place=True)
    assert "broken" not in str(plan["point"])


def test_an_interruption_after_the_migration_is_a_problem_until_the_next_deployment():
    shop = Migrating(START_FIRST, labels=COPIES)
    command = begin_with_migration(shop, "web:2")
    assert command.end("interrupted") == "failed" and "completed" not in said(command)
    skip(shop.fleet, 3700)
    assert "may have changed the data" in shop.problems()["deployment-failed"]
    assert (Command(shop, "web:2").run(), shop.problems()) == ("done", {})


@pytest.mark.parametrize("labels", [ALLOWED, variant(COPIES)], ids=["goes back", "stays"])
def test_a_rollback_skips_a_version_that_was_replaced_during_its_watch(labels):
    shop = Shop({**BACK, "monitor": "120s"}, labels=labels)
    started(shop, "web:2")
    shop.fleet.run(25)
    shop.host.host_files.write(ROWS, "ruined")
    assert started(shop, "crashing:3").end() == "failed"
    shop.fleet.run(10)
    assert rolled_back(shop) == ("web:1", "first")


@pytest.mark.parametrize("config", [BACK, variant(START_FIRST)], ids=["stop-first", "start-first"])
def test_a_rollback_is_refused_until_compose_has_ended(config):
    shop = Shop({**config, "monitor": "60s"}, labels=ALLOWED)
    assert Command(shop, "web:2").run() == "done"
    shop.fleet.run(70)
    command = Command(shop, "web:3")
    assert command.wait_for_compose()
    with pytest.raises(RingfleetError, match="A deployment of shop is under way"):
        rolled_back(shop)
    shop.up("web:3")
    command.call("follow", ident=command.begun["id"], report="succeeded")
    shop.fleet.run(3)
    shop.fleet.run_until(lambda: not any(shop.host.call("history.awaited", name="shop").values()))
    shop.host.call("lock.take", name="shop", by="ada", reason="work", for_s=90)
    with pytest.raises(RingfleetError, match="locked by ada"):
        rolled_back(shop)
    shop.host.call("lock.release", name="shop", by="ada")
    shop.host.call("lock.take", name="shop", by="command", reason="up", for_s=90, is_shared=True)
    assert rolled_back(shop) == ("web:2", "first")
    command.end()
    assert (shop.problems(), image(shop)) == ({}, "web:2")


def test_a_deployment_that_the_fleet_completes_is_watched():
    shop = Shop(labels=COPIES, has_check=False)
    assert started(shop, "web:2", True, "interrupted").end() == "failed"
    shop.result()
    assert "did not accept connections" in shop.problems()["deployment-failed"]


def test_the_watch_goes_on_after_a_stop_and_a_start():
    shop = Shop(has_check=False)
    shop.up("web:2")
    shop.fleet.run(10)
    shop.engine.stop(WEB, 1)
    shop.fleet.run(5)
    shop.engine.start(WEB)
    deafen(shop)
    assert "web:1 runs again" in shop.result().message


def test_a_stop_is_no_recovery():
    shop = Shop(labels=ALLOWED)
    command = deploy_only(shop, "worker", "worker:2", {"monitor": "60s"})
    shop.fleet.run(15)
    shop.engine.hang(WORKER, 100)
    assert command.end() == "failed"
    shop.engine.stop(WORKER, 1)
    shop.fleet.run(20)
    assert "deployment-failed" in shop.problems()


def restore_the_same(shop):
    backup(shop.fleet)
    restore(shop.fleet, to=points(shop.fleet)[0]["id"])
    deafen(shop)


def lose_the_record(shop):
    shop.host.host_files.write_record("deployments", {})
    shop.host.boot()


def start_db(shop, version):
    shop.engine.start(shop._create(DB, "db", version, {"ringfleet.managed": "true", **COPIES}, Binds=["shop_db:/var/lib/db"]))


def down_and_up(shop):
    shop.engine.remove_running(WEB)
    shop.engine.remove_running(DB)
    shop.fleet.run(60)
    start_db(shop, "db:1")
    shop.up("web:2")
    deafen(shop)


@pytest.mark.parametrize("event", [restore_the_same, lose_the_record, down_and_up])
def test_a_failed_version_stays_a_problem(event):
    shop = Shop(labels=COPIES, has_check=False)
    assert started(shop, "web:2", True).end() == "failed"
    shop.fleet.run(10)
    event(shop)
    shop.fleet.run(70)
    assert image(shop) == "web:2" and "deployment-failed" in shop.problems()


def test_going_back_does_not_run_the_former_migration():
    shop = Migrating()
    migrate(shop, "mig:2")
    shop.up("crashing:2")
    assert "web:1 runs again" in shop.result().message
    assert (image(shop, "shop-mig-1"), states(shop.host)["shop-mig-1"]) == ("web:1", "created")


@pytest.mark.parametrize("side", ["mig", "worker"])
def test_without_update_config_a_finished_or_stopped_service_spoils_no_version(side):
    shop = Shop(None, labels=COPIES)
    command = Command(shop, "web:2", services={"db": Service(True), "web": Service(True, True), side: Service(True, True)})
    assert command.wait_for_compose()
    shop.up("web:2")
    if side == "mig":
        migrate(shop, "init:1")
    else:
        shop.engine.start(shop._create(WORKER, side, "broken:1", {}))
    shop.fleet.run(15)
    command.end("failed")
    if side == "worker":
        shop.engine.stop(WORKER, 1)
    shop.host.host_files.write(ROWS, "orders")
    shop.fleet.run(90)
    assert ("deployment-failed" in shop.problems()) == (side == "worker")
    shop.up("broken:3")
    shop.fleet.run(20)
    assert rolled_back(shop) == ("web:2", "orders")


@pytest.mark.parametrize("deploy", [started, variant(Shop.up)])
def test_copies_go_on_during_a_long_watch(deploy):
    shop = Shop({**BACK, "monitor": "30m"}, labels=COPIES)
    deploy(shop, "web:2")
    shop.host.host_files.write(ROWS, "orders")
    shop.fleet.run(150)
    power_off(shop.host)
    shop.fleet.run_until(lambda: shop.fleet.row("shop").owner != "h1" and not shop.fleet.row("shop").move, 200)
    assert (image(shop), shop.fleet[shop.fleet.row("shop").owner].host_files.content[ROWS]) == ("web:2", "orders")


def test_a_restart_of_old_code_beside_a_new_migration_is_no_recovery():
    shop = Migrating(START_FIRST, labels=COPIES)
    assert not begin_with_migration(shop, "broken:2").wait_for(protocol.RUN_COMPOSE, protocol.TWINS_STARTED)
    wait_for_turn(shop)
    command = Command(shop, "", services={"db": Service(), "web": Service(True, True, {}, BACK)})
    assert command.wait_for_compose()
    shop.engine.restart(WEB, 1)
    command.end()
    assert "deployment-failed" in shop.problems()


def test_watchtower_excuses_no_failed_service_that_runs():
    shop = Shop(labels=COPIES, has_check=False)
    assert started(shop, "web:2", True).end() == "failed"
    shop.host.host_files.write(ROWS, "ruined")
    shop.engine.remove_running(DB)
    start_db(shop, "db:2")
    shop.fleet.run(90)
    started(shop, "crashing:3").end()
    assert rolled_back(shop) == ("web:1", "first")
