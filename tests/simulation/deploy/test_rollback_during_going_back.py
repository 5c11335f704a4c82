# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""After "docker compose up -d", a person sees the new version crash and types "ringfleet rollback shop". While they read its question, the fleet begins to
go back by itself. Then they answer yes.

The rollback may wait or be refused. In the end the former version must run with its restart policy, and nothing of the bad one must be left.
"""
import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import RingfleetError
from ansible_collections.ringfleet.core.plugins.module_utils.rpc import client, history
from simulator.fixtures.command_line import connect
from simulator.fixtures.exclusive import power_off, power_on
from simulator.fixtures.project import states
from simulator.fixtures.supervision import DB, WEB, Shop
from simulator.fleet import StrictLog


@pytest.mark.parametrize("step", ["watching the new version of web", "waiting until it is healthy"], ids=["control: before it goes back", "while it goes back"])
def test_the_former_version_survives_the_next_reboot(monkeypatch, step):
    # As the real watcher, go on after an internal error.
    monkeypatch.setattr(StrictLog, "error", lambda *_arguments, **_options: None)
    shop = Shop()
    fleet, shop.engine.health_s = shop.fleet, 4
    shop.up("crashing:2")
    fleet.run(2)
    connect(monkeypatch, fleet["h2"])
    plan = history.plan(client.Client("socket"), "shop", to="", rollback=True)
    fleet.run_until(lambda: shop.host.watcher.operations.all()[-1].step == step)
    try:
        said = history.restore(client.Client("socket"), plan)["message"]
    except RingfleetError as exc:
        said = str(exc)
    fleet.run(90)
    headline = fleet["h2"].call("fleet.status")["headline"]
    shop.host.call("maintenance.start", for_s=300)
    power_off(shop.host)
    fleet.run(20)
    power_on(shop.host)
    fleet.run(120)
    assert states(shop.host) == {DB: "running", WEB: "running"}, (said, headline)
    assert "internal error" not in said
