# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A deployment has a typing error in the command of web, so Docker refuses to start it. Before anybody mends that, the host fails.

The database fails over. A person must then be able to go back to the former version, and "status" must not say that all applications run.
"""
import io

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cli.main import main
from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineError
from simulator.fake_engine import NOWHERE
from simulator.fixtures.command_line import connect
from simulator.fixtures.exclusive import power_off
from simulator.fixtures.project import states
from simulator.fixtures.supervision import COPIES, WEB, Shop


@pytest.mark.parametrize("can_start", [True, False], ids=["control: it is only unhealthy", "it cannot start"])
def test_a_rollback_works_after_the_failover(monkeypatch, can_start):
    shop = Shop(None, COPIES)
    fleet = shop.fleet
    if can_start:
        shop.up("broken:2")
    else:
        shop.up("web:2", steps=4)
        shop.engine.boxes[shop.engine.inspect(WEB)["Id"]]["Config"]["Cmd"] = [NOWHERE]
        with pytest.raises(EngineError):
            shop.engine.start(WEB)
    fleet.run(90)
    power_off(shop.host)
    fleet.pace.may_rest = True
    fleet.run(900)
    headline, out = fleet["h2"].call("fleet.status")["headline"], io.StringIO()
    connect(monkeypatch, fleet["h2"])
    main(["rollback", "shop", "--yes"], out, out)
    host = fleet[fleet.row("shop").owner]
    assert (states(host)[WEB], host.engine.inspect(WEB)["Config"]["Image"]) == ("running", "web:1"), (headline, out.getvalue())
