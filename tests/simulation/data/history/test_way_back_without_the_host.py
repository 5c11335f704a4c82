# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The host of an application is dead for good, and no failover can bring the application back. Other hosts have its restore points and their images.

"ringfleet restore" or "rollback" must bring it back, or name a step that does. They advise "use-copy", so after that it must run.
"""
import io

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cli.main import main
from simulator.fixtures.command_line import connect
from simulator.fixtures.exclusive import power_off
from simulator.fixtures.project import states
from simulator.fixtures.supervision import COPIES, DB, WEB, Shop


def follow_the_advice(monkeypatch, shop, *words):
    """Returns whether it runs, and what the commands have said."""
    fleet, out = shop.fleet, io.StringIO()
    power_off(shop.host)
    fleet.pace.may_rest = True
    fleet.run(300)
    connect(monkeypatch, fleet["h2"])
    for command in (words, ("use-copy", "shop"), words):
        main(list(command), out, out)
        fleet.run(100)
    return any(states(host).get(WEB) == "running" for host in fleet.hosts.values() if host.alive), out.getvalue()


@pytest.mark.parametrize("is_removed", [False, True], ids=["control: after stop", "after down"])
def test_it_was_down_when_its_host_died(monkeypatch, is_removed):
    shop = Shop(None, COPIES)
    for name in (WEB, DB):
        shop.engine.stop(name, 1)
        if is_removed:
            shop.engine.remove(name)
    shop.fleet.run(60)
    runs, said = follow_the_advice(monkeypatch, shop, "restore", "shop", "--to", "latest", "--yes")
    assert runs, said


@pytest.mark.parametrize("wait_s", [150, 45], ids=["control: its image was copied", "its image was not copied yet"])
def test_it_had_just_got_an_image_that_no_registry_has(monkeypatch, wait_s):
    shop = Shop(None, COPIES, prefetch_s=60)
    shop.fleet.run(60)
    shop.up("web:2")
    shop.fleet.run(wait_s)
    runs, said = follow_the_advice(monkeypatch, shop, "rollback", "shop", "--yes")
    assert runs, said
