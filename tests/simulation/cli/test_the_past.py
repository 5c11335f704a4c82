# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The commands "logs" and "events" show what happened before a failover or a deployment."""

import re

import pytest
from simulator.fake_engine import LABEL_LIFE
from simulator.fake_log import DAMAGE
from simulator.fixtures import history, migration
from simulator.fixtures.command_line import ringfleet
from simulator.fixtures.exclusive import power_off, power_on
from simulator.fixtures.host_down import ALWAYS, fleet_of, runs
from simulator.fixtures.project import fleet_with_project
from simulator.fixtures.replicas import fleet_with_replicas
from simulator.fixtures.supervision import Shop

MANAGED = {"ringfleet.managed": "true"}


def write(host, text, name="web"):
    host.fleet.run(1)
    next(each for each in host.engine.boxes.values() if each["Name"] == f"/{name}")["log"].append((host.clock.wall() * 10 ** 6, text))


def logs(host, *words, code=0):
    return [re.sub(r"^.{19} UTC ", "", line) for line in ringfleet(host, "logs", *words, code=code).splitlines()]


def replace_web(host):
    host.engine.stop("web", 1)
    host.fleet.run(2)
    host.engine.remove("web")
    host.engine.run("web", "web:1", MANAGED, None, ALWAYS)
    host.fleet.run(15)


def test_the_log_before_a_failover_returns_with_its_host_and_outlives_its_container():
    fleet = fleet_of(3)
    write(fleet["h1"], "out of memory")
    power_off(fleet["h1"])
    fleet.run_until(lambda: fleet.row("web").owner != "h1" and runs(fleet, "web"))
    new = fleet.row("web").owner
    write(fleet[new], "listening")
    assert logs(fleet["h3"], "web", code=1) == ["The lines of h1 are missing: Host h1 is down", "listening"]
    power_on(fleet["h1"])
    fleet.run(90)
    assert logs(fleet["h3"], "web") == ["h1 | out of memory", f"{new} | listening"]
    assert fleet["h1"].call("cleanup.run")["removed"]
    assert logs(fleet["h3"], "web") == ["h1 | out of memory", f"{new} | listening"]


def test_the_log_of_a_replaced_container_stays_for_a_week():
    fleet = fleet_of(3)
    write(fleet["h1"], "first")
    replace_web(fleet["h1"])
    write(fleet["h1"], "second")
    assert logs(fleet["h2"], "web") == ["first", "second"]
    history.skip(fleet, 7 * 86400)
    fleet.run(60)
    assert logs(fleet["h2"], "web") == ["second"]


def test_the_log_that_an_earlier_run_has_left_open_does_not_replace_the_last_lines():
    host = fleet_of(3)["h1"]
    write(host, "first run")
    host.watcher.logs.kept._open(ident := host.engine.inspect("web")["Id"])
    host.watcher.logs.kept._opened.get(ident)[0].close()
    write(host, "FATAL")
    replace_web(host)
    assert logs(host, "web") == ["first run", "FATAL"]


def test_a_damaged_log_is_not_shown_as_whole():
    host = fleet_of(3)["h1"]
    for text in ("before", DAMAGE, "later", "after"):
        write(host, text)
    notice, line = logs(host, "web", code=1)
    assert ("stops at a damaged place" in notice, line, logs(host, "web", "-n", "1")) == (True, "before", ["after"])


def test_kept_logs_are_bounded():
    host = fleet_of(3)["h1"]
    for number in range(20):
        for _line in range(3):
            write(host, str(number % 10) * 50000)
        replace_web(host)
    assert [len(each["lines"]) for each in host.watcher.logs.kept.of("web")] == [2] * 20
    write(host, "x" * 120000)
    replace_web(host)
    assert len(host.watcher.logs.kept.of("web")) == 20


def test_logs_of_unmanaged_containers_are_neither_kept_nor_shown():
    host = fleet_of(3)["h1"]
    host.engine.run("private", "web:1", {})
    write(host, "secret", "private")
    host.engine.stop("private", 1)
    host.fleet.run(40)
    assert host.watcher.logs.read("private", 10, 0, 0, [])["logs"] == []


def test_a_plain_container_with_the_name_of_a_project_is_not_part_of_it():
    host = fleet_with_project()["h1"]
    host.engine.run("shop", "web:1", {})
    write(host, "secret", "shop")
    host.engine.stop("shop", 1)
    host.fleet.run(3)
    assert logs(host.fleet["h2"], "shop") == [""]


def test_other_hosts_do_not_show_the_log_of_a_released_application():
    fleet = fleet_of(3)
    ringfleet(fleet["h2"], "release", "web")
    write(fleet["h1"], "secret")
    assert logs(fleet["h2"], "web") == [""]


def test_the_dead_host_of_an_old_replica_is_named():
    fleet = fleet_with_replicas()
    history.skip(fleet, 8 * 86400)
    power_off(fleet["h3"])
    fleet.run(80)
    assert logs(fleet["h1"], "shop", code=1)[0] == "The lines of h3 are missing: Host h3 is down"


def test_a_kept_log_that_lacks_its_first_lines_says_so():
    host = fleet_of(3)["h1"]
    host.engine._box("web")["log"].extend((host.clock.wall() * 10 ** 6 + at, "x") for at in range(1500))
    replace_web(host)
    assert logs(host, "web", "--since", "1h") == ["Of the former container web on h1, only the last lines were kept.", *["x"] * 1000]


def test_destroy_deletes_the_kept_logs():
    fleet = fleet_of(3)
    write(fleet["h1"], "first")
    replace_web(fleet["h1"])
    assert "logs of former containers" in ringfleet(fleet["h2"], "destroy", "web", "--confirm", "web")
    fleet.run(40)
    assert fleet["h1"].watcher.logs.kept.of("web") == []


def test_times_and_services_select_lines():
    fleet = fleet_with_project()
    for text in "abc":
        write(fleet["h1"], text, "shop-web-1")
        write(fleet["h1"], text, "shop-db-1")
        fleet.run(60)
    assert logs(fleet["h2"], "shop", "db", "--since", "150s") == ["shop-db-1 | b", "shop-db-1 | c"]
    assert logs(fleet["h2"], "shop", "--until", "90s", "-n", "2") == ["shop-web-1 | b", "shop-db-1 | b"]
    assert logs(fleet["h2"], "shop", "web", "--since", "today") == [f"shop-web-1 | {each}" for each in "abc"]


@pytest.mark.parametrize(("words", "error"), [
    (["wbe"], "has no service 'wbe'. Name one of api, db, web"), (["--since", "soon"], "is no clear time"),
    (["--since", "1m", "--until", "2m"], "Swap them"), (["-f", "--since", "1m"], "takes no times")])
def test_mistakes_are_refused(words, error):
    assert error in ringfleet(fleet_with_project()["h2"], "logs", "shop", *words, code=2)


def story(host, *words):
    return [re.split(r"  +", line, maxsplit=4)[2:] for line in ringfleet(host, "events", *words).splitlines()[1:]]


def test_the_story_names_who_did_what_and_outlives_other_events(monkeypatch):
    monkeypatch.setenv("SUDO_USER", "ada")
    fleet = history.fleet_with_history()
    history.deploy(fleet["h1"], "db:2")
    fleet.run(90)
    ringfleet(fleet["h2"], "rollback", "shop", "--yes")
    ringfleet(fleet["h2"], "move", "shop", "h2")
    fleet.run(90)
    power_off(fleet["h2"])
    fleet.run(260)
    history.skip(fleet, 3 * 3600)
    told = story(fleet["h3"], "shop", "--since", "1d")
    details = {kind: [each[2] for each in told if each[0] == kind] for kind in ("deployed", "restored", "moved")}
    assert ["db:2" in each for each in details["deployed"]] == [True]
    assert [each.endswith("Requested by ada.") for each in details["restored"]] == [True]
    assert [each.partition(", ")[2] for each in details["moved"]] == ["because ada moved it from h1", "because h2 failed"]
    assert story(fleet["h3"], "--since", "1d") == told and story(fleet["h3"]) == []


def test_a_failed_move_is_in_the_story_and_its_log_is_found():
    fleet = migration.fleet_with("start-first", healthcheck={"Test": ["CMD", "false"]})
    target = fleet["h2"]
    target.engine.health_s = 20
    ident = fleet["h1"].call("move.ask", name="web", target="h2")["id"]
    fleet.run_until(lambda: any(each.name == "web" and each.state == "running" for each in target.engine.containers()))
    write(target, "cannot reach the database")
    fleet.run(5)
    # Unlike the fake, Docker takes some time from the signal to the removal.
    target.engine._emit("kill", target.engine._box("web"), signal="15")
    fleet.run_until(migration.settled(fleet, ident))
    fleet.run(10)
    assert logs(fleet["h3"], "web") == ["h2 | cannot reach the database"]
    assert [each[2][:9] for each in story(fleet["h3"], "web") if each[0] == "not_moved"] == ["h1 to h2:"]


def test_of_a_destroyed_application_the_story_tells_only_that(monkeypatch):
    monkeypatch.setenv("SUDO_USER", "ada")
    fleet = fleet_of(3)
    ringfleet(fleet["h2"], "destroy", "web", "--confirm", "web")
    fleet.run(40)
    assert story(fleet["h3"], "web") == [["released", "web", "ada has destroyed it"]]


def test_a_crash_loop_is_one_event_and_a_stop_is_none():
    fleet = fleet_of(3)
    fleet["h1"].engine.run("loop", "web:1", dict(MANAGED, **{LABEL_LIFE: "8"}), None, ALWAYS)
    fleet["h1"].engine._box("web")["State"]["ExitCode"] = 143
    fleet["h1"].engine.stop("web", 1)
    fleet.run(120)
    assert [each for each in story(fleet["h2"]) if each[0] == "crashed"] == [["crashed", "loop", "loop has ended with exit code 1"]]


def test_an_automatic_rollback_is_in_the_story():
    shop = Shop()
    shop.up("crashing:2")
    shop.fleet.run(120)
    assert [each[2].startswith("by the fleet: ") for each in story(shop.fleet["h2"], "shop") if each[0] == "rolled_back"] == [True]


def test_the_story_of_an_unknown_application_is_refused():
    assert "wbe" in ringfleet(fleet_of(3)["h2"], "events", "wbe", code=2)
