# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The command destroy deletes all of one application, and nothing else."""

import json
from dataclasses import replace
from types import SimpleNamespace
from unittest.mock import Mock

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cli import destroy as command
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.host_states import LEFT
from ansible_collections.ringfleet.core.plugins.module_utils.errors import FilesError, HistoryError
from ansible_collections.ringfleet.core.plugins.module_utils.model import HostRow
from ansible_collections.ringfleet.core.plugins.module_utils.rpc.delivery import HEADER
from simulator.fixtures.command_line import ringfleet
from simulator.fixtures.exclusive import power_off
from simulator.fixtures.history import COMPOSE, FOLDER, PICTURE, ROWS, UPLOADS, backup, deploy, fleet_with_history, image_of, new_fleet, points, problems, write

BINDS = ["shop_db:/var/lib/db", f"{UPLOADS}:/uploads"]


def volume(host, name, project="shop", **more):
    host.engine.create_volume({"Name": name, "Driver": "local", "DriverOpts": {}, "Labels": {"com.docker.compose.project": project} if project else {}, **more})


def with_shop(offsite=False, **options):
    fleet = new_fleet(offsite)
    volume(fleet["h1"], "shop_db")
    return fleet_with_history(fleet=fleet, **options)


def destroy(fleet, *options, code=0):
    with pytest.MonkeyPatch.context() as monkeypatch:
        monkeypatch.setattr(command, "time", SimpleNamespace(sleep=fleet.run))
        return ringfleet(fleet["h3"], "destroy", "shop", "--confirm", "shop", *options, code=code)


def contents(fleet):
    return {path: text for host in fleet.hosts.values() for path, text in host.host_files.content.items() if text in ("first", "second")}


def test_nothing_is_left_after_a_move_and_the_name_can_be_used_again():
    fleet = with_shop()
    ringfleet(fleet["h1"], "move", "shop", "h2")
    write(fleet["h2"], "second")
    backup(fleet)
    fleet.run(30)
    listed = destroy(fleet, "--dry-run")
    assert all(each in listed for each in ("h2: container shop-db-1", "h2: volume shop_db", f"h2: data in {UPLOADS}", "h1: left behind", "h3: standby copy"))
    assert fleet["h2"].engine.containers()
    assert "shop is destroyed" in destroy(fleet)
    fleet.run(700)
    assert (contents(fleet), fleet["h1"].call("history.info", name="shop")["applications"], problems(fleet)) == ({}, [], [])
    assert not any(host.engine.containers() or host.engine.volumes for host in fleet.hosts.values())
    assert "has nothing of shop" in destroy(fleet, code=2)
    assert fleet["h1"].call("delivery.home", name="shop", folder="/srv/other", search={"places": True})["host"]
    write(fleet["h3"], "new")
    deploy(fleet["h3"])
    fleet.run(200)
    assert points(fleet) and problems(fleet) == []


def test_what_is_not_its_own_stays():
    fleet = new_fleet()
    host = fleet["h1"]
    for name, project in (("shop_db", "shop"), ("shop_shared", "shop"), ("external", ""), ("wiki_db", "wiki")):
        volume(host, name, project)
    volume(fleet["h2"], "shop_of_a_person")
    host.host_files.write("/mnt/photos/one", "first")
    fleet_with_history(fleet=fleet, Binds=[*BINDS, "external:/external", "wiki_db:/wiki", "shop_shared:/shared", "/mnt/photos:/photos"])
    host.host_files.write("/mnt/photos/one", "second")
    fleet.run(70)
    host.engine.run("reader", "db:1", {}, Binds=["shop_shared:/shared:ro", f"{UPLOADS}:/uploads:ro"])
    staying = destroy(fleet).rpartition("This stays:")[2]
    assert all(each in staying for each in ("volume external, because it is external", "/mnt/photos, because", "because container reader uses it"))
    assert (set(host.engine.volumes), set(fleet["h2"].engine.volumes)) == ({"external", "shop_shared", "wiki_db"}, {"shop_of_a_person"})
    assert set(contents(fleet)) == {PICTURE, "/mnt/photos/one"} and COMPOSE in host.host_files.content
    assert [each.name for each in host.engine.containers()] == ["reader"]


@pytest.mark.parametrize("name, left", [("shop", ["dump.sql"]), ("store", ["..env.ringfleet-1", ".env", "compose.ringfleet.yaml", "compose.yaml", "dump.sql"])])
def test_delivered_files_go_and_those_of_others_stay(name, left):
    fleet = with_shop()
    files = fleet["h1"].host_files
    manifest = json.dumps({"name": name, "files": {".env": "KEY=1", "compose.yaml": files.digest(COMPOSE), "gone": "0" * 2000}})
    for path, text in {"compose.ringfleet.yaml": HEADER + manifest, ".env": "KEY=1", "dump.sql": "rows", "..env.ringfleet-1": "KEY=0"}.items():
        files.edit(f"{FOLDER}/{path}", text)
    destroy(fleet)
    assert sorted(each for each in files.content if each.startswith(FOLDER)) == [f"{FOLDER}/{each}" for each in left]


@pytest.mark.parametrize("cause, message", [
    (lambda fleet: power_off(fleet["h2"]) or fleet.run(30), "h2 is down"),
    (lambda fleet: ringfleet(fleet["h1"], "lock", "shop", "backup"), "Nothing was deleted")])
def test_it_refuses(cause, message):
    fleet = with_shop()
    cause(fleet)
    assert message in destroy(fleet, code=2) and fleet["h1"].engine.containers()


@pytest.mark.parametrize("options", [["--confirm", "shpo"], []])
def test_it_needs_the_name(options):
    fleet = with_shop()
    ringfleet(fleet["h1"], "destroy", "shop", *options, code=2)
    assert fleet["h1"].engine.containers() and ROWS in contents(fleet)


def test_it_names_what_it_could_not_delete_and_can_be_repeated():
    def refuse(path):
        if path == UPLOADS:
            raise FilesError("Read-only file system")
        delete(path)

    fleet = with_shop()
    delete = fleet["h1"].host_files.delete
    fleet["h1"].host_files.delete = refuse
    assert f"h1: data in {UPLOADS}: Read-only" in destroy(fleet, code=1)
    del fleet["h1"].host_files.delete
    destroy(fleet)
    assert contents(fleet) == {}


def test_points_outside_need_an_option():
    fleet = with_shop(offsite=True)
    fleet.run_until(lambda: "offsite" in points(fleet)[0]["places"])
    assert "unless you add --outside" in destroy(fleet)
    fleet.run(1000)
    assert {place for each in points(fleet, None) for place in each["places"]} == {"offsite"}
    destroy(fleet, "--outside")
    fleet.run(100)
    assert (fleet["h1"].call("history.info", name="shop")["applications"], problems(fleet)) == ([], [])


@pytest.mark.parametrize("declared", ["{db: {external: true, name: shop_db}}", "{shop_db: {external: true}}", "{db: {external: {name: shop_db}}}"])
def test_a_volume_that_was_just_declared_external_stays(declared):
    fleet = with_shop()
    fleet["h1"].host_files.edit(COMPOSE, f"volumes: {declared}")
    destroy(fleet)
    assert ROWS in contents(fleet)
    assert "volume shop_db, because" in destroy(fleet, code=2)


def test_a_namesake_on_another_host_stays():
    fleet = with_shop()
    volume(fleet["h2"], "shop_db")
    deploy(fleet["h2"], labels={"ringfleet.managed": "false"})
    write(fleet["h2"], "second")
    destroy(fleet)
    assert contents(fleet) == {ROWS: "second", PICTURE: "second"} and fleet["h2"].engine.containers()


def test_replicas_do_not_come_back():
    fleet = new_fleet()
    deploy(fleet["h1"], labels={"ringfleet.replicas": "3"}, has_data=False)
    fleet.run_until(lambda: all(host.engine.containers() for host in fleet.hosts.values()))
    fleet.run(60)
    destroy(fleet)
    fleet.run(60)
    assert not any(host.engine.containers() for host in fleet.hosts.values()) and problems(fleet) == []
    deploy(fleet["h2"], has_data=False)
    fleet.run(60)
    assert problems(fleet) == []


def test_a_prune_that_fails_is_no_success(monkeypatch):
    def fail(*_arguments, **_options):
        raise HistoryError("restic prune failed")

    fleet = with_shop()
    with monkeypatch.context() as patch:
        patch.setattr(fleet["h2"].watcher.keeper._restic, "prune", fail)
        assert "prune failed" in destroy(fleet, code=1)
    assert "h2: restore points and versions: their data" in destroy(fleet)


def test_the_files_of_a_first_delivery_that_has_failed_go():
    fleet = new_fleet()
    fleet.run(30)
    fleet["h2"].call("delivery.remember", name="shop", record={"folder": FOLDER})
    for path, text in {"compose.ringfleet.yaml": HEADER + json.dumps({"name": "shop", "files": {".env": "first"}}), ".env": "first"}.items():
        fleet["h2"].host_files.edit(f"{FOLDER}/{path}", text)
    destroy(fleet)
    assert contents(fleet) == {}


def test_a_volume_stays_although_the_file_that_declares_it_external_goes():
    fleet = with_shop()
    declared = "volumes: {shop_db: {external: true}}"
    manifest = json.dumps({"name": "shop", "files": {"compose.yaml": declared}})
    for path, text in {COMPOSE: declared, f"{FOLDER}/compose.ringfleet.yaml": HEADER + manifest}.items():
        fleet["h1"].host_files.edit(path, text)
    destroy(fleet)
    assert contents(fleet) == {ROWS: "first"} and fleet["h1"].watcher.workloads.data.written.by_containers() == []


def test_a_single_container_has_no_volumes_of_a_compose_project():
    fleet = new_fleet()
    volume(fleet["h1"], "shop_db")
    fleet["h1"].engine.add_image(image_of("db:1"))
    fleet["h1"].engine.run("shop", "db:1", {"ringfleet.managed": "true"})
    fleet.run(40)
    destroy(fleet)
    assert (fleet["h1"].engine.containers(), list(fleet["h1"].engine.volumes)) == ([], ["shop_db"])


def test_it_refuses_if_the_application_runs_from_another_folder():
    fleet = with_shop()
    ringfleet(fleet["h1"], "release", "shop")
    deploy(fleet["h1"], labels={"ringfleet.managed": "false", "com.docker.compose.project.working_dir": "/opt/shop"})
    assert "has its name" in destroy(fleet, code=2) and points(fleet)


def test_a_delivered_file_that_has_become_data_stays():
    fleet = with_shop()
    seeds = {"app.db": "seed", "uploads/logo": "seed", ".env": "KEY=1"}
    for path, text in {"compose.ringfleet.yaml": HEADER + json.dumps({"name": "shop", "files": seeds}), **seeds, "app.db": "second",
                       "uploads/logo": "second"}.items():
        fleet["h1"].host_files.edit(f"{FOLDER}/{path}", text)
    staying = destroy(fleet, "--dry-run").rpartition("This stays:")[2]
    assert "app.db, because" in staying and "logo" not in staying
    destroy(fleet)
    assert contents(fleet) == {f"{FOLDER}/app.db": "second"} and f"{FOLDER}/.env" not in fleet["h1"].host_files.content


@pytest.mark.parametrize("below", ["", "/archive"])
@pytest.mark.parametrize("is_network", [True, False])
def test_a_volume_with_other_storage_mounted_in_it_stays(monkeypatch, below, is_network):
    fleet = with_shop()
    files, point = fleet["h1"].host_files, fleet["h1"].watcher.workloads.data.folder_of("shop_db") + below
    if is_network:
        files.storage[point] = "nfs4, nas:/db"
    else:
        monkeypatch.setattr(files, "mounted_below", lambda path: [point] * (point + "/").startswith(path + "/"))
    assert "volume shop_db, because" in destroy(fleet) and "shop_db" in fleet["h1"].engine.volumes


@pytest.mark.parametrize("recovers", [True, False])
def test_the_trial_of_a_recovery_leaves_the_points_of_production(recovers):
    real = with_shop(offsite=True)
    real.run_until(lambda: "offsite" in points(real)[0]["places"])
    kept, trial = points(real)[0]["id"], new_fleet(True, real.repositories)
    trial.time.pass_(real.time.now - trial.time.now + 3600)
    trial.run(20)
    if recovers:
        ringfleet(trial["h1"], "restore", "shop", "--to", "latest", "--yes")
        assert "another fleet" in destroy(trial, "--outside", code=2) and ROWS in contents(trial)
        assert "add --outside" not in destroy(trial)
    assert "another fleet" in destroy(trial, "--outside", code=2)
    trial.run(1000)
    assert kept in [each["id"] for each in points(trial, None)]


def test_points_are_named_if_history_has_been_turned_off():
    fleet = with_shop()
    fleet["h2"].settings["history_percent"] = 0
    fleet["h2"].boot()
    fleet.run(60)
    assert "h2: its restore points, if it has any, because history is off there" in destroy(fleet)


def test_it_refuses_if_the_application_has_moved_while_the_question_waited(monkeypatch):
    fleet = with_shop()
    monkeypatch.setattr(command, "_confirm", lambda _arguments: (ringfleet(fleet["h1"], "move", "shop", "h2"), fleet.run(20)))
    assert "has changed meanwhile" in destroy(fleet, code=2)
    assert fleet.row("shop").owner == "h2" and points(fleet)


def test_what_appears_during_the_deletion_is_no_success(monkeypatch):
    def delete(*arguments):
        volume(fleet["h1"], "shop_new")
        return original(*arguments)

    fleet, original = with_shop(), command._delete
    monkeypatch.setattr(command, "_delete", delete)
    assert "could not be deleted:\n  h1: volume shop_new" in destroy(fleet, code=1) and "shop_new" in fleet["h1"].engine.volumes


def test_a_repetition_spares_a_volume_that_was_declared_external_on_the_host(monkeypatch):
    fleet = with_shop()
    files = fleet["h1"].host_files
    files.edit(f"{FOLDER}/compose.ringfleet.yaml", HEADER + json.dumps({"name": "shop", "files": {"compose.yaml": files.digest(COMPOSE)}}))
    files.edit(COMPOSE, "volumes: {shop_db: {external: true}}")
    with monkeypatch.context() as patch:
        patch.setattr(fleet["h2"].watcher.keeper._restic, "prune", Mock(side_effect=HistoryError("restic prune failed")))
        destroy(fleet, code=1)
    destroy(fleet)
    assert ROWS in files.content


def test_a_folder_that_an_absent_application_reads_stays():
    fleet = with_shop()
    fleet["h1"].engine.run("gallery", "db:1", {"ringfleet.managed": "true"}, Binds=[f"{UPLOADS}:/pictures:ro"])
    fleet.run(60)
    fleet["h1"].engine.remove_running("gallery", "15")
    fleet.run(60)
    assert "because gallery has data there" in destroy(fleet) and PICTURE in contents(fleet)


def test_old_data_that_a_container_uses_stays():
    fleet = with_shop()
    ringfleet(fleet["h1"], "move", "shop", "h2")
    fleet.run(60)
    [picture] = [each for each in fleet["h1"].host_files.content if each.startswith(FOLDER) and each.endswith("/picture")]
    fleet["h1"].engine.run("archive", "db:1", {}, Binds=[f"{picture.rpartition('/')[0]}:/data"])
    assert "because container archive uses it" in destroy(fleet) and picture in fleet["h1"].host_files.content


def test_a_host_that_has_left_is_named():
    fleet = with_shop()
    store = fleet["h3"].watcher.store
    store.swap(None, replace(store.read(HostRow, "h1"), host="h0", address="10.0.0.99", state=LEFT))
    fleet.run(30)
    assert "h0: whatever it had, because it has left the fleet" in destroy(fleet)
