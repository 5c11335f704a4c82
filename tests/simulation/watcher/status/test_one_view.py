# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The commands and the page agree, and nothing is green while an application is down."""

import json
import random
from argparse import Namespace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cli import show
from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineError, RingfleetError
from simulator.engine_socket import start_docker, stop_docker
from simulator.fake_engine import LABEL_LIFE
from simulator.fixtures import history
from simulator.fixtures.command_line import ringfleet
from simulator.fixtures.exclusive import power_off, power_on
from simulator.fixtures.host_down import ALWAYS, fleet_of

MANAGED = {"ringfleet.managed": "true"}
# A host is suspected after this time, and nobody can know earlier that it has died.
UNNOTICED_S = 10


def page(host):
    return json.loads(json.dumps(host.watcher.page._data(), default=lambda row: row.to_dict()))


def is_running(fleet, name):
    return any(box["Name"] == f"/{name}" and box["State"]["Status"] == "running" for host in fleet.hosts.values() if host.alive
               for box in host.engine.boxes.values())


def check_agreement(host):
    """Returns the data of the page."""
    data = page(host)
    status = data["status"]
    assert ringfleet(host, "status", code=int(not status["is_well"])).startswith(status["headline"] + "\n")
    assert status["headline"].startswith("All is well") == (status["tone"] == "good")
    if status["failures"]:
        assert (status["tone"], status["is_well"]) == ("bad", False)
        return data
    workloads = data["workloads"]["workloads"]
    _answer, table, is_well = show.ps(host, Namespace(all=True))
    assert [row[2] for row in table.rows] == [each["shown_state"] for each in workloads]
    assert is_well or not status["is_well"]
    for each in workloads:
        assert ringfleet(host, "why", each["name"]).startswith("Application %(name)s %(text)s" % each)
    up, wanted = data["totals"]["applications"]
    assert up == wanted or not (status["tone"] == "good" or "All applications run" in status["headline"])
    return data


@pytest.mark.parametrize("seed", range(3))
def test_all_views_agree_at_each_step_of_a_random_history(seed):
    chance, fleet = random.Random(seed), fleet_of(3)
    fleet["h2"].engine.run("slow", "web:1", MANAGED, {"Test": ["CMD", "true"]}, ALWAYS)
    observer, victim, down_s = fleet["h3"], None, dict.fromkeys(("web", "slow"), 0)
    for step in range(72):
        if step % 12 == 4:
            victim = fleet[chance.choice(("h1", "h2"))]
            disturb, mend = chance.choice([(power_off, power_on), (stop_docker, start_docker), (power_off, power_on), (None, None)])
            if disturb:
                disturb(victim)
            else:
                try:
                    observer.call("move.ask", name=chance.choice(("web", "slow")), target="")
                except RingfleetError as exc:
                    print(exc)
        elif step % 12 == 0 and step and mend:
            mend(victim)
        fleet.run(4)
        data = check_agreement(observer)
        down_s = {name: 0 if is_running(fleet, name) else seconds + 4 for name, seconds in down_s.items()}
        long_down = {name for name, seconds in down_s.items() if seconds > UNNOTICED_S}
        assert not (long_down and data["status"]["tone"] == "good")
        assert not [each for each in data.get("workloads", {}).get("workloads", ()) if each["is_up"] and each["name"] in long_down]


def test_a_failover_ends_when_the_application_is_healthy():
    fleet = fleet_of(3)
    for host in fleet.hosts.values():
        host.engine.health_s = 50
    fleet["h1"].engine.run("slow", "web:1", MANAGED, {"Test": ["CMD", "true"]}, ALWAYS)
    fleet.run(70)
    power_off(fleet["h1"])
    fleet.run_until(lambda: is_running(fleet, "slow"))
    for _look in range(8):
        fleet.run(5)
        data = check_agreement(fleet["h3"])
        assert data["status"]["headline"].startswith("h1 is down. Now starting on other hosts: slow")
        assert data["totals"]["applications"][0] < data["totals"]["applications"][1] == 2
    fleet.run(30)
    assert check_agreement(fleet["h3"])["status"]["headline"] == "h1 is down. All applications run on the other hosts."


def test_a_stopped_docker_is_not_well_at_once():
    fleet = fleet_of(3)
    stop_docker(fleet["h1"])
    fleet.run(15)
    text = ringfleet(fleet["h2"], "status", code=1)
    assert text.startswith("Not up: web (unknown).") and "NOT UP: web may still run on h1, but Docker there does not answer" in text


def test_a_container_that_nothing_restarts_is_no_work_under_way():
    fleet = fleet_of(3)
    fleet["h1"].engine.run("once", "web:1", dict(MANAGED, **{LABEL_LIFE: "20"}))
    fleet.run(35)
    text = ringfleet(fleet["h2"], "status", code=1)
    assert text.startswith("Not up: once (exited).") and "UNDER WAY" not in text


def test_a_restarted_watcher_does_not_make_an_ended_container_green():
    fleet = fleet_of(3)
    fleet["h1"].engine.run("once", "web:1", dict(MANAGED, **{LABEL_LIFE: "20"}))
    fleet.run(35)
    fleet["h1"].boot()
    for _look in range(20):
        fleet.run(0.5)
        assert not any(host.call("fleet.status")["is_well"] for host in fleet.hosts.values())


def test_a_container_whose_restart_has_failed_is_not_stopped_on_purpose():
    fleet = fleet_of(3)
    engine = fleet["h1"].engine
    engine.refuses_start = {"web"}
    engine.stop("web", 1)
    with pytest.raises(EngineError):
        engine.start("web")
    fleet.run(120)
    assert not fleet["h2"].call("fleet.status")["is_well"]


def test_a_hung_loop_makes_the_state_unknown():
    host, seen = fleet_of(3)["h2"], []

    def hang():
        host.fleet.time.pass_(12)
        seen.append(host.call("fleet.status"))

    host.watcher.loop.every(3600, "hanging", hang)
    host.fleet.run(1)
    assert (seen[0]["is_well"], seen[0]["failures"]) == (False, {"hanging": "it has blocked the watcher for 12 s"})


def test_after_the_death_of_a_host_each_application_has_its_own_reason_and_the_totals_do_not_improve():
    fleet = history.fleet_with_history()
    fleet["h1"].engine.run("idle", "db:1", MANAGED)
    fleet["h1"].engine.run("files", "db:1", MANAGED, Binds=["files:/data"])
    fleet.run(20)
    fleet["h1"].engine.stop("idle", 1)
    fleet.run(20)
    before = page(fleet["h3"])["totals"]["copied"]
    power_off(fleet["h1"])
    fleet.run(45)
    data = check_agreement(fleet["h3"])
    assert before == data["totals"]["copied"] == [1, 2]
    assert "idle" not in data["status"]["headline"] and "; shop (its host has newer data" in data["status"]["headline"]
    assert [each["shown_state"] for each in data["workloads"]["workloads"]] == ["down", "stopped", "down"]


def test_the_wait_for_a_host_counts_down_on_every_host():
    fleet = history.fleet_with_history()
    power_off(fleet["h1"])
    fleet.run_until(lambda: "starts by itself within 120 s" in fleet["h2"].call("fleet.status")["headline"])
    fleet.run(65)
    assert ["starts by itself within 60 s" in fleet[each].call("fleet.status")["headline"] for each in ("h2", "h3")] == [True, True]


def test_a_copy_on_a_dead_host_is_not_usable():
    fleet = history.fleet_with_history()
    power_off(fleet["h2"])
    fleet.run(30)
    assert "no: its host is down" in ringfleet(fleet["h3"], "copies", code=1)


def test_the_last_writes_are_named_as_soon_as_their_host_is_back():
    fleet = history.fleet_with_history()
    power_off(fleet["h1"])
    fleet.run(260)
    power_on(fleet["h1"])
    fleet.run(60)
    assert "volume shop_db" in ringfleet(fleet["h1"], "data")


def test_a_saved_page_has_the_newest_point():
    fleet = history.fleet_with_history()
    fleet["h3"].watcher.page.json()
    assert history.backup(fleet)["id"] in ringfleet(fleet["h3"], "page", "--html")
