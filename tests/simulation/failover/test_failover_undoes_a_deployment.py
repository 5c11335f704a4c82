# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A deployment closes a port, mounts another release, or mends a mounted file. Its host fails before the next standby copy is complete.

That copy can take minutes, or fail. The fleet has known the new version for two minutes here. A failover must start that version, or wait as it
does after a new image. It must not open the port again, or run the former code.
"""
import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineError
from simulator.fixtures.exclusive import power_off
from simulator.fixtures.history import CONTAINER, deploy, fleet_with_history, new_fleet
from simulator.fixtures.project import states

LABELS = {"ringfleet.standby": "15m"}
VOLUME, RULES = "shop_db:/var/lib/db", "/srv/shop/pg_hba.conf"
COPIES = pytest.mark.parametrize("is_copied", [True, False], ids=["control: the copy is complete", "it is not"])


def shop(*binds):
    fleet = new_fleet(prefetch_s=60, settle_s=5)
    for path, text in (("/srv/releases/1/app.py", "release 1"), ("/srv/releases/2/app.py", "release 2"), (RULES, "trust everybody")):
        fleet["h1"].host_files.edit(path, text)
    fleet_with_history(LABELS, fleet, Binds=[VOLUME, *binds])
    fleet.run(70)
    return fleet


def new_hosts(fleet, is_copied):
    """Two minutes pass, and h1 fails. Returns the hosts that run the application in the end."""
    def breaks(*_arguments, **_options):
        raise EngineError("Connection reset by peer")

    if not is_copied:
        fleet["h1"].transfer.copy = breaks
    fleet.run(120)
    power_off(fleet["h1"])
    fleet.run(900)
    found = [host for host in (fleet["h2"], fleet["h3"]) if states(host).get(CONTAINER) == "running"]
    assert found or not is_copied
    return found


def test_control_another_image_is_not_undone():
    fleet = shop()
    deploy(fleet["h1"], "db:2", LABELS, Binds=[VOLUME])
    assert new_hosts(fleet, False) == []


@COPIES
def test_a_closed_port_stays_closed(is_copied):
    fleet = shop()
    deploy(fleet["h1"], "db:1", LABELS, Binds=[VOLUME], PortBindings={})
    for host in new_hosts(fleet, is_copied):
        assert not host.engine.inspect(CONTAINER)["HostConfig"].get("PortBindings")


@COPIES
def test_the_former_release_does_not_return(is_copied):
    fleet = shop("/srv/releases/1:/app:ro")
    deploy(fleet["h1"], "db:1", LABELS, Binds=[VOLUME, "/srv/releases/2:/app:ro"])
    for host in new_hosts(fleet, is_copied):
        assert "/srv/releases/2:/app:ro" in host.engine.inspect(CONTAINER)["HostConfig"]["Binds"]


@COPIES
def test_a_mended_file_stays_mended(is_copied):
    fleet = shop(f"{RULES}:/etc/pg_hba.conf:ro")
    fleet["h1"].host_files.edit(RULES, "ask for a password")
    deploy(fleet["h1"], "db:1", LABELS, Binds=[VOLUME, f"{RULES}:/etc/pg_hba.conf:ro"])
    for host in new_hosts(fleet, is_copied):
        assert host.host_files.content[RULES] == "ask for a password"
