# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A failover is prepared while a host is quiet, and a false alarm leaves nothing behind."""

from __future__ import annotations

from functools import partial
from unittest.mock import Mock

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineUnavailable
from simulator.fake_images import image_of
from simulator.fixtures import project
from simulator.fixtures.host_down import assert_no_open_moves, die, fleet_of, runs

OTHERS = ("h2", "h3")


@pytest.fixture(name="fleet")
def fleet_fixture():
    made = fleet_of(3)
    project.up(made["h1"])
    for host in OTHERS:
        for image, _depends_on, _options in project.SHOP.values():
            made[host].engine.add_image(image_of(image))
    made.run(15)
    return made


def containers(fleet):
    return {each.name: (host, each.id, each.state) for host in OTHERS for each in fleet[host].engine.containers()}


def prepare(fleet):
    die(fleet, "h1")
    fleet.run(3.5)
    found = containers(fleet)
    assert {name: state for name, (_host, _id, state) in found.items()} == dict.fromkeys(project.states(fleet["h1"]), "created")
    return found


def belongings(fleet):
    return [(sorted(each.engine.nets), dict(each.host_files.content), each.engine.containers(), list(each.hook.runs),
             each.call("move.info")["moves"]) for each in map(fleet.hosts.get, OTHERS)]


def test_the_failover_starts_the_containers_that_were_created_during_the_silence(fleet):
    prepared = prepare(fleet)
    fleet.run(90)
    assert containers(fleet) == {name: (host, ident, "running") for name, (host, ident, _state) in prepared.items()}
    assert f"{project.FOLDER}/compose.yaml" in fleet[fleet.row("shop").owner].host_files.content
    assert_no_open_moves(fleet)


@pytest.mark.parametrize("restarts", [False, True])
def test_a_false_alarm_leaves_nothing_behind(fleet, restarts):
    before = belongings(fleet), fleet.row("web"), fleet.row("shop")
    prepare(fleet)
    assert [fleet[host].watcher.workloads.list() for host in OTHERS] == [[], []]
    fleet["h1"].alive = True
    for host in OTHERS if restarts else ():
        fleet[host].boot()
    fleet.run(3)
    assert (belongings(fleet), fleet.row("web"), fleet.row("shop")) == before


def test_a_host_that_freezes_again_at_once_causes_no_more_work_and_still_fails_over(fleet):
    prepare(fleet)
    fleet["h1"].alive = True
    fleet.run(5)
    die(fleet, "h1")
    fleet.run(4)
    assert containers(fleet) == {}
    fleet.run(15)
    assert runs(fleet, "web")


def test_another_coordinator_replaces_the_prepared_containers(fleet):
    prepared = prepare(fleet)
    for host in OTHERS:
        fleet[host].watcher.early_plans.take("h1", "web")
    fleet.run(15)
    assert runs(fleet, "web") and fleet.row("web").instance != prepared["web"][1]
    assert len(fleet.copies("web")) == 2
    assert {each["outcome"] for each in fleet["h2"].call("move.info")["moves"]} == {"done"}


def test_a_prune_during_the_silence_does_not_stop_the_failover(fleet):
    for name, (host, ident, _state) in prepare(fleet).items():
        if name in ("web", "shop-db-1"):
            fleet[host].engine.remove(ident)
    fleet.run(60)
    assert {name: state for name, (_host, _id, state) in containers(fleet).items()} == project.states(fleet["h1"])
    assert runs(fleet, "web") and fleet.row("shop").owner in OTHERS


def test_a_container_that_a_person_has_started_is_stopped_and_kept(fleet):
    host, ident, _state = prepare(fleet)["web"]
    fleet[host].engine.start(ident)
    fleet["h1"].alive = True
    fleet.run(5)
    assert containers(fleet) == {f"web.leftover-{ident[:12]}": (host, ident, "exited")}
    assert runs(fleet, "web", "h1")


def test_a_container_that_docker_creates_after_a_time_out_is_removed(fleet, monkeypatch):
    late = []

    def time_out(create, *arguments):
        late.append(partial(create, *arguments))
        raise EngineUnavailable("timed out")

    for host in map(fleet.hosts.get, OTHERS):
        monkeypatch.setattr(host.engine, "create", partial(time_out, host.engine.create))
    die(fleet, "h1")
    fleet.run(3.5)
    fleet["h1"].alive = True
    fleet.run(20)
    next(each for each in late if each.args[0]["name"] == "web")()
    fleet.run(3)
    assert containers(fleet) == {}


# The image has 1 MiB, and the disk needs room for it twice.
@pytest.mark.parametrize(("prefetch_s", "disk", "pulls"), [(3600, 2 << 20, True), (0, 10 << 30, False), (3600, (2 << 20) - 1, False)])
def test_a_missing_image_is_pulled_if_images_may_be_copied_ahead(fleet, monkeypatch, prefetch_s, disk, pulls):
    pulled, target = [], fleet["h2"]
    fleet["h1"].engine.add_image(dict(image_of("blog:1"), RepoDigests=["blog@sha256:1"]))
    fleet["h1"].engine.run("blog", "blog:1", {"ringfleet.managed": "true"})
    target.settings, target.disk = {"prefetch_s": prefetch_s}, disk
    target.boot()
    fleet.run(15)
    monkeypatch.setattr(target.engine, "pull", pulled.append)
    die(fleet, "h1")
    fleet.run(1)
    target.watcher.peer_api.call("failover.prepare", host="h1", moves=[["blog", "move"]])
    assert pulled == ["blog@sha256:1"] * pulls


def test_a_late_request_does_not_touch_the_copy_of_the_move(fleet):
    host, ident, _state = prepare(fleet)["web"]
    fleet.run_until(lambda: fleet.row("web").move)
    fleet[host].watcher.peer_api.call("failover.prepare", host="h1", moves=[["web", fleet.row("web").move]])
    fleet.run(90)
    assert runs(fleet, "web", host) and fleet.row("web").instance == ident


def test_the_name_of_another_image_stays_as_it_is(fleet):
    for host in OTHERS:
        fleet[host].engine.add_image(image_of("web:2"))
        fleet[host].engine.tag("web:2", "web:1")
    die(fleet, "h1")
    fleet.run(4)
    assert containers(fleet) == {}
    assert {fleet[host].engine.image("web:1")["Id"] for host in OTHERS} == {image_of("web:2")["Id"]}


def test_an_exclusive_workload_gets_a_lease_but_no_container(fleet):
    fleet["h1"].engine.run("queue", "web:1", {"ringfleet.managed": "true", "ringfleet.exclusive": "true"})
    fleet.run(15)
    die(fleet, "h1")
    fleet.run(4.5)
    assert all(fleet[host].watcher.lease.valid() for host in OTHERS)
    assert "queue" not in containers(fleet)


def test_no_volume_is_created(fleet):
    fleet["h1"].engine.run("cache", "web:1", {"ringfleet.managed": "true", "ringfleet.volumes": "empty"}, Binds=["cache:/cache"])
    fleet.run(15)
    die(fleet, "h1")
    fleet.run(4)
    assert "web" in containers(fleet) and "cache" not in containers(fleet)
    fleet.run(15)
    assert runs(fleet, "cache")


def test_the_first_observer_has_a_head_start_and_the_second_steps_in(fleet):
    first, second = sorted(map(fleet.hosts.get, OTHERS), key=lambda each: not each.watcher.detector.is_first_observer("h1"))
    first.hangs = True
    die(fleet, "h1")
    fleet.run_until(second.watcher.detector.suspects, 10)
    assert not second.watcher.detector.may_claim(second.watcher.members.of("h1"))
    fleet.run(2)
    assert second.watcher.members.of("h1").coordinator == second.name


def test_the_admission_of_prepared_containers_lists_the_containers_once(fleet, monkeypatch):
    """With containerd's image store, each of these questions takes up to 0.1 s."""
    target, counts = fleet[prepare(fleet)["web"][0]], {}
    actions, listings, images = target.watcher.migrations._target._act, Mock(wraps=target.engine.containers), Mock(wraps=target.engine.image)
    admit = actions["admit"]

    def counted(plan, *more):
        before = listings.call_count, images.call_count
        waits = admit(plan, *more)
        counts[plan.name] = listings.call_count - before[0], images.call_count - before[1]
        return waits

    # Docker filters by label itself, which is fast. The fake engine would list everything.
    monkeypatch.setattr(target.engine, "matching", partial(type(target.engine).matching, Mock(containers=target.engine.containers)))
    monkeypatch.setattr(target.engine, "containers", listings)
    monkeypatch.setattr(target.engine, "image", images)
    actions["admit"] = counted
    fleet.run(10)
    assert runs(fleet, "web") and counts["web"] == (1, 1)


@pytest.mark.parametrize("name", ["web", "shop-db-1"])
def test_a_container_that_a_person_has_started_and_that_has_ended_runs_after_the_failover(fleet, name):
    host, ident, _state = prepare(fleet)[name]
    fleet[host].engine.start(ident)
    fleet[host].engine.stop(ident, 1)
    fleet.run(30)
    assert containers(fleet)[name][2] == "running"
    assert {each["outcome"] for each in fleet[host].call("move.info")["moves"]} == {"done"}


@pytest.mark.parametrize("returns", [True, False], ids=["false alarm", "failure"])
def test_a_deployment_that_uses_prepared_containers_stays_whole(fleet, returns):
    """Compose recreates the service that has changed, and only starts the others."""
    host = fleet[prepare(fleet)["shop-web-1"][0]]
    host.engine.remove("shop-web-1")
    project.up(host, {"web": project.SHOP["web"]}, {"web": {"ringfleet.on_conflict": "replace"}})
    for name in ("shop-db-1", "shop-api-1"):
        host.engine.start(name)
    fleet["h1"].alive = returns
    fleet.run(120)
    assert fleet.row("shop").owner == host.name
    for service in project.SHOP:
        found = host.engine.inspect(f"shop-{service}-1")
        assert (found["State"]["Status"], found["HostConfig"]["RestartPolicy"]["Name"]) == ("running", "always")


def test_an_application_that_may_be_deployed_on_any_host_gets_no_container(fleet):
    fleet["h1"].engine.run("blog", "web:1", {"ringfleet.managed": "true", "ringfleet.on_conflict": "replace"})
    fleet.run(15)
    die(fleet, "h1")
    fleet.run(4)
    assert "web" in containers(fleet) and "blog" not in containers(fleet)


def test_a_network_that_a_user_creates_after_a_false_alarm_stays(fleet):
    host = fleet[prepare(fleet)["shop-db-1"][0]]
    fleet["h1"].alive = True
    host.boot()
    fleet.run(10)
    host.engine.create_network({"Name": "shop_default", "Driver": "bridge", "Labels": {}})
    fleet.run(200)
    assert "shop_default" in host.engine.nets


def test_a_false_alarm_ends_although_the_guard_does_not_answer(fleet):
    probe = fleet.probe
    fleet.probe = lambda address, *more: probe("" if address == fleet["h1"].address else address, *more)
    prepare(fleet)
    fleet["h1"].alive = True
    fleet.run(10)
    assert containers(fleet) == {}


def test_lost_datagrams_alone_prepare_nothing_if_rounds_are_rare(fleet, monkeypatch):
    for host in fleet.hosts.values():
        host.settings = {"heartbeat_s": 3.0, "suspect_after_s": 15.0}
        host.boot()
    fleet.run(60)
    rehearsed = [fleet[host].engine.created for host in OTHERS]
    for _phase in range(6):
        monkeypatch.setattr(fleet["h1"], "delivers_to", lambda _there: False)
        fleet.run(3.5)
        monkeypatch.undo()
        fleet.run(6)
    assert [fleet[host].engine.created for host in OTHERS] == rehearsed


def test_nothing_is_created_early_for_an_exclusive_workload(fleet):
    target = fleet["h2"]
    for host in (fleet["h1"], target):
        host.engine.add_image(image_of("blog:1"))
    for name, labels in (("blog", {}), ("ledger", {"ringfleet.exclusive": "true"})):
        fleet["h1"].engine.run(name, "blog:1", {"ringfleet.managed": "true", **labels})
    fleet.run(15)
    assert fleet.row("ledger").exclusive
    die(fleet, "h1")
    fleet.run(1)
    target.watcher.peer_api.call("failover.prepare", host="h1", moves=[["blog", "first"], ["ledger", "second"]])
    assert sorted(containers(fleet)) == ["blog"]
