# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A new version is tried on a copy."""

from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.rpc.trial import AGAIN, FAILED, NOT_TRIED, ONLY, PASSED
from simulator.fixtures.history import ROWS, running
from simulator.fixtures.project import FOLDER, states
from simulator.fixtures.supervision import CONFIG, COPIES, DB, WEB, Shop
from simulator.fixtures.trial import Try, copies, db, service, web

MIGRATED = {"depends_on": {"migrate": {"condition": "service_completed_successfully"}}}


@pytest.fixture
def shop():
    return Shop(labels=COPIES)


def copy_of(shop, name):
    """(its host, its inspect) of a service of the copy."""
    return next((host, host.engine.inspect(each)) for host in shop.fleet.hosts.values() for each in states(host) if "trial" in each and name in each)


def test_a_good_version_passes_on_the_newest_data_of_a_backup_host_and_leaves_nothing(shop):
    shop.host.host_files.write(ROWS, "newest")
    tried = Try(shop, web=web("web:2"))
    tried.reach("watching web")
    host, copy = copy_of(shop, "-db-")
    assert (host is not shop.host, host.host_files.content[copy["Mounts"][0]["Source"] + "/rows"]) == (True, "newest")
    assert (copy["HostConfig"]["CpuShares"], copy["HostConfig"]["Dns"]) == (128, ["192.0.2.1"])
    assert tried.result()[0] == PASSED
    assert (copies(shop.fleet), running(shop.host), shop.problems()) == ([], {DB: "db:1", WEB: "web:1"}, {})
    assert tried.is_current


def test_a_failure_is_one_problem_and_is_tried_again_only_on_request(shop):
    assert Try(shop, web=web("broken:2")).result() == (FAILED, "web did not become healthy within 60 s.\nThe present version passes on the same copy.")
    assert list(shop.problems()) == ["update-refused"]
    for mode, is_tried in (("required", False), ("if-possible", False), (AGAIN, True), (ONLY, True)):
        again = Try(shop, mode, web=web("broken:2"))
        assert (again.result()[0], any("trying" in each for each in again.steps)) == (FAILED, is_tried)
    assert Try(shop, web=web("web:3")).result()[0] == PASSED
    assert shop.problems() == {}


def test_a_crash_within_the_time_of_monitor_is_a_failure(shop):
    tried = Try(shop, web=web("web:2", deploy={"update_config": {"monitor": "30s"}}))
    tried.reach("watching web")
    host, copy = copy_of(shop, "-web-")
    host.engine.boxes[copy["Id"]]["Config"]["Labels"]["simulator.life"] = "20"
    assert tried.result()[1].startswith("web has crashed with exit code 1.")


def test_a_deployment_ends_the_problem_and_outdates_a_trial(shop):
    tried = Try(shop, web=web("broken:2"))
    assert "did not become healthy" in tried.result()[1]
    tried = Try(shop, ONLY, web=web("web:2", deploy={"update_config": {"monitor": "60s"}}))
    tried.reach("watching web")
    shop.up("web:3")
    assert (tried.result()[0], tried.is_current, shop.problems()) == (PASSED, False, {})


def test_an_edit_on_its_own_host_is_new_and_outdates_a_trial(shop):
    assert Try(shop, web=web("web:1")).result() == (PASSED, "shop has nothing new to try.")
    shop.host.host_files.edit(CONFIG, "edited")
    tried = Try(shop, web=web("web:1"))
    tried.reach("watching web")
    shop.host.host_files.edit(CONFIG, "untried")
    assert (tried.result()[0], tried.is_current) == (PASSED, False)


def test_it_could_not_be_tried_if_the_present_version_fails_too():
    shop = Shop(None)
    shop.up("broken:1")
    shop.fleet.run(40)
    assert Try(shop, web=web("web:2")).result()[0] == NOT_TRIED


@pytest.mark.parametrize(("mounts", "verdict", "words"), [
    ([], FAILED, "web no longer mounts the data in /uploads"), ([{"target": "/uplods"}], PASSED, "web has the data of /uploads in /uplods now"),
    ([{"target": "/uploads", "read_only": True}], PASSED, "passes")], ids=["dropped", "mistyped", "read-only"])
def test_a_service_does_not_lose_its_volume_silently(mounts, verdict, words):
    shop = Shop(labels=COPIES, mounts=[{"Type": "volume", "Source": "shop_uploads", "Target": "/uploads"}])
    shop.host.host_files.write("/var/lib/docker/volumes/shop_uploads/_data/photo", "first")
    found = Try(shop, web=web("web:2", volumes=[{"type": "volume", "source": "uploads", **each} for each in mounts])).result()
    assert (found[0], words in found[1]) == (verdict, True)


def test_another_checkout_with_its_own_data_folder_has_failed():
    shop = Shop(labels=COPIES, mounts=[{"Type": "bind", "Source": f"{FOLDER}/uploads", "Target": "/uploads"}])
    for text in ("first", "second"):
        shop.host.host_files.write(f"{FOLDER}/uploads/photo", text)
        shop.up("web:1")
        shop.fleet.run(70)
    tried = Try(shop, folder=f"{FOLDER}-next", web=web("web:2", volumes=[{"type": "bind", "source": f"{FOLDER}-next/uploads", "target": "/uploads"}]))
    verdict, text = tried.result()
    assert (verdict, "the data in /uploads" in text) == (FAILED, True)


def test_a_dependency_that_turns_unhealthy_has_failed_as_with_compose(shop):
    found = Try(shop, db=db("broken:2"), web=web("web:2", depends_on={"db": {"condition": "service_healthy"}})).result()
    assert (found[0], "so Compose would not start" in found[1]) == (FAILED, True)


def test_an_edit_that_cannot_be_tried_is_not_called_nothing_new(shop):
    hooked = web("web:1", pre_start=[{"command": ["true"]}])
    assert Try(shop, web=hooked).result()[0] == PASSED
    shop.host.host_files.edit(CONFIG, "edited")
    assert Try(shop, web=hooked).result()[0] == NOT_TRIED


def test_a_service_that_restarts_with_a_new_one_is_tried_too(shop):
    tried = Try(shop, db=db("db:2"), web=web("web:1", depends_on={"db": {"condition": "service_started", "restart": True}}))
    assert (tried.result()[0], "watching db and web on the copy" in tried.steps[tried.steps.index("watching db on the copy"):]) == (PASSED, True)


def test_a_new_migration_beside_the_project_is_tried(shop):
    shop.host.host_files.edit("/srv/migrations/2.sql", "drop table")
    job = service("web:1", volumes=[{"type": "bind", "source": "/srv/migrations", "target": "/sql", "read_only": True}])
    Try(shop, web=web("web:1", **MIGRATED), migrate=job).reach("running migrate")
    assert copy_of(shop, "-migrate-")[1]["State"]["Status"] == "running"


def test_the_copy_has_the_new_container_name_and_says_that_it_lacks_a_new_port(shop):
    tried = Try(shop, db=db("db:2", container_name="shop-postgres", ports=[{"target": 80, "published": "9999"}]))
    tried.reach("watching db on")
    [network] = copy_of(shop, "-db-")[1]["NetworkSettings"]["Networks"].values()
    assert {DB, "shop-postgres"} & set(network["Aliases"]) == {"shop-postgres"}
    assert "The copy lacks the new port 9999/tcp" in tried.result()[1]


def test_a_container_that_somebody_removes_from_the_copy_gives_no_verdict(shop):
    tried = Try(shop, "if-possible", web=web("broken:2"))
    shop.fleet.run_until(lambda: any(state == "running" for host in shop.fleet.hosts.values() for name, state in states(host).items() if "trial" in name))
    host, copy = copy_of(shop, "-db-")
    host.engine.remove_running(copy["Name"][1:])
    assert tried.result()[0] == ""


def test_a_renamed_volume_has_failed_whatever_the_copy_lacks(shop):
    verdict, text = Try(shop, db=db("db:2", "other"), web=web("web:2", post_start=[{"command": ["true"]}])).result()
    assert (verdict, text.splitlines()[0]) == (FAILED, "db leaves the data in /var/lib/db aside, and begins with an empty volume in /var/lib/db.")


@pytest.mark.parametrize(("labels", "verdict"), [({}, FAILED), ({"simulator.cores": "0.5"}, PASSED), ({"ringfleet.try.timeout": "20m"}, PASSED)],
                         ids=["idle", "working", "allowed"])
def test_a_migration_goes_on_while_it_works_or_is_allowed_to(shop, labels, verdict):
    tried = Try(shop, migrate=service("web:2", labels=labels), web=web("web:2", **MIGRATED))
    tried.reach("running migrate")
    host, job = copy_of(shop, "-migrate-")
    host.engine.boxes[job["Id"]]["Config"]["Labels"]["simulator.cores"] = labels.get("simulator.cores", "0.01")
    shop.fleet.run(630)
    if verdict == PASSED:
        host.engine.boxes[job["Id"]]["State"].update(Status="exited", Pid=0, ExitCode=0)
    found = tried.result()
    assert (found[0], "migrate took 10 min" in found[1]) == (verdict, verdict == PASSED)


@pytest.mark.parametrize(("command", "verdict", "words"), [
    ("good", PASSED, "passes"), ("bad", FAILED, "has ended with status 127"), ("", PASSED, "Only the start")])
def test_without_a_health_check_a_command_decides(shop, command, verdict, words):
    for host in shop.fleet.hosts.values():
        host.engine.commands["good"] = str
    found = Try(shop, web=web("web:2", healthcheck=None, labels={"ringfleet.try.command": command})).result()
    assert (found[0], words in found[1]) == (verdict, True)


@pytest.mark.parametrize("lost", ["the command", "the watcher of the application", "the watcher of the copy"])
def test_an_interrupted_trial_has_no_verdict_and_leaves_nothing(shop, lost):
    tried = Try(shop, migrate=service("web:2"), web=web("web:2", **MIGRATED))
    tried.reach("running migrate")
    if lost == "the command":
        tried.end()
    else:
        (shop.host if "application" in lost else copy_of(shop, "-db-")[0]).boot()
    shop.fleet.run(45)
    assert (tried.result()[0], copies(shop.fleet)) == ("", [])


def test_a_copy_is_refused_or_stopped_rather_than_filling_a_disk(shop):
    tried = Try(shop, migrate=service("web:2"), web=web("web:2", **MIGRATED))
    tried.reach("running migrate")
    for host in shop.fleet.hosts.values():
        host.disk = -1
    verdict, text = tried.result()
    assert (verdict, "was short of disk space" in text, copies(shop.fleet)) == ("", True, [])
    verdict, text = Try(shop, web=web("web:2")).result()
    assert (verdict, "has no room" in text) == (NOT_TRIED, True)
