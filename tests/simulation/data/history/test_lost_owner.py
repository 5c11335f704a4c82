# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A rollback takes an application from a host that is down only where a failover could."""

import io

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cli.main import main
from simulator.fixtures import history, ledger
from simulator.fixtures.command_line import connect
from simulator.fixtures.exclusive import cut_off, power_off, power_on
from simulator.fixtures.history import new_fleet


def command(host, *words):
    out = io.StringIO()
    with pytest.MonkeyPatch.context() as patch:
        connect(patch, host)
        return main(list(words), out, out), out.getvalue()


def isolate(host):
    cut_off(host)
    host.gossips = False


@pytest.mark.parametrize("kind", ["control: lease", "manual", "NFS", "docker.sock"])
def test_rollback_does_not_double_on_a_cut_off_host(kind):
    fleet = new_fleet(prefetch_s=60, settle_s=5)
    host, options = fleet["h1"], {}
    if kind == "manual":
        options = {"labels": {"ringfleet.standby.failover": "manual"}}
    elif kind == "NFS":
        for each in fleet.hosts.values():
            each.host_files.edit("/mnt/nas/db/.keep", "")
            each.host_files.storage["/mnt/nas/db"] = "nfs4, nas:/db"
        options = {"has_data": False, "Binds": ["/mnt/nas/db:/var/lib/db"]}
    elif kind == "docker.sock":
        options = {"has_data": False, "Binds": ["/var/run/docker.sock:/var/run/docker.sock"]}
    if options.get("has_data", True):
        history.write(host, "first")
    history.deploy(host, "db:1", **options)
    fleet.run(200)
    history.deploy(host, "db:2", **options)
    fleet.run(200)
    isolate(host)
    fleet.run(120)
    before = [name for name, each in fleet.hosts.items() if ledger.runs(each)]
    result = command(fleet["h2"], "rollback", "shop", "--yes")
    fleet.run(60)
    running = [name for name, each in fleet.hosts.items() if ledger.runs(each)]
    assert (len(running), "may still run" in result[1]) == (1, kind != "control: lease"), (before, running, result)


@pytest.mark.parametrize("is_manual", [True, False])
def test_the_lost_host_returns_after_a_rollback(is_manual):
    fleet = history.fleet_with_history({"ringfleet.standby.failover": "manual"} if is_manual else None)
    fleet.run(130)
    history.deploy(fleet["h1"], "db:2", {"ringfleet.standby.failover": "manual"} if is_manual else None)
    fleet.run(130 if is_manual else 8)
    history.write(fleet["h1"], "newest")
    power_off(fleet["h1"])
    fleet.run(60)
    if is_manual:
        assert command(fleet["h2"], "rollback", "shop", "--yes")[0] == 2
        command(fleet["h2"], "use-copy", "shop")
        fleet.run(60)
    result = command(fleet["h2"], "rollback", "shop", "--yes")
    assert result[0] == 0, result
    power_on(fleet["h1"])
    fleet.run(400)
    assert [name for name, each in fleet.hosts.items() if ledger.runs(each)] == [fleet.row("shop").owner]
    assert "newest" in fleet["h1"].host_files.content.values()
