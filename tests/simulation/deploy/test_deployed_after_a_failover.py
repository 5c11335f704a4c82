# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A person runs "ringfleet compose up -d" on the application's host, whose network is away for a quarter of a minute. The application fails over meanwhile.

The fleet then keeps the former version on the other host, and stops the new one. So the command must not report success.
"""
import pytest
from simulator.fixtures.deploying import Command
from simulator.fixtures.exclusive import cut_off, reconnect
from simulator.fixtures.project import states
from simulator.fixtures.supervision import WEB, Shop


class LocalCommand(Command):
    def call(self, method, **params):
        return self.shop.host.call(f"compose.{method}", host="h1", **params)


@pytest.mark.parametrize("away_s", [2, 15], ids=["control: no failover", "it fails over"])
def test_success_means_that_the_new_version_runs(away_s):
    shop = Shop(None)
    fleet, command = shop.fleet, LocalCommand(shop, "web:2")
    assert command.wait_for_compose()
    cut_off(shop.host)
    shop.host.gossips = False
    for _second in range(away_s):
        fleet.run(1)
        command.call("follow", ident=command.begun["id"])
    shop.up("web:2")
    command.call("follow", ident=command.begun["id"], report="succeeded")
    fleet.run(1)
    reconnect(shop.host)
    shop.host.gossips = True
    outcome = command.end()
    fleet.run(90)
    running = [host.engine.inspect(WEB)["Config"]["Image"] for host in fleet.hosts.values() if states(host).get(WEB) == "running"]
    assert outcome != "done" or running == ["web:2"], (command.answer["operation"]["message"], fleet["h2"].call("fleet.status")["headline"])
