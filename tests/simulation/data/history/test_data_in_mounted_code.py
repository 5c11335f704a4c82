# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Large mounted code has data, keys and tools in and around it. A rollback takes back only the code, and a restore the data too."""

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.deploy.supervision.failure import (
    ComposeEnd,
)
from simulator.fake_guard import exit_process
from simulator.fake_images import image_of
from simulator.fixtures.exclusive import power_off
from simulator.fixtures.history import CONTAINER, backup, points, running
from simulator.fixtures.mounted_code import (
    APP,
    BINDS,
    CODE,
    HOME,
    LARGE,
    LIBRARY,
    SMALL,
    deploy_bad,
    pull,
    run,
    shop,
    text,
)
from simulator.fixtures.supervision import ALLOWED, WEB, Shop

SIZES = pytest.mark.parametrize("size", [SMALL, LARGE], ids=["control: 1 KiB of code", "5 MiB of code"])
MANUAL = {"ringfleet.standby.failover": "manual", "ringfleet.exclusive": "true"}
STORAGE, UPLOAD = f"{APP}/storage:/app/storage", f"{APP}/storage/upload"
pytestmark = pytest.mark.extended


@pytest.mark.parametrize("source", [f"{HOME}/data", "shop_files"], ids=["control: bind mount", "volume with driver_opts o=bind"])
def test_a_rollback_leaves_the_database_in_the_mounted_project_folder_alone(monkeypatch, source):
    rows, binds = f"{HOME}/data/rows", ["shop_db:/var/lib/db", f"{HOME}:/app:ro", f"{source}:/data"]
    volume = {"Name": "shop_files", "Driver": "local", "Labels": {}, "DriverOpts": {"type": "none", "o": "bind", "device": f"{HOME}/data"}}
    fleet = shop(binds=binds, files={rows: "old orders", f"{HOME}/data/table": "t" * LARGE}, before=lambda host: host.engine.create_volume(volume))
    deploy_bad(fleet, binds)
    fleet["h1"].host_files.write(rows, "new orders")
    status, _output = run(monkeypatch, fleet["h1"], "rollback")
    assert (status, text(fleet["h1"], CODE), text(fleet["h1"], rows)) == (0, "good code", "new orders")


@pytest.mark.parametrize(("size", "is_down"), [(SMALL, True), (LARGE, False), (LARGE, True)], ids=["control: 1 KiB", "control: no down", "after down"])
def test_a_rollback_leaves_the_data_folder_of_the_new_version_alone(monkeypatch, size, is_down):
    fleet = shop(size)
    host = fleet["h1"]
    pull(host, {UPLOAD: "u" * LARGE if size == LARGE else "u" * 20})
    deploy_bad(fleet, [*BINDS, STORAGE])
    host.host_files.write(UPLOAD + " 2", "contract")
    fleet.run(70)
    if is_down:
        host.engine.stop(CONTAINER, 1)
        host.engine.remove(CONTAINER)
        fleet.run(5)
    status, _output = run(monkeypatch, host, "rollback")
    assert (status, text(host, CODE), text(host, UPLOAD + " 2")) == (0, "good code", "contract")


@pytest.mark.parametrize("is_new", [False, True], ids=["control: both versions mount it", "the new version mounts it"])
def test_a_rollback_without_the_host_keeps_the_uploads(monkeypatch, is_new):
    fleet = shop(binds=BINDS if is_new else [*BINDS, STORAGE], files={UPLOAD: "first upload"}, labels=MANUAL)
    fleet.run(230)
    deploy_bad(fleet, [*BINDS, STORAGE], MANUAL)
    fleet["h1"].host_files.write(UPLOAD + " 2", "contract")
    fleet.run(130)
    power_off(fleet["h1"])
    fleet.run(60)
    status, _output = run(monkeypatch, fleet["h2"], "rollback")
    owner = fleet[fleet.row("shop").owner]
    assert (status, text(owner, CODE), text(owner, UPLOAD + " 2")) == (0, "good code", "contract")


def one_off(host, bind, work, is_removed, wait=lambda: None):
    host.engine.add_image(image_of("tool:1"))
    labels = {"com.docker.compose." + key: value for key, value in {"project": "shop", "service": "tool", "oneoff": "True"}.items()}
    ident = host.engine.run("shop-tool-run-1a2b3c", "tool:1", labels, Binds=[bind])
    wait()
    work()
    wait()
    exit_process(host.engine, ident)
    if is_removed:
        host.engine.remove(ident)


@pytest.mark.parametrize("is_removed", [True, False], ids=["control: run --rm", "run without --rm"])
def test_a_forgotten_container_of_composer_does_not_keep_the_bad_code(monkeypatch, is_removed):
    fleet = shop(before=lambda host: one_off(host, f"{APP}:/app", lambda: None, is_removed))
    deploy_bad(fleet)
    status, _output = run(monkeypatch, fleet["h1"], "rollback")
    assert (status, text(fleet["h1"], CODE)) == (0, "good code")


@SIZES
def test_a_restore_takes_back_the_database_in_the_mounted_project_folder(monkeypatch, size):
    rows = f"{HOME}/data/rows"
    fleet = shop(size, ["shop_db:/var/lib/db", f"{HOME}:/app:ro", f"{HOME}/data:/data"], {rows: "no orders", f"{HOME}/data/table": "t" * size})
    fleet["h1"].host_files.write(rows, "all orders")
    fleet.run(70)
    point = backup(fleet)["id"]
    fleet["h1"].host_files.write(rows, "table dropped")
    status, _output = run(monkeypatch, fleet["h1"], "restore", "--to", point)
    assert (status, text(fleet["h1"], rows)) == (0, "all orders")


@SIZES
def test_a_restore_brings_a_missing_key_back(monkeypatch, size):
    key = f"{APP}/oauth-private.key"
    fleet = shop(size, files={key: "-----BEGIN KEY"})
    point = backup(fleet)["id"]
    fleet["h1"].host_files.delete(key)
    status, _output = run(monkeypatch, fleet["h1"], "restore", "--to", point)
    assert (status, text(fleet["h1"], key)) == (0, "-----BEGIN KEY")


@pytest.mark.parametrize("build_s", [0, 100], ids=["control: no build", "a build of 100 s"])
def test_the_point_from_before_a_deployment_has_the_code_from_before(monkeypatch, build_s):
    """"git pull", a build, "docker compose up -d"."""
    fleet = shop()
    pull(fleet["h1"], {CODE: "bad code"})
    if build_s:
        fleet.run(build_s)
    deploy_bad(fleet)
    point = next(each["id"] for each in points(fleet) if each["why"] == "deployment")
    status, _output = run(monkeypatch, fleet["h1"], "restore", "--to", point)
    assert (status, running(fleet["h1"])[CONTAINER], text(fleet["h1"], CODE)) == (0, "db:1", "good code")


@pytest.mark.parametrize("is_gone", [False, True], ids=["control: edited", "deleted"])
def test_code_that_a_failed_build_has_deleted_comes_back(monkeypatch, is_gone):
    fleet = shop()
    deploy_bad(fleet)
    if is_gone:
        fleet["h1"].host_files.delete(APP)
    status, _output = run(monkeypatch, fleet["h1"], "rollback")
    assert (status, text(fleet["h1"], CODE)) == (0, "good code")


@pytest.mark.parametrize("has_checkout", [False, True], ids=["control: no folder there", "the folder is there"])
def test_a_restore_without_the_host_brings_the_uploads_in_the_code(monkeypatch, has_checkout):
    fleet = shop(binds=[*BINDS, STORAGE], files={UPLOAD: "first upload"}, labels=MANUAL)
    fleet["h1"].host_files.write(UPLOAD, "newest upload")
    fleet.run(130)
    for name in ("h2", "h3") if has_checkout else ():
        pull(fleet[name], {CODE: "good code", LIBRARY: "x" * LARGE})
    power_off(fleet["h1"])
    fleet.run(60)
    status, _output = run(monkeypatch, fleet["h2"], "restore", "--to", "latest")
    assert (status, text(fleet[fleet.row("shop").owner], UPLOAD)) == (0, "newest upload")


@pytest.mark.parametrize("source", [f"{HOME}/data", "shop_files"], ids=["control: bind mount", "volume with driver_opts o=bind"])
def test_the_automatic_rollback_leaves_the_database_alone(source):
    rows = f"{HOME}/data/rows"
    site = Shop(labels=ALLOWED)
    site.engine.create_volume({"Name": "shop_files", "Driver": "local", "Labels": {}, "DriverOpts": {"type": "none", "o": "bind", "device": f"{HOME}/data"}})
    site.mounts = [{"Type": "bind", "Source": HOME, "Target": "/app", "ReadOnly": True},
                   {"Type": "bind" if "/" in source else "volume", "Source": source, "Target": "/data"}]
    pull(site.host, {CODE: "good code", rows: "old orders", f"{HOME}/data/table": "t" * LARGE})
    site.deploy("web:2", ComposeEnd.SUCCEEDED)
    site.fleet.run(70)
    site.host.host_files.write(rows, "new orders")
    site.deploy("broken:3", ComposeEnd.SUCCEEDED)
    assert (site.engine.inspect(WEB)["Config"]["Image"], text(site.host, rows)) == ("web:2", "new orders")
