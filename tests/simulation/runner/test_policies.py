# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Under a lease, the fleet restarts what Docker would restart, and nothing else."""

from __future__ import annotations

import json
from types import MappingProxyType

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.engine.restart_policy import (
    for_docker,
    in_compose,
    in_docker,
)
from simulator.fake_images import image_of
from simulator.fixtures.command_line import ringfleet
from simulator.fixtures.exclusive import cut_off, power_off, power_on, reconnect
from simulator.fleet import Fleet

FILE, WORKER = "/srv/shop/compose.yaml", "shop-worker-1"
STANDBY = MappingProxyType({"ringfleet.standby": "5m"})


def run(host, service, policy, labels, image="db:1", **options):
    compose = {"com.docker.compose.project": "shop", "com.docker.compose.service": service, "com.docker.compose.depends_on": "",
               "com.docker.compose.project.working_dir": "/srv/shop", "com.docker.compose.project.config_files": FILE}
    host.engine.add_image(image_of(image))
    ident = host.engine.run(f"shop-{service}-1", image, {**compose, **labels}, restart=for_docker(policy), **options)
    host.engine.boxes[ident]["Created"] = host.engine.boxes[ident]["State"]["StartedAt"]


def run_db(host, labels, image="db:1", is_job=False):
    waits = {"com.docker.compose.depends_on": "worker:service_completed_successfully:true"} if is_job else {}
    run(host, "db", "always", {"ringfleet.managed": "true", **labels, **waits}, image, Binds=["rows:/var/lib/db"])


def deployed(policy, labels=STANDBY, own=None, is_job=False, in_docker=None, history_percent=0):
    """The project shop, whose worker has this policy in its Compose file. :param in_docker: its policy in Docker, if that differs."""
    fleet = Fleet()
    for host in fleet.hosts.values():
        host.settings = {**host.settings, "history_percent": history_percent}
        host.engine.add_image(image_of("db:1"))
        host.boot()
    host = fleet["h1"]
    host.host_files.write(FILE, json.dumps({"services": {"db": {"restart": "always"}, "worker": {"restart": policy} if policy else {}}}))
    host.host_files.write("/var/lib/docker/volumes/rows/_data/rows", "row 1")
    run(host, "worker", policy if in_docker is None else in_docker, own or {})
    run_db(host, labels, is_job=is_job)
    return fleet


def adopted(*arguments, **options):
    fleet = deployed(*arguments, **options)
    fleet.run(40)
    assert fleet.row("shop").exclusive and policy_of(fleet) == ""
    return fleet


def owner(fleet):
    return fleet[fleet.row("shop").owner]


def policy_of(fleet):
    return in_docker(owner(fleet).engine.inspect(WORKER)["HostConfig"])


def state(fleet):
    return owner(fleet).engine.inspect(WORKER)["State"]["Status"]


def end(host, code, name=WORKER):
    box = host.engine._box(name)
    assert box["State"]["Status"] == "running"
    box["State"].update(Status="exited", Pid=0, ExitCode=code)
    host.engine._emit("die", box)


def returns_after(fleet, code):
    end(owner(fleet), code)
    fleet.run(30)
    return state(fleet) == "running"


def problems(fleet):
    fleet.run(70)
    return [each for each in fleet["h3"].call("fleet.status")["problems"] if "only its host has volume" not in each]


def move(fleet):
    ringfleet(fleet["h1"], "move", "shop", "h2")
    fleet.run_until(lambda: (fleet.row("shop").owner, fleet.row("shop").move) == ("h2", ""))


def fail_over(fleet):
    power_off(fleet["h1"])
    fleet.run_until(lambda: fleet.row("shop").owner != "h1" and not fleet.row("shop").move)


def reboot(fleet):
    power_off(fleet["h1"])
    fleet.run(5)
    power_on(fleet["h1"])


def lose_lease(fleet):
    cut_off(fleet["h1"])
    fleet.run(25)
    assert state(fleet) == "exited"
    reconnect(fleet["h1"])


def roll_back(fleet):
    host = fleet["h1"]
    fleet.run(200)
    for name in ("shop-db-1", WORKER):
        host.engine.remove_running(name)
    run(host, "worker", "on-failure", {}, "db:2")
    run_db(host, STANDBY, "db:2")
    fleet.run(60)
    ringfleet(host, "rollback", "shop", "--yes")
    assert host.engine.inspect(WORKER)["Config"]["Image"] == "db:1"


@pytest.mark.parametrize(("policy", "options", "code", "returns"), [
    ("always", {}, 0, True), ("unless-stopped", {}, 0, True), ("on-failure", {}, 0, False), ("on-failure", {}, 1, True), ("no", {}, 1, False),
    ("", {}, 0, False), ("", {}, 1, True),
    ("always", {"own": {"ringfleet.restart": "no"}}, 1, False), ("no", {"own": {"ringfleet.restart": "always"}}, 0, True),
    ("no", {"labels": {"ringfleet.exclusive": "true"}}, 1, True),
    ("", {"is_job": True}, 1, False), ("no", {"is_job": True, "labels": {"ringfleet.exclusive": "true"}}, 1, False),
    ("on-failure", {"is_job": True}, 1, True),
    # An earlier version has replaced the policy in Docker.
    ("always", {"in_docker": "no"}, 0, True), ("${POLICY}", {"in_docker": "no"}, 1, True)])
def test_the_policy_decides_and_a_failure_that_stays_is_a_problem(policy, options, code, returns):
    fleet = adopted(policy, **options)
    assert returns_after(fleet, code) == returns
    owner(fleet).boot()
    found = problems(fleet)
    assert (state(fleet) == "running") == returns
    assert [WORKER in each and "exit code 1" in each for each in found] == [True] * (code and not returns), found


def test_a_start_ends_the_problem_and_retries_are_counted_from_there():
    fleet = adopted("on-failure:2")
    for _round in range(2):
        assert returns_after(fleet, 1)
        owner(fleet).boot()
        fleet.run(10)
        assert [returns_after(fleet, 1) for _try in range(2)] == [True, False]
        assert problems(fleet)
        owner(fleet).engine.start(WORKER)
        fleet.run(5)
    owner(fleet).boot()
    assert problems(fleet) == []


@pytest.mark.parametrize("event", [move, fail_over, reboot, lose_lease, roll_back])
@pytest.mark.parametrize(("policy", "code", "returns"), [("always", 0, True), ("no", 1, False)])
def test_what_the_fleet_has_stopped_starts_again_and_keeps_its_policy(event, policy, code, returns):
    fleet = adopted(policy, history_percent=20 * (event is roll_back))
    # An edit that was never deployed must not count.
    fleet["h1"].host_files.write(FILE, json.dumps({"services": {"db": {}, "worker": {"restart": "on-failure"}}}))
    fleet.run(90)
    event(fleet)
    fleet.run(40)
    assert (state(fleet), policy_of(fleet)) == ("running", "")
    assert returns_after(fleet, code) == returns


@pytest.mark.parametrize("event", [move, fail_over, reboot])
def test_a_failed_migration_is_not_repeated_elsewhere(event):
    fleet = adopted("no", is_job=True)
    assert not returns_after(fleet, 1)
    event(fleet)
    fleet.run(60)
    assert state(fleet) != "running" and owner(fleet).engine.inspect("shop-db-1")["State"]["Status"] == "running"
    assert WORKER in str(problems(fleet))
    # docker compose up -d --no-deps db
    owner(fleet).engine.remove_running("shop-db-1")
    run_db(owner(fleet), STANDBY, "db:2", is_job=True)
    assert WORKER in str(problems(fleet)) and state(fleet) != "running"


@pytest.mark.parametrize("is_moving", [False, True])
def test_a_move_does_not_repeat_a_migration_that_has_just_ended(is_moving):
    fleet = adopted("no", is_job=True)
    if not is_moving:
        end(fleet["h1"], 1)
        fleet.run(3)
    fleet["h2"].call("move.ask", name="shop", target="h2")
    if is_moving:
        fleet.run_until(lambda: fleet.row("shop").move)
        end(fleet["h1"], 1)
    fleet.run(60)
    assert state(fleet) != "running" and (is_moving or fleet.row("shop").owner == "h2")


@pytest.mark.parametrize("code", [0, None])
def test_deploying_another_service_after_a_reboot_starts_none_that_had_ended(code):
    fleet = adopted("no")
    fleet["h1"].engine.stop(WORKER, 1) if code is None else end(fleet["h1"], code)
    fleet.run(30)
    reboot(fleet)
    fleet.run(40)
    fleet["h1"].engine.remove_running("shop-db-1")
    run_db(fleet["h1"], STANDBY, "db:2")
    fleet.run(40)
    assert state(fleet) == "exited"


def test_a_release_does_not_let_docker_repeat_a_service_that_has_finished():
    fleet = adopted("")
    assert not returns_after(fleet, 0)
    ringfleet(fleet["h1"], "release", "shop")
    fleet.run(20)
    assert in_docker(fleet["h1"].engine.inspect(WORKER)["HostConfig"]) == "on-failure"


def test_a_start_by_hand_that_fails_at_once_keeps_the_problem():
    fleet = adopted("no")
    assert not returns_after(fleet, 1)
    fleet["h1"].engine.start(WORKER)
    end(fleet["h1"], 2)
    assert "exit code 2" in str(problems(fleet))


def test_a_worker_returns_although_docker_lists_it_as_running_after_its_end():
    fleet = adopted("always")
    engine = fleet["h1"].engine
    before, listing = engine.containers(), engine.containers
    engine.containers = lambda: before
    end(fleet["h1"], 0)
    fleet.run(2)
    engine.containers = listing
    fleet.run(5)
    assert state(fleet) == "running"


def test_docker_kill_is_not_undone():
    fleet = adopted("unless-stopped")
    engine = fleet["h1"].engine
    engine._emit("kill", engine._box(WORKER))
    engine.queue[-1].labels["signal"] = "9"
    assert not returns_after(fleet, 137) and WORKER in str(problems(fleet))


@pytest.mark.parametrize("typo", [{"ringfleet.standby": "5mm"}, {"ringfleet.exclusive": "ture"}, {**STANDBY, "ringfleet.managed": "ture"}])
def test_an_invalid_label_ends_neither_the_restarts_nor_the_lease(typo):
    fleet = adopted("always")
    fleet["h1"].engine.remove_running("shop-db-1")
    run_db(fleet["h1"], typo)
    assert list(typo.values())[-1] in str(problems(fleet)) and policy_of(fleet) == ""
    assert returns_after(fleet, 0)
    cut_off(fleet["h1"])
    fleet.run(25)
    assert fleet["h1"].engine.inspect("shop-db-1")["State"]["Status"] == state(fleet) == "exited"


def test_a_failure_just_before_the_host_dies_is_a_problem_on_the_next_one():
    fleet = adopted("no")
    fleet.run(90)
    end(fleet["h1"], 1)
    fleet.run_until(lambda: fleet.row("shop").stopped)
    fail_over(fleet)
    assert WORKER in str(problems(fleet)) and state(fleet) != "running"
    owner(fleet).engine.start(WORKER)
    assert WORKER not in str(problems(fleet))


@pytest.mark.parametrize(("policy", "code", "returns"), [("always", 1, True), ("no", 0, False)])
def test_the_policy_decides_about_a_start_by_hand_that_ends_at_once(policy, code, returns):
    fleet = adopted(policy)
    fleet["h1"].engine.stop(WORKER, 1) if returns else end(fleet["h1"], 1)
    fleet.run(30)
    fleet["h1"].engine.start(WORKER)
    assert returns_after(fleet, code) == returns
    move(fleet)
    assert problems(fleet) == []


@pytest.mark.parametrize(("is_job", "code"), [(True, 0), (True, 1), (False, 1)])
def test_an_end_that_no_watcher_saw_follows_the_policy(is_job, code):
    fleet = deployed("no", is_job=is_job)
    fleet["h1"].alive = False
    fleet.run(2)
    end(fleet["h1"], code)
    fleet["h1"].engine.queue.clear()
    fleet["h1"].alive = True
    fleet["h1"].boot()
    fleet.run(60)
    assert state(fleet) == "exited"


@pytest.mark.parametrize("labels", [{}, {**STANDBY, "ringfleet.standby.failover": "manual"}])
@pytest.mark.parametrize(("policy", "expected"), [("always", "always"), ("on-failure:3", "on-failure:3"), ("no", "")])
def test_docker_gets_the_policy_back_when_the_lease_ends(labels, policy, expected):
    fleet = adopted(policy)
    fleet["h1"].engine.remove_running("shop-db-1")
    run_db(fleet["h1"], labels)
    fleet.run(60)
    assert (fleet.row("shop").exclusive, policy_of(fleet)) == (False, expected)


@pytest.mark.parametrize(("policy", "is_job", "expected"), [("always", False, "always"), ("", False, "unless-stopped"), ("", True, ""), ("no", False, "")])
def test_docker_gets_it_back_after_a_release(policy, is_job, expected):
    fleet = adopted(policy, is_job=is_job)
    ringfleet(fleet["h1"], "release", "shop")
    fleet.run(20)
    assert in_docker(fleet["h1"].engine.inspect(WORKER)["HostConfig"]) == expected


@pytest.mark.parametrize(("service", "policy"), [
    ({"restart": "on-failure:5"}, "on-failure:5"), ({"restart": "no", "deploy": {"restart_policy": {"condition": "any"}}}, "always"),
    ({"deploy": {"restart_policy": {"condition": "none"}}}, "no"), ({"restart": False}, ""),
    ({"deploy": {"restart_policy": {"condition": "on-failure", "max_attempts": 3}}}, "on-failure:3")])
def test_the_policy_in_a_compose_file(service, policy):
    assert in_compose(service) == policy


@pytest.mark.parametrize("exit_code", [0, 1])
def test_a_restore_of_a_removed_application_knows_which_service_had_failed(exit_code):
    fleet = adopted("no", history_percent=20)
    host = fleet["h1"]
    fleet.run(100)
    end(host, exit_code)
    fleet.run(30)
    ringfleet(host, "backup", "shop")
    fleet.run(30)
    host.engine.start(WORKER)
    fleet.run(30)
    for name in ("shop-db-1", WORKER):
        host.engine.stop(name, 1)
        host.engine.remove(name)
    fleet.run(60)
    assert "shop runs on h1" in ringfleet(host, "restore", "shop", "--to", "latest", "--yes")
    assert (state(fleet), WORKER in str(problems(fleet))) == ("created", bool(exit_code))
