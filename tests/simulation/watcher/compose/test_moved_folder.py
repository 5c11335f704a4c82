# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""No other folder is taken for that of a project, and moving its folder back is a remedy."""

from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import StateRefused
from simulator.fake_images import image_of
from simulator.fixtures.host_down import die
from simulator.fixtures.project import FOLDER, states, up
from simulator.fixtures.project_data import DATA, fleet_with_data, write
from simulator.fixtures.replacement import deploy, running
from simulator.fixtures.surroundings import command
from simulator.fleet import Fleet

OLD, NEW = f"{FOLDER}/compose.yaml", "/opt/stacks/shop/compose.yaml"
FILES = "com.docker.compose.project.config_files"


@pytest.fixture
def fleet() -> Fleet:
    """The folder of shop was moved while it ran on h1."""
    found = Fleet()
    up(found["h1"], {"web": ("web:1", "", {})}, {"web": {FILES: OLD}})
    found.run(15)
    found["h1"].host_files.rename(OLD, NEW)
    found.run(15)
    return found


def test_a_move_is_refused_until_the_folder_is_back(fleet):
    assert "put it back" in command(fleet["h1"], "move", "shop", "h2")[1]
    assert fleet.row("shop").owner == "h1"
    fleet["h1"].host_files.rename(NEW, OLD)
    assert command(fleet["h1"], "move", "shop", "h2")[0] == 0
    assert OLD in fleet["h2"].host_files.content


def fail_over(fleet):
    """Returns the files of the new host."""
    fleet["h2"].engine.add_image(image_of("web:1"))
    die(fleet, "h1")
    fleet.run_until(lambda: fleet.row("shop").owner in ("h2", "h3"), 90)
    return fleet[fleet.row("shop").owner].host_files.content


@pytest.mark.parametrize("watcher_restarts", [False, True])
def test_it_fails_over_with_its_compose_file(fleet, watcher_restarts):
    if watcher_restarts:
        fleet["h1"].boot()
        fleet.run(15)
    assert OLD in fail_over(fleet)


def test_a_folder_that_is_back_is_stored_again(fleet):
    fleet["h1"].boot()
    fleet.run(15)
    fleet["h1"].host_files.rename(NEW, OLD)
    fleet["h1"].host_files.edit(OLD, "edited")
    fleet.run(70)
    assert fail_over(fleet)[OLD] == "edited"


def test_a_lost_folder_keeps_no_renewed_certificate_back():
    fleet, path = Fleet(), "/etc/shop/cert.pem"
    fleet["h1"].host_files.edit(path, "old")
    up(fleet["h1"], {"web": ("web:1", "", {"Binds": [f"{path}:/cert.pem:ro"]})}, {"web": {FILES: OLD}})
    fleet.run(15)
    fleet["h1"].host_files.delete(FOLDER)
    fleet["h1"].host_files.edit(path, "renewed")
    fleet.run(70)
    assert fail_over(fleet)[path] == "renewed"


def test_after_a_drain_only_its_own_folder_deploys_it(fleet):
    fleet["h1"].call("drain.start", host="h1", by="ada")
    fleet.run_until(lambda: fleet.row("shop").owner != "h1" and not fleet.open_moves())
    for folder in ("/opt/stacks/shop", "/srv/staging/shop"):
        with pytest.raises(StateRefused, match="move it back"):
            fleet["h1"].call("compose.place", name="shop", folder=folder)
    fleet["h1"].host_files.rename(NEW, OLD)
    host = fleet["h1"].call("compose.place", name="shop", folder=FOLDER)["host"]
    fleet["h1"].call("compose.send", name="shop", host=host, folder=FOLDER, named=[OLD], used=[])
    assert host != "h1" and OLD in fleet[host].host_files.content


def test_a_new_version_takes_the_data_over():
    fleet, label = Fleet(), {FILES: OLD}
    up(fleet["h1"], DATA, dict.fromkeys(DATA, label))
    write(fleet["h1"], "old")
    fleet.run(15)
    fleet["h1"].host_files.rename(OLD, NEW)
    deploy(fleet["h2"], **label)
    fleet.run_until(lambda: running(fleet) == {"h2": ["2"]}, 90)


def project(labels=None, **options):
    found = Fleet()
    found["h1"].host_files.edit(f"{FOLDER}/conf/app.conf", "settings")
    found["h1"].host_files.edit(f"{FOLDER}/.env", "A=1")
    up(found["h1"], {"web": ("web:1", "", options)}, {"web": {FILES: OLD, **(labels or {})}})
    found.run(20)
    return found


def drain(fleet, host):
    fleet[host].call("drain.start", host=host, by="ada")
    fleet.run_until(lambda: fleet.row("shop").owner != host and not fleet.open_moves())


def test_a_project_that_has_lost_its_files_deletes_none_on_its_next_host():
    fleet = project()
    assert command(fleet["h1"], "move", "shop", "h2")[0] == 0
    fleet["h3"].call("drain.start", host="h3", by="ada")
    for path in (OLD, f"{FOLDER}/conf/app.conf"):
        fleet["h2"].host_files.delete(path)
    fleet.run(10)
    drain(fleet, "h2")
    assert {OLD, f"{FOLDER}/conf/app.conf"} <= set(fleet["h1"].host_files.content)


@pytest.mark.parametrize("is_moved", [False, True])
def test_balancing_does_not_leave_the_compose_file_behind(is_moved):
    fleet = project({"simulator.cores": "0.06", "ringfleet.mode": "start-first"})
    fleet["h1"].engine.run("busy", "web:1", {"ringfleet.managed": "true", "simulator.cores": "0.12"}, Privileged=True)
    if is_moved:
        fleet["h1"].host_files.rename(OLD, NEW)
    fleet.run(90)
    (move,) = fleet["h1"].call("rebalance.plan")["moves"]
    fleet["h1"].call("rebalance.ask", by="ada", **{key: move[key] for key in ("name", "target", "resource", "reason")})
    fleet.run(60)
    assert (fleet.row("shop").owner == "h1") == is_moved


@pytest.mark.parametrize("recreated", ["api", "web"])
def test_compose_recreates_only_some_services_in_the_new_folder(recreated):
    fleet, folder = Fleet(), NEW.rpartition("/")[0]
    h1 = fleet["h1"]

    def create(name, place):
        up(h1, {name: ("web:1", "", {})}, {name: {FILES: f"{place}/compose.yaml"}}, folder=place)

    create("api", FOLDER)
    create("web", FOLDER)
    fleet.run(20)
    h1.host_files.rename(FOLDER, folder)
    h1.engine.remove_running(f"shop-{recreated}-1")
    create(recreated, folder)
    fleet.run(30)
    refusal = command(h1, "move", "shop", "h2")[1]
    assert "--force-recreate" in refusal and "put it back" not in refusal
    drain(fleet, "h1")
    assert h1.call("compose.place", name="shop", folder=folder)["host"] == fleet.row("shop").owner


def test_a_removed_project_does_not_start_empty_in_its_moved_folder():
    fleet = fleet_with_data()
    assert command(fleet["h1"], "move", "shop", "h2")[0] == 0
    for name in states(fleet["h2"]):
        fleet["h2"].engine.remove_running(name)
    fleet.run_until(lambda: not fleet.row("shop").owner)
    with pytest.raises(StateRefused, match="move it back"):
        fleet["h1"].call("compose.place", name="shop", folder="/opt/stacks/shop")
    assert fleet["h1"].call("compose.place", name="shop", folder=FOLDER)["host"] == "h2"


@pytest.mark.parametrize("is_requested", [False, True])
def test_a_deleted_override_file_does_not_come_back(is_requested):
    fleet, override = Fleet(), f"{FOLDER}/compose.override.yaml"
    fleet["h1"].host_files.edit(override, "services: {}")
    up(fleet["h1"], {"web": ("web:1", "", {})}, {"web": {FILES: f"{OLD},{override}"}})
    fleet.run(20)
    assert command(fleet["h1"], "move", "shop", "h2")[0] == 0
    fleet["h3"].call("drain.start", host="h3", by="ada")
    fleet["h2"].host_files.delete(override)
    fleet.run(10)
    if is_requested:
        assert command(fleet["h1"], "move", "shop", "h1")[0] == 0
    else:
        drain(fleet, "h2")
    assert {OLD, override} & set(fleet["h1"].host_files.content) == {OLD}


@pytest.mark.parametrize(("name", "moves"), [("docker-compose.yml", True), ("notes.txt", False)])
def test_a_project_moves_with_a_renamed_file_that_compose_finds(name, moves):
    fleet, path = project(), f"{FOLDER}/{name}"
    fleet["h1"].host_files.rename(OLD, path)
    assert (command(fleet["h1"], "move", "shop", "h2")[0] == 0) == moves
    assert (path in fleet["h2"].host_files.content) == moves


def on_h2(names, folder=FOLDER, others=()):
    """A fleet in which shop, deployed from these Compose files, has moved to h2. A drain brings it back."""
    fleet = Fleet()
    for name in (*names, *others):
        fleet["h1"].host_files.edit(f"{folder}/{name}", name)
    up(fleet["h1"], {"web": ("web:1", "", {})}, {"web": {FILES: ",".join(f"{folder}/{each}" for each in names)}}, folder=folder)
    if "compose.yaml" not in (*names, *others):
        fleet["h1"].host_files.delete(f"{folder}/compose.yaml")
    fleet.run(20)
    assert command(fleet["h1"], "move", "shop", "h2")[0] == 0
    fleet["h3"].call("drain.start", host="h3", by="ada")
    return fleet


@pytest.mark.parametrize("names", [["prod.yaml"], ["compose.yaml", "prod.yaml"], ["prod.yaml", "compose.yaml"]])
def test_no_other_file_replaces_one_that_was_named_with_f(names):
    fleet = on_h2(names, others=["compose.yaml"])
    fleet["h2"].host_files.delete(f"{FOLDER}/prod.yaml")
    fleet.run(70)
    assert "prod.yaml is not on its host" in command(fleet["h1"], "move", "shop", "h1")[1]
    drain(fleet, "h2")
    assert fleet["h1"].host_files.content[f"{FOLDER}/prod.yaml"] == "prod.yaml"


@pytest.mark.parametrize("is_requested", [False, True])
def test_deleted_files_stay_deleted_after_the_compose_file_was_renamed(is_requested):
    fleet = on_h2(["docker-compose.yml", "docker-compose.override.yml"], others=["html/customers.csv"])
    files = fleet["h2"].host_files
    files.rename(f"{FOLDER}/docker-compose.yml", OLD)
    files.delete(f"{FOLDER}/docker-compose.override.yml")
    files.delete(f"{FOLDER}/html/customers.csv")
    fleet.run(70)
    if is_requested:
        assert command(fleet["h1"], "move", "shop", "h1")[0] == 0
    else:
        drain(fleet, "h2")
    assert [each for each in fleet["h1"].host_files.content if each.startswith(FOLDER)] == [OLD]
    assert "put it back" not in command(fleet["h1"], "why", "shop")[1]


@pytest.mark.parametrize(("names", "leftover"), [
    (["compose.yaml"], "docker-compose.yml"), (["prod.yaml", "compose.override.yaml"], "compose.yaml")])
def test_a_leftover_file_is_not_taken_for_a_renamed_one(names, leftover):
    fleet, gone = on_h2(names, others=[leftover, ".env"]), {f"{FOLDER}/{each}" for each in (*names, ".env")}
    for path in gone:
        fleet["h2"].host_files.delete(path)
    fleet.run(70)
    drain(fleet, "h2")
    assert gone <= set(fleet["h1"].host_files.content)


@pytest.mark.parametrize("is_lost", [False, True])
def test_a_renamed_file_counts_in_later_moves(is_lost):
    fleet, env = on_h2(["docker-compose.yml", "compose.override.yml"], others=[".env"]), f"{FOLDER}/.env"
    fleet["h2"].host_files.rename(f"{FOLDER}/docker-compose.yml", OLD)
    for target in ("h1", "h2"):
        fleet.run(70)
        assert command(fleet["h1"], "move", "shop", target)[0] == 0
    for path in (env, OLD if is_lost else f"{FOLDER}/compose.override.yml"):
        fleet["h2"].host_files.delete(path)
    fleet.run(70)
    drain(fleet, "h2")
    assert OLD in fleet["h1"].host_files.content and (env in fleet["h1"].host_files.content) == is_lost


def test_a_former_host_without_the_compose_file_keeps_the_rest():
    fleet, env = on_h2(["compose.yaml"], others=[".env", "notes.txt"]), f"{FOLDER}/.env"
    fleet["h1"].host_files.rename(OLD, f"{OLD}.off")
    for path in (OLD, env):
        fleet["h2"].host_files.delete(path)
    fleet.run(70)
    drain(fleet, "h2")
    assert env in fleet["h1"].host_files.content


def test_in_a_shared_folder_a_deleted_override_file_refuses_a_move():
    """A move deletes nothing there, so the file would apply again on h1."""
    fleet = on_h2(["compose.yaml", "compose.override.yaml"], "/home/ada")
    fleet["h2"].host_files.delete("/home/ada/compose.override.yaml")
    fleet.run(70)
    assert "compose.override.yaml is not on its host" in command(fleet["h1"], "move", "shop", "h1")[1]


def test_only_the_folder_with_the_mounted_data_deploys_a_project_from_two_folders():
    fleet, folder = Fleet(), NEW.rpartition("/")[0]
    fleet["h1"].host_files.write(f"{folder}/uploads/a.png", "picture")
    up(fleet["h1"], {"api": ("web:1", "", {})}, {"api": {FILES: OLD}})
    up(fleet["h1"], {"web": ("web:1", "", {"Binds": [f"{folder}/uploads:/uploads"]})}, {"web": {FILES: NEW}}, folder=folder)
    fleet.run(30)
    assert fleet["h2"].call("compose.place", name="shop", folder=folder)["host"] == "h1"
    with pytest.raises(StateRefused, match=f"in the folder {folder}"):
        fleet["h2"].call("compose.place", name="shop", folder=FOLDER)
