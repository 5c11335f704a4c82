# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The host fails while a deployment is open, after the new version has migrated a PostgreSQL that streams its log.

Without the label ringfleet.auto_rollback, the fleet must not start the former version on migrated data. It may wait for the host, start the new version,
or start the former one with the data from before the deployment.
"""
import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.rpc.deployment import SUCCEEDED
from simulator import fake_replay
from simulator.fake_postgres import FakePostgres
from simulator.fixtures.deploying import Command
from simulator.fixtures.exclusive import power_off
from simulator.fixtures.project import states
from simulator.fixtures.streaming import PGDATA
from simulator.fixtures.supervision import DB, WEB, Shop

LABELS = {"ringfleet.standby": "15m", "ringfleet.standby.wal": "true", "ringfleet.standby.failover": "fast"}


def database(host):
    return FakePostgres(host, "/var/lib/docker/volumes/shop_db/_data")


class StreamingShop(Shop):
    def _create(self, name, service, image, labels, **options):
        if service != "db":
            return super()._create(name, service, image, labels, **options)
        for host in self.fleet.hosts.values():
            host.engine.on_start = lambda box, host=host: database(host).start() if box["Name"] == "/" + DB else fake_replay.run(host, box)
        ident = super()._create(name, service, image, labels, Binds=["shop_db:" + PGDATA])
        self.engine.boxes[ident]["Config"]["Env"].append("PGDATA=" + PGDATA)
        return ident


def deploy(shop):
    command = Command(shop, "web:2")
    assert command.wait_for_compose()
    shop.up("web:2")
    database(shop.host).commit("migration of web:2")
    return command


def after_a_failure(shop):
    """(image of web, rows) on each host that runs it."""
    power_off(shop.host)
    shop.fleet.run(90)
    return [(host.engine.inspect(WEB)["Config"]["Image"], database(host).rows())
            for host in shop.fleet.hosts.values() if host.alive and states(host).get(WEB) == "running"]


@pytest.mark.parametrize("wait_s", [90, 35], ids=["control: after the watch", "during the watch"])
def test_with_a_watch(wait_s):
    shop = StreamingShop({"monitor": "50s"}, LABELS)
    command = deploy(shop)
    command.call("follow", ident=command.begun["id"], report=SUCCEEDED)
    shop.fleet.run(wait_s)
    assert ("web:1", ["migration of web:2"]) not in after_a_failure(shop)


@pytest.mark.parametrize("is_slow", [False, True], ids=["control: it listens at once", "it does not listen yet"])
def test_fifty_seconds_after_the_command_has_succeeded(is_slow):
    shop = StreamingShop(None, LABELS)
    command = deploy(shop)
    if is_slow:
        shop.host.namespaces.listening[shop.engine.inspect(WEB)["State"]["Pid"]] = frozenset()
    assert command.end() == "done"
    shop.fleet.run(50)
    headline = shop.fleet["h2"].call("fleet.status")["headline"]
    assert ("web:1", ["migration of web:2"]) not in after_a_failure(shop), headline
