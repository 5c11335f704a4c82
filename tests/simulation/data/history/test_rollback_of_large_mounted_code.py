# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An application mounts its code read-only, as PHP and Node projects do. "git pull" and a deployment bring a bad version.

If "ringfleet rollback" ends with status 0, the former code must run, whatever the size of the folder. It must not undo an earlier deployment instead.
"""
import io

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cli.main import main
from simulator.fixtures.command_line import connect
from simulator.fixtures.history import CONTAINER, deploy, fleet_with_history, new_fleet, running

CODE, BINDS = "/srv/shop/app/index.php", ["shop_db:/var/lib/db", "/srv/shop/app:/app:ro"]
SIZES = pytest.mark.parametrize("size", [1 << 10, 5 << 20], ids=["control: 1 KiB of libraries", "5 MiB of libraries"])


def shop(size):
    fleet = new_fleet(prefetch_s=60, settle_s=5)
    fleet["h1"].host_files.edit(CODE, "good code")
    fleet["h1"].host_files.edit("/srv/shop/app/vendor/library.php", "x" * size)
    fleet_with_history(fleet=fleet, Binds=BINDS)
    fleet.run(70)
    return fleet


def rollback(monkeypatch, host, *options):
    """(its exit status, its output)."""
    out = io.StringIO()
    connect(monkeypatch, host)
    return main(["rollback", "shop", "--yes", *options], out, out), out.getvalue()


@SIZES
@pytest.mark.parametrize("options", [(), ("--with-data",)], ids=["alone", "with data"])
def test_the_former_code_runs(monkeypatch, size, options):
    fleet = shop(size)
    host = fleet["h1"]
    host.host_files.edit(CODE, "bad code")
    deploy(host, "db:2", Binds=BINDS)
    fleet.run(130)
    code, output = rollback(monkeypatch, host, *options)
    assert code == 0 or size > 1 << 20, output
    assert code != 0 or host.host_files.content[CODE] == "good code", output


@SIZES
def test_no_earlier_deployment_is_undone(monkeypatch, size):
    fleet = shop(size)
    host = fleet["h1"]
    deploy(host, "db:2", Binds=BINDS)
    fleet.run(130)
    host.host_files.edit(CODE, "bad code")
    deploy(host, "db:2", Binds=BINDS)
    fleet.run(130)
    code, output = rollback(monkeypatch, host)
    assert code == 0 or size > 1 << 20, output
    assert code != 0 or (running(host)[CONTAINER], host.host_files.content[CODE]) == ("db:2", "good code"), output
