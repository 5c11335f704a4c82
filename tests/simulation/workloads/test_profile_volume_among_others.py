# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The volume of a service in a profile meets other containers, other projects and former versions."""
import io
import json

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cli.main import main
from ansible_collections.ringfleet.core.plugins.module_utils.data.verdict import judge
from ansible_collections.ringfleet.core.plugins.module_utils.workloads import data
from simulator.fake_images import image_of
from simulator.fixtures import history, ledger
from simulator.fixtures.command_line import connect
from simulator.fixtures.exclusive import power_off
from simulator.fixtures.project import states

VOLUME, COMPOSE = "shop_archive", "com.docker.compose."
INVOICES = f"/var/lib/docker/volumes/{VOLUME}/_data/invoices"
MODEL = json.dumps({"services": {"db": {}, "archive": {"profiles": ["tools"], "volumes": [{"source": "archive"}]}},
                    "volumes": {"archive": {"name": VOLUME}}})
MANUAL = {"ringfleet.standby.failover": "manual", "ringfleet.exclusive": "true"}
pytestmark = pytest.mark.extended


def shop(labels=None):
    return history.fleet_with_history(labels, history.new_fleet(standby_delay_s=10, settle_s=5))


def declare(fleet, model=MODEL):
    fleet["h1"].host_files.edit(history.COMPOSE, model)
    fleet.run(70)


def fill(host, project="shop", options=None, path=INVOICES):
    host.engine.create_volume({"Name": VOLUME, "Driver": "local", "DriverOpts": options or {},
                               "Labels": {f"{COMPOSE}project": project, f"{COMPOSE}volume": "archive"}})
    host.host_files.write(path, "invoices")


def other(host, name, bind):
    host.engine.add_image(image_of("other:1"))
    host.engine.run(name, "other:1", Binds=[bind])


def run(monkeypatch, host, *words):
    out = io.StringIO()
    connect(monkeypatch, host)
    status = main(list(words), out, out)
    return status


def warnings(fleet):
    found = [each["text"] for each in fleet["h2"].call("fleet.status")["problem_details"] if each["severity"] != "info"]
    return found


def on_owner(fleet, path=INVOICES):
    return fleet[fleet.row("shop").owner].host_files.content.get(path)


def fail_over(fleet):
    power_off(fleet["h1"])
    fleet.run(400)
    return fleet.row("shop").owner != "h1"


@pytest.mark.parametrize("has_reader", [False, True], ids=["control", "a backup container reads it"])
@pytest.mark.parametrize("how", ["move", "failover"])
def test_it_is_not_left_behind_in_silence(monkeypatch, how, has_reader):
    fleet = shop()
    fill(fleet["h1"])
    if has_reader:
        other(fleet["h1"], "backup", f"{VOLUME}:/backup/archive:ro")
    declare(fleet)
    fleet.run(330)
    is_told = warnings(fleet)
    has_left = not run(monkeypatch, fleet["h1"], "move", "shop", "h2") if how == "move" else fail_over(fleet)
    assert is_told or not has_left or on_owner(fleet) == "invoices"


@pytest.mark.parametrize("is_early", [True, False], ids=["control: filled before the former version", "filled since"])
def test_a_rollback_without_the_host_has_it(monkeypatch, is_early):
    fleet = shop(MANUAL)
    host = fleet["h1"]
    if is_early:
        fill(host)
    for image in ("db:2", "db:3"):
        history.deploy(host, image, MANUAL)
        declare(fleet)
        fleet.run(130)
    if not is_early:
        fill(host)
    fleet.run(200)
    assert any(path.endswith("/invoices") for path in fleet["h2"].host_files.content)
    power_off(host)
    fleet.run(60)
    assert (run(monkeypatch, fleet["h2"], "rollback", "shop", "--yes"), on_owner(fleet)) == (0, "invoices")


@pytest.mark.parametrize("is_renamed", [False, True], ids=["control", "compose.yaml is renamed"])
def test_it_stays_in_the_copies(is_renamed):
    fleet = shop()
    fill(fleet["h1"])
    declare(fleet)
    fleet.run(130)
    if is_renamed:
        fleet["h1"].host_files.rename(history.COMPOSE, "/srv/shop/docker-compose.yml")
    fleet["h1"].engine.stop(history.CONTAINER, 1)
    fleet["h1"].engine.start(history.CONTAINER)
    fleet.run(130)
    assert (fail_over(fleet), on_owner(fleet)) == (True, "invoices")


EXTERNAL = MODEL.replace(f'"name": "{VOLUME}"', f'"name": "{VOLUME}", "external": true')


@pytest.mark.parametrize("is_down", [False, True], ids=["control: its owner runs", "its owner is down"])
def test_a_move_does_not_take_the_external_volume_of_another_project(monkeypatch, is_down):
    fleet = shop()
    host = fleet["h1"]
    fill(host, "blog")
    other(host, "blog", f"{VOLUME}:/data")
    declare(fleet, EXTERNAL)
    if is_down:
        host.engine.remove_running("blog")
    declare(fleet, EXTERNAL + "\n")
    assert not run(monkeypatch, host, "move", "shop", "h2")
    fleet.run(70)
    assert host.host_files.content.get(INVOICES) == "invoices"


@pytest.mark.parametrize("is_bound", [False, True], ids=["control", "driver_opts o=bind"])
def test_a_volume_that_is_a_folder_moves_or_refuses(monkeypatch, is_bound):
    fleet, path = shop(), "/data/archive/invoices" if is_bound else INVOICES
    fill(fleet["h1"], options={"type": "none", "o": "bind", "device": "/data/archive"} if is_bound else {}, path=path)
    declare(fleet)
    fleet.run(330)
    assert warnings(fleet) or run(monkeypatch, fleet["h1"], "move", "shop", "h2") or on_owner(fleet, path) == "invoices"


def new_shop(has_data=True, **settings):
    fleet = history.new_fleet(standby_delay_s=10, settle_s=5, **settings)
    history.fleet_with_history(None, fleet) if has_data else history.deploy(fleet["h1"], has_data=False)
    declare(fleet)
    return fleet


@pytest.mark.parametrize("is_during", [False, True], ids=["control: just before the move", "during the move"])
def test_a_first_run_is_not_left_behind_in_silence(is_during):
    fleet = new_shop(data_grace_s=200)
    if not is_during:
        fill(fleet["h1"])
    fleet["h2"].call("move.ask", name="shop", target="h2")
    if is_during:
        fleet.run_until(lambda: states(fleet["h2"]))
        assert states(fleet["h1"]) == {history.CONTAINER: "running"}
        fill(fleet["h1"])
    fleet.run(400)
    assert on_owner(fleet) == "invoices" or warnings(fleet)


@pytest.mark.parametrize("is_pruned", [False, True], ids=["control", "docker volume prune -a"])
def test_the_last_copy_of_the_volume_is_not_deleted_after_a_move(is_pruned):
    fleet = new_shop(has_data=False, data_grace_s=200)
    fill(fleet["h1"])
    fleet.run(130)
    ledger.move(fleet, "h2")
    fleet.run(30)
    if is_pruned:
        fleet["h2"].host_files.delete(INVOICES)
        fleet["h2"].engine.remove_volume(VOLUME)
    fleet.run(500)
    assert any(path.endswith("/invoices") for host in fleet.hosts.values() for path in host.host_files.content)


def test_a_backup_right_after_the_first_run_has_the_volume(monkeypatch):
    fleet = new_shop()
    fill(fleet["h1"])
    run(monkeypatch, fleet["h1"], "backup", "shop")
    point = next(each["id"] for each in history.points(fleet) if each["why"] == "manual")
    fleet["h1"].host_files.write(INVOICES, "ruined by risky work")
    fleet.run(70)
    history.restore(fleet, to=point)
    assert on_owner(fleet) == "invoices"


def prune(host):
    host.host_files.delete(f"/var/lib/docker/volumes/{VOLUME}")
    host.engine.remove_volume(VOLUME)


def test_the_other_data_may_start_after_a_prune_of_containers_and_volumes():
    fleet = new_shop()
    fill(fleet["h1"])
    fleet.run(130)
    prune(fleet["h1"])
    assert judge(fleet["h1"].watcher.ledger.observer.remains("shop", [data.Data(data.VOLUME, "", volume=VOLUME)]), None).may_start


@pytest.mark.parametrize("pause_s", [0, 70, 130])
def test_a_new_volume_of_that_name_does_not_end_the_last_copy_of_the_old_one(pause_s):
    fleet = new_shop(has_data=False, data_grace_s=400)
    fill(fleet["h1"])
    fleet.run(130)
    ledger.move(fleet, "h2")
    fleet.run(30)
    prune(fleet["h2"])
    fleet.run(pause_s)
    fill(fleet["h2"], path=INVOICES.replace("invoices", "fresh"))
    fleet.run(700)
    assert any(path.endswith("/invoices") for path in fleet["h1"].host_files.content)


def test_one_that_was_created_by_hand_is_reported():
    fleet = new_shop()
    fleet["h1"].engine.create_volume({"Name": VOLUME, "Driver": "local", "DriverOpts": {}, "Labels": {}})
    fleet["h1"].host_files.write(INVOICES, "invoices")
    fleet.run(400)
    assert any(VOLUME in each for each in warnings(fleet))


def test_a_restore_names_one_that_was_empty_at_its_point():
    fleet = new_shop()
    point = history.backup(fleet)["id"]
    fill(fleet["h1"])
    fleet.run(130)
    assert VOLUME in history.restore(fleet, to=point)
