# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An application mounts its code read-only, as PHP and Node projects do. "git pull" and a deployment bring a bad version.

The former code comes back, whatever the size of the folder. Beyond the limit, or if no repository has it, a rollback refuses.
"""
import io

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cli.main import main
from ansible_collections.ringfleet.core.plugins.module_utils.deploy.supervision.failure import ComposeEnd
from ansible_collections.ringfleet.core.plugins.module_utils.workloads import code
from simulator.fixtures.command_line import connect
from simulator.fixtures.exclusive import power_off
from simulator.fixtures.history import CONTAINER, backup, deploy, fleet_with_history, new_fleet, running, skip
from simulator.fixtures.supervision import ALLOWED, WEB, Shop

APP = "/srv/shop/app"
CODE, LIBRARY, BINDS = f"{APP}/index.php", f"{APP}/vendor/library.php", ("shop_db:/var/lib/db", f"{APP}:/app:ro")
SMALL, LARGE = 1 << 10, 5 << 20
SIZES = pytest.mark.parametrize("size", [SMALL, LARGE], ids=["control: 1 KiB of libraries", "5 MiB of libraries"])


def shop(size=LARGE, binds=BINDS, **files):
    fleet = new_fleet(prefetch_s=60, settle_s=5, standby_delay_s=10)
    pull(fleet["h1"], {CODE: "good code", LIBRARY: "x" * size, **files})
    fleet_with_history(fleet=fleet, Binds=list(binds))
    fleet.run(70)
    return fleet


def pull(host, files):
    for path, text in files.items():
        host.host_files.edit(path, text)


def deploy_bad(fleet, binds=BINDS, **files):
    pull(fleet["h1"], {CODE: "bad code", **files})
    deploy(fleet["h1"], "db:2", Binds=list(binds))
    fleet.run(130)


def run(monkeypatch, host, *words):
    """(its exit status, its output)."""
    out = io.StringIO()
    connect(monkeypatch, host)
    return main([words[0], "shop", "--yes", *words[1:]], out, out), out.getvalue()


def code_on(host):
    return {path[len(APP):]: text[:20] for path, text in host.host_files.content.items() if path.startswith(APP + "/")}


@SIZES
@pytest.mark.parametrize("options", [(), ("--with-data",)], ids=["alone", "with data"])
def test_the_former_code_runs(monkeypatch, size, options):
    fleet = shop(size, **{f"{APP}/old/deleted.php": "old"})
    host, good = fleet["h1"], code_on(fleet["h1"])
    host.host_files.delete(f"{APP}/old")
    deploy_bad(fleet, **{f"{APP}/added.php": "new", LIBRARY: "y" * size})
    status, output = run(monkeypatch, host, "rollback", *options)
    assert (status, code_on(host), "Not taken back" in output) == (0, good, False), output
    assert "bad code" in [text for path, text in host.host_files.content.items() if path.startswith("/srv/shop/.app.ringfleet-")]


@SIZES
@pytest.mark.parametrize("is_deployed", [True, False], ids=["deployed", "only pulled"])
def test_no_earlier_deployment_is_undone(monkeypatch, size, is_deployed):
    fleet = shop(size)
    host = fleet["h1"]
    deploy(host, "db:2", Binds=list(BINDS))
    fleet.run(130)
    if is_deployed:
        deploy_bad(fleet)
    else:
        pull(host, {CODE: "bad code"})
    status, output = run(monkeypatch, host, "rollback")
    assert (status, running(host)[CONTAINER], host.host_files.content[CODE]) == (0, "db:2", "good code"), output


def test_a_pull_without_a_restart_becomes_a_version(monkeypatch):
    fleet = shop()
    pull(fleet["h1"], {CODE: "better code"})
    skip(fleet, 600)
    skip(fleet, 3600)
    deploy_bad(fleet)
    status, output = run(monkeypatch, fleet["h1"], "rollback")
    assert (status, fleet["h1"].host_files.content[CODE]) == (0, "better code"), output


def test_code_that_has_outgrown_configuration_comes_back(monkeypatch):
    fleet = shop(SMALL)
    good = code_on(fleet["h1"])
    deploy_bad(fleet, **{f"{APP}/vendor/framework.php": "x" * LARGE})
    status, output = run(monkeypatch, fleet["h1"], "rollback")
    assert (status, code_on(fleet["h1"])) == (0, good), output


def test_data_keys_logs_and_the_repository_in_the_folder_stay(monkeypatch):
    binds, names = [*BINDS, f"{APP}/storage:/app/storage"], ("/storage/upload", "/tls.pem", "/tls.key", "/error.log", "/.git/HEAD")
    fleet = shop(binds=binds, **{APP + name: "-----BEGIN old" if "key" in name else "old" for name in names})
    newer = {name: "-----BEGIN new" if "key" in name else "new" for name in (*names, "/storage/second upload")}
    deploy_bad(fleet, binds, **{APP + name: text for name, text in newer.items()})
    status, output = run(monkeypatch, fleet["h1"], "rollback")
    assert (status, code_on(fleet["h1"])) == (0, {"/index.php": "good code", "/vendor/library.php": "x" * 20, **newer}), output


def test_a_restore_brings_the_code_that_ran_with_its_data(monkeypatch):
    fleet = shop()
    point = backup(fleet)["id"]
    deploy_bad(fleet)
    status, output = run(monkeypatch, fleet["h1"], "restore", "--to", point)
    assert (status, fleet["h1"].host_files.content[CODE], "Not taken back" in output) == (0, "good code", False), output


def test_a_rollback_without_the_host_does_not_keep_the_code_of_the_copy(monkeypatch):
    fleet = new_fleet(prefetch_s=60, settle_s=5)
    labels = {"ringfleet.standby.failover": "manual", "ringfleet.exclusive": "true"}
    pull(fleet["h1"], {CODE: "good code", LIBRARY: "x" * LARGE})
    fleet_with_history(labels, fleet, Binds=list(BINDS))
    good = code_on(fleet["h1"])
    fleet.run(300)
    pull(fleet["h1"], {CODE: "bad code", f"{APP}/added.php": "new"})
    deploy(fleet["h1"], "db:2", labels, Binds=list(BINDS))
    fleet.run(130)
    power_off(fleet["h1"])
    fleet.run(60)
    status, output = run(monkeypatch, fleet["h2"], "rollback")
    assert (status, code_on(fleet[fleet.row("shop").owner])) == (0, good), output


@pytest.mark.parametrize("has_changed", [False, True], ids=["control: unchanged", "changed"])
def test_beyond_the_limit_a_rollback_refuses(monkeypatch, has_changed):
    monkeypatch.setattr(code, "LARGEST", LARGE)
    fleet = shop()
    deploy_bad(fleet, **{} if has_changed else {CODE: "good code"})
    status, output = run(monkeypatch, fleet["h1"], "rollback")
    assert (bool(status), "1 GiB" in output, running(fleet["h1"])[CONTAINER]) == (has_changed, has_changed, "db:2" if has_changed else "db:1"), output


def test_the_automatic_rollback_brings_it_back_too():
    site = Shop(labels=ALLOWED, mounts=[{"Type": "bind", "Source": APP, "Target": "/app", "ReadOnly": True}])
    pull(site.host, {CODE: "good code", LIBRARY: "x" * LARGE})
    site.deploy("web:2", ComposeEnd.SUCCEEDED)
    site.fleet.run(70)
    pull(site.host, {CODE: "bad code"})
    site.deploy("broken:3", ComposeEnd.SUCCEEDED)
    assert (site.engine.inspect(WEB)["Config"]["Image"], site.host.host_files.content[CODE]) == ("web:2", "good code")


def test_beyond_the_limit_the_automatic_rollback_names_it(monkeypatch):
    """It may be a folder of films that grows every day."""
    monkeypatch.setattr(code, "LARGEST", LARGE)
    site = Shop(labels=ALLOWED, mounts=[{"Type": "bind", "Source": APP, "Target": "/app", "ReadOnly": True}])
    pull(site.host, {CODE: "a film", LIBRARY: "x" * LARGE})
    site.deploy("web:2", ComposeEnd.SUCCEEDED)
    pull(site.host, {f"{APP}/another film": "new"})
    assert f"Not taken back: {APP}." in site.deploy("broken:3", ComposeEnd.SUCCEEDED).message
    assert site.engine.inspect(WEB)["Config"]["Image"] == "web:2"


def test_a_small_folder_that_has_grown_beyond_the_limit_is_not_emptied(monkeypatch):
    monkeypatch.setattr(code, "LARGEST", LARGE)
    fleet = shop(SMALL)
    deploy_bad(fleet, **{f"{APP}/film": "x" * LARGE})
    status, output = run(monkeypatch, fleet["h1"], "rollback")
    assert (bool(status), "/film" in code_on(fleet["h1"])) == (True, True), output


def test_code_that_has_become_writable_is_data(monkeypatch):
    fleet = shop()
    deploy_bad(fleet, ["shop_db:/var/lib/db", f"{APP}:/app"])
    fleet["h1"].host_files.write(f"{APP}/upload", "new")
    _status, output = run(monkeypatch, fleet["h1"], "rollback")
    assert ("/upload" in code_on(fleet["h1"]), f"Not taken back: {APP}" in output) == (True, True), output


def test_a_volume_that_is_a_folder_in_the_code_stays(monkeypatch):
    fleet, binds = new_fleet(prefetch_s=60, settle_s=5), [*BINDS, "shop_var:/var"]
    host = fleet["h1"]
    host.engine.create_volume({"Name": "shop_var", "Driver": "local", "DriverOpts": {"type": "none", "o": "bind", "device": f"{APP}/var"}, "Labels": {}})
    pull(host, {CODE: "good code", LIBRARY: "x" * LARGE, f"{APP}/var/rows": "old" * LARGE})
    fleet_with_history(fleet=fleet, Binds=list(binds))
    fleet.run(70)
    deploy_bad(fleet, binds, **{f"{APP}/var/rows": "new" * LARGE})
    status, output = run(monkeypatch, host, "rollback")
    assert (status, host.host_files.content[CODE], code_on(host)["/var/rows"][:3]) == (0, "good code", "new"), output
