# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Large mounted code with writable mounts inside: on other hosts, and after an update of the fleet."""
import json

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.deploy.supervision.failure import (
    ComposeEnd,
)
from ansible_collections.ringfleet.core.plugins.module_utils.workloads import code, mounts
from simulator.fake_guard import exit_process
from simulator.fake_images import image_of
from simulator.fixtures import ledger
from simulator.fixtures.exclusive import power_off
from simulator.fixtures.history import COMPOSE, CONTAINER, backup, deploy, problems, running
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
from simulator.fixtures.supervision import WEB, Shop

pytestmark = pytest.mark.extended
SIZES = pytest.mark.parametrize("size", [SMALL, LARGE], ids=["control: 1 KiB", "5 MiB"])
MOUNT = {"Type": "bind", "Source": APP, "Target": "/app", "ReadOnly": True}


def send(fleet, used):
    """What "ringfleet compose up -d" does on h2 before it runs Compose."""
    fleet["h2"].call("compose.send", name="shop", host="h1", folder=HOME, named=[COMPOSE], used=used)


@pytest.mark.parametrize("is_read_only", [True, False], ids=["control: with ro", "without ro"])
def test_such_a_file_does_not_end_the_automatic_rollback(is_read_only):
    site, settings = Shop(), f"{APP}/nginx.conf"
    site.mounts = [MOUNT, {"Type": "bind", "Source": settings, "Target": "/etc/nginx/nginx.conf", "ReadOnly": is_read_only}]
    pull(site.host, {CODE: "good code", LIBRARY: "x" * LARGE, settings: "deny all"})
    site.fleet.run(1)
    site.deploy("web:2", ComposeEnd.SUCCEEDED)
    site.fleet.run(70)
    site.deploy("broken:3", ComposeEnd.SUCCEEDED)
    assert site.engine.inspect(WEB)["Config"]["Image"] == "web:2"


@SIZES
def test_a_deployment_from_another_host_sends_code_that_has_uploads_inside(size):
    library = {f"{APP}/vendor/{number}.php": "x" * (size // 2) for number in range(2)}
    fleet = shop(0, [*BINDS, f"{APP}/storage:/app/storage"], {**library, f"{APP}/storage/upload": "first"})
    fleet["h1"].host_files.write(f"{APP}/storage/upload", "second")
    pull(fleet["h2"], {COMPOSE: "image: db:1", CODE: "good code", **library})
    send(fleet, [APP, f"{APP}/storage"])
    pull(fleet["h2"], {CODE: "security fix"})
    send(fleet, [APP, f"{APP}/storage"])
    assert text(fleet["h1"], CODE) == "security fix"


def update_the_fleet(fleet, patch):
    patch.undo()
    for host in fleet.hosts.values():
        host.boot()
    fleet.run(200)


def as_before(patch):
    """Requests as in release 2.0: no digests of code, and a read-only folder is one whatever it contains."""
    patch.setattr(code.Code, "for_request", lambda *_all: {})
    patch.setattr(mounts, "replace", lambda data, **_changes: data)
    patch.setattr(mounts, "Mounts", lambda *fields, real=mounts.Mounts: real(*fields[:-1]))


@SIZES
def test_a_rollback_after_an_update_of_the_fleet_undoes_the_last_deployment(monkeypatch, size):
    as_before(patch := pytest.MonkeyPatch())
    try:
        fleet = shop(size)
        deploy(fleet["h1"], "db:2", Binds=list(BINDS))
        fleet.run(130)
    finally:
        patch.undo()
    update_the_fleet(fleet, patch)
    assert (run(monkeypatch, fleet["h1"], "rollback")[0], running(fleet["h1"])[CONTAINER]) == (0, "db:1")


@pytest.mark.parametrize("is_old", [False, True], ids=["control: a new point", "a point from before the update"])
def test_a_restore_takes_back_the_database_in_the_mounted_project_folder(monkeypatch, is_old):
    rows, patch = f"{HOME}/data/rows", pytest.MonkeyPatch()
    if is_old:
        as_before(patch)
    try:
        fleet = shop(binds=["shop_db:/var/lib/db", f"{HOME}:/app:ro", f"{HOME}/data:/data"], files={rows: "no orders"})
        fleet["h1"].host_files.write(rows, "all orders")
        fleet.run(70)
        point = backup(fleet)["id"]
    finally:
        patch.undo()
    update_the_fleet(fleet, patch)
    fleet["h1"].host_files.write(rows, "table dropped")
    assert (run(monkeypatch, fleet["h1"], "restore", "--to", point)[0], text(fleet["h1"], rows)) == (0, "all orders")


@pytest.mark.parametrize("how", ["move", "failover"])
def test_a_deployment_on_the_next_host_is_taken_back(monkeypatch, how):
    binds, upload = [*BINDS, f"{APP}/storage:/app/storage"], f"{APP}/storage/upload"
    fleet = shop(binds=binds, files={upload: "first"})
    if how == "move":
        ledger.move(fleet, "h2")
    else:
        power_off(fleet["h1"])
        fleet.run_until(lambda: fleet.row("shop").owner != "h1" and not fleet.open_moves(), 900)
    fleet.run(70)
    host = fleet[fleet.row("shop").owner]
    deploy_bad(fleet, binds)
    host.host_files.write(upload, "second")
    assert (run(monkeypatch, host, "rollback")[0], text(host, CODE), text(host, upload)) == (0, "good code", "second")


def release(fleet, image, binds, tool):
    deploy(fleet["h1"], image, Binds=binds)
    fleet["h1"].host_files.edit(COMPOSE, json.dumps({"services": {"db": {"image": image}, "tool": tool}}))
    fleet.run(130)


def run_tool(fleet, source, path, content):
    host = fleet["h1"]
    host.engine.add_image(image_of("tool:1"))
    labels = {"com.docker.compose." + key: value for key, value in {"project": "shop", "service": "tool", "oneoff": "True"}.items()}
    ident = host.engine.run("shop-tool-run-1a2b3c", "tool:1", labels, Binds=[f"{source}:/out"])
    fleet.run(5)
    host.host_files.write(path, content)
    exit_process(host.engine, ident)
    host.engine.remove(ident)
    fleet.run(5)


@pytest.mark.parametrize("source", ["data/public/invoices", "data/public", "data"])
def test_a_rollback_leaves_what_a_tool_has_written(monkeypatch, source):
    book, binds = f"{HOME}/data/public/invoices/book.csv", ["shop_db:/var/lib/db", f"{HOME}/data/public:/downloads:ro"]
    tool = {"volumes": [{"source": f"{HOME}/{source}"}], "profiles": ["tools"]}
    fleet = shop(0, binds, {book: "invoice 1", f"{HOME}/data/public/catalogue.pdf": "x" * LARGE})
    release(fleet, "db:2", binds, tool)
    release(fleet, "db:3", binds, tool)
    run_tool(fleet, f"{HOME}/{source}", book, "invoices 1 and 2")
    status, output = run(monkeypatch, fleet["h1"], "rollback", "--to", "db:2")
    assert (status, text(fleet["h1"], book)) == (0, "invoices 1 and 2"), output


@pytest.mark.parametrize("is_read_only", [True, False], ids=["control: with ro", "without ro"])
def test_a_file_that_a_tool_mounts_is_taken_back_or_named(monkeypatch, is_read_only):
    settings = f"{APP}/settings.php"
    tool = {"profiles": ["tools"], "volumes": [{"source": settings, "read_only": is_read_only}]}
    fleet = shop(files={settings: "debug off"})
    release(fleet, "db:2", BINDS, tool)
    pull(fleet["h1"], {CODE: "bad code", settings: "debug on"})
    release(fleet, "db:3", BINDS, tool)
    status, output = run(monkeypatch, fleet["h1"], "rollback")
    assert (status, text(fleet["h1"], CODE)) == (0, "good code")
    assert text(fleet["h1"], settings) == "debug off" or settings in output, output


@pytest.mark.parametrize("mode", [":ro", ""], ids=["control: always ro", "ro was added after a move"])
def test_code_is_sent_after_ro_was_added(mode):
    library = {f"{APP}/vendor/{number}.php": "x" * (LARGE // 2) for number in range(2)}
    fleet = shop(0, ["shop_db:/var/lib/db", f"{APP}:/app{mode}"], library)
    ledger.move(fleet, "h2")
    deploy(fleet["h2"], "db:2", Binds=list(BINDS))
    fleet.run(130)
    pull(fleet["h3"], {COMPOSE: "image: db:2", CODE: "good code", **library})
    for files in ({}, {CODE: "security fix"}):
        pull(fleet["h3"], files)
        answer = fleet["h3"].call("compose.send", name="shop", host="h2", folder=HOME, named=[COMPOSE], used=[APP])
    assert text(fleet["h2"], CODE) == "security fix", answer


@pytest.mark.parametrize(("mounted", "size"), [("nginx.conf", 1), ("conf.d", 1), ("conf.d", LARGE)], ids=["a file", "a folder", "a large folder"])
def test_a_writable_mount_to_which_nobody_has_written_is_named(monkeypatch, mounted, size):
    binds = [*BINDS, f"{APP}/{mounted}:/etc/nginx/{mounted}"]
    fleet = shop(binds=binds, files={f"{APP}/conf.d/site.conf": "x" * size, f"{APP}/nginx.conf": "x"})
    deploy_bad(fleet, binds)
    status, output = run(monkeypatch, fleet["h1"], "rollback")
    assert (status, text(fleet["h1"], CODE), f"{APP}/{mounted}" in output) == (0, "good code", True)


def test_the_first_write_to_a_file_makes_no_version(monkeypatch):
    state = f"{APP}/state.json"
    binds = [*BINDS, f"{state}:/state.json"]
    fleet = shop(binds=binds, files={state: "{}"})
    deploy_bad(fleet, binds)
    fleet["h1"].host_files.write(state, "written")
    fleet.run(200)
    assert (run(monkeypatch, fleet["h1"], "rollback")[0], text(fleet["h1"], CODE), text(fleet["h1"], state)) == (0, "good code", "written")


@pytest.mark.parametrize("storage", [APP, HOME], ids=["uploads inside", "uploads beside"])
@pytest.mark.parametrize("is_used", [False, True], ids=["a checkout", "another container mounts it"])
def test_a_checkout_gives_way_in_a_failover(storage, is_used):
    upload = f"{storage}/storage/upload"
    fleet = shop(LARGE, [*BINDS, f"{storage}/storage:/app/storage"], {upload: "first"})
    fleet["h1"].host_files.write(upload, "second")
    for host in (fleet["h2"], fleet["h3"]):
        pull(host, {CODE: "work in progress", LIBRARY: "x" * LARGE})
        if is_used:
            host.engine.add_image(image_of("other:1"))
            host.engine.run("other", "other:1", Binds=[f"{APP}/vendor:/vendor:ro"])
    fleet.run(130)
    assert bool(problems(fleet)) == is_used
    power_off(fleet["h1"])
    fleet.run(500)
    owner = fleet[fleet.row("shop").owner]
    assert (owner.name != "h1", text(owner, CODE), text(owner, upload)) == (not is_used, "good code", "second")
    assert all("work in progress" in fleet[name].host_files.content.values() for name in ("h2", "h3"))
